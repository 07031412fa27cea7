/**
 * Puts values from the channel into frames. A value packet has neither type nor units: those come in a metadata packet, which a
 * gmond by default sends only when it starts. Missing metadata is looked up in the cluster's index, which polls and other hosts
 * fill, then in the table of gmond's own metrics; otherwise the latest value waits until metadata arrives.
 */
import { type ClusterIndex, NONE } from "../../../core/model/hosts/cluster-index.js";
import type { Frame } from "../../../core/model/hosts/frame.js";
import { kindOf, type MetricMeta } from "../../../core/model/hosts/metric.js";
import { decimalsOf, formatNumber, parseNumber } from "../../../core/model/hosts/number-text.js";
import { BUILTIN_METRICS, builtinMeta } from "../../../core/wire/ganglia/builtin-metrics.js";
import type { ValueShape, ValueShapes } from "../../../core/wire/ganglia/packets/shapes.js";
import type { ListenerHost, MetricSlot, PacketValue, ReadText } from "./listener-host.js";

const BUILTIN: ReadonlyMap<string, MetricMeta> = new Map(
  BUILTIN_METRICS.map((builtin) => [builtin.name, builtinMeta(builtin)]),
);

export interface MetricLimits {
  /** Metrics of all hosts together; those of further ones are dropped. */
  readonly slotsMax: number;
  /** Metrics that wait for metadata; values of further ones are dropped. */
  readonly waitingMax: number;
}

/** 50,000 hosts, the largest cluster known, with 40 metrics each. */
export const DEFAULT_METRIC_LIMITS: MetricLimits = Object.freeze({ slotsMax: 2_000_000, waitingMax: 10_000 });

export class ListenerMetrics {
  /** Values dropped because of a limit. */
  dropped = 0;
  readonly #index: ClusterIndex;
  readonly #frame: Frame;
  readonly #limits: MetricLimits;
  readonly #waiting = new Set<MetricSlot>();
  #slots = 0;

  constructor(index: ClusterIndex, frame: Frame, limits: MetricLimits = DEFAULT_METRIC_LIMITS) {
    this.#index = index;
    this.#frame = frame;
    this.#limits = limits;
  }

  /** Metrics whose latest value waits for metadata. */
  get waiting(): number {
    return this.#waiting.size;
  }

  /** Takes a value of a host that has a row. @returns the metric's slot; undefined if a limit is reached */
  value(host: ListenerHost, name: string, value: PacketValue, timeMs: number): MetricSlot | undefined {
    const slot = host.metrics.get(name) ?? this.#newSlot(host, name);
    if (slot === undefined) {
      this.dropped++;
      return undefined;
    }
    this.#checkColumn(slot);
    if (slot.column === NONE) this.#lookUp(slot, value);
    if (slot.column === NONE) this.#wait(slot, value, timeMs);
    else this.#push(slot, value, timeMs);
    return slot;
  }

  /** Metrics whose values wait for metadata, in the order in which they came. */
  waitingSlots(): Iterable<MetricSlot> {
    return this.#waiting;
  }

  /**
   * The hot path, for a value packet of a known shape. In a running cluster nearly all packets are, so it allocates no objects.
   * @returns false if the packet needs full decoding
   */
  knownValue(slot: MetricSlot, shape: ValueShape, shapes: ValueShapes, timeMs: number): boolean {
    this.#checkColumn(slot);
    if (slot.column === NONE) return false;
    const { row } = slot.host;
    if (!shape.isText) {
      if (!slot.isNumber) return false;
      const number = shapes.number(shape);
      if (shapes.isCut) return false;
      this.#frame.pushNumber(row, slot.column, number, timeMs, shape.decimals);
      return true;
    }
    const known = slot.text;
    const text = shapes.text(known === undefined ? "" : known.text);
    if (shapes.isCut) return false;
    if (!slot.isNumber) {
      if (known === undefined || known.text !== text) slot.text = { text, number: Number.NaN, decimals: 0 };
      this.#frame.pushText(row, slot.column, text, timeMs);
    } else {
      const read = known !== undefined && known.text === text ? known : readText(text);
      slot.text = read;
      this.#frame.pushNumber(row, slot.column, read.number, timeMs, read.decimals);
    }
    return true;
  }

  /** The column of a metric that has not been sent for long may have been reused. */
  #checkColumn(slot: MetricSlot): void {
    if (slot.releases === this.#index.releases) return;
    if (slot.column !== NONE && !this.#index.isSince(slot.column, slot.releases)) slot.column = NONE;
    slot.releases = this.#index.releases;
  }

  /** Takes metadata of a host that has a row. */
  describe(host: ListenerHost, meta: MetricMeta): void {
    const slot = host.metrics.get(meta.name) ?? this.#newSlot(host, meta.name);
    if (slot === undefined) this.dropped++;
    else this.#describe(slot, meta);
  }

  /** Looks up missing metadata again, because the index may have learnt it. */
  retryWaiting(): void {
    for (const slot of this.#waiting) {
      // The row of a host that its cluster has forgotten may have been reused.
      const isCurrent = this.#index.host(slot.host.row)?.name === slot.host.name;
      if (isCurrent && slot.waiting !== undefined) this.#lookUp(slot, slot.waiting);
    }
  }

  /** Drops all metrics of the host. */
  forget(host: ListenerHost): void {
    for (const slot of host.metrics.values()) this.#waiting.delete(slot);
    this.#slots -= host.metrics.size;
    host.metrics.clear();
    host.byShape.length = 0;
  }

  #newSlot(host: ListenerHost, name: string): MetricSlot | undefined {
    if (this.#slots >= this.#limits.slotsMax) return undefined;
    const slot: MetricSlot = {
      host,
      name,
      column: NONE,
      releases: this.#index.releases,
      isNumber: false,
      text: undefined,
      waiting: undefined,
    };
    host.metrics.set(name, slot);
    this.#slots++;
    return slot;
  }

  #lookUp(slot: MetricSlot, value: PacketValue): void {
    const meta = this.#fromDirectory(slot, value) ?? BUILTIN.get(slot.name);
    if (meta !== undefined) this.#describe(slot, meta);
  }

  /** A metric may be a number on one host and text on another; then the value decides. */
  #fromDirectory(slot: MetricSlot, value: PacketValue): MetricMeta | undefined {
    const number = this.#meta(slot, "number");
    const text = this.#meta(slot, "text");
    if (number === undefined || text === undefined) return number ?? text;
    return value.isText && Number.isNaN(parseNumber(value.text)) ? text : number;
  }

  #meta(slot: MetricSlot, kind: "number" | "text"): MetricMeta | undefined {
    const column = this.#index.findColumn(this.#index.nameOf(slot.name), kind);
    return column === NONE ? undefined : this.#index.meta(slot.host.row, column);
  }

  #describe(slot: MetricSlot, meta: MetricMeta): void {
    const kind = kindOf(meta.type);
    slot.column = this.#index.column(meta.name, kind, this.#frame.source);
    slot.releases = this.#index.releases;
    slot.isNumber = kind === "number";
    slot.text = undefined;
    if (slot.column === NONE) {
      // A bad name or too many metrics: the index counts it as rejected.
      this.dropped++;
    } else {
      this.#index.describeMetric(slot.host.row, slot.column, meta);
      if (slot.waiting !== undefined) this.#push(slot, slot.waiting, slot.waiting.timeMs);
    }
    slot.waiting = undefined;
    this.#waiting.delete(slot);
  }

  #wait(slot: MetricSlot, value: PacketValue, timeMs: number): void {
    if (slot.waiting === undefined && this.#waiting.size >= this.#limits.waitingMax) {
      this.dropped++;
      return;
    }
    const { isText, text, decimals } = value;
    slot.waiting = { isText, text, value: value.value, decimals, timeMs };
    this.#waiting.add(slot);
  }

  #push(slot: MetricSlot, value: PacketValue, timeMs: number): void {
    const { row } = slot.host;
    if (slot.isNumber) {
      // gmetric sends every value as text, whatever its type.
      const { number, decimals } = value.isText
        ? readText(value.text)
        : { number: value.value, decimals: value.decimals };
      this.#frame.pushNumber(row, slot.column, number, timeMs, decimals);
    } else if (value.isText) {
      this.#frame.pushText(row, slot.column, value.text, timeMs);
    } else {
      const text = Number.isNaN(value.value) ? "nan" : formatNumber(value.value, value.decimals);
      this.#frame.pushText(row, slot.column, text, timeMs);
    }
  }
}

function readText(text: string): ReadText {
  return { text, number: parseNumber(text), decimals: decimalsOf(text.trim()) };
}
