/**
 * Tests that no host appears twice when a cluster is fed by both a UDP channel and polled XML documents. Uses the
 * poller's reader and the collector's state.
 */
import { describe, expect, it } from "vitest";
import { ClusterTable } from "../../../collector/state/cluster-table.js";
import { ClusterIndex } from "../../../core/model/hosts/cluster-index.js";
import type { Frame, FrameSink } from "../../../core/model/hosts/frame.js";
import { isHostUp } from "../../../core/model/hosts/liveness.js";
import { GangliaXmlReader } from "../../../core/wire/ganglia/xml-reader.js";
import { PacketReader } from "../../../sensors/ganglia/listener/packet-reader.js";
import { floatPacket, type Sender, textPacket, uintPacket } from "../support/ganglia-packets.js";
import { buildGmondDocument } from "../support/ganglia-xml.js";

const T = 1_700_000_000_000;
const NODE1 = "10.0.0.1";

const settle = () => new Promise((resolve) => setImmediate(resolve));

/** Sets up one cluster that is fed by XML documents and any number of channels. tick() advances `nowMs`. */
function setUp(reverseDns: Readonly<Record<string, string>> = {}) {
  const index = new ClusterIndex("khab");
  const table = new ClusterTable(index);
  const removed: string[] = [];
  let frames = 0;
  let nowMs = T;
  const sink: FrameSink = {
    index: () => index,
    accept: (frame: Frame) => void table.apply(frame, ++frames, nowMs),
    acceptSummary: () => {},
  };
  const createChannel = () =>
    new PacketReader({
      index,
      source: "live",
      sink,
      names: { ready: async () => {}, lookUp: async (ip) => reverseDns[ip] },
      onRejected: (reason) => expect.unreachable(reason),
    });
  const reader = new GangliaXmlReader({ source: "poll", sink });
  const channels = [createChannel()];
  const receive = async (packet: Buffer, from = NODE1) => {
    for (const state of channels) state.receive(packet, from, nowMs);
    await settle();
  };
  const receiveDocument = (hosts: Parameters<typeof buildGmondDocument>[2], metricsTnS = 0) => {
    const text = buildGmondDocument("khab", Math.floor(nowMs / 1_000), hosts);
    reader.read(Buffer.from(text.replaceAll('TN="0" TMAX="70"', `TN="${metricsTnS}" TMAX="70"`)), nowMs);
  };
  /** Advances time, calling `sendPackets` every five seconds. */
  const tick = async (seconds: number, sendPackets: () => Promise<void> = async () => {}) => {
    for (let i = 1; i <= seconds; i++) {
      nowMs += 1_000;
      if (i % 5 === 0) await sendPackets();
      for (const state of channels) state.flush(nowMs);
      if (i % 15 === 0) removed.push(...table.expire(nowMs, frames + 1));
    }
  };
  /** Lists the hosts and their states as users see them. */
  const hosts = () => {
    const states: Record<string, string> = {};
    for (let row = 0; row < table.rowCount; row++) {
      const facts = index.host(row);
      const reportedMs = table.reportedMs[row] as number;
      if (facts === undefined || reportedMs === 0) continue;
      states[facts.name] = isHostUp((nowMs - reportedMs) / 1_000, facts.tmaxS) ? "up" : "down";
    }
    return states;
  };
  const getValue = (host: string, metric: string) => {
    const column = table.column(index.findColumn(metric, "number"));
    return column?.kind === "number" ? column.values[index.findRow(host)] : undefined;
  };
  return {
    index,
    channels,
    channel: createChannel,
    receive,
    document: receiveDocument,
    tick,
    hosts,
    value: getValue,
    removed,
  };
}

describe("a host seen both on the channel and in documents", () => {
  it("uses the name from the document if DNS has a different one", async () => {
    const { receive, document: receiveDocument, tick, hosts } = setUp({ [NODE1]: "n1.dns.example" });
    receiveDocument([{ name: "node1", ip: NODE1, metrics: { load_one: 1 } }]);
    await receive(floatPacket("load_one", 2));
    await tick(30);
    expect(hosts()).toEqual({ node1: "up" });
  });

  it("has the newest value from either source", async () => {
    const { receive, document: receiveDocument, tick, value: getValue } = setUp();
    receiveDocument([{ name: "node1", ip: NODE1, metrics: { load_one: 1 } }]);
    expect(getValue("node1", "load_one")).toBe(1);
    await tick(5);
    await receive(floatPacket("load_one", 2));
    await tick(1);
    expect(getValue("node1", "load_one")).toBe(2);
    // The document's value is older than the channel's value.
    receiveDocument([{ name: "node1", ip: NODE1, metrics: { load_one: 1 } }], 20);
    expect(getValue("node1", "load_one")).toBe(2);
    receiveDocument([{ name: "node1", ip: NODE1, metrics: { load_one: 4 } }]);
    expect(getValue("node1", "load_one")).toBe(4);
  });

  it.each([
    ["by its address", {}],
    ["by a DNS name", { [NODE1]: "n1.dns.example" }],
  ])(
    "is merged when the first document arrives and is never reported as down, if the channel identified it %s",
    async (_, reverseDns) => {
      const { receive, document: receiveDocument, tick, hosts, removed, value: getValue } = setUp(reverseDns);
      const sendPackets = () => receive(floatPacket("load_one", 2));
      await sendPackets();
      await tick(20, sendPackets);
      const first = Object.keys(hosts());
      expect(first).toHaveLength(1);
      for (let poll = 0; poll < 12; poll++) {
        receiveDocument([{ name: "node1", ip: NODE1, metrics: { load_one: 1, fans: 3 } }]);
        await tick(15, sendPackets);
        expect(Object.values(hosts())).not.toContain("down");
      }
      expect(hosts()).toEqual({ node1: "up" });
      expect(removed).toEqual(first);
      expect(getValue("node1", "load_one")).toBe(2);
    },
  );

  it("is merged across all of the cluster's channels", async () => {
    const {
      channels,
      channel: createChannel,
      receive,
      document: receiveDocument,
      tick,
      hosts,
    } = setUp({ [NODE1]: "n1.dns.example" });
    channels.push(createChannel());
    const sendPackets = () => receive(uintPacket("heartbeat", 1_699_999_999));
    await sendPackets();
    await tick(20, sendPackets);
    for (let poll = 0; poll < 8; poll++) {
      receiveDocument([{ name: "node1", ip: NODE1, metrics: { load_one: 1 } }]);
      await tick(15, sendPackets);
    }
    expect(hosts()).toEqual({ node1: "up" });
  });

  it("is not duplicated when its name changes in the documents", async () => {
    const { receive, document: receiveDocument, tick, hosts } = setUp();
    const sendPackets = () => receive(floatPacket("load_one", 2));
    receiveDocument([{ name: "old-name", ip: NODE1, metrics: { load_one: 1 } }]);
    await sendPackets();
    await tick(30, sendPackets);
    expect(hosts()).toEqual({ "old-name": "up" });
    for (let poll = 0; poll < 8; poll++) {
      receiveDocument([{ name: "new-name", ip: NODE1, metrics: { load_one: 1 } }]);
      await tick(15, sendPackets);
    }
    expect(hosts()).toEqual({ "new-name": "up" });
  });

  it("keeps its name if the document agrees with DNS", async () => {
    const { receive, document: receiveDocument, tick, hosts, removed } = setUp({ [NODE1]: "node1" });
    const sendPackets = () => receive(floatPacket("load_one", 2));
    await sendPackets();
    for (let poll = 0; poll < 8; poll++) {
      receiveDocument([{ name: "node1", ip: NODE1, metrics: { load_one: 1 } }]);
      await tick(15, sendPackets);
    }
    expect([hosts(), removed]).toEqual([{ node1: "up" }, []]);
  });

  it("remains named after its address if the document provides no hostname", async () => {
    const { receive, document: receiveDocument, tick, hosts, removed } = setUp();
    const sendPackets = () => receive(floatPacket("load_one", 2));
    receiveDocument([{ name: NODE1, ip: NODE1, metrics: { load_one: 1 } }]);
    await sendPackets();
    await tick(60, sendPackets);
    expect([hosts(), removed]).toEqual([{ [NODE1]: "up" }, []]);
  });

  it.each([
    ["an IPv4 host on an IPv6 socket", "::ffff:10.0.0.1", "10.0.0.1"],
    ["a link-local address with its interface", "fe80::1%eth0", "fe80::1"],
    ["an uppercase IPv6 address", "fd00::a", "FD00::A"],
  ])("is not duplicated when its address has two notations: %s", async (_, seen, written) => {
    const { receive, document: receiveDocument, tick, hosts } = setUp();
    receiveDocument([{ name: "node1", ip: written, metrics: { load_one: 1 } }]);
    await receive(floatPacket("load_one", 2), seen);
    await tick(30);
    expect(hosts()).toEqual({ node1: "up" });
  });

  it("releases its former name for use by another host", async () => {
    const reverseDns: Record<string, string> = { [NODE1]: "shared.dns.example" };
    const { receive, document: receiveDocument, tick, hosts } = setUp(reverseDns);
    await receive(floatPacket("load_one", 2));
    await tick(5);
    receiveDocument([{ name: "node1", ip: NODE1, metrics: { load_one: 1 } }]);
    await tick(30, () => receive(floatPacket("load_one", 2)));
    expect(hosts()).toEqual({ node1: "up" });
    reverseDns["10.0.0.2"] = "shared.dns.example";
    await receive(floatPacket("load_one", 3), "10.0.0.2");
    await tick(40);
    expect(hosts()).toEqual({ node1: "up", "shared.dns.example": "up" });
  });
});

describe("a spoofed host", () => {
  const createSpoofedSender = (host: string): Sender => ({ host, spoof: true });

  it("is matched to the document host with the same address, as in gmond", async () => {
    const { receive, document: receiveDocument, tick, hosts } = setUp();
    receiveDocument([{ name: "pdu9.example", ip: "10.0.0.9", metrics: { temp: 30 } }]);
    await receive(textPacket("temp", "31", createSpoofedSender("10.0.0.9:pdu9")));
    await tick(30);
    expect(hosts()).toEqual({ "pdu9.example": "up" });
  });

  it("is merged with the document host when the document arrives later", async () => {
    const { receive, document: receiveDocument, tick, hosts } = setUp();
    const sendPackets = () => receive(floatPacket("load_one", 31, createSpoofedSender("10.0.0.9:pdu9")));
    await sendPackets();
    for (let poll = 0; poll < 8; poll++) {
      receiveDocument([{ name: "pdu9.example", ip: "10.0.0.9", metrics: { load_one: 30 } }]);
      await tick(15, sendPackets);
    }
    expect(hosts()).toEqual({ "pdu9.example": "up" });
  });

  it("has its values attributed to another host when it uses that host's name", async () => {
    const { receive, document: receiveDocument, tick, hosts, value: getValue } = setUp({ [NODE1]: "node1" });
    receiveDocument([{ name: "node1", ip: NODE1, metrics: { load_one: 1 } }]);
    await receive(floatPacket("load_one", 2));
    await tick(2);
    await receive(floatPacket("load_one", 3, createSpoofedSender("10.9.9.9:node1")), "10.0.0.50");
    await tick(2);
    expect(hosts()).toEqual({ node1: "up" });
    expect(getValue("node1", "load_one")).toBe(3);
  });

  it("is matched to the document host when override_hostname sends a name instead of an address", async () => {
    const { receive, document: receiveDocument, tick, hosts } = setUp();
    receiveDocument([{ name: "node7", ip: "node7", metrics: { load_one: 1 } }]);
    await receive(floatPacket("load_one", 2, createSpoofedSender("node7:node7")));
    await tick(30);
    expect(hosts()).toEqual({ node7: "up" });
  });
});

describe("host state on a channel", () => {
  it("a host stays up for four times its TMAX after any packet, and is then marked down but retained", async () => {
    const { receive, tick, hosts } = setUp({ [NODE1]: "node1" });
    await receive(floatPacket("load_one", 1));
    await tick(79);
    expect(hosts()).toEqual({ node1: "up" });
    await tick(1);
    expect(hosts()).toEqual({ node1: "down" });
    await tick(3_600);
    expect(hosts()).toEqual({ node1: "down" });
  });

  it("a host expires after the DMAX specified in a document", async () => {
    const { receive, document: receiveDocument, tick, hosts, removed, index } = setUp({ [NODE1]: "node1" });
    receiveDocument([{ name: "node1", ip: NODE1, metrics: { load_one: 1 } }]);
    const facts = index.host(0);
    if (facts !== undefined) index.setHostFacts(0, { ...facts, dmaxS: 120, tmaxS: 30 });
    await receive(uintPacket("heartbeat", 1_699_999_999));
    expect(index.host(0)).toMatchObject({ dmaxS: 120, tmaxS: 30, startedS: 1_699_999_999 });
    await tick(119);
    expect(hosts()).toEqual({ node1: "up" });
    await tick(31);
    expect([hosts(), removed]).toEqual([{}, ["node1"]]);
  });
});
