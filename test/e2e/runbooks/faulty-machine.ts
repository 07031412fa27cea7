/**
 * A machine with every problem that the runbooks look for. It represents the whole site: ssh runs its commands on the
 * same machine. Programs that need hardware, Slurm or an init system print recorded output.
 */
import { chmodSync, mkdirSync, readFileSync, symlinkSync, writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { type Machine, startMachine } from "../../support/rig/machine.js";

const ROOT = resolve(import.meta.dirname, "../../..");
const RECORDED = join(ROOT, "test/fixtures/runbooks/recorded.txt");
const ENTRY_POINT = process.env["GRATE_ENTRY_POINT"] ?? join(ROOT, "dist/cli/grate.js");

const STUBS = [
  "ssh",
  "ipmitool",
  "sinfo",
  "squeue",
  "sdiag",
  "scontrol",
  "systemctl",
  "journalctl",
  "dmesg",
  "vmstat",
  "nvidia-smi",
  "ibstat",
  "perfquery",
  "ethtool",
  "dmidecode",
  "lspci",
];

/** A stub script that prints the recorded output for the exact command line it was invoked with. */
const STUB = `#!/bin/sh
name=$(basename "$0")
export ASKED="$ $name\${*:+ $*}"
awk '/^[$] / { if (found) exit; found = $0 == ENVIRON["ASKED"]; next } found; END { exit !found }' ${RECORDED} && exit
[ "$name" = ssh ] && { shift; exec sh -c "$*"; }
echo "nothing is recorded of: $ASKED" >&2
exit 1
`;

/** Port of the gmond that reports web1. */
export const WEB_PORT = 8749;

/** Contents of /etc/hosts. Hosts that are down are mapped to an unused address. */
const HOSTS = `127.0.0.1 localhost head login1
10.0.0.1 site
10.0.0.9 web1
10.0.0.7 cn007 head1 old1 sw3
`;

const MEMORY = { MemFree: 211_000, MemAvailable: 412_000, SwapTotal: 8_388_604, SwapFree: 81_000 };

/** Returns /proc/meminfo as if memory and swap space were exhausted. */
function createExhaustedMeminfo(): string {
  return Object.entries(MEMORY).reduce(
    (text, [name, value]) => text.replace(new RegExp(`^(${name}:\\s+)\\d+`, "m"), `$1${value}`),
    readFileSync("/proc/meminfo", "utf8"),
  );
}

/**
 * Commands that cause the problems. /mnt is filled by a core dump, and by a trace that was deleted while a process
 * still has it open. A process whose child has not called exec yet (CLONE_VFORK) waits in state D, as it would for a
 * file server. web1 has its own network, with no sensor running in it. The shell opens the trace before it forks, so
 * that the file exists when it is deleted.
 */
const PROBLEM_SETUP_SCRIPT = `
hostname head
ip link set lo up
touch web1.net
unshare --net=web1.net true
ip link add site type veth peer name away netns ./web1.net
ip link set site up
nsenter --net=web1.net sh -ec 'ip addr add 10.0.0.9/8 dev away; ip link set away up'
ip addr add 10.0.0.1/8 dev site
ip link add eno1 type veth peer name switch
ip link set eno1 up
for file in etc/hosts etc/ganglia/gmond.conf proc/meminfo proc/loadavg; do mount --bind $(basename $file) /$file; done
mount -t tmpfs -o size=16m tmpfs /var/lib
mkdir -m 700 /var/lib/grate
echo "not SQLite" > /var/lib/grate/history.db.damaged-20261222T031244Z
mkdir -p /var/lib/ganglia/rrds/khab/cn001
touch -d "1 hour ago" /var/lib/ganglia/rrds/khab/cn001/load_one.rrd
mount -t tmpfs -o size=10m tmpfs /mnt
mkdir -p /mnt/home/eva /mnt/log
head -c 9900000 /dev/zero > /mnt/home/eva/core.4711
truncate -s 2G /mnt/home/eva/image.qcow2
{ sleep infinity & } > /mnt/log/trace
rm /mnt/log/trace
perl -e '$x = "x" x 2e8; sleep' matlab &
setpriv --reuid nobody --clear-groups perl -e '1 while (times)[0] < 5; sleep' leftover &
setpriv --reuid nobody --clear-groups perl -e sleep relax.py &
for i in 1 2 3 4 5 6 7 8; do perl -e 'syscall($ARGV[0], 0x4000 | 17, 0, 0, 0, 0); sleep' ${process.arch === "x64" ? 56 : 220} & done
`;

/**
 * Starts a machine that has all these problems, and a collector on it.
 * @param folder an empty directory
 * @param config the collector's configuration
 */
export async function startFaultyMachine(folder: string, config: string): Promise<Machine> {
  const writeMachineFile = (name: string, content: string, mode = 0o644) => {
    writeFileSync(join(folder, name), content);
    chmodSync(join(folder, name), mode);
  };
  mkdirSync(join(folder, "bin"));
  writeMachineFile("bin/grate", `#!/bin/sh\nexec ${process.execPath} ${ENTRY_POINT} "$@"\n`, 0o755);
  writeMachineFile("stub", STUB, 0o755);
  for (const name of STUBS) symlinkSync("../stub", join(folder, "bin", name));
  writeMachineFile("hosts", HOSTS);
  // Break the configuration, simulating an update that renamed a module.
  writeMachineFile(
    "gmond.conf",
    readFileSync("/etc/ganglia/gmond.conf", "utf8").replace("modload.so", "modload-3.1.so"),
  );
  writeMachineFile("meminfo", createExhaustedMeminfo());
  writeMachineFile("loadavg", "214.02 210.11 140.20 214/900 4711\n");
  writeMachineFile("upgrade", "version 9.0.0 was not ready within 30 s");
  writeMachineFile("grate.yaml", config);
  const path = [join(folder, "bin"), process.env["PATH"], "/usr/sbin", "/sbin"].join(":");
  const env = {
    PATH: path,
    HOME: folder,
    STATE_DIRECTORY: "",
    XDG_STATE_HOME: "",
    GRATE_UPGRADE_FAILURE: join(folder, "upgrade"),
  };
  const machine = await startMachine(`cd ${folder}\n${PROBLEM_SETUP_SCRIPT}`, env);
  machine.start("grate", ["collector", "-c", join(folder, "grate.yaml"), "--state", "/var/lib/grate"]);
  return machine;
}
