import { PassThrough } from "node:stream";
import { describe, expect, it } from "vitest";
import { createTcpFetch, ReceiveBuffer } from "../../../sensors/connections/tcp.js";
import { VirtualClock } from "../../support/virtual-clock.js";

const KIB = 1_024;
const createBytes = (length: number, value: number) => new Uint8Array(length).fill(value);

describe("receive buffer", () => {
  it("joins chunks of any size", () => {
    const buffer = new ReceiveBuffer();
    const expected: number[] = [];
    for (const length of [0, 1, 64 * KIB - 2, 1, 1, 200 * KIB, 3]) {
      const chunk = createBytes(length, expected.length % 251);
      buffer.append(chunk);
      for (const byte of chunk) expected.push(byte);
    }
    expect(Buffer.from(buffer.bytes()).equals(Uint8Array.from(expected))).toBe(true);
  });

  it("does not retain data from the previous document", () => {
    const buffer = new ReceiveBuffer();
    buffer.append(createBytes(100, 1));
    buffer.clear();
    expect(buffer.bytes()).toHaveLength(0);
    buffer.append(createBytes(3, 2));
    expect([...buffer.bytes()]).toEqual([2, 2, 2]);
  });

  it("reuses its memory for the next document and shrinks after a much smaller document", () => {
    const buffer = new ReceiveBuffer();
    const receiveAndGetMemory = (length: number) => {
      buffer.clear();
      buffer.append(createBytes(length, 1));
      return buffer.bytes().buffer.byteLength;
    };
    expect(receiveAndGetMemory(1_000 * KIB)).toBe(1_024 * KIB);
    expect(receiveAndGetMemory(500 * KIB)).toBe(1_024 * KIB);
    expect(receiveAndGetMemory(100 * KIB)).toBe(1_024 * KIB);
    expect(receiveAndGetMemory(100 * KIB)).toBe(128 * KIB);
  });
});

describe("fetch result", () => {
  const request = {
    address: { host: "a", port: 1 },
    connectTimeoutMs: 1_000,
    timeoutMs: 1_000,
    sizeLimitBytes: KIB,
    signal: new AbortController().signal,
  };

  it("copies each chunk, because the chunk's memory is reused after the data event", async () => {
    const stream = new PassThrough();
    const fetch = createTcpFetch(new VirtualClock(), () => stream);
    const fetched = fetch(request);
    stream.emit("connect");
    const chunk = Buffer.from("first ");
    stream.emit("data", chunk);
    chunk.write("second");
    stream.emit("data", chunk);
    stream.emit("end");
    expect(Buffer.from((await fetched).bytes).toString()).toBe("first second");
  });

  it("is not affected by a concurrent fetch", async () => {
    const streams: PassThrough[] = [];
    const fetch = createTcpFetch(new VirtualClock(), () => {
      const stream = new PassThrough();
      streams.push(stream);
      return stream;
    });
    const pending = [fetch(request), fetch(request)];
    for (const [i, stream] of streams.entries()) {
      stream.emit("connect");
      stream.emit("data", Buffer.from(`document ${i}`));
    }
    for (const stream of streams) stream.emit("end");
    const texts = (await Promise.all(pending)).map(({ bytes }) => Buffer.from(bytes).toString());
    expect(texts).toEqual(["document 0", "document 1"]);
  });
});
