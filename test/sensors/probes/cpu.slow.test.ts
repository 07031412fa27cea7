import { describe, expect, it } from "vitest";
import {
  type CpuTimes,
  createCoresProbe,
  createCpuProbe,
  parseCpuTimes,
  subtractCpuTimes,
} from "../../../sensors/probes/cpu/index.js";
import { createInstant, createSwitchableProbe, describeProbe, measureOnce, toValues } from "./support.js";

const IDLE: CpuTimes = { user: 0, nice: 0, system: 0, idle: 0, iowait: 0, irq: 0, softirq: 0, steal: 0 };

/** Each core was idle for 750 of 980 ticks. */
const CORES = {
  multicpu_idle0: expect.closeTo((100 * 750) / 980, 10),
  multicpu_idle1: expect.closeTo((100 * 750) / 980, 10),
};

describeProbe(createCpuProbe, (read) => {
  it("reports only the idle percentage since boot on the first reading", async () => {
    expect(await read(["cpu/first"])).toEqual([{ cpu_aidle: expect.closeTo((100 * 80000) / 92612, 10) }]);
  });

  it("reports the percentage of CPU time in each state between two readings", async () => {
    const [, values] = await read(["cpu/first", "cpu/second"]);
    // Out of 1960 ticks: 200 user, 10 nice, 100 system, 1500 idle, 100 iowait, 10 irq, 20 softirq and 20 steal.
    const closeToPercent = (ticks: number) => expect.closeTo((100 * ticks) / 1960, 10);
    expect(values).toEqual({
      cpu_user: closeToPercent(200),
      cpu_nice: closeToPercent(10),
      cpu_system: closeToPercent(130),
      cpu_idle: closeToPercent(1500),
      cpu_wio: closeToPercent(100),
      cpu_intr: closeToPercent(10),
      cpu_sintr: closeToPercent(20),
      cpu_steal: closeToPercent(20),
      cpu_aidle: expect.closeTo((100 * 81500) / 94572, 10),
    });
  });

  it("skips a round in which a counter decreased significantly, and resumes in the next round", async () => {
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

describe("cpu probe with per-core metrics", () => {
  it("reports each core's idle percentage when requested", async () => {
    const { probe, use } = createSwitchableProbe(createCoresProbe, "cpu/first");
    expect(Object.keys(toValues(await probe.measure(createInstant(0))))).toEqual(["cpu_aidle"]);
    use("cpu/second");
    const values = toValues(await probe.measure(createInstant(15_000)));
    const cores = Object.entries(values).filter(([name]) => name.startsWith("multicpu"));
    expect(Object.fromEntries(cores)).toEqual(CORES);
    expect(values["cpu_idle"]).toBeCloseTo((100 * 1500) / 1960, 10);
  });

  it("reports a descriptive error for malformed input", async () => {
    await expect(measureOnce(createCoresProbe, "cpu/short")).rejects.toThrow("Cannot parse /proc/stat");
  });
});

describe("parseCpuTimes", () => {
  it("accepts the four-counter format of Linux 2.4", () => {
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

describe("subtractCpuTimes", () => {
  it.each([
    ["no time has passed", IDLE, IDLE, undefined],
    ["a counter increased", IDLE, { ...IDLE, user: 5 }, { ...IDLE, user: 5 }],
    ["a counter decreased slightly", { ...IDLE, iowait: 1 }, { ...IDLE, user: 5 }, { ...IDLE, user: 5 }],
    [
      "a counter decreased significantly because the set of CPUs changed",
      { ...IDLE, user: 301 },
      { ...IDLE, system: 5 },
      undefined,
    ],
  ])("returns the expected difference when %s", (_, before, after, expected) => {
    expect(subtractCpuTimes(before, after)).toEqual(expected);
  });
});
