import { setImmediate as turn } from "node:timers/promises";
import { expect, test } from "vitest";
import { FairLimit } from "../../../core/base/fair-limit.js";

const createLimitError = (max: number) => new Error(`${max} wait`);

/** Creates tasks that finish on demand, and records the order in which they start. */
function setUp(concurrency: number, waitingMax = 100) {
  const limit = new FairLimit({ concurrency, waitingMax, tooMany: createLimitError });
  const started: string[] = [];
  const finishers = new Map<string, () => void>();
  return {
    started,
    ask: (name: string) =>
      limit.run(name.slice(0, 1), () => {
        started.push(name);
        return new Promise<string>((resolve) => finishers.set(name, () => resolve(name)));
      }),
    async finish(name: string) {
      finishers.get(name)?.();
      await turn();
    },
    limit,
  };
}

test("a client with forty expensive requests leaves a slot for others", async () => {
  const { ask, started, finish } = setUp(3);
  for (let i = 0; i < 40; i++) void ask(`a${i}`);
  expect(started).toEqual(["a0", "a1"]);
  const other = ask("b");
  expect(started).toEqual(["a0", "a1", "b"]);
  await finish("b");
  expect(await other).toBe("b");
  expect(started).toHaveLength(3);
});

test("schedules clients round-robin regardless of arrival order", async () => {
  const { ask, started, finish } = setUp(1);
  for (const name of ["a0", "a1", "a2", "b0", "b1", "c0"]) void ask(name);
  const order = ["a0", "b0", "c0", "a1", "b1", "a2"];
  for (const name of order) await finish(name);
  expect(started).toEqual(order);
});

test("rejects only the client with too many queued requests", async () => {
  const { ask, started } = setUp(2, 1);
  void ask("a0");
  void ask("a1");
  await expect(ask("a2")).rejects.toThrow("1 wait");
  void ask("b0");
  expect(started).toEqual(["a0", "b0"]);
});

test("a failed task releases its slot", async () => {
  const { limit } = setUp(1);
  await expect(limit.run("a", () => Promise.reject(new Error("failed")))).rejects.toThrow("failed");
  expect(await limit.run("b", () => Promise.resolve("again"))).toBe("again");
});
