import { beforeEach, describe, expect, it } from "vitest";
import { readRecent, SeriesAccumulator } from "../../../../collector/history/recent.js";
import type { PackedFrame } from "../../../../collector/samples/window/packed-frame.js";
import { RecentWindow, type WindowOptions } from "../../../../collector/samples/window/recent-window.js";
import type { FrameChanges } from "../../../../collector/state/frame-changes.js";
import type { SeriesBatch } from "../../../../core/model/history/archive.js";
import type { Series } from "../../../../core/model/history/series.js";
import { ClusterIndex } from "../../../../core/model/hosts/cluster-index.js";
import type { Frame } from "../../../../core/model/hosts/frame.js";
import { type Cell, makeFrame, meta } from "../../support.js";

const T = 1_700_000_000_000;
const S = 1_000;
const ALL_TIME = { fromMs: 0, toMs: Number.POSITIVE_INFINITY };

let index: ClusterIndex;
let window: RecentWindow;
let number: number;
beforeEach(() => {
  index = new ClusterIndex("c");
  window = createWindow();
  number = 0;
});

function createWindow(options: Partial<WindowOptions> = {}): RecentWindow {
  return new RecentWindow({ windowMs: 3_600 * S, bytesMax: 1e9, archiving: true, ...options });
}

const markAllChanged = (frame: Frame): FrameChanges => ({
  newCells: Uint32Array.from({ length: frame.count }, (_, i) => i),
  newCount: frame.count,
  newSeen: new Uint32Array(0),
  newSeenCount: 0,
});

function add(timeMs: number, ...cells: Cell[]): void {
  const frame = makeFrame(index, { timeMs, cells });
  window.add(frame, markAllChanged(frame), ++number);
}

/** Converts a series to [time - T, value] pairs. */
function toPairs(series: Series | undefined): [number, number | string][] | undefined {
  if (series === undefined) return undefined;
  const values: ArrayLike<number | string> = series.kind === "number" ? series.values : series.texts;
  return Array.from(series.timesMs, (timeMs, i) => [timeMs - T, values[i] as number | string]);
}

function read(host: string, metric: string, range: { fromMs: number; toMs: number } = ALL_TIME) {
  const accumulator = new SeriesAccumulator(() => {});
  readRecent(window, index, { cluster: "c", host, metric }, range, accumulator);
  return toPairs(accumulator.finish().get(metric));
}

describe("reading a series", () => {
  it("returns samples from several frames, in chronological order", () => {
    add(T, ["a", "m", 1, T - 5], ["b", "m", 10, T], ["a", "n", 100, T]);
    add(T + 15, ["b", "m", 11, T + 15]);
    add(T + 30, ["a", "n", 101, T + 29.5], ["a", "m", 2, T + 30]);
    expect(read("a", "m")).toEqual([
      [-5, 1],
      [30, 2],
    ]);
    expect(read("b", "m")).toEqual([
      [0, 10],
      [15, 11],
    ]);
    expect(read("a", "n")).toEqual([
      [0, 100],
      [29.5, 101],
    ]);
  });

  it("returns samples in the range (start inclusive, end exclusive)", () => {
    for (let i = 0; i < 5; i++) add(T + i, ["a", "m", i, T + i]);
    expect(read("a", "m", { fromMs: T + 1, toMs: T + 3 })).toEqual([
      [1, 1],
      [2, 2],
    ]);
    expect(read("a", "m", { fromMs: T + 5, toMs: T + 9 })).toBeUndefined();
  });

  it.each<[string, string]>([
    ["another host", "x"],
    ["a host without this metric", "b"],
  ])("returns no samples for %s", (_name, host) => {
    add(T, ["a", "m", 1, T], ["b", "n", 1, T]);
    expect(read(host, "m")).toBeUndefined();
  });

  it("preserves strings, missing values, and timestamps far from the frame time", () => {
    add(T, ["a", "t", "x", T], ["a", "m", Number.NaN, T - 5e9], ["b", "t", "ä\u{1f600}", T]);
    add(T + 1, ["a", "t", "", T + 1]);
    expect(read("a", "t")).toEqual([
      [0, "x"],
      [1, ""],
    ]);
    expect(read("b", "t")).toEqual([[0, "ä\u{1f600}"]]);
    expect(read("a", "m")).toEqual([[-5e9, Number.NaN]]);
  });

  it("stores only new samples", () => {
    const frame = makeFrame(index, {
      timeMs: T,
      cells: [
        ["a", "m", 1, T],
        ["b", "m", 2, T],
      ],
    });
    window.add(frame, { ...markAllChanged(frame), newCells: Uint32Array.of(1), newCount: 1 }, 1);
    expect([read("a", "m"), read("b", "m")]).toEqual([undefined, [[0, 2]]]);
  });

  it("returns several samples from one frame", () => {
    add(T, ["a", "m", 1, T - 2], ["b", "m", 9, T], ["a", "m", 2, T - 1], ["a", "m", 3, T]);
    expect(read("a", "m")).toEqual([
      [-2, 1],
      [-1, 2],
      [0, 3],
    ]);
  });

  it("sorts samples after the clock is set back, keeping the last sample written for each timestamp", () => {
    add(T + 10, ["a", "m", 1, T + 9], ["a", "m", 2, T + 10]);
    add(T, ["a", "m", 3, T]);
    add(T + 10, ["a", "m", 4, T + 10]);
    expect(read("a", "m")).toEqual([
      [0, 3],
      [9, 1],
      [10, 4],
    ]);
  });

  it("uses the type of the newest sample when a metric switches between numbers and strings", () => {
    add(T, ["a", "m", 1, T], ["b", "m", "x", T]);
    add(T + 1, ["a", "m", "one", T + 1], ["b", "m", 2, T + 1]);
    expect([read("a", "m"), read("b", "m")]).toEqual([[[1, "one"]], [[1, 2]]]);
  });

  it("finds any series among many, both individually and by column", () => {
    const hosts = 210;
    for (let f = 0; f < 5; f++) {
      const cells: Cell[] = [];
      for (let h = hosts - 1; h >= 0; h--) {
        for (let m = 0; m < 40; m++) if ((h + m + f) % 3 === 0) cells.push([`h${h}`, `m${m}`, h * 100 + m, T + f]);
      }
      add(T + f, ...cells);
    }
    for (let h = 0; h < hosts; h++) {
      for (let m = 0; m < 40; m++) {
        const expected = [0, 1, 2, 3, 4].filter((f) => (h + m + f) % 3 === 0).map((f) => [f, h * 100 + m]);
        expect(read(`h${h}`, `m${m}`)).toEqual(expected);
      }
    }
    const column = index.findColumn("m7", "number");
    const found: unknown[] = [];
    const rows = new Set(["h5", "h100", "h209"].map((host) => index.findRow(host)));
    window.readColumn(index, column, T + 1, T + 4, (row, timeMs, value) => found.push([row, timeMs, value]), rows);
    const expected = [...rows].flatMap((row) => {
      const host = index.host(row)?.name ?? "";
      return (read(host, "m7", { fromMs: T + 1, toMs: T + 4 }) ?? []).map(([ms, value]) => [row, T + ms, value]);
    });
    expect(found.sort()).toEqual(expected.sort());
    expect(found.length).toBeGreaterThan(1);
  });

  it("returns a column of strings", () => {
    add(T, ["a", "t", "x", T], ["b", "t", "y", T]);
    add(T + 1, ["a", "t", "z", T + 1]);
    const found: unknown[] = [];
    const column = index.findColumn("t", "text");
    window.readColumn(index, column, 0, 9e15, (row, timeMs, value, text) => found.push([row, timeMs - T, value, text]));
    expect(found).toEqual([
      [0, 0, Number.NaN, "x"],
      [1, 0, Number.NaN, "y"],
      [0, 1, Number.NaN, "z"],
    ]);
  });

  it("handles many frames and evicts them one by one", () => {
    window = createWindow({ windowMs: 60 * S, archiving: false });
    for (let i = 0; i < 100; i++) {
      add(T + i * S, ["a", "m", i, T + i * S], ["b", "t", `t${i >> 3}`, T + i * S]);
      window.trim(T + i * S);
      const first = Math.max(0, i - 60);
      const kept = Array.from({ length: i - first + 1 }, (_, k) => first + k);
      expect(read("a", "m")).toEqual(kept.map((k) => [k * S, k]));
      expect(read("b", "t")).toEqual(kept.map((k) => [k * S, `t${k >> 3}`]));
      expect(window.frames).toBe(kept.length);
    }
  });
});

describe("eviction", () => {
  const countFrames = () => window.frames;

  it("drops frames older than the window once they are archived", () => {
    for (let i = 0; i < 4; i++) add(T + i * S, ["a", "m", i, T + i * S]);
    expect(window.trim(T + 3_602 * S)).toBe(0);
    expect(countFrames()).toBe(4);
    window.markArchived(1);
    expect(window.trim(T + 3_602 * S)).toBe(1);
    window.markArchived(4);
    expect(window.trim(T + 3_602 * S)).toBe(2);
    expect(read("a", "m")?.[0]).toEqual([2 * S, 2]);
    expect(window.oldestTimeMs(index)).toBe(T + 2 * S);
  });

  it("drops frames older than the window immediately if there is no archive", () => {
    window = createWindow({ archiving: false });
    add(T, ["a", "m", 1, T]);
    add(T + 1, ["a", "m", 2, T + 1]);
    expect(window.trim(T + 3_600 * S + 1)).toBe(1);
    expect(window.loss).toBeUndefined();
  });

  it("eventually drops all frames", () => {
    add(T, ["a", "m", 1, T]);
    window.markArchived(1);
    window.trim(T + 1e9);
    expect([window.frames, window.bytes, window.getOldestFrameNumber()]).toEqual([0, 0, Number.POSITIVE_INFINITY]);
  });

  /** Adds frames of incompressible numbers, about 10 KB each. */
  const fill = (frames: number) => {
    for (let i = 0; i < frames; i++) {
      add(
        T + i * S,
        ...Array.from({ length: 1_000 }, (_, h): Cell => [`h${h}`, "m", Math.sin(h + 1_000 * i), T + i * S]),
      );
    }
  };

  it("evicts the oldest frames at the memory limit, with no data loss if they are already archived", () => {
    window = createWindow({ bytesMax: 150_000 });
    fill(5);
    window.markArchived(5);
    fill(5);
    expect(window.bytes).toBeLessThanOrEqual(150_000);
    expect(window.frames).toBeLessThan(10);
    expect(window.loss).toBeUndefined();
    expect(window.shortenedFrames).toBe(10 - window.frames);
  });

  it("drops unarchived frames at the memory limit and reports the loss until the archive catches up", () => {
    window = createWindow({ bytesMax: 100_000 });
    fill(10);
    const evicted = 10 - window.frames;
    expect(window.loss).toEqual({ frames: evicted, samples: evicted * 1_000, fromMs: T, toMs: T + (evicted - 1) * S });
    window.markArchived(10);
    expect(window.loss).toBeUndefined();
    expect([window.lostFrames, window.lostSamples]).toEqual([evicted, evicted * 1_000]);
  });

  it("requests a spill when unarchived frames reach half of the memory limit", () => {
    window = createWindow({ bytesMax: 150_000 });
    fill(2);
    expect(window.needsSpill).toBe(false);
    fill(5);
    expect(window.needsSpill).toBe(true);
    expect(window.loss).toBeUndefined();
    window.markArchived(7);
    expect(window.needsSpill).toBe(false);
  });

  it("never drops the newest frame, however large it is", () => {
    window = createWindow({ bytesMax: 10 });
    fill(2);
    expect(window.frames).toBe(1);
  });

  it("counts strings toward the memory limit", () => {
    add(T, ["a", "t", "x".repeat(10_000), T]);
    expect(window.bytes).toBeGreaterThan(20_000);
  });
});

describe("archive batches", () => {
  const formatParts = (parts: Iterable<SeriesBatch[]>) =>
    [...parts].map((part) => part.map(({ key, series }) => `${key.host}/${key.metric}: ${toPairs(series)?.join(" ")}`));

  beforeEach(() => {
    index.row("a");
    index.setMetricMeta(0, index.column("m", "number"), meta("m", { type: "uint8", units: "C" }));
    add(T, ["b", "m", 1, T], ["a", "m", 2, T], ["a", "t", "x", T]);
    add(T + 1, ["a", "m", 3, T + 1]);
    add(T + 2, ["a", "m", 4, T + 2], ["b", "m", 5, T + 2], ["a", "t", "y", T + 2]);
  });

  it("omit the constantly changing job usage strings, but include a numeric metric with the same name", () => {
    add(T + 9, ["z", "jobs", "4711 83.7 512;", T + 9], ["y", "jobs", 3, T + 9]);
    const all = formatParts(window.batches(number, 1_000)).flat();
    expect(all.filter((line) => line.includes("jobs"))).toEqual(["y/jobs: 9,3"]);
  });

  it("contain complete series, grouped by metric", () => {
    expect(formatParts(window.batches(3, 1_000))).toEqual([["a/m: 0,2 1,3 2,4", "b/m: 0,1 2,5", "a/t: 0,x 2,y"]]);
  });

  it("include the type and units, or defaults that match the values", () => {
    const [part] = window.batches(3, 1_000);
    expect(part?.map(({ key, type, units }) => [key.cluster, type, units])).toEqual([
      ["c", "uint8", "C"],
      ["c", "uint8", "C"],
      ["c", "string", ""],
    ]);
  });

  it("start after the archived frames and end at the requested frame", () => {
    expect(formatParts(window.batches(2, 1_000))).toEqual([["a/m: 0,2 1,3", "b/m: 0,1", "a/t: 0,x"]]);
    window.markArchived(1);
    expect(formatParts(window.batches(2, 1_000))).toEqual([["a/m: 1,3"]]);
    window.markArchived(3);
    expect(formatParts(window.batches(3, 1_000))).toEqual([]);
  });

  it("are split into parts of about the requested size without duplicating series", () => {
    expect(formatParts(window.batches(3, 1))).toEqual([["a/m: 0,2 1,3 2,4"], ["b/m: 0,1 2,5"], ["a/t: 0,x 2,y"]]);
    expect(formatParts(window.batches(3, 4))).toEqual([["a/m: 0,2 1,3 2,4", "b/m: 0,1 2,5"], ["a/t: 0,x 2,y"]]);
  });

  it("include all clusters", () => {
    const other = new ClusterIndex("d");
    const frame = makeFrame(other, { timeMs: T, cells: [["a", "m", 7, T]] });
    window.add(frame, markAllChanged(frame), ++number);
    expect([...window.batches(4, 1_000)].flat().map(({ key }) => key.cluster)).toEqual(["c", "c", "c", "d"]);
  });

  it("cover at most 100 hosts each and include every numeric or text series exactly once", () => {
    window = createWindow({ windowMs: 60 * S });
    for (let f = 0; f < 40; f++) {
      const cells = Array.from({ length: 250 }, (_, h): Cell[] => [
        [`h${h}`, "m", f * h, T + f * S],
        [`h${h}`, "t", `text ${(f * h) % 7}`, T + f * S],
      ]);
      add(T + f * S, ...cells.flat());
    }
    window.markArchived(5);
    const seen = new Set<string>();
    for (const part of window.batches(number - 2, 500)) {
      expect(new Set(part.map(({ key }) => key.host)).size).toBeLessThanOrEqual(100);
      for (const { key, series } of part) {
        if (key.host === "a" || key.host === "b") continue;
        const name = `${key.host}/${key.metric}`;
        expect(seen.has(name), name).toBe(false);
        seen.add(name);
        const h = Number(key.host.slice(1));
        // The first three frames come from the suite's shared setup. Five frames are already archived, and two are
        // outside the requested range.
        const frames = Array.from({ length: 36 }, (_, i) => i + 2);
        expect(toPairs(series)).toEqual(frames.map((f) => [f * S, key.metric === "m" ? f * h : `text ${(f * h) % 7}`]));
      }
    }
    expect(seen.size).toBe(500);
  });

  it("are limited to 100 series per part when there are few frames, even if the series are short", () => {
    window = createWindow({ windowMs: 60 * S });
    for (let f = 0; f < 2; f++) {
      const cells = Array.from({ length: 250 }, (_, h): Cell[] =>
        Array.from({ length: 6 }, (_, m): Cell => [`h${h}`, `m${m}`, f + h + m, T + f * S]),
      );
      add(T + f * S, ...cells.flat());
    }
    const lengths = [...window.batches(number, 4_000)].map((part) => part.length);
    expect(Math.max(...lengths)).toBeLessThanOrEqual(100);
    expect(lengths.reduce((sum, length) => sum + length, 0)).toBe(250 * 6);
  });

  it("omit frames that are evicted between two parts", () => {
    const small = createWindow({ bytesMax: 4_000 });
    window = small;
    for (let i = 0; i < 3; i++) add(T + i, ["a", "m", i, T + i], ["a", "n", i, T + i]);
    const parts = small.batches(number, 1);
    expect(parts.next().value).toHaveLength(1);
    for (let i = 3; i < 20; i++) add(T + i, ["a", "z", i, T + i]);
    expect(parts.next().value).toBeUndefined();
  });

  it("are in chronological order even after the clock was set back", () => {
    add(T + 1, ["b", "m", 6, T + 1], ["b", "m", 7, T + 2]);
    expect(formatParts(window.batches(4, 1_000)).flat()).toContain("b/m: 0,1 1,6 2,7");
  });
});

describe("frames for the log", () => {
  it("are returned oldest first across all clusters, excluding archived frames", () => {
    const other = new ClusterIndex("d");
    add(T, ["a", "m", 1, T]);
    add(T + 1, ["b", "m", 2, T + 1], ["a", "t", "x", T + 0.5], ["a", "m", 3, T + 1]);
    const frame = makeFrame(other, { timeMs: T + 2, cells: [["a", "m", 7, T + 2]] });
    window.add(frame, markAllChanged(frame), ++number);
    add(T + 3);
    window.markArchived(1);
    const seen: unknown[] = [];
    for (const { index, frame } of iterateFramesAfter(window, 0)) {
      const cells: string[] = [];
      for (const column of frame.columns()) {
        const { name, kind } = index.columnFacts(column);
        frame.readColumn(column, 0, Number.POSITIVE_INFINITY, (row, timeMs, value) => {
          cells.push(`${index.host(row)?.name}/${name}=${kind === "text" ? frame.texts[value] : value}@${timeMs - T}`);
        });
      }
      seen.push([frame.number, index.name, frame.timeMs - T, cells.join(" ")]);
    }
    expect(seen).toEqual([
      [2, "c", 1, "a/m=3@1 b/m=2@1 a/t=x@0.5"],
      [3, "d", 2, "a/m=7@2"],
      [4, "c", 3, ""],
    ]);
    expect(listFrameNumbers(window, 3)).toEqual([4]);
  });

  it("include frames and clusters added during iteration, even if other frames are evicted meanwhile", () => {
    const small = new RecentWindow({ windowMs: 60_000, bytesMax: 1e9, archiving: true });
    const fill = (index: ClusterIndex, timeMs: number) => {
      const frame = makeFrame(index, { timeMs, cells: [["a", "m", timeMs, timeMs]] });
      small.add(frame, markAllChanged(frame), ++number);
    };
    const indexes = ["c", "d", "e"].map((name) => new ClusterIndex(name));
    // There is one frame per second.
    for (let i = 0; i < 40; i++) fill(indexes[i % 2] as ClusterIndex, T + i * 1_000);
    expect(listFrameNumbers(small, 3, 4)).toEqual([4, 5, 6, 7]);
    small.markArchived(12);
    expect(listFrameNumbers(small, 7, 1)).toEqual([13]);
    small.markArchived(25);
    small.trim(T + 1e6);
    expect(listFrameNumbers(small, 13, 2)).toEqual([26, 27]);
    for (let i = 40; i < 45; i++) fill(indexes[i % 3] as ClusterIndex, T + i * 1_000);
    expect(listFrameNumbers(small, 27)).toEqual(Array.from({ length: 18 }, (_, i) => 28 + i));
    expect(small.nextFrame(45)).toBeUndefined();
    fill(indexes[0] as ClusterIndex, T + 50_000);
    expect(listFrameNumbers(small, 45)).toEqual([46]);
  });
});

function* iterateFramesAfter(
  window: RecentWindow,
  number: number,
): Generator<{ index: ClusterIndex; frame: PackedFrame }> {
  for (let next = window.nextFrame(number); next !== undefined; next = window.nextFrame(next.frame.number)) yield next;
}

function listFrameNumbers(window: RecentWindow, after: number, max = Number.POSITIVE_INFINITY): number[] {
  const found: number[] = [];
  for (const { frame } of iterateFramesAfter(window, after)) if (found.push(frame.number) >= max) break;
  return found;
}
