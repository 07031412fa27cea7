/** Decides whether notifications of an alert are suppressed, and why. Evaluation is not affected. */
import { getOrInsert } from "../../core/base/maps.js";
import { SEVERITIES, type Severity } from "../../core/model/alerts/alert.js";
import { acknowledgementText, CONFIGURED_ID } from "../../core/model/alerts/incident.js";
import type { AlertStates } from "../state/alert-states.js";
import type { FiredAlert } from "../state/incident.js";
import { type AlertFilter, type AlertTest, alertTest, type Filtered, type Silence } from "../state/silence.js";
import type { Calendar } from "./calendar.js";

/** While one trigger fires, others with the same labels are not reported. */
export interface Inhibition {
  /** Patterns for triggers. */
  readonly by: readonly string[];
  readonly suppresses: readonly string[];
  readonly equal: readonly string[];
}

/**
 * Triggers that say that a host is lost, or only its data, the widest cause first. Each suppresses the ones after it and everything else that is
 * known only through the host.
 */
export const LOST_HOST = [
  "place-silent",
  "cluster-down",
  "infra-down",
  "many-hosts-down",
  "host-down",
  "not-measuring",
];

/** Recurring maintenance from the configuration. */
export interface Maintenance {
  readonly calendar: Calendar;
  readonly filter: AlertFilter;
  readonly why: string;
}

/** Returns why a host is absent on purpose; undefined if it is not. */
export type PlannedAbsence = (cluster: string, host: string) => string | undefined;

export interface SuppressionOptions {
  readonly inhibitions: readonly Inhibition[];
  readonly maintenance: readonly Maintenance[];
  readonly isPlanned: PlannedAbsence;
  /** Names of triggers whose alerts are reported despite planned absence. */
  readonly despiteAbsence: ReadonlySet<string>;
  /** Whether another device, such as a BMC, has sent the alert's metrics since its host went silent. */
  readonly isMeasuredElsewhere: (alert: FiredAlert) => boolean;
}

interface Rule {
  readonly isCause: AlertTest;
  readonly isConsequence: AlertTest;
  readonly equal: readonly string[];
}

export class Suppression {
  readonly #options: SuppressionOptions;
  readonly #rules: readonly Rule[];
  readonly #maintenance: readonly (Maintenance & { readonly test: AlertTest })[];
  /** Filters never change, so their tests are made once. */
  readonly #tests = new WeakMap<Silence, AlertTest>();

  constructor(options: SuppressionOptions) {
    this.#options = options;
    this.#rules = options.inhibitions.map(({ by, suppresses, equal }) => ({
      isCause: alertTest({ triggers: by }),
      isConsequence: alertTest({ triggers: suppresses }),
      equal,
    }));
    this.#maintenance = options.maintenance.map((window) => ({ ...window, test: alertTest(window.filter) }));
  }

  /** @param silences all of them, including those not in force */
  at(states: AlertStates, nowMs: number, silences: Iterable<Silence> = states.silences.values()): SuppressionNow {
    const { isPlanned, despiteAbsence, isMeasuredElsewhere } = this.#options;
    const inForce = [...silences].filter(({ fromMs, untilMs }) => fromMs <= nowMs && nowMs < untilMs);
    const windows = this.#maintenance.filter(({ calendar }) => calendar.activeUntilMs(nowMs) !== undefined);
    return new SuppressionNow(states, {
      isMeasuredElsewhere,
      decisionOn: (alert) => {
        const silence = inForce.find((candidate) => this.matches(candidate, alert));
        if (silence !== undefined) {
          const { kind, by, why, fromMs } = silence;
          return { reason: kind === "silence" ? `silenced by ${by}: ${why}` : `maintenance: ${why}`, atMs: fromMs };
        }
        const window = windows.find(({ test }) => test(alert));
        if (window !== undefined) return { reason: `maintenance: ${window.why}` };
        const { cluster = "", host } = alert.labels;
        if (host === undefined || despiteAbsence.has(alert.trigger)) return undefined;
        const planned = isPlanned(cluster, host);
        return planned === undefined ? undefined : { reason: `planned absence: ${planned}` };
      },
      inhibitedBy: this.#inhibitedBy(states),
    });
  }

  /** Maintenance from the configuration, current or next, in the form of silences. */
  configured(nowMs: number): Silence[] {
    return this.#maintenance.flatMap(({ calendar, filter, why }, i) => {
      const stretch = calendar.nearest(nowMs);
      const common = { id: `${CONFIGURED_ID}${i + 1}`, kind: "maintenance", by: "configuration" } as const;
      return stretch === undefined ? [] : [{ ...common, ...stretch, filter, why }];
    });
  }

  /** @returns a function that tells why nobody is notified of a host that is down, if people decided so */
  silencedHostsAt(states: AlertStates, nowMs: number, kinds: readonly Silence["kind"][]): PlannedAbsence {
    const silences = [...states.silences.values()].filter(
      ({ kind, fromMs, untilMs }) => kinds.includes(kind) && fromMs <= nowMs && nowMs < untilMs,
    );
    const windows = this.#maintenance.filter(({ calendar }) => calendar.activeUntilMs(nowMs) !== undefined);
    if (silences.length + windows.length === 0) return () => undefined;
    return (cluster, host) => {
      const down = { trigger: "host-down", labels: { cluster, host } };
      return (silences.find((one) => this.matches(one, down)) ?? windows.find(({ test }) => test(down)))?.why;
    };
  }

  /** Alerts about the collector itself cannot be silenced. */
  matches(silence: Silence, alert: Filtered): boolean {
    const test = getOrInsert(this.#tests, silence, () => alertTest(silence.filter));
    return alert.labels["collector"] === undefined && test(alert);
  }

  /** @returns a function that finds the cause of an alert according to the configuration */
  #inhibitedBy(states: AlertStates): Rules["inhibitedBy"] {
    const causes = new Map<Rule, ReadonlyMap<string, string>>();
    return (alert) => {
      for (const rule of this.#rules) {
        if (!rule.isConsequence(alert) || rule.isCause(alert)) continue;
        const cause = getOrInsert(causes, rule, () => causesOf(rule, states)).get(keyOf(rule, alert));
        if (cause !== undefined) return cause;
      }
      return undefined;
    };
  }
}

/** Firing causes, by the labels that they share with their consequences. */
function causesOf(rule: Rule, states: AlertStates): Map<string, string> {
  const causes = new Map<string, string>();
  for (const { firing } of states.incidents.values()) {
    for (const alert of firing.values()) {
      if (!rule.isCause(alert)) break;
      causes.set(keyOf(rule, alert), alert.trigger);
    }
  }
  return causes;
}

function keyOf({ equal }: Rule, { labels }: Filtered): string {
  return JSON.stringify(equal.map((name) => labels[name] ?? null));
}

/** A decision by a person or the calendar to suppress an alert. */
interface Decision {
  readonly reason: string;
  /** Start, epoch ms; undefined if the decision covers anything that happens to the host. */
  readonly atMs?: number;
}

interface Rules extends Pick<SuppressionOptions, "isMeasuredElsewhere"> {
  readonly decisionOn: (alert: Filtered) => Decision | undefined;
  readonly inhibitedBy: (alert: Filtered) => string | undefined;
}

/** Whether the receiver knows about a cause, or will within minutes. */
export type IsNotified = (cause: FiredAlert) => boolean;

/** Explains for one moment why alerts are not reported. */
export class SuppressionNow {
  readonly #states: AlertStates;
  readonly #rules: Rules;
  /** Firing alerts of lost hosts, widest cause first. */
  readonly #lost = new Map<string, FiredAlert[]>();
  readonly #covered = new Map<string, ReadonlySet<number>>();
  readonly #decisions = new Map<FiredAlert, Decision | undefined>();

  constructor(states: AlertStates, rules: Rules) {
    this.#states = states;
    this.#rules = rules;
    const firing = [...states.incidents.values()].flatMap((incident) => [...incident.firing.values()]);
    for (const { trigger, labels } of firing) if (isLoss(trigger)) this.#lost.set(hostKey(labels), []);
    if (this.#lost.size > 0) for (const alert of firing) this.#lost.get(hostKey(alert.labels))?.push(alert);
    for (const alerts of this.#lost.values()) alerts.sort((a, b) => rankOf(a.trigger) - rankOf(b.trigger));
  }

  /** @returns why notifications are suppressed on purpose; "" if they are not */
  decisionOn(alert: FiredAlert): string {
    return this.#decisionOn(alert)?.reason ?? "";
  }

  /** @returns the silence, maintenance or planned absence that applies to it, even if it is acknowledged; "" if there is none */
  silenceOn(alert: FiredAlert): string {
    return this.#rules.decisionOn(alert)?.reason ?? "";
  }

  /** @returns why the receiver is currently not notified of the alert; "" if it is */
  reasonFor(alert: FiredAlert, isNotified: IsNotified): string {
    const decision = this.decisionOn(alert);
    if (decision !== "") return decision;
    const cause = this.#causesOf(alert).find((one) => isNotified(one) || this.#isDecided(one));
    const name = cause?.trigger ?? this.#rules.inhibitedBy(alert);
    return name === undefined ? "" : `caused by ${name}`;
  }

  /** A cause has at least the severity of the alerts that it hides. */
  severityOf(alert: FiredAlert): Severity {
    if (alert.severity === "critical" || !isLoss(alert.trigger)) return alert.severity;
    const hidden = (this.#lost.get(hostKey(alert.labels)) ?? []).filter((other) => this.#hides(alert, other));
    return worst([alert.severity, ...hidden.map(({ severity }) => severity)]);
  }

  #causesOf(alert: FiredAlert): FiredAlert[] {
    return (this.#lost.get(hostKey(alert.labels)) ?? []).filter((cause) => this.#hides(cause, alert));
  }

  #hides(cause: FiredAlert, alert: FiredAlert): boolean {
    if (!isLoss(cause.trigger) || rankOf(cause.trigger) >= rankOf(alert.trigger)) return false;
    return isLoss(alert.trigger) || !this.#rules.isMeasuredElsewhere(alert);
  }

  /** Whether a person has silenced or acknowledged the loss; later losses are not covered. */
  #isDecided(cause: FiredAlert): boolean {
    const decision = this.#decisionOn(cause);
    return decision !== undefined && cause.activeAtMs <= (decision.atMs ?? cause.activeAtMs);
  }

  #decisionOn(alert: FiredAlert): Decision | undefined {
    if (!this.#decisions.has(alert)) {
      const silence = this.#rules.decisionOn(alert);
      const acknowledged = this.#acknowledged(alert);
      const both = silence && acknowledged && { reason: `${silence.reason}; ${acknowledged.reason}` };
      this.#decisions.set(alert, both ?? silence ?? acknowledged);
    }
    return this.#decisions.get(alert);
  }

  #acknowledged(alert: FiredAlert): Decision | undefined {
    const { acknowledgement } = this.#states.incidents.get(alert.incident) ?? {};
    if (acknowledgement === undefined) return undefined;
    const covered = getOrInsert(this.#covered, alert.incident, () => new Set(acknowledgement.covers));
    return covered.has(alert.joined) ? { reason: acknowledgementText(acknowledgement) } : undefined;
  }
}

export function worst(all: readonly Severity[]): Severity {
  return SEVERITIES[Math.max(0, ...all.map((severity) => SEVERITIES.indexOf(severity)))] as Severity;
}

function isLoss(trigger: string): boolean {
  return LOST_HOST.includes(trigger);
}

/** The widest cause has rank 0; triggers that are not causes come last. */
export function rankOf(trigger: string): number {
  const rank = LOST_HOST.indexOf(trigger);
  return rank < 0 ? LOST_HOST.length : rank;
}

/** Alerts without a host get a separate key. */
function hostKey({ cluster = "", host }: FiredAlert["labels"]): string {
  return host === undefined ? `${cluster}\0\0` : `${cluster}\0${host}`;
}
