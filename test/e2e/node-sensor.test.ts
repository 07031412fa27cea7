/** The node sensor beside a real gmond on the multicast channel: nobody who reads a gmond sees a difference. */
import { chmodSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, it, onTestFinished } from "vitest";
import { findProgram } from "../setup/peers.mjs";
import { type Element, elements, tree } from "../support/ganglia-tree.js";
import { describeWithPeers } from "../support/peer-test.js";
import { eventually } from "../support/rig/eventually.js";
import { startGmetad } from "../support/rig/gmetad.js";
import { gmondConfig, startGmond } from "../support/rig/gmond.js";
import { makeEmptyNamespace, makeRig, type Rig } from "../support/rig/namespaces.js";
import { type Running, runProcess, startProcess } from "../support/rig/process.js";
import { ask } from "../support/rig/request.js";
import { sensorProgram, startSensor } from "../support/rig/sensor.js";

const CHANNEL = ["--send", "239.2.11.71", "--interface", "eth0", "--every", "1s"];
/** With their metadata, more packets than a gmond's buffer holds. */
const CUSTOM = Array.from({ length: 198 }, (_, i) => `custom_${i}`);
/** A gmond or a gmetad writes some of it into its XML as it is. */
const AWKWARD = '<"Jörg\'s" & °C>';

function hostOf(document: string, address: string): Element {
  const host = [...elements(tree(document), "HOST")].find(({ attributes }) => attributes["IP"] === address);
  if (host === undefined) throw new Error(`there is no host ${address}`);
  return host;
}

/** @returns what each metric is, without its value */
function metricsOf(host: Element): Record<string, object> {
  return Object.fromEntries(
    [...elements(host, "METRIC")].map((metric) => {
      const { NAME = "", TYPE, UNITS, SLOPE, TMAX, DMAX } = metric.attributes;
      const extra = [...elements(metric, "EXTRA_ELEMENT")].map(({ attributes }) => attributes);
      const names = extra.map((element) => element["NAME"]);
      const group = extra.find((element) => element["NAME"] === "GROUP")?.["VAL"];
      return [NAME, { TYPE, UNITS, SLOPE, TMAX, DMAX, names, group }];
    }),
  );
}

describeWithPeers("the node sensor beside gmond", ["gmond", "gmetad", "gstat", "ip", "unshare"], () => {
  const folder = mkdtempSync(join(tmpdir(), "grate-node-sensor-"));
  const running: Running[] = [];
  let rig: Rig;
  const place = (number: number) => rig.hosts[number] as Rig["hosts"][number];
  const askGmond = (number = 0) => ask(rig.bridge, place(number).address, 8649);

  beforeAll(async () => {
    rig = makeRig(4);
    const config = gmondConfig(folder, "rig");
    running.push(startGmond(place(0).namespace, config));
    await eventually("gmond answers", () => askGmond());
    chmodSync(folder, 0o755);
    const files = join(folder, "metrics");
    mkdirSync(files);
    writeFileSync(join(files, "many"), CUSTOM.map((name) => `${name} 1\n`).join(""));
    writeFileSync(
      join(files, "awkward"),
      `awkward ${"1".repeat(100)} ${AWKWARD.repeat(100)}\nawkward_text ${AWKWARD}\n`,
    );
    running.push(startSensor(place(1), "node1", [...CHANNEL, "--files", files]));
    running.push(startSensor(place(2), "node2", [...CHANNEL, "--name", "own.name"]));
    running.push(startGmetad(rig.bridge, folder, { grid: "G", sources: { rig: `${place(0).address}:8649` } }));
  });
  afterAll(async () => {
    for (const process of running.reverse()) await process.end();
    rig?.remove();
    rmSync(folder, { recursive: true, force: true });
  });

  it("sends everything that gmond sends, under the same names, and of the same kind", async () => {
    await eventually("the same metrics", async () => {
      const document = await askGmond();
      const theirs = metricsOf(hostOf(document, place(0).address));
      const ours = metricsOf(hostOf(document, place(1).address));
      expect(Object.keys(theirs).length).toBeGreaterThanOrEqual(30);
      expect(ours).toMatchObject(theirs);
    });
  });

  it("a node with more metrics than a gmond's buffer holds loses none", async () => {
    await eventually("all custom metrics", async () => {
      expect(Object.keys(metricsOf(hostOf(await askGmond(), place(1).address)))).toEqual(
        expect.arrayContaining(CUSTOM),
      );
    });
  });

  it("no text breaks a gmond's XML, which would make gmetad drop the whole cluster", async () => {
    await eventually("the text", async () => {
      const metrics = [...elements(hostOf(await askGmond(), place(1).address), "METRIC")];
      const values = new Map(metrics.map(({ attributes }) => [attributes["NAME"], attributes["VAL"]]));
      expect(values.get("awkward_text")).toBe("??J?rg's? ? ?C>");
      expect(values.get("awkward")).toBe("1".repeat(100));
    });
  });

  it("a host has the attributes of gmond's hosts", async () => {
    const document = await askGmond();
    const theirs = hostOf(document, place(0).address).attributes;
    const ours = hostOf(document, place(1).address).attributes;
    expect(Object.keys(ours)).toEqual(Object.keys(theirs));
    const { LOCATION, TAGS, TMAX, DMAX } = theirs;
    expect(ours).toMatchObject({ LOCATION, TAGS, TMAX, DMAX });
    expect(Math.abs(Number(ours["GMOND_STARTED"]) - Number(theirs["GMOND_STARTED"]))).toBeLessThan(60);
  });

  it("a name of one's own replaces the one of the address", async () => {
    await eventually("the name", async () => {
      expect(hostOf(await askGmond(), place(2).address).attributes["NAME"]).toBe("own.name");
    });
  });

  it("gstat counts it as up, with its CPUs", async () => {
    const args = ["-i", "127.0.0.1", "-a", "-m"];
    const run = await runProcess(findProgram("gstat") ?? "gstat", args, { namespace: place(0).namespace });
    const cpus = (await runProcess("nproc", ["--all"])).stdout.trim();
    const lines = [place(0).address, place(1).address, "own.name"].map((name) => `${name}:${cpus}`);
    expect(run.stdout.trim().split("\n").sort()).toEqual(lines.sort());
  });

  it("gmetad, and so ganglia-web, has it as it has gmond's host", async () => {
    await eventually("three hosts up", async () => {
      const summary = tree(await ask(rig.bridge, "127.0.0.1", 8652, "/?filter=summary"));
      expect([...elements(summary, "HOSTS")].at(-1)?.attributes).toMatchObject({ UP: "3", DOWN: "0" });
    });
    await eventually("the same metrics", async () => {
      const document = await ask(rig.bridge, "127.0.0.1", 8652, "/rig");
      const theirs = metricsOf(hostOf(document, place(0).address));
      expect(metricsOf(hostOf(document, place(1).address))).toMatchObject(theirs);
    });
  });

  it("a gmond that starts later learns everything from the repeated metadata", async () => {
    running.push(startGmond(place(3).namespace, gmondConfig(folder, "rig")));
    const expected = Object.keys(metricsOf(hostOf(await askGmond(), place(1).address))).sort();
    await eventually("all metrics", async () => {
      expect(Object.keys(metricsOf(hostOf(await askGmond(3), place(1).address))).sort()).toEqual(expected);
    });
  });
});

describeWithPeers("the node sensor's settings", ["ip"], () => {
  const folder = mkdtempSync(join(tmpdir(), "grate-settings-"));
  const { namespace, remove } = makeEmptyNamespace();
  const running: Running[] = [];
  afterAll(async () => {
    for (const process of running) await process.end();
    remove();
    rmSync(folder, { recursive: true, force: true });
  });
  const run = (...args: string[]) => runProcess(sensorProgram(), args, { namespace });

  it("--help names each keyword", async () => {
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
    ["send head2", '"send" occurs twice'],
    ["\u0007", '"?" is unknown'],
  ])("a file with %s: file, line and reason", async (line, message) => {
    const file = join(folder, "sensor.conf");
    writeFileSync(file, `# all nodes\nsend head1   # and no other\n\n${line}\n`);
    const { code, stderr } = await run("-c", file);
    expect(code).toBe(2);
    expect(stderr).toContain(`grate-sensor: ${file}:4: ${message}`);
    expect(stderr.trim().split("\n")).toHaveLength(1);
  });

  it.each<[string, string[], number, string]>([
    ["a file that is not there", ["-c", "/nowhere"], 2, "cannot read /nowhere: No such file or directory"],
    ["a wrong option", ["--evry", "20s"], 2, "--evry is unknown"],
    ["an option without its value", ["--send"], 2, "--send needs a value"],
    ["a word too many", ["--send", "head1", "head2"], 2, "head2 is not an option"],
    ["no collectors", [], 1, "no collectors"],
    ["an empty list", ["--send", ""], 2, "--send needs at least one name or address"],
    ["too many collectors", ["--send", "1 2 3 4 5 6 7 8 9"], 2, "--send has more than 8 destinations"],
    ["no such interface", ["--send", "127.0.0.1", "--interface", "ib7"], 1, "there is no interface ib7"],
    ["no route to the group", ["--hear", "239.2.11.72"], 1, "cannot hear 239.2.11.72: there is no route"],
    ["no name that resolves", ["--send", "nosuch.invalid"], 1, "cannot resolve nosuch.invalid"],
    ["a port that is none", ["--send", "127.0.0.1:99999"], 1, "cannot resolve 127.0.0.1:99999"],
  ])("%s: one line, and it exits", async (_name, args, exitCode, message) => {
    const { code, stderr } = await run(...args);
    expect(stderr).toContain(`grate-sensor: ${message}`);
    expect(stderr.trim().split("\n")).toHaveLength(1);
    expect(code).toBe(exitCode);
  });

  it("a collector that does not resolve costs only itself, and a second sensor does not start", async () => {
    const first = startProcess(sensorProgram(), ["--send", "127.0.0.1 nosuch.invalid", "--every", "1s"], { namespace });
    running.push(first);
    await eventually("it runs", () => expect(first.stderr()).toContain("cannot resolve nosuch.invalid"));
    const { code, stderr } = await run("--send", "127.0.0.1");
    expect(stderr).toContain("another grate-sensor is running");
    expect(code).toBe(1);
    expect(first.child.exitCode).toBe(null);
  });

  it("it runs as nobody, never answers strangers, and answers a flood at most five times a second", async () => {
    const { namespace: other, remove: removeOther } = makeEmptyNamespace();
    onTestFinished(removeOther);
    const { child } = startProcess(sensorProgram(), ["--send", "127.0.0.1", "--every", "1s"], { namespace: other });
    const flood = join(import.meta.dirname, "../support/rig/flood-sensor.mjs");
    const { stdout } = await runProcess(process.execPath, [flood], { namespace: other });
    const { answers, toStrangers, elapsedS } = JSON.parse(stdout);
    expect(toStrangers).toBe(0);
    expect(answers).toBeLessThanOrEqual(5 * elapsedS + 2);
    expect(readFileSync(`/proc/${child.pid}/status`, "utf8")).toMatch(/^Uid:(\t65534){4}$/m);
  });

  it("the same fault is logged once", async () => {
    const files = join(folder, "metrics");
    mkdirSync(files);
    chmodSync(folder, 0o755);
    writeFileSync(join(files, "wrong"), "load_one 1\n");
    const { namespace: other, remove: removeOther } = makeEmptyNamespace();
    const args = ["--send", "127.0.0.1", "--every", "1s", "--files", files];
    const sensor = startProcess(sensorProgram(), args, { namespace: other });
    await eventually("the fault", () => expect(sensor.stderr()).toContain("load_one"));
    writeFileSync(join(files, "wrong too"), "load_five 1\n");
    await eventually("a later round", () => expect(sensor.stderr()).toContain("load_five"));
    expect(sensor.stderr().trim().split("\n")).toHaveLength(2);
    await sensor.end();
    removeOther();
  });
});
