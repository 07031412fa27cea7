import type { FrameSink } from "../../../model/hosts/frame.js";
import { findNameProblem, quoteName } from "../../../model/hosts/names.js";
import type { ErrorList } from "./error-list.js";
import type { SummaryLocation } from "./grid-stack.js";
import type { ReaderLimits } from "./limits.js";
import { SummaryAges } from "./summary-ages.js";
import { SummaryReader } from "./summary-reader.js";

const DUPLICATE_MESSAGE = "duplicate name; keeping the first occurrence (grid and cluster names must be unique)";

/** Reads a document's summaries and passes them to the sink, except those already included in another summary. */
export class SummaryReporter {
  readonly #source: string;
  readonly #sink: FrameSink;
  readonly #everyS: number;
  readonly #reader: SummaryReader;
  readonly #ages = new SummaryAges();

  /**
   * Creates a reporter for one source.
   * @param everyS interval between documents, in seconds
   */
  constructor(source: string, sink: FrameSink, everyS: number, limits: ReaderLimits) {
    this.#source = source;
    this.#sink = sink;
    this.#everyS = everyS;
    this.#reader = new SummaryReader(limits);
  }

  /**
   * Reads and emits the summaries at these locations.
   * @param receivedMs epoch ms on our clock
   * @param complete whether the document is complete
   * @returns the number of grids and clusters emitted
   */
  report(
    locations: readonly SummaryLocation[],
    bytes: Uint8Array,
    receivedMs: number,
    complete: boolean,
    errors: ErrorList,
  ): number {
    const reported = new Set<string>();
    this.#reader.begin();
    for (const { kind, name, authority, facts, localtimeS, at } of locations) {
      const owner = `${kind} ${quoteName(name)}`;
      const key = `${kind} ${name}`;
      const problem = reported.has(key) ? DUPLICATE_MESSAGE : findNameProblem(name);
      if (problem !== undefined) {
        errors.add(`the summaries of ${owner} were rejected: ${problem}`);
        continue;
      }
      reported.add(key);
      const summary = this.#reader.read(bytes, at, owner, errors);
      const timeMs = this.#ages.estimateTimeMs(key, localtimeS, receivedMs);
      const source = this.#source;
      this.#sink.acceptSummary({ kind, name, source, authority, facts, timeMs, tmaxS: this.#everyS, summary });
    }
    this.#ages.endDocument(complete);
    this.#reader.release();
    return reported.size;
  }
}
