import type { Series } from "../../../core/model/history/series.js";

/**
 * Sorts samples by time. They are already in order unless our clock was set back. If several samples have the same
 * time, the last one wins.
 * @returns the same series if it is already in order
 */
export function sortByTime(series: Series): Series {
  const { timesMs } = series;
  let isOrdered = true;
  for (let i = 1; i < timesMs.length; i++) isOrdered &&= (timesMs[i] as number) > (timesMs[i - 1] as number);
  if (isOrdered) return series;
  const order = Array.from(timesMs, (_, i) => i)
    .sort((a, b) => (timesMs[a] as number) - (timesMs[b] as number) || a - b)
    .filter((i, position, all) => timesMs[i] !== timesMs[all[position + 1] ?? -1]);
  const sortedMs = Float64Array.from(order, (i) => timesMs[i] as number);
  return series.kind === "text"
    ? { kind: "text", timesMs: sortedMs, texts: order.map((i) => series.texts[i] as string) }
    : { kind: "number", timesMs: sortedMs, values: Float64Array.from(order, (i) => series.values[i] as number) };
}
