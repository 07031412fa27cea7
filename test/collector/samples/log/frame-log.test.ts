import { beforeEach, describe, expect, it } from "vitest";
import type { Collector } from "../../../../collector/collector.js";
import { encodeJson } from "../../../../collector/samples/log/log-records.js";
import { LogReplay } from "../../../../collector/samples/log/log-replay.js";
import { FramePacker } from "../../../../collector/samples/window/frame-packer.js";
import { AllChanges } from "../../../../collector/state/frame-changes.js";
import { ClusterIndex, NONE } from "../../../../core/model/hosts/cluster-index.js";
import { createHostFacts, NO_CLUSTER_FACTS } from "../../../../core/model/hosts/host.js";
import { RecordLog } from "../../../../core/record-log/record-log.js";
import { createSegmentHeader } from "../../../../core/record-log/record-log-format.js";
import { createDiskError, type LogOperation, MemoryLogFiles } from "../../../support/memory-log-files.js";
import { SlowClock } from "../../../support/slow-clock.js";
import { VirtualClock } from "../../../support/virtual-clock.js";
import { getIndex, makeCollector, makeFrame, meta } from "../../support.js";

const S = 1_000;
const MINUTE = 60 * S;
const KEY = { cluster: "c", host: "h", metric: "m" };

let clock: VirtualClock;
let files: MemoryLogFiles;
let collector: Collector;
beforeEach(async () => {
  clock = new VirtualClock();
  files = new MemoryLogFiles();
  collector = makeCollector({ clock, files });
  await collector.start();
});

/** Feeds one frame per value, two seconds apart. */
async function feed(target: Collector, ...values: number[]): Promise<void> {
  for (const value of values) {
    await clock.advance(2 * S);
    const timeMs = clock.nowMs();
    target.accept(makeFrame(getIndex(target), { timeMs, cells: [["h", "m", value, timeMs]] }));
  }
}

/** Returns all values that a new process recovers after a kill. */
async function readValuesAfterKill(disk = files.afterKill()): Promise<number[]> {
  const next = makeCollector({ clock, files: disk });
  await next.start();
  const series = await next.series.history.read({ key: KEY, fromMs: 0, toMs: clock.nowMs() + 1 });
  await next.stop();
  return series?.kind === "number" ? [...series.values] : [];
}

const failOperations = (...operations: LogOperation[]) => {
  files.before = (operation) => {
    if (operations.includes(operation)) throw createDiskError("EIO");
  };
};
const repair = () => {
  files.before = () => {};
  files.freeBytes = Number.POSITIVE_INFINITY;
};
const listSegments = () => files.list().map((name) => Number(name.slice(7, 15)));

describe("when the disk is not writable", () => {
  beforeEach(async () => {
    await feed(collector, 1, 2);
    files.freeBytes = 0;
    await feed(collector, 3, 4);
  });

  it("the collector keeps running, reports not ready, and includes the time of the first failure", async () => {
    const since = new Date(clock.nowMs() - 2 * S).toISOString().slice(11, 16);
    expect(collector.health()).toMatchObject({
      ready: false,
      messages: [
        expect.stringMatching(
          new RegExp(
            `^log: cannot .* frames-0000000[12]\\.log: ENOSPC.*; frames since ${since} UTC exist only in memory$`,
          ),
        ),
      ],
    });
    const series = await collector.series.history.read({ key: KEY, fromMs: 0, toMs: clock.nowMs() + 1 });
    expect(series).toMatchObject({ values: Float64Array.of(1, 2, 3, 4) });
  });

  it("the unlogged frames are lost if the process dies before the disk recovers", async () => {
    expect(await readValuesAfterKill()).toEqual([1, 2]);
  });

  it("no frames are lost once the disk recovers", async () => {
    await clock.advance(10 * S);
    repair();
    await clock.advance(S);
    expect(collector.health()).toMatchObject({ ready: true, messages: [] });
    expect(await readValuesAfterKill()).toEqual([1, 2, 3, 4]);
    expect(await readValuesAfterKill(files.afterPowerCut())).toEqual([1, 2, 3, 4]);
    await feed(collector, 5);
    expect(await readValuesAfterKill()).toEqual([1, 2, 3, 4, 5]);
  });

  it("no frames are lost and few files are left behind while free space slowly grows", async () => {
    for (let freeBytes = 0; freeBytes < 1_500; freeBytes += 7) {
      files.freeBytes = freeBytes;
      await clock.advance(S);
      expect(files.list().length).toBeLessThanOrEqual(3);
      if (collector.health().ready) break;
    }
    expect(collector.health().ready).toBe(true);
    expect(await readValuesAfterKill()).toEqual([1, 2, 3, 4]);
  });

  it("the write is retried on shutdown", async () => {
    repair();
    await collector.stop();
    expect(await readValuesAfterKill(files)).toEqual([1, 2, 3, 4]);
  });

  it("the current state from unlogged frames is persisted once the disk recovers", async () => {
    const index = getIndex(collector);
    index.setHostFacts(index.row("h"), { ...createHostFacts("h"), ip: "10.9.9.9" });
    repair();
    await clock.advance(S);
    const next = makeCollector({ clock, files: files.afterKill() });
    await next.start();
    const view = next.view("c");
    const column = view?.column(0);
    expect(column?.kind === "number" && [column.values[0], column.decimals[0]]).toEqual([4, 2]);
    expect([view?.index.host(0)?.ip, view?.frameNumber, next.frameNumber]).toEqual(["10.9.9.9", 4, 4]);
  });
});

describe("catching up after a long disk outage", () => {
  const UNLOGGED_VALUES = Array.from({ length: 40 }, (_, i) => i + 3);
  let slow: SlowClock;
  beforeEach(async () => {
    slow = new SlowClock();
    clock = slow;
    collector = makeCollector({ clock, files });
    await collector.start();
    await feed(collector, 1, 2);
    files.freeBytes = 0;
    await feed(collector, ...UNLOGGED_VALUES);
    slow.costMs = 5;
    repair();
  });

  /**
   * Yields to the log until the condition holds, and returns the maximum number of frames written in one event-loop
   * turn.
   */
  async function yieldUntil(done: () => boolean): Promise<number> {
    let max = 0;
    for (let turn = 0; !done(); turn++) {
      if (turn > 10_000) throw new Error("the log never gets there");
      let frames = 0;
      files.before = (operation, _name, bytes) => {
        // The record type follows the marker, length and checksum. In a segment header, the bytes at that offset are
        // random.
        const isRecord = bytes !== undefined && bytes.length > createSegmentHeader(0).length;
        if (operation === "write" && isRecord && bytes[12] === 4) frames++;
      };
      await clock.advance(1);
      max = Math.max(max, frames);
    }
    return max;
  }
  const isReady = () => collector.health().ready;
  const getExpectedValues = (count: number) => [1, 2, ...UNLOGGED_VALUES.slice(0, count)];

  it("writes missed frames one at a time, yielding in between", async () => {
    expect(await yieldUntil(isReady)).toBe(1);
    expect(await readValuesAfterKill()).toEqual([1, 2, ...UNLOGGED_VALUES]);
    expect(await readValuesAfterKill(files.afterPowerCut())).toEqual([1, 2, ...UNLOGGED_VALUES]);
  });

  it("logs newly arriving frames in order and applies them to the current state", async () => {
    const countLogBytes = () => [...files.files.values()].reduce((sum, { bytes }) => sum + bytes.length, 0);
    const before = countLogBytes();
    await yieldUntil(() => countLogBytes() > before + 1_000);
    expect(isReady()).toBe(false);
    const timeMs = clock.nowMs();
    collector.accept(makeFrame(getIndex(collector), { timeMs, cells: [["h", "m", 100, timeMs]] }));
    await clock.advance(1);
    expect(isReady()).toBe(false);
    slow.costMs = 0;
    await clock.advance(S);
    expect(isReady()).toBe(true);
    const disk = files.afterKill();
    expect(await readValuesAfterKill(disk)).toEqual([1, 2, ...UNLOGGED_VALUES, 100]);
    const next = makeCollector({ clock, files: disk.afterKill() });
    await next.start();
    const column = next.view("c")?.column(0);
    expect(column?.kind === "number" && column.values[0]).toBe(100);
  });

  it("preserves both old and rewritten frames if the process dies while catching up", async () => {
    let max = 0;
    while (!isReady()) {
      await clock.advance(3);
      const values = await readValuesAfterKill(files.afterKill());
      expect(values).toEqual(getExpectedValues(values.length - 2));
      expect(values.length).toBeGreaterThanOrEqual(max);
      max = values.length;
    }
    expect(max).toBe(42);
  });

  it("frees the partial segment and retries a few seconds later when the disk fills up again", async () => {
    await yieldUntil(() => files.list().length === 3);
    files.freeBytes = 600;
    await yieldUntil(() => files.list().length === 2);
    expect(isReady()).toBe(false);
    repair();
    slow.costMs = 0;
    await clock.advance(9 * S);
    expect(isReady()).toBe(false);
    await clock.advance(2 * S);
    expect(isReady()).toBe(true);
    expect(await readValuesAfterKill()).toEqual([1, 2, ...UNLOGGED_VALUES]);
  });

  it("does not resurrect a host that was removed in the meantime", async () => {
    slow.costMs = 0;
    files.freeBytes = 0;
    await feed(collector, ...Array.from({ length: 150 }, (_, i) => 100 + i));
    const index = getIndex(collector);
    const receiveHeartbeat = (host: string, dmaxS: number) => {
      const timeMs = clock.nowMs();
      index.setHostFacts(index.row(host), { ...createHostFacts(host), dmaxS });
      collector.accept(makeFrame(index, { timeMs, seen: [[host, timeMs]] }));
    };
    const isPresent = (host: string) => (collector.view("c")?.reportedMs[index.findRow(host)] ?? 0) > 0;
    // Hosts are now checked every 10 s. The log starts catching up less than a second before a check, and needs two
    // seconds.
    receiveHeartbeat("pace", 1);
    await yieldUntil(() => !isPresent("pace"));
    receiveHeartbeat("x", 9);
    await clock.advance(8.9 * S);
    expect(isPresent("x")).toBe(true);
    repair();
    slow.costMs = 5;
    await yieldUntil(() => !isPresent("x"));
    expect(isReady()).toBe(false);
    await yieldUntil(isReady);
    const next = makeCollector({ clock, files: files.afterKill() });
    await next.start();
    const row = next.view("c")?.index.findRow("x") ?? NONE;
    expect(row === NONE || next.view("c")?.reportedMs[row] === 0).toBe(true);
    expect(next.view("c")?.reportedMs[0]).toBeGreaterThan(0);
  });

  it("writes all missed frames on shutdown", async () => {
    slow.costMs = 0;
    await collector.stop();
    expect(await readValuesAfterKill(files)).toEqual([1, 2, ...UNLOGGED_VALUES]);
  });
});

describe("other disk failures", () => {
  it.each<[name: string, operations: LogOperation[]]>([
    ["write", ["write"]],
    ["write and rollback", ["write", "truncate"]],
    ["sync", ["sync"]],
    ["sync and open", ["sync", "open"]],
    ["everything", ["write", "truncate", "sync", "open", "remove"]],
  ])("no frames are lost or duplicated after recovery from a failure of %s", async (_name, operations) => {
    await feed(collector, 1, 2);
    failOperations(...operations);
    await feed(collector, 3, 4);
    await clock.advance(5 * S);
    expect(collector.health().ready).toBe(false);
    repair();
    await clock.advance(2 * S);
    await feed(collector, 5);
    expect(collector.health().ready).toBe(true);
    expect(await readValuesAfterKill()).toEqual([1, 2, 3, 4, 5]);
  });

  it("logs the data again after a failed sync", async () => {
    await feed(collector, 1);
    await clock.advance(S);
    await feed(collector, 2);
    failOperations("sync");
    await clock.advance(S);
    expect(collector.health().ready).toBe(false);
    repair();
    await clock.advance(2 * S);
    expect(await readValuesAfterKill(files.afterPowerCut())).toEqual([1, 2]);
    const next = makeCollector({ clock, files: files.afterKill() });
    await next.start();
    expect(next.health().counters, "each frame once").toMatchObject({ replayedFrames: 2, windowFrames: 2 });
  });

  it("the collector keeps working when the disk fails at startup", async () => {
    await feed(collector, 1);
    await collector.stop();
    const disk = files.afterKill();
    disk.freeBytes = 0;
    const next = makeCollector({ clock, files: disk });
    await next.start();
    expect(next.health().ready).toBe(false);
    await feed(next, 2);
    disk.freeBytes = 1e6;
    await clock.advance(S);
    expect(next.health().ready).toBe(true);
    expect(await readValuesAfterKill(disk.afterKill())).toEqual([1, 2]);
  });

  it("warns that the log is growing when deletion fails", async () => {
    await feed(collector, 1);
    failOperations("remove");
    await clock.advance(71 * MINUTE);
    expect(collector.health()).toMatchObject({
      ready: true,
      messages: [expect.stringMatching(/^log: cannot delete frames-00000001\.log: EIO.*; the log keeps growing$/)],
    });
    repair();
    await clock.advance(10 * MINUTE);
    expect(collector.health().messages).toEqual([]);
  });
});

describe("segments", () => {
  it("are retained only for the duration of the window if there is no archive", async () => {
    for (let i = 0; i < 130; i++) {
      await feed(collector, i);
      await clock.advance(58 * S);
    }
    const values = await readValuesAfterKill();
    expect(values.at(-1)).toBe(129);
    expect(values.length).toBeGreaterThanOrEqual(60);
    expect(values.length).toBeLessThan(75);
    expect(listSegments().length).toBeLessThanOrEqual(8);
    expect(listSegments()[0]).toBeGreaterThan(1);
  });

  it("are not created while the collector is idle", async () => {
    await feed(collector, 1);
    await clock.advance(5 * 3_600 * S);
    expect(listSegments()).toEqual([2]);
  });

  it("are rotated at the size limit and can be read independently", async () => {
    const small = makeCollector({ clock, files, tuning: { segmentBytesMax: 2_000 } });
    await small.start();
    const index = getIndex(small);
    index.setMetricMeta(index.row("h"), index.column("m", "number"), meta("m", { units: "C" }));
    await feed(small, ...Array.from({ length: 100 }, (_, i) => i));
    expect(listSegments().length).toBeGreaterThan(2);
    const last = new MemoryLogFiles();
    const name = files.list().at(-1) as string;
    last.put(name, files.getBytes(name));
    const next = makeCollector({ clock, files: last });
    await next.start();
    expect(next.view("c")?.index.meta(0, 0)?.units).toBe("C");
    const column = next.view("c")?.column(0);
    expect(column?.kind === "number" && column.values[0]).toBe(99);
    expect(await readValuesAfterKill()).toEqual(Array.from({ length: 100 }, (_, i) => i));
  });

  it("begin with a checkpoint that reflects only frames already logged", async () => {
    const small = makeCollector({ clock, files, tuning: { segmentBytesMax: 500 } });
    await small.start();
    await feed(small, ...Array.from({ length: 30 }, (_, i) => i));
    // Wherever the log is truncated, the current state is that of the last complete frame.
    const name = files.list().at(-1) as string;
    const bytes = files.getBytes(name);
    for (let length = bytes.length; length > 12; length -= 5) {
      const disk = files.afterKill();
      disk.put(name, bytes.slice(0, length));
      const next = makeCollector({ clock, files: disk });
      await next.start();
      const column = next.view("c")?.column(0);
      const currentValue = column?.kind === "number" ? column.values[0] : undefined;
      expect(currentValue, `cut at ${length}`).toBe((await readValuesAfterKill(disk)).at(-1));
      await next.stop();
    }
  });
});

describe("a damaged record in the middle of a segment", () => {
  /** Lists the start, end and type of each record in the only remaining segment. */
  function listRecords(disk: MemoryLogFiles): { begin: number; end: number; type: number }[] {
    const bytes = disk.getBytes(disk.list().at(-1) as string);
    const view = new DataView(bytes.buffer);
    const found = [];
    for (let begin = 16; begin < bytes.length; ) {
      const end = begin + 13 + view.getUint32(begin + 4, true);
      found.push({ begin, end, type: view.getUint8(begin + 12) });
      begin = end;
    }
    return found;
  }

  function damage(at: number): MemoryLogFiles {
    const disk = files.afterKill();
    const name = disk.list().at(-1) as string;
    const bytes = disk.getBytes(name);
    bytes[at] = (bytes[at] as number) ^ 0x10;
    disk.put(name, bytes);
    return disk;
  }

  const FRAME = 4;
  const DIRECTORY = 2;

  it("is reported, and only the frame in that record is lost", async () => {
    await feed(collector, 1, 2, 3, 4, 5);
    const frames = listRecords(files).filter(({ type }) => type === FRAME);
    expect(frames).toHaveLength(5);
    for (const [i, { begin, end }] of frames.entries()) {
      for (const at of [begin, begin + 5, begin + 9, begin + 12, begin + 20, end - 1]) {
        const expected = [1, 2, 3, 4, 5].filter((value) => value !== i + 1);
        expect(await readValuesAfterKill(damage(at)), `frame ${i + 1}, byte ${at}`).toEqual(expected);
      }
    }
    const next = makeCollector({ clock, files: damage((frames[2]?.begin ?? 0) + 30) });
    await next.start();
    expect(next.health().counters["logTornBytes"]).toBe((frames[2]?.end ?? 0) - (frames[2]?.begin ?? 0));
  });

  it("causes dependent frames to be dropped if it held name definitions, so no value is misattributed", async () => {
    const feedCells = async (...cells: (readonly [string, string, number])[]) => {
      await clock.advance(2 * S);
      const timeMs = clock.nowMs();
      collector.accept(
        makeFrame(getIndex(collector), { timeMs, cells: cells.map((cell) => [...cell, timeMs] as const) }),
      );
    };
    await feedCells(["h", "m", 1]);
    await feedCells(["h", "m", 2], ["late", "m", 20]);
    await feedCells(["h", "m", 3], ["late", "m", 30], ["h", "later", 300]);
    const nameRecords = listRecords(files).filter(({ type }) => type === DIRECTORY);
    const second = nameRecords.at(-3) as { begin: number };
    const disk = damage(second.begin + 40);
    expect(await readValuesAfterKill(disk)).toEqual([1]);
    const next = makeCollector({ clock, files: disk });
    await next.start();
    const series = await next.series.history.read({
      key: { ...KEY, host: "late" },
      fromMs: 0,
      toMs: clock.nowMs() + 1,
    });
    expect(series).toBeUndefined();
  });

  it("does not cause frames to be decoded with the previous segment's names when the checkpoint is lost", () => {
    const index = new ClusterIndex("c");
    const received: number[] = [];
    const replay = new LogReplay({
      index: () => index,
      state: () => {},
      frame: (frame) => received.push(frame.count),
    });
    const frame = makeFrame(new ClusterIndex("logged"), { timeMs: 1, cells: [["h", "m", 1, 1]] });
    const cells = (number: number) => {
      const packed = new FramePacker().pack(frame, new AllChanges().forFrame(frame), number);
      packed.numbering = { cluster: 0, indexRecords: 1 };
      return packed.bytes;
    };
    const column = { column: 0, name: "m", kind: "number", common: null, own: [] } as const;
    const names = {
      id: 0,
      name: "c",
      facts: NO_CLUSTER_FACTS,
      hosts: [[0, createHostFacts("h")]],
      columns: [column],
    } as const;
    replay.onRecord(2, encodeJson(names), 1);
    replay.onRecord(4, cells(1), 1);
    // The segment's checkpoint and names could not be read.
    replay.onRecord(4, cells(2), 2);
    expect([received, replay.unknownCells]).toEqual([[1], 1]);
    expect(replay.problems).toEqual(["frame 2: the names that it refers to are missing"]);
  });
});

it.each([2, 4])("rejects a log with version %i", async (version) => {
  const old = new MemoryLogFiles();
  const { log } = RecordLog.open(old, { prefix: "frames", segmentBytesMax: 1e6 }, () => {});
  log.append(1, encodeJson({ version, frame: 0 }));
  log.close();
  await expect(makeCollector({ clock, files: old }).start()).rejects.toThrow(
    `the frame log has version ${version}, but this program supports version 3`,
  );
});
