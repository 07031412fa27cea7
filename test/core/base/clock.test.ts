import { describe, expect, test } from "vitest";
import { sleep, steadyClock, systemClock, withDeadline } from "../../../core/base/clock.js";
import { MINUTE_MS } from "../../../core/model/util/duration.js";
import { VirtualClock } from "../../support/virtual-clock.js";

test("sleep resolves after the delay, or at once when the signal aborts", async () => {
  const clock = new VirtualClock();
  const woken: string[] = [];
  const abort = new AbortController();
  void sleep(clock, 1_000).then(() => woken.push("time"));
  void sleep(clock, 1_000_000, abort.signal).then(() => woken.push("abort"));
  await clock.advance(999);
  expect(woken).toEqual([]);
  await clock.advance(1);
  expect(woken).toEqual(["time"]);
  abort.abort();
  await clock.advance(0);
  expect(woken).toEqual(["time", "abort"]);
  expect(clock.pendingTimers).toBe(0);
});

test("a result before the deadline is returned, and no timer remains", async () => {
  const clock = new VirtualClock();
  await expect(withDeadline(clock, Promise.resolve(7), 1_000, () => new Error("late"))).resolves.toBe(7);
  await clock.advance(0);
  expect(clock.pendingTimers).toBe(0);
});

test("without a result, the deadline rejects with the given error", async () => {
  const clock = new VirtualClock();
  const outcome = withDeadline(clock, new Promise(() => {}), 1_000, () => new Error("late")).catch(
    (e: Error) => e.message,
  );
  await clock.advance(1_000);
  await expect(outcome).resolves.toBe("late");
});

test("the system clock runs a timer and cancels one", async () => {
  const ran: string[] = [];
  const cancelled = systemClock.setTimer(() => ran.push("cancelled"), 0);
  cancelled.cancel();
  await new Promise<void>((resolve) => systemClock.setTimer(resolve, 0));
  expect(ran).toEqual([]);
  expect(systemClock.nowMs()).toBeGreaterThan(1.7e12);
});

describe("when the machine's clock is set", () => {
  const machine = new VirtualClock(0);
  const steady = steadyClock(machine);
  /** @returns how far the returned time is ahead of the machine's clock */
  const aheadMs = async (afterMs: number) => {
    await machine.advance(afterMs);
    return steady.nowMs() - machine.nowMs();
  };

  test.each([20_000, 45_000, 90_000, 290_000])("back by %i ms, time continues until both agree again", async (byMs) => {
    const beforeMs = steady.nowMs();
    machine.jumpWall(-byMs);
    expect(steady.nowMs()).toBe(beforeMs);
    expect(await aheadMs(MINUTE_MS)).toBe(Math.max(byMs - 6_000, 0));
    expect(steady.nowMs() - beforeMs).toBe(54_000);
    expect(await aheadMs(10 * byMs)).toBe(0);
  });

  test.each([-3_600_000, 45_000, 3_600_000])("by %i ms, the new time applies at once", async (byMs) => {
    machine.jumpWall(byMs);
    expect(await aheadMs(0)).toBe(0);
  });

  test("back and then forward again, the differences cancel out", async () => {
    machine.jumpWall(-45_000);
    steady.nowMs();
    machine.jumpWall(45_000);
    expect(await aheadMs(0)).toBe(0);
  });
});
