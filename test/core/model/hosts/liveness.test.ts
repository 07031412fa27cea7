import { expect, test } from "vitest";
import {
  type ClusterReachability,
  getHostState,
  isExpired,
  isHostUp,
  isStale,
} from "../../../../core/model/hosts/liveness.js";

test.each([
  [0, 20, true],
  [79, 20, true],
  [79.999, 20, true],
  [80, 20, false],
  [100_000, 20, false],
  [239, 60, true],
  [240, 60, false],
  // Without TMAX, the rule for Ganglia versions before 2.5 applies.
  [59, 0, true],
  [60, 0, false],
  // The age is negative because a clock was set back. The host is still up.
  [-5, 20, true],
])("a host silent for %d s with TMAX %d is up: %s", (silenceS, tmaxS, up) => {
  expect(isHostUp(silenceS, tmaxS)).toBe(up);
});

const SILENT = { silentSources: ["gmond"] };

test.each<[string, number, ClusterReachability, string]>([
  ["hosts push their own metrics", 79, {}, "up"],
  ["hosts push their own metrics", 80, {}, "down"],
  ["the cluster is polled infrequently", 300, { answeredMs: 750_000 }, "up"],
  ["the last response omitted the host", 300, { answeredMs: 780_000 }, "down"],
  ["no source responds", 300, { answeredMs: 750_000, ...SILENT }, "unknown"],
  ["a silent host is running", 80, { runningRows: new Set([7]) }, "unmeasured"],
  ["another silent host is running", 80, { runningRows: new Set([8]) }, "down"],
  ["the host was down before its sources went silent", 300, { answeredMs: 780_000, ...SILENT }, "down"],
])("when %s, a host seen %d s ago with the cluster state %j is %s", (_name, silenceS, clusterState, state) => {
  expect(getHostState({ row: 7, reportedMs: 1_000_000 - silenceS * 1_000, tmaxS: 20 }, clusterState, 1_000_000)).toBe(
    state,
  );
});

test.each([
  [279, 70, false],
  [280, 70, true],
  [1e9, 0, false],
])("a value %d s old with TMAX %d is stale: %s", (ageS, tmaxS, stale) => {
  expect(isStale(ageS, tmaxS)).toBe(stale);
});

test.each([
  [10, 0, false],
  [10, 10, false],
  [11, 10, true],
])("a value %d s old with DMAX %d has expired: %s", (ageS, dmaxS, expired) => {
  expect(isExpired(ageS, dmaxS)).toBe(expired);
});
