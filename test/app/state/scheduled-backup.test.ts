/** When the collector runs `grate backup`, and how it reports failures. */
import { afterEach, expect, test, vi } from "vitest";
import { ScheduledBackup } from "../../../app/state/scheduled-backup.js";
import { silentLogger } from "../../../core/base/log.js";
import type { ProcessJob, ProcessResult } from "../../../core/process/process-runner.js";
import { VirtualClock } from "../../support/virtual-clock.js";

afterEach(() => vi.useRealTimers());

const ENDED: ProcessResult = {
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

/** Processes end when the test says how. */
function started() {
  const jobs: ProcessJob[] = [];
  const ends: ((result: Partial<ProcessResult>) => void)[] = [];
  let make: () => Promise<void> = async () => {};
  const timer = { stop: vi.fn() };
  const schedule = vi.fn((_at: string, due: () => Promise<void>) => {
    make = due;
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
      const result = new Promise<ProcessResult>((resolve) => ends.push((end) => resolve({ ...ENDED, ...end })));
      return { result, terminate: () => ends.at(-1)?.({ exitCode: undefined, stopped: true }) };
    },
  });
  const run = async (result: Partial<ProcessResult>) => {
    const made = make();
    ends.at(-1)?.(result);
    await made;
  };
  return { backup, jobs, run, timer, schedule, due: () => make() };
}

test("the command gets the configuration, the state directory and the target", async () => {
  const { backup, jobs, run, schedule } = started();
  await backup.start();
  expect(schedule).toHaveBeenCalledWith("0 3 * * *", expect.any(Function), "Europe/Berlin");
  expect(jobs).toEqual([]);
  await run({});
  const options = "backup -c /etc/grate/grate.yaml --state /var/lib/grate --to /var/lib/grate/backups --keep 3";
  expect(jobs.map(({ argv }) => argv.slice(3).join(" "))).toEqual([options]);
  expect(backup.messages()).toEqual([]);
});

test("a new time zone replaces the schedule, but not after a stop", async () => {
  const { backup, timer, schedule } = started();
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

test("without the key nothing is scheduled", async () => {
  const schedule = vi.fn();
  const backup = new ScheduledBackup({ ...optionsWithout(), schedule });
  await backup.start();
  await backup.stop();
  expect(schedule).not.toHaveBeenCalled();
});

test.each<[what: string, result: Partial<ProcessResult>, message: string]>([
  [
    "an error message",
    { exitCode: 1, stderr: "grate: cannot make a backup in /b: no space\n" },
    ": cannot make a backup in /b: no space",
  ],
  ["a signal", { exitCode: undefined, signal: "SIGKILL" }, ": it ended with SIGKILL"],
  ["the time limit", { exitCode: undefined, timedOut: true }, ": it took longer than 6 h"],
  ["a program that is missing", { exitCode: undefined, error: "spawn nice ENOENT" }, ": spawn nice ENOENT"],
])("a failure is reported until the next backup works: %s", async (_, result, message) => {
  const { backup, run } = started();
  await backup.start();
  await run(result);
  expect(backup.messages()).toEqual([
    expect.stringMatching(
      /^backup: failed at \d{4}-\d\d-\d\d \d\d:\d\d UTC, the next scheduled backup will try again: /,
    ),
  ]);
  expect(backup.messages()[0]?.endsWith(message)).toBe(true);
  await run({});
  expect(backup.messages()).toEqual([]);
});

test("only one runs at a time, and a stop ends it without a report", async () => {
  const { backup, jobs, due, timer } = started();
  await backup.start();
  const first = due();
  await due();
  expect(jobs).toHaveLength(1);
  await backup.stop();
  await first;
  expect(timer.stop).toHaveBeenCalledOnce();
  expect(backup.messages()).toEqual([]);
});

test("node-cron uses the time zone of the configuration", async () => {
  vi.useFakeTimers({ now: Date.UTC(2026, 10, 22, 1, 59, 50) });
  const run = vi.fn(() => ({ result: Promise.resolve(ENDED), terminate() {} }));
  const backup = new ScheduledBackup({ ...optionsWithout(), config: CONFIG, run });
  await backup.start();
  await vi.advanceTimersByTimeAsync(9_000);
  expect(run).not.toHaveBeenCalled();
  await vi.advanceTimersByTimeAsync(2_000);
  expect(run).toHaveBeenCalledOnce();
  await vi.advanceTimersByTimeAsync(23 * 3_600_000);
  expect(run).toHaveBeenCalledOnce();
  await backup.stop();
});

function optionsWithout() {
  const places = { file: "/etc/grate/grate.yaml", stateDir: "/var/lib/grate" };
  return { config: undefined, timezone: "Europe/Berlin", ...places, clock: new VirtualClock(), logger: silentLogger };
}
