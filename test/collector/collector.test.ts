import { beforeEach, describe, expect, it } from "vitest";
import type { Collector } from "../../collector/collector.js";
import type { ClusterView } from "../../core/model/hosts/columns.js";
import type { Frame } from "../../core/model/hosts/frame.js";
import { createHostFacts } from "../../core/model/hosts/host.js";
import { LogFormatError } from "../../core/record-log/record-log.js";
import { snapshotCluster } from "../support/changes-mirror.js";
import { createDiskError, MemoryLogFiles } from "../support/memory-log-files.js";
import { VirtualClock } from "../support/virtual-clock.js";
import { type Cell, getIndex, makeCollector, makeFrame, meta } from "./support.js";

const S = 1_000;
const MINUTE = 60 * S;

let clock: VirtualClock;
let files: MemoryLogFiles;
let collector: Collector;
beforeEach(async () => {
  clock = new VirtualClock();
  files = new MemoryLogFiles();
  collector = makeCollector({ clock, files });
  await collector.start();
});

/** Passes a frame to the collector. The frame and all of its cells are stamped with the current time. */
function accept(target: Collector, ...cells: [host: string, metric: string, value: number | string][]): void {
  const timeMs = clock.nowMs();
  const timed = cells.map(([host, metric, value]): Cell => [host, metric, value, timeMs]);
  target.accept(makeFrame(getIndex(target), { timeMs, cells: timed }));
}

/** Returns the value of a cell in the current state. */
function getCellValue(target: Collector, host: string, metric: string, kind: "number" | "text" = "number") {
  const view = target.view("c");
  const row = view?.index.findRow(host) ?? -1;
  const column = view?.column(view.index.findColumn(metric, kind));
  return column?.kind === "number" ? column.values[row] : column?.texts[row];
}

/** Starts a new collector on the same disk, as if the previous process had been killed. */
async function restart(disk: MemoryLogFiles = files.afterKill(), config = {}): Promise<Collector> {
  const next = makeCollector({ clock, files: disk, config });
  await next.start();
  return next;
}

describe("frame ingestion", () => {
  it("writes a frame to the table and the log before calling listeners", async () => {
    const seen: unknown[] = [];
    let onDisk = new MemoryLogFiles();
    collector.onFrame((view: ClusterView, frame: Frame) => {
      seen.push([view.index.name, view.frameNumber, frame.count, getCellValue(collector, "h", "m")]);
      onDisk = files.afterKill();
    });
    accept(collector, ["h", "m", 5]);
    expect(seen).toEqual([["c", 1, 1, 5]]);
    expect(getCellValue(await restart(onDisk), "h", "m")).toBe(5);
  });

  it("passes a frame to every listener in order, even if one throws", () => {
    const calls: string[] = [];
    collector.onFrame(() => {
      calls.push("first");
      throw new Error("a listener's bug");
    });
    collector.onFrame(() => calls.push("second"));
    accept(collector, ["h", "m", 5]);
    accept(collector, ["h", "m", 6]);
    expect(calls).toEqual(["first", "second", "first", "second"]);
    expect(collector.health().counters["listenerErrors"]).toBe(2);
  });

  it("the caller can reuse a frame immediately after passing it in", () => {
    const index = getIndex(collector);
    const frame = makeFrame(index, { timeMs: clock.nowMs(), cells: [["h", "t", "x", clock.nowMs()]] });
    collector.accept(frame);
    frame.clear();
    frame.pushText(0, 0, "overwritten", 1);
    expect(getCellValue(collector, "h", "t", "text")).toBe("x");
  });

  it("numbers frames consecutively across all clusters", () => {
    accept(collector, ["h", "m", 1]);
    const other = getIndex(collector, "d");
    collector.accept(makeFrame(other, { timeMs: clock.nowMs(), cells: [["h", "m", 2, clock.nowMs()]] }));
    expect(collector.frameNumber).toBe(2);
    expect(collector.views().map((view) => [view.index.name, view.frameNumber])).toEqual([
      ["c", 1],
      ["d", 2],
    ]);
  });

  it.each<[name: string, timeMs: (nowMs: number) => number]>([
    ["without a time", () => 0],
    ["with NaN as its time", () => Number.NaN],
    ["from the future", (nowMs) => nowMs + MINUTE + 1],
  ])("rejects and counts a frame %s", (_name, timeMs) => {
    const index = getIndex(collector);
    const cells: Cell[] = [["h", "m", 1, clock.nowMs()]];
    collector.accept(makeFrame(index, { timeMs: timeMs(clock.nowMs()), cells }));
    expect([collector.frameNumber, collector.health().counters["rejectedFrames"]]).toEqual([0, 1]);
  });

  it("counts malformed cells", () => {
    const frame = makeFrame(getIndex(collector), { timeMs: clock.nowMs() });
    frame.pushNumber(99, 0, 1, clock.nowMs(), 0);
    collector.accept(frame);
    expect(collector.health()).toMatchObject({ ready: true, counters: { frames: 1, malformedCells: 1, newCells: 0 } });
  });

  it("throws when a frame uses another collector's index or arrives before startup", () => {
    const otherCollector = makeCollector({ clock });
    const frame = makeFrame(getIndex(otherCollector), { timeMs: clock.nowMs() });
    expect(() => otherCollector.accept(frame)).toThrow("BUG: the collector received a frame before it was started");
    expect(() => collector.accept(frame)).toThrow("BUG: the frame's index does not belong to this collector");
  });

  it("ignores frames after shutdown", async () => {
    await collector.stop();
    accept(collector, ["h", "m", 1]);
    expect(collector.frameNumber).toBe(0);
  });
});

describe("clusters", () => {
  it("rejects a cluster with an invalid name or beyond the cluster limit", async () => {
    const small = makeCollector({ clock, config: { limits: { clusters: 2 } } });
    await small.start();
    expect(["a", "", "b\n", "b", "c", "a"].map((name) => small.index(name)?.name)).toEqual([
      "a",
      undefined,
      undefined,
      "b",
      undefined,
      "a",
    ]);
    expect(small.health().counters["rejectedClusters"]).toBe(3);
  });

  it("applies the configured limits to each cluster", async () => {
    const small = makeCollector({ clock, config: { limits: { hosts: 1, metrics: 1 } } });
    const index = getIndex(small);
    expect([index.row("a"), index.row("b")]).toEqual([0, -1]);
    expect([index.column("m", "number"), index.column("n", "number")]).toEqual([0, -1]);
  });

  it("recomputes cluster summaries on each frame and when hosts go silent", async () => {
    const index = getIndex(collector);
    accept(collector, ["a", "m", 1]);
    index.setMetricMeta(0, 0, meta("m"));
    const sum = () => collector.summary("c")?.metrics[0]?.sum;
    expect([sum(), collector.summary("c")?.hostsUp]).toEqual([1, 1]);
    accept(collector, ["b", "m", 2]);
    expect(sum()).toBe(3);
    await clock.advance(80 * S);
    expect(collector.summary("c")).toMatchObject({ hostsUp: 0, hostsDown: 2, metrics: [{ sum: 0, num: 0 }] });
    expect(collector.summary("nobody's")).toBeUndefined();
  });
});

describe("a restart", () => {
  it("preserves both rare and common host labels", async () => {
    type CellSpec = [host: string, metric: string, value: number];
    const hosts = Array.from({ length: 40 }, (_, host) => `h${host}`);
    accept(collector, ...hosts.map((host, i): CellSpec => [host, `bytes{device="${host}"}`, i]));
    accept(collector, ...hosts.toReversed().map((host): CellSpec => [host, 'bytes{device="eth0"}', 7]));
    const view = (await restart()).view("c");
    if (view === undefined) throw new Error("no cluster");
    expect(snapshotCluster(view)).toEqual(snapshotCluster(collector.view("c") as ClusterView));
    expect(snapshotCluster(view).get("h39")?.cells.get('number bytes{device="h39"}')?.value).toBe(39);
    expect(view.column(view.index.findColumn('bytes{device="h39"}', "number"))?.rows).toHaveLength(1);
  });

  it("restores the current state: values, decimals, strings, facts, metadata and times", async () => {
    const index = getIndex(collector);
    index.setFacts({ owner: "o", latlong: "l", url: "u" });
    index.setHostFacts(index.row("a"), { ...createHostFacts("a"), ip: "10.0.0.1", tmaxS: 33, startedS: 7 });
    index.row("b");
    const column = index.column("m", "number");
    index.setMetricMeta(0, column, meta("m", { units: "C" }));
    index.setMetricMeta(1, column, meta("m", { units: "F", extra: [["GROUP", "x"]] }));
    const atMs = clock.nowMs();
    const frame = makeFrame(index, { timeMs: atMs, seen: [["b", atMs - 3 * S]] });
    frame.pushNumber(0, column, 1.5, atMs - S, 7);
    frame.pushText(0, index.column("t", "text"), "ä", atMs - 2 * S);
    collector.accept(frame);

    for (const next of [await restart(), await restart((await stopCollector()).afterPowerCut())]) {
      const view = next.view("c");
      expect(view?.index.facts).toEqual({ owner: "o", latlong: "l", url: "u" });
      expect(view?.index.host(0)).toMatchObject({ name: "a", ip: "10.0.0.1", tmaxS: 33, startedS: 7 });
      expect([0, 1].map((row) => view?.index.meta(row, 0)?.units)).toEqual(["C", "F"]);
      expect(view?.index.meta(1, 0)?.extra).toEqual([["GROUP", "x"]]);
      expect([
        getCellValue(next, "a", "m"),
        getCellValue(next, "a", "t", "text"),
        getCellValue(next, "b", "m"),
      ]).toEqual([1.5, "ä", Number.NaN]);
      const number = view?.column(0);
      expect(number?.kind === "number" && [number.decimals[0], number.timesMs[0]]).toEqual([7, atMs - S]);
      expect([...(view?.reportedMs.subarray(0, 2) ?? [])]).toEqual([atMs - S, atMs - 3 * S]);
      expect([view?.frameTimeMs, view?.frameNumber, next.frameNumber]).toEqual([atMs, 1, 1]);
    }

    async function stopCollector(): Promise<MemoryLogFiles> {
      await collector.stop();
      return files;
    }
  });

  it("continues the frame numbering", async () => {
    for (let i = 0; i < 5; i++) accept(collector, ["h", "m", i]);
    const next = await restart();
    accept(next, ["h", "m", 9]);
    expect([next.frameNumber, next.view("c")?.frameNumber]).toEqual([6, 6]);
  });

  it("does not accept a duplicate of a restored sample", async () => {
    accept(collector, ["h", "m", 1]);
    const next = await restart();
    accept(next, ["h", "m", 1]);
    expect(next.health().counters["newCells"]).toBe(0);
  });

  it("maps rows and columns by name, not by number", async () => {
    accept(collector, ["a", "m", 1], ["b", "n", 2], ["b", "t", "x"]);
    const next = makeCollector({ clock, files: files.afterKill() });
    const index = getIndex(next);
    for (const metric of ["z", "n"]) index.column(metric, "number");
    for (const host of ["y", "b", "a"]) index.row(host);
    await next.start();
    expect(index.findRow("a")).toBe(2);
    expect(["a", "b", "y"].map((host) => [getCellValue(next, host, "m"), getCellValue(next, host, "n")])).toEqual([
      [1, Number.NaN],
      [Number.NaN, 2],
      [Number.NaN, Number.NaN],
    ]);
    expect(getCellValue(next, "b", "t", "text")).toBe("x");
    const range = { fromMs: 0, toMs: clock.nowMs() + 1 };
    expect(await next.series.history.read({ key: { cluster: "c", host: "b", metric: "n" }, ...range })).toMatchObject({
      values: Float64Array.of(2),
    });
  });

  it("preserves the state across repeated restarts", async () => {
    accept(collector, ["a", "m", 1], ["b", "m", 2]);
    let disk = files.afterKill();
    for (let i = 0; i < 4; i++) {
      const next = await restart(disk);
      await clock.advance(S);
      accept(next, ["a", "m", 10 + i]);
      disk = disk.afterKill();
    }
    const last = await restart(disk);
    expect([getCellValue(last, "a", "m"), getCellValue(last, "b", "m"), last.frameNumber]).toEqual([13, 2, 5]);
    const key = { cluster: "c", host: "a", metric: "m" };
    const series = await last.series.history.read({ key, fromMs: 0, toMs: clock.nowMs() + 1 });
    expect(series).toMatchObject({ kind: "number", values: Float64Array.of(1, 10, 11, 12, 13) });
  });

  it("skips and counts restored data that exceeds a newly reduced limit", async () => {
    accept(collector, ["a", "m", 1], ["b", "m", 2]);
    const next = await restart(files.afterKill(), { limits: { hosts: 1 } });
    expect([getCellValue(next, "a", "m"), next.view("c")?.index.findRow("b")]).toEqual([1, -1]);
  });

  it("fails when it finds a third-party file", async () => {
    files.put("frames-00000009.log", new TextEncoder().encode("something else"));
    const next = makeCollector({ clock, files });
    await expect(next.start()).rejects.toThrow(LogFormatError);
  });

  it("skips and reports a corrupt part of the log", async () => {
    accept(collector, ["a", "m", 1]);
    const disk = files.afterKill();
    const name = "frames-00000001.log";
    const bytes = disk.getBytes(name);
    bytes[bytes.length - 1] = (bytes[bytes.length - 1] as number) ^ 1;
    disk.put(name, bytes);
    const next = await restart(disk);
    expect(getCellValue(next, "a", "m")).toBeUndefined();
    expect(next.health().counters["logTornBytes"]).toBeGreaterThan(0);
    accept(next, ["a", "m", 2]);
    expect(getCellValue(await restart(disk.afterKill()), "a", "m")).toBe(2);
  });
});

describe("hosts past their DMAX", () => {
  let removed: string[];
  beforeEach(() => {
    removed = [];
    collector.onExpired((cluster, host) => removed.push(`${cluster}/${host}`));
    const index = getIndex(collector);
    index.setHostFacts(index.row("h"), { ...createHostFacts("h"), dmaxS: 100 });
    accept(collector, ["h", "m", 1], ["other", "m", 2]);
  });

  it("removes expired hosts within 20 s and notifies every listener", async () => {
    await clock.advance(100 * S);
    expect(removed).toEqual([]);
    await clock.advance(20 * S);
    expect(removed).toEqual(["c/h"]);
    expect(getCellValue(collector, "h", "m")).toBeNaN();
    expect(getCellValue(collector, "other", "m")).toBe(2);
  });

  it("assigns a frame number to the removal", async () => {
    await clock.advance(120 * S);
    expect([collector.frameNumber, collector.view("c")?.frameNumber]).toEqual([2, 2]);
    const column = collector.view("c")?.column(0);
    expect([...(column?.changedFrames.subarray(0, 2) ?? [])]).toEqual([2, 1]);
    accept(collector, ["other", "m", 3]);
    expect(collector.frameNumber).toBe(3);
  });

  it("does not count the collector's own downtime toward host expiry", async () => {
    await clock.advance(5 * S);
    const next = await restart();
    next.onExpired((cluster, host) => removed.push(`${cluster}/${host} after restart`));
    await clock.advance(9 * MINUTE);
    expect(removed).toEqual(["c/h"]);
    await clock.advance(2 * MINUTE);
    expect(removed).toEqual(["c/h", "c/h after restart"]);
  });

  it("removes expired hosts after a restart once their cluster reports again", async () => {
    await collector.stop();
    await clock.advance(120 * S);
    const next = await restart();
    next.onExpired((cluster, host) => removed.push(`${cluster}/${host} after restart`));
    await clock.advance(30 * S);
    expect(removed).toEqual([]);
    accept(next, ["other", "m", 5]);
    await clock.advance(15 * S);
    expect(removed).toEqual(["c/h after restart"]);
  });

  it("does not restore removed hosts after a restart until they report again", async () => {
    await clock.advance(120 * S);
    const next = await restart();
    next.onExpired((cluster, host) => removed.push(`${cluster}/${host} again`));
    expect([next.view("c")?.reportedMs[0], getCellValue(next, "h", "m"), next.frameNumber]).toEqual([0, Number.NaN, 2]);
    accept(next, ["other", "m", 9]);
    await clock.advance(MINUTE);
    expect(removed).toEqual(["c/h"]);
    accept(next, ["h", "m", 7]);
    expect(getCellValue(next, "h", "m")).toBe(7);
  });

  it("does not leak a removed host's history to a new host that reuses its row", async () => {
    const nowMs = clock.nowMs();
    await clock.advance(2 * 3_600 * S);
    const index = getIndex(collector);
    expect(index.findRow("h")).toBe(-1);
    accept(collector, ["new", "m", 5]);
    expect(index.findRow("new")).toBe(0);
    const key = { cluster: "c", host: "new", metric: "m" };
    expect(await collector.series.history.read({ key, fromMs: nowMs - S, toMs: clock.nowMs() + 1 })).toMatchObject({
      values: Float64Array.of(5),
    });
    const next = await restart();
    expect([getCellValue(next, "new", "m"), getCellValue(next, "h", "m")]).toEqual([5, Number.NaN]);
    expect(await next.series.history.read({ key, fromMs: nowMs - S, toMs: clock.nowMs() + 1 })).toMatchObject({
      values: Float64Array.of(5),
    });
  });
});

describe("shutdown", () => {
  it("syncs the log, clears all timers, and is idempotent", async () => {
    accept(collector, ["h", "m", 5]);
    await collector.stop();
    await collector.stop();
    expect([clock.pendingTimers, files.openHandles]).toEqual([0, 0]);
    expect(getCellValue(await restart(files.afterPowerCut()), "h", "m")).toBe(5);
    expect(collector.health()).toMatchObject({ ready: false, messages: ["collector: not running"] });
  });
});

describe("sync", () => {
  it("syncs every second, so a power failure loses at most a second of data", async () => {
    accept(collector, ["h", "m", 1]);
    await clock.advance(S);
    accept(collector, ["h", "m", 2]);
    expect(getCellValue(await restart(files.afterPowerCut()), "h", "m")).toBe(1);
  });

  describe("on a slow disk", () => {
    const syncs: string[] = [];
    beforeEach(async () => {
      await collector.stop();
      files = files.afterKill();
      files.flushes = [];
      syncs.length = 0;
      files.before = (operation, name) => void (operation === "sync" && syncs.push(name));
      collector = await restart(files);
      await clock.advance(2 * S);
      for (const finish of files.flushes.splice(0)) finish();
      syncs.length = 0;
    });

    it("keeps accepting frames and runs at most one flush at a time", async () => {
      accept(collector, ["h", "m", 1]);
      await clock.advance(S);
      for (const value of [2, 3, 4]) {
        accept(collector, ["h", "m", value]);
        await clock.advance(S);
      }
      expect([files.flushes?.length, syncs, getCellValue(collector, "h", "m")]).toEqual([1, [], 4]);
      for (const finish of files.flushes?.splice(0) ?? []) finish();
      expect(syncs.length).toBe(1);
      expect(getCellValue(await restart(files.afterPowerCut()), "h", "m")).toBe(4);
    });

    it("reports a failed sync and rewrites the lost frames", async () => {
      accept(collector, ["h", "m", 1]);
      await clock.advance(S);
      const { before } = files;
      files.before = (operation) => {
        if (operation === "flush") throw createDiskError("EIO");
      };
      for (const finish of files.flushes?.splice(0) ?? []) finish();
      files.before = before;
      expect(collector.health().messages.join()).toContain("EIO");
      files.flushes = undefined;
      await clock.advance(20 * S);
      expect(collector.health().messages).toEqual([]);
      expect(getCellValue(await restart(files.afterPowerCut()), "h", "m")).toBe(1);
    });

    it("reports an unresponsive disk and keeps expiring hosts", async () => {
      const index = getIndex(collector);
      index.setHostFacts(index.row("h"), { ...createHostFacts("h"), dmaxS: 30 });
      accept(collector, ["h", "m", 1]);
      await clock.advance(10 * S);
      expect([collector.health().messages, collector.problems.causes.log]).toEqual([[], []]);
      await clock.advance(2 * S);
      expect(collector.health()).toMatchObject({
        ready: false,
        messages: ["log: the disk has not responded for 11 s; a power failure would lose the data received since then"],
        counters: { logFailing: 1 },
      });
      expect(collector.problems.causes.log).toEqual(collector.health().messages);
      await clock.advance(40 * S);
      expect(getCellValue(collector, "h", "m")).toBeNaN();
      for (const finish of files.flushes?.splice(0) ?? []) finish();
      expect([collector.health().messages, collector.problems.causes.log]).toEqual([[], []]);
    });

    it("shuts down without waiting for a pending sync, and ignores the sync's result", async () => {
      accept(collector, ["h", "m", 1]);
      await clock.advance(S);
      await collector.stop();
      for (const finish of files.flushes?.splice(0) ?? []) finish();
      expect(getCellValue(await restart(files.afterPowerCut()), "h", "m")).toBe(1);
    });
  });
});

describe("health", () => {
  it("reports ready with no messages when everything is healthy", () => {
    accept(collector, ["h", "m", 1]);
    expect(collector.health()).toMatchObject({
      ready: true,
      messages: [],
      counters: { frames: 1, cells: 1, newCells: 1, windowFrames: 1 },
    });
  });
});
