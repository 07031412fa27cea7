import { setImmediate as nextTurn } from "node:timers/promises";
import { describe, expect, test } from "vitest";
import { MINUTE_MS } from "../../../core/model/util/duration.js";
import type { QueryData } from "../../../core/promql/data.js";
import { parseQuery } from "../../../core/promql/parse/parse.js";
import { DEFAULT_QUERY_LIMITS, type RunOptions, runQuery } from "../../../core/promql/run.js";
import { collectGarbage } from "../../support/collect-garbage.js";
import { madeSeries, memoryQueryData } from "../../support/memory-query-data.js";
import { SlowClock } from "../../support/slow-clock.js";
import { VirtualClock } from "../../support/virtual-clock.js";

const hundred = Array.from({ length: 100 }, (_, i) => madeSeries("x", { host: `n${i}` }, new Array(10).fill(i)));
const data = memoryQueryData(hundred);

function run(
  text: string,
  options: Partial<RunOptions> = {},
  [startMs, endMs, stepMs] = [0, 9 * MINUTE_MS, MINUTE_MS],
) {
  const query = { expression: parseQuery(text), startMs, endMs, stepMs } as Parameters<typeof runQuery>[0];
  return runQuery(query, { data, clock: new VirtualClock(), ...options });
}

test("the points in time are the start and every step up to the end", async () => {
  expect((await run("x", {}, [1_000, 4_999, 1_000])).timesMs).toEqual(Float64Array.of(1_000, 2_000, 3_000, 4_000));
  expect((await run("x", {}, [5, 5, 1])).timesMs).toEqual(Float64Array.of(5));
});

describe("limits", () => {
  const MORE = "ask for a shorter range, a larger step or fewer series";
  test.each<[string, object, string]>([
    ["x", { stepsMax: 9 }, "a query has at most 9 points in time, found 10; ask for a larger step"],
    ["x", { seriesMax: 99 }, "more than 99 series match; name a cluster, a host or a metric"],
    ["x", { samplesMax: 999 }, `the query needs more than 999 samples; ${MORE}`],
    ["x", { samplesMax: 1_999 }, `the query needs more than 1999 samples; ${MORE}`],
    ["x + x", { samplesMax: 3_999 }, `the query needs more than 3999 samples; ${MORE}`],
    ["max_over_time(x[5m:1s])", { samplesMax: 40_000 }, `the query needs more than 40000 samples; ${MORE}`],
  ])("%s with %j", async (text, changed, message) => {
    const limits = { ...DEFAULT_QUERY_LIMITS, ...changed };
    await expect(run(text, { limits })).rejects.toMatchObject({ reason: "limit", message });
    const [[name, limit]] = Object.entries(changed) as [[string, number]];
    const enough = { ...DEFAULT_QUERY_LIMITS, [name]: name === "samplesMax" ? limit * 3 : limit + 1 };
    await expect(run(text, { limits: enough })).resolves.toBeDefined();
  });

  test("an end before the start", async () => {
    const message = "the end of the query is before its start";
    await expect(run("x", {}, [10, 0, 1])).rejects.toMatchObject({ reason: "evaluation", message });
  });
});

describe("other work continues", () => {
  /** Each reading of the clock takes long enough to end a slice. */
  function slow(): SlowClock {
    const clock = new SlowClock();
    clock.costMs = 11;
    return clock;
  }

  test("a large query does not block the event loop", async () => {
    const clock = slow();
    let [turns, isDone] = [0, false];
    const turn = () => {
      if (isDone) return;
      turns++;
      clock.setTimer(turn, 0);
    };
    turn();
    const answer = run("x and on(host) x", { clock }).finally(() => {
      isDone = true;
    });
    await clock.advance(1);
    await expect(answer).resolves.toBeDefined();
    // Each point in time is an opportunity for other work.
    expect(turns).toBeGreaterThan(10);
  });

  test("a running query can be canceled", async () => {
    const clock = slow();
    const canceled = new AbortController();
    const answer = run("x and on(host) x", { clock, signal: canceled.signal });
    clock.setTimer(() => canceled.abort(), 0);
    const outcome = expect(answer).rejects.toMatchObject({ reason: "canceled", message: "the query was canceled" });
    await clock.advance(1);
    await outcome;
  });

  test("a query may be canceled before it starts", async () => {
    await expect(run("x", { signal: AbortSignal.abort() })).rejects.toMatchObject({ reason: "canceled" });
  });

  test.each<[string, QueryData]>([
    ["never arrives", { select: () => new Promise(() => {}) }],
    [
      "fails when it is canceled",
      {
        select: ({ signal }) =>
          new Promise((_, reject) => signal?.addEventListener("abort", () => reject(new Error("stopped")))),
      },
    ],
  ])("data that %s causes a timeout, and leaves no timer", async (_, stuck) => {
    const clock = new VirtualClock();
    const answer = run("x", { clock, data: stuck });
    const outcome = expect(answer).rejects.toMatchObject({
      reason: "timeout",
      message: "the query took longer than 30 s",
    });
    await clock.advance(29_999);
    expect(clock.pendingTimers).toBe(1);
    await clock.advance(1);
    await outcome;
    expect(clock.pendingTimers).toBe(0);
  });

  test("an answer is not kept in memory after it was returned", async () => {
    const client = new AbortController();
    const answer = new WeakRef(await run("x", { signal: client.signal }));
    // A WeakRef keeps its target until the end of the turn.
    await nextTurn();
    collectGarbage();
    expect(answer.deref()).toBeUndefined();
    expect(client.signal.aborted).toBe(false);
  });

  test("other errors are passed on", async () => {
    const broken: QueryData = { select: () => Promise.reject(new Error("disk")) };
    await expect(run("x", { data: broken })).rejects.toThrow("disk");
  });
});
