/** The part of the collector that runs client queries in a separate process. */
import { resolve } from "node:path";
import { systemClock } from "../../core/base/clock.js";
import type { LogLevel } from "../../core/base/log-levels.js";
import { QueryProcess } from "../query-process/parent.js";
import type { CollectorContext } from "./context.js";
import type { Jobs } from "./jobs.js";
import type { Samples } from "./samples.js";
import type { TriggerHost } from "./trigger-host.js";

/** The components whose data is copied to the query process. */
export interface QueryProcessDependencies {
  readonly samples: Samples;
  readonly jobs: Jobs;
  readonly alerting: TriggerHost;
}

/** Creates the component that starts the query process on demand and streams data to it. */
export function createQueryProcess(context: CollectorContext, dependencies: QueryProcessDependencies): QueryProcess {
  const { config, live, stateDir, logger } = context;
  const { samples, jobs, alerting } = dependencies;
  const { collector } = samples;
  return new QueryProcess({
    settings: () => ({
      config: { labels: config.labels, limits: config.limits, "window-memory": config["window-memory"] },
      instance: collector.instance,
      lastReplayed: collector.lastReplayed,
      stateDir: resolve(stateDir),
      storage: config.storage,
      logLevel: logger.level as LogLevel,
    }),
    feed: (sink) => collector.createFeed(sink),
    context: () => ({
      alerts: alerting.current.engine.alerts(),
      places: jobs.scheduler.places,
      infra: live.config.infra ?? [],
      zone: live.config.notifications.timezone,
    }),
    locationsVersion: () => samples.labels.version,
    clock: systemClock,
    logger,
  });
}
