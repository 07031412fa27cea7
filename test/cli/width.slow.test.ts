/** Runs every command on a bad day in a large cluster, and checks that its output fits the terminal. */
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { COMMANDS_BY_HEADING } from "../../cli/commands/list.js";
import { getTextWidth } from "../../cli/terminal/printable.js";
import { eventually } from "../support/rig/eventually.js";
import { IS_THOROUGH } from "../support/thorough.js";
import { type RunningGrate, startGrate } from "./entry-point.js";
import { grate } from "./in-process.js";

const REASON = "the file server in the basement has stopped responding, and the vendor will not come before Monday";
const DRAINED_COUNT = 120;

/**
 * The arguments with which each command is run, or the reason why it is not. TARGET stands for the options that select
 * the collector, SOME for a list of scattered hosts, and ONE for a drained host.
 */
const ARGUMENTS: Readonly<Record<string, readonly string[] | string>> = {
  start: "prints a log",
  demo: "prints a log",
  collector: "prints a log",
  viewer: "prints a log",
  ssh: "prints the output of another program",
  rrd: "prints exactly what rrdtool prints",
  "check-services": "runs from a systemd timer and prints a log",
  adopt: ["--gmetad GMETAD -o NEW"],
  check: ["FILE"],
  "notify-test": ["default -c FILE"],
  triggers: ["-c FILE --query QUERY"],
  replay: ["FILE --from -5m --query QUERY"],
  test: ["MISSING"],
  sensor: [""],
  status: ["TARGET"],
  doctor: ["TARGET"],
  alerts: ["TARGET", "TARGET --events 20"],
  hosts: ["TARGET"],
  explain: ["TARGET ONE"],
  jobs: ["TARGET", "TARGET --idle"],
  why: ["TARGET --from -5m"],
  query: ["TARGET topk(3,node_state)", "TARGET topk(3,load_one) --from -5m"],
  duty: ["TARGET"],
  runbook: ["", "gpu-too-hot"],
  ack: ["TARGET", "TARGET a-trigger-with-a-rather-long-name --note REASON"],
  silence: ["TARGET SOME --for 1h --why REASON --yes", "TARGET", "TARGET --trigger collector-log --for 1h --why x"],
  maintenance: ["TARGET SOME --for 1h --why REASON --dry-run"],
  note: ["TARGET ONE REASON", "TARGET"],
  run: ["TARGET check SOME --why REASON --dry-run", "TARGET"],
  forget: ["TARGET SOME --dry-run"],
  pick: ["--query QUERY --count 5 --verbose", "--query QUERY --count 1000 --gpus 64"],
  "sign-in": ["TARGET"],
  token: ["create REASON TARGET", "TARGET"],
  revoke: ["TARGET nobody"],
  audit: ["TARGET"],
  backup: ["-c FILE --state STATE --to BACKUP --force"],
  restore: ["--from BACKUP --dry-run"],
};

const NAMES = Object.values(COMMANDS_BY_HEADING).flatMap((commands) => commands.map(({ name }) => name));
const LINES = NAMES.flatMap((name) => {
  const lines = ARGUMENTS[name] ?? [];
  return typeof lines === "string" ? [] : lines.map((line) => `${name} ${line}`.trim());
});

test("every command is covered", () => {
  expect(Object.keys(ARGUMENTS).sort()).toEqual(NAMES.toSorted());
});

describe.each(IS_THOROUGH ? [300, 2_000] : [300])("a bad day with %i hosts", (hostCount) => {
  const getHost = (i: number) => `cn${String(i).padStart(String(hostCount).length, "0")}`;
  let directory: string;
  let collector: RunningGrate;
  let words: Readonly<Record<string, readonly string[]>>;

  function run(line: string, columns: number) {
    const args = line.split(" ").flatMap((word) => words[word] ?? [word]);
    return grate(args, { COLUMNS: String(columns) });
  }

  beforeAll(async () => {
    directory = mkdtempSync(join(tmpdir(), "grate-width-"));
    const getPath = (name: string) => join(directory, name);
    mkdirSync(getPath("drained"));
    for (let i = 1; i <= DRAINED_COUNT; i++) writeFileSync(getPath(`drained/${getHost(i)}`), REASON);
    writeFileSync(getPath("gmetad.conf"), 'data_source "khab" 127.0.0.1:1\n');
    const settings = {
      sources: [{ name: "khab", type: "emulated", cluster: "khab", hosts: hostCount, drained: getPath("drained") }],
      serve: { dump: "127.0.0.1:0", query: "127.0.0.1:0", control: "127.0.0.1:0" },
      receivers: { default: { type: "program", run: ["/bin/sh", "-c", `echo ${REASON} >&2; exit 1`] } },
      "trigger-packs": ["cluster"],
      triggers: [
        { name: "a-trigger-with-a-rather-long-name", when: 'cpu_num{host=~".*[05]"} > 0', severity: "critical" },
        { name: "pending", when: "load_one > 0.5 * cpu_num and cpu_idle + cpu_wio < 90", for: "1h" },
        { name: "misspelled", when: "a_metric_that_no_host_in_this_cluster_has_ever_sent_to_the_collector > 0" },
      ],
      commands: { check: { "by-hand": "operators", description: REASON, run: ["/bin/echo", "{{node}}", REASON] } },
    };
    writeFileSync(getPath("grate.yaml"), JSON.stringify(settings));
    collector = startGrate(["collector", "-c", getPath("grate.yaml"), "--state", getPath("state")]);
    await collector.until(({ stderr }) => /"msg":"serving".*\n/.test(stderr()));
    const ports = JSON.parse(/^.*"msg":"serving".*$/m.exec(collector.stderr())?.[0] ?? "");
    words = {
      TARGET: ["--state", getPath("state")],
      STATE: [getPath("state")],
      QUERY: [`127.0.0.1:${ports.query}`],
      FILE: [getPath("grate.yaml")],
      GMETAD: [getPath("gmetad.conf")],
      NEW: [getPath("new.yaml")],
      BACKUP: [getPath("backup")],
      MISSING: [getPath("missing.yaml")],
      ONE: [getHost(5)],
      SOME: [Array.from({ length: 40 }, (_, i) => getHost(3 * i + 130)).join(",")],
      REASON: [REASON],
    };
    await eventually("the alerts, the drained hosts and the triggers without data", async () => {
      expect((await run("alerts TARGET", 1_000)).stdout).toMatch(/firing .*long-name.*INCIDENT.*basement/s);
      expect((await run("status TARGET", 1_000)).stdout).toContain("no data for");
    });
  });

  afterAll(async () => {
    await collector.kill("SIGKILL");
    rmSync(directory, { recursive: true, force: true });
  });

  test("grate alerts shows the drained hosts on one line, and lists each of them in JSON", async () => {
    const { stdout } = await run("alerts TARGET", 1_000);
    expect(stdout.split("\n").filter((line) => line.includes(REASON) && line.startsWith("scheduler"))).toHaveLength(1);
    const { notes } = JSON.parse((await run("alerts TARGET --json", 20)).stdout) as { notes: { text: string }[] };
    expect(notes.filter(({ text }) => text === REASON).length).toBeGreaterThan(DRAINED_COUNT - 5);
  });

  test("grate replay shows incidents that began together on one line", async () => {
    await eventually("enough history", async () => {
      const { stdout } = await run("replay FILE --from -5m --query QUERY", 10_000);
      expect(stdout).toMatch(/^a-trigger\S+ +cn\[0+5,0+10,.*\(\d+ incidents\)/m);
    });
  });

  test("output for scripts is never wrapped", async () => {
    const { stdout } = await run("note TARGET --no-header", 40);
    expect(stdout).toContain(REASON);
  });

  test.each(LINES)("grate %s fits 80 and 120 columns", async (line) => {
    for (const columns of [80, 120]) {
      const { stdout, stderr } = await run(line, columns);
      expect(stderr).not.toMatch(/unknown option|too many arguments|internal error/);
      const lines = (stdout + stderr).trimEnd().split("\n");
      expect(lines).not.toEqual([""]);
      // Links and paths are not split, so that they can be copied.
      expect(lines.filter((text) => getTextWidth(text) > columns && !/^\s*\S*\/\S*$/.test(text))).toEqual([]);
    }
  });
});
