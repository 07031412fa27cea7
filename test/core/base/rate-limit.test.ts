import { expect, test } from "vitest";
import { KEYS_MAX, RateLimit, takeAll } from "../../../core/base/rate-limit.js";
import { VirtualClock } from "../../support/virtual-clock.js";

function setUp() {
  const clock = new VirtualClock();
  return { clock, limit: new RateLimit({ countMax: 1, windowMs: 1_000, clock }) };
}

test("other keys cannot evict a key, and make room when they expire", () => {
  const { clock, limit } = setUp();
  limit.take("eva");
  for (let i = 0; i < KEYS_MAX; i++) limit.take(`x${i}`);
  expect([limit.take("eva"), limit.take("max")]).toEqual([1_000, 1_000]);
  clock.skip(1_000);
  expect([limit.take("max"), limit.take("eva")]).toEqual([0, 0]);
});

test("refunded attempts take no room", () => {
  const { limit } = setUp();
  for (let i = 0; i < KEYS_MAX; i++) {
    limit.take(`x${i}`);
    limit.refund(`x${i}`);
  }
  expect(limit.take("eva")).toBe(0);
});

test("an attempt that one quota refuses does not count against the others", () => {
  const { limit } = setUp();
  limit.take("b");
  expect(takeAll(["a", "b"].map((key) => [limit, key]))).toBe(1_000);
  expect(limit.take("a")).toBe(0);
});
