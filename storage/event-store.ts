/** The interface for alert event stores. */
import type { AlertEvent } from "../core/model/alerts/alert.js";

/** Maximum number of events in one read; larger limits are capped at this. */
export const EVENTS_READ_MAX = 10_000;

export interface EventQuery {
  /** Maximum number of events; see EVENTS_READ_MAX. */
  readonly limit: number;
  /** Selects only events with a lower sequence number. If absent, the latest events are returned. */
  readonly beforeSequence?: number | undefined;
}

export interface EventStore {
  /**
   * Appends events atomically. Once the promise resolves, the events will survive a process exit. An event is skipped
   * if its sequence number already exists.
   */
  append(events: readonly AlertEvent[]): Promise<void>;

  /** Returns the matching events, newest first. */
  read(query: EventQuery): Promise<AlertEvent[]>;
}
