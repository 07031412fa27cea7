/**
 * `npm run torture -- release`: installs the output of `npm run release` in fresh Debian roots without network access.
 * Requires root.
 */
import { mkdtempSync, readdirSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { systemClock } from "../../core/base/clock.js";
import { sh } from "../../scripts/release/tools.mjs";
import { readBlocks } from "../support/manual.js";
import { Debian } from "./release/debian.js";
import { makeVariants } from "./release/variants.js";

const files = mkdtempSync(join(tmpdir(), "grate-release-files-"));
beforeAll(() => makeVariants(files));
afterAll(() => rmSync(files, { recursive: true }));

const VERSION = /^grate_(.+)_amd64\.deb$/m.exec(readdirSync("release").join("\n"))?.[1] ?? "";
const CURRENT_DEB = `grate_${VERSION}_amd64.deb`;
const SUITES = ["bullseye", "bookworm", "trixie"];
const POLL_OPTIONS = { timeout: 150_000, interval: 1_000 };

/** Most tests do not need the full minute of an upgrade's trial. */
const SHORT_TRIAL = "export GRATE_TRIAL_SECONDS=2";
const ACTIVATE = `${SHORT_TRIAL}; /usr/lib/grate/package/activate`;
const install = (file: string, setup = SHORT_TRIAL) =>
  `${setup}; apt-get install -qy --allow-downgrades --reinstall ./${file}`;

/** The systemd-analyze of Debian 11 would move processes to a cgroup of its own, if it could create one. */
const verifyUnits = (paths: string) =>
  `unshare --mount bash -ec 'mount -o remount,bind,ro /sys/fs/cgroup; systemd-analyze verify --man=no ${paths}'`;

const HISTORY = "history?cluster=local&host=head&metric=cpu_idle&from=-1h";

/** The Grate configuration. The mail server for the "late" receiver is started only when a test needs it. */
const CONFIG = `# Edited by hand.
sources: [{ name: self, type: sensor, cluster: local, host: head, every: 1s }]
receivers:
  ops: { type: email, smtp: "smtp://127.0.0.1:25", from: grate@example.org, to: [ops@example.org] }
  late: { type: email, smtp: "smtp://127.0.0.1:26", from: grate@example.org, to: [late@example.org] }
triggers: [{ name: always, when: proc_total > 0, severity: critical }]
`;
const CONFIGURE = `mkdir -p /etc/grate; cat > /etc/grate/grate.yaml << 'END'\n${CONFIG}END\n`;

async function startAndInstall(suite: string, file = CURRENT_DEB, before = ""): Promise<Debian> {
  const debian = await Debian.boot(suite, files);
  await debian.startMailServer(25);
  expect(await debian.run(`${before}\n${CONFIGURE}${install(file)}`)).toContain("grate: running");
  return debian;
}

const fetchApi = async (debian: Debian, path: string) =>
  JSON.parse(await debian.runFromHost(`curl -sS 'http://127.0.0.1:8660/api/v1/${path}'`));

/** Checks the versions of the command, the running collector and the running viewer. */
async function expectVersion(debian: Debian, version: string): Promise<void> {
  await debian.run("grate status --wait; grate status --wait viewer");
  const collector = JSON.parse(await debian.run("grate status --json")).version;
  const viewer = (await fetchApi(debian, "status")).viewer.version;
  expect([await debian.run("grate --version"), collector, viewer]).toEqual([version, version, version]);
}

const readPids = (debian: Debian) =>
  debian.run("systemctl show --property=MainPID grate-collector grate-viewer grate-sensor");
const findEmails = (debian: Debian, word: string, port = 25) =>
  debian.listSubjects(port).filter((text) => text.includes(word));

test("checksums match, man pages are valid, and binaries require at most glibc 2.31", () => {
  const script = `cd "$files"; sha256sum --quiet --check SHA256SUMS
    for page in unpacked/usr/share/man/man1/*; do man --warnings -l "$page" 2>&1 > /dev/null; done
    find unpacked -type f -name '*node' | xargs objdump -T | grep -o 'GLIBC_2[.][0-9]*' | sort -uV | tail -1`;
  expect(sh(script, { files })).toMatch(/^GLIBC_2\.(?:[12]\d|3[01])$/);
});

test.each(SUITES)("%s: installs, upgrades while an alert is firing, downgrades and uninstalls", async (suite) => {
  const debian = await startAndInstall(suite, "old.deb");
  await expect.poll(() => findEmails(debian, "always"), POLL_OPTIONS).toHaveLength(1);
  const beforeUpgradeMs = systemClock.nowMs();
  await debian.run(
    "systemctl stop grate-collector; cp -a /var/lib/private/grate /root/yesterday; systemctl restart grate-collector; grate status --wait",
  );

  for (const [file, version] of [
    [CURRENT_DEB, VERSION],
    ["next.deb", "9.0.0"],
    [CURRENT_DEB, VERSION],
  ] as const) {
    expect(await debian.run(install(file))).toContain(`version ${version} is in use`);
    await expectVersion(debian, version);
  }
  await debian.startMailServer(26);
  await expect.poll(() => findEmails(debian, "always", 26), POLL_OPTIONS).toHaveLength(1);
  expect([debian.listSubjects(25).length, debian.listSubjects(26).length]).toEqual([1, 1]);
  const { timesMs }: { timesMs: number[] } = await fetchApi(debian, HISTORY);
  // The source produces a sample every second, and each of the four restarts may cause a gap.
  const gapsMs = timesMs.map((timeMs, i) => timeMs - (timesMs[i - 1] ?? timeMs)).filter((gapMs) => gapMs > 2_500);
  process.stdout.write(`${suite}: ${timesMs.length} samples, gaps of ${gapsMs.join(", ")} ms\n`);
  expect(timesMs[0]).toBeLessThan(beforeUpgradeMs);
  expect(gapsMs.length).toBeLessThanOrEqual(4);

  const units = "/usr/lib/systemd/system/grate-*.{service,socket,timer}";
  expect(await debian.run(`${verifyUnits(units)}; cat /etc/grate/grate.yaml`)).toBe(CONFIG.trim());
  const token =
    suite === "bullseye" ? "/run/grate-viewer/viewer.token" : "/run/credentials/grate-viewer.service/viewer.token";
  expect(await debian.run("find /run -name viewer.token")).toBe(token);
  expect((await debian.try(`runuser -u nobody -g grate cat ${token}`)).output).toContain("Permission denied");
  const png = await debian.runFromHost(
    "curl -sS 'http://127.0.0.1:8660/api/v1/chart.png?query=load_one' | head -c 4 | tail -c 3",
  );
  expect(png).toBe("PNG");

  await debian.run(
    "systemctl stop grate-collector; rm -r /var/lib/private/grate; mv /root/yesterday /var/lib/private/grate",
  );
  await debian.run("systemctl restart grate-collector; grate status --wait");
  await expect.poll(() => findEmails(debian, "always", 26), POLL_OPTIONS).toHaveLength(2);
  expect([debian.listSubjects(25).length, await debian.run("ls /var/lib/grate/")]).toEqual([
    1,
    expect.not.stringContaining("unreadable"),
  ]);

  const listLeftovers = "find /etc /usr /var/lib -maxdepth 4 -name 'grate*' -not -path '/var/lib/dpkg/*' | sort";
  await debian.run("apt-get remove -qy grate");
  expect((await debian.run(listLeftovers)).split("\n")).toEqual([
    "/etc/grate",
    "/etc/grate/grate.yaml",
    "/var/lib/grate",
    "/var/lib/private/grate",
  ]);
  expect(await debian.runFromHost("ss -Hltn 'sport > :1024'")).toBe("");
  await debian.run("apt-get purge -qy grate");
  expect(await debian.run(listLeftovers)).toBe("");
});

test.each([
  [
    "with Ganglia",
    "mkdir /etc/ganglia; echo 'data_source \"khab\" 10.0.0.1' > /etc/ganglia/gmetad.conf",
    "10.0.0.1:8649",
  ],
  ["without Ganglia", "", "type: sensor"],
])("a fresh install %s writes a configuration and listens only on loopback", async (_, before, setting) => {
  const debian = await Debian.boot("trixie", files);
  const recipe = readBlocks("docs/admin/install.md#from-a-package", "sh").join("");
  expect(await debian.run(`${before}\n${recipe}`)).toMatch(/grate: running.*SOURCE/s);
  expect(await debian.run("cat /etc/grate/grate.yaml")).toContain(setting);
  const addresses = await debian.runFromHost("ss -Hltun | awk '{ print $5 }' | sort");
  expect(addresses.trim().split("\n")).toEqual([8660, 8661, 8662, 8663].map((port) => `127.0.0.1:${port}`));
  expect(await debian.run("grate sign-in")).toContain("http://127.0.0.1:8660/");
  // The configured Ganglia is unreachable, as it might be during maintenance.
  expect(await debian.run(install("next.deb"))).toContain("version 9.0.0 is in use");
});

test("rolls back to the previous version and sends an email when the new version is not ready in time", async () => {
  const debian = await startAndInstall("bookworm");
  expect(await debian.try(install("broken.deb"))).toEqual({
    code: 100,
    output: expect.stringContaining("9.0.1 was not ready"),
  });
  await expectVersion(debian, VERSION);
  await expect.poll(() => findEmails(debian, "upgrade-failed"), POLL_OPTIONS).toHaveLength(1);
  expect(await debian.run("grate status")).toContain("upgrade failed: version 9.0.1");
  const recipe = readBlocks("docs/admin/upgrade.md#rolling-back", "sh").join("").replace("grate_OLD.deb", CURRENT_DEB);
  await debian.run(`${SHORT_TRIAL}; echo y | ${recipe}`);
  await expect.poll(() => debian.run("grate query upgrade_failed --no-header"), POLL_OPTIONS).toMatch(/ 0$/);
  expect(findEmails(debian, "always")).toHaveLength(1);
});

test.each([
  ["an unrecognized setting", "echo 'removed-setting: 1' >> /etc/grate/grate.yaml", "removed-setting"],
  [
    "a newer file format",
    "printf 'GRATELOG\\11\\0\\0\\0' > /var/lib/grate/triggers/triggers-00000009.log",
    "format version 9",
  ],
])("keeps the old services running when the new version finds %s", async (_, change, reason) => {
  const debian = await startAndInstall("bookworm", "next.deb");
  const before = await readPids(debian);
  expect(await debian.try(`${change}; ${install(CURRENT_DEB)}`)).toEqual({
    code: 100,
    output: expect.stringContaining(reason),
  });
  await expectVersion(debian, "9.0.0");
  expect(await readPids(debian)).toBe(before);
  await expect.poll(() => findEmails(debian, "upgrade-failed"), POLL_OPTIONS).toHaveLength(1);
});

test.each([
  ["crashes every 20 s", "crashing.deb"],
  ["freezes after 20 s", "freezing.deb"],
])("rolls back a version that %s, and does not try it again", async (_, file) => {
  const debian = await startAndInstall("bookworm");
  expect(await debian.try(install(file, ":"))).toEqual({
    code: 100,
    output: expect.stringContaining("stopped working within 60 s"),
  });
  await expectVersion(debian, VERSION);
  const before = await readPids(debian);
  expect(await debian.run("apt-get install -qy")).toContain("is not tried again");
  expect(await readPids(debian)).toBe(before);
  await expect.poll(() => findEmails(debian, "upgrade-failed"), POLL_OPTIONS).toHaveLength(1);
});

test("rolls back a downgrade to a build that cannot start", async () => {
  const debian = await startAndInstall("bookworm");
  expect(await debian.try(install("failing.deb"))).toEqual({
    code: 100,
    output: expect.stringContaining("0.0.2 was not ready"),
  });
  await expectVersion(debian, VERSION);
});

test("moves aside root-owned state files left by a manual start, and reports this by email", async () => {
  const debian = await startAndInstall("bookworm");
  await debian.run(
    "systemctl stop grate-collector; cd /var/lib/grate/; chown -R root frames triggers history.db *.token state.json",
  );
  await debian.run("systemctl restart grate-collector; grate status --wait");
  await expect.poll(() => findEmails(debian, "collector-history"), POLL_OPTIONS).toHaveLength(1);
});

test("keeps the services running when the disk fills up during an upgrade", async () => {
  const debian = await startAndInstall(
    "bookworm",
    CURRENT_DEB,
    "mkdir /usr/lib/grate; mount -t tmpfs -o size=200m,nr_inodes=9k,mode=755 none /usr/lib/grate",
  );
  const before = await readPids(debian);
  expect((await debian.try(install("next.deb"))).output).toContain("No space left on device");
  await expectVersion(debian, VERSION);
  await debian.run("mount -o remount,size=900m /usr/lib/grate; dpkg --unpack next.deb");
  await debian.try("cd /usr/lib/grate; mkdir full; touch full/{1..9999}");
  await debian.run("rm /usr/lib/grate/full/{1..20}");
  expect((await debian.try("dpkg --configure -a")).output).toContain("is the disk full?");
  await expectVersion(debian, VERSION);
  expect(await readPids(debian)).toBe(before);
  await expect.poll(() => findEmails(debian, "upgrade-failed"), POLL_OPTIONS).toHaveLength(1);
  await debian.run(`rm -r /usr/lib/grate/full; ${ACTIVATE}`);
  await expectVersion(debian, "9.0.0");
});

test("does not restart a collector when the disk is full, because data held only in memory would be lost", async () => {
  const debian = await startAndInstall(
    "bookworm",
    CURRENT_DEB,
    "mkdir -p /var/lib/private; mount -t tmpfs -o size=20m,mode=700 none /var/lib/private",
  );
  const before = await readPids(debian);
  await debian.try("cat /dev/zero > /var/lib/private/full");
  await expect.poll(() => debian.run("grate status"), POLL_OPTIONS).toContain("ERROR");
  expect(await debian.try(install("next.deb"))).toEqual({
    code: 100,
    output: expect.stringContaining("has a problem"),
  });
  expect(await readPids(debian)).toBe(before);
  await debian.run(`rm /var/lib/private/full; grate status --wait; ${install("next.deb")}`);
  await expectVersion(debian, "9.0.0");
});

/**
 * A script that counts state-changing commands and kills all processes on the machine before command number $CUT_AT.
 */
const POWER_CUT_SCRIPT = `mkdir /cut; cat > /cut/cut << 'END'
#!/bin/sh
export PATH=\${PATH#/cut:}
case "\${0##*/} $1" in "systemctl is-"* | "systemctl show" | "systemctl --version" | "rm -rf") exec "\${0##*/}" "$@" ;; esac
echo >> /run/steps
if [ $(wc -l < /run/steps) = $CUT_AT ]; then echo "cut before \${0##*/} $*"; kill -9 -1; exit 1; fi
exec "\${0##*/}" "$@"
END
chmod +x /cut/cut; for name in cp ln mv rm systemctl; do ln -s cut /cut/$name; done`;

test("boots a working version and can complete the upgrade after a power failure at any step", async () => {
  const debian = await startAndInstall("bookworm", CURRENT_DEB, POWER_CUT_SCRIPT);
  await expect.poll(() => findEmails(debian, "always"), POLL_OPTIONS).toHaveLength(1);
  const boot = async () => {
    await debian.cutPower();
    await debian.powerOn();
    const version = await debian.run("grate --version");
    await expectVersion(debian, version);
    return version;
  };
  await debian.try(
    "dpkg -i next.deb & until [ -e /usr/lib/grate/package/runtime/node.dpkg-new ]; do :; done; kill -9 -1",
  );
  expect(await boot()).toBe(VERSION);
  await debian.run("dpkg --unpack next.deb");
  const versions: string[] = [];
  for (let step = 1; ; step++) {
    const { code, output } = await debian.try(`${SHORT_TRIAL}; CUT_AT=${step} PATH=/cut:$PATH dpkg --configure -a`);
    if (code === 0) break;
    expect(output).toContain("cut before");
    versions.push(await boot());
    process.stdout.write(`${/cut before.*/.exec(output)?.[0]}: ${versions.at(-1)} starts\n`);
  }
  expect([...new Set(versions)]).toEqual([VERSION, "9.0.0"]);
  await expectVersion(debian, "9.0.0");
  expect(debian.listSubjects(25)).toHaveLength(1);
  expect(await debian.run("ls /usr/lib/grate/releases | wc -l")).toBe("2");
});

const UNPACK =
  "mkdir /opt/grate; tar -xf grate-*.tar.gz -C /opt/grate --strip-components=1; ln -s /opt/grate/grate /usr/local/bin";

test("leaves another installation's services untouched, even on purge, until the administrator replaces them", async () => {
  const debian = await Debian.boot("bookworm", files);
  await debian.run(`${UNPACK}; ${CONFIGURE}
    cp /opt/grate/deploy/grate-*.{service,socket,timer} /etc/systemd/system; systemctl enable grate-collector grate-viewer
    systemctl restart grate-collector; grate status --wait; systemctl restart grate-viewer`);
  const before = await readPids(debian);
  expect(await debian.run(install("next.deb"))).toContain("belong to another installation");
  await debian.run(
    `apt-get purge -qy grate; ls /etc/grate/grate.yaml /var/lib/grate/history.db; ${install("next.deb")}`,
  );
  await expectVersion(debian, VERSION);
  expect(await readPids(debian)).toBe(before);
  await debian.run(readBlocks("docs/admin/install.md#from-a-source-tree-to-a-package", "sh").join(""));
  await expectVersion(debian, "9.0.0");
});

test("does not take over the ports of a manually started Grate", async () => {
  const debian = await Debian.boot("bookworm", files);
  await debian.run(`${UNPACK}; grate start > /var/log/grate-start 2>&1 & grate status --wait`);
  expect(await debian.run(install("next.deb"))).toContain("installed, but not started");
  await expectVersion(debian, VERSION);
  expect((await debian.try("systemctl is-enabled grate-collector")).output).toBe("disabled");
});

test("the RPM installs into an empty root, and its scripts handle install, upgrade, downgrade and erase", async () => {
  const debian = await Debian.boot("bookworm", files);
  const [rpm, file] = ["rpm --nodeps", `grate-${VERSION}-1.x86_64.rpm`];
  await debian.run(
    `${rpm} --root /empty --noscripts -i ${file} grate-sensor-*.x86_64.rpm; ${rpm} --root /empty -V grate grate-sensor`,
  );
  expect(await debian.run("/empty/usr/lib/grate/package/grate --version")).toBe(VERSION);
  for (const [options, version] of [
    [file, VERSION],
    ["grate-9*.rpm", "9.0.0"],
    [`--oldpackage ${file}`, VERSION],
  ] as const) {
    await debian.run(`${SHORT_TRIAL}; ${rpm} -U ${options}`);
    await expectVersion(debian, version);
  }
  await debian.run(
    `systemctl disable --now grate-collector; systemctl mask --now grate-viewer; ${rpm} -U grate-9*.rpm`,
  );
  await debian.run(`${rpm} -i grate-sensor-*.x86_64.rpm; grate-sensor install 127.0.0.1 || :
    systemctl disable --now grate-sensor; ${rpm} -U --force grate-sensor-*.x86_64.rpm`);
  const states = await debian.try("systemctl is-enabled grate-{collector,viewer,sensor}");
  expect([states.output, await readPids(debian)]).toEqual([
    "disabled\nmasked\ndisabled",
    expect.not.stringMatching(/[1-9]/),
  ]);
  await debian.run(`${rpm} -e grate grate-sensor; ls /etc/grate/grate.yaml /var/lib/grate/history.db`);
  expect(await debian.run("find /usr -name 'grate*'")).toBe("");
});

test.each(SUITES)("%s: installs, upgrades, removes and purges the sensor package", async (suite) => {
  const debian = await Debian.boot(suite, files);
  const again = install("grate-sensor_*_amd64.deb");
  expect(await debian.run(again)).toContain("grate-sensor install head1 head2");
  await debian.try("grate-sensor install 127.0.0.1");
  const before = await readPids(debian);
  await debian.run(`${again}; systemctl is-active grate-sensor`);
  expect(await readPids(debian)).not.toBe(before);
  expect(await debian.run(verifyUnits("/etc/systemd/system/grate-sensor*.service"))).toBe("");
  const listLeftovers = "find /etc /usr -name 'grate-sensor*' -o -name sensor.conf";
  expect(await debian.run(`apt-get remove -qy grate-sensor &> /dev/null; ${listLeftovers}`)).toBe(
    "/etc/grate/sensor.conf",
  );
  expect(await debian.run(`apt-get purge -qy grate-sensor &> /dev/null; ${listLeftovers}`)).toBe("");
});

test("the sensor's ARM packages contain an ARM binary", () => {
  const script = `cd "$files"; dpkg-deb -x grate-sensor_*_arm64.deb arm; readelf -h arm/usr/sbin/grate-sensor | grep -o AArch64
    rpm -qp --dump grate-sensor-*.aarch64.rpm | grep -c "$(sha256sum < arm/usr/sbin/grate-sensor | cut -c-64)"`;
  expect(sh(script, { files })).toBe("AArch64\n1");
});

test.each(SUITES)("%s: following the tarball's README results in a working web UI and a test email", async (suite) => {
  const debian = await Debian.boot(suite, files);
  await debian.startMailServer(25);
  const startMs = systemClock.monotonicMs();
  await debian.run("useradd -m eva; su eva -c 'tar -xf grate-*.tar.gz -C ~'");
  const readme = await debian.run("cat /home/eva/grate-*/README.md");
  const [start, email, startAgain] = [...readme.matchAll(/```sh\n(.*?)```/gs)].map(([, commands]) => commands);
  const asEva = (commands = "false") => `su - eva << 'EVA'\nset -e; cd grate-*\n${commands}\nEVA`;
  const showsPages = async (commands = "false") => {
    await debian.run(asEva(`${commands.trim()} > ~/printed 2>&1 < /dev/null & echo $! > ~/pid`));
    await expect.poll(() => debian.run("cat /home/eva/printed"), POLL_OPTIONS).toBe("http://127.0.0.1:8660/");
    expect(await debian.runFromHost("curl -sS http://127.0.0.1:8660/")).toMatch(/<title>Grate/);
    await debian.run(
      "kill $(cat /home/eva/pid); while grep -qs '^State:.[^Z]' /proc/$(cat /home/eva/pid)/status; do sleep 0.1; done",
    );
  };
  await showsPages(start);
  expect(await debian.run(asEva(email))).toContain("root@example.org: accepted");
  await showsPages(startAgain);
  await debian.run(asEva(readBlocks("docs/admin/upgrade.md#with-the-tarball", "sh").join("")));
  expect(debian.listSubjects(25)).toEqual(["[grate] Test notification for receiver ops"]);
  process.stdout.write(
    `${suite}: pages and a test email after ${Math.round((systemClock.monotonicMs() - startMs) / 1_000)} s\n`,
  );
});
