import { findNameProblem } from "../../core/model/hosts/names.js";
import type { ReportedSummary } from "../../core/model/hosts/summary.js";
import { DAY_MS } from "../../core/model/util/duration.js";

/** How long summaries are retained. This matches how long gmond remembers a silent host by default. */
const RETENTION_MS = DAY_MS;

/**
 * The grids and clusters that a source reports only as summaries: children of a gmetad, or of a collector that is
 * polled for its summary. They have no hosts, history or triggers here, but they are served to clients and included in
 * the grid-wide summary.
 */
export class ReportedSummaries {
  /** Number of summaries rejected since startup because their name was invalid or the limit was reached. */
  rejected = 0;
  readonly #entriesMax: number;
  readonly #entries = new Map<string, ReportedSummary>();

  /**
   * Creates an empty collection.
   * @param entriesMax grids and clusters beyond this number are rejected and counted
   */
  constructor(entriesMax: number) {
    this.#entriesMax = entriesMax;
  }

  /** Stores a summary. Returns false if it was rejected. */
  accept(summaries: ReportedSummary): boolean {
    const key = `${summaries.kind} ${summaries.name}`;
    const isFull = this.#entries.size >= this.#entriesMax && !this.#entries.has(key);
    if (isFull || findNameProblem(summaries.name) !== undefined) {
      this.rejected++;
      return false;
    }
    this.#entries.set(key, summaries);
    return true;
  }

  /** Removes the summaries of sources that are no longer polled. */
  forget(isGone: (source: string) => boolean): void {
    for (const [key, { source }] of this.#entries) {
      if (isGone(source)) this.#entries.delete(key);
    }
  }

  /** Drops expired summaries and returns the rest, in the order in which they were first reported. */
  entries(nowMs: number): readonly ReportedSummary[] {
    for (const [key, { timeMs }] of this.#entries) {
      if (nowMs - timeMs > RETENTION_MS) this.#entries.delete(key);
    }
    return [...this.#entries.values()];
  }
}
