/** The clock of the demo: it runs through the past in steps, and then follows the real clock. */
import { expect, test } from "vitest";
import { CatchUpClock } from "../../../app/demo/catch-up-clock.js";
import { VirtualClock } from "../../support/virtual-clock.js";

const NOW_MS = 1_700_000_000_000;
const never = new AbortController().signal;

function behind(byMs: number) {
  const machine = new VirtualClock(NOW_MS);
  return { machine, clock: new CatchUpClock(machine, NOW_MS - byMs) };
}

test("timers in the past run in order, at the end of the step in which they become due", async () => {
  const { clock } = behind(1_000);
  const ran: string[] = [];
  const note = (name: string) => ran.push(`${name} ${clock.nowMs() - NOW_MS}`);
  clock.setTimer(() => note("late"), 450);
  clock.setTimer(() => {
    note("early");
    clock.setTimer(() => note("at once"), 0);
    clock.setTimer(() => note("next"), 1);
  }, 310);
  clock.setTimer(() => note("cancelled"), 320).cancel();
  await clock.catchUp(300, never, () => {});
  expect(ran).toEqual(["early -400", "late -400", "at once -400", "next -100"]);
});

test("after catching up, both clocks continue without a jump, and so do pending timers", async () => {
  const { machine, clock } = behind(86_400_000);
  const startedMs = clock.monotonicMs();
  expect(startedMs).toBeGreaterThanOrEqual(0);
  const ran: number[] = [];
  clock.setTimer(() => ran.push(clock.nowMs()), 86_400_000 + 50);
  const cancelled = clock.setTimer(() => ran.push(0), 86_400_000 + 20);
  // Real time passes meanwhile, and has to be caught up, too.
  await clock.catchUp(3_600_000, never, () => (machine.nowMs() < NOW_MS + 10 ? machine.skip(1) : undefined));
  expect(clock.nowMs()).toBe(NOW_MS + 10);
  expect(clock.monotonicMs() - startedMs).toBe(86_400_010);
  cancelled.cancel();
  await machine.advance(100);
  expect(ran).toEqual([NOW_MS + 50]);
  machine.jumpWall(-5_000);
  expect(clock.monotonicMs() - startedMs).toBe(86_400_110);
});

test("an abort switches to the present at once", async () => {
  const { clock } = behind(1_000);
  const abort = new AbortController();
  await clock.catchUp(100, abort.signal, () => abort.abort());
  expect(clock.nowMs()).toBe(NOW_MS);
});
