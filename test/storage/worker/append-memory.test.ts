import { beforeEach, describe, expect, test } from "vitest";
import { acquireAppendMemory, releaseAppendMemory } from "../../../storage/worker/append-memory.js";

const KIB = 2 ** 10;
const MIB = 2 ** 20;

describe("append buffers", () => {
  // Drain any buffers left over from earlier tests.
  beforeEach(() => {
    for (let i = 0; i < 4; i++) acquireAppendMemory(1);
  });

  test("reuses a released buffer when it is large enough", () => {
    const first = acquireAppendMemory(300_000);
    expect(first.byteLength).toBe(320 * KIB);
    releaseAppendMemory(first);
    const larger = acquireAppendMemory(400_000);
    expect(larger).not.toBe(first);
    expect(acquireAppendMemory(327_680)).toBe(first);
    expect(acquireAppendMemory(1)).not.toBe(first);
  });

  test("retains at most four buffers and discards any that exceed 1 MiB or were transferred to another thread", () => {
    const buffers = Array.from({ length: 6 }, () => new ArrayBuffer(MIB));
    const sent = new ArrayBuffer(MIB);
    structuredClone(sent, { transfer: [sent] });
    for (const buffer of [sent, new ArrayBuffer(2 * MIB), ...buffers]) releaseAppendMemory(buffer);
    const taken = Array.from({ length: 6 }, () => acquireAppendMemory(MIB));
    expect(taken.filter((buffer) => buffers.includes(buffer))).toEqual(buffers.slice(0, 4));
    expect(new Set(taken).size).toBe(6);
    expect(taken.every((buffer) => buffer.byteLength === MIB)).toBe(true);
  });

  test("replaces smaller buffers with larger ones and uses the smallest buffer that fits", () => {
    for (const kib of [64, 1_024, 64, 128, 192, 512, 256]) releaseAppendMemory(new ArrayBuffer(kib * KIB));
    const taken = [200, 500, 1, 1, 1].map((kib) => acquireAppendMemory(kib * KIB).byteLength / KIB);
    expect(taken).toEqual([256, 512, 192, 1_024, 64]);
  });

  test("returns an empty buffer for zero bytes", () => {
    expect(acquireAppendMemory(0).byteLength).toBe(0);
  });
});
