/** A store in memory with configurable traits. It fails on demand and records queries. */
import type {
  Archive,
  ArchiveTraits,
  SeriesBatch,
  SeriesQuery,
  SummaryTable,
} from "../../../core/model/history/archive.js";
import { MemoryArchive, type MemoryData } from "../../support/memory-archive.js";

export class FakeStore implements Archive {
  readonly traits: ArchiveTraits;
  readonly #inner: MemoryArchive;
  readonly asked: SeriesQuery[] = [];
  appends = 0;
  /** Number of summary tables at the end of each spill. */
  readonly ends: number[] = [];
  /** Thrown by every call; undefined: calls succeed. */
  fault: Error | undefined;
  /** All calls wait for this. */
  gate: Promise<void> | undefined;

  constructor(traits: Partial<ArchiveTraits> = {}, data: MemoryData = new Map()) {
    this.#inner = new MemoryArchive(data);
    this.traits = { ...this.#inner.traits, ...traits };
  }

  async append(batches: readonly SeriesBatch[]): Promise<void> {
    this.appends++;
    await this.#meet();
    await this.#inner.append(batches);
  }

  async endSpill(summaries: readonly SummaryTable[]): Promise<void> {
    await this.#meet();
    this.ends.push(summaries.length);
  }

  async read(query: SeriesQuery) {
    this.asked.push(query);
    await this.#meet();
    return this.#inner.read(query);
  }

  async coverage() {
    await this.#meet();
    return this.#inner.coverage();
  }

  close(): Promise<void> {
    return this.#inner.close();
  }

  async #meet(): Promise<void> {
    await this.gate;
    if (this.fault !== undefined) throw this.fault;
  }
}
