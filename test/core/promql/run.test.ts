import { setImmediate as nextTurn } from "node:timers/promises";
import { describe, expect, test } from "vitest";
import { MINUTE_MS } from "../../../core/model/util/duration.js";
import type { QueryData } from "../../../core/promql/data.js";
import { parseQuery } from "../../../core/promql/parse/parse.js";
import { DEFAULT_QUERY_LIMITS, type RunOptions, runQuery } from "../../../core/promql/run.js";
import { collectGarbage } from "../../support/collect-garbage.js";
import { createFakeSeries, createMemoryQueryData } from "../../support/memory-query-data.js";
import { SlowClock } from "../../support/slow-clock.js";
import { VirtualClock } from "../../support/virtual-clock.js";

const hundredSeries = Array.from({ length: 100 }, (_, i) =>
  createFakeSeries("x", { host: `n${i}` }, new Array(10).fill(i)),
);
const data = createMemoryQueryData(hundredSeries);

function run(
  text: string,
  options: Partial<RunOptions> = {},
  [startMs, endMs, stepMs] = [0, 9 * MINUTE_MS, MINUTE_MS],
) {
  const query = { expression: parseQuery(text), startMs, endMs, stepMs } as Parameters<typeof runQuery>[0];
  return runQuery(query, { data, clock: new VirtualClock(), ...options });
}

test("evaluates at the start and at every step up to the end", async () => {
  expect((await run("x", {}, [1_000, 4_999, 1_000])).timesMs).toEqual(Float64Array.of(1_000, 2_000, 3_000, 4_000));
  expect((await run("x", {}, [5, 5, 1])).timesMs).toEqual(Float64Array.of(5));
});

describe("limits", () => {
  const ADVICE = "use a shorter range, a larger step or fewer series";
  test.each<[string, object, string]>([
    ["x", { stepsMax: 9 }, "a query can have at most 9 steps, found 10; use a larger step"],
    ["x", { seriesMax: 99 }, "more than 99 series match; specify a cluster, a host or a metric"],
    ["x", { samplesMax: 999 }, `the query needs more than 999 samples; ${ADVICE}`],
    ["x", { samplesMax: 1_999 }, `the query needs more than 1999 samples; ${ADVICE}`],
    ["x + x", { samplesMax: 3_999 }, `the query needs more than 3999 samples; ${ADVICE}`],
    ["max_over_time(x[5m:1s])", { samplesMax: 40_000 }, `the query needs more than 40000 samples; ${ADVICE}`],
  ])("rejects the query %s under the limits %j", async (text, overrides, message) => {
    const limits = { ...DEFAULT_QUERY_LIMITS, ...overrides };
    await expect(run(text, { limits })).rejects.toMatchObject({ reason: "limit", message });
    const [[name, limit]] = Object.entries(overrides) as [[string, number]];
    const sufficientLimits = { ...DEFAULT_QUERY_LIMITS, [name]: name === "samplesMax" ? limit * 3 : limit + 1 };
    await expect(run(text, { limits: sufficientLimits })).resolves.toBeDefined();
  });

  test("rejects an end time before the start time", async () => {
    const message = "the query's end time is before its start time";
    await expect(run("x", {}, [10, 0, 1])).rejects.toMatchObject({ reason: "evaluation", message });
  });
});

describe("yielding to other work", () => {
  /** Creates a clock that advances by a full time slice each time it is read. */
  function createSlowClock(): SlowClock {
    const clock = new SlowClock();
    clock.costMs = 11;
    return clock;
  }

  test("a large query does not block the event loop", async () => {
    const clock = createSlowClock();
    let [turns, isDone] = [0, false];
    const turn = () => {
      if (isDone) return;
      turns++;
      clock.setTimer(turn, 0);
    };
    turn();
    const result = run("x and on(host) x", { clock }).finally(() => {
      isDone = true;
    });
    await clock.advance(1);
    await expect(result).resolves.toBeDefined();
    // The query yields once per evaluation step.
    expect(turns).toBeGreaterThan(10);
  });

  test("a running query can be canceled", async () => {
    const clock = createSlowClock();
    const canceled = new AbortController();
    const result = run("x and on(host) x", { clock, signal: canceled.signal });
    clock.setTimer(() => canceled.abort(), 0);
    const outcome = expect(result).rejects.toMatchObject({ reason: "canceled", message: "the query was canceled" });
    await clock.advance(1);
    await outcome;
  });

  test("a query can be canceled before it starts", async () => {
    await expect(run("x", { signal: AbortSignal.abort() })).rejects.toMatchObject({ reason: "canceled" });
  });

  test.each<[string, QueryData]>([
    ["never responds", { select: () => new Promise(() => {}) }],
    [
      "fails when it is canceled",
      {
        select: ({ signal }) =>
          new Promise((_, reject) => signal?.addEventListener("abort", () => reject(new Error("stopped")))),
      },
    ],
  ])("times out and cancels its timer when the data source %s", async (_, stuckData) => {
    const clock = new VirtualClock();
    const result = run("x", { clock, data: stuckData });
    const outcome = expect(result).rejects.toMatchObject({
      reason: "timeout",
      message: "the query took longer than 30 s",
    });
    await clock.advance(29_999);
    expect(clock.pendingTimers).toBe(1);
    await clock.advance(1);
    await outcome;
    expect(clock.pendingTimers).toBe(0);
  });

  test("does not retain a result after returning it", async () => {
    const client = new AbortController();
    const result = new WeakRef(await run("x", { signal: client.signal }));
    // A WeakRef keeps its target alive until the end of the event-loop turn.
    await nextTurn();
    collectGarbage();
    expect(result.deref()).toBeUndefined();
    expect(client.signal.aborted).toBe(false);
  });

  test("propagates other errors", async () => {
    const broken: QueryData = { select: () => Promise.reject(new Error("disk")) };
    await expect(run("x", { data: broken })).rejects.toThrow("disk");
  });
});
