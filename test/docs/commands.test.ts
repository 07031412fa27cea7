/** The npm scripts, commands and options that documents and messages mention must exist. */
import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { COMMANDS_BY_HEADING } from "../../cli/commands/list.js";
import { grate } from "../cli/in-process.js";
import { DOCUMENTS, type Excerpt, findAll, findInlineCode, formatExcerpt, SOURCES } from "./documents.js";

const CODE_IN_DOCUMENTS = DOCUMENTS.flatMap((document) => [...findInlineCode(document), ...document.blocks]);

/** What precedes a command in a shell or a unit. Elsewhere, "grate" is the name of a user, a package or a directory. */
const BEFORE_COMMAND = String.raw`(?:^|[$|&;(]|sudo(?: -u \S+)?|\w=\S+ |Exec\w+=) *(?:\S*\/)?`;
/** A command ends at an operator, a comment, or a remark that is set off by several spaces. */
const COMMAND = String.raw`grate(?:\.js)? ([a-z-](?:'[^'\n]*'|"[^"\n]*"|(?!  )[^\n|&;#)'"])*)`;

/** Finds calls of grate in shell code. Each result begins with the name of the command. */
function findCalls(code: Excerpt): Excerpt[] {
  return findAll(code, new RegExp(BEFORE_COMMAND + COMMAND, "gm"));
}

/** Returns the command and the options of a call that do not exist. */
async function findUnknownWords(call: string): Promise<string[]> {
  // What follows "--" belongs to another program.
  const [own = ""] = call.replaceAll(/'[^']*'|"[^"]*"/g, "value").split(" -- ");
  const [name = "", ...words] = own.trim().split(" ");
  if (["help", "--help", "--version"].includes(name)) return [];
  if (
    !Object.values(COMMANDS_BY_HEADING)
      .flat()
      .some((command) => command.name === name)
  )
    return [name];
  const { stdout } = await grate([name, "--help"]);
  const known = stdout.split("Examples:")[0]?.match(/(?<![\w-])--?[a-z][\w-]*/g) ?? [];
  const options = words.flatMap((word) => /^\[?(--?[a-z][\w-]*)/.exec(word)?.[1] ?? []);
  return options.filter((option) => !(known as string[]).includes(option));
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

test("documents name only commands and options that exist", async () => {
  const calls = CODE_IN_DOCUMENTS.flatMap(findCalls);
  expect(calls.length).toBeGreaterThan(100);
  expect(await describeInvalidCalls(calls)).toEqual([]);
});

test("pages, messages, comments and units name only commands and options that exist", async () => {
  // "grate itself" is the name of a source.
  const calls = SOURCES.filter(({ file }) => !file.startsWith("test/")).flatMap((source) =>
    findAll(source, /(?:[`"]|<code>|\/bin\/)grate (?!itself\b)([a-z][^`"<\n|&;#]*)/g),
  );
  expect(calls.length).toBeGreaterThan(100);
  expect(await describeInvalidCalls(calls)).toEqual([]);
});

test("documents and code name only npm scripts that exist", () => {
  const { scripts } = JSON.parse(readFileSync("package.json", "utf8"));
  const named = [...CODE_IN_DOCUMENTS, ...SOURCES].flatMap((code) =>
    findAll(code, /\bnpm run (?:--silent |-s )?([a-z][\w:-]*\w)/g),
  );
  expect(named.length).toBeGreaterThan(10);
  expect(named.filter(({ text }) => !Object.hasOwn(scripts, text)).map(formatExcerpt)).toEqual([]);
});
