import { expect, test } from "vitest";
import type { TimelineSpan } from "../../../../../viewer/api/timeline.js";
import { placeEvents } from "../../../../../viewer/web/pages/cluster/event-lanes.js";

const span = (id: string, fromMs: number, toMs: number, more: Partial<TimelineSpan> = {}): TimelineSpan => ({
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
  ...more,
});
const options = { lanes: 2, widthPx: 1_000, isLive: true, leftOf: (timeMs: number) => timeMs, textPxOf: () => 100 };

test("names are after their bars, or before them at the right edge", () => {
  const { placed } = placeEvents([span("a", 100, 200), span("b", 950, 0)], options);
  expect(placed.map(({ span: { id }, lane, leftPx, widthPx, side }) => [id, lane, leftPx, widthPx, side])).toEqual([
    ["b", 0, 950, 50, "before"],
    ["a", 0, 100, 100, "after"],
  ]);
});

test.each([
  ["all the time", span("a", -500, 0), [0, 1_000, "within"]],
  ["from before the beginning", span("a", -500, 300), [0, 300, "within"]],
  ["too short for its name", span("a", -500, 90), [0, 90, "after"]],
  ["nearly all the time", span("a", 50, 0), [50, 950, "within"]],
])("the name of a bar is readable: %s", (_what, shown, place) => {
  const { placed } = placeEvents([shown], options);
  expect(placed.map(({ leftPx, widthPx, side }) => [leftPx, widthPx, side])).toEqual([place]);
});

test("repetitions leave room for other incidents, and are counted once", () => {
  const again = [900, 600, 300].map((fromMs) => span("again", fromMs, fromMs + 10));
  const { placed, hidden } = placeEvents([...again, span("once", 590, 600)], { ...options, lanes: 1 });
  expect(placed.map(({ leftPx }) => leftPx)).toEqual([900, 590, 300]);
  expect(hidden).toBe(0);
});

test("firing events come first, then the most severe; those without room are counted", () => {
  const spans = [
    span("old", 500, 510),
    span("planned", 505, 515, { kind: "maintenance" }),
    span("grave", 500, 520, { severity: "critical" }),
    span("firing", 500, 0, { severity: "info" }),
  ];
  const { placed, hidden } = placeEvents(spans, options);
  expect(placed.map((one) => one.span.id)).toEqual(["firing", "grave"]);
  expect(hidden).toBe(2);
  const past = placeEvents(spans, { ...options, isLive: false });
  expect(past.placed.map((one) => one.span.id)).toEqual(["grave", "old"]);
});

test("an event without duration is visible, even at the very end", () => {
  const { placed } = placeEvents([span("a", 1_000, 1_000), span("b", -50, 3)], options);
  expect(placed.map(({ leftPx, widthPx }) => [leftPx, widthPx])).toEqual([
    [994, 6],
    [0, 6],
  ]);
});
