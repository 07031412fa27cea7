import { describe, expect, test } from "vitest";
import { EntryReader } from "../../../../sensors/scheduler/entry-reader.js";
import { parseJobs } from "../../../../sensors/scheduler/slurm/job-lines.js";
import { queueQuestion } from "../../../../sensors/scheduler/slurm/job-queries.js";
import { type JobFacts, squeue } from "./squeue.js";

const QUESTION = queueQuestion();
const NOTHING = { jobs: [], waiting: { count: 0, reasons: [] }, warning: "" };

function parse(...facts: JobFacts[]) {
  const entries = new EntryReader();
  const jobs = parseJobs(squeue(QUESTION.argv, facts), QUESTION, entries);
  return { jobs, waiting: entries.waiting.all, warning: entries.warning };
}
const only = (facts: JobFacts) => parse(facts).jobs[0];

describe("the answer of squeue", () => {
  test("all facts about a running job", () => {
    const resources = "cpu=256,mem=1T,node=4,gres/gpu=16,gres/gpu:a100=16";
    expect(parse({ NodeList: "cn[001-003,007]", "tres-alloc": resources })).toEqual({
      ...NOTHING,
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

  test("the number of a job of an array, by which its hosts know it", () => {
    expect(only({ JobArrayID: "48213_7", JobID: "48220" })?.number).toBe("48220");
  });

  test.each([
    ["mem=4G", 4_096],
    ["mem=62.50G", 64_000],
    ["mem=500M", 500],
    ["mem=500", 500],
    ["mem=many", undefined],
    ["mem=0", undefined],
  ])("%s", (memory, mb) => {
    expect(only({ "tres-alloc": `cpu=64,${memory},node=1` })?.memoryMb).toBe(mb);
  });

  test.each([
    ["a task of an array", "48213_7"],
    ["its first task", "48213_0"],
    ["a part of a heterogeneous job", "48213+1"],
  ])("%s is shown in its usual form", (_, id) => {
    expect(only({ JobArrayID: id })?.id).toBe(id);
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
  ])("%s is %s", (State, state, expected) => {
    const job = only({ State, EndTime: "2025-12-22T07:54:20" });
    expect(job).toMatchObject({ state, ...expected });
    expect(job && "exitCode" in job).toBe("exitCode" in expected);
  });

  test.each([
    ["768", 3],
    ["9", undefined],
  ])("exit_code %s, the status of wait(2), is the exit code %s", (exit_code, expected) => {
    expect(only({ State: "FAILED", exit_code })?.exitCode).toBe(expected);
  });

  test("a job that was cancelled before it ran is left out without a warning", () => {
    expect(parse({ State: "CANCELLED", NodeList: "" })).toEqual(NOTHING);
  });

  test.each([
    ["48213", 1],
    ["48213_7", 1],
    ["48213_[7]", 1],
    ["48213_[1-9]", 9],
    ["48213_[0-999%5]", 1_000],
    ["48213_[0-99:2,101,200-210%3]", 62],
  ])("of %s wait %i", (JobArrayID, count) => {
    expect(parse({ JobArrayID, State: "PENDING", NodeList: "", Reason: "Priority" })).toEqual({
      ...NOTHING,
      waiting: { count, reasons: [{ reason: "Priority", count }] },
    });
  });

  test("reasons: the most frequent first, without names of nodes; a requeued job is waiting too", () => {
    const waiting = (Reason: string, State = "PENDING") => ({ Reason, State, NodeList: "" });
    const reasons = [
      "ReqNodeNotAvail, UnavailableNodes:cn1",
      "ReqNodeNotAvail, UnavailableNodes:cn[2-3]",
      "<b>\u001b[2J",
    ];
    expect(parse(...reasons.map((reason) => waiting(reason)), waiting("", "REQUEUE_HOLD")).waiting).toEqual({
      count: 4,
      reasons: [
        { reason: "ReqNodeNotAvail", count: 2 },
        { reason: "<b>?[2J", count: 1 },
      ],
    });
  });

  test("of 100,000 waiting jobs with different reasons, only some reasons are kept", () => {
    const jobs = Array.from({ length: 100_000 }, (_, i) => ({ State: "PENDING", NodeList: "", Reason: `reason ${i}` }));
    const { waiting } = parse(...jobs);
    expect([waiting.count, waiting.reasons.length]).toEqual([100_000, 5]);
  });

  test.each([
    ["5:00", 300_000],
    ["2-12:00:00", 216_000_000],
    ["UNLIMITED", 0],
    ["NOT_SET", 0],
  ])("the time limit %s is %d ms", (TimeLimit, expected) => {
    expect(only({ TimeLimit })?.limitMs).toBe(expected);
  });

  test("missing values are empty or 0", () => {
    expect(only({ Account: "(null)", SubmitTime: "N/A" })).toMatchObject({ account: "", submitMs: 0 });
  });

  test.each<[string, JobFacts, number]>([
    ["none", {}, 0],
    ["by kind alone", { "tres-alloc": "cpu=8,gres/gpu:a100=2,gres/gpu:v100=1" }, 3],
    ["not accounted for, of all nodes", { "tres-per-job": "gres:gpu:6", "tres-per-node": "gres:gpu:4" }, 6],
    ["not accounted for, of each node", { "tres-per-node": "gres/gpu:a100:4,gres/shard:8,gres/gpu" }, 10],
    ["not accounted for, of each task", { "tres-per-task": "gres:gpu:1" }, 8],
  ])("GPUs: %s", (_, facts, expected) => {
    expect(only({ NodeList: "cn[1-2]", ...facts })?.gpus).toBe(expected);
  });

  test("a name with HTML and control characters stays text on one line", () => {
    expect(only({ Name: "<script>alert(1)</script>\r\u001b]0;x\u0007\u202eabc" })?.name).toBe(
      "<script>alert(1)</script>??]0;x??abc",
    );
  });

  test("a name cannot fake another job, and does not hide the next one", () => {
    const forged = squeue(queueQuestion("|").argv, [{ JobArrayID: "1" }]);
    const { jobs } = parse({ Name: `x\n${forged}\n` }, { JobArrayID: "48214" });
    expect(jobs.map(({ id, name }) => [id, name])).toEqual([
      ["48213", "x"],
      ["48214", "wrf"],
    ]);
  });

  test.each<[string, JobFacts, string]>([
    ["no number", { JobArrayID: "x" }, "1 job skipped: it has no number"],
    ["more nodes than there can be", { NodeList: "cn[1-999999999]" }, "48213: its list of nodes cannot be read"],
    ["a node with a control character", { NodeList: "cn\u001b1" }, '48213: node "cn\\u001b1": it has a control'],
  ])("%s is skipped with a warning, the others are read", (_, bad, expected) => {
    const { jobs, warning } = parse(bad, { JobArrayID: "2" });
    expect(jobs.map(({ id }) => id)).toEqual(["2"]);
    expect(warning).toContain(expected);
  });

  test("skipped jobs are counted", () => {
    const bad = { JobArrayID: "" };
    expect(parse(bad, bad, bad).warning).toBe("3 jobs skipped, first: it has no number");
  });

  test("a text without any job is an error, not an empty list", () => {
    expect(() => parseJobs("squeue: something else\n", QUESTION, new EntryReader())).toThrow(
      "the list of jobs cannot be read",
    );
  });
});
