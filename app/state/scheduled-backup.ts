import { resolve } from "node:path";
import { schedule as scheduleByCron } from "node-cron";
import type { Clock } from "../../core/base/clock.js";
import type { Component } from "../../core/base/component.js";
import type { Logger } from "../../core/base/log.js";
import { HOUR_MS } from "../../core/model/util/duration.js";
import {
  createProcessRunner,
  type ProcessResult,
  type RunningProcess,
  type RunProcess,
} from "../../core/process/process-runner.js";
import type { BackupConfig } from "../config/backup.js";
import { formatUtcMinute } from "../config/reload-report.js";

/** Time limit for a backup. Backing up 100 GB of history on a slow disk takes an hour. */
export const TIME_LIMIT_MS = 6 * HOUR_MS;

/**
 * How long a running backup is given to exit on shutdown. This counts toward the collector's five-second shutdown
 * budget.
 */
const STOP_GRACE_MS = 2_000;

type Schedule = (at: string, runBackup: () => Promise<void>, timezone: string) => { stop(): void };

export interface ScheduledBackupOptions {
  readonly config: BackupConfig | undefined;
  readonly timezone: string;
  /** The configuration file, which is passed to the command. */
  readonly file: string;
  readonly stateDir: string;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly schedule?: Schedule;
  readonly run?: RunProcess;
}

/** Runs scheduled backups. Each backup runs `grate backup` in a separate process so that polling is not delayed. */
export class ScheduledBackup implements Component {
  readonly #options: ScheduledBackupOptions;
  #timer: { stop(): void } | undefined;
  #running: RunningProcess | undefined;
  #failure = "";
  #timezone: string;

  constructor(options: ScheduledBackupOptions) {
    this.#options = options;
    this.#timezone = options.timezone;
  }

  async start(): Promise<void> {
    this.#schedule();
  }

  /** Changes the schedule's time zone. A backup in progress is not interrupted. */
  setTimezone(timezone: string): void {
    if (timezone === this.#timezone) return;
    this.#timezone = timezone;
    if (this.#timer === undefined) return;
    this.#timer.stop();
    this.#schedule();
  }

  #schedule(): void {
    const { config, schedule = scheduleWithCron } = this.#options;
    if (config !== undefined) this.#timer = schedule(config.at, () => this.#runBackup(config), this.#timezone);
  }

  async stop(): Promise<void> {
    this.#timer?.stop();
    this.#timer = undefined;
    this.#running?.terminate(STOP_GRACE_MS);
    await this.#running?.result;
  }

  /** Returns a message explaining why the last backup failed, or an empty list if it succeeded. */
  messages(): string[] {
    return this.#failure === "" ? [] : [`backup: ${this.#failure}`];
  }

  async #runBackup({ to, keep }: BackupConfig): Promise<void> {
    // The previous backup may still be running.
    if (this.#running !== undefined) return;
    const { file, stateDir, clock, logger, run = createProcessRunner(clock) } = this.#options;
    const command = [process.execPath, process.argv[1] as string, "backup", "-c", resolve(file), "--state", stateDir];
    this.#running = run({
      argv: ["nice", ...command, "--to", resolve(stateDir, to), "--keep", String(keep)],
      env: process.env as Record<string, string>,
      timeoutMs: TIME_LIMIT_MS,
    });
    const result = await this.#running.result;
    this.#running = undefined;
    if (result.stopped) return;
    const reason = describeFailure(result);
    this.#failure =
      reason && `failed at ${formatUtcMinute(clock.nowMs())}, will retry at the next scheduled time: ${reason}`;
    if (reason === "") logger.info({ to, durationMs: result.durationMs }, "backup created");
    else logger.error({ to, reason }, "backup failed");
  }
}

/** Describes why the process failed; returns "" if it succeeded. */
function describeFailure({ exitCode, error, timedOut, signal, stderr }: ProcessResult): string {
  if (exitCode === 0) return "";
  if (timedOut) return `timed out after ${TIME_LIMIT_MS / HOUR_MS} h`;
  const [line = ""] = stderr.replace(/^grate: /, "").split("\n");
  return error || line || `the backup process exited with ${signal ?? exitCode}`;
}

function scheduleWithCron(at: string, runBackup: () => Promise<void>, timezone: string): { stop(): void } {
  const task = scheduleByCron(at, runBackup, { timezone });
  // If a backup is missed because the process was busy or suspended, run it late rather than waiting until the next
  // day.
  task.on("execution:missed", runBackup);
  return { stop: () => void task.destroy() };
}
