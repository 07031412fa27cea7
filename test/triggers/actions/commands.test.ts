/**
 * Tests how commands affect hosts, when they are undone and what users are notified of, in a cluster whose scheduler
 * drains nodes.
 */

import { describe, expect, test } from "vitest";
import type { ProcessResult } from "../../../core/process/process-runner.js";
import { toPublicEvent } from "../../../core/public/alerts.js";
import { formatNotification } from "../../../triggers/notify/text.js";
import { Harness, type HarnessOptions, TestPrograms } from "../support/harness.js";
import { TestTable } from "../support/table.js";
import { DRAIN, Scheduler } from "./scheduler.js";

const MINUTE_S = 60;
const DAY_S = 86_400;
const HOT = { name: "hot", when: "x > 70", severity: "critical", run: ["drain"] };

async function setUp(options: Partial<HarnessOptions> = {}) {
  const programs = new Scheduler();
  const h = await Harness.started({
    triggers: [HOT],
    commands: { drain: DRAIN },
    notifications: {},
    programs,
    ...options,
  });
  return { h, programs };
}

const createHostValues = (count: number, value: number) =>
  Object.fromEntries(Array.from({ length: count }, (_, i) => [`node${i + 1}`, value]));

const getSubjects = ({ ops }: Harness) =>
  ops.attempts.map((notification) => formatNotification(notification, { timezone: "UTC", link: "" }).subject);
const getBodies = ({ ops }: Harness) =>
  ops.attempts.map((notification) => formatNotification(notification, { timezone: "UTC", link: "" }).body);

describe("undoing a command when its alert is resolved", () => {
  test("undoes the command exactly once, and only after the alert is resolved", async () => {
    const { h, programs } = await setUp();
    await h.frame(0, { node1: 90 });
    await h.frame(MINUTE_S, { node1: 90 });
    expect(programs.executedCommands).toEqual(["/bin/drain node1"]);
    await h.frame(2 * MINUTE_S, { node1: 20 });
    await h.frame(3 * MINUTE_S, { node1: 20 });
    expect(programs.executedCommands).toEqual(["/bin/drain node1", "/bin/resume node1"]);
    expect(h.event("command-finished").message).toBe("undo of drain for node1 (khab) exited with code 0 after 5ms");
  });

  test("does not undo the command while another firing or pending alert needs it", async () => {
    const other = { ...HOT, name: "smoking", when: "y > 1", for: "5m" };
    const { h, programs } = await setUp({ triggers: [HOT, other] });
    await h.frame(0, { node1: 90, "node1:y": 0 });
    await h.frame(MINUTE_S, { node1: 20, "node1:y": 2 });
    await h.frame(2 * MINUTE_S, { node1: 20, "node1:y": 2 });
    expect(programs.executedCommands).toEqual(["/bin/drain node1"]);
    await h.frame(3 * MINUTE_S, { node1: 20, "node1:y": 0 });
    expect(programs.executedCommands).toEqual(["/bin/drain node1", "/bin/resume node1"]);
  });

  test("never reverts user-initiated changes", async () => {
    const { h, programs } = await setUp();
    programs.drained.set("node1", "eva");
    await h.frame(0, { node1: 90, node2: 90 });
    // Eva wants to investigate node2 herself.
    programs.drained.set("node2", "eva");
    await h.frame(MINUTE_S, { node1: 20, node2: 20 });
    await h.frame(2 * MINUTE_S, { node1: 20, node2: 20 });
    expect(programs.executedCommands).toEqual(["/bin/drain node2"]);
    expect(programs.drained).toEqual(new Map([["node1", "eva"], ["node2", "eva"]])); // biome-ignore format: a table
    expect(h.allEvents.filter(({ kind }) => kind === "command-rejected").map(({ message }) => message)).toEqual([
      "drain was not run for node1 (khab): the only-if condition was not met",
      "undo of drain was not run for node2 (khab): the only-if condition was not met",
    ]);
    // Eva has taken over the host, so no email is needed.
    expect(getSubjects(h).filter((subject) => subject.includes("COMMAND"))).toEqual([]);
  });

  test("notifies users instead of undoing the command when it is unknown whether the host has recovered", async () => {
    const { h, programs } = await setUp();
    await h.frame(0, { node1: 90, node2: 20 });
    h.table.removeHost("node1");
    h.alerting.engine.onHostExpired("khab", "node1");
    await h.frame(MINUTE_S, { node2: 20 });
    await h.frame(2 * MINUTE_S, { node2: 20 });
    expect(programs.executedCommands).toEqual(["/bin/drain node1"]);
    expect(getBodies(h).join()).toContain(
      "The command drain did not succeed on node1: its undo was not run, because it is unknown whether the " +
        "host has recovered, and the host was left unchanged.",
    );
  });

  test("undoes the command after a crash without running any step twice", async () => {
    const { h, programs } = await setUp();
    await h.frame(0, { node1: 90 });
    const second = await h.crashAndRestart();
    await second.frame(MINUTE_S, { node1: 90 });
    await second.frame(2 * MINUTE_S, { node1: 20 });
    const third = await second.crashAndRestart();
    await third.frame(3 * MINUTE_S, { node1: 20 });
    expect(programs.executedCommands).toEqual(["/bin/drain node1", "/bin/resume node1"]);
  });

  test("does not repeat an undo that was interrupted by a crash, and notifies users", async () => {
    const { h, programs } = await setUp();
    await h.frame(0, { node1: 90 });
    programs.exitsImmediately = false;
    await h.frame(MINUTE_S, { node1: 20 });
    programs.end();
    await h.clock.advance(0);
    expect(programs.executedCommands).toEqual(["/bin/drain node1", "/bin/resume node1"]);
    const next = await h.crashAndRestart();
    programs.exitsImmediately = true;
    await next.frame(2 * MINUTE_S, { node1: 20 });
    await next.frame(3 * MINUTE_S, { node1: 20 });
    expect(programs.executedCommands.length).toBe(2);
    expect(getBodies(next).at(-1)).toContain(
      "its undo may not have finished, because Grate stopped before it finished",
    );
  });
});

describe("only-if failures", () => {
  const NOT_FOUND = { exitCode: 127, stdout: "", stderr: "sh: 1: sinfo: not found\n" };
  const KILLED_ON_TIMEOUT = { exitCode: undefined, signal: "SIGTERM", timedOut: true, stdout: "", stderr: "" };
  const EXITED_AFTER_TIMEOUT = { exitCode: 1, timedOut: true, stdout: "", stderr: "" };
  const SPAWN_FAILED = { exitCode: undefined, error: "spawn is-ours ENOENT", stdout: "", stderr: "" };

  /** Sets up a harness in which only-if returns each of the given results in turn and then behaves normally. */
  async function setUpWithResults(results: readonly Partial<ProcessResult>[]) {
    const { h, programs } = await setUp();
    const { respond } = programs;
    const remaining = [...results];
    programs.respond = (job) => (job.argv[0] === "/bin/is-ours" ? remaining.shift() : undefined) ?? respond(job);
    return { h, programs };
  }
  const getRejections = (h: Harness) => h.allEvents.filter(({ kind }) => kind === "command-rejected");

  test.each([
    [NOT_FOUND, "it exited with code 127: sh: 1: sinfo: not found"],
    [{ ...NOT_FOUND, exitCode: 2, stderr: "" }, "it exited with code 2"],
    [KILLED_ON_TIMEOUT, "it timed out and was killed"],
    [EXITED_AFTER_TIMEOUT, "it timed out and was killed"],
    [SPAWN_FAILED, "it failed to start: spawn is-ours ENOENT"],
  ])("tries only-if three times and then notifies users: %j", async (result, expectedReason) => {
    const { h, programs } = await setUpWithResults([result, result, result]);
    for (let halfMinute = 0; halfMinute < 6; halfMinute++) await h.frame(halfMinute * 30, { node1: 90 });
    expect(programs.started.map(({ argv }) => argv[0])).toEqual(["/bin/is-ours", "/bin/is-ours", "/bin/is-ours"]);
    const reason = `only-if could not check the host: ${expectedReason}`;
    expect(getRejections(h).map(({ details }) => details)).toEqual([
      { command: "drain", reason: reason.replace(/: sh: .*/, ""), stdout: result.stdout, stderr: result.stderr },
    ]);
    expect(getBodies(h).join()).toContain(`The command drain did not succeed on node1: it was not run: ${reason}.`);
  });

  test("runs the command without reporting a problem when a retry of only-if succeeds", async () => {
    const { h, programs } = await setUpWithResults([NOT_FOUND, KILLED_ON_TIMEOUT]);
    await h.frame(0, { node1: 90 });
    await h.frame(30, { node1: 90 });
    expect(programs.executedCommands).toEqual([]);
    await h.frame(MINUTE_S, { node1: 90 });
    expect(programs.executedCommands).toEqual(["/bin/drain node1"]);
    expect(getRejections(h)).toEqual([]);
  });

  test("stops retrying only-if when the alert is resolved", async () => {
    const { h, programs } = await setUpWithResults([NOT_FOUND]);
    await h.frame(0, { node1: 90 });
    await h.frame(15, { node1: 20 });
    await h.frame(MINUTE_S, { node1: 20 });
    expect(programs.started.length).toBe(1);
    expect(getRejections(h).map(({ details }) => details["reason"])).toEqual([
      "the alert cleared before the command could run",
    ]);
  });

  test("a failing only-if does not delay other hosts and is retried after a crash", async () => {
    const { h, programs } = await setUpWithResults([NOT_FOUND]);
    await h.frame(0, { node1: 90, node2: 90 });
    expect(programs.executedCommands).toEqual(["/bin/drain node2"]);
    const next = await h.crashAndRestart();
    await next.frame(15, { node1: 90, node2: 90 });
    expect(programs.executedCommands).toEqual(["/bin/drain node2", "/bin/drain node1"]);
  });

  test("leaves the host unchanged and notifies users when only-if fails before an undo", async () => {
    const { h, programs } = await setUpWithResults([{ exitCode: 0 }, NOT_FOUND, NOT_FOUND, NOT_FOUND]);
    await h.frame(0, { node1: 90 });
    for (let minute = 1; minute < 5; minute++) await h.frame(minute * MINUTE_S, { node1: 20 });
    expect(programs.executedCommands).toEqual(["/bin/drain node1"]);
    expect(getBodies(h).join()).toContain(
      "its undo was not run, because only-if could not check the host: it exited with code 127: " +
        "sh: 1: sinfo: not found, and the host was left unchanged.",
    );
  });
});

describe("resources", () => {
  const createTable = () => new TestTable("khab", 512);

  test("limits a command to a percentage of the cluster's hosts and frees a slot on undo", async () => {
    const { h, programs } = await setUp({
      commands: { drain: { ...DRAIN, needs: ["drain@khab"] } },
      resources: { "drain@khab": "2%" },
      table: createTable(),
    });
    await h.frame(0, createHostValues(100, 20));
    await h.frame(MINUTE_S, { node1: 90, node2: 90, node3: 90 });
    expect([...programs.drained.keys()]).toEqual(["node1", "node2"]);
    const restarted = await h.crashAndRestart();
    await restarted.frame(2 * MINUTE_S, { node1: 90, node2: 90, node4: 90 });
    expect([...programs.drained.keys()]).toEqual(["node1", "node2"]);
    await restarted.frameAfterPause(DAY_S, { node1: 20, node2: 90 });
    await restarted.frame(DAY_S + MINUTE_S, { node1: 20, node2: 90, node5: 90 });
    expect([...programs.drained.keys()]).toEqual(["node2", "node5"]);
  });

  test("shares a resource between all commands that need it", async () => {
    const commands = Object.fromEntries(
      ["drain", "reboot"].map((name) => [name, { run: [`/bin/${name}`, "{{host}}"], needs: ["away"] }]),
    );
    const { h, programs } = await setUp({
      triggers: [HOT, { name: "stuck", when: "y > 1", run: ["reboot"] }],
      commands,
      resources: { away: 2 },
    });
    await h.frame(0, { node1: 90, node2: 90, node3: 20 });
    await h.frame(MINUTE_S, { "node1:y": 2, "node3:y": 2 });
    expect(programs.executedCommands).toEqual(["/bin/drain node1", "/bin/drain node2", "/bin/reboot node1"]);
  });

  test("rejects a command that needs another cluster's resource", async () => {
    const { h, programs } = await setUp({
      commands: { drain: { ...DRAIN, needs: ["drain@lab"] } },
      resources: { "drain@lab": 5 },
    });
    await h.frame(0, { node1: 90 });
    expect(programs.started).toEqual([]);
    expect(h.event("command-rejected").details["reason"]).toBe("drain@lab applies only to hosts in cluster lab");
  });
});

describe("command failures", () => {
  test("mentions a failed command in its incident's notification", async () => {
    const { h, programs } = await setUp();
    programs.failingPrograms.add("/bin/drain");
    await h.frame(0, createHostValues(3, 90));
    await h.frame(MINUTE_S, createHostValues(3, 90));
    expect(getSubjects(h)).toEqual(["[grate] FIRING critical: hot on 3 hosts: node[1-3] (khab)"]);
    expect(getBodies(h)[0]).toContain("\n\nThe command drain did not succeed on node[1-3]: it exited with code 1.\n\n");
  });

  test("reports a command's first and later failures separately, even if the alert is held for the weekly report", async () => {
    const { h, programs } = await setUp({ triggers: [{ ...HOT, severity: "warning" }] });
    programs.failingPrograms.add("/bin/drain");
    await h.frame(0, createHostValues(2, 90));
    await h.frame(MINUTE_S, createHostValues(4, 90));
    expect(getSubjects(h)).toEqual(["[grate] COMMAND FAILED warning: drain for hot on 2 hosts: node[1-2] (khab)"]);
    for (const minute of [2, 4, 6, 8]) await h.frame(minute * MINUTE_S, createHostValues(4, 90));
    expect(getSubjects(h).slice(1)).toEqual([
      "[grate] COMMAND FAILED warning: drain for hot on 2 hosts: node[3-4] (khab)",
    ]);
  });

  test("leaves the host unchanged when the undo fails", async () => {
    const { h, programs } = await setUp();
    programs.failingPrograms.add("/bin/resume");
    await h.frame(0, { node1: 90 });
    await h.frame(MINUTE_S, { node1: 20 });
    await h.frame(2 * MINUTE_S, { node1: 20 });
    expect(programs.executedCommands).toEqual(["/bin/drain node1", "/bin/resume node1"]);
    expect(getBodies(h)).toEqual([
      expect.stringContaining("hot is firing on node1"),
      expect.stringContaining(
        "The command drain did not succeed on node1: its undo exited with code 1, and the host was left unchanged.",
      ),
    ]);
  });
});

describe("verify", () => {
  const verified = { drain: { run: ["/bin/drain", "{{host}}"], verify: "x < 80", "verify-within": "10m" } };
  const options = { commands: verified, resources: { drain: 50 } };
  const getProblems = (h: Harness) =>
    h.ops.attempts.flatMap(({ reports }) => reports.flatMap((report) => report.problems ?? []));

  test("considers the command successful when the condition becomes true", async () => {
    const { h } = await setUp(options);
    await h.frame(0, { node1: 90 });
    await h.frame(5 * MINUTE_S, { node1: 75 });
    expect(h.event("command-verified").message).toBe("drain helped on node1 (khab): x < 80 is true after 5m");
    await h.frame(20 * MINUTE_S, { node1: 90 });
    expect(getProblems(h)).toEqual([]);
  });

  test("reports the command as ineffective when the condition stays false", async () => {
    const { h } = await setUp(options);
    await h.frame(0, { node1: 90 });
    for (let minute = 1; minute <= 12; minute++) await h.frame(minute * MINUTE_S, { node1: 90 });
    expect(getProblems(h)).toEqual([
      { command: "drain", hosts: "node1", reason: "it was run, but x < 80 has not become true within 10m" },
    ]);
  });

  test("does not reset the verification timer on restart", async () => {
    const { h } = await setUp(options);
    await h.frame(0, { node1: 90 });
    for (let minute = 1; minute <= 8; minute++) await h.frame(minute * MINUTE_S, { node1: 90 });
    const restarted = await h.crashAndRestart();
    await restarted.frame(9 * MINUTE_S, { node1: 90 });
    expect(restarted.events.filter((event) => event.includes("verified"))).toEqual([]);
    for (let minute = 10; minute <= 11; minute++) await restarted.frame(minute * MINUTE_S, { node1: 90 });
    expect(restarted.events.filter((event) => event.includes("verified"))).toEqual(["command-unverified hot node1"]);
  });

  test("does not count a silent host as either success or failure", async () => {
    const { h } = await setUp(options);
    await h.frame(0, { node1: 90, node2: 20 });
    for (let minute = 1; minute <= 30; minute++) await h.frame(minute * MINUTE_S, { node2: 20 });
    expect(h.events.filter((event) => event.includes("verified"))).toEqual([]);
    await h.frame(31 * MINUTE_S, { node1: 90, node2: 20 });
    expect(h.events.filter((event) => event.includes("verified"))).toEqual(["command-unverified hot node1"]);
  });

  test("suspends a command for a day and notifies users once after three consecutive ineffective runs", async () => {
    const { h, programs } = await setUp(options);
    const hot: Record<string, number> = {};
    let minute = 0;
    const runUntil = async (to: number, host?: string) => {
      if (host !== undefined) hot[host] = 90;
      for (; minute < to; minute++) await h.frame(minute * MINUTE_S, hot);
    };
    await runUntil(15, "node1");
    await runUntil(30, "node2");
    await runUntil(45, "node3");
    expect(programs.executedCommands.length).toBe(3);
    await runUntil(60, "node4");
    await runUntil(200, "node5");
    expect(programs.executedCommands.length).toBe(3);
    const stopped =
      'it had no effect 3 times in a row and is suspended for a day; "grate run --resume drain" lifts the suspension';
    expect(h.event("command-rejected").details["reason"]).toBe(stopped);
    expect(h.alerting.health().notes).toEqual([`command drain: ${stopped}`]);
    const named = h.ops.attempts.filter(({ reports }) =>
      reports[0]?.problems?.some(({ reason }) => reason.includes(stopped)),
    );
    expect(named.length).toBe(1);

    const restarted = await h.crashAndRestart();
    await restarted.frame(201 * MINUTE_S, { ...hot, node6: 90 });
    expect(programs.executedCommands.length).toBe(3);
    restarted.alerting.reporting.operations.resume({ command: "drain" }, "eva");
    await restarted.frame(202 * MINUTE_S, { ...hot, node7: 90 });
    expect(programs.executedCommands.length).toBe(4);
    expect(restarted.event("command-resumed").message).toBe("eva resumed drain");
    expect(() => restarted.alerting.reporting.operations.resume({ command: "reboot" }, "eva")).toThrow(
      "there is no command reboot",
    );
  });
});

test("a dry run reports what would run without running anything", async () => {
  const { h, programs } = await setUp({ commands: { drain: { ...DRAIN, "dry-run": true } } });
  await h.frame(0, createHostValues(7, 90));
  await h.frame(MINUTE_S, createHostValues(7, 20));
  expect(programs.started).toEqual([]);
  const messages = h.allEvents.filter(({ kind }) => kind === "command-rejected").map(({ message }) => message);
  expect(messages.length).toBe(7);
  expect(messages).toContain("drain was not run for node1 (khab): dry run");
  expect(messages).toContain("drain was not run for node7 (khab): limit of 5 hosts reached");
  expect(getBodies(h).join()).not.toContain("did not succeed");
});

test.each<[string, object, (program: string) => Partial<ProcessResult>]>([
  ["run and undone", {}, () => ({})],
  ["failed", {}, (program) => ({ exitCode: program === "/bin/is-ours" ? 0 : 1 })],
  ["rejected by only-if", {}, () => ({ exitCode: 1 })],
  ["not checked by only-if", {}, (program) => ({ exitCode: program === "/bin/is-ours" ? 2 : 0 })],
  ["dry-run", { "dry-run": true }, () => ({})],
])("includes a command's arguments and output only in confidential details (%s)", async (_, overrides, getResult) => {
  const programs = new TestPrograms();
  programs.respond = ({ argv: [program = ""] }) => ({
    stdout: "hunter2\n",
    stderr: "hunter2\n",
    ...getResult(program),
  });
  const drain = { ...DRAIN, run: ["/bin/drain", "--password=hunter2"], undo: ["/bin/resume", "hunter2"], ...overrides };
  const h = await Harness.started({ triggers: [HOT], commands: { drain }, notifications: {}, programs });
  for (let minute = 0; minute < 8; minute++) await h.frame(minute * MINUTE_S, { node1: minute < 4 ? 90 : 20 });
  const events = h.allEvents.filter(({ kind }) => kind.startsWith("command-"));
  expect(JSON.stringify(events)).toContain("hunter2");
  expect(JSON.stringify(events.map(toPublicEvent))).not.toContain("hunter2");
});
