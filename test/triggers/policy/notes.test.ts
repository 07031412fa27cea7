/** Notes written by people, in a complete engine. */
import { describe, expect, test } from "vitest";
import { Rejection } from "../../../core/base/rejection.js";
import type { Note } from "../../../core/model/alerts/note.js";
import { notesAbout } from "../../../triggers/policy/report.js";
import { Harness, START_MS } from "../support/harness.js";

const HOT = { name: "hot", when: "x > 70", severity: "critical", notify: ["ops"] };
const text = "dead since Tuesday, vendor case 4711";

async function started() {
  const world = await Harness.started({ triggers: [HOT] });
  await world.frame(0, { node1: 20, node2: 20 });
  return { world, notes: world.alerting.reporting.operations.notes };
}

function rejection(action: () => unknown): string {
  try {
    action();
  } catch (error) {
    if (error instanceof Rejection) return `${error.kind}: ${error.message}`;
    throw error;
  }
  return "done";
}

describe("a note", () => {
  test("stays on its host until somebody closes it, is in the history, and survives a crash", async () => {
    const { world, notes } = await started();
    const { note } = notes.add({ host: "node1", text }, "op1");
    expect(note).toEqual({
      id: note.id,
      cluster: "khab",
      host: "node1",
      incident: "",
      text,
      by: "op1",
      atMs: START_MS,
      closedMs: 0,
    });
    const next = await world.killed();
    const { notes: kept } = next.alerting.reporting.operations;
    expect(kept.open()).toEqual([note]);
    await next.frame(60, {});
    expect(kept.end({ id: note.id }, "op2")).toEqual({ ended: text });
    expect([kept.open(), kept.all()]).toEqual([[], [{ ...note, closedMs: START_MS + 60_000 }]]);
    expect(rejection(() => kept.end({ id: note.id }, "op3"))).toBe("conflict: this note was closed at 22:14");
    expect(next.allEvents.slice(-2).map(({ message, labels }) => [message, labels["host"]])).toEqual([
      [`op1 noted on node1: ${text}`, "node1"],
      [`op2 closed the note on node1: ${text}`, "node1"],
    ]);
  });

  test("that was a mistake disappears completely, and a closed one can be removed", async () => {
    const { world, notes } = await started();
    notes.end({ id: notes.add({ host: "node1", text }, "op1").note.id }, "op1");
    expect(notes.all()).toEqual([]);
    const { note } = notes.add({ host: "node1", text }, "op1");
    for (const atS of [3_600, 7_200]) {
      await world.frame(atS, {});
      notes.end({ id: note.id }, "op1");
    }
    expect(notes.all()).toEqual([]);
  });

  test("about a point in time is closed from the start, and can be removed", async () => {
    const { world, notes } = await started();
    await world.frame(3_600, {});
    const { note } = notes.add({ text: "power cut", atMs: START_MS }, "op1");
    expect([note.closedMs, notes.open()]).toEqual([START_MS, []]);
    notes.end({ id: note.id }, "op1");
    expect(notes.all()).toEqual([]);
  });

  test("on an incident is closed with it", async () => {
    const { world, notes } = await started();
    await world.frame(10, { node1: 90, node2: 20 });
    const [incident] = world.alerting.reporting.incidents();
    notes.add({ incident: incident?.id, text: "fan ordered" }, "op1");
    await world.frame(20, { node1: 90, node2: 20 });
    expect(notes.open()).toHaveLength(1);
    await world.frame(30, { node1: 20, node2: 20 });
    await world.frame(60, { node1: 20, node2: 20 });
    expect([notes.open(), notes.all().length]).toEqual([[], 1]);
  });

  test.each<[string, object]>([
    ["done", { cluster: "khab" }],
    ["done", {}],
    ["done", { atMs: START_MS }],
    ["invalid: gpu1 matches no host", { host: "gpu1" }],
    ["invalid: lab matches no cluster", { cluster: "lab" }],
    ["invalid: expected one host or cluster, but several match: node1 (khab), node2 (khab)", { host: "node*" }],
    ["conflict: there is no incident 7-x; it may be over", { incident: "7-x" }],
    ["invalid: expected a host or an incident, not both", { incident: "7-x", host: "node1" }],
    ["invalid: expected a time that has passed", { atMs: START_MS + 3_600_000 }],
    ["invalid: text: expected a text", { text: " " }],
    ["invalid: text: expected at most 500 characters", { text: "x".repeat(501) }],
    ["invalid: text: expected one line without control characters", { text: "a\u001b[2Jb" }],
    ["invalid: Unrecognized key", { by: "root" }],
  ])("%s: %j", async (answer, changes) => {
    const { notes } = await started();
    expect(rejection(() => notes.add({ text, ...changes }, "op1"))).toContain(answer);
    expect(notes.all()).toHaveLength(answer === "done" ? 1 : 0);
  });

  test("is limited to 50 per host", async () => {
    const { notes } = await started();
    for (let i = 0; i < 50; i++) notes.add({ host: "node1", text }, "op1");
    const full = "conflict: there are 50 open notes on node1, which is the limit; close some first";
    expect(rejection(() => notes.add({ host: "node1", text }, "op2"))).toBe(full);
    expect(rejection(() => notes.add({ host: "node2", text }, "op2"))).toBe("done");
  });

  test("appears in notifications about its host", async () => {
    const { world, notes } = await started();
    notes.add({ host: "node1", text }, "op1");
    notes.add({ host: "node2", text: "fine" }, "op1");
    await world.frame(10, { node1: 90, node2: 20 });
    expect(world.ops.attempts.map(({ reports }) => reports[0]?.notes)).toEqual([[`node1: ${text} (op1, 22:13)`]]);
  });
});

test("notes in a notification: equal ones for several hosts are combined, those for other places left out", () => {
  const note = (fields: Partial<Note>): Note => ({
    id: "n1",
    cluster: "khab",
    host: "",
    incident: "",
    text: "new switch",
    by: "op1",
    atMs: 1,
    closedMs: 0,
    ...fields,
  });
  const items = ["cn1", "cn2", "cn3"].map((host) => ({ labels: { cluster: "khab", host } }));
  const notes = [
    ...["cn1", "cn2", "cn4"].map((host) => note({ host })),
    note({ host: "cn1", cluster: "lab" }),
    note({ text: "hot summer" }),
    note({ cluster: "lab" }),
    note({ incident: "i1", text: "fan ordered", atMs: 0 }),
    note({ incident: "i2" }),
  ];
  expect(notesAbout({ items, incident: "i1" } as never, notes, () => "Tue 14:02")).toEqual([
    "cn[1-2]: new switch (op1, Tue 14:02)",
    "khab: hot summer (op1, Tue 14:02)",
    "fan ordered (op1)",
  ]);
});
