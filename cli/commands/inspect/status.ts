/** `grate status`: asks the control port if its token can be read, else the query port. */
import { GrateError, messageOf } from "../../../core/base/errors.js";
import { readReport } from "../../terminal/collector-report.js";
import { printable } from "../../terminal/printable.js";
import { controlClient, isNoAnswer } from "../control-access.js";
import { type CommandDefinition, terminalOptions } from "../options.js";
import { ask, outputOptions, printLines, type TerminalOptions } from "../terminal.js";
import { formatStatus } from "./status-output.js";

export const command: CommandDefinition = {
  define: terminalOptions,
  examples: ["grate status", "grate status --state /var/lib/grate --json", "grate status --query 10.0.0.1:8662"],
  run: status,
};

export async function status(options: TerminalOptions): Promise<void> {
  // The query port answers everybody, but omits the state directory and errors.
  const report =
    (await readReport(await controlClient(options)).catch((error) => noReport(error, options))) ??
    (await ask(options, (client, signal) => client.status(signal)));
  printLines(formatStatus(report, outputOptions(options)));
}

/** Another program may use the port, or the token may belong to another collector. */
function noReport(error: unknown, { state, query }: TerminalOptions): undefined {
  if (!isNoAnswer(error)) throw error;
  // The query port may belong to a different collector than this directory.
  if (state && !query) throw new GrateError(`no answer from the collector of ${state}: ${printable(messageOf(error))}`);
}
