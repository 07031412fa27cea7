/** Tests `grate rrd` as a process: exit codes, output streams and pipe mode. */
import { spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { COMMANDS } from "rrd-ts";
import { afterAll, describe, expect, test } from "vitest";
import { formatRrdHelp } from "../../../../cli/commands/administer/rrd-help.js";
import { grate } from "../../in-process.js";

const directory = mkdtempSync(join(tmpdir(), "grate-rrd-cli-"));
afterAll(() => rmSync(directory, { recursive: true, force: true }));

const FILE = join(directory, "x.rrd");
const ENTRY_POINT = resolve(import.meta.dirname, "../../../../dist/cli/grate.js");
const runPipe = (input: string) =>
  spawnSync(process.execPath, [ENTRY_POINT, "rrd", "-"], { input, cwd: directory, encoding: "utf8" });

describe("grate rrd", () => {
  test("creates, updates, tunes and prints a file, even when its options clash with grate's own", async () => {
    const steps = [
      ["create", FILE, "--start", "1000000000", "--step", "15", "DS:a:GAUGE:120:U:U", "RRA:AVERAGE:0.5:1:5"],
      ["update", FILE, "-t", "a", "1000000015:1.5"],
      ["update", "--", FILE, "1000000030:2.5"],
      ["tune", FILE, "-h", "a:77"],
    ];
    for (const words of steps) expect(await grate(["rrd", ...words])).toEqual({ code: 0, stdout: "", stderr: "" });
    expect((await grate(["rrd", "last", FILE])).stdout).toBe("1000000030\n");
    expect((await grate(["rrd", "info", FILE])).stdout).toContain("ds[a].minimal_heartbeat = 77\n");
  });

  const commands = [...COMMANDS.keys(), "-"];
  test.each(commands)("the examples in the help for %s work", (name) => {
    const examples = [...formatRrdHelp(name).matchAll(/^ {2}grate rrd (.*)$/gm)].map(([, words]) => words as string);
    expect(examples.length).toBeGreaterThan(0);
    const sources = ["--start", "1600000000", "--step", "15", "DS:sum:GAUGE:120:U:U"];
    const archives = ["RRA:AVERAGE:0.5:1:5856", "RRA:AVERAGE:0.5:4:10", "RRA:AVERAGE:0.5:40:10"];
    for (const example of examples) {
      for (const file of ["bytes.rrd", "load.rrd"]) {
        COMMANDS.get("create")?.([file, ...sources, ...archives], {
          nowMs: () => 0,
          random: () => 0,
          resolvePath: (path) => join(directory, path),
        });
      }
      writeFileSync(join(directory, "commands.txt"), "last load.rrd\n");
      const [, input] = example.split(" < ");
      const outcome = spawnSync(process.execPath, [ENTRY_POINT, "rrd", ...example.replace(/ <.*/, "").split(" ")], {
        cwd: directory,
        encoding: "utf8",
        input: input === undefined ? "" : readFileSync(join(directory, input)),
      });
      expect([example, outcome.status, outcome.stderr]).toEqual([example, 0, ""]);
    }
  });

  test.each<[name: string, words: string[], code: number, stdout: RegExp, stderr: RegExp]>([
    ["no command", [], 2, /^$/, /^Usage: grate rrd/],
    ["--help", ["--help"], 0, /^Usage: grate rrd/, /^$/],
    [
      "--help after a command",
      ["update", "--help"],
      0,
      /^Usage: grate rrd update FILE [\s\S]*Examples:\n {2}grate rrd update /,
      /^$/,
    ],
    ["help for a command", ["help", "tune"], 0, /^Usage: grate rrd tune FILE /, /^$/],
    ["--help in pipe mode", ["-", "--help"], 0, /^Usage: grate rrd -\n/, /^$/],
    ["an unknown command", ["graph"], 2, /^$/, /^grate: unknown command 'rrd graph', expected one of create, update, /],
    [
      "a missing file",
      ["info", "/nonexistent"],
      1,
      /^$/,
      /^ERROR: opening '\/nonexistent': No such file or directory\n$/,
    ],
    ["the last update time of a missing file", ["last", "/nonexistent"], 1, /^-1\n$/, /^ERROR: opening/],
    ["help for takeover", ["takeover", "--help"], 0, /^Usage: grate rrd takeover DIR[\s\S]*--rrdcached/, /^$/],
    [
      "a takeover without arguments",
      ["takeover"],
      2,
      /^$/,
      /^grate: rrd takeover: exactly one directory is required\n$/,
    ],
    [
      "a takeover with an invalid wait time",
      ["takeover", "/", "--wait", "x"],
      2,
      /^$/,
      /^grate: rrd takeover: invalid --wait 'x', expected/,
    ],
    [
      "a takeover with an unknown option",
      ["takeover", "/", "--force"],
      2,
      /^$/,
      /^grate: rrd takeover: Unknown option/,
    ],
    [
      "a takeover of a missing directory",
      ["takeover", "/nonexistent"],
      1,
      /^$/,
      /^grate: cannot examine '\/nonexistent': ENOENT/,
    ],
    ["an unknown option", ["fetch", FILE, "AVERAGE", "-q"], 1, /^$/, /^ERROR: invalid option -- 'q'\n$/],
  ])("produces the expected exit code and output for %s", async (_, words, code, stdout, stderr) => {
    const outcome = await grate(["rrd", ...words]);
    expect(outcome.code).toBe(code);
    expect(outcome.stdout).toMatch(stdout);
    expect(outcome.stderr).toMatch(stderr);
  });

  test("pipe mode responds to each line and exits on quit", () => {
    const { stdout, status } = runPipe(
      [
        "create y.rrd --start 1000000000 --step 15 DS:a:GAUGE:120:U:U RRA:AVERAGE:0.5:1:5",
        "update y.rrd 1000000015:1",
        "update y.rrd 1000000015:1",
        "pwd",
        "last y.rrd",
        "quit",
        "update y.rrd 1000000030:1",
      ].join("\n"),
    );
    const ok = /OK u:\d+\.\d\d s:\d+\.\d\d r:\d+\.\d\d/g;
    expect(stdout.replaceAll(ok, "OK").split("\n")).toEqual([
      "OK",
      "OK",
      "ERROR: y.rrd: illegal attempt to update using time 1000000015 when last update time is 1000000015 (minimum one second step)",
      directory,
      "OK",
      "1000000015",
      "OK",
      "",
    ]);
    expect(status).toBe(0);
    expect(runPipe("last y.rrd").stdout).toMatch(/^1000000015\nOK /);
  });

  test("pipe mode responds to each line before the next one arrives, as interactive clients expect", async () => {
    const child = spawn(process.execPath, [ENTRY_POINT, "rrd", "-"], {
      cwd: directory,
      stdio: ["pipe", "pipe", "inherit"],
    });
    const outcome = once(child, "exit");
    const responses: string[] = [];
    let text = "";
    child.stdout.setEncoding("utf8");
    for (const line of ["last y.rrd", "update y.rrd 1000000060:4", "last y.rrd", "last nosuch.rrd", "info y.rrd"]) {
      child.stdin.write(`${line}\n`);
      while (!/^(OK|ERROR).*\n$/m.test(text)) text += (await once(child.stdout, "data"))[0];
      responses.push(text.split("\n")[0] as string);
      text = "";
    }
    child.stdin.end();
    expect((await outcome)[0]).toBe(0);
    expect(responses).toEqual([
      "1000000015",
      expect.stringMatching(/^OK /),
      "1000000060",
      expect.stringMatching(/^(ERROR|-1)/),
      'filename = "y.rrd"',
    ]);
  });

  test("pipe mode rejects an overlong line and processes the next one", () => {
    const { stdout } = runPipe(`update y.rrd ${"1".repeat(3_000_000)}\nlast y.rrd\n`);
    expect(stdout).toMatch(/^ERROR: the line exceeds 1048576 characters\n1000000060\nOK /);
  });
});
