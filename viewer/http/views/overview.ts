/** Pure functions that build the overview and its live ticks from the current state. */

import { isOpen } from "../../../core/model/alerts/note.js";
import { parseColumnName } from "../../../core/model/hosts/column-name.js";
import { compareText } from "../../../core/model/hosts/host-list.js";
import { getHostState, type HostState, isStale } from "../../../core/model/hosts/liveness.js";
import { getExtraValues, type MetricMeta, type ValueKind } from "../../../core/model/hosts/metric.js";
import type { ChangesDocument, ClusterDelta } from "../../../core/wire/query-port/changes.js";
import {
  type AlertsEvent,
  type ClusterColumns,
  type ClusterTick,
  type MetricChoice,
  type OverviewResponse,
  STATE,
  type TickEvent,
} from "../../api/responses.js";
import type { CurrentState } from "../../client/current-state.js";
import type { Store } from "../../client/store.js";
import { getCellNumber, type StoredCluster, type StoredColumn } from "../../client/stored-cluster.js";
import { listFiringIncidents } from "./firing.js";
import { listSummaries } from "./summaries.js";

/** Metrics to show by default, if a cluster has them. */
const DEFAULT_METRICS = ["load_one", "cpu_user"];

/** Builds the overview of all clusters, including the values of the requested metric or a default metric. */
export function buildOverview(current: CurrentState, requested: string | undefined): OverviewResponse {
  const clusters = [...current.store.clusters.values()];
  const metrics = listMetricChoices(current.store);
  const metric = chooseMetric(metrics, requested);
  return {
    version: current.store.version,
    collector: current.link,
    timeZone: Intl.DateTimeFormat().resolvedOptions().timeZone,
    metric,
    metrics,
    clusters: clusters.map((cluster) => buildClusterColumns(current, cluster, metric)),
    summaries: listSummaries(current, metric),
    counts: current.alerts.counts,
    ...buildAlertsEvent(current),
  };
}

/**
 * Collects the parts of the overview that change with alerts: firing incidents, failing sources and open notes about
 * clusters.
 */
export function buildAlertsEvent(current: CurrentState): AlertsEvent {
  return {
    firing: listFiringIncidents(current),
    faults: listSourceFailures(current),
    notes: current.alerts.notes.filter((note) => isOpen(note) && note.host === "" && note.incident === ""),
  };
}

/**
 * Builds a tick with the changed values of a metric and the states of all hosts.
 * @param changes the last applied changes; undefined if there were none
 */
export function buildTick(
  current: CurrentState,
  changes: ChangesDocument | undefined,
  metric: string | null,
): TickEvent {
  const changed = new Map(changes?.clusters.map((cluster) => [cluster.name, cluster]));
  return {
    version: current.store.version,
    nowMs: Math.round(current.nowMs()),
    clusters: [...current.store.clusters.values()].map((cluster) =>
      buildClusterTick(current, cluster, changed.get(cluster.name), metric),
    ),
    summaries: listSummaries(current, metric),
    counts: current.alerts.counts,
  };
}

/**
 * Chooses the metric to show. A requested metric is used even if no host currently reports it, so that a saved link
 * always shows the same metric.
 */
export function chooseMetric(metrics: readonly MetricChoice[], requested: string | undefined): string | null {
  if (requested !== undefined && requested !== "") return requested;
  const names = new Set(metrics.map((metric) => metric.name));
  return DEFAULT_METRICS.find((name) => names.has(name)) ?? metrics[0]?.name ?? null;
}

/**
 * Lists the distinct unlabelled numeric metrics, sorted by group and then by name. Host metadata takes precedence
 * because it is more detailed than summary metadata.
 */
export function listMetricChoices({ clusters, summaries }: Pick<Store, "clusters" | "summaries">): MetricChoice[] {
  const choices = new Map<string, MetricChoice>();
  for (const cluster of clusters.values()) {
    for (const column of cluster.columns) {
      if (column?.kind !== "number" || choices.has(column.name)) continue;
      if (parseColumnName(column.name).labels.length === 0)
        choices.set(column.name, toMetricChoice(getColumnMeta(column)));
    }
  }
  for (const { summary } of summaries.values()) {
    for (const { meta } of summary.metrics) if (!choices.has(meta.name)) choices.set(meta.name, toMetricChoice(meta));
  }
  return [...choices.values()].sort(
    (a, b) => compareText(a.groups[0] ?? "~", b.groups[0] ?? "~") || compareText(a.name, b.name),
  );
}

/** Returns a column's metadata, falling back to the metadata of any of its rows, and then to defaults. */
export function getColumnMeta({ name, kind, meta, rowMetas }: StoredColumn): MetricMeta {
  return meta ?? rowMetas.values().next().value ?? createDefaultMeta(name, kind);
}

/** Creates default metadata. Values from a gmond that has just started may arrive before their metadata. */
export function createDefaultMeta(name: string, kind: ValueKind): MetricMeta {
  const type = kind === "number" ? "double" : "string";
  return { name, type, units: "", slope: "unspecified", tmaxS: 0, dmaxS: 0, extra: [] };
}

/**
 * Returns the declared units of the matching metrics, or undefined if there are no such metrics or their units differ.
 */
export function findDeclaredUnits(
  { clusters }: Pick<Store, "clusters">,
  matches: (metric: string) => boolean,
): string | undefined {
  const columns = [...clusters.values()].flatMap((cluster) => cluster.columns);
  const matching = columns.filter(
    (column) => column?.kind === "number" && matches(parseColumnName(column.name).metric),
  );
  const units = new Set(matching.map((column) => (column === undefined ? "" : getColumnMeta(column).units.trim())));
  return units.size === 1 ? [...units][0] : undefined;
}

/** Extracts the name, title, units and groups that the metric picker needs. */
export function toMetricChoice(meta: MetricMeta): MetricChoice {
  return {
    name: meta.name,
    title: getExtraValues(meta, "TITLE")[0] ?? meta.name,
    units: meta.units.trim(),
    groups: getExtraValues(meta, "GROUP"),
  };
}

function buildClusterColumns(current: CurrentState, cluster: StoredCluster, metric: string | null): ClusterColumns {
  const column = metric === null ? undefined : cluster.findColumn(metric, "number");
  const rows = listHostRows(cluster);
  const letters = encodeHostStates(current, cluster, column, rows);
  return {
    name: cluster.name,
    owner: cluster.facts.owner,
    url: cluster.facts.url,
    layout: cluster.layout,
    frameTimeMs: cluster.frameTimeMs,
    hosts: rows.map((row) => cluster.hosts[row]?.facts.name ?? ""),
    values: rows.map((row) => getCellNumber(column, row)),
    ...letters,
  };
}

function buildClusterTick(
  current: CurrentState,
  cluster: StoredCluster,
  delta: ClusterDelta | undefined,
  metric: string | null,
): ClusterTick {
  const column = metric === null ? undefined : cluster.findColumn(metric, "number");
  const rows = listHostRows(cluster);
  const cells = delta?.numbers.filter((entry) => entry.column === column?.number) ?? [];
  const changedRows = new Set(cells.flatMap((entry) => [...entry.rows]));
  const at = changedRows.size === 0 ? [] : rows.flatMap((row, i) => (changedRows.has(row) ? [i] : []));
  return {
    name: cluster.name,
    layout: cluster.layout,
    frameTimeMs: cluster.frameTimeMs,
    at,
    values: at.map((i) => getCellNumber(column, rows[i] as number)),
    ...encodeHostStates(current, cluster, column, rows),
  };
}

/** Lists the rows that are assigned to a host. The nth row in the list corresponds to position n in every column. */
export function listHostRows(cluster: StoredCluster): number[] {
  const rows: number[] = [];
  for (let row = 0; row < cluster.hosts.length; row++) if (cluster.hosts[row] !== undefined) rows.push(row);
  return rows;
}

const OTHER_LETTERS = { down: STATE.down, unmeasured: STATE.stale, unknown: STATE.stale } as const;

function encodeHostStates(
  current: CurrentState,
  cluster: StoredCluster,
  column: StoredColumn | undefined,
  rows: readonly number[],
): Pick<ClusterTick, "states" | "alerts" | "up" | "down" | "unanswered"> {
  const evaluatedAtMs = current.evaluatedAtMs();
  let states = "";
  let alerts = "";
  const counts: Record<HostState, number> = { up: 0, unmeasured: 0, down: 0, unknown: 0 };
  for (const row of rows) {
    const host = cluster.hosts[row];
    if (host === undefined) continue;
    const state = getHostState(
      { row, reportedMs: host.reportedMs, tmaxS: host.facts.tmaxS },
      cluster.sourceState,
      evaluatedAtMs,
    );
    counts[state]++;
    states += state === "up" ? getValueState(cluster, column, row, evaluatedAtMs) : OTHER_LETTERS[state];
    alerts += current.alerts.getLetter(cluster.name, host.facts.name);
  }
  const { answeredMs: sinceMs = 0, silentSources: sources } = cluster.sourceState;
  const unanswered = sources && { sources, sinceMs, up: counts.unknown };
  return { states, alerts, up: counts.up + counts.unmeasured, down: counts.down, ...(unanswered && { unanswered }) };
}

function getValueState(
  cluster: StoredCluster,
  column: StoredColumn | undefined,
  row: number,
  evaluatedAtMs: number,
): string {
  if (column === undefined || getCellNumber(column, row) === null) return STATE.none;
  const ageS = (evaluatedAtMs - (column.timesMs.get(row) ?? 0)) / 1_000;
  return isStale(ageS, cluster.getMeta(column, row)?.tmaxS ?? 0) ? STATE.stale : STATE.up;
}

/** Lists the failing sources. The overview shows them because they explain why hosts have gone silent. */
function listSourceFailures(current: CurrentState): string[] {
  const sources = current.status?.sources ?? [];
  return sources
    .filter((source) => source.state === "failing")
    .map((source) => `${source.name}: ${source.message || "failing"}`);
}
