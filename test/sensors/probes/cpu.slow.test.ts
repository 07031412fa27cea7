import { describe, expect, it } from "vitest";
import {
  type CpuTimes,
  cpuTimesBetween,
  createCoresProbe,
  createCpuProbe,
  parseCpuTimes,
} from "../../../sensors/probes/cpu/index.js";
import { describeProbe, instant, measureOnce, switchableProbe, valuesOf } from "./support.js";

const IDLE: CpuTimes = { user: 0, nice: 0, system: 0, idle: 0, iowait: 0, irq: 0, softirq: 0, steal: 0 };

/** 750 of 980 ticks of each. */
const CORES = {
  multicpu_idle0: expect.closeTo((100 * 750) / 980, 10),
  multicpu_idle1: expect.closeTo((100 * 750) / 980, 10),
};

describeProbe(createCpuProbe, (read) => {
  it("reports only the share since boot at first", async () => {
    expect(await read(["cpu/first"])).toEqual([{ cpu_aidle: expect.closeTo((100 * 80000) / 92612, 10) }]);
  });

  it("reports the time spent between two readings", async () => {
    const [, values] = await read(["cpu/first", "cpu/second"]);
    // 200 user, 10 nice, 100 system, 1500 idle, 100 iowait, 10 irq, 20 softirq, 20 steal of 1960 ticks
    const percent = (ticks: number) => expect.closeTo((100 * ticks) / 1960, 10);
    expect(values).toEqual({
      cpu_user: percent(200),
      cpu_nice: percent(10),
      cpu_system: percent(130),
      cpu_idle: percent(1500),
      cpu_wio: percent(100),
      cpu_intr: percent(10),
      cpu_sintr: percent(20),
      cpu_steal: percent(20),
      cpu_aidle: expect.closeTo((100 * 81500) / 94572, 10),
    });
  });

  it("leaves out a round in which a counter went back by a lot, and continues with the next one", async () => {
    const onlySinceBoot = { cpu_aidle: expect.any(Number) };
    expect(await read(["cpu/second", "cpu/idle-went-back", "cpu/second", "cpu/second"])).toEqual([
      onlySinceBoot,
      onlySinceBoot,
      expect.objectContaining({ cpu_user: 0, cpu_idle: 100 }),
      onlySinceBoot,
    ]);
  });

  it.each(["cpu/short", "cpu/words", "cpu/no-total"])("fails on %s", async (tree) => {
    expect(await read([tree])).toEqual([null]);
  });
});

describe("cpu probe with cores", () => {
  it("reports the idle share of each core if requested", async () => {
    const { probe, use } = switchableProbe(createCoresProbe, "cpu/first");
    expect(Object.keys(valuesOf(await probe.measure(instant(0))))).toEqual(["cpu_aidle"]);
    use("cpu/second");
    const values = valuesOf(await probe.measure(instant(15_000)));
    const cores = Object.entries(values).filter(([name]) => name.startsWith("multicpu"));
    expect(Object.fromEntries(cores)).toEqual(CORES);
    expect(values["cpu_idle"]).toBeCloseTo((100 * 1500) / 1960, 10);
  });

  it("reports what it cannot parse", async () => {
    await expect(measureOnce(createCoresProbe, "cpu/short")).rejects.toThrow("Cannot parse /proc/stat");
  });
});

describe("parseCpuTimes", () => {
  it("accepts the four counts of Linux 2.4", () => {
    expect(parseCpuTimes("cpu  1 2 3 4\n")).toEqual({ ...IDLE, user: 1, nice: 2, system: 3, idle: 4 });
  });

  it("ignores guest time, which is included in user time", () => {
    expect(parseCpuTimes("cpu 1 2 3 4 5 6 7 8 9 10")).toEqual({
      user: 1,
      nice: 2,
      system: 3,
      idle: 4,
      iowait: 5,
      irq: 6,
      softirq: 7,
      steal: 8,
    });
  });
});

describe("cpuTimesBetween", () => {
  it.each([
    ["no time has passed", IDLE, IDLE, undefined],
    ["a counter grew", IDLE, { ...IDLE, user: 5 }, { ...IDLE, user: 5 }],
    ["a counter stepped back a little", { ...IDLE, iowait: 1 }, { ...IDLE, user: 5 }, { ...IDLE, user: 5 }],
    ["a counter went back by a lot: other CPUs are counted", { ...IDLE, user: 301 }, { ...IDLE, system: 5 }, undefined],
  ])("%s", (_, before, after, expected) => {
    expect(cpuTimesBetween(before, after)).toEqual(expected);
  });
});
