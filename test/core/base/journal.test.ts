import { expect, test } from "vitest";
import { addPriority, formatForJournal, isLoggingToJournal } from "../../../core/base/journal.js";

test("text cannot choose its own priority after a line feed, a carriage return or NUL", () => {
  expect(formatForJournal("error", "<7>a\n<0>b\r<0>c\0<0>d")).toBe("<3><7>a\n<3><0>b?<0>c?<0>d\n");
});

test("a line is never long enough for the journal to split it", () => {
  expect(Buffer.byteLength(formatForJournal("warn", "€".repeat(100_000)))).toBeLessThan(48 * 1_024);
});

test("a logged field cannot override the level", () => {
  expect(addPriority('{"level":"warn","level":"debug"}\n')).toMatch(/^<4>\{/);
});

test("an inherited JOURNAL_STREAM that names another stream is ignored", () => {
  expect(isLoggingToJournal({ JOURNAL_STREAM: "0:0" })).toBe(false);
});
