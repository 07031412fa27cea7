import { describe, expect, test } from "vitest";
import { ByteReader, ByteWriter } from "../../../storage/codec/bytes.js";
import { Exceptions, readExceptions, writeExceptions } from "../../../storage/codec/packed-integers.js";
import { SeededRandom } from "../../support/seeded-random.js";

const SEED = 20_262;

function roundTrip(pairs: readonly (readonly [run: number, change: number])[]): unknown {
  const input = new Exceptions();
  for (const [run, change] of pairs) input.push(run, change);
  const writer = new ByteWriter();
  writeExceptions(writer, input);
  const reader = new ByteReader(Buffer.from(writer.getWrittenBytes()));
  const decoded = new Exceptions();
  readExceptions(reader, 2 ** 53, decoded);
  expect(reader.remaining).toBe(0);
  return [...decoded.runs.subarray(0, decoded.count)].map((run, i) => [run, decoded.residuals[i]]);
}

describe("exception round trip", () => {
  const cases: [name: string, pairs: [number, number][]][] = [
    ["an empty list", []],
    ["a single exception", [[0, 1]]],
    ["the largest change", [[0, 2 ** 52 - 1]]],
    ["the smallest change", [[3, -(2 ** 52)]]],
    ["a long run among short ones", [...Array(40).fill([0, 1]), [5_000, -1], ...Array(40).fill([1, 2])]],
    ["a large change among small ones", [...Array(40).fill([0, 1]), [0, 2 ** 40], [0, -(2 ** 31)], [0, 2 ** 31]]],
    ["changes around each power of two", Array.from({ length: 104 }, (_, i) => [i % 3, 2 ** (i >> 1) - (i % 2)])],
  ];
  test.each(cases)("preserves %s", (_, pairs) => {
    const validPairs = pairs.filter(([, change]) => change !== 0);
    expect(roundTrip(validPairs)).toEqual(validPairs);
  });

  test(`round-trips random combinations of value sizes (seed ${SEED})`, () => {
    const random = new SeededRandom(SEED);
    for (let round = 0; round < 3_000; round++) {
      const [runs, changes] = [random.below(14), random.below(40)];
      const pairs = Array.from({ length: 1 + random.below(60) }, () => {
        // Most values have a similar size, but some are much larger, so that codes of all lengths end up adjacent.
        const large = random.chance(0.05) ? 12 : 0;
        const change = 1 + random.below(2 ** Math.min(31, changes)) * (changes > 31 ? 2 ** (changes - 31) : 1);
        return [random.below(2 ** (runs + large / 4)), (random.chance(0.5) ? 1 : -1) * change * 2 ** large] as const;
      });
      expect(roundTrip(pairs)).toEqual(pairs);
    }
  });
});
