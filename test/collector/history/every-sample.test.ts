/** Answers about one series or many, from any store, have every sample exactly once. */
import { describe, expect, test } from "vitest";
import { History, HistoryError, type HistoryLimits } from "../../../collector/history/history.js";
import { RecentWindow } from "../../../collector/samples/window/recent-window.js";
import type { Archive, ManyNames } from "../../../core/model/history/archive.js";
import { BucketGrid, bucketsOfRow } from "../../../core/model/history/bucket-table.js";
import type { Buckets, Series } from "../../../core/model/history/series.js";
import { ClusterIndex } from "../../../core/model/hosts/cluster-index.js";
import { heldSamples } from "../../support/held-samples.js";
import { MemoryArchive } from "../../support/memory-archive.js";
import { SeededRandom } from "../../support/seeded-random.js";
import { type Cell, makeFrame } from "../support.js";

const T = 1_700_000_000_000 - (1_700_000_000_000 % 86_400_000);
const S = 1_000;

interface Made {
  readonly history: History;
  /** All samples, by host and metric. */
  readonly taken: ReadonlyMap<string, readonly Cell[]>;
  readonly archive: Archive;
}

interface MadeOptions {
  readonly seed: number;
  /** Frames in the window that a previous run had logged. */
  readonly replayed?: number;
  /** How the archive presents itself. */
  readonly archive?: (inner: MemoryArchive) => Archive;
  readonly limits?: HistoryLimits;
}

const HOSTS = ["a", "b", "c", "d/e ?%"];
const METRICS = ["m", "n", "text"];

/**
 * Sixty frames, fifteen seconds apart, in which each host may have new cells of some age.
 * The first forty are archived; the first twenty have left the window.
 */
async function make({ seed, replayed = 0, archive: wrap, limits }: MadeOptions): Promise<Made> {
  const random = new SeededRandom(seed);
  const index = new ClusterIndex("c");
  const window = new RecentWindow({ windowMs: 40 * 15 * S, bytesMax: 1e9, archiving: true });
  const inner = new MemoryArchive();
  const taken = new Map<string, Cell[]>();
  for (let number = 1; number <= 60; number++) {
    const timeMs = T + number * 15 * S;
    const cells: Cell[] = [];
    for (const host of HOSTS) {
      // One host falls silent and one is new, so each has samples on only one side of the boundary.
      if ((host === "a" && number > 15) || (host === "b" && number < 45)) continue;
      for (const metric of METRICS) {
        const cellMs = timeMs - random.below(20) * S;
        const series = taken.get(`${host} ${metric}`) ?? [];
        if (random.chance(0.3) || cellMs <= (series.at(-1)?.[3] ?? 0)) continue;
        const cell: Cell = [host, metric, metric === "text" ? `t${random.below(3)}` : random.below(100) / 4, cellMs];
        taken.set(`${host} ${metric}`, [...series, cell]);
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
      window.archived(number);
    }
  }
  window.trim(T + 60 * 15 * S);
  const archive = wrap?.(inner) ?? inner;
  const directoryOf = (name: string) => (name === "c" ? index : undefined);
  const lastReplayed = () => replayed;
  return { archive, taken, history: new History({ window, archive, lastReplayed, index: directoryOf, limits }) };
}

/** The samples of a series in the range, in order of time. */
function expectedSeries({ taken }: Made, key: string, fromMs: number, toMs: number): Series | undefined {
  const cells = (taken.get(key) ?? []).filter(([, , , timeMs]) => timeMs >= fromMs && timeMs < toMs);
  if (cells.length === 0) return undefined;
  const timesMs = Float64Array.from(cells, ([, , , timeMs]) => timeMs);
  return typeof cells[0]?.[2] === "string"
    ? { kind: "text", timesMs, texts: cells.map(([, , value]) => String(value)) }
    : { kind: "number", timesMs, values: Float64Array.from(cells, ([, , value]) => Number(value)) };
}

function expectedBuckets(made: Made, key: string, fromMs: number, toMs: number, stepMs: number): Buckets | undefined {
  const startMs = Math.floor(fromMs / stepMs) * stepMs;
  const endMs = Math.ceil(toMs / stepMs) * stepMs;
  const series = expectedSeries(made, key, startMs, endMs);
  if (series?.kind !== "number") return undefined;
  const grid = new BucketGrid(startMs, endMs, stepMs);
  grid.addRow();
  for (const [i, timeMs] of series.timesMs.entries()) grid.add(0, timeMs, series.values[i] as number);
  return bucketsOfRow(grid.table(), 0);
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

const WAYS: readonly (readonly [string, Omit<MadeOptions, "seed">])[] = [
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

const keyOf = ({ cluster, host, metric }: ManyNames, name: string) => ({
  cluster,
  host: host ?? name,
  metric: metric ?? name,
});

const namesOf = (names: ManyNames) => (names.host === undefined ? HOSTS : METRICS);

const ASKED: readonly ManyNames[] = [
  { cluster: "c", metric: "m" },
  { cluster: "c", metric: "text" },
  { cluster: "c", host: "c" },
  { cluster: "c", host: "a" },
  { cluster: "c", host: "b" },
];

describe.each(WAYS)("with %s", (_way, options) => {
  describe.each([1, 2, 3])("seed %i", (seed) => {
    test.each(RANGES)("samples: %s", async (_what, from, to) => {
      const made = await make({ seed, ...options });
      const range = { fromMs: T + from * S, toMs: T + to * S };
      for (const names of ASKED) {
        const found = await made.history.readMany(names, range);
        for (const name of namesOf(names)) {
          const key = keyOf(names, name);
          const expected = expectedSeries(made, `${key.host} ${key.metric}`, range.fromMs, range.toMs);
          expect([found.get(name), await made.history.read({ key, ...range })]).toEqual([expected, expected]);
        }
      }
    });

    test.each(RANGES)("samples that matter at certain times: %s", async (_what, from, to) => {
      const made = await make({ seed, ...options });
      const range = { fromMs: T + from * S, toMs: T + to * S };
      const heldAt = { startMs: T + (from + 20) * S, stepMs: 70 * S };
      const held = (series: Series | undefined) => heldSamples(series, heldAt, range.toMs);
      for (const names of ASKED) {
        const found = await made.history.readMany(names, { ...range, heldAt });
        for (const name of namesOf(names)) {
          const key = keyOf(names, name);
          const expected = expectedSeries(made, `${key.host} ${key.metric}`, range.fromMs, range.toMs);
          expect(held(found.get(name))).toEqual(held(expected));
        }
      }
    });

    test.each(RANGES)("buckets, none lost and none counted twice at a boundary: %s", async (_what, from, to) => {
      const made = await make({ seed, ...options });
      const range = { fromMs: T + from * S, toMs: T + to * S, stepMs: 45 * S };
      for (const names of ASKED) {
        const { names: found, table } = await made.history.bucketMany(names, range);
        for (const name of namesOf(names)) {
          const key = keyOf(names, name);
          if (key.metric === "text") continue;
          const expected = expectedBuckets(made, `${key.host} ${key.metric}`, range.fromMs, range.toMs, range.stepMs);
          const row = found.indexOf(name);
          const buckets = row < 0 ? undefined : bucketsOfRow(table, row);
          expect(buckets?.avg.every(Number.isNaN) === true ? undefined : buckets).toEqual(expected);
          const alone = await made.history.read({ key, ...range });
          expect(alone).toEqual(expected && { kind: "buckets", ...expected });
        }
      }
    });
  });
});

describe("the archive is asked only for what the window may lack", () => {
  test("not at all if the window has frames from a minute before", async () => {
    const { history, archive } = await make({ seed: 1 });
    await archive.close();
    const range = { fromMs: T + 400 * S, toMs: T + 900 * S };
    expect((await history.readMany({ cluster: "c", metric: "m" }, range)).size).toBeGreaterThan(1);
    await expect(history.readMany({ cluster: "c", metric: "m" }, { ...range, fromMs: T })).rejects.toThrow("closed");
  });

  test("once for all series, with the boundary of each", async () => {
    const asked: unknown[] = [];
    const { history } = await make({
      seed: 1,
      archive: (inner) =>
        Object.assign(withTraits(inner, true), {
          bucketMany: (query: Parameters<MemoryArchive["bucketMany"]>[0]) => {
            asked.push(query);
            return inner.bucketMany(query);
          },
        }),
    });
    await history.bucketMany({ cluster: "c", metric: "m" }, { fromMs: T, toMs: T + 900 * S, stepMs: 15 * S });
    expect(asked.length).toBe(1);
    expect(asked[0]).toMatchObject({ cluster: "c", metric: "m", stepMs: 15 * S });
    expect((asked[0] as { endsMs: Map<string, number> }).endsMs.get("c")).toBeGreaterThan(T + 290 * S);
  });

  test("no more once nobody is waiting for it", async () => {
    const stopped = new AbortController();
    stopped.abort();
    const { history } = await make({ seed: 1 });
    const range = { fromMs: T, toMs: T + 900 * S, stepMs: 15 * S };
    const { names } = await history.bucketMany({ cluster: "c", metric: "m" }, range, stopped.signal);
    expect(names).not.toContain("a");
  });

  test("for a cluster that only the archive knows", async () => {
    const { history, archive } = await make({ seed: 1 });
    const series = { kind: "number", timesMs: Float64Array.of(T), values: Float64Array.of(7) } as const;
    await archive.append([{ key: { cluster: "old", host: "h", metric: "m" }, type: "double", units: "", series }]);
    const found = await history.readMany({ cluster: "old", metric: "m" }, { fromMs: T, toMs: T + 1 });
    expect([...found]).toEqual([["h", series]]);
  });

  test("without an answer for an unknown cluster", async () => {
    const { history } = await make({ seed: 1 });
    const range = { fromMs: T, toMs: T + 1, stepMs: 1 };
    expect((await history.readMany({ cluster: "x", host: "h" }, range)).size).toBe(0);
    expect((await history.bucketMany({ cluster: "x", host: "h" }, range)).names).toEqual([]);
  });
});

test("samples archived while the log could not be written are merged with those restored from the log", async () => {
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

describe("what is rejected", () => {
  const limits = { samplesMax: 50, bucketsMax: 100, cellsMax: 60 };
  const whole = { fromMs: T, toMs: T + 900 * S };
  const names = { cluster: "c", metric: "m" };
  test.each<[string, (history: History) => Promise<unknown>, string]>([
    [
      "samples of many hosts beyond the limit",
      (history) => history.readMany(names, whole),
      "more than 50 samples, ask for steps or a shorter range",
    ],
    [
      "more buckets of all hosts than are read at once",
      (history) => history.bucketMany(names, { ...whole, stepMs: 30 * S }),
      "at most 60 buckets are read for one answer, ask for longer steps or a shorter range",
    ],
    [
      "more steps than any answer may have",
      (history) => history.bucketMany(names, { ...whole, stepMs: S }),
      "history in 900 steps: at most 100 are allowed, ask for longer steps",
    ],
    ["an empty range", (history) => history.readMany(names, { fromMs: 5, toMs: 5 }), "expected two times in ms"],
  ])("%s", async (_what, ask, message) => {
    const { history } = await make({ seed: 1, limits });
    const asked = ask(history);
    await expect(asked).rejects.toThrow(HistoryError);
    await expect(asked).rejects.toThrow(message);
  });
});
