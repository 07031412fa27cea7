/** Tests the sensor with fake probes and a virtual clock. */
import { describe, expect, it } from "vitest";
import { silentLogger } from "../../core/base/log.js";
import type { SensorConfig } from "../../sensors/config.js";
import type { MetricSpec, Probe, Reading } from "../../sensors/probes/probe.js";
import { SensorSource } from "../../sensors/runner.js";
import { VirtualClock } from "../support/virtual-clock.js";
import { RecordingSink } from "./support/recording-sink.js";

const START_MS = 1_700_000_000_000;

function createSpec(name: string, changes: Partial<MetricSpec> = {}): MetricSpec {
  return {
    name,
    type: "float",
    units: "apples",
    slope: "both",
    tmaxS: 60,
    decimals: 2,
    group: "fruit",
    title: `Title of ${name}`,
    description: `What ${name} is`,
    ...changes,
  };
}

const FLOAT_SPEC = createSpec("apples");
const STRING_SPEC = createSpec("sort", { type: "string", decimals: 0 });

function createProbe(name: string, measure: Probe["measure"]): Probe {
  return { name, measure };
}

const good = createProbe("good", async () => [
  { spec: FLOAT_SPEC, value: 1 / 3 },
  { spec: STRING_SPEC, value: "Boskoop" },
]);

function setUp(probes: readonly Probe[], changes: Partial<SensorConfig> = {}) {
  const clock = new VirtualClock(START_MS);
  const sink = new RecordingSink();
  const config: SensorConfig = {
    name: "self",
    type: "sensor",
    cluster: "servers",
    every: 15_000,
    procfs: "/proc",
    sysfs: "/sys",
    ...changes,
  };
  const deps = { sink, clock, logger: silentLogger };
  const sensor = new SensorSource(config, deps, probes, { hostName: "master", ip: "10.0.0.254" });
  return { clock, sink, sensor };
}

describe("sensor", () => {
  it("emits one frame per round", async () => {
    const { clock, sink, sensor } = setUp([good]);
    await sensor.start();
    await clock.advance(0);
    expect(sink.frames).toEqual([
      {
        cluster: "servers",
        source: "self",
        timeMs: START_MS,
        seen: { master: START_MS },
        cells: [
          { host: "master", metric: "apples", value: 0.33, timeMs: START_MS, decimals: 2 },
          { host: "master", metric: "sort", value: "Boskoop", timeMs: START_MS, decimals: 0 },
          { host: "master", metric: "grate_probe_ok_good", value: 1, timeMs: START_MS, decimals: 0 },
          { host: "master", metric: "grate_probe_seconds_good", value: 0, timeMs: START_MS, decimals: 4 },
        ],
      },
    ]);
    await sensor.stop();
  });

  it("does not cause a Node.js warning when there are many probes", async () => {
    const warnings: Error[] = [];
    const onWarning = (warning: Error) => warnings.push(warning);
    process.on("warning", onWarning);
    const { clock, sensor } = setUp(Array.from({ length: 30 }, (_, i) => createProbe(`p${i}`, good.measure)));
    await sensor.start();
    await clock.advance(0);
    await sensor.stop();
    process.off("warning", onWarning);
    expect(warnings).toEqual([]);
  });

  it("emits metadata for its host and metrics", async () => {
    const { clock, sink, sensor } = setUp([good]);
    await sensor.start();
    await clock.advance(0);
    const index = sink.index("servers");
    expect(index.host(0)).toEqual({
      name: "master",
      ip: "10.0.0.254",
      tags: "",
      location: "unspecified",
      tmaxS: 20,
      dmaxS: 0,
      startedS: START_MS / 1_000,
    });
    expect(index.meta(0, index.findColumn("apples", "number"))).toEqual({
      name: "apples",
      type: "float",
      units: "apples",
      slope: "both",
      tmaxS: 60,
      dmaxS: 0,
      extra: [
        ["GROUP", "fruit"],
        ["DESC", "What apples is"],
        ["TITLE", "Title of apples"],
      ],
    });
    await sensor.stop();
  });

  it("uses the configured name, and never declares a TMAX shorter than its interval", async () => {
    const { clock, sink, sensor } = setUp([good], { host: "head", every: 3_600_000 });
    await sensor.start();
    await clock.advance(0);
    const index = sink.index("servers");
    expect(index.host(0)).toMatchObject({ name: "head", tmaxS: 3_600 });
    expect(index.meta(0, index.findColumn("apples", "number"))?.tmaxS).toBe(3_600);
    await sensor.stop();
  });

  it("continues with the other probes if one fails", async () => {
    let rounds = 0;
    const flaky = createProbe("flaky", async () => {
      rounds++;
      if (rounds === 2) throw new Error("no apples");
      return [{ spec: createSpec("pears"), value: rounds }];
    });
    const { clock, sink, sensor } = setUp([flaky, good]);
    await sensor.start();
    await clock.advance(0);
    expect(sensor.health()).toMatchObject({ state: "ok", message: "", failures: 0, frames: 1, lastFrameMs: START_MS });
    while (sink.frames.length < 2) await clock.advance(1_000);
    expect(sensor.health()).toMatchObject({ state: "ok", message: "flaky: no apples", failures: 1, frames: 2 });
    const values = Object.fromEntries(sink.frames[1]?.cells.map((cell) => [cell.metric, cell.value]) ?? []);
    expect(values).toMatchObject({ apples: 0.33, grate_probe_ok_flaky: 0, grate_probe_ok_good: 1 });
    expect(values).not.toHaveProperty("pears");
    while (sink.frames.length < 3) await clock.advance(1_000);
    expect(sensor.health()).toMatchObject({ state: "ok", message: "", failures: 1 });
    expect(sink.values("master")).toMatchObject({ pears: 3, grate_probe_ok_flaky: 1 });
    await sensor.stop();
  });

  it("reports itself as failing when all probes fail", async () => {
    const { clock, sink, sensor } = setUp([createProbe("a", () => Promise.reject(new Error("why")))]);
    await sensor.start();
    await clock.advance(0);
    expect(sensor.health()).toMatchObject({ state: "failing", message: "a: why", failures: 1 });
    expect(sink.values("master")).toEqual({ grate_probe_ok_a: 0, grate_probe_seconds_a: 0 });
    await sensor.stop();
  });

  it("survives a probe that throws before it returns a promise", async () => {
    const { clock, sensor } = setUp([
      createProbe("a", () => {
        throw new Error("at once");
      }),
      good,
    ]);
    await sensor.start();
    await clock.advance(0);
    expect(sensor.health()).toMatchObject({ state: "ok", message: "a: at once" });
    await clock.advance(30_000);
    expect(sensor.health().message).toBe("a: at once");
    await sensor.stop();
  });

  it("times out on a hanging probe and does not call it again until it returns", async () => {
    let calls = 0;
    let finishMeasuring: (readings: readonly Reading[]) => void = () => {};
    const slow = createProbe("slow", () => {
      calls++;
      return new Promise((resolve) => {
        finishMeasuring = resolve;
      });
    });
    const { clock, sink, sensor } = setUp([slow, good]);
    await sensor.start();
    await clock.advance(4_999);
    expect(sink.frames).toEqual([]);
    await clock.advance(1);
    expect(sensor.health().message).toBe("slow: The probe did not return within 5s");
    expect(sink.values("master")).toMatchObject({ apples: 0.33, grate_probe_ok_slow: 0, grate_probe_seconds_slow: 5 });
    while (sink.frames.length < 3) await clock.advance(1_000);
    expect(sensor.health().message).toMatch(/^slow: The probe has not returned for \d+s$/);
    expect(calls).toBe(1);

    finishMeasuring([{ spec: FLOAT_SPEC, value: 99 }]);
    while (calls < 2) await clock.advance(1_000);
    finishMeasuring([{ spec: FLOAT_SPEC, value: 7 }]);
    await clock.advance(0);
    // The value from the timed-out call is discarded.
    expect(sink.frames.flatMap((frame) => frame.cells).map((cell) => cell.value)).not.toContain(99);
    expect(sensor.health()).toMatchObject({ state: "ok", message: "" });
    await sensor.stop();
  });

  it("stops immediately even if a probe hangs, and does not report anything afterwards", async () => {
    const { clock, sink, sensor } = setUp([createProbe("slow", () => new Promise(() => {})), good]);
    await sensor.start();
    await clock.advance(1_000);
    await sensor.stop();
    await clock.advance(60_000);
    expect(sink.frames).toEqual([]);
    expect(clock.pendingTimers).toBe(0);
    expect(sensor.health().state).toBe("stopped");
  });

  it("resends all metadata after the cluster has forgotten its host", async () => {
    const { clock, sink, sensor } = setUp([good]);
    await sensor.start();
    await clock.advance(0);
    const index = sink.index("servers");
    index.freeRow(0);
    index.row("another");
    while (sink.frames.length < 2) await clock.advance(1_000);
    const row = index.findRow("master");
    expect(row).toBe(1);
    expect(index.host(row)?.ip).toBe("10.0.0.254");
    expect(sink.frames[1]?.cells[0]).toMatchObject({ host: "master", metric: "apples", value: 0.33 });
    await sensor.stop();
  });

  it("fails while the cluster limit is reached, and recovers once a slot is free", async () => {
    const { clock, sink, sensor } = setUp([good]);
    const index = sink.index.bind(sink);
    let room = false;
    sink.index = ((name: string) => (room ? index(name) : undefined)) as typeof sink.index;
    await sensor.start();
    await clock.advance(0);
    expect(sensor.health()).toMatchObject({
      state: "failing",
      message: "Cannot add cluster servers: the cluster limit has been reached",
      frames: 0,
    });
    room = true;
    while (sink.frames.length < 1) await clock.advance(1_000);
    expect(sensor.health()).toMatchObject({ state: "ok", frames: 1 });
    await sensor.stop();
  });
});
