/** What commands do to hosts, what undoes it, and what people are notified of, in a cluster with a scheduler that drains. */
import { describe, expect, test } from "vitest";
import { publicEvent } from "../../../core/model/alerts/alert.js";
import type { ProcessResult } from "../../../core/process/process-runner.js";
import { notificationText } from "../../../triggers/notify/text.js";
import { Harness, type HarnessOptions, TestPrograms } from "../support/harness.js";
import { TestTable } from "../support/table.js";
import { DRAIN, Scheduler } from "./scheduler.js";

const MINUTE_S = 60;
const DAY_S = 86_400;
const HOT = { name: "hot", when: "x > 70", severity: "critical", run: ["drain"] };

async function started(options: Partial<HarnessOptions> = {}) {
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

const values = (count: number, value: number) =>
  Object.fromEntries(Array.from({ length: count }, (_, i) => [`node${i + 1}`, value]));

const subjects = ({ ops }: Harness) =>
  ops.attempts.map((notification) => notificationText(notification, { timezone: "UTC", link: "" }).subject);
const bodies = ({ ops }: Harness) =>
  ops.attempts.map((notification) => notificationText(notification, { timezone: "UTC", link: "" }).body);

describe("commands are undone when the alert is over", () => {
  test("once, and not before", async () => {
    const { h, programs } = await started();
    await h.frame(0, { node1: 90 });
    await h.frame(MINUTE_S, { node1: 90 });
    expect(programs.done).toEqual(["/bin/drain node1"]);
    await h.frame(2 * MINUTE_S, { node1: 20 });
    await h.frame(3 * MINUTE_S, { node1: 20 });
    expect(programs.done).toEqual(["/bin/drain node1", "/bin/resume node1"]);
    expect(h.event("command-finished").message).toBe("undo of drain for node1 (khab) exited with code 0 after 5ms");
  });

  test("but not while another alert needs them, or may soon", async () => {
    const other = { ...HOT, name: "smoking", when: "y > 1", for: "5m" };
    const { h, programs } = await started({ triggers: [HOT, other] });
    await h.frame(0, { node1: 90, "node1:y": 0 });
    await h.frame(MINUTE_S, { node1: 20, "node1:y": 2 });
    await h.frame(2 * MINUTE_S, { node1: 20, "node1:y": 2 });
    expect(programs.done).toEqual(["/bin/drain node1"]);
    await h.frame(3 * MINUTE_S, { node1: 20, "node1:y": 0 });
    expect(programs.done).toEqual(["/bin/drain node1", "/bin/resume node1"]);
  });

  test("but never changes by people", async () => {
    const { h, programs } = await started();
    programs.drained.set("node1", "eva");
    await h.frame(0, { node1: 90, node2: 90 });
    // Eva wants to look at node2 herself.
    programs.drained.set("node2", "eva");
    await h.frame(MINUTE_S, { node1: 20, node2: 20 });
    await h.frame(2 * MINUTE_S, { node1: 20, node2: 20 });
    expect(programs.done).toEqual(["/bin/drain node2"]);
    expect(programs.drained).toEqual(new Map([["node1", "eva"], ["node2", "eva"]])); // biome-ignore format: a table
    expect(h.allEvents.filter(({ kind }) => kind === "command-rejected").map(({ message }) => message)).toEqual([
      "drain was not run for node1 (khab): only-if said no",
      "undo of drain was not run for node2 (khab): only-if said no",
    ]);
    // Eva has the host, so nobody needs an email about it.
    expect(subjects(h).filter((subject) => subject.includes("COMMAND"))).toEqual([]);
  });

  test("but not if it is unknown how the alert ended, and people are notified", async () => {
    const { h, programs } = await started();
    await h.frame(0, { node1: 90, node2: 20 });
    h.table.free("node1");
    h.alerting.engine.hostExpired("khab", "node1");
    await h.frame(MINUTE_S, { node2: 20 });
    await h.frame(2 * MINUTE_S, { node2: 20 });
    expect(programs.done).toEqual(["/bin/drain node1"]);
    expect(bodies(h).join()).toContain(
      "The command drain did not succeed on node1: its undo was not run, because it is unknown whether the " +
        "host has recovered, and the host stays as it is.",
    );
  });

  test("even after a crash, and nothing runs twice", async () => {
    const { h, programs } = await started();
    await h.frame(0, { node1: 90 });
    const second = await h.killed();
    await second.frame(MINUTE_S, { node1: 90 });
    await second.frame(2 * MINUTE_S, { node1: 20 });
    const third = await second.killed();
    await third.frame(3 * MINUTE_S, { node1: 20 });
    expect(programs.done).toEqual(["/bin/drain node1", "/bin/resume node1"]);
  });

  test("only once if there is a crash in between, and people are notified", async () => {
    const { h, programs } = await started();
    await h.frame(0, { node1: 90 });
    programs.endAtOnce = false;
    await h.frame(MINUTE_S, { node1: 20 });
    programs.end();
    await h.clock.advance(0);
    expect(programs.done).toEqual(["/bin/drain node1", "/bin/resume node1"]);
    const next = await h.killed();
    programs.endAtOnce = true;
    await next.frame(2 * MINUTE_S, { node1: 20 });
    await next.frame(3 * MINUTE_S, { node1: 20 });
    expect(programs.done.length).toBe(2);
    expect(bodies(next).at(-1)).toContain("its undo may not have finished, because Grate stopped before it finished");
  });
});

describe("an only-if that fails", () => {
  const NOT_FOUND = { exitCode: 127, stdout: "", stderr: "sh: 1: sinfo: not found\n" };
  const HANGS = { exitCode: undefined, signal: "SIGTERM", timedOut: true, stdout: "", stderr: "" };
  const LATE = { exitCode: 1, timedOut: true, stdout: "", stderr: "" };
  const ABSENT = { exitCode: undefined, error: "spawn is-ours ENOENT", stdout: "", stderr: "" };

  /** Answers only-if with each of the results in turn, and then normally. */
  async function answering(results: readonly Partial<ProcessResult>[]) {
    const { h, programs } = await started();
    const { answer } = programs;
    const left = [...results];
    programs.answer = (job) => (job.argv[0] === "/bin/is-ours" ? left.shift() : undefined) ?? answer(job);
    return { h, programs };
  }
  const rejections = (h: Harness) => h.allEvents.filter(({ kind }) => kind === "command-rejected");

  test.each([
    [NOT_FOUND, "it exited with code 127: sh: 1: sinfo: not found"],
    [{ ...NOT_FOUND, exitCode: 2, stderr: "" }, "it exited with code 2"],
    [HANGS, "it timed out and was killed"],
    [LATE, "it timed out and was killed"],
    [ABSENT, "it failed to start: spawn is-ours ENOENT"],
  ])("is tried three times, then people are notified: %j", async (result, why) => {
    const { h, programs } = await answering([result, result, result]);
    for (let halfMinute = 0; halfMinute < 6; halfMinute++) await h.frame(halfMinute * 30, { node1: 90 });
    expect(programs.started.map(({ argv }) => argv[0])).toEqual(["/bin/is-ours", "/bin/is-ours", "/bin/is-ours"]);
    const reason = `only-if could not check the host, ${why}`;
    expect(rejections(h).map(({ details }) => details)).toEqual([
      { command: "drain", reason: reason.replace(/: sh: .*/, ""), stdout: result.stdout, stderr: result.stderr },
    ]);
    expect(bodies(h).join()).toContain(`The command drain did not succeed on node1: it was not run: ${reason}.`);
  });

  test("is forgotten if it works the next time", async () => {
    const { h, programs } = await answering([NOT_FOUND, HANGS]);
    await h.frame(0, { node1: 90 });
    await h.frame(30, { node1: 90 });
    expect(programs.done).toEqual([]);
    await h.frame(MINUTE_S, { node1: 90 });
    expect(programs.done).toEqual(["/bin/drain node1"]);
    expect(rejections(h)).toEqual([]);
  });

  test("is not tried again when the alert is over", async () => {
    const { h, programs } = await answering([NOT_FOUND]);
    await h.frame(0, { node1: 90 });
    await h.frame(15, { node1: 20 });
    await h.frame(MINUTE_S, { node1: 20 });
    expect(programs.started.length).toBe(1);
    expect(rejections(h).map(({ details }) => details["reason"])).toEqual([
      "the alert cleared before the command could run",
    ]);
  });

  test("does not delay other hosts, and is tried again after a crash", async () => {
    const { h, programs } = await answering([NOT_FOUND]);
    await h.frame(0, { node1: 90, node2: 90 });
    expect(programs.done).toEqual(["/bin/drain node2"]);
    const next = await h.killed();
    await next.frame(15, { node1: 90, node2: 90 });
    expect(programs.done).toEqual(["/bin/drain node2", "/bin/drain node1"]);
  });

  test("leaves the host as it is, and people are notified", async () => {
    const { h, programs } = await answering([{ exitCode: 0 }, NOT_FOUND, NOT_FOUND, NOT_FOUND]);
    await h.frame(0, { node1: 90 });
    for (let minute = 1; minute < 5; minute++) await h.frame(minute * MINUTE_S, { node1: 20 });
    expect(programs.done).toEqual(["/bin/drain node1"]);
    expect(bodies(h).join()).toContain(
      "its undo was not run, because only-if could not check the host, it exited with code 127: " +
        "sh: 1: sinfo: not found, and the host stays as it is.",
    );
  });
});

describe("a resource", () => {
  const table = () => new TestTable("khab", 512);

  test("is a share of the cluster's hosts; a host that is undone makes room", async () => {
    const { h, programs } = await started({
      commands: { drain: { ...DRAIN, needs: ["drain@khab"] } },
      resources: { "drain@khab": "2%" },
      table: table(),
    });
    await h.frame(0, values(100, 20));
    await h.frame(MINUTE_S, { node1: 90, node2: 90, node3: 90 });
    expect([...programs.drained.keys()]).toEqual(["node1", "node2"]);
    const again = await h.killed();
    await again.frame(2 * MINUTE_S, { node1: 90, node2: 90, node4: 90 });
    expect([...programs.drained.keys()]).toEqual(["node1", "node2"]);
    await again.later(DAY_S, { node1: 20, node2: 90 });
    await again.frame(DAY_S + MINUTE_S, { node1: 20, node2: 90, node5: 90 });
    expect([...programs.drained.keys()]).toEqual(["node2", "node5"]);
  });

  test("is shared by the commands that need it", async () => {
    const commands = Object.fromEntries(
      ["drain", "reboot"].map((name) => [name, { run: [`/bin/${name}`, "{{host}}"], needs: ["away"] }]),
    );
    const { h, programs } = await started({
      triggers: [HOT, { name: "stuck", when: "y > 1", run: ["reboot"] }],
      commands,
      resources: { away: 2 },
    });
    await h.frame(0, { node1: 90, node2: 90, node3: 20 });
    await h.frame(MINUTE_S, { "node1:y": 2, "node3:y": 2 });
    expect(programs.done).toEqual(["/bin/drain node1", "/bin/drain node2", "/bin/reboot node1"]);
  });

  test("of one cluster cannot be used by others", async () => {
    const { h, programs } = await started({
      commands: { drain: { ...DRAIN, needs: ["drain@lab"] } },
      resources: { "drain@lab": 5 },
    });
    await h.frame(0, { node1: 90 });
    expect(programs.started).toEqual([]);
    expect(h.event("command-rejected").details["reason"]).toBe("drain@lab is for the hosts of cluster lab only");
  });
});

describe("a command that fails", () => {
  test("is mentioned in the notification of its incident", async () => {
    const { h, programs } = await started();
    programs.broken.add("/bin/drain");
    await h.frame(0, values(3, 90));
    await h.frame(MINUTE_S, values(3, 90));
    expect(subjects(h)).toEqual(["[grate] FIRING critical: hot on 3 hosts: node[1-3] (khab)"]);
    expect(bodies(h)[0]).toContain("\n\nThe command drain did not succeed on node[1-3]: it exited with code 1.\n\n");
  });

  test("gets its own notification if the alert waits for the weekly report, and another for later failures", async () => {
    const { h, programs } = await started({ triggers: [{ ...HOT, severity: "warning" }] });
    programs.broken.add("/bin/drain");
    await h.frame(0, values(2, 90));
    await h.frame(MINUTE_S, values(4, 90));
    expect(subjects(h)).toEqual(["[grate] COMMAND FAILED warning: drain for hot on 2 hosts: node[1-2] (khab)"]);
    for (const minute of [2, 4, 6, 8]) await h.frame(minute * MINUTE_S, values(4, 90));
    expect(subjects(h).slice(1)).toEqual([
      "[grate] COMMAND FAILED warning: drain for hot on 2 hosts: node[3-4] (khab)",
    ]);
  });

  test("leaves the host as it is if it was the undo", async () => {
    const { h, programs } = await started();
    programs.broken.add("/bin/resume");
    await h.frame(0, { node1: 90 });
    await h.frame(MINUTE_S, { node1: 20 });
    await h.frame(2 * MINUTE_S, { node1: 20 });
    expect(programs.done).toEqual(["/bin/drain node1", "/bin/resume node1"]);
    expect(bodies(h)).toEqual([
      expect.stringContaining("hot is firing on node1"),
      expect.stringContaining(
        "The command drain did not succeed on node1: its undo exited with code 1, and the host stays as it is.",
      ),
    ]);
  });
});

describe("verify", () => {
  const verified = { drain: { run: ["/bin/drain", "{{host}}"], verify: "x < 80", "verify-within": "10m" } };
  const options = { commands: verified, resources: { drain: 50 } };
  const problems = (h: Harness) =>
    h.ops.attempts.flatMap(({ reports }) => reports.flatMap((report) => report.problems ?? []));

  test("a condition that becomes true means that the command has helped", async () => {
    const { h } = await started(options);
    await h.frame(0, { node1: 90 });
    await h.frame(5 * MINUTE_S, { node1: 75 });
    expect(h.event("command-verified").message).toBe("drain helped on node1 (khab): x < 80 is true after 5m");
    await h.frame(20 * MINUTE_S, { node1: 90 });
    expect(problems(h)).toEqual([]);
  });

  test("a condition that does not is reported", async () => {
    const { h } = await started(options);
    await h.frame(0, { node1: 90 });
    for (let minute = 1; minute <= 12; minute++) await h.frame(minute * MINUTE_S, { node1: 90 });
    expect(problems(h)).toEqual([
      { command: "drain", hosts: "node1", reason: "it was run, but x < 80 has not become true within 10m" },
    ]);
  });

  test("a restart does not reset the time", async () => {
    const { h } = await started(options);
    await h.frame(0, { node1: 90 });
    for (let minute = 1; minute <= 8; minute++) await h.frame(minute * MINUTE_S, { node1: 90 });
    const again = await h.killed();
    await again.frame(9 * MINUTE_S, { node1: 90 });
    expect(again.events.filter((event) => event.includes("verified"))).toEqual([]);
    for (let minute = 10; minute <= 11; minute++) await again.frame(minute * MINUTE_S, { node1: 90 });
    expect(again.events.filter((event) => event.includes("verified"))).toEqual(["command-unverified hot node1"]);
  });

  test("a silent host says nothing about whether the command has helped", async () => {
    const { h } = await started(options);
    await h.frame(0, { node1: 90, node2: 20 });
    for (let minute = 1; minute <= 30; minute++) await h.frame(minute * MINUTE_S, { node2: 20 });
    expect(h.events.filter((event) => event.includes("verified"))).toEqual([]);
    await h.frame(31 * MINUTE_S, { node1: 90, node2: 20 });
    expect(h.events.filter((event) => event.includes("verified"))).toEqual(["command-unverified hot node1"]);
  });

  test("after three runs in a row without effect, it is suspended for a day, and people are notified once", async () => {
    const { h, programs } = await started(options);
    const hot: Record<string, number> = {};
    let minute = 0;
    const goOn = async (to: number, host?: string) => {
      if (host !== undefined) hot[host] = 90;
      for (; minute < to; minute++) await h.frame(minute * MINUTE_S, hot);
    };
    await goOn(15, "node1");
    await goOn(30, "node2");
    await goOn(45, "node3");
    expect(programs.done.length).toBe(3);
    await goOn(60, "node4");
    await goOn(200, "node5");
    expect(programs.done.length).toBe(3);
    const stopped =
      'it has not helped 3 times in a row and is suspended for a day; "grate run --resume drain" ends that';
    expect(h.event("command-rejected").details["reason"]).toBe(stopped);
    expect(h.alerting.health().notes).toEqual([`command drain: ${stopped}`]);
    const named = h.ops.attempts.filter(({ reports }) =>
      reports[0]?.problems?.some(({ reason }) => reason.includes(stopped)),
    );
    expect(named.length).toBe(1);

    const again = await h.killed();
    await again.frame(201 * MINUTE_S, { ...hot, node6: 90 });
    expect(programs.done.length).toBe(3);
    again.alerting.reporting.operations.resume({ command: "drain" }, "eva");
    await again.frame(202 * MINUTE_S, { ...hot, node7: 90 });
    expect(programs.done.length).toBe(4);
    expect(again.event("command-resumed").message).toBe("eva resumed drain");
    expect(() => again.alerting.reporting.operations.resume({ command: "reboot" }, "eva")).toThrow(
      "there is no command reboot",
    );
  });
});

test("a dry run says what would run, and runs nothing", async () => {
  const { h, programs } = await started({ commands: { drain: { ...DRAIN, "dry-run": true } } });
  await h.frame(0, values(7, 90));
  await h.frame(MINUTE_S, values(7, 20));
  expect(programs.started).toEqual([]);
  const messages = h.allEvents.filter(({ kind }) => kind === "command-rejected").map(({ message }) => message);
  expect(messages.length).toBe(7);
  expect(messages).toContain("drain was not run for node1 (khab): dry run");
  expect(messages).toContain("drain was not run for node7 (khab): limit of 5 hosts reached");
  expect(bodies(h).join()).not.toContain("did not succeed");
});

test.each<[string, object, (program: string) => Partial<ProcessResult>]>([
  ["run and undone", {}, () => ({})],
  ["failed", {}, (program) => ({ exitCode: program === "/bin/is-ours" ? 0 : 1 })],
  ["rejected by only-if", {}, () => ({ exitCode: 1 })],
  ["not checked by only-if", {}, (program) => ({ exitCode: program === "/bin/is-ours" ? 2 : 0 })],
  ["dry-run", { "dry-run": true }, () => ({})],
])("arguments and output of a command (%s) are only in confidential details", async (_, more, answer) => {
  const programs = new TestPrograms();
  programs.answer = ({ argv: [program = ""] }) => ({ stdout: "hunter2\n", stderr: "hunter2\n", ...answer(program) });
  const drain = { ...DRAIN, run: ["/bin/drain", "--password=hunter2"], undo: ["/bin/resume", "hunter2"], ...more };
  const h = await Harness.started({ triggers: [HOT], commands: { drain }, notifications: {}, programs });
  for (let minute = 0; minute < 8; minute++) await h.frame(minute * MINUTE_S, { node1: minute < 4 ? 90 : 20 });
  const events = h.allEvents.filter(({ kind }) => kind.startsWith("command-"));
  expect(JSON.stringify(events)).toContain("hunter2");
  expect(JSON.stringify(events.map(publicEvent))).not.toContain("hunter2");
});
