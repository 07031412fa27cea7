/** Logs JSON lines to stderr through pino. stdout is reserved for data. */

import { type DestinationStream, destination, type Logger, pino } from "pino";
import type { Clock } from "./clock.js";
import { addPriority, isLoggingToJournal } from "./journal.js";
import type { LogLevel } from "./log-levels.js";
import { setAndEvictOldest } from "./maps.js";
import { escapeJson } from "./printable.js";

export type { Logger } from "pino";

/**
 * Creates a logger that writes JSON lines, by default to stderr.
 * @param component shown on every line, such as "collector" or "viewer"
 */
export function createLogger(component: string, level: LogLevel, stream?: DestinationStream): Logger {
  const isJournal = stream === undefined && isLoggingToJournal();
  return pino(
    {
      level,
      base: { component },
      timestamp: pino.stdTimeFunctions.isoTime,
      formatters: { level: (label) => ({ level: label }) },
      // Names and errors may come from the network, so escape them here, once for all callers.
      hooks: { streamWrite: isJournal ? (line) => addPriority(escapeJson(line)) : escapeJson },
    },
    stream ?? createLogDestination(2),
  );
}

/**
 * Size of the buffer used while the log is unwritable, enough for a few thousand lines. Additional lines are dropped.
 */
const BUFFERED_BYTES_MAX = 2 ** 20;

/**
 * Creates a log stream that ignores write errors. An unwritable log, usually due to a full disk, must not crash the
 * process.
 */
export function createLogDestination(descriptor: number): DestinationStream {
  const stream = destination({ dest: descriptor, sync: true, maxLength: BUFFERED_BYTES_MAX });
  // Without a listener, the error would be thrown. Buffered lines are retried whenever a new line is logged.
  stream.on("error", () => {});
  return stream;
}

/** A logger that discards all output, for tests and embedding. */
export const silentLogger: Logger = pino({ level: "silent" });

export interface RateLimitedLog {
  /**
   * Logs a warning. If a warning with the same key was logged within the interval, suppresses it and increments the
   * suppressed count.
   */
  warn(key: string, fields: Record<string, unknown>, message: string): void;
}

/**
 * Maximum number of tracked keys. Beyond this limit, the oldest key is evicted, so its warning may be repeated early.
 */
const KEYS_MAX = 1_000;

/**
 * Creates a log that writes at most one line per key and interval, including the number of suppressed lines. This
 * prevents a peer that sends garbage a thousand times a second from filling the disk.
 */
export function createRateLimitedLog(logger: Logger, clock: Clock, intervalMs = 60_000): RateLimitedLog {
  const seen = new Map<string, { loggedAtMs: number; suppressed: number }>();
  return {
    warn(key, fields, message) {
      const nowMs = clock.monotonicMs();
      const entry = seen.get(key);
      if (entry !== undefined && nowMs - entry.loggedAtMs < intervalMs) {
        entry.suppressed++;
        return;
      }
      const suppressed = entry?.suppressed ?? 0;
      setAndEvictOldest(seen, key, { loggedAtMs: nowMs, suppressed: 0 }, KEYS_MAX);
      logger.warn(suppressed > 0 ? { ...fields, suppressed } : fields, message);
    },
  };
}
