/** `grate runbook`: what to do about a built-in trigger. It needs no collector and no network. */
import { UsageError } from "../../../core/base/errors.js";
import { closest } from "../../../core/config/suggest.js";
import { aboutHost, isPlainHost } from "../../../core/model/alerts/runbook.js";
import { meaningOf, RUNBOOKS } from "../../../core/runbooks/texts.js";
import { formatTable, type TableColumn } from "../../terminal/table.js";
import type { CommandDefinition } from "../options.js";
import { outputOptions, printLines } from "../terminal.js";

export const command: CommandDefinition = {
  details: "Without a name, it lists the runbooks. It needs no collector.",
  define: (command) =>
    command.argument("[trigger]", "its name").argument("[host]", "the host to insert into its commands"),
  examples: ["grate runbook", "grate runbook host-down", "grate runbook cpu-too-hot cn042            ready to paste"],
  run: runbook,
};

/** @param name of the trigger; undefined lists all runbooks @param host to insert into the commands */
export function runbook(name: string | undefined, host: string | undefined): void {
  if (name === undefined) {
    const columns: TableColumn<[trigger: string, text: string]>[] = [
      { title: "RUNBOOK", of: ([trigger]) => trigger },
      { title: "MEANING", fit: "wrap", of: ([, text]) => meaningOf(text) },
    ];
    printLines(formatTable(columns, [...RUNBOOKS], outputOptions({ header: true })));
    return;
  }
  const text = RUNBOOKS.get(name);
  if (text === undefined) {
    const near = closest(name, RUNBOOKS.keys());
    const hint = near === undefined ? '"grate runbook" lists them' : `did you mean ${near}?`;
    throw new UsageError(`runbook: there is no runbook for ${JSON.stringify(name)}; ${hint}`);
  }
  if (host !== undefined && !isPlainHost(host)) {
    throw new UsageError(`runbook: expected the name of one host, found ${JSON.stringify(host)}`);
  }
  printLines([aboutHost(text, host ?? "").trimEnd()]);
}
