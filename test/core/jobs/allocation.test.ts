import { expect, test } from "vitest";
import { computeIdleHostHours, computeUsedFraction, countUsedHosts, isIdle } from "../../../core/jobs/allocation.js";
import { HOUR_MS } from "../../../core/model/util/duration.js";

test.each([
  ["one of four hosts is busy", [0.97, 0.01, 0.01, 0.01], 0, { share: 0.25, used: 1, idle: false, hours: 30 }],
  ["no host is busy", [0.01, 0.01], 0, { share: 0.01, used: 0, idle: true, hours: 19.8 }],
  ["a GPU job leaves the CPUs idle", [0.01, 0.01], 8, { share: 0.01, used: 0, idle: false, hours: 0 }],
  ["one of the hosts is unknown", [0.5, null], 0, { share: 0.5, used: undefined, idle: false, hours: 5 }],
  ["no data is available", [null], 0, { share: undefined, used: undefined, idle: false, hours: 0 }],
  ["there are no hosts", [], 0, { share: undefined, used: undefined, idle: false, hours: 0 }],
])("computes the usage when %s", (_name, usedShares, gpus, { share, used, idle, hours }) => {
  const job = { usedShares, gpus, startMs: HOUR_MS, endMs: 0 };
  expect(computeUsedFraction(job)).toEqual(share === undefined ? undefined : expect.closeTo(share));
  expect([countUsedHosts(job), isIdle(job)]).toEqual([used, idle]);
  expect(computeIdleHostHours(job, 11 * HOUR_MS)).toBeCloseTo(hours);
});
