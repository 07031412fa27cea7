import type { AlertEvent } from "../../core/model/alerts/alert.js";
import { EVENTS_MAX } from "../../core/wire/query-port/request.js";
import type { AlertsResult } from "./client.js";
import type { CurrentState } from "./current-state.js";

/**
 * Maximum number of events to scan. A time axis cannot usefully show more, and each event can include about 8 kB of
 * output.
 */
export const EVENTS_SCANNED_MAX = 5_000;

export interface Events {
  /** A contiguous run of events, newest first. */
  readonly events: readonly AlertEvent[];
  /** Whether older events in the requested range are missing. */
  readonly isCut: boolean;
}

/**
 * Caches the collector's events back to the earliest time requested so far. Events are immutable, so each is read only
 * once.
 */
export class EventHistory {
  readonly #current: Pick<CurrentState, "alerts">;
  #cached: readonly AlertEvent[] = [];
  /** Whether the cache reaches back to the oldest event. */
  #isComplete = false;

  constructor(current: Pick<CurrentState, "alerts">) {
    this.#current = current;
  }

  /**
   * Returns the events since `fromMs`, reading older events into the cache as needed.
   * @param read returns up to `count` events before the given sequence number, newest first; may reject
   */
  async since(fromMs: number, read: (count: number, before: number) => Promise<AlertsResult>): Promise<Events> {
    this.#mergeNewest();
    for (;;) {
      const oldest = this.#cached.at(-1);
      if (oldest === undefined || oldest.timeMs < fromMs || this.#isComplete)
        return { events: this.#cached, isCut: false };
      if (this.#cached.length >= EVENTS_SCANNED_MAX) return { events: this.#cached, isCut: true };
      const { events } = await read(EVENTS_MAX, oldest.sequence);
      // Another request may have cached these events in the meantime.
      if (this.#cached.at(-1) !== oldest) continue;
      this.#cached = [...this.#cached, ...events];
      this.#isComplete = events.length < EVENTS_MAX;
    }
  }

  #mergeNewest(): void {
    const { events } = this.#current.alerts;
    const oldest = events.at(-1);
    const at = this.#cached.findIndex(({ sequence }) => sequence === oldest?.sequence);
    // If the new events do not overlap the cached ones, either the collector has changed or too many events arrived
    // between polls.
    const isContiguous = at >= 0 && this.#cached[at]?.timeMs === oldest?.timeMs;
    const older = isContiguous ? this.#cached.slice(at + 1) : [];
    const retained = older.slice(0, EVENTS_SCANNED_MAX);
    this.#isComplete = this.#isComplete && isContiguous && retained.length === older.length;
    this.#cached = [...events, ...retained];
  }
}
