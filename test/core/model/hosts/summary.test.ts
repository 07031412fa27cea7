import { describe, expect, test } from "vitest";
import { isSummaryLive, summaryAt } from "../../../../core/model/hosts/summary.js";
import { madeSummaries } from "../../../support/fake-summaries.js";

const summaries = madeSummaries("grid", "far");

describe("summaries read at 1,000 s, with an interval of 15 s", () => {
  test.each([
    [1_000_000, true],
    [1_059_999, true],
    [1_060_000, false],
    // The source's clock is ahead.
    [999_000, true],
  ])("are valid at %d ms: %s", (nowMs, live) => {
    expect(isSummaryLive(summaries, nowMs)).toBe(live);
  });

  test("are returned unchanged while they are valid", () => {
    expect(summaryAt(summaries, 1_059_999)).toBe(summaries.summary);
  });

  test("contain only the number of silent hosts afterwards", () => {
    const { hostsUp, hostsDown, metrics } = summaryAt(summaries, 1_060_000);
    expect([hostsUp, hostsDown]).toEqual([0, 3]);
    expect(metrics.length).toBe(summaries.summary.metrics.length);
    for (const { sum, num } of metrics) expect([sum, num]).toEqual([0, 0]);
    expect(summaries.summary.hostsUp).toBe(2);
  });
});
