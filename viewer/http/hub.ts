import type { Clock, Timer } from "../../core/base/clock.js";
import type { Component } from "../../core/base/component.js";
import type { Sender } from "../../core/base/sender.js";
import { ClientLimit } from "../../core/net/client-limit.js";
import type { ChangesDocument } from "../../core/wire/query-port/changes.js";
import type { CurrentState } from "../client/current-state.js";
import { buildAlertsEvent, buildTick } from "./views/overview.js";

/**
 * Maximum number of event streams. A browser opens one stream per visible tab, so this allows a few tabs for each staff
 * member.
 */
export const LISTENERS_MAX = 256;
/**
 * Maximum backlog per stream, equivalent to about 25 ticks for 1,000 hosts (20 kB each). A browser that falls further
 * behind is disconnected and then reconnects.
 */
export const PENDING_BYTES_MAX = 512 * 1_024;
/** Heartbeat interval. Proxies close streams that have been idle for 30 to 60 s. */
export const HEARTBEAT_MS = 15_000;

/** The destination of a page's event stream. */
export interface EventSink {
  readonly sender: Sender;
  /** Bytes written but not yet sent. */
  readonly pendingBytes: number;
  write(text: string): void;
  /** Closes the connection immediately. */
  drop(): void;
}

/** Describes the updates that a page wants to receive. */
export interface Subscription {
  /** The metric whose values are included in ticks, or null for none. */
  readonly metric: string | null;
  /** Version of the data that the page already has, or "" if it has none. */
  readonly version: string;
}

interface Listener {
  readonly sink: EventSink;
  readonly interest: Subscription;
}

/** Sends live updates to all open pages. Events are serialised once per metric, not once per page. */
export class Hub implements Component {
  readonly #current: CurrentState;
  readonly #clock: Clock;
  readonly #listeners = new Set<Listener>();
  /** Connection slots. A page that loses its slot reconnects without missing any updates. */
  readonly #slots = new ClientLimit(LISTENERS_MAX);
  #heartbeat: Timer | undefined;
  #unsubscribe: () => void = () => {};
  #stopped = false;
  /** Number of pages disconnected since startup for reading too slowly. */
  dropped = 0;

  constructor(current: CurrentState, clock: Clock) {
    this.#current = current;
    this.#clock = clock;
  }

  get size(): number {
    return this.#listeners.size;
  }

  start(): Promise<void> {
    this.#unsubscribe = this.#current.listen({
      changed: (changes) => this.#broadcastTick(changes),
      alertsChanged: () => this.#broadcastTick(undefined, formatEvent("alerts", buildAlertsEvent(this.#current))),
      linkChanged: () => this.#broadcast(() => formatEvent("link", this.#current.link)),
    });
    this.#scheduleHeartbeat();
    return Promise.resolve();
  }

  stop(): Promise<void> {
    this.#stopped = true;
    this.#unsubscribe();
    this.#heartbeat?.cancel();
    for (const listener of this.#listeners) listener.sink.drop();
    this.#listeners.clear();
    return Promise.resolve();
  }

  /** Subscribes a page. Returns a function that unsubscribes it, or undefined if the hub has stopped. */
  add(sink: EventSink, subscription: Subscription): (() => void) | undefined {
    if (this.#stopped) return undefined;
    const listener = { sink, interest: subscription };
    const slot = this.#slots.admit(sink.sender, () => this.#drop(listener));
    this.#listeners.add(listener);
    this.#send(listener, formatEvent("link", this.#current.link));
    // The data may have changed between the page's initial request and the start of this stream.
    if (subscription.version !== this.#current.store.version) {
      this.#send(listener, formatEvent("resync", { version: this.#current.store.version }));
    } else if (this.#current.store.summaries.size > 0) {
      // Summary updates do not change the version, so the page's summaries may be stale even if the versions match.
      this.#send(
        listener,
        formatEvent("tick", buildTick(this.#current, undefined, subscription.metric), subscription.version),
      );
    }
    return () => {
      this.#listeners.delete(listener);
      slot.leave();
    };
  }

  #drop(listener: Listener): void {
    this.#listeners.delete(listener);
    listener.sink.drop();
  }

  /**
   * Broadcasts a tick to all pages.
   * @param nextEvent an event to send immediately after the tick
   */
  #broadcastTick(changes: ChangesDocument | undefined, nextEvent = ""): void {
    const version = this.#current.store.version;
    const ticks = new Map<string | null, string>();
    this.#broadcast(({ metric }) => {
      const tick = ticks.get(metric) ?? formatEvent("tick", buildTick(this.#current, changes, metric), version);
      ticks.set(metric, tick);
      return tick + nextEvent;
    });
  }

  #broadcast(getText: (subscription: Subscription) => string): void {
    for (const listener of [...this.#listeners]) this.#send(listener, getText(listener.interest));
  }

  #send(listener: Listener, text: string): void {
    if (listener.sink.pendingBytes > PENDING_BYTES_MAX) {
      this.dropped++;
      this.#drop(listener);
      return;
    }
    listener.sink.write(text);
  }

  #scheduleHeartbeat(): void {
    this.#heartbeat = this.#clock.setTimer(() => {
      this.#broadcast(() => ": alive\n\n");
      this.#scheduleHeartbeat();
    }, HEARTBEAT_MS);
  }
}

/** Formats a server-sent event. JSON contains no line breaks, so one data line is enough. */
export function formatEvent(event: string, data: unknown, id?: string): string {
  const idLine = id === undefined ? "" : `id: ${id}\n`;
  return `${idLine}event: ${event}\ndata: ${JSON.stringify(data)}\n\n`;
}
