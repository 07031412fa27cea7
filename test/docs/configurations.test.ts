/**
 * Validates every YAML block in the documentation with the code that would read it. Any unrecognized block is treated
 * as a full or partial configuration, so no block is skipped.
 */
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { afterEach, beforeEach, expect, test } from "vitest";
import { parse, stringify } from "yaml";
import { EntryReader } from "../../sensors/scheduler/entry-reader.js";
import { parseReport } from "../../sensors/scheduler/file/parse-report.js";
import { grate } from "../cli/in-process.js";
import { createCertificate } from "./certificate.js";
import { DOCUMENTS } from "./documents.js";

type Settings = Readonly<Record<string, unknown>>;

const { cert, key } = createCertificate();
const CALENDAR = "BEGIN:VCALENDAR\r\nVERSION:2.0\r\nEND:VCALENDAR\r\n";

/** Contents of the files that a configuration refers to, keyed by the referring setting. */
const FILE_CONTENTS: Readonly<Record<string, string>> = { file: "secret\n", cert, key, ca: cert, calendar: CALENDAR };

/** Matches warnings that are caused by the test environment rather than by the configuration. */
const UNRELATED_WARNINGS = /warning: (?:nsupdate is not installed|nobody is on duty)/;

let directory: string;
beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), "grate-docs-"));
});
afterEach(() => rmSync(directory, { recursive: true }));

function write(name: string, text: string): string {
  const path = join(directory, name);
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, text, { mode: 0o600 });
  return path;
}

/** Finds the files that the settings refer to. A calendar URL is treated as a file so that no request is sent. */
function findFiles(value: unknown): (readonly [path: string, content: string])[] {
  return Object.entries(typeof value === "object" ? (value ?? {}) : {}).flatMap(([name, inner]) => {
    const content = FILE_CONTENTS[name];
    return typeof inner === "string" && content !== undefined ? [[inner, content] as const] : findFiles(inner);
  });
}

/** Writes the rule files from a documentation page to paths that match the given patterns. */
function writeRuleFiles(patterns: unknown, page: readonly Settings[]): void {
  const groups = page.flatMap((block) => block["groups"] ?? []);
  for (const entry of (patterns ?? []) as (string | { path: string })[]) {
    write((typeof entry === "string" ? entry : entry.path).replaceAll("*", "any"), stringify({ groups }));
  }
}

/**
 * Runs `grate check` on a configuration snippet. A source, `infra`, and the commands defined elsewhere on the page are
 * added if they are missing.
 */
async function checkConfiguration(text: string, page: readonly Settings[]): Promise<string[]> {
  const settings: Settings = parse(text);
  const base: Record<string, unknown> = {};
  if (settings["sources"] === undefined)
    base["sources"] = [{ name: "base", type: "ganglia-xml", address: "head:8649", expected: "head" }];
  if (settings["trigger-packs"] !== undefined && settings["infra"] === undefined) base["infra"] = "head";
  const runsCommands = /\brun:/.test(stringify([settings["triggers"], settings["groups"]]));
  if (runsCommands && settings["commands"] === undefined)
    base["commands"] = page.find((block) => block["commands"])?.["commands"];
  write("conf.d/base.yaml", stringify(base));
  writeRuleFiles(settings["trigger-files"], page);
  let relocated = text;
  for (const [path, content] of new Map(findFiles(settings)))
    relocated = relocated.replaceAll(path, write(path, content));
  return run("check", write("grate.yaml", relocated));
}

/** Runs a command on a file, and returns its errors and warnings. */
async function run(command: "check" | "test", file: string): Promise<string[]> {
  const { code, stdout, stderr } = await grate([command, file]);
  const messages = stderr.split("\n").filter((line) => line !== "" && !UNRELATED_WARNINGS.test(line));
  return code === 0 ? messages : [`exit code ${code}`, stdout, ...messages];
}

/**
 * Validates a block according to its kind.
 * @param page all YAML blocks in the same document
 * @returns errors and warnings
 */
async function checkBlock(text: string, page: readonly Settings[]): Promise<string[]> {
  const settings: Settings = parse(text);
  const keys = Object.keys(settings);
  if (keys.includes("rule_files")) {
    writeRuleFiles(settings["rule_files"], page);
    return run("test", write("tests.yaml", text));
  }
  if (keys.join() === "groups") {
    return checkConfiguration("trigger-files: [rules.yml]\n", [settings]);
  }
  // This is the file read by a source with `scheduler: file`.
  if (keys.includes("nodes")) {
    const entries = new EntryReader();
    parseReport(text, entries);
    return entries.warning === "" ? [] : [entries.warning];
  }
  // This is an Open OnDemand cluster file, so only its syntax can be checked here.
  if (keys.join() === "v2") return [];
  return checkConfiguration(text, page);
}

const BLOCKS = DOCUMENTS.flatMap(({ blocks }) => {
  const page = blocks.filter(({ language }) => /^ya?ml$/.test(language));
  return page.map(({ file, line, text }) => [`${file}:${line}`, text, page] as const);
});

test("finds configurations in the documentation", () => {
  expect(BLOCKS.length).toBeGreaterThan(30);
});

test.each(BLOCKS)("the YAML at %s is valid", async (_, text, page) => {
  const others = page.map((block): Settings => parse(block.text));
  expect(await checkBlock(text, others)).toEqual([]);
});

test.each([
  ["a configuration", "windos: 1h\n", 'unknown key "windos"'],
  ["a rule file", "groups: [{ name: a, rules: [{ alert: A, expr: 'up = 0' }] }]\n", 'write "==" to compare'],
  [
    "a rule test",
    "rule_files: [a.yml]\ntests: [{ promql_expr_test: [{ expr: vector(1), eval_time: 0s }] }]\n",
    "1 failed",
  ],
])("reports an error in %s", async (_, text, message) => {
  expect((await checkBlock(text, [])).join("\n")).toContain(message);
});
