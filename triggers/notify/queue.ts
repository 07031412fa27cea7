/**
 * Sends notifications to one receiver, in order, until all recipients have them. Recipients do not wait for each other: a full
 * mailbox delays nobody else.
 */

import type { Clock, Timer } from "../../core/base/clock.js";
import { messageOf } from "../../core/base/errors.js";
import { HOUR_MS } from "../../core/model/util/duration.js";
import type { Notification } from "../state/incident.js";
import { type Delivery, NOTHING_SENT, type Receiver, type Undelivered } from "./receiver.js";

/** More notifications than anyone would read after an outage. */
export const QUEUE_MAX = 1_000;

const RETRY_FIRST_MS = 1_000;
/** Notifications may be urgent, and must not wait long after an outage of the mail server. */
const RETRY_MAX_MS = 30_000;
/** After an hour of failures. */
const RETRY_LATER_MS = 2 * 60_000;
const FAILURES_OF_AN_HOUR = 120;

/** After a day, nobody needs the notification. */
export const GIVE_UP_MS = 24 * HOUR_MS;

/** The final results of an attempt. */
export interface Settled {
  readonly delivered: readonly string[];
  /** Who will not get it, and why. */
  readonly rejected: readonly Undelivered[];
  /** Whether no recipients are left. */
  readonly isLast: boolean;
}

export interface QueueHealth {
  readonly receiver: string;
  readonly queued: number;
  /** Why a recipient is waiting or did not get the last notification; "" if all is well. */
  readonly message: string;
}

export interface QueueOptions {
  readonly name: string;
  readonly receiver: Receiver;
  readonly clock: Clock;
  /** @returns undefined if the notification is no longer needed */
  readonly lookUp: (id: string) => Notification | undefined;
  /** Must record the outcome so that lookUp returns it. */
  readonly settled: (notification: Notification, outcome: Settled) => void;
  /** Called when an attempt failed and will be repeated. */
  readonly deferred: (reason: string) => void;
}

interface Waiting {
  readonly id: string;
  /** Monotonic ms. */
  readonly giveUpAtMs: number;
}

interface Pause {
  readonly failures: number;
  /** Monotonic ms. */
  readonly untilMs: number;
  readonly reason: string;
}

export class ReceiverQueue {
  readonly #options: QueueOptions;
  readonly #abort = new AbortController();
  /** By recipient, or by id if the notification itself was rejected. */
  readonly #pauses = new Map<string, Pause>();
  #waiting: Waiting[] = [];
  #sending: Waiting | undefined;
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

  /** @returns the id of the oldest notification if it was dropped to make room */
  push({ id, createdMs }: Notification): string | undefined {
    const { clock } = this.#options;
    // The wall clock may have been set since the notification was created.
    const ageMs = Math.min(GIVE_UP_MS, Math.max(0, clock.nowMs() - createdMs));
    this.#waiting.push({ id, giveUpAtMs: clock.monotonicMs() + GIVE_UP_MS - ageMs });
    const dropped =
      this.#waiting.length > QUEUE_MAX ? this.#waiting.find((waiting) => waiting !== this.#sending) : undefined;
    if (dropped !== undefined) this.#remove(dropped);
    this.#go();
    return dropped?.id;
  }

  /** The current attempt may finish within the time; the rest is sent after the next start. */
  async stop(graceMs: number): Promise<void> {
    this.#stopped = true;
    this.#timer?.cancel();
    this.#timer = undefined;
    if (this.#work === undefined) return;
    const timer = this.#options.clock.setTimer(() => this.#abort.abort(), graceMs);
    await this.#work;
    timer.cancel();
  }

  #go(): void {
    if (this.#stopped) return;
    this.#work ??= this.#run().finally(() => {
      this.#work = undefined;
      this.#sleep();
    });
  }

  async #run(): Promise<void> {
    for (let next = this.#next(); next !== undefined && !this.#stopped; next = this.#next()) {
      this.#sending = next.waiting;
      await this.#attempt(next.waiting, next.notification, next.recipients);
      this.#sending = undefined;
    }
  }

  /** The oldest notification for a recipient who is not paused: nobody should read about a recovery before the problem. */
  #next() {
    const nowMs = this.#options.clock.monotonicMs();
    const isReady = (key: string) => (this.#pauses.get(key)?.untilMs ?? 0) <= nowMs;
    // During an outage of the mail server, this avoids searching a thousand notifications for each new one.
    if (!this.#options.receiver.recipients.some(isReady)) return undefined;
    for (const waiting of [...this.#waiting]) {
      const notification = this.#options.lookUp(waiting.id);
      if (notification === undefined) {
        this.#remove(waiting);
        continue;
      }
      if (!isReady(waiting.id)) continue;
      const open = this.#openFor(notification);
      const recipients = open.filter(isReady);
      if (recipients.length > 0 || open.length === 0) return { waiting, notification, recipients };
    }
    return undefined;
  }

  #openFor({ deliveredTo = [], rejectedBy = [] }: Notification): string[] {
    return this.#options.receiver.recipients.filter(
      (recipient) => !deliveredTo.includes(recipient) && !rejectedBy.includes(recipient),
    );
  }

  async #attempt(waiting: Waiting, notification: Notification, recipients: readonly string[]): Promise<void> {
    const { clock, settled, deferred } = this.#options;
    const delivery = await this.#deliver(notification, recipients);
    for (const recipient of delivery.delivered) this.#pauses.delete(recipient);
    for (const { recipient } of delivery.rejected) this.#pauses.delete(recipient);
    this.#lastRejection = delivery.rejected[0]?.reason ?? "";
    if (this.#stopped && delivery.deferred.length === recipients.length) return;

    const isOld = clock.monotonicMs() >= waiting.giveUpAtMs;
    const rejected = isOld ? [...delivery.rejected, ...delivery.deferred] : delivery.rejected;
    const left =
      delivery === NOTHING_SENT ? 0 : this.#openFor(notification).length - delivery.delivered.length - rejected.length;
    const reason = delivery.deferred[0]?.reason ?? "";
    // Other notifications must not wait for one that the server rejects.
    if (delivery.isNotificationRejected === true) this.#pause(waiting.id, { reason });
    else for (const rejection of delivery.deferred) this.#pause(rejection.recipient, rejection);
    if (reason !== "" && !isOld) deferred(reason);
    if (left === 0) this.#remove(waiting);
    if (left === 0 || delivery.delivered.length + rejected.length > 0) {
      settled(notification, { delivered: delivery.delivered, rejected, isLast: left === 0 });
    }
  }

  /** Receivers must not reject; if one does, it must not affect others. */
  async #deliver(notification: Notification, recipients: readonly string[]): Promise<Delivery> {
    if (recipients.length === 0) return NOTHING_SENT;
    try {
      return await this.#options.receiver.deliver(notification, recipients, this.#abort.signal);
    } catch (error) {
      const reason = `BUG: ${messageOf(error)}`;
      return { delivered: [], rejected: [], deferred: recipients.map((recipient) => ({ recipient, reason })) };
    }
  }

  #pause(key: string, { reason, retryAfterMs = 0 }: Pick<Undelivered, "reason" | "retryAfterMs">): void {
    const failures = this.#pauses.get(key)?.failures ?? 0;
    const mostMs = failures < FAILURES_OF_AN_HOUR ? RETRY_MAX_MS : RETRY_LATER_MS;
    const delayMs = Math.max(retryAfterMs, Math.min(mostMs, RETRY_FIRST_MS * 2 ** Math.min(failures, 20)));
    const untilMs = this.#options.clock.monotonicMs() + delayMs;
    this.#pauses.set(key, { failures: failures + 1, untilMs, reason });
  }

  /** Waits until the first pause ends. */
  #sleep(): void {
    this.#timer?.cancel();
    this.#timer = undefined;
    if (this.#stopped || this.#waiting.length === 0) return;
    const { clock } = this.#options;
    const nowMs = clock.monotonicMs();
    const ends = [...this.#pauses.values()].map(({ untilMs }) => untilMs).filter((untilMs) => untilMs > nowMs);
    this.#timer = clock.setTimer(() => this.#go(), ends.length === 0 ? 0 : Math.min(...ends) - nowMs);
  }

  #remove(waiting: Waiting): void {
    this.#waiting = this.#waiting.filter((other) => other !== waiting);
    this.#pauses.delete(waiting.id);
  }
}
