import { isDeepStrictEqual } from "node:util";
import type { Clock, Timer } from "../../core/base/clock.js";
import { getErrorMessage } from "../../core/base/errors.js";
import { createRateLimitedLog, type Logger } from "../../core/base/log.js";
import { printable } from "../../core/base/printable.js";
import type { ReportKind } from "../../core/model/alerts/incident.js";
import { groupBy } from "../../core/model/util/group-by.js";
import { buildChangeReports } from "../policy/report.js";
import type { AlertStates } from "../state/alert-states.js";
import type { AlertStore, Subject, Transaction } from "../state/alert-store.js";
import type { DeliveryFailure, IncidentReport, Notification } from "../state/incident.js";
import { formatReceiverFailure } from "../state/receiver-failure.js";
import { mergeNotifications, type RefreshReport } from "./catch-up.js";
import { type AttemptResult, ReceiverQueue } from "./queue.js";
import { attemptDelivery, type Delivery, NOTHING_SENT, type Receiver, type Undelivered } from "./receiver.js";
import { type StepListener, withStepListener } from "./steps.js";

export interface QueueHealth {
  readonly receiver: string;
  readonly queued: number;
  /** Why the receiver or some of its recipients cannot be reached; "" if no attempt has failed since a delivery. */
  readonly message: string;
  /** Set if nothing has been sent to the receiver since alerting started, and nothing is known to be wrong. */
  readonly isUntested?: true;
  /** Why the last test failed, unless its recipients have accepted a notification since. It raises no alert. */
  readonly testFailure?: string;
}

export interface NotifierOptions {
  readonly store: AlertStore;
  readonly receivers: ReadonlyMap<string, Receiver>;
  readonly refresh: RefreshReport;
  /** Lists the receivers that should get a report whose own receiver has been removed. */
  readonly findSuccessors: (report: IncidentReport) => readonly string[];
  readonly clock: Clock;
  readonly logger: Logger;
}

/** Ensures that every recorded notification is either sent, or abandoned with an event that explains why. */
export class Notifier {
  readonly #store: AlertStore;
  readonly #receivers: ReadonlyMap<string, Receiver>;
  readonly #logger: Logger;
  readonly #merge: (queued: readonly Notification[]) => Notification;
  readonly #findSuccessors: NotifierOptions["findSuccessors"];
  readonly #queues = new Map<string, ReceiverQueue>();
  readonly #repeaters: Repeater[] = [];
  readonly #abortTests = new AbortController();
  /** The receivers that have accepted a notification. */
  readonly #proven = new Set<string>();
  readonly #testFailures = new Map<string, readonly Undelivered[]>();

  constructor({ store, receivers, refresh, findSuccessors, clock, logger }: NotifierOptions) {
    this.#store = store;
    this.#receivers = receivers;
    this.#logger = logger;
    this.#merge = (queued) => mergeNotifications(queued, clock.nowMs(), refresh);
    this.#findSuccessors = findSuccessors;
    const limitedLog = createRateLimitedLog(logger, clock);
    for (const [name, receiver] of receivers) {
      const onAttempt = (delivery: Delivery) => this.#updateFailure(name, delivery);
      const queue: ReceiverQueue = new ReceiverQueue({
        name,
        receiver,
        clock,
        lookUp: (id) => store.states.notifications.get(id),
        merge: receiver.isUnpaced ? undefined : this.#merge,
        onAttempt,
        onSettled: (notification, outcome) => this.#settle(notification, outcome),
        deferred: (reason) =>
          limitedLog.warn(
            name,
            { receiver: name, waiting: queue.length, reason: printable(reason, 1_000) },
            "delivery failed, will retry",
          ),
      });
      this.#queues.set(name, queue);
      this.#repeaters.push(new Repeater({ name, receiver, states: store.states, clock, onAttempt }));
    }
  }

  /** Resumes notifications that were unfinished before the restart. */
  restore(): void {
    const { receiverFailures, notifications } = this.#store.states;
    // Failing recipients may have been removed from the configuration.
    for (const name of [...receiverFailures.keys()]) this.#updateFailure(name, NOTHING_SENT);
    // A queue starts sending at once, so it must get all of its notifications together to merge them.
    for (const [name, queued] of groupBy(notifications.values(), ({ receiver }) => receiver))
      this.#enqueue(name, queued);
    for (const repeater of this.#repeaters) repeater.start();
  }

  /** Queues a notification that has already been recorded in the alert states. */
  add(id: string): void {
    const notification = this.#store.states.notifications.get(id);
    if (notification !== undefined) this.#enqueue(notification.receiver, [notification]);
  }

  /**
   * Makes one attempt to deliver a test notification, ahead of the queue, and records the result in the history. An
   * accepted test proves that its recipient works again.
   */
  async sendTest(notification: Notification, onStep: StepListener): Promise<Delivery> {
    const { receiver: name } = notification;
    const receiver = this.#receivers.get(name);
    if (receiver === undefined) return NOTHING_SENT;
    const { signal } = this.#abortTests;
    onStep(`the collector is sending a test notification to ${name}: ${receiver.recipients.join(", ")}`);
    const delivery = await attemptDelivery(receiver.recipients, () =>
      receiver.deliver(notification, receiver.recipients, withStepListener(signal, onStep)),
    );
    if (signal.aborted) return delivery;
    const { delivered, rejected, deferred } = delivery;
    this.#settle(notification, {
      delivered,
      rejected: [...rejected, ...deferred],
      isDropped: false,
      isLast: true,
      parts: [],
    });
    this.#testFailures.set(name, [...rejected, ...deferred]);
    // A failed test is not retried, so nothing would ever clear a failure that it recorded.
    this.#updateFailure(name, { ...NOTHING_SENT, delivered });
    if (delivered.length > 0) this.#queues.get(name)?.resume();
    return delivery;
  }

  health(): QueueHealth[] {
    return [...this.#queues].map(([receiver, { length }]) => {
      const message = formatReceiverFailure(this.#store.states.receiverFailures.get(receiver));
      const health = { receiver, queued: length, message };
      if (message !== "") return health;
      const recipients = this.#testFailures.get(receiver) ?? [];
      const isPartial = recipients.length < (this.#receivers.get(receiver)?.recipients.length ?? 0);
      if (recipients.length > 0) return { ...health, testFailure: formatReceiverFailure({ recipients, isPartial }) };
      return this.#proven.has(receiver) ? health : { ...health, isUntested: true };
    });
  }

  async stop(graceMs: number): Promise<void> {
    this.#abortTests.abort();
    for (const repeater of this.#repeaters) repeater.stop();
    await Promise.all([...this.#queues.values()].map((queue) => queue.stop(graceMs)));
  }

  #enqueue(receiver: string, notifications: readonly Notification[]): void {
    const queue = this.#queues.get(receiver);
    if (queue === undefined) {
      this.#handOver(notifications);
      for (const { id } of notifications) this.#giveUp(id, "the receiver is no longer in the configuration");
    } else {
      for (const id of queue.push(...notifications))
        this.#giveUp(id, "too many notifications queued for this receiver");
    }
  }

  /**
   * Passes on the incidents that began and ended while a removed receiver was failing. The policy reports only those
   * that are still firing to its successors.
   */
  #handOver(notifications: readonly Notification[]): void {
    const queued = notifications.filter(({ reports, isUnpaced }) => reports.length > 0 && !isUnpaced);
    if (queued.length === 0) return;
    const { id: oldId, createdMs, reports } = this.#merge(queued);
    const missed = reports.filter(({ isMissed }) => isMissed);
    const pairs = missed.flatMap((report) => this.#findSuccessors(report).map((receiver) => ({ receiver, report })));
    for (const [receiver, group] of groupBy(pairs, (pair) => pair.receiver)) {
      const id = `${oldId}-${receiver}`;
      const handed = group.map(({ report }) => report);
      const notification = { id, thread: id, receiver, createdMs, reports: handed, unrecorded: false };
      this.#store.transact((transaction) => transaction.add({ k: "notification", notification }));
      this.add(id);
    }
  }

  #giveUp(id: string, reason: string): void {
    const notification = this.#store.states.notifications.get(id);
    if (notification === undefined) return;
    const parts = [{ notification, isLast: true }];
    const rejected = [{ recipient: "", reason }];
    this.#settle(notification, { delivered: [], rejected, isDropped: true, isLast: true, parts });
  }

  /** Records which recipients are failing. The journal keeps them, because a restart is no evidence that they work. */
  #updateFailure(receiver: string, { delivered, rejected, deferred, isNotificationRejected }: Delivery): void {
    if (delivered.length > 0) this.#proven.add(receiver);
    const stillFailing = this.#testFailures.get(receiver)?.filter(({ recipient }) => !delivered.includes(recipient));
    this.#testFailures.set(receiver, stillFailing ?? []);
    const previous = this.#store.states.receiverFailures.get(receiver);
    // Accepting other notifications does not make up for one that is still being refused.
    if (delivered.length > 0 && this.#queues.get(receiver)?.hasRefused === true) return;
    const failed = [...(previous?.recipients ?? []), ...rejected, ...deferred];
    const all = this.#receivers.get(receiver)?.recipients ?? [];
    const recipients = all.flatMap((recipient) => {
      const { reason } = failed.findLast((entry) => entry.recipient === recipient) ?? {};
      return reason === undefined || delivered.includes(recipient) ? [] : [{ recipient, reason }];
    });
    const isSelective = deferred.length > 0 ? isNotificationRejected : previous?.isSelective;
    const failure = { recipients, isPartial: recipients.length < all.length, ...(isSelective && { isSelective }) };
    if (previous === undefined ? recipients.length === 0 : isDeepStrictEqual(previous, failure)) return;
    this.#store.transact((transaction) => transaction.add({ k: "receiver", receiver, failure }));
  }

  /**
   * Records in the journal which recipients have received the notification, so that they do not get a duplicate after a
   * restart.
   */
  #settle(sent: Notification, { delivered, rejected, isDropped, parts }: AttemptResult): void {
    const reasons = rejected.map(({ recipient, reason }) => `${recipient} ${reason}`.trim());
    const error = printable(reasons.join("; "), 1_000);
    try {
      this.#store.transact((transaction) => {
        const { receiver } = sent;
        if (delivered.length > 0) {
          const recipients = delivered.join(", ");
          const formatMessage = (topic: string) => `notified ${receiver} (${recipients}): ${topic}`;
          recordIncidentEvents(transaction, "notification-sent", sent, formatMessage, { recipients });
        }
        if (rejected.length > 0) {
          const formatMessage = (topic: string) => `could not notify ${receiver}: ${topic}: ${error}`;
          recordIncidentEvents(transaction, "notification-failed", sent, formatMessage, { error });
        }
        const state = isDropped ? "dropped" : "rejected";
        const failure: DeliveryFailure | undefined =
          rejected.length === 0 ? undefined : { state, atMs: transaction.nowMs, reason: error };
        for (const part of parts) recordResult(transaction, part, { delivered, rejected }, failure);
      });
    } catch (error) {
      this.#logger.error(
        { error: getErrorMessage(error), notification: sent.id },
        "BUG: the result of a notification was not recorded",
      );
    }
  }
}

/** Records the outcome of an attempt for one of the queued notifications that it stood for. */
function recordResult(
  transaction: Transaction,
  { notification, isLast }: AttemptResult["parts"][number],
  { delivered, rejected }: Pick<AttemptResult, "delivered" | "rejected">,
  failure = notification.failure,
): void {
  const { id, acceptedMs = transaction.nowMs } = notification;
  const deliveredTo = [...(notification.deliveredTo ?? []), ...delivered];
  const rejectedBy = [...(notification.rejectedBy ?? []), ...rejected.map(({ recipient }) => recipient)];
  const isDelivered = deliveredTo.length > 0;
  if (isLast) {
    transaction.add({
      k: "notification-done",
      id,
      delivered: isDelivered,
      atMs: acceptedMs,
      ...(failure && { failure }),
    });
  } else if (transaction.states.notifications.has(id)) {
    const outcome = { deliveredTo, rejectedBy, ...(isDelivered && { acceptedMs }), ...(failure && { failure }) };
    transaction.add({ k: "notification", notification: { ...notification, ...outcome } });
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
  for (const { trigger, severity, incident, items, kind: reportKind, place, count, isMissed } of reports) {
    const subject = { trigger, severity, incident, labels: items[0]?.labels ?? {} };
    const message = formatMessage(`${trigger} ${isMissed ? "fired and cleared" : KIND_WORDS[reportKind]} on ${place}`);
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
  /** Called with the outcome of each resend, because alerts expire in a receiver that cannot be reached. */
  readonly onAttempt: (delivery: Delivery) => void;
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
    const { receiver, states, name, clock, onAttempt } = this.#options;
    if (receiver.repeat === undefined || this.#abort.signal.aborted) return;
    void receiver
      .repeat(() => listFiringReports(states, name), this.#abort.signal)
      .then((delivery) => {
        if (!this.#abort.signal.aborted) onAttempt(delivery);
      })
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
