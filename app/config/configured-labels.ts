import { STANDARD_LABELS } from "../../core/promql/host-labels.js";
import type { HasLabel } from "../../core/promql/result-labels.js";
import { TARGET_LABELS } from "../../core/promql/target-labels.js";
import { isStockGangliaMetric } from "../../triggers/definition/condition-warnings.js";
import type { Configuration } from "./configuration.js";

/** Labels used by Grate's own series; see collector/ingest/own-series.ts. */
const OWN_LABELS = ["source", "collector", "state", "reason", "rule"];

/** Per-host metrics that Grate generates regardless of the source type. */
const OWN_HOST_METRICS = new Set(["up", "source_up", "planned_absence"]);

/**
 * Creates a predicate that tests whether a metric can have a given label under this configuration. Series from
 * exporters and rules may have any label.
 */
export function createLabelPredicate({ sources, labels, groups }: Configuration): HasLabel {
  const known = new Set([...STANDARD_LABELS, ...OWN_LABELS]);
  for (const label of TARGET_LABELS) known.delete(label);
  for (const label of Object.keys(labels)) known.add(label);
  const recorded = new Set(
    groups.flatMap(({ rules }) => rules.flatMap((rule) => ("record" in rule ? [rule.record] : []))),
  );
  // A viewer-only configuration lists no sources, so assume that the collector may have sources of any type.
  const mayHaveExporters = sources.length === 0 || sources.some(({ type }) => type === "openmetrics");
  return (metric, label) =>
    known.has(label) ||
    recorded.has(metric) ||
    /^ALERTS/.test(metric) ||
    (mayHaveExporters && !OWN_HOST_METRICS.has(metric) && !isStockGangliaMetric(metric));
}
