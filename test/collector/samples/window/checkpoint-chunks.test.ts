/**
 * A new segment's checkpoint is written in chunks, interleaved with frames. No matter when the process is killed, the
 * next process recovers all frames and the current state. Once the checkpoint is complete, that segment alone is enough
 * to restore the current state.
 */
import { beforeEach, describe, expect, it } from "vitest";
import type { Collector } from "../../../../collector/collector.js";
import { createHostFacts } from "../../../../core/model/hosts/host.js";
import { MemoryArchive } from "../../../support/memory-archive.js";
import { createDiskError, MemoryLogFiles } from "../../../support/memory-log-files.js";
import { SlowClock } from "../../../support/slow-clock.js";
import { getIndex, makeCollector, makeFrame } from "../../support.js";

const S = 1_000;
/** Enough hosts for two index records, and enough cells for nine records of the current state. */
const HOSTS = 300;
const METRICS = 60;

/** An archive that blocks all appends until its gate is opened. */
class GatedArchive extends MemoryArchive {
  open: () => void = () => {};
  readonly gate = new Promise<void>((resolve) => {
    this.open = resolve;
  });

  override async append(batches: Parameters<MemoryArchive["append"]>[0]): Promise<void> {
    await this.gate;
    return super.append(batches);
  }
}

let clock: SlowClock;
let files: MemoryLogFiles;
let archive: GatedArchive;
let collector: Collector;
let frames: number;
const getHostName = (host: number) => `h${host}`;

beforeEach(async () => {
  clock = new SlowClock();
  files = new MemoryLogFiles();
  archive = new GatedArchive();
  frames = 0;
  collector = makeCollector({ clock, files, archive, config: { "spill-every": "1h" } });
  await collector.start();
  await feedAll();
  await clock.advance(2 * S);
  await feedAll();
  await clock.advance(2 * S);
});

function feedAll(): void {
  const timeMs = clock.nowMs();
  frames++;
  const cells = Array.from({ length: HOSTS }, (_, host) => host).flatMap((host) =>
    Array.from({ length: METRICS }, (_, m) => [getHostName(host), `m${m}`, frames + host / 1_000 + m, timeMs] as const),
  );
  const seen = Array.from({ length: HOSTS }, (_, host) => [getHostName(host), timeMs] as const);
  collector.accept(makeFrame(getIndex(collector), { timeMs, seen: [...seen], cells: cells.map((cell) => [...cell]) }));
}

/** Feeds a frame containing a single value for a single host. */
function feedOne(): void {
  const timeMs = clock.nowMs();
  frames++;
  const host = getHostName(frames % HOSTS);
  collector.accept(
    makeFrame(getIndex(collector), { timeMs, seen: [[host, timeMs]], cells: [[host, "m7", -frames, timeMs]] }),
  );
}

/** Formats the current state as a string: hosts, their last-seen times, and every value. */
function formatState(target: Collector): string[] {
  const view = target.view("c");
  if (view === undefined) return [];
  const { index } = view;
  const rows = Array.from({ length: view.rowCount }, (_, row) => row).filter(
    (row) => index.host(row) !== undefined && (view.reportedMs[row] as number) > 0,
  );
  return rows
    .map((row) => {
      const values = [...view.columns()].map(
        (column) => `${index.columnFacts(column.column).name}=${column.kind === "number" ? column.values[row] : ""}`,
      );
      return `${index.host(row)?.name} ${view.reportedMs[row]} ${values.sort().join(" ")}`;
    })
    .sort();
}

async function restartAfterKill(disk = files.afterKill()): Promise<Collector> {
  const next = makeCollector({ clock, files: disk });
  await next.start();
  return next;
}

/** Checks whether the current state can be restored from the newest segment alone. */
async function isSelfContained(): Promise<boolean> {
  const disk = files.afterKill();
  for (const older of disk.list().slice(0, -1)) disk.remove(older);
  const restored = formatState(await restartAfterKill(disk));
  return restored.join() === formatState(collector).join();
}

/** Opens a segment and limits the log to time slices of one millisecond. */
async function openSegment(): Promise<void> {
  collector.requestSpill();
  clock.costMs = 3;
  while (files.list().length < 2) await clock.advance(1);
}

describe("a chunked checkpoint", () => {
  it("is written over several event-loop turns, interleaved with frames", async () => {
    await openSegment();
    const sizes = new Set<number>();
    for (let turn = 0; turn < 200; turn++) {
      feedOne();
      await clock.advance(1);
      sizes.add([...files.files.values()].at(-1)?.bytes.length ?? 0);
    }
    expect(sizes.size).toBeGreaterThan(100);
    clock.costMs = 0;
    archive.open();
    await clock.advance(5 * S);
    expect(files.list()).toHaveLength(1);
    expect(formatState(await restartAfterKill())).toEqual(formatState(collector));
  });

  it("does not lose data if the process is killed after any event-loop turn", async () => {
    await openSegment();
    const completeness: boolean[] = [];
    for (let turn = 0; turn < 40; turn++) {
      feedOne();
      completeness.push(await isSelfContained());
      const next = await restartAfterKill();
      expect(next.frameNumber, `turn ${turn}`).toBe(collector.frameNumber);
      expect(formatState(next), `turn ${turn}`).toEqual(formatState(collector));
      expect(next.health().counters["windowFrames"]).toBe(frames);
      await next.stop();
      await clock.advance(5);
    }
    const parts = completeness.indexOf(true);
    expect(parts).toBeGreaterThanOrEqual(4);
    expect(completeness.slice(parts)).toEqual(completeness.slice(parts).map(() => true));
  });

  it("includes hosts that are added or removed between two chunks", async () => {
    const index = getIndex(collector);
    index.setHostFacts(index.row(getHostName(0)), { ...createHostFacts(getHostName(0)), dmaxS: 1 });
    index.setHostFacts(index.row(getHostName(HOSTS - 1)), { ...createHostFacts(getHostName(HOSTS - 1)), dmaxS: 1 });
    await clock.advance(7 * S);
    await openSegment();
    const timeMs = clock.nowMs();
    frames++;
    collector.accept(makeFrame(index, { timeMs, seen: [["new", timeMs]], cells: [["new", "m1", 5, timeMs]] }));
    while (formatState(collector).some((line) => line.startsWith(`${getHostName(0)} `))) await clock.advance(1);
    expect(formatState(await restartAfterKill())).toEqual(formatState(collector));
    clock.costMs = 0;
    archive.open();
    await clock.advance(5 * S);
    expect(files.list()).toHaveLength(1);
    const restoredState = formatState(await restartAfterKill());
    expect(restoredState).toEqual(formatState(collector));
    expect(restoredState.some((line) => line.startsWith("new "))).toBe(true);
    expect(restoredState.some((line) => line.startsWith(`${getHostName(0)} `))).toBe(false);
  });

  it("keeps older segments until a later checkpoint completes if the disk fails mid-checkpoint", async () => {
    await openSegment();
    feedOne();
    files.before = (operation) => {
      if (operation === "write") throw createDiskError("EIO");
    };
    await clock.advance(20);
    expect(collector.health().ready).toBe(false);
    feedOne();
    expect(files.list().length).toBeGreaterThanOrEqual(2);
    files.before = () => {};
    clock.costMs = 0;
    await clock.advance(15 * S);
    expect(collector.health().ready).toBe(true);
    expect(formatState(await restartAfterKill())).toEqual(formatState(collector));
    archive.open();
    await clock.advance(15 * S);
    expect(formatState(await restartAfterKill())).toEqual(formatState(collector));
  });
});
