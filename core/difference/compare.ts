/**
 * Finds the metrics that behaved unusually in a time range. Data is read through DifferenceData, one metric or server
 * at a time.
 */

import { getOrInsert } from "../base/maps.js";
import type { SeriesSelection } from "../model/history/archive.js";
import { type Change, IN_SERVICE, type MeasuredDifference } from "../model/history/difference.js";
import { TMAX_FACTOR } from "../model/hosts/liveness.js";
import { HOUR_MS } from "../model/util/duration.js";
import { computeMean, countValues, fillGaps, type Values } from "./departure.js";
import { compareHosts, compareSeries, type Finding, isCovered, type Table } from "./findings.js";
import {
  CAPACITIES,
  classifyMetric,
  EXPECTED_METRICS,
  EXPECTED_ON_SERVERS,
  findUsageTerm,
  type KnownMetric,
  type Metric,
} from "./metrics.js";
import type { DifferenceRequest, Period, Plan } from "./plan.js";
import { type Candidate, rankChanges } from "./ranking.js";
import { Usage } from "./usage.js";

export interface Server {
  readonly cluster: string;
  readonly host: string;
}

export interface DifferenceData {
  /** The hosts named in `infra`, across all clusters. */
  readonly servers: readonly Server[];
  /** Lists the numeric metrics of a cluster, most common first. */
  listMetrics(cluster: string): readonly KnownMetric[];
  /**
   * Reads per-step averages into new arrays, with NaN for steps without samples. The table is keyed by host if a metric
   * is given, and by metric if a host is given.
   */
  read(names: SeriesSelection, period: Period): Promise<Table>;
  /** Returns one series per host, with the value 1 in steps during which the host was drained. */
  readDrained(period: Period): Promise<Table>;
}

const METRICS_MAX = 200;
const SERVERS_MAX = 100;
/** A host is considered to be reporting while it sends any of these metrics, or any of the most common metrics. */
const HEARTBEAT_METRICS = ["load_one", "cpu_user"];
const SERVICE = {
  ...(classifyMetric({ name: IN_SERVICE, units: "", slope: "both", tmaxS: 0 }) as Metric),
  relativeMin: 0,
};

/**
 * Compares a time range with its baseline, for a cluster or a single host.
 * @throws any error thrown by `data`
 */
export function compare(request: DifferenceRequest, plan: Plan, data: DifferenceData): Promise<MeasuredDifference> {
  return new Comparer(request, plan, data).run();
}

function once<T>(create: () => T): () => T {
  let cached: T | undefined;
  return () => (cached ??= create());
}

class Comparer {
  readonly #request: DifferenceRequest;
  readonly #plan: Plan;
  readonly #data: DifferenceData;
  readonly #candidates: Candidate[] = [];
  readonly #compared = new Set<string>();
  /** For each metric, the hosts that are expected to report it but do not. */
  readonly #missing = new Map<string, string[]>();
  readonly #usage: Usage;
  /**
   * One flag per step: 1 if any compute host has a value in that step. If there are no compute hosts, servers are used
   * instead.
   */
  readonly #observed: Uint8Array;
  #servers = 0;

  constructor(request: DifferenceRequest, plan: Plan, data: DifferenceData) {
    this.#request = request;
    this.#plan = plan;
    this.#data = data;
    this.#usage = new Usage(plan);
    this.#observed = new Uint8Array(plan.count);
  }

  async run(): Promise<MeasuredDifference> {
    const { cluster, host, comparison } = this.#request;
    const { range, baseline, first } = this.#plan;
    const hosts = host === undefined ? await this.#compareCluster() : 0;
    const servers = host === undefined ? this.#data.servers : [{ cluster, host }];
    for (const server of servers.slice(0, SERVERS_MAX)) await this.#compareServer(server, hosts > 0);
    for (const { host } of servers.slice(SERVERS_MAX)) this.#addMissing(IN_SERVICE, host);

    const { changes, asUsual, slight, omitted } = rankChanges(this.#candidates, hosts);
    const { metrics, skipped } = this.#getMetrics(cluster);
    const mentioned = new Set([...this.#candidates.map(({ change }) => change.metric), ...this.#missing.keys()]);
    const wanted = [...(host === undefined ? metrics.map(({ name }) => name) : []), ...EXPECTED_METRICS];
    const wasCompared = (metric: string) => this.#compared.has(metric);
    const unmeasured = new Set([...this.#missing.keys(), ...wanted.filter((metric) => !wasCompared(metric))]);
    // RDMA traffic is not included in bytes_in, so a flat bytes_in must not suggest that the network was quiet.
    if (!metrics.some((metric) => findUsageTerm(metric)?.[0] === "rdma")) unmeasured.add("RDMA");
    return {
      cluster,
      fromMs: range.fromMs,
      toMs: range.toMs,
      stepMs: range.stepMs,
      comparison,
      baseline: { fromMs: baseline.fromMs, toMs: baseline.toMs },
      hosts,
      servers: this.#servers,
      changes,
      asUsual,
      slight,
      gapMs: this.#observed.subarray(first).filter((flag) => flag === 0).length * range.stepMs,
      unchanged: [...this.#compared].filter((metric) => !mentioned.has(metric)).sort(),
      unmeasured: [...unmeasured]
        .sort()
        .map((metric) => ({ metric, hosts: wasCompared(metric) ? (this.#missing.get(metric) ?? []) : [] })),
      omitted: { changes: omitted, metrics: skipped },
      usage: await this.#usage.finish((resource) => this.#readCapacities(CAPACITIES[resource])),
    };
  }

  /** Compares all metrics of the compute hosts, and returns the number of those hosts. */
  async #compareCluster(): Promise<number> {
    const { cluster } = this.#request;
    const plan = this.#plan;
    const { metrics } = this.#getMetrics(cluster);
    const heartbeats = new Set(
      [...metrics.filter(({ name }) => HEARTBEAT_METRICS.includes(name)), ...metrics].slice(0, 2),
    );
    const readHeartbeats = (period?: Period) =>
      readSequentially([...heartbeats], (metric) => this.#readHosts(metric, period));
    const heartbeatTables = await readHeartbeats();
    const { inService, counts } = await this.#computeInService([...heartbeats], heartbeatTables);
    counts.forEach((count, step) => {
      this.#observed[step] = Number(!Number.isNaN(count));
    });
    if (inService.size === 0) return 0;

    const readEarlierCounts = () =>
      readSequentially(
        plan.earlier,
        async (day) => (await this.#computeInService([...heartbeats], await readHeartbeats(day), day)).counts,
      );
    if (isCovered(counts, plan)) this.#compared.add(IN_SERVICE);
    for (const verdict of await compareSeries(counts, SERVICE, plan, readEarlierCounts)) {
      const { since, until } = verdict.departure;
      const shift = (flags: Values) =>
        verdict.direction * (computeMean(flags, since, until) - computeMean(flags, 0, plan.first >> 1));
      const hosts = [...inService].filter(([, flags]) => shift(flags) > 0.25).map(([host]) => host);
      this.#add(cluster, SERVICE, { ...verdict, of: "service", hosts, measured: inService.size });
    }

    const absent = new Map([...inService].filter(([, flags]) => flags.includes(0)));
    for (const metric of metrics) {
      const table = heartbeatTables[[...heartbeats].indexOf(metric)] ?? (await this.#readHosts(metric));
      await this.#compareMetric(metric, table, absent);
    }
    return inService.size;
  }

  /**
   * Compares one metric across the compute hosts.
   * @param absent per-step in-service flags for each host that was out of service at some point
   */
  async #compareMetric(metric: Metric, table: Table, absent: Table): Promise<void> {
    const plan = this.#plan;
    const filledSeries = fillTableGaps(table, metric, plan);
    this.#usage.add(metric, filledSeries);
    const [comparable, covered] = [new Map<string, Values>(), new Map<string, Values>()];
    for (const [host, values] of table) {
      const flags = absent.get(host);
      const filled = filledSeries.get(host) as Values;
      if (flags !== undefined) {
        // Ignore the steps in which the host was out of service, so that an idle drained host does not count as a
        // change.
        comparable.set(
          host,
          values.map((value, step) => (flags[step] === 0 ? Number.NaN : value)),
        );
        continue;
      }
      comparable.set(host, values);
      if (isCovered(filled, plan)) covered.set(host, filled);
      else this.#addMissing(metric.name, host);
    }
    if (covered.size > 0) this.#compared.add(metric.name);
    // The average must cover the same hosts in every step.
    const maxCount = [...covered.values()].reduce(
      (max, values) => Math.max(max, countValues(values, 0, plan.count)),
      0,
    );
    const steady = new Map([...covered].filter(([, values]) => countValues(values, 0, plan.count) === maxCount));
    const earlier = once(() =>
      readSequentially(plan.earlier, async (day) => fillTableGaps(await this.#readHosts(metric, day), metric, plan)),
    );
    for (const finding of await compareHosts(comparable, steady, metric, plan, earlier)) {
      this.#add(this.#request.cluster, metric, finding);
    }
  }

  /**
   * Determines, for each step, whether each host was in service (1 or 0) and how many hosts were in service. Both are
   * NaN in steps in which no host has any values.
   */
  async #computeInService(heartbeats: readonly Metric[], tables: readonly Table[], period?: Period) {
    const { count } = this.#plan;
    const inService = new Map<string, Values>();
    const counts = new Float64Array(count).fill(Number.NaN);
    for (const [i, metric] of heartbeats.entries()) {
      for (const [host, values] of fillTableGaps(tables[i] as Table, metric, this.#plan)) {
        const flags = getOrInsert(inService, host, () => new Float64Array(count));
        for (let step = 0; step < count; step++) if (!Number.isNaN(values[step])) [flags[step], counts[step]] = [1, 0];
      }
    }
    const drainedByHost =
      inService.size === 0 ? undefined : await this.#readJoined((part) => this.#data.readDrained(part), period);
    for (const [host, flags] of inService) {
      const isDrained = drainedByHost?.get(host);
      for (let step = 0; step < count; step++) {
        if (Number.isNaN(counts[step])) flags[step] = Number.NaN;
        else if (isDrained?.[step] === 1) flags[step] = 0;
        counts[step] = (counts[step] as number) + (flags[step] as number);
      }
    }
    return { inService, counts };
  }

  /**
   * Compares all metrics of one server.
   * @param hasPeers whether there are compute hosts; if so, their data is used to determine when the collector was
   *   running
   */
  async #compareServer({ cluster, host }: Server, hasPeers: boolean): Promise<void> {
    const plan = this.#plan;
    const { metrics } = this.#getMetrics(cluster);
    const read = async (period?: Period) => {
      const table = await this.#readJoined((part) => this.#data.read({ cluster, host }, part), period);
      const isUp = Float64Array.from(this.#observed, (flag) => (hasPeers && flag === 1 ? 0 : Number.NaN));
      const series = new Map<Metric, Values>([[SERVICE, isUp]]);
      for (const metric of metrics) {
        const values = table.get(metric.name);
        if (values === undefined) continue;
        series.set(metric, metric.isRate ? toRates(values, plan, period) : values);
        fillGaps(values, computeHoldSteps(values, metric, plan)).forEach((value, step) => {
          if (!Number.isNaN(value)) isUp[step] = 1;
        });
      }
      return series;
    };
    const series = await read();
    const isUp = series.get(SERVICE) as Values;
    if (isUp.includes(1)) this.#servers++;
    for (const [step, flag] of isUp.entries()) if (!hasPeers && flag === 1) this.#observed[step] = 1;
    const earlier = once(() => readSequentially(plan.earlier, read));
    const names = new Set([...series.keys()].map(({ name }) => name));
    for (const name of EXPECTED_ON_SERVERS) if (!names.has(name)) this.#addMissing(name, host);
    for (const [metric, values] of series) {
      if (metric !== SERVICE) {
        if (isCovered(fillGaps(values, computeHoldSteps(values, metric, plan)), plan)) this.#compared.add(metric.name);
        else this.#addMissing(metric.name, host);
      }
      // A day without history must not be mistaken for a day on which the server was down.
      const readEarlierDays = async () => (await earlier()).flatMap((day) => (day.size > 1 && day.get(metric)) || []);
      for (const verdict of await compareSeries(values, metric, plan, readEarlierDays)) {
        this.#add(cluster, metric, { ...verdict, of: "server", hosts: [host], measured: 1 });
      }
    }
  }

  #add(cluster: string, metric: Metric, { verdict, direction, departure, ...finding }: Finding): void {
    const { range, first } = this.#plan;
    const toTimeMs = (step: number) => range.fromMs + (step - first) * range.stepMs;
    const { of, hosts, measured, days, sameDays } = finding;
    const { during, before, usual, since, until, uncertainty, distance } = departure;
    const change: Change = {
      of,
      cluster,
      metric: metric.name,
      isRate: metric.isRate,
      units: metric.units,
      also: [],
      hosts,
      measured,
      during,
      before,
      usual,
      sinceMs: toTimeMs(since),
      untilMs: toTimeMs(until),
      days,
      sameDays,
      ...(Number.isFinite(uncertainty) && { intervalMs: uncertainty * range.stepMs }),
    };
    this.#candidates.push({ change, verdict, distance, metric });
  }

  #addMissing(metric: string, host: string): void {
    getOrInsert(this.#missing, metric, () => []).push(host);
  }

  readonly #metrics = new Map<string, { metrics: Metric[]; skipped: number }>();

  #getMetrics(cluster: string) {
    return getOrInsert(this.#metrics, cluster, () => {
      const all = this.#data.listMetrics(cluster).flatMap((meta) => classifyMetric(meta) ?? []);
      return { metrics: all.slice(0, METRICS_MAX), skipped: Math.max(0, all.length - METRICS_MAX) };
    });
  }

  /** Reads one metric for all compute hosts. */
  async #readHosts(metric: Metric, period?: Period): Promise<Table> {
    const { cluster } = this.#request;
    const table = new Map(
      await this.#readJoined((part) => this.#data.read({ cluster, metric: metric.name }, part), period),
    );
    for (const server of this.#data.servers) if (server.cluster === cluster) table.delete(server.host);
    if (metric.isRate) for (const [host, values] of table) table.set(host, toRates(values, this.#plan, period));
    return table;
  }

  /** Reads a constant metric for each host. gmond sends constants every 20 minutes. */
  async #readCapacities(metric: string | undefined): Promise<ReadonlyMap<string, number> | undefined> {
    if (metric === undefined) return undefined;
    const toMs = Math.ceil(this.#plan.range.toMs / HOUR_MS) * HOUR_MS;
    const period = { fromMs: toMs - 2 * HOUR_MS, toMs, stepMs: HOUR_MS };
    const table = await this.#data.read({ cluster: this.#request.cluster, metric }, period);
    return new Map([...table].map(([host, values]) => [host, computeMean(values, 0, values.length)]));
  }

  /**
   * Reads the baseline and the range as one table.
   * @param period an earlier day to read instead
   */
  async #readJoined(read: (period: Period) => Promise<Table>, period?: Period): Promise<Table> {
    const { baseline, range, isJoined, first, count } = this.#plan;
    if (period !== undefined || isJoined) return read(period ?? { ...range, fromMs: baseline.fromMs });
    const table = new Map<string, Values>();
    for (const part of [baseline, range]) {
      for (const [name, values] of await read(part)) {
        getOrInsert(table, name, () => new Float64Array(count).fill(Number.NaN)).set(
          values,
          part === range ? first : 0,
        );
      }
    }
    return table;
  }
}

/** Reads the items one at a time, which limits memory use. */
async function readSequentially<T, R>(items: readonly T[], read: (item: T) => Promise<R>): Promise<R[]> {
  const results: R[] = [];
  for (const item of items) results.push(await read(item));
  return results;
}

/** Returns the number of steps for which a value remains valid. Old history may be sparser than TMAX implies. */
function computeHoldSteps(values: Values, { tmaxS }: Metric, { range }: Plan): number {
  let [shortest, last] = [Number.POSITIVE_INFINITY, Number.NEGATIVE_INFINITY];
  for (let step = 0; step < values.length && shortest > 1; step++) {
    if (Number.isNaN(values[step])) continue;
    [shortest, last] = [Math.min(shortest, step - last), step];
  }
  const observed = Number.isFinite(shortest) ? 2 * (shortest - 1) : 0;
  return Math.max(observed, (TMAX_FACTOR * 1_000 * (tmaxS || 60)) / range.stepMs);
}

function fillTableGaps(table: Table, metric: Metric, plan: Plan): Table {
  return new Map([...table].map(([host, values]) => [host, fillGaps(values, computeHoldSteps(values, metric, plan))]));
}

/**
 * Converts a counter to its per-second rate since the previous value, with NaN after a counter reset.
 * @param day set if the values belong to an earlier day
 */
function toRates(values: Values, { range, first, count, future, isJoined }: Plan, day?: Period): Values {
  let last = -1;
  return values.map((value, step) => {
    if (step === first && !isJoined) last = -1;
    if (Number.isNaN(value)) return value;
    // The average of an incomplete step represents an earlier time than the step's midpoint.
    const steps = step - last - (day === undefined && step === count - 1 ? future / 2 : 0);
    const rate = (1_000 * (value - (values[last] ?? Number.NaN))) / (steps * range.stepMs);
    last = step;
    return rate >= 0 ? rate : Number.NaN;
  });
}
