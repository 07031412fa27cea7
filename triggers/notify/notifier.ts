/** Makes sure that every recorded notification is either sent or given up, with an event that says why. */

import type { Clock, Timer } from "../../core/base/clock.js";
import { messageOf } from "../../core/base/errors.js";
import { type Logger, rateLimited } from "../../core/base/log.js";
import { printable } from "../../core/base/printable.js";
import type { ReportKind } from "../../core/model/alerts/incident.js";
import { reportOf } from "../policy/report.js";
import type { AlertStates } from "../state/alert-states.js";
import type { AlertStore, Subject, Transaction } from "../state/alert-store.js";
import type { IncidentReport, Notification } from "../state/incident.js";
import { type QueueHealth, ReceiverQueue, type Settled } from "./queue.js";
import type { Receiver } from "./receiver.js";

export class Notifier {
  readonly #store: AlertStore;
  readonly #logger: Logger;
  readonly #queues = new Map<string, ReceiverQueue>();
  readonly #repeaters: Repeater[] = [];

  constructor(store: AlertStore, receivers: ReadonlyMap<string, Receiver>, clock: Clock, logger: Logger) {
    this.#store = store;
    this.#logger = logger;
    const limitedLog = rateLimited(logger, clock);
    for (const [name, receiver] of receivers) {
      const queue: ReceiverQueue = new ReceiverQueue({
        name,
        receiver,
        clock,
        lookUp: (id) => store.states.notifications.get(id),
        settled: (notification, outcome) => this.#settle(notification, outcome),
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

  /** Resumes what the previous run left unfinished. */
  restore(): void {
    for (const id of [...this.#store.states.notifications.keys()]) this.add(id);
    for (const repeater of this.#repeaters) repeater.start();
  }

  /** Queues a notification that is already in the alert states. */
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

  /** The journal records who has the notification, so that a restart does not send it to them again. */
  #settle(notification: Notification, { delivered, rejected, isLast }: Settled): void {
    const deliveredTo = [...(notification.deliveredTo ?? []), ...delivered];
    const rejectedBy = [...(notification.rejectedBy ?? []), ...rejected.map(({ recipient }) => recipient)];
    try {
      this.#store.transact((transaction) => {
        const { receiver } = notification;
        if (delivered.length > 0) {
          const recipients = delivered.join(", ");
          const messageOf = (about: string) => `notified ${receiver} (${recipients}): ${about}`;
          record(transaction, "notification-sent", notification, messageOf, { recipients });
        }
        if (rejected.length > 0) {
          const reasons = rejected.map((rejection) => `${rejection.recipient} ${rejection.reason}`.trim());
          const error = printable(reasons.join("; "), 1_000);
          const messageOf = (about: string) => `could not notify ${receiver}: ${about}: ${error}`;
          record(transaction, "notification-failed", notification, messageOf, { error });
        }
        const { id, acceptedMs = transaction.nowMs } = notification;
        const isDelivered = deliveredTo.length > 0;
        const settled = { ...notification, deliveredTo, rejectedBy, ...(isDelivered && { acceptedMs }) };
        if (isLast) transaction.add({ k: "notification-done", id, delivered: isDelivered, atMs: acceptedMs });
        else transaction.add({ k: "notification", notification: settled });
      });
    } catch (error) {
      this.#logger.error(
        { error: messageOf(error), notification: notification.id },
        "BUG: the end of a notification was not recorded",
      );
    }
  }
}

/** Records one event for each incident; if it has several hosts, the event is about the first one. */
function record(
  transaction: Transaction,
  kind: "notification-sent" | "notification-failed",
  notification: Notification,
  messageOf: (about: string) => string,
  outcome: Readonly<Record<string, string>>,
): void {
  const { receiver, id, unrecorded, letter, reports } = notification;
  const details = { receiver, notification: id, ...(unrecorded && { unrecorded: "true" }), ...outcome };
  if (letter !== undefined) {
    const subject: Subject = { trigger: "", labels: {}, severity: "info", incident: "" };
    transaction.event(kind, subject, messageOf(letter.subject), details);
    return;
  }
  for (const { trigger, severity, incident, items, kind: reported, place, count } of reports) {
    const subject = { trigger, severity, incident, labels: items[0]?.labels ?? {} };
    const message = messageOf(`${trigger} ${KIND_WORDS[reported]} on ${place}`);
    transaction.event(kind, subject, message, { ...details, kind: reported, alerts: String(count) });
  }
}

/** As in "cpu-too-hot firing on node02". */
const KIND_WORDS: Readonly<Record<ReportKind, string>> = {
  firing: "firing",
  growing: "firing on more",
  flapping: "coming and going",
  reminder: "still firing",
  acknowledged: "acknowledged",
  escalated: "escalated",
  ended: "cleared",
  command: "firing, command not done",
};

const REPEAT_MS = 60_000;

/** More alerts at once have a common cause, which the first ones show. */
const REPEATED_MAX = 10_000;

interface RepeaterOptions {
  /** Its name in the configuration. */
  readonly name: string;
  readonly receiver: Receiver;
  readonly states: AlertStates;
  readonly clock: Clock;
}

/** Repeats alerts for receivers that would otherwise consider them ended. */
class Repeater {
  readonly #options: RepeaterOptions;
  readonly #abort = new AbortController();
  #timer: Timer | undefined;

  constructor(options: RepeaterOptions) {
    this.#options = options;
  }

  /** Starts at once, because alerts may be about to expire after a pause. */
  start(): void {
    const { receiver, states, name, clock } = this.#options;
    if (receiver.repeat === undefined || this.#abort.signal.aborted) return;
    void receiver
      .repeat(() => reported(states, name), this.#abort.signal)
      .finally(() => {
        if (!this.#abort.signal.aborted) this.#timer = clock.setTimer(() => this.start(), REPEAT_MS);
      });
  }

  stop(): void {
    this.#timer?.cancel();
    this.#abort.abort();
  }
}

/** Incidents that the receiver was notified of and that still fire. */
function reported(states: AlertStates, receiver: string): IncidentReport[] {
  const reports: IncidentReport[] = [];
  let alerts = 0;
  for (const incident of states.incidents.values()) {
    const notified = incident.notified.get(receiver);
    if (notified?.state !== "firing" || alerts >= REPEATED_MAX) continue;
    const shown = [...incident.firing.values()].filter(({ joined }) => notified.known.has(joined));
    if (shown.length === 0) continue;
    const about = { notified, shown, severity: incident.severity, isCritical: false, reasons: new Map(), problems: [] };
    const report = reportOf({ kind: "reminder", atMs: 0 }, incident, about);
    reports.push(report);
    alerts += report.items.length;
  }
  return reports;
}
