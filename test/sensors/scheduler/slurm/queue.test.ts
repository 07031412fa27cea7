import { describe, expect, test } from "vitest";
import { EntryReader } from "../../../../sensors/scheduler/entry-reader.js";
import { parseJobs } from "../../../../sensors/scheduler/slurm/job-lines.js";
import { createQueueQuery } from "../../../../sensors/scheduler/slurm/job-queries.js";
import { type JobFacts, squeue } from "./squeue.js";

const REQUEST = createQueueQuery();
const EMPTY_RESULT = { jobs: [], waiting: { count: 0, reasons: [] }, warning: "" };

function parse(...facts: JobFacts[]) {
  const entries = new EntryReader();
  const jobs = parseJobs(squeue(REQUEST.argv, facts), REQUEST, entries);
  return { jobs, waiting: entries.waiting.all, warning: entries.warning };
}
const parseOne = (facts: JobFacts) => parse(facts).jobs[0];

describe("squeue output", () => {
  test("parses all fields of a running job", () => {
    const resources = "cpu=256,mem=1T,node=4,gres/gpu=16,gres/gpu:a100=16";
    expect(parse({ NodeList: "cn[001-003,007]", "tres-alloc": resources })).toEqual({
      ...EMPTY_RESULT,
      jobs: [
        {
          id: "48213",
          name: "wrf",
          user: "alice",
          account: "physics",
          partition: "batch",
          state: "running",
          nodes: ["cn001", "cn002", "cn003", "cn007"],
          cores: 64,
          gpus: 16,
          memoryMb: 1_048_576,
          submitMs: 1_766_389_900_000,
          startMs: 1_766_390_000_000,
          endMs: 0,
          limitMs: 3_600_000,
        },
      ],
    });
  });

  test("parses the raw job ID of an array task", () => {
    expect(parseOne({ JobArrayID: "48213_7", JobID: "48220" })?.number).toBe("48220");
  });

  test.each([
    ["mem=4G", 4_096],
    ["mem=62.50G", 64_000],
    ["mem=500M", 500],
    ["mem=500", 500],
    ["mem=many", undefined],
    ["mem=0", undefined],
  ])("parses the memory size from %s", (memory, mb) => {
    expect(parseOne({ "tres-alloc": `cpu=64,${memory},node=1` })?.memoryMb).toBe(mb);
  });

  test.each([
    ["an array task", "48213_7"],
    ["the first task of an array", "48213_0"],
    ["a component of a heterogeneous job", "48213+1"],
  ])("preserves the usual ID format of %s", (_, id) => {
    expect(parseOne({ JobArrayID: id })?.id).toBe(id);
  });

  test.each<[string, string, object]>([
    ["SUSPENDED", "suspended", { endMs: 0 }],
    ["CONFIGURING", "running", { endMs: 0 }],
    ["COMPLETING", "running", { endMs: 0 }],
    ["SIGNALING", "running", { endMs: 0 }],
    ["COMPLETED", "completed", { endMs: 1_766_390_060_000, exitCode: 0 }],
    ["FAILED", "failed", { endMs: 1_766_390_060_000, exitCode: 0 }],
    ["CANCELLED", "cancelled", { endMs: 1_766_390_060_000 }],
    ["TIMEOUT", "timed-out", { endMs: 1_766_390_060_000 }],
    ["OUT_OF_MEMORY", "out-of-memory", { endMs: 1_766_390_060_000 }],
    ["NODE_FAIL", "node-failed", { endMs: 1_766_390_060_000 }],
  ])("maps the state %s to %s", (State, state, expected) => {
    const job = parseOne({ State, EndTime: "2025-12-22T07:54:20" });
    expect(job).toMatchObject({ state, ...expected });
    expect(job && "exitCode" in job).toBe("exitCode" in expected);
  });

  test.each([
    ["768", 3],
    ["9", undefined],
  ])("converts the wait(2) status %s to exit code %s", (exit_code, expected) => {
    expect(parseOne({ State: "FAILED", exit_code })?.exitCode).toBe(expected);
  });

  test("silently omits a job that was cancelled before it ran", () => {
    expect(parse({ State: "CANCELLED", NodeList: "" })).toEqual(EMPTY_RESULT);
  });

  test.each([
    ["48213", 1],
    ["48213_7", 1],
    ["48213_[7]", 1],
    ["48213_[1-9]", 9],
    ["48213_[0-999%5]", 1_000],
    ["48213_[0-99:2,101,200-210%3]", 62],
  ])("counts %s as %i waiting jobs", (JobArrayID, count) => {
    expect(parse({ JobArrayID, State: "PENDING", NodeList: "", Reason: "Priority" })).toEqual({
      ...EMPTY_RESULT,
      waiting: { count, reasons: [{ reason: "Priority", count }] },
    });
  });

  test("lists waiting reasons by frequency, strips node names and counts a requeued job as waiting", () => {
    const createWaitingJob = (Reason: string, State = "PENDING") => ({ Reason, State, NodeList: "" });
    const reasons = [
      "ReqNodeNotAvail, UnavailableNodes:cn1",
      "ReqNodeNotAvail, UnavailableNodes:cn[2-3]",
      "<b>\u001b[2J",
    ];
    expect(
      parse(...reasons.map((reason) => createWaitingJob(reason)), createWaitingJob("", "REQUEUE_HOLD")).waiting,
    ).toEqual({
      count: 4,
      reasons: [
        { reason: "ReqNodeNotAvail", count: 2 },
        { reason: "<b>?[2J", count: 1 },
      ],
    });
  });

  test("caps the number of reported reasons when 100,000 waiting jobs each have a different reason", () => {
    const jobs = Array.from({ length: 100_000 }, (_, i) => ({ State: "PENDING", NodeList: "", Reason: `reason ${i}` }));
    const { waiting } = parse(...jobs);
    expect([waiting.count, waiting.reasons.length]).toEqual([100_000, 5]);
  });

  test.each([
    ["5:00", 300_000],
    ["2-12:00:00", 216_000_000],
    ["UNLIMITED", 0],
    ["NOT_SET", 0],
  ])("parses the time limit %s as %d ms", (TimeLimit, expected) => {
    expect(parseOne({ TimeLimit })?.limitMs).toBe(expected);
  });

  test("parses missing values as an empty string or 0", () => {
    expect(parseOne({ Account: "(null)", SubmitTime: "N/A" })).toMatchObject({ account: "", submitMs: 0 });
  });

  test.each<[string, JobFacts, number]>([
    ["as 0 if there are none", {}, 0],
    ["that are listed only by type", { "tres-alloc": "cpu=8,gres/gpu:a100=2,gres/gpu:v100=1" }, 3],
    [
      "requested per job when accounting does not track them",
      { "tres-per-job": "gres:gpu:6", "tres-per-node": "gres:gpu:4" },
      6,
    ],
    [
      "requested per node when accounting does not track them",
      { "tres-per-node": "gres/gpu:a100:4,gres/shard:8,gres/gpu" },
      10,
    ],
    ["requested per task when accounting does not track them", { "tres-per-task": "gres:gpu:1" }, 8],
  ])("counts GPUs %s", (_, facts, expected) => {
    expect(parseOne({ NodeList: "cn[1-2]", ...facts })?.gpus).toBe(expected);
  });

  test("keeps a job name with HTML and control characters as single-line plain text", () => {
    expect(parseOne({ Name: "<script>alert(1)</script>\r\u001b]0;x\u0007\u202eabc" })?.name).toBe(
      "<script>alert(1)</script>??]0;x??abc",
    );
  });

  test("a crafted job name cannot inject a fake job or hide the next job", () => {
    const forged = squeue(createQueueQuery("|").argv, [{ JobArrayID: "1" }]);
    const { jobs } = parse({ Name: `x\n${forged}\n` }, { JobArrayID: "48214" });
    expect(jobs.map(({ id, name }) => [id, name])).toEqual([
      ["48213", "x"],
      ["48214", "wrf"],
    ]);
  });

  test.each<[string, JobFacts, string]>([
    ["a non-numeric ID", { JobArrayID: "x" }, "1 job skipped: invalid job ID"],
    ["an impossible number of nodes", { NodeList: "cn[1-999999999]" }, "48213: cannot parse its node list"],
    ["a control character in a node name", { NodeList: "cn\u001b1" }, '48213: node "cn\\u001b1": it has a control'],
  ])("skips a job with %s, warns about it and parses the other jobs", (_, invalidJob, expected) => {
    const { jobs, warning } = parse(invalidJob, { JobArrayID: "2" });
    expect(jobs.map(({ id }) => id)).toEqual(["2"]);
    expect(warning).toContain(expected);
  });

  test("counts skipped jobs", () => {
    const invalidJob = { JobArrayID: "" };
    expect(parse(invalidJob, invalidJob, invalidJob).warning).toBe("3 jobs skipped; first error: invalid job ID");
  });

  test("throws instead of returning an empty list when non-empty output contains no jobs", () => {
    expect(() => parseJobs("squeue: something else\n", REQUEST, new EntryReader())).toThrow(
      "cannot parse the list of jobs",
    );
  });
});
