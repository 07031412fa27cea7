/** `grate idle`. */
import { systemClock } from "../../../core/base/clock.js";
import { idleAnswerSchema } from "../../../core/control-port/idle-response.js";
import { formatIdle } from "../../terminal/idle.js";
import { readControl } from "../control-access.js";
import { type CommandDefinition, terminalOptions } from "../options.js";
import { outputOptions, printLines, type TerminalOptions } from "../terminal.js";

export const command: CommandDefinition = {
  define: terminalOptions,
  examples: [
    "grate idle",
    "grate idle -c /etc/grate/grate.yaml --state /var/lib/grate",
    "grate idle --json | jq '.idle[] | select(.cause == \"paging\").host'",
  ],
  run: idle,
};

export async function idle(options: TerminalOptions): Promise<void> {
  const answer = await readControl("idle", options, "/idle", {}, idleAnswerSchema);
  printLines(formatIdle(answer, systemClock.nowMs(), outputOptions(options)));
}
