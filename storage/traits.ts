/** The traits of each store, known before it is opened: a store whose disk does not respond must not delay the others. */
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
  // Remote stores have times in whole milliseconds.
  resolutionMs: 1,
  // VictoriaMetrics keeps about 15 digits of a value, others every bit, and the kind of store is unknown.
  exact: false,
  text: false,
  // VictoriaMetrics shows samples after 30 s.
  visibilityDelayMs: 30_000,
});

/** @param stepMs step of the files */
export function rrdTraits(stepMs: number, mode: "read" | "write"): ArchiveTraits {
  return Object.freeze({
    name: "rrd",
    resolutionMs: stepMs,
    exact: false,
    text: false,
    visibilityDelayMs: 0,
    summariesEveryMs: mode === "write" ? stepMs : undefined,
  });
}
