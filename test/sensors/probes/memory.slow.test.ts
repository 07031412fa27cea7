import { expect, it } from "vitest";
import { createMemoryProbe, parseMeminfo } from "../../../sensors/probes/memory/index.js";
import { describeProbe } from "./support.js";

describeProbe(createMemoryProbe, (read) => {
  it("reads the output of a current kernel", async () => {
    expect(await read(["memory/normal"])).toEqual([
      {
        mem_total: 24684084,
        mem_free: 24347932,
        mem_shared: 0,
        mem_buffers: 3628,
        mem_cached: 149044,
        mem_available: 24332524,
        mem_slab: 99088,
        mem_sreclaimable: 75556,
        swap_total: 2097148,
        swap_free: 2096640,
      },
    ]);
  });

  it("omits fields that an old kernel does not provide", async () => {
    expect(await read(["memory/linux-2.4"])).toEqual([
      {
        mem_total: 1030252,
        mem_free: 43960,
        mem_shared: 128,
        mem_buffers: 101168,
        mem_cached: 703340,
        swap_total: 2096472,
        swap_free: 2084504,
      },
    ]);
  });

  it.each(["memory/no-total", "memory/garbled"])("fails on %s", async (tree) => {
    expect(await read([tree])).toEqual([null]);
  });
});

it("reports a descriptive error for malformed input", () => {
  expect(() => parseMeminfo("MemFree: 9 kB")).toThrow("Cannot parse /proc/meminfo");
});

it("reads fields with parentheses and does not mistake SwapCached for Cached", () => {
  const fields = parseMeminfo("MemTotal: 9 kB\nSwapCached: 1 kB\nCached: 2 kB\nActive(anon): 3 kB\n");
  expect([...fields]).toEqual([
    ["MemTotal", 9],
    ["SwapCached", 1],
    ["Cached", 2],
    ["Active(anon)", 3],
  ]);
});
