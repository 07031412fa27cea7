/** `grate explain`: shows a host's jobs, their resource usage, and the host's alerts. */
import { systemClock } from "../../../core/base/clock.js";
import { GrateError } from "../../../core/base/errors.js";
import { explainResponseSchema } from "../../../core/control-port/idle-response.js";
import { printable } from "../../terminal/printable.js";
import { readControl } from "../control-access.js";
import { addTerminalOptions, type CommandDefinition } from "../options.js";
import { getOutputOptions, printLines, type TerminalOptions } from "../terminal.js";
import { formatExplanation } from "./explain-output.js";

export const command: CommandDefinition = {
  define: (command) => addTerminalOptions(command).argument("<host>", "the host's name in Ganglia or in the scheduler"),
  examples: ["grate explain node07", "grate explain node07 --state /var/lib/grate --json"],
  run: explain,
};

/**
 * Prints the state of every host with the given name.
 * @throws GrateError if there is no such host
 */
export async function explain(host: string, options: TerminalOptions): Promise<void> {
  const { hosts } = await readControl("explain", options, "/explain", { host }, explainResponseSchema);
  if (hosts.length === 0)
    throw new GrateError(`explain: there is no host named ${printable(host)}; "grate hosts" lists them`);
  printLines(formatExplanation(hosts, systemClock.nowMs(), getOutputOptions(options)), options);
}
