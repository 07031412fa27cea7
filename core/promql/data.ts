/** The interface through which queries read series. */
import type { Turns } from "../base/turns.js";
import type { Matcher } from "./ast.js";
import { QueryError } from "./error.js";
import type { Samples } from "./vector.js";

/** Samples of a series, and what is known about the time between them. */
export interface SeriesData extends Samples {
  /** How long a sample is valid if no other follows, ms. */
  readonly holdMs: number;
  /** Interval at which functions of ranges see a valid value again, ms; 0: each sample only once. */
  readonly repeatMs: number;
  /** Times at which the series ended, even if its value was still valid; epoch ms, ascending. */
  readonly endsMs?: Float64Array;
}

export interface Selection {
  readonly matchers: readonly Matcher[];
  /** The values that are valid at any time from fromMs to toMs are needed, so the first sample may be older. */
  readonly fromMs: number;
  readonly toMs: number;
  /** If set, only the values at fromMs and each multiple of stepMs after it are needed; other samples may be omitted. */
  readonly stepMs?: number | undefined;
  /** If more series match, a QueryError is thrown. */
  readonly seriesMax: number;
  readonly samplesMax: number;
  /** Used between two series, so that other work on the thread can run. */
  readonly turns?: Turns | undefined;
  readonly signal?: AbortSignal | undefined;
}

/** Thrown by a source that stops reading because too many series match. */
export function tooManySeries(seriesMax: number): QueryError {
  return new QueryError("limit", `more than ${seriesMax} series match; name a cluster, a host or a metric`);
}

export interface QueryData {
  /** Series are unique by name and labels. @throws QueryError */
  select(selection: Selection): Promise<readonly SeriesData[]>;
}
