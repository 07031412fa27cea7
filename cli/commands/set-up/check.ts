/** `grate check`: validates a configuration and prints a summary of it. */

import { readdirSync } from "node:fs";
import { Option } from "commander";
import {
  type Configuration,
  getConfigurationJsonSchema,
  loadCollectorConfiguration,
  loadConfiguration,
} from "../../../app/config/configuration.js";
import { findDutyWarnings } from "../../../app/config/duty-warnings.js";
import { findUnnamedHostWarnings } from "../../../app/config/host-lists.js";
import { findPoolWarnings, formatHostKeyAdvice } from "../../../app/config/pool-warnings.js";
import { findSecretWarnings } from "../../../app/config/secret-warnings.js";
import { checkTlsFiles } from "../../../app/config/tls-check.js";
import { findRecordNameConflicts, findTriggerWarnings } from "../../../app/config/trigger-warnings.js";
import { findUnmatchedNames } from "../../../app/config/unmatched-names.js";
import type { AccessibleDirectory } from "../../../app/state/owned-directories.js";
import { systemClock } from "../../../core/base/clock.js";
import { ConfigError, EXIT, GrateError, getErrorMessage, UsageError } from "../../../core/base/errors.js";
import { formatEffectiveYaml } from "../../../core/config/effective.js";
import { findExporterWarnings } from "../../../sensors/openmetrics/exporter-warnings.js";
import { listEnabledTriggers } from "../../../triggers/config.js";
import { listAllTriggers, serializeTrigger } from "../../../triggers/definition/serialize-trigger.js";
import { pluralize } from "../../terminal/output.js";
import type { CommandDefinition } from "../options.js";
import { printData, printLines, printNote } from "../terminal.js";
import { printWarnings } from "./check-warnings.js";

export const command: CommandDefinition = {
  details:
    "Every error is reported with its file, line and column. Files, calendars and schedulers are read with your permissions, outside the collector's sandbox; after a reload, grate status shows whether the collector can read them too.",
  define: (command) =>
    command
      .argument("[file]", "the configuration file")
      .addOption(
        new Option("--print", "print the effective configuration from all files, including defaults but not secrets"),
      )
      .option("--state <dir>", "also check that this version can read the state directory (does not modify it)")
      .addOption(new Option("--json-schema", "print the JSON schema, for editors").conflicts("print"))
      .addOption(
        new Option(
          "--live",
          "also check cluster and host names, triggers and scheduler nodes against live data",
        ).conflicts(["print", "jsonSchema"]),
      ),
  examples: [
    "grate check /etc/grate/grate.yaml",
    "grate check --print grate.yaml",
    "grate check --live new.yaml            preview where its triggers would fire",
    "grate check grate.yaml --state state   run with the new version before upgrading",
    "grate check --json-schema > grate.schema.json",
  ],
  async run(file: string | undefined, options: CheckOptions) {
    if (file === undefined || options.state === undefined) return runChecks(file, options);
    const { withOwnedDirectories } = await import("../../../app/state/owned-directories.js");
    return withOwnedDirectories([options.state], async ([state]) => void (await runChecks(file, options, state)));
  },
};

async function runChecks(file: string | undefined, options: CheckOptions, state?: AccessibleDirectory) {
  const exitCode = check(file, options);
  if (file !== undefined && !options.jsonSchema) printWarnings(await findDutyWarnings(loadConfiguration(file)));
  if (file !== undefined && state !== undefined) await checkState(file, state);
  if (file === undefined || options.live === undefined) return exitCode;
  // Import these modules lazily, because they take as long to load as everything else combined.
  const { checkNames } = await import("./check-names.js");
  await checkNames(file);
  const { checkSchedulers } = await import("./check-schedulers.js");
  await checkSchedulers(file);
  const { showTriggers } = await import("./triggers.js");
  await showTriggers({ config: file, header: true });
  return exitCode;
}

export interface CheckOptions {
  readonly print?: true;
  readonly jsonSchema?: true;
  readonly state?: string;
  /** If set, the caller checks names afterwards against the running collector's hosts. */
  readonly live?: true;
}

/**
 * Validates a configuration and prints a summary or its effective settings, or prints the JSON schema.
 * @throws ConfigError with every problem; the entry point prints them
 */
export function check(file: string | undefined, options: CheckOptions): number {
  if (options.jsonSchema) {
    process.stdout.write(`${JSON.stringify(getConfigurationJsonSchema(), null, 2)}\n`);
    return EXIT.ok;
  }
  if (file === undefined) throw new UsageError("check: a file is required, as in grate check FILE");
  const loaded = loadForCheck(file);
  const { config, written } = loaded;
  const { problems: tlsProblems, warnings } = checkTlsFiles(loaded, systemClock.nowMs());
  printWarnings([
    ...warnings,
    ...findExporterWarnings(loaded),
    ...findSecretWarnings(loaded),
    ...findTriggerWarnings(loaded),
    ...findPoolWarnings(loaded),
    ...findUnnamedHostWarnings(loaded),
  ]);
  if (!options.live) printWarnings([...findUnmatchedNames(loaded), ...findRecordNameConflicts(loaded)]);
  if (tlsProblems.length > 0) throw new ConfigError(tlsProblems);
  if (options.print) process.stdout.write(formatEffectiveConfig(written, config));
  else {
    printLines([`${file}: good: ${formatCounts(config)}`, ...listUnchecked(config)]);
    // The advice contains lines to copy.
    printData(formatHostKeyAdvice(loaded));
  }
  return EXIT.ok;
}

/**
 * Checks that this version can read the state directory.
 * @throws GrateError listing the files that this version of the collector would be unable to load
 */
async function checkState(
  file: string,
  { path: stateDir, asOwner, resolve, show }: AccessibleDirectory,
): Promise<void> {
  try {
    asOwner(() => readdirSync(stateDir));
  } catch (error) {
    throw new GrateError(`cannot read the state directory ${stateDir}: ${getErrorMessage(error)}`);
  }
  const { findUnreadableState: unreadableState } = await import("../../../app/state/unreadable-state.js");
  const historyFile = resolve(loadConfiguration(file).config.storage.sqlite.file);
  const unreadable = await asOwner(() => unreadableState(stateDir, historyFile));
  const lines = unreadable.map(({ path, reason }) => `${path}: ${reason}`);
  if (lines.length > 0)
    throw new GrateError(`this version cannot read these files and would start without them:\n${lines.join("\n")}`);
  printNote(`${show(stateDir)}: readable by this version`);
}

/** Loads the file as a collector configuration, which requires sources, unless it is a viewer-only configuration. */
function loadForCheck(file: string): ReturnType<typeof loadConfiguration> {
  const loaded = loadConfiguration(file);
  const isForViewer = typeof loaded.written === "object" && loaded.written !== null && "viewer" in loaded.written;
  if (loaded.config.sources.length > 0 || !isForViewer) return loadCollectorConfiguration(file);
  printNote(`${file}: warning: there are no sources, so only a viewer can use this file`);
  return loaded;
}

/** Formats the effective configuration as a single YAML file, including the triggers from packs and other files. */
function formatEffectiveConfig(written: unknown, config: Configuration): string {
  const triggers = listAllTriggers(config);
  const merged = { ...(written as object), triggers: triggers.map(serializeTrigger), "trigger-files": [] };
  return formatEffectiveYaml(merged, { ...config, triggers }, getConfigurationJsonSchema());
}

/** Says what a valid file does not prove, because this command runs outside the collector's sandbox. */
function listUnchecked({ receivers, commands }: Configuration): string[] {
  return [
    ...(Object.keys(receivers).length === 0
      ? []
      : [
          "not checked: whether the collector can use the receivers; once it has loaded this file, run grate notify-test NAME",
        ]),
    ...(Object.keys(commands).length === 0 ? [] : ["not checked: whether the commands work as the collector's user"]),
  ];
}

function formatCounts(config: Configuration): string {
  const rules = config.groups.reduce((sum, group) => sum + group.rules.length, 0);
  return [
    pluralize(config.sources.length, "source"),
    pluralize(config.sources.length === 0 ? 0 : listEnabledTriggers(config).length, "trigger"),
    ...(rules === 0 ? [] : [pluralize(rules, "rule")]),
    pluralize(Object.keys(config.receivers).length, "receiver"),
    pluralize(Object.keys(config.commands).length, "command"),
    ...(config.pools.length === 0 ? [] : [pluralize(config.pools.length, "pool")]),
  ].join(", ");
}
