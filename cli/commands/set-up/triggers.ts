/** `grate triggers`: what the triggers of a configuration match now. */
import { existsSync } from "node:fs";
import { loadConfiguration } from "../../../app/config/configuration.js";
import { NOW } from "../../../core/wire/query-port/request.js";
import { type TriggerConfig, triggersInForce } from "../../../triggers/config.js";
import { type AskNow, previewTrigger, type TriggerPreview } from "../../../triggers/replay/preview.js";
import type { QueryClient } from "../../../viewer/client/query-client.js";
import { metricsSent } from "../metrics-sent.js";
import { type CommandDefinition, configOption, jsonOption, queryOption } from "../options.js";
import { ask, outputOptions, printLines, type TerminalOptions } from "../terminal.js";
import { formatTriggers } from "./triggers-output.js";

export const command: CommandDefinition = {
  details: "Lists their hosts, where they would fire, and the metrics that no host sends.",
  define: (command) =>
    command
      .addOption(configOption().default(undefined, "/etc/grate/grate.yaml, else the built-in triggers"))
      .addOption(queryOption())
      .addOption(jsonOption())
      .option("--no-header", "omit the header"),
  examples: [
    "grate triggers",
    "grate triggers -c new.yaml             before you use it",
    "grate triggers --json | jq '.triggers[] | select(.known == 0).name'",
  ],
  run: triggers,
};

/** The path that the systemd services use. */
const USUAL_FILE = "/etc/grate/grate.yaml";

/** @throws GrateError if the collector cannot be reached; ConfigError for a bad file */
export async function triggers(options: TerminalOptions): Promise<void> {
  const { query } = options;
  const file = options.config ?? (existsSync(USUAL_FILE) ? USUAL_FILE : undefined);
  const inForce = triggersInForce(file === undefined ? { triggers: [] } : loadConfiguration(file).config);
  const { config: _, ...others } = options;
  const place = query !== undefined || file === undefined ? others : { ...options, config: file };
  const previews = await ask(place, (client, signal) => previewAll(inForce, client, signal));
  if (file === undefined) {
    process.stderr.write("triggers: these are the built-in ones; -c FILE shows yours\n");
  }
  printLines(formatTriggers(previews, outputOptions(options)));
}

async function previewAll(
  triggers: readonly TriggerConfig[],
  client: QueryClient,
  signal: AbortSignal,
): Promise<TriggerPreview[]> {
  const conditions = triggers.flatMap(({ when, recover }) => (recover ? [when, recover] : [when]));
  const expressions = conditions.map(({ expression }) => expression);
  const metrics = await metricsSent(expressions, client, signal);
  const askNow: AskNow = async (expression) => {
    const { value } = await client.query({ expression, end: NOW }, signal);
    return value.kind === "vector" ? value.series.map(({ labels, values }) => ({ labels, value: values[0] ?? 0 })) : [];
  };
  const previews: TriggerPreview[] = [];
  for (const trigger of triggers) previews.push(await previewTrigger(trigger, metrics, askNow));
  return previews;
}
