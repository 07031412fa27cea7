/**
 * Hands recorded events to an archive, which keeps them for longer than memory does. After each start, it gets all available
 * events again, and ignores those that it already has.
 */
import type { Clock, Timer } from "../../core/base/clock.js";
import { messageOf } from "../../core/base/errors.js";
import { firstIndex } from "../../core/base/first-index.js";
import type { Logger } from "../../core/base/log.js";
import type { AlertEvent } from "../../core/model/alerts/alert.js";

export const EVENTS_MAX = 10_000;

/** Outputs of commands take up to 8 KiB per event: 10,000 of those would be 80 MB. */
export const EVENT_CHARACTERS_MAX = 16 * 2 ** 20;

/** The latest events in memory, limited by number and size. */
export class EventRing {
  /** Oldest first. */
  #events: AlertEvent[] = [];
  #characters = 0;

  push(event: AlertEvent): void {
    this.#events.push(event);
    this.#characters += charactersOf(event);
    while (this.length > EVENTS_MAX || (this.#characters > EVENT_CHARACTERS_MAX && this.length > 1)) {
      this.#characters -= charactersOf(this.#events.shift() as AlertEvent);
    }
  }

  get length(): number {
    return this.#events.length;
  }

  clear(): void {
    this.#events = [];
    this.#characters = 0;
  }

  /** Oldest first. */
  all(): readonly AlertEvent[] {
    return this.#events;
  }

  /** @returns events after the given sequence, oldest first, at most `limit` */
  after(sequence: number, limit: number): AlertEvent[] {
    const from = this.#indexBehind(sequence);
    return this.#events.slice(from, from + limit);
  }

  /** @returns events before the given sequence, newest first, at most `limit` */
  newest(limit: number, beforeSequence = Number.POSITIVE_INFINITY): AlertEvent[] {
    const end = this.#indexBehind(beforeSequence - 1);
    return this.#events.slice(Math.max(0, end - limit), end).reverse();
  }

  /** Index of the first event with a greater sequence; sequences are ascending. */
  #indexBehind(sequence: number): number {
    return firstIndex(0, this.#events.length, (i) => (this.#events[i] as AlertEvent).sequence > sequence);
  }
}

function charactersOf(event: AlertEvent): number {
  // Names, times and braces take about 200.
  let sum = 200 + event.message.length;
  for (const value of Object.values(event.details)) sum += value.length;
  return sum;
}

export interface EventSink {
  /** Idempotent by sequence. */
  append(events: readonly AlertEvent[]): Promise<void> | void;
  /** Greatest sequence in the archive, 0 if it is empty. If the journal is lost, numbering continues after it. */
  lastSequence?(): Promise<number>;
}

export interface EventFeedOptions {
  readonly sink: EventSink;
  readonly ring: EventRing;
  /** Events up to its recordedSequence are in the journal. */
  readonly recorded: { readonly recordedSequence: number };
  readonly clock: Clock;
  readonly logger: Logger;
}

const BATCH_MAX = 500;
const RETRY_MS = 5_000;

export class EventFeed {
  readonly #options: EventFeedOptions;
  #given = 0;
  #work: Promise<void> | undefined;
  #retry: Timer | undefined;
  #stopped = false;

  constructor(options: EventFeedOptions) {
    this.#options = options;
  }

  /** Call this when there may be new events. */
  poke(): void {
    if (this.#stopped || this.#retry !== undefined || !this.#hasWork()) return;
    this.#work ??= this.#give().finally(() => {
      this.#work = undefined;
      this.poke();
    });
  }

  /** Waits for the current write. Events that could not be written are written after the next start. */
  async stop(): Promise<void> {
    this.poke();
    this.#stopped = true;
    this.#retry?.cancel();
    await this.#work;
  }

  #hasWork(): boolean {
    return this.#given < this.#options.recorded.recordedSequence;
  }

  async #give(): Promise<void> {
    const { sink, ring, recorded, clock, logger } = this.#options;
    // A frame can cause dozens of events at once; handle them together.
    await undefined;
    try {
      while (this.#hasWork()) {
        const through = recorded.recordedSequence;
        const events = ring.after(this.#given, BATCH_MAX).filter(({ sequence }) => sequence <= through);
        await sink.append(events);
        this.#given = events.length < BATCH_MAX ? through : (events.at(-1)?.sequence ?? through);
      }
    } catch (error) {
      logger.warn({ error: messageOf(error) }, "events could not be written to the archive, will retry");
      if (this.#stopped) return;
      this.#retry = clock.setTimer(() => {
        this.#retry = undefined;
        this.poke();
      }, RETRY_MS);
    }
  }
}
