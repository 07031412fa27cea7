/** Scheduled backups. Each runs `grate backup` in its own process, so polling is not delayed. */

import { resolve } from "node:path";
import { schedule as scheduleByCron } from "node-cron";
import type { Clock } from "../../core/base/clock.js";
import type { Component } from "../../core/base/component.js";
import type { Logger } from "../../core/base/log.js";
import { HOUR_MS } from "../../core/model/util/duration.js";
import {
  type ProcessResult,
  processRunner,
  type RunningProcess,
  type RunProcess,
} from "../../core/process/process-runner.js";
import type { BackupConfig } from "../config/backup.js";
import { minuteOf } from "../config/reload-report.js";

/** A history of 100 GB on a slow disk takes an hour. */
export const TIME_LIMIT_MS = 6 * HOUR_MS;

/** Part of the five seconds that the collector has to stop. */
const STOP_GRACE_MS = 2_000;

type Schedule = (at: string, make: () => Promise<void>, timezone: string) => { stop(): void };

export interface ScheduledBackupOptions {
  readonly config: BackupConfig | undefined;
  readonly timezone: string;
  /** The configuration, for the command. */
  readonly file: string;
  readonly stateDir: string;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly schedule?: Schedule;
  readonly run?: RunProcess;
}

export class ScheduledBackup implements Component {
  readonly #options: ScheduledBackupOptions;
  #timer: { stop(): void } | undefined;
  #running: RunningProcess | undefined;
  #fault = "";
  #timezone: string;

  constructor(options: ScheduledBackupOptions) {
    this.#options = options;
    this.#timezone = options.timezone;
  }

  async start(): Promise<void> {
    this.#schedule();
  }

  /** Moves the schedule to another time zone. A backup in progress continues. */
  setTimezone(timezone: string): void {
    if (timezone === this.#timezone) return;
    this.#timezone = timezone;
    if (this.#timer === undefined) return;
    this.#timer.stop();
    this.#schedule();
  }

  #schedule(): void {
    const { config, schedule = byCron } = this.#options;
    if (config !== undefined) this.#timer = schedule(config.at, () => this.#make(config), this.#timezone);
  }

  async stop(): Promise<void> {
    this.#timer?.stop();
    this.#timer = undefined;
    this.#running?.terminate(STOP_GRACE_MS);
    await this.#running?.result;
  }

  /** Why the last backup failed; empty if it did not. */
  messages(): string[] {
    return this.#fault === "" ? [] : [`backup: ${this.#fault}`];
  }

  async #make({ to, keep }: BackupConfig): Promise<void> {
    // The previous backup may still be running.
    if (this.#running !== undefined) return;
    const { file, stateDir, clock, logger, run = processRunner(clock) } = this.#options;
    const command = [process.execPath, process.argv[1] as string, "backup", "-c", resolve(file), "--state", stateDir];
    this.#running = run({
      argv: ["nice", ...command, "--to", resolve(stateDir, to), "--keep", String(keep)],
      env: process.env as Record<string, string>,
      timeoutMs: TIME_LIMIT_MS,
    });
    const result = await this.#running.result;
    this.#running = undefined;
    if (result.stopped) return;
    const reason = faultOf(result);
    this.#fault = reason && `failed at ${minuteOf(clock.nowMs())}, the next scheduled backup will try again: ${reason}`;
    if (reason === "") logger.info({ to, durationMs: result.durationMs }, "backup made");
    else logger.error({ to, reason }, "backup failed");
  }
}

/** "" if it succeeded. */
function faultOf({ exitCode, error, timedOut, signal, stderr }: ProcessResult): string {
  if (exitCode === 0) return "";
  if (timedOut) return `it took longer than ${TIME_LIMIT_MS / HOUR_MS} h`;
  const [line = ""] = stderr.replace(/^grate: /, "").split("\n");
  return error || line || `it ended with ${signal ?? exitCode}`;
}

function byCron(at: string, make: () => Promise<void>, timezone: string): { stop(): void } {
  const task = scheduleByCron(at, make, { timezone });
  // A backup missed because the process was busy or suspended runs late, not a day later.
  task.on("execution:missed", make);
  return { stop: () => void task.destroy() };
}
