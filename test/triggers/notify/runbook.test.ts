import { expect, test } from "vitest";
import { convertReport } from "../../../triggers/notify/alertmanager/receiver.js";
import { getNotificationFields } from "../../../triggers/notify/json.js";
import { formatNotification } from "../../../triggers/notify/text.js";
import type { IncidentReport } from "../../../triggers/state/incident.js";
import { createNotification, ended, item, SITE } from "./notifications.js";

const BUILT_IN_RUNBOOK = { runbook: "/runbooks/cpu-too-hot" };
const SITE_WITHOUT_URL = { ...SITE, link: "" };
const renderBody = (changes: Partial<IncidentReport>, site = SITE) =>
  formatNotification(createNotification({ ...BUILT_IN_RUNBOOK, ...changes }), site).body;

test("links to the runbook page, passing the host for use in its commands", () => {
  expect(renderBody({})).toContain("Runbook:   https://monitor.example/runbooks/cpu-too-hot?host=node3\n");
  expect(renderBody({ items: [item, item] })).toContain("Runbook:   https://monitor.example/runbooks/cpu-too-hot\n");
});

test("shows a command that prints the runbook if no web URL is configured", () => {
  expect(renderBody({}, SITE_WITHOUT_URL)).toContain("Runbook:   grate runbook cpu-too-hot node3\n");
});

test("omits unusual host names from both the runbook link and the command", () => {
  const hostile = { items: [{ ...item, labels: { host: "x; reboot" } }] };
  expect(renderBody(hostile)).toContain("/runbooks/cpu-too-hot\n");
  expect(renderBody(hostile, SITE_WITHOUT_URL)).toContain("Runbook:   grate runbook cpu-too-hot\n");
});

test("omits the runbook from recovery notifications", () => {
  expect(renderBody(ended)).not.toContain("Runbook");
});

test("passes the runbook's URL to programs, if the runbook has one", () => {
  const report = createNotification(BUILT_IN_RUNBOOK).reports[0] as IncidentReport;
  const getJsonRunbook = (site: typeof SITE) =>
    getNotificationFields(createNotification(BUILT_IN_RUNBOOK), site).incidents[0]?.runbook;
  const getAnnotation = (site: typeof SITE) => convertReport(report, site, 0)[0]?.annotations["runbook_url"];
  expect([getJsonRunbook(SITE), getAnnotation(SITE)]).toEqual(
    Array(2).fill("https://monitor.example/runbooks/cpu-too-hot"),
  );
  expect([getJsonRunbook(SITE_WITHOUT_URL), getAnnotation(SITE_WITHOUT_URL) ?? ""]).toEqual(["", ""]);
});
