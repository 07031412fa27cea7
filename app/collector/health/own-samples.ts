/** Samples about the collector itself, its sources, and clusters without data about their hosts. */
import type { OwnSample } from "../../../collector/ingest/own-series.js";
import { HostNames, type HostNamesConfig, PLAIN_HOST_NAMES } from "../../../core/config/host-names.js";
import { SERIES_DISCARDED } from "../../../core/model/hosts/cluster-index.js";
import type { ClusterView } from "../../../core/model/hosts/columns.js";
import type { SourceHealth } from "../../../core/model/hosts/source.js";
import { type ReportedSummary, summaryAt } from "../../../core/model/hosts/summary.js";
import type { SourceConfig } from "../../../sensors/config.js";
import { targetsOf } from "../../../sensors/openmetrics/targets.js";
import { type StoreHealth, storesBehind } from "../../../storage/health.js";

export interface CollectorState {
  readonly logFailing: boolean;
  readonly archiveFailing: boolean;
  readonly framesLost: number;
  readonly stores: readonly StoreHealth[];
  readonly isJournalOk: boolean;
  /** Number of state files that were moved aside. */
  readonly unreadableFiles?: number;
  readonly hasUpgradeFailed?: boolean;
}

/** 0 means that there is no problem. The triggers for these metrics are in triggers/definition/built-in.ts. */
export function collectorSamples(collector: string, state: CollectorState): OwnSample[] {
  const { logFailing, archiveFailing, framesLost, stores, isJournalOk, unreadableFiles = 0 } = state;
  const gmetad = stores.find(({ store }) => store === "rrd");
  const values = {
    frame_log_failing: Number(logFailing),
    archive_failing: Number(archiveFailing) + storesBehind(stores),
    frames_lost: framesLost,
    alert_journal_failing: Number(!isJournalOk),
    gmetad_silent: gmetad?.counters["gmetadSilent"] ?? 0,
    history_damaged: stores.reduce((sum, { counters }) => sum + (counters["damagedFiles"] ?? 0), unreadableFiles),
    upgrade_failed: Number(state.hasUpgradeFailed === true),
  };
  // After a start, it is unknown at first whether gmetad still writes; until then, the previous state holds.
  const isUnknown = gmetad !== undefined && gmetad.counters["gmetadSilent"] === undefined;
  return Object.entries(values).map(([name, value]) => {
    const metric = name as keyof typeof values;
    return { labels: { collector }, metric, value, isAssumed: isUnknown && metric === "gmetad_silent" };
  });
}

export function sourceSamples(sources: readonly SourceHealth[]): OwnSample[] {
  return sources.flatMap(({ name, state, message }) => {
    const isUp = state !== "failing";
    // A source that is starting, or was replaced by a reload, has not been queried yet.
    const common = { labels: { source: name }, isAssumed: state === "starting" || state === "stopped" };
    return [
      { ...common, metric: "source_up", value: Number(isUp) },
      { ...common, metric: "source_error", value: isUp ? "" : message || "it is failing" },
    ];
  });
}

export function discardedSamples(views: readonly ClusterView[]): OwnSample[] {
  return views
    .filter(({ index }) => index.discarded > 0)
    .map(({ index }) => ({ labels: { cluster: index.name }, metric: SERIES_DISCARDED, value: index.discarded }));
}

/** Names of the hosts that are part of the current state. */
export function currentHosts({ index, reportedMs, rowCount }: ClusterView): string[] {
  const hosts: string[] = [];
  for (let row = 0; row < rowCount; row++) {
    const host = (reportedMs[row] ?? 0) > 0 ? index.host(row) : undefined;
    if (host !== undefined) hosts.push(host.name);
  }
  return hosts;
}

/**
 * Hosts that a source should list but does not are down. If the source has several clusters, the host's cluster is unknown.
 * Sources that have not answered yet are skipped.
 * @param names how host names of exporters are matched with those of the cluster
 */
export function missingSamples(
  sources: readonly SourceConfig[],
  clustersOf: (source: string) => readonly string[],
  views: readonly ClusterView[],
  names: HostNamesConfig = PLAIN_HOST_NAMES,
): OwnSample[] {
  return sources.flatMap((source) => {
    const clusters = clustersOf(source.name);
    const others = sources.filter(
      ({ name, type }) => type !== "openmetrics" && clustersOf(name).includes(clusters[0] ?? ""),
    );
    const expected = expectedOf(source, others.length > 0);
    if (expected.length === 0) return [];
    if (clusters.length === 0) return [];
    const listed = new Set<string>();
    for (const view of views) {
      if (clusters.includes(view.index.name)) for (const host of currentHosts(view)) listed.add(host);
    }
    const [cluster] = clusters;
    const place = clusters.length === 1 && cluster !== undefined ? { cluster } : { source: source.name };
    const missing = expected.filter((host) => !listed.has(host));
    const found = missing.length > 0 && source.type === "openmetrics" ? new HostNames(listed, names) : undefined;
    return missing
      .filter((host) => !listed.has(found?.find(host) ?? host))
      .map((host) => ({ labels: { ...place, host }, metric: "up", value: 0 }));
  });
}

/**
 * @param isKnown another source lists the hosts of this cluster. An exporter that does not answer is then not a missing host:
 * the host may be listed under another name.
 */
function expectedOf(source: SourceConfig, isKnown: boolean): readonly string[] {
  if (source.type === "openmetrics") {
    return source["up-while-answering"] && !isKnown ? targetsOf(source).map(({ host }) => host) : [];
  }
  return "expected" in source ? (source.expected ?? []) : [];
}

/** A cluster or grid of which only a summary is known is up while at least one of its hosts is. */
export function summarySamples(summaries: readonly ReportedSummary[], nowMs: number): OwnSample[] {
  return summaries.flatMap((reported) => {
    const { hostsUp, hostsDown } = summaryAt(reported, nowMs);
    // Without hosts, its state is unknown.
    if (hostsUp + hostsDown === 0) return [];
    return [{ labels: { cluster: reported.name }, metric: "up", value: Number(hostsUp > 0) }];
  });
}
