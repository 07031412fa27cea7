import { expect, test } from "vitest";
import { type Document, Documents } from "../../../../collector/serve/ganglia/documents.js";
import { VirtualClock } from "../../../support/virtual-clock.js";

const countBytes = (document: Document | undefined) => document && Buffer.concat(document.chunks).length;

function setUp(liveBytesMax?: number) {
  const clock = new VirtualClock();
  let built = 0;
  const documents = new Documents(clock, liveBytesMax);
  const build = (bytes: number) => () => {
    built++;
    return ["x".repeat(bytes)];
  };
  return { clock, documents, build, built: () => built };
}

test("assembles a complete document regardless of chunk sizes", () => {
  const { documents } = setUp();
  const chunks = Array.from({ length: 5_000 }, (_, i) => `<a>${i}</a>\n`.repeat(i % 7));
  const document = documents.open(undefined, () => chunks, "loopback");
  expect(Buffer.concat(document?.chunks ?? []).toString()).toBe(chunks.join(""));
  expect(countBytes(document)).toBe(chunks.join("").length);
  expect(document?.chunks.length).toBeGreaterThan(1);
});

test("clients that make the same request within a second get the same bytes", async () => {
  const { clock, documents, build, built } = setUp();
  const first = documents.open("k", build(10), "loopback");
  const second = documents.open("k", build(10), "loopback");
  expect(second?.chunks).toBe(first?.chunks);
  documents.open("other", build(10), "loopback");
  expect(built()).toBe(2);
  await clock.advance(1_000);
  documents.open("k", build(10), "loopback");
  expect(built()).toBe(3);
});

test("counts a document toward memory usage once, until all readers finish and its cache entry expires", async () => {
  const { clock, documents, build } = setUp();
  const first = documents.open("k", build(10), "loopback");
  const second = documents.open("k", build(10), "loopback");
  expect(documents.liveBytes).toBe(10);
  first?.release();
  first?.release();
  await clock.advance(1_000);
  expect(documents.liveBytes).toBe(10);
  second?.release();
  expect(documents.liveBytes).toBe(0);
});

test("refuses to open documents beyond the memory limit until one is released", () => {
  const { documents, build, built } = setUp(100);
  const large = documents.open(undefined, build(60), "loopback");
  expect(documents.open(undefined, build(60), "loopback")).toBeUndefined();
  expect(countBytes(documents.open(undefined, build(36), "10.0.0.1"))).toBe(36);
  expect(countBytes(documents.open(undefined, build(4), "10.0.0.2"))).toBe(4);
  expect(built()).toBe(4);
  expect(documents.open(undefined, build(1), "loopback")).toBeUndefined();
  expect(built()).toBe(4);
  large?.release();
  expect(countBytes(documents.open(undefined, build(50), "loopback"))).toBe(50);
});

test("the private socket has a reserve when other clients hold all memory", () => {
  const { documents, build } = setUp(100);
  documents.open(undefined, build(100), "loopback");
  expect(countBytes(documents.open(undefined, build(60), ""))).toBe(60);
  expect(documents.open(undefined, build(1), "")).toBeUndefined();
});

test("allows only one oversized document at a time", () => {
  const { documents, build } = setUp(100);
  expect(countBytes(documents.open(undefined, build(500), "loopback"))).toBe(500);
  expect(documents.open(undefined, build(1), "loopback")).toBeUndefined();
});

test("reserves a tenth of the memory limit for other clients when one client is slow", () => {
  const { documents, build } = setUp(100);
  const first = documents.open(undefined, build(50), "10.0.0.1");
  documents.open(undefined, build(40), "10.0.0.1");
  expect(documents.open(undefined, build(5), "10.0.0.1")).toBeUndefined();
  expect(countBytes(documents.open(undefined, build(5), "10.0.0.2"))).toBe(5);
  first?.release();
  expect(countBytes(documents.open(undefined, build(40), "10.0.0.1"))).toBe(40);
});

test("a client that requests many documents does not delay another that requests one", async () => {
  const { documents } = setUp();
  const built: string[] = [];
  const request = (client: string) => documents.enqueue(client, () => built.push(client));
  await Promise.all(["greedy", "greedy", "greedy", "greedy", "modest"].map(request));
  expect(built).toEqual(["greedy", "modest", "greedy", "greedy", "greedy"]);
});

test("opens short documents regardless of memory usage", () => {
  const { documents, build } = setUp(100);
  documents.open(undefined, build(100), "loopback");
  expect(documents.openSmall(build(5)).chunks.length).toBe(1);
  expect(documents.liveBytes).toBe(100);
});

test("cancels all timers on close", () => {
  const { clock, documents, build } = setUp();
  documents.open("k", build(1), "loopback");
  documents.close();
  expect(clock.pendingTimers).toBe(0);
});

test("does not retain memory when building a document fails", () => {
  const { documents } = setUp();
  const fail = () => {
    throw new Error("no");
  };
  expect(() => documents.open("k", fail, "loopback")).toThrow("no");
  expect(documents.liveBytes).toBe(0);
});
