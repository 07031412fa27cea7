import type { Clock, Timer } from "../../core/base/clock.js";
import { getErrorMessage } from "../../core/base/errors.js";
import { findFirstIndex } from "../../core/base/first-index.js";
import type { Logger } from "../../core/base/log.js";
import type { AlertEvent } from "../../core/model/alerts/alert.js";

export const EVENTS_MAX = 10_000;

/**
 * Limit on the total size of the retained events. Command output takes up to 8 KiB per event, so 10,000 such events
 * would need 80 MB.
 */
export const EVENT_CHARACTERS_MAX = 16 * 2 ** 20;

/** An in-memory buffer of the latest events, bounded by count and size. */
export class EventRing {
  /** The events, oldest first. */
  #events: AlertEvent[] = [];
  #characters = 0;

  push(event: AlertEvent): void {
    this.#events.push(event);
    this.#characters += estimateCharacters(event);
    while (this.length > EVENTS_MAX || (this.#characters > EVENT_CHARACTERS_MAX && this.length > 1)) {
      this.#characters -= estimateCharacters(this.#events.shift() as AlertEvent);
    }
  }

  get length(): number {
    return this.#events.length;
  }

  clear(): void {
    this.#events = [];
    this.#characters = 0;
  }

  /** Returns all events, oldest first. */
  all(): readonly AlertEvent[] {
    return this.#events;
  }

  /** Returns up to `limit` events after the given sequence number, oldest first. */
  after(sequence: number, limit: number): AlertEvent[] {
    const from = this.#indexAfter(sequence);
    return this.#events.slice(from, from + limit);
  }

  /** Returns up to `limit` events before the given sequence number, newest first. */
  newest(limit: number, beforeSequence = Number.POSITIVE_INFINITY): AlertEvent[] {
    const end = this.#indexAfter(beforeSequence - 1);
    return this.#events.slice(Math.max(0, end - limit), end).reverse();
  }

  /** Returns the index of the first event after the given sequence number. Events are sorted by sequence number. */
  #indexAfter(sequence: number): number {
    return findFirstIndex(0, this.#events.length, (i) => (this.#events[i] as AlertEvent).sequence > sequence);
  }
}

function estimateCharacters(event: AlertEvent): number {
  // Field names, timestamps and braces take about 200 characters.
  let sum = 200 + event.message.length;
  for (const value of Object.values(event.details)) sum += value.length;
  return sum;
}

export interface EventSink {
  /** Stores the events, skipping any whose sequence number is already stored. */
  append(events: readonly AlertEvent[]): Promise<void> | void;
  /**
   * Returns the highest sequence number in the archive, or 0 if it is empty. If the journal is lost, numbering resumes
   * from that number.
   */
  lastSequence?(): Promise<number>;
}

export interface EventFeedOptions {
  readonly sink: EventSink;
  readonly ring: EventRing;
  /** Provides the sequence number of the latest event in the journal. */
  readonly recorded: { readonly recordedSequence: number };
  readonly clock: Clock;
  readonly logger: Logger;
}

const BATCH_MAX = 500;
const RETRY_MS = 5_000;

/**
 * Feeds recorded events to an archive for long-term retention. After each restart, all available events are sent again,
 * and the archive ignores duplicates.
 */
export class EventFeed {
  readonly #options: EventFeedOptions;
  #writtenSequence = 0;
  #work: Promise<void> | undefined;
  #retry: Timer | undefined;
  #stopped = false;

  constructor(options: EventFeedOptions) {
    this.#options = options;
  }

  /** Starts writing any new events. Call this whenever new events may be available. */
  wake(): void {
    if (this.#stopped || this.#retry !== undefined || !this.#hasWork()) return;
    this.#work ??= this.#writeEvents().finally(() => {
      this.#work = undefined;
      this.wake();
    });
  }

  /** Waits for the current write to finish. Events that could not be written are retried after the next startup. */
  async stop(): Promise<void> {
    this.wake();
    this.#stopped = true;
    this.#retry?.cancel();
    await this.#work;
  }

  #hasWork(): boolean {
    return this.#writtenSequence < this.#options.recorded.recordedSequence;
  }

  async #writeEvents(): Promise<void> {
    const { sink, ring, recorded, clock, logger } = this.#options;
    // A frame can produce dozens of events at once, so yield first in order to batch them.
    await undefined;
    try {
      while (this.#hasWork()) {
        const lastRecorded = recorded.recordedSequence;
        const events = ring.after(this.#writtenSequence, BATCH_MAX).filter(({ sequence }) => sequence <= lastRecorded);
        await sink.append(events);
        this.#writtenSequence = events.length < BATCH_MAX ? lastRecorded : (events.at(-1)?.sequence ?? lastRecorded);
      }
    } catch (error) {
      logger.warn({ error: getErrorMessage(error) }, "events could not be written to the archive, will retry");
      if (this.#stopped) return;
      this.#retry = clock.setTimer(() => {
        this.#retry = undefined;
        this.wake();
      }, RETRY_MS);
    }
  }
}
