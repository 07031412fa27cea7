/** Calendars are read in a worker thread. In these tests, the worker's source is compiled on the fly. */
import { afterAll, expect, test } from "vitest";
import { createThreadedReader } from "../../../triggers/duty/threaded-reader.js";
import { compile } from "../../storage/support/compiled.js";
import { buildCalendar } from "./calendars.js";

const compiled = await compile("triggers/duty/worker.ts");
afterAll(() => compiled.remove());
const read = createThreadedReader(compiled.url("triggers/duty/worker.ts"));
const SPAN = { fromMs: Date.parse("2026-12-21T00:00Z"), untilMs: Date.parse("2027-01-04T00:00Z") };

test("reads a valid calendar, and reports what is wrong with an invalid one", async () => {
  const shift = buildCalendar("eva 20261221T180000Z 20261222T080000Z");
  expect(await read(shift, SPAN, "UTC")).toEqual([
    { title: "eva", fromMs: Date.parse("2026-12-21T18:00Z"), untilMs: Date.parse("2026-12-22T08:00Z") },
  ]);
  await expect(read("<html>", SPAN, "UTC")).rejects.toThrow("not an iCalendar file");
});

test("a calendar that takes forever to parse does not block the event loop", async () => {
  const endless = buildCalendar("eva 20261221T180000Z 20261222T080000Z RRULE:FREQ=DAILY;BYMONTH=2;BYMONTHDAY=30");
  let turns = 0;
  const timer = setInterval(() => turns++, 10);
  await expect(read(endless, SPAN, "UTC")).rejects.toThrow("timed out");
  clearInterval(timer);
  expect(turns).toBeGreaterThan(10);
});
