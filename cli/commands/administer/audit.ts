/** `grate audit`: who changed what. */
import { Option } from "commander";
import type { z } from "zod";
import { auditSchema } from "../../../core/control-port/people-response.js";
import { formatAudit } from "../../terminal/people.js";
import { printableJson } from "../../terminal/printable.js";
import { readControl } from "../control-access.js";
import { asCount, type CommandDefinition, terminalOptions } from "../options.js";
import { outputOptions, printLines, type TerminalOptions } from "../terminal.js";

export const command: CommandDefinition = {
  define: (command) =>
    terminalOptions(command)
      .option("--by <name>", "only what this person did")
      .addOption(new Option("--last <count>", "how many records").argParser(asCount).default(50)),
  examples: ["grate audit", "grate audit --by eva --last 200"],
  run: audit,
};

interface AuditOptions extends TerminalOptions {
  readonly by?: string;
  readonly last: number;
}

type Records = z.output<typeof auditSchema>["records"];

export async function audit(options: AuditOptions): Promise<void> {
  const records: Records = [];
  const { by } = options;
  let before: number | undefined;
  do {
    const answer = await readControl("audit", options, "/people/audit", { by, before }, auditSchema);
    records.push(...answer.records);
    before = answer.before;
  } while (before > 0 && records.length < options.last);
  const shown = records.slice(0, options.last).reverse();
  const output = outputOptions(options);
  if (output.json) printLines([printableJson(shown)]);
  else if (shown.length > 0) printLines(formatAudit(shown, output));
  else if (output.header) printLines(["nobody has changed anything"]);
}
