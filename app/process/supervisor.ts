import { type Clock, sleep, type Timer } from "../../core/base/clock.js";
import type { Logger } from "../../core/base/log.js";
import { formatDuration } from "../../core/model/util/duration.js";

/** The subset of ChildProcess that the supervisor uses. */
export interface Child {
  kill(signal: NodeJS.Signals): boolean;
  once(event: "exit", listener: (code: number | null, signal: NodeJS.Signals | null) => void): unknown;
  once(event: "error", listener: (error: Error) => void): unknown;
  on(event: "message", listener: (message: unknown) => void): unknown;
}

/** The message that a child sends when it is ready. */
export const READY_MESSAGE = "ready";

export interface ChildSpec {
  readonly name: string;
  readonly spawn: () => Child;
  /** Whether the child is restarted even if it has never been ready, so that the others keep running. */
  readonly isOptional?: boolean;
}

export interface SupervisorOptions {
  /** The child processes, which are all started together. */
  readonly children: readonly ChildSpec[];
  readonly clock: Clock;
  readonly logger: Logger;
  /** Called once every child has become ready for the first time. */
  readonly onReady: () => void;
  /**
   * Called for each child that exited before becoming ready. The calls are made in order, once no other child is still
   * starting.
   */
  readonly onFailed: (name: string, exitCode: number) => void;
}

const BACKOFF_MS = { first: 1_000, last: 30_000 } as const;
/** Uptime after which a child is considered stable and its restart backoff is reset. */
const STABLE_UPTIME_MS = 60_000;
/**
 * Time after which any remaining children are killed. It is below 5 s because the supervisor has the same shutdown
 * limit as its children.
 */
const KILL_AFTER_MS = 4_500;
/** How long to wait for one child to exit before the next one is signalled. */
const STOP_STAGGER_MS = 1_000;

interface Slot {
  readonly spec: ChildSpec;
  child: Child | undefined;
  hasBeenReady: boolean;
  /** Whether the current child is ready. */
  isReady: boolean;
  isReloadPending: boolean;
  startedAtMs: number;
  backoffMs: number;
  restart: Timer | undefined;
  onExit: () => void;
}

/**
 * Keeps child processes running, restarting them with exponential backoff when they exit. A child that exits without
 * ever becoming ready is not restarted unless it is optional. Children send "ready" over their IPC channel.
 */
export class Supervisor {
  readonly #options: SupervisorOptions;
  readonly #slots: readonly Slot[];
  /** Exit codes of children that exited before becoming ready, held until onFailed is called. */
  readonly #failures = new Map<Slot, number>();
  #stopping: Promise<void> | undefined;

  constructor(options: SupervisorOptions) {
    this.#options = options;
    this.#slots = options.children.map((spec) => ({
      spec,
      child: undefined,
      hasBeenReady: false,
      isReady: false,
      isReloadPending: false,
      startedAtMs: 0,
      backoffMs: BACKOFF_MS.first,
      restart: undefined,
      onExit: () => {},
    }));
  }

  start(): void {
    for (const slot of this.#slots) this.#spawn(slot);
  }

  /** Sends SIGHUP to the children. A child that is starting might die of it, so it gets the signal once it is ready. */
  reload(): void {
    for (const slot of this.#slots) {
      if (slot.isReady) slot.child?.kill("SIGHUP");
      else slot.isReloadPending = true;
    }
  }

  /** Signals the children to stop and kills any that do not exit in time. Idempotent. */
  stop(): Promise<void> {
    this.#stopping ??= this.#stop();
    return this.#stopping;
  }

  async #stop(): Promise<void> {
    const { clock, logger } = this.#options;
    const running = this.#slots.filter((slot) => {
      slot.restart?.cancel();
      return slot.child !== undefined;
    });
    const exits = running.map(
      (slot) =>
        new Promise<void>((resolve) => {
          slot.onExit = resolve;
        }),
    );
    const timer = clock.setTimer(() => {
      for (const { spec, child } of running) {
        if (child === undefined) continue;
        logger.error({ child: spec.name }, `${spec.name} did not stop, killing it`);
        child.kill("SIGKILL");
      }
    }, KILL_AFTER_MS);
    // Stop the children in reverse order. Later children depend on earlier ones and would log errors if their
    // dependencies stopped first.
    for (const [i, slot] of [...running.entries()].toReversed()) {
      slot.child?.kill("SIGTERM");
      if (i > 0) await this.#waitAtMost(STOP_STAGGER_MS, exits[i]);
    }
    await Promise.all(exits);
    timer.cancel();
  }

  /** Waits until the promise resolves or the time limit expires. */
  async #waitAtMost(limitMs: number, exit: Promise<void> | undefined): Promise<void> {
    const cancelSleep = new AbortController();
    await Promise.race([exit, sleep(this.#options.clock, limitMs, cancelSleep.signal)]);
    cancelSleep.abort();
  }

  #spawn(slot: Slot): void {
    slot.restart = undefined;
    slot.isReady = false;
    slot.isReloadPending = false;
    slot.startedAtMs = this.#options.clock.monotonicMs();
    const child = slot.spec.spawn();
    slot.child = child;
    child.once("exit", (code, signal) => this.#handleExit(slot, code ?? 1, signal ?? `code ${code}`));
    child.on("message", (message) => {
      if (message === READY_MESSAGE) this.#handleReady(slot);
    });
    child.once("error", (error) => this.#handleExit(slot, 1, error.message));
  }

  #handleReady(slot: Slot): void {
    slot.isReady = true;
    if (slot.isReloadPending) slot.child?.kill("SIGHUP");
    slot.isReloadPending = false;
    if (slot.hasBeenReady) return;
    slot.hasBeenReady = true;
    this.#reportFailures();
    if (this.#stopping === undefined && this.#slots.every(({ hasBeenReady }) => hasBeenReady)) this.#options.onReady();
  }

  #handleExit(slot: Slot, exitCode: number, exitReason: string): void {
    // A failed spawn may emit both "error" and "exit".
    if (slot.child === undefined) return;
    slot.child = undefined;
    slot.onExit();
    if (this.#stopping !== undefined) return;
    const { clock, logger } = this.#options;
    const { name } = slot.spec;
    if (!slot.hasBeenReady && !slot.spec.isOptional) {
      this.#failures.set(slot, exitCode);
      this.#reportFailures();
      return;
    }
    if (clock.monotonicMs() - slot.startedAtMs >= STABLE_UPTIME_MS) slot.backoffMs = BACKOFF_MS.first;
    const delayMs = slot.backoffMs;
    slot.backoffMs = Math.min(delayMs * 2, BACKOFF_MS.last);
    logger.error(
      { child: name, how: exitReason },
      `${name} exited (${exitReason}), restarting in ${formatDuration(delayMs)}`,
    );
    slot.restart = clock.setTimer(() => this.#spawn(slot), delayMs);
    this.#reportFailures();
  }

  #reportFailures(): void {
    if (this.#slots.some(({ child, hasBeenReady }) => child !== undefined && !hasBeenReady)) return;
    for (const slot of this.#slots) {
      const exitCode = this.#failures.get(slot);
      if (exitCode !== undefined) this.#options.onFailed(slot.spec.name, exitCode);
    }
    this.#failures.clear();
  }
}
