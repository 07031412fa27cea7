/** An error in a query, with a message intended for the query's author. */
export class QueryError extends Error {
  override readonly name = "QueryError";
  /**
   * The kind of error:
   * - syntax: the query text is invalid
   * - evaluation: the query cannot be evaluated on this data
   * - limit: the query exceeded a resource limit
   * - canceled: the client disconnected
   */
  readonly reason: "syntax" | "evaluation" | "limit" | "timeout" | "canceled";
  /** Offset in the query text; undefined if the error has no position. */
  readonly offset: number | undefined;

  constructor(reason: QueryError["reason"], message: string, offset?: number) {
    super(message);
    this.reason = reason;
    this.offset = offset;
  }
}
