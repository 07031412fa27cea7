import { expect, it } from "vitest";
import { describeNodeProbe } from "./support.js";

const MEMORY_KB = 34_342_961_152 / 1_024;

describeNodeProbe("gpu", (read) => {
  it("numbers GPUs in card order", async () => {
    expect(await read(["gpu/normal"])).toEqual([
      {
        gpu_num: 2,
        gpu_free: 1,
        gpu_temp: 71,
        gpu_ok: 1,
        gpu_faults: "none",
        gpu0_util: 99,
        gpu0_mem_used: 33_722_351_616 / 1_024,
        gpu0_mem_total: MEMORY_KB,
        gpu1_util: 0,
        gpu1_mem_used: 10_596,
        gpu1_mem_total: MEMORY_KB,
      },
    ]);
  });

  it("reports memory errors and omits values that a GPU does not provide", async () => {
    const faults = "gpu0: 3 uncorrected memory errors, gpu1: 12 uncorrected memory errors";
    expect(await read(["gpu/faulty"])).toEqual([
      {
        gpu_num: 2,
        gpu_free: 1,
        gpu_temp: 71,
        gpu_ok: 0,
        gpu_faults: faults,
        gpu0_mem_total: MEMORY_KB,
        gpu1_util: 0,
        gpu1_mem_used: 10_596,
        gpu1_mem_total: MEMORY_KB,
      },
    ]);
  });

  it.each(["gpu/integrated", "load/normal"])("reports nothing without a compute GPU: %s", async (tree) => {
    expect(await read([tree])).toEqual([{}]);
  });
});
