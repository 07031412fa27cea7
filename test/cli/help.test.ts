/** Tests the output of `grate --help` and each command's help. */
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { grate } from "./in-process.js";

/** Each heading of the help, with its directory in cli/commands and its commands. */
const HEADINGS = [
  ["Run", "run", "start demo collector viewer"],
  ["Set up", "set-up", "adopt check notify-test triggers replay test sensor"],
  ["Inspect", "inspect", "status doctor alerts hosts explain jobs why query duty runbook"],
  ["Act", "act", "ack silence maintenance note run forget"],
  ["Find a free host", "free-host", "pick ssh"],
  ["Administer", "administer", "sign-in token revoke audit backup restore check-services rrd"],
] as const;
const COMMANDS = HEADINGS.flatMap(([, , names]) => names.split(" "));

describe("help", () => {
  test.each(["--help", "help"])("%s lists the commands under their headings, each on one line", async (word) => {
    const { code, stdout, stderr } = await grate([word]);
    expect([code, stderr]).toEqual([0, ""]);
    // The continuation of a wrapped description would show up as an extra name.
    const listed = [...stdout.matchAll(/^(.+):\n((?: .+\n)+)/gm)]
      .filter(([, heading]) => heading !== "Options")
      .map(([, heading, lines = ""]) => [heading, lines.match(/(?<=^ +)\S+/gm)?.join(" ")]);
    expect(listed).toEqual(HEADINGS.map(([heading, , names]) => [heading, names]));
    expect(stdout.split("\n").filter((line) => line.length > 80)).toEqual([]);
  });

  test.each(HEADINGS)("the commands under the heading %j match the directory %s", (_, folder, names) => {
    const path = join("cli/commands", folder);
    const files = readdirSync(path).filter((file) =>
      readFileSync(join(path, file), "utf8").includes("export const command:"),
    );
    expect(files.sort()).toEqual(
      names
        .split(" ")
        .map((name) => `${name}.ts`)
        .sort(),
    );
  });

  // The help for rrd is handwritten and has its own tests.
  test.each(COMMANDS.filter((name) => name !== "rrd"))("the help for %s includes examples", async (command) => {
    const { code, stdout, stderr } = await grate([command, "--help"]);
    expect([code, stderr]).toEqual([0, ""]);
    expect(stdout).toMatch(new RegExp(`^Examples:\\n  grate ${command}`, "m"));
    for (const line of stdout.split("\n")) expect(line.length).toBeLessThanOrEqual(100);
  });

  test("prints the package version", async () => {
    const version = process.env["npm_package_version"] ?? /^\d+\.\d+\.\d+/;
    expect((await grate(["--version"])).stdout.trim()).toMatch(version);
  });
});
