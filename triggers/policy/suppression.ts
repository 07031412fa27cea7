/** Decides whether an alert's notifications are suppressed, and why. Suppression does not affect evaluation. */
import { getOrInsert } from "../../core/base/maps.js";
import { SEVERITIES, type Severity } from "../../core/model/alerts/alert.js";
import { isAboutCollector } from "../../core/model/alerts/collector-alert.js";
import { CONFIGURED_ID_PREFIX, formatAcknowledgement } from "../../core/model/alerts/incident.js";
import type { Absence } from "../../core/model/jobs/absence.js";
import type { AlertStates } from "../state/alert-states.js";
import type { FiredAlert } from "../state/incident.js";
import {
  type AlertFilter,
  type AlertMatcher,
  compileAlertFilter,
  type FilterableAlert,
  type Silence,
} from "../state/silence.js";
import type { Calendar } from "./calendar.js";

/**
 * An inhibition rule. While the source trigger is firing, alerts from other triggers with matching labels are
 * suppressed.
 */
export interface Inhibition {
  /** Name patterns of the inhibiting triggers. */
  readonly by: readonly string[];
  readonly suppresses: readonly string[];
  readonly equal: readonly string[];
}

/**
 * Triggers that indicate the loss of a host or its data, ordered from the broadest cause to the narrowest. Each one
 * suppresses the triggers after it and all other alerts that depend on data from the host.
 */
export const HOST_LOSS_TRIGGERS = [
  "place-silent",
  "cluster-down",
  "infra-down",
  "many-hosts-down",
  "host-down",
  "not-measuring",
];

/** A recurring maintenance period from the configuration. */
export interface Maintenance {
  readonly calendar: Calendar;
  readonly filter: AlertFilter;
  readonly why: string;
}

/** Returns the reason for a host's planned absence, or undefined if there is none. */
export type PlannedAbsence = (cluster: string, host: string) => string | undefined;

/** Returns why a host is silenced, or undefined if it is not. Silences of a rack apply only if `labels` are given. */
export type SilencedHostLookup = (cluster: string, host: string, labels?: FiredAlert["labels"]) => string | undefined;

export interface SuppressionOptions {
  readonly inhibitions: readonly Inhibition[];
  readonly maintenance: readonly Maintenance[];
  /**
   * Returns the absence that explains a problem of the host, if any.
   * @param noticedMs when silence or idleness was noticed, in epoch ms; undefined for any other problem
   */
  readonly findExplanation: (cluster: string, host: string, noticedMs: number | undefined) => Absence | undefined;
  /** Names of triggers that detect only silence or idleness. */
  readonly aboutInactivity: ReadonlySet<string>;
  /** Names of triggers whose alerts are reported despite planned absence. */
  readonly despiteAbsence: ReadonlySet<string>;
  /** Whether another device, such as a BMC, has sent the alert's metrics since the host went silent. */
  readonly isMeasuredElsewhere: (alert: FiredAlert) => boolean;
}

interface Rule {
  readonly isCause: AlertMatcher;
  readonly isConsequence: AlertMatcher;
  readonly equal: readonly string[];
}

/**
 * Stores the inhibition rules and configured maintenance periods, and combines them with silences to determine what is
 * suppressed at a given time.
 */
export class Suppression {
  readonly #options: SuppressionOptions;
  readonly #rules: readonly Rule[];
  readonly #maintenance: readonly (Maintenance & { readonly test: AlertMatcher })[];
  /** Cached predicate for each silence. Filters never change, so each predicate is created only once. */
  readonly #matchers = new WeakMap<Silence, AlertMatcher>();

  constructor(options: SuppressionOptions) {
    this.#options = options;
    this.#rules = options.inhibitions.map(({ by, suppresses, equal }) => ({
      isCause: compileAlertFilter({ triggers: by }),
      isConsequence: compileAlertFilter({ triggers: suppresses }),
      equal,
    }));
    this.#maintenance = options.maintenance.map((window) => ({ ...window, test: compileAlertFilter(window.filter) }));
  }

  /**
   * Returns the suppression state at the given time.
   * @param silences all silences, including inactive ones
   */
  at(states: AlertStates, nowMs: number, silences: Iterable<Silence> = states.silences.values()): SuppressionSnapshot {
    const { findExplanation, aboutInactivity, despiteAbsence, isMeasuredElsewhere } = this.#options;
    const active = [...silences].filter(({ fromMs, untilMs }) => fromMs <= nowMs && nowMs < untilMs);
    const windows = this.#maintenance.filter(({ calendar }) => calendar.getPeriodEndMs(nowMs) !== undefined);
    return new SuppressionSnapshot(states, {
      isMeasuredElsewhere,
      getDecision: (alert) => {
        if (isAboutCollector(alert.labels)) return undefined;
        const silence = active.find((candidate) => this.matches(candidate, alert));
        if (silence !== undefined) {
          const { kind, by, why, fromMs } = silence;
          return { reason: kind === "silence" ? `silenced by ${by}: ${why}` : `maintenance: ${why}`, atMs: fromMs };
        }
        const window = windows.find(({ test }) => test(alert));
        if (window !== undefined) return { reason: `maintenance: ${window.why}` };
        const { cluster = "", host } = alert.labels;
        if (host === undefined || despiteAbsence.has(alert.trigger)) return undefined;
        const isInactive = isLoss(alert.trigger) || aboutInactivity.has(alert.trigger);
        const absence = findExplanation(cluster, host, isInactive ? alert.activeAtMs : undefined);
        return absence && { reason: `planned absence: ${absence.reason}`, isDrain: absence.drainedMs !== undefined };
      },
      inhibitedBy: this.#createInhibitionLookup(states),
    });
  }

  /** Returns the current or next period of each configured maintenance schedule as a silence. */
  listConfigured(nowMs: number): Silence[] {
    return this.#maintenance.flatMap(({ calendar, filter, why }, i) => {
      const period = calendar.findPeriod(nowMs);
      const common = { id: `${CONFIGURED_ID_PREFIX}${i + 1}`, kind: "maintenance", by: "configuration" } as const;
      return period === undefined ? [] : [{ ...common, ...period, filter, why }];
    });
  }

  /** Creates a function that returns the reason if a host's downtime is covered by a silence or maintenance period. */
  createSilencedHostLookup(states: AlertStates, nowMs: number, kinds: readonly Silence["kind"][]): SilencedHostLookup {
    const silences = [...states.silences.values()].filter(
      ({ kind, fromMs, untilMs }) => kinds.includes(kind) && fromMs <= nowMs && nowMs < untilMs,
    );
    const windows = this.#maintenance.filter(({ calendar }) => calendar.getPeriodEndMs(nowMs) !== undefined);
    if (silences.length + windows.length === 0) return () => undefined;
    return (cluster, host, labels) => {
      const down = { trigger: "host-down", labels: { ...labels, cluster, host } };
      return (silences.find((candidate) => this.matches(candidate, down)) ?? windows.find(({ test }) => test(down)))
        ?.why;
    };
  }

  /** Whether the silence covers the alert. Alerts about the collector itself cannot be silenced. */
  matches(silence: Silence, alert: FilterableAlert): boolean {
    const test = getOrInsert(this.#matchers, silence, () => compileAlertFilter(silence.filter));
    return !isAboutCollector(alert.labels) && test(alert);
  }

  /** Creates a function that finds the cause of an alert according to the inhibition rules. */
  #createInhibitionLookup(states: AlertStates): Rules["inhibitedBy"] {
    const causes = new Map<Rule, ReadonlyMap<string, string>>();
    return (alert) => {
      for (const rule of this.#rules) {
        if (!rule.isConsequence(alert) || rule.isCause(alert)) continue;
        const cause = getOrInsert(causes, rule, () => findFiringCauses(rule, states)).get(getRuleKey(rule, alert));
        if (cause !== undefined) return cause;
      }
      return undefined;
    };
  }
}

/** Returns the firing causes, keyed by the labels that they share with the alerts they suppress. */
function findFiringCauses(rule: Rule, states: AlertStates): Map<string, string> {
  const causes = new Map<string, string>();
  for (const { firing } of states.incidents.values()) {
    for (const alert of firing.values()) {
      if (!rule.isCause(alert)) break;
      causes.set(getRuleKey(rule, alert), alert.trigger);
    }
  }
  return causes;
}

function getRuleKey({ equal }: Rule, { labels }: FilterableAlert): string {
  return JSON.stringify(equal.map((name) => labels[name] ?? null));
}

/** A deliberate decision to suppress an alert, made by a user or by a schedule. */
interface Decision {
  readonly reason: string;
  /**
   * Time of the decision in epoch ms; undefined if the suppression applies to all of the host's alerts regardless of
   * when they start.
   */
  readonly atMs?: number;
  /** Whether the reason is a drain, which does not extend from a silent host to the faults measured before. */
  readonly isDrain?: boolean;
}

/** A pending or firing alert. */
export type SilenceableAlert = FilterableAlert & Pick<FiredAlert, "activeAtMs">;

interface Rules extends Pick<SuppressionOptions, "isMeasuredElsewhere"> {
  readonly getDecision: (alert: SilenceableAlert) => Decision | undefined;
  readonly inhibitedBy: (alert: FilterableAlert) => string | undefined;
}

/** Whether the receiver has been notified of a root-cause alert, or will be within a few minutes. */
export type IsNotified = (cause: FiredAlert) => boolean;

/** A point-in-time view of which alerts are suppressed and why. */
export class SuppressionSnapshot {
  readonly #states: AlertStates;
  readonly #rules: Rules;
  /** Firing alerts for each lost host, with the broadest cause first. */
  readonly #lossAlerts = new Map<string, FiredAlert[]>();
  readonly #covered = new Map<string, ReadonlySet<number>>();
  readonly #decisions = new Map<FiredAlert, Decision | undefined>();

  constructor(states: AlertStates, rules: Rules) {
    this.#states = states;
    this.#rules = rules;
    const firing = [...states.incidents.values()].flatMap((incident) => [...incident.firing.values()]);
    for (const { trigger, labels } of firing) if (isLoss(trigger)) this.#lossAlerts.set(getHostKey(labels), []);
    if (this.#lossAlerts.size > 0)
      for (const alert of firing) this.#lossAlerts.get(getHostKey(alert.labels))?.push(alert);
    for (const alerts of this.#lossAlerts.values())
      alerts.sort((a, b) => getCauseRank(a.trigger) - getCauseRank(b.trigger));
  }

  /** Returns why notifications are deliberately suppressed, or "" if they are not. */
  getDecision(alert: FiredAlert): string {
    return this.#findDecision(alert)?.reason ?? "";
  }

  /**
   * Describes the silence, maintenance period or planned absence that applies to the alert, or returns "" if there is
   * none. Acknowledgements are ignored.
   */
  getSilenceReason(alert: SilenceableAlert): string {
    return this.#rules.getDecision(alert)?.reason ?? "";
  }

  /** Returns why the alert is currently suppressed for the receiver, or "" if it is not. */
  getReasonFor(alert: FiredAlert, isNotified: IsNotified): string {
    const decision = this.getDecision(alert);
    if (decision !== "" || isAboutCollector(alert.labels)) return decision;
    const cause = this.#findCauses(alert).find(
      (candidate) => isNotified(candidate) || this.#isDeliberatelySuppressed(candidate),
    );
    const name = cause?.trigger ?? this.#rules.inhibitedBy(alert);
    return name === undefined ? "" : `caused by ${name}`;
  }

  /** Returns the effective severity. A root-cause alert is at least as severe as the alerts that it suppresses. */
  getSeverity(alert: FiredAlert): Severity {
    if (alert.severity === "critical" || !isLoss(alert.trigger)) return alert.severity;
    const hiddenAlerts = (this.#lossAlerts.get(getHostKey(alert.labels)) ?? []).filter((other) =>
      this.#suppresses(alert, other),
    );
    return getWorstSeverity([alert.severity, ...hiddenAlerts.map(({ severity }) => severity)]);
  }

  #findCauses(alert: FiredAlert): FiredAlert[] {
    return (this.#lossAlerts.get(getHostKey(alert.labels)) ?? []).filter((cause) => this.#suppresses(cause, alert));
  }

  #suppresses(cause: FiredAlert, alert: FiredAlert): boolean {
    if (!isLoss(cause.trigger) || getCauseRank(cause.trigger) >= getCauseRank(alert.trigger)) return false;
    return isLoss(alert.trigger) || !this.#rules.isMeasuredElsewhere(alert);
  }

  /**
   * Whether a user has silenced or acknowledged this host-loss alert. Alerts that started after the user's action are
   * not covered.
   */
  #isDeliberatelySuppressed(cause: FiredAlert): boolean {
    const decision = this.#findDecision(cause);
    return decision !== undefined && !decision.isDrain && cause.activeAtMs <= (decision.atMs ?? cause.activeAtMs);
  }

  #findDecision(alert: FiredAlert): Decision | undefined {
    if (!this.#decisions.has(alert)) {
      const silence = this.#rules.getDecision(alert);
      const acknowledged = this.#findAcknowledgement(alert);
      const both = silence && acknowledged && { reason: `${silence.reason}; ${acknowledged.reason}` };
      this.#decisions.set(alert, both ?? silence ?? acknowledged);
    }
    return this.#decisions.get(alert);
  }

  #findAcknowledgement(alert: FiredAlert): Decision | undefined {
    const { acknowledgement } = this.#states.incidents.get(alert.incident) ?? {};
    if (acknowledgement === undefined) return undefined;
    const covered = getOrInsert(this.#covered, alert.incident, () => new Set(acknowledgement.covers));
    return covered.has(alert.joined) ? { reason: formatAcknowledgement(acknowledgement) } : undefined;
  }
}

/** Returns the highest severity in the list, or the lowest possible severity if the list is empty. */
export function getWorstSeverity(severities: readonly Severity[]): Severity {
  return SEVERITIES[Math.max(0, ...severities.map((severity) => SEVERITIES.indexOf(severity)))] as Severity;
}

function isLoss(trigger: string): boolean {
  return HOST_LOSS_TRIGGERS.includes(trigger);
}

/** Returns the rank of a trigger as a cause. The broadest cause has rank 0; triggers that are not causes come last. */
export function getCauseRank(trigger: string): number {
  const rank = HOST_LOSS_TRIGGERS.indexOf(trigger);
  return rank < 0 ? HOST_LOSS_TRIGGERS.length : rank;
}

/** Returns the key of an alert's host. Alerts without a host get a separate key. */
function getHostKey({ cluster = "", host }: FiredAlert["labels"]): string {
  return host === undefined ? `${cluster}\0\0` : `${cluster}\0${host}`;
}
