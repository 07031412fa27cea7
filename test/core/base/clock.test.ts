import { describe, expect, test } from "vitest";
import { createSteadyClock, sleep, systemClock, withDeadline } from "../../../core/base/clock.js";
import { MINUTE_MS } from "../../../core/model/util/duration.js";
import { VirtualClock } from "../../support/virtual-clock.js";

test("sleep resolves after the delay, or immediately when the signal aborts", async () => {
  const clock = new VirtualClock();
  const wakeUps: string[] = [];
  const abort = new AbortController();
  void sleep(clock, 1_000).then(() => wakeUps.push("time"));
  void sleep(clock, 1_000_000, abort.signal).then(() => wakeUps.push("abort"));
  await clock.advance(999);
  expect(wakeUps).toEqual([]);
  await clock.advance(1);
  expect(wakeUps).toEqual(["time"]);
  abort.abort();
  await clock.advance(0);
  expect(wakeUps).toEqual(["time", "abort"]);
  expect(clock.pendingTimers).toBe(0);
});

test("returns a result that arrives before the deadline and cancels the timer", async () => {
  const clock = new VirtualClock();
  await expect(withDeadline(clock, Promise.resolve(7), 1_000, () => new Error("late"))).resolves.toBe(7);
  await clock.advance(0);
  expect(clock.pendingTimers).toBe(0);
});

test("rejects with the given error when the deadline passes", async () => {
  const clock = new VirtualClock();
  const outcome = withDeadline(clock, new Promise(() => {}), 1_000, () => new Error("late")).catch(
    (e: Error) => e.message,
  );
  await clock.advance(1_000);
  await expect(outcome).resolves.toBe("late");
});

test("the system clock runs and cancels timers", async () => {
  const fired: string[] = [];
  const cancelled = systemClock.setTimer(() => fired.push("cancelled"), 0);
  cancelled.cancel();
  await new Promise<void>((resolve) => systemClock.setTimer(resolve, 0));
  expect(fired).toEqual([]);
  expect(systemClock.nowMs()).toBeGreaterThan(1.7e12);
});

describe("when the system time is changed", () => {
  const machine = new VirtualClock(0);
  const steady = createSteadyClock(machine);
  /** Returns how far the clock's time is ahead of the machine's. */
  const measureLeadMs = async (afterMs: number) => {
    await machine.advance(afterMs);
    return steady.nowMs() - machine.nowMs();
  };

  test.each([20_000, 45_000, 90_000, 290_000])(
    "keeps advancing after a backward jump of %i ms until the system time catches up",
    async (byMs) => {
      const beforeMs = steady.nowMs();
      machine.jumpWall(-byMs);
      expect(steady.nowMs()).toBe(beforeMs);
      expect(await measureLeadMs(MINUTE_MS)).toBe(Math.max(byMs - 6_000, 0));
      expect(steady.nowMs() - beforeMs).toBe(54_000);
      expect(await measureLeadMs(10 * byMs)).toBe(0);
    },
  );

  test.each([-3_600_000, 45_000, 3_600_000])("applies a jump of %i ms immediately", async (byMs) => {
    machine.jumpWall(byMs);
    expect(await measureLeadMs(0)).toBe(0);
  });

  test("cancels out a backward jump followed by a forward jump", async () => {
    machine.jumpWall(-45_000);
    steady.nowMs();
    machine.jumpWall(45_000);
    expect(await measureLeadMs(0)).toBe(0);
  });
});
