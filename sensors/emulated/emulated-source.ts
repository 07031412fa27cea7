import { GrateError } from "../../core/base/errors.js";
import { NONE } from "../../core/model/hosts/cluster-index.js";
import { Frame } from "../../core/model/hosts/frame.js";
import { createHostFacts } from "../../core/model/hosts/host.js";
import { getValueKind } from "../../core/model/hosts/metric.js";
import { PeriodicSource } from "../periodic-source.js";
import type { SourceDeps } from "../source.js";
import { EmulatedCluster } from "./cluster.js";
import type { EmulatedConfig } from "./config.js";
import { EmulatedScheduler } from "./emulated-scheduler.js";
import { type EmulatedMetric, type HostReading, METRICS } from "./metrics.js";
import { SERVERS } from "./scenario.js";

const POWERS_OF_TEN = Array.from({ length: 7 }, (_, decimals) => 10 ** decimals);

/** Reports an emulated cluster as if its gmond were being polled. */
export class EmulatedSource extends PeriodicSource<EmulatedConfig> {
  readonly #cluster: EmulatedCluster;
  readonly #scheduler: EmulatedScheduler;
  /** When each of METRICS was last sent, epoch ms. */
  #sentMs: readonly number[] = [];
  /** Hosts that reported in the last round. Any other host sends all its metrics when it comes back. */
  #reporting = new Set<number>();
  #frame: Frame | undefined;
  /** The column of each metric, in the order of METRICS. */
  #columns: readonly number[] = [];

  constructor(config: EmulatedConfig, deps: SourceDeps) {
    super(config, deps);
    this.#cluster = new EmulatedCluster({
      seed: config.seed,
      hostCount: config.hosts,
      hasShortJobs: config["short-jobs"],
      asOfMs: config["as-of"] ?? deps.clock.nowMs(),
      slowMs: config["slow-at"],
    });
    this.#scheduler = new EmulatedScheduler(this.#cluster, config, deps.scheduler);
  }

  protected override async runRound(): Promise<void> {
    const nowMs = this.clock.nowMs();
    const frame = this.#prepareFrame();
    frame.timeMs = nowMs;
    frame.whole = true;
    const isDue = METRICS.map((metric, i) => nowMs - (this.#sentMs[i] ?? 0) >= getSendIntervalMs(metric));
    const reporting = new Set<number>();
    for (let host = 0; host < this.config.hosts + SERVERS.length; host++) {
      const silentSinceMs = this.#cluster.getSilentSinceMs(host, nowMs);
      const reading = silentSinceMs === undefined ? this.#cluster.computeReading(host, nowMs) : undefined;
      const row = this.#ensureRow(frame, host, reading);
      // A gmond keeps listing dead hosts.
      frame.markSeen(row, silentSinceMs ?? nowMs);
      if (reading === undefined) continue;
      reporting.add(host);
      const isNew = !this.#reporting.has(host);
      METRICS.forEach((metric, i) => {
        if (isNew || isDue[i] === true) pushValue(frame, row, this.#columns[i] ?? NONE, metric, reading);
      });
    }
    this.record.accept(frame);
    this.record.endDocument(this.config.name);
    this.record.markOk();
    this.#scheduler.poll(nowMs);
    this.#reporting = reporting;
    this.#sentMs = isDue.map((wasDue, i) => (wasDue ? nowMs : (this.#sentMs[i] ?? 0)));
  }

  #prepareFrame(): Frame {
    this.#frame ??= new Frame(this.record.requireIndex(this.config.cluster), this.config.name);
    const { index } = this.#frame;
    this.#columns = METRICS.map(({ meta }) => {
      const column = index.column(meta.name, getValueKind(meta.type), this.config.name);
      if (column !== NONE) index.setDefaultMeta(column, meta);
      return column;
    });
    this.#frame.clear();
    return this.#frame;
  }

  #ensureRow({ index }: Frame, host: number, reading: HostReading | undefined): number {
    const { racks } = this.#cluster;
    const name = racks.getHostName(host);
    const row = index.row(name);
    if (row === NONE) throw new GrateError(`Cannot add host ${name}: cluster ${index.name} is full`);
    // A silent host keeps its previous start time.
    const startedS = reading?.bootedS ?? index.host(row)?.startedS ?? 0;
    index.setHostFacts(row, {
      ...createHostFacts(name),
      ip: racks.getIp(host),
      location: racks.getLocation(host),
      startedS,
    });
    return row;
  }
}

/**
 * Returns how often a metric is sent. Constants are sent rarely; other metrics are sent far more often than TMAX
 * suggests, because a gmond sends changes immediately.
 */
function getSendIntervalMs({ meta }: EmulatedMetric): number {
  return (meta.tmaxS * 1_000) / (meta.slope === "zero" ? 2 : 20);
}

function pushValue(
  frame: Frame,
  row: number,
  column: number,
  { decimals, getValue }: EmulatedMetric,
  reading: HostReading,
): void {
  if (column === NONE) return;
  const value = getValue(reading);
  if (typeof value === "string") {
    frame.pushText(row, column, value, frame.timeMs);
    return;
  }
  // Round the value as gmond prints it, but without the cost of formatting a string.
  const power = POWERS_OF_TEN[decimals] ?? 1;
  frame.pushNumber(row, column, Math.round(value * power) / power, frame.timeMs, decimals);
}
