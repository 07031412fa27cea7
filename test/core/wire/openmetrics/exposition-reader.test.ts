/** Tests both exporter text formats, with valid and hostile input. */
import fc from "fast-check";
import { describe, expect, test } from "vitest";
import { formatColumnName } from "../../../../core/model/hosts/column-name.js";
import { type ExposedSeries, ExpositionReader } from "../../../../core/wire/openmetrics/exposition-reader.js";

const DROPPED = /^go_/;

class FakeNumbering {
  readonly series: ExposedSeries[] = [];
  lookups = 0;
  seriesMax = 100_000;

  isWanted(metric: string): boolean {
    return !DROPPED.test(metric);
  }

  assignNumber(series: ExposedSeries): number {
    this.lookups++;
    const known = this.series.findIndex((other) => getColumnName(other) === getColumnName(series));
    if (known >= 0) return known;
    return this.series.length >= this.seriesMax ? -1 : this.series.push(series) - 1;
  }
}

const getColumnName = ({ metric, labels }: ExposedSeries) => formatColumnName(metric, labels);

function setUp(numbers = new FakeNumbering(), limits = {}) {
  const reader = new ExpositionReader(numbers, limits);
  const read = (text: string | Uint8Array, { isOpenMetrics = false, samplesMax = 1e9 } = {}) => {
    const samples: [string, number, number][] = [];
    const bytes = typeof text === "string" ? Buffer.from(text) : text;
    const report = reader.read(bytes, { isOpenMetrics, samplesMax }, (series, value, _decimals, timeMs) => {
      samples.push([getColumnName(numbers.series[series] as ExposedSeries), value, timeMs]);
    });
    return { ...report, samples };
  };
  return { numbers, read };
}

const NO_TIME = Number.NaN;

test.each<[string, string, [string, number, number][]]>([
  ["plain samples", "a 1\nb 2.5\n", [["a", 1, NO_TIME], ["b", 2.5, NO_TIME]]], // biome-ignore format: a case
  ["no trailing newline", "a 1\nb 2", [["a", 1, NO_TIME], ["b", 2, NO_TIME]]], // biome-ignore format: a case
  ["unsorted labels and a trailing comma", 'a{y="2",x="1",} 1\n', [['a{x="1",y="2"}', 1, NO_TIME]]],
  ["spaces and tabs anywhere", ' \ta { x = "1" , y="2" }\t 3 \n', [['a{x="1",y="2"}', 3, NO_TIME]]],
  ["braces, quotes and newlines in values", 'a{x="} 1\\n\\"\\\\"} 2\n', [['a{x="} 1\\n\\"\\\\"}', 2, NO_TIME]]],
  ["exponents and signs", "a 1.5e+03\nb -2e-1\nc +4\n", [["a", 1500, NO_TIME], ["b", -0.2, NO_TIME], ["c", 4, NO_TIME]]], // biome-ignore format: a case
  ["NaN and infinite values", "a NaN\nb +Inf\nc -Inf\n", [["a", NaN, NO_TIME], ["b", NaN, NO_TIME], ["c", NaN, NO_TIME]]], // biome-ignore format: a case
  ["timestamps", "a 1 1395066363000\n", [["a", 1, 1_395_066_363_000]]],
  ["comments, empty lines and Windows line endings", "# hello\n\r\n\na 1\r\n", [["a", 1, NO_TIME]]],
  ["excluded metrics", 'go_x{a="b"} 1\ngo_x 2\na 3\n', [["a", 3, NO_TIME]]],
  ["names in quotes", '{"http.requests","status.code"="200",x="1"} 3\n{"7 up"} 4\n', [['http_requests{status_code="200",x="1"}', 3, NO_TIME], ["__up", 4, NO_TIME]]], // biome-ignore format: a case
  ["a bare name, and a space before the labels", 'a 1\na {x="1"} 2\n', [["a", 1, NO_TIME], ['a{x="1"}', 2, NO_TIME]]], // biome-ignore format: a case
])("parses the text format with %s", (_name, text, samples) => {
  const { read } = setUp();
  // The second pass uses the cached strings.
  for (const _ of [1, 2]) {
    expect(read(text)).toEqual({ samples, unplaced: 0, malformed: 0, error: "", isCut: false, isWhole: true });
  }
});

describe("OpenMetrics", () => {
  const text = [
    "# TYPE hits counter",
    "# UNIT hits bytes",
    '# HELP hits All \\"hits\\"\\nof a day',
    'hits_total{a="1"} 17 1520879607.789 # {trace_id="x"} 0.67',
    'hits_created{a="1"} 1.5e+09',
    "# TYPE warm gauge",
    "warm 1",
  ].join("\n");

  test("reads timestamps in seconds, ignores exemplars, and detects the end marker", () => {
    const { read } = setUp();
    const samples = [
      ['hits_total{a="1"}', 17, 1_520_879_607_789],
      ['hits_created{a="1"}', 1.5e9, NO_TIME],
      ["warm", 1, NO_TIME],
    ];
    expect(read(`${text}\n# EOF\n`, { isOpenMetrics: true })).toMatchObject({ samples, isWhole: true });
    expect(read(`${text}\n`, { isOpenMetrics: true })).toMatchObject({ samples, isWhole: false });
  });

  test("assigns metadata from comments to every series in the family", () => {
    const { numbers, read } = setUp();
    read(`${text}\n`, { isOpenMetrics: true });
    const reported = numbers.series.map(({ metric, help, unit, isCounter }) => [metric, help, unit, isCounter]);
    expect(reported).toEqual([
      ["hits_total", 'All "hits"\nof a day', "bytes", true],
      ["hits_created", 'All "hits"\nof a day', "bytes", false],
      ["warm", "", "", false],
    ]);
  });
});

test("a comment with a million spaces is read quickly", () => {
  const { numbers, read } = setUp();
  read(`# HELP a b${" ".repeat(2 ** 20)}c\na 1\n`);
  expect(numbers.series.map(({ help }) => help)).toEqual(["b"]);
});

test.each([
  ["no value", "a\n"],
  ["an empty value", "a \n"],
  ["a word", "a b\n"],
  ["a name that begins with a digit", "9a 1\n"],
  ["an unterminated label set", 'a{x="1 1\n'],
  ["a duplicate label", 'a{x="1",x="2"} 1\n'],
  ["a label reserved by Prometheus", 'a{__name__="b"} 1\n'],
  ["a label value without quotes", "a{x=1} 1\n"],
  ["an invalid timestamp", "a 1 soon\n"],
  ["a web page", "<html>\n"],
  ["a one-megabyte label", `a{x="${"y".repeat(2 ** 20)}"} 1\n`],
])("%s invalidates only its own line", (_name, line) => {
  const { read } = setUp();
  const report = read(`b 1\n${line}c 2\n`);
  expect(report.samples).toEqual([["b", 1, NO_TIME], ["c", 2, NO_TIME]]); // biome-ignore format: easier to read on one line
  expect(report.malformed).toBe(1);
  expect(report.error).toContain(JSON.stringify(line.trim().slice(0, 5)).slice(1, -1));
});

test("names of JavaScript properties have no special meaning", () => {
  const { numbers, read } = setUp();
  read("# TYPE constructor constructor\nconstructor 1\n# TYPE toString __proto__\ntoString 1\n");
  expect(numbers.series.map(({ isCounter }) => isCounter)).toEqual([false, false]);
});

test("stops reading at the sample limit and counts dropped series", () => {
  const numbers = new FakeNumbering();
  const { read } = setUp(numbers);
  expect(read("a 1\nb 1\nc 1\n", { samplesMax: 2 })).toMatchObject({ isCut: true, isWhole: false });
  expect(read("a 1\nb 1\n", { samplesMax: 2 })).toMatchObject({ isCut: false, isWhole: true });
  numbers.seriesMax = 2;
  expect(read("a 1\nb 1\nd 1\ne 1\n")).toMatchObject({ unplaced: 2, samples: [["a", 1, NO_TIME], ["b", 1, NO_TIME]] }); // biome-ignore format: easier to read on one line
});

test("earlier responses never affect the result", () => {
  const line = fc.constantFrom(
    "a 1", "a 2.5", 'a{x="1"} 3', 'a {x="1"} 3', 'a{x="1"}  4', "ab 5", "a_b 6 7", "go_a 1", "go_a{} 2", 'b{x="}"} 8',
    'b{x="',  "# TYPE a counter", "", "a", "a NaN", "\ta 9",
  ); // biome-ignore format: a list of words
  const text = fc.array(line, { maxLength: 12 }).map((lines) => `${lines.join("\n")}\n`);
  const reused = setUp();
  const relearning = setUp(new FakeNumbering(), { prefixesMax: 5, relearnAfterResponses: 3 });
  fc.assert(
    fc.property(text, (document) => {
      const expected = setUp().read(document);
      expect(reused.read(document)).toEqual(expected);
      expect(relearning.read(document)).toEqual(expected);
    }),
    { numRuns: 2_000 },
  );
});

test("eventually evicts labels that never recur from its cache", () => {
  const { numbers, read } = setUp(new FakeNumbering(), { prefixesMax: 2, relearnAfterResponses: 3 });
  const countLookups = (text: string) => {
    const before = numbers.lookups;
    read(text);
    return numbers.lookups - before;
  };
  const [old, recent] = ['a{job="1"} 1\nb{job="1"} 1\n', 'a{job="2"} 1\nb{job="2"} 1\n'];
  expect([old, old, recent, recent, recent].map(countLookups)).toEqual([2, 0, 2, 2, 0]);
});

test("reads arbitrary bytes without throwing", () => {
  const { read } = setUp();
  const bytes = fc.uint8Array({ maxLength: 200 });
  const plausibleBytes = fc
    .array(fc.constantFrom(...'a1_{}"\\=, \n#'), { maxLength: 60 })
    .map((all) => Buffer.from(all.join("")));
  fc.assert(
    fc.property(fc.oneof(bytes, plausibleBytes), fc.boolean(), (document, isOpenMetrics) => {
      const { samples, malformed } = read(document, { isOpenMetrics });
      expect(samples.length + malformed).toBeLessThanOrEqual(document.length);
    }),
    { numRuns: 3_000 },
  );
});
