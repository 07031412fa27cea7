import { expect, test } from "vitest";
import { MINUTE_MS } from "../../../../core/model/util/duration.js";
import { buildTimeline, listNotes } from "../../../../viewer/http/views/timeline.js";
import { makeAlert, makeEvent, makeIncident, makeSilence } from "../../../support/alerts.js";

const toTimeMs = (minutes: number) => 1_700_000_000_000 + minutes * MINUTE_MS;
const DAY = { fromMs: toTimeMs(0), toMs: toTimeMs(1_440) };
const NO_DATA = { alerts: [], incidents: [], silences: [], notes: [], events: [] };
const createHostLabels = (host: string) => ({ cluster: "khab", host, rack: "r4" });

const createFiredEvent = (minutes: number, host = "cn1", incident = "i1") =>
  makeEvent({ timeMs: toTimeMs(minutes), labels: createHostLabels(host), incident });
const createResolvedEvent = (minutes: number, host = "cn1", incident = "i1") =>
  makeEvent({ timeMs: toTimeMs(minutes), labels: createHostLabels(host), incident, kind: "resolved" });

test("an incident spans from the start of its first alert to the end of its last", () => {
  const events = [
    createResolvedEvent(50, "cn2"),
    createResolvedEvent(40),
    createFiredEvent(12, "cn2"),
    createFiredEvent(10),
  ];
  expect(buildTimeline({ ...NO_DATA, events }, DAY)).toEqual([
    {
      kind: "alert",
      id: "i1",
      trigger: "cpu-too-hot",
      severity: "critical",
      cluster: "khab",
      hosts: ["cn1", "cn2"],
      place: "2 hosts in rack r4: cn[1-2]",
      fromMs: toTimeMs(10),
      toMs: toTimeMs(50),
      isHandled: false,
    },
  ]);
});

test.each([
  [
    "is still firing",
    [makeAlert({ labels: createHostLabels("cn1"), incident: "i1", firedAtMs: toTimeMs(10) })],
    [createFiredEvent(10)],
    [toTimeMs(10), 0],
  ],
  [
    "fired before all events",
    [],
    [createResolvedEvent(40), createFiredEvent(20, "cn9", "i9")],
    [toTimeMs(20), toTimeMs(40)],
  ],
  [
    "has been firing since before all events",
    [makeAlert({ incident: "i1", firedAtMs: toTimeMs(-900) })],
    [],
    [toTimeMs(-900), 0],
  ],
])("builds the span of an alert that %s", (_label, alerts, events, [fromMs, toMs]) => {
  const spans = buildTimeline({ ...NO_DATA, alerts, events }, DAY);
  expect(spans.find(({ id }) => id === "i1")).toMatchObject({ fromMs, toMs });
});

test("an incident that fired several times has a separate span for each occurrence", () => {
  const alerts = [makeAlert({ labels: createHostLabels("cn1"), incident: "i1", firedAtMs: toTimeMs(50) })];
  const events = [
    createFiredEvent(50),
    createResolvedEvent(30, "cn2"),
    createResolvedEvent(20),
    createFiredEvent(15, "cn2"),
    createFiredEvent(10),
  ];
  const spans = buildTimeline({ ...NO_DATA, alerts, events }, DAY);
  expect(spans.map(({ id, hosts, fromMs, toMs }) => [id, hosts, fromMs, toMs])).toEqual([
    ["i1", ["cn1"], toTimeMs(50), 0],
    ["i1", ["cn1", "cn2"], toTimeMs(10), toTimeMs(30)],
  ]);
});

test("omits pending alerts and alerts whose end was not recorded", () => {
  const alerts = [makeAlert({ state: "pending", incident: "", firedAtMs: 0 })];
  expect(buildTimeline({ ...NO_DATA, alerts, events: [createFiredEvent(10)] }, DAY)).toEqual([]);
});

test.each([
  ["a later range", { fromMs: toTimeMs(41), toMs: toTimeMs(60) }, []],
  ["an overlapping range", { fromMs: toTimeMs(39), toMs: toTimeMs(60) }, ["i1"]],
  ["another cluster", { ...DAY, cluster: "lab" }, []],
  ["its cluster", { ...DAY, cluster: "khab" }, ["i1"]],
  ["another host", { ...DAY, cluster: "khab", host: "cn2" }, []],
  ["its host", { ...DAY, cluster: "khab", host: "cn1" }, ["i1"]],
])("filters an incident when queried for %s", (_label, range, ids) => {
  const spans = buildTimeline({ ...NO_DATA, events: [createResolvedEvent(40), createFiredEvent(10)] }, range);
  expect(spans.map(({ id }) => id)).toEqual(ids);
});

const ACKNOWLEDGED = { by: "eva", note: "", atMs: toTimeMs(20), untilMs: 0, covered: 1 };

test.each([
  ["acknowledged", { acknowledgement: ACKNOWLEDGED }, true],
  ["acknowledged but has a newer alert", { firing: 2, acknowledgement: ACKNOWLEDGED }, false],
  ["fully silenced", { firing: 2, suppressed: [{ reason: "silenced by eva", count: 2 }] }, true],
  ["partly silenced", { firing: 2, suppressed: [{ reason: "silenced by eva", count: 1 }] }, false],
])("determines whether an incident is handled when it is %s", (_label, fields, isHandled) => {
  const alerts = [makeAlert({ incident: "i1", firedAtMs: toTimeMs(10) })];
  const [span] = buildTimeline({ ...NO_DATA, alerts, incidents: [makeIncident({ id: "i1", ...fields })] }, DAY);
  expect(span?.isHandled).toBe(isHandled);
});

test("includes active silences, and past silences with their actual end times", () => {
  const toIsoString = (minutes: number) => new Date(toTimeMs(minutes)).toISOString();
  const createSilenceEvent = (silence: string, from: number, until: number) =>
    makeEvent({
      kind: "silenced",
      timeMs: toTimeMs(from),
      details: { silence, what: "rack r4", kind: "maintenance", from: toIsoString(from), until: toIsoString(until) },
    });
  const events = [
    makeEvent({ kind: "silence-ended", timeMs: toTimeMs(45), details: { silence: "s1" } }),
    createSilenceEvent("s2", 20, 50),
    createSilenceEvent("s1", 10, 90),
  ];
  const silences = [makeSilence({ id: "s3", fromMs: toTimeMs(30), untilMs: toTimeMs(2_000) })];
  const spans = buildTimeline({ ...NO_DATA, silences, events }, DAY);
  expect(spans.map(({ id, kind, fromMs, toMs }) => [id, kind, fromMs, toMs])).toEqual([
    ["s3", "silence", toTimeMs(30), toTimeMs(2_000)],
    ["s2", "maintenance", toTimeMs(20), toTimeMs(50)],
    ["s1", "maintenance", toTimeMs(10), toTimeMs(45)],
  ]);
});

test("includes notes that the collector still has, and rebuilds older ones from their events", () => {
  const createNoteEvent = (minutes: number, note: string, minute?: number) =>
    makeEvent({
      kind: "noted",
      timeMs: toTimeMs(minutes),
      labels: {},
      incident: "",
      details: { note, by: "op1", ...(minute !== undefined && { at: new Date(toTimeMs(minute)).toISOString() }) },
    });
  const createNoteEndedEvent = (note: string, details = {}) =>
    makeEvent({ kind: "note-ended", timeMs: toTimeMs(90), details: { note, ...details } });
  const events = [
    createNoteEndedEvent("removed", { removed: "true" }),
    createNoteEndedEvent("closed"),
    createNoteEvent(60, "cut", 20),
    createNoteEvent(50, "removed", 10),
    createNoteEvent(40, "open"),
    createNoteEvent(30, "closed"),
  ];
  const about = { cluster: "khab", host: "cn1", incident: "", text: "", by: "op1" };
  const notes = [{ ...about, id: "open", atMs: toTimeMs(40), closedMs: 0 }];
  const listShownNotes = (range: object) =>
    listNotes({ ...NO_DATA, events, notes }, { ...DAY, ...range }).map(({ id, atMs, closedMs }) => [
      id,
      atMs,
      closedMs,
    ]);
  expect(listShownNotes({})).toEqual([
    ["cut", toTimeMs(20), toTimeMs(20)],
    ["open", toTimeMs(40), 0],
    ["closed", toTimeMs(30), toTimeMs(90)],
  ]);
  expect(listShownNotes({ cluster: "khab", host: "cn2" }).map(([id]) => id)).toEqual(["cut", "closed"]);
  expect(listShownNotes({ fromMs: toTimeMs(35) }).map(([id]) => id)).toEqual(["open"]);
});

test.each([
  ["critical", "at-once", undefined],
  ["critical", "weekly", undefined],
  ["warning", "at-once", undefined],
  ["warning", "weekly", true],
  ["info", "never", true],
] as const)("classifies an alert with severity %s and sending mode %s (quiet: %s)", (severity, sending, isQuiet) => {
  const source = {
    alerts: [makeAlert({ severity, incident: "i1" })],
    incidents: [makeIncident({ id: "i1", sending })],
  };
  expect(buildTimeline({ ...NO_DATA, ...source }, DAY).map((span) => span.isQuiet)).toEqual([isQuiet]);
});
