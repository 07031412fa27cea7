/** `grate maintenance`: a silence that may begin later. */
import { InvalidArgumentError, Option } from "commander";
import type { CommandDefinition } from "../options.js";
import { type SilenceOptions, silence, silenceOptions } from "./silence.js";

export const command: CommandDefinition = {
  define: (command) =>
    silenceOptions(command).addOption(
      new Option("--from <time>", "when it begins (default: now)").argParser(asFutureTime),
    ),
  examples: [
    "grate maintenance --label rack=r3 --from 2026-12-24T08:00+01:00 --for 4h --why 'new switch'",
    "grate maintenance 'gpu[01-16]' --for 90m --why 'new driver'",
    "grate maintenance --end s2-4f1c09a2                    end it early",
  ],
  run: (hosts: string[], options: SilenceOptions) => silence("maintenance", hosts, options),
};

function asFutureTime(text: string): number {
  const atMs = /^\d{4}-/.test(text) ? Date.parse(text) : Number.NaN;
  if (!(atMs >= 0)) throw new InvalidArgumentError('Expected a time such as "2026-12-24T08:00+01:00".');
  return atMs;
}
