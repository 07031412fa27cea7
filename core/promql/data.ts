/** The interface through which queries read series. */
import type { TimeSlicer } from "../base/time-slicer.js";
import type { Matcher } from "./ast.js";
import { QueryError } from "./error.js";
import type { Samples } from "./vector.js";

/** The samples of a series, and the rules for filling the gaps between them. */
export interface SeriesData extends Samples {
  /** How long a sample remains valid if no newer sample follows, in ms. */
  readonly holdMs: number;
  /**
   * Interval in ms at which a still-valid value is repeated in the input to range functions. If 0, values are not
   * repeated.
   */
  readonly repeatMs: number;
  /**
   * Times at which the series ended, in ascending epoch ms. An end invalidates the previous sample even if holdMs has
   * not elapsed.
   */
  readonly endsMs?: Float64Array;
}

export interface Selection {
  readonly matchers: readonly Matcher[];
  /**
   * The time range. All values that are valid at any time from fromMs to toMs are needed, so the first sample may
   * precede fromMs.
   */
  readonly fromMs: number;
  readonly toMs: number;
  /** If set, only the values at fromMs and each multiple of stepMs after it are needed; other samples may be omitted. */
  readonly stepMs?: number | undefined;
  /** Maximum number of matching series. Exceeding it causes a QueryError. */
  readonly seriesMax: number;
  readonly samplesMax: number;
  /** Called between series, so that other work on the thread can run. */
  readonly slicer?: TimeSlicer | undefined;
  readonly signal?: AbortSignal | undefined;
}

/** Creates the error that a source throws when it stops reading because too many series match. */
export function createTooManySeriesError(seriesMax: number): QueryError {
  return new QueryError("limit", `more than ${seriesMax} series match; specify a cluster, a host or a metric`);
}

export interface QueryData {
  /**
   * Reads the matching series, which are unique by name and labels.
   * @throws QueryError
   */
  select(selection: Selection): Promise<readonly SeriesData[]>;
}
