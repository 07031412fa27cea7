/** Generates docs/reference/commands.md from the command definitions. */
import { Command, Help } from "commander";
import { RRD_HELP } from "../../cli/commands/administer/rrd-help.js";
import { COMMANDS_BY_HEADING, type ListedCommand } from "../../cli/commands/list.js";
import { addTerminalOptions } from "../../cli/commands/options.js";
import { EXIT } from "../../core/base/errors.js";
import { code, escapeText, formatPage, formatTable, linkToHeading } from "./markdown.js";

const help = new Help();

/** An argument or an option, as `--help` shows it. */
type Entry = readonly [term: string, description: string];

function listOptions({ options }: Command): Entry[] {
  return options.map((option) => [option.flags, help.optionDescription(option)]);
}

const COMMON_OPTIONS = listOptions(addTerminalOptions(new Command()));

/** Generates the Markdown for the command reference. */
export async function generateCommandsPage(): Promise<string> {
  const groups = Object.entries(COMMANDS_BY_HEADING);
  const overview = groups.flatMap(([heading, commands]) =>
    commands.map(({ name, summary }, i) => [
      i === 0 ? `**${heading}**` : "",
      linkToHeading(code(name), `grate ${name}`),
      summary,
    ]),
  );
  const blocks = [
    "`grate COMMAND --help` prints the same information for a single command. In a clone of the repository, the program is `dist/cli/grate.js`.",
    formatTable(["Purpose", "Command", "Description"], overview),
    "## Exit codes",
    "Data is printed to standard output, and messages to standard error. Unless a command's description says otherwise, it exits with:",
    formatTable(
      ["Code", "Meaning"],
      [
        [String(EXIT.ok), "success"],
        [String(EXIT.runtime), "runtime error, such as an unreachable collector"],
        [String(EXIT.usage), "invalid arguments"],
        [String(EXIT.config), "invalid configuration"],
      ],
    ),
    "## Common options",
    "Most commands send requests to a running collector, by default the one on this machine. They share these options:",
    formatEntries("Option", COMMON_OPTIONS),
  ];
  for (const [heading, commands] of groups) {
    blocks.push(`## ${heading}`);
    for (const listed of commands) blocks.push(`### grate ${listed.name}`, ...(await describeCommand(listed)));
  }
  return formatPage("Commands", "the definitions in `cli/commands/`", blocks);
}

async function describeCommand({ name, summary, load }: ListedCommand): Promise<string[]> {
  // This command parses its own arguments, as rrdtool does.
  if (name === "rrd") return [summary, ...describeRrdCommands()];
  const { command: definition } = await load();
  const command = new Command(name);
  definition.define(command);
  const parameters = command.registeredArguments.map(
    (argument): Entry => [argument.name(), help.argumentDescription(argument)],
  );
  const options = listOptions(command);
  const isCommon = (entry: Entry) => COMMON_OPTIONS.some((common) => common.join() === entry.join());
  const hasCommon = options.filter(isCommon).length === COMMON_OPTIONS.length;
  const entries = [...parameters, ...options.filter((entry) => !(hasCommon && isCommon(entry)))];
  return [
    escapeText([summary, definition.details].filter(Boolean).join(" ")),
    `Usage: ${code(`grate ${name} ${command.usage()}`)}`,
    ...(entries.length > 0 ? [formatEntries("Argument or option", entries)] : []),
    ...(hasCommon
      ? [
          `This command ${entries.length > 0 ? "also " : ""}accepts the ${linkToHeading("common options", "Common options")}.`,
        ]
      : []),
    formatExamples(definition.examples ?? []),
  ];
}

function describeRrdCommands(): string[] {
  return Object.entries(RRD_HELP).flatMap(([name, { usage, about, examples }]) => [
    `#### grate rrd ${name}`,
    escapeText(about),
    `Usage: ${code(`grate rrd ${name} ${usage}`.trim())}`,
    formatExamples(examples.map((words) => `grate rrd ${words}`)),
  ]);
}

function formatEntries(title: string, entries: readonly Entry[]): string {
  return formatTable(
    [title, "Description"],
    entries.map(([term, description]) => [code(term), escapeText(description)]),
  );
}

/**
 * Formats examples as a code block. Trailing explanations become comments, so that the lines can be pasted into a
 * shell.
 */
function formatExamples(examples: readonly string[]): string {
  return ["```sh", ...examples.map((line) => line.replace(/ {2,}/, "$&# ")), "```"].join("\n");
}
