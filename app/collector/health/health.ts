/** The part of the collector that watches all others, and reports on them in series, on its ports and to a watchdog. */
import { hostname } from "node:os";
import { OwnSeries } from "../../../collector/ingest/own-series.js";
import type { Pools } from "../../../collector/pick/pools.js";
import type { SelfPort } from "../../../collector/serve/ports.js";
import type { Matcher } from "../../../core/promql/ast.js";
import { METRIC_NAME } from "../../../core/promql/labels.js";
import { NameWatch } from "../../config/name-watch.js";
import { ReloadReport } from "../../config/reload-report.js";
import { readVersion } from "../../process/version.js";
import { Watchdog } from "../../process/watchdog.js";
import type { QueryProcess } from "../../query-process/parent.js";
import type { ScheduledBackup } from "../../state/scheduled-backup.js";
import { watchSetAside } from "../../state/unreadable-state.js";
import { upgradeFailure } from "../../state/upgrade-failure.js";
import type { CollectorContext } from "../context.js";
import type { Jobs } from "../jobs.js";
import type { Samples } from "../samples.js";
import type { Sources } from "../sources/sources.js";
import type { TriggerHost } from "../trigger-host.js";
import { collectorSamples, discardedSamples, missingSamples, sourceSamples, summarySamples } from "./own-samples.js";
import { selfPort } from "./self-port.js";

/** The parts that are watched. */
export interface HealthDependencies {
  readonly samples: Samples;
  readonly jobs: Jobs;
  readonly sources: Sources;
  readonly alerting: TriggerHost;
  readonly queryProcess: QueryProcess;
  readonly pools: Pools;
  readonly backup: ScheduledBackup;
}

/** The components that report on the collector. */
export interface Health {
  readonly ownSeries: OwnSeries;
  readonly names: NameWatch;
  readonly watchdog: Watchdog;
  readonly reloadReport: ReloadReport;
  /** What the servers show in `grate status`, /readyz and /metrics. */
  readonly self: SelfPort;
}

/** Every known host has this series. */
const UP: Matcher = { label: METRIC_NAME, operator: "=", value: "up" };

/** Creates the components that report on the collector. */
export function createHealth(context: CollectorContext, dependencies: HealthDependencies): Health {
  const { config, live, files, stateDir, storage, clock, logger } = context;
  const { samples, sources, alerting, queryProcess, pools, backup } = dependencies;
  const { collector, recorder } = samples;
  const listSetAside = watchSetAside(stateDir, config.storage.sqlite.file);
  const reloadReport = new ReloadReport(files);
  const names = new NameWatch({
    hosts: () => [...collector.series.names([UP])].flatMap((one) => (one === undefined ? [] : [one.labels.toObject()])),
    sources: sources.health,
    clock,
    logger,
  });
  const watchdog = new Watchdog({
    url: () => live.config.watchdog,
    sources: () => sources.running.health(),
    triggers: () => alerting.current.health(),
    clock,
    logger,
  });
  const self = selfPort({
    version: readVersion(),
    sources: sources.health,
    collector: () => collector.health(),
    triggers: () => alerting.current.health(),
    storage: () => [...storage.health(), ...(recorder === undefined ? [] : [recorder.health()])],
    triggersFault: () => alerting.fault,
    queries: () => queryProcess.messages,
    reload: {
      messages: () => [
        ...reloadReport.messages(),
        ...names.messages(),
        ...backup.messages(),
        ...listSetAside(),
        ...upgradeFailure(),
        ...pools.messages(),
      ],
      families: () => reloadReport.families(),
    },
    nowMs: () => clock.nowMs(),
  });
  return { ownSeries: createOwnSeries(context, dependencies, listSetAside), names, watchdog, reloadReport, self };
}

/** @param listSetAside returns one line for each unreadable state file that was moved aside */
function createOwnSeries(
  { config, storage, clock }: CollectorContext,
  { samples, jobs, sources, alerting, pools }: HealthDependencies,
  listSetAside: () => readonly string[],
): OwnSeries {
  const { collector } = samples;
  const listClusters = (source: string) => collector.clustersOf(source);
  const collectSamples = () => [
    ...collectorSamples(hostname(), {
      ...collector.problems,
      stores: storage.health(),
      isJournalOk: alerting.current.store.health().ok,
      unreadableFiles: listSetAside().length,
      hasUpgradeFailed: upgradeFailure().length > 0,
    }),
    ...sourceSamples(sources.running.health()),
    ...discardedSamples(collector.views()),
    ...missingSamples(sources.running.configs, listClusters, collector.views(), config["host-names"]),
    ...summarySamples(collector.reportedSummaries(), clock.nowMs()),
    // The last results of recording rules must not be written as new values while nothing evaluates them.
    ...(alerting.isStopped ? [] : alerting.current.recorded()),
    ...jobs.scheduler.samples(),
    ...pools.samples(),
  ];
  return new OwnSeries({
    sink: collector,
    views: () => collector.allViews(),
    answerOf: (view) => collector.answerOf(view),
    isBeingAsked: (view, row) => collector.isBeingAsked(view, row),
    others: collectSamples,
    end: (names) => collector.endOwn(names),
    onTimer: () => alerting.current.engine.evaluateSoon(),
    clock,
  });
}
