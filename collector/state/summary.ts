/**
 * The summary of a cluster by gmetad's rules: every number of every host that is up, fresh or not, including constants (slope
 * zero), but nothing past its DMAX. A metric that only hosts that are down have is included with SUM 0 and NUM 0, because
 * ganglia-web looks for it.
 */
import type { Clock } from "../../core/base/clock.js";
import { isGangliaMetric } from "../../core/model/hosts/column-name.js";
import type { ClusterView, NumberColumn } from "../../core/model/hosts/columns.js";
import { isExpired, isHostUp } from "../../core/model/hosts/liveness.js";
import type { ExtraPair, MetricMeta, MetricType } from "../../core/model/hosts/metric.js";
import type { ClusterSummary, MetricSum } from "../../core/model/hosts/summary.js";

const INTEGERS: ReadonlySet<MetricType> = new Set(["int8", "uint8", "int16", "uint16", "int32", "uint32"]);

/** Marks values sent on behalf of another host; meaningless in a sum. */
const SPOOF_HOST = "SPOOF_HOST";

/** Without new frames, summaries are recalculated after this time, because hosts may fall silent. */
const KEPT_MS = 1_000;

/** Calculates each summary once for all requests within a second. */
export class Summaries {
  readonly #clock: Clock;
  readonly #known = new WeakMap<ClusterView, { frame: number; atMs: number; summary: ClusterSummary }>();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  of(view: ClusterView): ClusterSummary {
    const nowMs = this.#clock.nowMs();
    const known = this.#known.get(view);
    const ageMs = nowMs - (known?.atMs ?? 0);
    if (known?.frame === view.frameNumber && ageMs >= 0 && ageMs < KEPT_MS) return known.summary;
    const summary = summarize(view, nowMs);
    this.#known.set(view, { frame: view.frameNumber, atMs: nowMs, summary });
    return summary;
  }
}

/** @param nowMs our clock, epoch ms: which hosts are up depends on it */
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

/** @param hosts by row: UP, DOWN or neither @returns undefined if no host has the metric */
function sumColumn(view: ClusterView, column: NumberColumn, hosts: Uint8Array, nowMs: number): MetricSum | undefined {
  const metas = new Set<MetricMeta>();
  let ofDown: MetricMeta | undefined;
  let sum = 0;
  let num = 0;
  let firstRow = 0;
  for (let row = 0; row < view.rowCount; row++) {
    const value = column.values[row] as number;
    if (hosts[row] === 0 || Number.isNaN(value)) continue;
    const meta = view.index.meta(row, column.column);
    // For gmetad, a timestamp is not a number.
    if (meta === undefined || meta.type === "timestamp") continue;
    if (isExpired((nowMs - (column.timesMs[row] as number)) / 1_000, meta.dmaxS)) continue;
    if (hosts[row] === DOWN) {
      ofDown ??= meta;
      continue;
    }
    if (num === 0) firstRow = row;
    metas.add(meta);
    sum += value;
    num++;
  }
  if (num === 0 && ofDown !== undefined) metas.add(ofDown);
  const [first] = metas;
  if (first === undefined) return undefined;
  const decimals = num === 0 || INTEGERS.has(first.type) ? 0 : (column.decimals[firstRow] as number);
  return { meta: { ...first, type: "double", extra: mergedExtra(metas) }, sum, num, decimals };
}

/** Extra data of all hosts, each pair once, in order of first appearance. */
function mergedExtra(metas: ReadonlySet<MetricMeta>): ExtraPair[] {
  const merged = new Map<string, ExtraPair>();
  for (const meta of metas) {
    for (const pair of meta.extra) {
      if (pair[0] !== SPOOF_HOST) merged.set(`${pair[0]}\0${pair[1]}`, pair);
    }
  }
  return [...merged.values()];
}
