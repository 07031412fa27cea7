/** Shared by `grate pick` and `grate ssh`: what a host must have, and asking the collector for one. */
import { type Command, InvalidArgumentError, Option } from "commander";
import { ConfigError, GrateError, UsageError } from "../../../core/base/errors.js";
import { QueryError } from "../../../core/promql/error.js";
import type { PickAnswer, PickedHost } from "../../../core/wire/query-port/pick-response.js";
import { PICK_ORDERS, type PickOrder, type PickRequest } from "../../../core/wire/query-port/request.js";
import { CollectorRejected } from "../../../viewer/client/client.js";
import { count as counted } from "../../terminal/output.js";
import { printable } from "../../terminal/printable.js";
import { placeOptions } from "../options.js";
import { ask, type Place } from "../terminal.js";

/** A host that died counts as up for another 80 s, so others are tried. */
export const ATTEMPTS_MAX = 3;

export interface NeedOptions extends Place {
  readonly cores?: number;
  /** MB. */
  readonly memory?: number;
  readonly gpus?: number;
  readonly by: PickOrder;
  readonly where?: string;
}

class NoCollector extends GrateError {
  override readonly exitCode = 3;
}

export function needOptions(command: Command): Command {
  return placeOptions(command)
    .addOption(new Option("--cores <number>", "free cores on each host").argParser(asNumberUpTo(100_000)))
    .addOption(new Option("--memory <size>", "free memory on each host, such as 64G").argParser(asMegabytes))
    .addOption(new Option("--gpus <number>", "free GPUs on each host").argParser(asNumberUpTo(1_000, 0)))
    .addOption(new Option("--by <order>", "what the best host has most of").choices(PICK_ORDERS).default("cores"))
    .option("--where <condition>", "only hosts that meet a PromQL condition, such as 'cpu_temp < 70'");
}

export function asNumberUpTo(max: number, min = 1): (text: string) => number {
  return (text) => {
    if (/^\d+$/.test(text) && Number(text) >= min && Number(text) <= max) return Number(text);
    throw new InvalidArgumentError(`Expected a number from ${min} to ${max}.`);
  };
}

/** The unit is required: Slurm's users would mean megabytes, others gigabytes. */
function asMegabytes(text: string): number {
  const [, number, unit = ""] = /^(\d{1,9}(?:\.\d+)?) ?([MGT])i?B?$/.exec(text.toUpperCase().replace("IB", "B")) ?? [];
  if (number === undefined) throw new InvalidArgumentError('Expected a size with a unit, such as "64G" or "512M".');
  return Math.ceil(Number(number) * 1_024 ** "MGT".indexOf(unit));
}

/** @throws UsageError if the collector rejects the request; a GrateError with exit code 3 if it gives no answer */
export async function askPick(
  patterns: readonly string[],
  options: NeedOptions,
  more: Pick<PickRequest, "count" | "isWhole" | "except">,
): Promise<PickAnswer> {
  const { cores, memory: memoryMb = 0, gpus = 0, by, where } = options;
  const request = { hosts: patterns.join(",") || undefined, cores, memoryMb, gpus, by, where, ...more };
  const rejected = (error: unknown): never => {
    if (error instanceof QueryError) {
      throw new (error.reason === "timeout" ? GrateError : UsageError)(`--where: ${printable(error.message)}`);
    }
    throw error instanceof CollectorRejected && error.code === "bad-request"
      ? new UsageError(printable(error.message))
      : error;
  };
  try {
    return await ask(options, (client, signal) => client.pick(request, signal).catch(rejected));
  } catch (error) {
    const isOwn = error instanceof UsageError || error instanceof ConfigError;
    throw error instanceof GrateError && !isOwn ? new NoCollector(error.message) : error;
  }
}

export function tooFew({ hosts, summary }: PickAnswer, count: number): GrateError {
  const found =
    hosts.length === 0 ? "no suitable host" : `only ${counted(hosts.length, "suitable host")}, ${count} requested`;
  return new GrateError(`${found}\n${printable(summary)}`);
}

/**
 * @param use returns the exit code, or undefined if the host cannot be reached; the next best one is then tried
 * @throws GrateError if no host is left
 */
export async function withBestHost(
  patterns: readonly string[],
  options: NeedOptions,
  use: (host: PickedHost) => Promise<number | undefined>,
): Promise<number> {
  const failed: string[] = [];
  while (failed.length < ATTEMPTS_MAX) {
    const answer = await askPick(patterns, options, {
      count: 1,
      isWhole: false,
      except: failed.join(",") || undefined,
    });
    const [host] = answer.hosts;
    if (host === undefined) throw tooFew(answer, 1);
    const exitCode = await use(host);
    if (exitCode !== undefined) return exitCode;
    failed.push(host.name);
  }
  throw new GrateError(`giving up: none of ${failed.join(", ")} can be reached`);
}
