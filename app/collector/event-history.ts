/** Alert events from memory, and older ones from the store. */
import type { AlertEvent } from "../../core/model/alerts/alert.js";
import type { EventStore } from "../../storage/event-store.js";
import type { EventSink } from "../../triggers/state/event-feed.js";

/**
 * @param recent newest first, at most `limit`, only older ones than `before`
 * @returns a function like `recent` that also reads the store
 */
export function eventHistory(
  recent: (limit: number, before?: number) => readonly AlertEvent[],
  store: Pick<EventStore, "read">,
): (limit: number, before?: number) => Promise<readonly AlertEvent[]> {
  return async (limit, before) => {
    const events = recent(limit, before);
    const oldest = events.at(-1)?.sequence ?? before;
    // Sequence 1 is the very first event.
    if (events.length >= limit || oldest === 1) return events;
    const older = await store.read({ limit: limit - events.length, beforeSequence: oldest });
    return [...events, ...older];
  };
}

/** Adapts the store to the trigger engine. */
export function eventKeeper(store: EventStore): EventSink {
  return {
    append: (events) => store.append(events),
    lastSequence: async () => (await store.read({ limit: 1 }))[0]?.sequence ?? 0,
  };
}
