/** The response to `history`: a host's metrics over time, as samples or in buckets. */

import type { Buckets, NumberSeries, TextSeries } from "../../model/history/series.js";
import { groupBy } from "../../model/util/group-by.js";
import { type DocumentFacts, formatOpenTag, formatTextTag, openDocument, writeDocument } from "./document.js";
import type { XmlElement } from "./element.js";
import { ProtocolError } from "./errors.js";
import { formatRows, formatSteps, formatValues, parseRows, parseSteps, parseValues } from "./lists.js";
import { formatSeconds } from "./seconds.js";

export interface BucketSeries extends Buckets {
  readonly kind: "buckets";
}

export type HistoryData = NumberSeries | TextSeries | BucketSeries;

export interface History {
  readonly cluster: string;
  /** The metric shared by all series; undefined if each series specifies its own metric. */
  readonly metric?: string | undefined;
  /** The requested range: samples with fromMs <= time < toMs, epoch ms. */
  readonly fromMs: number;
  readonly toMs: number;
  /** Empty if there is no data in this range. */
  readonly series: readonly HistorySeries[];
}

export interface HistorySeries {
  readonly host: string;
  /** Present only if the history has several metrics. */
  readonly metric?: string | undefined;
  readonly data: HistoryData;
}

export interface HistoryDocument extends DocumentFacts, History {}

/** Maximum number of samples or buckets in a document. A week at one sample per second has 604,800. */
const SAMPLES_MAX = 2 ** 22;

/** Writes the response to `history`, with one chunk per series. */
export function writeHistory(facts: DocumentFacts, history: History): Generator<string> {
  return writeDocument(facts, writeBody(history));
}

function* writeBody(history: History): Generator<string> {
  yield `${formatOpenTag("HISTORY", {
    CLUSTER: history.cluster,
    METRIC: history.metric,
    FROM: formatSeconds(history.fromMs),
    TO: formatSeconds(history.toMs),
  })}\n`;
  for (const series of history.series) yield writeSeries(series);
  yield "</HISTORY>\n";
}

function writeSeries({ host, metric, data }: HistorySeries): string {
  if (data.kind === "buckets") {
    const open = formatOpenTag("BUCKETS", {
      HOST: host,
      METRIC: metric,
      START: formatSeconds(data.startMs),
      STEP: formatSeconds(data.stepMs),
      COUNT: data.avg.length,
    });
    return `${open}\n<MIN>${formatValues(data.min)}</MIN>\n<AVG>${formatValues(data.avg)}</AVG>\n<MAX>${formatValues(data.max)}</MAX>\n</BUCKETS>\n`;
  }
  const { kind, timesMs } = data;
  const open = formatOpenTag("SAMPLES", {
    HOST: host,
    METRIC: metric,
    KIND: kind,
    COUNT: timesMs.length,
    START: formatSeconds(timesMs[0] ?? 0),
  });
  const values = kind === "number" ? `<V>${formatValues(data.values)}</V>` : writeTexts(data.texts);
  return `${open}\n<STEPS>${formatSteps(timesMs)}</STEPS>\n${values}\n</SAMPLES>\n`;
}

function writeTexts(texts: readonly string[]): string {
  const indexes = groupBy(texts.keys(), (i) => texts[i] as string);
  return [...indexes].map(([text, at]) => formatTextTag("V", { AT: formatRows(at) }, text)).join("");
}

/**
 * Parses the response to `history`.
 * @throws ProtocolError for an incomplete or invalid document, RejectedError for an error response
 */
export function readHistory(document: string): HistoryDocument {
  const { facts, body } = openDocument(document, "HISTORY");
  const series: HistorySeries[] = [];
  let remaining = SAMPLES_MAX;
  for (const element of body.children) {
    if (element.name !== "SAMPLES" && element.name !== "BUCKETS") continue;
    // Limit the count, because run-length encoding lets a short document declare a huge number of values.
    const count = element.count("COUNT", remaining);
    remaining -= count;
    const data = element.name === "BUCKETS" ? readBuckets(element, count) : readSamples(element, count);
    const metric = element.optional("METRIC");
    series.push({ host: element.string("HOST"), ...(metric !== undefined && { metric }), data });
  }
  const metric = body.optional("METRIC");
  return {
    ...facts,
    cluster: body.string("CLUSTER"),
    ...(metric !== undefined && { metric }),
    fromMs: body.ms("FROM"),
    toMs: body.ms("TO"),
    series,
  };
}

function readBuckets(element: XmlElement, count: number): BucketSeries {
  const stepMs = element.ms("STEP");
  if (stepMs <= 0) throw new ProtocolError("STEP in <BUCKETS> must be positive");
  const readValues = (name: string) => parseValues(element.required(name).text, count).values;
  return {
    kind: "buckets",
    startMs: element.ms("START"),
    stepMs,
    min: readValues("MIN"),
    avg: readValues("AVG"),
    max: readValues("MAX"),
  };
}

function readSamples(element: XmlElement, count: number): NumberSeries | TextSeries {
  const timesMs = parseSteps(element.required("STEPS").text, count, element.ms("START"));
  const kind = element.string("KIND");
  if (kind === "number") return { kind, timesMs, values: parseValues(element.required("V").text, count).values };
  if (kind !== "text") throw new ProtocolError(`<SAMPLES> has KIND ${JSON.stringify(kind)}, expected number or text`);
  return { kind, timesMs, texts: readTexts(element, count) };
}

function readTexts(element: XmlElement, count: number): string[] {
  const texts = new Map<number, string>();
  for (const value of element.all("V")) {
    for (const index of parseRows(value.string("AT"), count)) texts.set(index, value.text);
  }
  return Array.from({ length: count }, (_, index) => {
    const text = texts.get(index);
    if (text === undefined)
      throw new ProtocolError(`<SAMPLES> is missing the string value for sample ${index} of ${count}`);
    return text;
  });
}
