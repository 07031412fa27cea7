/**
 * Grids and clusters that a source reports only as summaries: children of a gmetad, or of a collector that is asked for its
 * summary. They have no hosts, history or triggers here, but clients get them, and they count in the summary of the whole grid.
 */

import { nameFault } from "../../core/model/hosts/names.js";
import type { ReportedSummary } from "../../core/model/hosts/summary.js";
import { DAY_MS } from "../../core/model/util/duration.js";

/** As long as gmond remembers a silent host by default. */
const KEPT_MS = DAY_MS;

export class ReportedSummaries {
  /** Summaries rejected since the start, for a bad name or because of the limit. */
  rejected = 0;
  readonly #entriesMax: number;
  readonly #entries = new Map<string, ReportedSummary>();

  /** @param entriesMax further grids and clusters are rejected and counted */
  constructor(entriesMax: number) {
    this.#entriesMax = entriesMax;
  }

  /** @returns false if they were rejected */
  accept(summaries: ReportedSummary): boolean {
    const key = `${summaries.kind} ${summaries.name}`;
    const full = this.#entries.size >= this.#entriesMax && !this.#entries.has(key);
    if (full || nameFault(summaries.name) !== undefined) {
      this.rejected++;
      return false;
    }
    this.#entries.set(key, summaries);
    return true;
  }

  /** Forgets what was reported by sources that are no longer polled. */
  forget(isGone: (source: string) => boolean): void {
    for (const [key, { source }] of this.#entries) {
      if (isGone(source)) this.#entries.delete(key);
    }
  }

  /** In the order in which they were first reported. */
  entries(nowMs: number): readonly ReportedSummary[] {
    for (const [key, { timeMs }] of this.#entries) {
      if (nowMs - timeMs > KEPT_MS) this.#entries.delete(key);
    }
    return [...this.#entries.values()];
  }
}
