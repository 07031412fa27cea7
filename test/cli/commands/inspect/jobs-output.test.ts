/** Tests the output of `grate jobs`. */
import { describe, expect, test } from "vitest";
import { formatJobs } from "../../../../cli/commands/inspect/jobs-output.js";
import type { OutputOptions } from "../../../../cli/terminal/output.js";
import type { JobRecord } from "../../../../core/model/jobs/scheduler.js";
import { createEndedJob, createFakeJob, START_MS } from "../../../support/fake-job.js";
import { grate } from "../../in-process.js";

const NOW_MS = START_MS + 2 * 3_600_000;
const PLAIN: OutputOptions = { json: false, header: true, color: false, width: 110 };
const schedulers = [{ source: "slurm", timeMs: NOW_MS, clusters: ["khab"] }];

const withUsage = (job: ReturnType<typeof createFakeJob>, ...usedShares: (number | null)[]): JobRecord => ({
  ...job,
  usedShares,
});
const nodes = Array.from({ length: 8 }, (_, i) => `cn${i + 1}`);
const print = (jobs: readonly JobRecord[], options: Partial<OutputOptions> = {}, more = false) =>
  formatJobs({ jobs: [...jobs], schedulers, more }, NOW_MS, { ...PLAIN, ...options });

test("prints one line for each job, with a hint if hosts are idle", () => {
  const idle = withUsage(createFakeJob({ id: "48213", nodes }), 0.96, 0, 0, 0, 0, 0, 0, 0.001);
  const failed = withUsage(createEndedJob(START_MS + 600_000, "failed", { id: "48212", limitMs: 0 }), 0.5, 0.7);
  const vanished = withUsage(createEndedJob(START_MS + 600_000, "ended", { id: "9", exitCode: 0 }), null, null);
  expect(print([idle, failed, vanished], {}, true)).toEqual([
    "JOB    NAME      USER  HOSTS    TIME  LIMIT  STATE                           CPU",
    "48213  relax.py  eva   cn[1-8]    2h     1d  running                         12%, 1 of 8 hosts used",
    "48212  relax.py  eva   cn[1-2]   10m      -  failed with code 1, 1h 50m ago  60%",
    "9      relax.py  eva   cn[1-2]   10m     1d  ended 1h 50m ago                -",
    "",
    "older jobs are not shown; increase --limit to see more",
  ]);
});

test("groups waiting jobs by scheduler and reason, and qualifies job IDs when there are several schedulers", () => {
  const waiting = { count: 1_204, reasons: [{ reason: "Priority\u001b[2J", count: 900 }] };
  const createScheduler = (source: string) => ({ source, timeMs: NOW_MS, clusters: ["khab"] });
  const twoSchedulers = [{ ...createScheduler("slurm"), waiting }, createScheduler("pbs")];
  const createResponse = (knownSchedulers: typeof twoSchedulers) => ({
    jobs: [withUsage(createFakeJob({ id: "7" }), 1)],
    schedulers: knownSchedulers,
    more: false,
  });
  const [, job, , line, ...others] = formatJobs(createResponse(twoSchedulers), NOW_MS, PLAIN);
  expect([job, line, others]).toEqual([
    expect.stringMatching(/^slurm\/7 /),
    "waiting at slurm: 1204 jobs (Priority\\x1b[2J 900)",
    [],
  ]);
  expect(formatJobs(createResponse(twoSchedulers.slice(0, 1)), NOW_MS, PLAIN)[1]).toMatch(/^7 /);
});

test("names cannot inject terminal control characters", () => {
  const hostile = withUsage(createFakeJob({ name: "\u001b[2J", user: "a\nb", hosts: ["\u202ecn1"] }), 1);
  for (const json of [false, true]) expect(print([hostile], { json }).join("")).not.toMatch(/\u001b|a\nb|\u202e/);
});

describe("when there are no jobs", () => {
  test.each<[string[], Partial<OutputOptions>, typeof schedulers]>([
    [["no jobs"], {}, schedulers],
    [["no jobs: no scheduler has responded; the configuration needs a source of type scheduler"], {}, []],
    [[], { header: false }, []],
  ])("prints the expected lines for %j", (lines, options, responsive) => {
    expect(formatJobs({ jobs: [], schedulers: responsive, more: false }, NOW_MS, { ...PLAIN, ...options })).toEqual(
      lines,
    );
  });
});

test("prints JSON with times as strings and durations as numbers with a unit", () => {
  const [job] = JSON.parse(print([withUsage(createFakeJob(), 0.5, null)], { json: true }).join("")).jobs;
  expect(job).toMatchObject({
    id: "7",
    start: "2023-11-14T22:13:20Z",
    end: "",
    limitSeconds: 86_400,
    usedShares: [0.5, null],
  });
});

test("refuses to erase a user on only some hosts", async () => {
  const { code, stderr } = await grate(["jobs", "--erase-user", "eva", "node1"]);
  expect([code, stderr]).toEqual([2, expect.stringContaining("--erase-user cannot be used with hosts")]);
});
