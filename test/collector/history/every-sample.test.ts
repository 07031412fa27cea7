/** Tests that single-series and multi-series results from any store contain every sample exactly once. */
import { describe, expect, test } from "vitest";
import { History, HistoryError, type HistoryLimits } from "../../../collector/history/history.js";
import { RecentWindow } from "../../../collector/samples/window/recent-window.js";
import type { Archive, SeriesSelection } from "../../../core/model/history/archive.js";
import { BucketGrid, getRowBuckets } from "../../../core/model/history/bucket-table.js";
import type { Buckets, Series } from "../../../core/model/history/series.js";
import { ClusterIndex } from "../../../core/model/hosts/cluster-index.js";
import { listHeldSamples } from "../../support/held-samples.js";
import { MemoryArchive } from "../../support/memory-archive.js";
import { SeededRandom } from "../../support/seeded-random.js";
import { type Cell, makeFrame } from "../support.js";

const T = 1_700_000_000_000 - (1_700_000_000_000 % 86_400_000);
const S = 1_000;

interface Fixture {
  readonly history: History;
  /** All samples, by host and metric. */
  readonly accepted: ReadonlyMap<string, readonly Cell[]>;
  readonly archive: Archive;
}

interface FixtureOptions {
  readonly seed: number;
  /** Number of frames in the window that were logged by a previous run. */
  readonly replayed?: number;
  /** Wraps the archive to change how it behaves. */
  readonly archive?: (inner: MemoryArchive) => Archive;
  readonly limits?: HistoryLimits;
}

const HOSTS = ["a", "b", "c", "d/e ?%"];
const METRICS = ["m", "n", "text"];

/**
 * Creates sixty frames, fifteen seconds apart. In each frame, any host may have new cells of varying age. The first
 * forty frames are archived, and the first twenty are no longer in the window.
 */
async function createFixture({ seed, replayed = 0, archive: wrap, limits }: FixtureOptions): Promise<Fixture> {
  const random = new SeededRandom(seed);
  const index = new ClusterIndex("c");
  const window = new RecentWindow({ windowMs: 40 * 15 * S, bytesMax: 1e9, archiving: true });
  const inner = new MemoryArchive();
  const accepted = new Map<string, Cell[]>();
  for (let number = 1; number <= 60; number++) {
    const timeMs = T + number * 15 * S;
    const cells: Cell[] = [];
    for (const host of HOSTS) {
      // One host goes silent and another is new, so each of them has samples on only one side of the boundary.
      if ((host === "a" && number > 15) || (host === "b" && number < 45)) continue;
      for (const metric of METRICS) {
        const cellMs = timeMs - random.below(20) * S;
        const series = accepted.get(`${host} ${metric}`) ?? [];
        if (random.chance(0.3) || cellMs <= (series.at(-1)?.[3] ?? 0)) continue;
        const cell: Cell = [host, metric, metric === "text" ? `t${random.below(3)}` : random.below(100) / 4, cellMs];
        accepted.set(`${host} ${metric}`, [...series, cell]);
        cells.push(cell);
      }
    }
    const frame = makeFrame(index, { timeMs, cells });
    const changes = {
      newCells: Uint32Array.from(cells, (_, i) => i),
      newCount: cells.length,
      newSeen: new Uint32Array(0),
      newSeenCount: 0,
    };
    window.add(frame, changes, number);
    if (number === 20 || number === 40) {
      for (const part of window.batches(number, 1e6)) await inner.append(part);
      window.markArchived(number);
    }
  }
  window.trim(T + 60 * 15 * S);
  const archive = wrap?.(inner) ?? inner;
  const findIndex = (name: string) => (name === "c" ? index : undefined);
  const lastReplayed = () => replayed;
  return { archive, accepted, history: new History({ window, archive, lastReplayed, index: findIndex, limits }) };
}

/** Returns the samples of a series in the range, in chronological order. */
function computeExpectedSeries({ accepted }: Fixture, key: string, fromMs: number, toMs: number): Series | undefined {
  const cells = (accepted.get(key) ?? []).filter(([, , , timeMs]) => timeMs >= fromMs && timeMs < toMs);
  if (cells.length === 0) return undefined;
  const timesMs = Float64Array.from(cells, ([, , , timeMs]) => timeMs);
  return typeof cells[0]?.[2] === "string"
    ? { kind: "text", timesMs, texts: cells.map(([, , value]) => String(value)) }
    : { kind: "number", timesMs, values: Float64Array.from(cells, ([, , value]) => Number(value)) };
}

function computeExpectedBuckets(
  fixture: Fixture,
  key: string,
  fromMs: number,
  toMs: number,
  stepMs: number,
): Buckets | undefined {
  const startMs = Math.floor(fromMs / stepMs) * stepMs;
  const endMs = Math.ceil(toMs / stepMs) * stepMs;
  const series = computeExpectedSeries(fixture, key, startMs, endMs);
  if (series?.kind !== "number") return undefined;
  const grid = new BucketGrid(startMs, endMs, stepMs);
  grid.addRow();
  for (const [i, timeMs] of series.timesMs.entries()) grid.add(0, timeMs, series.values[i] as number);
  return getRowBuckets(grid.table(), 0);
}

function withTraits(inner: MemoryArchive, exact: boolean): Archive {
  return {
    traits: { ...inner.traits, exact, resolutionMs: exact ? 0 : 15 * S },
    append: (batches) => inner.append(batches),
    read: (query) => inner.read(query),
    coverage: () => inner.coverage(),
    close: () => inner.close(),
  };
}

const RANGES: readonly (readonly [string, number, number])[] = [
  ["all", 0, 2_000],
  ["older than the window", 100, 250],
  ["across the edge of the window", 200, 500],
  ["what both have", 320, 580],
  ["the newest", 650, 901],
  ["one instant", 600, 601],
];

const VARIANTS: readonly (readonly [string, Omit<FixtureOptions, "seed">])[] = [
  ["an archive that reads many", {}],
  ["an archive that reads one at a time", { archive: (inner) => withTraits(inner, true) }],
  ["an archive of averages", { archive: (inner) => withTraits(inner, false) }],
  ["a window restored from the log", { replayed: 50 }],
  ["such a window, and an archive that reads one at a time", { replayed: 50, archive: (i) => withTraits(i, true) }],
  ["averages after a restart", { replayed: 50, archive: (inner) => withTraits(inner, false) }],
  [
    "an archive that reads many samples but no buckets",
    { archive: (i) => Object.assign(withTraits(i, true), { readMany: i.readMany.bind(i) }) },
  ],
];

const createKey = ({ cluster, host, metric }: SeriesSelection, name: string) => ({
  cluster,
  host: host ?? name,
  metric: metric ?? name,
});

const listNames = (names: SeriesSelection) => (names.host === undefined ? HOSTS : METRICS);

const SELECTIONS: readonly SeriesSelection[] = [
  { cluster: "c", metric: "m" },
  { cluster: "c", metric: "text" },
  { cluster: "c", host: "c" },
  { cluster: "c", host: "a" },
  { cluster: "c", host: "b" },
];

describe.each(VARIANTS)("with %s", (_variant, options) => {
  describe.each([1, 2, 3])("seed %i", (seed) => {
    test.each(RANGES)("returns every sample: %s", async (_what, from, to) => {
      const fixture = await createFixture({ seed, ...options });
      const range = { fromMs: T + from * S, toMs: T + to * S };
      for (const names of SELECTIONS) {
        const found = await fixture.history.readMany(names, range);
        for (const name of listNames(names)) {
          const key = createKey(names, name);
          const expected = computeExpectedSeries(fixture, `${key.host} ${key.metric}`, range.fromMs, range.toMs);
          expect([found.get(name), await fixture.history.read({ key, ...range })]).toEqual([expected, expected]);
        }
      }
    });

    test.each(RANGES)("returns the samples in effect at the given times: %s", async (_what, from, to) => {
      const fixture = await createFixture({ seed, ...options });
      const range = { fromMs: T + from * S, toMs: T + to * S };
      const heldAt = { startMs: T + (from + 20) * S, stepMs: 70 * S };
      const listHeld = (series: Series | undefined) => listHeldSamples(series, heldAt, range.toMs);
      for (const names of SELECTIONS) {
        const found = await fixture.history.readMany(names, { ...range, heldAt });
        for (const name of listNames(names)) {
          const key = createKey(names, name);
          const expected = computeExpectedSeries(fixture, `${key.host} ${key.metric}`, range.fromMs, range.toMs);
          expect(listHeld(found.get(name))).toEqual(listHeld(expected));
        }
      }
    });

    test.each(RANGES)(
      "returns buckets with no sample lost or counted twice at a boundary: %s",
      async (_what, from, to) => {
        const fixture = await createFixture({ seed, ...options });
        const range = { fromMs: T + from * S, toMs: T + to * S, stepMs: 45 * S };
        for (const names of SELECTIONS) {
          const { names: found, table } = await fixture.history.bucketMany(names, range);
          for (const name of listNames(names)) {
            const key = createKey(names, name);
            if (key.metric === "text") continue;
            const expected = computeExpectedBuckets(
              fixture,
              `${key.host} ${key.metric}`,
              range.fromMs,
              range.toMs,
              range.stepMs,
            );
            const row = found.indexOf(name);
            const buckets = row < 0 ? undefined : getRowBuckets(table, row);
            expect(buckets?.avg.every(Number.isNaN) === true ? undefined : buckets).toEqual(expected);
            const single = await fixture.history.read({ key, ...range });
            expect(single).toEqual(expected && { kind: "buckets", ...expected });
          }
        }
      },
    );
  });
});

describe("archive reads", () => {
  test("skips the archive when the window starts a minute before the range", async () => {
    const { history, archive } = await createFixture({ seed: 1 });
    await archive.close();
    const range = { fromMs: T + 400 * S, toMs: T + 900 * S };
    expect((await history.readMany({ cluster: "c", metric: "m" }, range)).size).toBeGreaterThan(1);
    await expect(history.readMany({ cluster: "c", metric: "m" }, { ...range, fromMs: T })).rejects.toThrow("closed");
  });

  test("queries the archive once for all series, passing each series' boundary", async () => {
    const requested: unknown[] = [];
    const { history } = await createFixture({
      seed: 1,
      archive: (inner) =>
        Object.assign(withTraits(inner, true), {
          bucketMany: (query: Parameters<MemoryArchive["bucketMany"]>[0]) => {
            requested.push(query);
            return inner.bucketMany(query);
          },
        }),
    });
    await history.bucketMany({ cluster: "c", metric: "m" }, { fromMs: T, toMs: T + 900 * S, stepMs: 15 * S });
    expect(requested.length).toBe(1);
    expect(requested[0]).toMatchObject({ cluster: "c", metric: "m", stepMs: 15 * S });
    expect((requested[0] as { endsMs: Map<string, number> }).endsMs.get("c")).toBeGreaterThan(T + 290 * S);
  });

  test("stops reading the archive when the request is cancelled", async () => {
    const stopped = new AbortController();
    stopped.abort();
    const { history } = await createFixture({ seed: 1 });
    const range = { fromMs: T, toMs: T + 900 * S, stepMs: 15 * S };
    const { names } = await history.bucketMany({ cluster: "c", metric: "m" }, range, stopped.signal);
    expect(names).not.toContain("a");
  });

  test("reads a cluster that exists only in the archive", async () => {
    const { history, archive } = await createFixture({ seed: 1 });
    const series = { kind: "number", timesMs: Float64Array.of(T), values: Float64Array.of(7) } as const;
    await archive.append([{ key: { cluster: "old", host: "h", metric: "m" }, type: "double", units: "", series }]);
    const found = await history.readMany({ cluster: "old", metric: "m" }, { fromMs: T, toMs: T + 1 });
    expect([...found]).toEqual([["h", series]]);
  });

  test("returns an empty result for an unknown cluster", async () => {
    const { history } = await createFixture({ seed: 1 });
    const range = { fromMs: T, toMs: T + 1, stepMs: 1 };
    expect((await history.readMany({ cluster: "x", host: "h" }, range)).size).toBe(0);
    expect((await history.bucketMany({ cluster: "x", host: "h" }, range)).names).toEqual([]);
  });
});

test("merges samples archived during a log failure with those restored from the log", async () => {
  const index = new ClusterIndex("c");
  const window = new RecentWindow({ windowMs: 86_400_000, bytesMax: 1e9, archiving: true });
  const changes = { newCells: Uint32Array.of(0), newCount: 1, newSeen: new Uint32Array(0), newSeenCount: 0 };
  for (const [i, at] of [2, 3, 6, 7].entries()) {
    window.add(makeFrame(index, { timeMs: T + at * S, cells: [["a", "m", at, T + at * S]] }), changes, i + 1);
  }
  const archive = new MemoryArchive();
  const key = { cluster: "c", host: "a", metric: "m" };
  const held = Float64Array.of(1, 2, 5, 6);
  const timesMs = held.map((at) => T + at * S);
  await archive.append([{ key, type: "double", units: "", series: { kind: "number", timesMs, values: held } }]);
  const history = new History({ window, archive, lastReplayed: () => 3, index: () => index });
  const range = { fromMs: T, toMs: T + 8 * S };
  const samples = (await history.readMany({ cluster: "c", metric: "m" }, range)).get("a");
  expect(samples?.kind === "number" && [...samples.values]).toEqual([1, 2, 3, 5, 6, 7]);
  const { table } = await history.bucketMany({ cluster: "c", metric: "m" }, { ...range, stepMs: 4 * S });
  expect([[...table.counts], [...table.sums]]).toEqual([
    [3, 3],
    [6, 18],
  ]);
});

describe("invalid requests", () => {
  const limits = { samplesMax: 50, bucketsMax: 100, cellsMax: 60 };
  const fullRange = { fromMs: T, toMs: T + 900 * S };
  const names = { cluster: "c", metric: "m" };
  test.each<[string, (history: History) => Promise<unknown>, string]>([
    [
      "a multi-host read that exceeds the sample limit",
      (history) => history.readMany(names, fullRange),
      "more than 50 samples; use a step or a shorter range",
    ],
    [
      "a multi-host read that exceeds the bucket limit",
      (history) => history.bucketMany(names, { ...fullRange, stepMs: 30 * S }),
      "at most 60 buckets can be read per request; use a larger step or a shorter range",
    ],
    [
      "a read that exceeds the step limit",
      (history) => history.bucketMany(names, { ...fullRange, stepMs: S }),
      "history in 900 steps: at most 100 are allowed; use a larger step",
    ],
    ["an empty range", (history) => history.readMany(names, { fromMs: 5, toMs: 5 }), "expected Unix timestamps in ms"],
  ])("rejects %s", async (_what, read, message) => {
    const { history } = await createFixture({ seed: 1, limits });
    const requested = read(history);
    await expect(requested).rejects.toThrow(HistoryError);
    await expect(requested).rejects.toThrow(message);
  });
});
