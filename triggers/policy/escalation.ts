/**
 * Determines which additional receivers are notified of an unacknowledged alert, and when, based on the deliveries so
 * far.
 */
import { getOrInsert } from "../../core/base/maps.js";
import type { Severity } from "../../core/model/alerts/alert.js";
import {
  type EarlierNotice,
  type FiredAlert,
  getDeliveredMs,
  type Incident,
  type IncidentReport,
} from "../state/incident.js";
import type { NextReport, ReceiverView } from "./next-report.js";
import type { Escalation, Routes } from "./routes.js";

/** If no receiver has accepted a critical notification within this time, it is escalated immediately. */
const ACCEPT_TIMEOUT_MS = 2 * 60_000;

const NEVER = Number.POSITIVE_INFINITY;

export interface EscalationContext {
  readonly getRoutes: (alert: FiredAlert) => Routes;
  readonly getSeverity: (alert: FiredAlert) => Severity;
  /** Returns the people on duty if the receiver is a roster, otherwise the receiver itself. */
  readonly resolveReceiver: (receiver: string) => readonly string[];
  /** Whether the alert is suppressed for the receiver, for example because it has been acknowledged. */
  readonly isHeld: (alert: FiredAlert, receiver: string) => boolean;
  /** How long an incident must stay clear before people are notified of its end. */
  readonly clearedForMs: number;
  readonly nowMs: number;
}

/** The alerts that have kept an incident firing since `sinceMs` (epoch ms). */
interface Episode {
  readonly alerts: readonly FiredAlert[];
  readonly sinceMs: number;
}

/** Tracks the escalation progress of one incident. */
export class EscalationState {
  /** The additional receivers that each escalation has reached so far. */
  readonly reached = new Map<Escalation, readonly string[]>();
  /** The receivers that will be notified next if nobody responds, mapped to their due times. */
  readonly next = new Map<string, number>();
  readonly #incident: Incident;
  readonly #context: EscalationContext;
  /** All receivers that should have responded by now. */
  readonly #responsible = new Set<string>();
  /** Receivers added by an escalation. */
  readonly #escalatedTo = new Set<string>();
  /** Receivers of a step who were notified of the incident earlier, but not of the episode that is escalating now. */
  readonly #unaware = new Map<string, Episode>();

  constructor(incident: Incident, context: EscalationContext) {
    this.#incident = incident;
    this.#context = context;
    const alertsByEscalation = new Map<Escalation, FiredAlert[]>();
    for (const alert of incident.firing.values()) {
      for (const escalation of context.getRoutes(alert).escalations) {
        if (this.#isOpen(escalation, alert)) getOrInsert(alertsByEscalation, escalation, () => []).push(alert);
      }
    }
    for (const [escalation, alerts] of alertsByEscalation) this.#followEscalation(escalation, alerts);
  }

  #followEscalation(escalation: Escalation, firing: readonly FiredAlert[]): void {
    const { resolveReceiver, getSeverity, nowMs } = this.#context;
    const isCritical = firing.some((alert) => getSeverity(alert) === "critical");
    const reached: string[] = [];
    this.reached.set(escalation, reached);
    let stepReceivers = escalation.first.flatMap(resolveReceiver);
    const first = new Set(stepReceivers);
    for (const receiver of stepReceivers) this.#responsible.add(receiver);
    const episode = this.#findEpisode(escalation, firing);
    // Earlier responders count too, so that a change of shift, route or configuration does not restart the clock.
    const responders = [...this.#incident.notified].flatMap(([name, { isResponder }]) => (isResponder ? [name] : []));
    const start = this.#getDeliveryTimes([...first, ...responders], episode);
    let firstAcceptedMs = start.acceptedMs;
    for (const [i, { after: afterMs, notify }] of escalation.steps.entries()) {
      const { sentMs, acceptedMs } = this.#getDeliveryTimes(stepReceivers, episode);
      firstAcceptedMs = Math.min(firstAcceptedMs, acceptedMs);
      const timeoutMs = isCritical ? Math.min(afterMs, ACCEPT_TIMEOUT_MS) : afterMs;
      const atMs = Math.min(
        firstAcceptedMs + afterMs,
        acceptedMs === NEVER ? sentMs + timeoutMs : NEVER,
        i === 0 && start.acceptedMs >= start.sentMs + timeoutMs ? start.sentMs + timeoutMs : NEVER,
      );
      const added = notify.flatMap(resolveReceiver).filter((receiver) => !first.has(receiver));
      if (atMs === NEVER) return;
      // A step that adds nobody must not hide that the receivers before it are unreachable.
      if (added.length === 0) continue;
      stepReceivers = added;
      for (const receiver of stepReceivers) {
        if (this.#isNotified(receiver) && this.#getDeliveryTimes([receiver], episode).sentMs === NEVER)
          this.#unaware.set(receiver, episode);
      }
      if (atMs > nowMs) {
        for (const receiver of stepReceivers) this.next.set(receiver, Math.min(this.next.get(receiver) ?? NEVER, atMs));
        return;
      }
      reached.push(...stepReceivers);
      for (const receiver of stepReceivers) {
        this.#responsible.add(receiver);
        this.#escalatedTo.add(receiver);
      }
    }
  }

  /**
   * Finds the alerts that have kept the incident firing without a response. Alerts that have ended are included, so
   * that a problem that moves from host to host is escalated like any other.
   */
  #findEpisode(escalation: Escalation, firing: readonly FiredAlert[]): Episode {
    const { ended, acknowledgement } = this.#incident;
    const { getRoutes, clearedForMs } = this.#context;
    const alerts = [...firing];
    let sinceMs = firing.reduce((earliestMs, { firedAtMs }) => Math.min(earliestMs, firedAtMs), NEVER);
    for (const { alert, endedAtMs } of [...ended.values()].reverse()) {
      if (endedAtMs + clearedForMs < sinceMs || endedAtMs <= (acknowledgement?.atMs ?? 0)) break;
      if (!getRoutes(alert).escalations.includes(escalation) || !this.#isOpen(escalation, alert)) continue;
      alerts.push(alert);
      sinceMs = Math.min(sinceMs, alert.firedAtMs);
    }
    return { alerts, sinceMs };
  }

  /** Whether the escalation's first receivers are expected to respond to the alert. */
  #isOpen({ first }: Escalation, alert: FiredAlert): boolean {
    const { resolveReceiver, isHeld } = this.#context;
    return first.flatMap(resolveReceiver).some((receiver) => !isHeld(alert, receiver));
  }

  /** Returns the earliest send time and the earliest acceptance time across the episode's alerts and the receivers. */
  #getDeliveryTimes(receivers: readonly string[], { alerts, sinceMs }: Episode) {
    const { notified, resumedMs } = this.#incident;
    let [sentMs, acceptedMs] = [NEVER, NEVER];
    for (const receiver of new Set(receivers)) {
      const entry = notified.get(receiver);
      // Someone who has gone off duty is notified of the end of their alerts, even if later alerts are still firing.
      if (entry === undefined || (entry.state !== "firing" && entry.lastMs <= sinceMs)) continue;
      for (const { joined } of alerts) {
        const knownMs = entry.known.get(joined);
        if (knownMs === undefined) continue;
        const notifiedMs = Math.max(knownMs, entry.firstMs);
        const atMs = Math.max(notifiedMs, resumedMs?.[joined] ?? 0);
        sentMs = Math.min(sentMs, atMs);
        if (entry.unconfirmed?.has(joined) !== true) acceptedMs = Math.min(acceptedMs, atMs);
      }
    }
    return { sentMs, acceptedMs };
  }

  /**
   * Adds the escalation to a receiver's planned reports. The first report to become due is sent.
   * @param reports the reports that are planned without the escalation
   */
  addEscalation(
    receiver: string,
    { shown, notified }: ReceiverView,
    reports: readonly NextReport[],
  ): readonly NextReport[] {
    if (notified?.state !== "firing") {
      if (this.next.has(receiver)) return [...reports, ...this.planStep(receiver)];
      return this.#escalatedTo.has(receiver) ? reports.map((report) => ({ ...report, kind: "escalated" })) : reports;
    }
    if (this.#findNewEpisode(receiver) !== undefined && reports.some(({ kind }) => kind === "growing"))
      return [{ kind: "escalated", atMs: this.#context.nowMs }];
    const isOpen = shown.some(({ joined }) => notified.known.has(joined));
    if (!isOpen || this.#listNewlyEscalated(receiver).length === 0) return reports;
    return [{ kind: "escalated", atMs: this.#context.nowMs }, ...reports];
  }

  /** Plans the report that the receiver will get if nobody responds before its step is due. */
  planStep(receiver: string): NextReport[] {
    const atMs = this.next.get(receiver);
    const isNews = !this.#isNotified(receiver) || this.#unaware.has(receiver);
    return atMs !== undefined && isNews ? [{ kind: "escalated", atMs }] : [];
  }

  /** Returns the episode that has just been escalated to a receiver who knows only the incident's earlier alerts. */
  #findNewEpisode(receiver: string): Episode | undefined {
    return this.#escalatedTo.has(receiver) ? this.#unaware.get(receiver) : undefined;
  }

  /** Lists the responders who were notified of the episode. */
  #listNotices(episode: Episode): EarlierNotice[] {
    return [...this.#incident.notified].flatMap(([receiver, { isResponder }]) => {
      const { sentMs, acceptedMs } = this.#getDeliveryTimes([receiver], episode);
      if (sentMs === NEVER || !(isResponder || this.#responsible.has(receiver))) return [];
      return [{ receiver, agoMs: this.#context.nowMs - sentMs, isReached: acceptedMs !== NEVER }];
    });
  }

  /** Whether an escalation currently expects the receiver to respond. */
  isResponder(receiver: string): boolean {
    return this.#responsible.has(receiver);
  }

  /** Returns details about which other receivers were notified, for inclusion in this receiver's next report. */
  describeOthers(kind: NextReport["kind"], receiver: string): Pick<IncidentReport, "before" | "escalatedTo"> {
    if (kind !== "firing" && kind !== "escalated") return {};
    const episode = this.#findNewEpisode(receiver);
    if (episode !== undefined) return { before: this.#listNotices(episode), escalatedTo: [] };
    if (this.#isNotified(receiver)) return { escalatedTo: this.#listNewlyEscalated(receiver) };
    const isEscalated = this.#escalatedTo.has(receiver);
    const earlierNotices = [...this.#incident.notified].flatMap(([name, { firstMs, isResponder, isUnpaced }]) => {
      // A machine always knows first, which is worth mentioning only if a response was expected through it.
      const isRelevant = isEscalated ? isResponder || this.#responsible.has(name) : !isUnpaced;
      if (!this.#isNotified(name) || !isRelevant) return [];
      return [{ receiver: name, agoMs: this.#context.nowMs - firstMs, isReached: this.#isReached(name) }];
    });
    return earlierNotices.length === 0 ? {} : { before: earlierNotices };
  }

  /** Lists the receivers that were notified through escalation and have not yet been mentioned to this receiver. */
  #listNewlyEscalated(receiver: string): string[] {
    const alreadyKnown = this.#incident.notified.get(receiver)?.toldOf ?? [];
    return [...this.#escalatedTo].filter(
      (name) => name !== receiver && this.#isReached(name) && !alreadyKnown.includes(name),
    );
  }

  /** Whether the receiver has accepted a notification since the incident last started firing. */
  #isReached(receiver: string): boolean {
    const entry = this.#incident.notified.get(receiver);
    return entry?.state === "firing" && getDeliveredMs(entry) >= entry.firstMs;
  }

  #isNotified(receiver: string): boolean {
    return this.#incident.notified.get(receiver)?.state === "firing";
  }
}
