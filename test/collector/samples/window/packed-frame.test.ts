/** Tests that a packed frame round-trips bit for bit with any values, times, decimals and strings. */
import { describe, expect, it } from "vitest";
import { FramePacker } from "../../../../collector/samples/window/frame-packer.js";
import { PackedFrame } from "../../../../collector/samples/window/packed-frame.js";
import { AllChanges } from "../../../../collector/state/frame-changes.js";
import { ClusterIndex } from "../../../../core/model/hosts/cluster-index.js";
import { Frame } from "../../../../core/model/hosts/frame.js";
import { EmulatedHosts, POLL_MS } from "../../../support/emulated-hosts.js";
import { SeededRandom } from "../../../support/seeded-random.js";

const T = 1_795_289_045_000;

/**
 * Formats each cell as row, column, value or text (distinguishing -0 and NaN), time and decimals, ordered by row and
 * column.
 */
function formatCells(frame: Frame): string[] {
  const cells = Array.from({ length: frame.count }, (_, i) => {
    const [row, column] = [frame.rows[i] as number, frame.columns[i] as number];
    const value = frame.values[i] as number;
    const isText = frame.index.columnFacts(column).kind === "text";
    const formatted = isText ? `text ${frame.texts[value]}` : Object.is(value, -0) ? "-0" : String(value);
    return { row, column, i, line: `${row}/${column}: ${formatted} at ${frame.timesMs[i]} with ${frame.decimals[i]}` };
  });
  return cells.sort((a, b) => a.row - b.row || a.column - b.column || a.i - b.i).map(({ line }) => line);
}

const all = new AllChanges();

/** Formats the cells of a packed frame in the same way. */
function formatPackedCells(index: ClusterIndex, bytes: Uint8Array): string[] {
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
  return formatCells(frame);
}

/** Asserts that frames survive packing and unpacking, and returns their total size in bytes. */
function expectRoundTrip(index: ClusterIndex, fill: (frame: Frame, index: number) => void, frames: number): number {
  const packer = new FramePacker();
  const frame = new Frame(index, "test");
  let bytes = 0;
  for (let f = 0; f < frames; f++) {
    frame.clear();
    fill(frame, f);
    const packed = packer.pack(frame, all.forFrame(frame), f + 1);
    expect(packed).toMatchObject({ number: f + 1, timeMs: frame.timeMs, count: frame.count });
    const timesMs = frame.count > 0 ? frame.timesMs.subarray(0, frame.count) : [frame.timeMs];
    expect([packed.oldestMs, packed.newestMs]).toEqual([Math.min(...timesMs), Math.max(...timesMs)]);
    expect(formatPackedCells(index, packed.bytes), `frame ${f}`).toEqual(formatCells(frame));
    bytes += packed.bytes.length;
  }
  return bytes;
}

/** Creates an index with the given number of rows and numeric columns. */
function createIndex(rows: number, columns: number): ClusterIndex {
  const index = new ClusterIndex("c");
  for (let row = 0; row < rows; row++) index.row(`h${row}`);
  for (let column = 0; column < columns; column++) index.column(`m${column}`, "number");
  return index;
}

const EDGE_CASE_NUMBERS = [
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

describe("number round trips", () => {
  it.each(DECIMALS)("round-trips a sequence of edge-case numbers with %i decimal places", (decimals) => {
    const index = createIndex(EDGE_CASE_NUMBERS.length, 1);
    expectRoundTrip(
      index,
      (frame, f) => {
        frame.timeMs = T;
        EDGE_CASE_NUMBERS.forEach((_, i) => {
          frame.pushNumber(i, 0, EDGE_CASE_NUMBERS[(i * 7 + f * f) % EDGE_CASE_NUMBERS.length] as number, T, decimals);
        });
      },
      60,
    );
  });

  it("preserves a change in decimal places when the value stays the same", () => {
    expectRoundTrip(
      createIndex(3, 1),
      (frame, f) => {
        frame.timeMs = T;
        for (let row = 0; row < 3; row++)
          frame.pushNumber(row, 0, 5, T, DECIMALS[(row * f) % DECIMALS.length] as number);
      },
      10,
    );
  });
});

describe("timestamp round trips", () => {
  it.each<[name: string, ages: number[]]>([
    ["whole seconds", [0, 1_000, 14_000]],
    ["milliseconds", [0, 1, 999]],
    ["later than the frame", [-60_000, -1, 0]],
    ["with fractional milliseconds", [0.25, 0.5, 1]],
    ["from days and years ago", [0, 86_400_000, 2 ** 31, 2 ** 31 + 1, T - 1]],
    ["from years ago with fractional milliseconds", [0.125, T - 1]],
  ])("preserves timestamps: %s", (_name, ages) => {
    expectRoundTrip(
      createIndex(100, 3),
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

  it("preserves many distinct timestamps", () => {
    expectRoundTrip(
      createIndex(5, 80),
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

it.each([1, 2, 3, 4, 5, 6])(
  "round-trips frames with random rows, columns, strings and repetitions (seed %i)",
  (seed) => {
    const random = new SeededRandom(seed);
    const rows = 1 + random.below(400);
    const index = createIndex(rows, 6);
    const text = index.column("t", "text");
    const texts = ["", "Linux", "\ufeffä\u{1f600}\0", "x".repeat(5_000)];
    const valuePool = Array.from({ length: 20 }, () =>
      random.chance(0.3)
        ? random.pick(EDGE_CASE_NUMBERS)
        : Number(((random.next() - 0.5) * 10 ** random.below(9)).toFixed(2)),
    );
    expectRoundTrip(
      index,
      (frame, f) => {
        frame.timeMs = T + f * 1_000 + random.below(1_000);
        // Use either all rows in order, or a shuffled subset with duplicates.
        const count = random.chance(0.3) ? rows : random.below(rows);
        for (let i = 0; i < count; i++) {
          const row = count === rows ? i : random.below(rows);
          for (let column = random.below(3); column < 7; column += 1 + random.below(3)) {
            const timeMs = T + f * 1_000 - random.below(4) * (random.chance(0.9) ? 1_000 : 7);
            if (column === text) frame.pushText(row, column, random.pick(texts), timeMs);
            else frame.pushNumber(row, column, random.pick(valuePool), timeMs, random.pick(DECIMALS));
          }
        }
      },
      25,
    );
  },
);

it.each(["groups", "each"] as const)(
  "packs the emulated cluster into less than 8 bytes per sample (ages by %s)",
  (ages) => {
    const hosts = new EmulatedHosts({ hosts: 50, seed: 20_061_127, ages });
    const index = new ClusterIndex("c");
    hosts.registerHostsAndMetrics(index);
    const bytes = expectRoundTrip(index, (frame, f) => hosts.fill(frame, T + f * POLL_MS), 40);
    expect(bytes / (40 * hosts.cells)).toBeLessThan(8);
  },
);

describe("a packed frame", () => {
  it("lists the columns that are present in given rows", () => {
    const index = createIndex(10, 3);
    const frame = new Frame(index, "test");
    for (const [row, column] of [
      [2, 0],
      [5, 1],
      [1, 2],
      [9, 2],
    ] as const)
      frame.pushNumber(row, column, 1, 1_000, 0);
    frame.markSeen(3, 1_000);
    const packed = new FramePacker().pack(frame, all.forFrame(frame), 1);
    expect([...packed.columns()]).toEqual([0, 1, 2]);
    expect([...packed.columns(0, 2)]).toEqual([2]);
    expect([...packed.columns(2, 5)]).toEqual([0, 2]);
    expect([...packed.columns(5, 9)]).toEqual([1, 2]);
  });

  const createFrame = (): Frame => {
    const index = createIndex(300, 5);
    index.column("t", "text");
    const frame = new Frame(index, "test");
    frame.timeMs = T;
    return frame;
  };
  const TEXT_COLUMN = 5;
  const pack = (frame: Frame, changes = all.forFrame(frame)) => new FramePacker().pack(frame, changes, 1).bytes;
  const readSeen = (bytes: Uint8Array) => {
    const seen: [row: number, timeMs: number][] = [];
    new PackedFrame(bytes).readSeen((row, timeMs) => seen.push([row, timeMs]));
    return seen;
  };

  it("preserves strings, including missing ones", () => {
    const frame = createFrame();
    const texts = ["", "Linux", "\ufeffä\u{1f600}\0", "x".repeat(10_000), "Linux"];
    for (const [row, text] of texts.entries()) frame.pushText(row, TEXT_COLUMN, text, T);
    frame.pushNumber(9, TEXT_COLUMN, Number.NaN, T, 0);
    frame.pushNumber(10, 0, 3, T, 0);
    expect(formatPackedCells(frame.index, pack(frame))).toEqual(formatCells(frame));
  });

  it("contains only new data", () => {
    const frame = createFrame();
    for (let row = 0; row < 4; row++) frame.pushText(row, TEXT_COLUMN, `t${row}`, T);
    frame.markSeen(8, T - 1);
    frame.markSeen(9, T);
    const changes = { newCells: Uint32Array.of(1, 3), newCount: 2, newSeen: Uint32Array.of(1), newSeenCount: 1 };
    const bytes = pack(frame, changes);
    expect(formatPackedCells(frame.index, bytes)).toEqual(formatCells(frame).filter((_, row) => row % 2 === 1));
    expect(readSeen(bytes)).toEqual([[9, T]]);
  });

  it("preserves hosts' last-seen times in any order, with or without cells", () => {
    const frame = createFrame();
    const seen: [number, number][] = [
      [250, T],
      [3, 0],
      [100, T - 5_000],
      [3, T - 1],
    ];
    for (const [row, timeMs] of seen) frame.markSeen(row, timeMs);
    expect(readSeen(pack(frame))).toEqual(seen);
    frame.pushNumber(150, 1, 1, T, 0);
    frame.pushNumber(3, 1, 2, T, 0);
    expect(readSeen(pack(frame))).toEqual(seen);
    expect(formatPackedCells(frame.index, pack(frame))).toEqual(formatCells(frame));
  });

  it("supports reading a subset of a column's rows", () => {
    const frame = createFrame();
    for (const row of [200, 7, 9, 9, 8, 0]) frame.pushNumber(row, 2, row, T, 0);
    const readRows = (column: number, from: number, to: number) => {
      const rows: number[] = [];
      new PackedFrame(pack(frame)).readColumn(column, from, to, (row) => rows.push(row));
      return rows;
    };
    expect([readRows(2, 8, 10), readRows(2, 10, 200), readRows(2, 200, 201), readRows(1, 0, 300)]).toEqual([
      [8, 9, 9],
      [],
      [200],
      [],
    ]);
  });

  it("is unaffected by larger or smaller frames that use the same packer", () => {
    const packer = new FramePacker();
    for (const count of [1_500, 1, 0, 300]) {
      const frame = createFrame();
      for (let i = 0; i < count; i++) frame.pushNumber(i % 300, Math.floor(i / 300), i, T, 0);
      expect(formatPackedCells(frame.index, packer.pack(frame, all.forFrame(frame), 1).bytes)).toEqual(
        formatCells(frame),
      );
    }
  });

  it("throws when unpacked after truncation at any offset", () => {
    const frame = createFrame();
    frame.markSeen(1, T);
    frame.pushNumber(1, 0, 3, T, 0);
    frame.pushText(1, TEXT_COLUMN, "text", T);
    const bytes = pack(frame);
    for (let length = 0; length < bytes.length; length++) {
      expect(() => new PackedFrame(bytes.subarray(0, length)), `length ${length}`).toThrow(RangeError);
    }
  });
});
