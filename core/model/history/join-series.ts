import type { Series } from "./series.js";

type FloatAllocator = (count: number) => Float64Array;
const allocateFloats: FloatAllocator = (count) => new Float64Array(count);

/**
 * Concatenates chronologically ordered parts into a new series. A series is either numeric or text, but a metric may
 * have switched between the two. In that case, the newest part determines the kind, and parts of the other kind are
 * omitted.
 * @param allocate creates the result's arrays
 * @returns undefined if there are no samples
 */
export function joinSeries(parts: readonly Series[], allocate: FloatAllocator = allocateFloats): Series | undefined {
  const kind = parts.findLast((part) => part.timesMs.length > 0)?.kind;
  if (kind === undefined) return undefined;
  const sameKind = parts.filter((part) => part.kind === kind);
  const count = sameKind.reduce((total, part) => total + part.timesMs.length, 0);
  const timesMs = allocate(count);
  const values = allocate(kind === "number" ? count : 0);
  let offset = 0;
  for (const part of sameKind) {
    timesMs.set(part.timesMs, offset);
    if (part.kind === "number") values.set(part.values, offset);
    offset += part.timesMs.length;
  }
  if (kind === "number") return { kind, timesMs, values };
  return { kind, timesMs, texts: sameKind.flatMap((part) => (part.kind === "text" ? part.texts : [])) };
}
