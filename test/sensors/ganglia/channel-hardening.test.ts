/** Tests hostile datagrams, with one test per attack. An attack must not affect anything beyond its own datagram. */
import { readFileSync } from "node:fs";
import { describe, expect, it } from "vitest";
import { PacketDecoder } from "../../../core/wire/ganglia/packets/packet-decoder.js";
import { GangliaMulticastListener } from "../../../sensors/ganglia/listener/multicast-listener.js";
import { PacketReader } from "../../../sensors/ganglia/listener/packet-reader.js";
import type { ListenerHandlers } from "../../../sensors/ganglia/listener/socket.js";
import { mutatePacket } from "../../support/mutations.js";
import { PACKET_EXAMPLES } from "../../support/packet-examples.js";
import { SeededRandom } from "../../support/seeded-random.js";
import { VirtualClock } from "../../support/virtual-clock.js";
import { floatPacket, metadataPacket, textPacket } from "../support/ganglia-packets.js";
import { createRecordingLogger } from "../support/logger.js";
import { RecordingSink } from "../support/recording-sink.js";

const T = 1_700_000_000_000;
const NODE1 = "10.0.0.1";
const LIMITS = { hostsMax: 50, heldMax: 40, slotsMax: 200, waitingMax: 30 };

function setUp() {
  const sink = new RecordingSink({ hostsMax: 60, columnsMax: 80 });
  const index = sink.index("khab");
  const rejected: string[] = [];
  const state = new PacketReader({
    index,
    source: "live",
    sink,
    names: { ready: async () => {}, lookUp: async () => undefined },
    onRejected: (reason) => {
      if (rejected.length < 10_000) rejected.push(reason);
    },
    limits: LIMITS,
  });
  const facts = index.host(index.row("node1"));
  if (facts !== undefined) index.setHostFacts(0, { ...facts, ip: NODE1 });
  return { sink, index, state, rejected };
}

/** Checks that a valid packet is still accepted afterwards. */
function expectStillReceives(state: PacketReader, sink: RecordingSink): void {
  state.receive(floatPacket("load_one", 7), NODE1, T + 5_000);
  state.flush(T + 6_000);
  expect(sink.frames.at(-1)?.cells.at(-1)).toMatchObject({ host: "node1", metric: "load_one", value: 7 });
}

describe("printf formats received from the network", () => {
  it.each([
    "%n%n%n%n",
    "%s%s%s%s",
    "%1000000d",
    "%.999999f",
    "%*d",
    "%5$s",
    "%",
    "%%",
    "%.2f%n",
    "load %.2f",
    "%\u0000f",
    "",
  ])("never executes the format %j and formats the value by its type instead", (format) => {
    const { state, sink } = setUp();
    expect(state.receive(floatPacket("load_one", 0.5, {}, format), NODE1, T)).toBe(true);
    state.flush(T + 1_000);
    expect(sink.values("node1")).toEqual({ load_one: 0.5 });
    expectStillReceives(state, sink);
  });

  it("rejects a packet whose format exceeds 64 bytes", () => {
    const { state, rejected, sink } = setUp();
    expect(state.receive(floatPacket("load_one", 0.5, {}, `%${"0".repeat(64)}f`), NODE1, T)).toBe(false);
    expect(rejected).toEqual(["string length 66 exceeds the limit of 64 bytes"]);
    expectStillReceives(state, sink);
  });
});

describe("length fields", () => {
  it.each([0xffffffff, 0x80000000, 0x7fffffff, 65_536, 1_000, 40])(
    "validates a length field of %i bytes against the remaining datagram size, wherever the field appears",
    (count) => {
      const whole = metadataPacket("temp", { type: "float", units: "C", extra: [["GROUP", "thermal"]] });
      const { state, rejected } = setUp();
      for (let at = 4; at + 4 <= whole.length; at += 4) {
        const datagram = Buffer.from(whole);
        datagram.writeUInt32BE(count, at);
        state.receive(datagram, NODE1, T);
      }
      expect(rejected.length).toBeGreaterThan(5);
      for (const reason of rejected)
        expect(reason).toMatch(
          /unexpected end of data|exceeds the remaining data|string length|unknown metric type|spoofed/,
        );
    },
  );

  it("checks the length against the datagram rather than the surrounding buffer", () => {
    // gmond's reader would take the rest of the string from another datagram.
    const memory = Buffer.concat([floatPacket("load_one", 1), textPacket("secret", "of the datagram before")]);
    const { state, rejected } = setUp();
    const datagram = memory.subarray(0, 20);
    datagram.writeUInt32BE(60, 4);
    expect(state.receive(datagram, NODE1, T)).toBe(false);
    expect(rejected).toEqual(["unexpected end of data in a string"]);
  });
});

describe("oversized strings and too many key-value pairs", () => {
  it("rejects a datagram over 4,096 bytes without parsing it", () => {
    const { state, rejected, sink } = setUp();
    expect(state.receive(textPacket("text", "x".repeat(60_000)), NODE1, T)).toBe(false);
    expect(rejected).toEqual([expect.stringMatching(/^datagram of 600\d\d bytes exceeds the limit of 4096$/)]);
    expectStillReceives(state, sink);
  });

  it("rejects a packet with more than 64 key-value pairs", () => {
    const { state, rejected } = setUp();
    const createPairs = (count: number) => Array.from({ length: count }, (_, i): [string, string] => [`k${i}`, ""]);
    expect(state.receive(metadataPacket("a", { type: "float", extra: createPairs(65) }), NODE1, T)).toBe(false);
    expect(rejected).toEqual(["item count 65 exceeds the limit of 64"]);
    expect(state.receive(metadataPacket("a", { type: "float", extra: createPairs(64) }), NODE1, T)).toBe(true);
  });

  it("drops and counts an overlong metric name without affecting other metrics", () => {
    const { state, index, sink } = setUp();
    state.receive(metadataPacket("m".repeat(600), { type: "float" }), NODE1, T);
    state.receive(floatPacket("m".repeat(600), 1), NODE1, T);
    expect(index.findColumn("m".repeat(600), "number")).toBe(-1);
    expect(state.counters().dropped).toBeGreaterThan(0);
    expectStillReceives(state, sink);
  });
});

describe("padding", () => {
  it("accepts missing padding at the end of a datagram, and arbitrary padding bytes", () => {
    const { state, sink } = setUp();
    const truncated = textPacket("os_name", "Linux").subarray(0, -3);
    expect(state.receive(truncated, NODE1, T)).toBe(true);
    const filled = textPacket("os_release", "6.1.0");
    filled.fill(0x41, filled.length - 3);
    expect(state.receive(filled, NODE1, T)).toBe(true);
    state.flush(T + 1_000);
    expect(sink.values("node1")).toEqual({ os_name: "Linux", os_release: "6.1.0" });
  });
});

describe("a port scan", () => {
  it("is counted and logged in a few lines without disrupting the listener", async () => {
    const clock = new VirtualClock(T);
    const sink = new RecordingSink();
    const { logger, lines } = createRecordingLogger();
    let handlers: ListenerHandlers | undefined;
    const listener = new GangliaMulticastListener(
      {
        name: "live",
        type: "ganglia-udp",
        cluster: "khab",
        listen: { host: "239.2.11.71", port: 8649 },
        resolve: false,
        allow: [],
        "request-metadata": false,
        "require-privileged-port": false,
        relays: [],
        "legacy-os": "linux",
      },
      { sink, clock, logger },
      {
        open: async ({ listen }, given) => {
          handlers = given;
          return {
            receiveBufferBytes: 2 ** 30,
            local: listen,
            join: () => {},
            send: () => {},
            checkNeighbours: () => {},
            close: async () => {},
          };
        },
      },
    );
    await listener.start();
    const random = new SeededRandom(3);
    const probes = ["GET / HTTP/1.0\r\n\r\n", "\u0000\u0000\u0001\u0000", "M-SEARCH * HTTP/1.1\r\n", "\u0080", ""];
    for (let i = 0; i < 100_000; i++) {
      const probe = random.chance(0.5)
        ? Buffer.from(random.pick(probes), "latin1")
        : Uint8Array.from({ length: random.below(60) }, () => random.below(256));
      handlers?.onDatagram(probe, `10.9.${random.below(256)}.${random.below(256)}`, 8649);
      if (i % 1_000 === 0) await clock.advance(1_000);
    }
    expect(listener.counters()).toMatchObject({ packets: 100_000, malformed: 100_000, heldForMetadata: 0 });
    expect(sink.frames).toEqual([]);
    expect(sink.index("khab").rowCount).toBe(0);
    // Over 100 seconds, one line is logged in the first minute, one in the second minute, and one because no valid
    // packets are arriving.
    expect(lines.filter((line) => line["msg"] === "malformed datagram").length).toBeLessThanOrEqual(2);
    expect(lines.length).toBeLessThanOrEqual(4);
    handlers?.onDatagram(floatPacket("load_one", 7), NODE1, 8649);
    await clock.advance(1_000);
    expect(sink.values(NODE1)).toEqual({ load_one: 7 });
    await listener.stop();
  });
});

describe("10,000 mutated packets of all families (seed 4)", () => {
  const lines = readFileSync("test/fixtures/ganglia-3.7.2/multicast-8649.jsonl", "utf8").trim().split("\n");
  const captured = lines.map((line) => Buffer.from((JSON.parse(line) as { hex: string }).hex, "hex"));

  it("never throw, respect all limits, and do not affect the next packet", async () => {
    const { state, sink, index } = setUp();
    // This metric is registered before the limits are reached, so that it keeps its slot.
    state.receive(floatPacket("load_one", 1), NODE1, T);
    sink.onFrame = () => sink.frames.splice(0);
    const random = new SeededRandom(4);
    const seen = { taken: 0, rejected: 0 };
    for (let i = 0; i < 10_000; i++) {
      const base = random.chance(0.5) ? random.pick(captured) : random.pick(PACKET_EXAMPLES);
      const sender = `10.1.${random.below(4)}.${random.below(40)}`;
      if (state.receive(mutatePacket(random, base), sender, T + i)) seen.taken++;
      else seen.rejected++;
      if (i % 100 === 0) {
        await new Promise((resolve) => setImmediate(resolve));
        state.flush(T + i);
        const { heldForName, heldForMetadata } = state.counters();
        expect(heldForName).toBeLessThanOrEqual(LIMITS.heldMax);
        expect(heldForMetadata).toBeLessThanOrEqual(LIMITS.waitingMax);
      }
    }
    expect(index.rowCount).toBeLessThanOrEqual(60);
    expect(index.columnCount).toBeLessThanOrEqual(80);
    expect(state.counters()).toMatchObject({ packets: 10_001, malformed: seen.rejected });
    // Both outcomes must be common, or the mutations are not testing anything.
    expect(Math.min(seen.taken, seen.rejected)).toBeGreaterThan(500);
    sink.onFrame = () => {};
    expectStillReceives(state, sink);
  });

  it("do not make the decoder use more memory than one datagram needs", () => {
    const random = new SeededRandom(5);
    const decoder = new PacketDecoder();
    let longest = 0;
    for (let i = 0; i < 10_000; i++) {
      const datagram = mutatePacket(random, random.pick(captured));
      const { kind, text, host, metric, meta } = decoder.decode(datagram);
      if (kind === "malformed" || kind === "junk") continue;
      const extra = (meta?.extra ?? []).reduce((sum, [key, value]) => sum + key.length + value.length, 0);
      const decodedLength = text.length + host.length + metric.length + extra;
      // The decoded text is at most twice the size of the datagram: the host and metric names are copied once, and the
      // host is copied again in two parts.
      expect(decodedLength).toBeLessThanOrEqual(2 * datagram.length);
      longest = Math.max(longest, decodedLength);
    }
    expect(longest).toBeGreaterThan(0);
  });
});
