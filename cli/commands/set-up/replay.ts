/** `grate replay`: which incidents and notifications the triggers of a file would have caused, according to stored history. */
import { Option } from "commander";
import { type Configuration, loadConfiguration } from "../../../app/config/configuration.js";
import { systemClock } from "../../../core/base/clock.js";
import { GrateError, UsageError } from "../../../core/base/errors.js";
import { QueryError } from "../../../core/promql/error.js";
import { instantMs, NOW, type TimePoint } from "../../../core/wire/query-port/request.js";
import { type TriggerConfig, triggersInForce } from "../../../triggers/config.js";
import { notificationsOf } from "../../../triggers/replay/notifications.js";
import {
  type AskHistory,
  type ReplayedTrigger,
  type ReplayRange,
  replayTrigger,
} from "../../../triggers/replay/replay.js";
import type { CollectorClient } from "../../../viewer/client/client.js";
import { asTime, type CommandDefinition, jsonOption, queryOption } from "../options.js";
import { ask as askCollector, outputOptions, printLines, type TerminalOptions } from "../terminal.js";
import { formatReplay } from "./replay-output.js";

export const command: CommandDefinition = {
  define: (command) =>
    command
      .argument("<file>", "a configuration, or a rule file of Prometheus")
      .addOption(
        new Option("--from <time>", "start time: -30d, or 2026-11-21T20:00Z").argParser(asTime).makeOptionMandatory(),
      )
      .addOption(new Option("--to <time>", "end time").argParser(asTime).default(NOW, "now"))
      .option("--against <file>", "show only what differs from the triggers of this file")
      .addOption(
        new Option("-c, --config <file>", "the collector's configuration, if <file> is a different one").conflicts(
          "query",
        ),
      )
      .addOption(queryOption())
      .addOption(jsonOption())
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
  /** Configuration with the address of the collector; by default, the replayed file. */
  readonly config?: string;
}

/** Interval at which conditions are evaluated. */
const STEP_MS = 60_000;

/** A progress line is printed no more often than this. */
const PROGRESS_EVERY_MS = 1_000;

/** @throws GrateError if the collector cannot be reached or has no history; ConfigError for a bad file */
export async function replay(file: string, options: ReplayCommandOptions): Promise<void> {
  const nowMs = systemClock.nowMs();
  const [fromMs, toMs] = [instantMs(options.from, nowMs), Math.min(instantMs(options.to, nowMs), nowMs)];
  if (fromMs + STEP_MS > toMs) throw new UsageError("replay: --from must be before --to and in the past");
  const range = { fromMs: Math.ceil(fromMs / STEP_MS) * STEP_MS, toMs, stepMs: STEP_MS };
  const { config } = loadConfiguration(file);
  const triggers = triggersInForce(config);
  const other = options.against === undefined ? undefined : loadConfiguration(options.against).config;
  const others = other === undefined ? [] : triggersInForce(other);
  const run = await askCollector({ ...options, config: options.config ?? file }, async (client, signal) => {
    const ask = askHistory(client, signal);
    const progress = new Progress(triggers.length + others.length);
    const all = async (configs: readonly TriggerConfig[]) => {
      const replayed: ReplayedTrigger[] = [];
      for (const trigger of configs) replayed.push(await replayOne(trigger, range, ask, progress));
      return replayed;
    };
    const replayed = async (of: Configuration, configs: readonly TriggerConfig[]) => {
      const found = await all(configs);
      const receivers = Object.keys(of.receivers);
      // Without receivers, count what a single one would get.
      const sent = notificationsOf(found, of, receivers.length === 0 ? ["default"] : receivers, range.toMs);
      return { triggers: found, sent };
    };
    return { ...(await replayed(config, triggers)), against: other && (await replayed(other, others)) };
  });
  if ([...run.triggers, ...(run.against?.triggers ?? [])].every(({ knownFromMs }) => knownFromMs === undefined)) {
    const when = `between ${new Date(fromMs).toISOString()} and ${new Date(toMs).toISOString()}`;
    throw new GrateError(`the collector has no history of the metrics in these triggers ${when}`);
  }
  printLines(formatReplay({ ...range, ...run }, outputOptions(options)));
}

/** Asks a collector's query port. */
export function askHistory(client: Pick<CollectorClient, "query">, signal: AbortSignal): AskHistory {
  return async (expression, { fromMs, toMs, stepMs }) => {
    const times = { start: { atMs: fromMs }, end: { atMs: toMs }, stepMs };
    const { value } = await client.query({ expression, ...times }, signal);
    return value.kind === "vector" ? value.series : [];
  };
}

async function replayOne(
  trigger: TriggerConfig,
  range: ReplayRange,
  ask: AskHistory,
  progress: Progress,
): Promise<ReplayedTrigger> {
  try {
    const replayed = await replayTrigger(trigger, range, ask, (done) => progress.reached(trigger.name, done));
    progress.finished();
    return replayed;
  } catch (error) {
    if (!(error instanceof QueryError)) throw error;
    throw new GrateError(`the trigger ${trigger.name} cannot be evaluated: ${error.message}`);
  }
}

/** Prints progress to stderr. */
class Progress {
  readonly #count: number;
  #finished = 0;
  #printedMs = systemClock.monotonicMs();

  /** @param count triggers */
  constructor(count: number) {
    this.#count = count;
  }

  /** @param part of the trigger that is done, from 0 to 1 */
  reached(trigger: string, part: number): void {
    const nowMs = systemClock.monotonicMs();
    if (nowMs - this.#printedMs < PROGRESS_EVERY_MS) return;
    this.#printedMs = nowMs;
    process.stderr.write(`${Math.floor((100 * (this.#finished + part)) / this.#count)} %: ${trigger}\n`);
  }

  finished(): void {
    this.#finished++;
  }
}
