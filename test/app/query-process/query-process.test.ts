/** The collector's side of the query process. */

import { EventEmitter } from "node:events";
import { expect, test } from "vitest";
import type { AnswerPart, QueryMessage } from "../../../app/query-process/child.js";
import { QueryProcess } from "../../../app/query-process/parent.js";
import { collectorSchema } from "../../../collector/config.js";
import type { RecordSink } from "../../../collector/samples/log/segment-writer.js";
import type { Question } from "../../../collector/serve/query-port/series-handlers.js";
import { silentLogger } from "../../../core/base/log.js";
import { MINUTE_MS } from "../../../core/model/util/duration.js";
import { NOW } from "../../../core/wire/query-port/index.js";
import { storageSchema } from "../../../storage/config.js";
import { VirtualClock } from "../../support/virtual-clock.js";

const QUESTION: Question = { verb: "query", expression: "up", end: NOW };
const AWAY = "the query process is restarting; try again in a few seconds";

class FakeChild extends EventEmitter {
  readonly sent: QueryMessage[] = [];
  readonly taken: (() => void)[] = [];
  isKilled = false;

  send(message: unknown, taken: () => void): boolean {
    this.sent.push(message as QueryMessage);
    this.taken.push(taken);
    return true;
  }

  kill(): boolean {
    this.isKilled = true;
    return true;
  }

  /** Receives all messages, including those that are sent as a result. */
  takeAll(): void {
    while (this.taken.length > 0) this.taken.shift()?.();
  }

  get kinds(): string[] {
    return this.sent.map(({ kind }) => kind);
  }

  says(part: AnswerPart): void {
    this.emit("message", part);
  }
}

/** @param records waiting for each new process, in bytes */
function setUp(records: readonly number[] = []) {
  const clock = new VirtualClock();
  const children: FakeChild[] = [];
  const queries = new QueryProcess({
    settings: () => ({
      config: collectorSchema.parse({}),
      instance: "i1",
      lastReplayed: 0,
      stateDir: "/nowhere",
      storage: storageSchema.parse({}),
      logLevel: "silent",
    }),
    feed: (sink: RecordSink) => {
      const waiting = [...records];
      const next = () => {
        const bytes = waiting.shift();
        if (bytes !== undefined) sink.append(4, new Uint8Array(bytes));
        return bytes !== undefined;
      };
      return { next };
    },
    context: () => ({ alerts: [] }),
    placesVersion: () => 1,
    clock,
    logger: silentLogger,
    start: () => {
      const child = new FakeChild();
      children.push(child);
      return child as never;
    },
  });
  const ask = async (signal = new AbortController().signal) => {
    const { error, build } = await queries.answer(QUESTION, signal, "10.0.0.1");
    return [error, [...build()].join("")];
  };
  return { clock, children, queries, ask };
}

const unavailable = ["unavailable", expect.stringContaining(AWAY)];

test("a process starts with the first request, which it receives after the data that it needs", async () => {
  const { children, ask } = setUp([10, 10]);
  expect(children).toHaveLength(0);
  const answers = [ask(), ask()];
  expect(children).toHaveLength(1);
  const [child = new FakeChild()] = children;
  expect(child.kinds).toEqual(["settings", "record", "record", "context", "question", "question"]);
  child.says({ id: 1, text: "long " });
  child.says({ id: 2, text: "short", end: { error: undefined } });
  child.says({ id: 1, text: "answer", end: { error: "internal" } });
  expect(await Promise.all(answers)).toEqual([
    ["internal", "long answer"],
    [undefined, "short"],
  ]);
});

test("a slow process is sent only as much as it can take, and the request last", () => {
  const { children, ask } = setUp([200_000, 200_000, 200_000]);
  void ask();
  const [child = new FakeChild()] = children;
  expect(child.kinds).toEqual(["settings", "record", "record"]);
  child.takeAll();
  expect(child.kinds.slice(3)).toEqual(["record", "context", "question"]);
});

test("if a process exits, only its own requests fail, and the next one starts after an increasing pause", async () => {
  const { clock, children, queries, ask } = setUp();
  for (const pauseMs of [1_000, 2_000, 4_000, 8_000, 10_000, 10_000]) {
    const asked = [ask(), ask()];
    children.at(-1)?.emit("exit", null, "SIGKILL");
    expect(await Promise.all(asked)).toEqual([unavailable, unavailable]);
    expect(queries.messages).toEqual(["the query process is restarting: it ended with SIGKILL"]);
    await clock.advance(pauseMs - 1);
    expect(await ask()).toEqual(unavailable);
    await clock.advance(1);
    expect(queries.messages).toEqual([]);
  }
  expect(children).toHaveLength(6);
  void ask();
  await clock.advance(MINUTE_MS);
  children.at(-1)?.emit("exit", 134, null);
  await clock.advance(1_000);
  expect(queries.messages).toEqual([]);
});

test("a process that does not answer within the time limit for a request is killed", async () => {
  const { clock, children, ask } = setUp([200_000, 200_000, 200_000]);
  const asked = ask();
  await clock.advance(44_999);
  expect(children[0]?.isKilled).toBe(false);
  await clock.advance(1);
  expect(children[0]?.isKilled).toBe(true);
  expect(await asked).toEqual(unavailable);
  await clock.advance(1_000);
  const again = ask();
  children[1]?.takeAll();
  children[1]?.says({ id: 2, text: "here", end: { error: undefined } });
  expect(await again).toEqual([undefined, "here"]);
});

test("warnings about stores are shown until the next process starts", () => {
  const { children, queries, ask } = setUp();
  void ask();
  children[0]?.emit("message", { warning: "a read found damage" });
  expect(queries.messages).toEqual(["a read found damage"]);
});

test("an idle process is ended, and starts again immediately when needed", async () => {
  const { clock, children, queries, ask } = setUp();
  const asked = ask();
  children[0]?.says({ id: 1, text: "", end: { error: undefined } });
  await asked;
  await clock.advance(10 * MINUTE_MS - 1);
  expect(children[0]?.isKilled).toBe(false);
  await clock.advance(1);
  expect([children[0]?.isKilled, queries.messages]).toEqual([true, []]);
  void ask();
  expect(children).toHaveLength(2);
});

test("a client that disconnects cancels its request; after a stop, no request is answered", async () => {
  const { children, queries, ask } = setUp();
  const leaving = new AbortController();
  const asked = ask(leaving.signal);
  leaving.abort();
  expect(children[0]?.sent.at(-1)).toEqual({ kind: "cancel", id: 1 });
  await queries.stop();
  expect(await asked).toEqual(unavailable);
  expect(await ask()).toEqual(unavailable);
  expect(children).toHaveLength(1);
});
