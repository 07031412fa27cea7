import { getOrInsert } from "../../core/base/maps.js";
import { isAboutCollector } from "../../core/model/alerts/collector-alert.js";
import type { AlertStates } from "../state/alert-states.js";
import type { CommandProblem, FiredAlert, Incident, ReceiverState } from "../state/incident.js";
import { Deliveries } from "./deliveries.js";
import { type EscalationContext, EscalationState } from "./escalation.js";
import {
  type NextReport,
  planAcknowledgementReport,
  planCommandReport,
  planReports,
  type Timing,
  URGENT_INTERVAL_MS,
} from "./next-report.js";
import type { IncidentView } from "./report.js";
import type { Routes } from "./routes.js";
import {
  getCauseRank,
  getWorstSeverity,
  HOST_LOSS_TRIGGERS,
  type SilenceableAlert,
  type SuppressionSnapshot,
} from "./suppression.js";

/** The planned reports to one receiver about one incident. The first report to become due is sent. */
export interface Plan extends IncidentView {
  readonly receiver: string;
  readonly escalated: EscalationState;
  readonly reports: readonly NextReport[];
}

export interface OutlookOptions {
  readonly timing: Timing;
  /** Names of all receivers. */
  readonly receivers: ReadonlySet<string>;
  readonly chats: ReadonlySet<string>;
  readonly unpaced: ReadonlySet<string>;
  readonly getRoutes: (alert: FiredAlert, severity: FiredAlert["severity"]) => Routes;
  readonly resolveReceiver: EscalationContext["resolveReceiver"];
}

interface PartialView {
  readonly shown: FiredAlert[];
  readonly reasons: Map<string, number>;
  /**
   * Whether the current routes include the receiver. A receiver that is no longer included is notified only when the
   * incident ends.
   */
  isConcerned: boolean;
}

/**
 * Determines what each receiver knows about each incident at a given moment, and which notification it will get next if
 * nothing changes. Each alert is considered separately, with its own routes, causes, silences and acknowledgements.
 */
export class Outlook {
  readonly deliveries: Deliveries;
  readonly #options: OutlookOptions;
  readonly #states: AlertStates;
  readonly #suppression: SuppressionSnapshot;
  readonly #nowMs: number;
  readonly #plans = new Map<Incident, readonly Plan[]>();
  readonly #routes = new Map<FiredAlert, Routes>();
  readonly #escalation: EscalationContext;
  /**
   * Scheduled notification times of root-cause alerts that have not been reported yet, keyed by receiver and then by
   * FiredAlert.joined.
   */
  readonly #upcoming = new Map<string, Map<number, number>>();

  constructor(options: OutlookOptions, states: AlertStates, suppression: SuppressionSnapshot, nowMs: number) {
    this.#options = options;
    this.#states = states;
    this.#suppression = suppression;
    this.#nowMs = nowMs;
    this.deliveries = new Deliveries(states);
    this.#escalation = {
      getRoutes: (alert) => this.getRoutes(alert),
      getSeverity: (alert) => suppression.getSeverity(alert),
      resolveReceiver: options.resolveReceiver,
      isHeld: (alert, receiver) => this.#getReasonForPeople(alert, receiver) !== "",
      clearedForMs: options.timing.clearedForMs,
      nowMs,
    };
    // Process causes first, because their notifications determine which dependent alerts are reported.
    const causesFirst = [...states.incidents.values()].sort(
      (a, b) => getCauseRank(a.trigger) - getCauseRank(b.trigger),
    );
    for (const incident of causesFirst) this.#plans.set(incident, this.#createPlans(incident));
  }

  /** Returns one plan for each receiver that knows about the incident or will be notified. */
  getPlans(incident: Incident): readonly Plan[] {
    return this.#plans.get(incident) ?? [];
  }

  getRoutes(alert: FiredAlert): Routes {
    return getOrInsert(this.#routes, alert, () => this.#options.getRoutes(alert, this.#suppression.getSeverity(alert)));
  }

  /** Returns why the alert is currently suppressed for the receiver, or "" if it is not. */
  getReasonFor(alert: FiredAlert, receiver: string): string {
    // Acknowledgements and root causes only spare people, whereas a silence states that the alert is expected.
    if (this.#options.unpaced.has(receiver)) return this.getSilenceReason(alert);
    // Acknowledging an alert about the collector stops its reminders, but cannot prevent the first notification.
    if (isAboutCollector(alert.labels) && !this.#isKnown(alert, receiver)) return "";
    return this.#getReasonForPeople(alert, receiver);
  }

  #getReasonForPeople(alert: FiredAlert, receiver: string): string {
    return this.#suppression.getReasonFor(alert, (cause) => this.#isNotified(cause, receiver));
  }

  /** Returns why the alert is currently suppressed regardless of the receiver, or "" if it is not. */
  getSuppressionReason(alert: FiredAlert): string {
    return this.#suppression.getReasonFor(alert, () => true);
  }

  /** Describes the silence, maintenance or planned absence that applies to the alert; "" if there is none. */
  getSilenceReason(alert: SilenceableAlert): string {
    return this.#suppression.getSilenceReason(alert);
  }

  #createPlans(incident: Incident): Plan[] {
    const { receivers, chats, unpaced, timing } = this.#options;
    const { notified, firing, informed } = incident;
    const escalated = new EscalationState(incident, this.#escalation);
    const views = new Map<string, PartialView>();
    const getView = (receiver: string) =>
      getOrInsert(views, receiver, () => ({ shown: [], reasons: new Map(), isConcerned: false }));
    for (const receiver of [...notified.keys(), ...escalated.next.keys()])
      if (receivers.has(receiver)) getView(receiver);
    for (const alert of firing.values()) {
      for (const [receiver, isConcerned] of this.#getAudience(alert, incident, escalated)) {
        const view = getView(receiver);
        const reason = this.getReasonFor(alert, receiver);
        if (reason === "") view.shown.push(alert);
        else view.reasons.set(reason, (view.reasons.get(reason) ?? 0) + 1);
        view.isConcerned ||= isConcerned;
      }
    }
    const problems = this.#groupProblemsByReceiver(incident);
    for (const receiver of problems.keys()) getView(receiver);
    return [...views].map(([receiver, { isConcerned, ...view }]) => {
      const receiverProblems = problems.get(receiver) ?? [];
      const severity = getWorstSeverity([
        incident.severity,
        ...view.shown.map((alert) => this.#suppression.getSeverity(alert)),
      ]);
      const isFailing = this.#states.receiverFailures.has(receiver);
      const receiverView = {
        ...view,
        notified: notified.get(receiver),
        isCritical: severity === "critical",
        isFailing,
      };
      const plan = { ...receiverView, receiver, severity, problems: receiverProblems, escalated };
      if (unpaced.has(receiver)) return { ...plan, reports: planUnpacedReports(plan) };
      const baseReports = planReports(incident, receiverView, timing).filter(
        ({ kind }) => isConcerned || kind === "ended",
      );
      const isRelieved = !isConcerned && receiverView.notified?.state === "firing";
      const reports = isRelieved
        ? [...baseReports, ...escalated.planStep(receiver)]
        : escalated.addEscalation(receiver, receiverView, baseReports);
      const command = planCommandReport(receiverProblems, informed.get(receiver), timing);
      const isRecipient = chats.has(receiver) || isAwaitingAcknowledgement(incident, receiverView.notified);
      const acknowledgement = isRecipient ? planAcknowledgementReport(incident, receiverView.notified) : undefined;
      if (getCauseRank(incident.trigger) < HOST_LOSS_TRIGGERS.length)
        this.#recordUpcoming(receiver, receiverView, reports);
      return { ...plan, reports: [...reports, command, acknowledgement].filter((report) => report !== undefined) };
    });
  }

  /**
   * Returns the receivers to notify about the alert. The value is true if the alert is routed to the receiver, directly
   * or by escalation. It is false if the receiver was notified earlier and now only needs to know when the alert ends.
   */
  #getAudience(alert: FiredAlert, { notified }: Incident, { reached }: EscalationState): Map<string, boolean> {
    const { receivers } = this.#options;
    const { sending, escalations } = this.getRoutes(alert);
    const audience = new Map<string, boolean>();
    for (const [receiver, { known }] of notified) if (known.has(alert.joined)) audience.set(receiver, false);
    for (const [receiver, mode] of sending) if (mode === "at-once") audience.set(receiver, true);
    for (const receiver of escalations.flatMap((escalation) => reached.get(escalation) ?? []))
      audience.set(receiver, true);
    for (const receiver of audience.keys()) if (!receivers.has(receiver)) audience.delete(receiver);
    return audience;
  }

  /**
   * Groups unreported command problems by receiver. Command problems are reported immediately, even for alerts that
   * otherwise appear only in the weekly report.
   */
  #groupProblemsByReceiver({ problems, informed, severity, trigger }: Incident): Map<string, CommandProblem[]> {
    const byReceiver = new Map<string, CommandProblem[]>();
    for (const problem of problems) {
      const alert = { trigger, labels: problem.labels, severity } as FiredAlert;
      const routed = [...this.#options.getRoutes(alert, severity).sending.keys()];
      for (const receiver of routed.length > 0 ? routed : this.#options.receivers) {
        if (problem.sequence <= (informed.get(receiver)?.sequence ?? 0)) continue;
        getOrInsert(byReceiver, receiver, () => []).push(problem);
      }
    }
    return byReceiver;
  }

  #recordUpcoming(
    receiver: string,
    { shown, notified }: Pick<Plan, "shown" | "notified">,
    [next]: readonly NextReport[],
  ): void {
    if (next === undefined) return;
    const upcoming = getOrInsert(this.#upcoming, receiver, () => new Map<number, number>());
    for (const { joined } of shown) if (notified?.known.has(joined) !== true) upcoming.set(joined, next.atMs);
  }

  /** Whether the receiver has been notified of the root-cause alert, or will be within a few minutes. */
  #isNotified(cause: FiredAlert, receiver: string): boolean {
    const dueMs = this.#upcoming.get(receiver)?.get(cause.joined) ?? Number.POSITIVE_INFINITY;
    return this.#isKnown(cause, receiver) || dueMs <= this.#nowMs + URGENT_INTERVAL_MS;
  }

  #isKnown({ incident, joined }: FiredAlert, receiver: string): boolean {
    return this.#states.incidents.get(incident)?.notified.get(receiver)?.known.has(joined) === true;
  }
}

/** Plans what an unpaced receiver gets besides starts and ends, which unpaced.ts sends as they happen. */
function planUnpacedReports({ receiver, problems: [problem], escalated }: Omit<Plan, "reports">): NextReport[] {
  if (problem !== undefined) return [{ kind: "command", atMs: problem.atMs }];
  const atMs = escalated.next.get(receiver);
  return atMs === undefined ? [] : [{ kind: "escalated", atMs }];
}

/**
 * Whether the receiver's last notification said that nobody has acknowledged the incident, as happens on escalation.
 */
function isAwaitingAcknowledgement({ acknowledgement }: Incident, notified: ReceiverState | undefined): boolean {
  const { toldOf = [], acknowledged, lastMs = 0 } = notified ?? {};
  return acknowledged !== undefined || (toldOf.length > 0 && (acknowledgement?.atMs ?? 0) > lastMs);
}
