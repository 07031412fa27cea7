/** PromQL's functions, including those of ranges and labels. */
import type { Call, Expression } from "../ast.js";
import { QueryError } from "../error.js";
import { type Bucket, histogramFraction, histogramQuantile } from "../functions/histogram.js";
import { OF_NUMBER, OF_TIME, round } from "../functions/numbers.js";
import { KEEPS_NAME, OVER_TIME, pairsUpTo, type RangeView } from "../functions/over-time.js";
import { Labels, METRIC_NAME, NO_LABELS } from "../labels.js";
import { parseNumber } from "../parse/literals.js";
import { Pattern } from "../parse/matcher.js";
import { Rows } from "../rows.js";
import { commonName, nameOf, type Scalar, type Value, type Vector } from "../vector.js";
import { byValue, reordered } from "./aggregate.js";
import { type CellBudget, inPieces } from "./budget.js";
import type { Evaluation } from "./evaluation.js";
import { merged, withoutName } from "./names.js";

/** Number of samples processed between two yields. */
const SAMPLES_AT_ONCE = 100_000;
/** Number of histogram buckets processed between two yields; fewer, because each is an object. */
const BUCKETS_AT_ONCE = 10_000;

/** Maximum length of labels created by queries: a label joined with itself doubles each time. */
export const MADE_LABEL_CHARS_MAX = 16_384;

export function* callFunction(evaluator: Evaluation, node: Call, timesMs: Float64Array): Generator<void, Value> {
  const { name, parameters } = node;
  const steps = timesMs.length;
  const first = parameters[0] as Expression;
  if (name === "time") return { kind: "scalar", values: seconds(timesMs) };
  if (name === "pi") return { kind: "scalar", values: new Float64Array(steps).fill(Math.PI) };
  const ofNumber = OF_NUMBER[name];
  if (ofNumber !== undefined)
    return yield* mapped(evaluator.budget, yield* evaluator.vector(first, timesMs), steps, ofNumber);
  const ofTime = OF_TIME[name];
  if (ofTime !== undefined) {
    const times = first === undefined ? vectorOf(seconds(timesMs)) : yield* evaluator.vector(first, timesMs);
    return yield* mapped(evaluator.budget, times, steps, ofTime);
  }
  if (OVER_TIME[name] !== undefined) {
    const result = yield* overTime(evaluator, name, parameters, timesMs);
    return KEEPS_NAME.has(name) ? result : yield* withoutName(result, steps);
  }
  const special = SPECIAL[name];
  if (special === undefined) throw new Error(`BUG: no function ${name}`);
  return yield* special(evaluator, parameters, timesMs);
}

type Special = (
  evaluator: Evaluation,
  parameters: readonly Expression[],
  timesMs: Float64Array,
) => Generator<void, Value>;

const SPECIAL: Readonly<Record<string, Special>> = {
  *vector(evaluator, [number], timesMs) {
    return vectorOf((yield* evaluator.scalar(number as Expression, timesMs)).values);
  },
  *scalar(evaluator, [operand], timesMs) {
    const vector = yield* evaluator.vector(operand as Expression, timesMs);
    const steps = timesMs.length;
    const values = new Float64Array(steps).fill(Number.NaN);
    const counts = new Uint32Array(steps);
    yield* inPieces(vector.values.length, (from, to) => {
      for (let i = from; i < to; i++) {
        if (vector.present[i] !== 1) continue;
        const step = i % steps;
        const count = (counts[step] as number) + 1;
        counts[step] = count;
        values[step] = count === 1 ? (vector.values[i] as number) : Number.NaN;
      }
    });
    return { kind: "scalar", values };
  },
  *timestamp(evaluator, [operand], timesMs) {
    const node = operand as Expression;
    if (node.kind === "selector") {
      return yield* withoutName(yield* evaluator.instant(node, timesMs, "time"), timesMs.length);
    }
    const vector = yield* evaluator.vector(node, timesMs);
    const times = seconds(timesMs);
    return yield* mapped(evaluator.budget, vector, times.length, (_, step) => times[step] as number);
  },
  *absent(evaluator, [operand], timesMs) {
    const vector = yield* evaluator.absent.vector(operand as Expression, timesMs);
    return yield* absenceOf(operand as Expression, vector, timesMs.length);
  },
  *absent_over_time(evaluator, [operand], timesMs) {
    const node = operand as Expression;
    const found = yield* overTime(evaluator.absent, "present_over_time", [node], timesMs);
    return yield* absenceOf(node, found, timesMs.length);
  },
  *clamp(evaluator, parameters, timesMs) {
    const { vector, numbers } = yield* withNumbers(evaluator, parameters, timesMs);
    const [least, most] = numbers.map(({ values }) => values) as [Float64Array, Float64Array];
    const steps = timesMs.length;
    const present = new Uint8Array(vector.present);
    yield* inPieces(present.length, (from, to) => {
      for (let i = from; i < to; i++) if ((least[i % steps] as number) > (most[i % steps] as number)) present[i] = 0;
    });
    return yield* mapped(evaluator.budget, { ...vector, present }, steps, (x, step) =>
      Math.max(least[step] as number, Math.min(most[step] as number, x)),
    );
  },
  clamp_max: ofValueAndNumber(Math.min),
  clamp_min: ofValueAndNumber(Math.max),
  round: ofValueAndNumber(round),
  *sort(evaluator, [operand], timesMs) {
    return sorted(yield* evaluator.vector(operand as Expression, timesMs), timesMs.length, 1);
  },
  *sort_desc(evaluator, [operand], timesMs) {
    return sorted(yield* evaluator.vector(operand as Expression, timesMs), timesMs.length, -1);
  },
  *histogram_quantile(evaluator, [q, operand], timesMs) {
    const { values } = yield* evaluator.scalar(q as Expression, timesMs);
    const vector = yield* evaluator.vector(operand as Expression, timesMs);
    return yield* ofHistograms(evaluator.budget, vector, timesMs.length, (buckets, step) =>
      histogramQuantile(values[step] as number, buckets),
    );
  },
  *histogram_fraction(evaluator, [from, to, operand], timesMs) {
    const lower = yield* evaluator.scalar(from as Expression, timesMs);
    const upper = yield* evaluator.scalar(to as Expression, timesMs);
    const vector = yield* evaluator.vector(operand as Expression, timesMs);
    return yield* ofHistograms(evaluator.budget, vector, timesMs.length, (buckets, step) =>
      histogramFraction(lower.values[step] as number, upper.values[step] as number, buckets),
    );
  },
  *label_replace(evaluator, [operand, ...texts], timesMs) {
    const [label, replacement, source, pattern] = texts.map(textOf) as [string, string, string, string];
    checkLabel(label, texts[0]);
    const compiled = new Pattern(pattern, texts[3]?.from);
    const template = templateOf(replacement);
    const vector = yield* evaluator.vector(operand as Expression, timesMs);
    return yield* relabeled(evaluator.budget, vector, timesMs.length, label, (get) => {
      const match = compiled.match(get(source));
      if (match === undefined) return undefined;
      return template.map(({ text, group }) => {
        if (group === undefined) return text;
        if (!/^\d+$/.test(group)) return namedGroup(match, group);
        return Number(group) <= match.groupCount() ? (match.group(Number(group)) ?? "") : "";
      });
    });
  },
  *label_join(evaluator, [operand, ...texts], timesMs) {
    const [label, separator, ...sources] = texts.map(textOf) as [string, string, ...string[]];
    checkLabel(label, texts[0]);
    const vector = yield* evaluator.vector(operand as Expression, timesMs);
    return yield* relabeled(evaluator.budget, vector, timesMs.length, label, (get) =>
      sources.flatMap((source, i) => (i === 0 ? [get(source)] : [separator, get(source)])),
    );
  },
};

/** The number defaults to 1. */
function ofValueAndNumber(change: (x: number, number: number) => number): Special {
  return function* (evaluator, parameters, timesMs) {
    const { vector, numbers } = yield* withNumbers(evaluator, parameters, timesMs);
    return yield* mapped(evaluator.budget, vector, timesMs.length, (x, step) =>
      change(x, numbers[0]?.values[step] ?? 1),
    );
  };
}

const seconds = (timesMs: Float64Array) => timesMs.map((timeMs) => timeMs / 1_000);
const textOf = (node: Expression) => (node.kind === "string" ? node.text : "");

function one(labels: Labels, values: Float64Array, present: Uint8Array): Vector {
  return { kind: "vector", rows: new Rows([labels]), name: "", values, present };
}

function vectorOf(values: Float64Array): Vector {
  return one(NO_LABELS, values, new Uint8Array(values.length).fill(1));
}

function* mapped(
  budget: CellBudget,
  vector: Vector,
  steps: number,
  change: (x: number, step: number) => number,
): Generator<void, Vector> {
  budget.take(vector.values.length);
  const values = new Float64Array(vector.values.length);
  yield* inPieces(values.length, (from, to) => {
    for (let i = from; i < to; i++) {
      if (vector.present[i] === 1) values[i] = change(vector.values[i] as number, i % steps);
    }
  });
  return yield* withoutName({ ...vector, values }, steps);
}

/** @returns a series that is 1 at each step where the vector, the result of the node, has no value */
function* absenceOf(node: Expression, { present }: Vector, steps: number): Generator<void, Vector> {
  const gaps = new Uint8Array(steps).fill(1);
  yield* inPieces(present.length, (from, to) => {
    for (let i = from; i < to; i++) if (present[i] === 1) gaps[i % steps] = 0;
  });
  return one(labelsOfMissing(node), new Float64Array(steps).fill(1), gaps);
}

function* withNumbers(evaluator: Evaluation, [operand, ...others]: readonly Expression[], timesMs: Float64Array) {
  const numbers: Scalar[] = [];
  for (const other of others) numbers.push(yield* evaluator.scalar(other, timesMs));
  return { vector: yield* evaluator.vector(operand as Expression, timesMs), numbers };
}

function* overTime(
  evaluator: Evaluation,
  name: string,
  parameters: readonly Expression[],
  timesMs: Float64Array,
): Generator<void, Vector> {
  const isRange = ({ kind }: Expression) => kind === "range" || kind === "subquery";
  const number = parameters.find((node) => !isRange(node));
  const numbers = number && (yield* evaluator.scalar(number, timesMs)).values;
  const range = parameters.find(isRange) as Expression;
  const kept = evaluator.overTime(name, range, numbers?.[0] ?? 0, timesMs);
  if (kept !== undefined) return KEEPS_NAME.has(name) ? kept : yield* withoutName(kept, timesMs.length);
  const { series, endsMs, rangeMs, samples: samplesOf } = yield* evaluator.ranges(range, timesMs);
  const calculate = OVER_TIME[name] as (typeof OVER_TIME)[string];
  const steps = timesMs.length;
  const { values, present } = evaluator.budget.cells(series.length, steps);
  let seen = 0;
  for (let row = 0; row < series.length; row++) {
    const { timesMs: takenMs, values: taken } = samplesOf(row);
    seen += takenMs.length;
    const view: RangeView = { timesMs: takenMs, values: taken, from: 0, to: 0, startMs: 0, endMs: 0, nowMs: 0 };
    const sums = steps === 1 ? undefined : pairsUpTo(name, taken);
    for (let step = 0; step < steps; step++) {
      view.endMs = endsMs[step] as number;
      view.startMs = view.endMs - rangeMs;
      view.nowMs = timesMs[step] as number;
      while (view.to < takenMs.length && (takenMs[view.to] as number) <= view.endMs) view.to++;
      while (view.from < view.to && (takenMs[view.from] as number) <= view.startMs) view.from++;
      seen += sums === undefined ? view.to - view.from : 1;
      if (seen > SAMPLES_AT_ONCE) {
        seen = 0;
        yield;
      }
      if (view.to === view.from) continue;
      const result =
        sums === undefined
          ? calculate(view, numbers?.[step] ?? 0)
          : (sums[view.to - 1] as number) - (sums[view.from] as number);
      if (result === undefined) continue;
      values[row * steps + step] = result;
      present[row * steps + step] = 1;
    }
  }
  return {
    kind: "vector",
    rows: new Rows(series.map(({ labels }) => labels)),
    name: commonName(series.map((samples) => samples.name)),
    values,
    present,
  };
}

/** @returns the labels that the missing series would have, as far as the selector determines them */
export function labelsOfMissing(node: Expression): Labels {
  const selector = node.kind === "range" ? node.selector : node;
  if (selector.kind !== "selector") return NO_LABELS;
  const wanted = new Map<string, string>();
  const unclear = new Set([METRIC_NAME]);
  for (const { label, operator, value } of selector.matchers) {
    if (operator !== "=" || wanted.has(label)) unclear.add(label);
    else wanted.set(label, value);
  }
  return Labels.of([...wanted].filter(([label]) => !unclear.has(label)));
}

/** Results of range queries are not sorted. */
function sorted(vector: Vector, steps: number, direction: 1 | -1): Vector {
  if (steps !== 1) return vector;
  const order = vector.rows.labels.map((_, row) => row).filter((row) => vector.present[row] === 1);
  order.sort(byValue(direction, (row) => vector.values[row] as number));
  return reordered(vector, order);
}

function* ofHistograms(
  budget: CellBudget,
  vector: Vector,
  steps: number,
  calculate: (buckets: readonly Bucket[], step: number) => number,
): Generator<void, Vector> {
  const { groups, groupOf } = vector.rows.group("without", ["le"]);
  const members: { row: number; upperBound: number }[][] = groups.labels.map(() => []);
  for (const [row, labels] of vector.rows.labels.entries()) {
    const upperBound = parseNumber(labels.get("le"));
    if (upperBound !== undefined) members[groupOf[row] as number]?.push({ row, upperBound });
  }
  const { values, present } = budget.cells(groups.count, steps);
  let seen = 0;
  for (const [group, rows] of members.entries()) {
    for (let step = 0; step < steps; step++) {
      seen += rows.length;
      if (seen > BUCKETS_AT_ONCE) {
        seen = 0;
        yield;
      }
      const there = rows.filter(({ row }) => vector.present[row * steps + step] === 1);
      if (there.length === 0) continue;
      if (new Set(there.map(({ row }) => nameOf(vector, row))).size > 1) {
        throw new QueryError("evaluation", "histograms that differ only in the metric's name become the same here");
      }
      const buckets = there.map(({ row, upperBound }) => ({
        upperBound,
        count: vector.values[row * steps + step] as number,
      }));
      present[group * steps + step] = 1;
      values[group * steps + step] = calculate(buckets, step);
    }
  }
  return { kind: "vector", rows: groups, name: "", values, present };
}

function checkLabel(label: string, node: Expression | undefined): void {
  if (label !== "") return;
  throw new QueryError("evaluation", "the new label needs a name", node?.from);
}

function namedGroup(match: { group(name: string): string | null }, name: string): string {
  try {
    return match.group(name) ?? "";
  } catch {
    return "";
  }
}

interface TemplatePart {
  readonly text: string;
  /** Inserts what this group matched, instead of the text. */
  readonly group?: string | undefined;
}

/** Only "$1", "${name}" and "$$" have a special meaning. */
function templateOf(replacement: string): TemplatePart[] {
  const parts: TemplatePart[] = [];
  let end = 0;
  for (const match of replacement.matchAll(/\$\$|\$(\w+)|\$\{(\w+)\}/g)) {
    if (match.index > end) parts.push({ text: replacement.slice(end, match.index) });
    parts.push({ text: "$", group: match[1] ?? match[2] });
    end = match.index + match[0].length;
  }
  return [...parts, { text: replacement.slice(end) }];
}

/**
 * Sets a label of each series.
 * @param change returns the parts of the new value; undefined leaves the series unchanged
 * @throws QueryError if two series get the same labels, or the value is too long
 */
function* relabeled(
  budget: CellBudget,
  vector: Vector,
  steps: number,
  label: string,
  change: (get: (name: string) => string) => readonly string[] | undefined,
): Generator<void, Vector> {
  const names: string[] = [];
  const labels: Labels[] = [];
  for (const [i, row] of vector.rows.labels.entries()) {
    const name = nameOf(vector, i);
    const parts = change((wanted) => (wanted === METRIC_NAME ? name : row.get(wanted)));
    const characters = parts?.reduce((sum, part) => sum + part.length, 0) ?? 0;
    if (characters > MADE_LABEL_CHARS_MAX) {
      throw new QueryError("limit", `the label ${label} would be longer than ${MADE_LABEL_CHARS_MAX} characters`);
    }
    budget.takeLabels(row, characters);
    const value = parts?.join("");
    names.push(label === METRIC_NAME && value !== undefined ? value : name);
    labels.push(value === undefined || label === METRIC_NAME ? row : row.with(label, value));
    yield;
  }
  budget.take(vector.values.length);
  const result = { ...vector, rows: new Rows(labels), name: commonName(names) };
  return yield* merged(result, steps, () => `two series have the same labels after ${label} was set`);
}
