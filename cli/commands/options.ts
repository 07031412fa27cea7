/** Options shared by several commands, and parsers for their values. */
import { type Command, InvalidArgumentError, Option } from "commander";
import { LOG_LEVELS, type LogLevel } from "../../core/base/log-levels.js";
import { ROLES } from "../../core/model/people/people.js";
import { DURATION_EXPECTED, parseDuration } from "../../core/model/util/duration.js";
import { ADDRESS_EXPECTED, type Address, parseAddress } from "../../core/net/address.js";
import type { TimePoint } from "../../core/wire/query-port/request.js";

/**
 * A command definition, which each command module exports as `command`. A module is loaded only when its command is
 * used, so it can import whatever it needs.
 */
export interface CommandDefinition {
  /** Additional text shown after the summary in the command's own help. */
  readonly details?: string;
  /** Adds arguments and options. */
  define(command: Command): unknown;
  /** Example command lines shown at the end of the help. */
  readonly examples?: readonly string[];
  /**
   * Runs the command with its arguments and options.
   * @returns the exit code, 0 by default
   * @throws GrateError
   */
  run(...args: never[]): number | void | Promise<number> | Promise<void>;
}

/** Creates the --config option, which names the configuration file. */
export const createConfigOption = () => new Option("-c, --config <file>", "the configuration file");
/** Creates the --state option, which names the state directory. */
export const createStateOption = () =>
  new Option("--state <dir>", "the state directory (default: $STATE_DIRECTORY, otherwise $XDG_STATE_HOME/grate)");
/** Creates the --log-level option with the given default. */
export const createLogLevelOption = (level: LogLevel = "info") =>
  new Option("--log-level <level>", "minimum level of log messages on stderr").choices(LOG_LEVELS).default(level);
/** Creates the --json option, which switches the output to JSON. */
export const createJsonOption = () => new Option("--json", "print JSON");
/** Creates the --role option, which accepts every role except anonymous. */
export const createRoleOption = () =>
  new Option("--role <role>", "the role to grant").choices(ROLES.filter((role) => role !== "anonymous"));
/** Creates the --listen option, which takes an address, with the given help text. */
export const createListenOption = (description: string) =>
  new Option("--listen <address>", description).argParser(parseAddressArgument);
/** Creates the --query option, which overrides the configured address of the query port. */
export const createQueryOption = () =>
  new Option("--query <address>", "the collector's query port (default: as configured)").argParser(
    parseAddressArgument,
  );

/** Adds the options that specify which collector's query port to use. */
export function addTargetOptions(command: Command): Command {
  return command
    .addOption(createConfigOption().conflicts(["query", "control"]))
    .addOption(new Option("--state <dir>", "the collector's state directory"))
    .addOption(
      new Option(
        "--query <address>",
        "the collector's query port (default: $GRATE_QUERY, otherwise 127.0.0.1:8662)",
      ).argParser(parseAddressArgument),
    );
}

/** Adds the options shared by commands that send requests to a running collector. */
export function addTerminalOptions(command: Command): Command {
  return addTargetOptions(command)
    .addOption(new Option("--control <address>", "the collector's control port").argParser(parseAddressArgument))
    .addOption(createJsonOption())
    .option("--no-header", "omit the header");
}

function parseAddressArgument(text: string): Address {
  const address = parseAddress(text);
  if (address === undefined) throw new InvalidArgumentError(`Expected ${ADDRESS_EXPECTED}.`);
  return address;
}

/** Parses an integer argument between 0 and 1000. */
export function parseCount(text: string): number {
  if (!/^\d{1,4}$/.test(text) || Number(text) > 1_000) throw new InvalidArgumentError("Expected a number up to 1000.");
  return Number(text);
}

/** Parses a positive duration such as "2h" and returns it in ms. */
export function parseDurationArgument(text: string): number {
  const durationMs = Math.round(parseDuration(text) ?? 0);
  if (durationMs < 1) throw new InvalidArgumentError(`Expected ${DURATION_EXPECTED}.`);
  return durationMs;
}

/** Options for long-running service commands. */
export interface ServiceOptions {
  readonly config?: string;
  /** The collector's state directory. */
  readonly state?: string;
  readonly listen?: Address;
  readonly logLevel: LogLevel;
}

/** Parses a time argument: "now", a relative time such as "-1h", a Unix timestamp in seconds, or an ISO 8601 date. */
export function parseTime(text: string): TimePoint {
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
