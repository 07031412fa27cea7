/**
 * Tests a real collector that directs users to real sshds and maintains a DNS name in a real BIND. `npm run torture --
 * pick` also runs the tests that take minutes or require the openmpi-bin and rsync packages.
 */
import { execFileSync } from "node:child_process";
import { mkdtempSync, readFileSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { findProgram } from "../setup/peers.mjs";
import { cluster, document, host, metric } from "../support/ganglia-documents.js";
import { describeWithPeers } from "../support/peer-test.js";
import { eventually } from "../support/rig/eventually.js";
import { ENTRY_POINT, writeConfig } from "../support/rig/grate.js";
import { BRIDGE_ADDRESS, makeRig, type Rig } from "../support/rig/namespaces.js";
import { type RunningProcess, runProcess, startProcess } from "../support/rig/process.js";
import { sendRequestIn, stopRequester } from "../support/rig/request.js";
import { IS_THOROUGH } from "../support/thorough.js";

const POOL = "free.lab.example";
const LOGINS = IS_THOROUGH ? 20 : 2;

/**
 * Creates the gmond document. lab3 is busy, and ghost appears to be the best host but has no sshd. Each of the other
 * hosts is ruled out for a different reason. All addresses are forged.
 */
function createGmondDocument(down = ""): string {
  const createHost = (name: string, load = 0, cores = 8, celsius = 40) => {
    const TN = name === down ? 600 : 0;
    const values = Object.entries({ cpu_num: cores, load_one: load, cpu_temp: celsius });
    return host(name, values.map(([key, value]) => metric(key, value, { TN })).join(""), {
      IP: "203.0.113.7",
      TN,
      TMAX: TN > 0 ? 2 : 20,
    });
  };
  const labs = [createHost("lab1"), createHost("lab2", 2, 8, 60), createHost("lab3", 8)];
  const others = ["cn1", "login1", "drained1", "repair1"].map((name) => createHost(name));
  const rest = [createHost("ghost", 0, 512), createHost("lab1.evil.example", 0, 512), createHost("hot1", 0, 8, 99)];
  return document(cluster("lab", [...labs, ...others, ...rest].join("")));
}

const GMOND = `require("net").createServer((socket) => socket.on("error", () => {}).end(require("fs").readFileSync(process.argv[1]))).listen(8649)`;

const createGrateConfig = (folder: string) => `
sources:
  - { name: gmond, type: ganglia-xml, address: "127.0.0.1:8649", every: 1s, expected: "lab[1-3],cn1,login1,drained1,repair1,ghost,hot1" }
  - { name: batch, type: scheduler, scheduler: file, file: "${folder}/nodes.yaml" }
infra: "login*"
planned-absence: [{ file: "${folder}/absent" }]
maintenance: [{ at: "* * * * *", for: 1h, on: { host: repair1 }, why: new fans }]
triggers: [{ name: hot, when: cpu_temp > 90, severity: critical }]
pools:
  - { name: ${POOL}, hosts: "lab*", server: 127.0.0.1, key: { file: "${folder}/pool.key" } }
  - { name: www.lab.example, hosts: "lab*", server: 127.0.0.1, key: { file: "${folder}/pool.key" } }
`;

const createNamedConfig = (folder: string) => `
include "${folder}/pool.key";
options { directory "${folder}"; pid-file none; session-keyfile none; recursion no; dnssec-validation no; notify no; };
controls { inet 127.0.0.1 allow { localhost; } keys { grate-pool; }; };
zone "lab.example" { type primary; file "zone"; update-policy { grant grate-pool name ${POOL}. A AAAA; }; };
`;

const HOSTS_FILE = `127.0.0.1 localhost\n${BRIDGE_ADDRESS} ghost\n${[1, 2, 3].map((i) => `10.77.0.1${i} lab${i}\n`).join("")}`;

const ZONE = "$TTL 60\n@ SOA ns root 1 60 60 60 1\n@ NS ns\nns A 10.77.0.1\nwww A 10.77.0.80\n";

const createSshConfig = (folder: string) => `
IdentityFile ${folder}/user
UserKnownHostsFile ${folder}/known_hosts
StrictHostKeyChecking yes
BatchMode yes
KexAlgorithms curve25519-sha256
${[1, 2, 3].map((i) => `Host lab${i}\n  HostName 10.77.0.1${i}\n  HostKeyAlias lab${i}`).join("\n")}
Host free
  ProxyCommand grate pick --connect %p $AMONG
`;

describeWithPeers("finding a free host", ["ssh", "sshd", "named", "nsupdate"], () => {
  const folder = mkdtempSync(join(tmpdir(), "grate-pick-"));
  const running: RunningProcess[] = [];
  let rig: Rig;
  let named: RunningProcess;

  const writeTempFile = (name: string, text: string, mode = 0o600) => {
    writeFileSync(join(folder, "new"), text, { mode });
    renameSync(join(folder, "new"), join(folder, name));
  };
  const env = { PATH: `${folder}:${process.env["PATH"]}:/usr/sbin`, SHELL: "/bin/sh" };
  const runShell = (line: string) => runProcess("sh", ["-c", line], { namespace: rig.bridge, cwd: folder, env });
  const start = (namespace: string, line: string) => {
    running.push(startProcess("sh", ["-c", line], { namespace, cwd: folder, env }));
    return running.at(-1) as RunningProcess;
  };
  const resolveAddresses = async (name = POOL) =>
    (await runShell(`dig +short @127.0.0.1 ${name} | sort | xargs`)).stdout.trim();
  const expectResolvesTo = (expected: string) =>
    eventually("the pool", async () => expect(await resolveAddresses()).toBe(expected), 1_000);
  const expectStatus = (text: RegExp) =>
    eventually(
      "the status",
      async () => expect((await runShell("grate status --state state")).stdout.replaceAll(/\s+/g, " ")).toMatch(text),
      2_000,
    );

  function makeKeys(): void {
    const keygen = (...args: string[]) => execFileSync("ssh-keygen", ["-q", ...args], { cwd: folder });
    for (const name of ["ca", "user", "lab1", "lab2", "lab3"]) keygen("-t", "ed25519", "-N", "", "-f", name);
    for (const name of ["lab1", "lab2", "lab3"])
      keygen("-s", "ca", "-h", "-I", name, "-n", `${name},free,${POOL}`, `${name}.pub`);
    writeTempFile("known_hosts", `@cert-authority * ${readFileSync(join(folder, "ca.pub"), "utf8")}`);
    writeTempFile(
      "pool.key",
      execFileSync(findProgram("tsig-keygen") ?? "tsig-keygen", ["grate-pool"], { encoding: "utf8" }),
    );
  }

  beforeAll(async () => {
    rig = makeRig(3);
    makeKeys();
    writeTempFile("grate", `#!/bin/sh\nexec ${process.execPath} ${ENTRY_POINT} "$@"\n`, 0o755);
    writeTempFile("ssh_config", createSshConfig(folder));
    writeTempFile("named.conf", createNamedConfig(folder));
    writeTempFile("zone", ZONE);
    writeTempFile("hosts.txt", HOSTS_FILE, 0o644);
    writeTempFile("gmond.xml", createGmondDocument());
    writeTempFile("nodes.yaml", "nodes: [cn1]\njobs: []\n");
    writeTempFile("absent", "drained1 new memory\n");
    for (const [i, { namespace }] of rig.hosts.entries()) {
      const name = `lab${i + 1}`;
      const keys = `HostKey ${folder}/${name}\nHostCertificate ${folder}/${name}-cert.pub\nAuthorizedKeysFile ${folder}/user.pub`;
      writeTempFile(
        `${name}.conf`,
        `${keys}\nStrictModes no\nPidFile none\nSubsystem sftp internal-sftp\nSetEnv HOME=${folder}\n`,
      );
      const sshd = `${findProgram("sshd")} -D -e -f ${folder}/${name}.conf`;
      start(
        namespace,
        `exec unshare --uts sh -c 'hostname ${name}; mount -t tmpfs -o mode=755 run /run; mkdir /run/sshd; exec ${sshd}'`,
      );
    }
    named = start(rig.bridge, `exec named -g -n 1 -c ${folder}/named.conf`);
    running.push(startProcess(process.execPath, ["-e", GMOND, join(folder, "gmond.xml")], { namespace: rig.bridge }));
    await eventually("the servers", () => {
      for (const { stderr } of running.slice(0, 4))
        expect(stderr()).toMatch(/Server listening on 0\.0\.0\.0| running$/m);
    });
    // The mount is private to the collector, because "ip netns exec" creates a mount namespace.
    const collector = `grate collector -c ${writeConfig(folder, createGrateConfig(folder))} --state ${folder}/state`;
    start(rig.bridge, `mount --bind hosts.txt /etc/hosts && exec ${collector}`);
    // This request does not recommend a host, so it does not affect the host order.
    await eventually("all reasons", async () => {
      const { excluded } = JSON.parse(await sendRequestIn(rig.bridge, "127.0.0.1", 8662, "grate:2/pick?cores=999\n"));
      expect(excluded).toEqual({ scheduler: 1, server: 1, absent: 1, maintenance: 1, alert: 1, unnamed: 1, small: 4 });
    });
  });

  afterAll(async () => {
    named?.child.kill("SIGCONT");
    if (rig !== undefined) await stopRequester(rig.bridge);
    for (const process of running.reverse()) await process.stop();
    rig?.remove();
    rmSync(folder, { recursive: true, force: true });
  });

  test("--where is evaluated by the query process", async () => {
    const expected = { code: 0, stdout: "lab2\n" };
    await eventually("a response", async () =>
      expect(await runShell("grate pick --where 'cpu_temp > 50'")).toMatchObject(expected),
    );
  });

  test(`'ssh free' connects ${LOGINS} times without a warning and never picks the busy host`, async () => {
    for (let i = 0; i < LOGINS; i++) {
      const login = await runShell("AMONG=lab1,lab2,lab3 ssh -F ssh_config free hostname");
      expect(login).toEqual({ code: 0, stdout: expect.stringMatching(/^lab[12]\n$/), stderr: "" });
    }
  });

  test("'ssh free' falls back to the next host when the best host is down, and relays data in both directions", async () => {
    const login = await runShell("head -c 2000000 /dev/zero | AMONG=ghost,lab1 ssh -F ssh_config free cat | wc -c");
    expect(login).toEqual({
      code: 0,
      stdout: "2000000\n",
      stderr: expect.stringMatching(/^grate: cannot connect to ghost: /),
    });
  });

  test("grate ssh falls back to the next host and returns the command's exit code", async () => {
    const login = await runShell("grate ssh ghost lab2 -- -F ssh_config 'hostname; exit 7'");
    expect(login).toEqual({ code: 7, stdout: "lab2\n", stderr: expect.stringMatching(/^ssh: .* ghost/) });
  });

  test("the pool name resolves to the free hosts, and the pool's key cannot update other names", async () => {
    await expectResolvesTo("10.77.0.11 10.77.0.12");
    await expectStatus(
      /pool www\.lab\.example: cannot update the DNS records on 127\.0\.0\.1:53: update failed: REFUSED/,
    );
    expect(await resolveAddresses("www.lab.example")).toBe("10.77.0.80");
  });

  if (!IS_THOROUGH) return;

  test.each([
    ["scp", "scp -F ssh_config zone free:$PWD/by-scp && cmp zone by-scp"],
    ["rsync", "rsync -e 'ssh -F ssh_config' zone free:$PWD/by-rsync && cmp zone by-rsync"],
    ["git", "git init -q --bare remote && git -c core.sshCommand='ssh -F ssh_config' ls-remote free:$PWD/remote"],
  ])("%s reaches a free host", async (_, command) => {
    expect(await runShell(`export AMONG=lab1,lab2,lab3; ${command}`)).toEqual({ code: 0, stdout: "", stderr: "" });
  });

  test.each([
    ["--host $(grate pick -n 2 --cores 2 --format mpi 'lab*')", "2 lab1 2 lab2"],
    ["--hostfile $(grate pick -n 2 --format hostfile 'lab*' > hosts; echo hosts)", "8 lab1 6 lab2"],
  ])("mpirun %s starts %s", async (hosts, expected) => {
    const options = `--allow-run-as-root --bind-to none --mca plm_rsh_agent 'ssh -F ${folder}/ssh_config'`;
    const run = await runShell(`mpirun ${options} ${hosts} hostname | sort | uniq -c | xargs`);
    expect(run.stdout, run.stderr).toBe(`${expected}\n`);
  });

  test("removes a dead host from the pool's DNS records and adds it back when it recovers", async () => {
    writeTempFile("gmond.xml", createGmondDocument("lab1"));
    await expectResolvesTo("10.77.0.12");
    writeTempFile("gmond.xml", createGmondDocument());
    await expectResolvesTo("10.77.0.11 10.77.0.12");
  });

  test("updates a frozen zone once it is thawed", async () => {
    expect(await runShell("rndc -k pool.key freeze lab.example")).toMatchObject({ code: 0 });
    writeTempFile("gmond.xml", createGmondDocument("lab2"));
    await expectStatus(/pool free\S+ cannot update the DNS records on \S+ update failed: REFUSED/);
    expect(await runShell("rndc -k pool.key thaw lab.example")).toMatchObject({ code: 0 });
    await expectResolvesTo("10.77.0.11");
  });

  test("a hanging DNS server does not block anything else", async () => {
    named.child.kill("SIGSTOP");
    writeTempFile("gmond.xml", createGmondDocument("lab1"));
    await expectStatus(/pool free\S+ cannot update the DNS records on \S+ timed out after 10s/);
    expect(await runShell("grate pick 'lab*'")).toMatchObject({ code: 0, stdout: "lab2\n" });
    named.child.kill("SIGCONT");
    await expectResolvesTo("10.77.0.12");
  });

  test("a pool picks up changes after a reload", async () => {
    writeConfig(folder, createGrateConfig(folder).replace('hosts: "lab*"', "hosts: lab3"));
    running.at(-1)?.child.kill("SIGHUP");
    await expectResolvesTo("10.77.0.13");
  });

  test("raises an alert when a pool has been failing for five minutes", { timeout: 420_000 }, async () => {
    const expectPoolAlert = async () => {
      const { alerts } = JSON.parse(await sendRequestIn(rig.bridge, "127.0.0.1", 8662, "grate:2/alerts\n"));
      expect(alerts.filter(({ trigger }: { trigger: string }) => trigger === "pool-failing")).toMatchObject([
        { state: "firing", labels: { pool: "www.lab.example" } },
      ]);
    };
    await eventually("the alert", expectPoolAlert, 2_000, 400_000);
  });
});
