/**
 * Keeps child processes running: one that exits is restarted, with increasing delays. One that exits before it was ever ready
 * is not, since it would only fail again. Children send "ready" over their IPC channel.
 */
import { type Clock, sleep, type Timer } from "../../core/base/clock.js";
import type { Logger } from "../../core/base/log.js";
import { formatDuration } from "../../core/model/util/duration.js";

/** The part of a ChildProcess that is used here. */
export interface Child {
  kill(signal: NodeJS.Signals): boolean;
  once(event: "exit", listener: (code: number | null, signal: NodeJS.Signals | null) => void): unknown;
  once(event: "error", listener: (error: Error) => void): unknown;
  on(event: "message", listener: (message: unknown) => void): unknown;
}

/** Sent by a child when it is ready. */
export const READY_MESSAGE = "ready";

export interface ChildSpec {
  readonly name: string;
  readonly spawn: () => Child;
}

export interface SupervisorOptions {
  /** Started together. */
  readonly children: readonly ChildSpec[];
  readonly clock: Clock;
  readonly logger: Logger;
  /** Called when every child has been ready once. */
  readonly onReady: () => void;
  /** Called for children that exited before they were ready, in their order, once no other child is starting. */
  readonly onFailed: (name: string, exitCode: number) => void;
}

const BACKOFF_MS = { first: 1_000, last: 30_000 } as const;
/** After running this long, a child counts as recovered, and its next restart is quick again. */
const STEADY_MS = 60_000;
/** This process must stop within 5 s, just like its children. */
const KILL_AFTER_MS = 4_500;
/** Longest wait for one child to exit before the next one is asked to stop. */
const STOP_TURN_MS = 1_000;

interface Slot {
  readonly spec: ChildSpec;
  child: Child | undefined;
  hasWorked: boolean;
  startedAtMs: number;
  backoffMs: number;
  restart: Timer | undefined;
  ended: () => void;
}

export class Supervisor {
  readonly #options: SupervisorOptions;
  readonly #slots: readonly Slot[];
  /** Exit codes of children that exited before they were ready, until onFailed is called. */
  readonly #failures = new Map<Slot, number>();
  #stopping: Promise<void> | undefined;

  constructor(options: SupervisorOptions) {
    this.#options = options;
    this.#slots = options.children.map((spec) => ({
      spec,
      child: undefined,
      hasWorked: false,
      startedAtMs: 0,
      backoffMs: BACKOFF_MS.first,
      restart: undefined,
      ended: () => {},
    }));
  }

  start(): void {
    for (const slot of this.#slots) this.#spawn(slot);
  }

  signal(signal: NodeJS.Signals): void {
    for (const { child } of this.#slots) child?.kill(signal);
  }

  /** Asks the children to stop, and kills those that do not. Idempotent. */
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
    const ends = running.map(
      (slot) =>
        new Promise<void>((resolve) => {
          slot.ended = resolve;
        }),
    );
    const timer = clock.setTimer(() => {
      for (const { spec, child } of running) {
        if (child === undefined) continue;
        logger.error({ child: spec.name }, `${spec.name} did not stop, killing it`);
        child.kill("SIGKILL");
      }
    }, KILL_AFTER_MS);
    // In reverse order: later children query earlier ones, and would log errors without them.
    for (const [i, slot] of [...running.entries()].toReversed()) {
      slot.child?.kill("SIGTERM");
      if (i > 0) await this.#within(STOP_TURN_MS, ends[i]);
    }
    await Promise.all(ends);
    timer.cancel();
  }

  /** Resolves when the promise does, or after the time limit. */
  async #within(limitMs: number, end: Promise<void> | undefined): Promise<void> {
    const ended = new AbortController();
    await Promise.race([end, sleep(this.#options.clock, limitMs, ended.signal)]);
    ended.abort();
  }

  #spawn(slot: Slot): void {
    slot.restart = undefined;
    slot.startedAtMs = this.#options.clock.monotonicMs();
    const child = slot.spec.spawn();
    slot.child = child;
    child.once("exit", (code, signal) => this.#ended(slot, code ?? 1, signal ?? `code ${code}`));
    child.on("message", (message) => {
      if (message === READY_MESSAGE) this.#works(slot);
    });
    child.once("error", (error) => this.#ended(slot, 1, error.message));
  }

  #works(slot: Slot): void {
    if (slot.hasWorked) return;
    slot.hasWorked = true;
    this.#reportFailures();
    if (this.#stopping === undefined && this.#slots.every(({ hasWorked }) => hasWorked)) this.#options.onReady();
  }

  #ended(slot: Slot, exitCode: number, how: string): void {
    // A failed spawn may emit both "error" and "exit".
    if (slot.child === undefined) return;
    slot.child = undefined;
    slot.ended();
    if (this.#stopping !== undefined) return;
    const { clock, logger } = this.#options;
    const { name } = slot.spec;
    if (!slot.hasWorked) {
      this.#failures.set(slot, exitCode);
      this.#reportFailures();
      return;
    }
    if (clock.monotonicMs() - slot.startedAtMs >= STEADY_MS) slot.backoffMs = BACKOFF_MS.first;
    const delayMs = slot.backoffMs;
    slot.backoffMs = Math.min(delayMs * 2, BACKOFF_MS.last);
    logger.error({ child: name, how }, `${name} ended (${how}), started again in ${formatDuration(delayMs)}`);
    slot.restart = clock.setTimer(() => this.#spawn(slot), delayMs);
  }

  #reportFailures(): void {
    if (this.#slots.some(({ child, hasWorked }) => child !== undefined && !hasWorked)) return;
    for (const slot of this.#slots) {
      const exitCode = this.#failures.get(slot);
      if (exitCode !== undefined) this.#options.onFailed(slot.spec.name, exitCode);
    }
    this.#failures.clear();
  }
}
