import type { Clock } from "../../core/base/clock.js";
import { TimeSlicer } from "../../core/base/time-slicer.js";
import type { Matcher } from "../../core/promql/ast.js";
import { QueryError } from "../../core/promql/error.js";
import type { QueryPort, SeriesName } from "../../core/promql/port.js";
import {
  DEFAULT_QUERY_LIMITS,
  type Query,
  type QueryLimits,
  type QueryResult,
  runQuery,
} from "../../core/promql/run.js";
import type { SeriesSource } from "./series-source.js";

/** Evaluates PromQL queries and lists series across all of the collector's data. */
export class Queries implements QueryPort {
  readonly #source: SeriesSource;
  readonly #clock: Clock;
  readonly #limits: QueryLimits;

  constructor(source: SeriesSource, clock: Clock, limits: QueryLimits = DEFAULT_QUERY_LIMITS) {
    this.#source = source;
    this.#clock = clock;
    this.#limits = limits;
  }

  query(query: Query, signal?: AbortSignal): Promise<QueryResult> {
    return runQuery(query, { data: this.#source, clock: this.#clock, limits: this.#limits, signal });
  }

  async series(
    selectors: readonly (readonly Matcher[])[],
    fromMs: number,
    toMs: number,
    signal?: AbortSignal,
  ): Promise<readonly SeriesName[]> {
    const slicer = new TimeSlicer(this.#clock, signal);
    const namesMax = this.#limits.seriesMax * 4;
    const seriesByKey = new Map<string, SeriesName>();
    for (const matchers of selectors) {
      for (const series of await this.#source.listNamesInRange(matchers, fromMs, toMs, slicer)) {
        const pause = slicer.next();
        if (pause !== undefined) await pause;
        if (series === undefined) continue;
        seriesByKey.set(`${series.name}\0${series.labels.key}`, series);
        if (seriesByKey.size > namesMax) {
          throw new QueryError("limit", `more than ${namesMax} series; specify a metric, cluster or host`);
        }
      }
    }
    return [...seriesByKey.values()];
  }
}
