/**
 * Decides which alerts begin, fire and end. Decisions are recorded in the given Evaluation; this module performs no
 * I/O.
 *
 * inactive -> pending: the condition holds.
 * pending -> firing: the condition has held for long enough.
 * pending -> inactive: the condition is false or unknown. With `overdue: paused`, unknown only pauses the timer.
 * pending -> firing, early: a critical fault of a drained host has become unknown.
 * firing -> inactive: for keepFiringMs, the condition has been false and `recover`, if set, has held.
 *
 * Durations are measured in monotonic time between evaluations at which the condition held, so they do not depend on
 * the wall clock.
 */

import type { Clock } from "../../core/base/clock.js";
import { getErrorMessage } from "../../core/base/errors.js";
import type { RateLimitedLog } from "../../core/base/log.js";
import { getOrInsert } from "../../core/base/maps.js";
import type { Alert, AlertLabels } from "../../core/model/alerts/alert.js";
import { alertKey } from "../../core/model/alerts/alert-location.js";
import { HOUR_MS } from "../../core/model/util/duration.js";
import { Labels } from "../../core/promql/labels.js";
import type { Condition } from "../definition/condition-text.js";
import type { CurrentSeries } from "../series/current-series.js";
import type { ActiveAlert, AlertStates } from "../state/alert-states.js";
import type { Evaluation } from "../state/evaluation.js";
import { evaluateCondition, type Outcome } from "./condition.js";
import { EvidenceReader, type GetSeenMs } from "./evidence.js";
import { findVariant, type Trigger, type Variant } from "./trigger.js";

/** Grace period after startup. After this time, alerts expire if their host or metrics have still not been reported. */
const STARTUP_GRACE_MS = HOUR_MS;

/** An alert with the details that only the engine knows. */
export interface EvaluatedAlert extends Alert {
  /** For a pending alert, the `for` duration that applies to it, which may depend on the size of its cluster. */
  readonly forMs?: number;
}

export interface EvaluatorOptions {
  readonly triggers: ReadonlyMap<string, Trigger>;
  readonly series: CurrentSeries;
  readonly states: AlertStates;
  readonly getSeenMs?: GetSeenMs;
  /** Whether a drain is the only explanation for the host's silence, should it go silent now. */
  readonly isDrained?: (cluster: string, host: string) => boolean;
  readonly clock: Clock;
  readonly warnings: RateLimitedLog;
}

/** Tracks how long a pending alert's condition has been true, or a firing alert's condition has been false. */
interface HoldTimer {
  heldMs: number;
  /**
   * Monotonic time of the previous evaluation. Undefined while the timer is paused, and until the first evaluation
   * after startup.
   */
  seenMs: number | undefined;
}

/** Runs the state machine above for all triggers, and tracks how long their conditions have held. */
export class Evaluator {
  /** Number of times that a trigger could not be evaluated. */
  failures = 0;
  readonly #options: EvaluatorOptions;
  /** Hold timers, keyed by trigger and then by alertKey. */
  readonly #timers = new Map<string, Map<string, HoldTimer>>();
  readonly #startedMs: number;
  #evidence: EvidenceReader;

  constructor(options: EvaluatorOptions) {
    this.#options = options;
    this.#startedMs = options.clock.monotonicMs();
    this.#evidence = new EvidenceReader(options.series, 0);
  }

  /** Ends alerts that the configuration no longer covers, and resumes pending alerts. */
  restore(evaluation: Evaluation): void {
    const { states, triggers, clock } = this.#options;
    for (const alert of [...states.allActive()]) {
      const trigger = triggers.get(alert.trigger);
      const reason = getClosingReason(alert, trigger);
      if (reason === undefined && alert.state === "pending") {
        // Only the time up to the last evaluation before the restart counts.
        const heldMs = Math.max(0, states.evaluatedMs - alert.activeAtMs);
        if (trigger !== undefined) evaluation.begin(trigger, clock.nowMs() - heldMs, [alert.labels]);
        this.#getTimers(alert.trigger).set(alertKey(alert.labels), { heldMs, seenMs: undefined });
      } else if (reason !== undefined && alert.state === "pending") evaluation.clear(alert.trigger, [alert.labels]);
      else if (reason !== undefined && alert.state === "firing") {
        evaluation.end("closed", alert, clock.nowMs(), "", reason);
      }
    }
  }

  /** Starts a new evaluation. Call this after CurrentSeries.begin(). */
  begin(nowMs: number): void {
    this.#evidence = new EvidenceReader(this.#options.series, nowMs, this.#options.getSeenMs);
  }

  evaluate(evaluation: Evaluation, trigger: Trigger, nowMs: number): void {
    try {
      this.#evaluateTrigger(evaluation, trigger, nowMs);
    } catch (error) {
      this.failures++;
      this.#options.warnings.warn(
        trigger.name,
        { trigger: trigger.name, error: getErrorMessage(error) },
        "a trigger could not be evaluated",
      );
    }
  }

  /** Ends the alerts of deleted hosts as expired, because it is unknown whether they would have resolved. */
  expire(evaluation: Evaluation, cluster: string, hosts: ReadonlySet<string>, reason: string): void {
    const { states, clock } = this.#options;
    for (const alert of [...states.allActive()]) {
      const { labels, trigger } = alert;
      if (labels["cluster"] !== cluster || !hosts.has(labels["host"] ?? "")) continue;
      if (alert.state === "pending") evaluation.clear(trigger, [labels]);
      else evaluation.end("expired", alert, clock.nowMs(), "", reason);
    }
  }

  /** Returns all pending and firing alerts, with the current values of their conditions. */
  alerts(nowMs: number): EvaluatedAlert[] {
    const { states, triggers, series, getSeenMs } = this.#options;
    const evidence = new EvidenceReader(series, nowMs, getSeenMs);
    const outcomes = new Map<Trigger, { holds: ReadonlyMap<string, Variant>; unknown: ReadonlySet<string> }>();
    return [...states.allActive()].map((active) => {
      const trigger = triggers.get(active.trigger);
      if (trigger === undefined || !series.isReady) return toAlert(active, trigger);
      try {
        const outcome = getOrInsert(outcomes, trigger, () => {
          const all = this.#evaluateVariants(trigger, nowMs);
          return {
            holds: new Map(all.flatMap(({ variant, holds }) => holds.map(({ key }) => [key, variant]))),
            unknown: new Set(all.flatMap(({ unknown }) => [...unknown])),
          };
        });
        const labels = Labels.of(active.labels);
        const matchedVariant = outcome.holds.get(labels.key);
        const variant = matchedVariant ?? findVariant(trigger, labels);
        const alert = toAlert(active, trigger, variant);
        // If a host has been silent for an hour, its state is unknown: it may still be at 95 °C, or it may have
        // recovered.
        const isMissing = matchedVariant === undefined && this.#isMissing(trigger, labels);
        if (alert.state === "firing" && (outcome.unknown.has(labels.key) || isMissing)) {
          return { ...alert, state: "unknown", evidence: evidence.formatUnknown(variant, alert.labels) };
        }
        const added = alert.added ?? evidence.renderLabels(trigger, variant, alert.labels);
        const descriptionField = alert.description && {
          description: evidence.renderDescription(trigger, variant, alert.labels),
        };
        return {
          ...alert,
          ...(added && { added }),
          ...descriptionField,
          evidence: evidence.formatValues(variant, alert.labels),
        };
      } catch {
        // evaluate() counts and logs the error.
        return toAlert(active, trigger);
      }
    });
  }

  #evaluateVariants({ variants }: Trigger, nowMs: number): (Outcome & { readonly variant: Variant })[] {
    return variants.map((variant) => ({ variant, ...this.#evaluateVariant(variant.when, variant, nowMs) }));
  }

  #evaluateVariant({ expression }: Condition, { scope, overdue }: Variant, nowMs: number): Outcome {
    return evaluateCondition(expression, this.#options.series, scope, nowMs, overdue);
  }

  #evaluateTrigger(evaluation: Evaluation, trigger: Trigger, nowMs: number): void {
    const { states, clock } = this.#options;
    const monotonicMs = clock.monotonicMs();
    const outcomes = this.#evaluateVariants(trigger, nowMs);
    const active = states.getActive(trigger.name);
    const notHolding = new Map(active);
    const newlyPending: AlertLabels[] = [];
    const fire = (variant: Variant, labels: AlertLabels, activeAtMs: number) => {
      this.#timers.get(trigger.name)?.delete(alertKey(labels));
      const added = this.#evidence.renderLabels(trigger, variant, labels);
      evaluation.fire(trigger, variant, labels, activeAtMs, nowMs, {
        evidence: this.#evidence.formatValues(variant, labels),
        description: this.#evidence.renderDescription(trigger, variant, labels),
        ...(added && { added }),
      });
    };
    for (const { variant, holds } of outcomes) {
      for (const row of holds) {
        const { labels, key } = getIdentity(row);
        const alert = active.get(key);
        notHolding.delete(key);
        if (alert?.state === "firing") {
          this.#timers.get(trigger.name)?.delete(key);
          continue;
        }
        const heldMs = this.#advanceTimer(trigger.name, key, monotonicMs, alert !== undefined);
        if (heldMs >= variant.forMs) fire(variant, labels, alert?.activeAtMs ?? nowMs);
        else if (alert === undefined) newlyPending.push(labels);
      }
    }
    if (notHolding.size > 0) {
      const recoveredByVariant = new Map<Variant, ReadonlySet<string>>();
      const cleared: AlertLabels[] = [];
      for (const [key, alert] of notHolding) {
        const labels = Labels.of(alert.labels);
        const unknownOutcome = outcomes.find(({ unknown }) => unknown.has(labels.key));
        if (alert.state === "pending") {
          const timers = this.#timers.get(trigger.name);
          const pausedTimer = unknownOutcome?.variant.overdue === "paused" ? timers?.get(key) : undefined;
          if (unknownOutcome !== undefined && this.#isHiddenByDrain(trigger, unknownOutcome.variant, labels))
            fire(unknownOutcome.variant, alert.labels, alert.activeAtMs);
          else if (pausedTimer !== undefined) pausedTimer.seenMs = undefined;
          else {
            timers?.delete(key);
            cleared.push(alert.labels);
          }
          continue;
        }
        if (unknownOutcome !== undefined) continue;
        if (this.#isMissing(trigger, labels)) {
          // Wait for the startup grace period to end, because the host may still report.
          if (monotonicMs - this.#startedMs <= STARTUP_GRACE_MS) continue;
          const reason = "the host has not reported since Grate started";
          evaluation.end("expired", alert, nowMs, "", reason);
          continue;
        }
        const variant = findVariant(trigger, labels);
        if (variant.recover !== undefined) {
          const { recover } = variant;
          const recoveredKeys = getOrInsert(recoveredByVariant, variant, () => {
            return new Set(this.#evaluateVariant(recover, variant, nowMs).holds.map(({ key }) => key));
          });
          if (!recoveredKeys.has(labels.key)) continue;
        }
        if (trigger.keepFiringMs > 0) {
          const hasTimer = this.#timers.get(trigger.name)?.has(key) ?? false;
          if (this.#advanceTimer(trigger.name, key, monotonicMs, hasTimer) < trigger.keepFiringMs) continue;
          this.#timers.get(trigger.name)?.delete(key);
        }
        evaluation.end("resolved", alert, nowMs, this.#evidence.formatValues(variant, alert.labels), "");
      }
      evaluation.clear(trigger.name, cleared);
    }
    evaluation.begin(trigger, nowMs, newlyPending);
  }

  /** Whether dropping a pending alert would leave a critical fault unreported, because a drain explains the silence. */
  #isHiddenByDrain({ isAboutInactivity }: Trigger, { severity }: Variant, labels: Labels): boolean {
    if (severity !== "critical" || isAboutInactivity) return false;
    return this.#options.isDrained?.(labels.get("cluster"), labels.get("host")) === true;
  }

  /** Whether the host is unknown, or has none of the metrics that the trigger uses. */
  #isMissing({ metrics }: Trigger, labels: Labels): boolean {
    if (labels.get("cluster") === "" || labels.get("host") === "") return false;
    return !this.#options.series.hasAnyMetric(labels, metrics);
  }

  #advanceTimer(trigger: string, key: string, monotonicMs: number, isPending: boolean): number {
    const all = this.#getTimers(trigger);
    const held = isPending ? all.get(key) : undefined;
    if (held === undefined) {
      all.set(key, { heldMs: 0, seenMs: monotonicMs });
      return 0;
    }
    held.heldMs += monotonicMs - (held.seenMs ?? monotonicMs);
    held.seenMs = monotonicMs;
    return held.heldMs;
  }

  #getTimers(trigger: string): Map<string, HoldTimer> {
    return getOrInsert(this.#timers, trigger, () => new Map());
  }
}

interface Identity {
  readonly labels: AlertLabels;
  readonly key: string;
}

/** Cache of alert identities. This relies on each row keeping the same Labels object across evaluations. */
const identities = new WeakMap<Labels, Identity>();

function getIdentity(row: Labels): Identity {
  return getOrInsert(identities, row, () => {
    const labels = row.toObject();
    return { labels, key: alertKey(labels) };
  });
}

/**
 * Returns why an alert must be closed after a configuration change, or undefined if it continues. If only the condition
 * has changed, the alert continues, and the next evaluation decides whether it still holds.
 */
function getClosingReason({ labels }: ActiveAlert, trigger: Trigger | undefined): string | undefined {
  if (trigger === undefined) return "the trigger was removed from the configuration";
  const isCovered =
    labels["host"] === undefined || trigger.variants.some(({ scope }) => scope.covers(Labels.of(labels)));
  return isCovered ? undefined : "the trigger no longer applies to the host";
}

function toAlert(alert: ActiveAlert, trigger?: Trigger, variant = trigger?.variants[0]): EvaluatedAlert {
  const firing = alert.state === "firing" ? alert.alert : undefined;
  return {
    trigger: alert.trigger,
    labels: alert.labels,
    severity: firing?.severity ?? variant?.severity ?? "warning",
    state: alert.state,
    condition: trigger?.condition ?? "",
    evidence: firing?.evidence ?? "",
    ...(firing?.description && { description: firing.description }),
    ...(firing?.added && { added: firing.added }),
    activeAtMs: alert.state === "pending" ? alert.activeAtMs : alert.alert.activeAtMs,
    firedAtMs: firing?.firedAtMs ?? 0,
    incident: firing?.incident ?? "",
    ...(alert.state === "pending" && variant && { forMs: variant.forMs }),
  };
}
