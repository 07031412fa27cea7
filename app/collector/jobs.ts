/** The part of the collector that tracks what schedulers report: nodes, running jobs and past jobs. */
import { join } from "node:path";
import { JobHistory } from "../../collector/jobs/job-history.js";
import { JobVisibility } from "../../collector/jobs/job-visibility.js";
import { SchedulerState } from "../../collector/jobs/scheduler-state.js";
import { systemClock } from "../../core/base/clock.js";
import type { Component } from "../../core/base/component.js";
import { SqliteJobStore } from "../../storage/jobs/sqlite-job-store.js";
import { IdleExplainer } from "../../triggers/jobs/idle-explainer.js";
import type { CollectorContext } from "./context.js";
import type { Samples } from "./samples.js";

/** The job tracking components. Only `history` and `database` need to be started. */
export interface Jobs {
  readonly scheduler: SchedulerState;
  readonly history: JobHistory;
  /** Fails to start while the stored jobs cannot be read. */
  readonly database: Pick<Component, "start">;
  readonly visibility: JobVisibility;
  readonly explainer: IdleExplainer;
}

/** Creates the job tracking components and adds scheduler labels to the hosts in `samples`. */
export function createJobs(context: CollectorContext, samples: Samples): Jobs {
  const { config, stateDir, stateFile, clock, logger } = context;
  const { collector, labels, queries } = samples;
  const sourceNames = config.sources.map(({ name }) => name);
  const scheduler = new SchedulerState({
    hosts: samples.listHosts,
    names: config["host-names"],
    namedHosts: samples.namedHosts.get,
    store: stateFile.part("scheduler-hosts"),
    onLabelsChanged: () => labels.invalidate(),
    clock,
  });
  scheduler.setSources(sourceNames);
  labels.setDynamicLabels(scheduler);
  samples.namedHosts.setSchedulers(scheduler);
  const store = new SqliteJobStore({ file: join(stateDir, "jobs.sqlite"), clock, log: logger });
  const history = new JobHistory({
    store,
    keepMs: config.jobs.keep,
    views: () => collector.views(),
    sources: sourceNames,
    clock,
    logger,
  });
  scheduler.onReport((view, jobs) => history.report(view, jobs));
  return {
    scheduler,
    history,
    database: { start: async () => void store.running() },
    visibility: new JobVisibility(scheduler, history),
    explainer: new IdleExplainer({ queries, allocation: scheduler, clock: systemClock }),
  };
}
