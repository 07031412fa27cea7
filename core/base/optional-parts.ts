/** Keeps the failure of an optional part, such as a port, from stopping the process that it belongs to. */
import { type Clock, type Timer, withDeadline } from "./clock.js";
import type { Component } from "./component.js";
import { getErrorMessage } from "./errors.js";
import type { Logger } from "./log.js";

/** Delay between attempts to start. It begins short, because an address usually comes up seconds after the boot. */
const RETRY_MS = { first: 1_000, last: 30_000 } as const;

/** How long a part may delay the parts that start after it. It then continues to start in the background. */
const START_WAIT_MS = 5_000;

/** The state of an optional part. */
export interface PartHealth {
  readonly name: string;
  /** Why the part is not working, or "" if it is. */
  readonly problem: string;
}

/** A component whose start() may be called again after it has rejected. It needs no stop() if it holds nothing. */
type Retryable = Pick<Component, "start"> & Partial<Component>;

/** The optional parts of a process. A part that fails to start is reported, and retried until it starts. */
export class OptionalParts {
  readonly #clock: Clock;
  readonly #logger: Logger;
  readonly #problems = new Map<string, string>();

  constructor(clock: Clock, logger: Logger) {
    this.#clock = clock;
    this.#logger = logger;
  }

  /** Wraps a component in one whose start() neither rejects nor hangs. */
  add(name: string, component: Retryable): Component {
    let timer: Timer | undefined;
    let isStopped = false;
    const attempt = async (retryMs: number): Promise<void> => {
      try {
        await component.start();
      } catch (error) {
        if (isStopped) return;
        this.#setProblem(name, getErrorMessage(error));
        timer = this.#clock.setTimer(() => void attempt(Math.min(2 * retryMs, RETRY_MS.last)), retryMs);
        return;
      }
      // An attempt that was in progress during stop() may have opened something since.
      if (isStopped) await component.stop?.();
      else this.#setProblem(name, "");
    };
    const createTimeoutError = () => new Error(`it has not started within ${START_WAIT_MS / 1_000} s`);
    return {
      start: () =>
        withDeadline(this.#clock, attempt(RETRY_MS.first), START_WAIT_MS, createTimeoutError).catch((error: unknown) =>
          this.#setProblem(name, getErrorMessage(error)),
        ),
      async stop() {
        isStopped = true;
        timer?.cancel();
        await component.stop?.();
      },
    };
  }

  /** Lists the parts that have tried to start. */
  health(): PartHealth[] {
    return Array.from(this.#problems, ([name, problem]) => ({ name, problem }));
  }

  /** Returns one line for each part that is not running. */
  messages(): string[] {
    return this.health().flatMap(({ name, problem }) => (problem === "" ? [] : [formatProblem(name, problem)]));
  }

  #setProblem(name: string, problem: string): void {
    const previous = this.#problems.get(name) ?? "";
    this.#problems.set(name, problem);
    if (problem === previous) return;
    if (problem === "") this.#logger.info({ part: name }, `${name} is now available`);
    else this.#logger.error({ part: name }, formatProblem(name, problem));
  }
}

function formatProblem(name: string, problem: string): string {
  return `running without ${name}, retrying: ${problem}`;
}
