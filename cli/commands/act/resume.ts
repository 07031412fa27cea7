/** `grate resume`: resumes a command that was suspended because it did not help. */
import { z } from "zod";
import { printable, printableJson } from "../../terminal/printable.js";
import { change } from "../control-access.js";
import { type CommandDefinition, terminalOptions } from "../options.js";
import { printLines, type TerminalOptions } from "../terminal.js";

export const command: CommandDefinition = {
  define: (command) => terminalOptions(command).argument("<command>", "its name in the configuration"),
  examples: [
    "grate status                                           lists suspended commands",
    "grate resume drain",
    "grate resume drain --state /var/lib/grate",
  ],
  run: resume,
};

const resumedSchema = z.object({ command: z.string(), freed: z.string() });

export async function resume(command: string, options: TerminalOptions): Promise<void> {
  const resumed = await change("resume", options, "/command/resume", { command }, resumedSchema);
  const freed = resumed.freed === "" ? "" : `; no longer in use: ${resumed.freed}`;
  printLines([options.json ? printableJson(resumed) : printable(`${resumed.command} may run again${freed}`)]);
}
