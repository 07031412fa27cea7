/** The response to `series`: the names and labels of series. */
import {
  type Attributes,
  type DocumentFacts,
  formatEmptyTag,
  formatOpenTag,
  openDocument,
  writeDocument,
} from "./document.js";
import type { XmlElement } from "./element.js";
import { ProtocolError } from "./errors.js";

/** A collection of labels to write, such as a Map. Names must be unique. */
export interface LabelEntries {
  entries(): Iterable<readonly [name: string, value: string]>;
}

export interface SeriesToWrite {
  /** The metric's name; "" if there is none. */
  readonly name: string;
  readonly labels: LabelEntries;
}

export interface SeriesName extends SeriesToWrite {
  readonly labels: ReadonlyMap<string, string>;
}

export interface SeriesDocument extends DocumentFacts {
  readonly series: readonly SeriesName[];
}

/** Maximum number of labels per series. Valid series stay below this limit. */
const LABELS_MAX = 256;

/** Writes the response to `series`, with one chunk per series. */
export function writeSeriesNames(facts: DocumentFacts, series: Iterable<SeriesToWrite>): Generator<string> {
  return writeDocument(facts, writeBody(series));
}

function* writeBody(series: Iterable<SeriesToWrite>): Generator<string> {
  yield "<NAMES>\n";
  for (const entry of series) yield `${openSeries(entry)}</SERIES>\n`;
  yield "</NAMES>\n";
}

/** Formats the opening tag of a SERIES, followed by its labels. */
export function openSeries({ name, labels }: SeriesToWrite, extraAttributes: Attributes = {}): string {
  let text = formatOpenTag("SERIES", { NAME: name, ...extraAttributes });
  for (const [label, value] of labels.entries()) text += formatEmptyTag("LABEL", { NAME: label, VAL: value });
  return text;
}

/**
 * Parses the response to `series`.
 * @throws ProtocolError for an incomplete or invalid document, RejectedError for an error response
 */
export function readSeriesNames(document: string): SeriesDocument {
  const { facts, body } = openDocument(document, "NAMES");
  return { ...facts, series: [...body.all("SERIES")].map(readSeriesName) };
}

/** Reads the metric name and labels of a SERIES element. */
export function readSeriesName(element: XmlElement): SeriesName {
  const labels = new Map<string, string>();
  for (const label of element.all("LABEL")) labels.set(label.string("NAME"), label.string("VAL"));
  if (labels.size > LABELS_MAX) throw new ProtocolError(`<SERIES> has more than ${LABELS_MAX} labels`);
  return { name: element.string("NAME"), labels };
}
