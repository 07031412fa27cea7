/** The answer to `history`: metrics of a host over time, as samples or in buckets. */

import type { Buckets, NumberSeries, TextSeries } from "../../model/history/series.js";
import { groupBy } from "../../model/util/group-by.js";
import { type DocumentFacts, openDocument, openTag, textTag, writeDocument } from "./document.js";
import type { XmlElement } from "./element.js";
import { ExtensionError } from "./errors.js";
import { formatRows, formatSteps, formatValues, parseRows, parseSteps, parseValues } from "./lists.js";
import { formatSeconds } from "./seconds.js";

export interface BucketSeries extends Buckets {
  readonly kind: "buckets";
}

export type HistoryData = NumberSeries | TextSeries | BucketSeries;

export interface History {
  readonly cluster: string;
  /** undefined if each series has its own. */
  readonly metric?: string | undefined;
  /** The requested range: samples with fromMs <= time < toMs, epoch ms. */
  readonly fromMs: number;
  readonly toMs: number;
  /** Empty if nothing is known in this range. */
  readonly series: readonly HistorySeries[];
}

export interface HistorySeries {
  readonly host: string;
  /** Only if the history has several metrics. */
  readonly metric?: string | undefined;
  readonly data: HistoryData;
}

export interface HistoryDocument extends DocumentFacts, History {}

/** Maximum number of samples or buckets in a document. A week with one sample a second has 604,800. */
const SAMPLES_MAX = 2 ** 22;

export function writeHistory(facts: DocumentFacts, history: History): Generator<string> {
  return writeDocument(facts, writeBody(history));
}

function* writeBody(history: History): Generator<string> {
  yield `${openTag("HISTORY", {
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
    const open = openTag("BUCKETS", {
      HOST: host,
      METRIC: metric,
      START: formatSeconds(data.startMs),
      STEP: formatSeconds(data.stepMs),
      COUNT: data.avg.length,
    });
    return `${open}\n<MIN>${formatValues(data.min)}</MIN>\n<AVG>${formatValues(data.avg)}</AVG>\n<MAX>${formatValues(data.max)}</MAX>\n</BUCKETS>\n`;
  }
  const { kind, timesMs } = data;
  const open = openTag("SAMPLES", {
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
  return [...indexes].map(([text, at]) => textTag("V", { AT: formatRows(at) }, text)).join("");
}

/** @throws ExtensionError for an incomplete or invalid document, RejectedError if the answer is an error */
export function readHistory(document: string): HistoryDocument {
  const { facts, body } = openDocument(document, "HISTORY");
  const series: HistorySeries[] = [];
  let left = SAMPLES_MAX;
  for (const element of body.children) {
    if (element.name !== "SAMPLES" && element.name !== "BUCKETS") continue;
    // With runs, a short text can claim many values.
    const count = element.count("COUNT", left);
    left -= count;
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
  if (stepMs <= 0) throw new ExtensionError("<BUCKETS> with a STEP that is not positive");
  const values = (name: string) => parseValues(element.need(name).text, count).values;
  return {
    kind: "buckets",
    startMs: element.ms("START"),
    stepMs,
    min: values("MIN"),
    avg: values("AVG"),
    max: values("MAX"),
  };
}

function readSamples(element: XmlElement, count: number): NumberSeries | TextSeries {
  const timesMs = parseSteps(element.need("STEPS").text, count, element.ms("START"));
  const kind = element.string("KIND");
  if (kind === "number") return { kind, timesMs, values: parseValues(element.need("V").text, count).values };
  if (kind !== "text") throw new ExtensionError(`<SAMPLES> with KIND ${JSON.stringify(kind)}, expected number or text`);
  return { kind, timesMs, texts: readTexts(element, count) };
}

function readTexts(element: XmlElement, count: number): string[] {
  const texts = new Map<number, string>();
  for (const value of element.all("V")) {
    for (const index of parseRows(value.string("AT"), count)) texts.set(index, value.text);
  }
  return Array.from({ length: count }, (_, index) => {
    const text = texts.get(index);
    if (text === undefined) throw new ExtensionError(`<SAMPLES> without a text for sample ${index} of ${count}`);
    return text;
  });
}
