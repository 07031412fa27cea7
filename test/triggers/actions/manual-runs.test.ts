/** Tests commands that users run manually on hosts: permissions, the preview and duplicate requests. */

import { describe, expect, test } from "vitest";
import { Rejection } from "../../../core/base/rejection.js";
import type { RunStatus } from "../../../core/control-port/run-response.js";
import { type Caller, getRolePermissions, type Role } from "../../../core/model/people/people.js";
import { HOUR_MS } from "../../../core/model/util/duration.js";
import type { MemoryLogFiles } from "../../support/memory-log-files.js";
import { createAllocation, createJob } from "../jobs/cluster.js";
import { Harness, type HarnessOptions, START_MS } from "../support/harness.js";
import { TestTable } from "../support/table.js";
import { DRAIN, Scheduler } from "./scheduler.js";

const MINUTE_S = 60;

const createCaller = (name: string, role: Role = "operator"): Caller => ({
  name,
  role,
  via: "session",
  jobs: "all",
  permissions: getRolePermissions(role),
});
const op1 = createCaller("op1");
const op2 = createCaller("op2");

const COMMANDS = {
  drain: { ...DRAIN, "by-hand": "operators", description: "Running jobs finish." },
  resume: { run: ["/bin/resume", "{{host}}"], "by-hand": "operators", ends: ["drain"] },
  reboot: { run: ["/bin/reboot", "{{host}}", "{{trigger}}"], "by-hand": "admins" },
  light: { run: ["/bin/light", "{{host}}"] },
};

async function setUp(options: Partial<HarnessOptions> = {}) {
  const programs = new Scheduler();
  const h = await Harness.started({
    triggers: [{ name: "hot", when: "x > 70", severity: "critical", run: ["drain"] }],
    commands: COMMANDS,
    notifications: {},
    programs,
    table: new TestTable("khab", 2_048),
    ...options,
  });
  await h.frame(0, Object.fromEntries(Array.from({ length: 20 }, (_, i) => [`node${i + 1}`, 20])));
  return { h, programs };
}

let requests = 0;
const run = (h: Harness, body: object, caller = op1, request = `request-${++requests}`) =>
  h.alerting.manualRuns.run({ command: "drain", why: "new firmware", ...body }, caller, request);
const preview = (h: Harness, body: object, caller = op1) =>
  h.alerting.manualRuns.preview({ command: "drain", ...body }, caller);
const getResults = ({ alerting }: Harness, at = 0) =>
  alerting.manualRuns.runs().runs[at]?.hosts.map(({ host, state, message }) => `${host} ${state} ${message}`.trim());

function captureRejection(action: () => unknown): string {
  try {
    action();
  } catch (error) {
    if (error instanceof Rejection) return `${error.kind}: ${error.message}`;
    throw error;
  }
  return "done";
}

describe("manual runs", () => {
  test("runs the command on each host with the user's name and reason, and does not undo it until requested", async () => {
    const { h, programs } = await setUp();
    const { id, hosts } = run(h, { hosts: ["node[1-2]"] });
    expect(hosts.map(({ state }) => state)).toEqual(["waiting", "waiting"]);
    await h.frame(1, {});
    expect(getResults(h)).toEqual(["node1 done done", "node2 done done"]);
    expect(programs.started.find(({ argv }) => argv[0] === "/bin/drain")?.env).toMatchObject({
      GRATE_USER: "op1",
      GRATE_REASON: "new firmware",
      GRATE_TRIGGER: "by-op1",
      GRATE_HOST: "node1",
      GRATE_CLUSTER: "khab",
    });
    expect(h.event("command-started").message).toBe("drain was started for node2 (khab) by op1");
    expect([...h.alerting.store.states.closedNotes.values()]).toMatchObject([
      { cluster: "khab", host: "", text: "drain on node[1-2]: new firmware", by: "op1", atMs: START_MS },
    ]);
    await h.frame(100 * MINUTE_S, {});
    expect(programs.drained.size).toBe(2);
    h.alerting.manualRuns.undo({ id }, op2);
    await h.frame(101 * MINUTE_S, {});
    expect(programs.executedCommands.slice(2)).toEqual(["/bin/resume node1", "/bin/resume node2"]);
    expect(getResults(h)).toEqual(["node1 undone done", "node2 undone done"]);
    expect(h.event("command-started").message).toBe("undo of drain was started for node2 (khab) by op2");
    // A second request finds that the undo has already been done.
    expect(h.alerting.manualRuns.undo({ id }, op2).canUndo).toBe(false);
    await h.frame(102 * MINUTE_S, {});
    expect(programs.executedCommands.length).toBe(4);
  });

  test("undoes the command automatically when its duration expires, even after a crash", async () => {
    const { h, programs } = await setUp();
    run(h, { hosts: ["node1"], forMs: HOUR_MS });
    await h.frame(59 * MINUTE_S, {});
    expect([...programs.drained.keys()]).toEqual(["node1"]);
    const next = await h.crashAndRestart();
    await next.frame(60 * MINUTE_S, {});
    await next.frame(61 * MINUTE_S, {});
    expect(programs.executedCommands).toEqual(["/bin/drain node1", "/bin/resume node1"]);
  });

  test("a trigger neither repeats nor undoes a manually run command", async () => {
    const { h, programs } = await setUp();
    run(h, { hosts: ["node1"] });
    await h.frame(1, { node1: 90 });
    await h.frame(MINUTE_S, { node1: 20 });
    await h.frame(2 * MINUTE_S, { node1: 20 });
    expect(programs.executedCommands).toEqual(["/bin/drain node1"]);
    expect(h.event("command-rejected").details["reason"]).toBe("drain by op1 has been in effect since 22:13");
  });

  test("takes over a host that a trigger's command was holding", async () => {
    const { h, programs } = await setUp();
    await h.frame(1, { node1: 90 });
    run(h, { hosts: ["node1"] });
    await h.frame(2, { node1: 90 });
    await h.frame(MINUTE_S, { node1: 20 });
    await h.frame(2 * MINUTE_S, { node1: 20 });
    expect(programs.executedCommands).toEqual(["/bin/drain node1", "/bin/drain node1"]);
  });

  test("a manual run can undo the effect of an earlier run", async () => {
    const { h, programs } = await setUp();
    run(h, { hosts: ["node1"], forMs: HOUR_MS });
    await h.frame(1, {});
    run(h, { command: "resume", hosts: ["node1"] }, op2);
    await h.frame(2, {});
    expect(getResults(h, 1)).toEqual(["node1 undone by resume"]);
    await h.frame(2 * 3_600, {});
    expect(programs.executedCommands).toEqual(["/bin/drain node1", "/bin/resume node1"]);
    expect(preview(h, { hosts: ["node1"] }).excluded).toEqual([]);
  });

  test("skips hosts that only-if rejects", async () => {
    const { h, programs } = await setUp();
    programs.drained.set("node1", "eva");
    run(h, { hosts: ["node[1-2]"] });
    await h.frame(1, {});
    expect(getResults(h)).toEqual([
      "node1 stopped the only-if condition was not met: node1 is drained by eva",
      "node2 done done",
    ]);
  });

  test("stops after three failures and reports the reason for each failure", async () => {
    const { h, programs } = await setUp();
    programs.failingPrograms.add("/bin/drain");
    run(h, { hosts: ["node[1-20]"], confirmedHosts: 20 });
    await h.frame(1, {});
    const all = getResults(h) ?? [];
    expect(all.filter((line) => line.endsWith("failed it exited with code 1: done")).length).toBeLessThanOrEqual(5);
    expect(all.filter((line) => line.includes("failed")).length).toBeGreaterThanOrEqual(3);
    expect(all.at(-1)).toMatch(/^node20 stopped it failed on \d other hosts$/);
    expect(h.ops.attempts).toEqual([]);
  });

  test("waits for another command on the same host but not for commands on other hosts", async () => {
    const { h, programs } = await setUp();
    programs.exitsImmediately = false;
    run(h, { command: "resume", hosts: ["node1"] });
    run(h, { command: "reboot", hosts: ["node[1-2]"] }, createCaller("root", "admin"));
    await h.clock.advance(0);
    expect(programs.executedCommands).toEqual(["/bin/resume node1", "/bin/reboot node2 by-root"]);
    programs.end();
    await h.clock.advance(0);
    expect(programs.executedCommands.at(-1)).toBe("/bin/reboot node1 by-root");
  });
});

describe("preview", () => {
  test("shows hosts, excluded hosts, jobs and free capacity", async () => {
    const jobs = [
      createJob({
        id: "7",
        name: "cfd",
        user: "ann",
        hosts: ["node2", "node3", "node9"],
        startMs: 1_000,
        limitMs: HOUR_MS,
      }),
      createJob({ id: "8", hosts: ["node9"] }),
    ];
    const { h } = await setUp({
      commands: { ...COMMANDS, drain: { ...COMMANDS.drain, needs: ["away"], hosts: "node[1-15]" } },
      resources: { away: 3 },
      idle: {
        allocation: createAllocation(() => jobs),
        explainer: { explain: async () => [] },
        mailed: { load: () => "", save() {} },
      },
    });
    run(h, { hosts: ["node1"] }, op2);
    await h.frame(1, {});
    expect(preview(h, { hosts: ["node[1-4]", "node16"] })).toEqual({
      description: "Running jobs finish.",
      hosts: [{ cluster: "khab", host: "node2" }, { cluster: "khab", host: "node3" }], // biome-ignore format: a list
      excluded: [
        { cluster: "khab", host: "node1", reason: "drain by op2 has been in effect since 22:13" },
        { cluster: "khab", host: "node4", reason: "limit of 3 hosts reached" },
        { cluster: "khab", host: "node16", reason: "it may only run on hosts node[1-15]" },
      ],
      jobs: [{ id: "7", name: "cfd", user: "ann", untilMs: 1_000 + HOUR_MS, hosts: ["node2", "node3"] }],
      moreJobs: 0,
      capacity: [{ resource: "away", free: 2, total: 3 }],
      mustConfirm: true,
    });
    expect(captureRejection(() => run(h, { hosts: ["node2"] }))).toBe(
      "unconfirmed: drain would run on 1 host, where jobs are running: confirm the number of hosts",
    );
    expect(captureRejection(() => run(h, { hosts: ["node1"] }))).toBe(
      "conflict: drain was not run: node1 (khab): drain by op2 has been in effect since 22:13",
    );
  });

  test("does not run the command when the hosts have changed since the preview", async () => {
    const { h, programs } = await setUp();
    const body = { hosts: ["node[1-10]"] };
    expect(preview(h, body)).toMatchObject({ mustConfirm: true, jobs: [], excluded: [] });
    run(h, { hosts: ["node3"] }, op2);
    await h.frame(1, {});
    expect(captureRejection(() => run(h, { ...body, confirmedHosts: 10 }))).toBe(
      "unconfirmed: drain would now run on 9 hosts, not 10: check the preview again",
    );
    expect(programs.executedCommands).toEqual(["/bin/drain node3"]);
    expect(run(h, { ...body, confirmedHosts: 9 }).hosts.length).toBe(9);
  });

  test("has no side effects", async () => {
    const { h, programs } = await setUp();
    preview(h, { hosts: ["node1"] });
    await h.frame(1, {});
    expect([programs.started, h.alerting.manualRuns.runs().runs]).toEqual([[], []]);
  });
});

describe("commands that cannot run", () => {
  test.each<[object, Caller, string]>([
    [{ hosts: ["node99"] }, op1, "invalid: node99 matches no host"],
    [{ hosts: ["node1"], cluster: "lab" }, op1, "invalid: no known host matches"],
    [{ hosts: [] }, op1, "invalid: hosts: expected at least 1 entry"],
    [{ hosts: ["node1"], why: "a\nb" }, op1, "invalid: why: expected one line without control characters"],
    [{ hosts: ["node1"], command: "reboot" }, op1, "forbidden: reboot can only be run by admins"],
    [{ hosts: ["node1"], command: "light" }, op1, "invalid: there is no command light to run manually, expected one of drain, resume"], // biome-ignore format: a table
    [{ hosts: ["node1"], command: "__proto__" }, op1, "invalid: there is no command __proto__ to run manually, expected one of drain, resume"], // biome-ignore format: a table
    [
      { hosts: ["node1"], command: "resume", forMs: 1 },
      op1,
      "invalid: resume has no undo, so it cannot expire automatically",
    ],
  ])("rejects the request with a reason: %j", async (body, caller, expected) => {
    const { h } = await setUp();
    expect(captureRejection(() => run(h, body, caller))).toBe(expected);
    expect(captureRejection(() => preview(h, body, caller))).toBe(expected);
  });

  test("hides commands from users who are not allowed to run them", async () => {
    const { h } = await setUp();
    const listCommandNames = (caller: Caller) => h.alerting.manualRuns.list(caller).commands.map(({ name }) => name);
    expect(listCommandNames(createCaller("ann", "user"))).toEqual([]);
    expect(listCommandNames(op1)).toEqual(["drain", "resume"]);
    expect(listCommandNames(createCaller("root", "admin"))).toEqual(["drain", "resume", "reboot"]);
  });

  test("rejects the request when the disk is full and allows a retry", async () => {
    const { h, programs } = await setUp();
    h.files.freeBytes = 0;
    const sendRequest = () => run(h, { hosts: ["node1"] }, op1, "one-click");
    expect(captureRejection(sendRequest)).toMatch(/^unavailable: nothing was changed: the journal cannot be written/);
    h.files.freeBytes = Number.POSITIVE_INFINITY;
    await h.frame(MINUTE_S, {});
    expect(programs.started).toEqual([]);
    sendRequest();
    await h.frame(MINUTE_S + 1, {});
    expect(programs.executedCommands).toEqual(["/bin/drain node1"]);
  });
});

describe("duplicate requests", () => {
  const sendRequest = (h: Harness): RunStatus => run(h, { hosts: ["node[1-2]"] }, op1, "one-click");

  test("starts only one run when the same user repeats a request", async () => {
    const { h, programs } = await setUp();
    const { id } = sendRequest(h);
    expect(sendRequest(h).id).toBe(id);
    await h.frame(1, {});
    expect(sendRequest(h).hosts.map(({ state }) => state)).toEqual(["done", "done"]);
    expect(programs.executedCommands.length).toBe(2);
  });

  test("starts only one run after a crash at any point, and never repeats a step", async () => {
    const { h, programs } = await setUp();
    const crashes: { readonly files: MemoryLogFiles; readonly done: readonly string[] }[] = [];
    h.files.before = () => crashes.push({ files: h.files.afterKill(), done: programs.executedCommands });
    const { id } = sendRequest(h);
    await h.frame(1, {});
    h.alerting.manualRuns.undo({ id }, op1);
    await h.frame(2, {});
    expect(crashes.length).toBeGreaterThan(10);
    for (const { files, done } of crashes) {
      const after = new Scheduler();
      const next = await h.crashAndRestart({ files, programs: after });
      sendRequest(next);
      expect(next.alerting.manualRuns.runs().runs).toHaveLength(1);
      await next.frame(3, {});
      await next.frame(4, {});
      const all = [...done, ...after.executedCommands];
      expect(new Set(all).size).toBe(all.length);
      for (const { state, message } of next.alerting.manualRuns.runs().runs[0]?.hosts ?? []) {
        expect(["done", "undone", "failed"]).toContain(state);
        if (state === "failed") expect(message).toContain("Grate stopped before it finished");
      }
    }
  });

  test("does not resume an interrupted run after a long downtime", async () => {
    const { h } = await setUp();
    const idle = new Scheduler();
    idle.exitsImmediately = false;
    const next = await h.crashAndRestart({ programs: idle });
    next.alerting.manualRuns.run({ command: "resume", hosts: ["node[1-9]"], why: "" }, op1, "in-the-evening");
    await next.clock.advance(0);
    const morning = await next.crashAndRestart({ startMs: START_MS + 10 * HOUR_MS, programs: new Scheduler() });
    await morning.frame(10 * 3_600 + 1, {});
    expect(getResults(morning)?.at(-1)).toBe("node9 stopped Grate was down for 10h");
    expect(morning.programs.started).toEqual([]);
  });
});
