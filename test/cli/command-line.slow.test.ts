/** Tests command-line errors: invalid arguments, invalid files, unreachable collectors and closed output. */
import { spawnSync } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { parse } from "yaml";
import { check } from "../../cli/commands/set-up/check.js";
import { ConfigError } from "../../core/base/errors.js";
import { runGrateProcess } from "./entry-point.js";
import { grate } from "./in-process.js";

let directory: string;
beforeAll(() => {
  directory = mkdtempSync(join(tmpdir(), "grate-cli-"));
});
afterAll(() => rmSync(directory, { recursive: true }));

describe("an invalid command line exits with code 2 and a one-line error", () => {
  test.each<[string[], string]>([
    [["bogus"], "grate: unknown command 'bogus'"],
    [["collecter"], "grate: unknown command 'collecter' (Did you mean collector?)"],
    [["--bogus"], "grate: unknown option '--bogus'"],
    [["hosts", "--bogus"], "grate: unknown option '--bogus'"],
    [["hosts", "--jsn"], "grate: unknown option '--jsn' (Did you mean --json?)"],
    [["status", "extra"], "grate: too many arguments for 'status'. Expected 0 arguments but got 1."],
    [["collector"], "grate: required option '-c, --config <file>' not specified"],
    [["viewer"], "grate: required option '-c, --config <file>' not specified"],
    [["check"], "grate: check: a file is required, as in grate check FILE"],
    [["test"], "grate: missing required argument 'file'"],
    [
      ["replay", "deploy/grate.yaml", "--from", "yesterday"],
      "grate: option '--from <time>' argument 'yesterday' is invalid. " +
        'Expected a time such as "-1h", "now" or "2026-01-31T12:00Z".',
    ],
    [["replay", "deploy/grate.yaml", "--from", "now"], "grate: replay: --from must be before --to and in the past"],
    [["hosts", "-c"], "grate: option '-c, --config <file>' argument missing"],
    [
      ["hosts", "--query", "8662"],
      "grate: option '--query <address>' argument '8662' is invalid. " +
        'Expected an address such as "10.0.0.1:8649", "node1:8649" or "[::1]:8649".',
    ],
    [
      ["alerts", "--events", "many"],
      "grate: option '--events <count>' argument 'many' is invalid. Expected a number up to 1000.",
    ],
    [["idle"], "grate: unknown command 'idle'"],
    [["ready"], "grate: unknown command 'ready' (Did you mean replay?)"],
    [["resume", "drain"], "grate: unknown command 'resume' (Did you mean one of restore, revoke?)"],
    [["jobs", "--idle", "--user", "eva"], "grate: option '--idle' cannot be used with option '--user <name>'"],
    [["jobs", "--idle", "--limit", "5"], "grate: option '--idle' cannot be used with option '--limit <count>'"],
    [["jobs", "--idle", "n1"], "grate: jobs: --idle cannot be used with hosts; for one host, use grate explain HOST"],
    [["status", "--wait", "--json"], "grate: option '--wait [service]' cannot be used with option '--json'"],
    [["status", "--wait", "--no-header"], "grate: option '--wait [service]' cannot be used with option '--no-header'"],
    [
      ["status", "--wait", "10s"],
      "grate: option '--wait [service]' argument '10s' is invalid. Allowed choices are collector, viewer.",
    ],
    [["status", "--timeout", "10s"], "grate: status: --timeout requires --wait"],
    [["status", "--wait", "viewer", "--ignore-sources"], "grate: status: --ignore-sources requires --wait collector"],
    [["status", "--wait", "viewer", "--control", "h:1"], "grate: status: --control cannot be used with --wait viewer"],
    [
      ["run", "--resume", "drain", "--dry-run"],
      "grate: option '--resume <command>' cannot be used with option '--dry-run'",
    ],
    [
      ["run", "--resume", "drain", "n1"],
      "grate: run: --resume takes only the name of a suspended command, and no hosts",
    ],
    [["run", "--undo", "r1", "--dry-run"], "grate: option '--undo <run>' cannot be used with option '--dry-run'"],
    [["query"], "grate: missing required argument 'expression'"],
    [
      ["query", "up", "--from", "yesterday"],
      "grate: option '--from <time>' argument 'yesterday' is invalid. " +
        'Expected a time such as "-1h", "now" or "2026-01-31T12:00Z".',
    ],
    [["query", "up", "--step", "1m"], "grate: --step requires --from"],
    [["query", "up", "--from", "now"], "grate: --from must be before --to"],
    [
      ["hosts", "-c", "x", "--query", "h:1"],
      "grate: option '-c, --config <file>' cannot be used with option '--query <address>'",
    ],
  ])("rejects %j", async (args, expected) => {
    expect(await grate(args)).toEqual({ code: 2, stdout: "", stderr: `${expected}\n` });
  });

  test("prints the help to stderr if no command is given", async () => {
    const { code, stdout, stderr } = await grate([]);
    expect([code, stdout]).toEqual([2, ""]);
    expect(stderr).toMatch(/^Usage: grate /);
  });
});

/** Each invalid file's content, and the error messages expected after its file name. */
const INVALID_FILES: readonly (readonly [name: string, text: string, problems: readonly string[]])[] = [
  ["unknown key", "window: 1h\nwindos: 2h\n", ['2:1: unknown key "windos", did you mean "window"?']],
  [
    "unknown key of a source",
    "sources:\n  - { name: a, type: ganglia-xml, address: 'h:1', evry: 15s }\n",
    ['2:51: unknown key "evry", did you mean "every"?'],
  ],
  ["wrong type", "limits: { hosts: many }\n", ['1:18: expected a number, found "many"']],
  [
    "bad duration",
    "window: 1 hour\n",
    ['1:9: "1 hour" is not a duration, expected a duration such as "15s", "10m" or "1h30m"'],
  ],
  ["duration out of range", "window: 1s\n", ["1:9: 1s is out of range"]],
  [
    "unknown type of source",
    "sources:\n  - { name: a, type: gmond }\n",
    ["2:22: expected a source with type: ganglia-xml, "],
  ],
  [
    "missing address",
    "sources:\n  - { name: a, type: ganglia-xml }\n",
    ['2:5: "address" is missing, expected an address such as'],
  ],
  ["bad expression", "triggers:\n  - name: hot\n    when: cpu_temp = 70\n", ['3:20: found "=", write "==" to compare']],
  [
    "bad expression in quotes, over several lines",
    'triggers:\n  - name: hot\n    when: "cpu_temp > 70 and\n      load_one && 1"\n',
    ['4:16: found "&&", write "and"'],
  ],
  [
    "a missing limit",
    'triggers:\n  - { name: hot, when: "a > 1 and b < $limit" }\n',
    ['2:39: $limit requires "limits", for example limits: {'],
  ],
  [
    "an unknown receiver",
    "triggers:\n  - { name: hot, when: a > 1, notify: [nobody] }\n",
    ["2:40: there is no receiver called nobody"],
  ],
  ["not YAML", "sources: [\n", ["2:1: invalid YAML: "]],
  [
    "several at once",
    "a: 1\nwindow: x\nb: 2\n",
    ['1:1: unknown key "a"', '2:9: "x" is not a duration', '3:1: unknown key "b"'],
  ],
];

describe("an invalid configuration exits with code 78 and lists every error with its position", () => {
  test.each(INVALID_FILES)("%s", (_, text, problems) => {
    const file = join(directory, "bad.yaml");
    writeFileSync(file, text);
    let error: unknown;
    try {
      check(file, {});
    } catch (thrown) {
      error = thrown;
    }
    expect(error).toBeInstanceOf(ConfigError);
    const lines = (error as ConfigError).message.split("\n");
    expect(lines).toHaveLength(problems.length);
    for (const [i, fault] of problems.entries()) expect(lines[i]).toContain(`${file}:${fault}`);
  });

  test("prints one line per error", () => {
    const file = join(directory, "bad.yaml");
    writeFileSync(file, "a: 1\nb: 2\n");
    const { code, stdout, stderr } = runGrateProcess(["check", file]);
    expect([code, stdout]).toEqual([78, ""]);
    const positions = stderr.split("\n").map((line) => line.replace(/: unknown key .*/, ""));
    expect(positions).toEqual([`${file}:1:1`, `${file}:2:1`, ""]);
  });

  test.each([
    ["check", []],
    ["collector", ["-c"]],
    ["viewer", ["-c"]],
    ["start", ["-c"]],
    ["sensor", ["-c"]],
    ["hosts", ["-c"]],
    ["alerts", ["-c"]],
    ["status", ["-c"]],
  ])("%s reports a missing file", async (command, flags) => {
    const file = join(directory, "missing.yaml");
    const { code, stdout, stderr } = await grate([command, ...flags, file], { XDG_STATE_HOME: directory });
    expect([code, stdout]).toEqual([78, ""]);
    expect(stderr).toBe(`${file}:1:1: cannot read the configuration: no such file\n`);
  });

  test("reports a file that has no sensor source", async () => {
    const file = join(directory, "none.yaml");
    writeFileSync(file, "window: 1h\n");
    const { code, stderr } = await grate(["sensor", "-c", file]);
    expect([code, stderr.startsWith(`${file}:1:1: no source of type sensor`)]).toEqual([78, true]);
  });
});

describe("check", () => {
  test("summarizes a valid file", async () => {
    expect(await grate(["check", "deploy/grate.yaml"])).toMatchObject({
      code: 0,
      stderr: "",
      stdout: expect.stringMatching(/^deploy\/grate\.yaml: good: 1 source, \d+ triggers?, 0 receivers, 0 commands\n$/),
    });
  });

  test.each<[text: string, code: number, stdout: string, stderr: string]>([
    [
      'viewer: { listen: "127.0.0.1:8080" }',
      0,
      ": good: 0 sources, 0 triggers, 0 receivers, 0 commands",
      ": warning: there are no sources, so only a viewer can use this file",
    ],
    ["window: 1h", 78, "", ':1:1: "sources" is empty or missing; at least one source is required'],
  ])("handles a file without sources: %s", async (text, code, stdout, stderr) => {
    const file = join(directory, "no-sources.yaml");
    writeFileSync(file, text);
    const formatLine = (suffix: string) => (suffix === "" ? "" : `${file}${suffix}\n`);
    expect(await grate(["check", file])).toEqual({ code, stdout: formatLine(stdout), stderr: formatLine(stderr) });
  });

  test("prints the effective configuration, which is itself valid", async () => {
    const { code, stdout } = await grate(["check", "--print", "deploy/grate.yaml"]);
    expect(code).toBe(0);
    expect(stdout).toMatch(/^window-memory: /m);
    const file = join(directory, "printed.yaml");
    writeFileSync(file, stdout);
    expect(await grate(["check", "--print", file])).toEqual({ code: 0, stdout, stderr: "" });
  });

  test("merges triggers and rules from included files into the printed configuration without duplicates", async () => {
    const [file, printed] = [join(directory, "files.yaml"), join(directory, "one.yaml")];
    writeFileSync(join(directory, "t.yaml"), "- { name: a, when: x > 1 }");
    writeFileSync(join(directory, "r.yaml"), "groups: [ { name: g, rules: [ { alert: B, expr: x > 2, for: 5m } ] } ]");
    const source = "sources: [{ name: here, type: sensor, cluster: here }]";
    writeFileSync(file, `${source}\ntrigger-files: [ t.yaml, { path: r.yaml, notify: [] } ]`);
    const { stdout } = await grate(["check", "--print", file]);
    writeFileSync(printed, stdout);
    // The count includes the built-in triggers.
    expect((await grate(["check", printed])).stdout).toMatch(
      /: good: 1 source, \d\d triggers, 1 rule, 0 receivers, 0 commands\n$/,
    );
    expect(stdout.match(/name: a$/gm)).toHaveLength(1);
    expect((await grate(["check", "--print", printed])).stdout).toBe(stdout);
  });

  test("prints built-in triggers that are overridden by name, and reports which ones are disabled", async () => {
    const [file, printed] = [join(directory, "pack.yaml"), join(directory, "whole.yaml")];
    const triggers =
      "[{ name: host-down, for: 10m }, { name: cpu-too-hot, limits: { gpu1: 95 } }, { name: idle-node, enabled: false }]";
    const source = "sources: [{ name: here, type: sensor, cluster: here }]";
    writeFileSync(file, `${source}\ntrigger-packs: [cluster]\ntriggers: ${triggers}`);
    const { stdout, stderr } = await grate(["check", "--print", file]);
    expect(stderr).toMatch(
      /:2:16: warning: infra-down, infra-disk-filling, and infra-disk-full are disabled because "infra" does not list the head, /,
    );
    const printedTriggers = parse(stdout).triggers as { name: string }[];
    const findTrigger = (name: string) => printedTriggers.find((trigger) => trigger.name === name);
    expect(findTrigger("host-down")).toMatchObject({
      for: "10m",
      "small-clusters": { for: "10m", severity: "critical" },
    });
    expect(findTrigger("cpu-too-hot")).toMatchObject({ when: "cpu_temp > $limit", limits: { gpu1: 95, default: 90 } });
    expect(findTrigger("idle-node")).toMatchObject({ enabled: false });
    expect(findTrigger("thrashing")).toMatchObject({ for: "30m", enabled: true });
    writeFileSync(printed, stdout);
    expect((await grate(["check", "--print", printed])).stdout).toBe(stdout);
  });

  test("prints a JSON schema of every section", async () => {
    const { code, stdout } = await grate(["check", "--json-schema"]);
    expect(code).toBe(0);
    const schema = JSON.parse(stdout);
    expect(schema.additionalProperties).toBe(false);
    for (const key of ["sources", "window", "storage", "serve", "receivers", "commands", "triggers", "viewer"]) {
      expect(schema.properties).toHaveProperty(key);
    }
  });
});

describe("an unreachable collector", () => {
  test.each([[["replay", "deploy/grate.yaml", "--from", "-1d"]], [["triggers"]]])(
    "%j prints a connection error",
    async (args) => {
      const { code, stdout, stderr } = await grate([...args, "--query", "127.0.0.1:1"]);
      expect([code, stdout]).toEqual([1, ""]);
      expect(stderr).toMatch(/^grate: cannot reach the collector at 127.0.0.1:1: [^\n]+\n$/);
    },
  );

  test.each([["hosts"], ["alerts"], ["status"]])(
    "%s prints a one-line error and exits with code 1",
    async (command) => {
      // Port 1 is tcpmux, which has been out of use for decades.
      const args = [command, "--query", "127.0.0.1:1", "--control", "127.0.0.1:1"];
      const { code, stdout, stderr } = await grate(args, { XDG_STATE_HOME: directory });
      expect([code, stdout]).toEqual([1, ""]);
      expect(stderr).toMatch(
        /^grate: cannot reach the collector at 127\.0\.0\.1:1: connection refused; .* -c FILE or --query .*\n$/,
      );
    },
  );
});

test("does not fail when the reader closes the pipe early", () => {
  const script = 'set -o pipefail; "$0" "$1" check --json-schema | true';
  const result = spawnSync("bash", ["-c", script, process.execPath, "dist/cli/grate.js"], { encoding: "utf8" });
  expect([result.status, result.stderr]).toEqual([0, ""]);
});

test("prints a one-line error when the output cannot be written", () => {
  const script = '"$0" "$1" check --json-schema > /dev/full';
  const result = spawnSync("bash", ["-c", script, process.execPath, "dist/cli/grate.js"], { encoding: "utf8" });
  expect(result.status).toBe(1);
  expect(result.stderr).toMatch(/^grate: cannot write the output: ENOSPC: .*\n$/);
});

test("prints a single reading of this machine, as a table and as JSON", async () => {
  const table = await grate(["sensor"]);
  expect([table.code, table.stderr]).toEqual([0, ""]);
  expect(table.stdout).toMatch(/^GROUP +METRIC +VALUE +UNITS$/m);
  const { metrics } = JSON.parse((await grate(["sensor", "--json"])).stdout);
  const names = metrics.map((metric: { name: string }) => metric.name);
  expect(names).toEqual(expect.arrayContaining(["load_one", "cpu_idle", "mem_free"]));
});
