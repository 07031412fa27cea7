import type {
  Archive,
  ArchiveTraits,
  SeriesBatch,
  SeriesQuery,
  SummaryTable,
} from "../../../core/model/history/archive.js";
import { MemoryArchive, type MemoryData } from "../../support/memory-archive.js";

/** An in-memory store with configurable traits. It fails on demand and records queries. */
export class FakeStore implements Archive {
  readonly traits: ArchiveTraits;
  readonly #inner: MemoryArchive;
  readonly queries: SeriesQuery[] = [];
  appends = 0;
  /** The number of summary tables passed at the end of each spill. */
  readonly summaryCounts: number[] = [];
  /** If set, every call throws this error. */
  error: Error | undefined;
  /** If set, every call waits for this promise. */
  gate: Promise<void> | undefined;

  constructor(traits: Partial<ArchiveTraits> = {}, data: MemoryData = new Map()) {
    this.#inner = new MemoryArchive(data);
    this.traits = { ...this.#inner.traits, ...traits };
  }

  async append(batches: readonly SeriesBatch[]): Promise<void> {
    this.appends++;
    await this.#beforeCall();
    await this.#inner.append(batches);
  }

  async endSpill(summaries: readonly SummaryTable[]): Promise<void> {
    await this.#beforeCall();
    this.summaryCounts.push(summaries.length);
  }

  async read(query: SeriesQuery) {
    this.queries.push(query);
    await this.#beforeCall();
    return this.#inner.read(query);
  }

  async coverage() {
    await this.#beforeCall();
    return this.#inner.coverage();
  }

  close(): Promise<void> {
    return this.#inner.close();
  }

  async #beforeCall(): Promise<void> {
    await this.gate;
    if (this.error !== undefined) throw this.error;
  }
}
