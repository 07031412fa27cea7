/** `grate runbook`: prints the runbook for a built-in trigger. It works offline and without a collector. */
import { UsageError } from "../../../core/base/errors.js";
import { findClosest } from "../../../core/config/suggest.js";
import { isPlainHost, substituteHost } from "../../../core/model/alerts/runbook.js";
import { getRunbookSummary, RUNBOOKS } from "../../../core/runbooks/texts.js";
import { formatTable, type TableColumn } from "../../terminal/table.js";
import type { CommandDefinition } from "../options.js";
import { getOutputOptions, printLines } from "../terminal.js";

export const command: CommandDefinition = {
  details: "With no name, lists the runbooks. Does not require a running collector.",
  define: (command) =>
    command
      .argument("[trigger]", "the trigger name")
      .argument("[host]", "the host name to substitute into the runbook's commands"),
  examples: [
    "grate runbook",
    "grate runbook host-down",
    "grate runbook cpu-too-hot cn042            with the host name filled in",
  ],
  run: printRunbook,
};

/**
 * Prints a trigger's runbook, or lists all runbooks.
 * @param name the trigger's name; undefined lists all runbooks
 * @param host the host to insert into the commands
 */
export function printRunbook(name: string | undefined, host: string | undefined): void {
  if (name === undefined) {
    const columns: TableColumn<[trigger: string, text: string]>[] = [
      { title: "RUNBOOK", of: ([trigger]) => trigger },
      { title: "MEANING", fit: "wrap", of: ([, text]) => getRunbookSummary(text) },
    ];
    printLines(formatTable(columns, [...RUNBOOKS], getOutputOptions({ header: true })));
    return;
  }
  const text = RUNBOOKS.get(name);
  if (text === undefined) {
    const suggestion = findClosest(name, RUNBOOKS.keys());
    const hint = suggestion === undefined ? '"grate runbook" lists them' : `did you mean ${suggestion}?`;
    throw new UsageError(`runbook: there is no runbook for ${JSON.stringify(name)}; ${hint}`);
  }
  if (host !== undefined && !isPlainHost(host)) {
    throw new UsageError(`runbook: expected a single host name, found ${JSON.stringify(host)}`);
  }
  printLines([substituteHost(text, host ?? "").trimEnd()]);
}
