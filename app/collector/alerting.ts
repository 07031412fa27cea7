/** The part of the collector that evaluates triggers, notifies users and runs commands. */
import { createSchedulerEnvironment } from "../../sensors/scheduler/reader.js";
import { Alerting } from "../../triggers/alerting.js";
import { listEnabledTriggers, type TriggersConfig } from "../../triggers/config.js";
import { createThreadedReader } from "../../triggers/duty/threaded-reader.js";
import { createRecordLogJournal } from "../../triggers/state/journal.js";
import type { CollectorContext } from "./context.js";
import { createEventSink } from "./event-history.js";
import type { Jobs } from "./jobs.js";
import type { Samples } from "./samples.js";
import type { Sources } from "./sources/sources.js";
import { TriggerHost } from "./trigger-host.js";

/** The components that alerting reads from. */
export interface AlertingDependencies {
  readonly samples: Samples;
  readonly jobs: Jobs;
  readonly sources: Sources;
}

/** Creates the alerting component, which can be stopped and restarted while the rest of the collector keeps running. */
export function createAlerting(context: CollectorContext, dependencies: AlertingDependencies): TriggerHost {
  const { live, storage, stateFile, receivers, clock, logger } = context;
  const { samples, jobs, sources } = dependencies;
  const { collector, labels } = samples;
  const { scheduler, explainer } = jobs;
  const openJournal = createRecordLogJournal(context.openLogFiles("triggers"));
  const create = (config: TriggersConfig) =>
    new Alerting({
      config: { ...config, triggers: listEnabledTriggers(config) },
      clock,
      logger,
      labels,
      idle: { allocation: scheduler, explainer, mailed: stateFile.part("mailed-job-owners") },
      openJournal,
      eventSink: createEventSink(storage.events),
      views: () => collector.allViews(),
      namedHosts: samples.namedHosts.get,
      history: collector.series,
      scheduler,
      dutyShifts: stateFile.part("duty-shifts"),
      readShifts: createThreadedReader(),
      environment: () => createSchedulerEnvironment(sources.listSchedulers(), process.env),
      ...(receivers && { receivers }),
    });
  return new TriggerHost({ config: live.config, create, logger });
}
