/**
 * An emulated collector. The values of its hosts are functions of host, metric and time, so that current state and history
 * always agree. Tests can make hosts fall silent, alerts fire, and the collector restart.
 */

import type { Clock, Timer } from "../../core/base/clock.js";
import { compare, type DifferenceData } from "../../core/difference/compare.js";
import { type DifferenceQuestion, planOf } from "../../core/difference/plan.js";
import type { Alert, AlertEvent } from "../../core/model/alerts/alert.js";
import type { IncidentStatus, SilenceStatus } from "../../core/model/alerts/incident.js";
import type { Note } from "../../core/model/alerts/note.js";
import type { TriggerList } from "../../core/model/alerts/trigger-info.js";
import type { MeasuredDifference } from "../../core/model/history/difference.js";
import type { Buckets, NumberSeries, SeriesKey } from "../../core/model/history/series.js";
import { newHostFacts } from "../../core/model/hosts/host.js";
import type { ClusterAnswer } from "../../core/model/hosts/liveness.js";
import { kindOf, type MetricMeta } from "../../core/model/hosts/metric.js";
import type { ReportedSummary } from "../../core/model/hosts/summary.js";
import { HOUR_MS } from "../../core/model/util/duration.js";
import { Labels } from "../../core/promql/labels.js";
import type { SeriesName } from "../../core/promql/port.js";
import type { ChangesDocument, ClusterDelta } from "../../core/wire/query-port/changes.js";
import type { HistoryData, HistorySeries } from "../../core/wire/query-port/history.js";
import type { Status } from "../../core/wire/query-port/json-responses.js";
import type { Since } from "../../core/wire/query-port/request.js";
import type {
  AlertsResult,
  CollectorClient,
  CollectorStatus,
  ExpressionQuery,
  HistoryQuery,
  SeriesQuery,
} from "../../viewer/client/client.js";
import { CollectorUnreachable } from "../../viewer/client/client.js";
import { EmulatedQueries } from "./emulated-queries.js";
import { makeStatus } from "./make-status.js";
import { bucketsOf } from "./reference-buckets.js";

export interface EmulatedCluster {
  readonly name: string;
  readonly hosts: readonly string[];
  /** Hosts per rack; if absent, hosts have no rack. */
  readonly rackSize?: number;
  /** If absent, racks are numbered from 1. */
  readonly rackNames?: readonly string[];
}

export interface EmulatedMetric {
  readonly meta: MetricMeta;
  /** @param seed of the host, 0 to 1 */
  readonly value: (seed: number, timeMs: number) => number | string;
}

export const FRAME_EVERY_MS = 15_000;
/** Limit for one series. */
const SAMPLES_MAX = 3_000;
/** How far back the emulated history goes. */
export const HISTORY_MS = 8 * 24 * HOUR_MS;

export function metric(
  name: string,
  group: string,
  title: string,
  units: string,
  value: EmulatedMetric["value"],
  more: Partial<MetricMeta> = {},
): EmulatedMetric {
  const extra = [
    ["GROUP", group],
    ["DESC", `${title}, emulated`],
    ["TITLE", title],
  ] as const;
  const meta: MetricMeta = { name, type: "float", units, slope: "both", tmaxS: 90, dmaxS: 0, extra, ...more };
  return { meta, value };
}

/** Hosts with a high seed are busy, the others are idle; all vary with the time of day. */
function busy(seed: number, timeMs: number): number {
  const day = 0.5 + 0.5 * Math.sin((timeMs / (24 * HOUR_MS) + seed) * 2 * Math.PI);
  const wave = 0.5 + 0.5 * Math.sin((timeMs / (0.7 * HOUR_MS) + seed * 7) * 2 * Math.PI);
  return Math.min(1, Math.max(0, seed ** 2 * 0.55 + day * 0.15 + wave * 0.2 + (noise(seed, timeMs) - 0.5) * 0.12));
}

/** 0 to 1; always the same for the same host and time. */
export function noise(seed: number, timeMs: number): number {
  const x = Math.sin(seed * 12_345.678 + Math.floor(timeMs / FRAME_EVERY_MS) * 0.737) * 43_758.5453;
  return x - Math.floor(x);
}

const round = (value: number, digits: number) => Number(value.toFixed(digits));
const constant = { slope: "zero", tmaxS: 1_200 } as const;
const CPUS = 32;
const MEMORY_KB = 131_072_000;

export const EMULATED_METRICS: readonly EmulatedMetric[] = [
  metric("load_one", "load", "One Minute Load Average", " ", (s, t) => round(busy(s, t) * CPUS, 2), { tmaxS: 70 }),
  metric("load_five", "load", "Five Minute Load Average", " ", (s, t) => round(busy(s, t - 120_000) * CPUS, 2), {
    tmaxS: 325,
  }),
  metric("load_fifteen", "load", "Fifteen Minute Load Average", " ", (s, t) => round(busy(s, t - 450_000) * CPUS, 2), {
    tmaxS: 950,
  }),
  metric("cpu_user", "cpu", "CPU User", "%", (s, t) => round(busy(s, t) * 92, 1)),
  metric("cpu_system", "cpu", "CPU System", "%", (s, t) => round(busy(s, t) * 5 + noise(s, t), 1)),
  metric("cpu_idle", "cpu", "CPU Idle", "%", (s, t) => round(100 - busy(s, t) * 98, 1)),
  metric("cpu_wio", "cpu", "CPU wio", "%", (s, t) => round(noise(s + 0.1, t) ** 6 * 12, 1)),
  metric("cpu_num", "cpu", "CPU Count", "CPUs", () => CPUS, { type: "uint16", ...constant }),
  metric("cpu_speed", "cpu", "CPU Speed", "MHz", () => 2_600, { type: "uint32", ...constant }),
  metric("cpu_temp", "cpu", "CPU Temperature", "Celsius", (s, t) => round(38 + busy(s, t) * 36, 1)),
  metric("mem_total", "memory", "Memory Total", "KB", () => MEMORY_KB, constant),
  metric("mem_free", "memory", "Free Memory", "KB", (s, t) => Math.round(MEMORY_KB * (0.92 - busy(s, t) * 0.7))),
  metric("mem_cached", "memory", "Cached Memory", "KB", (s, t) => Math.round(MEMORY_KB * (0.05 + noise(s, t) * 0.01))),
  metric("mem_buffers", "memory", "Memory Buffers", "KB", (s) => Math.round(400_000 + s * 200_000)),
  metric("swap_free", "memory", "Free Swap Space", "KB", () => 8_388_604),
  metric("bytes_in", "network", "Bytes Received", "bytes/sec", (s, t) => round(busy(s, t) ** 2 * 9.4e7, 2), {
    tmaxS: 300,
  }),
  metric("bytes_out", "network", "Bytes Sent", "bytes/sec", (s, t) => round(busy(s, t + 60_000) ** 2 * 4.1e7, 2), {
    tmaxS: 300,
  }),
  metric("pkts_in", "network", "Packets Received", "packets/sec", (s, t) => round(busy(s, t) ** 2 * 81_000, 2)),
  metric("disk_free", "disk", "Disk Space Available", "GB", (s, t) => round(420 - s * 220 - (t % HOUR_MS) / 1e7, 3), {
    type: "double",
    tmaxS: 180,
  }),
  metric("disk_total", "disk", "Total Disk Space", "GB", () => 447.13, { type: "double", ...constant }),
  metric("part_max_used", "disk", "Maximum Disk Space Used", "%", (s) => round(20 + s * 60, 1), { tmaxS: 180 }),
  metric("proc_run", "process", "Total Running Processes", " ", (s, t) => Math.round(busy(s, t) * CPUS), {
    type: "uint32",
    tmaxS: 950,
  }),
  metric("proc_total", "process", "Total Processes", " ", (s, t) => Math.round(310 + noise(s, t) * 40), {
    type: "uint32",
    tmaxS: 950,
  }),
  metric("boottime", "system", "Last Boot Time", "s", (s) => Math.round(1_698_000_000 + s * 86_400), {
    type: "uint32",
    ...constant,
  }),
  metric("os_name", "system", "Operating System", "", () => "Linux", { type: "string", ...constant }),
  metric("os_release", "system", "Operating System Release", "", () => "6.1.0-37-amd64", {
    type: "string",
    ...constant,
  }),
  metric("machine_type", "system", "Machine Type", "", () => "x86_64", { type: "string", ...constant }),
];

/** The collector's own series, which are not columns of a cluster. */
const OWN = [metric("up", "", "", "", () => 1), metric("planned_absence", "", "", "", () => 1)];

export class EmulatedCollector implements CollectorClient {
  readonly clusters: readonly EmulatedCluster[];
  /** After a change, a restart makes clients read them again. */
  metrics: readonly EmulatedMetric[] = EMULATED_METRICS;
  /** Time between the samples of the history: fewer are computed faster. */
  sampleEveryMs = FRAME_EVERY_MS;
  /** When each host's agent started, epoch seconds. */
  agentStartedS = 1_699_000_000;
  historyMs = HISTORY_MS;
  alertList: Alert[] = [];
  incidentList: IncidentStatus[] = [];
  silenceList: SilenceStatus[] = [];
  noteList: Note[] = [];
  /** Newest first. */
  eventList: AlertEvent[] = [];
  inForce: TriggerList = { triggers: [], receivers: 0 };
  /** Changes to the answer about its status, such as faults. */
  statusFields: Partial<Status> = {};
  /** Clusters and grids of which only summaries are known; sent in full each time. */
  summaries: ReportedSummary[] = [];
  instance = "emul1";
  /** The same for every cluster. */
  answer: ClusterAnswer = {};
  /** A message makes the collector unreachable. */
  broken = "";
  /** By cluster and host. */
  readonly #rows: ReadonlyMap<string, ReadonlyMap<string, number>>;
  readonly #clock: Clock;
  readonly #startedMs: number;
  /** By host name: silent since, epoch ms. */
  readonly #silent = new Map<string, number>();
  /** Names of hosts whose silence is planned. */
  readonly #planned = new Set<string>();
  readonly #former = new Set<string>();
  #frame = 1;
  #frameTimeMs: number;
  #timer: Timer | undefined;
  readonly #waiting = new Set<() => void>();
  readonly #queries: EmulatedQueries;

  constructor(clock: Clock, clusters: readonly EmulatedCluster[]) {
    this.#queries = new EmulatedQueries(this, clock);
    this.#clock = clock;
    this.clusters = clusters;
    this.#rows = new Map(clusters.map(({ name, hosts }) => [name, new Map(hosts.map((host, row) => [host, row]))]));
    this.#startedMs = clock.nowMs();
    this.#frameTimeMs = clock.nowMs();
  }

  /** Creates frames periodically from now on. */
  run(everyMs = FRAME_EVERY_MS): void {
    this.#timer = this.#clock.setTimer(() => {
      this.frame();
      this.run(everyMs);
    }, everyMs);
  }

  stop(): void {
    this.#timer?.cancel();
    this.release();
  }

  /** Creates a frame now. */
  frame(): void {
    this.#frame++;
    this.#frameTimeMs = this.#clock.nowMs();
    this.release();
  }

  /** Answers waiting long polls at once. */
  release(): void {
    for (const wake of [...this.#waiting]) wake();
  }

  silence(host: string, sinceMs = this.#clock.nowMs(), isPlanned = false): void {
    this.#silent.set(host, sinceMs);
    if (isPlanned) this.#planned.add(host);
  }

  /** Removes the host from its cluster, but keeps its history. */
  leave(host: string): void {
    this.#former.add(host);
    this.restart();
  }

  restart(): void {
    this.instance += "x";
    this.#frame = 1;
    this.release();
  }

  async changes(since: Since | undefined, waitMs: number, signal: AbortSignal): Promise<ChangesDocument> {
    this.#answer();
    if (since?.instance === this.instance && since.frame >= this.#frame) await this.#wait(waitMs, signal);
    this.#answer();
    const full = since?.instance !== this.instance;
    const fresh = full || since.frame < this.#frame;
    return {
      instance: this.instance,
      nowMs: this.#clock.nowMs(),
      full,
      frame: this.#frame,
      clusters: this.clusters.map((cluster) => this.#delta(cluster, full, fresh)),
      summaries: this.summaries.map(({ summary, ...reported }) => ({ ...reported, ...summary, full: true })),
    };
  }

  async history({ metric: asked, ...query }: HistoryQuery): Promise<HistorySeries[]> {
    const metrics = asked === undefined ? this.metrics.map(({ meta }) => meta.name) : [asked];
    return metrics.map((metric) => ({ host: query.host, metric, data: this.#dataOf({ ...query, metric }) }));
  }

  /** The real comparison over the emulated history; no host is a server. */
  async difference(asked: DifferenceQuestion): Promise<MeasuredDifference> {
    const question = { ...asked, toMs: Math.min(asked.toMs, this.#clock.nowMs()) };
    const hosts = this.clusters.find(({ name }) => name === question.cluster)?.hosts ?? [];
    const metrics = this.metrics.map(({ meta }) => meta).filter(({ type }) => type !== "string");
    const read: DifferenceData["read"] = async ({ cluster, host, metric }, period) =>
      new Map(
        (host === undefined ? hosts : metrics.map(({ name }) => name)).map((name) => {
          const data = this.#dataOf({ cluster, host: host ?? name, metric: metric ?? name, ...period });
          return [name, (data as Buckets).avg];
        }),
      );
    const data = { servers: [], metricsOf: () => metrics, read, drained: async () => new Map() };
    return compare(question, planOf(question, hosts.length, "UTC", question.toMs), data);
  }

  #dataOf({ fromMs, toMs, stepMs, ...key }: HistoryQuery & SeriesKey): HistoryData {
    this.#answer();
    const index = this.#rows.get(key.cluster)?.get(key.host) ?? -1;
    const silentMs = this.#silent.get(key.host) ?? Number.POSITIVE_INFINITY;
    const own = OWN.find((one) => one.meta.name === key.metric);
    const emulated = own ?? this.metrics.find((one) => one.meta.name === key.metric);
    const timesMs: number[] = [];
    if (emulated !== undefined && index >= 0) {
      const untilMs = Math.min(toMs, this.#frameTimeMs + 1, own ? Number.POSITIVE_INFINITY : silentMs);
      const startMs = Math.max(fromMs, this.#startedMs - this.historyMs);
      // Fewer samples for long ranges, because computing millions of values takes too long.
      const thinned = Math.ceil((toMs - startMs) / SAMPLES_MAX / FRAME_EVERY_MS) * FRAME_EVERY_MS;
      const every = Math.max(this.sampleEveryMs, thinned, emulated.meta.slope === "zero" ? 1_200_000 : 0);
      for (let t = Math.ceil(startMs / every) * every; t < untilMs; t += every) {
        // A gap of half an hour, two hours ago, as after the failure of a switch.
        const agoMs = this.#startedMs - t;
        if (agoMs < 2 * HOUR_MS || agoMs > 2.5 * HOUR_MS) timesMs.push(t);
      }
    }
    const values = timesMs.map((t) => {
      if (own !== undefined) return Number(t < silentMs === (own.meta.name === "up"));
      return emulated?.value(seedOf(index), t) ?? Number.NaN;
    });
    if (emulated?.meta.type === "string") {
      return { kind: "text", timesMs: Float64Array.from(timesMs), texts: values.map(String) };
    }
    const series: NumberSeries = {
      kind: "number",
      timesMs: Float64Array.from(timesMs),
      values: Float64Array.from(values, Number),
    };
    return stepMs === undefined ? series : { kind: "buckets", ...bucketsOf(series, fromMs, toMs, stepMs) };
  }

  /** Texts become labels, as in a real collector. */
  seriesNames(): SeriesName[] {
    return this.clusters.flatMap(({ name: cluster, hosts, rackSize, rackNames = [] }) =>
      hosts.flatMap((host, row) => [
        ...OWN.filter(({ meta }) => meta.name === "up" || this.#planned.has(host)).map(({ meta }) => {
          return { name: meta.name, labels: Labels.of({ cluster, host }) };
        }),
        ...this.metrics.map(({ meta, value }) => {
          const rack = Math.floor(row / (rackSize ?? 1));
          const place = rackSize === undefined ? {} : { rack: rackNames[rack] ?? String(rack + 1) };
          const text = meta.type === "string" ? { value: String(value(0, 0)) } : {};
          return { name: meta.name, labels: Labels.of({ cluster, host, ...place, ...text }) };
        }),
      ]),
    );
  }

  async query(query: ExpressionQuery, signal: AbortSignal) {
    this.#answer();
    return this.#queries.query(query, signal);
  }

  async series(query: SeriesQuery, signal: AbortSignal) {
    this.#answer();
    return this.#queries.series(query, signal);
  }

  async alerts(events: number, before: number | undefined): Promise<AlertsResult> {
    this.#answer();
    const older = this.eventList.filter((event) => event.sequence < (before ?? Number.POSITIVE_INFINITY));
    return {
      alerts: this.alertList,
      incidents: this.incidentList,
      silences: this.silenceList,
      notes: this.noteList,
      events: older.slice(0, events),
    };
  }

  async triggers(): Promise<TriggerList> {
    this.#answer();
    return this.inForce;
  }

  async status(): Promise<CollectorStatus> {
    this.#answer();
    return {
      ...makeStatus(this.statusFields),
      instance: this.instance,
      frame: this.#frame,
      uptimeMs: this.#clock.nowMs() - this.#startedMs,
    };
  }

  #answer(): void {
    if (this.broken !== "") throw new CollectorUnreachable(this.broken);
  }

  #wait(waitMs: number, signal: AbortSignal): Promise<void> {
    if (waitMs === 0) return Promise.resolve();
    return new Promise((resolve) => {
      const done = () => {
        timer.cancel();
        this.#waiting.delete(done);
        signal.removeEventListener("abort", done);
        resolve();
      };
      const timer = this.#clock.setTimer(done, waitMs);
      this.#waiting.add(done);
      signal.addEventListener("abort", done);
    });
  }

  #delta(cluster: EmulatedCluster, full: boolean, fresh: boolean): ClusterDelta {
    const timeMs = this.#frameTimeMs;
    const rows = cluster.hosts.flatMap((host, row) => (this.#former.has(host) ? [] : [row]));
    const seen = fresh ? rows.filter((row) => full || !this.#isSilent(cluster.hosts[row] ?? "")) : [];
    const seenRows = Uint32Array.from(seen);
    const timesMs = Float64Array.from(seen, (row) =>
      Math.min(timeMs, this.#silent.get(cluster.hosts[row] ?? "") ?? timeMs),
    );
    const numbered = this.metrics.map((one, column) => ({ ...one, column }));
    const reported = seen.length > 0 ? numbered : [];
    return {
      name: cluster.name,
      full,
      frame: this.#frame,
      frameTimeMs: timeMs,
      ...this.answer,
      facts: { owner: "unspecified", latlong: "unspecified", url: "unspecified" },
      rowCount: cluster.hosts.length,
      columnCount: this.metrics.length,
      firing: this.alertList.filter((alert) => alert.labels["cluster"] === cluster.name && alert.state !== "pending")
        .length,
      hosts: full
        ? rows.map((row) => ({
            row,
            facts: {
              ...newHostFacts(cluster.hosts[row] ?? ""),
              ip: `10.1.${Math.floor(row / 250)}.${(row % 250) + 1}`,
              location: `${Math.floor(row / 32)},${row % 32},0`,
              startedS: this.agentStartedS,
            },
          }))
        : [],
      seenRows,
      seenMs: timesMs,
      metrics: full
        ? numbered.map(({ meta, column }) => ({ column, name: meta.name, kind: kindOf(meta.type), meta, own: [] }))
        : [],
      numbers: reported
        .filter(({ meta }) => meta.type !== "string" && (full || meta.slope !== "zero"))
        .map(({ column, value }) => ({
          column,
          rows: seenRows,
          values: Float64Array.from(seen, (row, i) => Number(value(seedOf(row), timesMs[i] ?? 0))),
          decimals: new Uint8Array(seen.length),
          timesMs,
        })),
      texts: reported
        .filter(({ meta }) => meta.type === "string" && full)
        .map(({ column, value }) => ({
          column,
          rows: seenRows,
          texts: seen.map((row, i) => String(value(seedOf(row), timesMs[i] ?? 0))),
          timesMs,
        })),
    };
  }

  #isSilent(host: string): boolean {
    return (this.#silent.get(host) ?? Number.POSITIVE_INFINITY) <= this.#frameTimeMs;
  }
}

/** Evenly distributed over 0 to 1, in no order. */
export function seedOf(index: number): number {
  return (index * 0.618_033_988_75) % 1;
}

/** node001, node002 ... */
export function hostNames(count: number, prefix = "node"): string[] {
  const digits = Math.max(3, String(count).length);
  return Array.from({ length: count }, (_, i) => `${prefix}${String(i + 1).padStart(digits, "0")}`);
}
