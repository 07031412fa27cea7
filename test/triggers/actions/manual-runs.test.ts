/** Commands that people run on hosts: permissions, the preview, and repeated requests. */

import { describe, expect, test } from "vitest";
import { Rejection } from "../../../core/base/rejection.js";
import type { RunStatus } from "../../../core/control-port/run-response.js";
import { type Caller, permissionsOf, type Role } from "../../../core/model/people/people.js";
import { HOUR_MS } from "../../../core/model/util/duration.js";
import type { MemoryLogFiles } from "../../support/memory-log-files.js";
import { allocationOf, jobOf } from "../jobs/cluster.js";
import { Harness, type HarnessOptions, START_MS } from "../support/harness.js";
import { TestTable } from "../support/table.js";
import { DRAIN, Scheduler } from "./scheduler.js";

const MINUTE_S = 60;

const callerOf = (name: string, role: Role = "operator"): Caller => ({
  name,
  role,
  via: "session",
  jobs: "all",
  permissions: permissionsOf(role),
});
const op1 = callerOf("op1");
const op2 = callerOf("op2");

const COMMANDS = {
  drain: { ...DRAIN, "by-hand": "operators", description: "Running jobs finish." },
  resume: { run: ["/bin/resume", "{{host}}"], "by-hand": "operators", ends: ["drain"] },
  reboot: { run: ["/bin/reboot", "{{host}}", "{{trigger}}"], "by-hand": "admins" },
  light: { run: ["/bin/light", "{{host}}"] },
};

async function started(options: Partial<HarnessOptions> = {}) {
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
  h.alerting.byHand.run({ command: "drain", why: "new firmware", ...body }, caller, request);
const preview = (h: Harness, body: object, caller = op1) =>
  h.alerting.byHand.preview({ command: "drain", ...body }, caller);
const results = ({ alerting }: Harness, at = 0) =>
  alerting.byHand.runs().runs[at]?.hosts.map(({ host, state, message }) => `${host} ${state} ${message}`.trim());

function rejection(action: () => unknown): string {
  try {
    action();
  } catch (error) {
    if (error instanceof Rejection) return `${error.kind}: ${error.message}`;
    throw error;
  }
  return "done";
}

describe("a command by hand", () => {
  test("runs on each host with the person's name and reason, until it is undone", async () => {
    const { h, programs } = await started();
    const { id, hosts } = run(h, { hosts: ["node[1-2]"] });
    expect(hosts.map(({ state }) => state)).toEqual(["waiting", "waiting"]);
    await h.frame(1, {});
    expect(results(h)).toEqual(["node1 done done", "node2 done done"]);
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
    h.alerting.byHand.undo({ id }, op2);
    await h.frame(101 * MINUTE_S, {});
    expect(programs.done.slice(2)).toEqual(["/bin/resume node1", "/bin/resume node2"]);
    expect(results(h)).toEqual(["node1 undone done", "node2 undone done"]);
    expect(h.event("command-started").message).toBe("undo of drain was started for node2 (khab) by op2");
    // Requested again, the undo has already been done.
    expect(h.alerting.byHand.undo({ id }, op2).canUndo).toBe(false);
    await h.frame(102 * MINUTE_S, {});
    expect(programs.done.length).toBe(4);
  });

  test("ends by itself when its time is up, even after a crash", async () => {
    const { h, programs } = await started();
    run(h, { hosts: ["node1"], forMs: HOUR_MS });
    await h.frame(59 * MINUTE_S, {});
    expect([...programs.drained.keys()]).toEqual(["node1"]);
    const next = await h.killed();
    await next.frame(60 * MINUTE_S, {});
    await next.frame(61 * MINUTE_S, {});
    expect(programs.done).toEqual(["/bin/drain node1", "/bin/resume node1"]);
  });

  test("is neither repeated nor undone by a trigger", async () => {
    const { h, programs } = await started();
    run(h, { hosts: ["node1"] });
    await h.frame(1, { node1: 90 });
    await h.frame(MINUTE_S, { node1: 20 });
    await h.frame(2 * MINUTE_S, { node1: 20 });
    expect(programs.done).toEqual(["/bin/drain node1"]);
    expect(h.event("command-rejected").details["reason"]).toBe("drain by op1 has been in effect since 22:13");
  });

  test("takes over a host from a trigger", async () => {
    const { h, programs } = await started();
    await h.frame(1, { node1: 90 });
    run(h, { hosts: ["node1"] });
    await h.frame(2, { node1: 90 });
    await h.frame(MINUTE_S, { node1: 20 });
    await h.frame(2 * MINUTE_S, { node1: 20 });
    expect(programs.done).toEqual(["/bin/drain node1", "/bin/drain node1"]);
  });

  test("can end the effect of another one", async () => {
    const { h, programs } = await started();
    run(h, { hosts: ["node1"], forMs: HOUR_MS });
    await h.frame(1, {});
    run(h, { command: "resume", hosts: ["node1"] }, op2);
    await h.frame(2, {});
    expect(results(h, 1)).toEqual(["node1 undone by resume"]);
    await h.frame(2 * 3_600, {});
    expect(programs.done).toEqual(["/bin/drain node1", "/bin/resume node1"]);
    expect(preview(h, { hosts: ["node1"] }).excluded).toEqual([]);
  });

  test("leaves hosts alone if only-if says no", async () => {
    const { h, programs } = await started();
    programs.drained.set("node1", "eva");
    run(h, { hosts: ["node[1-2]"] });
    await h.frame(1, {});
    expect(results(h)).toEqual(["node1 stopped only-if said no: node1 is drained by eva", "node2 done done"]);
  });

  test("stops after three failures, with the reason of each", async () => {
    const { h, programs } = await started();
    programs.broken.add("/bin/drain");
    run(h, { hosts: ["node[1-20]"], confirmedHosts: 20 });
    await h.frame(1, {});
    const all = results(h) ?? [];
    expect(all.filter((line) => line.endsWith("failed it exited with code 1: done")).length).toBeLessThanOrEqual(5);
    expect(all.filter((line) => line.includes("failed")).length).toBeGreaterThanOrEqual(3);
    expect(all.at(-1)).toMatch(/^node20 stopped it failed on \d other hosts$/);
    expect(h.ops.attempts).toEqual([]);
  });

  test("waits for another command on the same host, but not on others", async () => {
    const { h, programs } = await started();
    programs.endAtOnce = false;
    run(h, { command: "resume", hosts: ["node1"] });
    run(h, { command: "reboot", hosts: ["node[1-2]"] }, callerOf("root", "admin"));
    await h.clock.advance(0);
    expect(programs.done).toEqual(["/bin/resume node1", "/bin/reboot node2 by-root"]);
    programs.end();
    await h.clock.advance(0);
    expect(programs.done.at(-1)).toBe("/bin/reboot node1 by-root");
  });
});

describe("the preview", () => {
  test("shows hosts, excluded ones, jobs and free capacity", async () => {
    const jobs = [
      jobOf({
        id: "7",
        name: "cfd",
        user: "ann",
        hosts: ["node2", "node3", "node9"],
        startMs: 1_000,
        limitMs: HOUR_MS,
      }),
      jobOf({ id: "8", hosts: ["node9"] }),
    ];
    const { h } = await started({
      commands: { ...COMMANDS, drain: { ...COMMANDS.drain, needs: ["away"], hosts: "node[1-15]" } },
      resources: { away: 3 },
      idle: {
        allocation: allocationOf(() => jobs),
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
        { cluster: "khab", host: "node16", reason: "it may run only for hosts node[1-15]" },
      ],
      jobs: [{ id: "7", name: "cfd", user: "ann", untilMs: 1_000 + HOUR_MS, hosts: ["node2", "node3"] }],
      moreJobs: 0,
      capacity: [{ resource: "away", free: 2, total: 3 }],
      mustConfirm: true,
    });
    expect(rejection(() => run(h, { hosts: ["node2"] }))).toBe(
      "unconfirmed: drain would run on 1 host, and jobs are running there: confirm the number of hosts",
    );
    expect(rejection(() => run(h, { hosts: ["node1"] }))).toBe(
      "conflict: drain was not run: node1 (khab): drain by op2 has been in effect since 22:13",
    );
  });

  test("is out of date if the hosts have changed, and nothing runs", async () => {
    const { h, programs } = await started();
    const body = { hosts: ["node[1-10]"] };
    expect(preview(h, body)).toMatchObject({ mustConfirm: true, jobs: [], excluded: [] });
    run(h, { hosts: ["node3"] }, op2);
    await h.frame(1, {});
    expect(rejection(() => run(h, { ...body, confirmedHosts: 10 }))).toBe(
      "unconfirmed: drain would now run on 9 hosts, not 10: look at the preview again",
    );
    expect(programs.done).toEqual(["/bin/drain node3"]);
    expect(run(h, { ...body, confirmedHosts: 9 }).hosts.length).toBe(9);
  });

  test("does nothing", async () => {
    const { h, programs } = await started();
    preview(h, { hosts: ["node1"] });
    await h.frame(1, {});
    expect([programs.started, h.alerting.byHand.runs().runs]).toEqual([[], []]);
  });
});

describe("commands that cannot run are rejected with the reason", () => {
  test.each<[object, Caller, string]>([
    [{ hosts: ["node99"] }, op1, "invalid: node99 matches no host"],
    [{ hosts: ["node1"], cluster: "lab" }, op1, "invalid: no known host matches"],
    [{ hosts: [] }, op1, "invalid: hosts: expected at least 1 entry"],
    [{ hosts: ["node1"], why: "a\nb" }, op1, "invalid: why: expected one line without control characters"],
    [{ hosts: ["node1"], command: "reboot" }, op1, "forbidden: reboot can only be run by admins"],
    [{ hosts: ["node1"], command: "light" }, op1, "invalid: there is no command light to run by hand, expected one of drain, resume"], // biome-ignore format: a table
    [{ hosts: ["node1"], command: "__proto__" }, op1, "invalid: there is no command __proto__ to run by hand, expected one of drain, resume"], // biome-ignore format: a table
    [{ hosts: ["node1"], command: "resume", forMs: 1 }, op1, "invalid: resume has no undo, so it cannot end by itself"],
  ])("%j", async (body, caller, expected) => {
    const { h } = await started();
    expect(rejection(() => run(h, body, caller))).toBe(expected);
    expect(rejection(() => preview(h, body, caller))).toBe(expected);
  });

  test("people see only the commands that they may run", async () => {
    const { h } = await started();
    const namesFor = (caller: Caller) => h.alerting.byHand.list(caller).commands.map(({ name }) => name);
    expect(namesFor(callerOf("ann", "user"))).toEqual([]);
    expect(namesFor(op1)).toEqual(["drain", "resume"]);
    expect(namesFor(callerOf("root", "admin"))).toEqual(["drain", "resume", "reboot"]);
  });

  test("if the disk is full, and the request can be repeated", async () => {
    const { h, programs } = await started();
    h.files.freeBytes = 0;
    const ask = () => run(h, { hosts: ["node1"] }, op1, "one-click");
    expect(rejection(ask)).toMatch(/^unavailable: nothing was changed: the journal cannot be written/);
    h.files.freeBytes = Number.POSITIVE_INFINITY;
    await h.frame(MINUTE_S, {});
    expect(programs.started).toEqual([]);
    ask();
    await h.frame(MINUTE_S + 1, {});
    expect(programs.done).toEqual(["/bin/drain node1"]);
  });
});

describe("a repeated request causes a single run", () => {
  const ask = (h: Harness): RunStatus => run(h, { hosts: ["node[1-2]"] }, op1, "one-click");

  test("for the person who asked", async () => {
    const { h, programs } = await started();
    const { id } = ask(h);
    expect(ask(h).id).toBe(id);
    await h.frame(1, {});
    expect(ask(h).hosts.map(({ state }) => state)).toEqual(["done", "done"]);
    expect(programs.done.length).toBe(2);
  });

  test("even after a crash at any point: each step runs once, or is known to be unfinished", async () => {
    const { h, programs } = await started();
    const crashes: { readonly files: MemoryLogFiles; readonly done: readonly string[] }[] = [];
    h.files.before = () => crashes.push({ files: h.files.afterKill(), done: programs.done });
    const { id } = ask(h);
    await h.frame(1, {});
    h.alerting.byHand.undo({ id }, op1);
    await h.frame(2, {});
    expect(crashes.length).toBeGreaterThan(10);
    for (const { files, done } of crashes) {
      const after = new Scheduler();
      const next = await h.killed({ files, programs: after });
      ask(next);
      expect(next.alerting.byHand.runs().runs).toHaveLength(1);
      await next.frame(3, {});
      await next.frame(4, {});
      const all = [...done, ...after.done];
      expect(new Set(all).size).toBe(all.length);
      for (const { state, message } of next.alerting.byHand.runs().runs[0]?.hosts ?? []) {
        expect(["done", "undone", "failed"]).toContain(state);
        if (state === "failed") expect(message).toContain("Grate stopped before it finished");
      }
    }
  });

  test("that does not start the next morning", async () => {
    const { h } = await started();
    const idle = new Scheduler();
    idle.endAtOnce = false;
    const next = await h.killed({ programs: idle });
    next.alerting.byHand.run({ command: "resume", hosts: ["node[1-9]"], why: "" }, op1, "in-the-evening");
    await next.clock.advance(0);
    const morning = await next.killed({ startMs: START_MS + 10 * HOUR_MS, programs: new Scheduler() });
    await morning.frame(10 * 3_600 + 1, {});
    expect(results(morning)?.at(-1)).toBe("node9 stopped Grate did not run for 10h");
    expect(morning.programs.started).toEqual([]);
  });
});
