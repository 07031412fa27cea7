/**
 * The checkpoint of a new segment is written in pieces, with frames in between. Whenever the process is killed, the next one
 * has all frames and the current state; once the checkpoint is complete, the segment alone has the current state.
 */
import { beforeEach, describe, expect, it } from "vitest";
import type { Collector } from "../../../../collector/collector.js";
import { newHostFacts } from "../../../../core/model/hosts/host.js";
import { MemoryArchive } from "../../../support/memory-archive.js";
import { diskError, MemoryLogFiles } from "../../../support/memory-log-files.js";
import { SlowClock } from "../../../support/slow-clock.js";
import { directoryOf, makeCollector, makeFrame } from "../../support.js";

const S = 1_000;
/** Hosts for two records of the index, cells for nine of the current state. */
const HOSTS = 300;
const METRICS = 60;

/** Accepts nothing until it is opened. */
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
const name = (host: number) => `h${host}`;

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
    Array.from({ length: METRICS }, (_, m) => [name(host), `m${m}`, frames + host / 1_000 + m, timeMs] as const),
  );
  const seen = Array.from({ length: HOSTS }, (_, host) => [name(host), timeMs] as const);
  collector.accept(
    makeFrame(directoryOf(collector), { timeMs, seen: [...seen], cells: cells.map((cell) => [...cell]) }),
  );
}

/** A frame with one value of one host. */
function feedOne(): void {
  const timeMs = clock.nowMs();
  frames++;
  const host = name(frames % HOSTS);
  collector.accept(
    makeFrame(directoryOf(collector), { timeMs, seen: [[host, timeMs]], cells: [[host, "m7", -frames, timeMs]] }),
  );
}

/** The current state as text: hosts, when they were seen, and every value. */
function stateOf(of: Collector): string[] {
  const view = of.view("c");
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

async function afterKill(disk = files.afterKill()): Promise<Collector> {
  const next = makeCollector({ clock, files: disk });
  await next.start();
  return next;
}

/** Whether the newest segment has the current state without those before it. */
async function isWhole(): Promise<boolean> {
  const disk = files.afterKill();
  for (const older of disk.list().slice(0, -1)) disk.remove(older);
  const restored = stateOf(await afterKill(disk));
  return restored.join() === stateOf(collector).join();
}

/** Opens a segment and gives the log turns of a millisecond. */
async function openSegment(): Promise<void> {
  collector.requestSpill();
  clock.costMs = 3;
  while (files.list().length < 2) await clock.advance(1);
}

describe("a checkpoint in pieces", () => {
  it("takes several turns with frames in between, and is complete in the end", async () => {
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
    expect(stateOf(await afterKill())).toEqual(stateOf(collector));
  });

  it("loses nothing if the process is killed after any turn", async () => {
    await openSegment();
    const whole: boolean[] = [];
    for (let turn = 0; turn < 40; turn++) {
      feedOne();
      whole.push(await isWhole());
      const next = await afterKill();
      expect(next.frameNumber, `turn ${turn}`).toBe(collector.frameNumber);
      expect(stateOf(next), `turn ${turn}`).toEqual(stateOf(collector));
      expect(next.health().counters["windowFrames"]).toBe(frames);
      await next.stop();
      await clock.advance(5);
    }
    const parts = whole.indexOf(true);
    expect(parts).toBeGreaterThanOrEqual(4);
    expect(whole.slice(parts)).toEqual(whole.slice(parts).map(() => true));
  });

  it("includes hosts that leave or appear between two pieces", async () => {
    const index = directoryOf(collector);
    index.describeHost(index.row(name(0)), { ...newHostFacts(name(0)), dmaxS: 1 });
    index.describeHost(index.row(name(HOSTS - 1)), { ...newHostFacts(name(HOSTS - 1)), dmaxS: 1 });
    await clock.advance(7 * S);
    await openSegment();
    const timeMs = clock.nowMs();
    frames++;
    collector.accept(makeFrame(index, { timeMs, seen: [["new", timeMs]], cells: [["new", "m1", 5, timeMs]] }));
    while (stateOf(collector).some((line) => line.startsWith(`${name(0)} `))) await clock.advance(1);
    expect(stateOf(await afterKill())).toEqual(stateOf(collector));
    clock.costMs = 0;
    archive.open();
    await clock.advance(5 * S);
    expect(files.list()).toHaveLength(1);
    const alone = stateOf(await afterKill());
    expect(alone).toEqual(stateOf(collector));
    expect(alone.some((line) => line.startsWith("new "))).toBe(true);
    expect(alone.some((line) => line.startsWith(`${name(0)} `))).toBe(false);
  });

  it("keeps older segments if the disk fails between two pieces, until another checkpoint is complete", async () => {
    await openSegment();
    feedOne();
    files.before = (operation) => {
      if (operation === "write") throw diskError("EIO");
    };
    await clock.advance(20);
    expect(collector.health().ready).toBe(false);
    feedOne();
    expect(files.list().length).toBeGreaterThanOrEqual(2);
    files.before = () => {};
    clock.costMs = 0;
    await clock.advance(15 * S);
    expect(collector.health().ready).toBe(true);
    expect(stateOf(await afterKill())).toEqual(stateOf(collector));
    archive.open();
    await clock.advance(15 * S);
    expect(stateOf(await afterKill())).toEqual(stateOf(collector));
  });
});
