/** Decides who else is notified while nobody acknowledges an alert, and when, based on what was delivered to whom. */
import { getOrInsert } from "../../core/base/maps.js";
import type { Severity } from "../../core/model/alerts/alert.js";
import type { FiredAlert, Incident, IncidentReport } from "../state/incident.js";
import type { Audible, NextReport } from "./next-report.js";
import type { Escalation, Routes } from "./routes.js";

/** If no receiver has accepted a critical problem by then, it is escalated at once. */
const ACCEPTED_WITHIN_MS = 2 * 60_000;

const NEVER = Number.POSITIVE_INFINITY;

export interface EscalationContext {
  readonly routesOf: (alert: FiredAlert) => Routes;
  readonly severityOf: (alert: FiredAlert) => Severity;
  /** The people on duty if the receiver is a roster, otherwise the receiver itself. */
  readonly peopleOf: (receiver: string) => readonly string[];
  /** Whether the receiver should not be notified of the alert, for example because somebody has acknowledged it. */
  readonly isHeld: (alert: FiredAlert, receiver: string) => boolean;
  /** Whether the receiver has not yet accepted the notification sent at that time, epoch ms. */
  readonly isUnderWay: (incident: Incident, receiver: string, sentMs: number) => boolean;
  readonly nowMs: number;
}

/** How far the escalations of one incident have progressed. */
export class Escalated {
  /** Receivers notified in addition to the first ones. */
  readonly reached = new Map<Escalation, readonly string[]>();
  /** Who is notified next if nobody reacts, and when. */
  readonly next = new Map<string, number>();
  readonly #incident: Incident;
  readonly #context: EscalationContext;
  /** Everybody who should have reacted. */
  readonly #asked = new Set<string>();
  /** Those added by an escalation. */
  readonly #further = new Set<string>();

  constructor(incident: Incident, context: EscalationContext) {
    this.#incident = incident;
    this.#context = context;
    const { routesOf, peopleOf, isHeld } = context;
    const open = new Map<Escalation, FiredAlert[]>();
    for (const alert of incident.firing.values()) {
      for (const escalation of routesOf(alert).escalations) {
        const isOpen = escalation.first.flatMap(peopleOf).some((receiver) => !isHeld(alert, receiver));
        if (isOpen) getOrInsert(open, escalation, () => []).push(alert);
      }
    }
    for (const [escalation, alerts] of open) this.#follow(escalation, alerts);
  }

  #follow(escalation: Escalation, alerts: readonly FiredAlert[]): void {
    const { peopleOf, severityOf, nowMs } = this.#context;
    const isCritical = alerts.some((alert) => severityOf(alert) === "critical");
    const reached: string[] = [];
    this.reached.set(escalation, reached);
    let asked = escalation.first.flatMap(peopleOf);
    const first = new Set(asked);
    for (const receiver of asked) this.#asked.add(receiver);
    let heardMs = NEVER;
    for (const { after: afterMs, notify } of escalation.steps) {
      const { sentMs, acceptedMs } = this.#deliveryTo(asked, alerts);
      heardMs = Math.min(heardMs, acceptedMs);
      const patienceMs = isCritical ? Math.min(afterMs, ACCEPTED_WITHIN_MS) : afterMs;
      const atMs = Math.min(heardMs + afterMs, acceptedMs === NEVER ? sentMs + patienceMs : NEVER);
      asked = notify.flatMap(peopleOf).filter((receiver) => !first.has(receiver));
      if (atMs === NEVER) return;
      if (atMs > nowMs) {
        for (const receiver of asked) this.next.set(receiver, Math.min(this.next.get(receiver) ?? NEVER, atMs));
        return;
      }
      reached.push(...asked);
      for (const receiver of asked) {
        this.#asked.add(receiver);
        this.#further.add(receiver);
      }
    }
  }

  /** When the first notification of any of the alerts to any of the receivers was sent, and when one was accepted. */
  #deliveryTo(receivers: readonly string[], alerts: readonly FiredAlert[]) {
    const { notified, expiredMs = 0 } = this.#incident;
    let [sentMs, acceptedMs] = [NEVER, NEVER];
    for (const receiver of receivers) {
      const one = notified.get(receiver);
      if (one?.state !== "firing") continue;
      for (const { joined } of alerts) {
        const knownMs = one.known.get(joined);
        if (knownMs === undefined) continue;
        const ownMs = Math.max(knownMs, one.firstMs);
        const atMs = Math.max(ownMs, expiredMs);
        sentMs = Math.min(sentMs, atMs);
        if (this.#isAccepted(receiver, ownMs)) acceptedMs = Math.min(acceptedMs, atMs);
      }
    }
    return { sentMs, acceptedMs };
  }

  /** @param reports those due without the escalation @returns those with it; the first one that is due applies */
  reportsTo(receiver: string, { shown, notified }: Audible, reports: readonly NextReport[]): readonly NextReport[] {
    if (notified?.state !== "firing") {
      const nextMs = this.next.get(receiver);
      if (nextMs !== undefined) return [...reports, { kind: "escalated", atMs: nextMs }];
      return this.#further.has(receiver) ? reports.map((report) => ({ ...report, kind: "escalated" })) : reports;
    }
    const isOpen = shown.some(({ joined }) => notified.known.has(joined));
    if (!isOpen || this.#newsFor(receiver).length === 0) return reports;
    return [{ kind: "escalated", atMs: this.#context.nowMs }, ...reports];
  }

  /** @returns what the receiver's next report says about others */
  othersIn(kind: NextReport["kind"], receiver: string): Pick<IncidentReport, "before" | "escalatedTo"> {
    if (kind !== "firing" && kind !== "escalated") return {};
    if (this.#isNotified(receiver)) return { escalatedTo: this.#newsFor(receiver) };
    const isAsked = (name: string) => !this.#further.has(receiver) || this.#asked.has(name);
    const before = [...this.#incident.notified].flatMap(([name, { firstMs }]) => {
      if (!this.#isNotified(name) || !isAsked(name)) return [];
      return [{ receiver: name, agoMs: this.#context.nowMs - firstMs, isReached: this.#isAccepted(name, firstMs) }];
    });
    return before.length === 0 ? {} : { before };
  }

  /** @returns who was notified because nobody reacted, without those that the receiver already knows about */
  #newsFor(receiver: string): string[] {
    const toldOf = this.#incident.notified.get(receiver)?.toldOf ?? [];
    return [...this.#further].filter((name) => name !== receiver && this.#isNotified(name) && !toldOf.includes(name));
  }

  #isAccepted(receiver: string, sentMs: number): boolean {
    const { notified } = this.#incident;
    const isUnderWay = this.#context.isUnderWay(this.#incident, receiver, sentMs);
    return !isUnderWay && notified.get(receiver)?.isUndelivered !== true;
  }

  #isNotified(receiver: string): boolean {
    return this.#incident.notified.get(receiver)?.state === "firing";
  }
}
