/** Reads the duty rosters of a configuration, as the collector would. */
import { systemClock } from "../../core/base/clock.js";
import type { ConfigFault } from "../../core/base/errors.js";
import { silentLogger } from "../../core/base/log.js";
import { readTextFile } from "../../core/base/read-text-file.js";
import { triggersInForce } from "../../triggers/config.js";
import { DutyRosters } from "../../triggers/duty/duty-rosters.js";
import type { Configuration } from "./configuration.js";
import type { PlacedConfiguration } from "./written-names.js";

/** @returns the rosters, including those that could not be read; they are no longer updated */
export async function readRosters(config: Configuration): Promise<DutyRosters> {
  const store = { load: () => "", save: () => {} };
  const rosters = new DutyRosters({ config, store, readText: readTextFile, clock: systemClock, logger: silentLogger });
  await rosters.start();
  await rosters.stop();
  return rosters;
}

/** Problems of the rosters in the coming weeks. */
export async function dutyWarnings({ config, faultAt }: PlacedConfiguration): Promise<ConfigFault[]> {
  const { rosters } = (await readRosters(config)).answer();
  const named = new Set([
    "default",
    ...triggersInForce(config).flatMap(({ notify = [] }) => notify),
    ...config.routes.flatMap(({ notify = [], escalate = [] }) =>
      [notify, ...escalate.map((step) => step.notify)].flat(),
    ),
  ]);
  return rosters.flatMap(({ name, faults }) => [
    ...faults.map((fault) => faultAt(["receivers", name, "calendar"], fault)),
    ...(named.has(name) ? [] : [faultAt(["receivers", name], UNNAMED)]),
  ]);
}

const UNNAMED = "no route or trigger names this roster, so it has no effect; name it in a route, or call it default";
