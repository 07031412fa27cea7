/** Shared by all terminal commands: finding the collector, and printing. */

import { whereListening } from "../../app/state/listening.js";
import { systemClock } from "../../core/base/clock.js";
import { GrateError, messageOf, UsageError } from "../../core/base/errors.js";
import { stateDirPath } from "../../core/base/state-dir.js";
import { tlsPeer } from "../../core/config/tls.js";
import { ADDRESS_EXPECTED, type Address, formatAddress, parseAddress } from "../../core/net/address.js";
import type { TlsPeer } from "../../core/net/tls-client.js";
import { CollectorRejected, CollectorUnreachable, MalformedAnswer } from "../../viewer/client/client.js";
import { QueryClient } from "../../viewer/client/query-client.js";
import type { OutputOptions } from "../terminal/output.js";
import { withTimes } from "../terminal/output.js";
import { printable, printableJson } from "../terminal/printable.js";
import { wantsColor } from "../terminal/style.js";

/** Options that select a collector. */
export interface Place {
  readonly config?: string;
  readonly state?: string;
  readonly query?: Address;
  readonly control?: Address;
}

export interface TerminalOptions extends Place {
  readonly json?: true;
  readonly header: boolean;
}

interface CollectorAddresses {
  readonly query: Address;
  readonly control: Address;
  /** Certificates for a query port that requires them. */
  readonly tls?: TlsPeer | undefined;
}

const DEFAULTS: CollectorAddresses = Object.freeze({
  query: Object.freeze({ host: "127.0.0.1", port: 8662 }),
  control: Object.freeze({ host: "127.0.0.1", port: 8663 }),
});

/**
 * Addresses given by --query and --control, else those of the collector that uses the given state directory, else those in the
 * configuration, else GRATE_QUERY.
 * @throws ConfigError if the given file is invalid, GrateError if only a state directory was given and no collector uses it
 */
export async function collectorAddresses(options: Place): Promise<CollectorAddresses> {
  const { config, state, query, control } = options;
  const served = state && whereListening(stateDirPath(state, process.env));
  // A different collector may be listening on the usual ports.
  if (state && !served && !config && !query && !control) {
    throw new GrateError(
      `no collector is running with the state directory ${state}, or you may not read it; in that case use --query ADDRESS`,
    );
  }
  const addresses = config === undefined ? defaultAddresses() : await configuredAddresses(config);
  return { ...addresses, ...(served || {}), ...(query && { query }), ...(control && { control }) };
}

/** On login nodes, GRATE_QUERY saves every user from naming the collector. */
function defaultAddresses(): CollectorAddresses {
  const text = process.env["GRATE_QUERY"];
  const query = text ? parseAddress(text) : DEFAULTS.query;
  if (query === undefined) throw new UsageError(`GRATE_QUERY is ${JSON.stringify(text)}, expected ${ADDRESS_EXPECTED}`);
  return { ...DEFAULTS, query };
}

async function configuredAddresses(file: string): Promise<CollectorAddresses> {
  // Its schemas take longer to load than everything else.
  const { loadConfiguration } = await import("../../app/config/configuration.js");
  const { viewer } = loadConfiguration(file).config;
  return { query: viewer.collector, control: viewer.control, tls: tlsPeer(viewer.tls) };
}

export function outputOptions(options: TerminalOptions): OutputOptions {
  const isTerminal = process.stdout.isTTY === true;
  // Lines for programs are never wrapped.
  const width = isTerminal ? process.stdout.columns : Number.POSITIVE_INFINITY;
  return {
    json: options.json === true,
    header: options.header,
    color: wantsColor(process.env, isTerminal),
    width,
  };
}

export function printLines(lines: readonly string[]): void {
  if (lines.length > 0) process.stdout.write(`${lines.join("\n")}\n`);
}

/** Prints a list as JSON or as a table. @param none shown instead of an empty table */
export function printList<T>(
  rows: readonly T[],
  options: TerminalOptions,
  format: (rows: readonly T[], nowMs: number, output: OutputOptions) => string[],
  none: string,
): void {
  if (options.json) printLines([printableJson(withTimes(rows))]);
  else if (rows.length > 0) printLines(format(rows, systemClock.nowMs(), outputOptions(options)));
  else if (options.header) printLines([none]);
}

/** Prints a message for people, apart from the output. */
export function note(line: string): void {
  process.stderr.write(`${line}\n`);
}

/**
 * Asks the query port.
 * @throws GrateError with a one-line message if there is no valid answer
 */
export async function ask<T>(
  place: Place,
  question: (client: QueryClient, signal: AbortSignal) => Promise<T>,
): Promise<T> {
  const { query: address, tls } = await collectorAddresses(place);
  try {
    return await question(new QueryClient(address, systemClock, tls), new AbortController().signal);
  } catch (error) {
    if (error instanceof CollectorUnreachable) {
      const why = printable(messageOf(error).replace(/^asking \S+: /, ""));
      const hint = why.includes("ECONNREFUSED")
        ? "connection refused; is the collector running? If it is elsewhere, use -c FILE or --query ADDRESS"
        : why;
      throw new GrateError(`cannot reach the collector at ${formatAddress(address)}: ${hint}`);
    }
    if (error instanceof MalformedAnswer || error instanceof CollectorRejected) {
      throw new GrateError(`the collector at ${formatAddress(address)}: ${printable(messageOf(error))}`);
    }
    throw error;
  }
}
