/** `grate why`: what was different in a time range. */

import { InvalidArgumentError, Option } from "commander";
import { systemClock } from "../../../core/base/clock.js";
import { GrateError, messageOf, UsageError } from "../../../core/base/errors.js";
import { fromZoned, zoneOffsetMs } from "../../../core/chart/time-zone.js";
import { hostTest } from "../../../core/config/host-pattern.js";
import { rangeFault } from "../../../core/difference/plan.js";
import { COMPARISONS, type Comparison } from "../../../core/model/history/difference.js";
import { DAY_MS } from "../../../core/model/util/duration.js";
import type { ClusterMetadata } from "../../../core/wire/query-port/json-responses.js";
import { instantMs, NOW, type TimePoint } from "../../../core/wire/query-port/request.js";
import type { ControlClient } from "../../../viewer/client/control-client.js";
import { askDifference } from "../../../viewer/client/difference.js";
import { printable } from "../../terminal/printable.js";
import { controlClient, isNoAnswer } from "../control-access.js";
import { asTime, type CommandDefinition, terminalOptions } from "../options.js";
import { ask, note, outputOptions, printLines, type TerminalOptions } from "../terminal.js";
import { formatWhy } from "./why-output.js";

export const command: CommandDefinition = {
  details: "Lists the servers, hosts and jobs that changed, and what did not change.",
  define: (command) =>
    terminalOptions(command)
      .argument("[host]", "only this host")
      .addOption(new Option("--from <time>", "start of the range (default: 30m before its end)").argParser(asMoment))
      .addOption(new Option("--to <time>", "end of the range (default: now)").argParser(asMoment))
      .addOption(
        new Option("--compare <time>", "compare with the time before, or the same time a day or a week earlier")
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
  run: why,
};

/** A time, or a local time of day: without `daysAgo`, on the nearest day that fits. */
type Moment = TimePoint | { readonly ofDayMs: number; readonly daysAgo?: number | undefined };

interface WhyOptions extends TerminalOptions {
  readonly from?: Moment;
  readonly to?: Moment;
  readonly compare: Comparison;
  readonly cluster?: string;
}

const DEFAULT_RANGE_MS = 30 * 60_000;

export function asMoment(text: string): Moment {
  const [, day, hours, minutes] = /^(?:(today|yesterday) )?([01]?\d|2[0-3]):([0-5]\d)$/.exec(text) ?? [];
  if (hours !== undefined) {
    const daysAgo = day === undefined ? undefined : Number(day === "yesterday");
    return { ofDayMs: (Number(hours) * 60 + Number(minutes)) * 60_000, daysAgo };
  }
  try {
    return asTime(text);
  } catch {
    throw new InvalidArgumentError('Expected a time such as "14:50", "yesterday 14:50", "-1h" or "2026-01-31T12:00Z".');
  }
}

/** A time of day means the last such time for `from`, and the first one after `from` for `to`. @returns epoch ms */
export function rangeOf({ from, to = NOW }: Pick<WhyOptions, "from" | "to">, nowMs: number, zone: string) {
  const resolve = (moment: Moment, nearMs: number, direction: 1 | -1) => {
    if (!("ofDayMs" in moment)) return instantMs(moment, nowMs);
    const on = (timeMs: number, days: number) =>
      fromZoned((Math.floor((timeMs + zoneOffsetMs(timeMs, zone)) / DAY_MS) + days) * DAY_MS + moment.ofDayMs, zone);
    if (moment.daysAgo !== undefined) return on(nowMs, -moment.daysAgo);
    return on(nearMs, direction * (on(nearMs, 0) - nearMs) >= 0 ? 0 : direction);
  };
  const fromMs = from === undefined ? resolve(to, nowMs, -1) - DEFAULT_RANGE_MS : resolve(from, nowMs, -1);
  return { fromMs, toMs: Math.min(nowMs, resolve(to, fromMs, 1)) };
}

async function why(host: string | undefined, options: WhyOptions): Promise<void> {
  const nowMs = systemClock.nowMs();
  const zone = Intl.DateTimeFormat().resolvedOptions().timeZone;
  const range = { ...rangeOf(options, nowMs, zone), comparison: options.compare };
  const fault = rangeFault(range);
  if (fault !== undefined) throw new UsageError(`why: ${fault}`);
  const control = await controlClient(options);
  // The measurements are worth printing without jobs.
  const read: ControlClient["read"] = (...request) =>
    control.read(...request).catch((error: unknown) => {
      if (!isNoAnswer(error)) throw error;
      note(`grate: cannot read jobs: ${printable(messageOf(error))}`);
      return undefined;
    });
  const answer = await ask(options, async (client, signal) => {
    const place = placeOf(await client.metadata(options.cluster, host !== undefined, signal), host);
    return askDifference({ ...place, ...range }, client, { read }, signal);
  });
  printLines(formatWhy(answer, nowMs, zone, outputOptions(options)));
}

/** @throws GrateError if there is no such cluster or host */
function placeOf(clusters: readonly ClusterMetadata[], asked: string | undefined) {
  const isAsked = hostTest(asked === undefined ? [] : [asked]);
  for (const { name: cluster, hostNames } of clusters.toSorted((a, b) => b.hosts - a.hosts)) {
    const [host, other] = hostNames.filter(isAsked);
    if (other !== undefined) throw new UsageError("why: several hosts match, expected one");
    if (asked === undefined || host !== undefined) return { cluster, host };
  }
  throw new GrateError(`why: no such ${asked === undefined ? "cluster" : "host"}; grate hosts lists them`);
}
