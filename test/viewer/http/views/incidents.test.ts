import { expect, test } from "vitest";
import type { Alert, AlertEvent } from "../../../../core/model/alerts/alert.js";
import { MINUTE_MS } from "../../../../core/model/util/duration.js";
import { buildIncidentHistory } from "../../../../viewer/http/views/incident-history.js";
import { buildIncidentsResponse, type IncidentsSource } from "../../../../viewer/http/views/incidents.js";
import { makeAlert, makeEvent, makeIncident } from "../../../support/alerts.js";

const toTimeMs = (minutes: number) => 1_700_000_000_000 + minutes * MINUTE_MS;
const HOUR = { fromMs: toTimeMs(0), toMs: toTimeMs(60) };
const NO_DATA = { alerts: [], incidents: [], silences: [], notes: [], events: [], activeTriggers: undefined };
const CN1 = { cluster: "khab", host: "cn1" };

const createEvent = (minutes: number, kind: AlertEvent["kind"], fields: Partial<AlertEvent> = {}) =>
  makeEvent({ timeMs: toTimeMs(minutes), kind, labels: CN1, incident: "i1", ...fields });

test("lists firing incidents by severity and recency, then those that ended in the range, newest first", () => {
  const createAlert = (incident: string, severity: "critical" | "warning", minutes: number) =>
    makeAlert({ incident, severity, firedAtMs: toTimeMs(minutes), labels: { cluster: "khab", host: incident } });
  const alerts = [
    createAlert("old", "critical", -900),
    createAlert("mild", "warning", 50),
    createAlert("new", "critical", 40),
  ];
  const createEndedEvents = (incident: string, from: number, to: number) => [
    createEvent(to, "resolved", { incident }),
    createEvent(from, "fired", { incident }),
  ];
  const events = [
    ...createEndedEvents("second", 20, 30),
    ...createEndedEvents("first", 5, 10),
    ...createEndedEvents("before", -30, -20),
  ];
  const result = buildIncidentsResponse({ ...NO_DATA, alerts, events }, HOUR, false);
  expect(result.incidents.map(({ id, state }) => `${id} ${state}`)).toEqual([
    "new firing",
    "old firing",
    "mild firing",
    "second over",
    "first over",
  ]);
  expect(result.last).toEqual({ trigger: "cpu-too-hot", place: "cn1", toMs: toTimeMs(30) });
});

test("a single-alert incident includes the evidence, the host's threshold and a chart", () => {
  const evidence = "cpu_temp = 95 Celsius (limit 88)";
  const alerts = [makeAlert({ labels: CN1, condition: "cpu_temp > $limit", evidence, firedAtMs: toTimeMs(10) })];
  expect(buildIncidentsResponse({ ...NO_DATA, alerts }, HOUR, false).incidents).toMatchObject([
    {
      condition: "cpu_temp > 88",
      evidence,
      hosts: ["cn1"],
      place: "cn1",
      count: 1,
      chart: { query: 'cpu_temp{cluster="khab", host="cn1"}', limit: 88 },
    },
  ]);
});

test("an incident reports the `for` duration in effect when it fired, not the trigger's current duration", () => {
  const alerts = [makeAlert({ labels: CN1, incident: "i1", firedAtMs: toTimeMs(10) })];
  const hot = {
    name: "cpu-too-hot",
    severity: "critical",
    condition: "cpu_temp > 70",
    recover: "",
    forMs: 900_000,
  } as const;
  const activeTriggers = { triggers: [hot], receivers: 0 };
  const getForMs = (source: Partial<IncidentsSource>) =>
    buildIncidentsResponse({ ...NO_DATA, activeTriggers, ...source }, HOUR, false).incidents.map(({ forMs }) => forMs);
  expect(getForMs({ alerts, incidents: [makeIncident({ id: "i1", forMs: 300_000 })] })).toEqual([300_000]);
  expect(getForMs({ alerts })).toEqual([0]);
  // If the incident ended long ago, only its events are known.
  const [fired, resolved] = [createEvent(20, "fired", { details: { forMs: "300000" } }), createEvent(30, "resolved")];
  expect(getForMs({ events: [resolved, fired] })).toEqual([300_000]);
  expect(buildIncidentsResponse({ ...NO_DATA, activeTriggers }, HOUR, false)).toMatchObject({
    triggers: [hot.name],
    hasNoReceivers: true,
  });
});

test("several alerts form one incident, which has no evidence of its own", () => {
  const alerts = ["cn1", "cn2"].map((host) =>
    makeAlert({ labels: { cluster: "khab", host }, firedAtMs: toTimeMs(10) }),
  );
  const [incident] = buildIncidentsResponse({ ...NO_DATA, alerts }, HOUR, false).incidents;
  expect(incident).toMatchObject({
    evidence: "",
    hosts: ["cn1", "cn2"],
    cluster: "khab",
    place: "2 hosts: cn[1-2]",
    count: 2,
  });
});

test("alerts that fire again join the same incident, which excludes the time when they were not firing", () => {
  const alerts = [makeAlert({ labels: CN1, incident: "i1", firedAtMs: toTimeMs(50) })];
  const others = ["cn2", "cn3"].map((host) => ({ labels: { cluster: "khab", host } }));
  const events = [
    createEvent(50, "fired"),
    createEvent(35, "resolved", others[0]),
    createEvent(30, "resolved"),
    createEvent(20, "fired", others[0]),
    createEvent(10, "fired"),
    createEvent(5, "resolved", others[1]),
    createEvent(1, "fired", others[1]),
  ];
  expect(buildIncidentsResponse({ ...NO_DATA, alerts, events }, HOUR, false).incidents[0]?.spans).toEqual([
    { fromMs: toTimeMs(1), toMs: toTimeMs(5) },
    { fromMs: toTimeMs(10), toMs: toTimeMs(35) },
    { fromMs: toTimeMs(50), toMs: 0 },
  ]);
});

test("reports who was notified and when, and why others were not", () => {
  const alerts = [makeAlert({ labels: CN1, incident: "i1", firedAtMs: toTimeMs(10) })];
  const createSentEvent = (minutes: number, receiver: string) =>
    createEvent(minutes, "notification-sent", { details: { receiver, recipients: `${receiver}@example.org` } });
  const createFailedEvent = (minutes: number, receiver: string) =>
    createEvent(minutes, "notification-failed", { details: { receiver, error: "mailbox full" } });
  const events = [
    createSentEvent(40, "ops"),
    createFailedEvent(30, "chat"),
    createFailedEvent(20, "ops"),
    createSentEvent(11, "chat"),
    createSentEvent(10, "ops"),
  ];
  const status = makeIncident({ id: "i1", notified: [{ receiver: "boss", lastMs: toTimeMs(9), isEnded: false }] });
  const [incident] = buildIncidentsResponse({ ...NO_DATA, alerts, events, incidents: [status] }, HOUR, false).incidents;
  expect(incident?.notified).toEqual([
    { receiver: "ops", timesMs: [toTimeMs(40), toTimeMs(10)], error: "" },
    { receiver: "chat", timesMs: [toTimeMs(11)], error: "mailbox full" },
    { receiver: "boss", timesMs: [toTimeMs(9)], error: "" },
  ]);
});

test("does not list a pending alert as an incident", () => {
  const alerts = [makeAlert({ labels: CN1, state: "pending", incident: "", firedAtMs: 0, activeAtMs: toTimeMs(55) })];
  const result = buildIncidentsResponse({ ...NO_DATA, alerts }, HOUR, false);
  expect(result.incidents).toEqual([]);
  expect(result.pending).toEqual([
    {
      trigger: "cpu-too-hot",
      place: "cn1 (khab)",
      evidence: "cpu_temp = 85 Celsius",
      activeAtMs: toTimeMs(55),
      count: 1,
    },
  ]);
  const [alert] = alerts.filter(({ state }) => state === "pending") as [Alert];
  const many = Array.from({ length: 120 }, (_, i) => ({ ...alert, labels: { cluster: "khab", host: `cn${i + 1}` } }));
  expect(buildIncidentsResponse({ ...NO_DATA, alerts: many }, HOUR, false).pending).toMatchObject([
    { place: "120 hosts: cn[1-120] (khab)", count: 120 },
  ]);
});

test("omits some incidents if there are too many, and reports the omission", () => {
  const events = Array.from({ length: 600 }, (_, i) => [
    createEvent(30, "resolved", { incident: `i${i}` }),
    createEvent(20, "fired", { incident: `i${i}` }),
  ]).flat();
  const result = buildIncidentsResponse({ ...NO_DATA, events }, HOUR, false);
  expect([result.incidents.length, result.isCut]).toEqual([500, true]);
});

test("an incident's history merges simultaneous events, and keeps the messages of standalone events", () => {
  const hosts = ["cn1", "cn2", "cn3"].map((host) => ({ cluster: "khab", host }));
  const events = [
    createEvent(30, "resolved", { message: "cleared" }),
    createEvent(12, "notification-sent", { message: "notified ops", details: { receiver: "ops" } }),
    createEvent(11, "fired", { incident: "other" }),
    ...hosts.map((labels) => createEvent(10, "fired", { labels })),
  ];
  expect(buildIncidentHistory(events, "i1")).toEqual([
    { timeMs: toTimeMs(10), kind: "fired", count: 3, place: "3 hosts: cn[1-3]", message: "", details: {} },
    {
      timeMs: toTimeMs(12),
      kind: "notification-sent",
      count: 1,
      place: "cn1",
      message: "notified ops",
      details: { receiver: "ops" },
    },
    { timeMs: toTimeMs(30), kind: "resolved", count: 1, place: "cn1", message: "cleared", details: {} },
  ]);
});
