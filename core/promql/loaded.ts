/** Inputs of a query: loads all data that its selectors may need before the evaluation begins. */
import { getOrInsert } from "../base/maps.js";
import type { Turns } from "../base/turns.js";
import type { Expression, Matcher, Selector, TimeShift } from "./ast.js";
import { childrenOf } from "./children.js";
import { type QueryData, type SeriesData, tooManySeries } from "./data.js";
import { CELLS_AT_ONCE, type CellBudget } from "./evaluate/budget.js";
import { subquerySteps } from "./evaluate/evaluator.js";
import type { Inputs } from "./evaluate/inputs.js";
import { Rows } from "./rows.js";
import { commonName, type Samples, type Vector } from "./vector.js";

interface Span {
  readonly fromMs: number;
  readonly toMs: number;
  /** If set, only the values at fromMs and each multiple of stepMs after it are needed. */
  readonly stepMs?: number | undefined;
}

interface Want extends Span {
  readonly selector: Selector;
  readonly isRange: boolean;
}

export interface QueryTimes {
  readonly startMs: number;
  readonly endMs: number;
  /** Interval between two points in time. */
  readonly stepMs?: number;
  /** For subqueries without a step. */
  readonly defaultStepMs: number;
}

/** @returns every selector with its time range */
export function selectorsOf(expression: Expression, times: QueryTimes): Want[] {
  const wants: Want[] = [];
  const shifted = ({ fromMs, toMs, stepMs }: Span, { offsetMs, at }: TimeShift): Span => {
    const fixedMs = at === "start" ? times.startMs : at === "end" ? times.endMs : at;
    if (fixedMs !== undefined) return { fromMs: fixedMs - offsetMs, toMs: fixedMs - offsetMs };
    return { fromMs: fromMs - offsetMs, toMs: toMs - offsetMs, stepMs };
  };
  const visit = (node: Expression, span: Span): void => {
    switch (node.kind) {
      case "selector":
        wants.push({ selector: node, isRange: false, ...shifted(span, node.shift) });
        break;
      case "range": {
        const { fromMs, toMs } = shifted(span, node.selector.shift);
        wants.push({ selector: node.selector, isRange: true, fromMs: fromMs - node.rangeMs, toMs });
        break;
      }
      case "subquery": {
        const { fromMs, toMs } = shifted(span, node.shift);
        const stepMs = node.stepMs ?? times.defaultStepMs;
        const { firstMs, count } = subquerySteps([fromMs, toMs], node.rangeMs, stepMs);
        if (count > 0) visit(node.operand, { fromMs: firstMs, toMs: firstMs + (count - 1) * stepMs, stepMs });
        break;
      }
      default:
        for (const child of childrenOf(node)) visit(child, span);
    }
  };
  visit(expression, { fromMs: times.startMs, toMs: times.endMs, stepMs: times.stepMs });
  return wants;
}

export interface LoadLimits {
  readonly seriesMax: number;
  readonly samplesMax: number;
}

export class LoadedInputs implements Inputs {
  readonly #budget: CellBudget;
  readonly #series = new Map<Selector, readonly SeriesData[]>();
  readonly #ranges = new Map<Selector, Want>();
  /** Budget used by the series that a function of a range is processing. */
  #borrowed = 0;
  /** Selectors with the same series share their rows, which then match without comparing labels. */
  readonly #rows = new Map<readonly SeriesData[], Rows>();

  private constructor(budget: CellBudget) {
    this.#budget = budget;
  }

  /** @throws QueryError */
  static async load(
    expression: Expression,
    times: QueryTimes,
    data: QueryData,
    budget: CellBudget,
    { seriesMax, samplesMax }: LoadLimits,
    turns?: Turns,
    signal?: AbortSignal,
  ): Promise<LoadedInputs> {
    const inputs = new LoadedInputs(budget);
    /** Queries often select the same series twice, as in a / (a + b). */
    const known = new Map<string, readonly SeriesData[]>();
    for (const want of selectorsOf(expression, times)) {
      const { selector, isRange, fromMs, toMs, stepMs } = want;
      const key = JSON.stringify([selector.matchers.map(described), fromMs, toMs, stepMs]);
      let series = known.get(key);
      if (series === undefined) {
        series = await data.select({
          matchers: selector.matchers,
          fromMs,
          toMs,
          stepMs,
          seriesMax,
          samplesMax: Math.min(samplesMax, budget.left),
          turns,
          signal,
        });
        if (series.length > seriesMax) throw tooManySeries(seriesMax);
        budget.take(series.reduce((sum, { timesMs }) => sum + timesMs.length, 0));
        known.set(key, series);
      }
      inputs.#series.set(selector, series);
      if (isRange) inputs.#ranges.set(selector, want);
    }
    return inputs;
  }

  samples(selector: Selector): readonly SeriesData[] {
    return this.#series.get(selector) ?? [];
  }

  seen(selector: Selector, samples: Samples): Samples {
    const { fromMs, toMs } = this.#ranges.get(selector) as Want;
    this.#budget.take(-this.#borrowed);
    this.#borrowed = 0;
    const made = repeated(samples as SeriesData, fromMs, toMs, this.#budget);
    if (made !== samples) this.#borrowed = made.timesMs.buffer.byteLength / made.timesMs.BYTES_PER_ELEMENT;
    return made;
  }

  *instant(selector: Selector, timesMs: Float64Array, wanted: "value" | "time"): Generator<void, Vector> {
    const series = this.#series.get(selector) ?? [];
    const steps = timesMs.length;
    const { values, present } = this.#budget.cells(series.length, steps);
    let cells = 0;
    for (const [row, one] of series.entries()) {
      fillHeld(one, timesMs, row * steps, values, present, wanted === "time");
      cells += steps + one.timesMs.length;
      if (cells < CELLS_AT_ONCE) continue;
      cells = 0;
      yield;
    }
    return {
      kind: "vector",
      rows: getOrInsert(this.#rows, series, () => new Rows(series.map(({ labels }) => labels))),
      name: commonName(series.map(({ name }) => name)),
      values,
      present,
    };
  }
}

const described = ({ label, operator, value }: Matcher) => [label, operator, value];

/** Sets the series' value at each time. */
function fillHeld(
  { timesMs: sampleTimesMs, values: samples, holdMs, endsMs }: SeriesData,
  timesMs: Float64Array,
  base: number,
  values: Float64Array,
  present: Uint8Array,
  wantsTime: boolean,
): void {
  let next = 0;
  let end = 0;
  for (let step = 0; step < timesMs.length; step++) {
    const timeMs = timesMs[step] as number;
    while (next < sampleTimesMs.length && (sampleTimesMs[next] as number) <= timeMs) next++;
    if (next === 0) continue;
    const takenMs = sampleTimesMs[next - 1] as number;
    if (timeMs - takenMs >= holdMs) continue;
    if (endsMs !== undefined) {
      while (end < endsMs.length && (endsMs[end] as number) <= timeMs) end++;
      if (end > 0 && (endsMs[end - 1] as number) > takenMs) continue;
    }
    values[base + step] = wantsTime ? takenMs / 1_000 : (samples[next - 1] as number);
    present[base + step] = 1;
  }
}

/** Adds the times at which a poll found the value unchanged, as if each were a sample. */
export function repeated(series: SeriesData, fromMs: number, toMs: number, budget: CellBudget): Samples {
  const { timesMs, values, repeatMs } = series;
  if (repeatMs <= 0) return series;
  let most = 0;
  for (const { firstMs, untilMs } of spans(series, fromMs, toMs)) most += Math.ceil((untilMs - firstMs) / repeatMs);
  budget.take(most);
  const times = new Float64Array(most);
  const held = new Float64Array(most);
  let count = 0;
  for (const { i, firstMs, untilMs } of spans(series, fromMs, toMs)) {
    const takenMs = timesMs[i] as number;
    for (let timeMs = firstMs; timeMs < untilMs; timeMs += repeatMs) {
      // The next sample is due at about this time, so it belongs to that poll.
      if (timeMs > takenMs && i + 1 < timesMs.length && (timesMs[i + 1] as number) - timeMs < repeatMs / 2) break;
      times[count] = timeMs;
      held[count++] = values[i] as number;
    }
  }
  return { ...series, timesMs: times.subarray(0, count), values: held.subarray(0, count) };
}

/** @returns for each sample the part of the range in which it is visible; samples without such a part are omitted */
function* spans({ timesMs, holdMs, repeatMs, endsMs }: SeriesData, fromMs: number, toMs: number) {
  let end = 0;
  for (let i = 0; i < timesMs.length; i++) {
    const takenMs = timesMs[i] as number;
    while (endsMs !== undefined && end < endsMs.length && (endsMs[end] as number) <= takenMs) end++;
    const untilMs = Math.min(timesMs[i + 1] ?? toMs + 1, takenMs + holdMs, toMs + 1, endsMs?.[end] ?? toMs + 1);
    const firstMs = takenMs + Math.max(0, Math.ceil((fromMs - takenMs) / repeatMs)) * repeatMs;
    if (firstMs < untilMs) yield { i, firstMs, untilMs };
  }
}
