import { Command, CommanderError } from "commander";
import { readVersion } from "../app/process/version.js";
import { ConfigError, EXIT, GrateError } from "../core/base/errors.js";
import { writeError } from "../core/base/journal.js";
import { printableLines } from "../core/base/printable.js";
import { COMMANDS_BY_HEADING, type ListedCommand } from "./commands/list.js";
import { fitLine, getWidth } from "./terminal/width.js";

const COMMANDS = new Map(
  Object.values(COMMANDS_BY_HEADING).flatMap((commands) => commands.map((entry) => [entry.name, entry])),
);

/**
 * Parses the command line, runs the command, and turns its errors into messages and exit codes.
 * @returns the exit code once the command has finished; errors have been printed to stderr
 */
export async function runCommandLine(args: readonly string[]): Promise<number> {
  let exitCode: number = EXIT.ok;
  const program = new Command("grate")
    .description("Cluster monitoring on top of Ganglia or standalone: triggers, history and a fast web view.")
    .version(readVersion(), "-V, --version", "print the version")
    .helpOption("-h, --help", "print this help")
    .helpCommand(false)
    .addHelpText("after", '\nRun "grate COMMAND --help" for the options and examples of a command.')
    .allowExcessArguments(false)
    .exitOverride()
    .configureOutput({
      writeOut: (text) => void process.stdout.write(text),
      writeErr: (text) => void process.stderr.write(text),
      // Keep errors on one line; Commander would put its suggestion on a second one.
      outputError: (text, write) =>
        write(
          `grate: ${text
            .trim()
            .replace(/^error: /, "")
            .replaceAll(/\s*\n\s*/g, " ")}\n`,
        ),
    })
    .hook("preSubcommand", async (_, subcommand) => {
      const { summary, load } = COMMANDS.get(subcommand.name()) as ListedCommand;
      const { command } = await load();
      if (command.details) subcommand.description(`${summary} ${command.details}`);
      command.define(subcommand);
      const examples = command.examples?.map((line) => `  ${line}\n`).join("");
      if (examples) subcommand.addHelpText("after", `\nExamples:\n${examples}`);
      subcommand.action(async (...values) => {
        exitCode = (await command.run(...(values as never[]))) ?? EXIT.ok;
      });
    });
  for (const [heading, commands] of Object.entries(COMMANDS_BY_HEADING)) {
    program.commandsGroup(`${heading}:`);
    for (const { name, summary } of commands) program.command(name).description(summary);
  }
  // Commander's built-in "help NAME" would not load the command's module.
  const [first, name] = args;
  const words = first !== "help" ? args : name === undefined ? ["--help"] : [name, "--help"];
  try {
    await program.parseAsync(words, { from: "user" });
    return exitCode;
  } catch (error) {
    return reportError(error);
  }
}

/** Prints an error to stderr, unless Commander has already printed it, and returns the corresponding exit code. */
function reportError(error: unknown): number {
  if (error instanceof CommanderError) {
    // Exit code 0 means that --help or --version was requested.
    return error.exitCode === 0 ? EXIT.ok : EXIT.usage;
  }
  if (error instanceof GrateError) {
    // Errors in a file start with the file name and line number, like compiler errors, so that editors can jump to the
    // location.
    const message = printableLines(error.message);
    const width = getWidth(process.stderr, process.env);
    // Indented lines quote the input and point to a position in it, so they must not be wrapped.
    const lines = (error instanceof ConfigError ? message : `grate: ${message}`)
      .split("\n")
      .flatMap((line) => (line.startsWith(" ") ? line : fitLine(line, width)));
    writeError(lines.join("\n"));
    return error.exitCode;
  }
  const text = error instanceof Error ? (error.stack ?? error.message) : String(error);
  writeError(`grate: internal error, please report it with the lines below\n${text}`);
  return EXIT.runtime;
}
