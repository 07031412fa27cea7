import type { FiredAlert } from "./incident.js";
import { type ManualOrigin, ManualRunLog, type ManualRunRecord } from "./manual-run-log.js";

/** A waiting or running command that was requested by a firing alert or by a user. */
export interface CommandJob extends Pick<FiredAlert, "trigger" | "labels" | "severity" | "incident" | "evidence"> {
  /** Globally unique ID. It ensures that a command runs only once each time an alert fires. */
  readonly id: string;
  /** Name of the command in the configuration. */
  readonly command: string;
  /** ID of the alert that requested this run. For manual runs, this and all other alert fields are empty. */
  readonly alert: string;
  readonly hand?: ManualOrigin;
}

/** Builds the id of the job that runs a command for an alert. */
export function createJobId(alert: string, command: string): string {
  return `${alert}/${command}`;
}

export interface CommandProgress {
  /**
   * The stage that the command has reached:
   * - waiting: it has not started
   * - started: it may have run, and must not run again
   * - worked, failed: it has ended
   * - undoing: it may have been undone, and must not be undone again
   */
  readonly phase: "waiting" | "started" | "worked" | "failed" | "undoing";
  /** When the command ended, in epoch ms; 0 if it has not ended yet. */
  readonly endedMs: number;
  /** Whether the command's `verify` condition became true; undefined if not yet known. */
  readonly hasHelped?: boolean;
}

export interface CommandRun extends CommandProgress {
  readonly job: CommandJob;
}

/** The number of consecutive ineffective runs of a command, and when the latest one was detected. */
export interface IneffectiveStreak {
  readonly runs: number;
  readonly lastMs: number;
}

export type CommandRecord =
  /** `progress` is only used in snapshots. */
  | { readonly k: "command"; readonly job: CommandJob; readonly progress?: CommandProgress }
  /** The command is about to run. */
  | { readonly k: "command-started"; readonly id: string }
  | { readonly k: "command-ended"; readonly id: string; readonly atMs: number; readonly hasWorked: boolean }
  | { readonly k: "command-verified"; readonly id: string; readonly hasHelped: boolean }
  /** The command's undo step is about to run. */
  | { readonly k: "command-undoing"; readonly id: string }
  /** The command has finished, and its host has been released. */
  | { readonly k: "command-done"; readonly id: string }
  /** `runs` is reset to 0 when the command is effective or a user resumes it. */
  | ({ readonly k: "command-unhelpful"; readonly command: string } & IneffectiveStreak)
  /**
   * `usedUpMs` is when the exhausted resource first caused a host to be rejected. It is reset to 0 when capacity is
   * available again.
   */
  | { readonly k: "resource"; readonly resource: string; readonly usedUpMs: number }
  | ManualRunRecord;

const WAITING: CommandProgress = { phase: "waiting", endedMs: 0 };

/**
 * Tracks commands that are waiting or running, or that still occupy hosts. Like all journaled state, it is changed only
 * by records.
 */
export class CommandStates {
  /** Runs by job id, oldest first. */
  readonly runs = new Map<string, CommandRun>();
  /** Streaks of ineffective runs, keyed by command. */
  readonly unhelpful = new Map<string, IneffectiveStreak>();
  /** Exhausted resources, mapped to the time when each was first reported, in epoch ms. */
  readonly exhaustedResources = new Map<string, number>();
  readonly manualRuns = new ManualRunLog();
  #version = 0;

  /** A counter that is incremented on every change. */
  get version(): number {
    return this.#version;
  }

  apply(record: CommandRecord): void {
    this.#version++;
    switch (record.k) {
      case "command":
        this.runs.set(record.job.id, { ...(record.progress ?? WAITING), job: record.job });
        return;
      case "command-started":
        this.#change(record.id, { phase: "started" });
        return;
      case "command-ended":
        this.#change(record.id, { phase: record.hasWorked ? "worked" : "failed", endedMs: record.atMs });
        return;
      case "command-verified":
        this.#change(record.id, { hasHelped: record.hasHelped });
        return;
      case "command-undoing":
        this.#change(record.id, { phase: "undoing" });
        return;
      case "command-done":
        this.runs.delete(record.id);
        return;
      case "command-unhelpful": {
        const { command, runs, lastMs } = record;
        if (runs === 0) this.unhelpful.delete(command);
        else this.unhelpful.set(command, { runs, lastMs });
        return;
      }
      case "resource":
        if (record.usedUpMs === 0) this.exhaustedResources.delete(record.resource);
        else this.exhaustedResources.set(record.resource, record.usedUpMs);
        return;
      case "hand-run":
      case "hand-result":
        this.manualRuns.apply(record, (id) => [...this.runs.values()].some(({ job }) => job.hand?.run === id));
        return;
    }
  }

  clear(): void {
    this.runs.clear();
    this.unhelpful.clear();
    this.exhaustedResources.clear();
    this.manualRuns.clear();
  }

  /** Yields the records that recreate this state from scratch. */
  *snapshot(): Generator<CommandRecord> {
    for (const { job, ...progress } of this.runs.values()) yield { k: "command", job, progress };
    yield* this.manualRuns.snapshot();
    for (const [command, unhelpful] of this.unhelpful) yield { k: "command-unhelpful", command, ...unhelpful };
    for (const [resource, usedUpMs] of this.exhaustedResources) yield { k: "resource", resource, usedUpMs };
  }

  #change(id: string, progress: Partial<CommandProgress>): void {
    const run = this.runs.get(id);
    if (run !== undefined) this.runs.set(id, { ...run, ...progress });
  }
}
