/** The inputs of a query, loaded from a data source. */
import { getOrInsert } from "../base/maps.js";
import type { TimeSlicer } from "../base/time-slicer.js";
import type { Expression, Matcher, Selector, TimeShift } from "./ast.js";
import { getChildren } from "./children.js";
import { createTooManySeriesError, type QueryData, type SeriesData } from "./data.js";
import { CELLS_PER_YIELD, type CellBudget } from "./evaluate/budget.js";
import { computeSubquerySteps } from "./evaluate/evaluator.js";
import type { Inputs } from "./evaluate/inputs.js";
import { Rows } from "./rows.js";
import { collapseNames, type Samples, type Vector } from "./vector.js";

interface Span {
  readonly fromMs: number;
  readonly toMs: number;
  /** If set, only the values at fromMs and each multiple of stepMs after it are needed. */
  readonly stepMs?: number | undefined;
}

interface SelectorSpan extends Span {
  readonly selector: Selector;
  readonly isRange: boolean;
}

export interface QueryTimes {
  readonly startMs: number;
  readonly endMs: number;
  /** Interval between consecutive evaluation times. */
  readonly stepMs?: number;
  /** The step for subqueries that do not specify one. */
  readonly defaultStepMs: number;
}

/** Lists every selector in an expression, with the time range that it needs. */
export function listSelectors(expression: Expression, times: QueryTimes): SelectorSpan[] {
  const selectorSpans: SelectorSpan[] = [];
  const shiftSpan = ({ fromMs, toMs, stepMs }: Span, { offsetMs, at }: TimeShift): Span => {
    const fixedMs = at === "start" ? times.startMs : at === "end" ? times.endMs : at;
    if (fixedMs !== undefined) return { fromMs: fixedMs - offsetMs, toMs: fixedMs - offsetMs };
    return { fromMs: fromMs - offsetMs, toMs: toMs - offsetMs, stepMs };
  };
  const visit = (node: Expression, span: Span): void => {
    switch (node.kind) {
      case "selector":
        selectorSpans.push({ selector: node, isRange: false, ...shiftSpan(span, node.shift) });
        break;
      case "range": {
        const { fromMs, toMs } = shiftSpan(span, node.selector.shift);
        selectorSpans.push({ selector: node.selector, isRange: true, fromMs: fromMs - node.rangeMs, toMs });
        break;
      }
      case "subquery": {
        const { fromMs, toMs } = shiftSpan(span, node.shift);
        const stepMs = node.stepMs ?? times.defaultStepMs;
        const { firstMs, count } = computeSubquerySteps([fromMs, toMs], node.rangeMs, stepMs);
        if (count > 0) visit(node.operand, { fromMs: firstMs, toMs: firstMs + (count - 1) * stepMs, stepMs });
        break;
      }
      default:
        for (const child of getChildren(node)) visit(child, span);
    }
  };
  visit(expression, { fromMs: times.startMs, toMs: times.endMs, stepMs: times.stepMs });
  return selectorSpans;
}

export interface LoadLimits {
  readonly seriesMax: number;
  readonly samplesMax: number;
}

/** Evaluator inputs that preload all the data that a query's selectors may need. */
export class LoadedInputs implements Inputs {
  readonly #budget: CellBudget;
  readonly #series = new Map<Selector, readonly SeriesData[]>();
  readonly #ranges = new Map<Selector, SelectorSpan>();
  /** Budget used by the series that a range function is currently processing. */
  #temporaryCells = 0;
  /** Selectors that select the same series share one Rows object, so they can be matched without comparing labels. */
  readonly #rows = new Map<readonly SeriesData[], Rows>();

  private constructor(budget: CellBudget) {
    this.#budget = budget;
  }

  /**
   * Reads the series of all selectors, and charges them to the budget.
   * @throws QueryError
   */
  static async load(
    expression: Expression,
    times: QueryTimes,
    data: QueryData,
    budget: CellBudget,
    { seriesMax, samplesMax }: LoadLimits,
    slicer?: TimeSlicer,
    signal?: AbortSignal,
  ): Promise<LoadedInputs> {
    const inputs = new LoadedInputs(budget);
    /** Queries often select the same series twice, as in a / (a + b). */
    const cache = new Map<string, readonly SeriesData[]>();
    for (const selectorSpan of listSelectors(expression, times)) {
      const { selector, isRange, fromMs, toMs, stepMs } = selectorSpan;
      const key = JSON.stringify([selector.matchers.map(serializeMatcher), fromMs, toMs, stepMs]);
      let series = cache.get(key);
      if (series === undefined) {
        series = await data.select({
          matchers: selector.matchers,
          fromMs,
          toMs,
          stepMs,
          seriesMax,
          samplesMax: Math.min(samplesMax, budget.remaining),
          slicer,
          signal,
        });
        if (series.length > seriesMax) throw createTooManySeriesError(seriesMax);
        budget.take(series.reduce((sum, { timesMs }) => sum + timesMs.length, 0));
        cache.set(key, series);
      }
      inputs.#series.set(selector, series);
      if (isRange) inputs.#ranges.set(selector, selectorSpan);
    }
    return inputs;
  }

  samples(selector: Selector): readonly SeriesData[] {
    return this.#series.get(selector) ?? [];
  }

  expandSamples(selector: Selector, samples: Samples): Samples {
    const { fromMs, toMs } = this.#ranges.get(selector) as SelectorSpan;
    this.#budget.take(-this.#temporaryCells);
    this.#temporaryCells = 0;
    const expanded = repeatSamples(samples as SeriesData, fromMs, toMs, this.#budget);
    if (expanded !== samples)
      this.#temporaryCells = expanded.timesMs.buffer.byteLength / expanded.timesMs.BYTES_PER_ELEMENT;
    return expanded;
  }

  *instant(selector: Selector, timesMs: Float64Array, field: "value" | "time"): Generator<void, Vector> {
    const series = this.#series.get(selector) ?? [];
    const steps = timesMs.length;
    const { values, present } = this.#budget.allocate(series.length, steps);
    let cells = 0;
    for (const [row, data] of series.entries()) {
      fillHeldValues(data, timesMs, row * steps, values, present, field === "time");
      cells += steps + data.timesMs.length;
      if (cells < CELLS_PER_YIELD) continue;
      cells = 0;
      yield;
    }
    return {
      kind: "vector",
      rows: getOrInsert(this.#rows, series, () => new Rows(series.map(({ labels }) => labels))),
      name: collapseNames(series.map(({ name }) => name)),
      values,
      present,
    };
  }
}

const serializeMatcher = ({ label, operator, value }: Matcher) => [label, operator, value];

/** Fills in the series' value at each of the given times. */
function fillHeldValues(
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
    const sampleMs = sampleTimesMs[next - 1] as number;
    if (timeMs - sampleMs >= holdMs) continue;
    if (endsMs !== undefined) {
      while (end < endsMs.length && (endsMs[end] as number) <= timeMs) end++;
      if (end > 0 && (endsMs[end - 1] as number) > sampleMs) continue;
    }
    values[base + step] = wantsTime ? sampleMs / 1_000 : (samples[next - 1] as number);
    present[base + step] = 1;
  }
}

/** Reconstructs the samples of polls that returned an unchanged value, by repeating each sample every repeatMs. */
export function repeatSamples(series: SeriesData, fromMs: number, toMs: number, budget: CellBudget): Samples {
  const { timesMs, values, repeatMs } = series;
  if (repeatMs <= 0) return series;
  let maxCount = 0;
  for (const { firstMs, untilMs } of listVisibleSpans(series, fromMs, toMs))
    maxCount += Math.ceil((untilMs - firstMs) / repeatMs);
  budget.take(maxCount);
  const times = new Float64Array(maxCount);
  const repeatedValues = new Float64Array(maxCount);
  let count = 0;
  for (const { i, firstMs, untilMs } of listVisibleSpans(series, fromMs, toMs)) {
    const sampleMs = timesMs[i] as number;
    for (let timeMs = firstMs; timeMs < untilMs; timeMs += repeatMs) {
      // Skip the repetition if a real sample follows within half an interval, because both would represent the same
      // poll.
      if (timeMs > sampleMs && i + 1 < timesMs.length && (timesMs[i + 1] as number) - timeMs < repeatMs / 2) break;
      times[count] = timeMs;
      repeatedValues[count++] = values[i] as number;
    }
  }
  return { ...series, timesMs: times.subarray(0, count), values: repeatedValues.subarray(0, count) };
}

/**
 * Yields the part of the time range during which each sample is the current value. Samples that are never current are
 * omitted.
 */
function* listVisibleSpans({ timesMs, holdMs, repeatMs, endsMs }: SeriesData, fromMs: number, toMs: number) {
  let end = 0;
  for (let i = 0; i < timesMs.length; i++) {
    const sampleMs = timesMs[i] as number;
    while (endsMs !== undefined && end < endsMs.length && (endsMs[end] as number) <= sampleMs) end++;
    const untilMs = Math.min(timesMs[i + 1] ?? toMs + 1, sampleMs + holdMs, toMs + 1, endsMs?.[end] ?? toMs + 1);
    const firstMs = sampleMs + Math.max(0, Math.ceil((fromMs - sampleMs) / repeatMs)) * repeatMs;
    if (firstMs < untilMs) yield { i, firstMs, untilMs };
  }
}
