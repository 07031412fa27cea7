/** Tests the collector's side of the query process. */

import { EventEmitter } from "node:events";
import { expect, test } from "vitest";
import type { QueryMessage, ResponsePart } from "../../../app/query-process/child.js";
import { QueryProcess } from "../../../app/query-process/parent.js";
import { collectorSchema } from "../../../collector/config.js";
import type { RecordSink } from "../../../collector/samples/log/segment-writer.js";
import type { DataRequest } from "../../../collector/serve/query-port/series-handlers.js";
import { silentLogger } from "../../../core/base/log.js";
import { MINUTE_MS } from "../../../core/model/util/duration.js";
import { NOW } from "../../../core/wire/query-port/index.js";
import { storageSchema } from "../../../storage/config.js";
import { VirtualClock } from "../../support/virtual-clock.js";

const REQUEST: DataRequest = { verb: "query", expression: "up", end: NOW };
const RESTARTING_MESSAGE = "the query process is restarting; try again in a few seconds";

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

  /** Receives all messages, including any that are sent in response. */
  receiveAll(): void {
    while (this.taken.length > 0) this.taken.shift()?.();
  }

  get kinds(): string[] {
    return this.sent.map(({ kind }) => kind);
  }

  emitMessage(part: ResponsePart): void {
    this.emit("message", part);
  }
}

/**
 * Sets up queries with fake child processes.
 * @param records sizes in bytes of the records that are queued for each new process
 */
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
    locationsVersion: () => 1,
    clock,
    logger: silentLogger,
    start: () => {
      const child = new FakeChild();
      children.push(child);
      return child as never;
    },
  });
  const sendRequest = async (signal = new AbortController().signal) => {
    const { error, build } = await queries.handle(REQUEST, signal, "10.0.0.1");
    return [error, [...build()].join("")];
  };
  return { clock, children, queries, ask: sendRequest };
}

const unavailable = ["unavailable", expect.stringContaining(RESTARTING_MESSAGE)];

test("starts a process on the first request and sends the required data before forwarding the request", async () => {
  const { children, ask: sendRequest } = setUp([10, 10]);
  expect(children).toHaveLength(0);
  const responses = [sendRequest(), sendRequest()];
  expect(children).toHaveLength(1);
  const [child = new FakeChild()] = children;
  expect(child.kinds).toEqual(["settings", "record", "record", "context", "request", "request"]);
  child.emitMessage({ id: 1, text: "long " });
  child.emitMessage({ id: 2, text: "short", end: { error: undefined } });
  child.emitMessage({ id: 1, text: "response", end: { error: "internal" } });
  expect(await Promise.all(responses)).toEqual([
    ["internal", "long response"],
    [undefined, "short"],
  ]);
});

test("applies backpressure when the process is slow, and sends the request after the data", () => {
  const { children, ask: sendRequest } = setUp([200_000, 200_000, 200_000]);
  void sendRequest();
  const [child = new FakeChild()] = children;
  expect(child.kinds).toEqual(["settings", "record", "record"]);
  child.receiveAll();
  expect(child.kinds.slice(3)).toEqual(["record", "context", "request"]);
});

test("when a process exits, fails only its pending requests and restarts it with backoff", async () => {
  const { clock, children, queries, ask: sendRequest } = setUp();
  for (const pauseMs of [1_000, 2_000, 4_000, 8_000, 10_000, 10_000]) {
    const pending = [sendRequest(), sendRequest()];
    children.at(-1)?.emit("exit", null, "SIGKILL");
    expect(await Promise.all(pending)).toEqual([unavailable, unavailable]);
    expect(queries.messages).toEqual(["the query process is restarting: it exited with SIGKILL"]);
    await clock.advance(pauseMs - 1);
    expect(await sendRequest()).toEqual(unavailable);
    await clock.advance(1);
    expect(queries.messages).toEqual([]);
  }
  expect(children).toHaveLength(6);
  void sendRequest();
  await clock.advance(MINUTE_MS);
  children.at(-1)?.emit("exit", 134, null);
  await clock.advance(1_000);
  expect(queries.messages).toEqual([]);
});

test("kills a process that does not respond within the request timeout", async () => {
  const { clock, children, ask: sendRequest } = setUp([200_000, 200_000, 200_000]);
  const pending = sendRequest();
  await clock.advance(44_999);
  expect(children[0]?.isKilled).toBe(false);
  await clock.advance(1);
  expect(children[0]?.isKilled).toBe(true);
  expect(await pending).toEqual(unavailable);
  await clock.advance(1_000);
  const secondResponse = sendRequest();
  children[1]?.receiveAll();
  children[1]?.emitMessage({ id: 2, text: "here", end: { error: undefined } });
  expect(await secondResponse).toEqual([undefined, "here"]);
});

test("shows store warnings until the next process starts", () => {
  const { children, queries, ask: sendRequest } = setUp();
  void sendRequest();
  children[0]?.emit("message", { warning: "a read found damage" });
  expect(queries.messages).toEqual(["a read found damage"]);
});

test("stops an idle process and restarts it immediately on demand", async () => {
  const { clock, children, queries, ask: sendRequest } = setUp();
  const pending = sendRequest();
  children[0]?.emitMessage({ id: 1, text: "", end: { error: undefined } });
  await pending;
  await clock.advance(10 * MINUTE_MS - 1);
  expect(children[0]?.isKilled).toBe(false);
  await clock.advance(1);
  expect([children[0]?.isKilled, queries.messages]).toEqual([true, []]);
  void sendRequest();
  expect(children).toHaveLength(2);
});

test("cancels a request when its client disconnects, and serves no requests after shutdown", async () => {
  const { children, queries, ask: sendRequest } = setUp();
  const controller = new AbortController();
  const pending = sendRequest(controller.signal);
  controller.abort();
  expect(children[0]?.sent.at(-1)).toEqual({ kind: "cancel", id: 1 });
  await queries.stop();
  expect(await pending).toEqual(unavailable);
  expect(await sendRequest()).toEqual(unavailable);
  expect(children).toHaveLength(1);
});
