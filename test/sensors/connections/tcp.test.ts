/** Tests misbehaving peers, over loopback when the exact bytes matter and in memory when timing matters. */
import { connect, createServer, type Server, type Socket } from "node:net";
import { type Duplex, PassThrough } from "node:stream";
import { gzipSync } from "node:zlib";
import { afterEach, describe, expect, it } from "vitest";
import { systemClock } from "../../../core/base/clock.js";
import type { Address } from "../../../core/net/address.js";
import { createTcpFetch, type FetchRequest } from "../../../sensors/connections/tcp.js";
import { VirtualClock } from "../../support/virtual-clock.js";

const servers: Server[] = [];

afterEach(() => {
  for (const server of servers.splice(0)) server.close();
});

/** Starts a loopback server that passes each connection to `onConnection`. */
function serve(onConnection: (socket: Socket) => void): Promise<Address> {
  const server = createServer((socket) => {
    socket.on("error", () => {});
    onConnection(socket);
  });
  servers.push(server);
  return new Promise((resolve) => {
    server.listen(0, "127.0.0.1", () => {
      const address = server.address();
      if (address === null || typeof address === "string") throw new Error("the server has no port");
      resolve({ host: "127.0.0.1", port: address.port });
    });
  });
}

function createRequest(address: Address, changes: Partial<FetchRequest> = {}): FetchRequest {
  return {
    address,
    connectTimeoutMs: 5_000,
    timeoutMs: 30_000,
    sizeLimitBytes: 2 ** 20,
    signal: new AbortController().signal,
    ...changes,
  };
}

const fetchReal = createTcpFetch(systemClock);
const toText = (bytes: Uint8Array) => Buffer.from(bytes).toString();

describe("fetch over loopback", () => {
  it("reads to the end of the stream", async () => {
    const address = await serve((socket) => socket.end("<GANGLIA_XML/>"));
    expect(toText((await fetchReal(createRequest(address))).bytes)).toBe("<GANGLIA_XML/>");
  });

  it("keeps the data that a peer sent before resetting the connection without reading the request", async () => {
    let hangUp = () => {};
    const address = await serve((socket) => {
      hangUp = () => socket.resetAndDestroy();
      socket.write("<GANGLIA_XML>");
    });
    // Hang up only once the first bytes have arrived, because a reset may overtake them.
    const fetch = createTcpFetch(systemClock, (to) => connect(to.port, to.host).once("data", () => hangUp()));
    const { bytes } = await fetch(createRequest(address, { request: "/?filter=summary\n" }));
    expect(toText(bytes)).toBe("<GANGLIA_XML>");
  });

  it("sends only the request once connected", async () => {
    const seen: Buffer[] = [];
    const address = await serve((socket) => {
      socket.on("data", (chunk) => {
        seen.push(chunk);
        if (Buffer.concat(seen).includes("\n")) socket.end("<GANGLIA_XML/>");
      });
    });
    const { bytes, receivedBytes } = await fetchReal(createRequest(address, { request: "/?filter=summary\n" }));
    expect([toText(bytes), receivedBytes, toText(Buffer.concat(seen))]).toEqual([
      "<GANGLIA_XML/>",
      14,
      "/?filter=summary\n",
    ]);
  });

  it("joins chunks", async () => {
    const address = await serve((socket) => {
      for (let i = 0; i < 1_000; i++) socket.write(`piece ${i}\n`);
      socket.end();
    });
    const { bytes } = await fetchReal(createRequest(address));
    expect(toText(bytes)).toBe(Array.from({ length: 1_000 }, (_, i) => `piece ${i}\n`).join(""));
  });

  it("returns an empty result when the peer sends no data", async () => {
    const address = await serve((socket) => socket.end());
    expect((await fetchReal(createRequest(address))).bytes.length).toBe(0);
  });

  it("decompresses gzip", async () => {
    const document = "<GANGLIA_XML>".repeat(10_000);
    const address = await serve((socket) => socket.end(gzipSync(document)));
    const { bytes, receivedBytes } = await fetchReal(createRequest(address));
    expect([toText(bytes), receivedBytes]).toEqual([document, gzipSync(document).length]);
  });

  it("rejects gzip data that decompresses to more than the limit", async () => {
    const compressed = gzipSync(Buffer.alloc(2 ** 20 + 1));
    const address = await serve((socket) => socket.end(compressed));
    await expect(fetchReal(createRequest(address))).rejects.toThrow(
      `Cannot decompress the gzip stream from 127.0.0.1:${address.port} (${compressed.length} bytes): the decompressed size exceeds the limit of 1048576 bytes`,
    );
  });

  it.each([
    ["truncated", (compressed: Buffer) => compressed.subarray(0, compressed.length / 2)],
    ["corrupted", (compressed: Buffer) => Buffer.from(compressed.map((byte, i) => (i === 40 ? byte ^ 0xff : byte)))],
    ["only a partial header", (compressed: Buffer) => compressed.subarray(0, 2)],
  ])("rejects gzip data that is %s", async (_, corrupt) => {
    const compressed = gzipSync(Buffer.from(Array.from({ length: 5_000 }, (_, i) => (i * i) % 251)));
    const address = await serve((socket) => socket.end(corrupt(compressed)));
    await expect(fetchReal(createRequest(address))).rejects.toThrow(
      "Cannot decompress the gzip stream from 127.0.0.1:",
    );
  });

  it("reports an error when nothing is listening", async () => {
    const address = await serve(() => {});
    await new Promise((resolve) => servers.pop()?.close(resolve));
    await expect(fetchReal(createRequest(address))).rejects.toThrow(
      `Cannot connect to 127.0.0.1:${address.port}: connection refused (nothing is listening on that port)`,
    );
  });

  it("reports an unknown host name", async () => {
    await expect(fetchReal(createRequest({ host: "no-such-host.invalid", port: 8649 }))).rejects.toThrow(
      /^Cannot connect to no-such-host.invalid:8649: (no such host name|the name server is not responding)$/,
    );
  });

  it("reports an error when the peer hangs up", async () => {
    let hangUp = () => {};
    const address = await serve((socket) => {
      hangUp = () => socket.resetAndDestroy();
      socket.write("<GANGLIA_XML>");
    });
    // Hang up only once the first bytes have arrived, because a reset may overtake them.
    const fetch = createTcpFetch(systemClock, (to) => connect(to.port, to.host).once("data", () => hangUp()));
    await expect(fetch(createRequest(address))).rejects.toThrow(
      `Cannot read 127.0.0.1:${address.port}: read ECONNRESET, 13 bytes received`,
    );
  });

  it("aborts an endless stream at the size limit", async () => {
    let sentBytes = 0;
    const block = Buffer.alloc(2 ** 16, "x");
    const address = await serve((socket) => {
      const pump = () => {
        // The peer would send 200 MB if the client did not hang up.
        while (!socket.destroyed && sentBytes < 200 * 2 ** 20) {
          sentBytes += block.length;
          if (!socket.write(block)) return void socket.once("drain", pump);
        }
        socket.end();
      };
      pump();
    });
    await expect(fetchReal(createRequest(address, { sizeLimitBytes: 10 * 2 ** 20 }))).rejects.toThrow(
      `Cannot read 127.0.0.1:${address.port}: response exceeds the limit of 10485760 bytes`,
    );
    expect(sentBytes).toBeLessThan(100 * 2 ** 20);
  });
});

describe("fetch in memory", () => {
  function setUpInMemory() {
    const clock = new VirtualClock();
    const streams: PassThrough[] = [];
    const dial = (): Duplex => {
      const stream = new PassThrough();
      streams.push(stream);
      return stream;
    };
    return { clock, fetch: createTcpFetch(clock, dial), streams };
  }
  const PEER = { host: "10.0.0.1", port: 8649 };

  it("reports the arrival time of the first byte", async () => {
    const { clock, fetch, streams } = setUpInMemory();
    const fetched = fetch(createRequest(PEER));
    const [stream] = streams;
    await clock.advance(1_000);
    stream?.emit("connect");
    await clock.advance(500);
    stream?.write("<GANGLIA");
    await clock.advance(4_000);
    stream?.end("_XML/>");
    expect((await fetched).receivedMs).toBe(1_700_000_000_000 + 1_500);
    expect(toText((await fetched).bytes)).toBe("<GANGLIA_XML/>");
    expect(clock.pendingTimers).toBe(0);
  });

  it("gives up connecting after the timeout", async () => {
    const { clock, fetch, streams } = setUpInMemory();
    const failed = expect(fetch(createRequest(PEER))).rejects.toThrow(
      "Cannot connect to 10.0.0.1:8649: no response within 5s",
    );
    await clock.advance(5_000);
    await failed;
    expect(streams[0]?.destroyed).toBe(true);
    expect(clock.pendingTimers).toBe(0);
  });

  it("gives up on a peer that accepts the connection and stays silent", async () => {
    const { clock, fetch, streams } = setUpInMemory();
    const failed = expect(fetch(createRequest(PEER))).rejects.toThrow(
      "Cannot read 10.0.0.1:8649: connected, but received nothing within 30s: is this a query port such as 8652 or 8662, which waits for a request?",
    );
    await clock.advance(4_000);
    streams[0]?.emit("connect");
    await clock.advance(25_999);
    expect(streams[0]?.destroyed).toBe(false);
    await clock.advance(1);
    await failed;
    expect(streams[0]?.destroyed).toBe(true);
  });

  it("does not mention query ports if a request was sent and got no response", async () => {
    const { clock, fetch, streams } = setUpInMemory();
    const failed = expect(fetch(createRequest(PEER, { request: "" }))).rejects.toThrow(
      "Cannot read 10.0.0.1:8649: timed out after 30s, 0 bytes received",
    );
    streams[0]?.emit("connect");
    await clock.advance(30_000);
    await failed;
  });

  it("times out ten seconds after a peer stalls mid-document, even if the overall deadline is later", async () => {
    const { clock, fetch, streams } = setUpInMemory();
    const failed = expect(fetch(createRequest(PEER))).rejects.toThrow(
      "Cannot read 10.0.0.1:8649: stalled for 10s after 8 bytes",
    );
    streams[0]?.emit("connect");
    await clock.advance(7_000);
    streams[0]?.write("<GANGLIA");
    await clock.advance(9_999);
    expect(streams[0]?.destroyed).toBe(false);
    await clock.advance(1);
    await failed;
    expect(clock.pendingTimers).toBe(0);
  });

  it("waits for a peer that pauses for less than ten seconds", async () => {
    const { clock, fetch, streams } = setUpInMemory();
    const fetched = fetch(createRequest(PEER));
    streams[0]?.emit("connect");
    await clock.advance(9_000);
    for (const chunk of ["<GANGLIA", "_XML", "/>"]) {
      streams[0]?.write(chunk);
      await clock.advance(6_500);
    }
    streams[0]?.end();
    expect(toText((await fetched).bytes)).toBe("<GANGLIA_XML/>");
  });

  it("gives up on a peer that sends one byte per second", async () => {
    const { clock, fetch, streams } = setUpInMemory();
    const failed = expect(fetch(createRequest(PEER))).rejects.toThrow(
      "Cannot read 10.0.0.1:8649: timed out after 30s, 29 bytes received",
    );
    streams[0]?.emit("connect");
    for (let i = 0; i < 29; i++) {
      await clock.advance(1_000);
      streams[0]?.write("x");
    }
    await clock.advance(1_000);
    await failed;
  });

  it("stops immediately when aborted", async () => {
    const { clock, fetch, streams } = setUpInMemory();
    const abort = new AbortController();
    const failed = expect(fetch(createRequest(PEER, { signal: abort.signal }))).rejects.toThrow(
      "Cancelled while reading",
    );
    streams[0]?.emit("connect");
    abort.abort();
    await failed;
    expect(streams[0]?.destroyed).toBe(true);
    expect(clock.pendingTimers).toBe(0);
  });

  it("does not connect when already aborted", async () => {
    const { fetch, streams } = setUpInMemory();
    await expect(fetch(createRequest(PEER, { signal: AbortSignal.abort() }))).rejects.toThrow(
      "Cancelled before reading",
    );
    expect(streams).toEqual([]);
  });

  it("survives an error after the end of the stream", async () => {
    const { fetch, streams } = setUpInMemory();
    const fetched = fetch(createRequest(PEER));
    streams[0]?.emit("connect");
    streams[0]?.end("x");
    await fetched;
    expect(() => streams[0]?.emit("error", new Error("late"))).not.toThrow();
  });

  it("reports a connection that was closed prematurely", async () => {
    const { fetch, streams } = setUpInMemory();
    const failed = expect(fetch(createRequest(PEER))).rejects.toThrow(
      "connection closed prematurely, 0 bytes received",
    );
    streams[0]?.emit("connect");
    streams[0]?.destroy();
    await failed;
  });
});
