/** `grate duty`. */
import { systemClock } from "../../../core/base/clock.js";
import { dutyAnswerSchema } from "../../../core/control-port/duty-response.js";
import { readControl } from "../control-access.js";
import { type CommandDefinition, terminalOptions } from "../options.js";
import { outputOptions, printLines, type TerminalOptions } from "../terminal.js";
import { formatDuty } from "./duty-output.js";

export const command: CommandDefinition = {
  define: terminalOptions,
  examples: ["grate duty", "grate duty --json | jq -r '.rosters[0].turns[0].receivers[]'"],
  async run(options: TerminalOptions): Promise<void> {
    const answer = await readControl("duty", options, "/duty", {}, dutyAnswerSchema);
    printLines(formatDuty(answer, systemClock.nowMs(), outputOptions(options)));
  },
};
