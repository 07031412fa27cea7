/** Tests the conversion of datagrams to frames without using the network. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import type { IndexLimits } from "../../../../core/model/hosts/cluster-index.js";
import type { MetricMeta } from "../../../../core/model/hosts/metric.js";
import { GangliaXmlReader } from "../../../../core/wire/ganglia/xml-reader.js";
import { PacketReader, type PacketReaderOptions } from "../../../../sensors/ganglia/listener/packet-reader.js";
import {
  floatPacket,
  metadataPacket,
  requestPacket,
  type Sender,
  textPacket,
  uintPacket,
} from "../../support/ganglia-packets.js";
import { RecordingSink } from "../../support/recording-sink.js";

const T = 1_700_000_000_000;
const NODE1 = "10.0.0.1";
const SPOOFED: Sender = { host: "10.0.0.9:pdu9", spoof: true };

/** Waits for pending promise chains to settle. */
const settle = () => new Promise((resolve) => setImmediate(resolve));

interface SetUpOptions {
  readonly limits?: PacketReaderOptions["limits"];
  readonly directoryLimits?: IndexLimits;
}

function setUp({ limits = {}, directoryLimits }: SetUpOptions = {}) {
  const sink = new RecordingSink(directoryLimits);
  const index = sink.index("khab");
  const rejected: string[] = [];
  /** Pending name lookups, by address. */
  const lookups = new Map<string, (name: string | undefined) => void>();
  const state = new PacketReader({
    index,
    source: "live",
    sink,
    names: {
      ready: async () => {},
      lookUp: (ip) => new Promise((resolve) => void lookups.set(ip, resolve)),
    },
    onRejected: (reason, senderIp) => void rejected.push(`${senderIp}: ${reason}`),
    limits,
  });
  const name = async (ip: string, found: string | undefined) => {
    await settle();
    lookups.get(ip)?.(found);
    await settle();
  };
  /** Registers a host whose name is known before its first packet. */
  const addKnownHost = (ip: string, hostName: string) => {
    const row = index.row(hostName);
    const facts = index.host(row);
    if (facts !== undefined) index.setHostFacts(row, { ...facts, ip });
    return row;
  };
  /** Returns a frame with everything received so far. */
  const frame = (atMs = T + 1_000) => {
    state.flush(atMs);
    return sink.frames.at(-1);
  };
  return { sink, index, state, rejected, lookups, name, addKnownHost, frame };
}

const createMeta = (name: string, changes: Partial<MetricMeta> = {}): MetricMeta => ({
  name,
  type: "float",
  units: "Celsius",
  slope: "both",
  tmaxS: 60,
  dmaxS: 0,
  extra: [],
  ...changes,
});

describe("frames", () => {
  it("contain everything received since the last frame, with arrival times", () => {
    const { state, sink, addKnownHost } = setUp();
    addKnownHost(NODE1, "node1");
    state.receive(floatPacket("load_one", 0.89), NODE1, T);
    state.receive(uintPacket("proc_run", 3), NODE1, T + 400);
    state.flush(T + 1_000);
    state.receive(floatPacket("load_one", 0.91), NODE1, T + 1_100);
    state.flush(T + 2_000);
    expect(sink.frames).toEqual([
      {
        cluster: "khab",
        source: "live",
        timeMs: T + 1_000,
        seen: { node1: T + 400 },
        cells: [
          { host: "node1", metric: "load_one", value: 0.89, timeMs: T, decimals: 2 },
          { host: "node1", metric: "proc_run", value: 3, timeMs: T + 400, decimals: 0 },
        ],
      },
      {
        cluster: "khab",
        source: "live",
        timeMs: T + 2_000,
        seen: { node1: T + 1_100 },
        cells: [{ host: "node1", metric: "load_one", value: 0.91, timeMs: T + 1_100, decimals: 2 }],
      },
    ]);
  });

  it("are never empty", () => {
    const { state, sink } = setUp();
    state.flush(T);
    state.receive(Buffer.from("junk"), NODE1, T);
    state.flush(T + 1_000);
    expect(sink.frames).toEqual([]);
  });

  it("are emitted early when they grow large", () => {
    const { state, sink, addKnownHost } = setUp();
    addKnownHost(NODE1, "node1");
    const packet = floatPacket("load_one", 1);
    for (let i = 0; i < 65_536 + 10; i++) state.receive(packet, NODE1, T + i);
    expect(sink.frames.map((frame) => frame.cells.length)).toEqual([65_536]);
    state.flush(T + 70_000);
    expect(sink.frames.map((frame) => frame.cells.length)).toEqual([65_536, 10]);
  });

  it("do not grow while the sink rejects them", () => {
    const { state, sink, addKnownHost } = setUp();
    addKnownHost(NODE1, "node1");
    sink.onFrame = () => {
      throw new Error("full");
    };
    state.receive(floatPacket("load_one", 1), NODE1, T);
    expect(() => state.flush(T + 1_000)).toThrow("full");
    sink.onFrame = () => {};
    state.receive(floatPacket("load_one", 2), NODE1, T + 1_500);
    state.flush(T + 2_000);
    expect(sink.frames.at(-1)?.cells.map((cell) => cell.value)).toEqual([2]);
  });
});

describe("host names", () => {
  it("looks up a name once and queues packets in the meantime", async () => {
    const { state, lookups, name, frame, sink } = setUp();
    state.receive(floatPacket("load_one", 1), NODE1, T);
    state.receive(floatPacket("load_one", 2), NODE1, T + 10);
    await settle();
    expect([...lookups.keys()]).toEqual([NODE1]);
    expect(state.counters()).toMatchObject({ packets: 2, heldForName: 2 });
    state.flush(T + 500);
    expect(sink.frames).toEqual([]);
    await name(NODE1, "node1.khab");
    expect(state.counters().heldForName).toBe(0);
    expect(frame()).toMatchObject({
      seen: { "node1.khab": T + 10 },
      cells: [
        { host: "node1.khab", value: 1, timeMs: T },
        { host: "node1.khab", value: 2, timeMs: T + 10 },
      ],
    });
  });

  it("falls back to the address when the lookup finds no name", async () => {
    const { state, name, frame, index } = setUp();
    state.receive(floatPacket("load_one", 1), NODE1, T);
    await name(NODE1, undefined);
    expect(frame()?.seen).toEqual({ [NODE1]: T });
    expect(index.host(0)?.ip).toBe(NODE1);
  });

  it("prefers the name from the cluster's documents, even while a lookup is in progress", async () => {
    const { state, lookups, name, addKnownHost, frame } = setUp();
    addKnownHost("10.0.0.2", "node2");
    state.receive(floatPacket("load_one", 1), "10.0.0.2", T);
    await settle();
    expect(lookups.size).toBe(0);
    frame();
    state.receive(floatPacket("load_one", 1), NODE1, T);
    addKnownHost(NODE1, "node1-of-the-document");
    frame();
    await name(NODE1, "another.name");
    expect(frame()?.seen).toEqual({ "node1-of-the-document": T });
  });

  it("looks up the name when several hosts in the cluster share the address", async () => {
    const { state, name, addKnownHost, frame } = setUp();
    addKnownHost(NODE1, "one");
    addKnownHost(NODE1, "two");
    state.receive(floatPacket("load_one", 1), NODE1, T);
    await name(NODE1, "two");
    expect(frame()?.seen).toEqual({ two: T });
  });

  it("ignores the name in a packet unless the packet is spoofed", async () => {
    const { state, name, frame, index } = setUp();
    state.receive(floatPacket("load_one", 1, { host: "liar" }), NODE1, T);
    await name(NODE1, "node1");
    state.receive(textPacket("temp", "31", SPOOFED), NODE1, T);
    state.receive(metadataPacket("temp", { type: "float", units: "Celsius" }, SPOOFED), "10.0.0.77", T + 1);
    expect(frame()).toMatchObject({
      seen: { node1: T, pdu9: T + 1 },
      cells: [
        { host: "node1", metric: "load_one" },
        { host: "pdu9", metric: "temp", value: 31 },
      ],
    });
    expect(index.host(index.findRow("pdu9"))?.ip).toBe("10.0.0.9");
  });

  it("does not change a host's name after the first packet", () => {
    const { state, frame } = setUp();
    state.receive(floatPacket("load_one", 1, { host: "10.0.0.9:first", spoof: true }), NODE1, T);
    state.receive(floatPacket("load_one", 2, { host: "10.0.0.9:second", spoof: true }), NODE1, T + 1);
    expect(Object.keys(frame()?.seen ?? {})).toEqual(["first"]);
  });

  it("accepts a name in place of the address, as sent by override_hostname", () => {
    const { state, frame, index } = setUp();
    state.receive(floatPacket("load_one", 1, { host: "node7:node7", spoof: true }), NODE1, T);
    expect(frame()?.seen).toEqual({ node7: T });
    expect(index.host(0)?.ip).toBe("node7");
  });

  it("gives an IPv4 host the same name on IPv4 and IPv6 sockets", () => {
    const { state, addKnownHost, frame } = setUp();
    addKnownHost(NODE1, "node1");
    state.receive(floatPacket("load_one", 1), "::ffff:10.0.0.1", T);
    expect(frame()?.seen).toEqual({ node1: T });
  });

  it("looks up the name again after the cluster has forgotten the host", async () => {
    const { state, lookups, name, frame, index } = setUp();
    state.receive(floatPacket("load_one", 1), NODE1, T);
    await name(NODE1, "old.name");
    frame();
    index.freeRow(index.findRow("old.name"));
    lookups.clear();
    state.receive(floatPacket("load_one", 2), NODE1, T + 5_000);
    await settle();
    expect([...lookups.keys()]).toEqual([NODE1]);
    await name(NODE1, "new.name");
    expect(frame()).toMatchObject({ seen: { "new.name": T + 5_000 }, cells: [{ host: "new.name", value: 2 }] });
  });

  it("drops packets with an invalid name without affecting other packets", async () => {
    const { state, name, frame, sink } = setUp();
    state.receive(floatPacket("load_one", 1, { host: "10.0.0.9:no\u0001de", spoof: true }), NODE1, T);
    state.receive(floatPacket("load_one", 1, { host: "10.0.0\u0001:node", spoof: true }), NODE1, T);
    state.receive(floatPacket("load_one", 1), NODE1, T);
    await name(NODE1, "no\u0001de");
    frame();
    expect(sink.frames).toEqual([]);
    // Two spoofed packets are dropped: the one that started the lookup and the one that waited for it.
    expect(state.counters().dropped).toBe(4);
  });
});

describe("metadata", () => {
  it("reads metadata from a packet", () => {
    const { state, addKnownHost, frame, index } = setUp();
    const row = addKnownHost(NODE1, "node1");
    const extra = [
      ["TITLE", "CPU temp"],
      ["GROUP", "thermal"],
    ] as const;
    state.receive(metadataPacket("temp", { type: "float", units: "Celsius", tmaxS: 70, dmaxS: 9, extra }), NODE1, T);
    state.receive(textPacket("temp", "42.50"), NODE1, T + 1);
    expect(frame()?.cells).toEqual([{ host: "node1", metric: "temp", value: 42.5, timeMs: T + 1, decimals: 2 }]);
    expect(index.meta(row, index.findColumn("temp", "number"))).toEqual(
      createMeta("temp", {
        tmaxS: 70,
        dmaxS: 9,
        extra: [
          ["GROUP", "thermal"],
          ["TITLE", "CPU temp"],
        ],
      }),
    );
  });

  it("emits the latest buffered value when metadata arrives late", () => {
    const { state, addKnownHost, sink, frame } = setUp();
    addKnownHost(NODE1, "node1");
    state.receive(textPacket("temp", "41"), NODE1, T);
    state.receive(textPacket("temp", "42"), NODE1, T + 1);
    state.receive(floatPacket("other", 1), NODE1, T + 2);
    expect(frame()).toMatchObject({ seen: { node1: T + 2 }, cells: [] });
    expect(state.counters().heldForMetadata).toBe(2);
    state.receive(metadataPacket("temp", { type: "uint32" }), NODE1, T + 5_000);
    expect(frame()?.cells).toEqual([{ host: "node1", metric: "temp", value: 42, timeMs: T + 1, decimals: 0 }]);
    expect(state.counters().heldForMetadata).toBe(1);
    expect(sink.frames).toHaveLength(2);
  });

  it("reuses metadata from another host", () => {
    const { state, addKnownHost, frame, index } = setUp();
    addKnownHost(NODE1, "node1");
    const row = addKnownHost("10.0.0.2", "node2");
    state.receive(metadataPacket("temp", { type: "float", units: "Celsius" }), NODE1, T);
    state.receive(floatPacket("temp", 40), "10.0.0.2", T);
    expect(frame()?.cells).toMatchObject([{ host: "node2", metric: "temp", value: 40 }]);
    expect(index.meta(row, index.findColumn("temp", "number"))?.units).toBe("Celsius");
  });

  it("uses metadata from a document that was read in the meantime", () => {
    const { state, addKnownHost, frame, index } = setUp();
    const row = addKnownHost(NODE1, "node1");
    state.receive(textPacket("temp", "40"), NODE1, T);
    frame();
    index.setMetricMeta(row, index.column("temp", "number"), createMeta("temp"));
    state.retryMetadataLookups();
    expect(frame()?.cells).toMatchObject([{ metric: "temp", value: 40, timeMs: T }]);
    expect(state.counters().heldForMetadata).toBe(0);
  });

  it("falls back to the table of built-in gmond metrics when the cluster has no metadata", () => {
    const { state, addKnownHost, frame, index } = setUp();
    const row = addKnownHost(NODE1, "node1");
    index.setMetricMeta(
      row,
      index.column("cpu_num", "number"),
      createMeta("cpu_num", { type: "uint16", units: "cores" }),
    );
    state.receive(uintPacket("cpu_num", 16), NODE1, T);
    state.receive(floatPacket("load_one", 1), NODE1, T);
    state.receive(textPacket("os_name", "Linux"), NODE1, T);
    expect(frame()?.cells).toMatchObject([{ value: 16 }, { value: 1 }, { value: "Linux" }]);
    const getUnits = (name: string) => index.meta(row, index.findColumn(name, "number"))?.units;
    expect([getUnits("cpu_num"), getUnits("load_one")]).toEqual(["cores", " "]);
  });

  it("moves a metric between the numeric and text columns when its type changes", () => {
    const { state, addKnownHost, frame } = setUp();
    addKnownHost(NODE1, "node1");
    state.receive(metadataPacket("state", { type: "uint32" }), NODE1, T);
    state.receive(textPacket("state", "7"), NODE1, T);
    state.receive(metadataPacket("state", { type: "string" }), NODE1, T);
    state.receive(textPacket("state", "idle"), NODE1, T + 1);
    expect(frame()?.cells.map((cell) => cell.value)).toEqual([7, "idle"]);
  });

  it("infers a metric's type from its value when hosts declare different types", () => {
    const { state, addKnownHost, frame } = setUp();
    addKnownHost(NODE1, "node1");
    addKnownHost("10.0.0.2", "node2");
    addKnownHost("10.0.0.3", "node3");
    state.receive(metadataPacket("state", { type: "uint32" }), NODE1, T);
    state.receive(metadataPacket("state", { type: "string" }), "10.0.0.2", T);
    addKnownHost("10.0.0.4", "node4");
    state.receive(textPacket("state", "idle"), "10.0.0.3", T);
    state.receive(textPacket("state", "8"), "10.0.0.4", T);
    expect(frame()?.cells).toMatchObject([
      { host: "node3", value: "idle" },
      { host: "node4", value: 8 },
    ]);
  });
});

describe("values", () => {
  it.each([
    ["float", textPacket("m", "42.50"), [42.5, 2]],
    ["double", textPacket("m", " 42.5 "), [42.5, 1]],
    ["uint32", textPacket("m", "7"), [7, 0]],
    ["int8", uintPacket("m", 7), [7, 0]],
    ["string", textPacket("m", "seven"), ["seven", 0]],
    ["string", textPacket("m", ""), ["", 0]],
    ["string", floatPacket("m", 0.5), ["0.50", 0]],
  ])("parses a value of type %s (case %#)", (type, packet, [value, decimals]) => {
    const { state, addKnownHost, frame } = setUp();
    addKnownHost(NODE1, "node1");
    state.receive(metadataPacket("m", { type }), NODE1, T);
    state.receive(packet, NODE1, T);
    expect(frame()?.cells).toEqual([{ host: "node1", metric: "m", value, timeMs: T, decimals }]);
  });

  it.each([
    ["float", textPacket("m", "seven"), Number.NaN],
    ["float", textPacket("m", ""), Number.NaN],
    ["float", textPacket("m", "nan"), Number.NaN],
    ["float", floatPacket("m", Number.NaN), Number.NaN],
    ["float", floatPacket("m", Number.POSITIVE_INFINITY), Number.NaN],
    ["string", floatPacket("m", Number.NaN), "nan"],
  ])("replaces the previous value even when a value of type %s is not a number (case %#)", (type, packet, value) => {
    const { state, addKnownHost, frame } = setUp();
    addKnownHost(NODE1, "node1");
    state.receive(metadataPacket("m", { type }), NODE1, T);
    const cells = [T + 1, T + 2].map((timeMs) => {
      // The second packet takes the fast path, which skips full decoding.
      state.receive(packet, NODE1, timeMs);
      return frame()?.cells[0];
    });
    expect(cells).toMatchObject([T + 1, T + 2].map((timeMs) => ({ host: "node1", metric: "m", value, timeMs })));
  });
});

describe("non-numeric text", () => {
  const TEXTS = ["nan", "NaN", "-nan", "inf", "-inf", "", " ", "seven", "0x10", "1 2", "1e999", "12"];
  it.each(TEXTS)("interprets %j the same way on the channel as in a document", (text) => {
    const { state, addKnownHost, frame } = setUp();
    addKnownHost(NODE1, "node1");
    state.receive(metadataPacket("m", { type: "float" }), NODE1, T);
    state.receive(textPacket("m", text), NODE1, T);
    const { value, decimals } = frame()?.cells[0] ?? {};

    const sink = new RecordingSink();
    const tag = `<METRIC NAME="m" VAL="${text}" TYPE="float" UNITS="" TN="0" TMAX="60" DMAX="0" SLOPE="both"/>`;
    const host = `<HOST NAME="node1" IP="${NODE1}" REPORTED="${T / 1_000}" TN="0" TMAX="20" DMAX="0">${tag}</HOST>`;
    const cluster = `<CLUSTER NAME="khab" LOCALTIME="${T / 1_000}">${host}</CLUSTER>`;
    const document = `<GANGLIA_XML VERSION="3.7.2" SOURCE="gmond">${cluster}</GANGLIA_XML>`;
    new GangliaXmlReader({ source: "poll", sink }).read(Buffer.from(document), T);
    expect(sink.frames.at(-1)?.cells[0]).toMatchObject({ metric: "m", value, decimals });
  });
});

describe("heartbeat and location", () => {
  it("are treated as host attributes rather than metrics", () => {
    const { state, addKnownHost, frame, index } = setUp();
    const row = addKnownHost(NODE1, "node1");
    state.receive(metadataPacket("heartbeat", { type: "uint32" }), NODE1, T);
    state.receive(uintPacket("heartbeat", 1_699_999_000), NODE1, T);
    state.receive(textPacket("location", "3,17,0"), NODE1, T);
    expect(frame()).toMatchObject({ seen: { node1: T }, cells: [] });
    expect(index.host(row)).toMatchObject({ startedS: 1_699_999_000, location: "3,17,0", ip: NODE1 });
    expect(index.columnCount).toBe(0);
  });

  it.each([
    ["text", textPacket("heartbeat", "1700000001"), 1_700_000_001],
    ["upper and lower case", uintPacket("HeartBeat", 1_700_000_002), 1_700_000_002],
    ["what gmetric -H sends", textPacket("heartbeat", "0"), 1_699_999_000],
    ["no number", textPacket("heartbeat", "soon"), 1_699_999_000],
    ["a fraction", floatPacket("heartbeat", 0.5), 1_699_999_000],
  ])("update the start time only if the heartbeat has a valid timestamp: %s", (_, packet, startedS) => {
    const { state, addKnownHost, index } = setUp();
    const row = addKnownHost(NODE1, "node1");
    state.receive(uintPacket("heartbeat", 1_699_999_000), NODE1, T);
    state.receive(packet, NODE1, T);
    expect(index.host(row)?.startedS).toBe(startedS);
  });

  it("preserve all other host attributes from a document", () => {
    const { state, addKnownHost, index } = setUp();
    const row = addKnownHost(NODE1, "node1");
    const facts = index.host(row);
    if (facts !== undefined) index.setHostFacts(row, { ...facts, tags: "gpu", tmaxS: 30, dmaxS: 600 });
    state.receive(uintPacket("heartbeat", 1_699_999_000), NODE1, T);
    expect(index.host(row)).toMatchObject({ tags: "gpu", tmaxS: 30, dmaxS: 600, startedS: 1_699_999_000 });
  });
});

describe("metadata requests", () => {
  it("mark the sender as alive, but not the host named in the request", () => {
    const { state, addKnownHost, frame } = setUp();
    addKnownHost(NODE1, "node1");
    state.receive(floatPacket("load_one", 1), NODE1, T);
    state.receive(floatPacket("load_one", 1, SPOOFED), NODE1, T);
    state.receive(requestPacket("temp", SPOOFED), NODE1, T + 500);
    expect(frame()?.seen).toEqual({ node1: T + 500, pdu9: T });
  });

  it("do not create a host for a sender that only listens", async () => {
    const { state, lookups, sink, frame } = setUp();
    expect(state.receive(requestPacket("temp"), "10.0.0.200", T)).toBe(true);
    frame();
    await settle();
    expect(lookups.size).toBe(0);
    expect(sink.frames).toEqual([]);
  });
});

describe("invalid datagrams", () => {
  it.each([
    ["nothing", Buffer.alloc(0), "10.0.0.1: datagram is shorter than 4 bytes"],
    ["text", Buffer.from("GET / HTTP/1.0\r\n"), "10.0.0.1: not a Ganglia message"],
    ["a truncated message", floatPacket("load_one", 1).subarray(0, 20), "10.0.0.1: unexpected end of data in a string"],
    ["half a Ganglia 3.0 message", Buffer.from("0000000a4148", "hex"), "10.0.0.1: unexpected end of data in a number"],
    ["a huge datagram", Buffer.alloc(4_097), "10.0.0.1: datagram of 4097 bytes exceeds the limit of 4096"],
  ])("rejects %s", async (_, datagram, expected) => {
    const { state, rejected, lookups } = setUp();
    expect(state.receive(datagram, NODE1, T)).toBe(false);
    await settle();
    expect(rejected).toEqual([expected]);
    expect(lookups.size).toBe(0);
    expect(state.counters()).toMatchObject({ malformed: 1, legacy: 0 });
  });

  it("rejects every truncated datagram without affecting the next packet", () => {
    const { state, addKnownHost, frame } = setUp();
    addKnownHost(NODE1, "node1");
    const extra = [["GROUP", "thermal"]] as const;
    const whole = metadataPacket("temp", { type: "float", units: "C", extra }, { host: "node1.khab" });
    // Stop three bytes short, because a datagram that lacks only its trailing padding is still valid.
    for (let length = 0; length < whole.length - 3; length++) state.receive(whole.subarray(0, length), NODE1, T);
    expect(state.counters().malformed).toBe(whole.length - 3);
    state.receive(whole, NODE1, T);
    state.receive(floatPacket("temp", 40), NODE1, T);
    expect(frame()?.cells).toMatchObject([{ metric: "temp", value: 40 }]);
  });
});

describe("limits", () => {
  it("drops additional packets when too many are waiting for name lookups", async () => {
    const { state, name, frame } = setUp({ limits: { heldMax: 3 } });
    for (let i = 0; i < 5; i++) state.receive(floatPacket("load_one", i), NODE1, T + i);
    expect(state.counters()).toMatchObject({ heldForName: 3, dropped: 2 });
    await name(NODE1, "node1");
    expect(frame()?.cells.map((cell) => cell.value)).toEqual([0, 1, 2]);
    expect(state.counters().heldForName).toBe(0);
  });

  it("does not count forgotten hosts towards the host limit", () => {
    const { state, addKnownHost, frame, index } = setUp({ limits: { hostsMax: 2 } });
    for (const i of [1, 2, 3]) addKnownHost(`10.0.0.${i}`, `node${i}`);
    for (const i of [1, 2, 3]) state.receive(floatPacket("load_one", i), `10.0.0.${i}`, T);
    expect(Object.keys(frame()?.seen ?? {})).toEqual(["node1", "node2"]);
    expect(state.counters().dropped).toBe(1);
    index.freeRow(index.findRow("node1"));
    state.receive(floatPacket("load_one", 3), "10.0.0.3", T + 1_500);
    expect(Object.keys(frame()?.seen ?? {})).toEqual(["node3"]);
  });

  it("enforces the index's host limit", () => {
    const { state, frame } = setUp({ directoryLimits: { hostsMax: 1, columnsMax: 10 } });
    state.receive(floatPacket("load_one", 1, { host: "1:one", spoof: true }), NODE1, T);
    state.receive(floatPacket("load_one", 1, { host: "2:two", spoof: true }), NODE1, T);
    expect(Object.keys(frame()?.seen ?? {})).toEqual(["one"]);
    expect(state.counters().dropped).toBe(1);
  });

  it("enforces the index's metric limit", () => {
    const { state, addKnownHost, frame } = setUp({ directoryLimits: { hostsMax: 10, columnsMax: 1 } });
    addKnownHost(NODE1, "node1");
    state.receive(floatPacket("load_one", 1), NODE1, T);
    state.receive(floatPacket("load_five", 1), NODE1, T);
    expect(frame()?.cells.map((cell) => cell.metric)).toEqual(["load_one"]);
    expect(state.counters().dropped).toBe(1);
  });

  it("enforces the limits on total metrics and on metrics waiting for metadata", () => {
    const { state, addKnownHost } = setUp({ limits: { waitingMax: 2, slotsMax: 4 } });
    addKnownHost(NODE1, "node1");
    for (let i = 0; i < 6; i++) state.receive(textPacket(`unknown${i}`, "1"), NODE1, T);
    // Two metrics are waiting, two have a slot but exceed the waiting limit, and two have no slot.
    expect(state.counters()).toMatchObject({ heldForMetadata: 2, dropped: 4 });
  });

  it("never attributes a forgotten host's values to the host that reuses its row", () => {
    const { state, addKnownHost, index, frame, sink } = setUp();
    const row = addKnownHost(NODE1, "node1");
    state.receive(textPacket("unknown", "1"), NODE1, T);
    index.freeRow(row);
    expect(addKnownHost("10.0.0.2", "node2")).toBe(row);
    index.setMetricMeta(row, index.column("unknown", "number"), createMeta("unknown"));
    state.retryMetadataLookups();
    frame();
    expect(sink.frames).toEqual([]);
  });

  it("stops counting a forgotten host's metrics towards the limit", () => {
    const { state, addKnownHost, index, frame } = setUp({ limits: { waitingMax: 1, slotsMax: 1 } });
    addKnownHost(NODE1, "node1");
    state.receive(textPacket("unknown", "1"), NODE1, T);
    index.freeRow(0);
    addKnownHost("10.0.0.2", "node2");
    frame();
    state.receive(textPacket("unknown", "1", SPOOFED), "10.0.0.77", T);
    expect(state.counters()).toMatchObject({ heldForMetadata: 1, dropped: 1 });
    // The reader notices that node1 was removed only when node1 sends another packet.
    state.receive(textPacket("unknown", "1"), NODE1, T);
    state.receive(textPacket("unknown", "2", SPOOFED), "10.0.0.77", T);
    expect(state.counters()).toMatchObject({ heldForMetadata: 1, dropped: 1 });
  });
});

describe("a real channel", () => {
  const lines = readFileSync(
    join(import.meta.dirname, "../../../fixtures/ganglia-3.7.2/multicast-8649.jsonl"),
    "utf8",
  ).trim();
  const datagrams = lines.split("\n").map((line) => JSON.parse(line) as { t: number; src: string; hex: string });

  it("yields all 39 metrics from each of three gmonds", async () => {
    const { state, name, sink } = setUp();
    for (const { t, src, hex } of datagrams) {
      state.receive(Buffer.from(hex, "hex"), src, T + t * 1_000);
      await name(src, undefined);
    }
    state.flush(T + 130_000);
    expect(state.counters()).toMatchObject({ packets: 786, malformed: 0, legacy: 0, dropped: 0, heldForName: 0 });
    const metrics = Object.keys(sink.values("10.77.0.11"));
    expect(metrics).toEqual(Object.keys(sink.values("10.77.0.12")));
    expect(metrics.length).toBe(39);
    expect(sink.values("10.77.0.11")).toMatchObject({ cpu_num: 2, os_name: "Linux", machine_type: "x86_64" });
    expect(sink.index("khab").host(0)).toMatchObject({ ip: "10.77.0.11", location: "unspecified" });
    expect(sink.index("khab").host(0)?.startedS).toBeGreaterThan(1_700_000_000);
  });
});
