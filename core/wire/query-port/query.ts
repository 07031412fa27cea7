/** The answer to `query`: the results of a PromQL expression at one or several points in time. */
import { type DocumentFacts, openDocument, openTag, textTag, writeDocument } from "./document.js";
import type { XmlElement } from "./element.js";
import { ExtensionError } from "./errors.js";
import { emptyResults, formatResults, formatSteps, parseResults, parseSteps, type ResultList } from "./lists.js";
import { formatSeconds } from "./seconds.js";
import { openSeries, readSeriesName, type SeriesName, type SeriesToWrite } from "./series.js";

/** Points in time, evenly spaced. */
export interface QuerySteps {
  /** Epoch ms. */
  readonly startMs: number;
  /** Positive, even if there is only one. */
  readonly stepMs: number;
  readonly count: number;
}

/** A series with one value for each step. */
export interface ResultSeries extends SeriesName, ResultList {}

interface Sampled {
  /** Ascending, epoch ms. */
  readonly timesMs: Float64Array;
  readonly values: Float64Array;
}

/** A series of samples with their own times. */
export interface SampledSeries extends SeriesName, Sampled {}

export type QueryValue =
  | { readonly kind: "vector"; readonly series: readonly ResultSeries[] }
  | { readonly kind: "matrix"; readonly series: readonly SampledSeries[] }
  | { readonly kind: "scalar"; readonly values: Float64Array }
  | { readonly kind: "string"; readonly text: string };

export interface QueryResult extends QuerySteps {
  readonly value: QueryValue;
}

export interface QueryDocument extends DocumentFacts, QueryResult {}

type ValueToWrite =
  | { readonly kind: "vector"; readonly series: Iterable<SeriesToWrite & ResultList> }
  | { readonly kind: "matrix"; readonly series: Iterable<SeriesToWrite & Sampled> }
  | Exclude<QueryValue, { kind: "vector" | "matrix" }>;

/** Maximum number of values in a document, including missing ones. */
export const RESULT_VALUES_MAX = 2 ** 22;

export function writeQuery(facts: DocumentFacts, steps: QuerySteps, value: ValueToWrite): Generator<string> {
  return writeDocument(facts, writeBody(steps, value));
}

function* writeBody({ startMs, stepMs, count }: QuerySteps, value: ValueToWrite): Generator<string> {
  const steps = { START: formatSeconds(startMs), STEP: formatSeconds(stepMs), COUNT: count };
  yield `${openTag("QUERY", { KIND: value.kind, ...steps })}\n`;
  switch (value.kind) {
    case "vector":
      for (const series of value.series) yield `${openSeries(series)}<V>${formatResults(series)}</V></SERIES>\n`;
      break;
    case "matrix":
      for (const series of value.series) yield writeSamples(series);
      break;
    case "scalar":
      yield `<V>${formatResults({ values: value.values })}</V>\n`;
      break;
    case "string":
      yield `${textTag("V", {}, value.text)}\n`;
  }
  yield "</QUERY>\n";
}

function writeSamples(series: SeriesToWrite & Sampled): string {
  const { timesMs, values } = series;
  const open = openSeries(series, { COUNT: timesMs.length, START: formatSeconds(timesMs[0] ?? 0) });
  return `${open}<STEPS>${formatSteps(timesMs)}</STEPS><V>${formatResults({ values })}</V></SERIES>\n`;
}

/** @throws ExtensionError, RejectedError like the other readers */
export function readQuery(document: string): QueryDocument {
  const { facts, body } = openDocument(document, "QUERY");
  const stepMs = body.ms("STEP");
  if (stepMs <= 0) throw new ExtensionError("<QUERY> with a STEP that is not positive");
  const count = body.count("COUNT", RESULT_VALUES_MAX);
  return { ...facts, startMs: body.ms("START"), stepMs, count, value: readValue(body, count) };
}

function readValue(body: XmlElement, count: number): QueryValue {
  const kind = body.string("KIND");
  switch (kind) {
    case "vector":
      return { kind, series: readSeries(body, count) };
    case "matrix":
      return { kind, series: readSamples(body) };
    case "scalar":
      return { kind, values: parseResults(body.need("V").text, emptyResults(count)).values };
    case "string":
      return { kind, text: body.need("V").text };
    default:
      throw new ExtensionError(
        `<QUERY> with KIND ${JSON.stringify(kind.slice(0, 40))}, expected vector, matrix, scalar or string`,
      );
  }
}

function readSeries(body: XmlElement, count: number): ResultSeries[] {
  const elements = [...body.all("SERIES")];
  // Runs let a short text claim many values.
  if (elements.length * count > RESULT_VALUES_MAX) {
    throw new ExtensionError(
      `<QUERY> with ${elements.length} series of ${count} values, at most ${RESULT_VALUES_MAX} are read`,
    );
  }
  // Allocated once for all series, because creating a thousand small arrays takes longer than reading their numbers.
  const values = new Float64Array(elements.length * count);
  const present = new Uint8Array(elements.length * count);
  return elements.map((element, i) => {
    const own = [i * count, (i + 1) * count] as const;
    const list = { values: values.subarray(...own), present: present.subarray(...own) };
    parseResults(element.need("V").text, list);
    return { ...readSeriesName(element), ...list };
  });
}

function readSamples(body: XmlElement): SampledSeries[] {
  let left = RESULT_VALUES_MAX;
  return [...body.all("SERIES")].map((element) => {
    // Runs let a short text claim many values.
    const count = element.count("COUNT", left);
    left -= count;
    const timesMs = parseSteps(element.need("STEPS").text, count, element.ms("START"));
    return {
      ...readSeriesName(element),
      timesMs,
      values: parseResults(element.need("V").text, emptyResults(count)).values,
    };
  });
}
