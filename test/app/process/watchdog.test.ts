import { expect, test } from "vitest";
import { Watchdog } from "../../../app/process/watchdog.js";
import { silentLogger } from "../../../core/base/log.js";
import type { SourceHealth } from "../../../core/model/hosts/source.js";
import { MINUTE_MS } from "../../../core/model/util/duration.js";
import { VirtualClock } from "../../support/virtual-clock.js";

const ok = { state: "ok" } as SourceHealth;
const failing = { state: "failing" } as SourceHealth;
const working = { receiver: "ops", queued: 0, message: "" };

interface World {
  readonly sources?: readonly SourceHealth[];
  readonly isEvaluating?: boolean;
  readonly message?: string;
  readonly url?: string | undefined;
}

test.each<[string, number, World]>([
  ["when everything is healthy", 3, {}],
  ["with one of two sources failing", 3, { sources: [ok, failing] }],
  ["without sources", 3, { sources: [] }],
  ["when no source is working", 0, { sources: [failing] }],
  ["when triggers are not being evaluated", 1, { isEvaluating: false }],
  ["when notifications cannot be sent", 0, { message: "connection refused" }],
  ["without an address", 0, { url: undefined }],
])(
  "%s, calls the watchdog %i times",
  async (_when, calls, { sources = [ok], isEvaluating = true, message = "", ...rest }) => {
    const clock = new VirtualClock();
    const called: string[] = [];
    let evaluations = 1;
    const watchdog = new Watchdog({
      url: () => ("url" in rest ? rest.url : "https://hc.example/1"),
      sources: () => sources,
      triggers: () => ({
        evaluations: isEvaluating ? evaluations++ : evaluations,
        receivers: [{ ...working, message }],
      }),
      call: async (url) => {
        called.push(url);
        // A failed call does not affect later calls.
        if (called.length === 1) throw new Error("unreachable");
        return 500;
      },
      clock,
      logger: silentLogger,
    });
    await watchdog.start();
    await clock.advance(3 * MINUTE_MS);
    await watchdog.stop();
    await clock.advance(3 * MINUTE_MS);
    expect(called).toHaveLength(calls);
  },
);

test("reports the last ping if it failed", async () => {
  const clock = new VirtualClock();
  const responses = [() => Promise.reject(new Error("refused")), async () => 404, async () => 200];
  let evaluations = 1;
  const watchdog = new Watchdog({
    url: () => "https://hc.example/1",
    sources: () => [],
    triggers: () => ({ evaluations: evaluations++, receivers: [] }),
    call: async () => (await responses.shift()?.()) ?? 0,
    clock,
    logger: silentLogger,
  });
  await watchdog.start();
  for (const expected of [
    ["watchdog: cannot reach the URL: refused"],
    ["watchdog: the URL rejected the ping with HTTP status 404"],
    [],
  ]) {
    await clock.advance(MINUTE_MS);
    expect(watchdog.messages()).toEqual(expected);
  }
});
