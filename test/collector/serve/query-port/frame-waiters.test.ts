import { expect, test } from "vitest";
import type { StatePort } from "../../../../collector/serve/ports.js";
import { FrameWaiters, WAITERS_MAX } from "../../../../collector/serve/query-port/frame-waiters.js";
import type { ClusterView } from "../../../../core/model/hosts/columns.js";
import { toPortSender } from "../../../../core/net/client-limit.js";
import { VirtualClock } from "../../../support/virtual-clock.js";

function setUp() {
  const clock = new VirtualClock();
  const listeners: ((view: ClusterView) => void)[] = [];
  const current = { onFrame: (listener) => void listeners.push(listener) } as Partial<StatePort> as StatePort;
  const waiters = new FrameWaiters(current, clock);
  const emitFrame = (name: string) => {
    for (const notify of listeners) notify({ index: { name } } as ClusterView);
  };
  const woken: string[] = [];
  const wait = (name: string, cluster?: string, signal = new AbortController().signal, client = "loopback") =>
    void waiters.wait(cluster, 10_000, signal, toPortSender(client)).then(() => woken.push(name));
  return { clock, waiters, frame: emitFrame, wait, answered: woken };
}

test("a frame wakes clients waiting for its cluster or for any cluster", async () => {
  const { clock, waiters, frame: emitFrame, wait, answered: woken } = setUp();
  wait("any");
  wait("a", "a");
  wait("b", "b");
  emitFrame("a");
  await clock.advance(0);
  expect(woken).toEqual(["any", "a"]);
  expect(waiters.count).toBe(1);
});

test("a client gets a response without a frame when its wait times out", async () => {
  const { clock, wait, answered: woken } = setUp();
  wait("patient");
  await clock.advance(9_999);
  expect(woken).toEqual([]);
  await clock.advance(1);
  expect(woken).toEqual(["patient"]);
  expect(clock.pendingTimers).toBe(0);
});

test("a client that disconnects stops waiting", async () => {
  const { clock, waiters, wait, answered: woken } = setUp();
  const hangUp = new AbortController();
  wait("gone", undefined, hangUp.signal);
  hangUp.abort();
  await clock.advance(0);
  expect(woken).toEqual(["gone"]);
  expect([waiters.count, clock.pendingTimers]).toEqual([0, 0]);
});

test("responds immediately to a client that exceeds its long-poll limit, leaving capacity for other clients", async () => {
  const { clock, waiters, frame: emitFrame, wait, answered: woken } = setUp();
  for (let i = 0; i < WAITERS_MAX; i++) wait(`${i}`);
  wait("one too many");
  await clock.advance(0);
  expect(woken).toEqual(["one too many"]);
  expect(waiters.count).toBe(WAITERS_MAX);
  emitFrame("a");
  wait("later");
  expect(waiters.count).toBe(1);
});

test("the viewer can wait on the private socket while other clients use all long polls", () => {
  const { waiters, wait } = setUp();
  for (let i = 0; i < WAITERS_MAX; i++) wait(`${i}`);
  wait("viewer", undefined, undefined, "");
  expect(waiters.count).toBe(WAITERS_MAX + 1);
});
