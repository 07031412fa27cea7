/** Checks that all npm scripts, commands and options mentioned in documents and messages exist. */
import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { COMMANDS_BY_HEADING } from "../../cli/commands/list.js";
import { grate } from "../cli/in-process.js";
import { DOCUMENTS, type Excerpt, findAll, findInlineCode, formatExcerpt, SOURCES } from "./documents.js";

const CODE_IN_DOCUMENTS = DOCUMENTS.flatMap((document) => [...findInlineCode(document), ...document.blocks]);

/**
 * Matches what precedes a command in a shell script or systemd unit. Elsewhere, "grate" is the name of a user, package
 * or directory.
 */
const BEFORE_COMMAND = String.raw`(?:^|[$|&;(]|sudo(?: -u \S+)?|\w=\S+ |Exec\w+=) *(?:\S*\/)?`;
/** Matches a command up to a shell operator, a comment, or a note that follows several spaces. */
const COMMAND = String.raw`grate(?:\.js)? ([a-z-](?:'[^'\n]*'|"[^"\n]*"|(?!  )[^\n|&;#)'"])*)`;

/** Finds grate invocations in shell code. Each result begins with the command name. */
function findCalls(code: Excerpt): Excerpt[] {
  return findAll(code, new RegExp(BEFORE_COMMAND + COMMAND, "gm"));
}

/** Returns the words in an invocation that are neither a known command nor a known option. */
async function findUnknownWords(call: string): Promise<string[]> {
  // Arguments after "--" belong to another program.
  const [ownArguments = ""] = call.replaceAll(/'[^']*'|"[^"]*"/g, "value").split(" -- ");
  const [name = "", ...words] = ownArguments.trim().split(" ");
  if (["help", "--help", "--version"].includes(name)) return [];
  if (
    !Object.values(COMMANDS_BY_HEADING)
      .flat()
      .some((command) => command.name === name)
  )
    return [name];
  const { stdout } = await grate([name, "--help"]);
  const knownOptions = stdout.split("Examples:")[0]?.match(/(?<![\w-])--?[a-z][\w-]*/g) ?? [];
  const options = words.flatMap((word) => /^\[?(--?[a-z][\w-]*)/.exec(word)?.[1] ?? []);
  return options.filter((option) => !(knownOptions as string[]).includes(option));
}

async function describeInvalidCalls(calls: readonly Excerpt[]): Promise<string[]> {
  const invalid: string[] = [];
  for (const call of calls) {
    const unknown = await findUnknownWords(call.text);
    if (unknown.length > 0) invalid.push(`${formatExcerpt(call)} (unknown: ${unknown.join(" ")})`);
  }
  return invalid;
}

test("reports unknown commands and options, but not values or the options of other programs", async () => {
  const text =
    "sudo -u grate grate idle\ngrate jobs --idle --lazy | head -n 1\ngrate ssh --where 'a -x' -- -t\nchown grate file";
  expect(await describeInvalidCalls(findCalls({ file: "a.md", line: 1, text }))).toEqual([
    "a.md:1: idle (unknown: idle)",
    "a.md:2: jobs --idle --lazy  (unknown: --lazy)",
  ]);
});

test("documents mention only existing commands and options", async () => {
  const calls = CODE_IN_DOCUMENTS.flatMap(findCalls);
  expect(calls.length).toBeGreaterThan(100);
  expect(await describeInvalidCalls(calls)).toEqual([]);
});

test("pages, messages, comments and unit files mention only existing commands and options", async () => {
  // Here, "grate itself" is the name of a data source, not a command.
  const calls = SOURCES.filter(({ file }) => !file.startsWith("test/")).flatMap((source) =>
    findAll(source, /(?:[`"]|<code>|\/bin\/)grate (?!itself\b)([a-z][^`"<\n|&;#]*)/g),
  );
  expect(calls.length).toBeGreaterThan(100);
  expect(await describeInvalidCalls(calls)).toEqual([]);
});

test("documents and code mention only existing npm scripts", () => {
  const { scripts } = JSON.parse(readFileSync("package.json", "utf8"));
  const mentionedScripts = [...CODE_IN_DOCUMENTS, ...SOURCES].flatMap((code) =>
    findAll(code, /\bnpm run (?:--silent |-s )?([a-z][\w:-]*\w)/g),
  );
  expect(mentionedScripts.length).toBeGreaterThan(10);
  expect(mentionedScripts.filter(({ text }) => !Object.hasOwn(scripts, text)).map(formatExcerpt)).toEqual([]);
});
