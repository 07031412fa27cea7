/**
 * A metric with its own labels, such as the sensors of a BMC, has one column per label set. The column name ends with
 * the labels in canonical form: ipmi_temperature_celsius{name="CPU1 Temp"}. Similar nodes share columns, so the dense
 * table stays much smaller than it would with one row per label set. For labels that only a few hosts have, see
 * Column.rows.
 */

export type LabelPair = readonly [name: string, value: string];

export interface ColumnParts {
  readonly metric: string;
  /** The labels, sorted by name; empty for an ordinary metric. */
  readonly labels: readonly LabelPair[];
}

const LABEL_PATTERN = String.raw`[A-Za-z_][A-Za-z0-9_]*="(?:[^"\\]|\\["\\n])*"`;
const LABELLED_NAME_PATTERN = new RegExp(
  String.raw`^([A-Za-z_:][A-Za-z0-9_:]*)\{(${LABEL_PATTERN}(?:,${LABEL_PATTERN})*)\}$`,
);
const LABEL_PAIR_PATTERN = /([A-Za-z_][A-Za-z0-9_]*)="((?:[^"\\]|\\["\\n])*)"/g;

const ESCAPES: Readonly<Record<string, string>> = { "\\": "\\\\", '"': '\\"', "\n": "\\n" };

/**
 * Builds the canonical column name for a metric with labels.
 * @param labels in any order; an empty value is equivalent to a missing label
 */
export function formatColumnName(metric: string, labels: readonly LabelPair[]): string {
  const nonEmpty = labels.filter(([, value]) => value !== "").sort(([a], [b]) => (a < b ? -1 : Number(a > b)));
  if (nonEmpty.length === 0) return metric;
  const encoded = nonEmpty.map(
    ([name, value]) => `${name}="${value.replace(/[\\"\n]/g, (char) => ESCAPES[char] ?? "")}"`,
  );
  return `${metric}{${encoded.join(",")}}`;
}

/**
 * Splits a column name into the metric name and its labels. If the name has no well-formed labels, the entire name is
 * returned as the metric name.
 */
export function parseColumnName(name: string): ColumnParts {
  const match = name.endsWith('"}') ? LABELLED_NAME_PATTERN.exec(name) : null;
  if (match === null) return { metric: name, labels: [] };
  const [, metric = "", encoded = ""] = match;
  const labels = Array.from(
    encoded.matchAll(LABEL_PAIR_PATTERN),
    ([, label = "", value = ""]): LabelPair => [
      label,
      value.replace(/\\(.)/g, (_, char: string) => (char === "n" ? "\n" : char)),
    ],
  );
  return { metric, labels };
}

/**
 * Whether a column name has no labels. Ganglia does not support labels, so labelled columns are omitted from its ports,
 * documents and RRD files.
 */
export function isGangliaMetric(name: string): boolean {
  return !(name.endsWith('"}') && LABELLED_NAME_PATTERN.test(name));
}
