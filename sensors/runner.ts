/**
 * Runs probes on this machine and makes one frame of each round.
 *
 * A probe that throws or hangs loses only its own values: the failure is logged and
 * reported in `grate_probe_ok_<name>`, and the other probes are not affected. A probe
 * that hangs is not called again until it has returned.
 */
import { hostname, networkInterfaces } from "node:os";
import { withDeadline } from "../core/base/clock.js";
import { GrateError, messageOf } from "../core/base/errors.js";
import { type ClusterIndex, NONE } from "../core/model/hosts/cluster-index.js";
import { Frame } from "../core/model/hosts/frame.js";
import { DEFAULT_HOST_TMAX_S, newHostFacts } from "../core/model/hosts/host.js";
import { kindOf } from "../core/model/hosts/metric.js";
import { formatDuration } from "../core/model/util/duration.js";
import type { SensorConfig } from "./config.js";
import { PeriodicSource } from "./periodic-source.js";
import { type Instant, type MetricSpec, metaOf, type Probe, type Reading } from "./probes/probe.js";
import type { SourceDeps } from "./source.js";

/** A probe only reads a few small files. The share of the interval keeps a hanging probe from delaying the next round. */
const PROBE_LIMIT_MS = 5_000;
const PROBE_LIMIT_SHARE = 0.8;

interface Slot {
  readonly probe: Probe;
  readonly okSpec: MetricSpec;
  readonly secondsSpec: MetricSpec;
  /** Start of the current call, monotonic ms; undefined if there is none. */
  busySinceMs: number | undefined;
}

interface Outcome {
  readonly slot: Slot;
  readonly readings: readonly Reading[];
  readonly durationMs: number;
  /** undefined if the probe succeeded. */
  readonly fault: string | undefined;
}

export class SensorSource extends PeriodicSource<SensorConfig> {
  readonly #slots: readonly Slot[];
  readonly #host: string;
  readonly #ip: string;
  readonly #startedS: number;
  readonly #columns = new Map<MetricSpec, number>();
  /** `releases` of the index when the columns were looked up. */
  #releases = 0;
  #frame: Frame | undefined;
  #row = NONE;

  constructor(config: SensorConfig, deps: SourceDeps, probes: readonly Probe[], machine: Machine) {
    super(config, deps);
    this.#slots = probes.map((probe) => ({
      probe,
      okSpec: probeOkSpec(probe.name),
      secondsSpec: probeSecondsSpec(probe.name),
      busySinceMs: undefined,
    }));
    this.#host = config.host ?? machine.hostName;
    this.#ip = machine.ip;
    this.#startedS = Math.floor(deps.clock.nowMs() / 1_000);
  }

  protected override async round(signal: AbortSignal): Promise<void> {
    const at = { wallMs: this.clock.nowMs(), monotonicMs: this.clock.monotonicMs() };
    const outcomes = await Promise.all(this.#slots.map((slot) => this.#measure(slot, at, signal)));
    if (signal.aborted) return;
    for (const { slot, fault } of outcomes) {
      if (fault === undefined) continue;
      this.log.warn(slot.probe.name, { source: this.config.name, probe: slot.probe.name, fault }, "probe failed");
    }
    this.#handOver(at, outcomes);
    this.#report(outcomes);
  }

  async #measure(slot: Slot, at: Instant, signal: AbortSignal): Promise<Outcome> {
    const startedMs = this.clock.monotonicMs();
    let readings: readonly Reading[] = [];
    let fault: string | undefined;
    try {
      readings = await this.#call(slot, at, signal);
    } catch (error) {
      fault = messageOf(error);
    }
    return { slot, readings, durationMs: this.clock.monotonicMs() - startedMs, fault };
  }

  #call(slot: Slot, at: Instant, signal: AbortSignal): Promise<readonly Reading[]> {
    if (slot.busySinceMs !== undefined) {
      const busyMs = at.monotonicMs - slot.busySinceMs;
      throw new GrateError(`The probe has not returned for ${formatDuration(busyMs)}`);
    }
    slot.busySinceMs = at.monotonicMs;
    // Async, so that a probe that throws synchronously rejects as well.
    const measure = async () => slot.probe.measure(at);
    const readings = measure().finally(() => {
      slot.busySinceMs = undefined;
    });
    const limitMs = Math.min(PROBE_LIMIT_MS, this.config.every * PROBE_LIMIT_SHARE);
    const tooLate = () => new GrateError(`The probe has not returned within ${formatDuration(limitMs)}`);
    return withDeadline(this.clock, readings, limitMs, tooLate, signal);
  }

  #handOver(at: Instant, outcomes: readonly Outcome[]): void {
    const frame = this.#openFrame();
    frame.timeMs = at.wallMs;
    frame.hasExactTimes = true;
    frame.seen(this.#row, at.wallMs);
    for (const { slot, readings, durationMs, fault } of outcomes) {
      for (const { spec, value } of readings) this.#push(frame, spec, value, at.wallMs);
      this.#push(frame, slot.okSpec, fault === undefined ? 1 : 0, at.wallMs);
      this.#push(frame, slot.secondsSpec, durationMs / 1_000, at.wallMs);
    }
    this.record.accept(frame);
  }

  /** An empty frame. The host's row is looked up again each time, because the cluster may have forgotten the host. */
  #openFrame(): Frame {
    this.#frame ??= new Frame(this.record.requiredIndex(this.config.cluster), this.config.name);
    this.#frame.clear();
    this.#findRow(this.#frame.index);
    return this.#frame;
  }

  #findRow(index: ClusterIndex): void {
    if (this.#row !== NONE && index.findRow(this.#host) === this.#row) return;
    this.#row = index.row(this.#host);
    if (this.#row === NONE) throw new GrateError(`Cluster ${index.name} has no room for host ${this.#host}`);
    // Metadata belongs to the row, so it has to be stored again.
    this.#columns.clear();
    index.describeHost(this.#row, {
      ...newHostFacts(this.#host),
      ip: this.#ip,
      tmaxS: Math.max(DEFAULT_HOST_TMAX_S, this.#everyS),
      startedS: this.#startedS,
    });
  }

  #push(frame: Frame, spec: MetricSpec, value: number | string, timeMs: number): void {
    const column = this.#column(frame.index, spec);
    if (column === NONE) return;
    if (typeof value === "string") frame.pushText(this.#row, column, value, timeMs);
    // Rounded as displayed, so that the value is the same everywhere.
    else frame.pushNumber(this.#row, column, Number(value.toFixed(spec.decimals)), timeMs, spec.decimals);
  }

  #column(index: ClusterIndex, spec: MetricSpec): number {
    if (this.#releases !== index.releases) this.#columns.clear();
    this.#releases = index.releases;
    const known = this.#columns.get(spec);
    if (known !== undefined) return known;
    const column = index.column(spec.name, kindOf(spec.type), this.config.name);
    if (column !== NONE) index.describeMetric(this.#row, column, metaOf(spec, this.#everyS));
    this.#columns.set(spec, column);
    return column;
  }

  #report(outcomes: readonly Outcome[]): void {
    const failed = outcomes.filter(({ fault }) => fault !== undefined);
    const message = failed.map(({ slot, fault }) => `${slot.probe.name}: ${fault}`).join("; ");
    if (failed.length === 0) this.record.ok();
    else if (failed.length < outcomes.length) this.record.partly(message, failed.length);
    else this.record.failed(message);
  }

  get #everyS(): number {
    return Math.ceil(this.config.every / 1_000);
  }
}

/** Metrics that the runner reports about each probe. */
const shared = { slope: "both", tmaxS: 60, group: "grate" } as const;

/** Describes the metric that says whether a probe works. */
export function probeOkSpec(probe: string): MetricSpec {
  return {
    ...shared,
    name: `grate_probe_ok_${probe}`,
    type: "uint8",
    units: "",
    decimals: 0,
    title: `Probe ${probe} works`,
    description: `1 if the last reading of the probe ${probe} succeeded, else 0`,
  };
}

/** Describes the metric with the duration of a probe's last reading. */
export function probeSecondsSpec(probe: string): MetricSpec {
  return {
    ...shared,
    name: `grate_probe_seconds_${probe}`,
    type: "float",
    units: "s",
    decimals: 4,
    title: `Probe ${probe} duration`,
    description: `How long the last reading of the probe ${probe} took`,
  };
}

/** Name and address of this machine, for a sensor without a configured name. */
export interface Machine {
  readonly hostName: string;
  /** The address that others most likely know it by. */
  readonly ip: string;
}

type NetworkInterfaces = ReturnType<typeof networkInterfaces>;

export function thisMachine(): Machine {
  return { hostName: hostname(), ip: chooseAddress(networkInterfaces()) };
}

/** @returns the first non-loopback IPv4 address, else the first IPv6 one, else 127.0.0.1 */
export function chooseAddress(interfaces: NetworkInterfaces): string {
  const outside = Object.values(interfaces)
    .flatMap((addresses) => addresses ?? [])
    .filter((address) => !address.internal);
  const chosen =
    outside.find((address) => address.family === "IPv4") ??
    // A link-local address means nothing on another machine.
    outside.find((address) => !/^fe[89ab]/i.test(address.address));
  return chosen?.address ?? "127.0.0.1";
}
