/**
 * Grid-wide summaries. They are computed by a pure function at write time, so the result is the same after a replay.
 */
import { getOrInsert } from "../../../core/base/maps.js";
import type { SummaryTable, SummedMetric } from "../../../core/model/history/archive.js";
import { TMAX_FACTOR } from "../../../core/model/hosts/liveness.js";
import type { SummaryLog } from "./summary-log.js";

/** The step of grid summaries. gmetad uses this step regardless of the steps of its sources. */
export const GRID_STEP_MS = 15_000;

/** Number of decimals, as in gmetad. */
const GRID_DECIMALS = 5;

/**
 * Computes grid-wide sums over all clusters and grids in steps of 15 s, as gmetad does. The latest summary of each
 * cluster or grid is reused until it becomes stale.
 * @param everyMs interval between rows in the summary logs
 * @param afterMs time of the last step that has already been written
 * @param stepsMax maximum number of steps to compute; any remaining steps are left for the next call
 * @returns undefined if no step is complete yet
 */
export function computeGridTable(
  logs: readonly SummaryLog[],
  everyMs: number,
  afterMs: number,
  stepsMax: number,
): SummaryTable | undefined {
  const newestMs = Math.max(...logs.map(({ lastMs }) => lastMs));
  const oldestMs = Math.min(...logs.map(({ rows }) => rows[0]?.timeMs ?? Number.POSITIVE_INFINITY));
  const firstMs = Math.ceil(Math.max(afterMs + 1, oldestMs) / GRID_STEP_MS) * GRID_STEP_MS;
  const steps = Math.min(stepsMax, Math.floor((newestMs - firstMs) / GRID_STEP_MS) + 1);
  if (!(steps > 0)) return undefined;
  const metrics: SummedMetric[] = [];
  const positions = new Map<string, number>();
  const positionsByLog = logs.map((log) =>
    log.metrics.map((metric) => getOrInsert(positions, metric.name, () => metrics.push(metric) - 1)),
  );
  const width = metrics.length;
  const sums = new Float64Array(steps * width).fill(Number.NaN);
  const hosts = new Float64Array(steps * width);
  const holdMs = TMAX_FACTOR * Math.max(everyMs, GRID_STEP_MS);
  for (const [n, { rows }] of logs.entries()) {
    const logPositions = positionsByLog[n] as number[];
    let next = 0;
    for (let step = 0; step < steps; step++) {
      const timeMs = firstMs + step * GRID_STEP_MS;
      while (next < rows.length && (rows[next]?.timeMs as number) <= timeMs) next++;
      const row = rows[next - 1];
      if (row === undefined || timeMs - row.timeMs >= holdMs) continue;
      for (let i = 0; i < row.sums.length; i++) {
        if (Number.isNaN(row.sums[i])) continue;
        const offset = step * width + (logPositions[i] as number);
        const partialSum = sums[offset] as number;
        sums[offset] = (Number.isNaN(partialSum) ? 0 : partialSum) + (row.sums[i] as number);
        hosts[offset] = (hosts[offset] as number) + (row.hosts[i] as number);
      }
    }
  }
  const timesMs = Float64Array.from({ length: steps }, (_, step) => firstMs + step * GRID_STEP_MS);
  const rounded = sums.map((sum) => Number(sum.toFixed(GRID_DECIMALS)));
  return { kind: "whole", name: "", metrics, timesMs, sums: rounded, hosts };
}
