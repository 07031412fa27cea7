/** Tests the rules of core/public. test/app/marked-secrets.slow.test.ts tests that every entry point applies them. */
import { expect, test } from "vitest";
import { ALERT_EVENT_KINDS, type AlertEvent } from "../../../core/model/alerts/alert.js";
import { isPrivateMetric } from "../../../core/model/hosts/private-metrics.js";
import { toPublicEvent } from "../../../core/public/alerts.js";
import { toPublicError, WITHHELD } from "../../../core/public/errors.js";
import { definePublicFields } from "../../../core/public/fields.js";

const createEvent = (fields: Partial<AlertEvent>): AlertEvent => ({
  sequence: 1,
  timeMs: 1,
  kind: "fired",
  trigger: "t",
  labels: { host: "n1" },
  severity: "info",
  incident: "",
  message: "",
  details: {},
  ...fields,
});

test("private and undeclared fields are dropped", () => {
  const toPublic = definePublicFields<{ a: number; b?: string }>({ a: "public", b: "private" });
  const value = { a: 1, b: "secret", c: "secret" };
  expect(toPublic(value)).toStrictEqual({ a: 1 });
});

test("a field without a rule, or an object that is public as a whole, does not compile", () => {
  // @ts-expect-error The field b has no rule.
  const incomplete = definePublicFields<{ a: number; b?: string }>({ a: "public" });
  // @ts-expect-error The fields of a have no rules.
  definePublicFields<{ a: { b: number } }>({ a: "public" });
  expect(incomplete({ a: 1, b: "secret" })).toStrictEqual({ a: 1 });
});

test.each(ALERT_EVENT_KINDS)("a new detail of %s is private", (kind) => {
  expect(toPublicEvent(createEvent({ kind, details: { novel: "secret" } })).details).toEqual({});
});

test.each<[string, Partial<AlertEvent>, string]>([
  [
    "a mail to a job's owner",
    { kind: "notification-sent", trigger: "", message: "secret", details: { receiver: "ops" } },
    "notified ops",
  ],
  [
    "a failed delivery",
    { kind: "notification-failed", message: "secret", details: { receiver: "ops" } },
    "could not notify ops of t",
  ],
  [
    "a command that did not start",
    { kind: "command-finished", message: "secret", details: { command: "c", error: "secret" } },
    `c for n1 failed: ${WITHHELD}`,
  ],
  ["a source's error", { message: "t fired on a: source_up = 0: secret" }, `t fired on a: source_up = 0: ${WITHHELD}`],
  [
    "an error behind a function",
    { message: 'min(receiver_up{a="b: c"}) = 0: secret' },
    `min(receiver_up{a="b: c"}) = 0: ${WITHHELD}`,
  ],
  [
    "a part's error",
    { kind: "resolved", message: "collector_part_up = 0: secret" },
    `collector_part_up = 0: ${WITHHELD}`,
  ],
  ["a host's own explanation", { message: "fs_mounted = 0: /scratch" }, "fs_mounted = 0: /scratch"],
  ["an event from a newer version", { kind: "novel" as never, message: "secret" }, ""],
])("the public message about %s has no secrets", (_, fields, expected) => {
  expect(toPublicEvent(createEvent(fields)).message).toBe(expected);
});

test.each([
  ["", ""],
  ["connect ECONNREFUSED 10.0.0.1:25", "connection refused (ECONNREFUSED)"],
  ["550 no such user eva@example.org", WITHHELD],
])("the error %j is public as %j", (error, expected) => expect(toPublicError(error)).toBe(expected));

test.each([
  ["jobs", "text", true],
  ["jobs", "number", false],
  ["source_error", "text", true],
  ["source_up", "number", false],
  ["os_name", "text", false],
] as const)("%s as %s is private: %s", (name, kind, expected) =>
  expect(isPrivateMetric({ name, kind })).toBe(expected),
);
