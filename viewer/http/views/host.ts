/** Pure functions that build the view of one host from the current state. */
import type { Alert } from "../../../core/model/alerts/alert.js";
import { createHostFacts } from "../../../core/model/hosts/host.js";
import { getHostState, isStale } from "../../../core/model/hosts/liveness.js";
import { getExtraValues, type MetricMeta } from "../../../core/model/hosts/metric.js";
import { findChartSubject } from "../../../core/promql/chart-subject.js";
import type { HostAlert, HostMetric, HostResponse } from "../../api/responses.js";
import type { CurrentState } from "../../client/current-state.js";
import { getCellNumber, type StoredCluster, type StoredColumn } from "../../client/stored-cluster.js";
import { createDefaultMeta, getColumnMeta, toMetricChoice } from "./overview.js";
import { findSubjectColumn } from "./subject-column.js";

/** Builds the response for a host, with its metrics and alerts. Returns undefined if there is no such host. */
export function buildHostResponse(
  current: CurrentState,
  clusterName: string,
  hostName: string,
): HostResponse | undefined {
  const cluster = current.store.clusters.get(clusterName);
  const row = cluster?.findRow(hostName) ?? -1;
  const host = cluster?.hosts[row];
  if (cluster === undefined || host === undefined) return undefined;
  const { facts, reportedMs } = host;
  const alerts = current.alerts.getHostAlerts(cluster.name, host.facts.name);
  return {
    version: current.store.version,
    collector: current.link,
    cluster: cluster.name,
    layout: cluster.metricsLayout,
    facts,
    state: getHostState({ row, reportedMs, tmaxS: facts.tmaxS }, cluster.sourceState, current.evaluatedAtMs()),
    reportedMs,
    metrics: cluster.columns.flatMap((column) =>
      column === undefined ? [] : (buildHostMetric(current, cluster, column, row) ?? []),
    ),
    alerts: alerts.map((alert) => withSubject(alert, cluster, current)),
    hasReceivers: current.triggers?.receivers !== 0,
    incidents: current.alerts.incidents.filter(({ id }) => alerts.some(({ incident }) => incident === id)),
  };
}

/**
 * Builds the response for a host that has left its cluster.
 * @param metrics the metrics that the host reported during the requested time range
 */
export function buildFormerHostResponse(
  current: CurrentState,
  clusterName: string,
  hostName: string,
  metrics: readonly string[],
): HostResponse {
  const cluster = current.store.clusters.get(clusterName);
  return {
    version: current.store.version,
    collector: current.link,
    cluster: clusterName,
    layout: cluster?.layout ?? 0,
    facts: createHostFacts(hostName),
    state: "left",
    reportedMs: 0,
    metrics: metrics.map((name) => {
      // The remaining hosts usually have the same metrics.
      const column = cluster?.findColumn(name, "number");
      const meta = column === undefined ? createDefaultMeta(name, "number") : getColumnMeta(column);
      return { ...describe(meta), value: null, timeMs: 0, stale: true };
    }),
    alerts: [],
    hasReceivers: current.triggers?.receivers !== 0,
    incidents: [],
  };
}

function withSubject(alert: Alert, cluster: StoredCluster, { triggers, alerts }: CurrentState): HostAlert {
  const { recover = "", runbook } = triggers?.triggers.find(({ name }) => name === alert.trigger) ?? {};
  const { forMs = 0 } = alerts.incidents.find(({ id }) => id === alert.incident) ?? {};
  const subject = findChartSubject(alert.condition, [alert.evidence]);
  const common = { ...alert, forMs, ...(runbook && { runbook }) };
  if (subject === undefined) return common;
  const { metric, limit } = subject;
  const column = findSubjectColumn(cluster, metric, alert.labels);
  const recoverySubject = recover === "" ? undefined : findChartSubject(recover, [alert.evidence]);
  return {
    ...common,
    metric: column?.name ?? metric,
    ...(limit !== undefined && { limit }),
    ...(recoverySubject?.metric === metric &&
      recoverySubject.limit !== undefined && { recovery: recoverySubject.limit }),
  };
}

function buildHostMetric(
  current: CurrentState,
  cluster: StoredCluster,
  column: StoredColumn,
  row: number,
): HostMetric | undefined {
  const timeMs = column.timesMs.get(row) ?? 0;
  // Other hosts of the cluster have this metric, but this one has never reported it.
  if (timeMs === 0) return undefined;
  const meta = cluster.getMeta(column, row) ?? getColumnMeta(column);
  return {
    ...describe(meta),
    value: column.kind === "text" ? (column.values.get(row) ?? null) : getCellNumber(column, row),
    timeMs,
    stale: isStale((current.evaluatedAtMs() - timeMs) / 1_000, meta.tmaxS),
  };
}

function describe(meta: MetricMeta): Omit<HostMetric, "value" | "timeMs" | "stale"> {
  const { type, slope, tmaxS, extra } = meta;
  return { ...toMetricChoice(meta), description: getExtraValues(meta, "DESC")[0] ?? "", type, slope, tmaxS, extra };
}
