/** The log levels. They are defined outside log.ts so that commands that do not log can avoid loading the logger. */
export const LOG_LEVELS = ["trace", "debug", "info", "warn", "error", "fatal", "silent"] as const;
export type LogLevel = (typeof LOG_LEVELS)[number];
