/**
 * The current state as the viewer knows it: columns, alerts, the collector's own state, and how old all of it is.
 */
import type { Clock } from "../../core/base/clock.js";
import type { TriggerList } from "../../core/model/alerts/trigger-info.js";
import type { ChangesDocument } from "../../core/wire/query-port/changes.js";
import type { CollectorLink } from "../api/responses.js";
import { AlertBoard } from "./alert-board.js";
import type { AlertsResult, CollectorStatus } from "./client.js";
import { Store } from "./store.js";

export interface CurrentStateListener {
  /** An answer was applied, even if only the time has changed. */
  readonly changed?: (changes: ChangesDocument) => void;
  readonly alertsChanged?: () => void;
  /** The connection to the collector was lost or restored. */
  readonly linkChanged?: () => void;
}

/** The hub, and what tests add. */
const LISTENERS_MAX = 16;

export class CurrentState {
  readonly store = new Store();
  alerts = new AlertBoard();
  status: CollectorStatus | undefined;
  /** Without the distance to their limits; undefined before the first answer. */
  triggers: TriggerList | undefined;
  readonly counters = { answers: 0, failures: 0, malformed: 0 };
  readonly #clock: Clock;
  readonly #address: string;
  #link: CollectorLink;
  /** monotonicMs at the time of store.nowMs. */
  #answeredAtMs = 0;
  readonly #listeners = new Set<CurrentStateListener>();

  /** @param address the collector's, for display */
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

  /** The collector's time, extrapolated from its newest answer; our own before the first one. Epoch ms. */
  nowMs(): number {
    if (this.store.since === undefined) return this.#clock.nowMs();
    return this.store.nowMs + (this.#clock.monotonicMs() - this.#answeredAtMs);
  }

  /**
   * The time for which hosts are shown as up or down. It stops while the collector is unreachable, because missing data do
   * not mean that hosts are down.
   */
  evaluatedAtMs(): number {
    return this.#link.connected ? this.nowMs() : this.store.nowMs;
  }

  /** @throws MalformedAnswer with nothing changed */
  apply(changes: ChangesDocument): void {
    this.store.apply(changes);
    this.#answeredAtMs = this.#clock.monotonicMs();
    this.counters.answers++;
    this.#connected();
    for (const listener of this.#listeners) listener.changed?.(changes);
  }

  setAlerts(result: AlertsResult): void {
    const board = new AlertBoard(result);
    const same = board.sameAs(this.alerts);
    this.alerts = board;
    if (same) return;
    for (const listener of this.#listeners) listener.alertsChanged?.();
  }

  /** Called for every failed pull. */
  disconnected(error: string): void {
    const wasConnected = this.#link.connected;
    if (!wasConnected && this.#link.error === error) return;
    const sinceMs = wasConnected ? this.#clock.nowMs() : this.#link.sinceMs;
    this.#link = { ...this.#link, connected: false, sinceMs, error };
    for (const listener of this.#listeners) listener.linkChanged?.();
  }

  /** @returns stops listening */
  listen(listener: CurrentStateListener): () => void {
    if (this.#listeners.size >= LISTENERS_MAX) throw new Error(`BUG: more than ${LISTENERS_MAX} listeners`);
    this.#listeners.add(listener);
    return () => void this.#listeners.delete(listener);
  }

  #connected(): void {
    const nowMs = this.#clock.nowMs();
    const wasConnected = this.#link.connected;
    const sinceMs = wasConnected ? this.#link.sinceMs : nowMs;
    this.#link = { connected: true, address: this.#address, sinceMs, lastAnswerMs: nowMs, error: "" };
    if (!wasConnected) for (const listener of this.#listeners) listener.linkChanged?.();
  }
}
