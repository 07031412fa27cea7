import { type ClusterIndex, NONE } from "../../../core/model/hosts/cluster-index.js";
import type { Frame } from "../../../core/model/hosts/frame.js";
import { getValueKind, type MetricMeta } from "../../../core/model/hosts/metric.js";
import { countDecimals, formatNumber, parseNumber } from "../../../core/model/hosts/number-text.js";
import { isWithinNodeShare } from "../../../core/model/util/fair-share.js";
import { BUILTIN_METRICS, getBuiltinMeta } from "../../../core/wire/ganglia/builtin-metrics.js";
import type { ValueShape, ValueShapes } from "../../../core/wire/ganglia/packets/shapes.js";
import type { ListenerHost, MetricSlot, PacketValue, ParsedText } from "./listener-host.js";

const BUILTIN: ReadonlyMap<string, MetricMeta> = new Map(
  BUILTIN_METRICS.map((builtin) => [builtin.name, getBuiltinMeta(builtin)]),
);

export interface MetricLimits {
  /** Maximum number of metrics across all hosts; values of additional metrics are dropped. */
  readonly slotsMax: number;
  /** Maximum number of metrics waiting for metadata; values of additional metrics are dropped. */
  readonly waitingMax: number;
}

/** The default limits allow for the largest known cluster: 50,000 hosts with 40 metrics each. */
export const DEFAULT_METRIC_LIMITS: MetricLimits = Object.freeze({ slotsMax: 2_000_000, waitingMax: 10_000 });

/**
 * Adds values from the channel to frames. A value packet contains neither type nor units; these come in a metadata
 * packet, which by default gmond sends only at startup. Missing metadata is looked up first in the cluster's index,
 * which is populated by polls and other hosts, and then in the table of gmond's built-in metrics. Failing that, the
 * latest value is held until metadata arrives.
 */
export class ListenerMetrics {
  /** Number of values dropped because a limit was reached. */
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

  /** Number of metrics whose latest value is waiting for metadata. */
  get waiting(): number {
    return this.#waiting.size;
  }

  /**
   * Records a value for a host that has a row.
   * @returns the metric's slot; undefined if a limit is reached
   */
  recordValue(host: ListenerHost, name: string, value: PacketValue, timeMs: number): MetricSlot | undefined {
    const slot = host.metrics.get(name) ?? this.#createSlot(host, name);
    if (slot === undefined) {
      this.dropped++;
      return undefined;
    }
    this.#checkColumn(slot);
    if (slot.column === NONE) this.#lookUpMetadata(slot, value);
    if (slot.column === NONE) this.#holdValue(slot, value, timeMs);
    else this.#push(slot, value, timeMs);
    return slot;
  }

  /** Returns the metrics whose values are waiting for metadata, in order of arrival. */
  getWaitingSlots(): Iterable<MetricSlot> {
    return this.#waiting;
  }

  /**
   * Records a value packet of a known shape. This is the hot path for nearly all packets in a running cluster, so it
   * avoids allocations.
   * @returns false if the packet needs full decoding
   */
  addKnownValue(slot: MetricSlot, shape: ValueShape, shapes: ValueShapes, timeMs: number): boolean {
    this.#checkColumn(slot);
    if (slot.column === NONE) return false;
    const { row } = slot.host;
    if (!shape.isText) {
      if (!slot.isNumber) return false;
      const number = shapes.readNumericValue(shape);
      if (shapes.isTruncated) return false;
      this.#frame.pushNumber(row, slot.column, number, timeMs, shape.decimals);
      return true;
    }
    const known = slot.text;
    const text = shapes.readTextValue(known === undefined ? "" : known.text);
    if (shapes.isTruncated) return false;
    if (!slot.isNumber) {
      if (known === undefined || known.text !== text) slot.text = { text, number: Number.NaN, decimals: 0 };
      this.#frame.pushText(row, slot.column, text, timeMs);
    } else {
      const parsed = known !== undefined && known.text === text ? known : parseText(text);
      slot.text = parsed;
      this.#frame.pushNumber(row, slot.column, parsed.number, timeMs, parsed.decimals);
    }
    return true;
  }

  /**
   * Resets the slot's column if the index has reassigned the column to another metric. This can happen when a metric
   * has not been sent for a long time.
   */
  #checkColumn(slot: MetricSlot): void {
    if (slot.releases === this.#index.releases) return;
    if (slot.column !== NONE && !this.#index.isUnchangedSince(slot.column, slot.releases)) slot.column = NONE;
    slot.releases = this.#index.releases;
  }

  /** Records metadata for a host that has a row. */
  recordMetadata(host: ListenerHost, meta: MetricMeta): void {
    const slot = host.metrics.get(meta.name) ?? this.#createSlot(host, meta.name);
    if (slot === undefined) this.dropped++;
    else this.#applyMetadata(slot, meta);
  }

  /** Retries the lookup of missing metadata, which may have been added to the index since. */
  retryMetadataLookups(): void {
    for (const slot of this.#waiting) {
      // If the host was removed from the index, its row may have been reused.
      const isCurrent = this.#index.host(slot.host.row)?.name === slot.host.name;
      if (isCurrent && slot.waiting !== undefined) this.#lookUpMetadata(slot, slot.waiting);
    }
  }

  /** Drops all metrics of the host. */
  forget(host: ListenerHost): void {
    for (const slot of host.metrics.values()) this.#waiting.delete(slot);
    this.#slots -= host.metrics.size;
    host.metrics.clear();
    host.byShape.length = 0;
  }

  #createSlot(host: ListenerHost, name: string): MetricSlot | undefined {
    if (!hasRoom(host, this.#slots, this.#limits.slotsMax)) return undefined;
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

  #lookUpMetadata(slot: MetricSlot, value: PacketValue): void {
    const meta = this.#findInIndex(slot, value) ?? BUILTIN.get(slot.name);
    if (meta !== undefined) this.#applyMetadata(slot, meta);
  }

  /**
   * Finds the metric's metadata in the index. The index may have both a numeric and a string entry, because hosts can
   * disagree on the type. In that case, the type of the value selects the entry.
   */
  #findInIndex(slot: MetricSlot, value: PacketValue): MetricMeta | undefined {
    const number = this.#findMeta(slot, "number");
    const text = this.#findMeta(slot, "text");
    if (number === undefined || text === undefined) return number ?? text;
    return value.isText && Number.isNaN(parseNumber(value.text)) ? text : number;
  }

  #findMeta(slot: MetricSlot, kind: "number" | "text"): MetricMeta | undefined {
    const column = this.#index.findColumn(this.#index.resolveName(slot.name), kind);
    return column === NONE ? undefined : this.#index.meta(slot.host.row, column);
  }

  #applyMetadata(slot: MetricSlot, meta: MetricMeta): void {
    const kind = getValueKind(meta.type);
    slot.column = this.#index.column(meta.name, kind, this.#frame.source, slot.host.origin);
    slot.releases = this.#index.releases;
    slot.isNumber = kind === "number";
    slot.text = undefined;
    if (slot.column === NONE) {
      // The name is invalid or there are too many metrics; the index counts it as rejected.
      this.dropped++;
    } else {
      this.#index.setMetricMeta(slot.host.row, slot.column, meta);
      if (slot.waiting !== undefined) this.#push(slot, slot.waiting, slot.waiting.timeMs);
    }
    slot.waiting = undefined;
    this.#waiting.delete(slot);
  }

  #holdValue(slot: MetricSlot, value: PacketValue, timeMs: number): void {
    if (slot.waiting === undefined && !hasRoom(slot.host, this.#waiting.size, this.#limits.waitingMax)) {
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
      // gmetric sends every value as a string, regardless of its type.
      const { number, decimals } = value.isText
        ? parseText(value.text)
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

/** Whether a host may take one more entry under a limit, whose last part is reserved for hosts with few metrics. */
function hasRoom({ metrics }: ListenerHost, used: number, max: number): boolean {
  return used < max && isWithinNodeShare({ total: max, left: max - used }, metrics.size);
}

function parseText(text: string): ParsedText {
  return { text, number: parseNumber(text), decimals: countDecimals(text.trim()) };
}
