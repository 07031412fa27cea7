/** `grate sensor`: what this machine reports, measured once. sensors/node is the service for compute nodes. */
import { loadConfiguration } from "../../../app/config/configuration.js";
import { systemClock } from "../../../core/base/clock.js";
import { ConfigError } from "../../../core/base/errors.js";
import { type SensorConfig, sourcesSchema } from "../../../sensors/config.js";
import { PROBES } from "../../../sensors/list.js";
import { thisMachine } from "../../../sensors/runner.js";
import { DEFAULT_WIDTH } from "../../terminal/output.js";
import { printable } from "../../terminal/printable.js";
import { wantsColor } from "../../terminal/style.js";
import { type CommandDefinition, configOption, jsonOption } from "../options.js";
import { formatOnce, readOnce } from "./sensor-output.js";

export const command: CommandDefinition = {
  define: (command) => command.addOption(configOption()).addOption(jsonOption()),
  examples: ["grate sensor", "grate sensor --json"],
  run: sensor,
};

export interface SensorOptions {
  readonly config?: string;
  readonly json?: true;
}

/** The first source of type sensor; without a file, one like that of `grate start`. */
function sensorConfig(file: string | undefined): SensorConfig {
  const sources =
    file === undefined
      ? sourcesSchema.parse([{ name: "self", type: "sensor", cluster: "local" }])
      : loadConfiguration(file).config.sources;
  const found = sources.find((source) => source.type === "sensor");
  if (found !== undefined) return found;
  const message = 'no source of type sensor, expected one such as { name: self, type: sensor, cluster: "servers" }';
  throw new ConfigError([{ file: file ?? "", line: 1, column: 1, message }]);
}

export async function sensor(options: SensorOptions): Promise<void> {
  const config = sensorConfig(options.config);
  const roots = { procfs: config.procfs, sysfs: config.sysfs };
  const probes = PROBES.map((create) => create(roots, systemClock));
  const result = await readOnce(probes, systemClock);
  const machine = thisMachine();
  const isTerminal = process.stdout.isTTY === true;
  const lines = formatOnce(
    result,
    { ...machine, hostName: config.host ?? machine.hostName },
    {
      json: options.json === true,
      width: isTerminal ? process.stdout.columns : DEFAULT_WIDTH,
      color: wantsColor(process.env, isTerminal),
    },
  );
  process.stdout.write(`${lines.join("\n")}\n`);
  for (const fault of result.faults) process.stderr.write(`grate: ${printable(fault)}\n`);
}
