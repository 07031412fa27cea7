/** The answer to `series`: names and labels of series. */
import { type Attributes, type DocumentFacts, emptyTag, openDocument, openTag, writeDocument } from "./document.js";
import type { XmlElement } from "./element.js";
import { ExtensionError } from "./errors.js";

/** Labels to write, without duplicate names, such as a Map. */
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

/** Maximum number of labels; a valid series has fewer. */
const LABELS_MAX = 256;

export function writeSeriesNames(facts: DocumentFacts, series: Iterable<SeriesToWrite>): Generator<string> {
  return writeDocument(facts, writeBody(series));
}

function* writeBody(series: Iterable<SeriesToWrite>): Generator<string> {
  yield "<NAMES>\n";
  for (const one of series) yield `${openSeries(one)}</SERIES>\n`;
  yield "</NAMES>\n";
}

/** @returns an open tag, followed by its labels */
export function openSeries({ name, labels }: SeriesToWrite, more: Attributes = {}): string {
  let text = openTag("SERIES", { NAME: name, ...more });
  for (const [label, value] of labels.entries()) text += emptyTag("LABEL", { NAME: label, VAL: value });
  return text;
}

/** @throws ExtensionError, RejectedError like the other readers */
export function readSeriesNames(document: string): SeriesDocument {
  const { facts, body } = openDocument(document, "NAMES");
  return { ...facts, series: [...body.all("SERIES")].map(readSeriesName) };
}

export function readSeriesName(element: XmlElement): SeriesName {
  const labels = new Map<string, string>();
  for (const label of element.all("LABEL")) labels.set(label.string("NAME"), label.string("VAL"));
  if (labels.size > LABELS_MAX) throw new ExtensionError(`<SERIES> with more than ${LABELS_MAX} labels`);
  return { name: element.string("NAME"), labels };
}
