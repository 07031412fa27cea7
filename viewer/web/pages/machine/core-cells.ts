/** Pure functions that render per-core usage over time as a few SVG paths, one per colour. */
import type { Values } from "../../../../core/chart/paths.js";
import type { DrawOptions } from "../../../chart/draw.js";

/** The number of colours in the carpet. */
export const LEVEL_COUNT = 5;

export interface CellsOptions extends Pick<DrawOptions, "steps" | "fromMs" | "toMs" | "widthPx"> {
  readonly rowPx: number;
}

/**
 * Builds one SVG path per usage level, from idle to busy.
 * @param cores one row per core, with its usage in percent at each step; an extra trailing value is the current usage,
 *   which extends to the end of the range
 */
export function buildCorePaths(
  cores: readonly Values[],
  { steps, fromMs, toMs, widthPx, rowPx }: CellsOptions,
): string[] {
  const paths = Array.from({ length: LEVEL_COUNT }, () => "");
  const stepToPx = (step: number) => {
    const timeMs = step > steps.count ? toMs : steps.startMs + step * steps.stepMs;
    return Math.round(Math.min(1, Math.max(0, (timeMs - fromMs) / (toMs - fromMs))) * widthPx * 10) / 10;
  };
  for (const [row, values] of cores.entries()) {
    for (let start = 0; start < values.length; ) {
      const level = toLevel(values[start]);
      let end = start + 1;
      while (end < values.length && toLevel(values[end]) === level) end++;
      const [left, right] = [stepToPx(start), stepToPx(end)];
      if (level !== undefined && right > left) {
        paths[level] += `M${left} ${row * rowPx}H${right}v${rowPx - 1}H${left}Z`;
      }
      start = end;
    }
  }
  return paths;
}

function toLevel(usage: number | null | undefined): number | undefined {
  return typeof usage === "number"
    ? Math.min(LEVEL_COUNT - 1, Math.max(0, Math.round((usage / 100) * (LEVEL_COUNT - 1))))
    : undefined;
}
