/**
 * A real collector sends people to real sshds, and maintains a name in a real BIND. `npm run torture -- pick` adds what takes
 * minutes, and what needs the packages openmpi-bin and rsync.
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
import { ENTRY_POINT, startGrate, writeConfig } from "../support/rig/grate.js";
import { BRIDGE_ADDRESS, makeRig, type Rig } from "../support/rig/namespaces.js";
import { type Running, runProcess, startProcess } from "../support/rig/process.js";
import { ask, stopAsking } from "../support/rig/request.js";
import { IS_THOROUGH } from "../support/thorough.js";

const POOL = "free.lab.example";
const LOGINS = IS_THOROUGH ? 20 : 2;

/** lab3 is busy. ghost seems to be the best host, but has no sshd. Each of the others is ruled out by something else. */
function gmondDocument(down = ""): string {
  const made = (name: string, IP: string, load = 0, cores = 8, celsius = 40) => {
    const TN = name === down ? 600 : 0;
    const values = Object.entries({ cpu_num: cores, load_one: load, cpu_temp: celsius });
    return host(name, values.map(([key, value]) => metric(key, value, { TN })).join(""), {
      IP,
      TN,
      TMAX: TN > 0 ? 2 : 20,
    });
  };
  const labs = [made("lab1", "10.77.0.11"), made("lab2", "10.77.0.12", 2, 8, 60), made("lab3", "10.77.0.13", 8)];
  const others = ["cn1", "login1", "drained1", "repair1"].map((name) => made(name, "10.77.0.99"));
  const rest = [made("ghost", BRIDGE_ADDRESS, 0, 512), made("hot1", "10.77.0.99", 0, 8, 99)];
  return document(cluster("lab", [...labs, ...others, ...rest].join("")));
}

const GMOND = `require("net").createServer((socket) => socket.on("error", () => {}).end(require("fs").readFileSync(process.argv[1]))).listen(8649)`;

const grateConfig = (folder: string) => `
sources:
  - { name: gmond, type: ganglia-xml, address: "127.0.0.1:8649", every: 1s }
  - { name: batch, type: scheduler, scheduler: file, file: "${folder}/nodes.yaml" }
infra: "login*"
planned-absence: [{ file: "${folder}/absent" }]
maintenance: [{ at: "* * * * *", for: 1h, on: { host: repair1 }, why: new fans }]
triggers: [{ name: hot, when: cpu_temp > 90, severity: critical }]
pools:
  - { name: ${POOL}, hosts: "lab*", server: 127.0.0.1, key: { file: "${folder}/pool.key" } }
  - { name: www.lab.example, hosts: "lab*", server: 127.0.0.1, key: { file: "${folder}/pool.key" } }
`;

const namedConfig = (folder: string) => `
include "${folder}/pool.key";
options { directory "${folder}"; pid-file none; session-keyfile none; recursion no; dnssec-validation no; notify no; };
controls { inet 127.0.0.1 allow { localhost; } keys { grate-pool; }; };
zone "lab.example" { type primary; file "zone"; update-policy { grant grate-pool name ${POOL}. A AAAA; }; };
`;

const ZONE = "$TTL 60\n@ SOA ns root 1 60 60 60 1\n@ NS ns\nns A 10.77.0.1\nwww A 10.77.0.80\n";

const sshConfig = (folder: string) => `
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
  const running: Running[] = [];
  let rig: Rig;
  let named: Running;

  const file = (name: string, text: string, mode = 0o600) => {
    writeFileSync(join(folder, "new"), text, { mode });
    renameSync(join(folder, "new"), join(folder, name));
  };
  const env = { PATH: `${folder}:${process.env["PATH"]}:/usr/sbin`, SHELL: "/bin/sh" };
  const shell = (line: string) => runProcess("sh", ["-c", line], { namespace: rig.bridge, cwd: folder, env });
  const start = (namespace: string, line: string) => {
    running.push(startProcess("sh", ["-c", line], { namespace, cwd: folder, env }));
    return running.at(-1) as Running;
  };
  const addresses = async (name = POOL) => (await shell(`dig +short @127.0.0.1 ${name} | sort | xargs`)).stdout.trim();
  const pointsTo = (expected: string) =>
    eventually("the pool", async () => expect(await addresses()).toBe(expected), 1_000);
  const statusSays = (text: RegExp) =>
    eventually(
      "the status",
      async () => expect((await shell("grate status --state state")).stdout.replaceAll(/\s+/g, " ")).toMatch(text),
      2_000,
    );

  function makeKeys(): void {
    const keygen = (...args: string[]) => execFileSync("ssh-keygen", ["-q", ...args], { cwd: folder });
    for (const name of ["ca", "user", "lab1", "lab2", "lab3"]) keygen("-t", "ed25519", "-N", "", "-f", name);
    for (const name of ["lab1", "lab2", "lab3"])
      keygen("-s", "ca", "-h", "-I", name, "-n", `${name},free,${POOL}`, `${name}.pub`);
    file("known_hosts", `@cert-authority * ${readFileSync(join(folder, "ca.pub"), "utf8")}`);
    file("pool.key", execFileSync(findProgram("tsig-keygen") ?? "tsig-keygen", ["grate-pool"], { encoding: "utf8" }));
  }

  beforeAll(async () => {
    rig = makeRig(3);
    makeKeys();
    file("grate", `#!/bin/sh\nexec ${process.execPath} ${ENTRY_POINT} "$@"\n`, 0o755);
    file("ssh_config", sshConfig(folder));
    file("named.conf", namedConfig(folder));
    file("zone", ZONE);
    file("gmond.xml", gmondDocument());
    file("nodes.yaml", "nodes: [cn1]\njobs: []\n");
    file("absent", "drained1 new memory\n");
    for (const [i, { namespace }] of rig.hosts.entries()) {
      const name = `lab${i + 1}`;
      const keys = `HostKey ${folder}/${name}\nHostCertificate ${folder}/${name}-cert.pub\nAuthorizedKeysFile ${folder}/user.pub`;
      file(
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
    const args = ["collector", "-c", writeConfig(folder, grateConfig(folder)), "--state", join(folder, "state")];
    running.push(startGrate(args, { namespace: rig.bridge }));
    // This request recommends nothing, so it does not change the order of hosts.
    await eventually("all reasons", async () => {
      const { excluded } = JSON.parse(await ask(rig.bridge, "127.0.0.1", 8662, "grate:2/pick?cores=999\n"));
      expect(excluded).toEqual({ scheduler: 1, server: 1, absent: 1, maintenance: 1, alert: 1, small: 4 });
    });
  });

  afterAll(async () => {
    named?.child.kill("SIGCONT");
    if (rig !== undefined) await stopAsking(rig.bridge);
    for (const process of running.reverse()) await process.end();
    rig?.remove();
    rmSync(folder, { recursive: true, force: true });
  });

  test("--where is evaluated by the query process", async () => {
    const expected = { code: 0, stdout: "lab2\n" };
    await eventually("an answer", async () =>
      expect(await shell("grate pick --where 'cpu_temp > 50'")).toMatchObject(expected),
    );
  });

  test(`ssh free, ${LOGINS} times: without a warning, and never to the busy host`, async () => {
    for (let i = 0; i < LOGINS; i++) {
      const login = await shell("AMONG=lab1,lab2,lab3 ssh -F ssh_config free hostname");
      expect(login).toEqual({ code: 0, stdout: expect.stringMatching(/^lab[12]\n$/), stderr: "" });
    }
  });

  test("ssh free tries the next host if the best one has died, and carries data both ways", async () => {
    const login = await shell("head -c 2000000 /dev/zero | AMONG=ghost,lab1 ssh -F ssh_config free cat | wc -c");
    expect(login).toEqual({
      code: 0,
      stdout: "2000000\n",
      stderr: expect.stringMatching(/^grate: cannot connect to ghost: /),
    });
  });

  test("so does grate ssh, which returns the exit code of the command", async () => {
    const login = await shell("grate ssh ghost lab2 -- -F ssh_config 'hostname; exit 7'");
    expect(login).toEqual({ code: 7, stdout: "lab2\n", stderr: expect.stringMatching(/^ssh: .* ghost/) });
  });

  test("the pool's name has the free hosts, and its key can change no other name", async () => {
    await pointsTo("10.77.0.11 10.77.0.12");
    await statusSays(/pool www\.lab\.example: cannot update the name at 127\.0\.0\.1:53: update failed: REFUSED/);
    expect(await addresses("www.lab.example")).toBe("10.77.0.80");
  });

  if (!IS_THOROUGH) return;

  test.each([
    ["scp", "scp -F ssh_config zone free:$PWD/by-scp && cmp zone by-scp"],
    ["rsync", "rsync -e 'ssh -F ssh_config' zone free:$PWD/by-rsync && cmp zone by-rsync"],
    ["git", "git init -q --bare remote && git -c core.sshCommand='ssh -F ssh_config' ls-remote free:$PWD/remote"],
  ])("%s reaches a free host", async (_, command) => {
    expect(await shell(`export AMONG=lab1,lab2,lab3; ${command}`)).toEqual({ code: 0, stdout: "", stderr: "" });
  });

  test.each([
    ["--host $(grate pick -n 2 --cores 2 --format mpi 'lab*')", "2 lab1 2 lab2"],
    ["--hostfile $(grate pick -n 2 --format hostfile 'lab*' > hosts; echo hosts)", "8 lab1 6 lab2"],
  ])("mpirun %s starts %s", async (hosts, expected) => {
    const options = `--allow-run-as-root --bind-to none --mca plm_rsh_agent 'ssh -F ${folder}/ssh_config'`;
    const run = await shell(`mpirun ${options} ${hosts} hostname | sort | uniq -c | xargs`);
    expect(run.stdout, run.stderr).toBe(`${expected}\n`);
  });

  test("a dead host leaves the name, and returns when it has recovered", async () => {
    file("gmond.xml", gmondDocument("lab1"));
    await pointsTo("10.77.0.12");
    file("gmond.xml", gmondDocument());
    await pointsTo("10.77.0.11 10.77.0.12");
  });

  test("a frozen zone is updated after it has been thawed", async () => {
    expect(await shell("rndc -k pool.key freeze lab.example")).toMatchObject({ code: 0 });
    file("gmond.xml", gmondDocument("lab2"));
    await statusSays(/pool free\S+ cannot update the name at \S+ update failed: REFUSED/);
    expect(await shell("rndc -k pool.key thaw lab.example")).toMatchObject({ code: 0 });
    await pointsTo("10.77.0.11");
  });

  test("a server that hangs harms nothing else", async () => {
    named.child.kill("SIGSTOP");
    file("gmond.xml", gmondDocument("lab1"));
    await statusSays(/pool free\S+ cannot update the name at \S+ timed out after 10s/);
    expect(await shell("grate pick 'lab*'")).toMatchObject({ code: 0, stdout: "lab2\n" });
    named.child.kill("SIGCONT");
    await pointsTo("10.77.0.12");
  });

  test("a pool follows a reload", async () => {
    writeConfig(folder, grateConfig(folder).replace('hosts: "lab*"', "hosts: lab3"));
    running.at(-1)?.child.kill("SIGHUP");
    await pointsTo("10.77.0.13");
  });

  test("a pool that has failed for five minutes raises an alert", { timeout: 420_000 }, async () => {
    const firing = async () => {
      const { alerts } = JSON.parse(await ask(rig.bridge, "127.0.0.1", 8662, "grate:2/alerts\n"));
      expect(alerts.filter(({ trigger }: { trigger: string }) => trigger === "pool-failing")).toMatchObject([
        { state: "firing", labels: { pool: "www.lab.example" } },
      ]);
    };
    await eventually("the alert", firing, 2_000, 400_000);
  });
});
