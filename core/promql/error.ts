/** An error of a query, with a message for its author. */
export class QueryError extends Error {
  override readonly name = "QueryError";
  /** syntax: of the text; evaluation: the data does not fit; limit: it needs too much; canceled: the client has left. */
  readonly reason: "syntax" | "evaluation" | "limit" | "timeout" | "canceled";
  /** Position in the text; undefined if the error has none. */
  readonly offset: number | undefined;

  constructor(reason: QueryError["reason"], message: string, offset?: number) {
    super(message);
    this.reason = reason;
    this.offset = offset;
  }
}
