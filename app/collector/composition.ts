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

/** A collector that has been assembled but not started. */
export interface Composition {
  /** The components in start order. They stop in reverse order. */
  readonly components: readonly Component[];
  readonly samples: Samples;
  readonly sources: Sources;
  /** The alerting component. It can be stopped and restarted while the other components keep running. */
  readonly alerting: TriggerHost;
  readonly backup: ScheduledBackup;
  readonly health: Health;
}

/** Creates all parts of a collector. Each part can depend only on parts that were created before it. */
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
  const { self, ownSeries, reloadReport } = health;
  const servers = createServers(context, {
    samples,
    jobs,
    sources,
    alerting,
    queryProcess,
    pickSite,
    people,
    self,
    reloadReport,
  });

  // Subscriptions are the only way for a part to communicate with parts created later.
  const { collector, recorder } = samples;
  collector.setAlertSource(() => alerting.current.alerts());
  collector.onFrame((view) => {
    // Update the collector's own series first, because triggers read them too.
    ownSeries.updateIfDue();
    alerting.current.engine.onFrame(view.index.name);
  });
  collector.onExpired((cluster, host) => alerting.current.engine.onHostExpired(cluster, host));
  sources.running.onStateChange(() => ownSeries.updateSoon());

  // The collector exits if one of these cannot start, because it could not raise any alert. Obsolete clusters are
  // removed before clients can see them, but after alerting has started, so that their alerts get resolved.
  const essential = [samples.stores, collector, ownSeries, alerting, sources.claims];
  // Every other part belongs here, where a failure is reported and retried. The servers start after storage and before
  // the sources, so that clients never see a partially replayed log.
  const others = {
    jobs: jobs.history,
    "jobs.sqlite": jobs.database,
    queries: queryProcess,
    serve: servers.ports,
    sources: sources.running,
    "name-check": health.names,
    "host-addresses": samples.addresses,
    pools,
    watchdog: health.watchdog,
    "backup-schedule": backup,
    ...(recorder !== undefined && { recorder }),
    "address-file": servers.addressFile,
  };
  const components = [...essential, ...Object.entries(others).map(([name, part]) => context.optional.add(name, part))];
  return { components, samples, sources, alerting, backup, health };
}
