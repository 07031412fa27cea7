/** Tests edge cases that the generated queries do not cover. */
import { describe, expect, test } from "vitest";
import { parseQuery } from "../../../core/promql/parse/parse.js";
import { runQuery } from "../../../core/promql/run.js";
import { getRowName, type Samples } from "../../../core/promql/vector.js";
import { createFakeSeries, createMemoryQueryData } from "../../support/memory-query-data.js";
import { VirtualClock } from "../../support/virtual-clock.js";

const NONE = undefined;
const [NAN, INF] = [Number.NaN, Number.POSITIVE_INFINITY];
/** The sample interval, long enough that each sample has expired by the time of the next one. */
const STEP_MS = 300_000;

const data = createMemoryQueryData([
  createFakeSeries("a", { host: "n1" }, [1, 2, NONE, NONE], STEP_MS),
  createFakeSeries("b", { host: "n1" }, [NONE, NONE, 3, 4], STEP_MS),
  createFakeSeries("both", { host: "n1" }, [1, 2, 3, 4], STEP_MS),
  createFakeSeries("both", { host: "n2" }, [5, 6, 7, NONE], STEP_MS),
  createFakeSeries("slot", { host: "n1", slot: "0" }, [1, NONE, 3, NONE], STEP_MS),
  createFakeSeries("slot", { host: "n1", slot: "1" }, [NONE, 2, NONE, 4], STEP_MS),
  createFakeSeries("odd", { kind: "nan" }, [NAN, NAN, NAN, NAN], STEP_MS),
  createFakeSeries("odd", { kind: "inf" }, [INF, INF, INF, INF], STEP_MS),
  createFakeSeries("odd", { kind: "one" }, [1, 1, 1, 1], STEP_MS),
  createFakeSeries("large", { i: "1" }, [1e308, 1e308, 1e100, 1], STEP_MS),
  createFakeSeries("large", { i: "2" }, [1e308, 1e308, 1, 1], STEP_MS),
  createFakeSeries("large", { i: "3" }, [1e308, 1e308, -1e100, 1], STEP_MS),
  createFakeSeries("bucket", { le: "1" }, [0, 10, 5, 0], STEP_MS),
  createFakeSeries("bucket", { le: "2" }, [0, 20, 3, 0], STEP_MS),
  createFakeSeries("bucket", { le: "+Inf" }, [0, 20, 10, 0], STEP_MS),
  createFakeSeries("bucket", { le: "high" }, [9, 9, 9, 9], STEP_MS),
  createFakeSeries("cold_bucket", { le: "-2" }, [4, 4, 4, 4], STEP_MS),
  createFakeSeries("cold_bucket", { le: "1" }, [8, 8, 8, 8], STEP_MS),
  createFakeSeries("cold_bucket", { le: "+Inf" }, [10, 10, 10, 10], STEP_MS),
]);

/**
 * Runs a query and formats the result as "name{label=value} cell cell ...", one entry per series, with "-" for missing
 * values.
 */
async function evaluateToText(text: string, steps = 4): Promise<string> {
  const query = { expression: parseQuery(text), startMs: 0, endMs: (steps - 1) * STEP_MS, stepMs: STEP_MS };
  const { value } = await runQuery(query, { data, clock: new VirtualClock() });
  if (value.kind === "string") return value.text;
  if (value.kind === "scalar") return value.values.join(" ");
  if (value.kind === "matrix") {
    const formatSamples = ({ timesMs, values }: Samples) =>
      Array.from(values, (cell, i) => `${cell}@${(timesMs[i] as number) / 1_000}`);
    return value.series
      .map((entry) => `${entry.name}{${entry.labels.get("host")}} ${formatSamples(entry).join(" ")}`)
      .join("; ");
  }
  const lines = value.rows.labels.map((labels, row) => {
    const pairs = [...labels.entries()].map((pair) => pair.join("="));
    const cells = Array.from(value.values.subarray(row * steps, (row + 1) * steps), (cell, step) =>
      value.present[row * steps + step] === 1 ? String(cell) : "-",
    );
    return `${getRowName(value, row)}{${pairs}} ${cells.join(" ")}`;
  });
  return lines.filter((line) => /\} .*[^- ]/.test(line)).join("; ");
}

describe("series that become identical", () => {
  test.each<[string, string]>([
    ['{__name__=~"a|b"}', "a{host=n1} 1 2 - -; b{host=n1} - - 3 4"],
    ['-{__name__=~"a|b"}', "{host=n1} -1 -2 -3 -4"],
    ['{__name__=~"a|b"} * 2', "{host=n1} 2 4 6 8"],
    ['{__name__=~"a|b"} > 1', "a{host=n1} - 2 - -; b{host=n1} - - 3 4"],
    ['{__name__=~"a|b"} == both', "a{host=n1} 1 2 - -; b{host=n1} - - 3 4"],
    ['{__name__=~"a|b"} == on(host) both', "{host=n1} 1 2 3 4"],
    ["a or b", "a{host=n1} 1 2 - -; b{host=n1} - - 3 4"],
    ["abs(a) or abs(b)", "{host=n1} 1 2 3 4"],
    ["abs(a) or both", "{host=n1} 1 2 - -; both{host=n1} - - 3 4; both{host=n2} 5 6 7 -"],
    ["a or a", "a{host=n1} 1 2 - -"],
    ["a or both > 2", "a{host=n1} 1 2 - -; both{host=n1} - - 3 4; both{host=n2} 5 6 7 -"],
    ["a or on() both", "a{host=n1} 1 2 - -; both{host=n1} - - 3 4; both{host=n2} - - 7 -"],
    ["both unless a", "both{host=n1} - - 3 4; both{host=n2} 5 6 7 -"],
    ['label_replace(slot, "slot", "", "slot", ".*")', "slot{host=n1} 1 2 3 4"],
    ['label_replace({__name__=~"a|b"}, "__name__", "c", "", "")', "c{host=n1} 1 2 3 4"],
    ['label_join(slot, "slot", "", "host")', "slot{host=n1,slot=n1} 1 2 3 4"],
    ['sum by (__name__) ({__name__=~"a|both"})', "a{} 1 2 - -; both{} 6 8 10 4"],
    ['count_values("__name__", a)', "1{} 1 - - -; 2{} - 1 - -"],
    ["a * on(host) group_left(__name__) both", "both{host=n1} 1 4 - -"],
    ['absent({__name__=~"a|b"})', ""],
    ['absent(a{x="y", x="z", host!="n1"})', "{} 1 1 1 1"],
    ['absent(nothing{x="y"})', "{x=y} 1 1 1 1"],
  ])("evaluates %s", async (text, expected) => {
    expect(await evaluateToText(text)).toBe(expected);
  });

  test.each<[string, string]>([
    ['abs({__name__=~"a|both"})', "series that differ only in the metric name would have the same labels"],
    ['label_replace(both, "host", "", "", "")', "two series have the same labels after host was set"],
    [
      "a * on() both",
      '"*" found more than one match on the right: {host="n2"} and {host="n1"}; use on(...) to choose the labels that must match',
    ],
    ["both * on() a", '"*" produces {} more than once; use group_left or group_right for many-to-one matching'],
    ['label_replace(a, "", "x", "", "")', "the new label name must not be empty"],
    ['label_replace(a, "x", "x", "", "(")', '"(" is not a valid regular expression: missing closing ): `(`'],
  ])("%s is rejected", async (text, message) => {
    await expect(evaluateToText(text)).rejects.toMatchObject({ name: "QueryError", message });
  });
});

describe("an instant query", () => {
  test.each<[string, string]>([
    ["sort(odd)", "odd{kind=one} 1; odd{kind=inf} Infinity; odd{kind=nan} NaN"],
    ["sort_desc(odd)", "odd{kind=inf} Infinity; odd{kind=one} 1; odd{kind=nan} NaN"],
    ["topk(2, odd)", "odd{kind=inf} Infinity; odd{kind=one} 1"],
    ["bottomk(5, odd)", "odd{kind=one} 1; odd{kind=inf} Infinity; odd{kind=nan} NaN"],
    ["topk(-1, odd)", ""],
    ["max(odd)", "{} Infinity"],
    ["min(odd)", "{} 1"],
    ["sum(odd)", "{} NaN"],
    ["quantile(0, odd)", "{} NaN"],
    ["avg(large)", "{} 1e+308"],
    ["sum(large)", "{} Infinity"],
    ["avg(large offset -10m)", "{} 0.3333333333333333"],
    ["scalar(odd)", "NaN"],
    ['scalar(odd{kind="one"})', "1"],
    ['"text"', "text"],
    ["time()", "0"],
    ["vector(1) / 0", "{} Infinity"],
    ["vector(1) ^ NaN", "{} 1"],
    ["vector(-1) ^ Inf", "{} 1"],
    ["vector(-7) % 4", "{} -3"],
    ["round(vector(-2.5))", "{} -2"],
    ["round(vector(0.35), 0.1)", "{} 0.4"],
    ["clamp(vector(5), 3, 2)", ""],
    ['count_values("v", vector(-1e-7))', "{v=-0.0000001} 1"],
    ['count_values("v", vector(1.5e21))', "{v=1500000000000000000000} 1"],
    ['count_values("v", vector(-Inf))', "{v=-Inf} 1"],
    ["month(vector(1e300))", "{} NaN"],
    ["day_of_year(vector(1709251200))", "{} 61"],
    ["days_in_month(vector(1709251200 - 1))", "{} 29"],
  ])("evaluates %s", async (text, expected) => {
    expect(await evaluateToText(text, 1)).toBe(expected);
  });
});

test.each<[string, string]>([
  ["topk(NaN, odd)", "topk requires a valid series count, found NaN"],
  ["bottomk(Inf, odd)", "bottomk requires a valid series count, found +Inf"],
])("%s is rejected", async (text, message) => {
  await expect(evaluateToText(text, 1)).rejects.toMatchObject({
    reason: "evaluation",
    message,
    offset: text.indexOf("(") + 1,
  });
});

describe("a bare range selector", () => {
  test.each<[string, string]>([
    // A range excludes its start and includes its end.
    ["both[10m] @ 900", "both{n1} 3@600 4@900; both{n2} 7@600"],
    ["both[5m] @ 900", "both{n1} 4@900"],
    ["(a[1h] offset -5m)", "a{n1} 1@0 2@300"],
    ["a[10m:5m] @ 600", "a{n1} 2@300"],
    ["nothing[5m]", ""],
  ])("evaluates %s", async (text, expected) => {
    expect(await evaluateToText(text, 1)).toBe(expected);
  });

  test("is rejected in a range query", async () => {
    await expect(evaluateToText("a[5m]")).rejects.toMatchObject({ reason: "syntax", offset: 0 });
  });
});

describe("histograms", () => {
  test.each<[string, string]>([
    // The four steps have, in order: no observations, evenly distributed observations, a decreasing count (which is
    // ignored), and no observations again.
    ["histogram_quantile(0.5, bucket)", "{} NaN 1 1 NaN"],
    ["histogram_quantile(0.75, bucket)", "{} NaN 1.5 2 NaN"],
    ["histogram_quantile(2, bucket)", "{} Infinity Infinity Infinity Infinity"],
    ['histogram_quantile(0.5, bucket{le!="+Inf"})', "{} NaN NaN NaN NaN"],
    ["histogram_quantile(0.5, both)", ""],
    ["histogram_fraction(0, 1.5, bucket)", "{} NaN 0.75 0.5 NaN"],
    ["histogram_fraction(0.5, 0.5, bucket)", "{} NaN 0 0 NaN"],
    ["histogram_fraction(1, Inf, bucket)", "{} NaN 0.5 0.5 NaN"],
    // 4 of 10 observations are in the lowest bucket, which has no lower bound.
    ["histogram_fraction(-5, 1, cold_bucket)", "{} 0.4 0.4 0.4 0.4"],
    ["histogram_fraction(-Inf, -5, cold_bucket)", "{} 0.4 0.4 0.4 0.4"],
  ])("evaluates %s", async (text, expected) => {
    expect(await evaluateToText(text)).toBe(expected);
  });
});

test("does not mix histograms of different metrics", async () => {
  await expect(evaluateToText('histogram_quantile(0.5, {__name__=~".*bucket"})')).rejects.toMatchObject({
    reason: "evaluation",
  });
});

test("first_over_time keeps the metric's name", async () => {
  expect(await evaluateToText("first_over_time(a[11m])", 3)).toMatch(/^a\{host=n1\} 1 1 /);
});

test.each(["changes(both[16m])", "resets(bucket[16m])", "changes(odd[11m])"])(
  "%s returns the same results for a range query as for separate instant queries",
  async (text) => {
    const expression = parseQuery(text);
    const runRange = async (startMs: number, endMs: number) => {
      const { value } = await runQuery(
        { expression, startMs, endMs, stepMs: STEP_MS },
        { data, clock: new VirtualClock() },
      );
      if (value.kind !== "vector") throw new Error("no vector");
      return value;
    };
    const rangeResult = await runRange(0, 5 * STEP_MS);
    for (let step = 0; step < 6; step++) {
      const instantResult = await runRange(step * STEP_MS, step * STEP_MS);
      instantResult.rows.labels.forEach((_, row) => {
        const cell = row * 6 + step;
        expect([rangeResult.present[cell], rangeResult.values[cell]]).toEqual([
          instantResult.present[row],
          instantResult.values[row],
        ]);
      });
    }
    expect(rangeResult.present).toContain(1);
  },
);
