/** What a report from a scheduler adds to what is known of a job. */
import { describe, expect, test } from "vitest";
import { followJob, isNewEnd, isSameRun, NAME_LENGTH_MAX, vanishedJob } from "../../../collector/jobs/follow-job.js";
import type { JobUse, JobUseOf } from "../../../collector/jobs/job-use.js";
import type { KnownJob } from "../../../collector/jobs/scheduler-state.js";
import { ERASED, type KeptJob } from "../../../core/model/jobs/kept-job.js";
import { endedJob, madeJob, madeKeptJob, START_MS } from "../../support/fake-job.js";

const LOOK_MS = START_MS + 600_000;
const NOBODY: JobUseOf = () => undefined;
const busy =
  (shares: Readonly<Record<string, number>>): JobUseOf =>
  (_, host) =>
    shares[host] === undefined ? undefined : { share: shares[host], isMeasured: false };

test("the usage of each host is the average of all reports that have one", () => {
  const looks = [{ cn1: 0.5, cn2: 0 }, { cn1: 1 }, {}, { cn1: 0.9, cn2: 0.2 }];
  const job = looks.reduce<KeptJob | undefined>(
    (known, shares, i) => followJob(known, madeJob(), LOOK_MS + i, busy(shares as Record<string, number>)),
    undefined,
  );
  expect(job?.usedShares.map((share) => share?.toFixed(6))).toEqual(["0.800000", "0.100000"]);
  expect(job?.usedCounts).toEqual([3, 2]);
});

test("values from before the start of a job do not count", () => {
  const asked: number[] = [];
  followJob(undefined, madeJob(), LOOK_MS, ({ startMs }) => {
    asked.push(startMs);
    return undefined;
  });
  expect(asked).toEqual([START_MS, START_MS]);
});

test("a measurement of the job itself is already an average; for memory, the maximum counts", () => {
  const looks: (JobUse | undefined)[] = [
    { share: 0.9, isMeasured: false },
    { share: 0.2, isMeasured: true, memoryMb: 700 },
    { share: 0.3, isMeasured: true, memoryMb: 500 },
    undefined,
  ];
  const job = looks.reduce<KeptJob | undefined>(
    (known, use, i) => followJob(known, madeJob(), LOOK_MS + i, (_, host) => (host === "cn1" ? use : undefined)),
    undefined,
  );
  expect(job).toMatchObject({ usedShares: [0.3, null], usedMemoryMb: [700, null] });
  expect(followJob(job, madeJob({ nodes: ["cn2", "cn1"] }), LOOK_MS + 9, NOBODY).usedMemoryMb).toEqual([null, 700]);
});

const used = { usedShares: [0.5, 0.25], usedCounts: [4, 2] };
const known = madeKeptJob({ ...used, seenMs: START_MS + 300_000 });
const ended = madeKeptJob({ ...used, state: "completed", endMs: LOOK_MS - 1, exitCode: 0 });

describe("what is known and what is reported", () => {
  test.each<[string, KeptJob | undefined, KnownJob, Partial<KeptJob>]>([
    ["a new job has no usage yet", undefined, madeJob(), { usedShares: [null, null], seenMs: LOOK_MS, endMs: 0 }],
    ["a job without a start began when it was first seen", undefined, madeJob({ startMs: 0 }), { startMs: LOOK_MS }],
    ["its usage stays when it ends", known, endedJob(LOOK_MS - 5), { ...used, endMs: LOOK_MS - 5, state: "completed" }],
    ["an end without a time is now", known, endedJob(0), { endMs: LOOK_MS }],
    ["an end without a time stays where it was", ended, endedJob(0, "failed"), { endMs: LOOK_MS - 1 }],
    [
      "nodes that are no longer named stay",
      known,
      endedJob(LOOK_MS, "failed", { nodes: [] }),
      { hosts: ["cn1", "cn2"] },
    ],
    ["hosts that Ganglia has forgotten stay", known, endedJob(LOOK_MS, "failed", { cluster: "" }), { cluster: "khab" }],
    ["another node has usage of its own", known, madeJob({ nodes: ["cn2", "cn3"] }), { usedShares: [0.25, null] }],
    ["a job that is listed again after its end continues", ended, madeJob(), { ...used, state: "running", endMs: 0 }],
    [
      "an erased user stays erased",
      madeKeptJob({ user: ERASED }),
      madeJob(),
      { user: ERASED, account: ERASED, name: ERASED },
    ],
  ])("%s", (_, before, said, expected) => {
    expect(followJob(before, said, LOOK_MS, NOBODY)).toMatchObject(expected);
  });
});

test.each<[boolean, string, KeptJob, KnownJob]>([
  [true, "the same start", ended, madeJob()],
  [true, "no start", ended, madeJob({ startMs: 0 })],
  [
    true,
    "a start that accounting has some seconds later",
    known,
    endedJob(LOOK_MS, "failed", { startMs: START_MS + 2_000 }),
  ],
  [false, "a start after it was last seen", known, madeJob({ startMs: known.seenMs + 1_000 })],
  [false, "a start after its end", ended, madeJob({ startMs: LOOK_MS })],
  [false, "the end of a run before", known, endedJob(START_MS - 1_000, "node-failed", { startMs: START_MS - 9_000 })],
])("%s: %s is of the same run", (expected, _, before, said) => {
  expect(isSameRun(before, said)).toBe(expected);
});

test("a very long name is cut off, and shows it", () => {
  const { name } = followJob(undefined, madeJob({ name: "x".repeat(100_000) }), LOOK_MS, NOBODY);
  expect([name.length, name.slice(-4)]).toEqual([NAME_LENGTH_MAX, "x..."]);
});

test("a job that vanishes ran until it was last listed", () => {
  expect(vanishedJob(known)).toMatchObject({ state: "ended", endMs: known.seenMs, ...used });
});

test.each<[boolean, string, KeptJob, KnownJob]>([
  [true, "the end of a job that ran", known, endedJob(LOOK_MS)],
  [false, "the same again", ended, endedJob(LOOK_MS - 1)],
  [false, "no time", ended, endedJob(0)],
  [true, "another time", ended, endedJob(LOOK_MS - 2)],
  [true, "another state", ended, endedJob(LOOK_MS - 1, "failed", { exitCode: 0 })],
  [true, "another exit code", ended, endedJob(LOOK_MS - 1, "completed", { exitCode: 3 })],
  [false, "only that it is over", ended, endedJob(LOOK_MS, "ended")],
  [true, "how it ended, after it had only vanished", vanishedJob(known), endedJob(LOOK_MS)],
])("%s: %s says something new", (expected, _, before, said) => {
  expect(isNewEnd(before, said)).toBe(expected);
});
