/** The interface through which servers and commands run queries. */
import type { Matcher } from "./ast.js";
import type { Labels } from "./labels.js";
import type { Query, QueryResult } from "./run.js";

export interface SeriesName {
  readonly name: string;
  readonly labels: Labels;
}

export interface QueryPort {
  /**
   * Runs an instant or range query.
   * @throws QueryError
   */
  query(query: Query, signal?: AbortSignal): Promise<QueryResult>;

  /**
   * Returns the series that match any of the selectors and had a value in the range.
   * @param selectors each selector is a list of matchers, all of which must match
   * @throws QueryError
   */
  series(
    selectors: readonly (readonly Matcher[])[],
    fromMs: number,
    toMs: number,
    signal?: AbortSignal,
  ): Promise<readonly SeriesName[]>;
}
