/** `grate audit`: shows who changed what. */
import { Option } from "commander";
import type { z } from "zod";
import { auditSchema } from "../../../core/control-port/people-response.js";
import { formatAudit } from "../../terminal/people.js";
import { printableJson } from "../../terminal/printable.js";
import { readControl } from "../control-access.js";
import { addTerminalOptions, type CommandDefinition, parseCount } from "../options.js";
import { getOutputOptions, printLines, type TerminalOptions } from "../terminal.js";

export const command: CommandDefinition = {
  define: (command) =>
    addTerminalOptions(command)
      .option("--by <name>", "only changes made by this user")
      .addOption(new Option("--last <count>", "number of records to show").argParser(parseCount).default(50)),
  examples: ["grate audit", "grate audit --by eva --last 200"],
  run: showAudit,
};

interface AuditOptions extends TerminalOptions {
  readonly by?: string;
  readonly last: number;
}

type Records = z.output<typeof auditSchema>["records"];

/** Prints the most recent audit log records, oldest first. */
export async function showAudit(options: AuditOptions): Promise<void> {
  const records: Records = [];
  const { by } = options;
  let before: number | undefined;
  do {
    const response = await readControl("audit", options, "/people/audit", { by, before }, auditSchema);
    records.push(...response.records);
    before = response.before;
  } while (before > 0 && records.length < options.last);
  const recentRecords = records.slice(0, options.last).reverse();
  const output = getOutputOptions(options);
  if (output.json) printLines([printableJson(recentRecords)]);
  else if (recentRecords.length > 0) printLines(formatAudit(recentRecords, output), output);
  else if (output.header) printLines(["no changes recorded"]);
}
