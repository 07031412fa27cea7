/** The interface of a store for alert events. */
import type { AlertEvent } from "../core/model/alerts/alert.js";

/** Maximum number of events in one read; larger limits are reduced to it. */
export const EVENTS_READ_MAX = 10_000;

export interface EventQuery {
  /** Maximum number of events, see EVENTS_READ_MAX. */
  readonly limit: number;
  /** Only events with a lower sequence number; absent: the latest. */
  readonly beforeSequence?: number | undefined;
}

export interface EventStore {
  /**
   * Resolves when the events survive the end of the process. All or nothing.
   * Events whose sequence number exists already are skipped.
   */
  append(events: readonly AlertEvent[]): Promise<void>;

  /** Newest first. */
  read(query: EventQuery): Promise<AlertEvent[]>;
}
