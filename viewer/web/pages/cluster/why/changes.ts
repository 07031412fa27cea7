/** Pure functions for charting and labelling a change. */
import { formatNumber } from "../../../../../core/chart/units.js";
import { type Change, IN_SERVICE, OUT_OF_SERVICE } from "../../../../../core/model/history/difference.js";
import { quoteString } from "../../../../../core/promql/parse/literals.js";
import type { ChartResponse } from "../../../../api/chart.js";
import { buildSelector } from "../../../../chart/strip-query.js";
import { buildHostPatterns } from "../../compare/chosen-hosts.js";

/** Plain-language names for gmond's metrics, whose own titles are often cryptic. */
export const METRIC_NAMES = new Map([
  ["io_busymax", "Disk busy"],
  ["io_nread", "Read from disk"],
  ["io_nwrite", "Written to disk"],
  ["bytes_in", "Received"],
  ["bytes_out", "Sent"],
  ["cpu_wio", "CPUs waiting for I/O"],
  ["cpu_user", "CPUs computing"],
  ["load_one", "Load"],
  [IN_SERVICE, "In service"],
]);

/**
 * Maximum number of host groups. A request can contain 16 queries, which is enough for several thousand hosts grouped
 * by buildHostPatterns.
 */
const GROUPS_MAX = 8;

/**
 * Builds the queries for a change's chart: a sum and a count for each group of hosts, because a single query cannot
 * list all hosts. See computeAverages.
 * @param servers hosts to exclude from the cluster average, to match the ranking
 */
export function buildChangeQueries(
  { of, cluster, metric, isRate, hosts }: Change,
  servers: readonly string[],
): string[] {
  const matchers =
    of === "server" || of === "hosts"
      ? buildHostPatterns(hosts).map((pattern) => [`host=~${quoteString(pattern)}`])
      : [buildHostPatterns(servers).map((pattern) => `host!~${quoteString(pattern)}`)];
  return matchers.slice(0, GROUPS_MAX).flatMap((extraMatchers) => {
    const selected = buildSelector({ __name__: metric, cluster }, extraMatchers);
    if (of === "service") {
      const absent = `node_state{state=~"${OUT_OF_SERVICE}"} == 1 or host_silence_seconds > 0`;
      return [`sum(${selected} unless on (cluster, host) (${absent}))`, "vector(1)"];
    }
    const values = isRate ? `rate(${selected}[5m])` : selected;
    return [`sum(${values})`, `count(${values})`];
  });
}

/** Computes the average at each step from the response to buildChangeQueries. */
export function computeAverages({ results, count }: ChartResponse): (number | null)[] {
  return Array.from({ length: count }, (_, step) => {
    const totals = [0, 0];
    for (const [i, { series }] of results.entries())
      totals[i % 2] = (totals[i % 2] ?? 0) + (series[0]?.values[step] ?? 0);
    const [sum = 0, hosts = 0] = totals;
    return hosts === 0 ? null : sum / hosts;
  });
}

/** Largest factor to display. A larger factor only means that the earlier value was close to zero. */
const FACTOR_MAX = 1_000;

/**
 * Formats the size of a change: "× 3.6", "−42 %" for a smaller change, or "↑" or "↓" if there is no meaningful ratio.
 */
export function formatFactor({ during, before }: Pick<Change, "during" | "before">): string {
  const factor = during / before;
  if (!(before > 0 && factor >= 0 && factor < FACTOR_MAX)) return during > before ? "↑" : "↓";
  if (factor >= 2) return `× ${formatNumber(Number(factor.toPrecision(2)))}`;
  return `${factor < 1 ? "−" : "+"}${Math.round(Math.abs(factor - 1) * 100)} %`;
}
