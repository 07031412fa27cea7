import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { createTemporaryDirectory } from "../../storage/support/temporary.js";
import { describeNodeProbe } from "./support.js";

describeNodeProbe("clock", (read) => {
  it.each([
    ["normal", { cpu_model: "Intel(R) Xeon(R) Gold 6148 CPU @ 2.40GHz", cpu_clock: 2150.0035, cpu_throttled: 587 }],
    ["amd-cpu-offline", { cpu_model: "AMD EPYC 7763 64-Core Processor", cpu_clock: 3240.2 }],
    ["arm", { cpu_model: "0xd4f", cpu_clock: 3402 }],
    ["power", { cpu_model: "POWER9, altivec supported", cpu_clock: 3800 }],
    ["virtual-machine", { cpu_model: "Intel Xeon Processor (Skylake, IBRS)" }],
    ["garbled", {}],
    ["garbled-values", { cpu_model: "x".repeat(100), cpu_clock: 2000, cpu_throttled: 3 }],
  ])("reads the %s fixture", async (tree, expected) => {
    expect(await read([`clock/${tree}`])).toEqual([expected]);
  });

  it.each<[number, number[]]>([
    [0, []],
    [8, [0, 1, 2, 3, 4, 5, 6, 7]],
    [20, [0, 3, 4, 7, 8, 11, 12, 15]],
    [128, [0, 17, 34, 51, 68, 85, 102, 119]],
    [1_024, [0, 129, 258, 387, 516, 645, 774, 903]],
  ])("on a machine with %i CPUs, samples CPUs %j", async (count, expected) => {
    const tree = createTemporaryDirectory();
    onTestFinished(() => tree.remove());
    const cpus = join(tree.path, "sys/devices/system/cpu");
    mkdirSync(cpus, { recursive: true });
    writeFileSync(join(cpus, "present"), count === 0 ? "" : `0-${count - 1}\n`);
    // Give each expected CPU a distinct power-of-two frequency, so that the mean changes if the probe reads the wrong
    // set of CPUs.
    for (let cpu = 0; cpu < Math.max(count, 1); cpu++) {
      const megahertz = expected.includes(cpu) ? 2 ** expected.indexOf(cpu) : 100_000;
      mkdirSync(join(cpus, `cpu${cpu}/cpufreq`), { recursive: true });
      writeFileSync(join(cpus, `cpu${cpu}/cpufreq/scaling_cur_freq`), `${megahertz * 1_000}\n`);
    }
    expect(await read([tree.path])).toEqual([count === 0 ? {} : { cpu_clock: 255 / 8 }]);
  });
});
