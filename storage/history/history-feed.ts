/** Provides the history to outputs, in addition to the Archive interface. */
import type { Coverage } from "../../core/model/history/archive.js";
import type { PackedBatches } from "../worker/pack.js";

/** Samples with fromMs <= time < toMs. */
export interface PageQuery {
  readonly fromMs: number;
  readonly toMs: number;
  /** `next` of the previous page; 0 for the first. */
  readonly after: number;
}

export interface HeldQuery {
  readonly atMs: number;
  /** As in PageQuery. */
  readonly after: number;
}

export interface SamplesPage {
  /** All samples in the range of each series in the page. */
  readonly packed: PackedBatches;
  /** Start of the next page; absent if this is the last. */
  readonly next?: number | undefined;
}

export interface HistoryFeed {
  /** Intervals in which samples were written, in order of time. */
  written(): Promise<readonly Coverage[]>;
  /** Returns a page with samples of some series. */
  page(query: PageQuery): Promise<SamplesPage>;
  /** Returns the last sample of each numeric series before a time, if it was still valid then. */
  held(query: HeldQuery): Promise<SamplesPage>;
  /** @returns the time from which an output lacks samples, epoch ms; undefined if it has all */
  lacksFrom(output: string): Promise<number | undefined>;
  /** Survives the end of the process once it resolves. */
  setLacksFrom(output: string, fromMs: number | undefined): Promise<void>;
}
