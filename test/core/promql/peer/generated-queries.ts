/** Generates queries for the generated data, each for a certain function, operator or aggregation. */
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
const MATCHES = [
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

const ONE_NAME_MATCHES = MATCHES.filter(([left]) => !left.startsWith("{"));

/** All series have different values at any time, because the order of equal ones is undefined. */
const RANKED = ["ranked", 'ranked{rack="r1"}', "(ranked < 0)", "-ranked", "ranked @ end()"] as const;

/** Without NaN and infinities, for functions whose treatment of these has changed in Prometheus. */
const FINITE = ["load", "temp", "requests_total", "power", "abs(temp)", "sum by (rack) (load)", "(load > 2)"] as const;

/** For large numbers, the results of these only show rounding errors. */
const PERIODIC = /^(sin|cos|tan)$/;

const DATES = /^(minute|hour|month|year|day.*)$/;

/** Functions that Debian's version of Prometheus does not have yet. */
const UNKNOWN_THERE = new Set(["histogram_fraction", "first_over_time"]);

const SUBJECTS = [...SIGNATURES.keys(), ...AGGREGATIONS, ...ARITHMETIC, ...COMPARISON, ...SET_OPERATORS].filter(
  (subject) => !UNKNOWN_THERE.has(subject),
);

const RANGES = ["43s", "1m3s", "3m3s", "5m3s", "13m3s"] as const;

/**
 * Prometheus 2.42 includes the start of a range, and Grate does not. Therefore, no generated step coincides with the start of
 * a range.
 */
export class QueryMaker {
  readonly #random: SeededRandom;

  constructor(random: SeededRandom) {
    this.#random = random;
  }

  /** @returns the i-th query; cycles through all subjects */
  query(i: number): string {
    const subject = SUBJECTS[i % SUBJECTS.length] as string;
    const text = this.#about(subject, 2);
    return this.#random.chance(0.15) ? `-${text}` : text;
  }

  /** Epoch seconds, ending in 5. */
  timeS(): number {
    return DATA_START_S + this.#random.below(DATA_SECONDS / 10 + 20) * 10 + 5;
  }

  #about(subject: string, depth: number): string {
    // Old versions kept the metric's name.
    if (subject === "atan2") return `sum without () (${this.#between(subject, depth)})`;
    if (SIGNATURES.has(subject)) return this.#call(subject, depth);
    if ((AGGREGATIONS as readonly string[]).includes(subject)) return this.#aggregation(subject, depth);
    return this.#between(subject, depth);
  }

  #between(subject: string, depth: number): string {
    const random = this.#random;
    const isSet = (SET_OPERATORS as readonly string[]).includes(subject);
    const bool = (COMPARISON as readonly string[]).includes(subject) && random.chance(0.4) ? " bool" : "";
    if (!isSet && random.chance(0.3)) {
      const sides = [subject === "atan2" ? random.pick(FINITE) : this.#vector(depth - 1), this.#scalar(depth - 1)];
      if (random.chance(0.5)) sides.reverse();
      return `${sides[0]} ${subject}${bool} ${sides[1]}`;
    }
    const [left, clause, right] = random.pick(subject === "atan2" ? ONE_NAME_MATCHES : MATCHES);
    const sides = [left, right].map((side) =>
      side.startsWith("sum") || random.chance(0.7) ? side : this.#changed(side),
    );
    const matching = isSet ? clause.replace(/group.*/, "") : clause;
    const text = `${sides[0]} ${subject}${bool} ${matching} ${sides[1]}`;
    if (depth < 2 || random.chance(0.7)) return `(${text})`;
    return `${text} ${random.pick(["+", "-", "*", "/", "%", "^", "and", "or", "unless", ">", "!="])} ${this.#vector(0)}`;
  }

  /** The same series with other values, or only some of them. */
  #changed(side: string): string {
    const number = this.#random.below(40) / 8;
    return this.#random.pick([
      `(${side} > ${number})`,
      `(${side} * ${number})`,
      `abs(${side})`,
      `(${side} < ${number})`,
    ]);
  }

  #vector(depth: number): string {
    const random = this.#random;
    if (depth <= 0 || random.chance(0.4)) return `${random.pick(SELECTORS)}${this.#shift()}`;
    const subject = random.pick(SUBJECTS);
    const returns = SIGNATURES.get(subject)?.returns ?? "vector";
    return returns === "vector" ? `(${this.#about(subject, depth - 1)})` : this.#vector(depth - 1);
  }

  #scalar(depth: number): string {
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

  #matrix(name: string, depth: number): string {
    const random = this.#random;
    if (name === "rate" || name === "increase") {
      return `${random.pick(["requests_total", "latency_bucket", "started_total"])}[${random.pick(RANGES)}]`;
    }
    // With a number that changes between steps, old versions moved the range despite @.
    if (name === "predict_linear" || name === "quantile_over_time")
      return `${random.pick(SELECTORS)}[${random.pick(RANGES)}] offset 10s`;
    const range = random.pick(RANGES);
    if (depth > 0 && random.chance(0.35)) {
      const step = random.pick(["", "10s", "30s", "1m", "2m"]);
      return `${this.#parenthesized(this.#vector(depth - 1))}[${range}:${step}]${this.#shift()}`;
    }
    return `${random.pick(SELECTORS)}[${range}]${this.#shift()}`;
  }

  #parenthesized(text: string): string {
    return /^[\w:]+$/.test(text) ? text : `(${text})`;
  }

  #shift(): string {
    const random = this.#random;
    const offset = random.chance(0.1) ? ` offset ${random.pick(["1m", "-2m", "5m10s"])}` : "";
    const at = random.chance(0.07) ? ` @ ${random.pick(["start()", "end()", `${this.timeS()}`])}` : "";
    return random.chance(0.5) ? offset + at : at + offset;
  }

  #aggregation(operator: string, depth: number): string {
    const random = this.#random;
    const labels = LABELS.filter(() => random.chance(0.25));
    if (random.chance(0.05)) labels.push("__name__" as never);
    // With three labels, 2.42 loses one after the first step.
    if (operator === "count_values") labels.splice(2);
    const grouping = random.pick([`by (${labels})`, `without (${labels})`, ""]);
    const parameter =
      operator === "count_values"
        ? `"${random.pick(["value", "host", "seen"])}", `
        : /k$|quantile/.test(operator)
          ? `${operator === "quantile" ? random.pick(["0.5", "0", "0.93", "1", "-1", "2", "NaN"]) : random.pick(["1", "2", "3", "0", "-1", "100", "2.7"])}, `
          : "";
    const operand = /k$/.test(operator)
      ? random.pick(RANKED)
      : /^std|_/.test(operator)
        ? random.pick(FINITE)
        : this.#vector(depth);
    const body = `(${parameter}${operand})`;
    return random.chance(0.5) ? `${operator} ${grouping} ${body}` : `${operator}${body} ${grouping}`;
  }

  #call(name: string, depth: number): string {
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
      return `label_replace(${this.#vector(depth - 1)}, "${target}", "${replacement}", "${source}", "${pattern}")`;
    }
    if (name === "label_join") {
      const sources = LABELS.filter(() => random.chance(0.3)).map((label) => `, "${label}"`);
      return `label_join(${this.#vector(depth - 1)}, "${random.pick(["new", "host"])}", "-"${sources.join("")})`;
    }
    if (name === "histogram_quantile") {
      const rates = [
        "latency_bucket",
        "rate(latency_bucket[5m3s])",
        "sum by (le, rack) (latency_bucket)",
        this.#vector(depth - 1),
      ];
      return `histogram_quantile(${random.pick(["0.5", "0.9", "0.99", "0", "1", "-1", "1.5", "NaN"])}, ${random.pick(rates)})`;
    }
    const { parameters, optional } = SIGNATURES.get(name) as NonNullable<ReturnType<typeof SIGNATURES.get>>;
    const kept = parameters.slice(0, parameters.length - random.below(optional + 1));
    const texts = kept.map((type) => {
      if (type === "matrix") return this.#matrix(name, depth);
      if (type === "vector") {
        if (DATES.test(name)) return `time() - 1e4 * ${random.pick(FINITE)}`;
        return PERIODIC.test(name) ? random.pick(FINITE) : this.#vector(depth);
      }
      return /^clamp|^pred/.test(name) ? `${random.below(9) - 4}` : this.#scalar(depth - 1);
    });
    return `${name}(${texts.join(", ")})`;
  }
}
