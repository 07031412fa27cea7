import { expect, test } from "vitest";
import type { AlertEvent } from "../../../../core/model/alerts/alert.js";
import { MINUTE_MS } from "../../../../core/model/util/duration.js";
import { incidentHistoryOf } from "../../../../viewer/http/views/incident-history.js";
import { type IncidentsSource, incidentsOf } from "../../../../viewer/http/views/incidents.js";
import { makeAlert, makeEvent, makeIncident } from "../../../support/alerts.js";

const at = (minutes: number) => 1_700_000_000_000 + minutes * MINUTE_MS;
const HOUR = { fromMs: at(0), toMs: at(60) };
const NOTHING = { alerts: [], incidents: [], silences: [], notes: [], events: [], inForce: undefined };
const CN1 = { cluster: "khab", host: "cn1" };

const event = (minutes: number, kind: AlertEvent["kind"], fields: Partial<AlertEvent> = {}) =>
  makeEvent({ timeMs: at(minutes), kind, labels: CN1, incident: "i1", ...fields });

test("firing incidents come first, the most severe and newest on top; then those that ended in the range, newest first", () => {
  const alert = (incident: string, severity: "critical" | "warning", minutes: number) =>
    makeAlert({ incident, severity, firedAtMs: at(minutes), labels: { cluster: "khab", host: incident } });
  const alerts = [alert("old", "critical", -900), alert("mild", "warning", 50), alert("new", "critical", 40)];
  const ended = (incident: string, from: number, to: number) => [
    event(to, "resolved", { incident }),
    event(from, "fired", { incident }),
  ];
  const events = [...ended("second", 20, 30), ...ended("first", 5, 10), ...ended("before", -30, -20)];
  const answer = incidentsOf({ ...NOTHING, alerts, events }, HOUR, false);
  expect(answer.incidents.map(({ id, state }) => `${id} ${state}`)).toEqual([
    "new firing",
    "old firing",
    "mild firing",
    "second over",
    "first over",
  ]);
  expect(answer.last).toEqual({ trigger: "cpu-too-hot", place: "cn1", toMs: at(30) });
});

test("a single alert has its evidence, the limit of its host and a chart", () => {
  const evidence = "cpu_temp = 95 Celsius (limit 88)";
  const alerts = [makeAlert({ labels: CN1, condition: "cpu_temp > $limit", evidence, firedAtMs: at(10) })];
  expect(incidentsOf({ ...NOTHING, alerts }, HOUR, false).incidents).toMatchObject([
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

test("it has the time that its own condition had to hold, not that of the current trigger", () => {
  const alerts = [makeAlert({ labels: CN1, incident: "i1", firedAtMs: at(10) })];
  const hot = {
    name: "cpu-too-hot",
    severity: "critical",
    condition: "cpu_temp > 70",
    recover: "",
    forMs: 900_000,
  } as const;
  const inForce = { triggers: [hot], receivers: 0 };
  const forOf = (source: Partial<IncidentsSource>) =>
    incidentsOf({ ...NOTHING, inForce, ...source }, HOUR, false).incidents.map(({ forMs }) => forMs);
  expect(forOf({ alerts, incidents: [makeIncident({ id: "i1", forMs: 300_000 })] })).toEqual([300_000]);
  expect(forOf({ alerts })).toEqual([0]);
  // If it ended long ago, only its events are known.
  const [fired, resolved] = [event(20, "fired", { details: { forMs: "300000" } }), event(30, "resolved")];
  expect(forOf({ events: [resolved, fired] })).toEqual([300_000]);
  expect(incidentsOf({ ...NOTHING, inForce }, HOUR, false)).toMatchObject({
    triggers: [hot.name],
    hasNoReceivers: true,
  });
});

test("several alerts form one incident, which has no evidence of its own", () => {
  const alerts = ["cn1", "cn2"].map((host) => makeAlert({ labels: { cluster: "khab", host }, firedAtMs: at(10) }));
  const [incident] = incidentsOf({ ...NOTHING, alerts }, HOUR, false).incidents;
  expect(incident).toMatchObject({
    evidence: "",
    hosts: ["cn1", "cn2"],
    cluster: "khab",
    place: "2 hosts: cn[1-2]",
    count: 2,
  });
});

test("alerts that fire again belong to the same incident, but not the time in between", () => {
  const alerts = [makeAlert({ labels: CN1, incident: "i1", firedAtMs: at(50) })];
  const others = ["cn2", "cn3"].map((host) => ({ labels: { cluster: "khab", host } }));
  const events = [
    event(50, "fired"),
    event(35, "resolved", others[0]),
    event(30, "resolved"),
    event(20, "fired", others[0]),
    event(10, "fired"),
    event(5, "resolved", others[1]),
    event(1, "fired", others[1]),
  ];
  expect(incidentsOf({ ...NOTHING, alerts, events }, HOUR, false).incidents[0]?.spans).toEqual([
    { fromMs: at(1), toMs: at(5) },
    { fromMs: at(10), toMs: at(35) },
    { fromMs: at(50), toMs: 0 },
  ]);
});

test("who was notified when, and why others were not", () => {
  const alerts = [makeAlert({ labels: CN1, incident: "i1", firedAtMs: at(10) })];
  const sent = (minutes: number, receiver: string) =>
    event(minutes, "notification-sent", { details: { receiver, recipients: `${receiver}@example.org` } });
  const failed = (minutes: number, receiver: string) =>
    event(minutes, "notification-failed", { details: { receiver, error: "mailbox full" } });
  const events = [sent(40, "ops"), failed(30, "chat"), failed(20, "ops"), sent(11, "chat"), sent(10, "ops")];
  const status = makeIncident({ id: "i1", notified: [{ receiver: "boss", lastMs: at(9), isEnded: false }] });
  const [incident] = incidentsOf({ ...NOTHING, alerts, events, incidents: [status] }, HOUR, false).incidents;
  expect(incident?.notified).toEqual([
    { receiver: "ops", timesMs: [at(40), at(10)], error: "" },
    { receiver: "chat", timesMs: [at(11)], error: "mailbox full" },
    { receiver: "boss", timesMs: [at(9)], error: "" },
  ]);
});

test("a condition that has not held long enough is not an incident", () => {
  const alerts = [makeAlert({ labels: CN1, state: "pending", incident: "", firedAtMs: 0, activeAtMs: at(55) })];
  const answer = incidentsOf({ ...NOTHING, alerts }, HOUR, false);
  expect(answer.incidents).toEqual([]);
  expect(answer.pending).toEqual([
    { trigger: "cpu-too-hot", place: "cn1 (khab)", evidence: "cpu_temp = 85 Celsius", activeAtMs: at(55) },
  ]);
});

test("if there are too many incidents, some are left out, and the answer reports it", () => {
  const events = Array.from({ length: 600 }, (_, i) => [
    event(30, "resolved", { incident: `i${i}` }),
    event(20, "fired", { incident: `i${i}` }),
  ]).flat();
  const answer = incidentsOf({ ...NOTHING, events }, HOUR, false);
  expect([answer.incidents.length, answer.isCut]).toEqual([500, true]);
});

test("the history of an incident combines simultaneous events, and keeps the messages of single ones", () => {
  const hosts = ["cn1", "cn2", "cn3"].map((host) => ({ cluster: "khab", host }));
  const events = [
    event(30, "resolved", { message: "cleared" }),
    event(12, "notification-sent", { message: "notified ops", details: { receiver: "ops" } }),
    event(11, "fired", { incident: "other" }),
    ...hosts.map((labels) => event(10, "fired", { labels })),
  ];
  expect(incidentHistoryOf(events, "i1")).toEqual([
    { timeMs: at(10), kind: "fired", count: 3, place: "3 hosts: cn[1-3]", message: "", details: {} },
    {
      timeMs: at(12),
      kind: "notification-sent",
      count: 1,
      place: "cn1",
      message: "notified ops",
      details: { receiver: "ops" },
    },
    { timeMs: at(30), kind: "resolved", count: 1, place: "cn1", message: "cleared", details: {} },
  ]);
});
