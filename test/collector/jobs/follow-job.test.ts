/** Tests how a scheduler report updates a tracked job. */
import { describe, expect, test } from "vitest";
import {
  hasNewEndInfo,
  isSameRun,
  markVanished,
  NAME_LENGTH_MAX,
  updateJobRecord,
} from "../../../collector/jobs/follow-job.js";
import type { JobUse, JobUseLookup } from "../../../collector/jobs/job-use.js";
import type { KnownJob } from "../../../collector/jobs/scheduler-state.js";
import { ERASED, type StoredJob } from "../../../core/model/jobs/stored-job.js";
import { createEndedJob, createFakeJob, createStoredJob, START_MS } from "../../support/fake-job.js";

const REPORT_MS = START_MS + 600_000;
const NO_USAGE: JobUseLookup = () => undefined;
const createUsage =
  (fractions: Readonly<Record<string, number>>): JobUseLookup =>
  (_, host) =>
    fractions[host] === undefined ? undefined : { share: fractions[host], isMeasured: false };

test("averages each host's usage over the reports that include it", () => {
  const readings = [{ cn1: 0.5, cn2: 0 }, { cn1: 1 }, {}, { cn1: 0.9, cn2: 0.2 }];
  const job = readings.reduce<StoredJob | undefined>(
    (tracked, fractions, i) =>
      updateJobRecord(tracked, createFakeJob(), REPORT_MS + i, createUsage(fractions as Record<string, number>)),
    undefined,
  );
  expect(job?.usedShares.map((fraction) => fraction?.toFixed(6))).toEqual(["0.800000", "0.100000"]);
  expect(job?.usedCounts).toEqual([3, 2]);
});

test("ignores values from before the job started", () => {
  const requested: number[] = [];
  updateJobRecord(undefined, createFakeJob(), REPORT_MS, ({ startMs }) => {
    requested.push(startMs);
    return undefined;
  });
  expect(requested).toEqual([START_MS, START_MS]);
});

test("records the latest per-job CPU average and the peak memory usage", () => {
  const readings: (JobUse | undefined)[] = [
    { share: 0.9, isMeasured: false },
    { share: 0.2, isMeasured: true, memoryMb: 700 },
    { share: 0.3, isMeasured: true, memoryMb: 500 },
    undefined,
  ];
  const job = readings.reduce<StoredJob | undefined>(
    (tracked, use, i) =>
      updateJobRecord(tracked, createFakeJob(), REPORT_MS + i, (_, host) => (host === "cn1" ? use : undefined)),
    undefined,
  );
  expect(job).toMatchObject({ usedShares: [0.3, null], usedMemoryMb: [700, null] });
  expect(updateJobRecord(job, createFakeJob({ nodes: ["cn2", "cn1"] }), REPORT_MS + 9, NO_USAGE).usedMemoryMb).toEqual([
    null,
    700,
  ]);
});

const used = { usedShares: [0.5, 0.25], usedCounts: [4, 2] };
const tracked = createStoredJob({ ...used, seenMs: START_MS + 300_000 });
const ended = createStoredJob({ ...used, state: "completed", endMs: REPORT_MS - 1, exitCode: 0 });

describe("merging a report into a known job", () => {
  test.each<[string, StoredJob | undefined, KnownJob, Partial<StoredJob>]>([
    [
      "a new job has no usage yet",
      undefined,
      createFakeJob(),
      { usedShares: [null, null], seenMs: REPORT_MS, endMs: 0 },
    ],
    [
      "a missing start time defaults to when the job was first seen",
      undefined,
      createFakeJob({ startMs: 0 }),
      { startMs: REPORT_MS },
    ],
    [
      "a job keeps its usage when it ends",
      tracked,
      createEndedJob(REPORT_MS - 5),
      { ...used, endMs: REPORT_MS - 5, state: "completed" },
    ],
    ["a missing end time defaults to now", tracked, createEndedJob(0), { endMs: REPORT_MS }],
    ["a missing end time does not overwrite a known one", ended, createEndedJob(0, "failed"), { endMs: REPORT_MS - 1 }],
    [
      "nodes that are no longer listed are kept",
      tracked,
      createEndedJob(REPORT_MS, "failed", { nodes: [] }),
      { hosts: ["cn1", "cn2"] },
    ],
    [
      "hosts that Ganglia has forgotten are kept",
      tracked,
      createEndedJob(REPORT_MS, "failed", { cluster: "" }),
      { cluster: "khab" },
    ],
    [
      "a different node's usage is tracked separately",
      tracked,
      createFakeJob({ nodes: ["cn2", "cn3"] }),
      { usedShares: [0.25, null] },
    ],
    ["an ended job resumes when it is listed again", ended, createFakeJob(), { ...used, state: "running", endMs: 0 }],
    [
      "an erased user stays erased",
      createStoredJob({ user: ERASED }),
      createFakeJob(),
      { user: ERASED, account: ERASED, name: ERASED },
    ],
  ])("%s", (_, before, reported, expected) => {
    expect(updateJobRecord(before, reported, REPORT_MS, NO_USAGE)).toMatchObject(expected);
  });
});

test.each<[boolean, string, StoredJob, KnownJob]>([
  [true, "the same start", ended, createFakeJob()],
  [true, "no start", ended, createFakeJob({ startMs: 0 })],
  [
    true,
    "a start that accounting has some seconds later",
    tracked,
    createEndedJob(REPORT_MS, "failed", { startMs: START_MS + 2_000 }),
  ],
  [false, "a start after it was last seen", tracked, createFakeJob({ startMs: tracked.seenMs + 1_000 })],
  [false, "a start after its end", ended, createFakeJob({ startMs: REPORT_MS })],
  [
    false,
    "the end of an earlier run",
    tracked,
    createEndedJob(START_MS - 1_000, "node-failed", { startMs: START_MS - 9_000 }),
  ],
])("isSameRun returns %s for %s", (expected, _, before, reported) => {
  expect(isSameRun(before, reported)).toBe(expected);
});

test("truncates a very long name and marks the truncation", () => {
  const { name } = updateJobRecord(undefined, createFakeJob({ name: "x".repeat(100_000) }), REPORT_MS, NO_USAGE);
  expect([name.length, name.slice(-4)]).toEqual([NAME_LENGTH_MAX, "x..."]);
});

test("uses the last-listed time as the end time of a job that disappears", () => {
  expect(markVanished(tracked)).toMatchObject({ state: "ended", endMs: tracked.seenMs, ...used });
});

test.each<[boolean, string, StoredJob, KnownJob]>([
  [true, "the end of a job that ran", tracked, createEndedJob(REPORT_MS)],
  [false, "an identical report", ended, createEndedJob(REPORT_MS - 1)],
  [false, "a report without an end time", ended, createEndedJob(0)],
  [true, "a different end time", ended, createEndedJob(REPORT_MS - 2)],
  [true, "a different state", ended, createEndedJob(REPORT_MS - 1, "failed", { exitCode: 0 })],
  [true, "a different exit code", ended, createEndedJob(REPORT_MS - 1, "completed", { exitCode: 3 })],
  [false, "an end without an outcome", ended, createEndedJob(REPORT_MS, "ended")],
  [true, "the outcome of a job that had vanished", markVanished(tracked), createEndedJob(REPORT_MS)],
])("isNewEnd returns %s for %s", (expected, _, before, reported) => {
  expect(hasNewEndInfo(before, reported)).toBe(expected);
});
