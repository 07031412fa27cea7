/**
 * `grate sensor`: measures once and prints what this machine would report. The service for compute nodes is in
 * sensors/node.
 */
import { loadConfiguration } from "../../../app/config/configuration.js";
import { systemClock } from "../../../core/base/clock.js";
import { ConfigError } from "../../../core/base/errors.js";
import { type SensorConfig, sourcesSchema } from "../../../sensors/config.js";
import { PROBES } from "../../../sensors/list.js";
import { getLocalMachine } from "../../../sensors/runner.js";
import { printable } from "../../terminal/printable.js";
import { type CommandDefinition, createConfigOption, createJsonOption } from "../options.js";
import { getOutputOptions, printLines, printNote } from "../terminal.js";
import { formatMeasurement, readOnce } from "./sensor-output.js";

export const command: CommandDefinition = {
  define: (command) => command.addOption(createConfigOption()).addOption(createJsonOption()),
  examples: ["grate sensor", "grate sensor --json"],
  run: runSensor,
};

export interface SensorOptions {
  readonly config?: string;
  readonly json?: true;
}

/**
 * Returns the first sensor source in the configuration. If no file is given, returns a default source similar to that
 * of `grate start`.
 */
function loadSensorConfig(file: string | undefined): SensorConfig {
  const sources =
    file === undefined
      ? sourcesSchema.parse([{ name: "self", type: "sensor", cluster: "local" }])
      : loadConfiguration(file).config.sources;
  const found = sources.find((source) => source.type === "sensor");
  if (found !== undefined) return found;
  const message =
    'no source of type sensor is configured; add one such as { name: self, type: sensor, cluster: "servers" }';
  throw new ConfigError([{ file: file ?? "", line: 1, column: 1, message }]);
}

/** Measures this machine once, printing the values to stdout and any probe errors to stderr. */
export async function runSensor(options: SensorOptions): Promise<void> {
  const config = loadSensorConfig(options.config);
  const roots = { procfs: config.procfs, sysfs: config.sysfs };
  const probes = PROBES.map((create) => create(roots, systemClock));
  const result = await readOnce(probes, systemClock);
  const machine = getLocalMachine();
  const lines = formatMeasurement(
    result,
    { ...machine, hostName: config.host ?? machine.hostName },
    getOutputOptions({ ...options, header: true }),
  );
  printLines(lines);
  for (const error of result.errors) printNote(`grate: ${printable(error)}`);
}
