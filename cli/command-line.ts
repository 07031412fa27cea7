/** Parses the command line, runs the command, and turns its errors into messages and exit codes. */
import { Command, CommanderError } from "commander";
import { readVersion } from "../app/process/version.js";
import { ConfigError, EXIT, GrateError } from "../core/base/errors.js";
import { printableLines } from "../core/base/printable.js";
import { COMMANDS_BY_HEADING, type ListedCommand } from "./commands/list.js";

const COMMANDS = new Map(
  Object.values(COMMANDS_BY_HEADING).flatMap((commands) => commands.map((listed) => [listed.name, listed])),
);

/** @returns the exit code when the command has ended; errors have been printed to stderr */
export async function runCommandLine(args: readonly string[]): Promise<number> {
  let exitCode: number = EXIT.ok;
  const program = new Command("grate")
    .description("Cluster monitoring on top of Ganglia, or alone: triggers, history and a fast web view.")
    .version(readVersion(), "-V, --version", "print the version")
    .helpOption("-h, --help", "print this help")
    .helpCommand(false)
    .addHelpText("after", '\nRun "grate COMMAND --help" for the options of a command, and examples.')
    .allowExcessArguments(false)
    .exitOverride()
    .configureOutput({
      writeOut: (text) => void process.stdout.write(text),
      writeErr: (text) => void process.stderr.write(text),
      // Always one line: commander puts its suggestion on a second one.
      outputError: (text, write) =>
        write(
          `grate: ${text
            .trim()
            .replace(/^error: /, "")
            .replaceAll(/\s*\n\s*/g, " ")}\n`,
        ),
    })
    .hook("preSubcommand", async (_, given) => {
      const { summary, load } = COMMANDS.get(given.name()) as ListedCommand;
      const { command } = await load();
      if (command.details) given.description(`${summary} ${command.details}`);
      command.define(given);
      const examples = command.examples?.map((line) => `  ${line}\n`).join("");
      if (examples) given.addHelpText("after", `\nExamples:\n${examples}`);
      given.action(async (...values) => {
        exitCode = (await command.run(...(values as never[]))) ?? EXIT.ok;
      });
    });
  for (const [heading, commands] of Object.entries(COMMANDS_BY_HEADING)) {
    program.commandsGroup(`${heading}:`);
    for (const { name, summary } of commands) program.command(name).description(summary);
  }
  // Commander's own "help NAME" would not load the command.
  const [first, name] = args;
  const words = first !== "help" ? args : name === undefined ? ["--help"] : [name, "--help"];
  try {
    await program.parseAsync(words, { from: "user" });
    return exitCode;
  } catch (error) {
    return reported(error);
  }
}

/** @returns the exit code */
function reported(error: unknown): number {
  if (error instanceof CommanderError) {
    // Help or the version was requested.
    return error.exitCode === 0 ? EXIT.ok : EXIT.usage;
  }
  if (error instanceof GrateError) {
    // Errors in a file begin with file and line, as compilers print them, so that editors can jump there.
    const message = printableLines(error.message);
    process.stderr.write(error instanceof ConfigError ? `${message}\n` : `grate: ${message}\n`);
    return error.exitCode;
  }
  const text = error instanceof Error ? (error.stack ?? error.message) : String(error);
  process.stderr.write(`grate: internal error, please report it with the lines below\n${text}\n`);
  return EXIT.runtime;
}
