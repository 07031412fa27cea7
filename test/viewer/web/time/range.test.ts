import { describe, expect, test } from "vitest";
import { DAY_MS } from "../../../../core/model/util/duration.js";
import {
  around,
  formatLength,
  formatRange,
  parseRange,
  rangeForAge,
  shifted,
  viewOf,
  zoomed,
} from "../../../../viewer/web/time/range.js";

const parse = (query: string) => parseRange(Object.fromEntries(new URLSearchParams(query)));

test("a length of whole seconds is kept, wherever the range begins", () => {
  expect(formatRange({ fromMs: 1_400, toMs: 61_400 })).toMatchObject({ from: "1", to: "61" });
});

test.each([
  [1, 1],
  [65, 3],
  [360, 12],
  [361, undefined],
])("an event %i minutes ago is shown in a range of %s hours", (minutes, hours) => {
  expect(rangeForAge(minutes * 60_000)).toEqual(hours && { lastMs: hours * 3_600_000 });
});

describe("an address with a time", () => {
  test.each([
    ["90s", 90_000],
    ["45m", 45 * 60_000],
    ["36h", 1.5 * DAY_MS],
    ["30d", 30 * DAY_MS],
    ["2w", 14 * DAY_MS],
    ["1y", 365 * DAY_MS],
  ])("the last %s", (text, lastMs) => {
    expect(parse(`range=${text}`)).toEqual({ lastMs });
  });

  test.each(["range=99y", "range=0h", "range=h", "range=3x", "range=-1h", "range=1h30", "from=200&to=100", "to=1"])(
    "%s is invalid",
    (query) => {
      expect(parse(query)).toBeUndefined();
    },
  );

  test.each(["range=90s", "range=24h", "range=36h", "range=90d", "from=1797905428", "from=100&to=200"])(
    "%s is written back unchanged",
    (query) => {
      const written = formatRange(parse(query) ?? { lastMs: 1 });
      const pairs = Object.entries(written).filter((pair): pair is [string, string] => pair[1] !== undefined);
      expect(new URLSearchParams(pairs).toString()).toBe(query);
    },
  );
});

test("a range that has just begun is shown as ten seconds, and later at its full length", () => {
  const sinceMs = 100 * DAY_MS;
  expect(viewOf({ sinceMs }, sinceMs + 2_000)).toEqual({ fromMs: sinceMs, toMs: sinceMs + 10_000 });
  expect(viewOf({ sinceMs }, sinceMs + 60_000)).toEqual({ fromMs: sinceMs, toMs: sinceMs + 60_000 });
});

describe("moving and zooming", () => {
  const now = 100 * DAY_MS;
  const span = { fromMs: 90 * DAY_MS, toMs: 91 * DAY_MS };

  test("moves earlier and later, until the range ends now", () => {
    expect(shifted(span, -0.5, now)).toEqual({ fromMs: 89.5 * DAY_MS, toMs: 90.5 * DAY_MS });
    expect(shifted(span, 20, now)).toEqual({ lastMs: DAY_MS });
  });

  test("zooming keeps the time under the pointer in its place", () => {
    expect(zoomed(span, 0.5, 90.25 * DAY_MS, now)).toEqual({ fromMs: 90.125 * DAY_MS, toMs: 90.625 * DAY_MS });
  });

  test("a range that ends now still does so after zooming", () => {
    expect(zoomed({ fromMs: now - DAY_MS, toMs: now }, 0.5, now, now)).toEqual({ lastMs: DAY_MS / 2 });
    expect(zoomed({ fromMs: now - DAY_MS, toMs: now }, 2, now - DAY_MS / 2, now)).toEqual({ lastMs: 2 * DAY_MS });
    const shown = { fromMs: now - DAY_MS * 1.0006, toMs: now - DAY_MS * 0.0006 };
    expect(zoomed(shown, 0.5, shown.toMs, now)).toEqual({ lastMs: DAY_MS / 2 });
  });

  test("ranges stay between half a minute and the longest that is answered", () => {
    expect(zoomed({ fromMs: now - 40_000, toMs: now }, 0.1, now, now)).toEqual({ lastMs: 30_000 });
    expect(formatLength(zoomed({ fromMs: 0, toMs: 7_000 * DAY_MS }, 9, 7_000 * DAY_MS, 0) as never)).toBeDefined();
  });
});

test.each([
  ["long ago", 1_000, 130],
  ["recently", 115, 115],
  ["that has not ended", 105, 110],
])("the axis around a marked time %s never goes further into the future than that time", (_, nowMs, toMs) => {
  expect(around({ fromMs: 100, toMs: 110 }, nowMs)).toEqual({ fromMs: 70, toMs });
});
