/** Draws a series as a line of block characters. */
import type { ResultSeries } from "../../../core/wire/query-port/query.js";

const BLOCKS = "▁▂▃▄▅▆▇█";

export interface Scale {
  readonly bottom: number;
  readonly top: number;
}

/** One for all series, from zero, so that heights can be compared. */
export function scaleOf(series: readonly ResultSeries[]): Scale {
  let [bottom, top] = [0, 0];
  for (const { values } of series) {
    for (const value of values) {
      if (!Number.isFinite(value)) continue;
      bottom = Math.min(bottom, value);
      top = Math.max(top, value);
    }
  }
  return { bottom, top };
}

/** @param width characters; if there are more values, each character shows the greatest of several. Gaps are blank. */
export function drawChart({ values, present }: ResultSeries, { bottom, top }: Scale, width: number): string {
  const heights = new Float64Array(width).fill(Number.NaN);
  for (const [i, value] of values.entries()) {
    if (present[i] === 0 || Number.isNaN(value)) continue;
    const column = Math.floor((i * width) / values.length);
    const known = heights[column] as number;
    heights[column] = Number.isNaN(known) ? value : Math.max(known, value);
  }
  return Array.from(heights, (height) => {
    if (Number.isNaN(height)) return " ";
    const share = top === bottom ? 0 : (height - bottom) / (top - bottom);
    return BLOCKS[Math.min(BLOCKS.length - 1, Math.max(0, Math.floor(share * BLOCKS.length)))];
  }).join("");
}
