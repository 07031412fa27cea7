import { expect, test } from "vitest";
import { silentLogger } from "../../../core/base/log.js";
import { OptionalParts } from "../../../core/base/optional-parts.js";
import { VirtualClock } from "../../support/virtual-clock.js";

function setUp(start: () => Promise<void>) {
  const clock = new VirtualClock();
  const parts = new OptionalParts(clock, silentLogger);
  const state = { isOpen: false };
  const part = parts.add("port", {
    async start() {
      await start();
      state.isOpen = true;
    },
    async stop() {
      state.isOpen = false;
    },
  });
  return { clock, parts, part, state };
}

const fail = () => Promise.reject(new Error("it is in use"));

test("reports a part that fails, and starts it within 30 s of the cause going away", async () => {
  let isBroken = true;
  const { clock, parts, part, state } = setUp(async () => (isBroken ? fail() : undefined));
  await part.start();
  await clock.advance(3_600_000);
  expect(parts.messages()).toEqual(["running without port, retrying: it is in use"]);
  isBroken = false;
  await clock.advance(30_000);
  expect([parts.health(), state.isOpen, clock.pendingTimers]).toEqual([[{ name: "port", problem: "" }], true, 0]);
});

test("does not retry a part that has been stopped", async () => {
  const { clock, part } = setUp(fail);
  await part.start();
  await part.stop();
  expect(clock.pendingTimers).toBe(0);
});

test("does not wait for a part that hangs, and closes it if it starts after the shutdown", async () => {
  let finish = () => {};
  const { clock, parts, part, state } = setUp(() => new Promise((resolve) => (finish = resolve)));
  await Promise.all([part.start(), clock.advance(5_000)]);
  expect(parts.messages()).toEqual(["running without port, retrying: it has not started within 5 s"]);
  await part.stop();
  finish();
  await clock.advance(1);
  expect(state.isOpen).toBe(false);
});
