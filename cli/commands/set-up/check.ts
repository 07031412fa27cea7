/** `grate check`: validates a configuration and prints a summary of it. */
import { readdirSync } from "node:fs";
import { Option } from "commander";
import {
  type Configuration,
  configurationJsonSchema,
  loadCollectorConfiguration,
  loadConfiguration,
} from "../../../app/config/configuration.js";
import { dutyWarnings } from "../../../app/config/duty-warnings.js";
import { hostKeyAdvice, poolWarnings } from "../../../app/config/pool-warnings.js";
import { checkTlsFiles } from "../../../app/config/tls-check.js";
import { takenRecords, triggerWarnings } from "../../../app/config/trigger-warnings.js";
import { unmatchedNames } from "../../../app/config/written-names.js";
import { systemClock } from "../../../core/base/clock.js";
import { ConfigError, EXIT, GrateError, messageOf, UsageError } from "../../../core/base/errors.js";
import { effectiveYaml } from "../../../core/config/effective.js";
import { exporterWarnings } from "../../../sensors/openmetrics/exporter-warnings.js";
import { triggersInForce } from "../../../triggers/config.js";
import { allTriggers, writtenTrigger } from "../../../triggers/definition/written-trigger.js";
import { count } from "../../terminal/output.js";
import type { CommandDefinition } from "../options.js";
import { printWarnings } from "./check-warnings.js";

export const command: CommandDefinition = {
  details: "Every error is reported with its file, line and column.",
  define: (command) =>
    command
      .argument("[file]", "the configuration file")
      .addOption(
        new Option("--print", "print all settings in use, from all files and with defaults, but without secrets"),
      )
      .option("--state <dir>", "also check that this version can read the state directory, which is not changed")
      .addOption(new Option("--json-schema", "print the JSON schema, for editors").conflicts("print"))
      .addOption(
        new Option(
          "--live",
          "also check the names of clusters and hosts, what the triggers match now, and the schedulers' nodes",
        ).conflicts(["print", "jsonSchema"]),
      ),
  examples: [
    "grate check /etc/grate/grate.yaml",
    "grate check --print grate.yaml",
    "grate check --live new.yaml            before you use it: where would its triggers fire?",
    "grate check grate.yaml --state state   before an upgrade, with the new version",
    "grate check --json-schema > grate.schema.json",
  ],
  async run(file: string | undefined, options: CheckOptions) {
    const exitCode = check(file, options);
    if (file !== undefined && !options.jsonSchema) printWarnings(await dutyWarnings(loadConfiguration(file)));
    if (file !== undefined && options.state !== undefined) await checkState(file, options.state);
    if (file === undefined || options.live === undefined) return exitCode;
    // Imported only when needed: they take as long to load as everything else.
    const { checkNames } = await import("./check-names.js");
    await checkNames(file);
    const { checkSchedulers } = await import("./check-schedulers.js");
    await checkSchedulers(file);
    const { triggers } = await import("./triggers.js");
    await triggers({ config: file, header: true });
    return exitCode;
  },
};

export interface CheckOptions {
  readonly print?: true;
  readonly jsonSchema?: true;
  readonly state?: string;
  /** The caller checks names afterwards, with the hosts of the running collector. */
  readonly live?: true;
}

/** @throws ConfigError with every fault; the entry point prints them */
export function check(file: string | undefined, options: CheckOptions): number {
  if (options.jsonSchema) {
    process.stdout.write(`${JSON.stringify(configurationJsonSchema(), null, 2)}\n`);
    return EXIT.ok;
  }
  if (file === undefined) throw new UsageError("check: expected a file, as in grate check FILE");
  const loaded = loadForCheck(file);
  const { config, written } = loaded;
  const { faults, warnings } = checkTlsFiles(loaded, systemClock.nowMs());
  printWarnings([...warnings, ...exporterWarnings(loaded), ...triggerWarnings(loaded), ...poolWarnings(loaded)]);
  if (!options.live) printWarnings([...unmatchedNames(loaded), ...takenRecords(loaded)]);
  if (faults.length > 0) throw new ConfigError(faults);
  process.stdout.write(options.print ? inOneFile(written, config) : `${file}: good: ${countsOf(config)}\n`);
  if (!options.print) for (const line of hostKeyAdvice(loaded)) process.stdout.write(`${line}\n`);
  return EXIT.ok;
}

/** @throws GrateError that lists the files which a collector of this version would start without */
async function checkState(file: string, stateDir: string): Promise<void> {
  try {
    readdirSync(stateDir);
  } catch (error) {
    throw new GrateError(`cannot read the state directory ${stateDir}: ${messageOf(error)}`);
  }
  const { unreadableState } = await import("../../../app/state/unreadable-state.js");
  const unreadable = await unreadableState(stateDir, loadConfiguration(file).config.storage.sqlite.file);
  const lines = unreadable.map(({ path, reason }) => `${path}: ${reason}`);
  if (lines.length > 0) throw new GrateError(`this version would start without these files:\n${lines.join("\n")}`);
  process.stderr.write(`${stateDir}: this version can read it\n`);
}

/** A collector needs sources; a configuration for a viewer may do without. */
function loadForCheck(file: string): ReturnType<typeof loadConfiguration> {
  const loaded = loadConfiguration(file);
  const isForViewer = typeof loaded.written === "object" && loaded.written !== null && "viewer" in loaded.written;
  if (loaded.config.sources.length > 0 || !isForViewer) return loadCollectorConfiguration(file);
  process.stderr.write(`${file}: warning: there are no sources, so only a viewer can use this file\n`);
  return loaded;
}

/** Includes the triggers of packs and other files. */
function inOneFile(written: unknown, config: Configuration): string {
  const triggers = allTriggers(config);
  const all = { ...(written as object), triggers: triggers.map(writtenTrigger), "trigger-files": [] };
  return effectiveYaml(all, { ...config, triggers }, configurationJsonSchema());
}

function countsOf(config: Configuration): string {
  const rules = config.groups.reduce((sum, group) => sum + group.rules.length, 0);
  return [
    count(config.sources.length, "source"),
    count(config.sources.length === 0 ? 0 : triggersInForce(config).length, "trigger"),
    ...(rules === 0 ? [] : [count(rules, "rule")]),
    count(Object.keys(config.receivers).length, "receiver"),
    count(Object.keys(config.commands).length, "command"),
    ...(config.pools.length === 0 ? [] : [count(config.pools.length, "pool")]),
  ].join(", ");
}
