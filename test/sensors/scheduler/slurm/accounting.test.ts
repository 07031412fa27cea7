import { beforeEach, describe, expect, test } from "vitest";
import { HOUR_MS, MINUTE_MS } from "../../../../core/model/util/duration.js";
import { Accounting } from "../../../../sensors/scheduler/slurm/accounting.js";
import { VirtualClock } from "../../../support/virtual-clock.js";

const START_MS = Date.UTC(2026, 11, 22, 12);

const toMinutes = (timeMs: number) => (timeMs - START_MS) / MINUTE_MS;
const getOption = (argv: readonly string[], name: string) =>
  argv.find((arg) => arg.startsWith(`--${name}=`))?.slice(name.length + 3) ?? "";

describe("Accounting", () => {
  const { signal } = new AbortController();
  let clock: VirtualClock;
  /** The time and window of each sacct query, in minutes since the start. */
  let queries: [atMin: number, fromMin: number, toMin: number][];
  let respond: (delimiter: string) => string | Promise<string>;
  let accounting: Accounting;

  beforeEach(() => {
    clock = new VirtualClock(START_MS);
    queries = [];
    respond = () => "";
    accounting = new Accounting(async (argv) => {
      const [fromMs, toMs] = ["starttime", "endtime"].map((name) => Date.parse(`${getOption(argv, name)}Z`));
      queries.push([toMinutes(clock.nowMs()), toMinutes(fromMs as number), toMinutes(toMs as number)]);
      return respond(getOption(argv, "delimiter"));
    }, clock);
  });

  /** Advances the clock and calls take() once a minute, as the reader does. */
  const advance = async (forMs: number) => {
    const found = [];
    for (let passedMs = 0; passedMs < forMs; passedMs += MINUTE_MS) {
      await clock.advance(MINUTE_MS);
      found.push(...accounting.takeEndedJobs(signal));
    }
    await clock.advance(0);
    return found;
  };
  const fail = (message: string) => () => Promise.reject(new Error(message));

  test("first queries the last few hours, then continues with overlapping windows", async () => {
    await advance(12 * MINUTE_MS);
    expect(queries).toEqual([
      [1, -370, 0],
      [6, -10, 6],
      [11, -4, 11],
    ]);
  });

  test("returns the results of a query exactly once, on the next call", async () => {
    const fields = ["7", "COMPLETED", "0:0", "alice", "", "batch", "1", "", "", "", "", "", "cn001", "wrf"];
    respond = (delimiter) => fields.join(delimiter);
    expect(await advance(MINUTE_MS)).toEqual([]);
    expect((await advance(3 * MINUTE_MS)).map(({ id }) => id)).toEqual(["7"]);
  });

  test("runs one query at a time without blocking the caller", async () => {
    respond = () => new Promise(() => {});
    await advance(HOUR_MS);
    expect(queries).toHaveLength(1);
  });

  test("backs off and uses shorter windows after failures without missing any jobs", async () => {
    respond = fail("sacct timed out after 25s");
    await advance(4 * HOUR_MS);
    expect(queries.map(([atMin]) => atMin)).toEqual([1, 11, 31, 71, 131, 191]);
    expect(queries.map(([, fromMin, toMin]) => toMin - fromMin)).toEqual([370, 190, 100, 55, 40, 40]);
    expect(accounting.warning).toBe("falling back to squeue for finished jobs: sacct timed out after 25s");
    respond = () => "";
    queries = [];
    await advance(2 * HOUR_MS);
    expect(accounting.warning).toBe("");
    for (const [i, [, fromMin]] of queries.entries()) expect(fromMin).toBe((queries[i - 1]?.[2] ?? -360) - 10);
    expect(queries.at(-1)?.[2]).toBe(queries.at(-1)?.[0]);
  });

  test("queries less often if sacct is slow", async () => {
    respond = async () => {
      clock.skip(20_000);
      return "";
    };
    await advance(HOUR_MS);
    expect(queries.length).toBe(3);
  });

  test("silently retries after a day when accounting is disabled", async () => {
    respond = fail("sacct exited with code 1: Slurm accounting storage is disabled");
    await advance(23 * HOUR_MS);
    expect(queries).toHaveLength(1);
    expect(accounting.warning).toBe("");
    await advance(2 * HOUR_MS);
    expect(queries).toHaveLength(2);
  });

  test("keeps the window valid after the clock is set back", async () => {
    await advance(2 * MINUTE_MS);
    clock.jumpWall(-3 * HOUR_MS);
    await advance(10 * MINUTE_MS);
    for (const [, fromMin, toMin] of queries) expect(toMin).toBeGreaterThan(fromMin);
  });
});
