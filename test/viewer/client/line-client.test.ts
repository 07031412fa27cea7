import { createServer, type Server, type Socket } from "node:net";
import { afterEach, describe, expect, test } from "vitest";
import { systemClock } from "../../../core/base/clock.js";
import type { Address } from "../../../core/net/address.js";
import { CollectorUnreachable } from "../../../viewer/client/client.js";
import { sendLine } from "../../../viewer/client/line-client.js";
import { VirtualClock } from "../../support/virtual-clock.js";

const servers: Server[] = [];
const sockets = new Set<Socket>();

afterEach(() => {
  for (const socket of sockets) socket.destroy();
  for (const server of servers) server.close();
  sockets.clear();
  servers.length = 0;
});

async function serve(onConnection: (socket: Socket) => void): Promise<Address> {
  const server = createServer((socket) => {
    sockets.add(socket);
    socket.on("error", () => {});
    onConnection(socket);
  });
  servers.push(server);
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  const address = server.address();
  if (address === null || typeof address === "string") throw new Error("no port");
  return { host: "127.0.0.1", port: address.port };
}

const liveSignal = new AbortController().signal;

describe("a response", () => {
  test("is read until the peer closes, even if a character is split across chunks", async () => {
    const text = "<a>ü€😀</a>\n";
    const bytes = Buffer.from(text);
    let line = "";
    const address = await serve((socket) => {
      socket.on("data", (chunk) => {
        line += chunk;
        if (!line.endsWith("\n")) return;
        for (const byte of bytes) socket.write(Buffer.of(byte));
        socket.end();
      });
    });
    await expect(
      sendLine("grate:2/status", { address, clock: systemClock, totalLimitMs: 5_000, signal: liveSignal }),
    ).resolves.toBe(text);
    expect(line).toBe("grate:2/status\n");
  });
});

describe("a request fails", () => {
  const send = (address: Address, overrides: object = {}) =>
    sendLine("x", { address, clock: systemClock, totalLimitMs: 5_000, signal: liveSignal, ...overrides });

  test("when nothing is listening", async () => {
    const address = await serve(() => {});
    servers[0]?.close();
    await expect(send(address)).rejects.toThrow(CollectorUnreachable);
    await expect(send(address)).rejects.toThrow(/ECONNREFUSED/);
  });

  test("when the connection is closed without any data", async () => {
    const address = await serve((socket) => socket.end());
    await expect(send(address)).rejects.toThrow(CollectorUnreachable);
    await expect(send(address)).rejects.toThrow(/closed without a response; is this a collector's query port/);
  });

  test("when the response is not valid UTF-8", async () => {
    const address = await serve((socket) => socket.end(Buffer.of(0x3c, 0xff, 0x3e)));
    await expect(send(address)).rejects.toThrow(/not UTF-8/);
  });

  test("when the response exceeds the limit, closing the connection immediately", async () => {
    let onClosed: () => void = () => {};
    const wasClosed = new Promise<void>((resolve) => {
      onClosed = resolve;
    });
    const address = await serve((socket) => {
      socket.on("close", onClosed).resume();
      socket.write(Buffer.alloc(2_000, 0x20));
    });
    await expect(send(address, { bytesMax: 1_000 })).rejects.toThrow(/response exceeds 1000 bytes/);
    await wasClosed;
  });

  test("when the connection breaks mid-response", async () => {
    const address = await serve((socket) => {
      socket.write("<a>");
      socket.on("data", () => socket.resetAndDestroy());
    });
    await expect(send(address)).rejects.toThrow(CollectorUnreachable);
  });

  test("when it times out", async () => {
    const clock = new VirtualClock();
    let onRequestReceived: () => void = () => {};
    const connected = new Promise<void>((resolve) => {
      onRequestReceived = resolve;
    });
    const address = await serve((socket) => {
      socket.on("data", onRequestReceived);
      socket.write("<a>");
    });
    const pending = send(address, { clock, totalLimitMs: 20_000 });
    const outcome = expect(pending).rejects.toThrow(/no complete response within 20000 ms/);
    await connected;
    await clock.advance(20_000);
    await outcome;
    expect(clock.pendingTimers).toBe(0);
  });

  test("when the viewer stops", async () => {
    const controller = new AbortController();
    let onRequestReceived: () => void = () => {};
    const connected = new Promise<void>((resolve) => {
      onRequestReceived = resolve;
    });
    const address = await serve((socket) => void socket.on("data", onRequestReceived));
    const pending = send(address, { signal: controller.signal });
    const outcome = expect(pending).rejects.toThrow(/stopped/);
    await connected;
    controller.abort();
    await outcome;
    await expect(send(address, { signal: controller.signal })).rejects.toThrow(/stopped/);
  });
});
