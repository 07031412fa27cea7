/**
 * Determines what each receiver knows about each incident at one moment, and its next notification if nothing changes. Each
 * alert is considered separately, with its own routes, causes, silences and acknowledgements.
 */
import { getOrInsert } from "../../core/base/maps.js";
import type { AlertStates } from "../state/alert-states.js";
import type { CommandProblem, FiredAlert, Incident, Notified } from "../state/incident.js";
import { Escalated, type EscalationContext } from "./escalation.js";
import {
  acknowledgementReport,
  type NextReport,
  nextCommandReport,
  nextReports,
  type Timing,
  URGENT_EVERY_MS,
} from "./next-report.js";
import type { Reported } from "./report.js";
import type { Routes } from "./routes.js";
import { LOST_HOST, rankOf, type SuppressionNow, worst } from "./suppression.js";

/** What to report to one receiver about one incident; the first report that is due applies. */
export interface Plan extends Reported {
  readonly receiver: string;
  readonly escalated: Escalated;
  readonly reports: readonly NextReport[];
}

export interface OutlookOptions {
  readonly timing: Timing;
  /** Names of all receivers. */
  readonly receivers: ReadonlySet<string>;
  readonly chats: ReadonlySet<string>;
  readonly routesOf: (alert: FiredAlert, severity: FiredAlert["severity"]) => Routes;
  readonly peopleOf: EscalationContext["peopleOf"];
}

interface View {
  readonly shown: FiredAlert[];
  readonly reasons: Map<string, number>;
  /** According to its current routes. Others only learn about the end. */
  isConcerned: boolean;
}

export class Outlook {
  readonly #options: OutlookOptions;
  readonly #states: AlertStates;
  readonly #suppression: SuppressionNow;
  readonly #nowMs: number;
  readonly #plans = new Map<Incident, readonly Plan[]>();
  readonly #routes = new Map<FiredAlert, Routes>();
  readonly #escalation: EscalationContext;
  /** By receiver: when it will be notified of causes that it does not know yet, by FiredAlert.joined. */
  readonly #coming = new Map<string, Map<number, number>>();

  constructor(options: OutlookOptions, states: AlertStates, suppression: SuppressionNow, nowMs: number) {
    this.#options = options;
    this.#states = states;
    this.#suppression = suppression;
    this.#nowMs = nowMs;
    const keyOf = (incident: string, receiver: string, createdMs: number) => `${incident} ${receiver} ${createdMs}`;
    const underWay = new Set(
      [...states.notifications.values()].flatMap(({ receiver, createdMs, reports, acceptedMs }) =>
        acceptedMs === undefined ? reports.map(({ incident }) => keyOf(incident, receiver, createdMs)) : [],
      ),
    );
    this.#escalation = {
      routesOf: (alert) => this.routesOf(alert),
      severityOf: (alert) => suppression.severityOf(alert),
      peopleOf: options.peopleOf,
      isHeld: (alert, receiver) => this.reasonFor(alert, receiver) !== "",
      isUnderWay: ({ id }, receiver, sentMs) => underWay.has(keyOf(id, receiver, sentMs)),
      nowMs,
    };
    // Notifications of causes decide which consequences are reported.
    const causesFirst = [...states.incidents.values()].sort((a, b) => rankOf(a.trigger) - rankOf(b.trigger));
    for (const incident of causesFirst) this.#plans.set(incident, this.#planOf(incident));
  }

  /** One plan for each receiver that knows about the incident or will be notified. */
  plansOf(incident: Incident): readonly Plan[] {
    return this.#plans.get(incident) ?? [];
  }

  routesOf(alert: FiredAlert): Routes {
    return getOrInsert(this.#routes, alert, () => this.#options.routesOf(alert, this.#suppression.severityOf(alert)));
  }

  /** @returns why the receiver is currently not notified of the alert; "" if it is */
  reasonFor(alert: FiredAlert, receiver: string): string {
    return this.#suppression.reasonFor(alert, (cause) => this.#isNotified(cause, receiver));
  }

  /** The same without a specific receiver. */
  reasonOf(alert: FiredAlert): string {
    return this.#suppression.reasonFor(alert, () => true);
  }

  /** @returns the silence, maintenance or planned absence that applies to it; "" if there is none */
  silenceOn(alert: FiredAlert): string {
    return this.#suppression.silenceOn(alert);
  }

  #planOf(incident: Incident): Plan[] {
    const { receivers, chats, timing } = this.#options;
    const { notified, firing, informed } = incident;
    const escalated = new Escalated(incident, this.#escalation);
    const views = new Map<string, View>();
    const viewOf = (receiver: string) =>
      getOrInsert(views, receiver, () => ({ shown: [], reasons: new Map(), isConcerned: false }));
    for (const receiver of [...notified.keys(), ...escalated.next.keys()])
      if (receivers.has(receiver)) viewOf(receiver);
    for (const alert of firing.values()) {
      for (const [receiver, isConcerned] of this.#audienceOf(alert, incident, escalated)) {
        const view = viewOf(receiver);
        const reason = this.reasonFor(alert, receiver);
        if (reason === "") view.shown.push(alert);
        else view.reasons.set(reason, (view.reasons.get(reason) ?? 0) + 1);
        view.isConcerned ||= isConcerned;
      }
    }
    const problems = this.#problemsByReceiver(incident);
    for (const receiver of problems.keys()) viewOf(receiver);
    return [...views].map(([receiver, { isConcerned, ...view }]) => {
      const own = problems.get(receiver) ?? [];
      const severity = worst([incident.severity, ...view.shown.map((alert) => this.#suppression.severityOf(alert))]);
      const audible = { ...view, notified: notified.get(receiver), isCritical: severity === "critical" };
      const usual = nextReports(incident, audible, timing).filter(({ kind }) => isConcerned || kind === "ended");
      const reports = escalated.reportsTo(receiver, audible, usual);
      const command = nextCommandReport(own, informed.get(receiver), timing);
      const isRecipient = chats.has(receiver) || isAwaitingSomebody(incident, audible.notified);
      const acknowledgement = isRecipient ? acknowledgementReport(incident, audible.notified) : undefined;
      if (rankOf(incident.trigger) < LOST_HOST.length) this.#noteComing(receiver, audible, reports);
      return {
        ...audible,
        receiver,
        severity,
        problems: own,
        escalated,
        reports: [...reports, command, acknowledgement].filter((report) => report !== undefined),
      };
    });
  }

  /**
   * @returns whether each receiver is concerned: it is if it is notified of the alert at once, or the alert was escalated to
   * it. Others already know about the alert, and only learn about its end.
   */
  #audienceOf(alert: FiredAlert, { notified }: Incident, { reached }: Escalated): Map<string, boolean> {
    const { receivers } = this.#options;
    const { sending, escalations } = this.routesOf(alert);
    const audience = new Map<string, boolean>();
    for (const [receiver, { known }] of notified) if (known.has(alert.joined)) audience.set(receiver, false);
    for (const [receiver, how] of sending) if (how === "at-once") audience.set(receiver, true);
    for (const receiver of escalations.flatMap((one) => reached.get(one) ?? [])) audience.set(receiver, true);
    for (const receiver of audience.keys()) if (!receivers.has(receiver)) audience.delete(receiver);
    return audience;
  }

  /** Failed commands are reported at once, even if alerts only appear in the weekly report. */
  #problemsByReceiver({ problems, informed, severity, trigger }: Incident): Map<string, CommandProblem[]> {
    const found = new Map<string, CommandProblem[]>();
    for (const problem of problems) {
      const about = { trigger, labels: problem.labels, severity } as FiredAlert;
      const routed = [...this.#options.routesOf(about, severity).sending.keys()];
      for (const receiver of routed.length > 0 ? routed : this.#options.receivers) {
        if (problem.sequence <= (informed.get(receiver)?.sequence ?? 0)) continue;
        getOrInsert(found, receiver, () => []).push(problem);
      }
    }
    return found;
  }

  #noteComing(
    receiver: string,
    { shown, notified }: Pick<Plan, "shown" | "notified">,
    [next]: readonly NextReport[],
  ): void {
    if (next === undefined) return;
    const coming = getOrInsert(this.#coming, receiver, () => new Map<number, number>());
    for (const { joined } of shown) if (notified?.known.has(joined) !== true) coming.set(joined, next.atMs);
  }

  /** Whether the receiver knows about the cause, or will within minutes. */
  #isNotified(cause: FiredAlert, receiver: string): boolean {
    const known = this.#states.incidents.get(cause.incident)?.notified.get(receiver)?.known;
    const comingMs = this.#coming.get(receiver)?.get(cause.joined) ?? Number.POSITIVE_INFINITY;
    return known?.has(cause.joined) === true || comingMs <= this.#nowMs + URGENT_EVERY_MS;
  }
}

/** Whether the receiver was last told that nobody has acknowledged it, as happens when it is escalated. */
function isAwaitingSomebody({ acknowledgement }: Incident, notified: Notified | undefined): boolean {
  const { toldOf = [], acknowledged, lastMs = 0 } = notified ?? {};
  return acknowledged !== undefined || (toldOf.length > 0 && (acknowledgement?.atMs ?? 0) > lastMs);
}
