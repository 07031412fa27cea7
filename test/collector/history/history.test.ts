import { describe, expect, it } from "vitest";
import { History, HistoryError, type HistoryLimits, type HistoryQuery } from "../../../collector/history/history.js";
import { RecentWindow } from "../../../collector/samples/window/recent-window.js";
import type { FrameChanges } from "../../../collector/state/frame-changes.js";
import type { Archive, ManySamplesQuery, SeriesBatch, SeriesQuery } from "../../../core/model/history/archive.js";
import type { Series } from "../../../core/model/history/series.js";
import { ClusterIndex } from "../../../core/model/hosts/cluster-index.js";
import { StorageError } from "../../../storage/errors.js";
import { MemoryArchive } from "../../support/memory-archive.js";
import { makeFrame } from "../support.js";

const T = 1_700_000_000_000;
const DAY = 86_400_000;
const KEY = { cluster: "c", host: "h", metric: "m" };
const ALL: FrameChanges = {
  newCells: Uint32Array.from({ length: 100 }, (_, i) => i),
  newCount: 1,
  newSeen: new Uint32Array(0),
  newSeenCount: 0,
};

type Sample = readonly [timeMs: number, value: number | string];

interface Stores {
  readonly archive?: readonly Sample[];
  readonly window?: readonly Sample[];
  readonly limits?: HistoryLimits;
  /** Number of frames in the window that were restored from the log. */
  readonly replayed?: number;
  /** If false, the archive stores averages. */
  readonly exact?: boolean;
}

/** An archive that declares that it does not keep raw samples. */
class AveragingArchive implements Archive {
  readonly #inner: Archive;
  constructor(inner: Archive) {
    this.#inner = inner;
  }
  get traits() {
    return { ...this.#inner.traits, exact: false, resolutionMs: 10 };
  }
  append = (batches: readonly SeriesBatch[]) => this.#inner.append(batches);
  read = (query: SeriesQuery) => this.#inner.read(query);
  coverage = () => this.#inner.coverage();
  close = () => this.#inner.close();
}

async function createHistory({ archive, window, limits, replayed = 0, exact = true }: Stores): Promise<History> {
  const recent = new RecentWindow({ windowMs: DAY, bytesMax: 1e9, archiving: true });
  const index = new ClusterIndex("c");
  (window ?? []).forEach(([timeMs, value], i) => {
    recent.add(makeFrame(index, { timeMs: T + timeMs, cells: [["h", "m", value, T + timeMs]] }), ALL, i + 1);
  });
  const options = { window: recent, lastReplayed: () => replayed, index: () => index, limits };
  if (archive === undefined) return new History(options);
  const memory = new MemoryArchive();
  const store: Archive = exact ? memory : new AveragingArchive(memory);
  for (const kind of ["number", "text"] as const) {
    const samples = archive.filter(([, value]) => (typeof value === "string") === (kind === "text"));
    if (samples.length === 0) continue;
    const timesMs = Float64Array.from(samples, ([timeMs]) => T + timeMs);
    const series: Series =
      kind === "text"
        ? { kind, timesMs, texts: samples.map(([, text]) => String(text)) }
        : { kind, timesMs, values: Float64Array.from(samples, ([, value]) => Number(value)) };
    await store.append([{ key: KEY, type: kind === "text" ? "string" : "double", units: "", series }]);
  }
  return new History({ ...options, archive: store });
}

/** Reads the history as raw samples, with times relative to T. */
async function readRaw(history: History, range: Partial<HistoryQuery> = {}): Promise<Sample[] | undefined> {
  const output = await history.read({ key: KEY, fromMs: 0, toMs: T + 1_000 * DAY, ...range });
  if (output === undefined || output.kind === "buckets") return undefined;
  const values: ArrayLike<number | string> = output.kind === "number" ? output.values : output.texts;
  return Array.from(output.timesMs, (timeMs, i) => [timeMs - T, values[i] as number | string]);
}

describe("the boundary between window and archive", () => {
  it.each<[name: string, stores: Stores, expected: Sample[] | undefined]>([
    ["an empty archive and window", { archive: [], window: [] }, undefined],
    ["a window without an archive", { window: [[5, 1]] }, [[5, 1]]],
    [
      "data that is only in the archive",
      {
        archive: [
          [1, 1],
          [2, 2],
        ],
      },
      [
        [1, 1],
        [2, 2],
      ],
    ],
    [
      "data that is only in the window",
      {
        archive: [],
        window: [
          [1, 1],
          [2, 2],
        ],
      },
      [
        [1, 1],
        [2, 2],
      ],
    ],
    [
      "the archive followed by the window",
      {
        archive: [
          [1, 1],
          [2, 2],
        ],
        window: [[3, 3]],
      },
      [
        [1, 1],
        [2, 2],
        [3, 3],
      ],
    ],
    [
      "data that is in both stores",
      {
        archive: [
          [1, 1],
          [2, 2],
          [3, 3],
        ],
        window: [
          [2, 2],
          [3, 3],
          [4, 4],
        ],
      },
      [
        [1, 1],
        [2, 2],
        [3, 3],
        [4, 4],
      ],
    ],
    [
      "conflicting values, where the window takes precedence over the archive's averages",
      {
        archive: [
          [0, 9],
          [10, 9],
          [20, 9],
        ],
        window: [
          [10, 1],
          [15, 2],
          [20, 3],
        ],
      },
      [
        [0, 9],
        [10, 1],
        [15, 2],
        [20, 3],
      ],
    ],
    [
      "string values",
      {
        archive: [
          [1, "a"],
          [2, "b"],
        ],
        window: [
          [2, "b"],
          [3, "c"],
        ],
      },
      [
        [1, "a"],
        [2, "b"],
        [3, "c"],
      ],
    ],
    ["a series that changed from numbers to strings", { archive: [[1, 1]], window: [[2, "b"]] }, [[2, "b"]]],
    ["a series that changed from strings to numbers", { archive: [[1, "a"]], window: [[2, 2]] }, [[2, 2]]],
    [
      "samples restored from the log, merged with those archived while the log failed",
      {
        archive: [
          [1, 1],
          [2, 2],
          [5, 5],
          [6, 6],
        ],
        window: [
          [2, 2],
          [3, 3],
          [6, 6],
          [7, 7],
        ],
        replayed: 3,
      },
      [
        [1, 1],
        [2, 2],
        [3, 3],
        [5, 5],
        [6, 6],
        [7, 7],
      ],
    ],
    [
      "a window that was fully restored from the log",
      {
        archive: [
          [1, 1],
          [9, 9],
        ],
        window: [[2, 2]],
        replayed: 1,
      },
      [
        [1, 1],
        [2, 2],
        [9, 9],
      ],
    ],
    [
      "averages, which are not merged with samples restored from the log",
      {
        archive: [
          [0, 9],
          [10, 9],
          [20, 9],
        ],
        window: [
          [10, 1],
          [15, 2],
        ],
        replayed: 2,
        exact: false,
      },
      [
        [0, 9],
        [10, 1],
        [15, 2],
      ],
    ],
  ])("returns the expected samples for %s", async (_name, stores, expected) => {
    expect(await readRaw(await createHistory(stores))).toEqual(expected);
  });

  const stores: Stores = {
    archive: [
      [0, 0],
      [10, 1],
      [20, 2],
      [30, 3],
    ],
    window: [
      [20, 2],
      [30, 3],
      [40, 4],
    ],
  };
  it.each<[from: number, to: number, expected: number[] | undefined]>([
    [0, 41, [0, 1, 2, 3, 4]],
    [0, 40, [0, 1, 2, 3]],
    [10, 21, [1, 2]],
    [11, 20, undefined],
    [0, 15, [0, 1]],
    [20, 40, [2, 3]],
    [21, 30, undefined],
    [40, 41, [4]],
    [41, 99, undefined],
  ])("returns the samples from %i to %i", async (from, to, expected) => {
    const samples = await readRaw(await createHistory(stores), { fromMs: T + from, toMs: T + to });
    expect(samples?.map(([, value]) => value)).toEqual(expected);
  });

  it("does not read the archive when the window is sufficient", async () => {
    const recent = new RecentWindow({ windowMs: DAY, bytesMax: 1e9, archiving: true });
    const index = new ClusterIndex("c");
    const frame = makeFrame(index, { timeMs: T, cells: [["h", "m", 1, T]] });
    recent.add(frame, ALL, 1);
    const store = new MemoryArchive();
    await store.close();
    const history = new History({ window: recent, archive: store, lastReplayed: () => 0, index: () => index });
    expect(await history.read({ key: KEY, fromMs: T, toMs: T + 1 })).toMatchObject({ values: Float64Array.of(1) });
    await expect(history.read({ key: KEY, fromMs: T - 1, toMs: T + 1 })).rejects.toThrow("closed");
  });

  it("reads long archives in chunks, without gaps", async () => {
    const samples = Array.from({ length: 60 }, (_, i): Sample => [i * DAY, i]);
    const history = await createHistory({ archive: samples, window: [[60 * DAY, 60]] });
    expect((await readRaw(history))?.map(([, value]) => value)).toEqual(Array.from({ length: 61 }, (_, i) => i));
  });
});

describe("reading samples that precede the range", () => {
  const samplesAt = (...timesMs: number[]) => timesMs.map((timeMs): Sample => [timeMs, 1]);
  it.each([
    [
      "skips the archive when the window covers the required time and the sample interval can be inferred",
      [20, 30, 40],
      20,
      [20, 30, 40],
    ],
    ["reads the archive when the window starts after the required time", [20, 30, 40], 19, [10, 20, 30, 40]],
    ["reads the archive when the window has too few samples to infer the interval", [20, 30], 30, [10, 20, 30]],
    ["reads the archive when the window is empty", [], 30, [10]],
  ])("%s", async (_, window, neededMs, expected) => {
    const history = await createHistory({ archive: samplesAt(10), window: samplesAt(...window) });
    expect(await readRaw(history, { neededFromMs: T + neededMs })).toEqual(samplesAt(...expected));
  });
});

describe("buckets", () => {
  const readBuckets = (step: number, from: number, to: number, stores: Stores) =>
    createHistory(stores).then((history) => history.read({ key: KEY, fromMs: T + from, toMs: T + to, stepMs: step }));

  it("buckets span the boundary, counting each sample once and preserving gaps", async () => {
    const output = await readBuckets(10_000, 0, 40_000, {
      archive: [
        [0, 1],
        [5_000, 3],
        [20_000, 10],
      ],
      window: [
        [20_000, 10],
        [25_000, 20],
      ],
    });
    expect(output).toEqual({
      kind: "buckets",
      startMs: T,
      stepMs: 10_000,
      min: Float64Array.of(1, Number.NaN, 10, Number.NaN),
      avg: Float64Array.of(2, Number.NaN, 15, Number.NaN),
      max: Float64Array.of(3, Number.NaN, 20, Number.NaN),
    });
  });

  it("counts a sample once when it is both restored from the log and archived", async () => {
    const output = await readBuckets(10_000, 0, 10_000, {
      archive: [
        [0, 1],
        [5_000, 3],
      ],
      window: [
        [0, 1],
        [6_000, 5],
      ],
      replayed: 2,
    });
    expect(output).toMatchObject({ avg: Float64Array.of(3), min: Float64Array.of(1) });
  });

  it("returns complete first and last buckets, so that overlapping requests agree", async () => {
    const output = await readBuckets(10_000, 7_000, 12_000, {
      window: [
        [1_000, 1],
        [8_000, 3],
        [19_000, 5],
      ],
    });
    expect(output).toMatchObject({ startMs: T, avg: Float64Array.of(2, 5) });
  });

  it("returns undefined when there is no data", async () => {
    expect(await readBuckets(10_000, 0, 10_000, { window: [[10_000, 1]] })).toBeUndefined();
  });

  it("does not compute buckets from string values", async () => {
    await expect(readBuckets(10_000, 0, 10_000, { window: [[1, "x"]] })).rejects.toThrow(
      "history of m on h: a text metric cannot be aggregated; omit the step",
    );
  });
});

describe("invalid requests", () => {
  const limits = { samplesMax: 3, bucketsMax: 4, cellsMax: 100 };
  it.each<[name: string, query: Partial<HistoryQuery>, message: string]>([
    [
      "an empty range",
      { fromMs: 5, toMs: 5 },
      "history from 5 to 5: the range is empty, expected Unix timestamps in ms with the start before the end",
    ],
    [
      "a range that ends before it begins",
      { fromMs: 7, toMs: 5 },
      "history from 7 to 5: the range ends 2 ms before it begins, expected Unix timestamps in ms with the start before the end",
    ],
    [
      "a time that is not a number",
      { fromMs: Number.NaN, toMs: 5 },
      "history from NaN to 5: NaN is not a valid time, expected Unix timestamps in ms with the start before the end",
    ],
    ["an infinite range", { toMs: Number.POSITIVE_INFINITY }, "Infinity is not a valid time, expected Unix timestamps"],
    ["a step of 0", { stepMs: 0 }, "history with a step of 0 ms: the step must be positive"],
    [
      "too many steps",
      { fromMs: T, toMs: T + 41, stepMs: 10 },
      "history in 5 steps: at most 4 are allowed; use a larger step",
    ],
    ["too many samples", {}, "history of m on h: more than 3 samples; use a step or a shorter range"],
  ])("rejects %s", async (_name, query, message) => {
    const history = await createHistory({
      archive: [
        [1, 1],
        [2, 2],
      ],
      window: [
        [3, 3],
        [4, 4],
      ],
      limits,
    });
    const requested = history.read({ key: KEY, fromMs: 0, toMs: T + DAY, ...query });
    await expect(requested).rejects.toThrow(HistoryError);
    await expect(requested).rejects.toThrow(message);
  });

  it("accepts a result that is exactly at the limit", async () => {
    const history = await createHistory({
      archive: [
        [1, 1],
        [2, 2],
      ],
      window: [[3, 3]],
      limits,
    });
    expect(await readRaw(history)).toHaveLength(3);
  });
});

describe("a period with too many samples for the archive", () => {
  class LimitedArchive extends MemoryArchive {
    readonly requested: number[] = [];
    readonly #spanMaxMs: number;

    constructor(spanMaxMs: number) {
      super();
      this.#spanMaxMs = spanMaxMs;
    }

    override async readMany(query: ManySamplesQuery) {
      this.requested.push(query.toMs - query.fromMs);
      if (query.toMs - query.fromMs > this.#spanMaxMs) throw new StorageError("storage-too-much", "too much");
      return super.readMany(query);
    }
  }

  async function readAll(spanMaxMs: number) {
    const archive = new LimitedArchive(spanMaxMs);
    const timesMs = Float64Array.from({ length: 96 }, (_, i) => T + i * 900_000);
    const series = { kind: "number", timesMs, values: timesMs.map((_, i) => i) } as const;
    await archive.append([{ key: KEY, type: "double", units: "", series }]);
    const window = new RecentWindow({ windowMs: DAY, bytesMax: 1e9, archiving: true });
    const history = new History({ window, archive, lastReplayed: () => 0, index: () => undefined });
    const found = await history.readMany({ cluster: "c", metric: "m" }, { fromMs: T, toMs: T + DAY });
    return { values: [...((found.get("h") as { values: Float64Array } | undefined)?.values ?? [])], archive };
  }

  it("reads the period in smaller chunks", async () => {
    const { values, archive } = await readAll(DAY / 6);
    expect(values).toEqual(Array.from({ length: 96 }, (_, i) => i));
    expect(Math.min(...archive.requested)).toBeLessThanOrEqual(DAY / 6);
  });

  it("fails when even the smallest chunk has too many samples", async () => {
    await expect(readAll(1)).rejects.toThrow("too much");
  });
});

it("omits sensor-reported job IDs from the history, because they may be private", async () => {
  const window = new RecentWindow({ windowMs: DAY, bytesMax: 1e9, archiving: true });
  const index = new ClusterIndex("c");
  window.add(makeFrame(index, { timeMs: T, cells: [["h", "jobs", "4711 83.7 512;", T]] }), ALL, 1);
  const history = new History({ window, lastReplayed: () => 0, index: () => index });
  expect(await readRaw(history, { key: { ...KEY, metric: "jobs" } })).toBeUndefined();
});
