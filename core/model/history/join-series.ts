/** Joins parts of one series. */
import type { Series } from "./series.js";

type MakeFloats = (count: number) => Float64Array;
const newFloats: MakeFloats = (count) => new Float64Array(count);

/**
 * Joins parts, each later than the previous one, into a new series. A series has one kind, but a metric may have changed
 * between numbers and text. The kind of the newest part is used, and parts of the other kind are omitted.
 * @param floats allocates the arrays
 * @returns undefined if there are no samples
 */
export function joinSeries(parts: readonly Series[], floats: MakeFloats = newFloats): Series | undefined {
  const kind = parts.findLast((part) => part.timesMs.length > 0)?.kind;
  if (kind === undefined) return undefined;
  const alike = parts.filter((part) => part.kind === kind);
  const count = alike.reduce((total, part) => total + part.timesMs.length, 0);
  const timesMs = floats(count);
  const values = floats(kind === "number" ? count : 0);
  let at = 0;
  for (const part of alike) {
    timesMs.set(part.timesMs, at);
    if (part.kind === "number") values.set(part.values, at);
    at += part.timesMs.length;
  }
  if (kind === "number") return { kind, timesMs, values };
  return { kind, timesMs, texts: alike.flatMap((part) => (part.kind === "text" ? part.texts : [])) };
}
