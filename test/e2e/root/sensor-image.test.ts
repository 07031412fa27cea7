/** `grate-sensor install --root`, into images of diskless nodes. test/e2e/sensor-install.test.ts installs on a running machine. */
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
import { sensorProgram } from "../../support/rig/sensor.js";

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
  /** Files and links. */
  const files = () =>
    readdirSync(root, { recursive: true, withFileTypes: true })
      .filter((entry) => !entry.isDirectory())
      .map((entry) => join(entry.parentPath, entry.name).slice(root.length + 1))
      .sort();
  const sensor = (...args: string[]) => {
    const { status, stdout, stderr } = spawnSync(sensorProgram(), [...args, "--root", root], { encoding: "utf8" });
    return { status, output: (stdout + stderr).replaceAll(root, "ROOT") };
  };
  /** Without the comment. */
  const settings = () => read(SETTINGS).replace(/^#.*\n/, "");

  test("is installed and enabled", () => {
    expect(sensor("install", "head1", "head2:9000")).toEqual({
      status: 0,
      output: "Installed in ROOT. Nodes that boot from it run the sensor.\n",
    });
    expect(files()).toEqual(INSTALLED);
    expect(settings()).toBe("send head1 head2:9000\n");
    expect(readFileSync(join(root, PROGRAM)).equals(readFileSync(sensorProgram()))).toBe(true);
  });

  test("installed again, replaces program and service, but not the settings", () => {
    for (const file of [PROGRAM, UNIT]) write(file, "old");
    write(SETTINGS, "send head1\nevery 10s\n");
    expect(sensor("install", "head1").output).toMatch(/^Installed/);
    expect(sensor("install", "head2").output).toMatch(
      /^Not changed: \/etc\/grate\/sensor.conf exists and sends to head1.\n/,
    );
    expect(sensor("install").status).toBe(0);
    expect(read(SETTINGS)).toBe("send head1\nevery 10s\n");
    expect(read(UNIT)).toBe(readFileSync("sensors/node/grate-sensor.service", "utf8"));
    expect(files()).toEqual(INSTALLED);
  });

  test("--gpu adds a service, which later installations keep", () => {
    sensor("install", "head1", "--gpu");
    const all = files();
    expect(all).toContain("etc/systemd/system/multi-user.target.wants/grate-sensor-gpu.service");
    write("etc/systemd/system/grate-sensor-gpu.service", "old");
    sensor("install");
    expect(files()).toEqual(all);
    expect(read("etc/systemd/system/grate-sensor-gpu.service")).toContain("ExecStart=/usr/sbin/grate-sensor gpu\n");
  });

  test("--hear needs no collector; --page adds a socket, whose network later installations keep", () => {
    const socket = "etc/systemd/system/grate-sensor-page.socket";
    sensor("install", "--hear", "239.2.11.72", "--page", "10.0.0.0/24");
    write(socket, "old");
    expect(sensor("install", "--hear", "239.2.11.73").output).toMatch(/^Not changed: .* "hear 239.2.11.73"/);
    expect(settings()).toBe("hear 239.2.11.72\n");
    expect(read(socket)).toContain("IPAddressDeny=any\n");
    expect(read(`${socket}.d/network.conf`)).toBe("[Socket]\nIPAddressAllow=10.0.0.0/24\n");
    expect(read("etc/systemd/system/grate-sensor-page@.service")).toContain("/usr/sbin/grate-sensor page\n");
    expect(files()).toContain("etc/systemd/system/multi-user.target.wants/grate-sensor-page.socket");
  });

  test("uninstall removes what install has written", () => {
    write("etc/hosts", "");
    sensor("install", "head1", "--gpu", "--hear", "239.2.11.72", "--page", "10.0.0.0/24");
    expect(sensor("uninstall")).toEqual({ status: 0, output: "" });
    expect(files()).toEqual(["etc/hosts"]);
    expect(existsSync(join(root, "etc/grate"))).toBe(false);
    expect(sensor("uninstall")).toEqual({ status: 0, output: "" });
  });

  test("uninstall keeps settings that somebody has changed", () => {
    sensor("install", "head1");
    write(SETTINGS, `${read(SETTINGS)}every 10s\n`);
    expect(sensor("uninstall").output).toBe("/etc/grate/sensor.conf stays, because it was changed.\n");
    expect(files()).toEqual([SETTINGS]);
  });

  test("uninstall for some hosts or parts only is an error", () => {
    sensor("install", "head1", "--gpu");
    for (const part of ["head1", "--gpu"]) expect(sensor("uninstall", part)).toMatchObject({ status: 2 });
    expect(files()).toEqual(expect.arrayContaining(INSTALLED));
  });

  test("a folder that contains no system is left alone", () => {
    rmSync(join(root, "usr"), { recursive: true });
    expect(sensor("install", "head1")).toEqual({
      status: 1,
      output: "grate-sensor: cannot find a system in ROOT: No such file or directory\n",
    });
    expect(files()).toEqual([]);
  });

  test("links lead to files of the image, not of this machine", () => {
    rmSync(join(root, "usr/sbin"), { recursive: true });
    mkdirSync(join(root, "usr/bin"));
    symlinkSync("/usr/bin", join(root, "usr/sbin"));
    sensor("install", "head1");
    expect(files()).toContain("usr/bin/grate-sensor");
  });

  test("without systemd, needs a line in rc.local", () => {
    rmSync(join(root, "etc/systemd"), { recursive: true });
    expect(sensor("install", "head1").output).toContain("\n/usr/sbin/grate-sensor -c /etc/grate/sensor.conf &\n");
    expect(files()).toEqual([SETTINGS, PROGRAM]);
  });

  describe("nothing is written", () => {
    test.each<[reason: string, settings: string | undefined, args: string[], message: RegExp]>([
      ["without hosts", undefined, [], /name the hosts to send to/],
      ["beside settings with an error", "send head1\nevry 10s\n", ["head1"], /sensor.conf:2: "evry" is unknown/],
      ["with too many hosts", undefined, Array(9).fill("head1"), /more than 8 destinations/],
      ["with a network that is none", undefined, ["head1", "--page", "1\nX=y"], /--page needs a network/],
      ["with an unknown option", undefined, ["head1", "--gpus"], /unknown option/],
      ["with a file that does not exist", undefined, ["--like", "/none"], /cannot read \/none: No such file/],
    ])("%s", (_, existing, args, message) => {
      if (existing !== undefined) write(SETTINGS, existing);
      const { status, output } = sensor("install", ...args);
      expect(output).toMatch(message);
      expect(status).toBeGreaterThan(0);
      expect(files()).toEqual(existing === undefined ? [] : [SETTINGS]);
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
    ])("%j", (conf, expected) => {
      write("included/a.conf", "udp_send_channel { host = e }");
      write("included/a.conf.old", "udp_send_channel { host = f }");
      write("gmond.conf", conf.replace("INCLUDED", join(root, "included")));
      expect(sensor("install", "--like", join(root, "gmond.conf")).output).toMatch(/^Installed/);
      expect(settings()).toBe(expected);
    });

    test.each<[conf: string, message: string]>([
      ["cluster { name = khab }", "ROOT/gmond.conf has no udp_send_channel"],
      ["udp_send_channel { port = 8649 }", "ROOT/gmond.conf has a udp_send_channel without host"],
      ["udp_send_channel { host = a }".repeat(9), "ROOT/gmond.conf has more than 8 destinations"],
      ["include ('ROOT/gmond.conf')", "ROOT/gmond.conf has no udp_send_channel"],
      ['udp_send_channel { host = "never closed', "ROOT/gmond.conf has no udp_send_channel"],
      ["{".repeat(100_000), "ROOT/gmond.conf has no udp_send_channel"],
      ["\0\u0001}}=((,".repeat(1_000), "ROOT/gmond.conf has no udp_send_channel"],
    ])("%j is an error", (conf, message) => {
      write("gmond.conf", conf.replace("ROOT", root));
      expect(sensor("install", "--like", join(root, "gmond.conf"))).toEqual({
        status: 2,
        output: `grate-sensor: ${message}\n`,
      });
    });
  });
});
