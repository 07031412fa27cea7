import { expect, test } from "vitest";
import type { AlertEvent } from "../../../core/model/alerts/alert.js";
import { AlertBoard } from "../../../viewer/client/alert-board.js";
import { EventHistory } from "../../../viewer/client/event-history.js";
import { makeEvent, NOTHING } from "../../support/alerts.js";

/** A collector with this many events, one per second, of which the viewer has the newest 200. */
function collectorWith(count: number) {
  const all: AlertEvent[] = [];
  const asked: number[] = [];
  const current = { alerts: new AlertBoard() };
  const grow = (more: number) => {
    for (let i = 0; i < more; i++)
      all.unshift(makeEvent({ sequence: all.length + 1, timeMs: (all.length + 1) * 1_000 }));
    current.alerts = new AlertBoard({ events: all.slice(0, 200) });
  };
  grow(count);
  const history = new EventHistory(current);
  const since = async (second: number) => {
    const { events, isCut } = await history.since(second * 1_000, async (limit, before) => {
      asked.push(before);
      return { ...NOTHING, events: all.filter(({ sequence }) => sequence < before).slice(0, limit) };
    });
    const isWithoutGap = events.every(({ sequence }, i) => sequence === all.length - i);
    return { oldest: events.at(-1)?.sequence, isCut, isWithoutGap };
  };
  return { current, history, since, grow, asked };
}

test("older events are read only once, and new ones are added", async () => {
  const { since, grow, asked } = collectorWith(3_000);
  expect(await since(2_900)).toEqual({ oldest: 2_801, isCut: false, isWithoutGap: true });
  expect(await since(1_500)).toEqual({ oldest: 801, isCut: false, isWithoutGap: true });
  grow(100);
  expect(await since(1_500)).toEqual({ oldest: 801, isCut: false, isWithoutGap: true });
  expect(await since(0)).toEqual({ oldest: 1, isCut: false, isWithoutGap: true });
  expect(await since(0)).toEqual({ oldest: 1, isCut: false, isWithoutGap: true });
  expect(asked).toEqual([2_801, 1_801, 801]);
});

test("there is a limit, and the answer reports when it is reached", async () => {
  const { since } = collectorWith(9_000);
  expect(await since(0)).toEqual({ oldest: 3_801, isCut: true, isWithoutGap: true });
});

test("there is no gap after more new events than the viewer gets at once", async () => {
  const { since, grow } = collectorWith(1_000);
  await since(500);
  grow(1_000);
  expect(await since(500)).toMatchObject({ isCut: false, isWithoutGap: true });
});

test("events of another collector replace all earlier ones", async () => {
  const { current, history, since } = collectorWith(2_000);
  await since(500);
  current.alerts = new AlertBoard({ events: [makeEvent({ sequence: 1_900, timeMs: 7 })] });
  const { events } = await history.since(8, () => Promise.reject(new Error("not needed")));
  expect(events).toEqual(current.alerts.events);
});

test("simultaneous requests get events without gaps", async () => {
  const { since } = collectorWith(3_000);
  const answers = await Promise.all([since(0), since(0), since(1_000)]);
  expect(answers.map(({ isWithoutGap }) => isWithoutGap)).toEqual([true, true, true]);
});
