import { mkdtempSync, readFileSync, rmSync, utimesSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { EntryReader } from "../../../sensors/scheduler/entry-reader.js";
import { createFileReader } from "../../../sensors/scheduler/file/index.js";
import { HostLists, parseReport } from "../../../sensors/scheduler/file/parse-report.js";
import { readWithDeadline } from "../../../sensors/scheduler/reader.js";
import { VirtualClock } from "../../support/virtual-clock.js";
import { FakeCommands, parseSchedulerConfig } from "./fake-commands.js";

const MANUAL = readFileSync(join(import.meta.dirname, "../../../docs/admin/schedulers.md"), "utf8");

function parse(report: object | string) {
  const entries = new EntryReader();
  const text = typeof report === "string" ? report : JSON.stringify(report);
  return { ...parseReport(text, entries), warning: entries.warning };
}

test("parses the example in the manual", () => {
  const example = /```yml\n(# Written by .*?)```/s.exec(MANUAL)?.[1] ?? "";
  const { nodes, jobs, writtenMs, warning } = parse(example);
  expect(warning).toBe("");
  expect(writtenMs).toBe(Date.UTC(2026, 11, 22, 5, 30));
  expect(nodes.map(({ name, state, allocatedCores, cores }) => `${name} ${state} ${allocatedCores}/${cores}`)).toEqual([
    "cn001 available 32/32",
    "cn002 available 32/32",
    "cn003 available 0/32",
    "cn004 drained 0/32",
    "login1 available 0/0",
  ]);
  expect(jobs).toMatchObject([{ id: "48213", nodes: ["cn001", "cn002"], user: "anna", limitMs: 86_400_000 }]);
});

test("accepts a minimal report and fills in defaults", () => {
  const { nodes, jobs } = parse({ nodes: ["cn1", { name: "cn2" }], jobs: [{ id: 17, nodes: "cn2" }] });
  expect(nodes.map(({ name, state, allocatedCores }) => `${name} ${state} ${allocatedCores}`)).toEqual([
    "cn1 available 0",
    "cn2 available 1",
  ]);
  expect(jobs).toMatchObject([{ id: "17", state: "running", nodes: ["cn2"], cores: 0 }]);
});

test.each([
  ["{}", 0],
  ["nodes: []", 0],
  ['{"nodes": null, "later": {"x": 1}}', 0],
])("parses %s as an empty cluster", (text, count) => {
  expect(parse(text).nodes).toHaveLength(count);
});

test.each([
  ["", "a report must be a map of fields"],
  ["cn1", "a report must be a map of fields"],
  ['{"nodes": [{"name": "cn', "the file is incomplete, or is neither JSON nor YAML"],
  ["nodes: [cn1", "the file is incomplete, or is neither JSON nor YAML"],
  ["nodes: cn1", 'a report has nodes "cn1", expected a list'],
  ["time: yesterday", 'a report has time "yesterday", expected a time such as'],
  ["# ".padEnd(2 ** 18 + 1, "x"), "use JSON"],
  ["a: &a [x, x]\nb: &b [*a, *a]\nc: &c [*b, *b]\n".concat("d: [".concat("*c, ".repeat(100), "*c]")), "alias"],
])("reports one clear error for invalid file %#", (text, message) => {
  expect(() => parse(text)).toThrow(message);
});

const NODE = { name: "cn1" };
const JOB = { id: 1, nodes: "cn1" };

describe("a bad entry does not affect other entries", () => {
  test.each([
    [5, "a node must be a map of fields"],
    [{}, "a node has no node names"],
    [{ name: "a\u0007" }, "it has a control character"],
    [{ name: "cn*" }, "has an invalid or overly long host list"],
    [{ name: "cn[1-99999999]" }, "overly long host list"],
    [{ name: "x", state: "broken" }, 'a node has state "broken", expected available, draining'],
    [{ name: "x", cores: -1 }, "a node has cores -1, expected a non-negative integer"],
    [{ name: "x", cores: "8" }, 'a node has cores "8", expected a non-negative integer'],
    [{ name: "x", reason: ["a"] }, 'a node has reason ["a"], expected text'],
    [{ name: "x", partitions: [1] }, "a node has partitions [1], expected a string or a list of strings"],
    [{ name: "x", since: "2026-12-22 05:30" }, "expected a time such as"],
  ])("skips the node %j", (node, message) => {
    const { nodes, warning } = parse({ nodes: [node, NODE] });
    expect(nodes.map(({ name }) => name)).toEqual(["cn1"]);
    expect(warning).toMatch(/^1 node skipped: /);
    expect(warning).toContain(message);
  });

  test.each([
    [{ nodes: "cn1" }, 'job "": it is empty'],
    [{ id: "17" }, "job 17 has no node names"],
    [{ ...JOB, limit: "long" }, 'a job has limit "long", expected a duration'],
  ])("skips the job %j", (job, message) => {
    const { jobs, warning } = parse({ jobs: [job, JOB] });
    expect(jobs).toHaveLength(1);
    expect(warning).toContain(message);
  });
});

test("skips entries beyond the limit", () => {
  const { nodes, warning } = parse({ nodes: Array.from({ length: 100_001 }, () => "a") });
  expect([nodes.length, warning]).toEqual([100_000, "more than 100000 nodes: the rest were skipped"]);
});

test("limits the total size of all host lists", () => {
  const hosts = new HostLists(5);
  expect(hosts.expand("a", ["cn[1-3]"])).toEqual(["cn1", "cn2", "cn3"]);
  expect(() => hosts.expand("b", ["cn[1-3]"])).toThrow('b has an invalid or overly long host list: "cn[1-3]"');
  expect(hosts.expand("c", ["cn1", "cn2"])).toEqual(["cn1", "cn2"]);
});

describe("reading the file", () => {
  let folder: string;
  let path: string;
  const clock = new VirtualClock();
  beforeEach(() => {
    folder = mkdtempSync(join(tmpdir(), "grate-scheduler-file-"));
    path = join(folder, "nodes.json");
  });
  afterEach(() => rmSync(folder, { recursive: true }));

  const write = (text: string, agoMs = 0) => {
    writeFileSync(path, text);
    const timeS = (clock.nowMs() - agoMs) / 1_000;
    utimesSync(path, timeS, timeS);
  };
  function createReader() {
    const config = parseSchedulerConfig({ scheduler: "file", file: path });
    const reader = createFileReader(config, { run: new FakeCommands().run, clock });
    return () => reader.read(new AbortController().signal);
  }

  test("rereads the file only when it has changed", async () => {
    write('{"nodes":["cn1"]}');
    const read = createReader();
    const first = await read();
    expect((await read()).nodes).toBe(first.nodes);
    write('{"nodes":["cn22"]}');
    expect((await read()).nodes).toMatchObject([{ name: "cn22" }]);
  });

  test("reports the file as stale after ten minutes, until it is rewritten", async () => {
    write('{"nodes":["cn1"]}', 10 * 60_000);
    const read = createReader();
    await read();
    write('{"nodes":["cn1"]}', 25 * 60_000);
    await expect(read()).rejects.toThrow(`${path} was written 25m ago, but must be updated at least every 10m`);
    write('{"nodes":["cn1"]}');
    expect((await read()).nodes).toHaveLength(1);
  });

  test("computes the file's age from its embedded timestamp", async () => {
    const time = clock.nowMs() / 1_000;
    write(JSON.stringify({ time: time - 3_600 }));
    await expect(createReader()()).rejects.toThrow("was written 1h ago");
    write(JSON.stringify({ time: time + 3_600 }), 3_600_000);
    await expect(createReader()()).rejects.toThrow("was written 1h ago");
  });

  test("rereads a partially written file as soon as it is complete", async () => {
    write('{"nodes":["cn1"');
    const read = createReader();
    await expect(read()).rejects.toThrow(`${path}: the file is incomplete`);
    write('{"nodes":["cn1"]}');
    expect((await read()).nodes).toHaveLength(1);
  });

  test("fails with ENOENT when the file is missing", async () => {
    await expect(createReader()()).rejects.toThrow("ENOENT");
  });
});

test("waits on a hung read instead of starting a second one", async () => {
  const clock = new VirtualClock();
  const readings: ((text: string) => void)[] = [];
  const read = readWithDeadline("/mnt/dead", () => new Promise<string>((resolve) => readings.push(resolve)), clock);
  const get = () => read(new AbortController().signal);
  const late = expect(get()).rejects.toThrow("/mnt/dead cannot be read: no response within 10s");
  await clock.advance(10_000);
  await late;
  const second = get();
  readings[0]?.("late");
  expect([await second, readings.length]).toEqual(["late", 1]);
  const third = get();
  readings[1]?.("next");
  expect(await third).toBe("next");
});
