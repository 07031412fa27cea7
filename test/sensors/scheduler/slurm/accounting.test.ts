import { beforeEach, describe, expect, test } from "vitest";
import { HOUR_MS, MINUTE_MS } from "../../../../core/model/util/duration.js";
import { Accounting } from "../../../../sensors/scheduler/slurm/accounting.js";
import { VirtualClock } from "../../../support/virtual-clock.js";

const START_MS = Date.UTC(2026, 11, 22, 12);

const minutes = (timeMs: number) => (timeMs - START_MS) / MINUTE_MS;
const option = (argv: readonly string[], name: string) =>
  argv.find((one) => one.startsWith(`--${name}=`))?.slice(name.length + 3) ?? "";

describe("Accounting", () => {
  const { signal } = new AbortController();
  let clock: VirtualClock;
  /** When it was queried and for which window, in minutes after the start. */
  let asked: [atMin: number, fromMin: number, toMin: number][];
  let answer: (delimiter: string) => string | Promise<string>;
  let accounting: Accounting;

  beforeEach(() => {
    clock = new VirtualClock(START_MS);
    asked = [];
    answer = () => "";
    accounting = new Accounting(async (argv) => {
      const [fromMs, toMs] = ["starttime", "endtime"].map((name) => Date.parse(`${option(argv, name)}Z`));
      asked.push([minutes(clock.nowMs()), minutes(fromMs as number), minutes(toMs as number)]);
      return answer(option(argv, "delimiter"));
    }, clock);
  });

  /** As the reader does, once a minute. */
  const pass = async (forMs: number) => {
    const found = [];
    for (let passedMs = 0; passedMs < forMs; passedMs += MINUTE_MS) {
      await clock.advance(MINUTE_MS);
      found.push(...accounting.take(signal));
    }
    await clock.advance(0);
    return found;
  };
  const fail = (message: string) => () => Promise.reject(new Error(message));

  test("starts with the last hours and continues from the last answer, with an overlap", async () => {
    await pass(12 * MINUTE_MS);
    expect(asked).toEqual([
      [1, -370, 0],
      [6, -10, 6],
      [11, -4, 11],
    ]);
  });

  test("returns what it found once, with the next call", async () => {
    const fields = ["7", "COMPLETED", "0:0", "alice", "", "batch", "1", "", "", "", "", "", "cn001", "wrf"];
    answer = (delimiter) => fields.join(delimiter);
    expect(await pass(MINUTE_MS)).toEqual([]);
    expect((await pass(3 * MINUTE_MS)).map(({ id }) => id)).toEqual(["7"]);
  });

  test("runs one query at a time, and nobody waits for it", async () => {
    answer = () => new Promise(() => {});
    await pass(HOUR_MS);
    expect(asked).toHaveLength(1);
  });

  test("after failures, it is queried less often and for shorter windows, and nothing is left out", async () => {
    answer = fail("sacct did not answer within 25s");
    await pass(4 * HOUR_MS);
    expect(asked.map(([atMin]) => atMin)).toEqual([1, 11, 31, 71, 131, 191]);
    expect(asked.map(([, fromMin, toMin]) => toMin - fromMin)).toEqual([370, 190, 100, 55, 40, 40]);
    expect(accounting.warning).toBe("ended jobs are known only from squeue: sacct did not answer within 25s");
    answer = () => "";
    asked = [];
    await pass(2 * HOUR_MS);
    expect(accounting.warning).toBe("");
    for (const [i, [, fromMin]] of asked.entries()) expect(fromMin).toBe((asked[i - 1]?.[2] ?? -360) - 10);
    expect(asked.at(-1)?.[2]).toBe(asked.at(-1)?.[0]);
  });

  test("if it is slow, it is queried less often", async () => {
    answer = async () => {
      clock.skip(20_000);
      return "";
    };
    await pass(HOUR_MS);
    expect(asked.length).toBe(3);
  });

  test("if it is disabled, it is queried again after a day, and there is no warning", async () => {
    answer = fail("sacct ended with code 1: Slurm accounting storage is disabled");
    await pass(23 * HOUR_MS);
    expect(asked).toHaveLength(1);
    expect(accounting.warning).toBe("");
    await pass(2 * HOUR_MS);
    expect(asked).toHaveLength(2);
  });

  test("the window is still valid after the clock was set back", async () => {
    await pass(2 * MINUTE_MS);
    clock.jumpWall(-3 * HOUR_MS);
    await pass(10 * MINUTE_MS);
    for (const [, fromMin, toMin] of asked) expect(toMin).toBeGreaterThan(fromMin);
  });
});
