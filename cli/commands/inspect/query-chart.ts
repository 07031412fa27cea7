/** Draws charts in the terminal. */
import type { ResultSeries } from "../../../core/wire/query-port/query.js";

const BLOCKS = "▁▂▃▄▅▆▇█";

export interface Scale {
  readonly bottom: number;
  readonly top: number;
}

/** Computes a scale that is shared by all series and includes zero, so that heights are comparable. */
export function computeScale(series: readonly ResultSeries[]): Scale {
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

/**
 * Draws a series as a line of block characters, with spaces for gaps.
 * @param width chart width in characters; if there are more values than characters, each character shows the maximum of
 *   the values it covers
 */
export function drawChart({ values, present }: ResultSeries, { bottom, top }: Scale, width: number): string {
  const heights = new Float64Array(width).fill(Number.NaN);
  for (const [i, value] of values.entries()) {
    if (present[i] === 0 || Number.isNaN(value)) continue;
    const column = Math.floor((i * width) / values.length);
    const previous = heights[column] as number;
    heights[column] = Number.isNaN(previous) ? value : Math.max(previous, value);
  }
  return Array.from(heights, (height) => {
    if (Number.isNaN(height)) return " ";
    const fraction = top === bottom ? 0 : (height - bottom) / (top - bottom);
    return BLOCKS[Math.min(BLOCKS.length - 1, Math.max(0, Math.floor(fraction * BLOCKS.length)))];
  }).join("");
}
