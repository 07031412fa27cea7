/** Finds what was different in a time range. It reads through a port, one metric or server at a time. */

import { getOrInsert } from "../base/maps.js";
import type { ManyNames } from "../model/history/archive.js";
import { type Change, IN_SERVICE, type MeasuredDifference } from "../model/history/difference.js";
import { TMAX_FACTOR } from "../model/hosts/liveness.js";
import { HOUR_MS } from "../model/util/duration.js";
import { countOf, filled, meanOf, type Values } from "./departure.js";
import { compareHosts, compareSeries, type Finding, isCovered, type Table } from "./findings.js";
import {
  CAPACITIES,
  EXPECTED,
  EXPECTED_OF_SERVERS,
  type KnownMetric,
  type Metric,
  metricOf,
  termOf,
} from "./metrics.js";
import type { DifferenceQuestion, Period, Plan } from "./plan.js";
import { type Found, ranked } from "./ranking.js";
import { Usage } from "./usage.js";

export interface Server {
  readonly cluster: string;
  readonly host: string;
}

export interface DifferenceData {
  /** The hosts named in `infra`, of all clusters. */
  readonly servers: readonly Server[];
  /** The numeric metrics of a cluster, the most common first. */
  metricsOf(cluster: string): readonly KnownMetric[];
  /** @returns new arrays with the average of each step, NaN without samples; by the name that is not given: host or metric */
  read(names: ManyNames, period: Period): Promise<Table>;
  /** @returns by host, 1 for each step in which the scheduler did not use it */
  drained(period: Period): Promise<Table>;
}

const METRICS_MAX = 200;
const SERVERS_MAX = 100;
/** A host is reporting while it sends any of these, or of the most common metrics. */
const PULSES = ["load_one", "cpu_user"];
const SERVICE = {
  ...(metricOf({ name: IN_SERVICE, units: "", slope: "both", tmaxS: 0 }) as Metric),
  relativeMin: 0,
};

/** @throws whatever `data` throws */
export function compare(question: DifferenceQuestion, plan: Plan, data: DifferenceData): Promise<MeasuredDifference> {
  return new Comparer(question, plan, data).run();
}

function once<T>(make: () => T): () => T {
  let made: T | undefined;
  return () => (made ??= make());
}

class Comparer {
  readonly #question: DifferenceQuestion;
  readonly #plan: Plan;
  readonly #data: DifferenceData;
  readonly #found: Found[] = [];
  readonly #compared = new Set<string>();
  /** By metric, the hosts that should have it but do not. */
  readonly #missing = new Map<string, string[]>();
  readonly #usage: Usage;
  /** 1 for each step in which any compute host, or else any server, has a value. */
  readonly #observed: Uint8Array;
  #servers = 0;

  constructor(question: DifferenceQuestion, plan: Plan, data: DifferenceData) {
    this.#question = question;
    this.#plan = plan;
    this.#data = data;
    this.#usage = new Usage(plan);
    this.#observed = new Uint8Array(plan.count);
  }

  async run(): Promise<MeasuredDifference> {
    const { cluster, host, comparison } = this.#question;
    const { range, baseline, first } = this.#plan;
    const hosts = host === undefined ? await this.#compareCluster() : 0;
    const servers = host === undefined ? this.#data.servers : [{ cluster, host }];
    for (const server of servers.slice(0, SERVERS_MAX)) await this.#compareServer(server, hosts > 0);
    for (const { host } of servers.slice(SERVERS_MAX)) this.#miss(IN_SERVICE, host);

    const { changes, asUsual, slight, omitted } = ranked(this.#found, hosts);
    const { metrics, skipped } = this.#metricsOf(cluster);
    const mentioned = new Set([...this.#found.map(({ change }) => change.metric), ...this.#missing.keys()]);
    const wanted = [...(host === undefined ? metrics.map(({ name }) => name) : []), ...EXPECTED];
    const isAnywhere = (metric: string) => this.#compared.has(metric);
    const unmeasured = new Set([...this.#missing.keys(), ...wanted.filter((metric) => !isAnywhere(metric))]);
    // Traffic through RDMA is not in bytes_in, so a flat bytes_in must not suggest that the network was quiet.
    if (!metrics.some((metric) => termOf(metric)?.[0] === "rdma")) unmeasured.add("RDMA");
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
      gapMs: this.#observed.subarray(first).filter((is) => is === 0).length * range.stepMs,
      unchanged: [...this.#compared].filter((metric) => !mentioned.has(metric)).sort(),
      unmeasured: [...unmeasured]
        .sort()
        .map((metric) => ({ metric, hosts: isAnywhere(metric) ? (this.#missing.get(metric) ?? []) : [] })),
      omitted: { changes: omitted, metrics: skipped },
      usage: await this.#usage.finish((resource) => this.#capacities(CAPACITIES[resource])),
    };
  }

  /** @returns the number of compute hosts */
  async #compareCluster(): Promise<number> {
    const { cluster } = this.#question;
    const plan = this.#plan;
    const { metrics } = this.#metricsOf(cluster);
    const pulses = new Set([...metrics.filter(({ name }) => PULSES.includes(name)), ...metrics].slice(0, 2));
    const readPulses = (period?: Period) => inTurn([...pulses], (metric) => this.#readHosts(metric, period));
    const pulseTables = await readPulses();
    const { inService, counts } = await this.#serviceOf([...pulses], pulseTables);
    counts.forEach((count, step) => {
      this.#observed[step] = Number(!Number.isNaN(count));
    });
    if (inService.size === 0) return 0;

    const earlierCounts = () =>
      inTurn(plan.earlier, async (day) => (await this.#serviceOf([...pulses], await readPulses(day), day)).counts);
    if (isCovered(counts, plan)) this.#compared.add(IN_SERVICE);
    for (const verdict of await compareSeries(counts, SERVICE, plan, earlierCounts)) {
      const { since, until } = verdict.departure;
      const shift = (is: Values) => verdict.direction * (meanOf(is, since, until) - meanOf(is, 0, plan.first >> 1));
      const hosts = [...inService].filter(([, is]) => shift(is) > 0.25).map(([host]) => host);
      this.#add(cluster, SERVICE, { ...verdict, of: "service", hosts, measured: inService.size });
    }

    const absent = new Map([...inService].filter(([, is]) => is.includes(0)));
    for (const metric of metrics) {
      const table = pulseTables[[...pulses].indexOf(metric)] ?? (await this.#readHosts(metric));
      await this.#compareMetric(metric, table, absent);
    }
    return inService.size;
  }

  /** @param absent when each host was in service, for those that were not all the time */
  async #compareMetric(metric: Metric, table: Table, absent: Table): Promise<void> {
    const plan = this.#plan;
    const whole = filledTable(table, metric, plan);
    this.#usage.add(metric, whole);
    const [comparable, covered] = [new Map<string, Values>(), new Map<string, Values>()];
    for (const [host, values] of table) {
      const is = absent.get(host);
      const held = whole.get(host) as Values;
      if (is !== undefined) {
        // A drained host is idle, which says nothing about the others.
        comparable.set(
          host,
          values.map((value, step) => (is[step] === 0 ? Number.NaN : value)),
        );
        continue;
      }
      comparable.set(host, values);
      if (isCovered(held, plan)) covered.set(host, held);
      else this.#miss(metric.name, host);
    }
    if (covered.size > 0) this.#compared.add(metric.name);
    // The average must consist of the same hosts in every step.
    const most = [...covered.values()].reduce((max, values) => Math.max(max, countOf(values, 0, plan.count)), 0);
    const steady = new Map([...covered].filter(([, values]) => countOf(values, 0, plan.count) === most));
    const earlier = once(() =>
      inTurn(plan.earlier, async (day) => filledTable(await this.#readHosts(metric, day), metric, plan)),
    );
    for (const finding of await compareHosts(comparable, steady, metric, plan, earlier)) {
      this.#add(this.#question.cluster, metric, finding);
    }
  }

  /** @returns 1 or 0 for each host and step, and the number of hosts; NaN while no host at all has values */
  async #serviceOf(pulses: readonly Metric[], tables: readonly Table[], period?: Period) {
    const { count } = this.#plan;
    const inService = new Map<string, Values>();
    const counts = new Float64Array(count).fill(Number.NaN);
    for (const [i, metric] of pulses.entries()) {
      for (const [host, values] of filledTable(tables[i] as Table, metric, this.#plan)) {
        const is = getOrInsert(inService, host, () => new Float64Array(count));
        for (let step = 0; step < count; step++) if (!Number.isNaN(values[step])) [is[step], counts[step]] = [1, 0];
      }
    }
    const drained = inService.size === 0 ? undefined : await this.#joined((part) => this.#data.drained(part), period);
    for (const [host, is] of inService) {
      const isDrained = drained?.get(host);
      for (let step = 0; step < count; step++) {
        if (Number.isNaN(counts[step])) is[step] = Number.NaN;
        else if (isDrained?.[step] === 1) is[step] = 0;
        counts[step] = (counts[step] as number) + (is[step] as number);
      }
    }
    return { inService, counts };
  }

  /** @param hasPeers whether compute hosts show when the collector was running */
  async #compareServer({ cluster, host }: Server, hasPeers: boolean): Promise<void> {
    const plan = this.#plan;
    const { metrics } = this.#metricsOf(cluster);
    const read = async (period?: Period) => {
      const table = await this.#joined((part) => this.#data.read({ cluster, host }, part), period);
      const isUp = Float64Array.from(this.#observed, (is) => (hasPeers && is === 1 ? 0 : Number.NaN));
      const series = new Map<Metric, Values>([[SERVICE, isUp]]);
      for (const metric of metrics) {
        const values = table.get(metric.name);
        if (values === undefined) continue;
        series.set(metric, metric.isRate ? ratesOf(values, plan, period) : values);
        filled(values, holdOf(values, metric, plan)).forEach((value, step) => {
          if (!Number.isNaN(value)) isUp[step] = 1;
        });
      }
      return series;
    };
    const series = await read();
    const isUp = series.get(SERVICE) as Values;
    if (isUp.includes(1)) this.#servers++;
    for (const [step, is] of isUp.entries()) if (!hasPeers && is === 1) this.#observed[step] = 1;
    const earlier = once(() => inTurn(plan.earlier, read));
    const names = new Set([...series.keys()].map(({ name }) => name));
    for (const name of EXPECTED_OF_SERVERS) if (!names.has(name)) this.#miss(name, host);
    for (const [metric, values] of series) {
      if (metric !== SERVICE) {
        if (isCovered(filled(values, holdOf(values, metric, plan)), plan)) this.#compared.add(metric.name);
        else this.#miss(metric.name, host);
      }
      // A day without history is not a day on which the server was down.
      const days = async () => (await earlier()).flatMap((day) => (day.size > 1 && day.get(metric)) || []);
      for (const verdict of await compareSeries(values, metric, plan, days)) {
        this.#add(cluster, metric, { ...verdict, of: "server", hosts: [host], measured: 1 });
      }
    }
  }

  #add(cluster: string, metric: Metric, { verdict, direction, departure, ...finding }: Finding): void {
    const { range, first } = this.#plan;
    const timeOf = (step: number) => range.fromMs + (step - first) * range.stepMs;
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
      sinceMs: timeOf(since),
      untilMs: timeOf(until),
      days,
      sameDays,
      ...(Number.isFinite(uncertainty) && { intervalMs: uncertainty * range.stepMs }),
    };
    this.#found.push({ change, verdict, distance, metric });
  }

  #miss(metric: string, host: string): void {
    getOrInsert(this.#missing, metric, () => []).push(host);
  }

  readonly #metrics = new Map<string, { metrics: Metric[]; skipped: number }>();

  #metricsOf(cluster: string) {
    return getOrInsert(this.#metrics, cluster, () => {
      const all = this.#data.metricsOf(cluster).flatMap((known) => metricOf(known) ?? []);
      return { metrics: all.slice(0, METRICS_MAX), skipped: Math.max(0, all.length - METRICS_MAX) };
    });
  }

  /** One metric of all compute hosts. */
  async #readHosts(metric: Metric, period?: Period): Promise<Table> {
    const { cluster } = this.#question;
    const table = new Map(
      await this.#joined((part) => this.#data.read({ cluster, metric: metric.name }, part), period),
    );
    for (const server of this.#data.servers) if (server.cluster === cluster) table.delete(server.host);
    if (metric.isRate) for (const [host, values] of table) table.set(host, ratesOf(values, this.#plan, period));
    return table;
  }

  /** A constant of each host; gmond sends them every 20 minutes. */
  async #capacities(metric: string | undefined): Promise<ReadonlyMap<string, number> | undefined> {
    if (metric === undefined) return undefined;
    const toMs = Math.ceil(this.#plan.range.toMs / HOUR_MS) * HOUR_MS;
    const period = { fromMs: toMs - 2 * HOUR_MS, toMs, stepMs: HOUR_MS };
    const table = await this.#data.read({ cluster: this.#question.cluster, metric }, period);
    return new Map([...table].map(([host, values]) => [host, meanOf(values, 0, values.length)]));
  }

  /** @param period an earlier day; absent: the baseline and the range */
  async #joined(read: (period: Period) => Promise<Table>, period?: Period): Promise<Table> {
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

/** Reads one after another, which limits memory. */
async function inTurn<T, R>(items: readonly T[], read: (item: T) => Promise<R>): Promise<R[]> {
  const results: R[] = [];
  for (const item of items) results.push(await read(item));
  return results;
}

/** @returns for how many steps a value is valid. Old history may have fewer samples than TMAX promises */
function holdOf(values: Values, { tmaxS }: Metric, { range }: Plan): number {
  let [shortest, last] = [Number.POSITIVE_INFINITY, Number.NEGATIVE_INFINITY];
  for (let step = 0; step < values.length && shortest > 1; step++) {
    if (Number.isNaN(values[step])) continue;
    [shortest, last] = [Math.min(shortest, step - last), step];
  }
  const observed = Number.isFinite(shortest) ? 2 * (shortest - 1) : 0;
  return Math.max(observed, (TMAX_FACTOR * 1_000 * (tmaxS || 60)) / range.stepMs);
}

function filledTable(table: Table, metric: Metric, plan: Plan): Table {
  return new Map([...table].map(([host, values]) => [host, filled(values, holdOf(values, metric, plan))]));
}

/** @param day an earlier one @returns growth per second since the previous value; NaN after a counter was reset */
function ratesOf(values: Values, { range, first, count, future, isJoined }: Plan, day?: Period): Values {
  let last = -1;
  return values.map((value, step) => {
    if (step === first && !isJoined) last = -1;
    if (Number.isNaN(value)) return value;
    // The average of an incomplete step belongs to an earlier time than its middle.
    const steps = step - last - (day === undefined && step === count - 1 ? future / 2 : 0);
    const rate = (1_000 * (value - (values[last] ?? Number.NaN))) / (steps * range.stepMs);
    last = step;
    return rate >= 0 ? rate : Number.NaN;
  });
}
