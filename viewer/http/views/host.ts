/** One host, built from the current state. Pure, like the other views. */
import type { Alert } from "../../../core/model/alerts/alert.js";
import { newHostFacts } from "../../../core/model/hosts/host.js";
import { hostState, isStale } from "../../../core/model/hosts/liveness.js";
import { extraValues, type MetricMeta } from "../../../core/model/hosts/metric.js";
import { isJobUsage } from "../../../core/model/jobs/job-usage.js";
import { chartSubject } from "../../../core/promql/chart-subject.js";
import type { HostAlert, HostAnswer, HostMetric } from "../../api/responses.js";
import type { CurrentState } from "../../client/current-state.js";
import { cellOf, type StoredCluster, type StoredColumn } from "../../client/stored-cluster.js";
import { choiceOf, metaOfColumn, undeclaredMeta } from "./overview.js";
import { subjectColumn } from "./subject-column.js";

/** @returns undefined if there is no such host */
export function hostOf(current: CurrentState, clusterName: string, hostName: string): HostAnswer | undefined {
  const cluster = current.store.clusters.get(clusterName);
  const row = cluster?.findRow(hostName) ?? -1;
  const host = cluster?.hosts[row];
  if (cluster === undefined || host === undefined) return undefined;
  const { facts, reportedMs } = host;
  const alerts = current.alerts.ofHost(cluster.name, host.facts.name);
  return {
    version: current.store.version,
    collector: current.link,
    cluster: cluster.name,
    layout: cluster.metricsLayout,
    facts,
    state: hostState({ row, reportedMs, tmaxS: facts.tmaxS }, cluster.answer, current.evaluatedAtMs()),
    reportedMs,
    metrics: cluster.columns.flatMap((column) =>
      column === undefined || isJobUsage(column) ? [] : (metricOf(current, cluster, column, row) ?? []),
    ),
    alerts: alerts.map((alert) => withSubject(alert, cluster, current)),
    hasReceivers: current.triggers?.receivers !== 0,
    incidents: current.alerts.incidents.filter(({ id }) => alerts.some(({ incident }) => incident === id)),
  };
}

/** @param metrics that it had in the requested time */
export function formerHostOf(
  current: CurrentState,
  clusterName: string,
  hostName: string,
  metrics: readonly string[],
): HostAnswer {
  const cluster = current.store.clusters.get(clusterName);
  return {
    version: current.store.version,
    collector: current.link,
    cluster: clusterName,
    layout: cluster?.layout ?? 0,
    facts: newHostFacts(hostName),
    state: "left",
    reportedMs: 0,
    metrics: metrics.map((name) => {
      // The remaining hosts usually have the same metrics.
      const column = cluster?.findColumn(name, "number");
      const meta = column === undefined ? undeclaredMeta(name, "number") : metaOfColumn(column);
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
  const subject = chartSubject(alert.condition, [alert.evidence]);
  const common = { ...alert, forMs, ...(runbook && { runbook }) };
  if (subject === undefined) return common;
  const { metric, limit } = subject;
  const column = subjectColumn(cluster, metric, alert.labels);
  const end = recover === "" ? undefined : chartSubject(recover, [alert.evidence]);
  return {
    ...common,
    metric: column?.name ?? metric,
    ...(limit !== undefined && { limit }),
    ...(end?.metric === metric && end.limit !== undefined && { recovery: end.limit }),
  };
}

function metricOf(
  current: CurrentState,
  cluster: StoredCluster,
  column: StoredColumn,
  row: number,
): HostMetric | undefined {
  const timeMs = column.timesMs.get(row) ?? 0;
  // Other hosts of the cluster have this metric, but this one has never reported it.
  if (timeMs === 0) return undefined;
  const meta = cluster.metaOf(column, row) ?? metaOfColumn(column);
  return {
    ...describe(meta),
    value: column.kind === "text" ? (column.values.get(row) ?? null) : cellOf(column, row),
    timeMs,
    stale: isStale((current.evaluatedAtMs() - timeMs) / 1_000, meta.tmaxS),
  };
}

function describe(meta: MetricMeta): Omit<HostMetric, "value" | "timeMs" | "stale"> {
  const { type, slope, tmaxS, extra } = meta;
  return { ...choiceOf(meta), description: extraValues(meta, "DESC")[0] ?? "", type, slope, tmaxS, extra };
}
