/**
 * Series that have no place in Ganglia, in a cluster of our own: whether each host is up, whether each source answers, and what
 * is wrong with the collector. They are processed like all other frames, so triggers and queries can use them; ports and files
 * in Ganglia's formats omit the cluster.
 *
 * Silence brings no frames, so a timer also starts checks.
 */

import type { Clock, Timer } from "../../core/base/clock.js";
import type { Component } from "../../core/base/component.js";
import { getOrInsert } from "../../core/base/maps.js";
import { SELF_CLUSTER } from "../../core/model/alerts/alert.js";
import { NONE } from "../../core/model/hosts/cluster-index.js";
import { type ClusterView, DECIMALS_CLEARED } from "../../core/model/hosts/columns.js";
import { Frame, type FrameSink } from "../../core/model/hosts/frame.js";
import { type HostFacts, newHostFacts } from "../../core/model/hosts/host.js";
import { type ClusterAnswer, hostState, isSilent } from "../../core/model/hosts/liveness.js";
import type { OwnMetric } from "../../core/model/hosts/own-metrics.js";
import { ownHostName } from "../../core/promql/host-labels.js";
import { Labels } from "../../core/promql/labels.js";

/** Source of these frames; no source in the configuration can have this name. */
export const OWN_SOURCE = "grate itself";

/** @template Metric string for recording rules, whose names are not known here */
export interface OwnSample<Metric extends string = OwnMetric> {
  readonly labels: Readonly<Record<string, string>>;
  readonly metric: Metric;
  /** NaN: the series has ended. */
  readonly value: number | string;
  /** Only a guess: written if there is no value yet, for example from before a restart. */
  readonly isAssumed?: boolean;
  /** Written at least this often, and stale after four times as long, like any other value. */
  readonly everyS?: number;
}

export interface OwnSeriesOptions {
  readonly sink: Pick<FrameSink, "index" | "accept">;
  /** Includes the cluster with these series, once it exists. */
  readonly views: () => readonly ClusterView[];
  readonly answerOf: (view: ClusterView) => ClusterAnswer;
  /** Whether the host is silent and has not been checked yet: see SilentHosts. */
  readonly isBeingAsked?: (view: ClusterView, row: number) => boolean;
  /** What other parts know: sources, stores. */
  readonly others: () => Iterable<OwnSample<string>>;
  /** Removes series from our own cluster, by ownHostName. */
  readonly end: (names: readonly string[]) => void;
  /** Called after each check by the timer: without a frame, nothing else prompts readers to look at the results. */
  readonly onTimer?: () => void;
  readonly clock: Clock;
}

/** Least time between two checks. */
const EVERY_MS = 5_000;

/** Without frames, series are checked after this time. Longer than the usual polling interval, as frames start checks too. */
const IDLE_MS = 20_000;

/** Unchanged values are written again this often: queries use them for twice this time. */
const REPEAT_MS = 5 * 60_000;

/** Hosts that are no longer reported leave this cluster too. */
const DMAX_S = (4 * REPEAT_MS) / 1_000;

export class OwnSeries implements Component {
  readonly #options: OwnSeriesOptions;
  #frame: Frame | undefined;
  #checkedMs = Number.NEGATIVE_INFINITY;
  #timer: Timer | undefined;
  /** Cached, because there are as many as hosts. */
  readonly #names = new WeakMap<HostFacts | OwnSample["labels"], string>();
  /** The cluster with these series, as last written. */
  #own: ClusterView | undefined;
  /** Names of the series in the last check. */
  #known = new Set<string>();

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

  /** For callers that run anyway, for example after a frame. Does nothing soon after the last check, or while stopped. */
  updateIfDue(): void {
    if (this.#timer === undefined || this.#options.clock.monotonicMs() - this.#checkedMs < EVERY_MS) return;
    this.update();
  }

  /** For changes after which there may be no frame for a while. */
  updateSoon(): void {
    if (this.#timer === undefined) return;
    this.#updateAfter(Math.max(0, this.#checkedMs + EVERY_MS - this.#options.clock.monotonicMs()));
  }

  update(): void {
    const { clock, sink } = this.#options;
    const frame = this.#frame;
    if (frame === undefined) return;
    this.#checkedMs = clock.monotonicMs();
    this.#updateAfter(IDLE_MS);
    const nowMs = clock.nowMs();
    frame.clear();
    frame.timeMs = nowMs;
    const before = this.#known;
    this.#known = new Set();
    const views = this.#options.views();
    this.#own = views.find(({ index }) => index === frame.index);
    for (const view of views) if (view !== this.#own) this.#addHosts(frame, view, nowMs);
    for (const { labels, metric, value, isAssumed, everyS } of this.#options.others()) {
      const name = getOrInsert(this.#names, labels, () => ownHostName(Labels.of(labels)));
      this.#add(frame, name, metric, value, nowMs, { isAssumed, everyS });
    }
    if (frame.count + frame.seenCount > 0) sink.accept(frame);
    // Nobody reports these any more: a source was removed, or a missing host has appeared.
    const ended = [...before].filter((name) => !this.#known.has(name));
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
    const answer = this.#options.answerOf(view);
    for (let row = 0; row < rowCount; row++) {
      const host = index.host(row);
      const seenMs = reportedMs[row] as number;
      if (host === undefined || seenMs === 0) continue;
      const name = getOrInsert(this.#names, host, () =>
        ownHostName(Labels.of({ cluster: index.name, host: host.name })),
      );
      const state = hostState({ row, reportedMs: seenMs, tmaxS: host.tmaxS }, answer, nowMs);
      // After a restart, the previous state is kept until the host has been checked.
      const isAssumed = state === "down" && this.#options.isBeingAsked?.(view, row) === true;
      this.#add(frame, name, "up", state === "down" ? 0 : 1, nowMs, { isAssumed });
      // While a host reports, the time since the last poll is not silence.
      const silenceS = isSilent(state) ? Math.round(((answer.answeredMs ?? nowMs) - seenMs) / 1_000) : 0;
      this.#add(frame, name, "host_silence_seconds", silenceS, nowMs);
    }
  }

  /** Adds the value if it has changed, or was not written for a long time. */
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
    this.#known.add(name);
    const { index } = frame;
    const row = index.row(name);
    const kind = typeof value === "string" ? "text" : "number";
    const column = index.column(metric, kind);
    if (row === NONE || column === NONE) return;
    if (isAssumed && this.#isHeld(row, column)) {
      // The series must not expire while it is still reported.
      if (nowMs - (this.#own?.reportedMs[row] ?? 0) >= REPEAT_MS) frame.seen(row, nowMs);
      return;
    }
    if (!isAssumed && !this.#isDue(row, column, value, nowMs, everyS * 1_000)) return;
    index.describeHost(row, { ...newHostFacts(name), tmaxS: REPEAT_MS / 1_000, dmaxS: DMAX_S });
    index.describeMetric(row, column, {
      name: metric,
      type: kind === "text" ? "string" : "double",
      units: metric.endsWith("_seconds") ? "s" : "",
      slope: "both",
      tmaxS: everyS,
      dmaxS: 0,
      extra: [],
    });
    frame.seen(row, nowMs);
    if (typeof value === "string") frame.pushText(row, column, value, nowMs);
    else frame.pushNumber(row, column, value, nowMs, Number.isNaN(value) ? DECIMALS_CLEARED : 0);
  }

  #isHeld(row: number, column: number): boolean {
    return (this.#own?.column(column)?.timesMs[row] ?? 0) > 0;
  }

  #isDue(row: number, column: number, value: number | string, nowMs: number, everyMs: number): boolean {
    const cells = this.#own?.column(column);
    const writtenMs = cells?.timesMs[row] ?? 0;
    // The last case: the clock was set back.
    if (cells === undefined || nowMs - writtenMs >= everyMs || nowMs < writtenMs) return true;
    if (cells.kind === "text") return cells.texts[row] !== value;
    const held = cells.values[row] as number;
    // A growing silence is written only with the regular repeats.
    return !Object.is(held, value) && !(cells.name === "host_silence_seconds" && held > 0 && Number(value) > 0);
  }
}
