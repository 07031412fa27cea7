import { expect, test } from "vitest";
import type { HistoryEntry } from "../../../../../viewer/api/incidents.js";
import { formatEntry } from "../../../../../viewer/web/pages/alerts/entry-text.js";

test.each<[HistoryEntry["kind"], Record<string, string>, string]>([
  ["fired", { evidence: "cpu_temp = 95 Celsius" }, "cpu_temp = 95 Celsius"],
  ["fired", {}, "as recorded"],
  ["resolved", { lasted: "45m", evidence: "cpu_temp = 60 Celsius" }, "after 45m: cpu_temp = 60 Celsius"],
  ["expired", { lasted: "7d", reason: "the host left" }, "after 7d: the host left"],
  ["notification-sent", { receiver: "ops", recipients: "ops@example.org" }, "ops (ops@example.org)"],
  ["notification-failed", { receiver: "ops", error: "mailbox full" }, "ops: mailbox full"],
  ["command-started", { command: "drain" }, "drain"],
  ["command-finished", { command: "drain", exitCode: "1", durationMs: "2000" }, "drain, exit code 1, after 2s"],
  ["command-finished", { command: "drain", timedOut: "true", durationMs: "60000" }, "drain, timed out, after 1m"],
  ["command-rejected", { command: "drain", reason: "2 hosts are enough" }, "drain: 2 hosts are enough"],
  ["acknowledged", { by: "eva", ended: "true" }, "as recorded"],
  ["acknowledged", { by: "eva", note: "fan ordered" }, "eva: fan ordered"],
  ["command-unknown", {}, "as recorded"],
])("describes a %s entry with %j", (kind, details, text) => {
  expect(formatEntry({ timeMs: 0, kind, count: 1, place: "cn1", message: "as recorded", details })).toBe(text);
});

test("an entry with several events shows their location", () => {
  const entry = { timeMs: 0, kind: "fired", count: 40, place: "40 hosts in rack 4", message: "", details: {} } as const;
  expect(formatEntry(entry)).toBe("40 hosts in rack 4");
});
