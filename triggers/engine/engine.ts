/**
 * Evaluates all triggers with each frame, and also by a timer, because silence brings no frames. Each decision is in the
 * journal before anything is done about it.
 */
import type { Clock, Timer } from "../../core/base/clock.js";
import { messageOf } from "../../core/base/errors.js";
import type { Logger, RateLimitedLog } from "../../core/base/log.js";
import { getOrInsert } from "../../core/base/maps.js";
import type { Alert } from "../../core/model/alerts/alert.js";
import type { ClusterView } from "../../core/model/hosts/columns.js";
import type { Expression } from "../../core/promql/ast.js";
import type { QueryData } from "../../core/promql/data.js";
import type { CommandRunner } from "../actions/command-runner.js";
import type { Recorder, Recording } from "../rules/recorder.js";
import type { CurrentSeries } from "../series/current-series.js";
import type { AlertStore } from "../state/alert-store.js";
import { Evaluation, type EvaluationContext } from "../state/evaluation.js";
import { Evaluator } from "./evaluator.js";
import type { Trigger } from "./trigger.js";

export interface TriggerEngineOptions {
  readonly triggers: ReadonlyMap<string, Trigger>;
  readonly series: CurrentSeries;
  readonly recorder: Recorder;
  readonly store: AlertStore;
  readonly commands: Pick<CommandRunner, "add" | "isVerifying" | "rejectAll" | "request">;
  readonly context: Omit<EvaluationContext, "request">;
  /** All clusters, including the collector's own. */
  readonly views: () => readonly ClusterView[];
  /** Data from before the start, for conditions that look back. */
  readonly history: QueryData | undefined;
  /** Evaluations wait until this is true. */
  readonly isReady: () => boolean;
  /** Called after each evaluation, with the clusters that sent a frame since the previous one. */
  readonly onEvaluated: (clusters: Iterable<string>) => void;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly warnings: RateLimitedLog;
}

export interface EngineHealth {
  /** Evaluations of all triggers since the start. */
  readonly evaluations: number;
  readonly lastEvaluationMs: number;
  /** How often a trigger could not be evaluated. */
  readonly failures: number;
}

/** Minimum time between evaluations: frames of several clusters, or of a listener, are evaluated together. */
const EVERY_MS = 1_000;

/** Time until an evaluation without frames: longer than the usual poll interval. */
const IDLE_MS = 20_000;

/**
 * steadyClock slews time by up to a tenth, which is 2 s between two evaluations. A larger difference means that the clock was
 * set.
 */
const CLOCK_STEP_MS = 5_000;

/** An evaluation pauses after this time, so that it does not delay polls. */
export const SLICE_MS = 10;

export class TriggerEngine {
  readonly #options: TriggerEngineOptions;
  readonly #clock: Clock;
  readonly #evaluator: Evaluator;
  /** Deleted hosts whose alerts have not ended yet, by cluster. */
  readonly #expired = new Map<string, Set<string>>();
  #expiryTimer: Timer | undefined;
  isRunning = false;
  /** Clusters that sent a frame since the last evaluation. */
  readonly #reported = new Set<string>();
  #timer: Timer | undefined;
  /** Remaining triggers and recording rules of the current evaluation. */
  #left: Iterator<Trigger | Recording> | undefined;
  #evaluations = 0;
  #startedMs = Number.NEGATIVE_INFINITY;
  #spentMs = 0;
  /** Wall clock minus monotonic clock, as of the last evaluation. */
  #clockOffsetMs = 0;
  #lastEvaluationMs = 0;
  /** Whether conditions that look back can be evaluated: data from before the start has been read, or cannot be. */
  hasHistory = false;

  constructor(options: TriggerEngineOptions) {
    const { triggers, series, store, clock, warnings } = options;
    this.#options = options;
    this.#clock = clock;
    this.#evaluator = new Evaluator({ triggers, series, states: store.states, clock, warnings });
  }

  /** Ends alerts of triggers that were removed from the configuration. Call this once the store is open. */
  restore(): void {
    this.#evaluate((evaluation) => this.#evaluator.restore(evaluation), false);
  }

  start(): void {
    const { series, views } = this.#options;
    this.isRunning = true;
    this.#clockOffsetMs = this.#clock.nowMs() - this.#clock.monotonicMs();
    series.begin(views(), this.#clock.nowMs());
    void this.#readHistory();
    this.#schedule(IDLE_MS);
  }

  async #readHistory(): Promise<void> {
    const { series, history, logger } = this.#options;
    try {
      if (history !== undefined) await series.fillWindows(history);
    } catch (error) {
      logger.warn({ error: messageOf(error) }, "cannot read history; triggers that look back start without it");
    }
    this.hasHistory = true;
  }

  stop(): void {
    this.#endExpired();
    this.isRunning = false;
    this.#timer?.cancel();
  }

  /** New values of a cluster are evaluated at once, or together with others that arrive within the second. */
  frame(cluster: string): void {
    if (!this.isRunning) return;
    this.#reported.add(cluster);
    if (this.#left !== undefined) return;
    const waitMs = this.#waitMs();
    if (waitMs === 0) this.#begin();
    else this.#schedule(waitMs);
  }

  /** For new values that come without a frame, for example when a source fails. */
  evaluateSoon(): void {
    if (this.isRunning && this.#left === undefined) this.#schedule(this.#waitMs());
  }

  /** Time until the next evaluation may begin. */
  #waitMs(): number {
    return Math.max(0, this.#startedMs + EVERY_MS - this.#clock.monotonicMs());
  }

  /**
   * Evaluates all triggers now, without pauses.
   * @param clusters that sent a frame
   */
  evaluate(clusters: Iterable<string> = []): void {
    if (!this.isRunning) return;
    for (const cluster of clusters) this.#reported.add(cluster);
    if (this.#left === undefined) this.#begin(Number.POSITIVE_INFINITY);
    else this.#work(Number.POSITIVE_INFINITY);
  }

  #schedule(delayMs: number): void {
    this.#timer?.cancel();
    this.#timer = this.#clock.setTimer(() => {
      // After the clock was set, everything looks overdue, or in the future, until the next frame.
      if (this.#reported.size === 0 && this.#clockWasSet()) this.#schedule(IDLE_MS);
      else this.#begin();
    }, delayMs);
  }

  #clockWasSet(): boolean {
    return Math.abs(this.#clock.nowMs() - this.#clock.monotonicMs() - this.#clockOffsetMs) >= CLOCK_STEP_MS;
  }

  #begin(sliceMs = SLICE_MS): void {
    if (!this.isRunning) return;
    const { series, views, isReady } = this.#options;
    if (!isReady()) {
      this.#schedule(EVERY_MS);
      return;
    }
    this.#timer?.cancel();
    this.#startedMs = this.#clock.monotonicMs();
    this.#spentMs = 0;
    this.#endExpired();
    const nowMs = this.#clock.nowMs();
    this.#clockOffsetMs = nowMs - this.#startedMs;
    series.begin(views(), nowMs);
    this.#evaluator.begin(nowMs);
    this.#left = this.#jobs(nowMs);
    this.#work(sliceMs);
  }

  *#jobs(nowMs: number): Generator<Trigger | Recording> {
    yield* this.#options.triggers.values();
    yield* this.#options.recorder.due(nowMs);
  }

  /** Evaluates one slice and records its decisions. */
  #work(sliceMs: number): void {
    const { series, recorder, store, commands, warnings } = this.#options;
    const startedMs = this.#clock.monotonicMs();
    const { nowMs } = series;
    let isDone = false;
    try {
      this.#evaluate((evaluation) => {
        while (!isDone && this.#clock.monotonicMs() - startedMs < sliceMs) {
          const next = this.#left?.next();
          if (next === undefined || next.done === true) isDone = true;
          else if ("rule" in next.value) {
            if (this.#canEvaluate(next.value.rule.expr.expression)) recorder.evaluate(next.value, nowMs);
          } else if (next.value.variants.every(({ when }) => this.#canEvaluate(when.expression)))
            this.#evaluator.evaluate(evaluation, next.value, nowMs);
        }
        const isPending = () => [...store.states.allActive()].some(({ state }) => state === "pending");
        const isWaiting = isDone && (isPending() || commands.isVerifying);
        if (isWaiting) evaluation.transaction.add({ k: "time", timeMs: nowMs });
      });
    } catch (error) {
      // The next evaluation may succeed; this one must not stop the collector.
      this.#evaluator.failures++;
      warnings.warn("evaluation", { error: messageOf(error) }, "BUG: triggers were not evaluated");
      isDone = true;
    }
    this.#spentMs += this.#clock.monotonicMs() - startedMs;
    if (isDone) this.#finish();
    else this.#timer = this.#clock.setTimer(() => this.#work(SLICE_MS), 0);
  }

  #canEvaluate(expression: Expression): boolean {
    return this.hasHistory || !this.#options.series.looksBack(expression);
  }

  #finish(): void {
    this.#left = undefined;
    this.#evaluations++;
    this.#lastEvaluationMs = this.#spentMs;
    const reported = [...this.#reported];
    this.#reported.clear();
    this.#options.onEvaluated(reported);
    this.#schedule(IDLE_MS);
  }

  /** Ends the alerts of a deleted host as "expired". Hosts deleted in one turn of the event loop share a transaction. */
  hostExpired(cluster: string, host: string): void {
    if (!this.isRunning) return;
    getOrInsert(this.#expired, cluster, () => new Set()).add(host);
    this.#expiryTimer ??= this.#clock.setTimer(() => this.#endExpired(), 0);
  }

  #endExpired(): void {
    this.#expiryTimer?.cancel();
    this.#expiryTimer = undefined;
    if (this.#expired.size === 0 || !this.isRunning) return;
    const expired = [...this.#expired];
    this.#expired.clear();
    this.#evaluate((evaluation) => {
      for (const [cluster, hosts] of expired) {
        this.#evaluator.expire(evaluation, cluster, hosts, "it is no longer monitored");
      }
    });
  }

  /** All pending and firing alerts, with the current values of their conditions. */
  alerts(): Alert[] {
    this.#endExpired();
    return this.#evaluator.alerts(this.#options.series.nowMs);
  }

  health(): EngineHealth {
    return {
      evaluations: this.#evaluations,
      lastEvaluationMs: this.#lastEvaluationMs,
      failures: this.#evaluator.failures,
    };
  }

  /** Runs one transaction, and then starts the commands that it requested. */
  #evaluate(build: (evaluation: Evaluation) => void, runsCommands = true): void {
    const { store, commands, context } = this.#options;
    let evaluation: Evaluation | undefined;
    let fault: unknown;
    const recorded = store.transact((transaction) => {
      evaluation = new Evaluation(transaction, {
        ...context,
        request: (transaction, job) => commands.request(transaction, job),
      });
      try {
        build(evaluation);
      } catch (error) {
        // Decisions made before the fault still count.
        fault = error;
      }
    });
    if (evaluation === undefined) return;
    if (!recorded) commands.rejectAll(evaluation.jobs, `the journal cannot be written: ${store.health().message}`);
    else if (runsCommands) commands.add(evaluation.jobs);
    if (fault !== undefined) throw fault;
  }
}
