/** `grate explain`. */
import { systemClock } from "../../../core/base/clock.js";
import { GrateError } from "../../../core/base/errors.js";
import { explainAnswerSchema } from "../../../core/control-port/idle-response.js";
import { printable } from "../../terminal/printable.js";
import { readControl } from "../control-access.js";
import { type CommandDefinition, terminalOptions } from "../options.js";
import { outputOptions, printLines, type TerminalOptions } from "../terminal.js";
import { formatExplanation } from "./explain-output.js";

export const command: CommandDefinition = {
  define: (command) => terminalOptions(command).argument("<host>", "its name in Ganglia or in the scheduler"),
  examples: ["grate explain node07", "grate explain node07 --state /var/lib/grate --json"],
  run: explain,
};

export async function explain(host: string, options: TerminalOptions): Promise<void> {
  const { hosts } = await readControl("explain", options, "/explain", { host }, explainAnswerSchema);
  if (hosts.length === 0)
    throw new GrateError(`explain: no host is called ${printable(host)}; "grate hosts" lists them`);
  printLines(formatExplanation(hosts, systemClock.nowMs(), outputOptions(options)));
}
