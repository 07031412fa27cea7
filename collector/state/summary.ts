import type { Clock } from "../../core/base/clock.js";
import { isGangliaMetric } from "../../core/model/hosts/column-name.js";
import type { ClusterView, NumberColumn } from "../../core/model/hosts/columns.js";
import { isExpired, isHostUp } from "../../core/model/hosts/liveness.js";
import type { ExtraPair, MetricMeta, MetricType } from "../../core/model/hosts/metric.js";
import type { ClusterSummary, MetricSum } from "../../core/model/hosts/summary.js";

const INTEGER_TYPES: ReadonlySet<MetricType> = new Set(["int8", "uint8", "int16", "uint16", "int32", "uint32"]);

/** Key that marks values sent on behalf of another host. It is meaningless in a sum. */
const SPOOF_HOST = "SPOOF_HOST";

/** Maximum age of a cached summary. Summaries are recomputed even without new frames, because hosts may fall silent. */
const CACHE_MS = 1_000;

/** Caches each cluster's summary until the next frame, for at most a second. */
export class SummaryCache {
  readonly #clock: Clock;
  readonly #cache = new WeakMap<ClusterView, { frame: number; atMs: number; summary: ClusterSummary }>();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  get(view: ClusterView): ClusterSummary {
    const nowMs = this.#clock.nowMs();
    const cached = this.#cache.get(view);
    const ageMs = nowMs - (cached?.atMs ?? 0);
    if (cached?.frame === view.frameNumber && ageMs >= 0 && ageMs < CACHE_MS) return cached.summary;
    const summary = summarize(view, nowMs);
    this.#cache.set(view, { frame: view.frameNumber, atMs: nowMs, summary });
    return summary;
  }
}

/**
 * Summarizes a cluster by gmetad's rules. It sums every numeric value of every host that is up, including stale values
 * and constants (slope zero), but excluding values past their DMAX. A metric that exists only on hosts that are down is
 * included with SUM 0 and NUM 0, because ganglia-web looks for it.
 * @param nowMs our clock, epoch ms; determines which hosts are up
 */
export function summarize(view: ClusterView, nowMs: number): ClusterSummary {
  const hosts = new Uint8Array(view.rowCount);
  let hostsUp = 0;
  let hostsDown = 0;
  for (let row = 0; row < view.rowCount; row++) {
    const host = view.index.host(row);
    const seenMs = view.reportedMs[row] as number;
    if (host === undefined || seenMs === 0) continue;
    if (isHostUp((nowMs - seenMs) / 1_000, host.tmaxS)) {
      hosts[row] = UP;
      hostsUp++;
    } else {
      hosts[row] = DOWN;
      hostsDown++;
    }
  }
  const metrics: MetricSum[] = [];
  for (const column of view.columns()) {
    const isSummed = column.kind === "number" && isGangliaMetric(column.name);
    const sum = isSummed ? sumColumn(view, column, hosts, nowMs) : undefined;
    if (sum !== undefined) metrics.push(sum);
  }
  return { hostsUp, hostsDown, metrics };
}

const UP = 1;
const DOWN = 2;

/**
 * Sums one metric over the hosts that are up.
 * @param hosts the state of each row: UP, DOWN or neither
 * @returns undefined if no host has the metric
 */
function sumColumn(view: ClusterView, column: NumberColumn, hosts: Uint8Array, nowMs: number): MetricSum | undefined {
  const metas = new Set<MetricMeta>();
  let downHostMeta: MetricMeta | undefined;
  let sum = 0;
  let num = 0;
  let firstRow = 0;
  for (let row = 0; row < view.rowCount; row++) {
    const value = column.values[row] as number;
    if (hosts[row] === 0 || Number.isNaN(value)) continue;
    const meta = view.index.meta(row, column.column);
    // gmetad does not treat timestamps as numbers.
    if (meta === undefined || meta.type === "timestamp") continue;
    if (isExpired((nowMs - (column.timesMs[row] as number)) / 1_000, meta.dmaxS)) continue;
    if (hosts[row] === DOWN) {
      downHostMeta ??= meta;
      continue;
    }
    if (num === 0) firstRow = row;
    metas.add(meta);
    sum += value;
    num++;
  }
  if (num === 0 && downHostMeta !== undefined) metas.add(downHostMeta);
  const [first] = metas;
  if (first === undefined) return undefined;
  const decimals = num === 0 || INTEGER_TYPES.has(first.type) ? 0 : (column.decimals[firstRow] as number);
  return { meta: { ...first, type: "double", extra: mergeExtra(metas) }, sum, num, decimals };
}

/** Merges the extra data of all hosts, keeping each pair once, in order of first appearance. */
function mergeExtra(metas: ReadonlySet<MetricMeta>): ExtraPair[] {
  const merged = new Map<string, ExtraPair>();
  for (const meta of metas) {
    for (const pair of meta.extra) {
      if (pair[0] !== SPOOF_HOST) merged.set(`${pair[0]}\0${pair[1]}`, pair);
    }
  }
  return [...merged.values()];
}
