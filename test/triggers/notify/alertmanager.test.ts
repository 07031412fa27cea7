import { expect, test } from "vitest";
import { toPostedAlerts } from "../../../triggers/notify/alertmanager/receiver.js";
import { getNotificationFields } from "../../../triggers/notify/json.js";
import { routesSchema } from "../../../triggers/policy/config.js";
import { ruleGroupsSchema } from "../../../triggers/rules/rule-group.js";
import type { Notification } from "../../../triggers/state/incident.js";
import { respondWith, startHttpServer } from "../../support/http-server.js";
import { VirtualClock } from "../../support/virtual-clock.js";
import { Harness, TestReceiver } from "../support/harness.js";
import { AT, createTestReceiver, deliver, report, SITE } from "./notifications.js";

test("sends alerts in the same format as Prometheus", async () => {
  const server = await startHttpServer();
  const am = createTestReceiver(
    { type: "alertmanager", url: `${server.url}/am/` },
    { clock: new VirtualClock(AT + 120_000) },
  );
  expect(await deliver(am)).toMatchObject({ delivered: [`${server.host}/am`] });
  const [request] = server.received;
  expect(request?.path).toBe("/am/api/v2/alerts");
  expect(JSON.parse(request?.body ?? "")).toEqual([
    {
      labels: { alertname: "cpu-too-hot", severity: "critical", cluster: "khab", host: "node3" },
      annotations: { summary: "cpu_temp = 85 Celsius", condition: "cpu_temp > 70, for 1m", incident: "1f-9a3b" },
      startsAt: "2026-11-21T20:01:30.500Z",
      endsAt: "2026-11-21T20:07:00.000Z",
      generatorURL: `https://monitor.example/host/khab/node3?from=${AT / 1_000 - 3_600}&to=${AT / 1_000 + 3_600}`,
    },
  ]);
});

test("a rule's labels are expanded, used for routing, and passed to Alertmanager and programs", async () => {
  const labels = { severity: "page", team: "hpc", where: '{{ $labels.host }} {{ query "y" | first | value }}', x: "" };
  const groups = ruleGroupsSchema.parse([{ name: "g", rules: [{ alert: "too hot", expr: "x > 80", labels }] }]);
  const routes = ["hpc", "web"].map((team) => ({ match: { labels: { team } }, notify: [team] }));
  const receivers = new Map([
    ["hpc", new TestReceiver()],
    ["web", new TestReceiver()],
  ]);
  const config = { routes: routesSchema.parse(routes) };
  const h = await Harness.started({ triggers: [], builtIn: { groups }, receivers, config });
  await h.frame(0, { node1: 90, "node2:y": 7 });
  const sent = [...receivers.values()].map(({ attempts }) => attempts);
  expect(sent.map(({ length }) => length)).toEqual([1, 0]);
  const notification = sent[0]?.[0] as Notification;
  const filled = { cluster: "khab", host: "node1", team: "hpc", where: "node1 7", alertname: "too hot" };
  const [posted] = toPostedAlerts(notification, SITE, h.clock.nowMs());
  expect(posted?.labels).toEqual({ ...filled, severity: "critical" });
  expect(getNotificationFields(notification, SITE).incidents[0]?.alerts[0]?.labels).toEqual(filled);
  expect(h.alerting.alerts()[0]?.added).toMatchObject({ team: "hpc" });
});

test("each receiver gets only its own alerts when a route matches on a rule's label", async () => {
  const labels = { severity: "page", team: "{{ $labels.host }}" };
  const groups = ruleGroupsSchema.parse([{ name: "g", rules: [{ alert: "hot", expr: "x > 80", labels }] }]);
  const names = ["node1", "node2"];
  const routes = names.map((team) => ({ match: { labels: { team } }, notify: [team] }));
  const receivers = new Map(names.map((name) => [name, new TestReceiver()]));
  const config = { routes: routesSchema.parse(routes) };
  const h = await Harness.started({ triggers: [], builtIn: { groups }, receivers, config });
  await h.frame(0, { node1: 90, node2: 90 });
  const getHosts = (notification: Notification) =>
    toPostedAlerts(notification, SITE, h.clock.nowMs()).map(({ labels }) => labels["host"]);
  const sent = names.map((name) => receivers.get(name)?.attempts.flatMap(getHosts));
  expect(sent).toEqual([["node1"], ["node2"]]);
});

test("sends alerts to every Alertmanager in a cluster, even if some of them fail", async () => {
  const [one, two] = [await startHttpServer(), await startHttpServer(respondWith(503))];
  const delivery = await deliver(createTestReceiver({ type: "alertmanager", url: [one.url, two.url] }));
  expect([delivery.delivered, delivery.deferred.map(({ recipient }) => recipient)]).toEqual([[one.host], [two.host]]);
});

test("repeated alerts include current values and the runbook", async () => {
  let firing = [report];
  const server = await startHttpServer((response) => {
    firing = [];
    response.end();
  });
  const getRunbook = (trigger: string) => `https://wiki/${trigger}`;
  const am = createTestReceiver({ type: "alertmanager", url: server.url }, { getRunbook });
  const { signal } = new AbortController();
  await Promise.all([am.repeat?.(() => firing, signal), am.repeat?.(() => firing, signal)]);
  const [first, second] = server.received.map(({ body }) => JSON.parse(body));
  expect(first[0].annotations.runbook_url).toBe("https://wiki/cpu-too-hot");
  expect(second).toEqual([]);
});

test.each([
  [[], "too_small"],
  ["http://u:p@am", "without a user name or password"],
  [["http://am", "http://am/"], "addresses must be unique"],
])("rejects the configuration %j", (url, message) => {
  expect(() => createTestReceiver({ type: "alertmanager", url })).toThrow(message);
});
