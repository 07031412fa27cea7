import type { Clock, Timer } from "../../core/base/clock.js";
import { getErrorMessage } from "../../core/base/errors.js";
import { HOUR_MS } from "../../core/model/util/duration.js";
import type { Notification } from "../state/incident.js";
import { type Delivery, NOTHING_SENT, type Receiver, type Undelivered } from "./receiver.js";

/** Maximum queue length. Nobody would read more notifications than this after an outage. */
export const QUEUE_MAX = 1_000;

const RETRY_FIRST_MS = 1_000;
/**
 * Maximum retry interval during the first hour. Notifications may be urgent, so they must go out soon after a mail
 * server recovers.
 */
const RETRY_MAX_MS = 30_000;
/** Retry interval after an hour of failures. */
const RETRY_SLOW_MS = 2 * 60_000;
const FAILURES_PER_HOUR = 120;

/** How long to keep retrying. After a day, a notification is no longer useful. */
export const GIVE_UP_MS = 24 * HOUR_MS;

/** The final outcomes of a delivery attempt. */
export interface AttemptResult {
  readonly delivered: readonly string[];
  /** Recipients who will not receive the notification, with the reason for each failure. */
  readonly rejected: readonly Undelivered[];
  /** Whether all recipients now have a final outcome. */
  readonly isLast: boolean;
}

export interface QueueHealth {
  readonly receiver: string;
  readonly queued: number;
  /** Reason for the current delivery delay or the last failure; "" if the queue is healthy. */
  readonly message: string;
}

export interface QueueOptions {
  readonly name: string;
  readonly receiver: Receiver;
  readonly clock: Clock;
  /** Returns the notification, or undefined if it is no longer needed. */
  readonly lookUp: (id: string) => Notification | undefined;
  /**
   * Called with the final outcomes of an attempt. The callback must record the outcomes so that later lookUp calls
   * reflect them.
   */
  readonly onSettled: (notification: Notification, outcome: AttemptResult) => void;
  /** Called when an attempt failed and will be retried. */
  readonly deferred: (reason: string) => void;
}

interface QueueEntry {
  readonly id: string;
  /** Deadline on the monotonic clock. */
  readonly giveUpAtMs: number;
}

interface Pause {
  readonly failures: number;
  /** End of the pause on the monotonic clock. */
  readonly untilMs: number;
  readonly reason: string;
}

/**
 * Sends notifications to one receiver in order, retrying until all recipients have received them. Recipients are
 * independent, so one full mailbox does not delay the others.
 */
export class ReceiverQueue {
  readonly #options: QueueOptions;
  readonly #abort = new AbortController();
  /** Active pauses, keyed by recipient, or by notification id if the notification itself was rejected. */
  readonly #pauses = new Map<string, Pause>();
  #waiting: QueueEntry[] = [];
  #sending: QueueEntry | undefined;
  #work: Promise<void> | undefined;
  #timer: Timer | undefined;
  #lastRejection = "";
  #stopped = false;

  constructor(options: QueueOptions) {
    this.#options = options;
  }

  get health(): QueueHealth {
    const [pause] = this.#pauses.values();
    return {
      receiver: this.#options.name,
      queued: this.#waiting.length,
      message: pause?.reason ?? this.#lastRejection,
    };
  }

  /** Queues a notification. Returns the ID of the oldest notification if it had to be dropped to make room. */
  push({ id, createdMs }: Notification): string | undefined {
    const { clock, lookUp } = this.#options;
    // The wall clock may have been adjusted since the notification was created.
    const ageMs = Math.min(GIVE_UP_MS, Math.max(0, clock.nowMs() - createdMs));
    this.#waiting.push({ id, giveUpAtMs: clock.monotonicMs() + GIVE_UP_MS - ageMs });
    // The policy limits the starts and ends that no recipient has accepted yet, so they need not be dropped here.
    const canDrop = (waiting: QueueEntry) => {
      const { isUnpaced, acceptedMs } = lookUp(waiting.id) ?? {};
      return waiting !== this.#sending && (!isUnpaced || acceptedMs !== undefined);
    };
    const dropped = this.#waiting.length > QUEUE_MAX ? this.#waiting.find(canDrop) : undefined;
    if (dropped !== undefined) this.#remove(dropped);
    this.#pump();
    return dropped?.id;
  }

  /**
   * Stops the queue. The current attempt may finish within the grace period; remaining notifications are sent after the
   * next startup.
   */
  async stop(graceMs: number): Promise<void> {
    this.#stopped = true;
    this.#timer?.cancel();
    this.#timer = undefined;
    if (this.#work === undefined) return;
    const timer = this.#options.clock.setTimer(() => this.#abort.abort(), graceMs);
    await this.#work;
    timer.cancel();
  }

  #pump(): void {
    if (this.#stopped) return;
    this.#work ??= this.#run().finally(() => {
      this.#work = undefined;
      this.#sleep();
    });
  }

  async #run(): Promise<void> {
    for (let next = this.#pickNext(); next !== undefined && !this.#stopped; next = this.#pickNext()) {
      this.#sending = next.waiting;
      await this.#attempt(next.waiting, next.notification, next.recipients);
      this.#sending = undefined;
    }
  }

  /**
   * Picks the oldest notification for a recipient who is not paused, so that a recovery is never reported before its
   * problem.
   */
  #pickNext() {
    const nowMs = this.#options.clock.monotonicMs();
    const isReady = (key: string) => (this.#pauses.get(key)?.untilMs ?? 0) <= nowMs;
    // During a mail server outage, this avoids scanning a thousand queued notifications whenever a new one arrives.
    if (!this.#options.receiver.recipients.some(isReady)) return undefined;
    /** Triggers with a start or end that has to wait. Their later changes must not overtake it. */
    const blocked = new Set<string>();
    for (const waiting of [...this.#waiting]) {
      const notification = this.#options.lookUp(waiting.id);
      if (notification === undefined) {
        this.#remove(waiting);
        continue;
      }
      const trigger = notification.isUnpaced && notification.reports[0]?.trigger;
      if (trigger && !isReady(waiting.id)) blocked.add(trigger);
      if (!isReady(waiting.id) || (trigger && blocked.has(trigger))) continue;
      const pending = this.#listPendingRecipients(notification);
      const recipients = pending.filter(isReady);
      if (recipients.length > 0 || pending.length === 0) return { waiting, notification, recipients };
    }
    return undefined;
  }

  #listPendingRecipients({ deliveredTo = [], rejectedBy = [] }: Notification): string[] {
    return this.#options.receiver.recipients.filter(
      (recipient) => !deliveredTo.includes(recipient) && !rejectedBy.includes(recipient),
    );
  }

  async #attempt(waiting: QueueEntry, notification: Notification, recipients: readonly string[]): Promise<void> {
    const { clock, onSettled, deferred } = this.#options;
    const delivery = await this.#deliver(notification, recipients);
    for (const recipient of delivery.delivered) this.#pauses.delete(recipient);
    for (const { recipient } of delivery.rejected) this.#pauses.delete(recipient);
    this.#lastRejection = delivery.rejected[0]?.reason ?? "";
    if (this.#stopped && delivery.deferred.length === recipients.length) return;

    const isExpired = clock.monotonicMs() >= waiting.giveUpAtMs;
    const rejected = isExpired ? [...delivery.rejected, ...delivery.deferred] : delivery.rejected;
    const remaining =
      delivery === NOTHING_SENT
        ? 0
        : this.#listPendingRecipients(notification).length - delivery.delivered.length - rejected.length;
    const reason = delivery.deferred[0]?.reason ?? "";
    // A notification that the server rejects must not block other notifications.
    if (delivery.isNotificationRejected === true) this.#pause(waiting.id, { reason });
    else for (const rejection of delivery.deferred) this.#pause(rejection.recipient, rejection);
    if (reason !== "" && !isExpired) deferred(reason);
    if (remaining === 0) this.#remove(waiting);
    if (remaining === 0 || delivery.delivered.length + rejected.length > 0) {
      onSettled(notification, { delivered: delivery.delivered, rejected, isLast: remaining === 0 });
    }
  }

  /**
   * Calls the receiver. Receivers are not supposed to throw, but errors are caught anyway so that other receivers are
   * not affected.
   */
  async #deliver(notification: Notification, recipients: readonly string[]): Promise<Delivery> {
    if (recipients.length === 0) return NOTHING_SENT;
    try {
      return await this.#options.receiver.deliver(notification, recipients, this.#abort.signal);
    } catch (error) {
      const reason = `BUG: ${getErrorMessage(error)}`;
      return { delivered: [], rejected: [], deferred: recipients.map((recipient) => ({ recipient, reason })) };
    }
  }

  #pause(key: string, { reason, retryAfterMs = 0 }: Pick<Undelivered, "reason" | "retryAfterMs">): void {
    const failures = this.#pauses.get(key)?.failures ?? 0;
    const maxDelayMs = failures < FAILURES_PER_HOUR ? RETRY_MAX_MS : RETRY_SLOW_MS;
    const delayMs = Math.max(retryAfterMs, Math.min(maxDelayMs, RETRY_FIRST_MS * 2 ** Math.min(failures, 20)));
    const untilMs = this.#options.clock.monotonicMs() + delayMs;
    this.#pauses.set(key, { failures: failures + 1, untilMs, reason });
  }

  /** Waits until the earliest pause ends. */
  #sleep(): void {
    this.#timer?.cancel();
    this.#timer = undefined;
    if (this.#stopped || this.#waiting.length === 0) return;
    const { clock } = this.#options;
    const nowMs = clock.monotonicMs();
    const ends = [...this.#pauses.values()].map(({ untilMs }) => untilMs).filter((untilMs) => untilMs > nowMs);
    this.#timer = clock.setTimer(() => this.#pump(), ends.length === 0 ? 0 : Math.min(...ends) - nowMs);
  }

  #remove(waiting: QueueEntry): void {
    this.#waiting = this.#waiting.filter((other) => other !== waiting);
    this.#pauses.delete(waiting.id);
  }
}
