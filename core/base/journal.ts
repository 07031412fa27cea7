/** Gives lines on standard error a priority if they go to the systemd journal, so that `journalctl -p` can filter them. */
import { fstatSync, writeSync } from "node:fs";
import { EXIT } from "./errors.js";
import type { LogLevel } from "./log-levels.js";
import { printable } from "./printable.js";

type Level = Exclude<LogLevel, "silent">;

/** The syslog priority of each log level. */
const PRIORITIES: Readonly<Record<Level, number>> = { trace: 7, debug: 7, info: 6, warn: 4, error: 3, fatal: 2 };

/**
 * Longer lines are truncated. The journal splits a line after 48 KiB, and the rest could then choose its own priority.
 * A UTF-16 code unit takes at most three bytes.
 */
const LINE_LENGTH_MAX = 16_000;

/** Returns whether standard error is connected to the journal. The variable alone may have been inherited. */
export function isLoggingToJournal(env: NodeJS.ProcessEnv = process.env): boolean {
  if (!env["JOURNAL_STREAM"]) return false;
  const { dev, ino } = fstatSync(2, { bigint: true });
  return env["JOURNAL_STREAM"] === `${dev}:${ino}`;
}

/** Puts the priority in front of every line of the text. */
export function formatForJournal(level: Level, text: string): string {
  const lines = text.replace(/\n$/, "").split("\n");
  return lines.map((line) => `<${PRIORITIES[level]}>${printable(line, LINE_LENGTH_MAX)}\n`).join("");
}

/** Adds the priority to a line of the log. pino writes the level first, so no logged field can override it. */
export function addPriority(line: string): string {
  const level = /^\{"level":"(\w+)"/.exec(line)?.[1] ?? "error";
  return formatForJournal(level as Level, line);
}

/** Writes an error message of one or more lines to standard error. */
export function writeError(text: string): void {
  process.stderr.write(isLoggingToJournal() ? formatForJournal("error", text) : `${text}\n`);
}

/** Makes a crash appear in the journal as an error, whatever its message contains. */
export function reportCrashesToJournal(): void {
  if (!isLoggingToJournal()) return;
  process.on("uncaughtException", (error: unknown) => {
    const text = error instanceof Error ? (error.stack ?? error.message) : String(error);
    try {
      writeSync(2, formatForJournal("fatal", `grate: internal error, please report it with the lines below\n${text}`));
    } finally {
      process.exit(EXIT.runtime);
    }
  });
}
