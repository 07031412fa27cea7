/** Passes on the summaries of a document, after determining which are included in others. */
import type { FrameSink } from "../../../model/hosts/frame.js";
import { nameFault, quoteName } from "../../../model/hosts/names.js";
import type { FaultList } from "./error-list.js";
import type { SummariesPlace } from "./grid-stack.js";
import type { ReaderLimits } from "./limits.js";
import { SummariesAges } from "./summary-ages.js";
import { SummariesReader } from "./summary-reader.js";

const TWICE = "they appear twice, the first ones are kept; give grids and clusters different names";

export class SummariesTeller {
  readonly #source: string;
  readonly #sink: FrameSink;
  readonly #everyS: number;
  readonly #reader: SummariesReader;
  readonly #ages = new SummariesAges();

  /** @param everyS how often documents arrive, seconds */
  constructor(source: string, sink: FrameSink, everyS: number, limits: ReaderLimits) {
    this.#source = source;
    this.#sink = sink;
    this.#everyS = everyS;
    this.#reader = new SummariesReader(limits);
  }

  /**
   * @param receivedMs epoch ms on our clock
   * @param complete whether the document is complete
   * @returns number of grids and clusters passed on
   */
  report(
    places: readonly SummariesPlace[],
    bytes: Uint8Array,
    receivedMs: number,
    complete: boolean,
    faults: FaultList,
  ): number {
    const reported = new Set<string>();
    this.#reader.begin();
    for (const { kind, name, authority, facts, localtimeS, at } of places) {
      const owner = `${kind} ${quoteName(name)}`;
      const key = `${kind} ${name}`;
      const fault = reported.has(key) ? TWICE : nameFault(name);
      if (fault !== undefined) {
        faults.add(`the summaries of ${owner} are rejected: ${fault}`);
        continue;
      }
      reported.add(key);
      const summary = this.#reader.read(bytes, at, owner, faults);
      const timeMs = this.#ages.timeMs(key, localtimeS, receivedMs);
      const source = this.#source;
      this.#sink.acceptSummary({ kind, name, source, authority, facts, timeMs, tmaxS: this.#everyS, summary });
    }
    this.#ages.turn(complete);
    this.#reader.release();
    return reported.size;
  }
}
