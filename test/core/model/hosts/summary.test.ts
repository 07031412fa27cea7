import { describe, expect, test } from "vitest";
import { getSummaryAt, isSummaryLive } from "../../../../core/model/hosts/summary.js";
import { createFakeSummaries } from "../../../support/fake-summaries.js";

const summaries = createFakeSummaries("grid", "far");

describe("summaries read at 1,000 s, with an interval of 15 s", () => {
  test.each([
    [1_000_000, true],
    [1_059_999, true],
    [1_060_000, false],
    // The source's clock is ahead.
    [999_000, true],
  ])("validity at %d ms is %s", (nowMs, live) => {
    expect(isSummaryLive(summaries, nowMs)).toBe(live);
  });

  test("are returned unchanged while they are valid", () => {
    expect(getSummaryAt(summaries, 1_059_999)).toBe(summaries.summary);
  });

  test("report all hosts as down and zero sums after they expire", () => {
    const { hostsUp, hostsDown, metrics } = getSummaryAt(summaries, 1_060_000);
    expect([hostsUp, hostsDown]).toEqual([0, 3]);
    expect(metrics.length).toBe(summaries.summary.metrics.length);
    for (const { sum, num } of metrics) expect([sum, num]).toEqual([0, 0]);
    expect(summaries.summary.hostsUp).toBe(2);
  });
});
