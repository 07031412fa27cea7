/** The key figures of each host, from the metrics that its cluster reports. Overdue values count as unknown. */
import { compareHosts } from "../../../core/model/hosts/host-list.js";
import { type HostState, hostState, isSilent, isStale } from "../../../core/model/hosts/liveness.js";
import type { Store } from "../../../viewer/client/store.js";
import type { StoredCluster, StoredColumn } from "../../../viewer/client/stored-cluster.js";

export interface HostRow {
  readonly cluster: string;
  readonly host: string;
  readonly state: HostState;
  /** Last seen, epoch ms; 0 = never. */
  readonly reportedMs: number;
  /** null if unknown. */
  readonly cpus: number | null;
  readonly load1: number | null;
  /** CPU time in use, %, without time spent waiting for disks. */
  readonly cpuPercent: number | null;
  /** Memory that is not available to new programs, %. */
  readonly memoryPercent: number | null;
  /** The hottest sensor, degrees Celsius. */
  readonly celsius: number | null;
}

/** @returns by cluster in the collector's order, then by host */
export function hostRows(store: Store): HostRow[] {
  return [...store.clusters.values()].flatMap((cluster) => {
    const temperatures = cluster.columns.filter((column) => column !== undefined && isTemperature(column));
    return cluster.hosts
      .flatMap((host, row) => {
        if (host === undefined) return [];
        const seen = { row, reportedMs: host.reportedMs, tmaxS: host.facts.tmaxS };
        const state = hostState(seen, cluster.answer, store.nowMs);
        // Of a silent host, what it did last is not what it does.
        const value = (metric: string) =>
          isSilent(state) ? null : numberOf(cluster, cluster.findColumn(metric, "number"), row, store.nowMs);
        const celsius = temperatures
          .map((column) => numberOf(cluster, column, row, store.nowMs))
          .filter((one) => one !== null);
        return [
          {
            cluster: cluster.name,
            host: host.facts.name,
            state,
            reportedMs: host.reportedMs,
            cpus: value("cpu_num"),
            load1: value("load_one"),
            cpuPercent: cpuPercent(value),
            memoryPercent: memoryPercent(value),
            celsius: celsius.length === 0 ? null : Math.max(...celsius),
          },
        ];
      })
      .sort((a, b) => compareHosts(a.host, b.host));
  });
}

type Value = (metric: string) => number | null;

function cpuPercent(value: Value): number | null {
  const idle = value("cpu_idle");
  return idle === null ? null : clampPercent(100 - idle - (value("cpu_wio") ?? 0));
}

function memoryPercent(value: Value): number | null {
  const total = value("mem_total");
  if (total === null || total <= 0) return null;
  const free = value("mem_free");
  // Caches count as available; the kernel's own estimate is more accurate, but not always sent.
  const available =
    value("mem_available") ?? (free === null ? null : free + (value("mem_buffers") ?? 0) + (value("mem_cached") ?? 0));
  return available === null ? null : clampPercent(((total - available) / total) * 100);
}

const clampPercent = (value: number): number => Math.min(100, Math.max(0, value));

function isTemperature(column: StoredColumn): boolean {
  // Metrics about our own probes are not readings, although one probe is called temperature.
  if (column.kind !== "number" || column.name.startsWith("grate_")) return false;
  const units = (column.meta ?? column.rowMetas.values().next().value)?.units.trim() ?? "";
  if (/^(?:°?C|deg(?:rees)?\.? ?C|Celsius)$/i.test(units)) return true;
  return units === "" && /(?:^|[^a-z])temp(?:erature)?(?:$|[^a-z])/i.test(column.name);
}

function numberOf(cluster: StoredCluster, column: StoredColumn | undefined, row: number, nowMs: number): number | null {
  const value = column?.values.get(row);
  if (column === undefined || typeof value !== "number" || !Number.isFinite(value)) return null;
  const tmaxS = cluster.metaOf(column, row)?.tmaxS ?? 0;
  return isStale((nowMs - (column.timesMs.get(row) ?? 0)) / 1_000, tmaxS) ? null : value;
}
