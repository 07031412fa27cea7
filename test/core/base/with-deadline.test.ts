import { describe, expect, it } from "vitest";
import { withDeadline } from "../../../core/base/clock.js";
import { VirtualClock } from "../../support/virtual-clock.js";

const never = new Promise<never>(() => {});
const createTimeoutError = () => new Error("late");

describe("withDeadline", () => {
  it("returns the result", async () => {
    const clock = new VirtualClock();
    expect(await withDeadline(clock, Promise.resolve(7), 100, createTimeoutError, new AbortController().signal)).toBe(
      7,
    );
    expect(clock.pendingTimers).toBe(0);
  });

  it("propagates the error", async () => {
    const clock = new VirtualClock();
    const failure = Promise.reject(new Error("broken"));
    await expect(withDeadline(clock, failure, 100, createTimeoutError, new AbortController().signal)).rejects.toThrow(
      "broken",
    );
    expect(clock.pendingTimers).toBe(0);
  });

  it("rejects at the deadline", async () => {
    const clock = new VirtualClock();
    const assertion = expect(
      withDeadline(clock, never, 100, createTimeoutError, new AbortController().signal),
    ).rejects.toThrow("late");
    await clock.advance(100);
    await assertion;
  });

  it("rejects when the signal aborts", async () => {
    const clock = new VirtualClock();
    const abort = new AbortController();
    const assertion = expect(withDeadline(clock, never, 100, createTimeoutError, abort.signal)).rejects.toThrow(
      "Stopped",
    );
    abort.abort();
    await assertion;
    expect(clock.pendingTimers).toBe(0);
  });

  it("rejects immediately if the signal is already aborted", async () => {
    const clock = new VirtualClock();
    await expect(withDeadline(clock, never, 100, createTimeoutError, AbortSignal.abort())).rejects.toThrow("Stopped");
    expect(clock.pendingTimers).toBe(0);
  });
});
