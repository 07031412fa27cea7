import { expect, test } from "vitest";
import { MINUTE_MS } from "../../../../core/model/util/duration.js";
import { notesOf, timelineOf } from "../../../../viewer/http/views/timeline.js";
import { makeAlert, makeEvent, makeIncident, makeSilence } from "../../../support/alerts.js";

const at = (minutes: number) => 1_700_000_000_000 + minutes * MINUTE_MS;
const DAY = { fromMs: at(0), toMs: at(1_440) };
const NOTHING = { alerts: [], incidents: [], silences: [], notes: [], events: [] };
const on = (host: string) => ({ cluster: "khab", host, rack: "r4" });

const fired = (minutes: number, host = "cn1", incident = "i1") =>
  makeEvent({ timeMs: at(minutes), labels: on(host), incident });
const resolved = (minutes: number, host = "cn1", incident = "i1") =>
  makeEvent({ timeMs: at(minutes), labels: on(host), incident, kind: "resolved" });

test("an incident lasts from its first alert to the end of its last one", () => {
  const events = [resolved(50, "cn2"), resolved(40), fired(12, "cn2"), fired(10)];
  expect(timelineOf({ ...NOTHING, events }, DAY)).toEqual([
    {
      kind: "alert",
      id: "i1",
      trigger: "cpu-too-hot",
      severity: "critical",
      cluster: "khab",
      hosts: ["cn1", "cn2"],
      place: "2 hosts in rack r4: cn[1-2]",
      fromMs: at(10),
      toMs: at(50),
      isHandled: false,
    },
  ]);
});

test.each([
  ["is still firing", [makeAlert({ labels: on("cn1"), incident: "i1", firedAtMs: at(10) })], [fired(10)], [at(10), 0]],
  ["fired before all events", [], [resolved(40), fired(20, "cn9", "i9")], [at(20), at(40)]],
  ["has been firing since before all events", [makeAlert({ incident: "i1", firedAtMs: at(-900) })], [], [at(-900), 0]],
])("an alert that %s", (_what, alerts, events, [fromMs, toMs]) => {
  const spans = timelineOf({ ...NOTHING, alerts, events }, DAY);
  expect(spans.find(({ id }) => id === "i1")).toMatchObject({ fromMs, toMs });
});

test("an incident that fired several times has a span for each time, and none in between", () => {
  const alerts = [makeAlert({ labels: on("cn1"), incident: "i1", firedAtMs: at(50) })];
  const events = [fired(50), resolved(30, "cn2"), resolved(20), fired(15, "cn2"), fired(10)];
  const spans = timelineOf({ ...NOTHING, alerts, events }, DAY);
  expect(spans.map(({ id, hosts, fromMs, toMs }) => [id, hosts, fromMs, toMs])).toEqual([
    ["i1", ["cn1"], at(50), 0],
    ["i1", ["cn1", "cn2"], at(10), at(30)],
  ]);
});

test("an alert whose end was not recorded is left out, and so is a pending one", () => {
  const alerts = [makeAlert({ state: "pending", incident: "", firedAtMs: 0 })];
  expect(timelineOf({ ...NOTHING, alerts, events: [fired(10)] }, DAY)).toEqual([]);
});

test.each([
  ["a time after it", { fromMs: at(41), toMs: at(60) }, []],
  ["a time that it reaches into", { fromMs: at(39), toMs: at(60) }, ["i1"]],
  ["another cluster", { ...DAY, cluster: "lab" }, []],
  ["its cluster", { ...DAY, cluster: "khab" }, ["i1"]],
  ["another host", { ...DAY, cluster: "khab", host: "cn2" }, []],
  ["its host", { ...DAY, cluster: "khab", host: "cn1" }, ["i1"]],
])("asked for %s", (_what, range, ids) => {
  const spans = timelineOf({ ...NOTHING, events: [resolved(40), fired(10)] }, range);
  expect(spans.map(({ id }) => id)).toEqual(ids);
});

const ACKNOWLEDGED = { by: "eva", note: "", atMs: at(20), untilMs: 0, covered: 1 };

test.each([
  ["acknowledged", { acknowledgement: ACKNOWLEDGED }, true],
  ["acknowledged, with an alert since", { firing: 2, acknowledgement: ACKNOWLEDGED }, false],
  ["silenced as a whole", { firing: 2, suppressed: [{ reason: "silenced by eva", count: 2 }] }, true],
  ["silenced in part", { firing: 2, suppressed: [{ reason: "silenced by eva", count: 1 }] }, false],
])("an incident that is %s", (_what, fields, isHandled) => {
  const alerts = [makeAlert({ incident: "i1", firedAtMs: at(10) })];
  const [span] = timelineOf({ ...NOTHING, alerts, incidents: [makeIncident({ id: "i1", ...fields })] }, DAY);
  expect(span?.isHandled).toBe(isHandled);
});

test("current silences, and past ones with their actual end", () => {
  const iso = (minutes: number) => new Date(at(minutes)).toISOString();
  const silenced = (silence: string, from: number, until: number) =>
    makeEvent({
      kind: "silenced",
      timeMs: at(from),
      details: { silence, what: "rack r4", kind: "maintenance", from: iso(from), until: iso(until) },
    });
  const events = [
    makeEvent({ kind: "silence-ended", timeMs: at(45), details: { silence: "s1" } }),
    silenced("s2", 20, 50),
    silenced("s1", 10, 90),
  ];
  const silences = [makeSilence({ id: "s3", fromMs: at(30), untilMs: at(2_000) })];
  const spans = timelineOf({ ...NOTHING, silences, events }, DAY);
  expect(spans.map(({ id, kind, fromMs, toMs }) => [id, kind, fromMs, toMs])).toEqual([
    ["s3", "silence", at(30), at(2_000)],
    ["s2", "maintenance", at(20), at(50)],
    ["s1", "maintenance", at(10), at(45)],
  ]);
});

test("notes that the collector still has, and older ones from their events", () => {
  const noted = (minutes: number, note: string, minute?: number) =>
    makeEvent({
      kind: "noted",
      timeMs: at(minutes),
      labels: {},
      incident: "",
      details: { note, by: "op1", ...(minute !== undefined && { at: new Date(at(minute)).toISOString() }) },
    });
  const ended = (note: string, details = {}) =>
    makeEvent({ kind: "note-ended", timeMs: at(90), details: { note, ...details } });
  const events = [
    ended("removed", { removed: "true" }),
    ended("closed"),
    noted(60, "cut", 20),
    noted(50, "removed", 10),
    noted(40, "open"),
    noted(30, "closed"),
  ];
  const about = { cluster: "khab", host: "cn1", incident: "", text: "", by: "op1" };
  const notes = [{ ...about, id: "open", atMs: at(40), closedMs: 0 }];
  const shown = (range: object) =>
    notesOf({ ...NOTHING, events, notes }, { ...DAY, ...range }).map(({ id, atMs, closedMs }) => [id, atMs, closedMs]);
  expect(shown({})).toEqual([
    ["cut", at(20), at(20)],
    ["open", at(40), 0],
    ["closed", at(30), at(90)],
  ]);
  expect(shown({ cluster: "khab", host: "cn2" }).map(([id]) => id)).toEqual(["cut", "closed"]);
  expect(shown({ fromMs: at(35) }).map(([id]) => id)).toEqual(["open"]);
});

test.each([
  ["critical", "at-once", undefined],
  ["critical", "weekly", undefined],
  ["warning", "at-once", undefined],
  ["warning", "weekly", true],
  ["info", "never", true],
] as const)("an alert that is %s and sent %s is quiet: %s", (severity, sending, isQuiet) => {
  const source = {
    alerts: [makeAlert({ severity, incident: "i1" })],
    incidents: [makeIncident({ id: "i1", sending })],
  };
  expect(timelineOf({ ...NOTHING, ...source }, DAY).map((span) => span.isQuiet)).toEqual([isQuiet]);
});
