/** Reports an emulated cluster, as a poll of its gmond would. */
import { GrateError } from "../../core/base/errors.js";
import { NONE } from "../../core/model/hosts/cluster-index.js";
import { Frame } from "../../core/model/hosts/frame.js";
import { newHostFacts } from "../../core/model/hosts/host.js";
import { kindOf } from "../../core/model/hosts/metric.js";
import { PeriodicSource } from "../periodic-source.js";
import type { SourceDeps } from "../source.js";
import { EmulatedCluster } from "./cluster.js";
import type { EmulatedConfig } from "./config.js";
import { EmulatedScheduler } from "./emulated-scheduler.js";
import { type EmulatedMetric, type HostReading, METRICS } from "./metrics.js";
import { SERVERS } from "./scenario.js";

const POWERS_OF_TEN = Array.from({ length: 7 }, (_, decimals) => 10 ** decimals);

export class EmulatedSource extends PeriodicSource<EmulatedConfig> {
  readonly #cluster: EmulatedCluster;
  readonly #scheduler: EmulatedScheduler;
  /** When each of METRICS was last sent, epoch ms. */
  #sentMs: readonly number[] = [];
  /** Hosts that reported last time. Others send all metrics when they return. */
  #reporting = new Set<number>();
  #frame: Frame | undefined;
  /** In the order of METRICS. */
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

  protected override async round(): Promise<void> {
    const nowMs = this.clock.nowMs();
    const frame = this.#emptyFrame();
    frame.timeMs = nowMs;
    frame.whole = true;
    const isDue = METRICS.map((metric, i) => nowMs - (this.#sentMs[i] ?? 0) >= sendingMs(metric));
    const reporting = new Set<number>();
    for (let host = 0; host < this.config.hosts + SERVERS.length; host++) {
      const silentSinceMs = this.#cluster.silentSinceMs(host, nowMs);
      const reading = silentSinceMs === undefined ? this.#cluster.readingOf(host, nowMs) : undefined;
      const row = this.#row(frame, host, reading);
      // A gmond keeps listing dead hosts.
      frame.seen(row, silentSinceMs ?? nowMs);
      if (reading === undefined) continue;
      reporting.add(host);
      const isNew = !this.#reporting.has(host);
      METRICS.forEach((metric, i) => {
        if (isNew || isDue[i] === true) push(frame, row, this.#columns[i] ?? NONE, metric, reading);
      });
    }
    this.record.accept(frame);
    this.record.endDocument(this.config.name);
    this.record.ok();
    this.#scheduler.look(nowMs);
    this.#reporting = reporting;
    this.#sentMs = isDue.map((was, i) => (was ? nowMs : (this.#sentMs[i] ?? 0)));
  }

  #emptyFrame(): Frame {
    this.#frame ??= new Frame(this.record.requiredIndex(this.config.cluster), this.config.name);
    const { index } = this.#frame;
    this.#columns = METRICS.map(({ meta }) => {
      const column = index.column(meta.name, kindOf(meta.type), this.config.name);
      if (column !== NONE) index.describeColumn(column, meta);
      return column;
    });
    this.#frame.clear();
    return this.#frame;
  }

  #row({ index }: Frame, host: number, reading: HostReading | undefined): number {
    const { racks } = this.#cluster;
    const name = racks.hostName(host);
    const row = index.row(name);
    if (row === NONE) throw new GrateError(`Cluster ${index.name} has no room for host ${name}`);
    // A silent host reports no new start time.
    const startedS = reading?.bootedS ?? index.host(row)?.startedS ?? 0;
    index.describeHost(row, { ...newHostFacts(name), ip: racks.ip(host), location: racks.location(host), startedS });
    return row;
  }
}

/** Constants are sent rarely, other metrics far more often than TMAX suggests, because a gmond sends changes at once. */
function sendingMs({ meta }: EmulatedMetric): number {
  return (meta.tmaxS * 1_000) / (meta.slope === "zero" ? 2 : 20);
}

function push(
  frame: Frame,
  row: number,
  column: number,
  { decimals, valueIn }: EmulatedMetric,
  reading: HostReading,
): void {
  if (column === NONE) return;
  const value = valueIn(reading);
  if (typeof value === "string") {
    frame.pushText(row, column, value, frame.timeMs);
    return;
  }
  // Rounded as gmond prints it, without the cost of formatting a text.
  const power = POWERS_OF_TEN[decimals] ?? 1;
  frame.pushNumber(row, column, Math.round(value * power) / power, frame.timeMs, decimals);
}
