/** Builds samples for the collector itself, its sources, and clusters that have no per-host data. */
import type { ProblemCauses } from "../../../collector/health.js";
import type { OwnSample } from "../../../collector/ingest/own-series.js";
import type { PartHealth } from "../../../core/base/optional-parts.js";
import { HostNames, type HostNamesConfig, PLAIN_HOST_NAMES } from "../../../core/config/host-names.js";
import type { HostList } from "../../../core/config/named-hosts.js";
import { SERIES_DISCARDED } from "../../../core/model/hosts/cluster-index.js";
import type { ClusterView } from "../../../core/model/hosts/columns.js";
import { COLLECTOR_PROBLEMS, type CollectorProblem, toReasonMetric } from "../../../core/model/hosts/own-metrics.js";
import type { SourceHealth } from "../../../core/model/hosts/source.js";
import { getSummaryAt, type ReportedSummary } from "../../../core/model/hosts/summary.js";
import type { SourceConfig } from "../../../sensors/config.js";
import { listTargets } from "../../../sensors/openmetrics/targets.js";
import { listLaggingStores, type StoreHealth } from "../../../storage/health.js";
import { listExpectedHosts } from "../../config/host-lists.js";

export interface CollectorState {
  readonly causes: ProblemCauses;
  readonly framesLost: number;
  readonly stores: readonly StoreHealth[];
  readonly journal: { readonly ok: boolean; readonly message: string };
  /** One message for each state file that was moved aside. */
  readonly unreadableFiles: readonly string[];
  /** The message about a failed upgrade, if there is one. */
  readonly upgradeFailure: readonly string[];
}

/**
 * Returns the collector's own health samples, each with the cause that `grate status` shows. A value of 0 means
 * healthy. The triggers for these metrics are in triggers/definition/built-in.ts.
 */
export function createCollectorSamples(collector: string, state: CollectorState): OwnSample[] {
  const { causes, framesLost, stores, journal, unreadableFiles, upgradeFailure } = state;
  const gmetad = stores.filter(({ store }) => store === "rrd");
  const lagging = listLaggingStores(stores);
  const countDamaged = ({ counters }: StoreHealth) => counters["damagedFiles"] ?? 0;
  const damaged = stores.filter((store) => countDamaged(store) > 0);
  const describe = ({ store, message }: StoreHealth) => `storage ${store}: ${message || "it is falling behind"}`;
  const problems: Record<CollectorProblem, [value: number, causes: readonly string[]]> = {
    frame_log_failing: [Number(causes.log.length > 0), causes.log],
    archive_failing: [causes.archive.length + lagging.length, [...causes.archive, ...lagging.map(describe)]],
    frames_lost: [framesLost, [...causes.loss, ...causes.archive]],
    alert_journal_failing: [Number(!journal.ok), [journal.message]],
    gmetad_silent: [gmetad[0]?.counters["gmetadSilent"] ?? 0, gmetad.map(describe)],
    history_damaged: [
      damaged.reduce((sum, store) => sum + countDamaged(store), unreadableFiles.length),
      [...damaged.map(describe), ...unreadableFiles],
    ],
    upgrade_failed: [upgradeFailure.length, upgradeFailure],
  };
  // Just after startup, it is not yet known whether gmetad is still writing, so the previous state is assumed.
  const isUnknown = gmetad.some(({ counters }) => counters["gmetadSilent"] === undefined);
  return COLLECTOR_PROBLEMS.flatMap((metric) => {
    const [value, messages] = problems[metric];
    const common = { labels: { collector }, isAssumed: isUnknown && metric === "gmetad_silent" };
    return [
      { ...common, metric, value },
      { ...common, metric: toReasonMetric(metric), value: value > 0 ? messages.join("; ") : "" },
    ];
  });
}

/** Returns `collector_part_up` and `collector_part_error` samples for each optional part. */
export function createPartSamples(parts: readonly PartHealth[]): OwnSample[] {
  return parts.flatMap(({ name, problem }) => [
    { labels: { part: name }, metric: "collector_part_up", value: Number(problem === "") },
    { labels: { part: name }, metric: "collector_part_error", value: problem },
  ]);
}

/** Returns `source_up` and `source_error` samples for each source. */
export function createSourceSamples(sources: readonly SourceHealth[]): OwnSample[] {
  return sources.flatMap(({ name, state, message }) => {
    const isUp = state !== "failing";
    // A source that is starting, or was replaced by a reload, has not been polled yet.
    const common = { labels: { source: name }, isAssumed: state === "starting" || state === "stopped" };
    return [
      { ...common, metric: "source_up", value: Number(isUp) },
      { ...common, metric: "source_error", value: isUp ? "" : message || "the source is failing" },
    ];
  });
}

/**
 * Returns one sample per cluster with the number of discarded series. Clusters with no discarded series are omitted.
 */
export function createDiscardSamples(views: readonly ClusterView[]): OwnSample[] {
  return views
    .filter(({ index }) => index.discarded > 0)
    .map(({ index }) => ({ labels: { cluster: index.name }, metric: SERIES_DISCARDED, value: index.discarded }));
}

/** Lists the names of the hosts that are part of the current state. */
export function listCurrentHosts({ index, reportedMs, rowCount }: ClusterView): string[] {
  const hosts: string[] = [];
  for (let row = 0; row < rowCount; row++) {
    const host = (reportedMs[row] ?? 0) > 0 ? index.host(row) : undefined;
    if (host !== undefined) hosts.push(host.name);
  }
  return hosts;
}

/**
 * Returns an `up` sample with value 0 for each expected host that is missing from its source. If the source reports
 * several clusters, the sample is labelled with the source, because the host's cluster is unknown. Sources that have
 * not responded yet are skipped.
 * @param names rules for matching exporter host names to cluster host names
 */
export function createMissingHostSamples(
  sources: readonly SourceConfig[],
  listClusters: (source: string) => readonly string[],
  views: readonly ClusterView[],
  names: HostNamesConfig = PLAIN_HOST_NAMES,
): OwnSample[] {
  const findMissing = (source: SourceConfig, list: HostList): OwnSample[] => {
    const { clusters = views.map(({ index }) => index.name) } = list;
    const clusterViews = views.filter(({ index }) => clusters.includes(index.name));
    // A scheduler does not report hosts itself, so nothing is missing until another source has responded.
    const hasResponded = source.type === "scheduler" ? clusterViews.length > 0 : listClusters(source.name).length > 0;
    if (!hasResponded) return [];
    const reportedHosts = new Set(clusterViews.flatMap(listCurrentHosts));
    const [cluster] = clusters;
    const scope = clusters.length === 1 && cluster !== undefined ? { cluster } : { source: source.name };
    const missing = list.names.filter((host) => !reportedHosts.has(host));
    const matcher = missing.length > 0 && !list.isExpected ? new HostNames(reportedHosts, names) : undefined;
    return missing
      .filter((host) => !reportedHosts.has(matcher?.find(host) ?? host))
      .map((host) => ({ labels: { ...scope, host }, metric: "up", value: 0 }));
  };
  return sources.flatMap((source) =>
    [...listExpectedHosts(source, listClusters), ...listExporterHosts(source, sources, listClusters)].flatMap((list) =>
      findMissing(source, list),
    ),
  );
}

/**
 * Lists the hosts whose exporters must respond. If another source lists the hosts of the cluster, an exporter that does
 * not respond is not a missing host, because the host may be listed under another name.
 */
function listExporterHosts(
  source: SourceConfig,
  sources: readonly SourceConfig[],
  listClusters: (source: string) => readonly string[],
): HostList[] {
  if (source.type !== "openmetrics" || !source["up-while-answering"]) return [];
  const clusters = listClusters(source.name);
  const hasOtherSource = sources.some(
    ({ name, type }) => type !== "openmetrics" && listClusters(name).includes(clusters[0] ?? ""),
  );
  return hasOtherSource ? [] : [{ names: listTargets(source).map(({ host }) => host), clusters }];
}

/**
 * Returns an `up` sample for each summary-only cluster or grid. A cluster or grid is up if at least one of its hosts is
 * up.
 */
export function createSummarySamples(summaries: readonly ReportedSummary[], nowMs: number): OwnSample[] {
  return summaries.flatMap((reported) => {
    const { hostsUp, hostsDown } = getSummaryAt(reported, nowMs);
    // The state of a cluster with no hosts is unknown.
    if (hostsUp + hostsDown === 0) return [];
    return [{ labels: { cluster: reported.name }, metric: "up", value: Number(hostsUp > 0) }];
  });
}
