/** The interface through which servers and commands run queries. */
import type { Matcher } from "./ast.js";
import type { Labels } from "./labels.js";
import type { Answer, Query } from "./run.js";

export interface SeriesName {
  readonly name: string;
  readonly labels: Labels;
}

export interface QueryPort {
  /** @throws QueryError */
  query(query: Query, signal?: AbortSignal): Promise<Answer>;

  /**
   * Returns the series that match any of the selectors and had a value in the range.
   * @param selectors lists of matchers, all of which must match
   * @throws QueryError
   */
  series(
    selectors: readonly (readonly Matcher[])[],
    fromMs: number,
    toMs: number,
    signal?: AbortSignal,
  ): Promise<readonly SeriesName[]>;
}
