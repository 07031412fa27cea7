import { expect, test } from "vitest";
import { renderMailHtml } from "../../../triggers/notify/email/mail.js";
import type { IncidentReport } from "../../../triggers/state/incident.js";
import { createNotification, ended, fired, HOSTILE, item, SITE } from "./notifications.js";

const renderHtml = (...reports: Partial<IncidentReport>[]) =>
  renderMailHtml(createNotification(...reports), SITE, new Map());

test.each<[string, Partial<IncidentReport>, string]>([
  ["its severity", {}, "FIRING critical</p>"],
  ["its end", ended, 'class="over"'],
  ["a runbook", { runbook: "https://wiki/a?b&c" }, '<a href="https://wiki/a?b&amp;c"'],
  ["the condition", {}, ">cpu_temp over 70 °C for 1m</td>"],
  ["PromQL if nothing else describes the problem", { condition: "a > b" }, ">a &gt; b for 1m</code>"],
  ["a link to the page at the time of the alert", {}, '<a href="https://monitor.example/host/khab/node3?from='],
  ["the trigger's description", { items: [{ ...item, description: "the fan" }] }, ">the fan</p>"],
  ["how to silence the alert", {}, ">grate silence node3 --trigger cpu-too-hot --for 2h --why &quot;...&quot;</code>"],
])("shows %s", (_what, changes, expected) => {
  expect(renderHtml(changes)).toContain(expected);
});

test("escapes untrusted names", () => {
  const labels = { cluster: HOSTILE, host: '"><script>' };
  const hostile = {
    cluster: HOSTILE,
    place: '"><script>',
    runbook: 'https://x/"><script>',
    items: [{ ...item, labels }],
  };
  expect(renderHtml(hostile, hostile)).not.toMatch(/<script|<b>/);
});

test("adds a headline for multiple incidents, and truncates a list of hundreds", () => {
  const html = renderHtml(...Array(100).fill({}));
  expect(html).toContain(">FIRING critical: cpu-too-hot on node3 (khab), and 99 more</h1>");
  expect(html.match(/<h2/g)?.length).toBe(30);
  expect(html).toContain("70 more incidents are not shown here.");
});

test("renders a preformatted message", () => {
  const letter = { subject: "The week", body: "Nothing <happened>.\n" };
  expect(renderMailHtml({ ...fired, reports: [], letter }, SITE, new Map())).toContain("Nothing &lt;happened&gt;.");
});
