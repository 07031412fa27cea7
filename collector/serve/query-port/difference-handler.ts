import { TimeSlicer } from "../../../core/base/time-slicer.js";
import { compileHostPatterns } from "../../../core/config/host-pattern.js";
import { compare, type DifferenceData } from "../../../core/difference/compare.js";
import { createPlan, findRangeProblem, type Period } from "../../../core/difference/plan.js";
import { SELF_CLUSTER } from "../../../core/model/alerts/alert.js";
import { OUT_OF_SERVICE } from "../../../core/model/history/difference.js";
import { NONE } from "../../../core/model/hosts/cluster-index.js";
import { isGangliaMetric } from "../../../core/model/hosts/column-name.js";
import type { ClusterView } from "../../../core/model/hosts/columns.js";
import { getExtraValues } from "../../../core/model/hosts/metric.js";
import { CellBudget } from "../../../core/promql/evaluate/budget.js";
import { parseQuery } from "../../../core/promql/parse/parse.js";
import { type DifferenceRequest, differenceResponse, resolveTimeMs } from "../../../core/wire/query-port/index.js";
import { HistoryError } from "../../history/history.js";
import { listIndexedNames } from "../../history/recent.js";
import type { RequestContext } from "./request-context.js";

/** The metric group that contains a sensor's own metrics. */
const OWN_GROUP = "grate";
/**
 * Number of tables held in memory at once, at 16 bytes per cell. Eight tables hold one metric for eight days; the rest
 * hold usage, service state and the buckets being read.
 */
const TABLE_COUNT = 10;

/**
 * Handles `difference` requests, which report how a time range differs from normal.
 * @throws HistoryError or QueryError if the request cannot be served
 */
export async function handleDifference({ from, to, ...request }: DifferenceRequest, context: RequestContext) {
  const { history, site, nowMs, signal, clock, facts } = context;
  const { cluster, host } = request;
  const comparison = {
    ...request,
    fromMs: resolveTimeMs(from, nowMs),
    toMs: Math.min(nowMs, resolveTimeMs(to, nowMs)),
  };
  const problem = findRangeProblem(comparison);
  if (problem !== undefined) throw new HistoryError(problem);
  const { views: all, infra, zone, samplesMax } = site();
  const views = new Map(all.filter(({ index }) => index.name !== SELF_CLUSTER).map((view) => [view.index.name, view]));
  const hosts = host === undefined ? (views.get(cluster)?.rowCount ?? 0) : 1;
  const plan = createPlan(comparison, hosts, zone, nowMs);
  new CellBudget(samplesMax).take(TABLE_COUNT * hosts * plan.count);
  const isServer = compileHostPatterns(infra);
  const slicer = new TimeSlicer(clock, signal);
  const data: DifferenceData = {
    servers: [...views].flatMap(([cluster, { index }]) =>
      [...listIndexedNames(index, { cluster })].filter(isServer).map((host) => ({ cluster, host })),
    ),
    listMetrics: (name) => listMetrics(views.get(name)),
    async read(names, period) {
      await slicer.next();
      const { names: foundNames, table } = await history.bucketMany(names, { ...period, isMeanOnly: true }, signal);
      // An aborted read returns only partial data.
      signal.throwIfAborted();
      // Overwrite the sums with the means, because allocating an array for each host would take longer than the
      // comparison.
      const { sums, counts, steps } = table;
      for (let i = 0; i < sums.length; i++) sums[i] = (sums[i] as number) / (counts[i] as number);
      return new Map(foundNames.map((name, row) => [name, sums.subarray(row * steps, (row + 1) * steps)]));
    },
    readDrained: (period) => queryDrainedHosts(cluster, period, context),
  };
  return differenceResponse.write(facts(), await compare(comparison, plan, data));
}

/**
 * Lists a cluster's metrics to compare. Unlabelled metrics come first, because the number of compared metrics is
 * limited.
 */
function listMetrics(view: ClusterView | undefined) {
  if (view === undefined) return [];
  return [...view.columns()]
    .flatMap(({ name, kind, column }) => {
      const meta = kind === "number" ? view.index.meta(NONE, column) : undefined;
      const isSkipped =
        meta === undefined || meta.type === "timestamp" || getExtraValues(meta, "GROUP").includes(OWN_GROUP);
      return isSkipped ? [] : [{ ...meta, name }];
    })
    .sort((a, b) => Number(isGangliaMetric(b.name)) - Number(isGangliaMetric(a.name)));
}

async function queryDrainedHosts(
  cluster: string,
  { fromMs, toMs, stepMs }: Period,
  { queries, signal }: RequestContext,
) {
  const expression = parseQuery(
    `max by (host) (node_state{cluster=${JSON.stringify(cluster)},state=~"${OUT_OF_SERVICE}"})`,
  );
  const midpoints = { startMs: fromMs + stepMs / 2, endMs: toMs - stepMs / 2, stepMs };
  const { value, timesMs } = await queries.query({ expression, ...midpoints }, signal);
  if (value.kind !== "vector") throw new Error("BUG: node_state is not a vector");
  const steps = timesMs.length;
  const getSteps = (row: number) => Float64Array.from(value.present.subarray(row * steps, (row + 1) * steps));
  return new Map(value.rows.labels.map((labels, row) => [labels.get("host"), getSteps(row)]));
}
