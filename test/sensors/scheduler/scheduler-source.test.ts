import { beforeEach, describe, expect, test } from "vitest";
import type { SchedulerReport } from "../../../core/model/jobs/scheduler.js";
import { schedulerSchema } from "../../../sensors/scheduler/config.js";
import type { SchedulerResponse } from "../../../sensors/scheduler/reader.js";
import { SchedulerSource } from "../../../sensors/scheduler/scheduler-source.js";
import { RecordingSink } from "../../support/recording-sink.js";
import { VirtualClock } from "../../support/virtual-clock.js";
import { createRecordingLogger } from "../support/logger.js";

const EVERY_MS = 30_000;
/** Maximum delay between the first and second polls: one and a half intervals. */
const NEXT_POLL_MS = 1.5 * EVERY_MS;
const EMPTY_RESPONSE: SchedulerResponse = { nodes: [], jobs: [], warning: "" };

describe("SchedulerSource", () => {
  let clock: VirtualClock;
  let reports: SchedulerReport[];
  let read: (signal: AbortSignal) => Promise<SchedulerResponse>;
  let changes: number;
  let source: SchedulerSource;
  let lines: ReturnType<typeof createRecordingLogger>["lines"];

  beforeEach(() => {
    clock = new VirtualClock();
    reports = [];
    changes = 0;
    read = async () => EMPTY_RESPONSE;
    const logger = createRecordingLogger();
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

  test("forwards the scheduler's response with its timestamp and poll interval", async () => {
    await start();
    const timeMs = clock.nowMs();
    expect(reports).toEqual([
      { source: "s", kind: "slurm", clusters: ["khab"], timeMs, everyMs: EVERY_MS, nodes: [], jobs: [] },
    ]);
    expect(source.health()).toMatchObject({ state: "ok", message: "", failures: 0, lastFrameMs: timeMs });
    await clock.advance(NEXT_POLL_MS);
    expect(reports).toHaveLength(2);
    await source.stop();
  });

  test("reports itself as failing and forwards no data while the scheduler is not responding", async () => {
    await start();
    read = () => Promise.reject(new Error("sinfo did not print a complete JSON document"));
    await clock.advance(NEXT_POLL_MS);
    expect(source.health()).toMatchObject({
      state: "failing",
      message: "sinfo did not print a complete JSON document",
    });
    expect(lines.at(-1)).toMatchObject({ fault: "sinfo did not print a complete JSON document" });
    expect(reports).toHaveLength(1);
    read = async () => EMPTY_RESPONSE;
    await clock.advance(EVERY_MS);
    expect(source.health()).toMatchObject({ state: "ok", message: "", failures: 1 });
    expect(reports).toHaveLength(2);
    // The state changed three times: to ok, to failing and back to ok.
    expect(changes).toBe(3);
    await source.stop();
  });

  test("warns about skipped entries and forwards the rest", async () => {
    read = async () => ({ ...EMPTY_RESPONSE, warning: "1 node skipped: it has no name" });
    await start();
    expect(source.health()).toMatchObject({ state: "ok", message: "1 node skipped: it has no name" });
    expect(reports).toHaveLength(1);
    await source.stop();
  });

  test("ignores a response that arrives after the source is stopped", async () => {
    read = (signal) => new Promise((resolve) => signal.addEventListener("abort", () => resolve(EMPTY_RESPONSE)));
    await start();
    await source.stop();
    expect(reports).toEqual([]);
    expect(source.health().state).toBe("stopped");
    expect(clock.pendingTimers).toBe(0);
  });
});
