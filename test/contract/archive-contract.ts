/**
 * The behavior required of every history store: the Archive port (core/model/history/archive.ts) expressed as a test
 * suite. Expectations depend on the store's traits: approximate values are accepted from inexact or step-based stores,
 * and a store without text support must skip text samples. The caller declares which capabilities the store lacks, and
 * that declaration is tested as well.
 */
import { setTimeout } from "node:timers/promises";
import { afterAll, afterEach, beforeEach, describe, expect, test as vitestTest } from "vitest";
import type {
  Archive,
  ManyBucketsQuery,
  ManySamplesQuery,
  SeriesBatch,
  SeriesQuery,
} from "../../core/model/history/archive.js";
import { getRowBuckets } from "../../core/model/history/bucket-table.js";
import type { Buckets, Series, SeriesKey } from "../../core/model/history/series.js";
import type { TimeGrid } from "../../core/model/history/time-grid.js";
import type { MetricType } from "../../core/model/hosts/metric.js";
import { listHeldSamples } from "../support/held-samples.js";
import { computeBuckets } from "../support/reference-buckets.js";

export interface ArchiveHarness {
  readonly archive: Archive;
  /** Opens the same data again, as after a restart. The suite closes the archive first. */
  reopen(): Promise<Archive>;
  /** Makes all appended samples visible. Needed only for stores with a visibility delay or simulated failures. */
  settle?(): Promise<void>;
  /**
   * Whether the store simulates intermittent failures. If so, samples may become visible later than its declared delay.
   */
  readonly isFailing?: boolean;
  /** Closes any open archive and removes its data. */
  cleanup(): Promise<void>;
}

export type Capability =
  /** Text samples are skipped. */
  | "text"
  /** Times are rounded to a step or to a millisecond. */
  | "exact times"
  | "readMany"
  | "bucketMany"
  /** The store does not track its coverage, and reports that it may have samples from any time. */
  | "coverage";

/** Midnight UTC on 14 November 2023, which is a multiple of all common steps. */
const START_MS = 1_700_000_000_000 - (1_700_000_000_000 % 86_400_000);

const KEY: SeriesKey = { cluster: "khab", host: "node1", metric: "load_one" };

/** A list of [timestamp, value] pairs. Values are numbers or strings. */
type Pairs<T> = readonly (readonly [timeMs: number, value: T])[];

/** A time range (start inclusive, end exclusive). */
interface Range {
  readonly fromMs?: number;
  readonly toMs?: number;
}

const NO_TEST = Object.assign(() => {}, { each: () => () => {} }) as unknown as typeof vitestTest;

/**
 * Returns a `test` function that runs only the given tests and the first case of each table-driven test.
 * @param titles the tests to run; each title is removed from the set when its test is found
 */
function selectTests(titles: Set<string>): typeof vitestTest {
  const pick = (title: string, body: () => Promise<void>) => titles.delete(title) && vitestTest(title, body);
  const each = (cases: readonly unknown[]) => vitestTest.each(cases.slice(0, 1));
  return Object.assign(pick, { each }) as unknown as typeof vitestTest;
}

/**
 * Defines the contract tests for one store.
 * @param selectedTitles the tests to run, plus one case of each table; for wrappers of a store that already
 *   passes the whole suite
 */
export function describeArchive(
  name: string,
  createArchive: () => Promise<ArchiveHarness>,
  missingCapabilities: readonly Capability[] = [],
  selectedTitles?: readonly string[],
): void {
  const titles = new Set(selectedTitles);
  const test = selectedTitles === undefined ? vitestTest : selectTests(titles);
  const supports = (capability: Capability) => !missingCapabilities.includes(capability);
  // The test is omitted rather than skipped, because there is nothing to run.
  const testIf = (capability: Capability) => (supports(capability) ? test : NO_TEST);
  describe(`archive contract: ${name}`, () => {
    let harness: ArchiveHarness;
    let archive: Archive;
    /** The sample interval. It equals the store's step, so that samples are not averaged together. */
    let stepMs: number;

    beforeEach(async () => {
      harness = await createArchive();
      archive = harness.archive;
      stepMs = Math.max(15_000, archive.traits.resolutionMs);
    });
    afterEach(() => harness.cleanup());
    afterAll(() => expect([...titles], "titles of no test").toEqual([]));

    const at = (i: number) => START_MS + i * stepMs;
    /** Creates one sample per step, starting at step i. */
    const createRun = <T>(i: number, ...values: T[]): Pairs<T> => values.map((value, k) => [at(i + k), value]);
    const fullRangeQuery = (key = KEY) => ({ key, fromMs: at(-10_000), toMs: at(1_000_000) });
    const settle = async () => harness.settle?.();

    async function appendNumbers(pairs: Pairs<number>, key = KEY): Promise<void> {
      await archive.append([createNumberBatch(key, pairs)]);
      await settle();
    }

    /**
     * Reads the range and checks that the result is bit-for-bit identical, unless the store's traits allow otherwise.
     */
    async function expectNumbers(pairs: Pairs<number>, range: { readonly key?: SeriesKey } & Range = {}) {
      const series = await archive.read({ ...fullRangeQuery(), ...range });
      const { exact, resolutionMs } = archive.traits;
      if (exact && resolutionMs === 0) expect(toBits(series)).toEqual(pairsToBits(pairs));
      else if (exact) expectStepped(series, pairs, resolutionMs);
      else expectNear(series, pairs, stepMs, range);
    }

    async function expectTexts(pairs: Pairs<string>, key = KEY) {
      const series = await archive.read(fullRangeQuery(key));
      if (!archive.traits.text) return expect(series).toBeUndefined();
      expect(series?.kind === "text" ? [...series.timesMs].map((time, i) => [time, series.texts[i]]) : series).toEqual(
        pairs,
      );
    }

    /**
     * Checks the coverage that the archive reports.
     * @param steps the first and last step; undefined if the archive must be empty
     */
    async function expectCoverage(steps: readonly [number, number] | undefined) {
      const actual = await archive.coverage();
      if (!supports("coverage")) return expect(actual?.toMs).toBeGreaterThan(START_MS);
      const toStep = (ms: number) => Math.round((ms - START_MS) / stepMs);
      expect(actual && [toStep(actual.fromMs), toStep(actual.toMs)]).toEqual(steps);
    }

    test("has exactly the declared capabilities", async () => {
      const { text, resolutionMs } = archive.traits;
      expect({ text, isExactInTime: resolutionMs === 0 }).toEqual({
        text: supports("text"),
        isExactInTime: supports("exact times"),
      });
      const many = { cluster: "khab", metric: "load_one", fromMs: at(0), toMs: at(1) };
      const series = await archive.readMany?.({ ...many, samplesMax: 1 });
      const buckets = await archive.bucketMany?.({ ...many, stepMs, cellsMax: 1 });
      expect([series !== undefined, buckets !== undefined]).toEqual([supports("readMany"), supports("bucketMany")]);
    });

    describe("append and read", () => {
      test("an empty archive has neither samples nor coverage", async () => {
        expect(await archive.read(fullRangeQuery())).toBeUndefined();
        await expectCoverage(undefined);
      });

      test("appended samples can be read", async () => {
        await appendNumbers(createRun(0, 0.5, 0.75, 0.5));
        await expectNumbers(createRun(0, 0.5, 0.75, 0.5));
      });

      test("samples become visible within the declared delay", async () => {
        const { visibilityDelayMs } = archive.traits;
        await archive.append([createNumberBatch(KEY, createRun(0, 0.5, 0.75, 0.5))]);
        if (harness.isFailing === true) await settle();
        const untilMs = performance.now() + visibilityDelayMs;
        // A step-based store may not have finished the last step.
        const isVisible = async () => (await archive.read(fullRangeQuery()))?.timesMs.includes(at(1)) === true;
        while (!(await isVisible()) && performance.now() < untilMs) await setTimeout(100);
        expect(await isVisible()).toBe(true);
        expect(
          visibilityDelayMs > 0 || harness.isFailing === true || harness.settle === undefined,
          "without a delay there is nothing to settle",
        ).toBe(true);
      });

      test("does not share arrays with the caller on append or read", async () => {
        const batch = createNumberBatch(KEY, createRun(0, 1, 2));
        await archive.append([batch]);
        expect([...batch.series.timesMs]).toEqual([at(0), at(1)]);
        // The caller reuses the arrays immediately.
        batch.series.timesMs.fill(7);
        if (batch.series.kind === "number") batch.series.values.fill(9);
        await settle();
        (await archive.read(fullRangeQuery()))?.timesMs.fill(8);
        await expectNumbers(createRun(0, 1, 2));
      });

      test("stores many samples from many appends", async () => {
        const pairs: [number, number][] = Array.from({ length: 3_000 }, (_, i) => [
          at(i),
          Math.round(50 + 50 * Math.sin(i / 9)),
        ]);
        for (let from = 0; from < pairs.length; from += 37) {
          await archive.append([createNumberBatch(KEY, pairs.slice(from, from + 37))]);
        }
        await settle();
        await expectNumbers(pairs);
        await expectNumbers(pairs.slice(700, 1_900), { fromMs: at(700), toMs: at(1_900) });
      });

      test("stores many samples from a single append", async () => {
        const pairs: [number, number][] = Array.from({ length: 5_000 }, (_, i) => [at(i), (i * 7_919) % 1_000]);
        await appendNumbers(pairs);
        await expectNumbers(pairs);
      });

      test("keeps several series in one append separate", async () => {
        const keys = [KEY, { ...KEY, metric: "load_five" }, { ...KEY, host: "node2" }, { ...KEY, cluster: "other" }];
        await archive.append(keys.map((key, i) => createNumberBatch(key, createRun(0, i, i + 10))));
        await settle();
        for (const [i, key] of keys.entries()) await expectNumbers(createRun(0, i, i + 10), { key });
      });

      test("accepts the same series twice in one append", async () => {
        await archive.append([createNumberBatch(KEY, createRun(0, 1)), createNumberBatch(KEY, createRun(1, 2))]);
        await settle();
        await expectNumbers(createRun(0, 1, 2));
      });

      test("returns nothing for an unknown series", async () => {
        await appendNumbers(createRun(0, 1));
        expect(await archive.read(fullRangeQuery({ ...KEY, host: "node9" }))).toBeUndefined();
      });

      test("accepts an empty append and an empty batch", async () => {
        await archive.append([]);
        await archive.append([createNumberBatch(KEY, [])]);
        await settle();
        expect(await archive.read(fullRangeQuery())).toBeUndefined();
        await expectCoverage(undefined);
      });
    });

    describe("range [from, to)", () => {
      const cases: [name: string, from: number, to: number, actual: number[]][] = [
        ["covers all samples", 0, 3, [0, 1, 2]],
        ["includes its start but not its end", 1, 2, [1]],
        ["covers only the first sample", 0, 1, [0]],
        ["covers only the last sample", 2, 3, [2]],
        ["lies between two samples", 0.4, 0.6, []],
        ["starts just after the first sample", 0.1, 2.1, [1, 2]],
        ["lies before all samples", -9, 0, []],
        ["lies after all samples", 2.1, 99, []],
        ["is empty", 1, 1, []],
        ["has its bounds swapped", 2, 1, []],
      ];
      test.each(cases)("reads a range that %s", async (_, from, to, actual) => {
        await appendNumbers(createRun(0, 0, 1, 2));
        const range = { fromMs: at(from), toMs: at(to) };
        if (actual.length > 0)
          await expectNumbers(
            actual.map((i) => [at(i), i]),
            range,
          );
        else if (archive.traits.resolutionMs === 0) expect(await archive.read({ key: KEY, ...range })).toBeUndefined();
      });

      test("accepts an infinite range", async () => {
        await appendNumbers(createRun(0, 1));
        await expectNumbers(createRun(0, 1), { fromMs: Number.NEGATIVE_INFINITY, toMs: Number.POSITIVE_INFINITY });
      });

      test("returns nothing if the bounds are NaN", async () => {
        await appendNumbers(createRun(0, 1));
        expect(await archive.read({ key: KEY, fromMs: Number.NaN, toMs: Number.NaN })).toBeUndefined();
      });
    });

    describe("repeated appends", () => {
      // Samples are written as "step:value".
      const FIRST = "0:1 1:2 2:3";
      const cases: [name: string, repeated: string, result: string][] = [
        ["the same batch", FIRST, FIRST],
        ["part of the batch", "1:2", FIRST],
        ["different values for the same times", "0:9 1:9 2:9", FIRST],
        ["a batch that overlaps the end", "1:9 2:9 3:4 4:5", `${FIRST} 3:4 4:5`],
        ["only older samples", "-2:9 -1:9", FIRST],
        ["older and newer samples", "-1:9 3:4", `${FIRST} 3:4`],
      ];
      const parseSamples = (text: string): Pairs<number> =>
        text.split(" ").map((sample) => {
          const [step, value] = sample.split(":").map(Number) as [number, number];
          return [at(step), value];
        });

      test.each(cases)("stores only newer samples when given %s", async (_, repeated, result) => {
        await appendNumbers(parseSamples(FIRST));
        await appendNumbers(parseSamples(repeated));
        await expectNumbers(parseSamples(result));
      });

      test("ignores repeated samples after a restart", async () => {
        await appendNumbers(parseSamples(FIRST));
        await archive.close();
        archive = await harness.reopen();
        await appendNumbers(parseSamples(`${FIRST} 3:4`));
        await expectNumbers(parseSamples(`${FIRST} 3:4`));
      });
    });

    describe("values", () => {
      const NAN_WITH_PAYLOAD = new Float64Array(new BigUint64Array([0x7ff8_0000_dead_beefn]).buffer)[0] as number;
      const cases: [name: string, values: number[]][] = [
        ["integers", [0, 1, -1, 255, 65_536, 2 ** 31, 2 ** 32, -(2 ** 31)]],
        ["large integers", [2 ** 52, 2 ** 53, 2 ** 53 + 2, -(2 ** 53), Number.MAX_SAFE_INTEGER]],
        ["decimal fractions", [0.1, 0.2, 0.30000000000000004, 0.25, 99.9, 1e-7, 123456.789]],
        ["single-precision values", [0.1, 97.3, 3.14].map(Math.fround)],
        ["zero and negative zero", [0, -0, 0, -0, 1]],
        ["the smallest doubles", [Number.MIN_VALUE, -Number.MIN_VALUE, 2.2250738585072014e-308, Number.EPSILON]],
        ["the largest doubles", [1e308, -1e308, Number.MAX_VALUE, -Number.MAX_VALUE]],
        ["infinities", [Number.POSITIVE_INFINITY, 1, Number.NEGATIVE_INFINITY]],
        ["NaN between numbers", [Number.NaN, 1, Number.NaN, Number.NaN, 2]],
        ["only NaN", [Number.NaN, Number.NaN]],
        ["NaN with a payload", [NAN_WITH_PAYLOAD, 0]],
      ];
      test.each(cases)("stores %s", async (_, values) => {
        const pairs: Pairs<number> = values.map((value, i) => [at(i), value]);
        await appendNumbers(pairs);
        if (archive.traits.exact) await expectNumbers(pairs);
        else expect(await archive.read(fullRangeQuery())).toBeDefined();
      });

      const times: [name: string, timesMs: number[]][] = [
        ["milliseconds", [1_700_000_000_001, 1_700_000_000_002, 1_700_000_000_999]],
        ["fractions of a millisecond", [1_700_000_000_000.25, 1_700_000_000_000.5]],
        ["1970 and before", [-86_400_000, -1, 0, 1]],
        ["the first and the last date", [-8.64e15, 8.64e15]],
        ["a long gap", [1_000, 2_000, 1_700_000_000_000]],
      ];
      test.each(supports("exact times") ? times : [])("preserves times: %s", async (_, timesMs) => {
        const pairs: Pairs<number> = timesMs.map((timeMs, i) => [timeMs, i]);
        await appendNumbers(pairs);
        await expectNumbers(pairs, { fromMs: -8.64e15, toMs: 8.65e15 });
      });
    });

    describe("text", () => {
      const cases: [name: string, texts: string[]][] = [
        ["plain", ["Linux", "Linux", "6.1.0-18-amd64"]],
        ["empty", ["", "a", ""]],
        ["hostile", ["<b>&amp;", "'; DROP TABLE series; --", "a\0b", "a\r\nb", "\u001b[31m"]],
        ["Unicode", ["Хабаровск", "漢字", "🐧", "e\u0301", "\ufeff"]],
        ["half a surrogate pair", ["\ud800", "a\udc00b", "\ufffd"]],
        ["long", ["x".repeat(100_000), "y", "x".repeat(100_000)]],
      ];
      test.each(cases)("stores text: %s", async (_, texts) => {
        const pairs: Pairs<string> = texts.map((text, i) => [at(i), text]);
        await archive.append([createTextBatch(KEY, pairs)]);
        await settle();
        await expectTexts(pairs);
      });

      test("stores text and numbers across many appends", async () => {
        const other = { ...KEY, metric: "cpu_num" };
        const pairs: [number, string][] = Array.from({ length: 1_500 }, (_, i) => [
          at(i),
          `state ${Math.floor(i / 100)}`,
        ]);
        for (let from = 0; from < pairs.length; from += 41) {
          const part = pairs.slice(from, from + 41);
          await archive.append([
            createTextBatch(KEY, part),
            createNumberBatch(
              other,
              part.map(([time], i) => [time, from + i]),
            ),
          ]);
        }
        await settle();
        await expectTexts(pairs);
        await expectNumbers(
          pairs.map(([time], i) => [time, i]),
          { key: other },
        );
      });

      testIf("text")(
        "a metric that changes from number to text and back: a read returns the kind of its newest sample",
        async () => {
          await archive.append([createNumberBatch(KEY, createRun(0, 1, 2))]);
          await archive.append([createTextBatch(KEY, createRun(2, "two", "three"))]);
          await settle();
          await expectTexts(createRun(2, "two", "three"));
          await expectNumbers(createRun(0, 1, 2), { toMs: at(2) });
          await appendNumbers(createRun(4, 4));
          await expectNumbers([...createRun(0, 1, 2), ...createRun(4, 4)]);
        },
      );
    });

    describe("names", () => {
      const cases: [name: string][] = [
        ["../../x"],
        [".."],
        ["/etc/passwd"],
        ["a/b"],
        ["a\\b"],
        ["<b>"],
        ["'; DROP TABLE series; --"],
        ['"'],
        ["%"],
        ["*"],
        ["?"],
        [" "],
        [" a "],
        ["CON"],
        ["🐧"],
        ["Хабаровск"],
        ["e\u0301"],
        ["x".repeat(512)],
        ["漢".repeat(512)],
        ["__proto__"],
        ["constructor"],
      ];
      test.each(cases)("accepts %j in every part of a key", async (hostile) => {
        const keys = [
          { ...KEY, cluster: hostile },
          { ...KEY, host: hostile },
          { ...KEY, metric: hostile },
        ];
        await archive.append(keys.map((key, i) => createNumberBatch(key, createRun(0, i))));
        await settle();
        for (const [i, key] of keys.entries()) await expectNumbers(createRun(0, i), { key });
        expect(await archive.read(fullRangeQuery())).toBeUndefined();
      });

      const similarNames: [a: string, b: string][] = [
        ["a", "A"],
        ["a", "a "],
        ["a/b", "a_b"],
        ["é", "e\u0301"],
        ["%61", "a"],
        ["1", "01"],
      ];
      test.each(similarNames)("distinguishes %j from %j", async (a, b) => {
        await archive.append([
          createNumberBatch({ ...KEY, metric: a }, createRun(0, 1)),
          createNumberBatch({ ...KEY, metric: b }, createRun(0, 2)),
        ]);
        await settle();
        await expectNumbers(createRun(0, 1), { key: { ...KEY, metric: a } });
        await expectNumbers(createRun(0, 2), { key: { ...KEY, metric: b } });
      });

      test("a name that is rejected on append is not found on read", async () => {
        await appendNumbers(createRun(0, 1), { ...KEY, metric: "\ufffd" });
        expect(await archive.read(fullRangeQuery({ ...KEY, metric: "\ud800" }))).toBeUndefined();
      });
    });

    describe("atomic appends", () => {
      const other: SeriesKey = { ...KEY, host: "node2" };
      const cases: [name: string, bad: SeriesBatch][] = [
        ["fewer values than times", createRawBatch(other, [START_MS, START_MS + 1], [1])],
        ["more values than times", createRawBatch(other, [START_MS], [1, 2])],
        ["equal times", createRawBatch(other, [START_MS, START_MS], [1, 2])],
        ["decreasing times", createRawBatch(other, [START_MS + 1, START_MS], [1, 2])],
        ["a time that is NaN", createRawBatch(other, [START_MS, Number.NaN], [1, 2])],
        ["an infinite time", createRawBatch(other, [START_MS, Number.POSITIVE_INFINITY], [1, 2])],
        ["a time outside the range of Date", createRawBatch(other, [9e15], [1])],
        ["an empty name", createRawBatch({ ...other, host: "" }, [START_MS], [1])],
        ["a name that is too long", createRawBatch({ ...other, host: "x".repeat(513) }, [START_MS], [1])],
        ["a control character in a name", createRawBatch({ ...other, host: "a\0b" }, [START_MS], [1])],
        ["half a surrogate pair in a name", createRawBatch({ ...other, host: "\ud800" }, [START_MS], [1])],
        ["numbers declared as text", { ...createRawBatch(other, [START_MS], [1]), type: "string" }],
        ["text declared as numbers", { ...createTextBatch(other, [[START_MS, "a"]]), type: "float" }],
      ];
      test.each(cases)("rejects the whole append if a batch has %s", async (_, bad) => {
        await appendNumbers(createRun(0, 1));
        const good = createNumberBatch(KEY, createRun(1, 2));
        await expect(archive.append([good, bad])).rejects.toThrow("cannot append");
        await expect(archive.append([bad, good])).rejects.toThrow("cannot append");
        await settle();
        await expectNumbers(createRun(0, 1));
        expect(await archive.read(fullRangeQuery(bad.key))).toBeUndefined();
        await appendNumbers(createRun(1, 2));
        await expectNumbers(createRun(0, 1, 2));
      });
    });

    const describeMany = supports("readMany") || supports("bucketMany") ? describe : () => {};
    describeMany("many series at once", () => {
      const OTHER_METRIC = { ...KEY, metric: "load_five" };
      const OTHER_HOST = { ...KEY, host: "node2" };
      const range = () => ({ fromMs: at(0), toMs: at(100) });

      /** Adds two hosts with two metrics, another cluster, and more samples than fit in a single row of any store. */
      async function fill() {
        const long = Array.from({ length: 1_200 }, (_, i): [number, number] => [at(i), i % 50]);
        for (let from = 0; from < long.length; from += 300) {
          const part = long.slice(from, from + 300);
          await archive.append([createNumberBatch(KEY, part), createNumberBatch(OTHER_HOST, part)]);
        }
        await archive.append([
          createNumberBatch(OTHER_METRIC, createRun(0, 5, 6)),
          createNumberBatch({ ...KEY, cluster: "other" }, createRun(0, 9)),
          createTextBatch({ ...KEY, metric: "os_name" }, createRun(0, "Linux", "Linux")),
        ]);
        await settle();
      }

      const testReads = testIf("readMany");
      const testBuckets = testIf("bucketMany");

      /** Reads several series and returns them by name, each in the form that read() returns. */
      async function readMany(names: { host?: string; metric?: string }, overrides: Partial<ManySamplesQuery> = {}) {
        const query = { cluster: "khab", ...names, ...range(), samplesMax: 1e6, ...overrides };
        const actual = await archive.readMany?.(query);
        if (actual === undefined) throw new Error("no response");
        return new Map(actual.map(({ name, series }) => [name, series]));
      }

      async function expectHeld(part: Required<Range>, heldAt: TimeGrid) {
        const actual = await readMany({ metric: "load_one" }, { ...part, heldAt });
        const listHeld = (series: Series | undefined) => listHeldSamples(series, heldAt, part.toMs);
        const expected = listHeld(await readSingle(KEY, part));
        expect(expected.length).toBeGreaterThan(0);
        expect([listHeld(actual.get("node1")), listHeld(actual.get("node2"))]).toEqual([expected, expected]);
      }

      async function bucketMany(query: Omit<ManyBucketsQuery, "cluster" | "cellsMax">) {
        const actual = await archive.bucketMany?.({ cluster: "khab", cellsMax: 1e6, ...query });
        if (actual === undefined) throw new Error("no response");
        return actual;
      }

      const readSingle = (key: SeriesKey, overrides: Partial<SeriesQuery> = {}) =>
        archive.read({ key, ...range(), ...overrides });

      testReads("reading one metric of all hosts equals reading each series", async () => {
        await fill();
        const actual = await readMany({ metric: "load_one" });
        expect([...actual.keys()].sort()).toEqual(["node1", "node2"]);
        expect(actual.get("node1")).toEqual(await readSingle(KEY));
        expect(actual.get("node2")).toEqual(await readSingle(OTHER_HOST));
      });

      testReads("reads all metrics of one host, including text if the store supports it", async () => {
        await fill();
        const actual = await readMany({ host: "node1" });
        const texts = archive.traits.text ? ["os_name"] : [];
        expect([...actual.keys()].sort()).toEqual(["load_five", "load_one", ...texts]);
        for (const metric of actual.keys()) expect(actual.get(metric)).toEqual(await readSingle({ ...KEY, metric }));
      });

      testReads.each<[string, number, number]>([
        ["the beginning", -5, 10],
        ["the middle, across several rows of the store", 250, 1_050],
        ["the end", 1_190, 2_000],
        ["one sample", 600, 601],
        ["everything", -10, 2_000],
      ])("a range: %s", async (_, from, to) => {
        await fill();
        const part = { fromMs: at(from), toMs: at(to) };
        const actual = await readMany({ metric: "load_one" }, part);
        expect(actual.get("node1")).toEqual(await readSingle(KEY, part));
        expect(actual.get("node2")).toEqual(await readSingle(OTHER_HOST, part));
      });

      testReads.each<[string, number]>([
        ["steps of many samples", 37.3],
        ["steps of two samples", 2],
        ["steps shorter than the sample interval", 0.4],
        ["one step", 1_000],
      ])("values held at certain times: %s", async (_, samples) => {
        await fill();
        const part = { fromMs: at(40), toMs: at(1_130) };
        await expectHeld(part, { startMs: at(50), stepMs: samples * stepMs });
      });

      testReads.each([1, 2, 7, 11])("returns held values at steps of %i times six minutes", async (times) => {
        await fill();
        const startMs = Math.ceil(at(50) / 360_000) * 360_000;
        for (const to of [1_130, 1_131, 1_199, 1_300]) {
          await expectHeld({ fromMs: at(40), toMs: at(to) }, { startMs, stepMs: times * 360_000 });
        }
      });

      testReads("returns all text samples, even if only held values are requested", async () => {
        await fill();
        const heldAt = { startMs: at(50), stepMs: 7 * stepMs };
        // This series has chunks of numbers, followed by a chunk of text.
        const mixed = { ...KEY, metric: "mixed" };
        await archive.append([createNumberBatch(mixed, createRun(0, ...Array.from({ length: 700 }, (_, i) => i % 9)))]);
        await archive.append([createTextBatch(mixed, createRun(700, "a", "b"))]);
        await settle();
        for (const metric of ["os_name", "mixed"]) {
          const actual = await readMany({ metric }, { heldAt, toMs: at(800) });
          if (archive.traits.text) {
            expect(actual.get("node1")).toEqual(await readSingle({ ...KEY, metric }, { toMs: at(800) }));
          } else expect(actual.get("node1")?.kind).not.toBe("text");
        }
      });

      testReads("ends a series early on request", async () => {
        await fill();
        const endsMs = new Map([
          ["node2", at(3)],
          ["node1", at(0)],
        ]);
        const actual = await readMany({ metric: "load_one" }, { endsMs });
        expect(actual.get("node1")).toBeUndefined();
        expect(actual.get("node2")).toEqual(await readSingle(OTHER_HOST, { toMs: at(3) }));
      });

      testReads("returns nothing for an empty range, unknown names or invalid names", async () => {
        await fill();
        const actual = await readMany({ metric: "load_one" }, { toMs: at(0) });
        expect(actual.size).toBe(0);
        expect((await readMany({ metric: "nosuch" })).size).toBe(0);
        expect((await readMany({ host: "\ud800" })).size).toBe(0);
        expect((await readMany({ host: "node1" }, { cluster: "" })).size).toBe(0);
      });

      testReads("too many samples are detected without reading all of them", async () => {
        await fill();
        const actual = await readMany({ metric: "load_one" }, { toMs: at(5_000), samplesMax: 1_000 });
        const count = [...actual.values()].reduce((sum, { timesMs }) => sum + timesMs.length, 0);
        expect(count).toBeGreaterThan(1_000);
      });

      testBuckets.each<[string, { host?: string; metric?: string }]>([
        ["one metric of all hosts", { metric: "load_one" }],
        ["all metrics of one host", { host: "node1" }],
      ])("aggregated by steps: %s", async (_, names) => {
        await fill();
        const part = { fromMs: at(1), toMs: at(1_100) };
        const query = { ...names, ...part, stepMs: 40 * stepMs };
        const actual = await bucketMany(query);
        const expectedNames = names.metric === undefined ? ["load_five", "load_one"] : ["node1", "node2"];
        expect([...actual.names].sort()).toEqual(expectedNames);
        for (const [row, name] of actual.names.entries()) {
          const key = names.metric === undefined ? { ...KEY, metric: name } : { ...KEY, host: name };
          const series = await readSingle(key, part);
          if (series?.kind !== "number") throw new Error(`no numbers of ${name}`);
          expectBuckets(getRowBuckets(actual.table, row), computeBuckets(series, part.fromMs, part.toMs, query.stepMs));
        }
      });

      const singleRanges: [string, number, number][] = [
        ["a part", 1, 1_100],
        ["everything", -10, 2_000],
        ["nothing", 5_000, 6_000],
      ];
      const names = { host: "node1", metric: "load_one" };

      testReads.each(singleRanges)("reads a single series by host and metric: %s", async (_, from, to) => {
        await fill();
        const part = { fromMs: at(from), toMs: at(to) };
        const series = await readSingle(KEY, part);
        expect([...(await readMany(names, part))]).toEqual(series === undefined ? [] : [["load_one", series]]);
      });

      testBuckets.each(singleRanges)("aggregates a single series by host and metric: %s", async (_, from, to) => {
        await fill();
        const query = { fromMs: at(from), toMs: at(to), stepMs: 7 * stepMs };
        const { names: actual, table } = await bucketMany({ ...names, ...query });
        const series = await readSingle(KEY, query);
        expect(actual).toEqual(series === undefined ? [] : ["load_one"]);
        const expected =
          series?.kind === "number" ? [computeBuckets(series, query.fromMs, query.toMs, query.stepMs)] : [];
        for (const [row, buckets] of expected.entries()) expectBuckets(getRowBuckets(table, row), buckets);
      });

      testBuckets("aggregates despite NaN, gaps, jitter and steps that differ from the sample interval", async () => {
        const pairs: [number, number][] = [];
        for (let i = 0; i < 1_500; i++) {
          if (i % 97 < 5) continue;
          const jitterMs = i < 700 ? 0 : ((i * 7) % 3) * 1_000;
          pairs.push([at(i) + Math.min(jitterMs, stepMs / 2), i % 50 === 7 ? Number.NaN : Math.floor(i / 3) / 10]);
        }
        for (let i = 0; i < pairs.length; i += 333)
          await archive.append([createNumberBatch(KEY, pairs.slice(i, i + 333))]);
        await settle();
        const part = { fromMs: at(13) + 1, toMs: at(1_490) - 7 };
        for (const each of [stepMs, 1.7 * stepMs, 11 * stepMs + 1, 5_000 * stepMs]) {
          const actual = await bucketMany({ metric: "load_one", ...part, stepMs: each });
          const series = await readSingle(KEY, part);
          if (series?.kind !== "number") throw new Error("no numbers");
          expectBuckets(getRowBuckets(actual.table, 0), computeBuckets(series, part.fromMs, part.toMs, each));
        }
      });

      testBuckets("ends an aggregated series early on request", async () => {
        await fill();
        const query = { metric: "load_one", ...range(), stepMs: 10 * stepMs };
        const actual = await bucketMany({ ...query, endsMs: new Map([["node1", at(15)]]) });
        const { counts, steps } = actual.table;
        const samples = (name: string) => {
          const row = actual.names.indexOf(name);
          return counts.subarray(row * steps, (row + 1) * steps).reduce((sum, count) => sum + count, 0);
        };
        expect(samples("node1")).toBe(15);
        expect(samples("node2")).toBe(100);
      });

      testReads("handles many concurrent appends and queries", async () => {
        await fill();
        const results = await Promise.all([1, 2, 3].map(() => readMany({ metric: "load_one" })));
        for (const actual of results) expect(actual?.get("node1")).toEqual(results[0]?.get("node1"));
        expect(results.length).toBe(3);
      });
    });

    describe("coverage", () => {
      test("spans from the earliest to the latest sample across all series", async () => {
        const other = { ...KEY, host: "node2" };
        await appendNumbers([...createRun(10, 1), ...createRun(20, 2)]);
        await expectCoverage([10, 20]);
        await appendNumbers([...createRun(5, 1), ...createRun(15, 2)], other);
        await expectCoverage([5, 20]);
        await appendNumbers(createRun(30, 3));
        await expectCoverage([5, 30]);
        // This sample is skipped, because it is older than the newest one in its series.
        await appendNumbers(createRun(1, 9));
        await expectCoverage([5, 30]);
        await archive.close();
        archive = await harness.reopen();
        await expectCoverage([5, 30]);
      });
    });

    describe("lifecycle", () => {
      test("everything survives a restart", async () => {
        const pairs: [number, number][] = Array.from({ length: 1_300 }, (_, i) => [at(i), i % 17]);
        const textKey = { ...KEY, metric: "os_name" };
        await archive.append([createNumberBatch(KEY, pairs), createTextBatch(textKey, createRun(0, "Linux"))]);
        await archive.close();
        archive = await harness.reopen();
        await expectNumbers(pairs);
        await expectTexts(createRun(0, "Linux"), textKey);
      });

      test("concurrent appends and reads all complete in order", async () => {
        const parts = Array.from({ length: 8 }, (_, part) => createRun(2 * part, part, part));
        await Promise.all(parts.map((part) => archive.append([createNumberBatch(KEY, part)])));
        await settle();
        await expectNumbers(parts.flat());
      });

      test("close waits for an append in progress", async () => {
        const appended = archive.append([createNumberBatch(KEY, createRun(0, 1))]);
        await Promise.all([archive.close(), appended]);
        archive = await harness.reopen();
        await expectNumbers(createRun(0, 1));
      });

      test("can be closed twice, and rejects every call afterwards", async () => {
        await appendNumbers(createRun(0, 1));
        await Promise.all([archive.close(), archive.close()]);
        await archive.close();
        await expect(archive.append([createNumberBatch(KEY, createRun(1, 1))])).rejects.toThrow("closed");
        await expect(archive.read(fullRangeQuery())).rejects.toThrow("closed");
        await expect(archive.coverage()).rejects.toThrow("closed");
        const many = { cluster: "c", metric: "m", fromMs: at(0), toMs: at(1) };
        const results = [
          archive.readMany?.({ ...many, samplesMax: 1 }),
          archive.bucketMany?.({ ...many, stepMs, cellsMax: 1 }),
        ];
        for (const promise of results) if (promise !== undefined) await expect(promise).rejects.toThrow("closed");
      });
    });
  });
}

function createRawBatch(key: SeriesKey, timesMs: number[], values: number[]): SeriesBatch {
  const series: Series = { kind: "number", timesMs: Float64Array.from(timesMs), values: Float64Array.from(values) };
  return { key, type: "double", units: "", series };
}

function createNumberBatch(key: SeriesKey, pairs: Pairs<number>): SeriesBatch {
  return createRawBatch(
    key,
    pairs.map(([timeMs]) => timeMs),
    pairs.map(([, value]) => value),
  );
}

function createTextBatch(key: SeriesKey, pairs: Pairs<string>): SeriesBatch {
  const timesMs = Float64Array.from(pairs, ([timeMs]) => timeMs);
  const type: MetricType = "string";
  return { key, type, units: "", series: { kind: "text", timesMs, texts: pairs.map(([, text]) => text) } };
}

/** Values may be summed in a different order, so averages are compared after rounding. */
function expectBuckets(actual: Buckets, expected: Buckets): void {
  expect({ ...actual, avg: [...actual.avg].map(roundForComparison) }).toEqual({
    ...expected,
    avg: [...expected.avg].map(roundForComparison),
  });
}

const roundForComparison = (value: number) => Number(value.toPrecision(12));

/** Returns the bit patterns of a series for comparison, because 0 equals -0 and NaN has many representations. */
function toBits(series: Series | undefined): unknown {
  if (series?.kind !== "number") return series;
  const bits = new BigUint64Array(series.values.slice().buffer);
  return [...series.timesMs].map((timeMs, i) => [timeMs, bits[i]]);
}

function pairsToBits(pairs: Pairs<number>): unknown {
  const bits = new BigUint64Array(Float64Array.from(pairs, ([, value]) => value).buffer);
  return pairs.map(([timeMs], i) => [timeMs, bits[i]]);
}

/**
 * Checks the samples of an exact store that keeps one value per step: each value must be identical, at a time within
 * its step.
 */
function expectStepped(series: Series | undefined, pairs: Pairs<number>, resolutionMs: number): void {
  const values = (actual: unknown) => (actual as [number, bigint][]).map(([, bits]) => bits);
  if (series?.kind !== "number") throw new Error(`expected numbers, found ${series?.kind}`);
  expect(values(toBits(series))).toEqual(values(pairsToBits(pairs)));
  for (const [i, [timeMs]] of pairs.entries()) {
    expect(Math.abs((series.timesMs[i] as number) - timeMs), `time of sample ${i}`).toBeLessThan(resolutionMs);
  }
}

/**
 * Checks the samples of a store that keeps per-step averages: each sample must be found within a step, with either its
 * own value or a value between those of its neighbors. There must be no duplicates, no samples outside the range, and
 * no samples where none was appended.
 */
function expectNear(series: Series | undefined, pairs: Pairs<number>, stepMs: number, range: Range): void {
  if (series?.kind !== "number") throw new Error(`expected numbers, found ${series?.kind}`);
  const values = pairs.map(([, value]) => value);
  for (const [i, [timeMs]] of pairs.entries()) {
    const actual = series.timesMs.findIndex((each) => Math.abs(each - timeMs) <= stepMs);
    expect(actual, `a value within a step of sample ${i}`).toBeGreaterThanOrEqual(0);
    const neighbors = values.slice(Math.max(0, i - 1), i + 2);
    const tolerance = 1e-6 * Math.max(1, ...neighbors.map(Math.abs));
    expect(series.values[actual]).toBeGreaterThanOrEqual(Math.min(...neighbors) - tolerance);
    expect(series.values[actual]).toBeLessThanOrEqual(Math.max(...neighbors) + tolerance);
  }
  const { fromMs = Number.NEGATIVE_INFINITY, toMs = Number.POSITIVE_INFINITY } = range;
  for (const [i, timeMs] of series.timesMs.entries()) {
    expect(timeMs >= fromMs && timeMs < toMs, `${timeMs} is in the range`).toBe(true);
    if (i > 0) expect(timeMs - (series.timesMs[i - 1] as number), "one value a step").toBeGreaterThanOrEqual(stepMs);
    expect(
      pairs.some(([given]) => Math.abs(given - timeMs) <= stepMs),
      `${timeMs} is within a step of a sample`,
    ).toBe(true);
  }
}
