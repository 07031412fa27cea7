/** Options shared by several commands, and parsers for their values. */
import { type Command, InvalidArgumentError, Option } from "commander";
import { LOG_LEVELS, type LogLevel } from "../../core/base/log-levels.js";
import { ROLES } from "../../core/model/people/people.js";
import { DURATION_EXPECTED, parseDuration } from "../../core/model/util/duration.js";
import { ADDRESS_EXPECTED, type Address, parseAddress } from "../../core/net/address.js";
import type { TimePoint } from "../../core/wire/query-port/request.js";

/** The definition of a command, which its module exports as `command`. It is loaded only for that command, so it may import what it needs. */
export interface CommandDefinition {
  /** Sentences that follow the summary in the command's own help. */
  readonly details?: string;
  /** Adds arguments and options. */
  define(command: Command): unknown;
  /** Command lines for the end of the help. */
  readonly examples?: readonly string[];
  /** Gets the arguments and the options. @returns the exit code, 0 by default @throws GrateError */
  run(...given: never[]): number | void | Promise<number> | Promise<void>;
}

export const configOption = () => new Option("-c, --config <file>", "the configuration file");
export const stateOption = () =>
  new Option("--state <dir>", "where state lives (default: $STATE_DIRECTORY, else $XDG_STATE_HOME/grate)");
export const levelOption = (level: LogLevel = "info") =>
  new Option("--log-level <level>", "minimum level of log messages on stderr").choices(LOG_LEVELS).default(level);
export const jsonOption = () => new Option("--json", "print JSON");
export const roleOption = () =>
  new Option("--role <role>", "what the person may do").choices(ROLES.filter((role) => role !== "anonymous"));
export const listenOption = (what: string) => new Option("--listen <address>", what).argParser(asAddress);
export const queryOption = () =>
  new Option("--query <address>", "the collector's query port (default: as configured)").argParser(asAddress);

/** Options that select a collector's query port. */
export function placeOptions(command: Command): Command {
  return command
    .addOption(configOption().conflicts(["query", "control"]))
    .addOption(new Option("--state <dir>", "state directory of the collector to ask"))
    .addOption(
      new Option(
        "--query <address>",
        "the collector's query port (default: $GRATE_QUERY, else 127.0.0.1:8662)",
      ).argParser(asAddress),
    );
}

/** Options of commands that ask a running collector. */
export function terminalOptions(command: Command): Command {
  return placeOptions(command)
    .addOption(new Option("--control <address>", "the collector's control port").argParser(asAddress))
    .addOption(jsonOption())
    .option("--no-header", "omit the header");
}

function asAddress(text: string): Address {
  const address = parseAddress(text);
  if (address === undefined) throw new InvalidArgumentError(`Expected ${ADDRESS_EXPECTED}.`);
  return address;
}

export function asCount(text: string): number {
  if (!/^\d{1,4}$/.test(text) || Number(text) > 1_000) throw new InvalidArgumentError("Expected a number up to 1000.");
  return Number(text);
}

/** @returns ms */
export function asDuration(text: string): number {
  const durationMs = Math.round(parseDuration(text) ?? 0);
  if (durationMs < 1) throw new InvalidArgumentError(`Expected ${DURATION_EXPECTED}.`);
  return durationMs;
}

/** Options of commands that run until they are stopped. */
export interface ServiceOptions {
  readonly config?: string;
  /** Directory of the collector. */
  readonly state?: string;
  readonly listen?: Address;
  readonly logLevel: LogLevel;
}

export function asTime(text: string): TimePoint {
  const agoMs = text === "now" ? 0 : text.startsWith("-") ? parseDuration(text.slice(1)) : undefined;
  if (agoMs !== undefined) return { agoMs: Math.round(agoMs) };
  const atMs = /^\d+(?:\.\d+)?$/.test(text)
    ? Number(text) * 1_000
    : /^\d{4}-/.test(text)
      ? Date.parse(text)
      : Number.NaN;
  if (!(atMs >= 0)) throw new InvalidArgumentError('Expected a time such as "-1h", "now" or "2026-01-31T12:00Z".');
  return { atMs: Math.round(atMs) };
}
