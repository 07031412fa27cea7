/** The common receiver interface. See list.ts for the implementations. */
import { z } from "zod";
import type { Clock } from "../../core/base/clock.js";
import { getErrorMessage } from "../../core/base/errors.js";
import type { Logger } from "../../core/base/log.js";
import type { Alert } from "../../core/model/alerts/alert.js";
import type { IncidentReport, Notification } from "../state/incident.js";
import type { RecentValues } from "./chart/recent-values.js";
import type { Site } from "./facts.js";
import { formatFailureReason } from "./failure-reason.js";

export interface Delivery {
  /** Recipients who received the notification; may be empty. */
  readonly delivered: readonly string[];
  /** Recipients for whom delivery failed permanently and is not retried. */
  readonly rejected: readonly Undelivered[];
  /** Recipients for whom delivery failed temporarily and will be retried. */
  readonly deferred: readonly Undelivered[];
  /** True if the failure is specific to this notification, so other notifications may still be accepted. */
  readonly isNotificationRejected?: boolean;
}

/**
 * The delivery result for a skipped notification. The notification counts as complete even though nobody was notified.
 */
export const NOTHING_SENT: Delivery = { delivered: [], rejected: [], deferred: [] };

/** Sends a single message to all recipients. If sending fails, delivery is retried later for every recipient. */
export async function deliverTogether(recipients: readonly string[], send: () => Promise<void>): Promise<Delivery> {
  try {
    await send();
    return { delivered: recipients, rejected: [], deferred: [] };
  } catch (error) {
    const reason = formatFailureReason(error);
    return { delivered: [], rejected: [], deferred: recipients.map((recipient) => ({ recipient, reason })) };
  }
}

/**
 * Makes a delivery attempt. Receivers are not supposed to throw, but errors are caught anyway so that other receivers
 * are not affected.
 */
export async function attemptDelivery(
  recipients: readonly string[],
  deliver: () => Promise<Delivery>,
): Promise<Delivery> {
  try {
    return await deliver();
  } catch (error) {
    const reason = `BUG: ${getErrorMessage(error)}`;
    return { delivered: [], rejected: [], deferred: recipients.map((recipient) => ({ recipient, reason })) };
  }
}

export interface Undelivered {
  readonly recipient: string;
  /** A human-readable, one-line explanation. */
  readonly reason: string;
  /** Delay requested by the server. */
  readonly retryAfterMs?: number;
}

export interface Receiver {
  /** All recipients of this receiver. */
  readonly recipients: readonly string[];
  /** Whether the receiver is given one incident at a time, even if a notification covers several. */
  readonly isPerIncident?: boolean;
  /** Whether the receiver is a chat service. Chats are also notified when an incident is acknowledged. */
  readonly isChat?: boolean;
  /**
   * Whether the receiver is a machine that gets every start and end of an alert at once. Its notifications must be
   * delivered in order, and must never be merged or skipped.
   */
  readonly isUnpaced?: boolean;
  /**
   * Sends a notification to the given recipients. It may be resent after a crash, so the message must include
   * notification.id if the remote service can detect duplicates. Never rejects; the result lists each recipient exactly
   * once, or is NOTHING_SENT. Stops when the signal is aborted.
   */
  deliver(notification: Notification, recipients: readonly string[], signal: AbortSignal): Promise<Delivery>;
  /**
   * Resends firing alerts to services in which alerts expire unless they are refreshed. Called every minute; never
   * rejects.
   * @param firing returns the incidents that the receiver was notified of and that are still firing
   * @returns the outcome for each recipient, or NOTHING_SENT if no alert is firing
   */
  repeat?(firing: () => readonly IncidentReport[], signal: AbortSignal): Promise<Delivery>;
}

/** Creates the schema of the setting with which a receiver opts out of the rules that spare people. */
export const createPacingSchema = () =>
  z
    .boolean("expected true or false")
    .default(true)
    .describe("Set to false for a machine, which then gets every start and end of an alert at once");

/** Creates a receiver from its type-specific configuration. */
export type ReceiverFactory<Schema extends z.ZodType> = (
  config: z.output<Schema>,
  context: ReceiverContext,
) => Receiver;

export interface IncidentMessages {
  get(incident: string): string | undefined;
  set(incident: string, message: string): void;
}

export interface ReceiverContext {
  readonly logger: Logger;
  readonly clock: Clock;
  readonly site: Site;
  /** Returns the runbook of a trigger. */
  readonly getRunbook?: ((trigger: string) => string | undefined) | undefined;
  /** Returns all alerts with their current values. */
  readonly alerts?: (() => readonly Alert[]) | undefined;
  /** Tracks each incident's chat message. If absent, each notification is posted as a new message. */
  readonly messages?: IncidentMessages | undefined;
  /** Data source for charts. If absent, charts are omitted. */
  readonly recent?: RecentValues | undefined;
}

/**
 * Wraps a receiver so that notifications are amended just before they are sent.
 * @param amend adds information that is only available at send time
 * @param amendRepeated does the same for repeated incidents
 */
export function withAmendments(
  receiver: Receiver,
  amend: (notification: Notification) => Notification | Promise<Notification>,
  amendRepeated: (reports: readonly IncidentReport[]) => readonly IncidentReport[] = (reports) => reports,
): Receiver {
  const repeat = receiver.repeat?.bind(receiver);
  return {
    recipients: receiver.recipients,
    isChat: receiver.isChat === true,
    isUnpaced: receiver.isUnpaced === true,
    deliver: async (notification, recipients, signal) =>
      receiver.deliver(await amend(notification), recipients, signal),
    ...(repeat && { repeat: (firing, signal) => repeat(() => amendRepeated(firing()), signal) }),
  };
}

/**
 * Maximum number of delivered IDs to remember. It matches the queue size. If the limit is exceeded, incidents may be
 * sent twice.
 */
const DELIVERED_IDS_MAX = 1_000;

/**
 * Wraps a receiver so that each incident in a notification is delivered separately. Intended for services that do their
 * own incident tracking and have a single recipient.
 */
export function splitByIncident(receiver: Receiver, { logger }: Pick<ReceiverContext, "logger">): Receiver {
  /** Ids of delivered incidents whose notification is not yet complete. */
  const deliveredIds = new Set<string>();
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
      let overall: Delivery = NOTHING_SENT;
      if (deliveredIds.size > DELIVERED_IDS_MAX) deliveredIds.clear();
      for (const part of parts) {
        if (deliveredIds.has(part.id)) {
          overall = { ...NOTHING_SENT, delivered: recipients };
          continue;
        }
        const delivery = await receiver.deliver(part, recipients, signal);
        if (delivery.deferred.length > 0) return delivery;
        for (const { recipient, reason } of delivery.rejected) {
          logger.warn({ recipient, reason, notification: part.id }, "an incident was rejected");
        }
        if (delivery.delivered.length > 0) deliveredIds.add(part.id);
        // One delivered incident is enough for the notification to count as delivered.
        if (overall.delivered.length === 0 && delivery !== NOTHING_SENT) overall = delivery;
      }
      for (const { id } of parts) deliveredIds.delete(id);
      return overall;
    },
  };
}
