/** Reports the state of a service to systemd. Node.js cannot write to its datagram socket, so systemd-notify does. */
import { join } from "node:path";
import type { Clock, Timer } from "../../core/base/clock.js";
import { getErrorMessage } from "../../core/base/errors.js";
import type { Logger } from "../../core/base/log.js";
import { createProcessRunner, DEFAULT_PATH, type RunProcess } from "../../core/process/process-runner.js";
import { replaceFile } from "../state/state-file.js";

/** Time limit for systemd-notify, which itself waits up to five seconds for systemd to process the message. */
export const NOTIFY_TIMEOUT_MS = 10_000;
/** Three pings in a row may fail before systemd kills the service. */
const PINGS_PER_WATCHDOG_PERIOD = 4;
const READY_RETRY_MS = 5_000;
const PROGRESS_INTERVAL_MS = 1_000;
/** How long the rest of the start may take after the last sign of progress. */
const START_EXTENSION_MS = 5 * 60_000;

export interface ServiceManagerOptions {
  readonly env: NodeJS.ProcessEnv;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly run?: RunProcess;
}

/** The connection to systemd. In a process that systemd has not started with Type=notify, all methods do nothing. */
export class ServiceManager {
  readonly #options: ServiceManagerOptions;
  #progressMs = Number.NEGATIVE_INFINITY;
  #timer: Timer | undefined;
  #isStopping = false;

  constructor(options: ServiceManagerOptions) {
    this.#options = options;
  }

  /** Whether systemd has started this process with Type=notify. */
  get isPresent(): boolean {
    return Boolean(this.#options.env["NOTIFY_SOCKET"]);
  }

  /** Extends the start timeout. It may be called very often, and works while the event loop is blocked. */
  reportProgress(): void {
    const nowMs = this.#options.clock.monotonicMs();
    if (nowMs - this.#progressMs < PROGRESS_INTERVAL_MS) return;
    this.#progressMs = nowMs;
    void this.#send(`EXTEND_TIMEOUT_USEC=${START_EXTENSION_MS * 1_000}`);
  }

  /** Reports that the service is ready, and then pings the watchdog for as long as the event loop runs. */
  async reportReady(): Promise<void> {
    const intervalMs = Number(this.#options.env["WATCHDOG_USEC"]) / 1_000 / PINGS_PER_WATCHDOG_PERIOD;
    const ping = async () => {
      await this.#send("WATCHDOG=1");
      this.#schedule(ping, intervalMs);
    };
    if (!(await this.#send("READY=1"))) this.#schedule(() => this.reportReady(), READY_RETRY_MS);
    else if (intervalMs > 0) this.#schedule(ping, intervalMs);
  }

  /** Writes the result of a reload to the file that the unit's ExecReload= waits for. */
  reportReload(isAccepted: boolean): void {
    const { env, logger } = this.#options;
    const directory = env["RUNTIME_DIRECTORY"]?.split(":")[0];
    if (!this.isPresent || !directory) return;
    try {
      replaceFile(join(directory, "reload"), isAccepted ? "accepted\n" : "rejected\n");
    } catch (error) {
      logger.warn({ error: getErrorMessage(error) }, "cannot report the result of the reload to systemd");
    }
  }

  /** Stops pinging the watchdog. */
  stop(): void {
    this.#isStopping = true;
    this.#timer?.cancel();
  }

  #schedule(action: () => Promise<void>, delayMs: number): void {
    if (!this.#isStopping) this.#timer = this.#options.clock.setTimer(() => void action(), delayMs);
  }

  /**
   * Sends a message, and resolves with false if that failed. systemd attributes a message to a unit only while the
   * sender exists. Since version 246, systemd-notify does not exit before that has happened.
   */
  async #send(message: string): Promise<boolean> {
    const { env, clock, logger, run = createProcessRunner(clock) } = this.#options;
    const socket = env["NOTIFY_SOCKET"];
    if (!socket) return true;
    const { exitCode, error, stderr } = await run({
      argv: ["systemd-notify", message],
      env: { PATH: env["PATH"] ?? DEFAULT_PATH, NOTIFY_SOCKET: socket },
      timeoutMs: NOTIFY_TIMEOUT_MS,
    }).result;
    if (exitCode !== 0 && !this.#isStopping)
      logger.warn({ error: error || stderr.trim() }, `systemd-notify ${message} failed`);
    return exitCode === 0;
  }
}
