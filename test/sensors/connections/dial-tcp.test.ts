/** Tests reading in large chunks, with a loopback server and a virtual clock. */
import { once } from "node:events";
import { createServer, type Server, type Socket } from "node:net";
import type { Duplex } from "node:stream";
import { afterEach, describe, expect, it } from "vitest";
import { type Clock, systemClock } from "../../../core/base/clock.js";
import { dialTcp } from "../../../sensors/connections/dial.js";
import { VirtualClock } from "../../support/virtual-clock.js";

let server: Server | undefined;
let stream: Duplex | undefined;

afterEach(() => {
  stream?.destroy();
  server?.close();
});

/** Opens a connection and returns both ends, along with an array that collects the received chunks. */
async function openConnection(clock: Clock) {
  server = createServer({ noDelay: true }).listen(0, "127.0.0.1");
  await once(server, "listening");
  const address = server.address();
  if (address === null || typeof address === "string") throw new Error("the server has no port");
  const accepted = once(server, "connection");
  const client = dialTcp(clock)({ host: "127.0.0.1", port: address.port });
  stream = client;
  const chunks: Buffer[] = [];
  client.on("data", (chunk: Buffer) => chunks.push(Buffer.from(chunk)));
  const [peer] = (await accepted) as [Socket];
  return { client, peer, chunks };
}

/** Like openConnection, but also reads the first chunk, which makes the client pause reading. */
async function openPausedConnection(first: string) {
  const clock = new VirtualClock();
  const ends = await openConnection(clock);
  const read = once(ends.client, "data");
  await send(ends.peer, first);
  await read;
  return { clock, ...ends };
}

/** Sends bytes and resolves once the kernel has made them available to the reader. */
function send(peer: Socket, bytes: string | Buffer): Promise<void> {
  return new Promise((resolve) => {
    peer.write(bytes, () => resolve());
  });
}

const toStrings = (chunks: readonly Buffer[]) => chunks.map(String);

describe("reading over TCP", () => {
  it("pauses for 2 ms after a small chunk to let the kernel buffer more data", async () => {
    const { clock, client, peer, chunks } = await openPausedConnection("one ");
    await send(peer, "two ");
    await send(peer, "three");
    await clock.advance(1);
    expect(toStrings(chunks)).toEqual(["one "]);
    const second = once(client, "data");
    await clock.advance(1);
    await second;
    expect(toStrings(chunks)).toEqual(["one ", "two three"]);
  });

  it("detects the end of the stream after a pause", async () => {
    const { clock, client, peer, chunks } = await openPausedConnection("all");
    const end = once(client, "end");
    peer.end();
    await clock.advance(2);
    await end;
    expect(toStrings(chunks)).toEqual(["all"]);
  });

  it("keeps data that arrived during a pause when the connection is then reset", async () => {
    const { clock, client, peer, chunks } = await openPausedConnection("one ");
    const error = new Promise<NodeJS.ErrnoException | undefined>((resolve) => {
      client.on("error", resolve).on("end", () => resolve(undefined));
    });
    await send(peer, "two");
    peer.resetAndDestroy();
    await once(peer, "close");
    await clock.advance(2);
    while (chunks.length < 2) await new Promise(setImmediate);
    await clock.advance(2);
    expect(toStrings(chunks)).toEqual(["one ", "two"]);
    expect((await error)?.code).toBe("ECONNRESET");
  });

  it("cleans up when closed during a pause", async () => {
    const { clock, client } = await openPausedConnection("one");
    client.destroy();
    await once(client, "close");
    await clock.advance(2);
    expect(clock.pendingTimers).toBe(0);
    expect(client.destroyed).toBe(true);
  });

  it("reads a large document completely, however it is split", async () => {
    const { client, peer, chunks } = await openConnection(systemClock);
    const document = Buffer.alloc(3_000_000, "0123456789abcdef-");
    const end = once(client, "end");
    for (let at = 0, size = 1; at < document.length; at += size, size = (size * 7 + 1) % 200_003) {
      await send(peer, document.subarray(at, at + size));
    }
    peer.end();
    await end;
    expect(Buffer.concat(chunks).equals(document)).toBe(true);
  });
});
