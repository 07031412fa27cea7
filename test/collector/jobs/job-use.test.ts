import { expect, test } from "vitest";
import { jobUseOf } from "../../../collector/jobs/job-use.js";
import type { KnownJob } from "../../../collector/jobs/scheduler-state.js";
import { JOB_USAGE } from "../../../core/model/jobs/job-usage.js";
import { MadeCluster, metaOf } from "../../support/fake-cluster.js";
import { madeJob } from "../../support/fake-job.js";

const NOW_MS = 1_700_000_000_000;
/** Valid for four times as long. */
const IDLE = metaOf("cpu_idle", { tmaxS: 90 });

test.each<[string, number | undefined, { idle?: number; takenAgoS?: number; seenAgoS?: number; sinceAgoS?: number }]>([
  ["a busy host", 0.9, { idle: 10 }],
  ["an idle one", 0, { idle: 100 }],
  ["more than idle", 0, { idle: 104 }],
  ["an old value that is still valid", 0.9, { idle: 10, takenAgoS: 359 }],
  ["an overdue value", undefined, { idle: 10, takenAgoS: 360 }],
  ["a silent host", undefined, { idle: 10, seenAgoS: 80 }],
  ["a value from before the job", undefined, { idle: 10, takenAgoS: 20, sinceAgoS: 10 }],
  ["no value", undefined, { idle: Number.NaN }],
])("%s: %s", (_, expected, { idle = 0, takenAgoS = 0, seenAgoS = 0, sinceAgoS = 1_000 }) => {
  const cluster = new MadeCluster("khab").frame(1, NOW_MS);
  cluster.host("cn1", { tmaxS: 20 }, NOW_MS - seenAgoS * 1_000);
  cluster.set("cn1", IDLE, idle, NOW_MS - takenAgoS * 1_000);
  const use = jobUseOf([cluster], NOW_MS)(madeJob({ startMs: NOW_MS - sinceAgoS * 1_000 }), "cn1");
  expect(use?.share.toFixed(6)).toBe(expected?.toFixed(6));
});

test.each([
  ["khab", "cn9"],
  ["", "cn1"],
])("a host that Ganglia does not know: %j %j", (cluster, host) => {
  const made = new MadeCluster("khab").frame(1, NOW_MS);
  made.host("cn1");
  made.set("cn1", IDLE, 5);
  expect(jobUseOf([made, new MadeCluster("other")], NOW_MS)(madeJob({ cluster }), host)).toBeUndefined();
});

test("waiting for disks is not work", () => {
  const made = new MadeCluster("khab").frame(1, NOW_MS);
  made.host("cn1");
  made.set("cn1", IDLE, 25);
  made.set("cn1", metaOf("cpu_wio", { tmaxS: 90 }), 50);
  expect(jobUseOf([made], NOW_MS)(madeJob({ startMs: 0 }), "cn1")?.share).toBe(0.25);
});

test("a job that has hosts in several clusters", () => {
  const made = new MadeCluster("khab").frame(1, NOW_MS);
  made.host("cn1");
  made.set("cn1", IDLE, 5);
  const use = jobUseOf([made, new MadeCluster("other")], NOW_MS)(madeJob({ cluster: "other", startMs: 0 }), "cn1");
  expect(use).toEqual({ share: 0.95, isMeasured: false });
});

/** Started 100 s ago, with 4 cores on each of two hosts. */
const JOB = madeJob({ id: "4711", cores: 8, startMs: NOW_MS - 100_000 });

test.each<[string, object, string, Partial<KnownJob>]>([
  ["its own usage, whoever else works there", { share: 0.25, memoryMb: 512 }, "4711 100.0 512;4712 900.0 1;", {}],
  ["without memory", { share: 0.25, memoryMb: undefined }, "4711 100.0 -;", {}],
  ["more than its cores", { share: 1 }, "4711 900.0 512;", {}],
  [
    "a job of an array, by its own number",
    { share: 0.5 },
    "4711 100.0 1;4712 200.0 1;",
    { id: "4711_1", number: "4712" },
  ],
  ["the host's, for a job that is not listed", { share: 0.95, isMeasured: false }, "4712 100.0 512;", {}],
  ["the host's, for a malformed list", { share: 0.95, isMeasured: false }, "4711 -1.0 512;4711;;4711 1.0 1 1;", {}],
  ["the host's, in the job's first minute", { share: 0.95 }, "4711 100.0 512;", { startMs: NOW_MS - 59_000 }],
])("%s", (_, expected, usage, job) => {
  const made = new MadeCluster("khab").frame(1, NOW_MS);
  made.host("cn1");
  made.set("cn1", IDLE, 5);
  made.set("cn1", metaOf(JOB_USAGE, { type: "string", tmaxS: 90 }), usage);
  expect(jobUseOf([made], NOW_MS)({ ...JOB, ...job }, "cn1")).toMatchObject(expected);
});
