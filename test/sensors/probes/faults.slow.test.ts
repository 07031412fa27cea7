import { expect, it } from "vitest";
import { describeNodeProbe } from "./support.js";

describeNodeProbe("faults", (read) => {
  it.each([
    ["faults/normal", { ecc_corrected: 4184, ecc_uncorrected: 2, oom_kills: 17 }],
    ["faults/no-ecc", { oom_kills: 0 }],
    ["faults/old-kernel", { ecc_corrected: 0, ecc_uncorrected: 0 }],
    ["faults/garbled", { ecc_corrected: 5, ecc_uncorrected: 1 }],
    ["faults/garbled-ecc", { oom_kills: 3 }],
    ["load/normal", null],
  ])("reads the %s fixture", async (tree, expected) => {
    expect(await read([tree])).toEqual([expected]);
  });
});
