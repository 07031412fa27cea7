import { setImmediate as turn } from "node:timers/promises";
import { expect, test } from "vitest";
import { FairLimit } from "../../../core/base/fair-limit.js";
import type { Sender } from "../../../core/base/sender.js";

const createLimitError = (max: number) => new Error(`${max} wait`);

/** Returns the sender of a task, named by its first letter. O is an operator, and U and V are users. */
function toSender([key = ""]: string): Sender {
  return { role: key === "O" ? "operator" : "UV".includes(key) ? "user" : "anonymous", key };
}

/** Creates tasks that finish on demand, and records the order in which they start. */
function setUp(concurrency: number, waitingMax = 100) {
  const limit = new FairLimit({ concurrency, waitingMax, tooMany: createLimitError });
  const started: string[] = [];
  const finishers = new Map<string, () => void>();
  return {
    started,
    ask: (name: string) =>
      limit.run(toSender(name), () => {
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
  await expect(limit.run(toSender("a"), () => Promise.reject(new Error("failed")))).rejects.toThrow("failed");
  expect(await limit.run(toSender("b"), () => Promise.resolve("again"))).toBe("again");
});

test("every role can run a request while other roles hold all slots", async () => {
  const { ask, started, finish } = setUp(2);
  for (const name of ["a", "b", "c", "U0", "V0", "O0", "O1"]) void ask(name);
  expect(started).toEqual(["a", "b", "U0", "O0"]);
  await finish("O0");
  await finish("U0");
  expect(started.slice(4)).toEqual(["O1", "V0"]);
});

test("any number of addresses fill only the queue of their own role", async () => {
  const { ask } = setUp(1, 1);
  for (const name of "abcdefghi") void ask(name);
  await expect(ask("j")).rejects.toThrow("8 wait");
  void ask("O0");
  expect(await Promise.race([ask("O1"), turn("waiting")])).toBe("waiting");
});
