/** Tests the poller with in-memory peers. Real connections are tested in connections/tcp.test.ts. */
import { describe, expect, it } from "vitest";
import { GrateError } from "../../../core/base/errors.js";
import type { Address } from "../../../core/net/address.js";
import type { GangliaXmlConfig } from "../../../sensors/config.js";
import type { Fetch, FetchRequest } from "../../../sensors/connections/tcp.js";
import { GangliaXmlPoller } from "../../../sensors/ganglia/xml-poller.js";
import { readVersionFixture } from "../../support/ganglia-documents.js";
import { VirtualClock } from "../../support/virtual-clock.js";
import { buildGmondDocument } from "../support/ganglia-xml.js";
import { createRecordingLogger } from "../support/logger.js";
import { RecordingSink } from "../support/recording-sink.js";

const START_MS = 1_700_000_000_000;
const A: Address = { host: "a", port: 8649 };
const B: Address = { host: "b", port: 8649 };

type Peer = (request: FetchRequest) => Promise<string>;

function setUp(peers: Record<string, Peer>, changes: Partial<GangliaXmlConfig> = {}) {
  const clock = new VirtualClock(START_MS);
  const sink = new RecordingSink();
  const { logger, lines } = createRecordingLogger();
  const fetches: { host: string; atMs: number }[] = [];
  const fetch: Fetch = async (request) => {
    const { host } = request.address;
    fetches.push({ host, atMs: clock.monotonicMs() });
    const receivedMs = clock.nowMs();
    const bytes = Buffer.from((await peers[host]?.(request)) ?? "");
    return { bytes, receivedBytes: bytes.length, receivedMs };
  };
  const config: GangliaXmlConfig = {
    name: "khab",
    type: "ganglia-xml",
    address: [A],
    every: 15_000,
    "connect-timeout": 5_000,
    timeout: 30_000,
    "size-limit": 2 ** 27,
    take: "detail",
    ...changes,
  };
  const poller = new GangliaXmlPoller(config, { sink, clock, logger }, fetch);
  const listPolledHosts = () => fetches.map(({ host }) => host).join("");
  return { clock, sink, lines, fetches, listPolledHosts, poller };
}

/** Simulates a gmond with two hosts, an accurate clock and increasing values. */
function createFakeGmond(clock: () => VirtualClock): Peer {
  let polls = 0;
  return async () => {
    polls++;
    const localtimeS = Math.floor(clock().nowMs() / 1_000);
    return buildGmondDocument("khab", localtimeS, [
      { name: "node1", metrics: { load_one: polls } },
      { name: "node2", tn: 7 },
    ]);
  };
}

const down: Peer = () => Promise.reject(new GrateError("Cannot connect: connection refused"));

const SKIPPED = "collection took longer than the interval";

describe("poller", () => {
  it("emits one frame per poll", async () => {
    const peer = createFakeGmond(() => clock);
    const { clock, sink, poller, lines } = setUp({ a: peer });
    await poller.start();
    await clock.advance(0);
    expect(sink.frames).toEqual([
      {
        cluster: "khab",
        source: "khab",
        timeMs: START_MS,
        seen: { node1: START_MS, node2: START_MS - 7_000 },
        cells: [
          { host: "node1", metric: "load_one", value: 1, timeMs: START_MS, decimals: 0 },
          { host: "node2", metric: "load_one", value: 0.5, timeMs: START_MS, decimals: 2 },
        ],
      },
    ]);
    expect(poller.health()).toEqual({
      name: "khab",
      type: "ganglia-xml",
      state: "ok",
      message: "",
      lastFrameMs: START_MS,
      frames: 1,
      failures: 0,
      malformed: 0,
      skewMs: 0,
      address: "a:8649",
      receivedBytes: buildGmondDocument("khab", START_MS / 1_000, [
        { name: "node1", metrics: { load_one: 1 } },
        { name: "node2", tn: 7 },
      ]).length,
    });
    expect(lines.map(({ level, msg, address, hosts }) => ({ level, msg, address, hosts }))).toEqual([
      { level: "info", msg: "polling", address: "a:8649", hosts: 2 },
    ]);
    await poller.stop();
  });

  it("keeps its schedule however long a poll takes", async () => {
    const { clock, fetches, poller, lines } = setUp({
      a: async () => {
        await new Promise<void>((resolve) => clock.setTimer(resolve, 3_000));
        return buildGmondDocument("khab", Math.floor(clock.nowMs() / 1_000), []);
      },
    });
    await poller.start();
    await clock.advance(120_000);
    const [, first = 0, ...later] = fetches.map(({ atMs }) => atMs);
    expect(later.length).toBeGreaterThanOrEqual(5);
    expect(later).toEqual(later.map((_, i) => first + (i + 1) * 15_000));
    expect(lines.filter(({ msg }) => msg === SKIPPED)).toEqual([]);
    await poller.stop();
  });

  it("skips and counts polls that are missed because of a slow poll", async () => {
    const { clock, fetches, poller, lines } = setUp({
      a: async () => {
        await new Promise<void>((resolve) => clock.setTimer(resolve, 40_000));
        return buildGmondDocument("khab", Math.floor(clock.nowMs() / 1_000), []);
      },
    });
    await poller.start();
    await clock.advance(61_000);
    expect(fetches.length).toBe(2);
    const [skipped, ...further] = lines.filter(({ msg }) => msg === SKIPPED);
    expect(skipped?.["ticks"]).toBeGreaterThanOrEqual(2);
    expect(further).toEqual([]);
    const stopped = poller.stop();
    await clock.advance(40_000);
    await stopped;
  });

  it("reports the failing address and the reason once a minute, and then recovers", async () => {
    let peer: Peer = down;
    const { clock, sink, poller, lines } = setUp({ a: (request) => peer(request) });
    await poller.start();
    await clock.advance(50_000);
    const { failures } = poller.health();
    expect(failures).toBeGreaterThanOrEqual(3);
    expect(poller.health()).toMatchObject({ state: "failing", message: "Cannot connect: connection refused" });
    expect(lines.filter(({ level }) => level === "warn")).toMatchObject([
      { msg: "poll failed", source: "khab", address: "a:8649", fault: "Cannot connect: connection refused" },
    ]);
    peer = createFakeGmond(() => clock);
    await clock.advance(15_000);
    expect(poller.health()).toMatchObject({ state: "ok", message: "", failures });
    expect(sink.frames).toHaveLength(1);
    await poller.stop();
  });

  it("fails over to the next address and fails back after twenty polls", async () => {
    let a: Peer = down;
    const { clock, listPolledHosts, poller } = setUp(
      { a: (request) => a(request), b: createFakeGmond(() => clock) },
      { address: [A, B] },
    );
    await poller.start();
    await clock.advance(0);
    expect(listPolledHosts()).toBe("ab");
    expect(poller.health()).toMatchObject({ state: "ok", address: "b:8649", failures: 0 });
    a = createFakeGmond(() => clock);
    while (poller.health().address === "b:8649" && listPolledHosts().length < 100) await clock.advance(15_000);
    expect(listPolledHosts()).toBe(`ab${"b".repeat(19)}a`);
    expect(poller.health()).toMatchObject({ state: "ok", address: "a:8649" });
    await poller.stop();
  });

  it("stays on the fallback address while the preferred address is still down", async () => {
    const { clock, listPolledHosts, poller } = setUp({ a: down, b: createFakeGmond(() => clock) }, { address: [A, B] });
    await poller.start();
    while (listPolledHosts().length < 25) await clock.advance(15_000);
    expect(listPolledHosts()).toBe(`ab${"b".repeat(19)}abbb`);
    expect(poller.health()).toMatchObject({ state: "ok", address: "b:8649", failures: 0 });
    await poller.stop();
  });

  it("reports all errors when every address fails", async () => {
    const unreachable: Peer = () => Promise.reject(new GrateError("b is away"));
    const { clock, poller } = setUp({ a: down, b: unreachable }, { address: [A, B] });
    await poller.start();
    await clock.advance(0);
    expect(poller.health().message).toBe("Cannot connect: connection refused; b is away");
    await poller.stop();
  });

  it("keeps the data from a truncated document and tries the next address", async () => {
    const whole = buildGmondDocument("khab", START_MS / 1_000, [{ name: "node1" }, { name: "node2" }]);
    const truncated = whole.slice(0, whole.indexOf('<HOST NAME="node2"') + 30);
    const { clock, sink, poller, lines } = setUp(
      { a: async () => truncated, b: async () => whole },
      { address: [A, B] },
    );
    await poller.start();
    await clock.advance(0);
    expect(sink.frames.map((frame) => Object.keys(frame.seen))).toEqual([["node1"], ["node1", "node2"]]);
    expect(lines.find(({ msg }) => msg === "poll failed")).toMatchObject({
      address: "a:8649",
      fault: "Cannot read all of a:8649: the response ended after 1 hosts",
    });
    expect(poller.health()).toMatchObject({ state: "ok", address: "b:8649" });
    await poller.stop();
  });

  it("counts and reports a malformed host and still reads the other hosts", async () => {
    const whole = buildGmondDocument("khab", START_MS / 1_000, [
      { name: "node1" },
      { name: "node2" },
      { name: "node3" },
    ]);
    const { clock, sink, poller, lines } = setUp({ a: async () => whole.replace('NAME="node2"', 'NAME=""') });
    await poller.start();
    await clock.advance(0);
    expect(Object.keys(sink.frames[0]?.seen ?? {})).toEqual(["node1", "node3"]);
    expect(poller.health()).toMatchObject({ state: "ok", malformed: 1 });
    const logged = lines.find(({ msg }) => msg === "parts of a document were skipped");
    expect(logged).toMatchObject({ source: "khab", address: "a:8649", malformed: 1 });
    expect(logged?.["faults"]).toHaveLength(1);
    await poller.stop();
  });

  it("counts a persistent error on every poll and logs it once a minute", async () => {
    const whole = buildGmondDocument("khab", START_MS / 1_000, [{ name: "node1" }, { name: "node2" }]);
    const { clock, poller, lines } = setUp({ a: async () => whole.replace('NAME="node2"', 'NAME=""') });
    await poller.start();
    await clock.advance(10 * 60_000 - 1);
    const logged = lines.filter(({ msg }) => msg === "parts of a document were skipped");
    expect(poller.health()).toMatchObject({ frames: 40, failures: 0, malformed: 40 });
    expect(logged.map(({ suppressed }) => suppressed)).toEqual([undefined, ...Array(9).fill(3)]);
    await poller.stop();
  });

  it("counts an unreachable peer on every poll and logs it once a minute", async () => {
    const { clock, poller, lines } = setUp({ a: down });
    await poller.start();
    await clock.advance(10 * 60_000 - 1);
    expect(poller.health()).toMatchObject({ frames: 0, failures: 40, malformed: 0 });
    expect(lines.filter(({ level }) => level === "warn")).toHaveLength(10);
    await poller.stop();
  });

  it.each([
    [
      "nothing",
      "",
      "Cannot read a:8649: it closed the connection without responding; does it accept requests from this machine",
    ],
    ["a web page", "<!doctype html><html></html>", "Cannot read a:8649: "],
  ])("fails on %s", async (_, document, message) => {
    const { clock, poller } = setUp({ a: async () => document });
    await poller.start();
    await clock.advance(0);
    expect(poller.health()).toMatchObject({ state: "failing", frames: 0 });
    expect(poller.health().message).toContain(message);
    await poller.stop();
  });

  it("measures the peer's clock skew", async () => {
    const { clock, sink, poller } = setUp({
      a: async () => buildGmondDocument("khab", START_MS / 1_000 - 3_600, [{ name: "node1", tn: 5 }]),
    });
    await poller.start();
    await clock.advance(0);
    expect(poller.health().skewMs).toBe(-3_600_000);
    expect(sink.frames[0]?.seen).toEqual({ node1: START_MS - 5_000 });
    await poller.stop();
  });

  it("reports a jump in clock skew without letting it affect timestamps", async () => {
    let skewS = 0;
    const { clock, sink, poller } = setUp({
      a: async () => buildGmondDocument("khab", Math.floor(clock.nowMs() / 1_000) + skewS, [{ name: "node1", tn: 5 }]),
    });
    await poller.start();
    await clock.advance(0);
    const found: number[][] = [];
    for (const nextS of [7_200, -36_000, 0]) {
      const before = sink.frames.length;
      skewS = nextS;
      while (sink.frames.length === before) await clock.advance(1_000);
      const frame = sink.frames.at(-1);
      found.push([poller.health().skewMs / 1_000, (frame?.seen["node1"] ?? 0) - (frame?.timeMs ?? 0)]);
    }
    expect(found.map(([skew]) => skew)).toEqual([7_200, -36_000, 0]);
    // Ages are rounded to seconds, so allow one second of error.
    for (const [, age = 0] of found) expect(Math.abs(age + 5_000)).toBeLessThan(1_000);
    await poller.stop();
  });

  it("renames clusters and grids as configured", async () => {
    const { clock, sink, poller } = setUp(
      { a: async () => buildGmondDocument("unspecified", START_MS / 1_000, [{ name: "node1" }]) },
      { rename: { unspecified: "gpu" } },
    );
    await poller.start();
    await clock.advance(0);
    expect(sink.frames.map((frame) => frame.cluster)).toEqual(["gpu"]);
    await poller.stop();
  });

  it("does not send a request with take: detail", async () => {
    const requests: unknown[] = [];
    const { clock, poller } = setUp({
      a: async ({ request }) => {
        requests.push(request);
        return "";
      },
    });
    await poller.start();
    await clock.advance(0);
    expect(requests).toEqual([undefined]);
    await poller.stop();
  });

  it("requests summaries with take: summary, and forwards only those of the outermost grid", async () => {
    const requests: unknown[] = [];
    const summary = readVersionFixture("federation-summary-3.7.xml").toString();
    const { clock, sink, poller } = setUp(
      {
        a: async ({ request }) => {
          requests.push(request);
          return summary;
        },
      },
      { take: "summary", every: 60_000, rename: { top: "Physics" } },
    );
    await poller.start();
    await clock.advance(0);
    expect(requests).toEqual(["/?filter=summary\n"]);
    expect(sink.frames).toEqual([]);
    expect(sink.summaries).toMatchObject([
      {
        kind: "grid",
        name: "Physics",
        source: "khab",
        timeMs: START_MS,
        tmaxS: 60,
        summary: { hostsUp: 13, hostsDown: 4 },
      },
    ]);
    expect(poller.health()).toMatchObject({
      state: "ok",
      frames: 0,
      lastFrameMs: START_MS,
      receivedBytes: summary.length,
    });
    await poller.stop();
  });

  it("reports an error and ignores the hosts when a source that expects summaries turns out to be a gmond", async () => {
    const { clock, sink, poller } = setUp({ a: createFakeGmond(() => clock) }, { take: "summary" });
    await poller.start();
    await clock.advance(0);
    expect(poller.health()).toMatchObject({
      state: "failing",
      message:
        "a:8649 did not send any summaries, although they were requested (take: summary); expected a query port: a gmetad's 8652, a collector's 8662",
    });
    expect([sink.frames, sink.summaries, [...sink.indexes]]).toEqual([[], [], []]);
    await poller.stop();
  });

  it("suggests using a query port when the response is truncated because the peer did not read the request", async () => {
    const { clock, poller } = setUp(
      { a: async () => (await createFakeGmond(() => clock)({} as FetchRequest)).slice(0, -40) },
      { take: "summary" },
    );
    await poller.start();
    await clock.advance(0);
    expect(poller.health().message).toBe(
      "Cannot read all of a:8649: the response ended before the first summary, although they were requested (take: summary); " +
        "expected a query port: a gmetad's 8652, a collector's 8662",
    );
    await poller.stop();
  });

  it.each([
    [
      "from a gmond that receives nothing",
      buildGmondDocument("khab", START_MS / 1_000, []),
      /^a:8649 reports no hosts: it is not receiving any packets, .*udp_recv_channel/,
    ],
    [
      "from a gmetad that has read nothing yet",
      '<GANGLIA_XML VERSION="3.7.2" SOURCE="gmetad">\n<GRID NAME="g" AUTHORITY="" LOCALTIME="1">\n</GRID>\n</GANGLIA_XML>\n',
      /^a:8649 reports no hosts: its own sources/,
    ],
    [
      "with invalid content only",
      '<GANGLIA_XML VERSION="3.7.2" SOURCE="gmond">\n<CLUSTER NAME="" LOCALTIME="1">\n</CLUSTER>\n</GANGLIA_XML>\n',
      /^a:8649 reports no hosts: invalid tag for cluster "": missing NAME attribute$/,
    ],
  ])("accepts an empty document %s, and explains why it is empty", async (_name, document, message) => {
    let text = document;
    const { clock, poller } = setUp({ a: async () => text });
    await poller.start();
    await clock.advance(0);
    expect(poller.health()).toMatchObject({ state: "ok", failures: 0, message: expect.stringMatching(message) });
    text = buildGmondDocument("khab", START_MS / 1_000, [{ name: "node1" }]);
    await clock.advance(30_000);
    expect(poller.health()).toMatchObject({ state: "ok", message: "" });
    await poller.stop();
  });

  it("does not forward summaries after it is stopped", async () => {
    const { clock, sink, poller } = setUp({ a: async () => readVersionFixture("federation-3.7.xml").toString() });
    await poller.start();
    await poller.stop();
    await clock.advance(60_000);
    expect(sink.summaries).toEqual([]);
  });

  it("does not crash or report a peer error when the sink throws", async () => {
    const { clock, sink, poller, listPolledHosts } = setUp(
      { a: createFakeGmond(() => clock), b: down },
      { address: [A, B] },
    );
    sink.onFrame = () => {
      throw new Error("No space left on device");
    };
    await poller.start();
    await clock.advance(0);
    expect(poller.health()).toMatchObject({ state: "failing", message: "No space left on device", frames: 0 });
    expect(listPolledHosts()).toBe("a");
    sink.onFrame = () => {};
    await clock.advance(30_000);
    expect(poller.health().state).toBe("ok");
    await poller.stop();
  });

  it("aborts the current poll when stopped", async () => {
    const aborted: boolean[] = [];
    const { clock, sink, poller } = setUp({
      a: ({ signal }) =>
        new Promise((_, reject) => {
          signal.addEventListener("abort", () => {
            aborted.push(true);
            reject(new GrateError("Stopped"));
          });
        }),
    });
    await poller.start();
    await clock.advance(1_000);
    await poller.stop();
    expect(aborted).toEqual([true]);
    expect(clock.pendingTimers).toBe(0);
    expect(sink.frames).toEqual([]);
    expect(poller.health()).toMatchObject({ state: "stopped", failures: 0 });
  });

  it("does not parse data that arrives after it is stopped", async () => {
    let respond: (text: string) => void = () => {};
    const { clock, sink, poller } = setUp({
      a: () =>
        new Promise((resolve) => {
          respond = resolve;
        }),
    });
    await poller.start();
    await clock.advance(0);
    const stopped = poller.stop();
    respond(buildGmondDocument("khab", START_MS / 1_000, [{ name: "node1" }]));
    await stopped;
    expect(sink.frames).toEqual([]);
    expect(sink.indexes.size).toBe(0);
  });
});
