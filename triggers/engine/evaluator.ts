/**
 * Decides which alerts begin, fire and end. Decisions go into the given Evaluation; nothing is written or sent here.
 *
 *   fine --holds--> pending --holds for long enough--> firing
 *   pending --does not hold, or is unknown--> fine; with `overdue: paused`, unknown only stops its time
 *   firing --does not hold, and `recover` holds if there is one, for keepFiringMs--> fine
 *
 * Durations count monotonic time between evaluations at which the condition held, regardless of the wall clock.
 */

import type { Clock } from "../../core/base/clock.js";
import { messageOf } from "../../core/base/errors.js";
import type { RateLimitedLog } from "../../core/base/log.js";
import { getOrInsert } from "../../core/base/maps.js";
import type { Alert, AlertLabels } from "../../core/model/alerts/alert.js";
import { alertKey } from "../../core/model/alerts/alert-place.js";
import { HOUR_MS } from "../../core/model/util/duration.js";
import { Labels } from "../../core/promql/labels.js";
import type { Condition } from "../definition/condition-text.js";
import type { CurrentSeries } from "../series/current-series.js";
import type { ActiveAlert, AlertStates } from "../state/alert-states.js";
import type { Evaluation } from "../state/evaluation.js";
import { evaluateCondition, type Outcome } from "./condition.js";
import { EvidenceReader } from "./evidence.js";
import { type Trigger, type Variant, variantFor } from "./trigger.js";

/** Hosts and metrics that have not been reported since the start expire after this time. */
const ABSENT_MS = HOUR_MS;

export interface EvaluatorOptions {
  readonly triggers: ReadonlyMap<string, Trigger>;
  readonly series: CurrentSeries;
  readonly states: AlertStates;
  readonly clock: Clock;
  readonly warnings: RateLimitedLog;
}

/** How long a pending alert's condition has held, or a firing alert's condition has not. */
interface Held {
  heldMs: number;
  /** Monotonic time of the previous evaluation; undefined before the first one since the start, and while paused. */
  seenMs: number | undefined;
}

export class Evaluator {
  /** How often a trigger could not be evaluated. */
  failures = 0;
  readonly #options: EvaluatorOptions;
  /** By trigger, then by alertKey. */
  readonly #held = new Map<string, Map<string, Held>>();
  readonly #startedMs: number;
  #evidence: EvidenceReader;

  constructor(options: EvaluatorOptions) {
    this.#options = options;
    this.#startedMs = options.clock.monotonicMs();
    this.#evidence = new EvidenceReader(options.series, 0);
  }

  /** Ends alerts that the configuration no longer covers, and resumes pending ones. */
  restore(evaluation: Evaluation): void {
    const { states, triggers, clock } = this.#options;
    for (const alert of [...states.allActive()]) {
      const trigger = triggers.get(alert.trigger);
      const reason = closingReason(alert, trigger);
      if (reason === undefined && alert.state === "pending") {
        // Only the time until the last evaluation before the start counts.
        const heldMs = Math.max(0, states.evaluatedMs - alert.activeAtMs);
        if (trigger !== undefined) evaluation.begin(trigger, clock.nowMs() - heldMs, [alert.labels]);
        this.#heldOf(alert.trigger).set(alertKey(alert.labels), { heldMs, seenMs: undefined });
      } else if (reason !== undefined && alert.state === "pending") evaluation.clear(alert.trigger, [alert.labels]);
      else if (reason !== undefined && alert.state === "firing") {
        evaluation.end("closed", alert, clock.nowMs(), "", reason);
      }
    }
  }

  /** Call this after the series have begun the evaluation. */
  begin(nowMs: number): void {
    this.#evidence = new EvidenceReader(this.#options.series, nowMs);
  }

  evaluate(evaluation: Evaluation, trigger: Trigger, nowMs: number): void {
    try {
      this.#step(evaluation, trigger, nowMs);
    } catch (error) {
      this.failures++;
      this.#options.warnings.warn(
        trigger.name,
        { trigger: trigger.name, error: messageOf(error) },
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

  /** All pending and firing alerts, with the current values of their conditions. */
  alerts(nowMs: number): Alert[] {
    const { states, triggers, series } = this.#options;
    const evidence = new EvidenceReader(series, nowMs);
    const outcomes = new Map<Trigger, { holds: ReadonlyMap<string, Variant>; unknown: ReadonlySet<string> }>();
    return [...states.allActive()].map((active) => {
      const trigger = triggers.get(active.trigger);
      if (trigger === undefined || !series.isReady) return alertOf(active, trigger);
      try {
        const outcome = getOrInsert(outcomes, trigger, () => {
          const all = this.#outcomesOf(trigger, nowMs);
          return {
            holds: new Map(all.flatMap(({ variant, holds }) => holds.map(({ key }) => [key, variant]))),
            unknown: new Set(all.flatMap(({ unknown }) => [...unknown])),
          };
        });
        const labels = Labels.of(active.labels);
        const holding = outcome.holds.get(labels.key);
        const variant = holding ?? variantFor(trigger, labels);
        const alert = alertOf(active, trigger, variant);
        // A host that has been silent for an hour is neither at 95 °C nor known to have recovered.
        const isMissing = holding === undefined && this.#isMissing(trigger, labels);
        if (alert.state === "firing" && (outcome.unknown.has(labels.key) || isMissing)) {
          return { ...alert, state: "unknown", evidence: evidence.ofUnknown(variant, alert.labels) };
        }
        const added = alert.added ?? evidence.added(trigger, variant, alert.labels);
        const described = alert.description && { description: evidence.description(trigger, variant, alert.labels) };
        return { ...alert, ...(added && { added }), ...described, evidence: evidence.of(variant, alert.labels) };
      } catch {
        // evaluate() counts and logs the error.
        return alertOf(active, trigger);
      }
    });
  }

  #outcomesOf({ variants }: Trigger, nowMs: number): (Outcome & { readonly variant: Variant })[] {
    return variants.map((variant) => ({ variant, ...this.#outcomeOf(variant.when, variant, nowMs) }));
  }

  #outcomeOf({ expression }: Condition, { scope, overdue }: Variant, nowMs: number): Outcome {
    return evaluateCondition(expression, this.#options.series, scope, nowMs, overdue);
  }

  #step(evaluation: Evaluation, trigger: Trigger, nowMs: number): void {
    const { states, clock } = this.#options;
    const monotonicMs = clock.monotonicMs();
    const outcomes = this.#outcomesOf(trigger, nowMs);
    const active = states.activeOf(trigger.name);
    const isFine = new Map(active);
    const began: AlertLabels[] = [];
    for (const { variant, holds } of outcomes) {
      for (const row of holds) {
        const { labels, key } = identityOf(row);
        const alert = active.get(key);
        isFine.delete(key);
        if (alert?.state === "firing") {
          this.#held.get(trigger.name)?.delete(key);
          continue;
        }
        const heldMs = this.#countHeld(trigger.name, key, monotonicMs, alert !== undefined);
        if (heldMs >= variant.forMs) {
          this.#held.get(trigger.name)?.delete(key);
          const activeAtMs = alert?.activeAtMs ?? nowMs;
          const added = this.#evidence.added(trigger, variant, labels);
          evaluation.fire(trigger, variant, labels, activeAtMs, nowMs, {
            evidence: this.#evidence.of(variant, labels),
            description: this.#evidence.description(trigger, variant, labels),
            ...(added && { added }),
          });
        } else if (alert === undefined) began.push(labels);
      }
    }
    if (isFine.size > 0) {
      const recovered = new Map<Variant, ReadonlySet<string>>();
      const cleared: AlertLabels[] = [];
      for (const [key, alert] of isFine) {
        const labels = Labels.of(alert.labels);
        const unknownTo = outcomes.find(({ unknown }) => unknown.has(labels.key));
        if (alert.state === "pending") {
          const held = this.#held.get(trigger.name);
          const paused = unknownTo?.variant.overdue === "paused" ? held?.get(key) : undefined;
          if (paused !== undefined) paused.seenMs = undefined;
          else {
            held?.delete(key);
            cleared.push(alert.labels);
          }
          continue;
        }
        if (unknownTo !== undefined) continue;
        if (this.#isMissing(trigger, labels)) {
          // The host may still report.
          if (monotonicMs - this.#startedMs <= ABSENT_MS) continue;
          const reason = "the host has not reported since Grate started";
          evaluation.end("expired", alert, nowMs, "", reason);
          continue;
        }
        const variant = variantFor(trigger, labels);
        if (variant.recover !== undefined) {
          const { recover } = variant;
          const known = getOrInsert(recovered, variant, () => {
            return new Set(this.#outcomeOf(recover, variant, nowMs).holds.map(({ key }) => key));
          });
          if (!known.has(labels.key)) continue;
        }
        if (trigger.keepFiringMs > 0) {
          const counted = this.#held.get(trigger.name)?.has(key) ?? false;
          if (this.#countHeld(trigger.name, key, monotonicMs, counted) < trigger.keepFiringMs) continue;
          this.#held.get(trigger.name)?.delete(key);
        }
        evaluation.end("resolved", alert, nowMs, this.#evidence.of(variant, alert.labels), "");
      }
      evaluation.clear(trigger.name, cleared);
    }
    evaluation.begin(trigger, nowMs, began);
  }

  /** Whether the host, or every metric that the trigger uses, is unknown. */
  #isMissing({ metrics }: Trigger, labels: Labels): boolean {
    if (labels.get("cluster") === "" || labels.get("host") === "") return false;
    return !this.#options.series.knows(labels, metrics);
  }

  #countHeld(trigger: string, key: string, monotonicMs: number, isPending: boolean): number {
    const all = this.#heldOf(trigger);
    const held = isPending ? all.get(key) : undefined;
    if (held === undefined) {
      all.set(key, { heldMs: 0, seenMs: monotonicMs });
      return 0;
    }
    held.heldMs += monotonicMs - (held.seenMs ?? monotonicMs);
    held.seenMs = monotonicMs;
    return held.heldMs;
  }

  #heldOf(trigger: string): Map<string, Held> {
    return getOrInsert(this.#held, trigger, () => new Map());
  }
}

interface Identity {
  readonly labels: AlertLabels;
  readonly key: string;
}

/** The Labels of a row are the same object in each evaluation. */
const identities = new WeakMap<Labels, Identity>();

function identityOf(row: Labels): Identity {
  return getOrInsert(identities, row, () => {
    const labels = row.toObject();
    return { labels, key: alertKey(labels) };
  });
}

/**
 * The configuration may have changed since the previous run. If only the condition was changed, the alert continues, and the
 * next evaluation decides whether it still holds.
 * @returns undefined if the alert continues
 */
function closingReason({ labels }: ActiveAlert, trigger: Trigger | undefined): string | undefined {
  if (trigger === undefined) return "the trigger was removed from the configuration";
  const isCovered =
    labels["host"] === undefined || trigger.variants.some(({ scope }) => scope.covers(Labels.of(labels)));
  return isCovered ? undefined : "the trigger no longer applies to the host";
}

function alertOf(alert: ActiveAlert, known?: Trigger, variant = known?.variants[0]): Alert {
  const firing = alert.state === "firing" ? alert.alert : undefined;
  return {
    trigger: alert.trigger,
    labels: alert.labels,
    severity: firing?.severity ?? variant?.severity ?? "warning",
    state: alert.state,
    condition: known?.condition ?? "",
    evidence: firing?.evidence ?? "",
    ...(firing?.description && { description: firing.description }),
    ...(firing?.added && { added: firing.added }),
    activeAtMs: alert.state === "pending" ? alert.activeAtMs : alert.alert.activeAtMs,
    firedAtMs: firing?.firedAtMs ?? 0,
    incident: firing?.incident ?? "",
  };
}
