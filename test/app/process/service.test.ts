/** Tests the service lifecycle: shutdown, repeated stop requests, a hung shutdown, and reloads. */
import { EventEmitter } from "node:events";
import { expect, test } from "vitest";
import { catchHangups } from "../../../app/process/early-hangup.js";
import { runService, type Service } from "../../../app/process/service.js";
import { silentLogger } from "../../../core/base/log.js";
import { VirtualClock } from "../../support/virtual-clock.js";

class FakeProcess extends EventEmitter {
  readonly pid = 7;
  readonly kills: unknown[] = [];
  readonly sent: unknown[] = [];
  readonly channel: object | undefined;

  /** Whether the parent's IPC channel is connected, or undefined if there never was one. */
  readonly connected: boolean | undefined;

  constructor(isChild = false, isOrphan = false) {
    super();
    this.channel = isChild ? {} : undefined;
    this.connected = isChild ? true : isOrphan ? false : undefined;
  }

  kill(...args: unknown[]): void {
    this.kills.push(args);
  }

  send(message: unknown): void {
    this.sent.push(message);
  }
}

function setUp(service: Partial<Service> = {}, isChild = false, isOrphan = false) {
  const clock = new VirtualClock();
  const process = new FakeProcess(isChild, isOrphan);
  const endController = new AbortController();
  let stops = 0;
  const fullService: Service = {
    stop: async () => {
      stops++;
    },
    ...service,
  };
  const context = {
    clock,
    logger: silentLogger,
    process: process as unknown as NodeJS.Process,
    ended: endController.signal,
  };
  const code = runService(fullService, context);
  return { clock, process, ended: endController, code, stops: () => stops };
}

test.each(["SIGTERM", "SIGINT"])("exits with code 0 on %s and leaves no pending timers", async (signal) => {
  const { clock, process, code, stops } = setUp();
  process.emit(signal);
  expect(await code).toBe(0);
  expect([stops(), process.kills, clock.pendingTimers]).toEqual([1, [], 0]);
});

test("stops if its parent exited while it was starting", async () => {
  const { code, stops } = setUp({}, false, true);
  expect([await code, stops()]).toEqual([0, 1]);
});

test("exits with code 1 when shutdown fails", async () => {
  const { process, code } = setUp({ stop: () => Promise.reject(new Error("no")) });
  process.emit("SIGTERM");
  expect(await code).toBe(1);
});

test("kills the process within five seconds when shutdown hangs", async () => {
  const { clock, process } = setUp({ stop: () => new Promise(() => {}) });
  process.emit("SIGTERM");
  await clock.advance(4_000);
  expect(process.kills).toEqual([]);
  await clock.advance(999);
  expect(process.kills).toEqual([[7, "SIGKILL"]]);
});

test("a second stop request kills the process immediately, unless it duplicates the first request", async () => {
  const { clock, process } = setUp({ stop: () => new Promise(() => {}) });
  process.emit("SIGTERM");
  process.emit("SIGINT");
  await clock.advance(999);
  process.emit("SIGINT");
  expect(process.kills).toEqual([]);
  await clock.advance(1);
  process.emit("SIGINT");
  expect(process.kills).toEqual([[7, "SIGKILL"]]);
});

test("shuts down when the service finishes on its own", async () => {
  const { ended: endController, code, stops, process } = setUp();
  endController.abort();
  process.emit("disconnect");
  expect(await code).toBe(0);
  expect(stops()).toBe(1);
});

test("a child process reports readiness, ignores Ctrl-C, and stops when its parent stops", async () => {
  const { process, code, stops } = setUp({}, true);
  expect(process.sent).toEqual(["ready"]);
  process.emit("SIGINT");
  expect(stops()).toBe(0);
  process.emit("disconnect");
  expect(await code).toBe(0);
  expect(stops()).toBe(1);
});

test("runs reloads sequentially, and never during shutdown", async () => {
  const log: string[] = [];
  let finish: () => void = () => {};
  const { clock, process, code } = setUp({
    reload: () => {
      log.push("begin");
      return new Promise((resolve) => {
        finish = () => {
          log.push("end");
          resolve(true);
        };
      });
    },
  });
  process.emit("SIGHUP");
  process.emit("SIGHUP");
  await clock.advance(0);
  expect(log).toEqual(["begin"]);
  finish();
  await clock.advance(0);
  expect(log).toEqual(["begin", "end", "begin"]);
  process.emit("SIGHUP");
  process.emit("SIGTERM");
  process.emit("SIGHUP");
  finish();
  await code;
  await clock.advance(0);
  expect(log).toEqual(["begin", "end", "begin", "end"]);
});

test.each([true, false])("reloads after a SIGHUP during startup, and reports the result %s", async (isAccepted) => {
  const clock = new VirtualClock();
  const process = new FakeProcess() as unknown as NodeJS.Process;
  const reports: unknown[] = [];
  const manager = {
    reportReady: async () => void reports.push("ready"),
    reportReload: (result: boolean) => void reports.push(result),
    stop() {},
  };
  catchHangups(process);
  process.emit("SIGHUP");
  const service = { stop: async () => {}, reload: async () => isAccepted };
  void runService(service, { clock, logger: silentLogger, process, manager });
  await clock.advance(0);
  expect(reports).toEqual(["ready", isAccepted]);
});
