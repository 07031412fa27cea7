import type { Clock, Timer } from "../../core/base/clock.js";
import { getErrorMessage } from "../../core/base/errors.js";
import type { Logger, RateLimitedLog } from "../../core/base/log.js";
import { getOrInsert } from "../../core/base/maps.js";
import type { ClusterView } from "../../core/model/hosts/columns.js";
import type { Expression } from "../../core/promql/ast.js";
import type { QueryData } from "../../core/promql/data.js";
import type { CommandRunner } from "../actions/command-runner.js";
import type { Recorder, Recording } from "../rules/recorder.js";
import type { CurrentSeries } from "../series/current-series.js";
import { getSeenMs } from "../series/universe.js";
import type { AlertStore } from "../state/alert-store.js";
import { Evaluation, type EvaluationContext } from "../state/evaluation.js";
import { type EvaluatedAlert, Evaluator, type EvaluatorOptions } from "./evaluator.js";
import type { Trigger } from "./trigger.js";

export interface TriggerEngineOptions extends Pick<EvaluatorOptions, "isDrained"> {
  readonly triggers: ReadonlyMap<string, Trigger>;
  readonly series: CurrentSeries;
  readonly recorder: Recorder;
  readonly store: AlertStore;
  readonly commands: Pick<CommandRunner, "add" | "isVerifying" | "rejectAll" | "request">;
  readonly context: Omit<EvaluationContext, "request">;
  /** Returns all clusters, including the collector's own. */
  readonly views: () => readonly ClusterView[];
  /** Data from before startup, for conditions that query a time range. */
  readonly history: QueryData | undefined;
  /** Evaluations are postponed until this returns true. */
  readonly isReady: () => boolean;
  /** Called after each evaluation with the clusters that have sent a frame since the previous evaluation. */
  readonly onEvaluated: (clusters: Iterable<string>) => void;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly warnings: RateLimitedLog;
}

export interface EngineHealth {
  /** Number of complete evaluations since startup. */
  readonly evaluations: number;
  readonly lastEvaluationMs: number;
  /** Number of times that a trigger could not be evaluated. */
  readonly failures: number;
}

/**
 * Minimum time between evaluations, so that frames from several clusters, or from a listener, are evaluated together.
 */
const INTERVAL_MS_MIN = 1_000;

/** Delay before evaluating when no frames arrive. It is longer than the usual poll interval. */
const IDLE_INTERVAL_MS = 20_000;

/**
 * Minimum jump that counts as a clock step. createSteadyClock slews time by up to 10% (2 s between evaluations), so
 * slewing alone never reaches this threshold.
 */
const CLOCK_STEP_MS = 5_000;

/** How long an evaluation runs before yielding, so that it does not delay polls. */
export const SLICE_MS = 10;

/**
 * Evaluates all triggers on each frame. A timer also starts evaluations, because silent hosts produce no frames. Each
 * decision is written to the journal before it takes effect.
 */
export class TriggerEngine {
  readonly #options: TriggerEngineOptions;
  readonly #clock: Clock;
  readonly #evaluator: Evaluator;
  /** Deleted hosts whose alerts have not ended yet, keyed by cluster. */
  readonly #expiredHosts = new Map<string, Set<string>>();
  #expiryTimer: Timer | undefined;
  isRunning = false;
  /** Clusters that sent a frame since the last evaluation. */
  readonly #reportedClusters = new Set<string>();
  #timer: Timer | undefined;
  /** Triggers and recording rules that the current evaluation has not processed yet. */
  #remaining: Iterator<Trigger | Recording> | undefined;
  #evaluations = 0;
  #startedMs = Number.NEGATIVE_INFINITY;
  #spentMs = 0;
  /** Wall clock minus monotonic clock, as of the last evaluation. */
  #clockOffsetMs = 0;
  #lastEvaluationMs = 0;
  /**
   * Whether conditions that query a time range can be evaluated. Becomes true once the attempt to load history has
   * finished, even if it failed.
   */
  hasHistory = false;

  constructor(options: TriggerEngineOptions) {
    this.#options = options;
    this.#clock = options.clock;
    this.#evaluator = new Evaluator({
      ...options,
      states: options.store.states,
      getSeenMs: (cluster, host) => getSeenMs(options.views(), cluster, host),
    });
  }

  /** Ends alerts of triggers that were removed from the configuration. Call this once the store is open. */
  restore(): void {
    this.#runInTransaction((evaluation) => this.#evaluator.restore(evaluation), false);
  }

  start(): void {
    const { series, views } = this.#options;
    this.isRunning = true;
    this.#clockOffsetMs = this.#clock.nowMs() - this.#clock.monotonicMs();
    series.begin(views(), this.#clock.nowMs());
    void this.#readHistory();
    this.#schedule(IDLE_INTERVAL_MS);
  }

  async #readHistory(): Promise<void> {
    const { series, history, logger } = this.#options;
    try {
      if (history !== undefined) await series.fillWindows(history);
    } catch (error) {
      logger.warn(
        { error: getErrorMessage(error) },
        "cannot read history; triggers that use history will start without it",
      );
    }
    this.hasHistory = true;
  }

  stop(): void {
    this.#endExpiredAlerts();
    this.isRunning = false;
    this.#timer?.cancel();
  }

  /**
   * Evaluates a cluster's new values immediately, or batches them with other frames that arrive within the same second.
   */
  onFrame(cluster: string): void {
    if (!this.isRunning) return;
    this.#reportedClusters.add(cluster);
    if (this.#remaining !== undefined) return;
    const waitMs = this.#getDelayMs();
    if (waitMs === 0) this.#begin();
    else this.#schedule(waitMs);
  }

  /** Schedules an evaluation for new values that arrive without a frame, for example when a source fails. */
  evaluateSoon(): void {
    if (this.isRunning && this.#remaining === undefined) this.#schedule(this.#getDelayMs());
  }

  /** Returns the time until the next evaluation may begin. */
  #getDelayMs(): number {
    return Math.max(0, this.#startedMs + INTERVAL_MS_MIN - this.#clock.monotonicMs());
  }

  /**
   * Evaluates all triggers now, without yielding.
   * @param clusters the clusters that sent a frame
   */
  evaluate(clusters: Iterable<string> = []): void {
    if (!this.isRunning) return;
    for (const cluster of clusters) this.#reportedClusters.add(cluster);
    if (this.#remaining === undefined) this.#begin(Number.POSITIVE_INFINITY);
    else this.#runSlice(Number.POSITIVE_INFINITY);
  }

  #schedule(delayMs: number): void {
    this.#timer?.cancel();
    this.#timer = this.#clock.setTimer(() => {
      // After a clock change, all values appear overdue or in the future until the next frame arrives.
      if (this.#reportedClusters.size === 0 && this.#wasClockStepped()) this.#schedule(IDLE_INTERVAL_MS);
      else this.#begin();
    }, delayMs);
  }

  #wasClockStepped(): boolean {
    return Math.abs(this.#clock.nowMs() - this.#clock.monotonicMs() - this.#clockOffsetMs) >= CLOCK_STEP_MS;
  }

  #begin(sliceMs = SLICE_MS): void {
    if (!this.isRunning) return;
    const { series, views, isReady } = this.#options;
    if (!isReady()) {
      this.#schedule(INTERVAL_MS_MIN);
      return;
    }
    this.#timer?.cancel();
    this.#startedMs = this.#clock.monotonicMs();
    this.#spentMs = 0;
    this.#endExpiredAlerts();
    const nowMs = this.#clock.nowMs();
    this.#clockOffsetMs = nowMs - this.#startedMs;
    series.begin(views(), nowMs);
    this.#evaluator.begin(nowMs);
    this.#remaining = this.#listTasks(nowMs);
    this.#runSlice(sliceMs);
  }

  *#listTasks(nowMs: number): Generator<Trigger | Recording> {
    yield* this.#options.triggers.values();
    yield* this.#options.recorder.listDue(nowMs);
  }

  /** Evaluates one slice and records its decisions. */
  #runSlice(sliceMs: number): void {
    const { series, recorder, store, commands, warnings } = this.#options;
    const startedMs = this.#clock.monotonicMs();
    const { nowMs } = series;
    let isDone = false;
    try {
      this.#runInTransaction((evaluation) => {
        while (!isDone && this.#clock.monotonicMs() - startedMs < sliceMs) {
          const next = this.#remaining?.next();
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
      // The next evaluation may succeed, so this failure must not stop the collector.
      this.#evaluator.failures++;
      warnings.warn("evaluation", { error: getErrorMessage(error) }, "BUG: triggers were not evaluated");
      isDone = true;
    }
    this.#spentMs += this.#clock.monotonicMs() - startedMs;
    if (isDone) this.#finish();
    else this.#timer = this.#clock.setTimer(() => this.#runSlice(SLICE_MS), 0);
  }

  #canEvaluate(expression: Expression): boolean {
    return this.hasHistory || !this.#options.series.usesHistory(expression);
  }

  #finish(): void {
    this.#remaining = undefined;
    this.#evaluations++;
    this.#lastEvaluationMs = this.#spentMs;
    const reported = [...this.#reportedClusters];
    this.#reportedClusters.clear();
    this.#options.onEvaluated(reported);
    this.#schedule(IDLE_INTERVAL_MS);
  }

  /** Ends the alerts of a deleted host as "expired". Hosts deleted in one turn of the event loop share a transaction. */
  onHostExpired(cluster: string, host: string): void {
    if (!this.isRunning) return;
    getOrInsert(this.#expiredHosts, cluster, () => new Set()).add(host);
    this.#expiryTimer ??= this.#clock.setTimer(() => this.#endExpiredAlerts(), 0);
  }

  #endExpiredAlerts(): void {
    this.#expiryTimer?.cancel();
    this.#expiryTimer = undefined;
    if (this.#expiredHosts.size === 0 || !this.isRunning) return;
    const expired = [...this.#expiredHosts];
    this.#expiredHosts.clear();
    this.#runInTransaction((evaluation) => {
      for (const [cluster, hosts] of expired) {
        this.#evaluator.expire(evaluation, cluster, hosts, "it is no longer monitored");
      }
    });
  }

  /** Returns all pending and firing alerts, with the current values of their conditions. */
  alerts(): EvaluatedAlert[] {
    this.#endExpiredAlerts();
    return this.#evaluator.alerts(this.#options.series.nowMs);
  }

  health(): EngineHealth {
    return {
      evaluations: this.#evaluations,
      lastEvaluationMs: this.#lastEvaluationMs,
      failures: this.#evaluator.failures,
    };
  }

  /** Runs an evaluation step in one transaction, then starts any commands that the step requested. */
  #runInTransaction(build: (evaluation: Evaluation) => void, shouldRunCommands = true): void {
    const { store, commands, context } = this.#options;
    let evaluation: Evaluation | undefined;
    let failure: unknown;
    const recorded = store.transact((transaction) => {
      evaluation = new Evaluation(transaction, {
        ...context,
        request: (transaction, job) => commands.request(transaction, job),
      });
      try {
        build(evaluation);
      } catch (error) {
        // Catch the error here, so that the decisions made before it are still committed.
        failure = error;
      }
    });
    if (evaluation === undefined) return;
    if (!recorded) commands.rejectAll(evaluation.jobs, `the journal cannot be written: ${store.health().message}`);
    else if (shouldRunCommands) commands.add(evaluation.jobs);
    if (failure !== undefined) throw failure;
  }
}
