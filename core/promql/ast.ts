/** The syntax tree of a PromQL expression. Positions are offsets into its text, for error messages. */

export interface Position {
  readonly from: number;
  readonly to: number;
}

export type ValueType = "vector" | "scalar" | "string" | "matrix";

export interface Matcher {
  readonly label: string;
  readonly operator: "=" | "!=" | "=~" | "!~";
  readonly value: string;
  /** For =~ and !~, tests whether the pattern matches the entire string. */
  readonly test?: (text: string) => boolean;
  /** The alternatives, if the pattern is just a list of literal strings such as "n1|n2". */
  readonly texts?: ReadonlySet<string>;
}

/** The offset and @ modifiers of a selector or subquery. */
export interface TimeShift {
  /** How far to shift back, in ms. Negative values shift forward. */
  readonly offsetMs: number;
  /** A fixed time, independent of the evaluation time: epoch ms, or the start or end of the query. */
  readonly at?: number | "start" | "end" | undefined;
}

export interface Selector extends Position {
  readonly kind: "selector";
  /** The label matchers. The metric name is an ordinary matcher, and comes first if present. */
  readonly matchers: readonly Matcher[];
  readonly shift: TimeShift;
}

/** Selects the samples from the last `rangeMs`. The range is left-open: a sample at exactly t - rangeMs is excluded. */
export interface RangeSelector extends Position {
  readonly kind: "range";
  readonly selector: Selector;
  readonly rangeMs: number;
}

export interface Subquery extends Position {
  readonly kind: "subquery";
  readonly operand: Expression;
  readonly rangeMs: number;
  /** The subquery's step; undefined selects the default. */
  readonly stepMs: number | undefined;
  readonly shift: TimeShift;
}

export interface NumberLiteral extends Position {
  readonly kind: "number";
  readonly value: number;
}

export interface StringLiteral extends Position {
  readonly kind: "string";
  readonly text: string;
}

export interface Unary extends Position {
  readonly kind: "negate";
  readonly operand: Expression;
}

export const ARITHMETIC = ["+", "-", "*", "/", "%", "^", "atan2"] as const;
export const COMPARISON = ["==", "!=", ">", "<", ">=", "<="] as const;
export const SET_OPERATORS = ["and", "or", "unless"] as const;
export type ArithmeticOperator = (typeof ARITHMETIC)[number];
export type ComparisonOperator = (typeof COMPARISON)[number];
export type SetOperator = (typeof SET_OPERATORS)[number];
export type BinaryOperator = ArithmeticOperator | ComparisonOperator | SetOperator;

/** Returns whether a binary operator is a comparison. */
export const isComparison = (operator: BinaryOperator): operator is ComparisonOperator =>
  (COMPARISON as readonly string[]).includes(operator);

export interface Matching {
  /**
   * How `labels` is used: "on" matches only on the listed labels, and "ignoring" matches on all other labels. By
   * default, no labels are ignored.
   */
  readonly by: "on" | "ignoring";
  readonly labels: readonly string[];
  /** The group modifier. "left" (group_left) means that many series on the left match one series on the right. */
  readonly group: "none" | "left" | "right";
  /** Labels that the result takes from the "one" side. */
  readonly include: readonly string[];
}

export interface Binary extends Position {
  readonly kind: "binary";
  readonly operator: BinaryOperator;
  readonly left: Expression;
  readonly right: Expression;
  /** Whether a comparison returns 0 or 1 instead of removing series. */
  readonly bool: boolean;
  /** How series are matched; only relevant if both sides are vectors. */
  readonly matching: Matching;
}

export const AGGREGATIONS = [
  "sum", "min", "max", "avg", "group", "stddev", "stdvar", "count", "count_values", "bottomk", "topk", "quantile",
] as const; // biome-ignore format: easier to scan as a compact list
export type AggregationOperator = (typeof AGGREGATIONS)[number];

export interface Aggregation extends Position {
  readonly kind: "aggregation";
  readonly operator: AggregationOperator;
  readonly operand: Expression;
  /** The parameter of topk, bottomk, quantile and count_values. */
  readonly parameter: Expression | undefined;
  readonly grouping: "by" | "without";
  readonly labels: readonly string[];
}

export interface Call extends Position {
  readonly kind: "call";
  readonly name: string;
  readonly parameters: readonly Expression[];
}

export type Expression =
  | Selector
  | RangeSelector
  | Subquery
  | NumberLiteral
  | StringLiteral
  | Unary
  | Binary
  | Aggregation
  | Call;
