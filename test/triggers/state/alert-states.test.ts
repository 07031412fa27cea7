import { describe, expect, test } from "vitest";
import type { ReportKind } from "../../../core/model/alerts/incident.js";
import type { Note } from "../../../core/model/alerts/note.js";
import { HOUR_MS } from "../../../core/model/util/duration.js";
import { AlertStates, ENDED_MAX } from "../../../triggers/state/alert-states.js";
import type { CommandJob } from "../../../triggers/state/command-states.js";
import {
  createIncidentRecord,
  type FiredAlert,
  type IncidentReport,
  type Notification,
} from "../../../triggers/state/incident.js";
import { JOURNAL_VERSION, type JournalRecord } from "../../../triggers/state/journal-records.js";
import { makeFiredAlert } from "../../support/alerts.js";

const on = (host: string, cluster = "khab") => ({ cluster, host });

const createFiredAlert = (host: string, incident: string, sequence = 1): FiredAlert =>
  makeFiredAlert({ id: `${incident}-${host}`, incident, sequence, joined: sequence, labels: on(host) });

const createOpenedRecord = (id: string): JournalRecord => ({
  k: "incident",
  incident: createIncidentRecord({
    id,
    trigger: "hot",
    severity: "critical",
    condition: "x > 70",
    forMs: 0,
    labels: { cluster: "khab" },
    openedMs: 2_000,
  }),
});

const createEndedRecord = (host: string, endedAtMs = 9_000): JournalRecord => ({
  k: "ended",
  trigger: "hot",
  labels: on(host),
  ending: "resolved",
  endedAtMs,
  evidence: "x = 10",
  reason: "",
});

const createReport = (kind: ReportKind, incident: string): IncidentReport => ({
  kind,
  incident,
  version: 1,
  trigger: "hot",
  severity: "critical",
  condition: "x > 70",
  forMs: 0,
  cluster: "khab",
  place: "a",
  count: 1,
  total: 1,
  openedMs: 2_000,
  returns: 0,
  items: [],
  alerts: [1],
  suppressed: [],
});

const createNotificationRecord = (
  id: string,
  reports: readonly IncidentReport[],
  receiver = "ops",
  createdMs = 3_000,
): JournalRecord => {
  const notification: Notification = { id, thread: id, receiver, createdMs, reports, unrecorded: false };
  return { k: "notification", notification };
};

const job: CommandJob = {
  id: "i1-a/drain",
  command: "drain",
  trigger: "hot",
  labels: on("a"),
  severity: "critical",
  alert: "i1-a",
  incident: "i1",
  evidence: "x = 85",
};

function buildStates(entries: Iterable<JournalRecord>): AlertStates {
  const states = new AlertStates();
  for (const entry of entries) states.apply(entry);
  return states;
}

test("an incident keeps only its most recently ended alerts when hosts keep joining under new names", () => {
  const states = buildStates([createOpenedRecord("i1")]);
  for (let i = 0; i < ENDED_MAX + 3; i++) {
    states.apply({ k: "fired", alert: createFiredAlert(`h${i}`, "i1", i + 1) });
    states.apply(createEndedRecord(`h${i}`));
  }
  const incident = states.incidents.get("i1");
  const hosts = [...(incident?.ended.values() ?? [])].map(({ alert }) => alert.labels["host"]);
  expect([hosts.length, hosts[0], hosts.at(-1)]).toEqual([ENDED_MAX, "h3", `h${ENDED_MAX + 2}`]);
  expect(incident?.total).toBe(ENDED_MAX + 3);
});

const note: Note = {
  id: "n1",
  cluster: "khab",
  host: "a",
  incident: "",
  text: "fan ordered",
  by: "eva",
  atMs: 4_000,
  closedMs: 0,
};

const ALL: readonly JournalRecord[] = [
  { k: "reset", version: JOURNAL_VERSION, sequence: 4 },
  { k: "time", timeMs: 5_000 },
  {
    k: "pending",
    trigger: "hot",
    condition: "x > 70",
    activeAtMs: 4_000,
    series: ["p", "q", "r"].map((host) => on(host)),
  },
  { k: "cleared", trigger: "hot", series: [on("r"), on("nobody")] },
  { k: "cleared", trigger: "nothing", series: [on("r")] },
  createEndedRecord("nobody"),
  createOpenedRecord("i1"),
  { k: "fired", alert: createFiredAlert("a", "i1") },
  { k: "fired", alert: createFiredAlert("b", "i1", 2) },
  createOpenedRecord("i2"),
  { k: "fired", alert: { ...createFiredAlert("a", "i2"), labels: on("a", "other") } },
  createEndedRecord("b"),
  createNotificationRecord("n1", [createReport("firing", "i1")]),
  {
    k: "command-problem",
    incident: "i1",
    problem: { command: "drain", labels: on("a"), reason: "it failed", alert: "i1-a", atMs: 3_000, sequence: 4 },
  },
  createNotificationRecord("n2", [createReport("firing", "i1")], "night"),
  {
    k: "acknowledged",
    id: "i1",
    acknowledgement: { by: "eva", note: "fan ordered", atMs: 4_000, untilMs: 0, covers: [1] },
  },
  { k: "acknowledged", id: "nothing" },
  { k: "message", incident: "i1", receiver: "chat", message: "m1" },
  { k: "message", incident: "nothing", receiver: "chat", message: "m2" },
  {
    k: "silence",
    silence: { id: "s1", kind: "silence", filter: { hosts: ["a"] }, fromMs: 0, untilMs: 9, by: "eva", why: "BIOS" },
  },
  { k: "note", note },
  { k: "note", note: { ...note, id: "n2" } },
  { k: "note", note: { ...note, id: "n2", closedMs: 9_000 } },
  { k: "note", note: { ...note, id: "n3" } },
  { k: "note-removed", id: "n3" },
  { k: "request", request: { id: "note request-1", result: "n1" } },
  { k: "report", timeMs: 1_000 },
  { k: "command", job },
  { k: "command", job: { ...job, id: "i1-b/drain" } },
  { k: "command-started", id: "i1-a/drain" },
  { k: "command-started", id: "unknown" },
  { k: "command-ended", id: "i1-a/drain", atMs: 6_000, hasWorked: true },
  { k: "command-verified", id: "i1-a/drain", hasHelped: false },
  { k: "command-unhelpful", command: "drain", runs: 2, lastMs: 6_000 },
  { k: "resource", resource: "drain@khab", usedUpMs: 6_000 },
  {
    k: "event",
    event: { ...createFiredAlert("a", "i1"), sequence: 5, timeMs: 5_000, kind: "fired", message: "m", details: {} },
  },
];

test("a snapshot restores the same state", () => {
  const states = buildStates(ALL);
  const copy = buildStates(JSON.parse(JSON.stringify([...states.snapshot()])));
  expect(copy).toEqual(states);
  expect([...copy.allActive()]).toEqual([...states.allActive()]);
  expect([...copy.allActive()].length).toBe(4);
  expect([...copy.snapshot()]).toEqual([...states.snapshot()]);
  expect(copy.sequence).toBe(5);
  expect(copy.commands.runs.get("i1-a/drain")).toMatchObject({ phase: "worked", endedMs: 6_000, hasHelped: false });
  expect(copy.commands.unhelpful.get("drain")?.runs).toBe(2);
  expect(copy.commands.exhaustedResources.get("drain@khab")).toBe(6_000);
  expect(copy.silences.get("s1")?.why).toBe("BIOS");
  expect([[...copy.openNotes.keys()], [...copy.closedNotes.keys()]]).toEqual([["n1"], ["n2"]]);
  expect(copy.requests.get("note request-1")?.result).toBe("n1");
  expect(copy.incidents.get("i1")).toMatchObject({
    total: 2,
    clearedMs: 0,
    acknowledgement: { by: "eva" },
    notified: new Map([
      ["ops", expect.objectContaining({ first: "n1", state: "firing" })],
      ["night", expect.objectContaining({ first: "n2" })],
    ]),
    problems: [expect.objectContaining({ reason: "it failed" })],
    informed: new Map([["night", { lastMs: 3_000, count: 1, sequence: 4 }]]),
    messages: new Map([["chat", "m1"]]),
  });
});

test("a snapshot replaces all earlier state", () => {
  const states = buildStates(ALL);
  states.apply({ k: "reset", version: JOURNAL_VERSION, sequence: 9 });
  expect(states).toEqual(buildStates([{ k: "reset", version: JOURNAL_VERSION, sequence: 9 }]));
});

test("an incident clears when its last alert ends, and counts how often it fires again", () => {
  const states = buildStates(ALL);
  states.apply({ k: "cleared", trigger: "hot", series: [on("p"), on("q")] });
  states.apply(createEndedRecord("a"));
  const incident = states.incidents.get("i1");
  expect([...states.allActive()].map(({ labels }) => labels)).toEqual([on("a", "other")]);
  expect(incident).toMatchObject({ clearedMs: 9_000, returns: 0, total: 2, firing: new Map() });
  states.apply({ k: "fired", alert: createFiredAlert("a", "i1", 7) });
  expect(incident).toMatchObject({ clearedMs: 0, returns: 1, total: 2 });
  states.apply({ k: "fired", alert: createFiredAlert("c", "i1", 8) });
  expect(incident).toMatchObject({ returns: 1, total: 3 });
  states.apply({ k: "incident-closed", id: "i1" });
  expect([...states.incidents.keys()]).toEqual(["i2"]);
});

test("counts each receiver's notifications in the last hour, excluding retries", () => {
  const states = buildStates(ALL);
  states.apply(createNotificationRecord("n1", [createReport("firing", "i1")]));
  states.apply(createNotificationRecord("n3", [], "ops", 3_000 + HOUR_MS - 1));
  expect(states.recent).toEqual(
    new Map([
      ["ops", [3_000, 3_000 + HOUR_MS - 1]],
      ["night", [3_000]],
    ]),
  );
  states.apply(createNotificationRecord("n4", [], "ops", 3_000 + HOUR_MS));
  expect(states.recent.get("ops")).toEqual([3_000 + HOUR_MS - 1, 3_000 + HOUR_MS]);
});

describe("an undelivered problem notification", () => {
  const getFirst = (states: AlertStates, receiver: string) => states.incidents.get("i1")?.notified.get(receiver);

  test("suppresses the corresponding recovery notification", () => {
    const states = buildStates(ALL);
    states.apply({ k: "notification-done", id: "n1", delivered: false });
    expect(getFirst(states, "ops")?.isUndelivered).toBe(true);
    expect(getFirst(states, "night")?.isUndelivered).toBeUndefined();
  });

  test("removes only the matching recovery from the queued notifications once the incident has cleared", () => {
    const states = buildStates([...ALL, createEndedRecord("a")]);
    const end = createReport("ended", "i1");
    const other = createReport("ended", "i2");
    for (const waiting of [
      createNotificationRecord("n3", [end]),
      createNotificationRecord("n4", [end, other]),
      createNotificationRecord("n5", [end], "night"),
    ]) {
      states.apply(waiting);
    }
    states.apply({ k: "notification-done", id: "n1", delivered: false });
    expect([...states.notifications.values()].map(({ id, reports }) => [id, reports.length])).toEqual([
      ["n2", 1],
      ["n4", 1],
      ["n5", 1],
    ]);
    expect(states.notifications.get("n4")?.reports).toEqual([other]);
  });

  test("is distinguished from a delivered notification, which leaves the incident unchanged", () => {
    const states = buildStates(ALL);
    states.apply({ k: "notification-done", id: "n1", delivered: true });
    states.apply({ k: "notification-done", id: "unknown", delivered: false });
    expect(getFirst(states, "ops")?.isUndelivered).toBeUndefined();
    expect([...states.notifications.keys()]).toEqual(["n2"]);
  });
});
