/**
 * Computes each host's key statistics from the metrics that its cluster reports. Stale values are treated as unknown.
 */
import { compareHosts } from "../../../core/model/hosts/host-list.js";
import { getHostState, type HostState, isSilent, isStale } from "../../../core/model/hosts/liveness.js";
import type { Store } from "../../../viewer/client/store.js";
import type { StoredCluster, StoredColumn } from "../../../viewer/client/stored-cluster.js";

export interface HostRow {
  readonly cluster: string;
  readonly host: string;
  readonly state: HostState;
  /** When the host was last seen, in epoch ms; 0 if it has never been seen. */
  readonly reportedMs: number;
  /** Number of CPUs; null if unknown. */
  readonly cpus: number | null;
  readonly load1: number | null;
  /** CPU usage in percent, excluding I/O wait. */
  readonly cpuPercent: number | null;
  /** Percentage of memory that is not available to new processes. */
  readonly memoryPercent: number | null;
  /** Reading of the hottest sensor, in degrees Celsius. */
  readonly celsius: number | null;
}

/** Returns one row per host, sorted by cluster (in the collector's order) and then by host name. */
export function listHostRows(store: Store): HostRow[] {
  return [...store.clusters.values()].flatMap((cluster) => {
    const temperatures = cluster.columns.filter((column) => column !== undefined && isTemperature(column));
    return cluster.hosts
      .flatMap((host, row) => {
        if (host === undefined) return [];
        const lastReport = { row, reportedMs: host.reportedMs, tmaxS: host.facts.tmaxS };
        const state = getHostState(lastReport, cluster.sourceState, store.nowMs);
        // A silent host's last values do not reflect its current state.
        const getValue = (metric: string) =>
          isSilent(state) ? null : readNumber(cluster, cluster.findColumn(metric, "number"), row, store.nowMs);
        const celsius = temperatures
          .map((column) => readNumber(cluster, column, row, store.nowMs))
          .filter((reading) => reading !== null);
        return [
          {
            cluster: cluster.name,
            host: host.facts.name,
            state,
            reportedMs: host.reportedMs,
            cpus: getValue("cpu_num"),
            load1: getValue("load_one"),
            cpuPercent: computeCpuPercent(getValue),
            memoryPercent: computeMemoryPercent(getValue),
            celsius: celsius.length === 0 ? null : Math.max(...celsius),
          },
        ];
      })
      .sort((a, b) => compareHosts(a.host, b.host));
  });
}

type GetValue = (metric: string) => number | null;

function computeCpuPercent(getValue: GetValue): number | null {
  const idle = getValue("cpu_idle");
  return idle === null ? null : clampPercent(100 - idle - (getValue("cpu_wio") ?? 0));
}

function computeMemoryPercent(getValue: GetValue): number | null {
  const total = getValue("mem_total");
  if (total === null || total <= 0) return null;
  const free = getValue("mem_free");
  // Caches count as available memory. The kernel's own estimate is more accurate, but hosts do not always report it.
  const available =
    getValue("mem_available") ??
    (free === null ? null : free + (getValue("mem_buffers") ?? 0) + (getValue("mem_cached") ?? 0));
  return available === null ? null : clampPercent(((total - available) / total) * 100);
}

const clampPercent = (value: number): number => Math.min(100, Math.max(0, value));

function isTemperature(column: StoredColumn): boolean {
  // Skip Grate's probe status metrics. One probe is named "temperature", but its status is not a temperature reading.
  if (column.kind !== "number" || column.name.startsWith("grate_")) return false;
  const units = (column.meta ?? column.rowMetas.values().next().value)?.units.trim() ?? "";
  if (/^(?:°?C|deg(?:rees)?\.? ?C|Celsius)$/i.test(units)) return true;
  return units === "" && /(?:^|[^a-z])temp(?:erature)?(?:$|[^a-z])/i.test(column.name);
}

function readNumber(
  cluster: StoredCluster,
  column: StoredColumn | undefined,
  row: number,
  nowMs: number,
): number | null {
  const value = column?.values.get(row);
  if (column === undefined || typeof value !== "number" || !Number.isFinite(value)) return null;
  const tmaxS = cluster.getMeta(column, row)?.tmaxS ?? 0;
  return isStale((nowMs - (column.timesMs.get(row) ?? 0)) / 1_000, tmaxS) ? null : value;
}
