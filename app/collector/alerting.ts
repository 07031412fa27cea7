/** The part of the collector that evaluates triggers, notifies people and runs commands. */
import { schedulerEnvironment } from "../../sensors/scheduler/reader.js";
import { Alerting } from "../../triggers/alerting.js";
import { type TriggersConfig, triggersInForce } from "../../triggers/config.js";
import { shiftsReader } from "../../triggers/duty/read-aside.js";
import { recordLogJournal } from "../../triggers/state/journal.js";
import type { CollectorContext } from "./context.js";
import { eventKeeper } from "./event-history.js";
import type { Jobs } from "./jobs.js";
import type { Samples } from "./samples.js";
import type { Sources } from "./sources/sources.js";
import { TriggerHost } from "./trigger-host.js";

/** The parts that alerting reads from. */
export interface AlertingDependencies {
  readonly samples: Samples;
  readonly jobs: Jobs;
  readonly sources: Sources;
}

/** Creates alerting, which can be stopped and started again while all other parts keep running. */
export function createAlerting(context: CollectorContext, dependencies: AlertingDependencies): TriggerHost {
  const { live, storage, stateFile, receivers, clock, logger } = context;
  const { samples, jobs, sources } = dependencies;
  const { collector, labels } = samples;
  const { scheduler, explainer } = jobs;
  const openJournal = recordLogJournal(context.openLogFiles("triggers"));
  const create = (config: TriggersConfig) =>
    new Alerting({
      config: { ...config, triggers: triggersInForce(config) },
      clock,
      logger,
      labels,
      idle: { allocation: scheduler, explainer, mailed: stateFile.part("mailed-job-owners") },
      openJournal,
      eventSink: eventKeeper(storage.events),
      views: () => collector.allViews(),
      history: collector.series,
      otherAbsenceReason: (cluster, host) => scheduler.absenceReason(cluster, host),
      drainReasons: () => scheduler.drainReasons(),
      dutyShifts: stateFile.part("duty-shifts"),
      readShifts: shiftsReader(),
      environment: () => schedulerEnvironment(sources.listSchedulers(), process.env),
      ...(receivers && { receivers }),
    });
  return new TriggerHost({ config: live.config, create, logger });
}
