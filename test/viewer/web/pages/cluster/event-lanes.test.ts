import { expect, test } from "vitest";
import type { TimelineSpan } from "../../../../../viewer/api/timeline.js";
import { placeEvents } from "../../../../../viewer/web/pages/cluster/event-lanes.js";

const createSpan = (id: string, fromMs: number, toMs: number, overrides: Partial<TimelineSpan> = {}): TimelineSpan => ({
  kind: "alert",
  trigger: "t",
  severity: "warning",
  cluster: "",
  hosts: [],
  place: "",
  isHandled: false,
  id,
  fromMs,
  toMs,
  ...overrides,
});
const options = {
  lanes: 2,
  widthPx: 1_000,
  isLive: true,
  getLeftPx: (timeMs: number) => timeMs,
  measureLabel: () => 100,
};

test("places names after their bars, or before them at the right edge", () => {
  const { placed } = placeEvents([createSpan("a", 100, 200), createSpan("b", 950, 0)], options);
  expect(placed.map(({ span: { id }, lane, leftPx, widthPx, side }) => [id, lane, leftPx, widthPx, side])).toEqual([
    ["b", 0, 950, 50, "before"],
    ["a", 0, 100, 100, "after"],
  ]);
});

test.each([
  ["covers the whole range", createSpan("a", -500, 0), [0, 1_000, "within"]],
  ["starts before the range", createSpan("a", -500, 300), [0, 300, "within"]],
  ["is too short for its name", createSpan("a", -500, 90), [0, 90, "after"]],
  ["covers nearly the whole range", createSpan("a", 50, 0), [50, 950, "within"]],
])("keeps the name readable for a bar that %s", (_label, shown, position) => {
  const { placed } = placeEvents([shown], options);
  expect(placed.map(({ leftPx, widthPx, side }) => [leftPx, widthPx, side])).toEqual([position]);
});

test("repeated events leave room for other incidents, and are counted only once", () => {
  const again = [900, 600, 300].map((fromMs) => createSpan("again", fromMs, fromMs + 10));
  const { placed, hidden } = placeEvents([...again, createSpan("once", 590, 600)], { ...options, lanes: 1 });
  expect(placed.map(({ leftPx }) => leftPx)).toEqual([900, 590, 300]);
  expect(hidden).toBe(0);
});

test("places firing events first, then the most severe, and counts the events that do not fit", () => {
  const spans = [
    createSpan("old", 500, 510),
    createSpan("planned", 505, 515, { kind: "maintenance" }),
    createSpan("grave", 500, 520, { severity: "critical" }),
    createSpan("firing", 500, 0, { severity: "info" }),
  ];
  const { placed, hidden } = placeEvents(spans, options);
  expect(placed.map((entry) => entry.span.id)).toEqual(["firing", "grave"]);
  expect(hidden).toBe(2);
  const past = placeEvents(spans, { ...options, isLive: false });
  expect(past.placed.map((entry) => entry.span.id)).toEqual(["grave", "old"]);
});

test("a zero-length event is visible, even at the very end of the range", () => {
  const { placed } = placeEvents([createSpan("a", 1_000, 1_000), createSpan("b", -50, 3)], options);
  expect(placed.map(({ leftPx, widthPx }) => [leftPx, widthPx])).toEqual([
    [994, 6],
    [0, 6],
  ]);
});
