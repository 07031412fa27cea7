/** Tests links to other systems in notifications. */
import { expect, test } from "vitest";
import { describeReport, getSite } from "../../../triggers/notify/facts.js";
import { getNotificationFields } from "../../../triggers/notify/json.js";
import { formatNotification } from "../../../triggers/notify/text.js";
import { policySchema } from "../../../triggers/policy/config.js";
import { AT, createNotification, fired, item } from "./notifications.js";

const links = { Logs: "https://l.example/?q={{host}}&from={{from-s}}&to={{to-s}}", Room: "https://r.example/" };
const site = getSite(policySchema.parse({ notifications: { timezone: "UTC" }, links }));
const times = `from=${AT / 1_000 - 3_600}&to=${AT / 1_000 + 3_600}`;

test("links include the host and the time of the alert, in text and in JSON", () => {
  const url = `https://l.example/?q=node3&${times}`;
  expect(formatNotification(fired, site).body).toContain(`\nLogs:      ${url}\nRoom:      https://r.example/\n`);
  expect(getNotificationFields(fired, site).incidents[0]?.links).toEqual([
    { name: "Logs", url },
    { name: "Room", url: "https://r.example/" },
  ]);
});

test("links for a multi-host incident point to the host where it began", () => {
  const later = { ...item, labels: { cluster: "khab", host: "node4" }, activeAtMs: AT + 60_000 };
  const [report] = createNotification({ items: [later, item], count: 2 }).reports;
  const facts = report === undefined ? [] : describeReport(report, site).facts;
  expect(facts.filter(({ isLink }) => isLink)).toEqual([
    { name: "Logs (node3)", value: `https://l.example/?q=node3&${times}`, isLink: true },
    { name: "Room", value: "https://r.example/", isLink: true },
  ]);
});

test.each([
  ["https://l.example/{{hots}}", "expected one of {{host}}, {{cluster}}, {{from}}"],
  ["https://l.example/{{host", "braces do not match"],
  ["logs/{{host}}", "expected a URL"],
  ["javascript:alert({{host}})", "expected a URL"],
  ["https://eva:secret@l.example/", "expected a URL"],
  ["https://{{host}}.example/", "the server name must not contain placeholders"],
  ["https://l.example{{host}}/", "the server name must not contain placeholders"],
])("rejects %s", (url, message) => {
  expect(() => policySchema.parse({ links: { Logs: url } })).toThrow(message);
});

test.each([
  [{ "a\nb": "https://l.example/" }, "the name must be 1 to 40 printable characters"],
  [Object.fromEntries(Array.from({ length: 21 }, (_, i) => [`l${i}`, "https://l.example"])), "at most 20 links"],
])("rejects %j", (invalidLinks, message) => {
  expect(() => policySchema.parse({ links: invalidLinks })).toThrow(message);
});
