/** A collector: all tiers except the viewer. */
import { startAll, stopAll } from "../../core/base/component.js";
import type { Reporting } from "../../triggers/engine/reporting.js";
import type { Service } from "../process/service.js";
import { type CollectorParts, Composition } from "./composition.js";
import { reloader } from "./reload.js";

export interface RunningCollector extends Service {
  readonly reporting: () => Reporting;
  /** Stores history now instead of at the next due time. */
  requestSpill(): void;
}

/** Resolves when the collector is ready. */
export async function startCollector(parts: CollectorParts): Promise<RunningCollector> {
  const { config, loaded, stateDir, logger } = parts;
  const composition = new Composition(parts);
  const { collector, triggers, names, components } = composition;
  await startAll(components);
  if (loaded !== undefined) names.watch(loaded, true);
  logger.info({ stateDir, sources: config.sources.length, triggers: config.triggers.length }, "collector started");
  return {
    reporting: () => triggers.current.reporting,
    requestSpill: () => collector.requestSpill(),
    stop: () => stopAll(components),
    reload: reloader(composition),
  };
}
