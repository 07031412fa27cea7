/** Reads the configured duty rosters the same way the collector does. */
import { systemClock } from "../../core/base/clock.js";
import type { ConfigProblem } from "../../core/base/errors.js";
import { silentLogger } from "../../core/base/log.js";
import { readTextFile } from "../../core/base/read-text-file.js";
import { listEnabledTriggers } from "../../triggers/config.js";
import { DutyRosters } from "../../triggers/duty/duty-rosters.js";
import type { Configuration } from "./configuration.js";
import type { LocatedConfiguration } from "./unmatched-names.js";

/**
 * Reads the rosters once and returns them, including any that failed to load. The result is not refreshed afterwards.
 */
export async function readRosters(config: Pick<Configuration, "receivers" | "notifications">): Promise<DutyRosters> {
  const store = { load: () => "", save: () => {} };
  const rosters = new DutyRosters({ config, store, readText: readTextFile, clock: systemClock, logger: silentLogger });
  await rosters.start();
  await rosters.stop();
  return rosters;
}

/** Returns warnings about unused rosters and about roster problems in the coming weeks. */
export async function findDutyWarnings({ config, createProblemAt }: LocatedConfiguration): Promise<ConfigProblem[]> {
  const { rosters } = (await readRosters(config)).getStatus();
  const referenced = new Set([
    "default",
    ...listEnabledTriggers(config).flatMap(({ notify = [] }) => notify),
    ...config.routes.flatMap(({ notify = [], escalate = [] }) =>
      [notify, ...escalate.map((step) => step.notify)].flat(),
    ),
  ]);
  return rosters.flatMap(({ name, faults: problems }) => [
    ...problems.map((problem) => createProblemAt(["receivers", name, "calendar"], problem)),
    ...(referenced.has(name) ? [] : [createProblemAt(["receivers", name], UNUSED_ROSTER_MESSAGE)]),
  ]);
}

const UNUSED_ROSTER_MESSAGE =
  "no route or trigger refers to this roster, so it has no effect; use it in a route, or rename it to default";
