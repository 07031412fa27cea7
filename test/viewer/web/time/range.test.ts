import { describe, expect, test } from "vitest";
import { DAY_MS } from "../../../../core/model/util/duration.js";
import {
  formatRange,
  formatRangeDuration,
  getRangeForAge,
  getSurroundingSpan,
  parseRange,
  resolveRange,
  shiftRange,
  zoomRange,
} from "../../../../viewer/web/time/range.js";

const parse = (query: string) => parseRange(Object.fromEntries(new URLSearchParams(query)));

test("preserves a whole-second duration regardless of where the range starts", () => {
  expect(formatRange({ fromMs: 1_400, toMs: 61_400 })).toMatchObject({ from: "1", to: "61" });
});

test.each([
  [1, 1],
  [65, 3],
  [360, 12],
  [361, undefined],
])("an event %i minutes ago is shown in a range of %s hours", (minutes, hours) => {
  expect(getRangeForAge(minutes * 60_000)).toEqual(hours && { lastMs: hours * 3_600_000 });
});

describe("a URL with a time range", () => {
  test.each([
    ["90s", 90_000],
    ["45m", 45 * 60_000],
    ["36h", 1.5 * DAY_MS],
    ["30d", 30 * DAY_MS],
    ["2w", 14 * DAY_MS],
    ["1y", 365 * DAY_MS],
  ])("parses %s as a range that ends now", (text, lastMs) => {
    expect(parse(`range=${text}`)).toEqual({ lastMs });
  });

  test.each(["range=99y", "range=0h", "range=h", "range=3x", "range=-1h", "range=1h30", "from=200&to=100", "to=1"])(
    "rejects %s",
    (query) => {
      expect(parse(query)).toBeUndefined();
    },
  );

  test.each(["range=90s", "range=24h", "range=36h", "range=90d", "from=1797905428", "from=100&to=200"])(
    "round-trips %s unchanged",
    (query) => {
      const written = formatRange(parse(query) ?? { lastMs: 1 });
      const pairs = Object.entries(written).filter((pair): pair is [string, string] => pair[1] !== undefined);
      expect(new URLSearchParams(pairs).toString()).toBe(query);
    },
  );
});

test("an open-ended range is at least ten seconds long", () => {
  const sinceMs = 100 * DAY_MS;
  expect(resolveRange({ sinceMs }, sinceMs + 2_000)).toEqual({ fromMs: sinceMs, toMs: sinceMs + 10_000 });
  expect(resolveRange({ sinceMs }, sinceMs + 60_000)).toEqual({ fromMs: sinceMs, toMs: sinceMs + 60_000 });
});

describe("moving and zooming", () => {
  const now = 100 * DAY_MS;
  const span = { fromMs: 90 * DAY_MS, toMs: 91 * DAY_MS };

  test("moves the range backward and forward, but not past the present", () => {
    expect(shiftRange(span, -0.5, now)).toEqual({ fromMs: 89.5 * DAY_MS, toMs: 90.5 * DAY_MS });
    expect(shiftRange(span, 20, now)).toEqual({ lastMs: DAY_MS });
  });

  test("zooming keeps the time under the pointer fixed", () => {
    expect(zoomRange(span, 0.5, 90.25 * DAY_MS, now)).toEqual({ fromMs: 90.125 * DAY_MS, toMs: 90.625 * DAY_MS });
  });

  test("a range that ends now still ends now after zooming", () => {
    expect(zoomRange({ fromMs: now - DAY_MS, toMs: now }, 0.5, now, now)).toEqual({ lastMs: DAY_MS / 2 });
    expect(zoomRange({ fromMs: now - DAY_MS, toMs: now }, 2, now - DAY_MS / 2, now)).toEqual({ lastMs: 2 * DAY_MS });
    const shown = { fromMs: now - DAY_MS * 1.0006, toMs: now - DAY_MS * 0.0006 };
    expect(zoomRange(shown, 0.5, shown.toMs, now)).toEqual({ lastMs: DAY_MS / 2 });
  });

  test("ranges stay between half a minute and the longest supported range", () => {
    expect(zoomRange({ fromMs: now - 40_000, toMs: now }, 0.1, now, now)).toEqual({ lastMs: 30_000 });
    expect(
      formatRangeDuration(zoomRange({ fromMs: 0, toMs: 7_000 * DAY_MS }, 9, 7_000 * DAY_MS, 0) as never),
    ).toBeDefined();
  });
});

test.each([
  ["that ended long ago", 1_000, 130],
  ["that ended recently", 115, 115],
  ["that has not ended", 105, 110],
])("does not extend the axis into the future beyond a marked range %s", (_, nowMs, toMs) => {
  expect(getSurroundingSpan({ fromMs: 100, toMs: 110 }, nowMs)).toEqual({ fromMs: 70, toMs });
});
