/** Tests that compare Grate's PromQL results with live or recorded responses from Prometheus. */
import { expect, test } from "vitest";
import type { QueryData } from "../../../../core/promql/data.js";
import { SeededRandom } from "../../../support/seeded-random.js";
import { DATA_START_S, ODD_MS } from "./generated-data.js";
import { QueryGenerator } from "./generated-queries.js";
import { findDifference, queryGrate, type SeriesMap, type TestQuery } from "./responses.js";

/** A timestamp at which `site` has a sample. */
const TIME_S = DATA_START_S + 1_800 + ODD_MS / 1_000;
const RISING_SUBQUERY = `(vector(time() - ${DATA_START_S + 1_763}) >= 0)[3m:10s]`;

const SYNTAX_CASES = [
  "-2 ^ 2",
  "2 ^ -3 ^ 2",
  "-site ^ 2 * -1",
  "1 - 2 - 3 * 4 ^ 2 % 5",
  "- - 1 + + 1",
  "site + site offset 1m * 10",
  "-site offset 1m",
  "site == 3 and site or vector(1) unless site",
  "1 < bool 2 == bool 1",
  "SUM(site) BY (host) # AND so on\n+ 1",
  "sum by (host,) (site{job='',})",
  "010 + 0x1F + .5 + 5. + 1e3",
  'site{job!~"a.c",nothing=~"|b"}',
  "site{nothing=`a\\`} or site",
  "sum(site) / on() group_left site",
  "last_over_time(site[5m:] offset 1m)",
  "count_over_time(site[5m:1m] @ 1700008000 offset 1m)",
  "min_over_time(sum_over_time(site[1m])[5m:20s])",
  "load{host='n1'} > 0 < 100",
  "load[1m30s]",
  "(temp[5m] offset 1m)",
  "requests_total{host='n1'}[2m:30s] @ 1700008000",
];

const REJECTED_CASES = ["topk(NaN, load)", "bottomk(scalar(nothing), load)", "topk(Inf, load)", "topk(-Inf, load)"];

/** Known differences from Prometheus 2.42. Grate follows 3.x, and some of these are bugs in 2.42. */
const INTENDED_DIFFERENCES: readonly [difference: string, query: string, ours: string][] = [
  ["a range excludes its start", "count_over_time(site[30s])", "[] 2"],
  [
    "extrapolation only avoids a counter's zero near its first sample",
    `round(increase(${RISING_SUBQUERY}), 0.001)`,
    "[] 35.137",
  ],
  ["atan2 drops the metric's name", "site atan2 3", `[] ${Math.PI / 4}`],
  ["the standard deviation of NaN is NaN", "stddev(site * NaN)", "[] NaN"],
  ["the year of NaN is NaN", "year(site * NaN)", "[] NaN"],
  ["a bound of NaN also replaces infinity", "clamp_min(site * Inf, NaN)", "[] NaN"],
  [
    "histogram_fraction supports classic histograms",
    'histogram_fraction(-Inf, Inf, latency_bucket{host="n1"})',
    '[["host","n1"],["job","node"],["rack","r1"]] 1',
  ],
  ["timestamp supports offset and @ together", "timestamp(site offset -15s @ end()) - time()", "[] 15"],
  ["names in quotes", '{"site"}', '[["__name__","site"]] 3'],
  ["a duration is a number", "1m + 1", "[] 61"],
  ["a number is a duration", "count_over_time(site[60])", "[] 4"],
];

const createInstantQuery = (text: string): TestQuery => ({ text, startS: TIME_S, endS: TIME_S, stepS: 1 });

/** The queries of all handwritten cases. */
export const HANDWRITTEN_QUERIES: readonly TestQuery[] = [
  ...SYNTAX_CASES,
  ...REJECTED_CASES,
  ...INTENDED_DIFFERENCES.map(([, text]) => text),
].map(createInstantQuery);

/** Generates queries, alternating between instant and range queries. */
export function generateQueries(seed: number, count: number): TestQuery[] {
  const random = new SeededRandom(seed);
  const generator = new QueryGenerator(random);
  return Array.from({ length: count }, (_, i) => {
    const startS = generator.timeS();
    const stepS = random.pick([10, 40, 300]);
    return { text: generator.query(i), startS, endS: startS + (i % 2) * 6 * stepS, stepS };
  });
}

/**
 * Defines the comparison tests in the current suite.
 * @param data the series stored in Prometheus, either now or at the time of recording
 * @param queryPrometheus runs a query; returns an error if Prometheus rejects it
 */
export function defineComparisonTests(
  data: QueryData,
  generated: readonly TestQuery[],
  queryPrometheus: (query: TestQuery) => Promise<SeriesMap | Error>,
): void {
  const queryBoth = (query: TestQuery) => Promise.all([queryPrometheus(query), queryGrate(data, query)]);

  test(`returns the same results for ${generated.length} generated queries`, async () => {
    const differences: string[] = [];
    let nonEmptyCount = 0;
    for (const query of generated) {
      const [theirs, ours] = await queryBoth(query);
      if (!(theirs instanceof Error) && theirs.size > 0) nonEmptyCount++;
      const mismatch = findDifference(theirs, ours);
      const { text, startS, endS, stepS } = query;
      if (mismatch !== undefined) differences.push(`${text}\n  from ${startS} to ${endS} by ${stepS}: ${mismatch}`);
    }
    expect(differences.join("\n")).toBe("");
    expect(nonEmptyCount).toBeGreaterThan(generated.length / 2);
  });

  test.each(SYNTAX_CASES)("parses like Prometheus: %s", async (text) => {
    const [theirs, ours] = await queryBoth(createInstantQuery(text));
    expect(theirs).not.toBeInstanceOf(Error);
    expect(findDifference(theirs, ours)).toBeUndefined();
  });

  test.each(REJECTED_CASES)("rejects like Prometheus: %s", async (text) => {
    const [theirs, ours] = await queryBoth(createInstantQuery(text));
    expect(theirs).toBeInstanceOf(Error);
    expect(ours).toBeInstanceOf(Error);
  });

  test.each(INTENDED_DIFFERENCES)("differs intentionally: %s", async (_, text, expected) => {
    const [theirs, ours] = await queryBoth(createInstantQuery(text));
    expect(findDifference(theirs, ours)).toBeDefined();
    if (ours instanceof Error) throw ours;
    const lines = [...ours].map(([key, values]) => `${key} ${values.map(([, value]) => value)}`);
    expect(lines.join("\n")).toBe(expected);
  });
}
