/**
 * Live updates for all open pages. Events are serialised once for each metric, not
 * once for each page.
 */
import type { Clock, Timer } from "../../core/base/clock.js";
import type { Component } from "../../core/base/component.js";
import { ClientLimit } from "../../core/net/client-limit.js";
import type { ChangesDocument } from "../../core/wire/query-port/changes.js";
import type { CurrentState } from "../client/current-state.js";
import { alertsEventOf, tickOf } from "./views/overview.js";

/** One cluster's staff with a few tabs each; a browser holds one stream for each visible tab. */
export const LISTENERS_MAX = 256;
/** Some 25 ticks of 1,000 hosts (20 kB each). A browser that is further behind is disconnected, and reconnects. */
export const PENDING_BYTES_MAX = 512 * 1_024;
/** Proxies close streams that are silent for 30 to 60 s. */
export const HEARTBEAT_MS = 15_000;

/** Where a page's stream goes. */
export interface EventSink {
  /** The browser's, from its socket. */
  readonly address?: string | undefined;
  /** Bytes written but not yet sent. */
  readonly pendingBytes: number;
  write(text: string): void;
  /** Ends the connection at once. */
  drop(): void;
}

/** What a page wants to receive. */
export interface Interest {
  /** null: ticks carry no values. */
  readonly metric: string | null;
  /** Version of the data that the page has, "" if none. */
  readonly version: string;
}

interface Listener {
  readonly sink: EventSink;
  readonly interest: Interest;
}

export class Hub implements Component {
  readonly #current: CurrentState;
  readonly #clock: Clock;
  readonly #listeners = new Set<Listener>();
  /** A page that loses its place reconnects and misses nothing. */
  readonly #places = new ClientLimit(LISTENERS_MAX);
  #heartbeat: Timer | undefined;
  #unlisten: () => void = () => {};
  #stopped = false;
  /** Pages dropped because they read too slowly, since the start. */
  dropped = 0;

  constructor(current: CurrentState, clock: Clock) {
    this.#current = current;
    this.#clock = clock;
  }

  get size(): number {
    return this.#listeners.size;
  }

  start(): Promise<void> {
    this.#unlisten = this.#current.listen({
      changed: (changes) => this.#tick(changes),
      alertsChanged: () => this.#tick(undefined, eventText("alerts", alertsEventOf(this.#current))),
      linkChanged: () => this.#broadcast(() => eventText("link", this.#current.link)),
    });
    this.#beat();
    return Promise.resolve();
  }

  stop(): Promise<void> {
    this.#stopped = true;
    this.#unlisten();
    this.#heartbeat?.cancel();
    for (const listener of this.#listeners) listener.sink.drop();
    this.#listeners.clear();
    return Promise.resolve();
  }

  /** @returns removes the page; undefined if the hub has stopped */
  add(sink: EventSink, interest: Interest): (() => void) | undefined {
    if (this.#stopped) return undefined;
    const listener = { sink, interest };
    const place = this.#places.take(sink.address, () => this.#drop(listener));
    this.#listeners.add(listener);
    this.#send(listener, eventText("link", this.#current.link));
    // Something may have changed between the page's first request and this stream.
    if (interest.version !== this.#current.store.version) {
      this.#send(listener, eventText("resync", { version: this.#current.store.version }));
    } else if (this.#current.store.summaries.size > 0) {
      // Summaries come without a frame, so the version does not say whether the page has them.
      this.#send(listener, eventText("tick", tickOf(this.#current, undefined, interest.metric), interest.version));
    }
    return () => {
      this.#listeners.delete(listener);
      place?.leave();
    };
  }

  #drop(listener: Listener): void {
    this.#listeners.delete(listener);
    listener.sink.drop();
  }

  /** @param also an event that follows */
  #tick(changes: ChangesDocument | undefined, also = ""): void {
    const version = this.#current.store.version;
    const ticks = new Map<string | null, string>();
    this.#broadcast(({ metric }) => {
      const tick = ticks.get(metric) ?? eventText("tick", tickOf(this.#current, changes, metric), version);
      ticks.set(metric, tick);
      return tick + also;
    });
  }

  #broadcast(textFor: (interest: Interest) => string): void {
    for (const listener of [...this.#listeners]) this.#send(listener, textFor(listener.interest));
  }

  #send(listener: Listener, text: string): void {
    if (listener.sink.pendingBytes > PENDING_BYTES_MAX) {
      this.dropped++;
      this.#drop(listener);
      return;
    }
    listener.sink.write(text);
  }

  #beat(): void {
    this.#heartbeat = this.#clock.setTimer(() => {
      this.#broadcast(() => ": alive\n\n");
      this.#beat();
    }, HEARTBEAT_MS);
  }
}

/** JSON contains no line breaks, so one data line is enough. */
export function eventText(event: string, data: unknown, id?: string): string {
  const idLine = id === undefined ? "" : `id: ${id}\n`;
  return `${idLine}event: ${event}\ndata: ${JSON.stringify(data)}\n\n`;
}
