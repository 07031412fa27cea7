/** Tests how `grate start` keeps its child processes running and stops them together. */
import { EventEmitter } from "node:events";
import { expect, test } from "vitest";
import { type Child, READY_MESSAGE, Supervisor } from "../../../app/process/supervisor.js";
import { silentLogger } from "../../../core/base/log.js";
import { VirtualClock } from "../../support/virtual-clock.js";

class FakeChild extends EventEmitter implements Child {
  readonly signals: NodeJS.Signals[] = [];
  exitsOnSignal = true;

  kill(signal: NodeJS.Signals): boolean {
    this.signals.push(signal);
    if (signal === "SIGKILL" || (signal === "SIGTERM" && this.exitsOnSignal)) this.exit(null, signal);
    return true;
  }

  exit(code: number | null, signal: NodeJS.Signals | null = null): void {
    setImmediate(() => this.emit("exit", code, signal));
  }

  ready(): void {
    this.emit("message", READY_MESSAGE);
  }
}

function setUp(optionalName = "") {
  const clock = new VirtualClock();
  const spawned: Record<"a" | "b", FakeChild[]> = { a: [], b: [] };
  const failed: [string, number][] = [];
  let ready = 0;
  const createChildSpec = (name: "a" | "b") => ({
    name,
    isOptional: name === optionalName,
    spawn: () => {
      const child = new FakeChild();
      spawned[name].push(child);
      return child;
    },
  });
  const supervisor = new Supervisor({
    children: [createChildSpec("a"), createChildSpec("b")],
    clock,
    logger: silentLogger,
    onReady: () => ready++,
    onFailed: (name, code) => failed.push([name, code]),
  });
  supervisor.start();
  const getLatestChild = (name: "a" | "b") => {
    const child = spawned[name].at(-1);
    if (child === undefined) throw new Error(`${name} was not spawned`);
    return child;
  };
  return { clock, spawned, failed, supervisor, newest: getLatestChild, readyCount: () => ready };
}

test("starts all children concurrently and reports readiness once all are ready", () => {
  const { newest: getLatestChild, spawned, readyCount } = setUp();
  expect([spawned.a.length, spawned.b.length]).toEqual([1, 1]);
  getLatestChild("a").emit("message", "something else");
  getLatestChild("b").ready();
  getLatestChild("b").ready();
  expect(readyCount()).toBe(0);
  getLatestChild("a").ready();
  getLatestChild("a").ready();
  expect(readyCount()).toBe(1);
});

test("keeps restarting an optional child that exits before becoming ready", async () => {
  const { clock, newest: getLatestChild, spawned, failed } = setUp("b");
  getLatestChild("a").ready();
  getLatestChild("b").emit("exit", 1, null);
  await clock.advance(1_000);
  expect([failed, spawned.a.length, spawned.b.length]).toEqual([[], 1, 2]);
});

test("does not restart a child that exits before becoming ready", async () => {
  const { clock, newest: getLatestChild, spawned, failed } = setUp();
  getLatestChild("a").ready();
  getLatestChild("b").exit(78);
  await clock.advance(120_000);
  expect(failed).toEqual([["b", 78]]);
  expect(spawned.b).toHaveLength(1);
});

test("reports failures in order once every child has finished starting", async () => {
  const { clock, newest: getLatestChild, failed } = setUp();
  getLatestChild("b").exit(1);
  await clock.advance(1);
  expect(failed).toEqual([]);
  getLatestChild("a").exit(78);
  await clock.advance(1);
  expect(failed).toEqual([["a", 78], ["b", 1]]); // biome-ignore format: easier to read on one line
});

test("reports a spawn failure only once", async () => {
  const { clock, newest: getLatestChild, failed } = setUp();
  getLatestChild("a").ready();
  getLatestChild("b").emit("error", new Error("no memory"));
  getLatestChild("b").exit(1);
  await clock.advance(1);
  expect(failed).toEqual([["b", 1]]);
});

test("restarts a child that exits after becoming ready, using capped backoff", async () => {
  const { clock, newest: getLatestChild, spawned, failed } = setUp();
  getLatestChild("a").ready();
  const delaysMs: number[] = [];
  for (let i = 0; i < 7; i++) {
    getLatestChild("a").exit(1);
    await clock.advance(0);
    const before = clock.monotonicMs();
    const count = spawned.a.length;
    while (spawned.a.length === count) await clock.advance(500);
    delaysMs.push(clock.monotonicMs() - before);
  }
  expect(delaysMs).toEqual([1_000, 2_000, 4_000, 8_000, 16_000, 30_000, 30_000]);
  expect(spawned.b).toHaveLength(1);
  expect(failed).toEqual([]);
});

test("resets the backoff after a child has run for a minute", async () => {
  const { clock, newest: getLatestChild, spawned } = setUp();
  getLatestChild("a").ready();
  for (let i = 0; i < 3; i++) {
    getLatestChild("a").exit(null, "SIGSEGV");
    await clock.advance(61_000);
  }
  expect(spawned.a).toHaveLength(4);
  getLatestChild("a").exit(1);
  await clock.advance(1_000);
  expect(spawned.a).toHaveLength(5);
});

test("shutdown terminates both children without restarting them", async () => {
  const { clock, newest: getLatestChild, spawned, supervisor, failed } = setUp();
  getLatestChild("a").ready();
  getLatestChild("b").ready();
  const stopped = supervisor.stop();
  expect(supervisor.stop()).toBe(stopped);
  await clock.advance(0);
  await stopped;
  await clock.advance(120_000);
  expect([getLatestChild("a").signals, getLatestChild("b").signals]).toEqual([["SIGTERM"], ["SIGTERM"]]);
  expect([spawned.a.length, spawned.b.length, failed.length, clock.pendingTimers]).toEqual([1, 1, 0, 0]);
});

test("stops the children sequentially in reverse order", async () => {
  const { clock, newest: getLatestChild, supervisor } = setUp();
  getLatestChild("a").ready();
  getLatestChild("b").exitsOnSignal = false;
  const stopped = supervisor.stop();
  await clock.advance(500);
  expect([getLatestChild("a").signals, getLatestChild("b").signals]).toEqual([[], ["SIGTERM"]]);
  getLatestChild("b").exit(0);
  await clock.advance(0);
  expect(getLatestChild("a").signals).toEqual(["SIGTERM"]);
  await stopped;
});

test("waits at most a second for a slow child before stopping the next one", async () => {
  const { clock, newest: getLatestChild, supervisor } = setUp();
  getLatestChild("a").ready();
  getLatestChild("b").exitsOnSignal = false;
  void supervisor.stop();
  await clock.advance(999);
  expect(getLatestChild("a").signals).toEqual([]);
  await clock.advance(1);
  expect(getLatestChild("a").signals).toEqual(["SIGTERM"]);
});

test("kills a child that does not stop within five seconds", async () => {
  const { clock, newest: getLatestChild, supervisor } = setUp();
  getLatestChild("a").ready();
  getLatestChild("b").exitsOnSignal = false;
  const stopped = supervisor.stop();
  await clock.advance(4_000);
  expect(getLatestChild("b").signals).toEqual(["SIGTERM"]);
  await clock.advance(1_000);
  await stopped;
  expect(getLatestChild("b").signals).toEqual(["SIGTERM", "SIGKILL"]);
});

test("shutdown cancels a pending restart", async () => {
  const { clock, newest: getLatestChild, spawned, supervisor } = setUp();
  getLatestChild("a").ready();
  getLatestChild("a").exit(1);
  await clock.advance(0);
  const stopped = supervisor.stop();
  await clock.advance(60_000);
  await stopped;
  expect(spawned.a).toHaveLength(1);
});

test("shutdown completes immediately when all children have already exited", async () => {
  const { clock, newest: getLatestChild, supervisor } = setUp();
  getLatestChild("a").exit(1);
  await clock.advance(0);
  await supervisor.stop();
  expect(clock.pendingTimers).toBe(0);
});

test("does not report readiness during shutdown", async () => {
  const { clock, newest: getLatestChild, supervisor, readyCount } = setUp();
  getLatestChild("a").ready();
  const stopped = supervisor.stop();
  getLatestChild("b").ready();
  await clock.advance(0);
  await stopped;
  expect(readyCount()).toBe(0);
});

test("sends SIGHUP to a child only once it is ready", () => {
  const { newest: getLatestChild, supervisor } = setUp();
  getLatestChild("a").ready();
  supervisor.reload();
  expect([getLatestChild("a").signals, getLatestChild("b").signals]).toEqual([["SIGHUP"], []]);
  getLatestChild("b").ready();
  expect([getLatestChild("a").signals, getLatestChild("b").signals]).toEqual([["SIGHUP"], ["SIGHUP"]]);
});
