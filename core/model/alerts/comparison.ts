/** Detects simple conditions, which can be explained without PromQL: one metric compared with one number. */

const COMPARISON = /^([a-zA-Z_]\w*) *(>=?|<=?|==) *(-?[\d.]+)(?= and | unless |$)/;

export interface SimpleComparison {
  readonly metric: string;
  readonly direction: "over" | "below" | "at";
  readonly limit: number;
  /** Whether the condition has further parts. */
  readonly isPart: boolean;
}

/** @returns undefined if the condition begins differently */
export function comparisonOf(condition: string): SimpleComparison | undefined {
  const [comparison = "", metric = "", sign = "", limit] = COMPARISON.exec(condition) ?? [];
  if (comparison === "") return undefined;
  const direction = sign === "==" ? "at" : sign.startsWith(">") ? "over" : "below";
  return { metric, direction, limit: Number(limit), isPart: comparison.length < condition.length };
}

/** Hosts may have different limits ($limit in a condition), so an alert's evidence ends with the one that applied. */
export function limitText(limit: number): string {
  return ` (limit ${limit})`;
}

/** @param evidence of alerts of one trigger @returns undefined if there is no limit, or they differ */
export function commonLimit(evidence: Iterable<string>): number | undefined {
  const limits = new Set(Array.from(evidence, (text) => / \(limit (-?[\d.]+(?:e[-+]\d+)?)\)$/.exec(text)?.[1]));
  const [limit] = limits;
  return limits.size === 1 && limit !== undefined ? Number(limit) : undefined;
}
