/** Lifecycle of a service: stop, second stop, hanging stop, reload. */
import { EventEmitter } from "node:events";
import { expect, test } from "vitest";
import { runService, type Service } from "../../../app/process/service.js";
import { silentLogger } from "../../../core/base/log.js";
import { VirtualClock } from "../../support/virtual-clock.js";

class FakeProcess extends EventEmitter {
  readonly pid = 7;
  readonly kills: unknown[] = [];
  readonly sent: unknown[] = [];
  readonly channel: object | undefined;

  /** undefined if there never was a parent with a channel. */
  readonly connected: boolean | undefined;

  constructor(isChild = false, isOrphan = false) {
    super();
    this.channel = isChild ? {} : undefined;
    this.connected = isChild ? true : isOrphan ? false : undefined;
  }

  kill(...how: unknown[]): void {
    this.kills.push(how);
  }

  send(message: unknown): void {
    this.sent.push(message);
  }
}

function setUp(service: Partial<Service> = {}, isChild = false, isOrphan = false) {
  const clock = new VirtualClock();
  const process = new FakeProcess(isChild, isOrphan);
  const ended = new AbortController();
  let stops = 0;
  const whole: Service = {
    stop: async () => {
      stops++;
    },
    ...service,
  };
  const context = { clock, logger: silentLogger, process: process as unknown as NodeJS.Process, ended: ended.signal };
  const code = runService(whole, context);
  return { clock, process, ended, code, stops: () => stops };
}

test.each(["SIGTERM", "SIGINT"])("%s stops it, with code 0, and leaves no timer", async (signal) => {
  const { clock, process, code, stops } = setUp();
  process.emit(signal);
  expect(await code).toBe(0);
  expect([stops(), process.kills, clock.pendingTimers]).toEqual([1, [], 0]);
});

test("it stops if its parent exited while it was starting", async () => {
  const { code, stops } = setUp({}, false, true);
  expect([await code, stops()]).toEqual([0, 1]);
});

test("exits with code 1 if stopping fails", async () => {
  const { process, code } = setUp({ stop: () => Promise.reject(new Error("no")) });
  process.emit("SIGTERM");
  expect(await code).toBe(1);
});

test("a stop that hangs kills the process within five seconds", async () => {
  const { clock, process } = setUp({ stop: () => new Promise(() => {}) });
  process.emit("SIGTERM");
  await clock.advance(4_000);
  expect(process.kills).toEqual([]);
  await clock.advance(999);
  expect(process.kills).toEqual([[7, "SIGKILL"]]);
});

test("a second request kills the process at once, an echo of the first does not", async () => {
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

test("a service that ends on its own is stopped", async () => {
  const { ended, code, stops, process } = setUp();
  ended.abort();
  process.emit("disconnect");
  expect(await code).toBe(0);
  expect(stops()).toBe(1);
});

test("a child reports that it is ready, leaves Ctrl-C to its parent, and stops with it", async () => {
  const { process, code, stops } = setUp({}, true);
  expect(process.sent).toEqual(["ready"]);
  process.emit("SIGINT");
  expect(stops()).toBe(0);
  process.emit("disconnect");
  expect(await code).toBe(0);
  expect(stops()).toBe(1);
});

test("reloads run one after the other, and never during a stop", async () => {
  const log: string[] = [];
  let finish: () => void = () => {};
  const { clock, process, code } = setUp({
    reload: () => {
      log.push("begin");
      return new Promise((resolve) => {
        finish = () => {
          log.push("end");
          resolve();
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
