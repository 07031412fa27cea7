/** A PromQL expression as a tree. Positions are offsets into its text, for error messages. */

export interface Position {
  readonly from: number;
  readonly to: number;
}

export type ValueType = "vector" | "scalar" | "string" | "matrix";

export interface Matcher {
  readonly label: string;
  readonly operator: "=" | "!=" | "=~" | "!~";
  readonly value: string;
  /** For =~ and !~: whether the pattern matches the whole text. */
  readonly test?: (text: string) => boolean;
  /** Set if the pattern is only a list of texts: "n1|n2". */
  readonly texts?: ReadonlySet<string>;
}

/** The time that a selector or subquery uses instead of the time of evaluation. */
export interface TimeShift {
  /** How much earlier, ms; negative if later. */
  readonly offsetMs: number;
  /** A fixed time, independent of the time of evaluation: epoch ms, or the start or end of the query. */
  readonly at?: number | "start" | "end" | undefined;
}

export interface Selector extends Position {
  readonly kind: "selector";
  /** The metric's name is a normal matcher, and the first one if present. */
  readonly matchers: readonly Matcher[];
  readonly shift: TimeShift;
}

/** Samples of the last `rangeMs`, left-open: a sample at exactly t - rangeMs is excluded. */
export interface RangeSelector extends Position {
  readonly kind: "range";
  readonly selector: Selector;
  readonly rangeMs: number;
}

export interface Subquery extends Position {
  readonly kind: "subquery";
  readonly operand: Expression;
  readonly rangeMs: number;
  /** undefined: the default step. */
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

export const isComparison = (operator: BinaryOperator): operator is ComparisonOperator =>
  (COMPARISON as readonly string[]).includes(operator);

export interface Matching {
  /** on: only these labels are compared; ignoring: all others. The default is ignoring none. */
  readonly by: "on" | "ignoring";
  readonly labels: readonly string[];
  /** left: many series on the left match one on the right. */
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
  /** Only relevant if both sides are vectors. */
  readonly matching: Matching;
}

export const AGGREGATIONS = [
  "sum", "min", "max", "avg", "group", "stddev", "stdvar", "count", "count_values", "bottomk", "topk", "quantile",
] as const; // biome-ignore format: one glance
export type AggregationOperator = (typeof AGGREGATIONS)[number];

export interface Aggregation extends Position {
  readonly kind: "aggregation";
  readonly operator: AggregationOperator;
  readonly operand: Expression;
  /** For topk, bottomk, quantile and count_values. */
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
