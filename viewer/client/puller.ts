import { type Clock, sleep } from "../../core/base/clock.js";
import type { Component } from "../../core/base/component.js";
import { getErrorMessage } from "../../core/base/errors.js";
import { createRateLimitedLog, type Logger, type RateLimitedLog } from "../../core/base/log.js";
import { type CollectorClient, MalformedResponse } from "./client.js";
import type { CurrentState } from "./current-state.js";

/** Long poll timeout. A host that goes silent produces no frame, so host states are re-evaluated at this interval. */
export const CHANGES_WAIT_MS = 10_000;
/**
 * Long poll timeout while there is no data to show. It is short because new summaries, unlike frames, do not end a long
 * poll early.
 */
export const EMPTY_WAIT_MS = 1_000;
/** Pause between long polls. A busy channel sends a frame every second, and users cannot follow faster updates. */
export const CHANGES_PAUSE_MS = 500;
/**
 * Polling interval for alerts. Polling is needed because the change stream does not include notifications or command
 * results.
 */
export const ALERTS_INTERVAL_MS = 3_000;
export const STATUS_INTERVAL_MS = 10_000;
/** Polling interval for triggers, which change only when the configuration does. */
export const TRIGGERS_INTERVAL_MS = 60_000;
/** Number of events that the alerts page shows initially. */
export const EVENTS_CACHED = 200;
const BACKOFF_FIRST_MS = 500;
const BACKOFF_MAX_MS = 10_000;
/** Startup grace period, in case the collector is starting at the same time as the viewer. */
const STARTUP_GRACE_MS = 5_000;
const STARTUP_RETRY_MS = 50;

type PulledClient = Pick<CollectorClient, "changes" | "alerts" | "triggers" | "status">;

export interface PullerParts {
  readonly client: PulledClient;
  readonly current: CurrentState;
  readonly clock: Clock;
  readonly logger: Logger;
}

/**
 * Keeps the CurrentState up to date, with a long poll for changes and periodic requests for alerts, triggers and
 * status.
 */
export class Puller implements Component {
  readonly #client: PulledClient;
  readonly #current: CurrentState;
  readonly #clock: Clock;
  readonly #logger: Logger;
  readonly #log: RateLimitedLog;
  readonly #stopping = new AbortController();
  #running: Promise<unknown> = Promise.resolve();
  /** Interrupts the pause before alerts are read again. */
  #wakeAlerts: () => void = () => {};

  constructor(parts: PullerParts) {
    this.#client = parts.client;
    this.#current = parts.current;
    this.#clock = parts.clock;
    this.#logger = parts.logger;
    this.#log = createRateLimitedLog(parts.logger, parts.clock);
  }

  start(): Promise<void> {
    this.#running = this.#makeFirstContact().then(() =>
      Promise.all([this.#pullChanges(), this.#pullAlerts(), this.#pullTriggers(), this.#pullStatus()]),
    );
    return Promise.resolve();
  }

  async stop(): Promise<void> {
    this.#stopping.abort();
    await this.#running;
  }

  /** Reads the alerts immediately, for example after a user has changed them. */
  readAlerts(): void {
    this.#wakeAlerts();
  }

  get #stopped(): boolean {
    return this.#stopping.signal.aborted;
  }

  #waitMs(): number {
    const { clusters, summaries } = this.#current.store;
    return clusters.size + summaries.size === 0 ? EMPTY_WAIT_MS : CHANGES_WAIT_MS;
  }

  /**
   * Retries until the collector sends any response. Failures are not reported here; persistent failures are reported by
   * the regular requests.
   */
  async #makeFirstContact(): Promise<void> {
    const { signal } = this.#stopping;
    const endMs = this.#clock.monotonicMs() + STARTUP_GRACE_MS;
    while (!this.#stopped && this.#clock.monotonicMs() < endMs) {
      try {
        this.#current.apply(await this.#client.changes(undefined, 0, signal));
        return;
      } catch (error) {
        if (error instanceof MalformedResponse) return;
        await sleep(this.#clock, STARTUP_RETRY_MS, signal);
      }
    }
  }

  async #pullChanges(): Promise<void> {
    const { signal } = this.#stopping;
    let failures = 0;
    let counts = "";
    /** Set if the last response was inconsistent with the stored data, so that everything is requested again. */
    let needsFullState = false;
    while (!this.#stopped) {
      try {
        const since = needsFullState ? undefined : this.#current.store.since;
        // After a failure, skip the wait so that pages show the reconnection immediately rather than at the next frame.
        const changes = await this.#client.changes(since, failures > 0 ? 0 : this.#waitMs(), signal);
        if (this.#stopped) return;
        this.#current.apply(changes);
        if (failures > 0) this.#logger.info({ failures }, "collector reachable again");
        failures = 0;
        needsFullState = false;
        const newCounts = changes.clusters.map((cluster) => cluster.firing).join();
        if (newCounts !== counts) this.readAlerts();
        counts = newCounts;
        await sleep(this.#clock, CHANGES_PAUSE_MS, signal);
      } catch (error) {
        if (this.#stopped) return;
        failures++;
        this.#recordFailure("changes", error);
        this.#current.markDisconnected(getErrorMessage(error));
        needsFullState = error instanceof MalformedResponse;
        await sleep(this.#clock, computeBackoffMs(failures), signal);
      }
    }
  }

  async #pullAlerts(): Promise<void> {
    const { signal } = this.#stopping;
    while (!this.#stopped) {
      // Set up the wake-up before reading, because a response that is already in flight may predate a user's change.
      const pause = new AbortController();
      const wake = () => pause.abort();
      this.#wakeAlerts = wake;
      signal.addEventListener("abort", wake);
      await this.#attempt("alerts", async () => {
        this.#current.setAlerts(await this.#client.alerts(EVENTS_CACHED, undefined, signal));
      });
      await sleep(this.#clock, ALERTS_INTERVAL_MS, pause.signal);
      signal.removeEventListener("abort", wake);
    }
  }

  /** Polls the triggers. A restarted collector is queried immediately, as its configuration may have changed. */
  #pullTriggers(): Promise<void> {
    let lastInstance: string | undefined;
    let dueMs = 0;
    return this.#repeat(ALERTS_INTERVAL_MS, "triggers", async (signal) => {
      const instance = this.#current.store.since?.instance ?? "";
      const nowMs = this.#clock.monotonicMs();
      if (instance === lastInstance && nowMs < dueMs) return;
      this.#current.triggers = await this.#client.triggers(false, signal);
      lastInstance = instance;
      dueMs = nowMs + TRIGGERS_INTERVAL_MS;
    });
  }

  #pullStatus(): Promise<void> {
    return this.#repeat(STATUS_INTERVAL_MS, "status", async (signal) => {
      this.#current.status = await this.#client.status(signal);
    });
  }

  async #repeat(pauseMs: number, description: string, read: (signal: AbortSignal) => Promise<void>): Promise<void> {
    const { signal } = this.#stopping;
    while (!this.#stopped) {
      await this.#attempt(description, () => read(signal));
      await sleep(this.#clock, pauseMs, signal);
    }
  }

  /**
   * Runs a read request. Failures are only counted and logged; the long poll alone determines whether the collector is
   * reachable.
   */
  async #attempt(description: string, read: () => Promise<void>): Promise<void> {
    try {
      await read();
    } catch (error) {
      if (!this.#stopped) this.#recordFailure(description, error);
    }
  }

  #recordFailure(description: string, error: unknown): void {
    const malformed = error instanceof MalformedResponse;
    if (malformed) this.#current.counters.malformed++;
    else this.#current.counters.failures++;
    const kind = malformed ? "malformed response" : "no response";
    this.#log.warn(
      `${description} ${kind}`,
      { what: description, error: getErrorMessage(error) },
      `${kind} from the collector`,
    );
  }
}

/**
 * Computes the exponential backoff before the next attempt, in ms.
 * @param failures number of consecutive failures, starting at 1
 */
export function computeBackoffMs(failures: number): number {
  return Math.min(BACKOFF_MAX_MS, BACKOFF_FIRST_MS * 2 ** (failures - 1));
}
