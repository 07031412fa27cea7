/** Names the series of a chart, using only the labels in which they differ. */
import { METRIC_NAME } from "../../core/promql/labels.js";

type LabelSet = Readonly<Record<string, string>>;

/** Labels whose values are clear without the label's name. */
const PLAIN = new Set([METRIC_NAME, "host", "cluster"]);
const FIRST = ["host", METRIC_NAME, "cluster"];

/**
 * @param series each with its query
 * @returns names in the same order; equal only if query and labels are
 */
export function seriesNames(series: readonly { readonly labels: LabelSet; readonly query: string }[]): string[] {
  const all = series.map(({ labels }) => labels);
  const distinguishing = distinguishingLabels(all);
  const names = series.map(
    ({ labels, query }) => nameBy(labels, distinguishing) || nameBy(labels, FIRST.slice(0, 2)) || query,
  );
  const seen = new Map<string, number>();
  for (const name of names) seen.set(name, (seen.get(name) ?? 0) + 1);
  return names.map((name, i) => {
    const query = series[i]?.query ?? "";
    return (seen.get(name) ?? 0) > 1 && name !== query ? `${name}: ${query}` : name;
  });
}

/** @returns as few labels as distinguish all series: the rack of a host adds nothing to its name */
function distinguishingLabels(all: readonly LabelSet[]): string[] {
  const names = [...new Set(all.flatMap((labels) => Object.keys(labels)))];
  const differing = names.filter((name) => new Set(all.map((labels) => labels[name] ?? "")).size > 1);
  const others = differing.filter((name) => !FIRST.includes(name)).sort();
  const distinguishing = FIRST.filter((name) => differing.includes(name));
  const countOf = (chosen: readonly string[]) => new Set(all.map((labels) => nameBy(labels, chosen))).size;
  for (let count = countOf(distinguishing); others.length > 0 && count < all.length; count = countOf(distinguishing)) {
    distinguishing.push(others.shift() ?? "");
  }
  return distinguishing;
}

function nameBy(labels: LabelSet, names: readonly string[]): string {
  return names
    .flatMap((name) => {
      const value = labels[name];
      if (value === undefined || value === "") return [];
      return PLAIN.has(name) ? value : `${name}=${value}`;
    })
    .join(" ");
}
