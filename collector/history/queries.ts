/** Answers PromQL over everything the collector has. */
import type { Clock } from "../../core/base/clock.js";
import { Turns } from "../../core/base/turns.js";
import type { Matcher } from "../../core/promql/ast.js";
import { QueryError } from "../../core/promql/error.js";
import type { QueryPort, SeriesName } from "../../core/promql/port.js";
import { type Answer, DEFAULT_QUERY_LIMITS, type Query, type QueryLimits, runQuery } from "../../core/promql/run.js";
import type { SeriesSource } from "./series-source.js";

export class Queries implements QueryPort {
  readonly #source: SeriesSource;
  readonly #clock: Clock;
  readonly #limits: QueryLimits;

  constructor(source: SeriesSource, clock: Clock, limits: QueryLimits = DEFAULT_QUERY_LIMITS) {
    this.#source = source;
    this.#clock = clock;
    this.#limits = limits;
  }

  query(query: Query, signal?: AbortSignal): Promise<Answer> {
    return runQuery(query, { data: this.#source, clock: this.#clock, limits: this.#limits, signal });
  }

  async series(
    selectors: readonly (readonly Matcher[])[],
    fromMs: number,
    toMs: number,
    signal?: AbortSignal,
  ): Promise<readonly SeriesName[]> {
    const turns = new Turns(this.#clock, signal);
    const namesMax = this.#limits.seriesMax * 4;
    const found = new Map<string, SeriesName>();
    for (const matchers of selectors) {
      for (const series of await this.#source.namesIn(matchers, fromMs, toMs, turns)) {
        const pause = turns.next();
        if (pause !== undefined) await pause;
        if (series === undefined) continue;
        found.set(`${series.name}\0${series.labels.key}`, series);
        if (found.size > namesMax) {
          throw new QueryError("limit", `more than ${namesMax} series; name a metric, cluster or host`);
        }
      }
    }
    return [...found.values()];
  }
}
