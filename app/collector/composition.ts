/** Creates the parts of a collector, connects them, and determines the order in which they start. */
import type { Component } from "../../core/base/component.js";
import { ScheduledBackup } from "../state/scheduled-backup.js";
import { createAlerting } from "./alerting.js";
import type { CollectorContext } from "./context.js";
import { createHealth, type Health } from "./health/health.js";
import { createJobs } from "./jobs.js";
import { createPeople } from "./people.js";
import { createPicker } from "./pick.js";
import { createQueryProcess } from "./queries.js";
import { createSamples, type Samples } from "./samples.js";
import { createServers } from "./servers.js";
import { createSources, type Sources } from "./sources/sources.js";
import type { TriggerHost } from "./trigger-host.js";

/** A collector that has been put together but not started. */
export interface Composition {
  /** In the order in which they start; they stop in reverse order. */
  readonly components: readonly Component[];
  readonly samples: Samples;
  readonly sources: Sources;
  /** Can be stopped and started again, any number of times, while the other components run. */
  readonly alerting: TriggerHost;
  readonly backup: ScheduledBackup;
  readonly health: Health;
}

/** Creates all parts of a collector. Each part receives only parts that were created before it. */
export function composeCollector(context: CollectorContext): Composition {
  const { config, file, stateDir, clock, logger } = context;
  const samples = createSamples(context);
  const jobs = createJobs(context, samples);
  const sources = createSources(context, samples, jobs);
  const alerting = createAlerting(context, { samples, jobs, sources });
  const queryProcess = createQueryProcess(context, { samples, jobs, alerting });
  const { site: pickSite, pools } = createPicker(context, { samples, jobs, sources, alerting });
  const { timezone } = config.notifications;
  const backup = new ScheduledBackup({ config: config.backup, timezone, file, stateDir, clock, logger });
  const health = createHealth(context, { samples, jobs, sources, alerting, queryProcess, pools, backup });
  const people = createPeople(context, jobs, sources);
  const { self, ownSeries } = health;
  const servers = createServers(context, { samples, jobs, sources, alerting, queryProcess, pickSite, people, self });

  // Earlier parts reach later ones only through subscriptions.
  const { collector, recorder } = samples;
  collector.setAlertSource(() => alerting.current.alerts());
  collector.onFrame((view) => {
    // Triggers also read the collector's own series, so these are updated first.
    ownSeries.updateIfDue();
    alerting.current.engine.frame(view.index.name);
  });
  collector.onExpired((cluster, host) => alerting.current.engine.hostExpired(cluster, host));
  sources.running.onStateChange(() => ownSeries.updateSoon());

  // Storage starts before the servers, and the servers before the sources, so that no client sees an unfinished replay.
  const components = [
    samples.stores,
    collector,
    ownSeries,
    alerting,
    // Obsolete clusters are removed before clients can see them, but after alerting has started, which ends their alerts.
    sources.claims,
    jobs.history,
    queryProcess,
    servers.ports,
    sources.running,
    health.names,
    pools,
    health.watchdog,
    backup,
    ...(recorder === undefined ? [] : [recorder]),
    servers.addressFile,
  ];
  return { components, samples, sources, alerting, backup, health };
}
