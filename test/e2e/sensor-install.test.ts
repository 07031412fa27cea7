/** Tests `grate-sensor install` on a running machine, with a collector, a gmond and other destinations. */
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { describeWithPeers } from "../support/peer-test.js";
import { eventually } from "../support/rig/eventually.js";
import { type Machine, startMachine } from "../support/rig/machine.js";
import { ensureSensorBinary } from "../support/rig/sensor.js";

const ENTRY_POINT = process.env["GRATE_ENTRY_POINT"] ?? resolve(import.meta.dirname, "../../dist/cli/grate.js");

/** A stand-in for systemctl that runs the unit's command, as systemd would. */
const SYSTEMCTL = `#!/bin/sh
echo "$*" >> /run/systemctl.log
file=/run/$2.pid
if [ -f $file ]; then
  pid=$(cat $file)
  kill $pid
  while grep -qs "^State:.[^Z]" /proc/$pid/status; do sleep 0.02; done
  rm $file
fi
[ $1 = restart ] || exit 0
setsid $(sed -n s/^ExecStart=//p /etc/systemd/system/$2.service) > /dev/null 2>&1 < /dev/null &
echo $! > $file
`;

/**
 * Sets up the machine with its own /etc, /usr/sbin and /run. On head3, a process listens on the port but never
 * responds, which simulates a firewall.
 */
const SETUP = `
ip link set lo up
hostname cn007
mount -t tmpfs tmpfs /mnt
for folder in etc usr/sbin; do
  mkdir -p /mnt/$folder /mnt/work/$folder
  mount -t overlay -o lowerdir=/$folder,upperdir=/mnt/$folder,workdir=/mnt/work/$folder overlay /$folder
done
mount -t tmpfs tmpfs /run
mkdir -p /run/systemd/system
echo "127.0.0.1 head1
127.0.0.2 head2
127.0.0.3 head3
127.0.0.4 head4" >> /etc/hosts
`;

/**
 * Configuration for a gmond that listens on only one address, because another process has bound the port on the other
 * addresses.
 */
const GMOND = `
globals { daemonize = no setuid = no }
udp_recv_channel { port = 8649 bind = 127.0.0.2 }
tcp_accept_channel { port = 8649 bind = 127.0.0.2 }
udp_send_channel { host = head2 }
`;

const CONFIG = `
sources: [{ name: nodes, type: ganglia-udp, cluster: khab, listen: "127.0.0.1:8649" }]
`;

describeWithPeers("grate-sensor install", ["gmond", "unshare"], () => {
  const folder = mkdtempSync(join(tmpdir(), "grate-install-"));
  const getTempPath = (name: string) => join(folder, name);
  let machine: Machine;
  const runSensor = (args: string) => machine.run(`${ensureSensorBinary()} ${args}; echo "exit code $?"`);
  const takeSystemctlCalls = () => machine.run("cat /run/systemctl.log; rm /run/systemctl.log");

  beforeAll(async () => {
    mkdirSync(getTempPath("bin"));
    writeFileSync(getTempPath("bin/systemctl"), SYSTEMCTL, { mode: 0o755 });
    writeFileSync(getTempPath("gmond.conf"), GMOND);
    writeFileSync(getTempPath("grate.yaml"), CONFIG);
    const PATH = [getTempPath("bin"), process.env["PATH"], "/usr/sbin", "/sbin"].join(":");
    machine = await startMachine(SETUP, { PATH });
    const silent = "require('dgram').createSocket('udp4').bind(8649, '127.0.0.3')";
    machine.start(process.execPath, ["-e", silent]);
    machine.start(process.execPath, [
      ENTRY_POINT,
      "collector",
      "-c",
      getTempPath("grate.yaml"),
      "--state",
      getTempPath("state"),
    ]);
    await eventually("the programs that listen", async () => {
      const listening = await machine.run("ss -Hulnp");
      for (const address of ["127.0.0.1", "127.0.0.3"]) expect(listening).toContain(`${address}:8649`);
    });
  });
  afterAll(async () => {
    await machine?.stop();
    rmSync(folder, { recursive: true, force: true });
  });

  test("reports which destinations respond and starts the service", async () => {
    expect(await runSensor("install head1 head3 head4")).toBe(
      "head1 is responding, head3 is not responding (UDP port 8649; blocked by a firewall?), " +
        "head4 is not responding (nothing is listening on UDP port 8649)\nexit code 0\n",
    );
    expect(await takeSystemctlCalls()).toBe("daemon-reload\nrestart grate-sensor\n");
    await eventually("the host in the collector", async () =>
      expect(await machine.run("bash -c 'cat < /dev/tcp/127.0.0.1/8661'")).toContain('NAME="grate_sensor"'),
    );
  });

  test("pick queries the collector named in the settings", async () => {
    await eventually("the collector's reasons", async () =>
      expect(await runSensor("pick --cores 100000")).toMatch(
        /^grate-sensor: no suitable host\n1 host: .*\nexit code 1\n$/,
      ),
    );
    // The query process may take longer to start than the sensor's timeout.
    await eventually("the complaint", async () =>
      expect(await runSensor("pick --where '('")).toMatch(/^grate-sensor: .*\nexit code 2\n$/),
    );
  });

  test("prints the same report when reinstalled while running", async () => {
    expect(await runSensor("install")).toMatch(/^head1 is responding, .*\nexit code 0\n$/);
    expect(await takeSystemctlCalls()).toBe(
      "is-active grate-sensor\ndaemon-reload\nstop grate-sensor\nrestart grate-sensor\n",
    );
  });

  test("uninstall stops the service", async () => {
    expect(await runSensor("uninstall")).toBe("exit code 0\n");
    expect(await takeSystemctlCalls()).toBe("stop grate-sensor\ndaemon-reload\n");
    expect(await machine.run("ss -Hulnp")).not.toContain("grate-sensor");
    expect(await machine.run("ls /etc/grate")).toMatch(/^ls: /);
  });

  test("fails if no destination responds", async () => {
    const output = await runSensor("install head4 nowhere.invalid");
    await runSensor("uninstall");
    expect(output).toMatch(
      /^grate-sensor: cannot resolve nowhere.invalid .*\nhead4 is not responding \(nothing .*\nexit code 1\n$/,
    );
  });

  test("starts sending to a collector without a restart once the collector's name resolves", async () => {
    const args = ["--send", "head4 late.invalid", "--files", "/run/late", "--every", "1s"];
    await machine.run("mkdir /run/late; printf 'max-age 1h\\nlate_metric 1' > /run/late/metrics");
    const running = machine.start("sh", [
      "-c",
      'echo $$ > /run/late.pid; exec "$0" "$@"',
      ensureSensorBinary(),
      ...args,
    ]);
    await eventually("the failure", () => expect(running.stderr()).toContain("cannot resolve late.invalid"));
    await machine.run("echo 127.0.0.1 late.invalid >> /etc/hosts");
    await eventually("the metric in the collector", async () => {
      expect(await machine.run("bash -c 'cat < /dev/tcp/127.0.0.1/8661'")).toContain('NAME="late_metric"');
    });
    await machine.run("kill $(cat /run/late.pid)");
    await running.exited;
  });

  test("installs with --like next to a running gmond, and explains that a gmond destination never responds", async () => {
    const { child } = machine.start("gmond", ["-c", getTempPath("gmond.conf"), "-f"]);
    await eventually("the gmond", async () => expect(await machine.run("ss -Htln")).toContain("127.0.0.2:8649"));
    expect(await runSensor(`install --like ${getTempPath("gmond.conf")}`)).toMatch(
      /^head2 is a gmond, which never responds\ngmond is also running on this machine and sends the same metrics. To stop it: kill \d+, .*\nexit code 0\n$/,
    );
    expect(child.exitCode).toBeNull();
    await eventually("the metrics in the gmond", async () =>
      expect(await machine.run("bash -c 'cat < /dev/tcp/127.0.0.2/8649'")).toContain('NAME="grate_sensor"'),
    );
  });
});
