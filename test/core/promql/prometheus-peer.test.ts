/** Compares the answers of a real Prometheus and Grate to generated queries about generated data. */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { findProgram } from "../../setup/peers.mjs";
import { missing, type Server, startPrometheus } from "../../storage/remote/support/servers.js";
import { memoryQueryData } from "../../support/memory-query-data.js";
import { runProcess } from "../../support/rig/process.js";
import { SeededRandom } from "../../support/seeded-random.js";
import { DATA_START_S, madeData, ODD_MS, openMetrics } from "./peer/generated-data.js";
import { QueryMaker } from "./peer/generated-queries.js";
import { type Asked, askPrometheus, askUs, difference } from "./peer/responses.js";

const SEED = Number(process.env["GRATE_SEED"] ?? 1);
const QUERIES = Number(process.env["GRATE_RUNS"] ?? 1_500);
const AT_ONCE = 8;

const folder = mkdtempSync(join(tmpdir(), "grate-promql-"));
const series = madeData(new SeededRandom(SEED));
const data = memoryQueryData(series);
let server: Server;

const fault = missing("promtool") ?? missing("prometheus");
beforeAll(async () => {
  if (fault !== undefined) return;
  const file = join(folder, "data.txt");
  writeFileSync(file, openMetrics(series));
  const args = ["tsdb", "create-blocks-from", "openmetrics", file, join(folder, "prometheus")];
  const made = await runProcess(findProgram("promtool") as string, args);
  if (made.code !== 0) throw new Error(made.stderr);
  server = await startPrometheus(folder);
});
afterAll(async () => {
  await server?.stop();
  rmSync(folder, { recursive: true, force: true });
});

describe.skipIf(fault !== undefined)(`Prometheus${fault === undefined ? "" : ` (${fault})`}`, () => {
  test(`gives the same answers to ${QUERIES} generated queries, seed ${SEED}`, async () => {
    const random = new SeededRandom(SEED);
    const maker = new QueryMaker(random);
    const queries = Array.from({ length: QUERIES }, (_, i): Asked => {
      const startS = maker.timeS();
      const stepS = random.pick([10, 40, 300]);
      return { text: maker.query(i), startS, endS: startS + (i % 2) * 6 * stepS, stepS };
    });
    const differences: string[] = [];
    let withValues = 0;
    while (queries.length > 0) {
      const compared = queries.splice(0, AT_ONCE).map(async (asked) => {
        const [theirs, ours] = await Promise.all([askPrometheus(server.url, asked), askUs(data, asked)]);
        if (!(theirs instanceof Error) && theirs.size > 0) withValues++;
        const differs = difference(theirs, ours);
        const { text, startS, endS, stepS } = asked;
        if (differs !== undefined) differences.push(`${text}\n  from ${startS} to ${endS} by ${stepS}: ${differs}`);
      });
      await Promise.all(compared);
    }
    expect(differences.join("\n")).toBe("");
    expect(withValues).toBeGreaterThan(QUERIES / 2);
  });

  /** A time with a sample of `site`. */
  const timeS = DATA_START_S + 1_800 + ODD_MS / 1_000;
  const rising = `(vector(time() - ${DATA_START_S + 1_763}) >= 0)[3m:10s]`;

  test.each([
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
  ])("is parsed like in Prometheus: %s", async (text) => {
    const asked = { text, startS: timeS, endS: timeS, stepS: 1 };
    const [theirs, ours] = [await askPrometheus(server.url, asked), await askUs(data, asked)];
    expect(theirs).not.toBeInstanceOf(Error);
    expect(difference(theirs, ours)).toBeUndefined();
  });

  test.each(["topk(NaN, load)", "bottomk(scalar(nothing), load)", "topk(Inf, load)", "topk(-Inf, load)"])(
    "is rejected like in Prometheus: %s",
    async (text) => {
      const asked = { text, startS: timeS, endS: timeS, stepS: 1 };
      expect(await askPrometheus(server.url, asked)).toBeInstanceOf(Error);
      expect(await askUs(data, asked)).toBeInstanceOf(Error);
    },
  );

  // Grate follows 3.x; some of these are bugs of 2.42.
  test.each<[difference: string, query: string, ours: string]>([
    ["a range excludes its start", "count_over_time(site[30s])", "[] 2"],
    [
      "extrapolation only avoids a counter's zero near its first sample",
      `round(increase(${rising}), 0.001)`,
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
  ])("differs intentionally: %s", async (_, text, expected) => {
    const asked = { text, startS: timeS, endS: timeS, stepS: 1 };
    const [theirs, ours] = [await askPrometheus(server.url, asked), await askUs(data, asked)];
    expect(difference(theirs, ours)).toBeDefined();
    if (ours instanceof Error) throw ours;
    const spoken = [...ours].map(([key, values]) => `${key} ${values.map(([, value]) => value)}`);
    expect(spoken.join("\n")).toBe(expected);
  });
});
