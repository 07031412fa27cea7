import type { Clock, Timer } from "../../core/base/clock.js";
import { getErrorMessage } from "../../core/base/errors.js";
import { createRateLimitedLog, type Logger } from "../../core/base/log.js";
import { printable } from "../../core/base/printable.js";
import type { ReportKind } from "../../core/model/alerts/incident.js";
import { buildChangeReports } from "../policy/report.js";
import type { AlertStates } from "../state/alert-states.js";
import type { AlertStore, Subject, Transaction } from "../state/alert-store.js";
import type { IncidentReport, Notification } from "../state/incident.js";
import { type AttemptResult, type QueueHealth, ReceiverQueue } from "./queue.js";
import type { Receiver } from "./receiver.js";

/** Ensures that every recorded notification is either sent, or abandoned with an event that explains why. */
export class Notifier {
  readonly #store: AlertStore;
  readonly #logger: Logger;
  readonly #queues = new Map<string, ReceiverQueue>();
  readonly #repeaters: Repeater[] = [];

  constructor(store: AlertStore, receivers: ReadonlyMap<string, Receiver>, clock: Clock, logger: Logger) {
    this.#store = store;
    this.#logger = logger;
    const limitedLog = createRateLimitedLog(logger, clock);
    for (const [name, receiver] of receivers) {
      const queue: ReceiverQueue = new ReceiverQueue({
        name,
        receiver,
        clock,
        lookUp: (id) => store.states.notifications.get(id),
        onSettled: (notification, outcome) => this.#settle(notification, outcome),
        deferred: (reason) =>
          limitedLog.warn(
            name,
            { receiver: name, waiting: queue.health.queued, reason: printable(reason, 1_000) },
            "delivery failed, will retry",
          ),
      });
      this.#queues.set(name, queue);
      this.#repeaters.push(new Repeater({ name, receiver, states: store.states, clock }));
    }
  }

  /** Resumes notifications that were unfinished before the restart. */
  restore(): void {
    for (const id of [...this.#store.states.notifications.keys()]) this.add(id);
    for (const repeater of this.#repeaters) repeater.start();
  }

  /** Queues a notification that has already been recorded in the alert states. */
  add(id: string): void {
    const notification = this.#store.states.notifications.get(id);
    if (notification === undefined) return;
    const queue = this.#queues.get(notification.receiver);
    if (queue === undefined) {
      this.#giveUp(notification, "the receiver is no longer in the configuration");
      return;
    }
    const dropped = this.#store.states.notifications.get(queue.push(notification) ?? "");
    if (dropped !== undefined) this.#giveUp(dropped, "too many notifications queued for this receiver");
  }

  health(): QueueHealth[] {
    return [...this.#queues.values()].map((queue) => queue.health);
  }

  async stop(graceMs: number): Promise<void> {
    for (const repeater of this.#repeaters) repeater.stop();
    await Promise.all([...this.#queues.values()].map((queue) => queue.stop(graceMs)));
  }

  #giveUp(notification: Notification, reason: string): void {
    this.#settle(notification, { delivered: [], rejected: [{ recipient: "", reason }], isLast: true });
  }

  /**
   * Records in the journal which recipients have received the notification, so that they do not get a duplicate after a
   * restart.
   */
  #settle(notification: Notification, { delivered, rejected, isLast }: AttemptResult): void {
    const deliveredTo = [...(notification.deliveredTo ?? []), ...delivered];
    const rejectedBy = [...(notification.rejectedBy ?? []), ...rejected.map(({ recipient }) => recipient)];
    try {
      this.#store.transact((transaction) => {
        const { receiver } = notification;
        if (delivered.length > 0) {
          const recipients = delivered.join(", ");
          const formatMessage = (topic: string) => `notified ${receiver} (${recipients}): ${topic}`;
          recordIncidentEvents(transaction, "notification-sent", notification, formatMessage, { recipients });
        }
        if (rejected.length > 0) {
          const reasons = rejected.map((rejection) => `${rejection.recipient} ${rejection.reason}`.trim());
          const error = printable(reasons.join("; "), 1_000);
          const formatMessage = (topic: string) => `could not notify ${receiver}: ${topic}: ${error}`;
          recordIncidentEvents(transaction, "notification-failed", notification, formatMessage, { error });
        }
        const { id, acceptedMs = transaction.nowMs } = notification;
        const isDelivered = deliveredTo.length > 0;
        const settled = { ...notification, deliveredTo, rejectedBy, ...(isDelivered && { acceptedMs }) };
        if (isLast) transaction.add({ k: "notification-done", id, delivered: isDelivered, atMs: acceptedMs });
        else transaction.add({ k: "notification", notification: settled });
      });
    } catch (error) {
      this.#logger.error(
        { error: getErrorMessage(error), notification: notification.id },
        "BUG: the result of a notification was not recorded",
      );
    }
  }
}

/** Records one event per incident. If an incident has several hosts, the event refers to the first host. */
function recordIncidentEvents(
  transaction: Transaction,
  kind: "notification-sent" | "notification-failed",
  notification: Notification,
  formatMessage: (topic: string) => string,
  outcome: Readonly<Record<string, string>>,
): void {
  const { receiver, id, unrecorded, letter: plainMessage, reports } = notification;
  const details = { receiver, notification: id, ...(unrecorded && { unrecorded: "true" }), ...outcome };
  if (plainMessage !== undefined) {
    const subject: Subject = { trigger: "", labels: {}, severity: "info", incident: "" };
    transaction.event(kind, subject, formatMessage(plainMessage.subject), details);
    return;
  }
  for (const { trigger, severity, incident, items, kind: reportKind, place, count } of reports) {
    const subject = { trigger, severity, incident, labels: items[0]?.labels ?? {} };
    const message = formatMessage(`${trigger} ${KIND_WORDS[reportKind]} on ${place}`);
    transaction.event(kind, subject, message, { ...details, kind: reportKind, alerts: String(count) });
  }
}

/** Wording for each kind of report, as in "cpu-too-hot firing on node02". */
const KIND_WORDS: Readonly<Record<ReportKind, string>> = {
  firing: "firing",
  growing: "newly firing",
  flapping: "flapping",
  reminder: "still firing",
  acknowledged: "acknowledged",
  escalated: "escalated",
  ended: "cleared",
  command: "firing, command failed",
};

const REPEAT_MS = 60_000;

interface RepeaterOptions {
  /** The receiver's name in the configuration. */
  readonly name: string;
  readonly receiver: Receiver;
  readonly states: AlertStates;
  readonly clock: Clock;
}

/** Periodically resends firing alerts to receivers that would otherwise treat the alerts as resolved. */
class Repeater {
  readonly #options: RepeaterOptions;
  readonly #abort = new AbortController();
  #timer: Timer | undefined;

  constructor(options: RepeaterOptions) {
    this.#options = options;
  }

  /** Starts repeating immediately, because alerts may be about to expire after downtime. */
  start(): void {
    const { receiver, states, name, clock } = this.#options;
    if (receiver.repeat === undefined || this.#abort.signal.aborted) return;
    void receiver
      .repeat(() => listFiringReports(states, name), this.#abort.signal)
      .finally(() => {
        if (!this.#abort.signal.aborted) this.#timer = clock.setTimer(() => this.start(), REPEAT_MS);
      });
  }

  stop(): void {
    this.#timer?.cancel();
    this.#abort.abort();
  }
}

/** Lists the incidents that the receiver was notified of and that are still firing. */
function listFiringReports(states: AlertStates, receiver: string): IncidentReport[] {
  return [...states.incidents.values()].flatMap((incident) => {
    const notified = incident.notified.get(receiver);
    if (notified?.state !== "firing") return [];
    const started = [...incident.firing.values()].flatMap((alert) =>
      notified.known.has(alert.joined) ? [{ alert }] : [],
    );
    return buildChangeReports(incident, started);
  });
}
