/** Tests the demo clock, which fast-forwards through simulated history and then follows the real clock. */
import { expect, test } from "vitest";
import { CatchUpClock } from "../../../app/demo/catch-up-clock.js";
import { VirtualClock } from "../../support/virtual-clock.js";

const NOW_MS = 1_700_000_000_000;
const neverAborted = new AbortController().signal;

function createLaggingClock(byMs: number) {
  const realClock = new VirtualClock(NOW_MS);
  return { machine: realClock, clock: new CatchUpClock(realClock, NOW_MS - byMs) };
}

test("runs timers in order while catching up, each at the end of the step in which it falls due", async () => {
  const { clock } = createLaggingClock(1_000);
  const firings: string[] = [];
  const record = (name: string) => firings.push(`${name} ${clock.nowMs() - NOW_MS}`);
  clock.setTimer(() => record("late"), 450);
  clock.setTimer(() => {
    record("early");
    clock.setTimer(() => record("at once"), 0);
    clock.setTimer(() => record("next"), 1);
  }, 310);
  clock.setTimer(() => record("cancelled"), 320).cancel();
  await clock.catchUp(300, neverAborted, () => {});
  expect(firings).toEqual(["early -400", "late -400", "at once -400", "next -100"]);
});

test("wall time, monotonic time and pending timers continue without a jump after catching up", async () => {
  const { machine: realClock, clock } = createLaggingClock(86_400_000);
  const startedMs = clock.monotonicMs();
  expect(startedMs).toBeGreaterThanOrEqual(0);
  const firings: number[] = [];
  clock.setTimer(() => firings.push(clock.nowMs()), 86_400_000 + 50);
  const cancelled = clock.setTimer(() => firings.push(0), 86_400_000 + 20);
  // Real time passes in the meantime, and the clock has to catch up with that too.
  await clock.catchUp(3_600_000, neverAborted, () => (realClock.nowMs() < NOW_MS + 10 ? realClock.skip(1) : undefined));
  expect(clock.nowMs()).toBe(NOW_MS + 10);
  expect(clock.monotonicMs() - startedMs).toBe(86_400_010);
  cancelled.cancel();
  await realClock.advance(100);
  expect(firings).toEqual([NOW_MS + 50]);
  realClock.jumpWall(-5_000);
  expect(clock.monotonicMs() - startedMs).toBe(86_400_110);
});

test("jumps straight to the present when aborted", async () => {
  const { clock } = createLaggingClock(1_000);
  const abort = new AbortController();
  await clock.catchUp(100, abort.signal, () => abort.abort());
  expect(clock.nowMs()).toBe(NOW_MS);
});
