/** A packed frame returns everything bit for bit: values, times, decimals, texts, whatever they are. */
import { describe, expect, it } from "vitest";
import { FramePacker } from "../../../../collector/samples/window/frame-packer.js";
import { PackedFrame } from "../../../../collector/samples/window/packed-frame.js";
import { AllChanges } from "../../../../collector/state/frame-changes.js";
import { ClusterIndex } from "../../../../core/model/hosts/cluster-index.js";
import { Frame } from "../../../../core/model/hosts/frame.js";
import { EmulatedHosts, POLL_MS } from "../../../support/emulated-hosts.js";
import { SeededRandom } from "../../../support/seeded-random.js";

const T = 1_795_289_045_000;

/** Row, column, value or text (distinguishing -0 and NaN), time, decimals; in the order of rows and columns. */
function cellsOf(frame: Frame): string[] {
  const cells = Array.from({ length: frame.count }, (_, i) => {
    const [row, column] = [frame.rows[i] as number, frame.columns[i] as number];
    const value = frame.values[i] as number;
    const isText = frame.index.columnFacts(column).kind === "text";
    const shown = isText ? `text ${frame.texts[value]}` : Object.is(value, -0) ? "-0" : String(value);
    return { row, column, i, line: `${row}/${column}: ${shown} at ${frame.timesMs[i]} with ${frame.decimals[i]}` };
  });
  return cells.sort((a, b) => a.row - b.row || a.column - b.column || a.i - b.i).map(({ line }) => line);
}

const all = new AllChanges();

/** The same from its bytes. */
function packedCells(index: ClusterIndex, bytes: Uint8Array): string[] {
  const packed = new PackedFrame(bytes);
  const frame = new Frame(index, "read");
  for (const column of packed.columns()) {
    const isText = index.columnFacts(column).kind === "text";
    packed.readColumn(column, 0, Number.POSITIVE_INFINITY, (row, timeMs, value, decimals) => {
      const text = isText ? packed.texts[value] : undefined;
      if (text === undefined) frame.pushNumber(row, column, value, timeMs, decimals);
      else frame.pushText(row, column, text, timeMs);
    });
  }
  return cellsOf(frame);
}

/** @returns bytes of all frames */
function expectBack(index: ClusterIndex, fill: (frame: Frame, index: number) => void, frames: number): number {
  const packer = new FramePacker();
  const frame = new Frame(index, "test");
  let bytes = 0;
  for (let f = 0; f < frames; f++) {
    frame.clear();
    fill(frame, f);
    const packed = packer.pack(frame, all.of(frame), f + 1);
    expect(packed).toMatchObject({ number: f + 1, timeMs: frame.timeMs, count: frame.count });
    const timesMs = frame.count > 0 ? frame.timesMs.subarray(0, frame.count) : [frame.timeMs];
    expect([packed.oldestMs, packed.newestMs]).toEqual([Math.min(...timesMs), Math.max(...timesMs)]);
    expect(packedCells(index, packed.bytes), `frame ${f}`).toEqual(cellsOf(frame));
    bytes += packed.bytes.length;
  }
  return bytes;
}

/** With these rows and number columns. */
function makeDirectory(rows: number, columns: number): ClusterIndex {
  const index = new ClusterIndex("c");
  for (let row = 0; row < rows; row++) index.row(`h${row}`);
  for (let column = 0; column < columns; column++) index.column(`m${column}`, "number");
  return index;
}

const ODD = [
  0,
  -0,
  Number.NaN,
  1,
  -1,
  0.1,
  0.2,
  0.1 + 0.2,
  1 / 3,
  -1e-9,
  5e-324,
  -5e-324,
  1e21,
  1e300,
  -1.7976931348623157e308,
  2 ** 31,
  2 ** 46,
  2 ** 46 - 1,
  -(2 ** 46),
  2 ** 53,
  2 ** 53 + 2,
  4.35,
  1.005,
  0.000001,
  123456789.123456,
  1e-7,
];
const DECIMALS = [0, 1, 2, 3, 6, 15, 16, 20, 255];

describe("numbers", () => {
  it.each(DECIMALS)("of all kinds, one after another, with %i decimals", (decimals) => {
    const index = makeDirectory(ODD.length, 1);
    expectBack(
      index,
      (frame, f) => {
        frame.timeMs = T;
        ODD.forEach((_, i) => {
          frame.pushNumber(i, 0, ODD[(i * 7 + f * f) % ODD.length] as number, T, decimals);
        });
      },
      60,
    );
  });

  it("that stay the same while only their decimals change", () => {
    expectBack(
      makeDirectory(3, 1),
      (frame, f) => {
        frame.timeMs = T;
        for (let row = 0; row < 3; row++)
          frame.pushNumber(row, 0, 5, T, DECIMALS[(row * f) % DECIMALS.length] as number);
      },
      10,
    );
  });
});

describe("times", () => {
  it.each<[name: string, ages: number[]]>([
    ["whole seconds", [0, 1_000, 14_000]],
    ["milliseconds", [0, 1, 999]],
    ["ahead of the frame", [-60_000, -1, 0]],
    ["fractions of a millisecond", [0.25, 0.5, 1]],
    ["days and years ago", [0, 86_400_000, 2 ** 31, 2 ** 31 + 1, T - 1]],
    ["years ago with fractions", [0.125, T - 1]],
  ])("%s", (_name, ages) => {
    expectBack(
      makeDirectory(100, 3),
      (frame, f) => {
        frame.timeMs = T + f * 15_000 + 0.5;
        for (let row = 0; row < 100; row++) {
          for (let column = 0; column < 3; column++) {
            frame.pushNumber(row, column, row, T + f * 15_000 - (ages[(row + column * f) % ages.length] as number), 0);
          }
        }
      },
      8,
    );
  });

  it("many different ones", () => {
    expectBack(
      makeDirectory(5, 80),
      (frame) => {
        frame.timeMs = T;
        for (let column = 0; column < 80; column++) {
          for (let row = 0; row < 5; row++) frame.pushNumber(row, column, row, T - row - (column % 40) * 7, 0);
        }
      },
      3,
    );
  });
});

it.each([1, 2, 3, 4, 5, 6])("random frames of random rows, columns, texts and repetitions, seed %i", (seed) => {
  const random = new SeededRandom(seed);
  const rows = 1 + random.below(400);
  const index = makeDirectory(rows, 6);
  const text = index.column("t", "text");
  const texts = ["", "Linux", "\ufeffä\u{1f600}\0", "x".repeat(5_000)];
  const palette = Array.from({ length: 20 }, () =>
    random.chance(0.3) ? random.pick(ODD) : Number(((random.next() - 0.5) * 10 ** random.below(9)).toFixed(2)),
  );
  expectBack(
    index,
    (frame, f) => {
      frame.timeMs = T + f * 1_000 + random.below(1_000);
      // All rows in order, or some of them in any order, some twice.
      const count = random.chance(0.3) ? rows : random.below(rows);
      for (let i = 0; i < count; i++) {
        const row = count === rows ? i : random.below(rows);
        for (let column = random.below(3); column < 7; column += 1 + random.below(3)) {
          const timeMs = T + f * 1_000 - random.below(4) * (random.chance(0.9) ? 1_000 : 7);
          if (column === text) frame.pushText(row, column, random.pick(texts), timeMs);
          else frame.pushNumber(row, column, random.pick(palette), timeMs, random.pick(DECIMALS));
        }
      }
    },
    25,
  );
});

it.each(["groups", "each"] as const)("the emulated cluster, ages by %s, in less than 8 bytes a sample", (ages) => {
  const hosts = new EmulatedHosts({ hosts: 50, seed: 20_061_127, ages });
  const index = new ClusterIndex("c");
  hosts.describe(index);
  const bytes = expectBack(index, (frame, f) => hosts.fill(frame, T + f * POLL_MS), 40);
  expect(bytes / (40 * hosts.cells)).toBeLessThan(8);
});

describe("a frame", () => {
  it("lists the columns that some rows have", () => {
    const index = makeDirectory(10, 3);
    const frame = new Frame(index, "test");
    for (const [row, column] of [
      [2, 0],
      [5, 1],
      [1, 2],
      [9, 2],
    ] as const)
      frame.pushNumber(row, column, 1, 1_000, 0);
    frame.seen(3, 1_000);
    const packed = new FramePacker().pack(frame, all.of(frame), 1);
    expect([...packed.columns()]).toEqual([0, 1, 2]);
    expect([...packed.columns(0, 2)]).toEqual([2]);
    expect([...packed.columns(2, 5)]).toEqual([0, 2]);
    expect([...packed.columns(5, 9)]).toEqual([1, 2]);
  });

  const makeFrame = (): Frame => {
    const index = makeDirectory(300, 5);
    index.column("t", "text");
    const frame = new Frame(index, "test");
    frame.timeMs = T;
    return frame;
  };
  const TEXT_COLUMN = 5;
  const pack = (frame: Frame, changes = all.of(frame)) => new FramePacker().pack(frame, changes, 1).bytes;
  const seenOf = (bytes: Uint8Array) => {
    const seen: [row: number, timeMs: number][] = [];
    new PackedFrame(bytes).readSeen((row, timeMs) => seen.push([row, timeMs]));
    return seen;
  };

  it("has texts, and missing ones", () => {
    const frame = makeFrame();
    const texts = ["", "Linux", "\ufeffä\u{1f600}\0", "x".repeat(10_000), "Linux"];
    for (const [row, text] of texts.entries()) frame.pushText(row, TEXT_COLUMN, text, T);
    frame.pushNumber(9, TEXT_COLUMN, Number.NaN, T, 0);
    frame.pushNumber(10, 0, 3, T, 0);
    expect(packedCells(frame.index, pack(frame))).toEqual(cellsOf(frame));
  });

  it("has only what is new", () => {
    const frame = makeFrame();
    for (let row = 0; row < 4; row++) frame.pushText(row, TEXT_COLUMN, `t${row}`, T);
    frame.seen(8, T - 1);
    frame.seen(9, T);
    const changes = { newCells: Uint32Array.of(1, 3), newCount: 2, newSeen: Uint32Array.of(1), newSeenCount: 1 };
    const bytes = pack(frame, changes);
    expect(packedCells(frame.index, bytes)).toEqual(cellsOf(frame).filter((_, row) => row % 2 === 1));
    expect(seenOf(bytes)).toEqual([[9, T]]);
  });

  it("has the times of seen hosts, in any order, with or without cells", () => {
    const frame = makeFrame();
    const seen: [number, number][] = [
      [250, T],
      [3, 0],
      [100, T - 5_000],
      [3, T - 1],
    ];
    for (const [row, timeMs] of seen) frame.seen(row, timeMs);
    expect(seenOf(pack(frame))).toEqual(seen);
    frame.pushNumber(150, 1, 1, T, 0);
    frame.pushNumber(3, 1, 2, T, 0);
    expect(seenOf(pack(frame))).toEqual(seen);
    expect(packedCells(frame.index, pack(frame))).toEqual(cellsOf(frame));
  });

  it("can be read for some of the rows of a column", () => {
    const frame = makeFrame();
    for (const row of [200, 7, 9, 9, 8, 0]) frame.pushNumber(row, 2, row, T, 0);
    const rowsOf = (column: number, from: number, to: number) => {
      const rows: number[] = [];
      new PackedFrame(pack(frame)).readColumn(column, from, to, (row) => rows.push(row));
      return rows;
    };
    expect([rowsOf(2, 8, 10), rowsOf(2, 10, 200), rowsOf(2, 200, 201), rowsOf(1, 0, 300)]).toEqual([
      [8, 9, 9],
      [],
      [200],
      [],
    ]);
  });

  it("can be packed by the same packer as others, large or small", () => {
    const packer = new FramePacker();
    for (const count of [1_500, 1, 0, 300]) {
      const frame = makeFrame();
      for (let i = 0; i < count; i++) frame.pushNumber(i % 300, Math.floor(i / 300), i, T, 0);
      expect(packedCells(frame.index, packer.pack(frame, all.of(frame), 1).bytes)).toEqual(cellsOf(frame));
    }
  });

  it("cut at any byte is an error", () => {
    const frame = makeFrame();
    frame.seen(1, T);
    frame.pushNumber(1, 0, 3, T, 0);
    frame.pushText(1, TEXT_COLUMN, "text", T);
    const bytes = pack(frame);
    for (let length = 0; length < bytes.length; length++) {
      expect(() => new PackedFrame(bytes.subarray(0, length)), `length ${length}`).toThrow(RangeError);
    }
  });
});
