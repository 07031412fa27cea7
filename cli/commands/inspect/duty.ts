/** `grate duty`: shows who is on duty now and next. */
import { systemClock } from "../../../core/base/clock.js";
import { dutyResponseSchema } from "../../../core/control-port/duty-response.js";
import { readControl } from "../control-access.js";
import { addTerminalOptions, type CommandDefinition } from "../options.js";
import { getOutputOptions, printLines, type TerminalOptions } from "../terminal.js";
import { formatDuty } from "./duty-output.js";

export const command: CommandDefinition = {
  define: addTerminalOptions,
  examples: ["grate duty", "grate duty --json | jq -r '.rosters[0].turns[0].receivers[]'"],
  async run(options: TerminalOptions): Promise<void> {
    const response = await readControl("duty", options, "/duty", {}, dutyResponseSchema);
    printLines(formatDuty(response, systemClock.nowMs(), getOutputOptions(options)), options);
  },
};
