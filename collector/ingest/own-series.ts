import type { Clock, Timer } from "../../core/base/clock.js";
import type { Component } from "../../core/base/component.js";
import { getOrInsert } from "../../core/base/maps.js";
import { SELF_CLUSTER } from "../../core/model/alerts/alert.js";
import { NONE } from "../../core/model/hosts/cluster-index.js";
import { type ClusterView, DECIMALS_CLEARED } from "../../core/model/hosts/columns.js";
import { Frame, type FrameSink } from "../../core/model/hosts/frame.js";
import { createHostFacts, type HostFacts } from "../../core/model/hosts/host.js";
import { type ClusterReachability, getHostState, isSilent } from "../../core/model/hosts/liveness.js";
import type { OwnMetric } from "../../core/model/hosts/own-metrics.js";
import { encodeOwnHostName } from "../../core/promql/host-labels.js";
import { Labels } from "../../core/promql/labels.js";

/** The source name used for internal frames. No configured source can have this name. */
export const OWN_SOURCE = "grate itself";

/**
 * The current value of an internal series. @template Metric `string` for recording rules, whose names are not known
 * here
 */
export interface OwnSample<Metric extends string = OwnMetric> {
  readonly labels: Readonly<Record<string, string>>;
  readonly metric: Metric;
  /** The sample value. NaN means that the series has ended. */
  readonly value: number | string;
  /**
   * Whether the value is only an assumption. An assumed value never overwrites an existing value, such as one from
   * before a restart.
   */
  readonly isAssumed?: boolean;
  /** Maximum interval between writes, in seconds. As with any metric, the value becomes stale after four intervals. */
  readonly everyS?: number;
}

export interface OwnSeriesOptions {
  readonly sink: Pick<FrameSink, "index" | "accept">;
  /** Returns all clusters, including the internal cluster once it exists. */
  readonly views: () => readonly ClusterView[];
  readonly getReachability: (view: ClusterView) => ClusterReachability;
  /** Whether the host is silent and has not been probed yet (see SilentHosts). */
  readonly isBeingProbed?: (view: ClusterView, row: number) => boolean;
  /** Returns the samples from other components, such as sources and stores. */
  readonly others: () => Iterable<OwnSample<string>>;
  /** Removes series from the internal cluster. The names are those produced by encodeOwnHostName. */
  readonly end: (names: readonly string[]) => void;
  /** Called after each timer-driven check, because readers are otherwise notified only when a frame arrives. */
  readonly onTimer?: () => void;
  readonly clock: Clock;
}

/** Minimum time between checks. */
const CHECK_INTERVAL_MS_MIN = 5_000;

/**
 * Time between checks when no frames arrive. It is longer than the usual polling interval because incoming frames also
 * trigger checks.
 */
const IDLE_INTERVAL_MS = 20_000;

/** Interval at which unchanged values are rewritten. Queries treat them as valid for twice this long. */
const REPEAT_MS = 5 * 60_000;

/** DMAX for internal series, so that hosts that are no longer reported also expire from the internal cluster. */
const DMAX_S = (4 * REPEAT_MS) / 1_000;

/**
 * Writes series that have no Ganglia equivalent to an internal cluster: whether each host is up, whether each source is
 * responding, and any problems with the collector. These frames are processed like any others, so triggers and queries
 * can use them. The cluster is omitted from Ganglia-format ports and files.
 *
 * Silent hosts produce no frames, so checks are also triggered by a timer.
 */
export class OwnSeries implements Component {
  readonly #options: OwnSeriesOptions;
  #frame: Frame | undefined;
  #checkedMs = Number.NEGATIVE_INFINITY;
  #timer: Timer | undefined;
  /** Cached series names. Caching matters because there is one series per host. */
  readonly #names = new WeakMap<HostFacts | OwnSample["labels"], string>();
  /** The internal cluster as of the last write. */
  #ownView: ClusterView | undefined;
  /** Names of the series that were present in the last check. */
  #activeNames = new Set<string>();

  constructor(options: OwnSeriesOptions) {
    this.#options = options;
  }

  async start(): Promise<void> {
    const index = this.#options.sink.index(SELF_CLUSTER, OWN_SOURCE);
    if (index !== undefined) this.#frame = new Frame(index, OWN_SOURCE);
    this.update();
  }

  async stop(): Promise<void> {
    this.#timer?.cancel();
    this.#timer = undefined;
    this.#frame = undefined;
  }

  /**
   * Runs a check if one is due. Call this during other work, such as processing a frame, to avoid an extra wakeup. Does
   * nothing while stopped.
   */
  updateIfDue(): void {
    if (this.#timer === undefined || this.#options.clock.monotonicMs() - this.#checkedMs < CHECK_INTERVAL_MS_MIN)
      return;
    this.update();
  }

  /**
   * Schedules a check as soon as the minimum interval allows. Use this after a change that may not be followed by a
   * frame soon.
   */
  updateSoon(): void {
    if (this.#timer === undefined) return;
    this.#updateAfter(Math.max(0, this.#checkedMs + CHECK_INTERVAL_MS_MIN - this.#options.clock.monotonicMs()));
  }

  update(): void {
    const { clock, sink } = this.#options;
    const frame = this.#frame;
    if (frame === undefined) return;
    this.#checkedMs = clock.monotonicMs();
    this.#updateAfter(IDLE_INTERVAL_MS);
    const nowMs = clock.nowMs();
    frame.clear();
    frame.timeMs = nowMs;
    const previousNames = this.#activeNames;
    this.#activeNames = new Set();
    const views = this.#options.views();
    this.#ownView = views.find(({ index }) => index === frame.index);
    for (const view of views) if (view !== this.#ownView) this.#addHosts(frame, view, nowMs);
    for (const { labels, metric, value, isAssumed, everyS } of this.#options.others()) {
      const name = getOrInsert(this.#names, labels, () => encodeOwnHostName(Labels.of(labels)));
      this.#add(frame, name, metric, value, nowMs, { isAssumed, everyS });
    }
    if (frame.count + frame.seenCount > 0) sink.accept(frame);
    // These series are no longer reported, because a source was removed or a missing host has appeared.
    const ended = [...previousNames].filter((name) => !this.#activeNames.has(name));
    if (ended.length > 0) this.#options.end(ended);
  }

  #updateAfter(delayMs: number): void {
    this.#timer?.cancel();
    this.#timer = this.#options.clock.setTimer(() => {
      this.update();
      this.#options.onTimer?.();
    }, delayMs);
  }

  #addHosts(frame: Frame, view: ClusterView, nowMs: number): void {
    const { index, reportedMs, rowCount } = view;
    const reachability = this.#options.getReachability(view);
    for (let row = 0; row < rowCount; row++) {
      const host = index.host(row);
      const seenMs = reportedMs[row] as number;
      if (host === undefined || seenMs === 0) continue;
      const name = getOrInsert(this.#names, host, () =>
        encodeOwnHostName(Labels.of({ cluster: index.name, host: host.name })),
      );
      const state = getHostState({ row, reportedMs: seenMs, tmaxS: host.tmaxS }, reachability, nowMs);
      // After a restart, keep the previous state until the host has been probed.
      const isAssumed = state === "down" && this.#options.isBeingProbed?.(view, row) === true;
      this.#add(frame, name, "up", state === "down" ? 0 : 1, nowMs, { isAssumed });
      // Report zero silence for a host that is still reporting, regardless of the time since the last poll.
      const silenceS = isSilent(state) ? Math.round(((reachability.answeredMs ?? nowMs) - seenMs) / 1_000) : 0;
      this.#add(frame, name, "host_silence_seconds", silenceS, nowMs);
    }
  }

  /** Adds the value to the frame if it has changed or is due to be rewritten. */
  #add(
    frame: Frame,
    name: string,
    metric: string,
    value: number | string,
    nowMs: number,
    {
      isAssumed = false,
      everyS = REPEAT_MS / 1_000,
    }: { isAssumed?: boolean | undefined; everyS?: number | undefined } = {},
  ): void {
    this.#activeNames.add(name);
    const { index } = frame;
    const row = index.row(name);
    const kind = typeof value === "string" ? "text" : "number";
    const column = index.column(metric, kind);
    if (row === NONE || column === NONE) return;
    if (isAssumed && this.#hasValue(row, column)) {
      // The series must not expire while it is still being reported.
      if (nowMs - (this.#ownView?.reportedMs[row] ?? 0) >= REPEAT_MS) frame.markSeen(row, nowMs);
      return;
    }
    if (!isAssumed && !this.#isDue(row, column, value, nowMs, everyS * 1_000)) return;
    index.setHostFacts(row, { ...createHostFacts(name), tmaxS: REPEAT_MS / 1_000, dmaxS: DMAX_S });
    index.setMetricMeta(row, column, {
      name: metric,
      type: kind === "text" ? "string" : "double",
      units: metric.endsWith("_seconds") ? "s" : "",
      slope: "both",
      tmaxS: everyS,
      dmaxS: 0,
      extra: [],
    });
    frame.markSeen(row, nowMs);
    if (typeof value === "string") frame.pushText(row, column, value, nowMs);
    else frame.pushNumber(row, column, value, nowMs, Number.isNaN(value) ? DECIMALS_CLEARED : 0);
  }

  #hasValue(row: number, column: number): boolean {
    return (this.#ownView?.column(column)?.timesMs[row] ?? 0) > 0;
  }

  #isDue(row: number, column: number, value: number | string, nowMs: number, everyMs: number): boolean {
    const cells = this.#ownView?.column(column);
    const writtenMs = cells?.timesMs[row] ?? 0;
    // The last condition detects that the clock was set back.
    if (cells === undefined || nowMs - writtenMs >= everyMs || nowMs < writtenMs) return true;
    if (cells.kind === "text") return cells.texts[row] !== value;
    const current = cells.values[row] as number;
    // Do not treat an increase in the silence duration as a change. The new value is written at the next repeat
    // interval.
    return !Object.is(current, value) && !(cells.name === "host_silence_seconds" && current > 0 && Number(value) > 0);
  }
}
