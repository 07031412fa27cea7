import { expect, test } from "vitest";
import { createJobUseLookup } from "../../../collector/jobs/job-use.js";
import type { KnownJob } from "../../../collector/jobs/scheduler-state.js";
import { JOB_USAGE_METRIC } from "../../../core/model/jobs/job-usage.js";
import { createMeta, FakeCluster } from "../../support/fake-cluster.js";
import { createFakeJob } from "../../support/fake-job.js";

const NOW_MS = 1_700_000_000_000;
/** A value is valid for four times its TMAX. */
const IDLE = createMeta("cpu_idle", { tmaxS: 90 });

test.each<[string, number | undefined, { idle?: number; takenAgoS?: number; seenAgoS?: number; sinceAgoS?: number }]>([
  ["a busy host", 0.9, { idle: 10 }],
  ["an idle host", 0, { idle: 100 }],
  ["a host that is over 100% idle", 0, { idle: 104 }],
  ["an old value that is still valid", 0.9, { idle: 10, takenAgoS: 359 }],
  ["an overdue value", undefined, { idle: 10, takenAgoS: 360 }],
  ["a silent host", undefined, { idle: 10, seenAgoS: 80 }],
  ["a value from before the job", undefined, { idle: 10, takenAgoS: 20, sinceAgoS: 10 }],
  ["no value", undefined, { idle: Number.NaN }],
])("given %s, the usage is %s", (_, expected, { idle = 0, takenAgoS = 0, seenAgoS = 0, sinceAgoS = 1_000 }) => {
  const cluster = new FakeCluster("khab").frame(1, NOW_MS);
  cluster.host("cn1", { tmaxS: 20 }, NOW_MS - seenAgoS * 1_000);
  cluster.set("cn1", IDLE, idle, NOW_MS - takenAgoS * 1_000);
  const use = createJobUseLookup([cluster], NOW_MS)(createFakeJob({ startMs: NOW_MS - sinceAgoS * 1_000 }), "cn1");
  expect(use?.share.toFixed(6)).toBe(expected?.toFixed(6));
});

test.each([
  ["khab", "cn9"],
  ["", "cn1"],
])("reports no usage for a host that is unknown to Ganglia: %j %j", (cluster, host) => {
  const fakeCluster = new FakeCluster("khab").frame(1, NOW_MS);
  fakeCluster.host("cn1");
  fakeCluster.set("cn1", IDLE, 5);
  expect(
    createJobUseLookup([fakeCluster, new FakeCluster("other")], NOW_MS)(createFakeJob({ cluster }), host),
  ).toBeUndefined();
});

test("I/O wait does not count as usage", () => {
  const fakeCluster = new FakeCluster("khab").frame(1, NOW_MS);
  fakeCluster.host("cn1");
  fakeCluster.set("cn1", IDLE, 25);
  fakeCluster.set("cn1", createMeta("cpu_wio", { tmaxS: 90 }), 50);
  expect(createJobUseLookup([fakeCluster], NOW_MS)(createFakeJob({ startMs: 0 }), "cn1")?.share).toBe(0.25);
});

test("handles a job that has hosts in several clusters", () => {
  const fakeCluster = new FakeCluster("khab").frame(1, NOW_MS);
  fakeCluster.host("cn1");
  fakeCluster.set("cn1", IDLE, 5);
  const use = createJobUseLookup([fakeCluster, new FakeCluster("other")], NOW_MS)(
    createFakeJob({ cluster: "other", startMs: 0 }),
    "cn1",
  );
  expect(use).toEqual({ share: 0.95, isMeasured: false });
});

/** A job that started 100 s ago, with 4 cores on each of two hosts. */
const JOB = createFakeJob({ id: "4711", cores: 8, startMs: NOW_MS - 100_000 });

test.each<[string, object, string, Partial<KnownJob>]>([
  [
    "a job's own usage, regardless of other load on the host",
    { share: 0.25, memoryMb: 512 },
    "4711 100.0 512;4712 900.0 1;",
    {},
  ],
  ["CPU usage when memory usage is unknown", { share: 0.25, memoryMb: undefined }, "4711 100.0 -;", {}],
  ["full usage when a job uses more than its cores", { share: 1 }, "4711 900.0 512;", {}],
  [
    "an array task's usage under its own job ID",
    { share: 0.5 },
    "4711 100.0 1;4712 200.0 1;",
    { id: "4711_1", number: "4712" },
  ],
  ["the host's usage when the job is not listed", { share: 0.95, isMeasured: false }, "4712 100.0 512;", {}],
  [
    "the host's usage when the list is malformed",
    { share: 0.95, isMeasured: false },
    "4711 -1.0 512;4711;;4711 1.0 1 1;",
    {},
  ],
  ["the host's usage during the job's first minute", { share: 0.95 }, "4711 100.0 512;", { startMs: NOW_MS - 59_000 }],
])("reports %s", (_, expected, usage, job) => {
  const fakeCluster = new FakeCluster("khab").frame(1, NOW_MS);
  fakeCluster.host("cn1");
  fakeCluster.set("cn1", IDLE, 5);
  fakeCluster.set("cn1", createMeta(JOB_USAGE_METRIC, { type: "string", tmaxS: 90 }), usage);
  expect(createJobUseLookup([fakeCluster], NOW_MS)({ ...JOB, ...job }, "cn1")).toMatchObject(expected);
});
