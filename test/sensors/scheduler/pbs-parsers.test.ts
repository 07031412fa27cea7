import { describe, expect, test } from "vitest";
import type { Job, NodeState, SchedulerNode, WaitingJobs } from "../../../core/model/jobs/scheduler.js";
import {
  countTasks,
  EntryReader,
  parseSchedulerDurationMs,
  parseTimeMs,
} from "../../../sensors/scheduler/entry-reader.js";
import { parseExecHost, parseNodeState } from "../../../sensors/scheduler/pbs/common.js";
import { parseOpenPbsJobs, parseOpenPbsNodes } from "../../../sensors/scheduler/pbs/openpbs.js";
import { parseTorqueJobs, parseTorqueNodes } from "../../../sensors/scheduler/pbs/torque.js";
import { collectGarbage } from "../../support/collect-garbage.js";
import { readFixture } from "./fake-commands.js";

type Parse<T> = (text: string, entries: EntryReader) => T[];

function countWaiting(parse: Parse<unknown>, text: string): WaitingJobs {
  const entries = new EntryReader();
  parse(text, entries);
  return entries.waiting.all;
}

function read<T>(parse: Parse<T>, text: string): { found: T[]; warning: string } {
  const entries = new EntryReader();
  return { found: parse(text, entries), warning: entries.warning };
}

const formatNode = ({ name, state, allocatedCores, cores, reason }: SchedulerNode) =>
  `${name} ${state} ${allocatedCores}/${cores} ${reason}`.trim();
const formatJob = ({ id, state, user, nodes, cores, gpus }: Job) => `${id} ${state} ${user} ${nodes} ${cores} ${gpus}`;

test.each<[string, boolean, NodeState]>([
  ["free", false, "available"],
  ["free", true, "available"],
  ["job-busy", true, "available"],
  ["job-exclusive", true, "available"],
  ["busy", false, "available"],
  ["offline", false, "drained"],
  ["offline, job-exclusive", true, "draining"],
  ["down", false, "down"],
  ["down,offline", false, "drained"],
  ["state-unknown,down", true, "down"],
  ["state-unknown", false, "unknown"],
  ["resv-exclusive", false, "reserved"],
  ["job-exclusive,resv-exclusive", true, "reserved"],
  ["maintenance", false, "maintenance"],
  ["sleep", false, "powered-down"],
  ["free,Standby", false, "powered-down"],
  ["provisioning", false, "rebooting"],
  ["Stale", false, "down"],
  ["", false, "unknown"],
  ["of a later version", false, "unknown"],
])("maps node state %j (jobs: %s) to %s", (words, hasJobs, state) => {
  expect(parseNodeState(words, hasJobs)).toBe(state);
});

test.each<[string, string[], number]>([
  ["cn01/0*16+cn02/0*16", ["cn01", "cn02"], 32],
  ["cn01/0+cn01/1", ["cn01"], 2],
  ["cn01/0-15+cn02/0,2-4", ["cn01", "cn02"], 20],
  ["cn01/7+cn02/3+cn01/6", ["cn01", "cn02"], 3],
  ["cn01", ["cn01"], 1],
])("parses the exec_host %s", (text, nodes, cores) => {
  expect(parseExecHost(text)).toEqual({ nodes, cores });
});

test.each(["", "/0", "cn01/0+"])("rejects the exec_host %j", (text) => {
  expect(() => parseExecHost(text)).toThrow("a slot has no host");
});

test.each([
  ["5-1", 1],
  ["x", 1],
  ["0,1,2", 3],
])("parses %s as %i slots", (text, count) => {
  expect(countTasks(text)).toBe(count);
});

test.each([
  ["1766380000", 1_766_380_000_000],
  ["Mon Dec 22 04:10:00 2025", Date.UTC(2025, 11, 22, 4, 10)],
  ["2025-12-22T04:10:00.250", Date.UTC(2025, 11, 22, 4, 10, 0, 250)],
  ["2025-12-22T04:10:00+01:00", Date.UTC(2025, 11, 22, 3, 10)],
  ["", 0],
  ["soon", 0],
])("parses the time %j", (text, timeMs) => {
  expect(parseTimeMs(text)).toBe(timeMs);
});

test.each([
  ["86400", 86_400_000],
  ["336:00:00", 1_209_600_000],
  ["0:30:0", 1_800_000],
  ["1:00:00:00", 86_400_000],
  ["INFINITY", 0],
  ["", 0],
])("parses the duration %j", (text, spanMs) => {
  expect(parseSchedulerDurationMs(text)).toBe(spanMs);
});

const NO_WAITING_JOBS: WaitingJobs = { count: 0, reasons: [] };

describe("waiting jobs", () => {
  test.each<[string, Parse<unknown>, string, WaitingJobs]>([
    [
      "OpenPBS, including each task of a job array",
      parseOpenPbsJobs,
      "openpbs-jobs.json",
      { count: 97, reasons: [{ reason: "Insufficient amount of resource: ncpus", count: 1 }] },
    ],
    ["Torque", parseTorqueJobs, "torque-jobs.xml", { count: 1, reasons: [] }],
  ])("counts waiting jobs for %s", (_what, parse, name, expected) => {
    expect(countWaiting(parse, readFixture(name))).toEqual(expected);
  });

  test.each([
    ["H", "Job held by anna on Mon Dec 22 04:10:00 2025", "held"],
    ["W", "", "begins later"],
    ["Q", "Not Running: Not enough free nodes (R: 8 A: 0 T: 64)", "Not enough free nodes"],
    ["T", "a\nb", "a?b"],
    ["R", "Job run at Mon Dec 22 at 04:10", undefined],
    ["M", "", undefined],
  ])("given state %s and comment %j, reports the reason %s", (job_state, comment, reason) => {
    const text = JSON.stringify({ Jobs: { "1.pbs01": { job_state, comment }, "2[4].pbs01": { job_state, comment } } });
    const expected = reason === undefined ? NO_WAITING_JOBS : { count: 1, reasons: [{ reason, count: 1 }] };
    expect(countWaiting(parseOpenPbsJobs, text)).toEqual(expected);
  });
});

describe("OpenPBS", () => {
  test("parses nodes, even if a comment is badly escaped", () => {
    const { found, warning } = read(parseOpenPbsNodes, readFixture("openpbs-nodes.json"));
    expect(found.map(formatNode)).toEqual([
      "cn01 available 16/32",
      "cn02 available 32/32",
      'cn03 drained 0/32 bad "DIMM" in slot 4',
      "gpu01 available 4/32",
    ]);
    expect(found[0]).toMatchObject({ partitions: ["batch", "long"], features: ["bigmem"], reasonSinceMs: 0 });
    expect(found[1]?.partitions).toEqual(["batch"]);
    expect(found[2]?.reasonSinceMs).toBe(1_766_200_000_000);
    expect(warning).toBe("");
  });

  test("parses jobs, even if users' variables are badly escaped", () => {
    const { found, warning } = read(parseOpenPbsJobs, readFixture("openpbs-jobs.json"));
    expect(found.map(formatJob)).toEqual([
      "4711.pbs01 running anna cn01,gpu01 32 2",
      "4712[3].pbs01 suspended boris cn02 8 0",
    ]);
    expect(found[0]).toEqual({
      id: "4711.pbs01",
      name: "cfd",
      user: "anna",
      account: "",
      partition: "batch",
      state: "running",
      nodes: ["cn01", "gpu01"],
      cores: 32,
      gpus: 2,
      submitMs: Date.UTC(2025, 11, 22, 3, 50),
      startMs: Date.UTC(2025, 11, 22, 4, 10),
      endMs: 0,
      limitMs: 86_400_000,
    });
    expect(found[1]?.account).toBe("climate");
    expect(warning).toBe("");
  });

  test.each([
    [{ Exit_status: 0, substate: 92 }, "completed", 0],
    [{ Exit_status: 1, substate: 93 }, "failed", 1],
    [{ Exit_status: 137 }, "failed", 137],
    [{ Exit_status: 271, substate: 91 }, "cancelled", 271],
    [{ Exit_status: -29 }, "timed-out", undefined],
    [{ Exit_status: -27 }, "out-of-memory", undefined],
    [{ Exit_status: -20 }, "node-failed", undefined],
    [{ Exit_status: -1 }, "failed", undefined],
    [{ substate: 91 }, "cancelled", undefined],
    [{}, "ended", undefined],
  ])("maps a job that ended with %j to the state %s", (end, state, exitCode) => {
    const job = {
      job_state: "F",
      exec_host: "cn01/0",
      mtime: "Mon Dec 22 04:10:00 2025",
      obittime: 1_766_379_000,
      ...end,
    };
    const [found] = read(parseOpenPbsJobs, JSON.stringify({ Jobs: { "1.pbs01": job } })).found;
    expect([found?.state, found?.exitCode, found?.endMs]).toEqual([state, exitCode, 1_766_379_000_000]);
  });
});

describe("Torque", () => {
  test("parses nodes", () => {
    const { found, warning } = read(parseTorqueNodes, readFixture("torque-nodes.xml"));
    expect(found.map(formatNode)).toEqual([
      "cn01 available 16/16",
      "cn02 available 4/16",
      "cn03 drained 0/16 bad DIMM <slot 4> & fan",
      "cn04 draining 1/16 drain for update",
      "cn05 powered-down 0/16",
    ]);
    expect(found[0]?.features).toEqual(["compute", "ib"]);
    expect(warning).toBe("");
  });

  test("parses jobs, including those that have just ended", () => {
    const { found, warning } = read(parseTorqueJobs, readFixture("torque-jobs.xml"));
    expect(found.map(formatJob)).toEqual([
      "88.torque01 running anna cn01,cn02 18 2",
      "90[7].torque01 suspended boris cn02 2 0",
      "91.torque01 running anna cn04 1 0",
      "85.torque01 cancelled anna cn03 1 0",
      "86.torque01 timed-out anna cn03 1 0",
    ]);
    expect(found[1]).toMatchObject({ name: "a&b]]>", limitMs: 1_800_000, startMs: 1_766_372_000_000, endMs: 0 });
    expect(found[3]).toMatchObject({ exitCode: 271, endMs: 1_766_379_900_000 });
    expect(warning).toBe("");
  });
});

const PARSERS: readonly (readonly [string, Parse<unknown>, string])[] = [
  ["OpenPBS nodes", parseOpenPbsNodes, "openpbs-nodes.json"],
  ["OpenPBS jobs", parseOpenPbsJobs, "openpbs-jobs.json"],
  ["Torque nodes", parseTorqueNodes, "torque-nodes.xml"],
  ["Torque jobs", parseTorqueJobs, "torque-jobs.xml"],
];

describe.each(PARSERS)("%s", (_what, parse, name) => {
  test("reports one clear error wherever a document is truncated", () => {
    const whole = readFixture(name).trim();
    for (let length = 1; length < whole.length; length += 7) {
      expect(() => read(parse, whole.slice(0, length)), `${length} characters`).toThrow(/truncated|not a </);
    }
  });

  test.each(["pbsnodes: Server has no node list", "<html></html>", "[1", "\u0000"])("rejects the output %j", (text) => {
    expect(() => read(parse, text)).toThrow(/truncated|not a </);
  });
});

test.each<[string, Parse<unknown>, string]>([
  ["OpenPBS nodes", parseOpenPbsNodes, '{"timestamp":1,"pbs_server":"pbs01"}'],
  ["OpenPBS jobs", parseOpenPbsJobs, '{"timestamp":1,"pbs_server":"pbs01"}'],
  ["Torque nodes", parseTorqueNodes, "<Data></Data>"],
  ["Torque jobs", parseTorqueJobs, "<Data></Data>"],
  ["Torque jobs before 6.1", parseTorqueJobs, "\n"],
])("parses an empty list of %s", (_what, parse, text) => {
  expect(read(parse, text)).toEqual({ found: [], warning: "" });
});

const formatTorqueJob = (id: string, name: string, host = "cn01/0") =>
  `<Job><Job_Id>${id}</Job_Id><Job_Name>${name}</Job_Name><job_state>R</job_state><exec_host>${host}</exec_host></Job>`;
const openPbsJob = (name: string, exec_host = "cn01/0") => ({ Job_Name: name, job_state: "R", exec_host });

describe("a bad entry does not affect other entries", () => {
  test.each<[string, Parse<{ id?: string; name: string }>, string, string]>([
    [
      "a node without a name",
      parseTorqueNodes,
      "<Data><Node><name></name></Node><Node><name>cn01</name></Node></Data>",
      '1 node skipped: node "": it is empty',
    ],
    [
      "a node whose name contains a line break",
      parseOpenPbsNodes,
      JSON.stringify({ nodes: { "a\nb": {}, cn01: {} } }),
      '1 node skipped: node "a\\nb": it has a control character (code 10) at position 1',
    ],
    [
      "a job without a host",
      parseTorqueJobs,
      `<Data>${formatTorqueJob("1", "a", "/0")}${formatTorqueJob("2", "cn01")}</Data>`,
      '1 job skipped: a slot has no host in "/0"',
    ],
    ["a job that is a number", parseOpenPbsJobs, JSON.stringify({ Jobs: { "1": 5, "2": openPbsJob("cn01") } }), ""],
  ])("skips %s", (_what, parse, text, warning) => {
    const read = new EntryReader();
    expect([parse(text, read).map(({ name }) => name), read.warning]).toEqual([["cn01"], warning]);
  });
});

test.each([
  ["<b>bold</b>", "<b>bold</b>"],
  ["a\u001b[2Jb", "a?[2Jb"],
  ["\u202egnp.exe", "?gnp.exe"],
  ["&lt;&#1;&unknown;", "&lt;&#1;&unknown;"],
  ["x".repeat(5_000), `${"x".repeat(197)}...`],
])("treats the job name %j as plain text", (name, expected) => {
  const json = JSON.stringify({ Jobs: { "1": openPbsJob(name) } });
  expect(read(parseOpenPbsJobs, json).found[0]?.name).toBe(expected);
});

test.each([
  ["\u000eb>bold\u000e/b>", "<b>bold</b>"],
  ["a\u001b[2Jb", "a?[2Jb"],
  ["&#1;&#xd800;&unknown;", "&#1;&#xd800;&unknown;"],
  ["a]]>b&amp;c", "a]]>b&c"],
])("treats the Torque-encoded job name %j as plain text", (raw, expected) => {
  expect(read(parseTorqueJobs, `<Data>${formatTorqueJob("1", raw)}</Data>`).found[0]?.name).toBe(expected);
});

test("does not keep the whole response in memory when a job name is retained", () => {
  const MEGABYTES = 32;
  const parse = () => {
    const job = formatTorqueJob("4711.torque01.cluster.example", "a name of some length", "cn0001.cluster.example/0");
    const rest = `<comment>${"x".repeat(MEGABYTES * 2 ** 20)}</comment>`;
    const response = Buffer.from(`<Data>${job.replace("</Job>", `${rest}</Job>`)}</Data>`).toString();
    return read(parseTorqueJobs, response).found;
  };
  collectGarbage();
  const before = process.memoryUsage().heapUsed;
  const jobs = parse();
  // Run another match, because JavaScript retains the last matched string (RegExp.input).
  expect(/x/.test("x")).toBe(true);
  collectGarbage();
  expect((process.memoryUsage().heapUsed - before) / 2 ** 20).toBeLessThan(MEGABYTES / 2);
  expect(jobs.map(formatJob)).toEqual(["4711.torque01.cluster.example running  cn0001.cluster.example 1 0"]);
});
