import { expect, test } from "vitest";
import { findUnitProblems } from "../../../app/systemd/unit-problems.js";

const UPTIME_MS = 3_600_000;
const RUNNING = { LoadState: "loaded", ActiveState: "active", Restart: "always", Result: "success" };
const JUST_STARTED = { ExecMainStartTimestampMonotonic: String((UPTIME_MS - 2_000) * 1_000) };
const CRASHED = { ...RUNNING, ...JUST_STARTED, ActiveState: "activating", SubState: "auto-restart" };

test.each<[what: string, units: object, problems: string[]]>([
  ["all is well", {}, []],
  ["the timer is stopped", { timer: { ActiveState: "inactive" } }, ["grate-check.timer is not running"]],
  ["the check fails", { check: { ActiveState: "failed" } }, ["the last run of grate-check failed"]],
  ["the viewer is stopped", { viewer: { ...RUNNING, ActiveState: "inactive", NRestarts: "9" } }, []],
  ["the viewer is not installed", { viewer: { LoadState: "not-found", ActiveState: "inactive" } }, []],
  ["the viewer has crashed", { viewer: CRASHED }, ["grate-viewer is down"]],
  ["the viewer is between crashes", { viewer: { ...RUNNING, ...JUST_STARTED, NRestarts: "9" } }, ["keeps restarting"]],
  ["the viewer has long recovered", { viewer: { ...RUNNING, NRestarts: "9" } }, []],
])("finds the problems when %s", (_what, units, problems) => {
  const found = findUnitProblems({ timer: RUNNING, check: {}, viewer: RUNNING, ...units }, UPTIME_MS);
  expect(found.map(({ what }) => what)).toEqual(problems.map((text) => expect.stringContaining(text)));
});
