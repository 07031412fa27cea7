/** The response to `query`: the results of a PromQL expression at one or more points in time. */
import { type DocumentFacts, formatOpenTag, formatTextTag, openDocument, writeDocument } from "./document.js";
import type { XmlElement } from "./element.js";
import { ProtocolError } from "./errors.js";
import { createEmptyResults, formatResults, formatSteps, parseResults, parseSteps, type ResultList } from "./lists.js";
import { formatSeconds } from "./seconds.js";
import { openSeries, readSeriesName, type SeriesName, type SeriesToWrite } from "./series.js";

/** Evenly spaced evaluation times. */
export interface QuerySteps {
  /** The first evaluation time, epoch ms. */
  readonly startMs: number;
  /** Interval between evaluations. Always positive, even if there is only one evaluation. */
  readonly stepMs: number;
  readonly count: number;
}

/** A series with one value for each step. */
export interface ResultSeries extends SeriesName, ResultList {}

interface Samples {
  /** Sample timestamps in ascending order, epoch ms. */
  readonly timesMs: Float64Array;
  readonly values: Float64Array;
}

/** A series whose samples have their own timestamps. */
export interface SampledSeries extends SeriesName, Samples {}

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
  | { readonly kind: "matrix"; readonly series: Iterable<SeriesToWrite & Samples> }
  | Exclude<QueryValue, { kind: "vector" | "matrix" }>;

/** Maximum number of values in a document, including missing ones. */
export const RESULT_VALUES_MAX = 2 ** 22;

/** Writes the response to `query`, with one chunk per series. */
export function writeQuery(facts: DocumentFacts, steps: QuerySteps, value: ValueToWrite): Generator<string> {
  return writeDocument(facts, writeBody(steps, value));
}

function* writeBody({ startMs, stepMs, count }: QuerySteps, value: ValueToWrite): Generator<string> {
  const steps = { START: formatSeconds(startMs), STEP: formatSeconds(stepMs), COUNT: count };
  yield `${formatOpenTag("QUERY", { KIND: value.kind, ...steps })}\n`;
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
      yield `${formatTextTag("V", {}, value.text)}\n`;
  }
  yield "</QUERY>\n";
}

function writeSamples(series: SeriesToWrite & Samples): string {
  const { timesMs, values } = series;
  const open = openSeries(series, { COUNT: timesMs.length, START: formatSeconds(timesMs[0] ?? 0) });
  return `${open}<STEPS>${formatSteps(timesMs)}</STEPS><V>${formatResults({ values })}</V></SERIES>\n`;
}

/**
 * Parses the response to `query`.
 * @throws ProtocolError for an incomplete or invalid document, RejectedError for an error response
 */
export function readQuery(document: string): QueryDocument {
  const { facts, body } = openDocument(document, "QUERY");
  const stepMs = body.ms("STEP");
  if (stepMs <= 0) throw new ProtocolError("STEP in <QUERY> must be positive");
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
      return { kind, values: parseResults(body.required("V").text, createEmptyResults(count)).values };
    case "string":
      return { kind, text: body.required("V").text };
    default:
      throw new ProtocolError(
        `<QUERY> has KIND ${JSON.stringify(kind.slice(0, 40))}, expected vector, matrix, scalar or string`,
      );
  }
}

function readSeries(body: XmlElement, count: number): ResultSeries[] {
  const elements = [...body.all("SERIES")];
  // Limit the total, because run-length encoding lets a short document declare a huge number of values.
  if (elements.length * count > RESULT_VALUES_MAX) {
    throw new ProtocolError(
      `<QUERY> has ${elements.length} series of ${count} values, which exceeds the limit of ${RESULT_VALUES_MAX} values`,
    );
  }
  // Allocate once for all series, because creating a thousand small arrays takes longer than parsing their numbers.
  const values = new Float64Array(elements.length * count);
  const present = new Uint8Array(elements.length * count);
  return elements.map((element, i) => {
    const range = [i * count, (i + 1) * count] as const;
    const list = { values: values.subarray(...range), present: present.subarray(...range) };
    parseResults(element.required("V").text, list);
    return { ...readSeriesName(element), ...list };
  });
}

function readSamples(body: XmlElement): SampledSeries[] {
  let remaining = RESULT_VALUES_MAX;
  return [...body.all("SERIES")].map((element) => {
    // Limit the count, because run-length encoding lets a short document declare a huge number of values.
    const count = element.count("COUNT", remaining);
    remaining -= count;
    const timesMs = parseSteps(element.required("STEPS").text, count, element.ms("START"));
    return {
      ...readSeriesName(element),
      timesMs,
      values: parseResults(element.required("V").text, createEmptyResults(count)).values,
    };
  });
}
