/** Detects simple conditions, which can be explained without PromQL: one metric compared with one number. */

const COMPARISON_PATTERN = /^([a-zA-Z_]\w*) *(>=?|<=?|==) *(-?[\d.]+)(?= and | unless |$)/;

export interface SimpleComparison {
  readonly metric: string;
  readonly direction: "over" | "below" | "at";
  readonly limit: number;
  /** Whether the condition has additional terms after the comparison. */
  readonly isPartial: boolean;
}

/** Parses the simple comparison at the start of a condition; undefined if it does not start with one. */
export function parseSimpleComparison(condition: string): SimpleComparison | undefined {
  const [comparison = "", metric = "", sign = "", limit] = COMPARISON_PATTERN.exec(condition) ?? [];
  if (comparison === "") return undefined;
  const direction = sign === "==" ? "at" : sign.startsWith(">") ? "over" : "below";
  return { metric, direction, limit: Number(limit), isPartial: comparison.length < condition.length };
}

/**
 * Formats the suffix that states the limit. Hosts may have different limits ($limit in a condition), so an alert's
 * evidence ends with the limit that applied.
 */
export function formatLimitSuffix(limit: number): string {
  return ` (limit ${limit})`;
}

/**
 * Finds the limit stated in the evidence of all of a trigger's alerts. Returns undefined if there is no limit or the
 * limits differ.
 */
export function findCommonLimit(evidence: Iterable<string>): number | undefined {
  const limits = new Set(Array.from(evidence, (text) => / \(limit (-?[\d.]+(?:e[-+]\d+)?)\)$/.exec(text)?.[1]));
  const [limit] = limits;
  return limits.size === 1 && limit !== undefined ? Number(limit) : undefined;
}
