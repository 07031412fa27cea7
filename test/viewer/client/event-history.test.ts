import { expect, test } from "vitest";
import type { AlertEvent } from "../../../core/model/alerts/alert.js";
import { AlertBoard } from "../../../viewer/client/alert-board.js";
import { EventHistory } from "../../../viewer/client/event-history.js";
import { EMPTY_ALERTS, makeEvent } from "../../support/alerts.js";

/** Creates a collector with `count` events, one per second. The viewer already has the newest 200. */
function createCollector(count: number) {
  const all: AlertEvent[] = [];
  const requests: number[] = [];
  const current = { alerts: new AlertBoard() };
  const addEvents = (more: number) => {
    for (let i = 0; i < more; i++)
      all.unshift(makeEvent({ sequence: all.length + 1, timeMs: (all.length + 1) * 1_000 }));
    current.alerts = new AlertBoard({ events: all.slice(0, 200) });
  };
  addEvents(count);
  const history = new EventHistory(current);
  const readSince = async (second: number) => {
    const { events, isCut } = await history.since(second * 1_000, async (limit, before) => {
      requests.push(before);
      return { ...EMPTY_ALERTS, events: all.filter(({ sequence }) => sequence < before).slice(0, limit) };
    });
    const isContiguous = events.every(({ sequence }, i) => sequence === all.length - i);
    return { oldest: events.at(-1)?.sequence, isCut, isWithoutGap: isContiguous };
  };
  return { current, history, since: readSince, grow: addEvents, asked: requests };
}

test("fetches older events only once, and appends new events", async () => {
  const { since: readSince, grow: addEvents, asked: requests } = createCollector(3_000);
  expect(await readSince(2_900)).toEqual({ oldest: 2_801, isCut: false, isWithoutGap: true });
  expect(await readSince(1_500)).toEqual({ oldest: 801, isCut: false, isWithoutGap: true });
  addEvents(100);
  expect(await readSince(1_500)).toEqual({ oldest: 801, isCut: false, isWithoutGap: true });
  expect(await readSince(0)).toEqual({ oldest: 1, isCut: false, isWithoutGap: true });
  expect(await readSince(0)).toEqual({ oldest: 1, isCut: false, isWithoutGap: true });
  expect(requests).toEqual([2_801, 1_801, 801]);
});

test("limits the number of events, and reports when the limit is reached", async () => {
  const { since: readSince } = createCollector(9_000);
  expect(await readSince(0)).toEqual({ oldest: 3_801, isCut: true, isWithoutGap: true });
});

test("does not leave a gap when more events arrive than the viewer fetches at once", async () => {
  const { since: readSince, grow: addEvents } = createCollector(1_000);
  await readSince(500);
  addEvents(1_000);
  expect(await readSince(500)).toMatchObject({ isCut: false, isWithoutGap: true });
});

test("replaces all earlier events when the collector changes", async () => {
  const { current, history, since: readSince } = createCollector(2_000);
  await readSince(500);
  current.alerts = new AlertBoard({ events: [makeEvent({ sequence: 1_900, timeMs: 7 })] });
  const { events } = await history.since(8, () => Promise.reject(new Error("not needed")));
  expect(events).toEqual(current.alerts.events);
});

test("returns events without gaps to concurrent requests", async () => {
  const { since: readSince } = createCollector(3_000);
  const results = await Promise.all([readSince(0), readSince(0), readSince(1_000)]);
  expect(results.map(({ isWithoutGap: isContiguous }) => isContiguous)).toEqual([true, true, true]);
});
