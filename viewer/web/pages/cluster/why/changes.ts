/** How a change is drawn and labelled. Pure. */
import { formatNumber } from "../../../../../core/chart/units.js";
import { type Change, IN_SERVICE, OUT_OF_SERVICE } from "../../../../../core/model/history/difference.js";
import { quoted } from "../../../../../core/promql/parse/literals.js";
import type { ChartAnswer } from "../../../../api/chart.js";
import { selector } from "../../../../chart/strip-query.js";
import { hostExpressions } from "../../compare/chosen-hosts.js";

/** Plain words for gmond's metrics, whose own titles are often cryptic. */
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

/** A request takes 16 queries. With the halves that hostExpressions makes, that is several thousand hosts. */
const GROUPS_MAX = 8;

/**
 * @param servers left out of the cluster's average, as in the ranking
 * @returns a sum and a count for each group of hosts, because one query cannot name them all; see averageOf
 */
export function queriesOf({ of, cluster, metric, isRate, hosts }: Change, servers: readonly string[]): string[] {
  const matchers =
    of === "server" || of === "hosts"
      ? hostExpressions(hosts).map((pattern) => [`host=~${quoted(pattern)}`])
      : [hostExpressions(servers).map((pattern) => `host!~${quoted(pattern)}`)];
  return matchers.slice(0, GROUPS_MAX).flatMap((more) => {
    const selected = selector({ __name__: metric, cluster }, more);
    if (of === "service") {
      const absent = `node_state{state=~"${OUT_OF_SERVICE}"} == 1 or host_silence_seconds > 0`;
      return [`sum(${selected} unless on (cluster, host) (${absent}))`, "vector(1)"];
    }
    const values = isRate ? `rate(${selected}[5m])` : selected;
    return [`sum(${values})`, `count(${values})`];
  });
}

/** @param answer to queriesOf */
export function averageOf({ results, count }: ChartAnswer): (number | null)[] {
  return Array.from({ length: count }, (_, step) => {
    const totals = [0, 0];
    for (const [i, { series }] of results.entries())
      totals[i % 2] = (totals[i % 2] ?? 0) + (series[0]?.values[step] ?? 0);
    const [sum = 0, hosts = 0] = totals;
    return hosts === 0 ? null : sum / hosts;
  });
}

/** Larger factors only say that there was next to nothing before. */
const FACTOR_MAX = 1_000;

/** @returns "× 3.6", "−42 %" for a smaller change, "↑" or "↓" if there is no meaningful ratio */
export function factorText({ during, before }: Pick<Change, "during" | "before">): string {
  const factor = during / before;
  if (!(before > 0 && factor >= 0 && factor < FACTOR_MAX)) return during > before ? "↑" : "↓";
  if (factor >= 2) return `× ${formatNumber(Number(factor.toPrecision(2)))}`;
  return `${factor < 1 ? "−" : "+"}${Math.round(Math.abs(factor - 1) * 100)} %`;
}
