/**
 * Runs the node sensor alongside a real gmond on the multicast channel. gmond's clients must not be able to tell them
 * apart.
 */
import { chmodSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, it, onTestFinished } from "vitest";
import { findProgram } from "../setup/peers.mjs";
import { type Element, findElements, parseTree } from "../support/ganglia-tree.js";
import { describeWithPeers } from "../support/peer-test.js";
import { eventually } from "../support/rig/eventually.js";
import { startGmetad } from "../support/rig/gmetad.js";
import { startGmond, writeGmondConfig } from "../support/rig/gmond.js";
import { makeEmptyNamespace, makeRig, type Rig } from "../support/rig/namespaces.js";
import { type RunningProcess, runProcess, startProcess } from "../support/rig/process.js";
import { sendRequestIn } from "../support/rig/request.js";
import { ensureSensorBinary, startSensor } from "../support/rig/sensor.js";

const CHANNEL = ["--send", "239.2.11.71", "--interface", "eth0", "--every", "1s"];
/** Custom metric names. Together with their metadata, they produce more packets than fit in gmond's buffer. */
const CUSTOM = Array.from({ length: 198 }, (_, i) => `custom_${i}`);
/** A string with special characters, some of which gmond and gmetad write to their XML unescaped. */
const UNSAFE_TEXT = '<"Jörg\'s" & °C>';

function findHost(document: string, address: string): Element {
  const host = [...findElements(parseTree(document), "HOST")].find(({ attributes }) => attributes["IP"] === address);
  if (host === undefined) throw new Error(`there is no host ${address}`);
  return host;
}

/** Returns the description of each metric, without its value. */
function describeMetrics(host: Element): Record<string, object> {
  return Object.fromEntries(
    [...findElements(host, "METRIC")].map((metric) => {
      const { NAME = "", TYPE, UNITS, SLOPE, TMAX, DMAX } = metric.attributes;
      const extra = [...findElements(metric, "EXTRA_ELEMENT")].map(({ attributes }) => attributes);
      const names = extra.map((element) => element["NAME"]);
      const group = extra.find((element) => element["NAME"] === "GROUP")?.["VAL"];
      return [NAME, { TYPE, UNITS, SLOPE, TMAX, DMAX, names, group }];
    }),
  );
}

describeWithPeers("the node sensor beside gmond", ["gmond", "gmetad", "gstat", "ip", "unshare"], () => {
  const folder = mkdtempSync(join(tmpdir(), "grate-node-sensor-"));
  const running: RunningProcess[] = [];
  let rig: Rig;
  const getRigHost = (number: number) => rig.hosts[number] as Rig["hosts"][number];
  const queryGmond = (number = 0) => sendRequestIn(rig.bridge, getRigHost(number).address, 8649);

  beforeAll(async () => {
    rig = makeRig(4);
    const config = writeGmondConfig(folder, "rig");
    running.push(startGmond(getRigHost(0).namespace, config));
    await eventually("gmond responds", () => queryGmond());
    chmodSync(folder, 0o755);
    const files = join(folder, "metrics");
    mkdirSync(files);
    writeFileSync(join(files, "many"), CUSTOM.map((name) => `${name} 1\n`).join(""));
    writeFileSync(
      join(files, "awkward"),
      `awkward ${"1".repeat(100)} ${UNSAFE_TEXT.repeat(100)}\nawkward_text ${UNSAFE_TEXT}\n`,
    );
    running.push(startSensor(getRigHost(1), "node1", [...CHANNEL, "--files", files]));
    running.push(startSensor(getRigHost(2), "node2", [...CHANNEL, "--name", "own.name"]));
    running.push(startGmetad(rig.bridge, folder, { grid: "G", sources: { rig: `${getRigHost(0).address}:8649` } }));
  });
  afterAll(async () => {
    for (const process of running.reverse()) await process.stop();
    rig?.remove();
    rmSync(folder, { recursive: true, force: true });
  });

  it("sends everything that gmond sends, with the same names and types", async () => {
    await eventually("the same metrics", async () => {
      const document = await queryGmond();
      const theirs = describeMetrics(findHost(document, getRigHost(0).address));
      const ours = describeMetrics(findHost(document, getRigHost(1).address));
      expect(Object.keys(theirs).length).toBeGreaterThanOrEqual(30);
      expect(ours).toMatchObject(theirs);
    });
  });

  it("does not lose metrics when a node has more than fit in gmond's buffer", async () => {
    await eventually("all custom metrics", async () => {
      expect(Object.keys(describeMetrics(findHost(await queryGmond(), getRigHost(1).address)))).toEqual(
        expect.arrayContaining(CUSTOM),
      );
    });
  });

  it("never sends text that would corrupt gmond's XML and make gmetad drop the cluster", async () => {
    await eventually("the text", async () => {
      const metrics = [...findElements(findHost(await queryGmond(), getRigHost(1).address), "METRIC")];
      const values = new Map(metrics.map(({ attributes }) => [attributes["NAME"], attributes["VAL"]]));
      expect(values.get("awkward_text")).toBe("??J?rg's? ? ?C>");
      expect(values.get("awkward")).toBe("1".repeat(100));
    });
  });

  it("reports the same host attributes as gmond", async () => {
    const document = await queryGmond();
    const theirs = findHost(document, getRigHost(0).address).attributes;
    const ours = findHost(document, getRigHost(1).address).attributes;
    expect(Object.keys(ours)).toEqual(Object.keys(theirs));
    const { LOCATION, TAGS, TMAX, DMAX } = theirs;
    expect(ours).toMatchObject({ LOCATION, TAGS, TMAX, DMAX });
    expect(Math.abs(Number(ours["GMOND_STARTED"]) - Number(theirs["GMOND_STARTED"]))).toBeLessThan(60);
  });

  it("uses the configured name instead of the reverse DNS name", async () => {
    await eventually("the name", async () => {
      expect(findHost(await queryGmond(), getRigHost(2).address).attributes["NAME"]).toBe("own.name");
    });
  });

  it("is counted as up by gstat, with its CPUs", async () => {
    const args = ["-i", "127.0.0.1", "-a", "-m"];
    const run = await runProcess(findProgram("gstat") ?? "gstat", args, { namespace: getRigHost(0).namespace });
    const cpus = (await runProcess("nproc", ["--all"])).stdout.trim();
    const lines = [getRigHost(0).address, getRigHost(1).address, "own.name"].map((name) => `${name}:${cpus}`);
    expect(run.stdout.trim().split("\n").sort()).toEqual(lines.sort());
  });

  it("appears in gmetad, and thus in ganglia-web, just like a gmond host", async () => {
    await eventually("three hosts up", async () => {
      const summary = parseTree(await sendRequestIn(rig.bridge, "127.0.0.1", 8652, "/?filter=summary"));
      expect([...findElements(summary, "HOSTS")].at(-1)?.attributes).toMatchObject({ UP: "3", DOWN: "0" });
    });
    await eventually("the same metrics", async () => {
      const document = await sendRequestIn(rig.bridge, "127.0.0.1", 8652, "/rig");
      const theirs = describeMetrics(findHost(document, getRigHost(0).address));
      expect(describeMetrics(findHost(document, getRigHost(1).address))).toMatchObject(theirs);
    });
  });

  it("resends its metadata so that a gmond started later receives all of it", async () => {
    running.push(startGmond(getRigHost(3).namespace, writeGmondConfig(folder, "rig")));
    const expected = Object.keys(describeMetrics(findHost(await queryGmond(), getRigHost(1).address))).sort();
    await eventually("all metrics", async () => {
      expect(Object.keys(describeMetrics(findHost(await queryGmond(3), getRigHost(1).address))).sort()).toEqual(
        expected,
      );
    });
  });
});

describeWithPeers("the node sensor's settings", ["ip"], () => {
  const folder = mkdtempSync(join(tmpdir(), "grate-settings-"));
  const { namespace, remove } = makeEmptyNamespace();
  const running: RunningProcess[] = [];
  afterAll(async () => {
    for (const process of running) await process.stop();
    remove();
    rmSync(folder, { recursive: true, force: true });
  });
  const run = (...args: string[]) => runProcess(ensureSensorBinary(), args, { namespace });

  it("--help lists every keyword", async () => {
    const { code, stdout } = await run("--help");
    expect(code).toBe(0);
    for (const keyword of ["send", "hear", "name", "every", "interface", "ttl", "files", "requests"]) {
      expect(stdout).toContain(`--${keyword} `);
    }
  });

  it.each([
    ["evry 20s", '"evry" is unknown; expected send, hear, name, every, interface, ttl, files or requests'],
    ["every 0s", '"every" must be between 1s and 5m'],
    ["every 6m", '"every" must be between 1s and 5m'],
    ["every 20", '"every" must be between 1s and 5m'],
    ["ttl 256", '"ttl" must be between 1 and 255'],
    ["hear 10.0.0.1", '"hear" must be an IPv4 multicast group'],
    ["hear 239.2.11.72:0", '"hear" must be an IPv4 multicast group'],
    ["requests maybe", '"requests" must be yes or no'],
    ["name two words", '"name" must be a host name'],
    ["send head2", '"send" appears more than once'],
    ["\u0007", '"?" is unknown'],
  ])("reports the file, line and reason for a configuration file with %s", async (line, message) => {
    const file = join(folder, "sensor.conf");
    writeFileSync(file, `# all nodes\nsend head1   # and no other\n\n${line}\n`);
    const { code, stderr } = await run("-c", file);
    expect(code).toBe(2);
    expect(stderr).toContain(`grate-sensor: ${file}:4: ${message}`);
    expect(stderr.trim().split("\n")).toHaveLength(1);
  });

  it.each<[string, string[], number, string]>([
    ["a missing file", ["-c", "/nowhere"], 2, "cannot read /nowhere: No such file or directory"],
    ["an unknown option", ["--evry", "20s"], 2, "--evry is unknown"],
    ["an option without its value", ["--send"], 2, "--send requires a value"],
    ["an extra argument", ["--send", "head1", "head2"], 2, "head2 is not a valid option"],
    ["no collectors", [], 1, "no collectors"],
    ["an empty list", ["--send", ""], 2, "--send requires at least one name or address"],
    ["too many collectors", ["--send", "1 2 3 4 5 6 7 8 9"], 2, "--send has more than 8 destinations"],
    ["a name that does not resolve", ["--send", "nosuch.invalid"], 1, "cannot resolve nosuch.invalid"],
    ["an invalid port", ["--send", "127.0.0.1:99999"], 1, "cannot resolve 127.0.0.1:99999"],
  ])("exits with a one-line error for %s", async (_name, args, exitCode, message) => {
    const { code, stderr } = await run(...args);
    expect(stderr).toContain(`grate-sensor: ${message}`);
    expect(stderr.trim().split("\n")).toHaveLength(1);
    expect(code).toBe(exitCode);
  });

  it("keeps running when a collector name does not resolve, and prevents a second sensor from starting", async () => {
    const first = startProcess(ensureSensorBinary(), ["--send", "127.0.0.1 nosuch.invalid", "--every", "1s"], {
      namespace,
    });
    running.push(first);
    await eventually("it runs", () => expect(first.stderr()).toContain("cannot resolve nosuch.invalid"));
    const { code, stderr } = await run("--send", "127.0.0.1");
    expect(stderr).toContain("another grate-sensor is running");
    expect(code).toBe(1);
    expect(first.child.exitCode).toBe(null);
  });

  it("runs as nobody, ignores unknown senders, and limits responses to five per second during a flood", async () => {
    const { namespace: other, remove: removeOther } = makeEmptyNamespace();
    onTestFinished(removeOther);
    const { child } = startProcess(ensureSensorBinary(), ["--send", "127.0.0.1", "--every", "1s"], {
      namespace: other,
    });
    const flood = join(import.meta.dirname, "../support/rig/flood-sensor.mjs");
    const { stdout } = await runProcess(process.execPath, [flood], { namespace: other });
    const { answers, toStrangers, elapsedS } = JSON.parse(stdout);
    expect(toStrangers).toBe(0);
    expect(answers).toBeLessThanOrEqual(5 * elapsedS + 2);
    expect(readFileSync(`/proc/${child.pid}/status`, "utf8")).toMatch(/^Uid:(\t65534){4}$/m);
  });

  it("logs the same error only once", async () => {
    const files = join(folder, "metrics");
    mkdirSync(files);
    chmodSync(folder, 0o755);
    writeFileSync(join(files, "wrong"), "load_one 1\n");
    const { namespace: other, remove: removeOther } = makeEmptyNamespace();
    const args = ["--send", "127.0.0.1", "--every", "1s", "--files", files];
    const sensor = startProcess(ensureSensorBinary(), args, { namespace: other });
    await eventually("the error", () => expect(sensor.stderr()).toContain("load_one"));
    writeFileSync(join(files, "wrong too"), "load_five 1\n");
    await eventually("a later round", () => expect(sensor.stderr()).toContain("load_five"));
    expect(sensor.stderr().trim().split("\n")).toHaveLength(2);
    await sensor.stop();
    removeOther();
  });
});
