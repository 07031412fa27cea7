/**
 * A metric with its own labels, such as the sensors of a BMC, has a column for each set of labels. The column's name ends with
 * the labels in a canonical form: ipmi_temperature_celsius{name="CPU1 Temp"}. Similar nodes share columns, so a dense table
 * stays small, which it would not with a row for each set. For labels that only a few hosts have, see Column.rows.
 */

export type LabelPair = readonly [name: string, value: string];

export interface ColumnParts {
  readonly metric: string;
  /** Sorted by name; empty for an ordinary metric. */
  readonly labels: readonly LabelPair[];
}

const LABEL = String.raw`[A-Za-z_][A-Za-z0-9_]*="(?:[^"\\]|\\["\\n])*"`;
const LABELLED = new RegExp(String.raw`^([A-Za-z_:][A-Za-z0-9_:]*)\{(${LABEL}(?:,${LABEL})*)\}$`);
const PAIR = /([A-Za-z_][A-Za-z0-9_]*)="((?:[^"\\]|\\["\\n])*)"/g;

const ESCAPES: Readonly<Record<string, string>> = { "\\": "\\\\", '"': '\\"', "\n": "\\n" };

/** @param labels in any order; an empty value is equivalent to a missing label */
export function columnName(metric: string, labels: readonly LabelPair[]): string {
  const kept = labels.filter(([, value]) => value !== "").sort(([a], [b]) => (a < b ? -1 : Number(a > b)));
  if (kept.length === 0) return metric;
  const written = kept.map(([name, value]) => `${name}="${value.replace(/[\\"\n]/g, (char) => ESCAPES[char] ?? "")}"`);
  return `${metric}{${written.join(",")}}`;
}

export function columnParts(name: string): ColumnParts {
  const found = name.endsWith('"}') ? LABELLED.exec(name) : null;
  if (found === null) return { metric: name, labels: [] };
  const [, metric = "", written = ""] = found;
  const labels = Array.from(
    written.matchAll(PAIR),
    ([, label = "", value = ""]): LabelPair => [
      label,
      value.replace(/\\(.)/g, (_, char: string) => (char === "n" ? "\n" : char)),
    ],
  );
  return { metric, labels };
}

/** Ganglia does not support labels, so its ports, documents and RRD files omit such columns. */
export function isGangliaMetric(name: string): boolean {
  return !(name.endsWith('"}') && LABELLED.test(name));
}
