/**
 * Tests `grate-sensor install --root` on diskless node images. test/e2e/systemd/sensor-install.test.ts covers
 * installation on a running machine.
 */
import { spawnSync } from "node:child_process";
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { describeWithPeers } from "../../support/peer-test.js";
import { ensureSensorBinary } from "../../support/rig/sensor.js";

const SETTINGS = "etc/grate/sensor.conf";
const PROGRAM = "usr/sbin/grate-sensor";
const UNIT = "etc/systemd/system/grate-sensor.service";
const LINK = "etc/systemd/system/multi-user.target.wants/grate-sensor.service";
const INSTALLED = [SETTINGS, UNIT, LINK, PROGRAM];

describeWithPeers("the sensor in an image", [], () => {
  let root: string;
  beforeEach(() => {
    root = mkdtempSync(join(tmpdir(), "grate-image-"));
    for (const folder of ["etc/systemd/system", "usr/sbin"]) mkdirSync(join(root, folder), { recursive: true });
  });
  afterEach(() => rmSync(root, { recursive: true }));

  const read = (file: string) => readFileSync(join(root, file), "utf8");
  const write = (file: string, text: string) => {
    mkdirSync(dirname(join(root, file)), { recursive: true });
    writeFileSync(join(root, file), text);
  };
  /** Lists the files and links in the image. */
  const listImageFiles = () =>
    readdirSync(root, { recursive: true, withFileTypes: true })
      .filter((entry) => !entry.isDirectory())
      .map((entry) => join(entry.parentPath, entry.name).slice(root.length + 1))
      .sort();
  const runSensor = (...args: string[]) => {
    const { status, stdout, stderr } = spawnSync(ensureSensorBinary(), [...args, "--root", root], { encoding: "utf8" });
    return { status, output: (stdout + stderr).replaceAll(root, "ROOT") };
  };
  /** Returns the settings without their leading comment. */
  const readSettings = () => read(SETTINGS).replace(/^#.*\n/, "");

  test("installs and enables the sensor", () => {
    expect(runSensor("install", "head1", "head2:9000")).toEqual({
      status: 0,
      output: "Installed in ROOT. Nodes that boot from this image will run the sensor.\n",
    });
    expect(listImageFiles()).toEqual(INSTALLED);
    expect(readSettings()).toBe("send head1 head2:9000\n");
    expect(readFileSync(join(root, PROGRAM)).equals(readFileSync(ensureSensorBinary()))).toBe(true);
  });

  test("reinstalling replaces the program and the service, but not the settings", () => {
    runSensor("install", "head0");
    for (const file of [PROGRAM, UNIT]) write(file, "old");
    write(SETTINGS, "send head1\nevery 10s\n");
    expect(runSensor("install", "head1").output).toMatch(/^Installed/);
    expect(runSensor("install", "head2").output).toMatch(
      /^Not changed: \/etc\/grate\/sensor.conf exists and sends to head1.\n/,
    );
    expect(runSensor("install").status).toBe(0);
    expect(read(SETTINGS)).toBe("send head1\nevery 10s\n");
    expect(read(UNIT)).toBe(readFileSync("sensors/node/grate-sensor.service", "utf8"));
    expect(listImageFiles()).toEqual(INSTALLED);
  });

  test("--gpu adds a service that is preserved on reinstall", () => {
    runSensor("install", "head1", "--gpu");
    const all = listImageFiles();
    expect(all).toContain("etc/systemd/system/multi-user.target.wants/grate-sensor-gpu.service");
    write("etc/systemd/system/grate-sensor-gpu.service", "old");
    runSensor("install");
    expect(listImageFiles()).toEqual(all);
    expect(read("etc/systemd/system/grate-sensor-gpu.service")).toContain("ExecStart=/usr/sbin/grate-sensor gpu\n");
  });

  test("--hear works without a collector, and --page settings are preserved on reinstall", () => {
    const socket = "etc/systemd/system/grate-sensor-page.socket";
    runSensor("install", "--hear", "239.2.11.72", "--page", "10.0.0.0/24");
    write(socket, "old");
    expect(runSensor("install", "--hear", "239.2.11.73").output).toMatch(/^Not changed: .* "hear 239.2.11.73"/);
    expect(readSettings()).toBe("hear 239.2.11.72\n");
    expect(read(socket)).toContain("IPAddressDeny=any\n");
    expect(read(`${socket}.d/network.conf`)).toBe("[Socket]\nIPAddressAllow=10.0.0.0/24\n");
    expect(read("etc/systemd/system/grate-sensor-page@.service")).toContain("/usr/sbin/grate-sensor page\n");
    expect(listImageFiles()).toContain("etc/systemd/system/multi-user.target.wants/grate-sensor-page.socket");
  });

  test("uninstall removes the files that install wrote", () => {
    write("etc/hosts", "");
    runSensor("install", "head1", "--gpu", "--hear", "239.2.11.72", "--page", "10.0.0.0/24");
    expect(runSensor("uninstall")).toEqual({ status: 0, output: "" });
    expect(listImageFiles()).toEqual(["etc/hosts"]);
    expect(existsSync(join(root, "etc/grate"))).toBe(false);
    expect(runSensor("uninstall")).toEqual({ status: 0, output: "" });
  });

  test("uninstall keeps modified settings", () => {
    runSensor("install", "head1");
    write(SETTINGS, `${read(SETTINGS)}every 10s\n`);
    expect(runSensor("uninstall").output).toBe("/etc/grate/sensor.conf was kept because it has been modified.\n");
    expect(listImageFiles()).toEqual([SETTINGS]);
  });

  test("uninstall rejects a host or a component as an argument", () => {
    runSensor("install", "head1", "--gpu");
    for (const part of ["head1", "--gpu"]) expect(runSensor("uninstall", part)).toMatchObject({ status: 2 });
    expect(listImageFiles()).toEqual(expect.arrayContaining(INSTALLED));
  });

  test("does not modify a directory that is not a system image", () => {
    rmSync(join(root, "usr"), { recursive: true });
    expect(runSensor("install", "head1")).toEqual({
      status: 1,
      output: "grate-sensor: cannot find an operating system in ROOT: No such file or directory\n",
    });
    expect(listImageFiles()).toEqual([]);
  });

  test("resolves symlinks within the image rather than on this machine", () => {
    rmSync(join(root, "usr/sbin"), { recursive: true });
    mkdirSync(join(root, "usr/bin"));
    symlinkSync("/usr/bin", join(root, "usr/sbin"));
    runSensor("install", "head1");
    expect(listImageFiles()).toContain("usr/bin/grate-sensor");
  });

  test("prints a line for rc.local when the image does not have systemd", () => {
    rmSync(join(root, "etc/systemd"), { recursive: true });
    expect(runSensor("install", "head1").output).toContain("\n/usr/sbin/grate-sensor -c /etc/grate/sensor.conf &\n");
    expect(listImageFiles()).toEqual([SETTINGS, PROGRAM]);
  });

  describe("failed installations", () => {
    test.each<[reason: string, settings: string | undefined, args: string[], message: RegExp]>([
      ["without hosts", undefined, [], /specify the hosts to send to/],
      [
        "if the existing settings have an error",
        "send head1\nevry 10s\n",
        ["head1"],
        /sensor.conf:2: "evry" is unknown/,
      ],
      ["with too many hosts", undefined, Array(9).fill("head1"), /more than 8 destinations/],
      ["with an invalid network", undefined, ["head1", "--page", "1\nX=y"], /--page requires a network/],
      ["with an unknown option", undefined, ["head1", "--gpus"], /unknown option/],
      ["with a nonexistent file", undefined, ["--like", "/none"], /cannot read \/none: No such file/],
    ])("does not write any files %s", (_, existing, args, message) => {
      if (existing !== undefined) write(SETTINGS, existing);
      const { status, output } = runSensor("install", ...args);
      expect(output).toMatch(message);
      expect(status).toBeGreaterThan(0);
      expect(listImageFiles()).toEqual(existing === undefined ? [] : [SETTINGS]);
    });
  });

  describe("--like", () => {
    test.each<[conf: string, expected: string]>([
      [
        "/* Debian's */ \nudp_send_channel { \n  mcast_join = 239.2.11.71 \n  port = 8649 \n  ttl = 1 \n} \n",
        "send 239.2.11.71\n",
      ],
      ["udp_send_channel { host = head1 port = 8649 }", "send head1\n"],
      [
        "udp_send_channel {\n host = 'head1'\n port = 8650\n}\nUDP_SEND_CHANNEL { Host = \"head2\" }",
        "send head1:8650 head2\n",
      ],
      ["udp_send_channel { host = fd00::1 port = 8650 }", "send [fd00::1]:8650\n"],
      [
        "udp_send_channel { mcast_join = 239.2.11.71 mcast_if = ib0 ttl = 3 bind_hostname = yes }",
        "send 239.2.11.71\ninterface ib0\nttl 3\n",
      ],
      ["/* udp_send_channel { host = a } */ # {\n// }\nudp_send_channel { /**/ host = b }", "send b\n"],
      [
        "collection_group { metric { name = udp_send_channel } }\nx = { a, b }\nudp_send_channel { host = c }",
        "send c\n",
      ],
      ["include ('INCLUDED/*.conf')\nudp_send_channel { host = d }", "send e d\n"],
    ])("derives the settings from %j", (conf, expected) => {
      write("included/a.conf", "udp_send_channel { host = e }");
      write("included/a.conf.old", "udp_send_channel { host = f }");
      write("gmond.conf", conf.replace("INCLUDED", join(root, "included")));
      expect(runSensor("install", "--like", join(root, "gmond.conf")).output).toMatch(/^Installed/);
      expect(readSettings()).toBe(expected);
    });

    test.each<[conf: string, message: string]>([
      ["cluster { name = khab }", "ROOT/gmond.conf has no udp_send_channel"],
      ["udp_send_channel { port = 8649 }", "ROOT/gmond.conf has a udp_send_channel without a host"],
      ["udp_send_channel { host = a }".repeat(9), "ROOT/gmond.conf has more than 8 destinations"],
      ["include ('ROOT/gmond.conf')", "ROOT/gmond.conf has no udp_send_channel"],
      ['udp_send_channel { host = "never closed', "ROOT/gmond.conf has no udp_send_channel"],
      ["{".repeat(100_000), "ROOT/gmond.conf has no udp_send_channel"],
      ["\0\u0001}}=((,".repeat(1_000), "ROOT/gmond.conf has no udp_send_channel"],
    ])("rejects %j", (conf, message) => {
      write("gmond.conf", conf.replace("ROOT", root));
      expect(runSensor("install", "--like", join(root, "gmond.conf"))).toEqual({
        status: 2,
        output: `grate-sensor: ${message}\n`,
      });
    });
  });
});
