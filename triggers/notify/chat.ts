/**
 * Support for chat services with editable messages. Each incident has one message that shows its current state, and
 * updates are posted in that message's thread.
 */
import type { AlertStore } from "../state/alert-store.js";
import type { Notification } from "../state/incident.js";
import { deliverToEach, type HttpResponse } from "./http.js";
import type { IncidentMessages, Receiver, ReceiverContext } from "./receiver.js";

export interface Chat {
  /** Display name of the recipient. */
  readonly recipient: string;
  post(notification: Notification, signal: AbortSignal): Promise<HttpResponse>;
  /** Returns the id of the message that was posted. */
  getMessageId(response: HttpResponse): string | undefined;
  update(message: string, notification: Notification, signal: AbortSignal): Promise<HttpResponse>;
  /** Posts an update in the message's thread. */
  reply(message: string, notification: Notification, signal: AbortSignal): Promise<HttpResponse>;
}

/** Creates a receiver that posts one message per incident, then edits it and replies in its thread. */
export function createChatReceiver(chat: Chat, { messages }: Pick<ReceiverContext, "messages">): Receiver {
  return {
    recipients: [chat.recipient],
    isPerIncident: true,
    isChat: true,
    deliver: (notification, recipients, signal) =>
      deliverToEach(recipients, async () => {
        const [report] = notification.reports;
        const message = report && messages?.get(report.incident);
        if (report !== undefined && message !== undefined) {
          // A failed command does not change the state of the incident.
          const isUpdate = report.kind !== "command";
          // Edit the message before replying. If either request fails, both are retried, and repeating an edit is
          // harmless.
          const updated = isUpdate ? await chat.update(message, notification, signal) : undefined;
          const response = updated && !isAccepted(updated) ? updated : await chat.reply(message, notification, signal);
          if (!isRefused(response)) return response;
          // The message was deleted or is too old to edit, so post a new message instead.
        }
        const response = await chat.post(notification, signal);
        const postedId = isAccepted(response) ? chat.getMessageId(response) : undefined;
        if (report !== undefined && postedId !== undefined) messages?.set(report.incident, postedId);
        return response;
      }),
  };
}

/** Creates a store for a receiver's message ids. The ids persist across restarts. */
export function createIncidentMessages(store: AlertStore, receiver: string): IncidentMessages {
  return {
    get: (incident) => store.states.incidents.get(incident)?.messages.get(receiver),
    set: (incident, message) =>
      void store.transact((transaction) => transaction.add({ k: "message", incident, receiver, message })),
  };
}

/** Returns a field of a JSON response, or undefined if it is missing or not a string. */
export function getStringField({ text }: HttpResponse, name: string): string | undefined {
  try {
    const value: unknown = (JSON.parse(text) as Readonly<Record<string, unknown>> | null)?.[name];
    return typeof value === "string" ? value : undefined;
  } catch {
    return undefined;
  }
}

function isAccepted({ status }: HttpResponse): boolean {
  return status >= 200 && status < 300;
}

/**
 * Whether the response is a permanent failure. 408 and 429 are excluded because they only mean that the client should
 * retry later.
 */
function isRefused({ status }: HttpResponse): boolean {
  return status >= 400 && status < 500 && status !== 408 && status !== 429;
}
