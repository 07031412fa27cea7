import type { Clock, Timer } from "../../core/base/clock.js";
import { compare, type DifferenceData } from "../../core/difference/compare.js";
import { createPlan, type DifferenceRequest } from "../../core/difference/plan.js";
import type { Alert, AlertEvent } from "../../core/model/alerts/alert.js";
import type { IncidentStatus, SilenceStatus } from "../../core/model/alerts/incident.js";
import type { Note } from "../../core/model/alerts/note.js";
import type { TriggerList } from "../../core/model/alerts/trigger-info.js";
import type { MeasuredDifference } from "../../core/model/history/difference.js";
import type { Buckets, NumberSeries, SeriesKey } from "../../core/model/history/series.js";
import { createHostFacts } from "../../core/model/hosts/host.js";
import type { ClusterReachability } from "../../core/model/hosts/liveness.js";
import { getValueKind, type MetricMeta } from "../../core/model/hosts/metric.js";
import type { ReportedSummary } from "../../core/model/hosts/summary.js";
import { HOUR_MS } from "../../core/model/util/duration.js";
import { Labels } from "../../core/promql/labels.js";
import type { SeriesName } from "../../core/promql/port.js";
import type { ChangesDocument, ClusterDelta } from "../../core/wire/query-port/changes.js";
import type { HistoryData, HistorySeries } from "../../core/wire/query-port/history.js";
import type { Status } from "../../core/wire/query-port/json-responses.js";
import type { ReaderPosition } from "../../core/wire/query-port/request.js";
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
import { computeBuckets } from "./reference-buckets.js";

export interface EmulatedCluster {
  readonly name: string;
  readonly hosts: readonly string[];
  /** Hosts per rack; if absent, hosts have no rack. */
  readonly rackSize?: number;
  /** The rack names. If absent, racks are numbered from 1. */
  readonly rackNames?: readonly string[];
}

export interface EmulatedMetric {
  readonly meta: MetricMeta;
  /**
   * Computes the metric's value.
   * @param seed the host's seed, from 0 to 1
   */
  readonly value: (seed: number, timeMs: number) => number | string;
}

export const FRAME_EVERY_MS = 15_000;
/** Maximum number of samples in one series. */
const SAMPLES_MAX = 3_000;
/** How far back the emulated history goes. */
export const HISTORY_MS = 8 * 24 * HOUR_MS;

/** Defines an emulated metric, by default a float with a TMAX of 90 s. */
export function defineMetric(
  name: string,
  group: string,
  title: string,
  units: string,
  value: EmulatedMetric["value"],
  overrides: Partial<MetricMeta> = {},
): EmulatedMetric {
  const extra = [
    ["GROUP", group],
    ["DESC", `${title}, emulated`],
    ["TITLE", title],
  ] as const;
  const meta: MetricMeta = { name, type: "float", units, slope: "both", tmaxS: 90, dmaxS: 0, extra, ...overrides };
  return { meta, value };
}

/**
 * Returns a host's activity level. Hosts with a high seed are busy and the rest are idle. All levels vary with the time
 * of day.
 */
function computeActivity(seed: number, timeMs: number): number {
  const day = 0.5 + 0.5 * Math.sin((timeMs / (24 * HOUR_MS) + seed) * 2 * Math.PI);
  const wave = 0.5 + 0.5 * Math.sin((timeMs / (0.7 * HOUR_MS) + seed * 7) * 2 * Math.PI);
  return Math.min(
    1,
    Math.max(0, seed ** 2 * 0.55 + day * 0.15 + wave * 0.2 + (computeNoise(seed, timeMs) - 0.5) * 0.12),
  );
}

/** Returns a deterministic pseudo-random number from 0 to 1 for a given host and time. */
export function computeNoise(seed: number, timeMs: number): number {
  const x = Math.sin(seed * 12_345.678 + Math.floor(timeMs / FRAME_EVERY_MS) * 0.737) * 43_758.5453;
  return x - Math.floor(x);
}

const round = (value: number, digits: number) => Number(value.toFixed(digits));
const constant = { slope: "zero", tmaxS: 1_200 } as const;
const CPUS = 32;
const MEMORY_KB = 131_072_000;

export const EMULATED_METRICS: readonly EmulatedMetric[] = [
  defineMetric("load_one", "load", "One Minute Load Average", " ", (s, t) => round(computeActivity(s, t) * CPUS, 2), {
    tmaxS: 70,
  }),
  defineMetric(
    "load_five",
    "load",
    "Five Minute Load Average",
    " ",
    (s, t) => round(computeActivity(s, t - 120_000) * CPUS, 2),
    {
      tmaxS: 325,
    },
  ),
  defineMetric(
    "load_fifteen",
    "load",
    "Fifteen Minute Load Average",
    " ",
    (s, t) => round(computeActivity(s, t - 450_000) * CPUS, 2),
    {
      tmaxS: 950,
    },
  ),
  defineMetric("cpu_user", "cpu", "CPU User", "%", (s, t) => round(computeActivity(s, t) * 92, 1)),
  defineMetric("cpu_system", "cpu", "CPU System", "%", (s, t) =>
    round(computeActivity(s, t) * 5 + computeNoise(s, t), 1),
  ),
  defineMetric("cpu_idle", "cpu", "CPU Idle", "%", (s, t) => round(100 - computeActivity(s, t) * 98, 1)),
  defineMetric("cpu_wio", "cpu", "CPU wio", "%", (s, t) => round(computeNoise(s + 0.1, t) ** 6 * 12, 1)),
  defineMetric("cpu_num", "cpu", "CPU Count", "CPUs", () => CPUS, { type: "uint16", ...constant }),
  defineMetric("cpu_speed", "cpu", "CPU Speed", "MHz", () => 2_600, { type: "uint32", ...constant }),
  defineMetric("cpu_temp", "cpu", "CPU Temperature", "Celsius", (s, t) => round(38 + computeActivity(s, t) * 36, 1)),
  defineMetric("mem_total", "memory", "Memory Total", "KB", () => MEMORY_KB, constant),
  defineMetric("mem_free", "memory", "Free Memory", "KB", (s, t) =>
    Math.round(MEMORY_KB * (0.92 - computeActivity(s, t) * 0.7)),
  ),
  defineMetric("mem_cached", "memory", "Cached Memory", "KB", (s, t) =>
    Math.round(MEMORY_KB * (0.05 + computeNoise(s, t) * 0.01)),
  ),
  defineMetric("mem_buffers", "memory", "Memory Buffers", "KB", (s) => Math.round(400_000 + s * 200_000)),
  defineMetric("swap_free", "memory", "Free Swap Space", "KB", () => 8_388_604),
  defineMetric(
    "bytes_in",
    "network",
    "Bytes Received",
    "bytes/sec",
    (s, t) => round(computeActivity(s, t) ** 2 * 9.4e7, 2),
    {
      tmaxS: 300,
    },
  ),
  defineMetric(
    "bytes_out",
    "network",
    "Bytes Sent",
    "bytes/sec",
    (s, t) => round(computeActivity(s, t + 60_000) ** 2 * 4.1e7, 2),
    {
      tmaxS: 300,
    },
  ),
  defineMetric("pkts_in", "network", "Packets Received", "packets/sec", (s, t) =>
    round(computeActivity(s, t) ** 2 * 81_000, 2),
  ),
  defineMetric(
    "disk_free",
    "disk",
    "Disk Space Available",
    "GB",
    (s, t) => round(420 - s * 220 - (t % HOUR_MS) / 1e7, 3),
    {
      type: "double",
      tmaxS: 180,
    },
  ),
  defineMetric("disk_total", "disk", "Total Disk Space", "GB", () => 447.13, { type: "double", ...constant }),
  defineMetric("part_max_used", "disk", "Maximum Disk Space Used", "%", (s) => round(20 + s * 60, 1), { tmaxS: 180 }),
  defineMetric(
    "proc_run",
    "process",
    "Total Running Processes",
    " ",
    (s, t) => Math.round(computeActivity(s, t) * CPUS),
    {
      type: "uint32",
      tmaxS: 950,
    },
  ),
  defineMetric("proc_total", "process", "Total Processes", " ", (s, t) => Math.round(310 + computeNoise(s, t) * 40), {
    type: "uint32",
    tmaxS: 950,
  }),
  defineMetric("boottime", "system", "Last Boot Time", "s", (s) => Math.round(1_698_000_000 + s * 86_400), {
    type: "uint32",
    ...constant,
  }),
  defineMetric("os_name", "system", "Operating System", "", () => "Linux", { type: "string", ...constant }),
  defineMetric("os_release", "system", "Operating System Release", "", () => "6.1.0-37-amd64", {
    type: "string",
    ...constant,
  }),
  defineMetric("machine_type", "system", "Machine Type", "", () => "x86_64", { type: "string", ...constant }),
];

/** The collector's own series, which are not columns of a cluster. */
const OWN_METRICS = [defineMetric("up", "", "", "", () => 1), defineMetric("planned_absence", "", "", "", () => 1)];

/**
 * An emulated collector. Its values are functions of host, metric and time, so the current state and the history always
 * agree. Tests can make hosts go silent, fire alerts and restart the collector.
 */
export class EmulatedCollector implements CollectorClient {
  readonly clusters: readonly EmulatedCluster[];
  /** The emulated metrics. After changing them, call restart() so that clients reload them. */
  metrics: readonly EmulatedMetric[] = EMULATED_METRICS;
  /** Interval between history samples. A longer interval is faster to compute. */
  sampleEveryMs = FRAME_EVERY_MS;
  /** The start time of each host's agent, as Unix time in seconds. */
  agentStartedS = 1_699_000_000;
  historyMs = HISTORY_MS;
  alertList: Alert[] = [];
  incidentList: IncidentStatus[] = [];
  silenceList: SilenceStatus[] = [];
  noteList: Note[] = [];
  /** Alert events, newest first. */
  eventList: AlertEvent[] = [];
  inForce: TriggerList = { triggers: [], receivers: 0 };
  /** Overrides for the status response, such as the number of errors. */
  statusFields: Partial<Status> = {};
  /** Summary-only clusters and grids. Every response includes them in full. */
  summaries: ReportedSummary[] = [];
  instance = "emul1";
  /** The reachability that is reported for every cluster. */
  reachability: ClusterReachability = {};
  /** If non-empty, the collector is unreachable and requests fail with this message. */
  failureMessage = "";
  /** Row numbers by cluster and host. */
  readonly #rows: ReadonlyMap<string, ReadonlyMap<string, number>>;
  readonly #clock: Clock;
  readonly #startedMs: number;
  /** When each host went silent, as Unix time in milliseconds, keyed by host name. */
  readonly #silentSinceMs = new Map<string, number>();
  /** Names of hosts with a planned absence. */
  readonly #plannedAbsences = new Set<string>();
  readonly #removedHosts = new Set<string>();
  #frame = 1;
  #frameTimeMs: number;
  #timer: Timer | undefined;
  readonly #pendingPolls = new Set<() => void>();
  readonly #queries: EmulatedQueries;

  constructor(clock: Clock, clusters: readonly EmulatedCluster[]) {
    this.#queries = new EmulatedQueries(this, clock);
    this.#clock = clock;
    this.clusters = clusters;
    this.#rows = new Map(clusters.map(({ name, hosts }) => [name, new Map(hosts.map((host, row) => [host, row]))]));
    this.#startedMs = clock.nowMs();
    this.#frameTimeMs = clock.nowMs();
  }

  /** Starts creating frames periodically. */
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

  /** Completes all pending long polls immediately. */
  release(): void {
    for (const wake of [...this.#pendingPolls]) wake();
  }

  silence(host: string, sinceMs = this.#clock.nowMs(), isPlanned = false): void {
    this.#silentSinceMs.set(host, sinceMs);
    if (isPlanned) this.#plannedAbsences.add(host);
  }

  /** Removes the host from its cluster, but keeps its history. */
  leave(host: string): void {
    this.#removedHosts.add(host);
    this.restart();
  }

  restart(): void {
    this.instance += "x";
    this.#frame = 1;
    this.release();
  }

  async changes(since: ReaderPosition | undefined, waitMs: number, signal: AbortSignal): Promise<ChangesDocument> {
    this.#requireReachable();
    if (since?.instance === this.instance && since.frame >= this.#frame) await this.#wait(waitMs, signal);
    this.#requireReachable();
    const full = since?.instance !== this.instance;
    const fresh = full || since.frame < this.#frame;
    return {
      instance: this.instance,
      nowMs: this.#clock.nowMs(),
      full,
      frame: this.#frame,
      clusters: this.clusters.map((cluster) => this.#buildDelta(cluster, full, fresh)),
      summaries: this.summaries.map(({ summary, ...reported }) => ({ ...reported, ...summary, full: true })),
    };
  }

  async history({ metric: requested, ...query }: HistoryQuery): Promise<HistorySeries[]> {
    const metrics = requested === undefined ? this.metrics.map(({ meta }) => meta.name) : [requested];
    return metrics.map((metric) => ({ host: query.host, metric, data: this.#generateData({ ...query, metric }) }));
  }

  /** Runs the real comparison on the emulated history. No host is treated as a server. */
  async difference(requested: DifferenceRequest): Promise<MeasuredDifference> {
    const clamped = { ...requested, toMs: Math.min(requested.toMs, this.#clock.nowMs()) };
    const hosts = this.clusters.find(({ name }) => name === clamped.cluster)?.hosts ?? [];
    const metrics = this.metrics.map(({ meta }) => meta).filter(({ type }) => type !== "string");
    const read: DifferenceData["read"] = async ({ cluster, host, metric }, period) =>
      new Map(
        (host === undefined ? hosts : metrics.map(({ name }) => name)).map((name) => {
          const data = this.#generateData({ cluster, host: host ?? name, metric: metric ?? name, ...period });
          return [name, (data as Buckets).avg];
        }),
      );
    const data = { servers: [], listMetrics: () => metrics, read, readDrained: async () => new Map() };
    return compare(clamped, createPlan(clamped, hosts.length, "UTC", clamped.toMs), data);
  }

  #generateData({ fromMs, toMs, stepMs, ...key }: HistoryQuery & SeriesKey): HistoryData {
    this.#requireReachable();
    const index = this.#rows.get(key.cluster)?.get(key.host) ?? -1;
    const silentMs = this.#silentSinceMs.get(key.host) ?? Number.POSITIVE_INFINITY;
    const own = OWN_METRICS.find((entry) => entry.meta.name === key.metric);
    const emulated = own ?? this.metrics.find((entry) => entry.meta.name === key.metric);
    const timesMs: number[] = [];
    if (emulated !== undefined && index >= 0) {
      const untilMs = Math.min(toMs, this.#frameTimeMs + 1, own ? Number.POSITIVE_INFINITY : silentMs);
      const startMs = Math.max(fromMs, this.#startedMs - this.historyMs);
      // Long ranges get fewer samples, because computing millions of values takes too long.
      const thinnedMs = Math.ceil((toMs - startMs) / SAMPLES_MAX / FRAME_EVERY_MS) * FRAME_EVERY_MS;
      const intervalMs = Math.max(this.sampleEveryMs, thinnedMs, emulated.meta.slope === "zero" ? 1_200_000 : 0);
      for (let t = Math.ceil(startMs / intervalMs) * intervalMs; t < untilMs; t += intervalMs) {
        // Simulate a half-hour gap two hours ago, as if a switch had failed.
        const agoMs = this.#startedMs - t;
        if (agoMs < 2 * HOUR_MS || agoMs > 2.5 * HOUR_MS) timesMs.push(t);
      }
    }
    const values = timesMs.map((t) => {
      if (own !== undefined) return Number(t < silentMs === (own.meta.name === "up"));
      return emulated?.value(computeSeed(index), t) ?? Number.NaN;
    });
    if (emulated?.meta.type === "string") {
      return { kind: "text", timesMs: Float64Array.from(timesMs), texts: values.map(String) };
    }
    const series: NumberSeries = {
      kind: "number",
      timesMs: Float64Array.from(timesMs),
      values: Float64Array.from(values, Number),
    };
    return stepMs === undefined ? series : { kind: "buckets", ...computeBuckets(series, fromMs, toMs, stepMs) };
  }

  /** Lists all series. Text values become labels, as in a real collector. */
  seriesNames(): SeriesName[] {
    return this.clusters.flatMap(({ name: cluster, hosts, rackSize, rackNames = [] }) =>
      hosts.flatMap((host, row) => [
        ...OWN_METRICS.filter(({ meta }) => meta.name === "up" || this.#plannedAbsences.has(host)).map(({ meta }) => {
          return { name: meta.name, labels: Labels.of({ cluster, host }) };
        }),
        ...this.metrics.map(({ meta, value }) => {
          const rack = Math.floor(row / (rackSize ?? 1));
          const rackLabel = rackSize === undefined ? {} : { rack: rackNames[rack] ?? String(rack + 1) };
          const text = meta.type === "string" ? { value: String(value(0, 0)) } : {};
          return { name: meta.name, labels: Labels.of({ cluster, host, ...rackLabel, ...text }) };
        }),
      ]),
    );
  }

  async query(query: ExpressionQuery, signal: AbortSignal) {
    this.#requireReachable();
    return this.#queries.query(query, signal);
  }

  async series(query: SeriesQuery, signal: AbortSignal) {
    this.#requireReachable();
    return this.#queries.series(query, signal);
  }

  async alerts(events: number, before: number | undefined): Promise<AlertsResult> {
    this.#requireReachable();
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
    this.#requireReachable();
    return this.inForce;
  }

  async status(): Promise<CollectorStatus> {
    this.#requireReachable();
    return {
      ...makeStatus(this.statusFields),
      instance: this.instance,
      frame: this.#frame,
      uptimeMs: this.#clock.nowMs() - this.#startedMs,
    };
  }

  #requireReachable(): void {
    if (this.failureMessage !== "") throw new CollectorUnreachable(this.failureMessage);
  }

  #wait(waitMs: number, signal: AbortSignal): Promise<void> {
    if (waitMs === 0) return Promise.resolve();
    return new Promise((resolve) => {
      const done = () => {
        timer.cancel();
        this.#pendingPolls.delete(done);
        signal.removeEventListener("abort", done);
        resolve();
      };
      const timer = this.#clock.setTimer(done, waitMs);
      this.#pendingPolls.add(done);
      signal.addEventListener("abort", done);
    });
  }

  #buildDelta(cluster: EmulatedCluster, full: boolean, fresh: boolean): ClusterDelta {
    const timeMs = this.#frameTimeMs;
    const rows = cluster.hosts.flatMap((host, row) => (this.#removedHosts.has(host) ? [] : [row]));
    const seen = fresh ? rows.filter((row) => full || !this.#isSilent(cluster.hosts[row] ?? "")) : [];
    const seenRows = Uint32Array.from(seen);
    const timesMs = Float64Array.from(seen, (row) =>
      Math.min(timeMs, this.#silentSinceMs.get(cluster.hosts[row] ?? "") ?? timeMs),
    );
    const numbered = this.metrics.map((entry, column) => ({ ...entry, column }));
    const reported = seen.length > 0 ? numbered : [];
    return {
      name: cluster.name,
      full,
      frame: this.#frame,
      frameTimeMs: timeMs,
      ...this.reachability,
      facts: { owner: "unspecified", latlong: "unspecified", url: "unspecified" },
      rowCount: cluster.hosts.length,
      columnCount: this.metrics.length,
      firing: this.alertList.filter((alert) => alert.labels["cluster"] === cluster.name && alert.state !== "pending")
        .length,
      hosts: full
        ? rows.map((row) => ({
            row,
            facts: {
              ...createHostFacts(cluster.hosts[row] ?? ""),
              ip: `10.1.${Math.floor(row / 250)}.${(row % 250) + 1}`,
              location: `${Math.floor(row / 32)},${row % 32},0`,
              startedS: this.agentStartedS,
            },
          }))
        : [],
      seenRows,
      seenMs: timesMs,
      metrics: full
        ? numbered.map(({ meta, column }) => ({
            column,
            name: meta.name,
            kind: getValueKind(meta.type),
            meta,
            own: [],
          }))
        : [],
      numbers: reported
        .filter(({ meta }) => meta.type !== "string" && (full || meta.slope !== "zero"))
        .map(({ column, value }) => ({
          column,
          rows: seenRows,
          values: Float64Array.from(seen, (row, i) => Number(value(computeSeed(row), timesMs[i] ?? 0))),
          decimals: new Uint8Array(seen.length),
          timesMs,
        })),
      texts: reported
        .filter(({ meta }) => meta.type === "string" && full)
        .map(({ column, value }) => ({
          column,
          rows: seenRows,
          texts: seen.map((row, i) => String(value(computeSeed(row), timesMs[i] ?? 0))),
          timesMs,
        })),
    };
  }

  #isSilent(host: string): boolean {
    return (this.#silentSinceMs.get(host) ?? Number.POSITIVE_INFINITY) <= this.#frameTimeMs;
  }
}

/** Returns a host's seed. Seeds are evenly distributed from 0 to 1, in no particular order. */
export function computeSeed(index: number): number {
  return (index * 0.618_033_988_75) % 1;
}

/** Generates host names: node001, node002 and so on. */
export function generateHostNames(count: number, prefix = "node"): string[] {
  const digits = Math.max(3, String(count).length);
  return Array.from({ length: count }, (_, i) => `${prefix}${String(i + 1).padStart(digits, "0")}`);
}
