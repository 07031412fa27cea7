/** Code shared by all terminal commands for locating the collector and printing output. */

import { findControlTokenFile } from "../../app/state/control-token.js";
import { readListenAddresses } from "../../app/state/listening.js";
import { systemClock } from "../../core/base/clock.js";
import { GrateError, getErrorMessage, UsageError } from "../../core/base/errors.js";
import { resolveStateDir } from "../../core/base/state-dir.js";
import { toTlsPeer } from "../../core/config/tls.js";
import { ADDRESS_EXPECTED, type Address, formatAddress, parseAddress } from "../../core/net/address.js";
import type { TlsPeer } from "../../core/net/tls-client.js";
import { CollectorRejected, CollectorUnreachable, MalformedResponse } from "../../viewer/client/client.js";
import { QueryClient } from "../../viewer/client/query-client.js";
import type { OutputOptions } from "../terminal/output.js";
import { withTimes } from "../terminal/output.js";
import { printable, printableJson } from "../terminal/printable.js";
import { shouldUseColor } from "../terminal/style.js";
import { fitLine, getWidth } from "../terminal/width.js";

/** Options that select a collector. */
export interface TargetOptions {
  readonly config?: string;
  readonly state?: string;
  readonly query?: Address;
  readonly control?: Address;
}

export interface TerminalOptions extends TargetOptions {
  readonly json?: true;
  readonly header: boolean;
}

interface CollectorAddresses {
  readonly query: Address;
  readonly control: Address;
  /** TLS certificates, if the query port requires them. */
  readonly tls?: TlsPeer | undefined;
}

const DEFAULT_ADDRESSES: CollectorAddresses = Object.freeze({
  query: Object.freeze({ host: "127.0.0.1", port: 8662 }),
  control: Object.freeze({ host: "127.0.0.1", port: 8663 }),
});

/**
 * Finds the collector's addresses. In order of precedence, they come from --query and --control, the collector that
 * uses the given state directory, the configuration, or GRATE_QUERY.
 * @throws ConfigError if the given file is invalid, or GrateError if only a state directory was given and no collector
 *   is using it
 */
export async function findCollectorAddresses(options: TargetOptions) {
  const { config, state, query, control } = options;
  const listening = state && readListenAddresses(resolveStateDir(state, process.env));
  // Do not fall back to the default ports, because a different collector may be listening on them.
  if (state && !listening && !config && !query && !control) {
    throw new GrateError(
      `no collector is running with the state directory ${state}, or you cannot read that directory; if you lack access, use --query ADDRESS`,
    );
  }
  const addresses = config === undefined ? getDefaultAddresses() : await loadConfiguredAddresses(config);
  const found = { ...addresses, ...(listening || {}), ...(query && { query }), ...(control && { control }) };
  const tokenFile = findControlTokenFile(state);
  return { query: { ...found.query, tokenFile }, control: { ...found.control, tokenFile }, tls: found.tls };
}

/**
 * Returns the default addresses. GRATE_QUERY can be set on login nodes so that users do not have to specify the
 * collector.
 */
function getDefaultAddresses(): CollectorAddresses {
  const text = process.env["GRATE_QUERY"];
  const query = text ? parseAddress(text) : DEFAULT_ADDRESSES.query;
  if (query === undefined) throw new UsageError(`GRATE_QUERY is ${JSON.stringify(text)}, expected ${ADDRESS_EXPECTED}`);
  return { ...DEFAULT_ADDRESSES, query };
}

async function loadConfiguredAddresses(file: string): Promise<CollectorAddresses> {
  // Import this module lazily, because loading its schemas would dominate the startup time.
  const { loadConfiguration } = await import("../../app/config/configuration.js");
  const { viewer } = loadConfiguration(file, { skipsUnusableTriggerFiles: true }).config;
  return { query: viewer.collector, control: viewer.control, tls: toTlsPeer(viewer.tls) };
}

/** Derives the output settings from the options and from whether stdout is a terminal. */
export function getOutputOptions(options: TerminalOptions): OutputOptions {
  const isTerminal = process.stdout.isTTY === true;
  // Output without a header is meant for scripts, which expect one line per record.
  const width = options.header ? getWidth(process.stdout, process.env) : Number.POSITIVE_INFINITY;
  return {
    json: options.json === true,
    header: options.header,
    color: shouldUseColor(process.env, isTerminal),
    width,
  };
}

/**
 * Prints lines to stdout, wrapping those that are too wide. Does nothing if the list is empty.
 * @param options the command's options, if it has --no-header, which turns wrapping off
 */
export function printLines(lines: readonly string[], { header } = { header: true }): void {
  const { width } = getOutputOptions({ header });
  printData(lines.flatMap((line) => fitLine(line, width)));
}

/** Prints lines to stdout exactly as they are, for other programs to read. */
export function printData(lines: readonly string[]): void {
  if (lines.length > 0) process.stdout.write(`${lines.join("\n")}\n`);
}

/** Prints a human-readable message to stderr, keeping it separate from the command's output. */
export function printNote(line: string): void {
  process.stderr.write(`${fitLine(line, getWidth(process.stderr, process.env)).join("\n")}\n`);
}

/**
 * Prints a list as JSON or as a table.
 * @param emptyMessage shown instead of an empty table
 */
export function printList<T>(
  rows: readonly T[],
  options: TerminalOptions,
  format: (rows: readonly T[], nowMs: number, output: OutputOptions) => string[],
  emptyMessage: string,
): void {
  if (options.json) printLines([printableJson(withTimes(rows))]);
  else if (rows.length > 0) printLines(format(rows, systemClock.nowMs(), getOutputOptions(options)), options);
  else if (options.header) printLines([emptyMessage]);
}

/**
 * Runs a request against the query port.
 * @param acceptsOtherUsers whether a local port that belongs to another user causes a warning instead of an error. This
 *   suits commands that only display measurements.
 * @throws GrateError with a one-line message if there is no valid response
 */
export async function withQueryClient<T>(
  target: TargetOptions,
  request: (client: QueryClient, signal: AbortSignal) => Promise<T>,
  { acceptsOtherUsers = false } = {},
): Promise<T> {
  const { query, tls } = await findCollectorAddresses(target);
  const warn = (warning: string) => printNote(`grate: warning: ${formatAddress(query)}: ${warning}`);
  const address = { ...query, onUntrusted: acceptsOtherUsers ? warn : undefined };
  try {
    return await request(new QueryClient(address, systemClock, tls), new AbortController().signal);
  } catch (error) {
    if (error instanceof CollectorUnreachable) {
      const why = printable(getErrorMessage(error).replace(/^request to \S+: /, ""));
      const hint = why.includes("ECONNREFUSED")
        ? "connection refused; is the collector running? If it is elsewhere, use -c FILE or --query ADDRESS"
        : why;
      throw new GrateError(`cannot reach the collector at ${formatAddress(address)}: ${hint}`);
    }
    if (error instanceof MalformedResponse || error instanceof CollectorRejected) {
      throw new GrateError(`the collector at ${formatAddress(address)}: ${printable(getErrorMessage(error))}`);
    }
    throw error;
  }
}
