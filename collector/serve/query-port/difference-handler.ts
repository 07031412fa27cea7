/** Answers `difference`: what was different in a time range. */
import { Turns } from "../../../core/base/turns.js";
import { hostTest } from "../../../core/config/host-pattern.js";
import { compare, type DifferenceData } from "../../../core/difference/compare.js";
import { type Period, planOf, rangeFault } from "../../../core/difference/plan.js";
import { SELF_CLUSTER } from "../../../core/model/alerts/alert.js";
import { OUT_OF_SERVICE } from "../../../core/model/history/difference.js";
import { NONE } from "../../../core/model/hosts/cluster-index.js";
import { isGangliaMetric } from "../../../core/model/hosts/column-name.js";
import type { ClusterView } from "../../../core/model/hosts/columns.js";
import { extraValues } from "../../../core/model/hosts/metric.js";
import { CellBudget } from "../../../core/promql/evaluate/budget.js";
import { parseQuery } from "../../../core/promql/parse/parse.js";
import { type DifferenceRequest, differenceAnswer, instantMs } from "../../../core/wire/query-port/index.js";
import { HistoryError } from "../../history/history.js";
import { knownNames } from "../../history/recent.js";
import type { Asked } from "./parsed-request.js";

/** The group in which a sensor reports on itself. */
const OWN_GROUP = "grate";
/** Tables held at once, in cells of 16 bytes: one metric on eight days, usage, service, and the buckets being read. */
const TABLES = 10;

/** @throws HistoryError or QueryError if the question cannot be answered */
export async function answerDifference({ from, to, ...request }: DifferenceRequest, asked: Asked) {
  const { history, site, nowMs, signal, clock, facts } = asked;
  const { cluster, host } = request;
  const question = { ...request, fromMs: instantMs(from, nowMs), toMs: Math.min(nowMs, instantMs(to, nowMs)) };
  const fault = rangeFault(question);
  if (fault !== undefined) throw new HistoryError(fault);
  const { views: all, infra, zone, samplesMax } = site();
  const views = new Map(all.filter(({ index }) => index.name !== SELF_CLUSTER).map((view) => [view.index.name, view]));
  const hosts = host === undefined ? (views.get(cluster)?.rowCount ?? 0) : 1;
  const plan = planOf(question, hosts, zone, nowMs);
  new CellBudget(samplesMax).take(TABLES * hosts * plan.count);
  const isServer = hostTest(infra);
  const turns = new Turns(clock, signal);
  const data: DifferenceData = {
    servers: [...views].flatMap(([cluster, { index }]) =>
      [...knownNames(index, { cluster })].filter(isServer).map((host) => ({ cluster, host })),
    ),
    metricsOf: (name) => metricsOf(views.get(name)),
    async read(names, period) {
      await turns.next();
      const { names: found, table } = await history.bucketMany(names, { ...period, isMeanOnly: true }, signal);
      // An aborted read returns only a part.
      signal.throwIfAborted();
      // The means replace the sums, because an array for each host takes longer to create than to compare.
      const { sums, counts, steps } = table;
      for (let i = 0; i < sums.length; i++) sums[i] = (sums[i] as number) / (counts[i] as number);
      return new Map(found.map((name, row) => [name, sums.subarray(row * steps, (row + 1) * steps)]));
    },
    drained: (period) => drainedIn(cluster, period, asked),
  };
  return differenceAnswer.write(facts(), await compare(question, plan, data));
}

/** Metrics without labels come first, because the number of compared metrics is limited. */
function metricsOf(view: ClusterView | undefined) {
  if (view === undefined) return [];
  return [...view.columns()]
    .flatMap(({ name, kind, column }) => {
      const meta = kind === "number" ? view.index.meta(NONE, column) : undefined;
      const isSkipped =
        meta === undefined || meta.type === "timestamp" || extraValues(meta, "GROUP").includes(OWN_GROUP);
      return isSkipped ? [] : [{ ...meta, name }];
    })
    .sort((a, b) => Number(isGangliaMetric(b.name)) - Number(isGangliaMetric(a.name)));
}

async function drainedIn(cluster: string, { fromMs, toMs, stepMs }: Period, { queries, signal }: Asked) {
  const expression = parseQuery(
    `max by (host) (node_state{cluster=${JSON.stringify(cluster)},state=~"${OUT_OF_SERVICE}"})`,
  );
  const middles = { startMs: fromMs + stepMs / 2, endMs: toMs - stepMs / 2, stepMs };
  const { value, timesMs } = await queries.query({ expression, ...middles }, signal);
  if (value.kind !== "vector") throw new Error("BUG: node_state is no vector");
  const steps = timesMs.length;
  const stepsOf = (row: number) => Float64Array.from(value.present.subarray(row * steps, (row + 1) * steps));
  return new Map(value.rows.labels.map((labels, row) => [labels.get("host"), stepsOf(row)]));
}
