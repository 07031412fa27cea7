import { describe, expect, it } from "vitest";
import { hashToFraction, PeriodicSource, Ticks } from "../../sensors/periodic-source.js";
import { VirtualClock } from "../support/virtual-clock.js";
import { createRecordingLogger } from "./support/logger.js";
import { RecordingSink } from "./support/recording-sink.js";

describe("spread", () => {
  it("returns the same value for the same string and spreads similar strings evenly", () => {
    const fractions = Array.from({ length: 1_000 }, (_, i) => hashToFraction(`node${i}`));
    expect(fractions).toEqual(Array.from({ length: 1_000 }, (_, i) => hashToFraction(`node${i}`)));
    expect(Math.min(...fractions)).toBeGreaterThanOrEqual(0);
    expect(Math.max(...fractions)).toBeLessThan(1);
    // With an even spread, each decile has 100 values. The probability that any decile falls outside 60..140 is below
    // 0.1%.
    for (let decile = 0; decile < 10; decile++) {
      const inside = fractions.filter((fraction) => Math.floor(fraction * 10) === decile).length;
      expect(inside).toBeGreaterThan(60);
      expect(inside).toBeLessThan(140);
    }
  });
});

describe("Ticks", () => {
  it.each(["a", "b", "khab", "khab-live", ""])(
    "schedules the second run for %j between 0.5 and 1.5 intervals after the first",
    (name) => {
      const next = new Ticks(1_000, 10_000, name).next(1_000);
      expect(next).toBeGreaterThanOrEqual(1_000 + 5_000);
      expect(next).toBeLessThan(1_000 + 15_000);
    },
  );

  it("does not drift, regardless of when it is called", () => {
    const ticks = new Ticks(0, 10_000, "khab");
    const first = ticks.next(0);
    expect(ticks.next(first + 3)).toBe(first + 10_000);
    expect(ticks.next(first + 10_009)).toBe(first + 20_000);
    expect(ticks.missed).toBe(0);
  });

  it("counts missed ticks and resumes at the next tick", () => {
    const ticks = new Ticks(0, 10_000, "khab");
    const first = ticks.next(0);
    expect(ticks.next(first + 35_000)).toBe(first + 40_000);
    expect(ticks.missed).toBe(3);
  });

  it("counts a tick as missed when a round ends exactly on it", () => {
    const ticks = new Ticks(0, 10_000, "khab");
    const first = ticks.next(0);
    expect(ticks.next(first + 10_000)).toBe(first + 20_000);
    expect(ticks.missed).toBe(1);
  });
});

class TestSource extends PeriodicSource<{ readonly name: string; readonly type: string; readonly every: number }> {
  run: (signal: AbortSignal) => Promise<void> = async () => {};

  protected override runRound(signal: AbortSignal): Promise<void> {
    return this.run(signal);
  }
}

describe("PeriodicSource", () => {
  function setUp(run: TestSource["run"]) {
    const clock = new VirtualClock();
    const { logger, lines } = createRecordingLogger();
    const source = new TestSource(
      { name: "khab", type: "test", every: 10_000 },
      { clock, logger, sink: new RecordingSink() },
    );
    source.run = run;
    return { clock, source, lines };
  }

  it("starts a round immediately, then on every tick", async () => {
    const times: number[] = [];
    const { clock, source } = setUp(async () => void times.push(clock.monotonicMs()));
    await source.start();
    await clock.advance(60_000);
    await source.stop();
    const first = times[1] as number;
    expect(times[0]).toBe(0);
    expect(times.slice(1)).toEqual(times.slice(1).map((_, i) => first + i * 10_000));
    expect(times.length).toBeGreaterThanOrEqual(6);
    expect(clock.pendingTimers).toBe(0);
  });

  it("continues after an error and reports it", async () => {
    let runs = 0;
    const { clock, source } = setUp(async () => {
      runs++;
      throw new Error(`run ${runs}`);
    });
    await source.start();
    await clock.advance(20_000);
    expect(runs).toBeGreaterThan(1);
    expect(source.health()).toMatchObject({ state: "failing", failures: runs, message: `run ${runs}` });
    await source.stop();
  });

  it("skips ticks missed because of a slow round and logs their count", async () => {
    let runs = 0;
    const { clock, source, lines } = setUp(() => {
      runs++;
      return new Promise((resolve) => clock.setTimer(resolve, 35_000));
    });
    await source.start();
    await clock.advance(34_999);
    expect(runs).toBe(1);
    await clock.advance(10_001);
    expect(runs).toBe(2);
    const skipped = lines.filter((line) => line["ticks"] !== undefined);
    expect(skipped).toHaveLength(1);
    expect(skipped[0]?.["ticks"]).toBeGreaterThanOrEqual(2);
    const stopped = source.stop();
    await clock.advance(35_000);
    await stopped;
  });

  it("aborts the current round and ignores its errors when stopped", async () => {
    const { clock, source } = setUp(
      (signal) => new Promise((_, reject) => signal.addEventListener("abort", () => reject(new Error("aborted")))),
    );
    await source.start();
    await clock.advance(1);
    await source.stop();
    await source.stop();
    expect(source.health()).toMatchObject({ state: "stopped", failures: 0 });
    expect(clock.pendingTimers).toBe(0);
  });

  it("can be stopped without having been started", async () => {
    const { source } = setUp(async () => {});
    await expect(source.stop()).resolves.toBeUndefined();
  });
});
