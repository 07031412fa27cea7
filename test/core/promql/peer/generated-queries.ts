import { AGGREGATIONS, ARITHMETIC, COMPARISON, SET_OPERATORS } from "../../../../core/promql/ast.js";
import { SIGNATURES } from "../../../../core/promql/functions/signatures.js";
import type { SeededRandom } from "../../../support/seeded-random.js";
import { DATA_SECONDS, DATA_START_S } from "./generated-data.js";

const SELECTORS = [
  "load",
  "load",
  "load{rack='r1'}",
  'load{host=~"n[1-3]",job!="batch"}',
  "temp",
  'temp{sensor="a"}',
  'temp{host!~"n1|n2"}',
  "odd",
  "requests_total",
  "started_total",
  "latency_bucket",
  "power",
  "quota",
  "site",
  "info",
  "nothing",
  '{__name__=~"load|power"}',
  '{__name__=~"load|started_total",rack="r1"}',
  '{host="n2",__name__!~"latency.*|temp"}',
] as const;

const LABELS = ["host", "rack", "job", "sensor", "le", "code", "os", "nothing"] as const;

/** Pairs of matching vectors, with the required clause. */
const VECTOR_MATCHES = [
  ["load", "", "started_total"],
  ["load", "", "load"],
  ['{__name__=~"load|power"}', "", '{__name__=~"load|power"}'],
  ["load", "on(host)", "info"],
  ["load", "on(host) group_left(os)", "info"],
  ["load", "on(host) group_left()", "info"],
  ["info", "on(host) group_right(os, note)", "load"],
  ["temp", "on(host) group_left", "load"],
  ["temp", "ignoring(sensor) group_left(rack)", "load"],
  ["load", "ignoring(sensor) group_right", "temp"],
  ["load", "on(rack) group_left", "power"],
  ["power", "on(rack) group_right(nothing)", "load"],
  ["load", "on(job) group_left", "quota"],
  ["load", "on(rack)", "power"],
  ["sum by (rack) (load)", "", "power"],
  ["power", "ignoring(job)", "max by (rack, job) (load)"],
  ["site", "on()", "site"],
  ['{__name__=~"load|started_total"}', "on(host) group_left", "info"],
  ['{__name__=~"load|started_total"}', "", "odd"],
  ['{__name__=~"load|started_total"}', "on(__name__, host)", "load"],
  ["load", "on(host, __name__)", "load"],
  ["latency_bucket", "ignoring(le, sensor) group_left", 'temp{sensor="b"}'],
] as const;

const ONE_NAME_MATCHES = VECTOR_MATCHES.filter(([left]) => !left.startsWith("{"));

/** Vectors whose series never have equal values at the same time. Ties are avoided because their order is undefined. */
const TIE_FREE_VECTORS = ["ranked", 'ranked{rack="r1"}', "(ranked < 0)", "-ranked", "ranked @ end()"] as const;

/**
 * Vectors without NaN or infinities. They are used for functions that handle those values differently across Prometheus
 * versions.
 */
const FINITE_VECTORS = [
  "load",
  "temp",
  "requests_total",
  "power",
  "abs(temp)",
  "sum by (rack) (load)",
  "(load > 2)",
] as const;

/** Functions whose results for large inputs are dominated by rounding error. */
const PERIODIC_FUNCTIONS = /^(sin|cos|tan)$/;

const DATES = /^(minute|hour|month|year|day.*)$/;

/** Functions that Debian's version of Prometheus does not have yet. */
const UNSUPPORTED_BY_PROMETHEUS = new Set(["histogram_fraction", "first_over_time"]);

const SUBJECTS = [...SIGNATURES.keys(), ...AGGREGATIONS, ...ARITHMETIC, ...COMPARISON, ...SET_OPERATORS].filter(
  (subject) => !UNSUPPORTED_BY_PROMETHEUS.has(subject),
);

const RANGES = ["43s", "1m3s", "3m3s", "5m3s", "13m3s"] as const;

/**
 * Generates queries for the generated data, each targeting one function, operator or aggregation. Prometheus 2.42
 * includes the start of a range and Grate does not, so no generated step coincides with the start of a range.
 */
export class QueryGenerator {
  readonly #random: SeededRandom;

  constructor(random: SeededRandom) {
    this.#random = random;
  }

  /** Returns the i-th query. Successive queries cycle through all functions, operators and aggregations. */
  query(i: number): string {
    const subject = SUBJECTS[i % SUBJECTS.length] as string;
    const text = this.#generateExpression(subject, 2);
    return this.#random.chance(0.15) ? `-${text}` : text;
  }

  /** Returns a random Unix time in seconds whose last digit is 5. */
  timeS(): number {
    return DATA_START_S + this.#random.below(DATA_SECONDS / 10 + 20) * 10 + 5;
  }

  #generateExpression(subject: string, depth: number): string {
    // Older Prometheus versions kept the metric name.
    if (subject === "atan2") return `sum without () (${this.#generateBinary(subject, depth)})`;
    if (SIGNATURES.has(subject)) return this.#generateCall(subject, depth);
    if ((AGGREGATIONS as readonly string[]).includes(subject)) return this.#generateAggregation(subject, depth);
    return this.#generateBinary(subject, depth);
  }

  #generateBinary(subject: string, depth: number): string {
    const random = this.#random;
    const isSet = (SET_OPERATORS as readonly string[]).includes(subject);
    const bool = (COMPARISON as readonly string[]).includes(subject) && random.chance(0.4) ? " bool" : "";
    if (!isSet && random.chance(0.3)) {
      const sides = [
        subject === "atan2" ? random.pick(FINITE_VECTORS) : this.#generateVector(depth - 1),
        this.#generateScalar(depth - 1),
      ];
      if (random.chance(0.5)) sides.reverse();
      return `${sides[0]} ${subject}${bool} ${sides[1]}`;
    }
    const [left, clause, right] = random.pick(subject === "atan2" ? ONE_NAME_MATCHES : VECTOR_MATCHES);
    const sides = [left, right].map((side) =>
      side.startsWith("sum") || random.chance(0.7) ? side : this.#generateVariant(side),
    );
    const matching = isSet ? clause.replace(/group.*/, "") : clause;
    const text = `${sides[0]} ${subject}${bool} ${matching} ${sides[1]}`;
    if (depth < 2 || random.chance(0.7)) return `(${text})`;
    return `${text} ${random.pick(["+", "-", "*", "/", "%", "^", "and", "or", "unless", ">", "!="])} ${this.#generateVector(0)}`;
  }

  /** Returns an expression for the same series with different values, or for a subset of them. */
  #generateVariant(side: string): string {
    const number = this.#random.below(40) / 8;
    return this.#random.pick([
      `(${side} > ${number})`,
      `(${side} * ${number})`,
      `abs(${side})`,
      `(${side} < ${number})`,
    ]);
  }

  #generateVector(depth: number): string {
    const random = this.#random;
    if (depth <= 0 || random.chance(0.4)) return `${random.pick(SELECTORS)}${this.#generateTimeShift()}`;
    const subject = random.pick(SUBJECTS);
    const returns = SIGNATURES.get(subject)?.returns ?? "vector";
    return returns === "vector" ? `(${this.#generateExpression(subject, depth - 1)})` : this.#generateVector(depth - 1);
  }

  #generateScalar(depth: number): string {
    const random = this.#random;
    const number = random.pick(["0", "1", "2", "3", "0.5", "0.9", "-1", "1e1", "0x10", "NaN", "Inf", "-Inf", "2.25"]);
    if (depth <= 0 || random.chance(0.7)) return number;
    return random.pick([
      `(${number} * 2)`,
      "scalar(site)",
      `scalar(${random.pick(SELECTORS)})`,
      "(time() % 7)",
      "(2 ^ 3 ^ 0.5 - 1)",
    ]);
  }

  #generateMatrix(name: string, depth: number): string {
    const random = this.#random;
    if (name === "rate" || name === "increase") {
      return `${random.pick(["requests_total", "latency_bucket", "started_total"])}[${random.pick(RANGES)}]`;
    }
    // When the scalar argument changes between steps, older Prometheus versions moved the range despite the @ modifier.
    if (name === "predict_linear" || name === "quantile_over_time")
      return `${random.pick(SELECTORS)}[${random.pick(RANGES)}] offset 10s`;
    const range = random.pick(RANGES);
    if (depth > 0 && random.chance(0.35)) {
      const step = random.pick(["", "10s", "30s", "1m", "2m"]);
      return `${this.#generateParenthesized(this.#generateVector(depth - 1))}[${range}:${step}]${this.#generateTimeShift()}`;
    }
    return `${random.pick(SELECTORS)}[${range}]${this.#generateTimeShift()}`;
  }

  #generateParenthesized(text: string): string {
    return /^[\w:]+$/.test(text) ? text : `(${text})`;
  }

  #generateTimeShift(): string {
    const random = this.#random;
    const offset = random.chance(0.1) ? ` offset ${random.pick(["1m", "-2m", "5m10s"])}` : "";
    const at = random.chance(0.07) ? ` @ ${random.pick(["start()", "end()", `${this.timeS()}`])}` : "";
    return random.chance(0.5) ? offset + at : at + offset;
  }

  #generateAggregation(operator: string, depth: number): string {
    const random = this.#random;
    const labels = LABELS.filter(() => random.chance(0.25));
    if (random.chance(0.05)) labels.push("__name__" as never);
    // With three labels, Prometheus 2.42 drops one of them after the first step.
    if (operator === "count_values") labels.splice(2);
    const grouping = random.pick([`by (${labels})`, `without (${labels})`, ""]);
    const parameter =
      operator === "count_values"
        ? `"${random.pick(["value", "host", "seen"])}", `
        : /k$|quantile/.test(operator)
          ? `${operator === "quantile" ? random.pick(["0.5", "0", "0.93", "1", "-1", "2", "NaN"]) : random.pick(["1", "2", "3", "0", "-1", "100", "2.7"])}, `
          : "";
    const operand = /k$/.test(operator)
      ? random.pick(TIE_FREE_VECTORS)
      : /^std|_/.test(operator)
        ? random.pick(FINITE_VECTORS)
        : this.#generateVector(depth);
    const body = `(${parameter}${operand})`;
    return random.chance(0.5) ? `${operator} ${grouping} ${body}` : `${operator}${body} ${grouping}`;
  }

  #generateCall(name: string, depth: number): string {
    const random = this.#random;
    if (name === "label_replace") {
      const target = random.pick(["host", "new", "rack"]);
      const [replacement, source, pattern] = random.pick([
        ["$1", "host", "n(.)"],
        // biome-ignore lint/suspicious/noTemplateCurlyInString: the group's name in the pattern
        ["x-$1-${two}$$", "rack", "(r)(?P<two>.)"],
        ["$3", "job", "(.*)"],
        ["", "host", "n.*"],
        ["same", "nothing", ""],
        ["$0", "__name__", "l.*"],
      ]);
      return `label_replace(${this.#generateVector(depth - 1)}, "${target}", "${replacement}", "${source}", "${pattern}")`;
    }
    if (name === "label_join") {
      const sources = LABELS.filter(() => random.chance(0.3)).map((label) => `, "${label}"`);
      return `label_join(${this.#generateVector(depth - 1)}, "${random.pick(["new", "host"])}", "-"${sources.join("")})`;
    }
    if (name === "histogram_quantile") {
      const rates = [
        "latency_bucket",
        "rate(latency_bucket[5m3s])",
        "sum by (le, rack) (latency_bucket)",
        this.#generateVector(depth - 1),
      ];
      return `histogram_quantile(${random.pick(["0.5", "0.9", "0.99", "0", "1", "-1", "1.5", "NaN"])}, ${random.pick(rates)})`;
    }
    const { parameters, optional } = SIGNATURES.get(name) as NonNullable<ReturnType<typeof SIGNATURES.get>>;
    const usedParameters = parameters.slice(0, parameters.length - random.below(optional + 1));
    const texts = usedParameters.map((type) => {
      if (type === "matrix") return this.#generateMatrix(name, depth);
      if (type === "vector") {
        if (DATES.test(name)) return `time() - 1e4 * ${random.pick(FINITE_VECTORS)}`;
        return PERIODIC_FUNCTIONS.test(name) ? random.pick(FINITE_VECTORS) : this.#generateVector(depth);
      }
      return /^clamp|^pred/.test(name) ? `${random.below(9) - 4}` : this.#generateScalar(depth - 1);
    });
    return `${name}(${texts.join(", ")})`;
  }
}
