/**
 * Tests the files that `npm run release` generates. The packages themselves are tested by `npm run torture -- release`.
 */
import { execFileSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { beforeAll, describe, expect, test } from "vitest";
import {
  createBillOfMaterials,
  generateReleaseNotes,
  getReleaseVersion,
  listBundledComponents,
} from "../../scripts/release/describe.mjs";
import { formatManPage, generateBashCompletion, parseCommands } from "../../scripts/release/manuals.mjs";
import { grate } from "../cli/in-process.js";

test.each([
  [["v1.2.3"], true, "1.2.3"],
  [["v1.2.3"], false, "1.2.3~202612252130"],
  [["v1.2.2"], true, "1.2.3~202612252130"],
])("given tags %j and clean=%j, computes the version %s", (tags, isClean, version) => {
  expect(getReleaseVersion("1.2.3", { tags, isClean, time: "202612252130" })).toBe(version);
});

describe("release notes", () => {
  const changelog =
    "# Changelog\n\n## 0.3.0 (unreleased)\n\n- Next\n\n## 0.2.0 (2027-01-04)\n\n- New\n\n## 0.1.0\n\n- Old\n";
  test("contain only the changes for the requested version", () => {
    expect(generateReleaseNotes(changelog, "0.2.0")).toMatch(/grate_0\.2\.0_amd64\.deb.*## Changes\n\n- New\n$/s);
  });
  test.each(["0.3.0", "0.4.0~202612252130"])("are reported as missing for %s", (version) => {
    expect(() => generateReleaseNotes(changelog, version)).toThrow("CHANGELOG.md needs a section");
  });
  test("exist for the current version", () => {
    const { version } = JSON.parse(readFileSync("package.json", "utf8"));
    expect(generateReleaseNotes(readFileSync("CHANGELOG.md", "utf8"), `${version}~1`)).toMatch(/## Changes\n\n\S/);
  });
});

describe("the bill of materials", () => {
  test("lists each bundled package once", () => {
    const licenses = "## @a/b - 1.0.0 ((MIT OR ISC))\n\n## Purpose\n\n## @a/b - 1.0.0 ((MIT OR ISC))\n";
    expect(createBillOfMaterials("1.0.0", listBundledComponents(licenses)).components).toEqual([
      {
        type: "library",
        name: "@a/b",
        version: "1.0.0",
        purl: "pkg:npm/%40a/b@1.0.0",
        licenses: [{ expression: "(MIT OR ISC)" }],
      },
    ]);
  });
  test("rejects a package without a licence", () => {
    expect(() => createBillOfMaterials("1.0.0", listBundledComponents("## c - 2.0.0\n"))).toThrow(
      "c declares no licence",
    );
  });
});

describe("files generated from --help", () => {
  const helpTexts = new Map<string, string>();
  beforeAll(async () => {
    for (const { name } of parseCommands((await grate(["--help"])).stdout))
      helpTexts.set(name, (await grate([name, "--help"])).stdout);
  });
  const createManPage = (help = "") =>
    formatManPage({ name: "grate-x", summary: "X", help, seeAlso: ["grate"] }, { version: "1", date: "2027-01-04" });

  test("every command has a man page with a synopsis, a description and examples", () => {
    expect([...helpTexts.keys()]).toEqual(expect.arrayContaining(["start", "notify-test", "pick", "rrd"]));
    for (const help of helpTexts.values())
      expect(createManPage(help)).toMatch(/^\.SH SYNOPSIS$.*^\.SH DESCRIPTION$.*^\.SH EXAMPLES$/ms);
  });

  test("joins wrapped lines and escapes text that would be a roff request", () => {
    expect(createManPage("Usage: x\n\nOptions:\n  -a <b>  .so \\x\n          more")).toContain(
      ".TP\n\\fB\\-a <b>\\fR\n\\&.so \\ex more\n",
    );
  });

  test.each([
    ["grate notif", "notify-test"],
    ["grate check --pr", "--print"],
    ["grate start --log-level wa", "warn"],
    ["grate token cr", "create"],
    ["grate rrd take", "takeover"],
    ["grate status --wait vi", "viewer"],
    ["grate status --wait --ti", "--timeout"],
    ["grate start -c ", ""],
  ])("bash completes %j with %j", (line, completed) => {
    const words = line.split(" ");
    const script = `${generateBashCompletion(helpTexts)}COMP_WORDS=("$@") COMP_CWORD=${words.length - 1}; _grate; echo "\${COMPREPLY[*]}"`;
    expect(execFileSync("bash", ["-c", script, "bash", ...words], { encoding: "utf8" })).toBe(`${completed}\n`);
  });
});
