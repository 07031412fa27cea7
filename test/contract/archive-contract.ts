/**
 * The behavior that every store of history must have: the Archive port (core/model/history/archive.ts) as a test suite. What is
 * expected depends on the traits of the store: if it is not exact or keeps steps, nearby values are accepted; without text
 * support, it must skip texts. Whoever runs the suite declares what the store lacks, and this is tested as well.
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
import { bucketsOfRow } from "../../core/model/history/bucket-table.js";
import type { HeldAt } from "../../core/model/history/held-at.js";
import type { Buckets, Series, SeriesKey } from "../../core/model/history/series.js";
import type { MetricType } from "../../core/model/hosts/metric.js";
import { heldSamples } from "../support/held-samples.js";
import { bucketsOf } from "../support/reference-buckets.js";

export interface ArchiveHarness {
  readonly archive: Archive;
  /** Opens the same data again, as after a restart. The suite closes the archive first. */
  reopen(): Promise<Archive>;
  /** For stores with a visibility delay or simulated faults: makes everything appended visible. */
  settle?(): Promise<void>;
  /** It fails now and then on purpose, so samples may become visible later than declared. */
  readonly isFailing?: boolean;
  /** Closes what is open and removes the data. */
  cleanup(): Promise<void>;
}

export type Lack =
  /** Texts are skipped. */
  | "text"
  /** Times are rounded to a step or to a ms. */
  | "exact times"
  | "readMany"
  | "bucketMany"
  /** The store does not know what it has, and reports that it may have samples from any time. */
  | "coverage";

/** Tuesday, 14 November 2023, 22:13:20; a multiple of all usual steps. */
const START_MS = 1_700_000_000_000 - (1_700_000_000_000 % 86_400_000);

const KEY: SeriesKey = { cluster: "khab", host: "node1", metric: "load_one" };

/** [time, value], or [time, text]. */
type Pairs<T> = readonly (readonly [timeMs: number, value: T])[];

/** From inclusive, to exclusive. */
interface Range {
  readonly fromMs?: number;
  readonly toMs?: number;
}

const NO_TEST = Object.assign(() => {}, { each: () => () => {} }) as unknown as typeof vitestTest;

/**
 * Runs only some tests, and the first case of each table. @param titles of the tests to run; each is removed when it is found
 */
function onlyOf(titles: Set<string>): typeof vitestTest {
  const pick = (title: string, body: () => Promise<void>) => titles.delete(title) && vitestTest(title, body);
  const each = (cases: readonly unknown[]) => vitestTest.each(cases.slice(0, 1));
  return Object.assign(pick, { each }) as unknown as typeof vitestTest;
}

/** @param only titles of the tests to run, plus one case of each table; for wrappers of a store that passes the whole suite */

export function archiveContract(
  name: string,
  makeArchive: () => Promise<ArchiveHarness>,
  lacks: readonly Lack[] = [],
  only?: readonly string[],
): void {
  const titles = new Set(only);
  const test = only === undefined ? vitestTest : onlyOf(titles);
  const does = (what: Lack) => !lacks.includes(what);
  // Not a skipped test, because there is nothing to run.
  const testIf = (what: Lack) => (does(what) ? test : NO_TEST);
  describe(`archive contract: ${name}`, () => {
    let harness: ArchiveHarness;
    let archive: Archive;
    /** Interval of samples: the store's own step, so that each sample keeps its value. */
    let stepMs: number;

    beforeEach(async () => {
      harness = await makeArchive();
      archive = harness.archive;
      stepMs = Math.max(15_000, archive.traits.resolutionMs);
    });
    afterEach(() => harness.cleanup());
    afterAll(() => expect([...titles], "titles of no test").toEqual([]));

    const at = (i: number) => START_MS + i * stepMs;
    /** One sample per step, starting at step i. */
    const run = <T>(i: number, ...values: T[]): Pairs<T> => values.map((value, k) => [at(i + k), value]);
    const everything = (key = KEY) => ({ key, fromMs: at(-10_000), toMs: at(1_000_000) });
    const settle = async () => harness.settle?.();

    async function appendNumbers(pairs: Pairs<number>, key = KEY): Promise<void> {
      await archive.append([numbers(key, pairs)]);
      await settle();
    }

    /** Reads the range; unless the traits say otherwise, the result must be identical to the last bit. */
    async function expectNumbers(pairs: Pairs<number>, range: { readonly key?: SeriesKey } & Range = {}) {
      const series = await archive.read({ ...everything(), ...range });
      const { exact, resolutionMs } = archive.traits;
      if (exact && resolutionMs === 0) expect(bitsOf(series)).toEqual(bitsOfPairs(pairs));
      else if (exact) expectStepped(series, pairs, resolutionMs);
      else expectNear(series, pairs, stepMs, range);
    }

    async function expectTexts(pairs: Pairs<string>, key = KEY) {
      const series = await archive.read(everything(key));
      if (!archive.traits.text) return expect(series).toBeUndefined();
      expect(series?.kind === "text" ? [...series.timesMs].map((time, i) => [time, series.texts[i]]) : series).toEqual(
        pairs,
      );
    }

    /** @param steps first and last; undefined if the archive must be empty */
    async function expectCoverage(steps: readonly [number, number] | undefined) {
      const found = await archive.coverage();
      if (!does("coverage")) return expect(found?.toMs).toBeGreaterThan(START_MS);
      const stepOf = (ms: number) => Math.round((ms - START_MS) / stepMs);
      expect(found && [stepOf(found.fromMs), stepOf(found.toMs)]).toEqual(steps);
    }

    test("has exactly the declared capabilities", async () => {
      const { text, resolutionMs } = archive.traits;
      expect({ text, isExactInTime: resolutionMs === 0 }).toEqual({
        text: does("text"),
        isExactInTime: does("exact times"),
      });
      const many = { cluster: "khab", metric: "load_one", fromMs: at(0), toMs: at(1) };
      const series = await archive.readMany?.({ ...many, samplesMax: 1 });
      const buckets = await archive.bucketMany?.({ ...many, stepMs, cellsMax: 1 });
      expect([series !== undefined, buckets !== undefined]).toEqual([does("readMany"), does("bucketMany")]);
    });

    describe("append and read", () => {
      test("an empty archive has neither samples nor coverage", async () => {
        expect(await archive.read(everything())).toBeUndefined();
        await expectCoverage(undefined);
      });

      test("appended samples can be read", async () => {
        await appendNumbers(run(0, 0.5, 0.75, 0.5));
        await expectNumbers(run(0, 0.5, 0.75, 0.5));
      });

      test("samples become visible within the declared delay", async () => {
        const { visibilityDelayMs } = archive.traits;
        await archive.append([numbers(KEY, run(0, 0.5, 0.75, 0.5))]);
        if (harness.isFailing === true) await settle();
        const untilMs = performance.now() + visibilityDelayMs;
        // A store of steps may not have finished the last one.
        const isVisible = async () => (await archive.read(everything()))?.timesMs.includes(at(1)) === true;
        while (!(await isVisible()) && performance.now() < untilMs) await setTimeout(100);
        expect(await isVisible()).toBe(true);
        expect(
          visibilityDelayMs > 0 || harness.isFailing === true || harness.settle === undefined,
          "without a delay there is nothing to settle",
        ).toBe(true);
      });

      test("arrays are not shared with the caller, neither by append nor by read", async () => {
        const batch = numbers(KEY, run(0, 1, 2));
        await archive.append([batch]);
        expect([...batch.series.timesMs]).toEqual([at(0), at(1)]);
        // The caller reuses the arrays at once.
        batch.series.timesMs.fill(7);
        if (batch.series.kind === "number") batch.series.values.fill(9);
        await settle();
        (await archive.read(everything()))?.timesMs.fill(8);
        await expectNumbers(run(0, 1, 2));
      });

      test("many appends, many samples", async () => {
        const pairs: [number, number][] = Array.from({ length: 3_000 }, (_, i) => [
          at(i),
          Math.round(50 + 50 * Math.sin(i / 9)),
        ]);
        for (let from = 0; from < pairs.length; from += 37) {
          await archive.append([numbers(KEY, pairs.slice(from, from + 37))]);
        }
        await settle();
        await expectNumbers(pairs);
        await expectNumbers(pairs.slice(700, 1_900), { fromMs: at(700), toMs: at(1_900) });
      });

      test("one append of many samples", async () => {
        const pairs: [number, number][] = Array.from({ length: 5_000 }, (_, i) => [at(i), (i * 7_919) % 1_000]);
        await appendNumbers(pairs);
        await expectNumbers(pairs);
      });

      test("several series in one append are kept separate", async () => {
        const keys = [KEY, { ...KEY, metric: "load_five" }, { ...KEY, host: "node2" }, { ...KEY, cluster: "other" }];
        await archive.append(keys.map((key, i) => numbers(key, run(0, i, i + 10))));
        await settle();
        for (const [i, key] of keys.entries()) await expectNumbers(run(0, i, i + 10), { key });
      });

      test("one series twice in one append", async () => {
        await archive.append([numbers(KEY, run(0, 1)), numbers(KEY, run(1, 2))]);
        await settle();
        await expectNumbers(run(0, 1, 2));
      });

      test("an unknown series", async () => {
        await appendNumbers(run(0, 1));
        expect(await archive.read(everything({ ...KEY, host: "node9" }))).toBeUndefined();
      });

      test("appending no batch, or a batch without samples, is allowed", async () => {
        await archive.append([]);
        await archive.append([numbers(KEY, [])]);
        await settle();
        expect(await archive.read(everything())).toBeUndefined();
        await expectCoverage(undefined);
      });
    });

    describe("range [from, to)", () => {
      const cases: [name: string, from: number, to: number, found: number[]][] = [
        ["all", 0, 3, [0, 1, 2]],
        ["from is included, to is not", 1, 2, [1]],
        ["the first alone", 0, 1, [0]],
        ["only the last", 2, 3, [2]],
        ["between two samples", 0.4, 0.6, []],
        ["a little after the first", 0.1, 2.1, [1, 2]],
        ["before all", -9, 0, []],
        ["after all", 2.1, 99, []],
        ["empty", 1, 1, []],
        ["with exchanged ends", 2, 1, []],
      ];
      test.each(cases)("%s", async (_, from, to, found) => {
        await appendNumbers(run(0, 0, 1, 2));
        const range = { fromMs: at(from), toMs: at(to) };
        if (found.length > 0)
          await expectNumbers(
            found.map((i) => [at(i), i]),
            range,
          );
        else if (archive.traits.resolutionMs === 0) expect(await archive.read({ key: KEY, ...range })).toBeUndefined();
      });

      test("an infinite range", async () => {
        await appendNumbers(run(0, 1));
        await expectNumbers(run(0, 1), { fromMs: Number.NEGATIVE_INFINITY, toMs: Number.POSITIVE_INFINITY });
      });

      test("NaN as bounds finds nothing", async () => {
        await appendNumbers(run(0, 1));
        expect(await archive.read({ key: KEY, fromMs: Number.NaN, toMs: Number.NaN })).toBeUndefined();
      });
    });

    describe("appended again", () => {
      // Samples as "step:value".
      const FIRST = "0:1 1:2 2:3";
      const cases: [name: string, again: string, result: string][] = [
        ["the same batch", FIRST, FIRST],
        ["a part of it", "1:2", FIRST],
        ["with other values: the first ones stay", "0:9 1:9 2:9", FIRST],
        ["overlapping at the end", "1:9 2:9 3:4 4:5", `${FIRST} 3:4 4:5`],
        ["older than all", "-2:9 -1:9", FIRST],
        ["older and newer", "-1:9 3:4", `${FIRST} 3:4`],
      ];
      const placed = (text: string): Pairs<number> =>
        text.split(" ").map((sample) => {
          const [step, value] = sample.split(":").map(Number) as [number, number];
          return [at(step), value];
        });

      test.each(cases)("%s", async (_, again, result) => {
        await appendNumbers(placed(FIRST));
        await appendNumbers(placed(again));
        await expectNumbers(placed(result));
      });

      test("also after a restart", async () => {
        await appendNumbers(placed(FIRST));
        await archive.close();
        archive = await harness.reopen();
        await appendNumbers(placed(`${FIRST} 3:4`));
        await expectNumbers(placed(`${FIRST} 3:4`));
      });
    });

    describe("values", () => {
      const NAN_WITH_PAYLOAD = new Float64Array(new BigUint64Array([0x7ff8_0000_dead_beefn]).buffer)[0] as number;
      const cases: [name: string, values: number[]][] = [
        ["whole numbers", [0, 1, -1, 255, 65_536, 2 ** 31, 2 ** 32, -(2 ** 31)]],
        ["large whole numbers", [2 ** 52, 2 ** 53, 2 ** 53 + 2, -(2 ** 53), Number.MAX_SAFE_INTEGER]],
        ["decimal", [0.1, 0.2, 0.30000000000000004, 0.25, 99.9, 1e-7, 123456.789]],
        ["single precision", [0.1, 97.3, 3.14].map(Math.fround)],
        ["zero and minus zero", [0, -0, 0, -0, 1]],
        ["the smallest", [Number.MIN_VALUE, -Number.MIN_VALUE, 2.2250738585072014e-308, Number.EPSILON]],
        ["the largest", [1e308, -1e308, Number.MAX_VALUE, -Number.MAX_VALUE]],
        ["infinite", [Number.POSITIVE_INFINITY, 1, Number.NEGATIVE_INFINITY]],
        ["NaN between numbers", [Number.NaN, 1, Number.NaN, Number.NaN, 2]],
        ["only NaN", [Number.NaN, Number.NaN]],
        ["NaN with a payload", [NAN_WITH_PAYLOAD, 0]],
      ];
      test.each(cases)("%s", async (_, values) => {
        const pairs: Pairs<number> = values.map((value, i) => [at(i), value]);
        await appendNumbers(pairs);
        if (archive.traits.exact) await expectNumbers(pairs);
        else expect(await archive.read(everything())).toBeDefined();
      });

      const times: [name: string, timesMs: number[]][] = [
        ["milliseconds", [1_700_000_000_001, 1_700_000_000_002, 1_700_000_000_999]],
        ["fractions of a millisecond", [1_700_000_000_000.25, 1_700_000_000_000.5]],
        ["1970 and before", [-86_400_000, -1, 0, 1]],
        ["the first and the last date", [-8.64e15, 8.64e15]],
        ["a long gap", [1_000, 2_000, 1_700_000_000_000]],
      ];
      test.each(does("exact times") ? times : [])("times: %s", async (_, timesMs) => {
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
      test.each(cases)("%s", async (_, texts) => {
        const pairs: Pairs<string> = texts.map((text, i) => [at(i), text]);
        await archive.append([textBatch(KEY, pairs)]);
        await settle();
        await expectTexts(pairs);
      });

      test("many appends, alongside numbers", async () => {
        const other = { ...KEY, metric: "cpu_num" };
        const pairs: [number, string][] = Array.from({ length: 1_500 }, (_, i) => [
          at(i),
          `state ${Math.floor(i / 100)}`,
        ]);
        for (let from = 0; from < pairs.length; from += 41) {
          const part = pairs.slice(from, from + 41);
          await archive.append([
            textBatch(KEY, part),
            numbers(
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
          await archive.append([numbers(KEY, run(0, 1, 2))]);
          await archive.append([textBatch(KEY, run(2, "two", "three"))]);
          await settle();
          await expectTexts(run(2, "two", "three"));
          await expectNumbers(run(0, 1, 2), { toMs: at(2) });
          await appendNumbers(run(4, 4));
          await expectNumbers([...run(0, 1, 2), ...run(4, 4)]);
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
      test.each(cases)("%j in every place", async (hostile) => {
        const keys = [
          { ...KEY, cluster: hostile },
          { ...KEY, host: hostile },
          { ...KEY, metric: hostile },
        ];
        await archive.append(keys.map((key, i) => numbers(key, run(0, i))));
        await settle();
        for (const [i, key] of keys.entries()) await expectNumbers(run(0, i), { key });
        expect(await archive.read(everything())).toBeUndefined();
      });

      const twins: [a: string, b: string][] = [
        ["a", "A"],
        ["a", "a "],
        ["a/b", "a_b"],
        ["é", "e\u0301"],
        ["%61", "a"],
        ["1", "01"],
      ];
      test.each(twins)("%j is not %j", async (a, b) => {
        await archive.append([numbers({ ...KEY, metric: a }, run(0, 1)), numbers({ ...KEY, metric: b }, run(0, 2))]);
        await settle();
        await expectNumbers(run(0, 1), { key: { ...KEY, metric: a } });
        await expectNumbers(run(0, 2), { key: { ...KEY, metric: b } });
      });

      test("a name that is rejected on append is not found on read", async () => {
        await appendNumbers(run(0, 1), { ...KEY, metric: "\ufffd" });
        expect(await archive.read(everything({ ...KEY, metric: "\ud800" }))).toBeUndefined();
      });
    });

    describe("all or nothing", () => {
      const other: SeriesKey = { ...KEY, host: "node2" };
      const cases: [name: string, bad: SeriesBatch][] = [
        ["fewer values than times", raw(other, [START_MS, START_MS + 1], [1])],
        ["more values than times", raw(other, [START_MS], [1, 2])],
        ["equal times", raw(other, [START_MS, START_MS], [1, 2])],
        ["times that go back", raw(other, [START_MS + 1, START_MS], [1, 2])],
        ["a time that is NaN", raw(other, [START_MS, Number.NaN], [1, 2])],
        ["an infinite time", raw(other, [START_MS, Number.POSITIVE_INFINITY], [1, 2])],
        ["a time beyond all dates", raw(other, [9e15], [1])],
        ["an empty name", raw({ ...other, host: "" }, [START_MS], [1])],
        ["a name too long", raw({ ...other, host: "x".repeat(513) }, [START_MS], [1])],
        ["a control character in a name", raw({ ...other, host: "a\0b" }, [START_MS], [1])],
        ["half a surrogate pair in a name", raw({ ...other, host: "\ud800" }, [START_MS], [1])],
        ["numbers declared as text", { ...raw(other, [START_MS], [1]), type: "string" }],
        ["text declared as numbers", { ...textBatch(other, [[START_MS, "a"]]), type: "float" }],
      ];
      test.each(cases)("%s", async (_, bad) => {
        await appendNumbers(run(0, 1));
        const good = numbers(KEY, run(1, 2));
        await expect(archive.append([good, bad])).rejects.toThrow("cannot append");
        await expect(archive.append([bad, good])).rejects.toThrow("cannot append");
        await settle();
        await expectNumbers(run(0, 1));
        expect(await archive.read(everything(bad.key))).toBeUndefined();
        await appendNumbers(run(1, 2));
        await expectNumbers(run(0, 1, 2));
      });
    });

    const describeMany = does("readMany") || does("bucketMany") ? describe : () => {};
    describeMany("many series at once", () => {
      const OTHER_METRIC = { ...KEY, metric: "load_five" };
      const OTHER_HOST = { ...KEY, host: "node2" };
      const range = () => ({ fromMs: at(0), toMs: at(100) });

      /** Two hosts and two metrics, another cluster, and more samples than fit into one row of any store. */
      async function fill() {
        const long = Array.from({ length: 1_200 }, (_, i): [number, number] => [at(i), i % 50]);
        for (let from = 0; from < long.length; from += 300) {
          const part = long.slice(from, from + 300);
          await archive.append([numbers(KEY, part), numbers(OTHER_HOST, part)]);
        }
        await archive.append([
          numbers(OTHER_METRIC, run(0, 5, 6)),
          numbers({ ...KEY, cluster: "other" }, run(0, 9)),
          textBatch({ ...KEY, metric: "os_name" }, run(0, "Linux", "Linux")),
        ]);
        await settle();
      }

      const testReads = testIf("readMany");
      const testBuckets = testIf("bucketMany");

      /** By name, each as read() returns it. */
      async function readMany(names: { host?: string; metric?: string }, more: Partial<ManySamplesQuery> = {}) {
        const query = { cluster: "khab", ...names, ...range(), samplesMax: 1e6, ...more };
        const found = await archive.readMany?.(query);
        if (found === undefined) throw new Error("it does not answer");
        return new Map(found.map(({ name, series }) => [name, series]));
      }

      async function expectHeld(part: Required<Range>, heldAt: HeldAt) {
        const found = await readMany({ metric: "load_one" }, { ...part, heldAt });
        const held = (series: Series | undefined) => heldSamples(series, heldAt, part.toMs);
        const expected = held(await single(KEY, part));
        expect(expected.length).toBeGreaterThan(0);
        expect([held(found.get("node1")), held(found.get("node2"))]).toEqual([expected, expected]);
      }

      async function bucketMany(query: Omit<ManyBucketsQuery, "cluster" | "cellsMax">) {
        const found = await archive.bucketMany?.({ cluster: "khab", cellsMax: 1e6, ...query });
        if (found === undefined) throw new Error("it does not answer");
        return found;
      }

      const single = (key: SeriesKey, more: Partial<SeriesQuery> = {}) => archive.read({ key, ...range(), ...more });

      testReads("one metric of all hosts equals the single series", async () => {
        await fill();
        const found = await readMany({ metric: "load_one" });
        expect([...found.keys()].sort()).toEqual(["node1", "node2"]);
        expect(found.get("node1")).toEqual(await single(KEY));
        expect(found.get("node2")).toEqual(await single(OTHER_HOST));
      });

      testReads("all metrics of one host, with texts if the store keeps them", async () => {
        await fill();
        const found = await readMany({ host: "node1" });
        const texts = archive.traits.text ? ["os_name"] : [];
        expect([...found.keys()].sort()).toEqual(["load_five", "load_one", ...texts]);
        for (const metric of found.keys()) expect(found.get(metric)).toEqual(await single({ ...KEY, metric }));
      });

      testReads.each<[string, number, number]>([
        ["the beginning", -5, 10],
        ["the middle, over several rows of the store", 250, 1_050],
        ["the end", 1_190, 2_000],
        ["one sample", 600, 601],
        ["all", -10, 2_000],
      ])("a range: %s", async (_, from, to) => {
        await fill();
        const part = { fromMs: at(from), toMs: at(to) };
        const found = await readMany({ metric: "load_one" }, part);
        expect(found.get("node1")).toEqual(await single(KEY, part));
        expect(found.get("node2")).toEqual(await single(OTHER_HOST, part));
      });

      testReads.each<[string, number]>([
        ["steps of many samples", 37.3],
        ["steps of two samples", 2],
        ["steps shorter than the interval of samples", 0.4],
        ["one step", 1_000],
      ])("values held at certain times: %s", async (_, samples) => {
        await fill();
        const part = { fromMs: at(40), toMs: at(1_130) };
        await expectHeld(part, { startMs: at(50), stepMs: samples * stepMs });
      });

      testReads.each([1, 2, 7, 11])("values held at steps of %i times six minutes", async (times) => {
        await fill();
        const startMs = Math.ceil(at(50) / 360_000) * 360_000;
        for (const to of [1_130, 1_131, 1_199, 1_300]) {
          await expectHeld({ fromMs: at(40), toMs: at(to) }, { startMs, stepMs: times * 360_000 });
        }
      });

      testReads("all texts are returned, even if only held values are requested", async () => {
        await fill();
        const heldAt = { startMs: at(50), stepMs: 7 * stepMs };
        // Chunks of numbers, then one of texts.
        const mixed = { ...KEY, metric: "mixed" };
        await archive.append([numbers(mixed, run(0, ...Array.from({ length: 700 }, (_, i) => i % 9)))]);
        await archive.append([textBatch(mixed, run(700, "a", "b"))]);
        await settle();
        for (const metric of ["os_name", "mixed"]) {
          const found = await readMany({ metric }, { heldAt, toMs: at(800) });
          if (archive.traits.text) {
            expect(found.get("node1")).toEqual(await single({ ...KEY, metric }, { toMs: at(800) }));
          } else expect(found.get("node1")?.kind).not.toBe("text");
        }
      });

      testReads("a series ends earlier if the query asks for it", async () => {
        await fill();
        const endsMs = new Map([
          ["node2", at(3)],
          ["node1", at(0)],
        ]);
        const found = await readMany({ metric: "load_one" }, { endsMs });
        expect(found.get("node1")).toBeUndefined();
        expect(found.get("node2")).toEqual(await single(OTHER_HOST, { toMs: at(3) }));
      });

      testReads("an empty range, unknown names and invalid names give nothing", async () => {
        await fill();
        const found = await readMany({ metric: "load_one" }, { toMs: at(0) });
        expect(found.size).toBe(0);
        expect((await readMany({ metric: "nosuch" })).size).toBe(0);
        expect((await readMany({ host: "\ud800" })).size).toBe(0);
        expect((await readMany({ host: "node1" }, { cluster: "" })).size).toBe(0);
      });

      testReads("too many samples are detected without reading all of them", async () => {
        await fill();
        const found = await readMany({ metric: "load_one" }, { toMs: at(5_000), samplesMax: 1_000 });
        const count = [...found.values()].reduce((sum, { timesMs }) => sum + timesMs.length, 0);
        expect(count).toBeGreaterThan(1_000);
      });

      testBuckets.each<[string, { host?: string; metric?: string }]>([
        ["one metric of all hosts", { metric: "load_one" }],
        ["all metrics of one host", { host: "node1" }],
      ])("aggregated by steps: %s", async (_, names) => {
        await fill();
        const part = { fromMs: at(1), toMs: at(1_100) };
        const query = { ...names, ...part, stepMs: 40 * stepMs };
        const found = await bucketMany(query);
        const wanted = names.metric === undefined ? ["load_five", "load_one"] : ["node1", "node2"];
        expect([...found.names].sort()).toEqual(wanted);
        for (const [row, name] of found.names.entries()) {
          const key = names.metric === undefined ? { ...KEY, metric: name } : { ...KEY, host: name };
          const series = await single(key, part);
          if (series?.kind !== "number") throw new Error(`no numbers of ${name}`);
          expectBuckets(bucketsOfRow(found.table, row), bucketsOf(series, part.fromMs, part.toMs, query.stepMs));
        }
      });

      const alone: [string, number, number][] = [
        ["a part", 1, 1_100],
        ["all", -10, 2_000],
        ["nothing", 5_000, 6_000],
      ];
      const names = { host: "node1", metric: "load_one" };

      testReads.each(alone)("a single series, by host and metric: %s", async (_, from, to) => {
        await fill();
        const part = { fromMs: at(from), toMs: at(to) };
        const series = await single(KEY, part);
        expect([...(await readMany(names, part))]).toEqual(series === undefined ? [] : [["load_one", series]]);
      });

      testBuckets.each(alone)("a single series aggregated by steps, by host and metric: %s", async (_, from, to) => {
        await fill();
        const query = { fromMs: at(from), toMs: at(to), stepMs: 7 * stepMs };
        const { names: found, table } = await bucketMany({ ...names, ...query });
        const series = await single(KEY, query);
        expect(found).toEqual(series === undefined ? [] : ["load_one"]);
        const expected = series?.kind === "number" ? [bucketsOf(series, query.fromMs, query.toMs, query.stepMs)] : [];
        for (const [row, buckets] of expected.entries()) expectBuckets(bucketsOfRow(table, row), buckets);
      });

      testBuckets("steps that do not match the interval of samples, NaN, gaps and jitter", async () => {
        const pairs: [number, number][] = [];
        for (let i = 0; i < 1_500; i++) {
          if (i % 97 < 5) continue;
          const jitterMs = i < 700 ? 0 : ((i * 7) % 3) * 1_000;
          pairs.push([at(i) + Math.min(jitterMs, stepMs / 2), i % 50 === 7 ? Number.NaN : Math.floor(i / 3) / 10]);
        }
        for (let i = 0; i < pairs.length; i += 333) await archive.append([numbers(KEY, pairs.slice(i, i + 333))]);
        await settle();
        const part = { fromMs: at(13) + 1, toMs: at(1_490) - 7 };
        for (const each of [stepMs, 1.7 * stepMs, 11 * stepMs + 1, 5_000 * stepMs]) {
          const found = await bucketMany({ metric: "load_one", ...part, stepMs: each });
          const series = await single(KEY, part);
          if (series?.kind !== "number") throw new Error("no numbers");
          expectBuckets(bucketsOfRow(found.table, 0), bucketsOf(series, part.fromMs, part.toMs, each));
        }
      });

      testBuckets("aggregated by steps, a series ends earlier if the query asks for it", async () => {
        await fill();
        const query = { metric: "load_one", ...range(), stepMs: 10 * stepMs };
        const found = await bucketMany({ ...query, endsMs: new Map([["node1", at(15)]]) });
        const { counts, steps } = found.table;
        const samples = (name: string) => {
          const row = found.names.indexOf(name);
          return counts.subarray(row * steps, (row + 1) * steps).reduce((sum, count) => sum + count, 0);
        };
        expect(samples("node1")).toBe(15);
        expect(samples("node2")).toBe(100);
      });

      testReads("many concurrent appends and queries", async () => {
        await fill();
        const asked = await Promise.all([1, 2, 3].map(() => readMany({ metric: "load_one" })));
        for (const found of asked) expect(found?.get("node1")).toEqual(asked[0]?.get("node1"));
        expect(asked.length).toBe(3);
      });
    });

    describe("coverage", () => {
      test("extends from the first to the last sample of all series", async () => {
        const other = { ...KEY, host: "node2" };
        await appendNumbers([...run(10, 1), ...run(20, 2)]);
        await expectCoverage([10, 20]);
        await appendNumbers([...run(5, 1), ...run(15, 2)], other);
        await expectCoverage([5, 20]);
        await appendNumbers(run(30, 3));
        await expectCoverage([5, 30]);
        // Skipped: older than the newest sample of its series.
        await appendNumbers(run(1, 9));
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
        await archive.append([numbers(KEY, pairs), textBatch(textKey, run(0, "Linux"))]);
        await archive.close();
        archive = await harness.reopen();
        await expectNumbers(pairs);
        await expectTexts(run(0, "Linux"), textKey);
      });

      test("concurrent appends and reads all complete, in order", async () => {
        const parts = Array.from({ length: 8 }, (_, part) => run(2 * part, part, part));
        await Promise.all(parts.map((part) => archive.append([numbers(KEY, part)])));
        await settle();
        await expectNumbers(parts.flat());
      });

      test("close waits for an append in progress", async () => {
        const appended = archive.append([numbers(KEY, run(0, 1))]);
        await Promise.all([archive.close(), appended]);
        archive = await harness.reopen();
        await expectNumbers(run(0, 1));
      });

      test("can be closed twice; then every call rejects", async () => {
        await appendNumbers(run(0, 1));
        await Promise.all([archive.close(), archive.close()]);
        await archive.close();
        await expect(archive.append([numbers(KEY, run(1, 1))])).rejects.toThrow("closed");
        await expect(archive.read(everything())).rejects.toThrow("closed");
        await expect(archive.coverage()).rejects.toThrow("closed");
        const many = { cluster: "c", metric: "m", fromMs: at(0), toMs: at(1) };
        const asked = [
          archive.readMany?.({ ...many, samplesMax: 1 }),
          archive.bucketMany?.({ ...many, stepMs, cellsMax: 1 }),
        ];
        for (const promise of asked) if (promise !== undefined) await expect(promise).rejects.toThrow("closed");
      });
    });
  });
}

function raw(key: SeriesKey, timesMs: number[], values: number[]): SeriesBatch {
  const series: Series = { kind: "number", timesMs: Float64Array.from(timesMs), values: Float64Array.from(values) };
  return { key, type: "double", units: "", series };
}

function numbers(key: SeriesKey, pairs: Pairs<number>): SeriesBatch {
  return raw(
    key,
    pairs.map(([timeMs]) => timeMs),
    pairs.map(([, value]) => value),
  );
}

function textBatch(key: SeriesKey, pairs: Pairs<string>): SeriesBatch {
  const timesMs = Float64Array.from(pairs, ([timeMs]) => timeMs);
  const type: MetricType = "string";
  return { key, type, units: "", series: { kind: "text", timesMs, texts: pairs.map(([, text]) => text) } };
}

/** Values may be summed in a different order, so averages are compared after rounding. */
function expectBuckets(found: Buckets, expected: Buckets): void {
  expect({ ...found, avg: [...found.avg].map(rounded) }).toEqual({ ...expected, avg: [...expected.avg].map(rounded) });
}

const rounded = (value: number) => Number(value.toPrecision(12));

/** Compares bits, because 0 equals -0 and NaN has many forms. */
function bitsOf(series: Series | undefined): unknown {
  if (series?.kind !== "number") return series;
  const bits = new BigUint64Array(series.values.slice().buffer);
  return [...series.timesMs].map((timeMs, i) => [timeMs, bits[i]]);
}

function bitsOfPairs(pairs: Pairs<number>): unknown {
  const bits = new BigUint64Array(Float64Array.from(pairs, ([, value]) => value).buffer);
  return pairs.map(([timeMs], i) => [timeMs, bits[i]]);
}

/** For exact stores that keep one value per step: each value must be identical, at a time within its step. */
function expectStepped(series: Series | undefined, pairs: Pairs<number>, resolutionMs: number): void {
  const values = (found: unknown) => (found as [number, bigint][]).map(([, bits]) => bits);
  if (series?.kind !== "number") throw new Error(`expected numbers, found ${series?.kind}`);
  expect(values(bitsOf(series))).toEqual(values(bitsOfPairs(pairs)));
  for (const [i, [timeMs]] of pairs.entries()) {
    expect(Math.abs((series.timesMs[i] as number) - timeMs), `time of sample ${i}`).toBeLessThan(resolutionMs);
  }
}

/**
 * For stores that keep averages of steps: each sample must be found within a step, with its value or one between those of its
 * neighbors. Nothing may be found twice, outside the range, or where there was no sample.
 */
function expectNear(series: Series | undefined, pairs: Pairs<number>, stepMs: number, range: Range): void {
  if (series?.kind !== "number") throw new Error(`expected numbers, found ${series?.kind}`);
  const values = pairs.map(([, value]) => value);
  for (const [i, [timeMs]] of pairs.entries()) {
    const found = series.timesMs.findIndex((each) => Math.abs(each - timeMs) <= stepMs);
    expect(found, `a value within a step of sample ${i}`).toBeGreaterThanOrEqual(0);
    const near = values.slice(Math.max(0, i - 1), i + 2);
    const slack = 1e-6 * Math.max(1, ...near.map(Math.abs));
    expect(series.values[found]).toBeGreaterThanOrEqual(Math.min(...near) - slack);
    expect(series.values[found]).toBeLessThanOrEqual(Math.max(...near) + slack);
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
