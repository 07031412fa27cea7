/** Which labels a series can have under a configuration. Series of exporters and rules may have any. */
import { USUAL_LABELS } from "../../core/promql/host-labels.js";
import type { HasLabel } from "../../core/promql/result-labels.js";
import { TARGET_LABELS } from "../../core/promql/target-labels.js";
import { isOfGanglia } from "../../triggers/definition/condition-warnings.js";
import type { Configuration } from "./configuration.js";

/** Labels of Grate's own series; see collector/ingest/own-series.ts. */
const OWN = ["source", "collector", "state", "reason", "rule"];

/** Grate's own series about hosts, which do not depend on the type of source. */
const OF_HOSTS = new Set(["up", "source_up", "planned_absence"]);

export function configuredLabels({ sources, labels, groups }: Configuration): HasLabel {
  const known = new Set([...USUAL_LABELS, ...OWN]);
  for (const label of TARGET_LABELS) known.delete(label);
  for (const label of Object.keys(labels)) known.add(label);
  const recorded = new Set(
    groups.flatMap(({ rules }) => rules.flatMap((rule) => ("record" in rule ? [rule.record] : []))),
  );
  // A viewer's file has no sources, and its collector may have any.
  const hasOthers = sources.length === 0 || sources.some(({ type }) => type === "openmetrics");
  return (metric, label) =>
    known.has(label) ||
    recorded.has(metric) ||
    /^ALERTS/.test(metric) ||
    (hasOthers && !OF_HOSTS.has(metric) && !isOfGanglia(metric));
}
