import { readHistory } from "../../../core/wire/query-port/history.js";

/** Parses a history response and returns the first host's samples as [Unix time in ms, value] pairs. */
export function parseHistorySamples(document: string): [timeMs: number, value: number][] {
  const data = readHistory(document).series[0]?.data;
  if (data === undefined) return [];
  if (data.kind !== "number") throw new Error(`expected numbers, got ${data.kind}`);
  return Array.from(data.timesMs, (timeMs, i) => [timeMs, data.values[i] as number]);
}
