import type { Clock, Timer } from "../../core/base/clock.js";
import { DAY_MS } from "../../core/model/util/duration.js";
import type { Notification } from "../state/incident.js";
import { attemptDelivery, type Delivery, NOTHING_SENT, type Receiver, type Undelivered } from "./receiver.js";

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

/** How long to keep retrying. An outage can last a long weekend, and after a week the weekly report takes over. */
export const GIVE_UP_MS = 7 * DAY_MS;

/** The final outcomes of a delivery attempt. */
export interface AttemptResult {
  readonly delivered: readonly string[];
  /** Recipients who will not receive the notification, with the reason for each failure. */
  readonly rejected: readonly Undelivered[];
  /** Whether Grate gave up, as opposed to the receiver refusing the notification. */
  readonly isDropped: boolean;
  /** Whether all recipients now have a final outcome. */
  readonly isLast: boolean;
  /** The queued notifications that the attempt stood for, oldest first. There are several if they were merged. */
  readonly parts: readonly { readonly notification: Notification; readonly isLast: boolean }[];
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
  /**
   * Turns the queued notifications about an incident, oldest first, into the one that is sent. If absent, each
   * notification is sent separately and unchanged.
   */
  readonly merge?: ((queued: readonly Notification[]) => Notification) | undefined;
  /** Called with the receiver's response to each attempt. */
  readonly onAttempt?: (delivery: Delivery) => void;
  /** How long to keep retrying; defaults to GIVE_UP_MS. */
  readonly giveUpMs?: number;
  /** Called when an attempt failed and will be retried. */
  readonly deferred: (reason: string) => void;
}

interface QueueEntry {
  readonly id: string;
  /** Deadline on the monotonic clock. */
  readonly giveUpAtMs: number;
}

interface Queued {
  readonly entry: QueueEntry;
  readonly notification: Notification;
}

/** The notifications to send as one, oldest first, and the recipients who are waiting for all of them. */
interface Attempt {
  readonly batch: readonly [Queued, ...Queued[]];
  readonly recipients: readonly string[];
}

interface Pause {
  readonly failures: number;
  /** End of the pause on the monotonic clock. */
  readonly untilMs: number;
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
  #sending: ReadonlySet<QueueEntry> = new Set();
  #work: Promise<void> | undefined;
  #timer: Timer | undefined;
  #stopped = false;

  constructor(options: QueueOptions) {
    this.#options = options;
  }

  /** Number of queued notifications. */
  get length(): number {
    return this.#waiting.length;
  }

  /**
   * Queues notifications, oldest first.
   * @returns the IDs of the oldest notifications if they had to be dropped to make room
   */
  push(...notifications: readonly Notification[]): string[] {
    const { clock, lookUp, giveUpMs = GIVE_UP_MS } = this.#options;
    for (const { id, createdMs } of notifications) {
      // The wall clock may have been adjusted since the notification was created.
      const ageMs = Math.min(giveUpMs, Math.max(0, clock.nowMs() - createdMs));
      this.#waiting.push({ id, giveUpAtMs: clock.monotonicMs() + giveUpMs - ageMs });
    }
    // The policy limits the starts and ends that no recipient has accepted yet, so they need not be dropped here.
    const canDrop = (entry: QueueEntry) => {
      const { isUnpaced, acceptedMs } = lookUp(entry.id) ?? {};
      return !this.#sending.has(entry) && (!isUnpaced || acceptedMs !== undefined);
    };
    const excess = this.#waiting.length - QUEUE_MAX;
    const dropped = excess > 0 ? this.#waiting.filter(canDrop).slice(0, excess) : [];
    for (const entry of dropped) this.#remove(entry);
    this.#pump();
    return dropped.map(({ id }) => id);
  }

  /** Whether a notification that the receiver has refused is waiting for its next attempt. */
  get hasRefused(): boolean {
    return this.#waiting.some((entry) => !this.#sending.has(entry) && this.#pauses.has(entry.id));
  }

  /** Retries at once, because there is evidence that the receiver works again. */
  resume(): void {
    this.#pauses.clear();
    this.#pump();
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
      this.#sending = new Set(next.batch.map(({ entry }) => entry));
      await this.#attempt(next);
      this.#sending = new Set();
    }
  }

  /**
   * Picks the oldest notification for a recipient who is not paused. It never overtakes an earlier one about the same
   * incident, so that a recovery is never reported before its problem.
   */
  #pickNext(): Attempt | undefined {
    const { clock, receiver, lookUp } = this.#options;
    const nowMs = clock.monotonicMs();
    const isReady = (key: string) => (this.#pauses.get(key)?.untilMs ?? 0) <= nowMs;
    // During a mail server outage, this avoids scanning a thousand queued notifications whenever a new one arrives.
    if (!receiver.recipients.some(isReady)) return undefined;
    const queued = this.#waiting.flatMap((entry) => {
      const notification = lookUp(entry.id);
      if (notification === undefined) this.#remove(entry);
      return notification === undefined ? [] : [{ entry, notification }];
    });
    const blocked = new Set<string>();
    for (const head of queued) {
      const pending = this.#listPendingRecipients(head.notification);
      if (pending.length === 0) return { batch: [head], recipients: [] };
      // A machine identifies alerts by their labels, so its changes stay in order across the incidents of a trigger.
      const { reports, isUnpaced } = head.notification;
      const listKeys = (recipient: string) =>
        reports.map(({ incident, trigger }) => `${isUnpaced ? trigger : incident} ${recipient}`);
      const ready = pending.filter(isReady);
      const recipients = isReady(head.entry.id)
        ? ready.filter((recipient) => !listKeys(recipient).some((key) => blocked.has(key)))
        : [];
      if (recipients.length > 0) return this.#createAttempt(head, recipients, queued);
      for (const key of ready.flatMap(listKeys)) blocked.add(key);
    }
    return undefined;
  }

  /** Adds the notifications that can be merged with `head`. Recipients who lack different ones get their turn next. */
  #createAttempt(head: Queued, recipients: readonly string[], queued: readonly Queued[]): Attempt {
    if (this.#options.merge === undefined) return { batch: [head], recipients };
    const later = findRelated(head, queued.slice(queued.indexOf(head) + 1));
    const lacks = (recipient: string, { notification }: Queued) => isPending(recipient, notification);
    const [first] = recipients as [string];
    return {
      batch: [head, ...later.filter((other) => lacks(first, other))],
      recipients: recipients.filter((recipient) =>
        later.every((other) => lacks(recipient, other) === lacks(first, other)),
      ),
    };
  }

  #listPendingRecipients(notification: Notification): string[] {
    return this.#options.receiver.recipients.filter((recipient) => isPending(recipient, notification));
  }

  async #attempt({ batch, recipients }: Attempt): Promise<void> {
    const { clock, onAttempt, onSettled, deferred } = this.#options;
    const { sent, delivery } = await this.#deliver({ batch, recipients });
    for (const recipient of delivery.delivered) this.#pauses.delete(recipient);
    for (const { recipient } of delivery.rejected) this.#pauses.delete(recipient);
    if (this.#stopped && delivery.deferred.length === recipients.length) return;
    onAttempt?.(delivery);

    const reason = delivery.deferred[0]?.reason ?? "";
    const isDropped = reason !== "" && batch.every(({ entry }) => clock.monotonicMs() >= entry.giveUpAtMs);
    const rejected = isDropped ? [...delivery.rejected, ...delivery.deferred] : delivery.rejected;
    const settledCount = delivery.delivered.length + rejected.length;
    // A notification that the server rejects must not block notifications about other incidents.
    if (delivery.isNotificationRejected === true) this.#pause(batch[0].entry.id);
    else for (const { recipient, retryAfterMs } of delivery.deferred) this.#pause(recipient, retryAfterMs);
    if (reason !== "" && !isDropped) deferred(reason);
    if (settledCount === 0 && delivery !== NOTHING_SENT) return;
    const parts = batch.map(({ entry, notification }) => {
      const isLast = delivery === NOTHING_SENT || this.#listPendingRecipients(notification).length === settledCount;
      if (isLast) this.#remove(entry);
      return { notification, isLast };
    });
    const isLast = parts.every((part) => part.isLast);
    onSettled(sent, { delivered: delivery.delivered, rejected, isDropped, isLast, parts });
  }

  async #deliver({ batch, recipients }: Attempt): Promise<{ sent: Notification; delivery: Delivery }> {
    const { receiver, merge } = this.#options;
    let sent = batch[0].notification;
    if (recipients.length === 0) return { sent, delivery: NOTHING_SENT };
    const delivery = await attemptDelivery(recipients, () => {
      sent = merge?.(batch.map(({ notification }) => notification)) ?? sent;
      return receiver.deliver(sent, recipients, this.#abort.signal);
    });
    return { sent, delivery };
  }

  #pause(key: string, retryAfterMs = 0): void {
    const failures = this.#pauses.get(key)?.failures ?? 0;
    const maxDelayMs = failures < FAILURES_PER_HOUR ? RETRY_MAX_MS : RETRY_SLOW_MS;
    const delayMs = Math.max(retryAfterMs, Math.min(maxDelayMs, RETRY_FIRST_MS * 2 ** Math.min(failures, 20)));
    const untilMs = this.#options.clock.monotonicMs() + delayMs;
    this.#pauses.set(key, { failures: failures + 1, untilMs });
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

function isPending(recipient: string, { deliveredTo = [], rejectedBy = [] }: Notification): boolean {
  return !deliveredTo.includes(recipient) && !rejectedBy.includes(recipient);
}

/** Finds the notifications that share an incident with `head`, directly or through a digest. Their order is kept. */
function findRelated(head: Queued, others: readonly Queued[]): Queued[] {
  const listIncidents = ({ notification }: Queued) => notification.reports.map(({ incident }) => incident);
  const incidents = new Set(listIncidents(head));
  for (;;) {
    const { size } = incidents;
    const related = others.filter((other) => listIncidents(other).some((incident) => incidents.has(incident)));
    for (const incident of related.flatMap(listIncidents)) incidents.add(incident);
    if (incidents.size === size) return related;
  }
}
