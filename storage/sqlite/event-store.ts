import type { Database } from "better-sqlite3";
import type { AlertEvent } from "../../core/model/alerts/alert.js";
import { requireSequences } from "../batch.js";
import { EVENTS_READ_MAX, type EventQuery, type EventStore } from "../event-store.js";
import { withDatabase } from "./sqlite-errors.js";

/** Maximum number of stored events (about 500 MB). Beyond this limit, the oldest events are deleted. */
const EVENTS_MAX = 1_000_000;

/** Stores alert events as JSON in the same SQLite file as the samples, keyed by sequence number. */
export class SqliteEventStore implements EventStore {
  readonly #db: Database;
  readonly #file: string;
  readonly #append: (events: readonly AlertEvent[]) => void;
  readonly #read;

  /**
   * Creates a store on an open database.
   * @param db the result of openDatabase; the archive is responsible for closing it
   * @param file the path to use in messages
   */
  constructor(db: Database, file: string, eventsMax = EVENTS_MAX) {
    this.#db = db;
    this.#file = file;
    const insert = db.prepare<[number, number, string]>(
      "INSERT INTO event (sequence, time_ms, json) VALUES (?, ?, ?) ON CONFLICT DO NOTHING",
    );
    const trim = db.prepare<[number]>("DELETE FROM event WHERE sequence <= (SELECT max(sequence) FROM event) - ?");
    this.#append = db.transaction((events: readonly AlertEvent[]) => {
      requireSequences(events);
      for (const event of events) insert.run(event.sequence, event.timeMs, JSON.stringify(event));
      // Sequence numbers are consecutive, so the excess events can be found by subtraction, without counting rows.
      if (events.length > 0) trim.run(eventsMax);
    }).immediate;
    this.#read = db
      .prepare<[number, number], string>("SELECT json FROM event WHERE sequence < ? ORDER BY sequence DESC LIMIT ?")
      .pluck();
  }

  async append(events: readonly AlertEvent[]): Promise<void> {
    withDatabase(this.#db, this.#file, "append to", () => this.#append(events));
  }

  async read({ limit, beforeSequence = Number.MAX_SAFE_INTEGER }: EventQuery): Promise<AlertEvent[]> {
    return withDatabase(this.#db, this.#file, "read", () => {
      // SQLite interprets a negative limit as "no limit".
      const count = Math.max(0, Math.min(Math.floor(limit), EVENTS_READ_MAX)) || 0;
      return this.#read.all(beforeSequence, count).map((json) => JSON.parse(json) as AlertEvent);
    });
  }
}
