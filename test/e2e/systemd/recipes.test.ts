/** Runs the recipes in docs/admin as they are printed, on a machine that was installed from the source tree. */
import { readFileSync } from "node:fs";
import { expect, it } from "vitest";
import { PROJECT } from "../../../scripts/release/tools.mjs";
import { listSections, readBlocks } from "../../support/manual.js";
import { ensureSensorBinary } from "../../support/rig/sensor.js";
import { describeWithSystemd, SystemdMachine } from "../../support/rig/systemd.js";

/** The sections with shell commands that this file does not run, and where they are run or why they are not. */
const NOT_RUN_HERE: Readonly<Record<string, string>> = {
  "docs/admin/beside-ganglia.md#getting-started": "needs Ganglia; see adopt.test.ts",
  "docs/admin/grafana.md#grafana": "Debian has no Grafana",
  "docs/admin/install.md#from-a-package": "release.torture.ts",
  "docs/admin/install.md#from-a-source-tree-to-a-package": "release.torture.ts",
  "docs/admin/install.md#changing-the-address": "viewer-port.test.ts",
  "docs/admin/service.md#the-check": "a drill that follows the journal until it is interrupted",
  "docs/admin/sign-in.md#for-a-user": "sign-in.test.ts",
  "docs/admin/sign-in.md#with-munge": "sign-in.test.ts",
  "docs/admin/two-head-nodes.md#alertmanager": "a settings file",
  "docs/admin/two-head-nodes.md#when-head1-is-down": "two-head-nodes.test.ts",
  "docs/admin/upgrade.md#rolling-back": "release.torture.ts",
  "docs/admin/upgrade.md#with-the-tarball": "release.torture.ts",
};

const CONFIG = "sources: [{ name: self, type: sensor, cluster: local, every: 1s }]\n";
const RESTART = "systemctl restart grate-collector grate-viewer";

/** Scripts that replace the programs that need a person, the Internet or other machines. */
const STAND_INS = {
  editor: 'for file; do :; done; cat /root/typed > "$file"',
  git: ":",
  npm: ":",
  pdsh: 'shift; exec "$@"',
  dshbak: "cat",
  clush: 'if [ "$2" = --copy ]; then cp "$3" "$5"; else shift; exec "$@"; fi',
  scontrol: 'echo "$(id -un) $*" >&2; exit 1',
};

const readBlock = (section: string, language: string, index = 0) => readBlocks(section, language)[index] ?? "missing";

/** Runs commands in a terminal, and returns their output. An editor that they open saves the text `typed`. */
async function runInTerminal(machine: SystemdMachine, commands: string, typed = ""): Promise<string> {
  await machine.writeFile("/root/typed", typed);
  await machine.writeFile("/root/commands", commands);
  return machine.run("cd /root; SYSTEMD_PAGER= script -qec 'bash -e /root/commands' /dev/null");
}

/** Runs a section's shell commands. An editor that they open saves the section's drop-in. */
const follow = (machine: SystemdMachine, section: string) =>
  runInTerminal(machine, readBlocks(section, "sh").join("\n"), readBlocks(section, "ini")[0]);

const addDropIn = (machine: SystemdMachine, service: string, section: string, index = 0) =>
  runInTerminal(machine, `systemctl edit grate-${service}`, readBlock(section, "ini", index));

const addSettings = (machine: SystemdMachine, section: string, index = 0) =>
  machine.writeFile("/etc/grate/conf.d/recipe.yaml", readBlock(section, "yaml", index));

/** Polls slowly, because each check starts several processes. */
const poll = <T>(check: () => Promise<T>) => expect.poll(check, { interval: 1_000 });

/** Waits until the viewer shows data from the collector. */
const expectWorking = (machine: SystemdMachine) =>
  poll(() => machine.run("curl -sSf http://127.0.0.1:8660/prometheus/api/v1/query?query=load_one")).toContain('"head"');

/** Boots a machine with the source tree in /opt/grate. */
async function boot(namespace?: string): Promise<SystemdMachine> {
  const machine = await SystemdMachine.start({
    ...(namespace !== undefined && { namespace }),
    mounts: {
      "/srv/grate": PROJECT,
      "/usr/local/bin/node": process.execPath,
      "/usr/bin/openssl": "/usr/bin/openssl",
      "/usr/lib/ssl/openssl.cnf": "/usr/lib/ssl/openssl.cnf",
      "/home/admin/grate-sensor": ensureSensorBinary(),
    },
  });
  await machine.run("mkdir /opt/grate; ln -s /srv/grate/* /opt/grate");
  for (const [name, script] of Object.entries(STAND_INS))
    await machine.writeFile(`/usr/local/bin/${name}`, `#!/bin/sh\n${script}\n`, "755");
  return machine;
}

async function bootAndInstall(): Promise<SystemdMachine> {
  const machine = await boot();
  await runInTerminal(machine, readBlock("docs/admin/install.md#from-a-source-tree", "sh"), CONFIG);
  return machine;
}

it("every section of docs/admin that has shell commands is run, or is listed as an exception", () => {
  const source = readFileSync(import.meta.filename, "utf8");
  const sections = listSections("sh");
  expect(sections.filter((section) => !source.includes(`"${section}"`))).toEqual([]);
  expect(sections).toEqual(expect.arrayContaining(Object.keys(NOT_RUN_HERE)));
});

describeWithSystemd("the recipes in docs/admin", () => {
  it("install, reconfigure, upgrade and uninstall Grate", async () => {
    const machine = await bootAndInstall();
    await expectWorking(machine);
    await follow(machine, "docs/admin/install.md#changing-the-configuration");
    await follow(machine, "docs/admin/before-you-rely-on-it.md#before-you-rely-on-it");
    await follow(machine, "docs/admin/upgrade.md#with-a-source-tree");
    await expectWorking(machine);
    // These commands exit with 1 if they find a problem, or no line in the journal.
    const diagnosis = await runInTerminal(
      machine,
      `set +e\n${readBlock("docs/admin/troubleshooting.md#troubleshooting", "sh")}:`,
    );
    expect(diagnosis).toMatch(/SOURCE.*self/s);

    await follow(machine, "docs/admin/install.md#uninstalling");
    expect(await machine.run("find /etc /opt /usr/local /var/lib -name 'grate*'")).toBe("");
    expect(await machine.run("systemctl list-units --all --no-legend 'grate*'")).toBe("");
  });

  it("pass a secret to the collector", async () => {
    const machine = await bootAndInstall();
    await machine.writeFile("/etc/grate/smtp-password", "secret", "600");
    await addDropIn(machine, "collector", "docs/admin/install.md#secrets");
    await addSettings(machine, "docs/admin/install.md#secrets");
    await machine.run(RESTART);
    await follow(machine, "docs/admin/install.md#changing-the-configuration");
    await poll(() => machine.run("grate status")).toMatch(/^ops +untested/m);
    await expectWorking(machine);
  });

  it("connect a viewer on another machine", async () => {
    const section = "docs/admin/install.md#a-viewer-on-another-machine";
    const head = await bootAndInstall();
    const certify = readBlock("docs/admin/sign-in.md#for-a-machine", "sh");
    const authorities = readBlock("docs/admin/sign-in.md#the-certificate-authorities", "sh");
    await head.run(`cd /etc/grate\n${authorities}${certify}${certify.replace("name=head", "name=web")}`);
    await addDropIn(head, "collector", "docs/admin/sign-in.md#for-a-machine");
    await addSettings(head, section);
    await head.run(
      "systemctl stop grate-viewer{.socket,}; systemctl restart grate-collector; ip address add 10.0.0.7 dev lo",
    );

    const web = await boot(head.namespace);
    await web.run(`ln -s /opt/grate/dist/cli/grate.js /usr/local/bin/grate
      install -m 644 /opt/grate/deploy/grate-*.* /etc/systemd/system
      echo 10.0.0.7 head.example.org >> /etc/hosts`);
    for (const [path, mode] of [
      ["/var/lib/grate/viewer.token", "600"],
      ["/etc/grate/web.example.org.key", "600"],
      ["/etc/grate/web.example.org.pem", "644"],
      ["/etc/grate/machines.pem", "644"],
    ] as const)
      await web.writeFile(path.replace("/var/lib", "/etc"), await head.run(`cat ${path}`), mode);
    await web.writeFile("/etc/grate/grate.yaml", readBlock(section, "yaml", 1));
    await addDropIn(web, "viewer", section);
    await web.run("systemctl start grate-viewer");
    await expectWorking(web);
  });

  it("back up to another disk, and restore", async () => {
    const machine = await bootAndInstall();
    await follow(machine, "docs/admin/backup.md#nightly-backups");
    await machine.writeFile("/etc/grate/conf.d/backup.yaml", 'backup: { at: "* * * * *", to: /backup/grate }');
    await machine.run("systemctl restart grate-collector");
    await expectWorking(machine);
    await poll(() => machine.run("ls /backup/grate")).toMatch(/^\d{8}T\d{6}Z$/m);
    await machine.run("grate token create before-backup");
    await follow(machine, "docs/admin/backup.md#a-backup-by-hand");
    await machine.run("grate token create after-backup; mv /backup/grate-monday /backup/grate/20261122T020000Z");
    await machine.run("grate token end $(grate token | awk '/before-backup/ { print $1 }')");
    await follow(machine, "docs/admin/backup.md#restoring-a-backup");
    await expectWorking(machine);
    expect((await machine.run("grate token")).match(/\w+-backup/g)).toEqual(["after-backup"]);
    expect(await machine.run("find /var/lib/grate/ -uid 0")).toBe("");
    expect(await machine.run("ls /var/lib/grate/")).not.toContain("unreadable");
  });

  it("let the collector drain a node as Slurm's user", async () => {
    const machine = await bootAndInstall();
    await machine.run("useradd --system slurm");
    await follow(machine, "docs/admin/schedulers.md#draining-nodes-without-administrator-rights");
    await machine.writeFile(
      "/etc/grate/conf.d/drain.yaml",
      `commands: { drain: { run: [unix:/run/grate-slurm.sock, drain, "{{host}}"], dry-run: false } }
triggers: [{ name: always, when: proc_total > 0, run: [drain] }]`,
    );
    await machine.run("systemctl restart grate-collector");
    await poll(() => machine.run("grate alerts --events 50 --json")).toContain(
      "slurm update NodeName=head State=DRAIN",
    );
  });

  it("let users sign in with their passwords after a reboot, with a link, and with a token", async () => {
    const machine = await bootAndInstall();
    await machine.run("useradd eva; echo eva:secret | chpasswd");
    await follow(machine, "docs/admin/sign-in.md#with-the-clusters-passwords");
    await addSettings(machine, "docs/admin/sign-in.md#with-the-clusters-passwords");
    const signIn = (password: string) =>
      machine.run(`curl -sS -o /dev/null -w '%{http_code}' -H "X-Grate-Request: request-$RANDOM$RANDOM" \
        --json '{"name":"eva","password":"${password}"}' http://127.0.0.1:8660/api/v1/sign-in/password`);
    for (const restart of [() => machine.run(RESTART), () => machine.reboot()]) {
      await restart();
      await expectWorking(machine);
      expect([await signIn("secret"), await signIn("wrong")]).toEqual(["200", "401"]);
    }

    expect(
      (await follow(machine, "docs/admin/sign-in.md#with-a-link")).match(/http:\/\/127\.0\.0\.1:8660\//g),
    ).toHaveLength(2);
    const id = /\b[0-9a-f]{16}\b/;
    const [oldId = ""] = id.exec(await machine.run("grate token create old > /dev/null; grate token")) ?? [];
    await runInTerminal(machine, readBlock("docs/admin/sign-in.md#tokens-for-scripts", "sh").replace(id, oldId));
    expect((await machine.run("grate token")).match(/\b(?:old|grafana|chat-bot)\b/g)?.sort()).toEqual([
      "chat-bot",
      "grafana",
    ]);
    await follow(machine, "docs/admin/sign-in.md#revoking-access");
    expect(await machine.run("grate token")).toContain("no tokens");
  });

  it("let a reverse proxy name the user", async () => {
    const section = "docs/admin/sign-in.md#behind-a-reverse-proxy";
    const machine = await bootAndInstall();
    await follow(machine, section);
    await addDropIn(machine, "collector", section);
    await addSettings(machine, section);
    await machine.run(RESTART);
    const request = `secret=$(grep -Eo '[0-9a-f]{64}' /etc/nginx/grate/grate.conf | tail -1)
      curl -sS -H "X-Grate-Proxy: $secret" -H 'X-Remote-User: eva' -H 'Host: grate.example.org' \
        http://127.0.0.1:8660/api/v1/me`;
    await poll(async () => JSON.parse(await machine.run(request))).toMatchObject({ name: "eva", role: "admin" });
  });

  it("run the collector as gmetad's user", async () => {
    const section = "docs/admin/beside-ganglia.md#replacing-gmetad";
    const machine = await bootAndInstall();
    await machine.run("useradd --system ganglia; install -d -o ganglia /var/lib/ganglia/rrds");
    await addDropIn(machine, "collector", section);
    await addDropIn(machine, "viewer", section, 1);
    await machine.run(RESTART);
    await expectWorking(machine);
    await machine.reboot();
    await expectWorking(machine);
    expect(await machine.run("stat -Lc %U /var/lib/grate/history.db")).toBe("ganglia");
  });

  it("install the node sensor, and send a custom metric", async () => {
    const section = "docs/admin/node-sensor.md#installing-it";
    const machine = await bootAndInstall();
    await machine.run(`ip link add eth0 type veth peer eth1; ip address add 10.0.0.1/24 dev eth0
      ip link set eth0 up; ip link set eth1 up; ip route add default dev eth0
      echo 10.0.0.1 head1 >> /etc/hosts; echo 10.0.0.2 head2 >> /etc/hosts; ln -s /opt/grate/dist /root`);
    await addSettings(machine, section);
    await machine.run("systemctl restart grate-collector");
    expect((await follow(machine, section)).match(/head1 is responding/g)).toHaveLength(2);
    await follow(machine, "docs/admin/node-sensor.md#custom-metrics");
    await poll(() => machine.run("grate query fan_speed")).toMatch(/4200|4\.2/);

    await machine.run("grate-sensor uninstall");
    await follow(machine, "docs/admin/node-sensor.md#without-a-collector");
    await poll(() => machine.run("curl -sS http://10.0.0.1:8664/")).toContain("head");
  });
});
