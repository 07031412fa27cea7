import { expect, test } from "vitest";
import { computeChangeScore } from "../../../../../viewer/web/pages/host/find-metrics.js";

test("a constant series has no movement, even with gaps", () => {
  expect(computeChangeScore([32, 32, null, 32])).toBe(0);
  expect(computeChangeScore([null, null])).toBe(0);
  expect(computeChangeScore([])).toBe(0);
});

test("a lasting change between zero and a non-zero value has the highest movement score", () => {
  expect(computeChangeScore([0, 0, 50, 50])).toBe(1);
  expect(computeChangeScore([50, 50, 0, 0])).toBe(1);
});

test("lasting changes rank above spikes, and spikes above noise", () => {
  const step = computeChangeScore([60, 61, 60, 95, 94, 95]);
  const spikes = computeChangeScore([60, 95, 60, 95, 60, 95]);
  const noise = computeChangeScore([60, 61, 60, 61, 60, 61]);
  expect(step).toBeGreaterThan(spikes);
  expect(spikes).toBeGreaterThan(noise);
  expect(noise).toBeGreaterThan(0);
});
