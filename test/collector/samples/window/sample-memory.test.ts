import { describe, expect, it } from "vitest";
import { SampleMemory } from "../../../../collector/samples/window/sample-memory.js";
import { SeededRandom } from "../../../support/seeded-random.js";

describe("sample memory", () => {
  it("returns non-overlapping allocations", () => {
    const memory = new SampleMemory();
    const chunks = [3, 0, 16_000, 1_000, 16_384, 1, 20_000, 5].map((count, i) => memory.allocate(count).fill(i));
    expect(chunks.map((chunk) => chunk.length)).toEqual([3, 0, 16_000, 1_000, 16_384, 1, 20_000, 5]);
    for (const [i, chunk] of chunks.entries()) expect(chunk.every((number) => number === i)).toBe(true);
  });

  it("reuses the buffer when an allocation fits, and allocates a larger buffer otherwise", () => {
    const memory = new SampleMemory();
    const allocate = (count: number) => {
      memory.reuse();
      const chunk = memory.allocate(count);
      memory.markLent();
      memory.markReturned();
      return chunk.buffer;
    };
    const first = allocate(23_000);
    expect(allocate(23_000)).toBe(first);
    expect(allocate(4)).toBe(first);
    const longer = allocate(30_000);
    expect(longer).not.toBe(first);
    expect(allocate(23_000)).toBe(longer);
  });

  it("reuses memory from the beginning once all allocations are released", () => {
    const memory = new SampleMemory();
    const first = memory.allocate(2);
    memory.markLent();
    memory.reuse();
    const second = memory.allocate(2).fill(2);
    memory.markLent();
    memory.markReturned();
    memory.reuse();
    memory.allocate(2).fill(1);
    expect([[...first], [...second]]).toEqual([
      [1, 1],
      [2, 2],
    ]);
  });

  it("never allocates memory that is in use, regardless of the order of operations", () => {
    const seed = 20261122;
    const random = new SeededRandom(seed);
    const memory = new SampleMemory();
    let allocated: { readonly chunk: Float64Array; readonly mark: number }[] = [];
    let reused = 0;
    for (let round = 1; round < 2_000; round++) {
      // As in a spill, memory is filled, handed out in batches, and released after some of those batches.
      memory.reuse();
      const run = Array.from({ length: 1 + Math.floor(random.next() * 4) }, (_, i) => {
        const chunk = memory.allocate(Math.floor(random.next() * 4_000));
        const mark = round * 10 + i;
        if (chunk.some((number) => number !== 0)) reused++;
        return { chunk: chunk.fill(mark), mark };
      });
      for (const entry of run) {
        memory.markLent();
        allocated.push(entry);
        if (random.next() > 0.5) continue;
        for (const { chunk, mark } of allocated) {
          if (!chunk.every((number) => number === mark)) throw new Error(`seed ${seed}, round ${round}: ${mark}`);
        }
        allocated = [];
        memory.markReturned();
      }
    }
    expect(reused, `seed ${seed}`).toBeGreaterThan(500);
  });
});
