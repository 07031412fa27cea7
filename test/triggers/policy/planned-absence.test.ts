/** Tests planned host absences in a complete engine. */
import { describe, expect, test } from "vitest";
import { parseAbsences } from "../../../triggers/policy/planned-absence.js";
import { Harness, TestPrograms } from "../support/harness.js";

const MINUTE = 60;
const HOT = { name: "hot", when: "x > 70", severity: "critical", notify: ["ops"] };

test("parses each line as a host list followed by a reason", () => {
  const text = "# drained\nnode[01-04]  new memory\r\n\n  gpu1\nlogin* # for ever\n";
  expect(parseAbsences(text)).toEqual([
    { hosts: "node[01-04]", why: "new memory" },
    { hosts: "gpu1", why: "no reason given" },
    { hosts: "login*", why: "no reason given" },
  ]);
  expect(parseAbsences("node1 a\u001b[2Jb")).toEqual([{ hosts: "node1", why: "a?[2Jb" }]);
});

const getPlaces = ({ ops }: Harness) => ops.attempts.flatMap(({ reports }) => reports.map(({ place }) => place));

describe("absent hosts", () => {
  test.each<[string, object, string]>([
    ["if a file lists them", { file: "/etc/away" }, "planned absence: new memory"],
    ["if a command lists them", { command: ["/usr/bin/sinfo", "-h"] }, "planned absence: new memory"],
    ["if a metric marks them", { metric: 'drained{host="node1"}' }, "planned absence: planned_absence"],
    ["in the given cluster", { file: "/etc/away", cluster: "khab" }, "planned absence: new memory"],
  ])("do not cause notifications %s", async (_how, source, reason) => {
    const programs = new TestPrograms();
    programs.respond = () => ({ stdout: "node1 new memory\n" });
    const harness = await Harness.started({
      triggers: [HOT],
      notifications: {},
      plannedAbsence: [source],
      readText: async () => "node1 new memory\n",
      programs,
    });
    const values = { node1: 90, node2: 90, "node1:drained": 1, "node2:drained": 1 };
    await harness.frame(0, values);
    await harness.frame(MINUTE, values);
    expect(getPlaces(harness)).toEqual(["node2"]);
    expect(harness.alerting.reporting.incidents()[0]?.suppressed).toEqual([{ reason, count: 1 }]);
  });

  test("still cause notifications in other clusters", async () => {
    const harness = await Harness.started({
      triggers: [HOT],
      notifications: {},
      plannedAbsence: [{ file: "/etc/away", cluster: "other" }],
      readText: async () => "node1 new memory\n",
    });
    await harness.frame(0, { node1: 90 });
    await harness.frame(MINUTE, { node1: 90 });
    expect(getPlaces(harness)).toEqual(["node1"]);
  });
});

test("uses a failing source's last response for 15 minutes, then stops suppressing alerts", async () => {
  let isBroken = false;
  const harness = await Harness.started({
    triggers: [HOT],
    notifications: {},
    plannedAbsence: [{ file: "/etc/away" }],
    readText: async () => {
      if (isBroken) throw new Error("ESTALE");
      return "node1 new memory\n";
    },
  });
  await harness.frame(0, { node1: 90 });
  isBroken = true;
  await harness.frame(14 * MINUTE, { node1: 90 });
  expect(getPlaces(harness)).toEqual([]);
  expect(harness.alerting.health().notes).toEqual([
    "planned-absence: /etc/away: ESTALE; its last result will be used for 15m",
  ]);
  await harness.frame(17 * MINUTE, { node1: 90 });
  expect(getPlaces(harness)).toEqual(["node1"]);
});

test("a file on a hung mount does not block alerting, and is not reread while the read is pending", async () => {
  let reads = 0;
  const harness = await Harness.started({
    triggers: [HOT],
    notifications: {},
    plannedAbsence: [{ file: "/mnt/dead/away" }],
    readText: () => {
      reads++;
      return new Promise(() => {});
    },
  });
  await harness.frame(0, { node1: 90 });
  await harness.frame(10 * MINUTE, { node1: 90 });
  expect([getPlaces(harness), reads]).toEqual([["node1"], 1]);
  expect(harness.alerting.health().notes).toEqual([expect.stringContaining("/mnt/dead/away: no response within 40s")]);
});

test("a listed drain explains later silence, but neither earlier silence nor a fault", async () => {
  let listed = "";
  const harness = await Harness.started({
    triggers: [HOT, { name: "dead", when: "up == 0", for: "5m", notify: ["ops"] }],
    plannedAbsence: [{ file: "/etc/away" }],
    readText: async () => listed,
  });
  await harness.frame(0, { node1: 1, node2: 1, node3: 1 });
  await harness.frame(MINUTE, { node2: 1, node3: 1 });
  listed = "node[1-3] drained*\n";
  await harness.frame(2 * MINUTE, { node2: 1, node3: 90 });
  for (let minute = 3; minute < 15; minute++) await harness.frame(minute * MINUTE, { node3: 90 });
  expect(getPlaces(harness).sort()).toEqual(["node1", "node3"]);
});

test("does not run commands on an absent host", async () => {
  const harness = await Harness.started({
    triggers: [{ ...HOT, run: ["drain"] }],
    commands: { drain: { run: ["/bin/drain", "{{host}}"] } },
    plannedAbsence: [{ file: "/etc/away" }],
    readText: async () => "node1 new memory\n",
  });
  await harness.frame(0, { node1: 90, node2: 90 });
  await harness.frame(MINUTE, { node1: 90, node2: 90 });
  expect(harness.programs.started.map(({ argv }) => argv)).toEqual([["/bin/drain", "node2"]]);
  expect(harness.event("command-rejected").message).toContain("planned absence: new memory");
});

test("a host that the scheduler returns to service gets a grace period before anyone is notified", async () => {
  let absent = "node[1-2] rebooting\n";
  const harness = await Harness.started({
    triggers: [{ name: "dead", when: "up == 0", severity: "critical", notify: ["ops"] }],
    notifications: {},
    plannedAbsence: [{ file: "/etc/away" }],
    readText: async () => absent,
  });
  await harness.frame(0, { node1: 1, node2: 1, node3: 1 });
  const runFrames = async (fromS: number, toS: number, values: Record<string, number>) => {
    for (let atS = fromS; atS < toS; atS += 5) await harness.frame(atS, values);
  };
  await runFrames(5, 300, { node3: 1 });
  expect(harness.alerts).toEqual(["firing dead node1", "firing dead node2"]);
  absent = "";
  // The file is read every 30 s.
  await runFrames(300, 320, { node3: 1 });
  expect(getPlaces(harness)).toEqual([]);
  await runFrames(320, 400, { node1: 1, node3: 1 });
  expect(getPlaces(harness)).toEqual(["node2"]);
});
