/** Tests user-written notes in a complete engine. */
import { describe, expect, test } from "vitest";
import { Rejection } from "../../../core/base/rejection.js";
import type { Note } from "../../../core/model/alerts/note.js";
import { formatNotes } from "../../../triggers/policy/report.js";
import { Harness, START_MS } from "../support/harness.js";

const HOT = { name: "hot", when: "x > 70", severity: "critical", notify: ["ops"] };
const text = "dead since Tuesday, vendor case 4711";

async function setUp() {
  const harness = await Harness.started({ triggers: [HOT] });
  await harness.frame(0, { node1: 20, node2: 20 });
  return { world: harness, notes: harness.alerting.reporting.operations.notes };
}

function captureRejection(action: () => unknown): string {
  try {
    action();
  } catch (error) {
    if (error instanceof Rejection) return `${error.kind}: ${error.message}`;
    throw error;
  }
  return "done";
}

describe("a note", () => {
  test("stays on its host until closed, appears in the history, and survives a crash", async () => {
    const { world: harness, notes } = await setUp();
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
    const next = await harness.crashAndRestart();
    const { notes: kept } = next.alerting.reporting.operations;
    expect(kept.open()).toEqual([note]);
    await next.frame(60, {});
    expect(kept.end({ id: note.id }, "op2")).toEqual({ ended: text });
    expect([kept.open(), kept.all()]).toEqual([[], [{ ...note, closedMs: START_MS + 60_000 }]]);
    expect(captureRejection(() => kept.end({ id: note.id }, "op3"))).toBe("conflict: this note was closed at 22:14");
    expect(next.allEvents.slice(-2).map(({ message, labels }) => [message, labels["host"]])).toEqual([
      [`op1 added a note on node1: ${text}`, "node1"],
      [`op2 closed the note on node1: ${text}`, "node1"],
    ]);
  });

  test("can be removed completely if it was a mistake, even after it was closed", async () => {
    const { world: harness, notes } = await setUp();
    notes.end({ id: notes.add({ host: "node1", text }, "op1").note.id }, "op1");
    expect(notes.all()).toEqual([]);
    const { note } = notes.add({ host: "node1", text }, "op1");
    for (const atS of [3_600, 7_200]) {
      await harness.frame(atS, {});
      notes.end({ id: note.id }, "op1");
    }
    expect(notes.all()).toEqual([]);
  });

  test("about a point in time starts out closed and can be removed", async () => {
    const { world: harness, notes } = await setUp();
    await harness.frame(3_600, {});
    const { note } = notes.add({ text: "power cut", atMs: START_MS }, "op1");
    expect([note.closedMs, notes.open()]).toEqual([START_MS, []]);
    notes.end({ id: note.id }, "op1");
    expect(notes.all()).toEqual([]);
  });

  test("on an incident is closed along with the incident", async () => {
    const { world: harness, notes } = await setUp();
    await harness.frame(10, { node1: 90, node2: 20 });
    const [incident] = harness.alerting.reporting.incidents();
    notes.add({ incident: incident?.id, text: "fan ordered" }, "op1");
    await harness.frame(20, { node1: 90, node2: 20 });
    expect(notes.open()).toHaveLength(1);
    await harness.frame(30, { node1: 20, node2: 20 });
    await harness.frame(60, { node1: 20, node2: 20 });
    expect([notes.open(), notes.all().length]).toEqual([[], 1]);
  });

  test.each<[string, object]>([
    ["done", { cluster: "khab" }],
    ["done", {}],
    ["done", { atMs: START_MS }],
    ["invalid: gpu1 matches no host", { host: "gpu1" }],
    ["invalid: lab matches no cluster", { cluster: "lab" }],
    ["invalid: expected one host or cluster, but several match: node1 (khab), node2 (khab)", { host: "node*" }],
    ["conflict: there is no incident 7-x; it may have ended", { incident: "7-x" }],
    ["invalid: specify either a host or an incident, not both", { incident: "7-x", host: "node1" }],
    ["invalid: the time must be in the past", { atMs: START_MS + 3_600_000 }],
    ["invalid: text: must not be empty", { text: " " }],
    ["invalid: text: expected at most 500 characters", { text: "x".repeat(501) }],
    ["invalid: text: expected one line without control characters", { text: "a\u001b[2Jb" }],
    ["invalid: Unrecognized key", { by: "root" }],
  ])("%s: %j", async (expectedError, changes) => {
    const { notes } = await setUp();
    expect(captureRejection(() => notes.add({ text, ...changes }, "op1"))).toContain(expectedError);
    expect(notes.all()).toHaveLength(expectedError === "done" ? 1 : 0);
  });

  test("is rejected once its host has 50 notes", async () => {
    const { notes } = await setUp();
    for (let i = 0; i < 50; i++) notes.add({ host: "node1", text }, "op1");
    const full = "conflict: there are 50 open notes on node1, which is the limit; close some first";
    expect(captureRejection(() => notes.add({ host: "node1", text }, "op2"))).toBe(full);
    expect(captureRejection(() => notes.add({ host: "node2", text }, "op2"))).toBe("done");
  });

  test("appears in notifications about its host", async () => {
    const { world: harness, notes } = await setUp();
    notes.add({ host: "node1", text }, "op1");
    notes.add({ host: "node2", text: "fine" }, "op1");
    await harness.frame(10, { node1: 90, node2: 20 });
    expect(harness.ops.attempts.map(({ reports }) => reports[0]?.notes)).toEqual([[`node1: ${text} (op1, 22:13)`]]);
  });
});

test("a notification merges identical notes across its hosts, and omits notes on other hosts", () => {
  const createNote = (fields: Partial<Note>): Note => ({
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
    ...["cn1", "cn2", "cn4"].map((host) => createNote({ host })),
    createNote({ host: "cn1", cluster: "lab" }),
    createNote({ text: "hot summer" }),
    createNote({ cluster: "lab" }),
    createNote({ incident: "i1", text: "fan ordered", atMs: 0 }),
    createNote({ incident: "i2" }),
  ];
  expect(formatNotes({ items, incident: "i1" } as never, notes, () => "Tue 14:02")).toEqual([
    "cn[1-2]: new switch (op1, Tue 14:02)",
    "khab: hot summer (op1, Tue 14:02)",
    "fan ordered (op1)",
  ]);
});
