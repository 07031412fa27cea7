/** Tests when the collector runs `grate backup` and how it reports failures. */
import { afterEach, expect, test, vi } from "vitest";
import { ScheduledBackup } from "../../../app/state/scheduled-backup.js";
import { silentLogger } from "../../../core/base/log.js";
import type { ProcessJob, ProcessResult } from "../../../core/process/process-runner.js";
import { VirtualClock } from "../../support/virtual-clock.js";

afterEach(() => vi.useRealTimers());

const EXIT_RESULT: ProcessResult = {
  exitCode: 0,
  signal: undefined,
  error: "",
  timedOut: false,
  stopped: false,
  durationMs: 1,
  stdout: "",
  isCut: false,
  stderr: "",
};
const CONFIG = { at: "0 3 * * *", to: "backups", keep: 3 };

/** Starts the schedule with fake processes whose exit is controlled by the test. */
function startSchedule() {
  const jobs: ProcessJob[] = [];
  const finishers: ((result: Partial<ProcessResult>) => void)[] = [];
  let create: () => Promise<void> = async () => {};
  const timer = { stop: vi.fn() };
  const schedule = vi.fn((_at: string, due: () => Promise<void>) => {
    create = due;
    return timer;
  });
  const backup = new ScheduledBackup({
    config: CONFIG,
    timezone: "Europe/Berlin",
    file: "/etc/grate/grate.yaml",
    stateDir: "/var/lib/grate",
    schedule,
    clock: new VirtualClock(),
    logger: silentLogger,
    run(job) {
      jobs.push(job);
      const result = new Promise<ProcessResult>((resolve) =>
        finishers.push((finish) => resolve({ ...EXIT_RESULT, ...finish })),
      );
      return { result, terminate: () => finishers.at(-1)?.({ exitCode: undefined, stopped: true }) };
    },
  });
  const run = async (result: Partial<ProcessResult>) => {
    const instance = create();
    finishers.at(-1)?.(result);
    await instance;
  };
  return { backup, jobs, run, timer, schedule, due: () => create() };
}

test("passes the configuration, state directory and target to the command", async () => {
  const { backup, jobs, run, schedule } = startSchedule();
  await backup.start();
  expect(schedule).toHaveBeenCalledWith("0 3 * * *", expect.any(Function), "Europe/Berlin");
  expect(jobs).toEqual([]);
  await run({});
  const options = "backup -c /etc/grate/grate.yaml --state /var/lib/grate --to /var/lib/grate/backups --keep 3";
  expect(jobs.map(({ argv }) => argv.slice(3).join(" "))).toEqual([options]);
  expect(backup.messages()).toEqual([]);
});

test("reschedules when the time zone changes, except after shutdown", async () => {
  const { backup, timer, schedule } = startSchedule();
  await backup.start();
  backup.setTimezone("Europe/Berlin");
  expect(timer.stop).not.toHaveBeenCalled();
  backup.setTimezone("Asia/Tokyo");
  expect(timer.stop).toHaveBeenCalledOnce();
  expect(schedule).toHaveBeenLastCalledWith("0 3 * * *", expect.any(Function), "Asia/Tokyo");
  await backup.stop();
  backup.setTimezone("UTC");
  expect(schedule).toHaveBeenCalledTimes(2);
});

test("does not schedule a backup when none is configured", async () => {
  const schedule = vi.fn();
  const backup = new ScheduledBackup({ ...createOptionsWithoutBackup(), schedule });
  await backup.start();
  await backup.stop();
  expect(schedule).not.toHaveBeenCalled();
});

test.each<[what: string, result: Partial<ProcessResult>, message: string]>([
  [
    "an error message",
    { exitCode: 1, stderr: "grate: cannot create a backup in /b: no space\n" },
    ": cannot create a backup in /b: no space",
  ],
  ["a signal", { exitCode: undefined, signal: "SIGKILL" }, ": the backup process exited with SIGKILL"],
  ["a timeout", { exitCode: undefined, timedOut: true }, ": timed out after 6 h"],
  ["a missing program", { exitCode: undefined, error: "spawn nice ENOENT" }, ": spawn nice ENOENT"],
])("reports a failure until the next backup succeeds: %s", async (_, result, message) => {
  const { backup, run } = startSchedule();
  await backup.start();
  await run(result);
  expect(backup.messages()).toEqual([
    expect.stringMatching(/^backup: failed at \d{4}-\d\d-\d\d \d\d:\d\d UTC, will retry at the next scheduled time: /),
  ]);
  expect(backup.messages()[0]?.endsWith(message)).toBe(true);
  await run({});
  expect(backup.messages()).toEqual([]);
});

test("runs one backup at a time, and kills a running backup on shutdown without reporting a failure", async () => {
  const { backup, jobs, due, timer } = startSchedule();
  await backup.start();
  const first = due();
  await due();
  expect(jobs).toHaveLength(1);
  await backup.stop();
  await first;
  expect(timer.stop).toHaveBeenCalledOnce();
  expect(backup.messages()).toEqual([]);
});

test("node-cron uses the configured time zone", async () => {
  vi.useFakeTimers({ now: Date.UTC(2026, 10, 22, 1, 59, 50) });
  const run = vi.fn(() => ({ result: Promise.resolve(EXIT_RESULT), terminate() {} }));
  const backup = new ScheduledBackup({ ...createOptionsWithoutBackup(), config: CONFIG, run });
  await backup.start();
  await vi.advanceTimersByTimeAsync(9_000);
  expect(run).not.toHaveBeenCalled();
  await vi.advanceTimersByTimeAsync(2_000);
  expect(run).toHaveBeenCalledOnce();
  await vi.advanceTimersByTimeAsync(23 * 3_600_000);
  expect(run).toHaveBeenCalledOnce();
  await backup.stop();
});

function createOptionsWithoutBackup() {
  const paths = { file: "/etc/grate/grate.yaml", stateDir: "/var/lib/grate" };
  return { config: undefined, timezone: "Europe/Berlin", ...paths, clock: new VirtualClock(), logger: silentLogger };
}
