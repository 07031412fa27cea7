/**
 * The collector's self-monitoring. Its health is reported as time series, on the collector's ports, and to a watchdog.
 */
import { hostname } from "node:os";
import { dirname, resolve } from "node:path";
import { OwnSeries } from "../../../collector/ingest/own-series.js";
import type { Pools } from "../../../collector/pick/pools.js";
import type { SelfPort } from "../../../collector/serve/ports.js";
import type { PartHealth } from "../../../core/base/optional-parts.js";
import type { Matcher } from "../../../core/promql/ast.js";
import { METRIC_NAME } from "../../../core/promql/labels.js";
import { NameWatcher } from "../../config/name-watch.js";
import { ReloadReport } from "../../config/reload-report.js";
import { readVersion } from "../../process/version.js";
import { Watchdog } from "../../process/watchdog.js";
import type { QueryProcess } from "../../query-process/parent.js";
import { checkFreeSpace } from "../../state/free-space.js";
import type { ScheduledBackup } from "../../state/scheduled-backup.js";
import { watchQuarantined } from "../../state/unreadable-state.js";
import { readUpgradeFailure } from "../../state/upgrade-failure.js";
import type { CollectorContext } from "../context.js";
import type { Jobs } from "../jobs.js";
import type { Samples } from "../samples.js";
import type { Sources } from "../sources/sources.js";
import type { TriggerHost } from "../trigger-host.js";
import {
  createCollectorSamples,
  createDiscardSamples,
  createMissingHostSamples,
  createPartSamples,
  createSourceSamples,
  createSummarySamples,
} from "./own-samples.js";
import { createSelfPort } from "./self-port.js";

/** The monitored components. */
export interface HealthDependencies {
  readonly samples: Samples;
  readonly jobs: Jobs;
  readonly sources: Sources;
  readonly alerting: TriggerHost;
  readonly queryProcess: QueryProcess;
  readonly pools: Pools;
  readonly backup: ScheduledBackup;
}

/** The components that report the collector's health. */
export interface Health {
  readonly ownSeries: OwnSeries;
  readonly names: NameWatcher;
  readonly watchdog: Watchdog;
  readonly reloadReport: ReloadReport;
  /** Provides the data that the servers expose through `grate status`, /readyz and /metrics. */
  readonly self: SelfPort;
}

/** Matches the `up` series, which every known host has. */
const UP_MATCHER: Matcher = { label: METRIC_NAME, operator: "=", value: "up" };

/** Creates the components that report the collector's health. */
export function createHealth(context: CollectorContext, dependencies: HealthDependencies): Health {
  const { config, live, files, stateDir, storage, clock, logger } = context;
  const { samples, sources, alerting, queryProcess, pools, backup } = dependencies;
  const { collector, recorder } = samples;
  const listQuarantined = watchQuarantined(stateDir, config.storage.sqlite.file);
  const reloadReport = new ReloadReport(files);
  const names = new NameWatcher({
    hosts: () =>
      [...collector.series.names([UP_MATCHER])].flatMap((series) =>
        series === undefined ? [] : [series.labels.toObject()],
      ),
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
  const directories = [resolve(stateDir), dirname(resolve(stateDir, config.storage.sqlite.file))];
  const listOwnParts = (): PartHealth[] => [
    { name: "watchdog-url", problem: watchdog.messages().join("; ") },
    { name: "disk-space", problem: checkFreeSpace(directories).join("; ") },
    // The collector keeps running, but would probably not survive a restart.
    { name: "configuration", problem: reloadReport.listRejection().join("; ") },
  ];
  const self = createSelfPort({
    version: readVersion(),
    sources: sources.health,
    collector: () => collector.health(),
    triggers: () => alerting.current.health(),
    storage: () => [...storage.health(), ...(recorder === undefined ? [] : [recorder.health()])],
    triggersError: () => alerting.problem,
    queries: () => queryProcess.messages,
    reload: {
      messages: () => [
        ...context.optional.messages(),
        ...reloadReport.messages(),
        ...names.messages(),
        ...backup.messages(),
        ...watchdog.messages(),
        ...checkFreeSpace(directories),
        ...listQuarantined(),
        ...readUpgradeFailure(),
        ...pools.messages(),
      ],
      families: () => reloadReport.families(),
    },
    nowMs: () => clock.nowMs(),
  });
  const ownSeries = createOwnSeries(context, dependencies, listQuarantined, listOwnParts);
  return { ownSeries, names, watchdog, reloadReport, self };
}

/** Lists the optional parts, including those that retry on their own and have no alert of their own. */
function listParts({ optional, storage }: CollectorContext, dependencies: HealthDependencies): PartHealth[] {
  const { samples, alerting, backup } = dependencies;
  return [
    ...optional.health(),
    ...storage.health().map(({ store, message, isUnopened }) => ({
      name: `storage.${store}`,
      problem: isUnopened ? message : "",
    })),
    { name: "backup", problem: backup.messages().join("; ") },
    { name: "storage.xml", problem: samples.recorder?.health().message ?? "" },
    { name: "calendars", problem: alerting.current.duty.listReadErrors().join("; ") },
  ];
}

/**
 * Creates the component that writes the collector's own series.
 * @param listQuarantined returns one line for each unreadable state file that was moved aside
 * @param listOwnParts returns the state of the parts that the self-monitoring checks itself
 */
function createOwnSeries(
  context: CollectorContext,
  dependencies: HealthDependencies,
  listQuarantined: () => readonly string[],
  listOwnParts: () => readonly PartHealth[],
): OwnSeries {
  const { config, storage, clock } = context;
  const { samples, jobs, sources, alerting, pools } = dependencies;
  const { collector } = samples;
  const listClusters = (source: string) => collector.listSourceClusters(source);
  const collectSamples = () => [
    ...createCollectorSamples(hostname(), {
      ...collector.problems,
      stores: storage.health(),
      journal: alerting.current.store.health(),
      unreadableFiles: listQuarantined(),
      upgradeFailure: readUpgradeFailure(),
    }),
    ...createPartSamples([...listParts(context, dependencies), ...listOwnParts()]),
    ...createSourceSamples(sources.running.health()),
    ...createDiscardSamples(collector.views()),
    ...createMissingHostSamples(sources.running.configs, listClusters, collector.views(), config["host-names"]),
    ...createSummarySamples(collector.reportedSummaries(), clock.nowMs()),
    // While alerting is stopped, recording rules are not being evaluated, so their last results must not be written as
    // new values.
    ...(alerting.isStopped ? [] : alerting.current.recordedSamples()),
    ...jobs.scheduler.samples(),
    ...pools.samples(),
  ];
  return new OwnSeries({
    sink: collector,
    views: () => collector.allViews(),
    getReachability: (view) => collector.getReachability(view),
    isBeingProbed: (view, row) => collector.isBeingProbed(view, row),
    others: collectSamples,
    end: (names) => collector.endOwnSeries(names),
    onTimer: () => alerting.current.engine.evaluateSoon(),
    clock,
  });
}
