/** The collector service, which consists of every tier except the viewer. */
import pLimit from "p-limit";
import { startAll, stopAll } from "../../core/base/component.js";
import type { Reporting } from "../../triggers/engine/reporting.js";
import type { Service } from "../process/service.js";
import { composeCollector } from "./composition.js";
import { type CollectorParts, createContext } from "./context.js";
import { createReloader } from "./reload.js";
import { createTriggerFilesPart } from "./trigger-files.js";

export interface RunningCollector extends Service {
  readonly reporting: () => Reporting;
  /** Writes pending samples to the archive now instead of at the next scheduled spill. */
  requestSpill(): void;
}

/** Starts a collector, and resolves when it is ready. */
export async function startCollector(parts: CollectorParts): Promise<RunningCollector> {
  const { config, loaded, stateDir, logger } = parts;
  const context = createContext(parts);
  const composition = composeCollector(context);
  const { samples, alerting, health } = composition;
  const reloadNow = createReloader(context, composition);
  // Both a signal and a repaired trigger file cause a reload.
  const serialize = pLimit(1);
  const reload = () => serialize(reloadNow);
  const triggerFiles = context.optional.add("trigger-files", createTriggerFilesPart(context, reload));
  const components = [...composition.components, triggerFiles];
  await startAll(components);
  if (loaded !== undefined) health.names.watch(loaded, true);
  logger.info({ stateDir, sources: config.sources.length, triggers: config.triggers.length }, "collector started");
  return {
    reporting: () => alerting.current.reporting,
    requestSpill: () => samples.collector.requestSpill(),
    stop: () => stopAll(components),
    reload,
  };
}
