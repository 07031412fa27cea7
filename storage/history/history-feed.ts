/** Methods that outputs use to read the history, beyond those in the Archive interface. */
import type { Coverage } from "../../core/model/history/archive.js";
import type { PackedBatches } from "../worker/pack.js";

/** Selects samples with fromMs <= time < toMs. */
export interface PageQuery {
  readonly fromMs: number;
  readonly toMs: number;
  /** The `next` cursor of the previous page; 0 for the first page. */
  readonly after: number;
}

export interface HeldQuery {
  readonly atMs: number;
  /** The paging cursor, as in PageQuery. */
  readonly after: number;
}

export interface SamplesPage {
  /** All samples in the range, for each series on this page. */
  readonly packed: PackedBatches;
  /** Cursor of the next page; absent on the last page. */
  readonly next?: number | undefined;
}

export interface HistoryFeed {
  /** Returns the intervals in which samples were written, in chronological order. */
  listIntervals(): Promise<readonly Coverage[]>;
  /** Returns one page of samples, covering some of the series. */
  readPage(query: PageQuery): Promise<SamplesPage>;
  /** Returns the last sample of each numeric series before a given time, if the sample was still valid at that time. */
  readHeldPage(query: HeldQuery): Promise<SamplesPage>;
  /** Returns the time (epoch ms) from which an output is missing samples, or undefined if it is up to date. */
  getBacklogStart(output: string): Promise<number | undefined>;
  /** Records the start of an output's backlog. Once the promise resolves, the value will survive a process exit. */
  setBacklogStart(output: string, fromMs: number | undefined): Promise<void>;
}
