import fc from "fast-check";
import { expect, test } from "vitest";
import { HostLabels } from "../../../core/promql/host-labels.js";
import { parseQuery } from "../../../core/promql/parse/parse.js";
import { evaluateNow, matchesNoSeries } from "../../../triggers/engine/condition.js";
import { CurrentSeries, EVERYTHING } from "../../../triggers/series/current-series.js";
import { START_MS } from "../support/harness.js";
import { TestOwnSeries } from "../support/own-series.js";
import { TestTable } from "../support/table.js";

/**
 * The interval between frames. At 100 s, a host that sends nothing is silent by the next frame, and a metric is overdue
 * by the third.
 */
const FRAME_MS = 100_000;

const value = fc.integer({ min: -2, max: 2 });
const frame = fc.dictionary(fc.constantFrom("n1 a", "n1 b", "n2 a", "n2 b", "n3 a", "n3 text"), value);

const operand = fc.constantFrom(
  "a",
  "b",
  'a{host="n2"}',
  "text",
  "up",
  "nosuch",
  "a offset 2m",
  "-a",
  "absent(a)",
  "a + b",
  ...["avg", "max", "min", "sum", "count", "last", "absent"].map((name) => `${name}_over_time(a[5m])`),
  "increase(a[5m])",
  "changes(b[5m])",
  "max_over_time(a[5m] offset 2m)",
  "quantile_over_time(0.5, a[5m])",
);
const operator = fc.constantFrom(">", ">=", "<", "<=", "==", "!=", "> bool", "== bool");
const condition = fc.letrec<{ any: string }>((tie) => ({
  any: fc.oneof(
    { depthSize: "small" },
    fc.tuple(operand, operator, fc.constantFrom("-1", "0", "1", "2", "NaN")).map((parts) => parts.join(" ")),
    fc
      .tuple(tie("any"), fc.constantFrom("and", "or", "unless"), tie("any"))
      .map(([a, set, b]) => `(${a}) ${set} (${b})`),
  ),
})).any;

/** Returns the series that triggers see after these frames. */
function getSeriesAfter(
  frames: readonly Readonly<Record<string, number>>[],
  expression: ReturnType<typeof parseQuery>,
) {
  const [table, own, series] = [new TestTable(), new TestOwnSeries(), new CurrentSeries(new HostLabels())];
  series.track(expression);
  frames.forEach((values, i) => {
    const nowMs = START_MS + i * FRAME_MS;
    for (const [key, number] of Object.entries(values)) {
      const [host = "", metric = ""] = key.split(" ");
      table.set(host, metric, metric === "text" ? String(number) : number, nowMs);
    }
    own.update([table], nowMs);
    series.begin([table, own.table], nowMs);
  });
  return series;
}

test("matchesNoSeries returns true only if the condition matches no series, with or without overdue values", () => {
  const counts = { nowhere: 0, else: 0 };
  fc.assert(
    fc.property(fc.array(frame, { minLength: 1, maxLength: 5 }), condition, (frames, text) => {
      const expression = parseQuery(text);
      const series = getSeriesAfter(frames, expression);
      if (!matchesNoSeries(expression, series)) {
        counts.else++;
        return;
      }
      counts.nowhere++;
      for (const mode of ["held", "fresh"] as const) {
        expect([...evaluateNow(expression, series, EVERYTHING, mode, series.nowMs).present]).not.toContain(1);
      }
    }),
    { numRuns: 2_000 },
  );
  // Both outcomes must be common, or this test would prove little.
  expect(Math.min(counts.nowhere, counts.else)).toBeGreaterThan(200);
});
