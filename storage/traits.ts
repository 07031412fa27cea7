/**
 * The traits of each store. Traits are available without opening the store, so that a store with an unresponsive disk
 * does not delay the others.
 */
import type { ArchiveTraits } from "../core/model/history/archive.js";

export const SQLITE_TRAITS: ArchiveTraits = Object.freeze({
  name: "sqlite",
  resolutionMs: 0,
  exact: true,
  text: true,
  visibilityDelayMs: 0,
});

export const REMOTE_TRAITS: ArchiveTraits = Object.freeze({
  name: "remote",
  // Remote stores record times in whole milliseconds.
  resolutionMs: 1,
  // VictoriaMetrics keeps only about 15 significant digits while other backends are lossless, and we cannot tell which
  // backend is in use.
  exact: false,
  text: false,
  // VictoriaMetrics makes samples visible after 30 s.
  visibilityDelayMs: 30_000,
});

/** Returns the traits of an RRD store whose files have the given step. It accepts summaries only in write mode. */
export function createRrdTraits(stepMs: number, mode: "read" | "write"): ArchiveTraits {
  return Object.freeze({
    name: "rrd",
    resolutionMs: stepMs,
    exact: false,
    text: false,
    visibilityDelayMs: 0,
    summariesEveryMs: mode === "write" ? stepMs : undefined,
  });
}
