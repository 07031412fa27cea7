/** `grate why`: shows what was unusual during a time range. */

import { InvalidArgumentError, Option } from "commander";
import { systemClock } from "../../../core/base/clock.js";
import { GrateError, getErrorMessage, UsageError } from "../../../core/base/errors.js";
import { fromZoned, getZoneOffsetMs } from "../../../core/chart/time-zone.js";
import { compileHostPatterns } from "../../../core/config/host-pattern.js";
import { findRangeProblem } from "../../../core/difference/plan.js";
import { COMPARISONS, type Comparison } from "../../../core/model/history/difference.js";
import { DAY_MS } from "../../../core/model/util/duration.js";
import type { ClusterMetadata } from "../../../core/wire/query-port/json-responses.js";
import { NOW, resolveTimeMs, type TimePoint } from "../../../core/wire/query-port/request.js";
import type { ControlClient } from "../../../viewer/client/control-client.js";
import { fetchDifference } from "../../../viewer/client/difference.js";
import { printable } from "../../terminal/printable.js";
import { createControlClient, isRequestFailure } from "../control-access.js";
import { addTerminalOptions, type CommandDefinition, parseTime } from "../options.js";
import { getOutputOptions, printLines, printNote, type TerminalOptions, withQueryClient } from "../terminal.js";
import { formatWhy } from "./why-output.js";

export const command: CommandDefinition = {
  details: "Lists the servers, hosts and jobs that changed, and the unchanged metrics.",
  define: (command) =>
    addTerminalOptions(command)
      .argument("[host]", "only this host")
      .addOption(new Option("--from <time>", "start of the range (default: 30m before its end)").argParser(parseMoment))
      .addOption(new Option("--to <time>", "end of the range (default: now)").argParser(parseMoment))
      .addOption(
        new Option(
          "--compare <time>",
          "compare with the preceding period, or with the same period a day or a week earlier",
        )
          .choices(COMPARISONS)
          .default("before"),
      )
      .option("--cluster <name>", "the cluster (default: the largest)"),
  examples: [
    "grate why --from 14:50 --to 15:25",
    "grate why --from 'yesterday 14:50' --to 15:25",
    "grate why --from -2h --compare week",
    "grate why node07 --from 2026-01-31T12:00Z --to 2026-01-31T13:00Z --json",
  ],
  run: explainRange,
};

/** A point in time or a local time of day. If `daysAgo` is absent, a time of day refers to the nearest matching day. */
type Moment = TimePoint | { readonly ofDayMs: number; readonly daysAgo?: number | undefined };

interface WhyOptions extends TerminalOptions {
  readonly from?: Moment;
  readonly to?: Moment;
  readonly compare: Comparison;
  readonly cluster?: string;
}

const DEFAULT_RANGE_MS = 30 * 60_000;

/** Parses a local time of day such as "14:50" or "yesterday 14:50", or anything that parseTime accepts. */
export function parseMoment(text: string): Moment {
  const [, day, hours, minutes] = /^(?:(today|yesterday) )?([01]?\d|2[0-3]):([0-5]\d)$/.exec(text) ?? [];
  if (hours !== undefined) {
    const daysAgo = day === undefined ? undefined : Number(day === "yesterday");
    return { ofDayMs: (Number(hours) * 60 + Number(minutes)) * 60_000, daysAgo };
  }
  try {
    return parseTime(text);
  } catch {
    throw new InvalidArgumentError('Expected a time such as "14:50", "yesterday 14:50", "-1h" or "2026-01-31T12:00Z".');
  }
}

/**
 * Resolves --from and --to to epoch ms. For --from, a time of day refers to its most recent occurrence. For --to, it
 * refers to the first occurrence after --from.
 */
export function resolveRange({ from, to = NOW }: Pick<WhyOptions, "from" | "to">, nowMs: number, zone: string) {
  const resolve = (moment: Moment, nearMs: number, direction: 1 | -1) => {
    if (!("ofDayMs" in moment)) return resolveTimeMs(moment, nowMs);
    const resolveOnDay = (timeMs: number, days: number) =>
      fromZoned((Math.floor((timeMs + getZoneOffsetMs(timeMs, zone)) / DAY_MS) + days) * DAY_MS + moment.ofDayMs, zone);
    if (moment.daysAgo !== undefined) return resolveOnDay(nowMs, -moment.daysAgo);
    return resolveOnDay(nearMs, direction * (resolveOnDay(nearMs, 0) - nearMs) >= 0 ? 0 : direction);
  };
  const fromMs = from === undefined ? resolve(to, nowMs, -1) - DEFAULT_RANGE_MS : resolve(from, nowMs, -1);
  return { fromMs, toMs: Math.min(nowMs, resolve(to, fromMs, 1)) };
}

async function explainRange(host: string | undefined, options: WhyOptions): Promise<void> {
  const nowMs = systemClock.nowMs();
  const zone = Intl.DateTimeFormat().resolvedOptions().timeZone;
  const range = { ...resolveRange(options, nowMs, zone), comparison: options.compare };
  const problem = findRangeProblem(range);
  if (problem !== undefined) throw new UsageError(`why: ${problem}`);
  const control = await createControlClient(options);
  // Print the metrics even if the jobs cannot be read.
  const read: ControlClient["read"] = (...request) =>
    control.read(...request).catch((error: unknown) => {
      if (!isRequestFailure(error)) throw error;
      printNote(`grate: cannot read jobs: ${printable(getErrorMessage(error))}`);
      return undefined;
    });
  const response = await withQueryClient(options, async (client, signal) => {
    const target = findTarget(await client.metadata(options.cluster, host !== undefined, signal), host);
    return fetchDifference({ ...target, ...range }, client, { read }, signal);
  });
  printLines(formatWhy(response, nowMs, zone, getOutputOptions(options)), options);
}

/**
 * Finds the largest cluster or, if a host was requested, the largest cluster that contains it.
 * @throws GrateError if there is no such cluster or host
 */
function findTarget(clusters: readonly ClusterMetadata[], pattern: string | undefined) {
  const isMatch = compileHostPatterns(pattern === undefined ? [] : [pattern]);
  for (const { name: cluster, hostNames } of clusters.toSorted((a, b) => b.hosts - a.hosts)) {
    const [host, other] = hostNames.filter(isMatch);
    if (other !== undefined) throw new UsageError("why: multiple hosts match; specify exactly one");
    if (pattern === undefined || host !== undefined) return { cluster, host };
  }
  throw new GrateError(`why: no such ${pattern === undefined ? "cluster" : "host"}; grate hosts lists them`);
}
