import { expect, test } from "vitest";
import type { AlertEvent } from "../../../core/model/alerts/alert.js";
import { EVENT_CHARACTERS_MAX, EVENTS_MAX, EventRing } from "../../../triggers/state/event-feed.js";
import { collectGarbage } from "../../support/collect-garbage.js";

const createEvent = (sequence: number, output = ""): AlertEvent => ({
  sequence,
  timeMs: 0,
  kind: "fired",
  trigger: "t",
  labels: { cluster: "c", host: "h" },
  severity: "info",
  incident: "e",
  message: "",
  details: { output },
});
const getSequences = (events: AlertEvent[]) => events.map(({ sequence }) => sequence);

test("lists events newest first, optionally before or after a sequence number", () => {
  const ring = new EventRing();
  expect(ring.newest(5)).toEqual([]);
  // Sequence numbers may have gaps.
  for (const sequence of [1, 2, 4, 5, 9]) ring.push(createEvent(sequence));
  expect(getSequences(ring.newest(2))).toEqual([9, 5]);
  expect(getSequences(ring.newest(99))).toEqual([9, 5, 4, 2, 1]);
  expect(getSequences(ring.newest(2, 5))).toEqual([4, 2]);
  expect(getSequences(ring.newest(2, 1))).toEqual([]);
  expect(getSequences(ring.newest(0))).toEqual([]);
  expect(getSequences(ring.after(2, 2))).toEqual([4, 5]);
  expect(getSequences(ring.after(9, 2))).toEqual([]);
  ring.clear();
  expect(ring.length).toBe(0);
});

test("keeps the newest events within the count limit", () => {
  const ring = new EventRing();
  for (let i = 1; i <= 2.5 * EVENTS_MAX; i++) ring.push(createEvent(i));
  expect(ring.length).toBe(EVENTS_MAX);
  expect(ring.all()[0]?.sequence).toBe(1.5 * EVENTS_MAX + 1);
  expect(getSequences(ring.newest(1))).toEqual([2.5 * EVENTS_MAX]);
});

test("keeps the newest events within the size limit", () => {
  const ring = new EventRing();
  const output = "x".repeat(2 ** 20);
  for (let i = 1; i <= 40; i++) ring.push(createEvent(i, output));
  expect(ring.length).toBe(Math.floor(EVENT_CHARACTERS_MAX / (output.length + 200)));
  expect(getSequences(ring.newest(1))).toEqual([40]);
  ring.push(createEvent(41, "x".repeat(EVENT_CHARACTERS_MAX + 1)));
  expect(getSequences(ring.newest(2))).toEqual([41]);
});

test("a dropped event can be garbage collected", async () => {
  const ring = new EventRing();
  const createLargeEvent = () => createEvent(1, "x".repeat(0.6 * EVENT_CHARACTERS_MAX));
  const push = () => {
    const dropped = createLargeEvent();
    ring.push(dropped);
    return new WeakRef(dropped);
  };
  const dropped = push();
  ring.push(createLargeEvent());
  // The target of a WeakRef is retained until the end of the event-loop turn.
  await new Promise((resolve) => setImmediate(resolve));
  collectGarbage();
  expect(dropped.deref()).toBeUndefined();
});
