/**
 * Code shared by `grate pick` and `grate ssh` for parsing host requirements and requesting hosts from the collector.
 */
import { type Command, InvalidArgumentError, Option } from "commander";
import { ConfigError, GrateError, UsageError } from "../../../core/base/errors.js";
import { QueryError } from "../../../core/promql/error.js";
import type { PickedHost, PickResponse } from "../../../core/wire/query-port/pick-response.js";
import { PICK_ORDERS, type PickOrder, type PickRequest } from "../../../core/wire/query-port/request.js";
import { CollectorRejected } from "../../../viewer/client/client.js";
import { pluralize } from "../../terminal/output.js";
import { printable } from "../../terminal/printable.js";
import { addTargetOptions } from "../options.js";
import { type TargetOptions, withQueryClient } from "../terminal.js";

/**
 * Maximum number of hosts to try. A dead host is still reported as up for 80 s, so the first choice may be unreachable.
 */
export const ATTEMPTS_MAX = 3;

export interface RequirementOptions extends TargetOptions {
  readonly cores?: number;
  /** Required free memory in MB. */
  readonly memory?: number;
  readonly gpus?: number;
  readonly by: PickOrder;
  readonly where?: string;
}

class NoCollectorError extends GrateError {
  override readonly exitCode = 3;
}

/** Adds the options that select a collector and specify host requirements. */
export function addRequirementOptions(command: Command): Command {
  return addTargetOptions(command)
    .addOption(new Option("--cores <number>", "minimum free cores per host").argParser(createIntegerParser(100_000)))
    .addOption(new Option("--memory <size>", "minimum free memory per host, such as 64G").argParser(parseMegabytes))
    .addOption(new Option("--gpus <number>", "minimum free GPUs per host").argParser(createIntegerParser(1_000, 0)))
    .addOption(new Option("--by <order>", "the free resource to rank hosts by").choices(PICK_ORDERS).default("cores"))
    .option("--where <condition>", "only hosts that meet a PromQL condition, such as 'cpu_temp < 70'");
}

/** Returns an argument parser that accepts integers from `min` to `max`. */
export function createIntegerParser(max: number, min = 1): (text: string) => number {
  return (text) => {
    if (/^\d+$/.test(text) && Number(text) >= min && Number(text) <= max) return Number(text);
    throw new InvalidArgumentError(`Expected a number from ${min} to ${max}.`);
  };
}

/**
 * Parses a size and returns it in MB. The unit is required because a bare number would mean megabytes to Slurm users
 * but gigabytes to others.
 */
function parseMegabytes(text: string): number {
  const [, number, unit = ""] = /^(\d{1,9}(?:\.\d+)?) ?([MGT])i?B?$/.exec(text.toUpperCase().replace("IB", "B")) ?? [];
  if (number === undefined) throw new InvalidArgumentError('Expected a size with a unit, such as "64G" or "512M".');
  return Math.ceil(Number(number) * 1_024 ** "MGT".indexOf(unit));
}

/**
 * Requests suitable hosts from the collector.
 * @throws UsageError if the collector rejects the request; a GrateError with exit code 3 if it does not respond
 */
export async function requestHosts(
  patterns: readonly string[],
  options: RequirementOptions,
  extra: Pick<PickRequest, "count" | "isWhole" | "except">,
): Promise<PickResponse> {
  const { cores, memory: memoryMb = 0, gpus = 0, by, where } = options;
  const request = { hosts: patterns.join(",") || undefined, cores, memoryMb, gpus, by, where, ...extra };
  const rethrow = (error: unknown): never => {
    if (error instanceof QueryError) {
      throw new (error.reason === "timeout" ? GrateError : UsageError)(`--where: ${printable(error.message)}`);
    }
    throw error instanceof CollectorRejected && error.code === "bad-request"
      ? new UsageError(printable(error.message))
      : error;
  };
  try {
    return await withQueryClient(options, (client, signal) => client.pick(request, signal).catch(rethrow));
  } catch (error) {
    const isUserError = error instanceof UsageError || error instanceof ConfigError;
    throw error instanceof GrateError && !isUserError ? new NoCollectorError(error.message) : error;
  }
}

/** Creates the error that is reported when the collector finds fewer suitable hosts than requested. */
export function createShortageError({ hosts, summary }: PickResponse, requested: number): GrateError {
  const message =
    hosts.length === 0
      ? "no suitable host"
      : `only ${pluralize(hosts.length, "suitable host")}, ${requested} requested`;
  return new GrateError(`${message}\n${printable(summary)}`);
}

/**
 * Calls `use` with the best host, trying up to ATTEMPTS_MAX hosts, and returns the resulting exit code.
 * @param use returns the exit code, or undefined if the host is unreachable, in which case the next best host is tried
 * @throws GrateError if no hosts are left to try
 */
export async function withBestHost(
  patterns: readonly string[],
  options: RequirementOptions,
  use: (host: PickedHost) => Promise<number | undefined>,
): Promise<number> {
  const failed: string[] = [];
  while (failed.length < ATTEMPTS_MAX) {
    const response = await requestHosts(patterns, options, {
      count: 1,
      isWhole: false,
      except: failed.join(",") || undefined,
    });
    const [host] = response.hosts;
    if (host === undefined) throw createShortageError(response, 1);
    const exitCode = await use(host);
    if (exitCode !== undefined) return exitCode;
    failed.push(host.name);
  }
  throw new GrateError(`giving up: none of ${failed.join(", ")} can be reached`);
}
