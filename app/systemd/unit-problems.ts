/** Finds problems with the units that run beside the collector's, for `grate doctor`. */
import { existsSync } from "node:fs";
import type { Clock } from "../../core/base/clock.js";
import { getErrorMessage } from "../../core/base/errors.js";
import { MINUTE_MS } from "../../core/model/util/duration.js";
import { createCommandRunner } from "./check-services.js";
import { parseProperties, toUnitStatus, type UnitProperties } from "./unit-status.js";

/** Unless both directories exist, the collector is not running under systemd. */
const RUNTIME_DIRECTORIES = ["/run/systemd/system", "/run/grate-collector"];

/** How long a service that systemd has restarted repeatedly must run before it counts as stable. */
const STABLE_MS = 5 * MINUTE_MS;
const RESTARTS_MIN = 3;

export interface UnitProblem {
  readonly what: string;
  readonly advice: string;
}

type Units = Readonly<Record<"timer" | "check" | "viewer", UnitProperties>>;

/**
 * Queries systemd for problems. The list is empty if the collector is not running as a systemd service.
 * @param uptimeMs the time on systemd's monotonic clock
 */
export async function readUnitProblems(clock: Clock, uptimeMs: number): Promise<UnitProblem[]> {
  if (!RUNTIME_DIRECTORIES.every((path) => existsSync(path))) return [];
  const show = async (unit: string) => parseProperties(await createCommandRunner(clock)(["systemctl", "show", unit]));
  try {
    // A collector that root has started by hand also creates the runtime directory.
    if (toUnitStatus(await show("grate-collector"), uptimeMs).state !== "ready") return [];
    const timer = await show("grate-check.timer");
    return findUnitProblems({ timer, check: await show("grate-check"), viewer: await show("grate-viewer") }, uptimeMs);
  } catch (error) {
    return [{ what: `the state of Grate's systemd units is unknown: ${getErrorMessage(error)}`, advice: "" }];
  }
}

/** Lists the problems that the units' properties show. A viewer that was stopped on purpose is not a problem. */
export function findUnitProblems({ timer, check, viewer }: Units, uptimeMs: number): UnitProblem[] {
  const problems: UnitProblem[] = [];
  if (timer["ActiveState"] !== "active") {
    problems.push({
      what: "grate-check.timer is not running, so it would not report a dead collector",
      advice: "To start it, run: systemctl enable --now grate-check.timer",
    });
  } else if (check["ActiveState"] === "failed") {
    problems.push({
      what: "the last run of grate-check failed, so it may not report a dead collector",
      advice: "To see why, run: journalctl -u grate-check",
    });
  }
  const { state, restarts, startingMs, cause } = toUnitStatus(viewer, uptimeMs);
  const isLooping = state !== "stopped" && restarts >= RESTARTS_MIN && startingMs < STABLE_MS;
  if (isLooping || state === "failing") {
    problems.push({
      what: `grate-viewer ${isLooping ? "keeps restarting" : "is down"}`,
      advice: `${cause} To see why, run: journalctl -u grate-viewer`.trim(),
    });
  }
  return problems;
}
