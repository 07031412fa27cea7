/** Tests the control port's job and scheduler responses, and its endpoint for erasing users. */
import { describe, expect, test } from "vitest";
import { collectorSchema } from "../../../../collector/config.js";
import type { KnownNode, SchedulerView } from "../../../../collector/jobs/scheduler-state.js";
import { createActions } from "../../../../collector/serve/control-port/actions.js";
import { createSchedulerReads, parseJobFilter } from "../../../../collector/serve/control-port/scheduler-reads.js";
import { jobsResponseSchema } from "../../../../core/control-port/jobs-response.js";
import { schedulerResponseSchema } from "../../../../core/control-port/scheduler-response.js";
import type { JobFilter, JobRecord } from "../../../../core/model/jobs/scheduler.js";
import { createCaller } from "../../../support/callers.js";
import { createFakeJob } from "../../../support/fake-job.js";

const UNRESTRICTED_VISIBILITY = { getVisibleOwners: () => undefined, redact: <J>(job: J) => job };
const parse = (text: string) => parseJobFilter(new URLSearchParams(text));

test.each<[string, JobFilter]>([
  ["", { fromMs: 0, toMs: Number.MAX_SAFE_INTEGER, limit: 100 }],
  ["from=1.5&to=2&limit=7", { fromMs: 1_500, toMs: 2_000, limit: 7 }],
  ["from=&to=&id=&user=&cluster=&host=&limit=", { fromMs: 0, toMs: Number.MAX_SAFE_INTEGER, limit: 100 }],
  [
    "id=48213_7&user=eva&cluster=khab&host=cn%201",
    { fromMs: 0, toMs: Number.MAX_SAFE_INTEGER, limit: 100, id: "48213_7", user: "eva", cluster: "khab", host: "cn 1" },
  ],
  ["state=running&find=VASP", { fromMs: 0, toMs: Number.MAX_SAFE_INTEGER, limit: 100, state: "running", find: "vasp" }],
])("parses %j", (text, filter) => {
  expect(parse(text)).toEqual(filter);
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
])("rejects %s with an error that names the parameter", (text) => {
  expect(() => parse(text)).toThrow(expect.objectContaining({ name: "Rejection", kind: "invalid" }));
  expect(() => parse(text)).toThrow(text.split("=")[0]);
});

describe("responses", () => {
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
    running: [createFakeJob()],
    waiting: { count: 3, reasons: [{ reason: "Priority", count: 2 }] },
  };
  const createRecord = (id: number, hosts = 2): JobRecord => {
    const nodes = Array.from({ length: hosts }, (_, i) => `cn${i}`);
    return { ...createFakeJob({ id: String(id), nodes }), usedShares: nodes.map((_, i) => (i === 0 ? 0.5 : null)) };
  };
  const respond = async (path: "/jobs" | "/scheduler", records: readonly JobRecord[], text = "") => {
    const find = ({ limit }: JobFilter) => records.slice(0, limit);
    const reads = createSchedulerReads(
      { views: () => [view] },
      { find, search: async (filter) => find(filter), countRunning: () => records.length },
      UNRESTRICTED_VISIBILITY,
    );
    return JSON.parse(JSON.stringify(await reads[path].read(new URLSearchParams(text), createCaller("eva"))));
  };

  test("/jobs returns the job records and each scheduler's last response time", async () => {
    const response = await respond("/jobs", [createRecord(1), createRecord(2)]);
    const { source, timeMs, waiting } = view;
    const schedulers = [{ source, timeMs, clusters: ["khab"], waiting }];
    expect(response).toEqual({ jobs: [createRecord(1), createRecord(2)], schedulers, more: false, running: 2 });
    expect(jobsResponseSchema.parse(response)).toEqual(response);
  });

  test.each<[string, JobRecord[], string, number, boolean]>([
    ["a limit", [createRecord(1), createRecord(2), createRecord(3)], "limit=2", 2, true],
    ["a very large number of hosts", [createRecord(1, 60_000), createRecord(2, 60_000)], "", 1, true],
    ["a single very large job", [createRecord(1, 150_000)], "", 1, false],
  ])("/jobs reports truncation and the running job count given %s", async (_, records, text, count, more) => {
    const response = await respond("/jobs", records, text);
    expect([response.jobs.length, response.more, response.running]).toEqual([count, more, records.length]);
  });

  test.each<[string, Partial<JobFilter>[]]>([
    ["7", [{ id: "7" }]],
    ["pbs/7", [{ id: "pbs/7" }, { id: "7", source: "pbs" }]],
    ["2026/7", [{ id: "2026/7" }]],
  ])("/jobs looks up %s first as a plain job ID, then as a scheduler-qualified ID", async (id, expected) => {
    const filters: JobFilter[] = [];
    const find = (filter: JobFilter) => {
      filters.push(filter);
      return filter.id === "2026/7" || filter.source === "pbs" ? [createRecord(7)] : [];
    };
    const reads = createSchedulerReads(
      { views: () => [view] },
      { find, search: async (filter) => find(filter), countRunning: () => 0 },
      UNRESTRICTED_VISIBILITY,
    );
    expect(await reads["/jobs"].read(new URLSearchParams({ id }), createCaller("eva"))).toMatchObject({
      jobs: id === "7" ? [] : [{ id: "7" }],
    });
    expect(filters).toMatchObject(expected);
  });

  test("/scheduler returns nodes without their jobs and users", async () => {
    const response = await respond("/scheduler", []);
    const { running: _, waiting: __, ...rest } = view;
    expect(response).toEqual({ schedulers: [rest] });
    expect(schedulerResponseSchema.parse(response)).toEqual(response);
  });
});

describe("POST /jobs/erase-user", () => {
  const erased: string[] = [];
  const eraseUser = async (user: string) => {
    erased.push(user);
    return { jobs: 3, damagedFiles: [] };
  };
  const action = createActions({ eraseUser })["/jobs/erase-user"];

  test("records the erasure", async () => {
    expect(action?.isPreview).toBeUndefined();
    expect(await action?.run({ user: "eva" }, createCaller("tom"), "r1")).toEqual({ jobs: 3, damagedFiles: [] });
    expect(erased).toEqual(["eva"]);
  });

  test.each([{}, { user: "" }, { user: 7 }, { user: "eva", all: true }, "eva", null])("rejects %j", (body) => {
    expect(() => action?.run(body, createCaller("tom"), "r1")).toThrow(expect.objectContaining({ kind: "invalid" }));
  });
});

describe("jobs.keep", () => {
  test.each<[unknown, number]>([
    [undefined, 90 * 86_400_000],
    [{}, 90 * 86_400_000],
    [{ keep: "30d" }, 30 * 86_400_000],
    [{ keep: 0 }, 0],
  ])("parses %j as %i ms", (jobs, keepMs) => {
    expect(collectorSchema.parse({ jobs }).jobs.keep).toBe(keepMs);
  });

  test.each(["0", "1s", "9999d", 5, "long"])("rejects %j", (keep) => {
    const { error } = collectorSchema.safeParse({ jobs: { keep } });
    expect(error?.issues.map(({ message }) => message)).toEqual([expect.stringMatching(/expected|out of range/)]);
  });
});
