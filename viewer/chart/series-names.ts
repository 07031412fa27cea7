import { METRIC_NAME } from "../../core/promql/labels.js";

type LabelSet = Readonly<Record<string, string>>;

/** Labels whose values are clear without the label's name. */
const SELF_EXPLANATORY_LABELS = new Set([METRIC_NAME, "host", "cluster"]);
const PREFERRED_LABELS = ["host", METRIC_NAME, "cluster"];

/**
 * Names the series of a chart, using only the labels that distinguish them.
 * @param series the series and their queries
 * @returns the names in the same order; two names are equal only if the series have the same query and labels
 */
export function nameSeries(series: readonly { readonly labels: LabelSet; readonly query: string }[]): string[] {
  const labelSets = series.map(({ labels }) => labels);
  const distinguishing = findDistinguishingLabels(labelSets);
  const names = series.map(
    ({ labels, query }) =>
      formatLabels(labels, distinguishing) || formatLabels(labels, PREFERRED_LABELS.slice(0, 2)) || query,
  );
  const seen = new Map<string, number>();
  for (const name of names) seen.set(name, (seen.get(name) ?? 0) + 1);
  return names.map((name, i) => {
    const query = series[i]?.query ?? "";
    return (seen.get(name) ?? 0) > 1 && name !== query ? `${name}: ${query}` : name;
  });
}

/**
 * Finds the smallest set of labels that distinguishes all series. For example, the rack is redundant once the host name
 * is included.
 */
function findDistinguishingLabels(labelSets: readonly LabelSet[]): string[] {
  const names = [...new Set(labelSets.flatMap((labels) => Object.keys(labels)))];
  const differing = names.filter((name) => new Set(labelSets.map((labels) => labels[name] ?? "")).size > 1);
  const others = differing.filter((name) => !PREFERRED_LABELS.includes(name)).sort();
  const distinguishing = PREFERRED_LABELS.filter((name) => differing.includes(name));
  const countDistinct = (chosen: readonly string[]) =>
    new Set(labelSets.map((labels) => formatLabels(labels, chosen))).size;
  for (
    let count = countDistinct(distinguishing);
    others.length > 0 && count < labelSets.length;
    count = countDistinct(distinguishing)
  ) {
    distinguishing.push(others.shift() ?? "");
  }
  return distinguishing;
}

function formatLabels(labels: LabelSet, names: readonly string[]): string {
  return names
    .flatMap((name) => {
      const value = labels[name];
      if (value === undefined || value === "") return [];
      return SELF_EXPLANATORY_LABELS.has(name) ? value : `${name}=${value}`;
    })
    .join(" ");
}
