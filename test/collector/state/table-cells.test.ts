/** Uses a full collector to test that all clusters share a single limit on hosts x metrics. */
import { beforeEach, describe, expect, it } from "vitest";
import type { Collector } from "../../../collector/collector.js";
import { MemoryLogFiles } from "../../support/memory-log-files.js";
import { VirtualClock } from "../../support/virtual-clock.js";
import { getIndex, makeCollector, makeFrame } from "../support.js";

const HOUR = 3_600_000;
/**
 * Cell limit for these tests. Rows are allocated in blocks of 64, so this is enough for two clusters with 10 metrics
 * and up to 64 hosts each.
 */
const CELLS = 2 * 10 * 64;

let clock: VirtualClock;
let files: MemoryLogFiles;
let collector: Collector;

const start = async (disk: MemoryLogFiles, cells = CELLS) => {
  const instance = makeCollector({ clock, files: disk, config: { limits: { cells } } });
  await instance.start();
  return instance;
};

beforeEach(async () => {
  clock = new VirtualClock();
  files = new MemoryLogFiles();
  collector = await start(files);
});

/** Delivers a frame in which the first host has all of the metrics and the others have one each. */
function deliver(cluster: string, hosts: number, metrics: number, target = collector): void {
  const timeMs = clock.nowMs();
  const cells = Array.from({ length: metrics }, (_, m) => ["h0", `m${m}`, 1, timeMs] as const);
  const others = Array.from({ length: hosts - 1 }, (_, h) => [`h${h + 1}`, "m0", 1, timeMs] as const);
  const index = getIndex(target, cluster);
  const frame = makeFrame(index, {
    timeMs,
    cells: [...cells, ...others].filter(([host]) => index.row(host) >= 0),
  });
  target.accept(frame);
}

const getSizes = (target = collector) =>
  target.views().map(({ index, rowCount }) => [index.name, rowCount, index.columnCount]);
const countCells = (target = collector) =>
  target
    .views()
    .reduce((sum, view) => sum + [...view.columns()].reduce((cells, { timesMs }) => cells + timesMs.length, 0), 0);

describe("the cell limit", () => {
  it("rejects additional hosts and metrics in any cluster but keeps existing ones", () => {
    deliver("a", 64, 10);
    deliver("b", 1, 15);
    deliver("b", 70, 15);
    expect(getSizes()).toEqual([
      ["a", 64, 10],
      ["b", 64, 10],
    ]);
    expect(countCells()).toBe(CELLS);
  });

  it("is reported for each cluster, along with the name of the setting, while the limit is reached", () => {
    deliver("a", 64, 10);
    expect(collector.health().messages).toEqual([]);
    deliver("a", 64, 30);
    const { ready, messages, counters } = collector.health();
    expect([ready, counters["rejectedNames"]]).toEqual([true, 10]);
    expect(messages).toEqual([
      expect.stringMatching(/^cluster "a": new hosts and metrics are being rejected.* 1280 .*limits.cells/),
    ]);
  });

  it("applies during log replay, even if the log was written with a larger limit", async () => {
    files = new MemoryLogFiles();
    const before = await start(files, 1_000_000);
    deliver("a", 1_000, 100, before);
    const next = await start(files.afterKill());
    expect(countCells(next)).toBeLessThanOrEqual(CELLS);
    expect(next.health().messages).toEqual([expect.stringContaining("limits.cells")]);
  });

  it("frees capacity once a cluster is removed and its history is older than the window", async () => {
    collector.setSources([{ name: "test", reads: "x", clusters: ["a"] }]);
    deliver("a", 100, 10);
    collector.setSources([{ name: "test", reads: "y", clusters: ["b"] }]);
    deliver("b", 100, 4);
    expect(getSizes()).toEqual([["b", 100, 0]]);
    for (let i = 0; i < 3; i++) {
      await clock.advance(HOUR);
      deliver("b", 1, 0);
    }
    deliver("b", 100, 4);
    expect([getSizes(), collector.health().messages]).toEqual([[["b", 100, 4]], []]);
  });
});
