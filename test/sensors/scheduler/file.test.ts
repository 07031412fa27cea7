import { mkdtempSync, readFileSync, rmSync, utimesSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { EntryReader } from "../../../sensors/scheduler/entry-reader.js";
import { createFileReader } from "../../../sensors/scheduler/file/index.js";
import { HostLists, parseReport } from "../../../sensors/scheduler/file/parse-report.js";
import { readWithDeadline } from "../../../sensors/scheduler/reader.js";
import { VirtualClock } from "../../support/virtual-clock.js";
import { configOf, FakeCommands } from "./fake-commands.js";

const MANUAL = readFileSync(join(import.meta.dirname, "../../../docs/admin/schedulers.md"), "utf8");

function parse(report: object | string) {
  const entries = new EntryReader();
  const text = typeof report === "string" ? report : JSON.stringify(report);
  return { ...parseReport(text, entries), warning: entries.warning };
}

test("the example in the manual", () => {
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

test("a few fields are enough", () => {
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
])("%s is an empty cluster", (text, count) => {
  expect(parse(text).nodes).toHaveLength(count);
});

test.each([
  ["", "a report that is not a map of fields"],
  ["cn1", "a report that is not a map of fields"],
  ['{"nodes": [{"name": "cn', "half written, or neither JSON nor YAML"],
  ["nodes: [cn1", "half written, or neither JSON nor YAML"],
  ["nodes: cn1", 'a report with nodes "cn1", expected a list'],
  ["time: yesterday", 'a report with time "yesterday", expected a time such as'],
  ["# ".padEnd(2 ** 18 + 1, "x"), "write JSON"],
  ["a: &a [x, x]\nb: &b [*a, *a]\nc: &c [*b, *b]\n".concat("d: [".concat("*c, ".repeat(100), "*c]")), "alias"],
])("%# is one clear error", (text, message) => {
  expect(() => parse(text)).toThrow(message);
});

const NODE = { name: "cn1" };
const JOB = { id: 1, nodes: "cn1" };

describe("a bad entry affects only itself", () => {
  test.each([
    [5, "a node that is not a map of fields"],
    [{}, "a node without names of nodes"],
    [{ name: "a\u0007" }, "it has a control character"],
    [{ name: "cn*" }, "which is not a list of hosts"],
    [{ name: "cn[1-99999999]" }, "is too long"],
    [{ name: "x", state: "broken" }, 'a node with state "broken", expected available, draining'],
    [{ name: "x", cores: -1 }, "a node with cores -1, expected a whole number from 0"],
    [{ name: "x", cores: "8" }, 'a node with cores "8", expected a whole number from 0'],
    [{ name: "x", reason: ["a"] }, 'a node with reason ["a"], expected text'],
    [{ name: "x", partitions: [1] }, "a node with partitions [1], expected a text or a list of them"],
    [{ name: "x", since: "2026-12-22 05:30" }, "expected a time such as"],
  ])("node %j", (node, message) => {
    const { nodes, warning } = parse({ nodes: [node, NODE] });
    expect(nodes.map(({ name }) => name)).toEqual(["cn1"]);
    expect(warning).toMatch(/^1 node skipped: /);
    expect(warning).toContain(message);
  });

  test.each([
    [{ nodes: "cn1" }, 'job "": it is empty'],
    [{ id: "17" }, "job 17 without names of nodes"],
    [{ ...JOB, limit: "long" }, 'a job with limit "long", expected a duration'],
  ])("job %j", (job, message) => {
    const { jobs, warning } = parse({ jobs: [job, JOB] });
    expect(jobs).toHaveLength(1);
    expect(warning).toContain(message);
  });
});

test("entries beyond the limit are skipped", () => {
  const { nodes, warning } = parse({ nodes: Array.from({ length: 100_001 }, () => "a") });
  expect([nodes.length, warning]).toEqual([100_000, "more than 100000 nodes: the rest was skipped"]);
});

test("all lists of hosts together have a limit", () => {
  const hosts = new HostLists(5);
  expect(hosts.expand("a", ["cn[1-3]"])).toEqual(["cn1", "cn2", "cn3"]);
  expect(() => hosts.expand("b", ["cn[1-3]"])).toThrow('b on "cn[1-3]"');
  expect(hosts.expand("c", ["cn1", "cn2"])).toEqual(["cn1", "cn2"]);
});

describe("the file", () => {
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
  function readerOf() {
    const config = configOf({ scheduler: "file", file: path });
    const reader = createFileReader(config, { run: new FakeCommands().run, clock });
    return () => reader.read(new AbortController().signal);
  }

  test("is read again only when it has changed", async () => {
    write('{"nodes":["cn1"]}');
    const read = readerOf();
    const first = await read();
    expect((await read()).nodes).toBe(first.nodes);
    write('{"nodes":["cn22"]}');
    expect((await read()).nodes).toMatchObject([{ name: "cn22" }]);
  });

  test("is reported as old after ten minutes, until it is written again", async () => {
    write('{"nodes":["cn1"]}', 10 * 60_000);
    const read = readerOf();
    await read();
    write('{"nodes":["cn1"]}', 25 * 60_000);
    await expect(read()).rejects.toThrow(`${path} was written 25m ago, expected a new one every 10m`);
    write('{"nodes":["cn1"]}');
    expect((await read()).nodes).toHaveLength(1);
  });

  test("is as old as the time that it contains", async () => {
    const time = clock.nowMs() / 1_000;
    write(JSON.stringify({ time: time - 3_600 }));
    await expect(readerOf()()).rejects.toThrow("was written 1h ago");
    write(JSON.stringify({ time: time + 3_600 }), 3_600_000);
    await expect(readerOf()()).rejects.toThrow("was written 1h ago");
  });

  test("that is incomplete is read again as soon as it is complete", async () => {
    write('{"nodes":["cn1"');
    const read = readerOf();
    await expect(read()).rejects.toThrow(`${path}: half written`);
    write('{"nodes":["cn1"]}');
    expect((await read()).nodes).toHaveLength(1);
  });

  test("may be missing", async () => {
    await expect(readerOf()()).rejects.toThrow("ENOENT");
  });
});

test("a read that hangs is continued by the next call, and its result is not lost", async () => {
  const clock = new VirtualClock();
  const readings: ((text: string) => void)[] = [];
  const read = readWithDeadline("/mnt/dead", () => new Promise<string>((resolve) => readings.push(resolve)), clock);
  const get = () => read(new AbortController().signal);
  const late = expect(get()).rejects.toThrow("/mnt/dead cannot be read: no answer within 10s");
  await clock.advance(10_000);
  await late;
  const second = get();
  readings[0]?.("late");
  expect([await second, readings.length]).toEqual(["late", 1]);
  const third = get();
  readings[1]?.("next");
  expect(await third).toBe("next");
});
