import { once } from "node:events";
import type { AddressInfo } from "node:net";
import { createServer } from "node:net";
import { afterEach, describe, expect, test } from "vitest";
import { Documents } from "../../../../collector/serve/ganglia/documents.js";
import { createDumpServer, type DumpOptions } from "../../../../collector/serve/ganglia/dump-server.js";
import { createLogger, silentLogger } from "../../../../core/base/log.js";
import { NetworkList } from "../../../../core/net/access-list.js";
import { openConnection, sendRequest, waitForClose, waitUntil } from "../../../support/loopback.js";
import { VirtualClock } from "../../../support/virtual-clock.js";

const SMALL_DOCUMENT = "<a/>\n".repeat(1_000);
/** A document that is larger than the kernel buffers on both sides. */
const LARGE_DOCUMENT = "<element/>".repeat(2_000_000);

let stop: (() => Promise<void>) | undefined;
afterEach(() => stop?.());

async function startServer(text: string, options: Partial<DumpOptions> = {}) {
  const clock = new VirtualClock();
  const documents = new Documents(clock);
  const server = createDumpServer({
    address: { host: "127.0.0.1", port: 0 },
    ganglia: { handle: (query) => ({ key: JSON.stringify(query), build: () => [text] }) },
    documents,
    clock,
    logger: silentLogger,
    ...options,
  });
  await server.start();
  stop = () => server.stop();
  return { clock, documents, server };
}

const { connections: NONE } = { connections: { answered: 0, refused: 0, busy: 0, rejected: 0, slow: 0, left: 0 } };

describe("a client receives the whole document, followed by EOF", () => {
  test.each<[string, string | Buffer]>([
    ["if it sends nothing", ""],
    ["if it sends an unexpected request", "GET / HTTP/1.0\r\n\r\n"],
    ["if it sends a large amount of data", Buffer.alloc(300_000, 1)],
  ])("%s", async (_what, request) => {
    const { server } = await startServer(SMALL_DOCUMENT);
    const { port } = server;
    if (request.length === 0) {
      const socket = await openConnection(port);
      let text = "";
      socket.setEncoding("utf8").on("data", (part) => {
        text += part;
      });
      await once(socket, "end");
      socket.end();
      expect(text).toBe(SMALL_DOCUMENT);
    } else {
      expect(await sendRequest(port, request)).toBe(SMALL_DOCUMENT);
    }
    await waitUntil(() => server.counters.clients === 0);
    expect(server.counters.connections).toEqual({ ...NONE, answered: 1 });
    expect(server.counters.sentBytes).toBe(SMALL_DOCUMENT.length);
  });

  test("even if the document is twenty megabytes", async () => {
    const { server } = await startServer(LARGE_DOCUMENT);
    expect((await sendRequest(server.port, "\n")).length).toBe(LARGE_DOCUMENT.length);
  });
});

describe("a slow or stalled client", () => {
  test("is dropped after a stall and does not delay others", async () => {
    const { server, clock, documents } = await startServer(LARGE_DOCUMENT);
    const stalled = await openConnection(server.port);
    stalled.pause();
    await waitUntil(() => server.counters.sentBytes > 0);
    expect((await sendRequest(server.port, "\n")).length).toBe(LARGE_DOCUMENT.length);
    await clock.advance(10_000);
    await waitUntil(() => server.counters.clients === 0);
    expect(server.counters.connections).toEqual({ ...NONE, answered: 1, slow: 1 });
    expect(documents.liveBytes).toBe(0);
    stalled.destroy();
  });

  test("is dropped after 30 s, even if it keeps reading slowly", async () => {
    const { server, clock } = await startServer(LARGE_DOCUMENT);
    const slowReader = await openConnection(server.port);
    slowReader.pause();
    await waitUntil(() => server.counters.sentBytes > 0);
    for (let round = 0; round < 3; round++) {
      const before = server.counters.sentBytes;
      await waitUntil(() => {
        slowReader.read();
        return server.counters.sentBytes > before;
      });
      // This is one second less than the stall timeout.
      await clock.advance(9_000);
      expect(server.counters.clients).toBe(1);
    }
    await clock.advance(3_000);
    await waitUntil(() => server.counters.connections.slow === 1);
    expect(server.counters.sentBytes).toBeLessThan(LARGE_DOCUMENT.length);
    slowReader.destroy();
  });
});

test("eventually disconnects a client that reads everything but never closes the connection", async () => {
  const { server, clock } = await startServer(SMALL_DOCUMENT);
  const lingering = await openConnection(server.port);
  lingering.resume();
  await once(lingering, "end");
  await waitUntil(() => server.counters.sentBytes === SMALL_DOCUMENT.length);
  expect(server.counters.clients).toBe(1);
  await clock.advance(5_000);
  await waitUntil(() => server.counters.clients === 0);
  expect(server.counters.connections).toEqual({ ...NONE, answered: 1 });
  lingering.destroy();
});

test("counts a client that disconnects halfway and releases its resources", async () => {
  const { server, clock, documents } = await startServer(LARGE_DOCUMENT);
  const abortingClient = await openConnection(server.port);
  abortingClient.pause();
  await waitUntil(() => server.counters.sentBytes > 0);
  abortingClient.resetAndDestroy();
  await waitUntil(() => server.counters.clients === 0);
  expect(server.counters.connections).toEqual({ ...NONE, left: 1 });
  await clock.advance(1_000);
  expect(documents.liveBytes).toBe(0);
  expect(clock.pendingTimers).toBe(0);
});

test("disconnects a client without a response when all slots are taken", async () => {
  const { server } = await startServer(LARGE_DOCUMENT, { clientsMax: 2 });
  const stalled = [await openConnection(server.port), await openConnection(server.port)];
  await waitUntil(() => server.counters.clients === 2);
  expect(await sendRequest(server.port, "\n")).toBe("");
  expect(server.counters.connections.busy).toBe(1);
  for (const socket of stalled) socket.destroy();
  await waitUntil(() => server.counters.clients === 0);
  expect((await sendRequest(server.port, "\n")).length).toBe(LARGE_DOCUMENT.length);
});

test("disconnects a client without a response when too much output is pending", async () => {
  const clock = new VirtualClock();
  let key = 0;
  const { server } = await startServer("", {
    documents: new Documents(clock, 1_000),
    ganglia: { handle: () => ({ key: String(key++), build: () => [LARGE_DOCUMENT] }) },
  });
  const stalled = await openConnection(server.port);
  await waitUntil(() => server.counters.sentBytes > 0);
  expect(await sendRequest(server.port, "\n")).toBe("");
  expect(server.counters.connections.busy).toBe(1);
  stalled.destroy();
});

test("disconnects and counts a disallowed peer without sending data, and logs it once a minute", async () => {
  const lines: string[] = [];
  const logger = createLogger("test", "warn", { write: (line) => void lines.push(line) });
  const { server } = await startServer(SMALL_DOCUMENT, { access: new NetworkList([], "serve.allow"), logger });
  for (let i = 0; i < 5; i++) expect(await sendRequest(server.port, "\n")).toBe("");
  expect(server.counters.connections).toEqual({ ...NONE, refused: 5 });
  expect(lines.length).toBe(1);
  expect(JSON.parse(lines[0] ?? "")).toMatchObject({ port: "dump", peer: "127.0.0.1" });
});

test("fails only the affected connection when a document cannot be built", async () => {
  const errors: string[] = [];
  const logger = createLogger("test", "error", { write: (line) => void errors.push(line) });
  let broken = true;
  const build = () => {
    if (broken) throw new Error("BUG: no");
    return [SMALL_DOCUMENT];
  };
  const { server } = await startServer(SMALL_DOCUMENT, { logger, ganglia: { handle: () => ({ key: "k", build }) } });
  expect(await sendRequest(server.port, "\n")).toBe("");
  expect(errors.join()).toContain("BUG: no");
  broken = false;
  expect(await sendRequest(server.port, "\n")).toBe(SMALL_DOCUMENT);
});

describe("port lifecycle", () => {
  test("stop() disconnects clients immediately, cancels all timers, and is idempotent", async () => {
    const { server, clock, documents } = await startServer(LARGE_DOCUMENT);
    const stalled = await openConnection(server.port);
    await waitUntil(() => server.counters.sentBytes > 0);
    const closed = waitForClose(stalled);
    await server.stop();
    await closed;
    await server.stop();
    documents.close();
    await waitUntil(() => server.counters.clients === 0);
    expect(clock.pendingTimers).toBe(0);
    await expect(openConnection(server.port)).rejects.toThrow("ECONNREFUSED");
  });

  test("stop() before start() is a no-op", async () => {
    const { server } = await startServer(SMALL_DOCUMENT);
    await server.stop();
    await expect(server.stop()).resolves.toBeUndefined();
  });

  test("fails with a one-line error naming the port and a remedy when the port is in use", async () => {
    const portHolder = createServer().listen(0, "127.0.0.1");
    await once(portHolder, "listening");
    const { port } = portHolder.address() as AddressInfo;
    await expect(startServer(SMALL_DOCUMENT, { address: { host: "127.0.0.1", port } })).rejects.toThrow(
      `cannot listen on 127.0.0.1:${port} (serve.dump): the port is in use (perhaps by another Grate instance or gmetad); ` +
        "stop that process or choose another port",
    );
    portHolder.close();
  });

  test("fails with a one-line error when the address is not local", async () => {
    await expect(startServer(SMALL_DOCUMENT, { address: { host: "192.0.2.1", port: 0 } })).rejects.toThrow(
      "cannot listen on 192.0.2.1:0 (serve.dump): this machine has no such address",
    );
  });
});
