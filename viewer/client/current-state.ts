import type { Clock } from "../../core/base/clock.js";
import type { TriggerList } from "../../core/model/alerts/trigger-info.js";
import type { ChangesDocument } from "../../core/wire/query-port/changes.js";
import type { CollectorLink } from "../api/responses.js";
import { AlertBoard } from "./alert-board.js";
import type { AlertsResult, CollectorStatus } from "./client.js";
import { Store } from "./store.js";

export interface CurrentStateListener {
  /** Called when a response has been applied, even if only the time has changed. */
  readonly changed?: (changes: ChangesDocument) => void;
  readonly alertsChanged?: () => void;
  /** Called when the connection to the collector is lost or restored. */
  readonly linkChanged?: () => void;
}

/** Maximum number of listeners. This is enough for the hub plus any listeners added by tests. */
const LISTENERS_MAX = 16;

/** The viewer's copy of the current state: columns, alerts, the collector's own status, and the age of this data. */
export class CurrentState {
  readonly store = new Store();
  alerts = new AlertBoard();
  status: CollectorStatus | undefined;
  /** The triggers, without information on how close they are to their limits; undefined before the first response. */
  triggers: TriggerList | undefined;
  readonly counters = { answers: 0, failures: 0, malformed: 0 };
  readonly #clock: Clock;
  readonly #address: string;
  #link: CollectorLink;
  /** The monotonic time that corresponds to store.nowMs. */
  #respondedAtMs = 0;
  readonly #listeners = new Set<CurrentStateListener>();

  /**
   * Creates an empty, disconnected state.
   * @param address the collector's address, for display
   */
  constructor(clock: Clock, address: string) {
    this.#clock = clock;
    this.#address = address;
    this.#link = {
      connected: false,
      address,
      sinceMs: clock.nowMs(),
      lastAnswerMs: 0,
      error: "not connected yet",
    };
  }

  get link(): CollectorLink {
    return this.#link;
  }

  /**
   * Returns the collector's time in epoch ms, extrapolated from its latest response. Falls back to the local time
   * before the first response.
   */
  nowMs(): number {
    if (this.store.since === undefined) return this.#clock.nowMs();
    return this.store.nowMs + (this.#clock.monotonicMs() - this.#respondedAtMs);
  }

  /**
   * Returns the reference time for deciding whether hosts are up or down. This time stops advancing while the collector
   * is unreachable, because missing data does not mean that hosts are down.
   */
  evaluatedAtMs(): number {
    return this.#link.connected ? this.nowMs() : this.store.nowMs;
  }

  /**
   * Applies changes from the collector and notifies the listeners.
   * @throws MalformedResponse, in which case the state is unchanged
   */
  apply(changes: ChangesDocument): void {
    this.store.apply(changes);
    this.#respondedAtMs = this.#clock.monotonicMs();
    this.counters.answers++;
    this.#markConnected();
    for (const listener of this.#listeners) listener.changed?.(changes);
  }

  setAlerts(result: AlertsResult): void {
    const board = new AlertBoard(result);
    const isUnchanged = board.equals(this.alerts);
    this.alerts = board;
    if (isUnchanged) return;
    for (const listener of this.#listeners) listener.alertsChanged?.();
  }

  /** Records that the collector is unreachable. Called after every failed pull. */
  markDisconnected(error: string): void {
    const wasConnected = this.#link.connected;
    if (!wasConnected && this.#link.error === error) return;
    const sinceMs = wasConnected ? this.#clock.nowMs() : this.#link.sinceMs;
    this.#link = { ...this.#link, connected: false, sinceMs, error };
    for (const listener of this.#listeners) listener.linkChanged?.();
  }

  /** Adds a listener, and returns a function that removes it. */
  listen(listener: CurrentStateListener): () => void {
    if (this.#listeners.size >= LISTENERS_MAX) throw new Error(`BUG: more than ${LISTENERS_MAX} listeners`);
    this.#listeners.add(listener);
    return () => void this.#listeners.delete(listener);
  }

  #markConnected(): void {
    const nowMs = this.#clock.nowMs();
    const wasConnected = this.#link.connected;
    const sinceMs = wasConnected ? this.#link.sinceMs : nowMs;
    this.#link = { connected: true, address: this.#address, sinceMs, lastAnswerMs: nowMs, error: "" };
    if (!wasConnected) for (const listener of this.#listeners) listener.linkChanged?.();
  }
}
