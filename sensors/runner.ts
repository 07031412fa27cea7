import { hostname, networkInterfaces } from "node:os";
import { withDeadline } from "../core/base/clock.js";
import { GrateError, getErrorMessage } from "../core/base/errors.js";
import { type ClusterIndex, NONE } from "../core/model/hosts/cluster-index.js";
import { Frame } from "../core/model/hosts/frame.js";
import { createHostFacts, DEFAULT_HOST_TMAX_S } from "../core/model/hosts/host.js";
import { getValueKind } from "../core/model/hosts/metric.js";
import { formatDuration } from "../core/model/util/duration.js";
import type { SensorConfig } from "./config.js";
import { PeriodicSource } from "./periodic-source.js";
import { type Instant, type MetricSpec, type Probe, type Reading, toMetricMeta } from "./probes/probe.js";
import type { SourceDeps } from "./source.js";

/**
 * Timeout for a probe, which only reads a few small files. The timeout is also capped at a fraction of the interval, so
 * that a hung probe does not delay the next round.
 */
const PROBE_TIMEOUT_MS = 5_000;
const PROBE_TIMEOUT_FRACTION = 0.8;

interface Slot {
  readonly probe: Probe;
  readonly okSpec: MetricSpec;
  readonly secondsSpec: MetricSpec;
  /** Start time of the call in progress, in monotonic ms; undefined if the probe is idle. */
  busySinceMs: number | undefined;
}

interface Outcome {
  readonly slot: Slot;
  readonly readings: readonly Reading[];
  readonly durationMs: number;
  /** The error message; undefined if the probe succeeded. */
  readonly problem: string | undefined;
}

/**
 * Runs probes on this machine and produces one frame per round.
 *
 * If a probe throws or hangs, only its own values are lost: the failure is logged and reported in
 * `grate_probe_ok_<name>`, and the other probes are not affected. A hung probe is not called again until it has
 * returned.
 */
export class SensorSource extends PeriodicSource<SensorConfig> {
  readonly #slots: readonly Slot[];
  readonly #host: string;
  readonly #ip: string;
  readonly #startedS: number;
  readonly #columns = new Map<MetricSpec, number>();
  /** Value of the index's `releases` counter when the columns were looked up. */
  #releases = 0;
  #frame: Frame | undefined;
  #row = NONE;

  constructor(config: SensorConfig, deps: SourceDeps, probes: readonly Probe[], machine: Machine) {
    super(config, deps);
    this.#slots = probes.map((probe) => ({
      probe,
      okSpec: createProbeOkSpec(probe.name),
      secondsSpec: createProbeSecondsSpec(probe.name),
      busySinceMs: undefined,
    }));
    this.#host = config.host ?? machine.hostName;
    this.#ip = machine.ip;
    this.#startedS = Math.floor(deps.clock.nowMs() / 1_000);
  }

  protected override async runRound(signal: AbortSignal): Promise<void> {
    const at = { wallMs: this.clock.nowMs(), monotonicMs: this.clock.monotonicMs() };
    const outcomes = await Promise.all(this.#slots.map((slot) => this.#measure(slot, at, signal)));
    if (signal.aborted) return;
    for (const { slot, problem } of outcomes) {
      if (problem === undefined) continue;
      this.log.warn(
        slot.probe.name,
        { source: this.config.name, probe: slot.probe.name, fault: problem },
        "probe failed",
      );
    }
    this.#deliver(at, outcomes);
    this.#updateHealth(outcomes);
  }

  async #measure(slot: Slot, at: Instant, signal: AbortSignal): Promise<Outcome> {
    const startedMs = this.clock.monotonicMs();
    let readings: readonly Reading[] = [];
    let problem: string | undefined;
    try {
      readings = await this.#runProbe(slot, at, signal);
    } catch (error) {
      problem = getErrorMessage(error);
    }
    return { slot, readings, durationMs: this.clock.monotonicMs() - startedMs, problem };
  }

  #runProbe(slot: Slot, at: Instant, signal: AbortSignal): Promise<readonly Reading[]> {
    if (slot.busySinceMs !== undefined) {
      const busyMs = at.monotonicMs - slot.busySinceMs;
      throw new GrateError(`The probe has not returned for ${formatDuration(busyMs)}`);
    }
    slot.busySinceMs = at.monotonicMs;
    // This is async so that a synchronous throw also becomes a rejection.
    const measure = async () => slot.probe.measure(at);
    const readings = measure().finally(() => {
      slot.busySinceMs = undefined;
    });
    const limitMs = Math.min(PROBE_TIMEOUT_MS, this.config.every * PROBE_TIMEOUT_FRACTION);
    const createTimeoutError = () => new GrateError(`The probe did not return within ${formatDuration(limitMs)}`);
    return withDeadline(this.clock, readings, limitMs, createTimeoutError, signal);
  }

  #deliver(at: Instant, outcomes: readonly Outcome[]): void {
    const frame = this.#openFrame();
    frame.timeMs = at.wallMs;
    frame.hasExactTimes = true;
    frame.markSeen(this.#row, at.wallMs);
    for (const { slot, readings, durationMs, problem } of outcomes) {
      for (const { spec, value } of readings) this.#pushValue(frame, spec, value, at.wallMs);
      this.#pushValue(frame, slot.okSpec, problem === undefined ? 1 : 0, at.wallMs);
      this.#pushValue(frame, slot.secondsSpec, durationMs / 1_000, at.wallMs);
    }
    this.record.accept(frame);
  }

  /**
   * Returns an empty frame. The host's row is looked up each time, because the host may have been removed from the
   * cluster.
   */
  #openFrame(): Frame {
    this.#frame ??= new Frame(this.record.requireIndex(this.config.cluster), this.config.name);
    this.#frame.clear();
    this.#findRow(this.#frame.index);
    return this.#frame;
  }

  #findRow(index: ClusterIndex): void {
    if (this.#row !== NONE && index.findRow(this.#host) === this.#row) return;
    this.#row = index.row(this.#host);
    if (this.#row === NONE) throw new GrateError(`Cannot add host ${this.#host}: cluster ${index.name} is full`);
    // Metadata is stored per row, so it has to be stored again for the new row.
    this.#columns.clear();
    index.setHostFacts(this.#row, {
      ...createHostFacts(this.#host),
      ip: this.#ip,
      tmaxS: Math.max(DEFAULT_HOST_TMAX_S, this.#everyS),
      startedS: this.#startedS,
    });
  }

  #pushValue(frame: Frame, spec: MetricSpec, value: number | string, timeMs: number): void {
    const column = this.#getColumn(frame.index, spec);
    if (column === NONE) return;
    if (typeof value === "string") frame.pushText(this.#row, column, value, timeMs);
    // Round the value to its display precision, so that all consumers see the same number.
    else frame.pushNumber(this.#row, column, Number(value.toFixed(spec.decimals)), timeMs, spec.decimals);
  }

  #getColumn(index: ClusterIndex, spec: MetricSpec): number {
    if (this.#releases !== index.releases) this.#columns.clear();
    this.#releases = index.releases;
    const cached = this.#columns.get(spec);
    if (cached !== undefined) return cached;
    const column = index.column(spec.name, getValueKind(spec.type), this.config.name);
    if (column !== NONE) index.setMetricMeta(this.#row, column, toMetricMeta(spec, this.#everyS));
    this.#columns.set(spec, column);
    return column;
  }

  #updateHealth(outcomes: readonly Outcome[]): void {
    const failed = outcomes.filter(({ problem }) => problem !== undefined);
    const lines = outcomes.flatMap(({ slot: { probe }, problem = probe.getWarning?.() }) =>
      problem === undefined ? [] : [`${probe.name}: ${problem}`],
    );
    const message = lines.join("; ");
    if (lines.length === 0) this.record.markOk();
    else if (failed.length < outcomes.length) this.record.markPartial(message, lines.length);
    else this.record.markFailed(message);
  }

  get #everyS(): number {
    return Math.ceil(this.config.every / 1_000);
  }
}

/** Properties shared by the metrics that the runner reports about each probe. */
const commonProperties = { slope: "both", tmaxS: 60, group: "grate" } as const;

/** Creates the spec of the metric that indicates whether a probe succeeded. */
export function createProbeOkSpec(probe: string): MetricSpec {
  return {
    ...commonProperties,
    name: `grate_probe_ok_${probe}`,
    type: "uint8",
    units: "",
    decimals: 0,
    title: `Probe ${probe} works`,
    description: `1 if the last reading of the ${probe} probe succeeded, otherwise 0`,
  };
}

/** Creates the spec of the metric that reports how long a probe's last reading took. */
export function createProbeSecondsSpec(probe: string): MetricSpec {
  return {
    ...commonProperties,
    name: `grate_probe_seconds_${probe}`,
    type: "float",
    units: "s",
    decimals: 4,
    title: `Probe ${probe} duration`,
    description: `How long the last reading of the ${probe} probe took`,
  };
}

/** Name and address of this machine, for a sensor without a configured name. */
export interface Machine {
  readonly hostName: string;
  /** The IP address that other machines most likely use to reach this one. */
  readonly ip: string;
}

type NetworkInterfaces = ReturnType<typeof networkInterfaces>;

/** Returns this machine's host name and preferred address. */
export function getLocalMachine(): Machine {
  return { hostName: hostname(), ip: chooseAddress(networkInterfaces()) };
}

/**
 * Returns the first non-loopback IPv4 address, or else the first IPv6 one that is not link-local, or else 127.0.0.1.
 */
export function chooseAddress(interfaces: NetworkInterfaces): string {
  const external = Object.values(interfaces)
    .flatMap((addresses) => addresses ?? [])
    .filter((address) => !address.internal);
  const chosen =
    external.find((address) => address.family === "IPv4") ??
    // A link-local address is of no use to other machines.
    external.find((address) => !/^fe[89ab]/i.test(address.address));
  return chosen?.address ?? "127.0.0.1";
}
