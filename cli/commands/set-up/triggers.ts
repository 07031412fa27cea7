/** `grate triggers`: shows what the configured triggers currently match. */
import { existsSync } from "node:fs";
import { loadConfiguration } from "../../../app/config/configuration.js";
import { NOW } from "../../../core/wire/query-port/request.js";
import { listEnabledTriggers, type TriggerConfig } from "../../../triggers/config.js";
import { type InstantQuery, previewTrigger, type TriggerPreview } from "../../../triggers/replay/preview.js";
import type { QueryClient } from "../../../viewer/client/query-client.js";
import { fetchMetricNames } from "../metric-names.js";
import { type CommandDefinition, createConfigOption, createJsonOption, createQueryOption } from "../options.js";
import { getOutputOptions, printLines, printNote, type TerminalOptions, withQueryClient } from "../terminal.js";
import { formatTriggers } from "./triggers-output.js";

export const command: CommandDefinition = {
  details: "Lists each trigger's hosts, where it would fire, and any metrics that no host reports.",
  define: (command) =>
    command
      .addOption(createConfigOption().default(undefined, "/etc/grate/grate.yaml, otherwise the built-in triggers"))
      .addOption(createQueryOption())
      .addOption(createJsonOption())
      .option("--no-header", "omit the header"),
  examples: [
    "grate triggers",
    "grate triggers -c new.yaml             preview a new configuration",
    "grate triggers --json | jq '.triggers[] | select(.known == 0).name'",
  ],
  run: showTriggers,
};

/** The configuration file that the systemd services use. */
const DEFAULT_FILE = "/etc/grate/grate.yaml";

/**
 * Evaluates the active triggers against the collector's current values and prints the result.
 * @throws GrateError if the collector cannot be reached; ConfigError for an invalid file
 */
export async function showTriggers(options: TerminalOptions): Promise<void> {
  const { query } = options;
  const file = options.config ?? (existsSync(DEFAULT_FILE) ? DEFAULT_FILE : undefined);
  const active = listEnabledTriggers(file === undefined ? { triggers: [] } : loadConfiguration(file).config);
  const { config: _, ...others } = options;
  const target = query !== undefined || file === undefined ? others : { ...options, config: file };
  const previews = await withQueryClient(target, (client, signal) => previewAll(active, client, signal));
  if (file === undefined) {
    printNote("triggers: showing the built-in triggers; use -c FILE to show your own");
  }
  printLines(formatTriggers(previews, getOutputOptions(options)), options);
}

async function previewAll(
  configs: readonly TriggerConfig[],
  client: QueryClient,
  signal: AbortSignal,
): Promise<TriggerPreview[]> {
  const conditions = configs.flatMap(({ when, recover }) => (recover ? [when, recover] : [when]));
  const expressions = conditions.map(({ expression }) => expression);
  const metrics = await fetchMetricNames(expressions, client, signal);
  const queryNow: InstantQuery = async (expression) => {
    const { value } = await client.query({ expression, end: NOW }, signal);
    return value.kind === "vector" ? value.series.map(({ labels, values }) => ({ labels, value: values[0] ?? 0 })) : [];
  };
  const previews: TriggerPreview[] = [];
  for (const trigger of configs) previews.push(await previewTrigger(trigger, metrics, queryNow));
  return previews;
}
