/** Runs real programs. The shell is only the program under test, and is never used to start others. */

import { describe, expect, test } from "vitest";
import { withStepListener } from "../../../triggers/notify/steps.js";
import { eventually } from "../../support/rig/eventually.js";
import { VirtualClock } from "../../support/virtual-clock.js";
import { createTestReceiver, deliver, fired } from "./notifications.js";

const createShellConfig = (script: string, overrides: object = {}) => ({
  type: "program",
  run: ["/bin/sh", "-c", script],
  ...overrides,
});

test("passes the notification to the program on standard input", async () => {
  const steps: string[] = [];
  const receiver = createTestReceiver(createShellConfig("cat; echo; env"));
  expect(await deliver(receiver, fired, steps)).toEqual({ delivered: ["/bin/sh"], rejected: [], deferred: [] });
  expect(steps[0]).toMatch(/^\/bin\/sh exited with code 0 after /);
  expect(JSON.parse(steps[1] ?? "")).toMatchObject({ version: 1, id: fired.id });
  expect(steps.slice(2).map((line) => line.split("=")[0])).not.toContain("HOME");
});

describe("reports a temporary error without delaying the next notification", () => {
  test.each([
    ["a non-zero exit code", "echo busy >&2; exit 3", /^\/bin\/sh exited with code 3 after [^:]*$/],
    ["a signal", "kill -SEGV $$", /was killed by SIGSEGV/],
  ])("for %s", async (_what, script, reason) => {
    const delivery = await deliver(createTestReceiver(createShellConfig(script)));
    expect(delivery).toMatchObject({ delivered: [], rejected: [], isNotificationRejected: true });
    expect(delivery.deferred[0]?.reason).toMatch(reason);
  });

  test("for a missing program", async () => {
    const { deferred } = await deliver(createTestReceiver({ type: "program", run: ["/nowhere/sms"] }));
    expect(deferred[0]?.reason).toContain("failed to start: spawn /nowhere/sms ENOENT");
  });

  test("for a program that times out", async () => {
    const clock = new VirtualClock();
    const delivery = deliver(createTestReceiver(createShellConfig("exec sleep 1000", { timeout: "5s" }), { clock }));
    await clock.advance(5_000);
    expect((await delivery).deferred[0]?.reason).toContain("timed out after 5s");
  });

  test("for a program that is still running at shutdown", async () => {
    const steps: string[] = [];
    const receiver = createTestReceiver(createShellConfig("exec sleep 1000"));
    const abort = new AbortController();
    const delivery = receiver.deliver(
      fired,
      receiver.recipients,
      withStepListener(abort.signal, (step) => steps.push(step)),
    );
    abort.abort();
    expect((await delivery).deferred[0]?.reason).toContain("because Grate is shutting down");
    await eventually("a step", () => expect(steps.length).toBe(1));
  });
});

test.each([
  [{ run: [] }, "expected a program and its arguments"],
  [{ run: ["bin/sms"] }, "expected a full path, or a name to look up in PATH"],
  [{ run: "sms" }, "expected"],
])("rejects the configuration %j", (config, message) => {
  expect(() => createTestReceiver({ type: "program", ...config })).toThrow(message);
});
