/** What the control port answers about jobs and schedulers, and how users are erased through it. */
import { describe, expect, test } from "vitest";
import { collectorSchema } from "../../../../collector/config.js";
import type { KnownNode, SchedulerView } from "../../../../collector/jobs/scheduler-state.js";
import { actionsOf } from "../../../../collector/serve/control-port/actions.js";
import { parseJobQuestion, schedulerReads } from "../../../../collector/serve/control-port/scheduler-reads.js";
import { jobsAnswerSchema } from "../../../../core/control-port/jobs-response.js";
import { schedulerAnswerSchema } from "../../../../core/control-port/scheduler-response.js";
import type { JobQuestion, JobRecord } from "../../../../core/model/jobs/scheduler.js";
import { caller } from "../../../support/callers.js";
import { madeJob } from "../../../support/fake-job.js";

const ALL = { ownersFor: () => undefined, behind: () => undefined, shown: <J>(job: J) => job };
const parse = (text: string) => parseJobQuestion(new URLSearchParams(text));

test.each<[string, JobQuestion]>([
  ["", { fromMs: 0, toMs: Number.MAX_SAFE_INTEGER, limit: 100 }],
  ["from=1.5&to=2&limit=7", { fromMs: 1_500, toMs: 2_000, limit: 7 }],
  ["from=&to=&id=&user=&cluster=&host=&limit=", { fromMs: 0, toMs: Number.MAX_SAFE_INTEGER, limit: 100 }],
  [
    "id=48213_7&user=eva&cluster=khab&host=cn%201",
    { fromMs: 0, toMs: Number.MAX_SAFE_INTEGER, limit: 100, id: "48213_7", user: "eva", cluster: "khab", host: "cn 1" },
  ],
  ["state=running&find=VASP", { fromMs: 0, toMs: Number.MAX_SAFE_INTEGER, limit: 100, state: "running", find: "vasp" }],
])("%j is understood", (text, question) => {
  expect(parse(text)).toEqual(question);
});

test.each([
  "from=yesterday",
  "from=-1",
  "to=1e99",
  "limit=0",
  "limit=10001",
  "limit=1.5",
  "users=eva",
  "find=eva",
  "state=idle",
])("%s is rejected with its name", (text) => {
  expect(() => parse(text)).toThrow(expect.objectContaining({ name: "Rejection", kind: "invalid" }));
  expect(() => parse(text)).toThrow(text.split("=")[0]);
});

describe("the answers", () => {
  const node: KnownNode = {
    name: "cn1",
    cluster: "khab",
    host: "cn1.khab",
    state: "drained",
    reason: "disk",
    reasonSinceMs: 5,
    cores: 64,
    allocatedCores: 0,
    partitions: ["batch"],
    features: [],
  };
  const view: SchedulerView = {
    source: "slurm",
    timeMs: 9,
    everyMs: 30_000,
    nodes: [node],
    unmatched: ["gpu1"],
    running: [madeJob()],
    waiting: { count: 3, reasons: [{ reason: "Priority", count: 2 }] },
  };
  const record = (id: number, hosts = 2): JobRecord => {
    const nodes = Array.from({ length: hosts }, (_, i) => `cn${i}`);
    return { ...madeJob({ id: String(id), nodes }), usedShares: nodes.map((_, i) => (i === 0 ? 0.5 : null)) };
  };
  const answer = (path: "/jobs" | "/scheduler", records: readonly JobRecord[], text = "") => {
    const find = ({ limit }: JobQuestion) => records.slice(0, limit);
    const reads = schedulerReads({ views: () => [view] }, { find, countRunning: () => records.length }, ALL);
    return JSON.parse(JSON.stringify(reads[path].read(new URLSearchParams(text), caller("eva"))));
  };

  test("/jobs: records, and when schedulers answered", () => {
    const found = answer("/jobs", [record(1), record(2)]);
    const { source, timeMs, waiting } = view;
    const schedulers = [{ source, timeMs, clusters: ["khab"], waiting }];
    expect(found).toEqual({ jobs: [record(1), record(2)], schedulers, more: false, running: 2 });
    expect(jobsAnswerSchema.parse(found)).toEqual(found);
  });

  test.each<[string, JobRecord[], string, number, boolean]>([
    ["a limit", [record(1), record(2), record(3)], "limit=2", 2, true],
    ["very many hosts", [record(1, 60_000), record(2, 60_000)], "", 1, true],
    ["one job that has very many hosts", [record(1, 150_000)], "", 1, false],
  ])("/jobs with %s: says whether there are more, and how many run", (_, records, text, count, more) => {
    const found = answer("/jobs", records, text);
    expect([found.jobs.length, found.more, found.running]).toEqual([count, more, records.length]);
  });

  test.each<[string, Partial<JobQuestion>[]]>([
    ["7", [{ id: "7" }]],
    ["pbs/7", [{ id: "pbs/7" }, { id: "7", source: "pbs" }]],
    ["2026/7", [{ id: "2026/7" }]],
  ])("/jobs: %s is searched as an id, then as an id of one scheduler", (id, expected) => {
    const asked: JobQuestion[] = [];
    const find = (question: JobQuestion) => {
      asked.push(question);
      return question.id === "2026/7" || question.source === "pbs" ? [record(7)] : [];
    };
    const reads = schedulerReads({ views: () => [view] }, { find, countRunning: () => 0 }, ALL);
    expect(reads["/jobs"].read(new URLSearchParams({ id }), caller("eva"))).toMatchObject({
      jobs: id === "7" ? [] : [{ id: "7" }],
    });
    expect(asked).toMatchObject(expected);
  });

  test("/scheduler: nodes without jobs and their users", () => {
    const found = answer("/scheduler", []);
    const { running: _, waiting: __, ...rest } = view;
    expect(found).toEqual({ schedulers: [rest] });
    expect(schedulerAnswerSchema.parse(found)).toEqual(found);
  });
});

describe("POST /jobs/erase-user", () => {
  const erased: string[] = [];
  const eraseUser = (user: string) => {
    erased.push(user);
    return { jobs: 3, damagedFiles: [] };
  };
  const action = actionsOf({ eraseUser })["/jobs/erase-user"];

  test("is recorded", () => {
    expect(action?.isPreview).toBeUndefined();
    expect(action?.run({ user: "eva" }, caller("tom"), "r1")).toEqual({ jobs: 3, damagedFiles: [] });
    expect(erased).toEqual(["eva"]);
  });

  test.each([{}, { user: "" }, { user: 7 }, { user: "eva", all: true }, "eva", null])("%j is rejected", (body) => {
    expect(() => action?.run(body, caller("tom"), "r1")).toThrow(expect.objectContaining({ kind: "invalid" }));
  });
});

describe("jobs.keep", () => {
  test.each<[unknown, number]>([
    [undefined, 90 * 86_400_000],
    [{}, 90 * 86_400_000],
    [{ keep: "30d" }, 30 * 86_400_000],
    [{ keep: 0 }, 0],
  ])("%j is %i ms", (jobs, keepMs) => {
    expect(collectorSchema.parse({ jobs }).jobs.keep).toBe(keepMs);
  });

  test.each(["0", "1s", "9999d", 5, "long"])("%j is rejected", (keep) => {
    const { error } = collectorSchema.safeParse({ jobs: { keep } });
    expect(error?.issues.map(({ message }) => message)).toEqual([expect.stringMatching(/expected|out of range/)]);
  });
});
