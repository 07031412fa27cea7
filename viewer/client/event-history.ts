/** The collector's events, as far back as they have been requested. They never change, so each is read only once. */
import type { AlertEvent } from "../../core/model/alerts/alert.js";
import { EVENTS_MAX } from "../../core/wire/query-port/request.js";
import type { AlertsResult } from "./client.js";
import type { CurrentState } from "./current-state.js";

/** More could not be distinguished on an axis. Each has up to about 8 kB of output. */
export const EVENTS_LOOKED_AT_MAX = 5_000;

export interface Events {
  /** Newest first, without gaps. */
  readonly events: readonly AlertEvent[];
  /** Older events of the requested time are missing. */
  readonly isCut: boolean;
}

export class EventHistory {
  readonly #current: Pick<CurrentState, "alerts">;
  #held: readonly AlertEvent[] = [];
  /** There are no older events than those held. */
  #isWhole = false;

  constructor(current: Pick<CurrentState, "alerts">) {
    this.#current = current;
  }

  /** @param read returns up to `count` events before that sequence, newest first; it may reject */
  async since(fromMs: number, read: (count: number, before: number) => Promise<AlertsResult>): Promise<Events> {
    this.#takeNewest();
    for (;;) {
      const oldest = this.#held.at(-1);
      if (oldest === undefined || oldest.timeMs < fromMs || this.#isWhole) return { events: this.#held, isCut: false };
      if (this.#held.length >= EVENTS_LOOKED_AT_MAX) return { events: this.#held, isCut: true };
      const { events } = await read(EVENTS_MAX, oldest.sequence);
      // Another request may have added them meanwhile.
      if (this.#held.at(-1) !== oldest) continue;
      this.#held = [...this.#held, ...events];
      this.#isWhole = events.length < EVENTS_MAX;
    }
  }

  #takeNewest(): void {
    const { events } = this.#current.alerts;
    const oldest = events.at(-1);
    const at = this.#held.findIndex(({ sequence }) => sequence === oldest?.sequence);
    // Otherwise it is another collector, or so much has happened that there is a gap.
    const isContinued = at >= 0 && this.#held[at]?.timeMs === oldest?.timeMs;
    const older = isContinued ? this.#held.slice(at + 1) : [];
    const kept = older.slice(0, EVENTS_LOOKED_AT_MAX);
    this.#isWhole = this.#isWhole && isContinued && kept.length === older.length;
    this.#held = [...events, ...kept];
  }
}
