import { expect, test } from "vitest";
import { oneAtATime } from "../../../../viewer/web/data/one-at-a-time.js";

test("calls made during a run are coalesced into one follow-up run, without cancelling the current run", async () => {
  const finishers: (() => void)[] = [];
  const run = oneAtATime(() => new Promise((resolve) => finishers.push(resolve)));
  const first = run();
  await expect.poll(() => finishers.length).toBe(1);
  const later = [run(), run(), run()];
  await new Promise(setImmediate);
  expect(finishers.length).toBe(1);
  finishers[0]?.();
  await first;
  await expect.poll(() => finishers.length).toBe(2);
  finishers[1]?.();
  await Promise.all(later);
  await new Promise(setImmediate);
  expect(finishers.length).toBe(2);
});
