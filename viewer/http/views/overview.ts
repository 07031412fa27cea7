/** The overview and its ticks, built from the current state. Pure, like the other views. */

import { isOpen } from "../../../core/model/alerts/note.js";
import { columnParts } from "../../../core/model/hosts/column-name.js";
import { compareText } from "../../../core/model/hosts/host-list.js";
import { type HostState, hostState, isStale } from "../../../core/model/hosts/liveness.js";
import { extraValues, type MetricMeta, type ValueKind } from "../../../core/model/hosts/metric.js";
import type { ChangesDocument, ClusterDelta } from "../../../core/wire/query-port/changes.js";
import {
  type AlertsEvent,
  type ClusterColumns,
  type ClusterTick,
  type MetricChoice,
  type OverviewAnswer,
  STATE,
  type TickEvent,
} from "../../api/responses.js";
import type { CurrentState } from "../../client/current-state.js";
import type { Store } from "../../client/store.js";
import { cellOf, type StoredCluster, type StoredColumn } from "../../client/stored-cluster.js";
import { firingOf } from "./firing.js";
import { summariesOf } from "./summaries.js";

/** Shown by default, if a cluster has them. */
const FAVOURITES = ["load_one", "cpu_user"];

export function overviewOf(current: CurrentState, asked: string | undefined): OverviewAnswer {
  const clusters = [...current.store.clusters.values()];
  const metrics = metricChoices(current.store);
  const metric = chooseMetric(metrics, asked);
  return {
    version: current.store.version,
    collector: current.link,
    timeZone: Intl.DateTimeFormat().resolvedOptions().timeZone,
    metric,
    metrics,
    clusters: clusters.map((cluster) => columnsOf(current, cluster, metric)),
    summaries: summariesOf(current, metric),
    counts: current.alerts.counts,
    ...alertsEventOf(current),
  };
}

export function alertsEventOf(current: CurrentState): AlertsEvent {
  return {
    firing: firingOf(current),
    faults: faultsOf(current),
    notes: current.alerts.notes.filter((note) => isOpen(note) && note.host === "" && note.incident === ""),
  };
}

/** @param changes the last applied changes; undefined if there were none */
export function tickOf(current: CurrentState, changes: ChangesDocument | undefined, metric: string | null): TickEvent {
  const changed = new Map(changes?.clusters.map((cluster) => [cluster.name, cluster]));
  return {
    version: current.store.version,
    nowMs: Math.round(current.nowMs()),
    clusters: [...current.store.clusters.values()].map((cluster) =>
      clusterTick(current, cluster, changed.get(cluster.name), metric),
    ),
    summaries: summariesOf(current, metric),
    counts: current.alerts.counts,
  };
}

/** A requested metric stays chosen even if no host has it (any more), so that links keep their meaning. */
export function chooseMetric(metrics: readonly MetricChoice[], asked: string | undefined): string | null {
  if (asked !== undefined && asked !== "") return asked;
  const names = new Set(metrics.map((metric) => metric.name));
  return FAVOURITES.find((name) => names.has(name)) ?? metrics[0]?.name ?? null;
}

/**
 * Each numeric metric once, by group, then by name, without those that have labels. Hosts come first, because their metadata
 * say more than those of summaries.
 */
export function metricChoices({ clusters, summaries }: Pick<Store, "clusters" | "summaries">): MetricChoice[] {
  const choices = new Map<string, MetricChoice>();
  for (const cluster of clusters.values()) {
    for (const column of cluster.columns) {
      if (column?.kind !== "number" || choices.has(column.name)) continue;
      if (columnParts(column.name).labels.length === 0) choices.set(column.name, choiceOf(metaOfColumn(column)));
    }
  }
  for (const { summary } of summaries.values()) {
    for (const { meta } of summary.metrics) if (!choices.has(meta.name)) choices.set(meta.name, choiceOf(meta));
  }
  return [...choices.values()].sort(
    (a, b) => compareText(a.groups[0] ?? "~", b.groups[0] ?? "~") || compareText(a.name, b.name),
  );
}

export function metaOfColumn({ name, kind, meta, rowMetas }: StoredColumn): MetricMeta {
  return meta ?? rowMetas.values().next().value ?? undeclaredMeta(name, kind);
}

/** Values may come before their metadata (from a gmond that has just started). */
export function undeclaredMeta(name: string, kind: ValueKind): MetricMeta {
  const type = kind === "number" ? "double" : "string";
  return { name, type, units: "", slope: "unspecified", tmaxS: 0, dmaxS: 0, extra: [] };
}

/** @returns the declared units of matching metrics; undefined if there are no such metrics, or if units differ */
export function declaredUnits(
  { clusters }: Pick<Store, "clusters">,
  isMeant: (metric: string) => boolean,
): string | undefined {
  const columns = [...clusters.values()].flatMap((cluster) => cluster.columns);
  const meant = columns.filter((column) => column?.kind === "number" && isMeant(columnParts(column.name).metric));
  const units = new Set(meant.map((column) => (column === undefined ? "" : metaOfColumn(column).units.trim())));
  return units.size === 1 ? [...units][0] : undefined;
}

export function choiceOf(meta: MetricMeta): MetricChoice {
  return {
    name: meta.name,
    title: extraValues(meta, "TITLE")[0] ?? meta.name,
    units: meta.units.trim(),
    groups: extraValues(meta, "GROUP"),
  };
}

function columnsOf(current: CurrentState, cluster: StoredCluster, metric: string | null): ClusterColumns {
  const column = metric === null ? undefined : cluster.findColumn(metric, "number");
  const rows = rowsOf(cluster);
  const letters = lettersOf(current, cluster, column, rows);
  return {
    name: cluster.name,
    owner: cluster.facts.owner,
    url: cluster.facts.url,
    layout: cluster.layout,
    frameTimeMs: cluster.frameTimeMs,
    hosts: rows.map((row) => cluster.hosts[row]?.facts.name ?? ""),
    values: rows.map((row) => cellOf(column, row)),
    ...letters,
  };
}

function clusterTick(
  current: CurrentState,
  cluster: StoredCluster,
  delta: ClusterDelta | undefined,
  metric: string | null,
): ClusterTick {
  const column = metric === null ? undefined : cluster.findColumn(metric, "number");
  const rows = rowsOf(cluster);
  const cells = delta?.numbers.filter((one) => one.column === column?.number) ?? [];
  const changedRows = new Set(cells.flatMap((one) => [...one.rows]));
  const at = changedRows.size === 0 ? [] : rows.flatMap((row, i) => (changedRows.has(row) ? [i] : []));
  return {
    name: cluster.name,
    layout: cluster.layout,
    frameTimeMs: cluster.frameTimeMs,
    at,
    values: at.map((i) => cellOf(column, rows[i] as number)),
    ...lettersOf(current, cluster, column, rows),
  };
}

/** Rows that have a host; the n-th of them is position n in all columns. */
export function rowsOf(cluster: StoredCluster): number[] {
  const rows: number[] = [];
  for (let row = 0; row < cluster.hosts.length; row++) if (cluster.hosts[row] !== undefined) rows.push(row);
  return rows;
}

const OTHER_LETTERS = { down: STATE.down, unmeasured: STATE.stale, unknown: STATE.stale } as const;

function lettersOf(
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
    const state = hostState(
      { row, reportedMs: host.reportedMs, tmaxS: host.facts.tmaxS },
      cluster.answer,
      evaluatedAtMs,
    );
    counts[state]++;
    states += state === "up" ? valueState(cluster, column, row, evaluatedAtMs) : OTHER_LETTERS[state];
    alerts += current.alerts.letter(cluster.name, host.facts.name);
  }
  const { answeredMs: sinceMs = 0, silentSources: sources } = cluster.answer;
  const unanswered = sources && { sources, sinceMs, up: counts.unknown };
  return { states, alerts, up: counts.up + counts.unmeasured, down: counts.down, ...(unanswered && { unanswered }) };
}

function valueState(
  cluster: StoredCluster,
  column: StoredColumn | undefined,
  row: number,
  evaluatedAtMs: number,
): string {
  if (column === undefined || cellOf(column, row) === null) return STATE.none;
  const ageS = (evaluatedAtMs - (column.timesMs.get(row) ?? 0)) / 1_000;
  return isStale(ageS, cluster.metaOf(column, row)?.tmaxS ?? 0) ? STATE.stale : STATE.up;
}

/** A failing source explains why hosts fall silent, so the first page names it. */
function faultsOf(current: CurrentState): string[] {
  const sources = current.status?.sources ?? [];
  return sources
    .filter((source) => source.state === "failing")
    .map((source) => `${source.name}: ${source.message || "failing"}`);
}
