/** `grate maintenance`: creates a silence that can start at a later time. */
import { InvalidArgumentError, Option } from "commander";
import type { CommandDefinition } from "../options.js";
import { addSilenceOptions, runSilence, type SilenceOptions } from "./silence.js";

export const command: CommandDefinition = {
  define: (command) =>
    addSilenceOptions(command).addOption(
      new Option("--from <time>", "start time (default: now)").argParser(parseFutureTime),
    ),
  examples: [
    "grate maintenance --label rack=r3 --from 2030-12-24T08:00+01:00 --for 4h --why 'new switch'",
    "grate maintenance 'gpu[01-16]' --for 90m --why 'new driver'",
    "grate maintenance --end s2-4f1c09a2                    cancel it",
  ],
  run: (hosts: string[], options: SilenceOptions) => runSilence("maintenance", hosts, options),
};

function parseFutureTime(text: string): number {
  const atMs = /^\d{4}-/.test(text) ? Date.parse(text) : Number.NaN;
  if (!(atMs >= 0)) throw new InvalidArgumentError('Expected a time such as "2030-12-24T08:00+01:00".');
  return atMs;
}
