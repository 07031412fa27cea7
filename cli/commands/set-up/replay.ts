/**
 * `grate replay`: uses stored history to show which incidents and notifications a file's triggers would have produced.
 */

import { Option } from "commander";
import { type Configuration, loadConfiguration } from "../../../app/config/configuration.js";
import { systemClock } from "../../../core/base/clock.js";
import { GrateError, UsageError } from "../../../core/base/errors.js";
import { QueryError } from "../../../core/promql/error.js";
import { NOW, resolveTimeMs, type TimePoint } from "../../../core/wire/query-port/request.js";
import { listEnabledTriggers, type TriggerConfig } from "../../../triggers/config.js";
import { isUnpaced } from "../../../triggers/notify/list.js";
import { ABSENCE_TRIGGER, countNotifications } from "../../../triggers/replay/notifications.js";
import {
  type RangeQuery,
  type ReplayedTrigger,
  type ReplayRange,
  replayTrigger,
} from "../../../triggers/replay/replay.js";
import type { CollectorClient } from "../../../viewer/client/client.js";
import { type CommandDefinition, createJsonOption, createQueryOption, parseTime } from "../options.js";
import { getOutputOptions, printLines, type TerminalOptions, withQueryClient } from "../terminal.js";
import { formatReplay } from "./replay-output.js";

export const command: CommandDefinition = {
  define: (command) =>
    command
      .argument("<file>", "a configuration, or a Prometheus rule file")
      .addOption(
        new Option("--from <time>", "start time: -30d, or 2026-11-21T20:00Z")
          .argParser(parseTime)
          .makeOptionMandatory(),
      )
      .addOption(new Option("--to <time>", "end time").argParser(parseTime).default(NOW, "now"))
      .option("--against <file>", "show only the differences from the triggers in this file")
      .addOption(
        new Option("-c, --config <file>", "the collector's configuration, if different from <file>").conflicts("query"),
      )
      .addOption(createQueryOption())
      .addOption(createJsonOption())
      .option("--no-header", "omit the header"),
  examples: [
    "grate replay grate.yaml --from -30d",
    "grate replay new.yaml --against /etc/grate/grate.yaml --from -7d",
    "grate replay rules.yml -c /etc/grate/grate.yaml --from 2026-11-01 --to 2026-11-08",
  ],
  run: replay,
};

export interface ReplayCommandOptions extends Pick<TerminalOptions, "query" | "json" | "header"> {
  readonly from: TimePoint;
  readonly to: TimePoint;
  readonly against?: string;
  /** The configuration file that specifies the collector's address. Defaults to the file being replayed. */
  readonly config?: string;
}

/** Interval at which conditions are evaluated. */
const STEP_MS = 60_000;

/** Minimum interval between progress lines. */
const PROGRESS_INTERVAL_MS = 1_000;

/**
 * Evaluates a file's triggers over the collector's history and prints the result.
 * @throws GrateError if the collector cannot be reached or has no history; ConfigError for an invalid file
 */
export async function replay(file: string, options: ReplayCommandOptions): Promise<void> {
  const nowMs = systemClock.nowMs();
  const [fromMs, toMs] = [resolveTimeMs(options.from, nowMs), Math.min(resolveTimeMs(options.to, nowMs), nowMs)];
  if (fromMs + STEP_MS > toMs) throw new UsageError("replay: --from must be before --to and in the past");
  const range = { fromMs: Math.ceil(fromMs / STEP_MS) * STEP_MS, toMs, stepMs: STEP_MS };
  const { config } = loadConfiguration(file);
  const triggers = listEnabledTriggers(config);
  const other = options.against === undefined ? undefined : loadConfiguration(options.against).config;
  const others = other === undefined ? [] : listEnabledTriggers(other);
  const result = await withQueryClient({ ...options, config: options.config ?? file }, async (client, signal) => {
    const readHistory = createHistoryReader(client, signal);
    const progress = new ProgressReporter(triggers.length + others.length + 1);
    const replayAll = async (configs: readonly TriggerConfig[]) => {
      const replayed: ReplayedTrigger[] = [];
      for (const trigger of configs) replayed.push(await replayOne(trigger, range, readHistory, progress));
      return replayed;
    };
    const { incidents: absences } = await replayOne(ABSENCE_TRIGGER, range, readHistory, progress);
    const replayFile = async (configuration: Configuration, configs: readonly TriggerConfig[]) => {
      const results = await replayAll(configs);
      const receivers = Object.keys(configuration.receivers);
      // If no receivers are configured, count the notifications that a single receiver would get.
      const sent = countNotifications(
        results,
        configuration,
        receivers.length === 0 ? ["default"] : receivers,
        range.toMs,
        absences,
        Object.entries(configuration.receivers).flatMap(([name, receiver]) => (isUnpaced(receiver) ? [name] : [])),
      );
      return { triggers: results, sent };
    };
    return { ...(await replayFile(config, triggers)), against: other && (await replayFile(other, others)) };
  });
  if ([...result.triggers, ...(result.against?.triggers ?? [])].every(({ knownFromMs }) => knownFromMs === undefined)) {
    const when = `between ${new Date(fromMs).toISOString()} and ${new Date(toMs).toISOString()}`;
    throw new GrateError(`the collector has no history for the metrics used by these triggers ${when}`);
  }
  printLines(formatReplay({ ...range, ...result }, getOutputOptions(options)), options);
}

/** Returns a function that runs range queries on a collector's query port. */
export function createHistoryReader(client: Pick<CollectorClient, "query">, signal: AbortSignal): RangeQuery {
  return async (expression, { fromMs, toMs, stepMs }) => {
    const times = { start: { atMs: fromMs }, end: { atMs: toMs }, stepMs };
    const { value } = await client.query({ expression, ...times }, signal);
    return value.kind === "vector" ? value.series : [];
  };
}

async function replayOne(
  trigger: TriggerConfig,
  range: ReplayRange,
  readHistory: RangeQuery,
  progress: ProgressReporter,
): Promise<ReplayedTrigger> {
  try {
    const replayed = await replayTrigger(trigger, range, readHistory, (done) => progress.update(trigger.name, done));
    progress.finishTrigger();
    return replayed;
  } catch (error) {
    if (!(error instanceof QueryError)) throw error;
    throw new GrateError(`the trigger ${trigger.name} cannot be evaluated: ${error.message}`);
  }
}

/** Prints progress to stderr. */
class ProgressReporter {
  readonly #count: number;
  #finished = 0;
  #printedMs = systemClock.monotonicMs();

  /** Creates a progress display for `count` triggers. */
  constructor(count: number) {
    this.#count = count;
  }

  /**
   * Prints the overall progress, at most once per PROGRESS_INTERVAL_MS.
   * @param fraction progress of the current trigger, from 0 to 1
   */
  update(trigger: string, fraction: number): void {
    const nowMs = systemClock.monotonicMs();
    if (nowMs - this.#printedMs < PROGRESS_INTERVAL_MS) return;
    this.#printedMs = nowMs;
    process.stderr.write(`${Math.floor((100 * (this.#finished + fraction)) / this.#count)} %: ${trigger}\n`);
  }

  finishTrigger(): void {
    this.#finished++;
  }
}
