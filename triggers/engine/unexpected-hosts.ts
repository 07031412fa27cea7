/** Marks the hosts that their cluster's `expected` list lacks, so that invented hosts cannot dilute a threshold. */
import type { NamedHosts } from "../../core/config/named-hosts.js";
import type { OwnMetric } from "../../core/model/hosts/own-metrics.js";
import type { Expression } from "../../core/promql/ast.js";
import type { Labels } from "../../core/promql/labels.js";
import { parseQuery } from "../../core/promql/parse/parse.js";
import type { RecordedSample } from "../rules/recorder.js";
import type { KnownHost } from "../series/universe.js";

/** Name of the Grate-generated series that is 1 for each unexpected host. */
export const HOST_UNEXPECTED = "host_unexpected" satisfies OwnMetric;
const UNEXPECTED_BEFORE = parseQuery(`${HOST_UNEXPECTED} == 1`);

/**
 * Yields a sample of 1 for each unexpected host, and 0 for hosts that have been named since.
 * @param find returns the series for which a condition holds
 */
export function* generateUnexpectedHostSamples(
  hosts: readonly KnownHost[],
  namedHosts: NamedHosts,
  find: (condition: Expression) => readonly Labels[],
): Generator<RecordedSample> {
  const before = new Set(find(UNEXPECTED_BEFORE));
  for (const { labels, facts, seenMs } of hosts) {
    const [cluster, host] = [labels.get("cluster"), facts.name];
    const isUnexpected = namedHosts.isUnexpected(cluster, host);
    if (seenMs > 0 && (isUnexpected || before.has(labels)))
      yield { labels: { cluster, host }, metric: HOST_UNEXPECTED, value: Number(isUnexpected) };
  }
}
