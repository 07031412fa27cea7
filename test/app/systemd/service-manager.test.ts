import { expect, test } from "vitest";
import { ServiceManager } from "../../../app/systemd/service-manager.js";
import { silentLogger } from "../../../core/base/log.js";
import type { ProcessResult, RunProcess } from "../../../core/process/process-runner.js";
import { VirtualClock } from "../../support/virtual-clock.js";

function setUp(env: NodeJS.ProcessEnv, failures = 0) {
  const clock = new VirtualClock();
  const messages: unknown[] = [];
  const run: RunProcess = ({ argv }) => {
    const result = { exitCode: Number(messages.push(argv[1]) <= failures), error: "", stderr: "" } as ProcessResult;
    return { result: Promise.resolve(result), terminate() {} };
  };
  return { clock, messages, manager: new ServiceManager({ env, clock, logger: silentLogger, run }) };
}

test("repeats the readiness message until it is accepted, and then pings until it is stopped", async () => {
  const { clock, messages, manager } = setUp({ NOTIFY_SOCKET: "/run/notify", WATCHDOG_USEC: "60000000" }, 1);
  await manager.reportReady();
  await clock.advance(40_000);
  manager.stop();
  await clock.advance(60_000);
  expect(messages).toEqual(["READY=1", "READY=1", "WATCHDOG=1", "WATCHDOG=1"]);
});

test("extends the start only on progress, and at most once a second", async () => {
  const { clock, messages, manager } = setUp({ NOTIFY_SOCKET: "/run/notify" });
  for (const delayMs of [500, 500, 60_000]) {
    manager.reportProgress();
    await clock.advance(delayMs);
  }
  expect(messages).toEqual(["EXTEND_TIMEOUT_USEC=300000000", "EXTEND_TIMEOUT_USEC=300000000"]);
});

test("does nothing without systemd", async () => {
  const { clock, messages, manager } = setUp({});
  manager.reportProgress();
  await manager.reportReady();
  expect([messages, clock.pendingTimers]).toEqual([[], 0]);
});
