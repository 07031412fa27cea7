/** Connects the trigger engine's alert events to the event store. */
import type { AlertEvent } from "../../core/model/alerts/alert.js";
import type { EventStore } from "../../storage/event-store.js";
import type { EventSink } from "../../triggers/state/event-feed.js";

/**
 * Creates an alert event reader that calls `recent` first and falls back to the store for older events.
 * @param recent returns at most `limit` events from memory that are older than `before`, newest first
 */
export function createEventReader(
  recent: (limit: number, before?: number) => readonly AlertEvent[],
  store: Pick<EventStore, "read">,
): (limit: number, before?: number) => Promise<readonly AlertEvent[]> {
  return async (limit, before) => {
    const events = recent(limit, before);
    const oldest = events.at(-1)?.sequence ?? before;
    // Sequence numbers start at 1, so there is nothing older than event 1.
    if (events.length >= limit || oldest === 1) return events;
    const older = await store.read({ limit: limit - events.length, beforeSequence: oldest });
    return [...events, ...older];
  };
}

/** Wraps the event store in the sink interface that the trigger engine expects. */
export function createEventSink(store: EventStore): EventSink {
  return {
    append: (events) => store.append(events),
    lastSequence: async () => (await store.read({ limit: 1 }))[0]?.sequence ?? 0,
  };
}
