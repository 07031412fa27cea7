/** The interface of all receivers; list.ts contains the types. */
import type { z } from "zod";
import type { Clock } from "../../core/base/clock.js";
import { messageOf } from "../../core/base/errors.js";
import type { Logger } from "../../core/base/log.js";
import { printable } from "../../core/base/printable.js";
import type { Alert } from "../../core/model/alerts/alert.js";
import type { IncidentReport, Notification } from "../state/incident.js";
import type { RecentValues } from "./chart/recent-values.js";
import type { Site } from "./facts.js";

export interface Delivery {
  /** Who has received it; may be empty. */
  readonly delivered: readonly string[];
  /** Who will never accept it; do not try again. */
  readonly rejected: readonly Undelivered[];
  /** Who may accept it later; try again. */
  readonly deferred: readonly Undelivered[];
  /** Nobody accepts this notification, but others may be accepted. */
  readonly isNotificationRejected?: boolean;
}

/** The receiver does not need this notification: it is done, and nobody was notified. */
export const NOTHING_SENT: Delivery = { delivered: [], rejected: [], deferred: [] };

/** Sends once for all recipients. After any error, it is tried again. */
export async function deliverTogether(recipients: readonly string[], send: () => Promise<void>): Promise<Delivery> {
  try {
    await send();
    return { delivered: recipients, rejected: [], deferred: [] };
  } catch (error) {
    const reason = printable(messageOf(error), REASON_LENGTH_MAX);
    return { delivered: [], rejected: [], deferred: recipients.map((recipient) => ({ recipient, reason })) };
  }
}

const REASON_LENGTH_MAX = 300;

export interface Undelivered {
  readonly recipient: string;
  /** One line for people to read. */
  readonly reason: string;
  /** Pause requested by the other side. */
  readonly retryAfterMs?: number;
}

export interface Receiver {
  /** Everyone who gets notifications. */
  readonly recipients: readonly string[];
  /** Gets one incident at a time, even if a notification is about several. */
  readonly isPerIncident?: boolean;
  /** Is also notified when somebody acknowledges an incident. */
  readonly isChat?: boolean;
  /**
   * Sends to the given recipients. A notification may be sent again after a crash, so the message must contain notification.id
   * where the other side can recognize duplicates. Never rejects; the result contains each recipient once, or is NOTHING_SENT.
   * Gives up when the signal aborts.
   */
  deliver(notification: Notification, recipients: readonly string[], signal: AbortSignal): Promise<Delivery>;
  /**
   * Called every minute if alerts end on the other side unless they are repeated. Never rejects.
   * @param firing returns the incidents that it was notified of and that still fire
   */
  repeat?(firing: () => readonly IncidentReport[], signal: AbortSignal): Promise<void>;
}

/** Creates a receiver from the configuration of its type. */
export type MakeReceiver<Schema extends z.ZodType> = (config: z.output<Schema>, context: ReceiverContext) => Receiver;

export interface IncidentMessages {
  get(incident: string): string | undefined;
  set(incident: string, message: string): void;
}

export interface ReceiverContext {
  readonly logger: Logger;
  readonly clock: Clock;
  readonly site: Site;
  /** The runbook of a trigger. */
  readonly runbookOf?: ((trigger: string) => string | undefined) | undefined;
  /** All alerts with their current values. */
  readonly alerts?: (() => readonly Alert[]) | undefined;
  /** The incidents' messages in a chat; without this, each notification is a new message. */
  readonly messages?: IncidentMessages | undefined;
  /** Data for charts; without it, there are none. */
  readonly recent?: RecentValues | undefined;
  /** Called with each step of a delivery when a receiver is tested: "connected to 10.0.0.1 port 25". */
  readonly onStep?: (step: string) => void;
}

/**
 * @param amend adds information to each notification that is only known when it is sent
 * @param amendRepeated does the same for repeated incidents
 * @returns the amended receiver
 */
export function amended(
  receiver: Receiver,
  amend: (notification: Notification) => Notification | Promise<Notification>,
  amendRepeated: (reports: readonly IncidentReport[]) => readonly IncidentReport[] = (reports) => reports,
): Receiver {
  const repeat = receiver.repeat?.bind(receiver);
  return {
    recipients: receiver.recipients,
    isChat: receiver.isChat === true,
    deliver: async (notification, recipients, signal) =>
      receiver.deliver(await amend(notification), recipients, signal),
    ...(repeat && { repeat: (firing, signal) => repeat(() => amendRepeated(firing()), signal) }),
  };
}

/** As many as can be queued. If there are more, incidents may be sent twice. */
const ARRIVED_MAX = 1_000;

/**
 * For services that track incidents themselves. They have a single recipient.
 * @returns the receiver, which gets a notification's incidents one by one
 */
export function oneByOne(receiver: Receiver, { logger }: Pick<ReceiverContext, "logger">): Receiver {
  /** Incidents that were delivered although their notification is not finished. */
  const arrived = new Set<string>();
  return {
    ...receiver,
    async deliver(notification, recipients, signal) {
      if (notification.reports.length < 2) return receiver.deliver(notification, recipients, signal);
      const parts = notification.reports.map(
        (report): Notification => ({
          ...notification,
          id: `${notification.id}-${report.incident}`,
          reports: [report],
        }),
      );
      let whole: Delivery = NOTHING_SENT;
      if (arrived.size > ARRIVED_MAX) arrived.clear();
      for (const part of parts) {
        if (arrived.has(part.id)) {
          whole = { ...NOTHING_SENT, delivered: recipients };
          continue;
        }
        const delivery = await receiver.deliver(part, recipients, signal);
        if (delivery.deferred.length > 0) return delivery;
        for (const { recipient, reason } of delivery.rejected) {
          logger.warn({ recipient, reason, notification: part.id }, "an incident was rejected");
        }
        if (delivery.delivered.length > 0) arrived.add(part.id);
        // One delivered incident is enough for the notification to count as delivered.
        if (whole.delivered.length === 0 && delivery !== NOTHING_SENT) whole = delivery;
      }
      for (const { id } of parts) arrived.delete(id);
      return whole;
    },
  };
}
