import { beforeEach, describe, expect, test } from "vitest";
import type { SchedulerReport } from "../../../core/model/jobs/scheduler.js";
import { schedulerSchema } from "../../../sensors/scheduler/config.js";
import type { SchedulerAnswer } from "../../../sensors/scheduler/reader.js";
import { SchedulerSource } from "../../../sensors/scheduler/scheduler-source.js";
import { RecordingSink } from "../../support/recording-sink.js";
import { VirtualClock } from "../../support/virtual-clock.js";
import { recordingLogger } from "../support/logger.js";

const EVERY_MS = 30_000;
/** The second look may be one interval and a half after the first. */
const NEXT_LOOK_MS = 1.5 * EVERY_MS;
const NOTHING: SchedulerAnswer = { nodes: [], jobs: [], warning: "" };

describe("SchedulerSource", () => {
  let clock: VirtualClock;
  let reports: SchedulerReport[];
  let read: (signal: AbortSignal) => Promise<SchedulerAnswer>;
  let changes: number;
  let source: SchedulerSource;
  let lines: ReturnType<typeof recordingLogger>["lines"];

  beforeEach(() => {
    clock = new VirtualClock();
    reports = [];
    changes = 0;
    read = async () => NOTHING;
    const logger = recordingLogger();
    lines = logger.lines;
    const config = schedulerSchema.parse({ name: "s", type: "scheduler", scheduler: "slurm", clusters: ["khab"] });
    const deps = {
      sink: new RecordingSink(),
      scheduler: { accept: (report: SchedulerReport) => void reports.push(report) },
      clock,
      logger: logger.logger,
      onStateChange: () => void changes++,
    };
    source = new SchedulerSource(config, deps, { read: (signal) => read(signal) });
  });

  const start = async () => {
    await source.start();
    await clock.advance(0);
  };

  test("hands on the scheduler's answer, with time and interval", async () => {
    await start();
    const timeMs = clock.nowMs();
    expect(reports).toEqual([
      { source: "s", kind: "slurm", clusters: ["khab"], timeMs, everyMs: EVERY_MS, nodes: [], jobs: [] },
    ]);
    expect(source.health()).toMatchObject({ state: "ok", message: "", failures: 0, lastFrameMs: timeMs });
    await clock.advance(NEXT_LOOK_MS);
    expect(reports).toHaveLength(2);
    await source.stop();
  });

  test("a scheduler that does not answer is failing, and nothing is handed on until it does", async () => {
    await start();
    read = () => Promise.reject(new Error("sinfo printed no complete JSON document"));
    await clock.advance(NEXT_LOOK_MS);
    expect(source.health()).toMatchObject({ state: "failing", message: "sinfo printed no complete JSON document" });
    expect(lines.at(-1)).toMatchObject({ fault: "sinfo printed no complete JSON document" });
    expect(reports).toHaveLength(1);
    read = async () => NOTHING;
    await clock.advance(EVERY_MS);
    expect(source.health()).toMatchObject({ state: "ok", message: "", failures: 1 });
    expect(reports).toHaveLength(2);
    // ok, failing, ok.
    expect(changes).toBe(3);
    await source.stop();
  });

  test("a warning about skipped entries is reported, and the rest is handed on", async () => {
    read = async () => ({ ...NOTHING, warning: "1 node skipped: it has no name" });
    await start();
    expect(source.health()).toMatchObject({ state: "ok", message: "1 node skipped: it has no name" });
    expect(reports).toHaveLength(1);
    await source.stop();
  });

  test("an answer that comes after the stop is ignored", async () => {
    read = (signal) => new Promise((resolve) => signal.addEventListener("abort", () => resolve(NOTHING)));
    await start();
    await source.stop();
    expect(reports).toEqual([]);
    expect(source.health().state).toBe("stopped");
    expect(clock.pendingTimers).toBe(0);
  });
});
