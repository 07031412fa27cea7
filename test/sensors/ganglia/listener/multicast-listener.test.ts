/** Tests the listener with an in-memory channel, peer and resolver. Real sockets are tested in socket.test.ts. */
import { describe, expect, it } from "vitest";
import { GrateError } from "../../../../core/base/errors.js";
import { type GangliaPacket, PacketDecoder } from "../../../../core/wire/ganglia/packets/packet-decoder.js";
import type { GangliaUdpConfig } from "../../../../sensors/config.js";
import type { FetchRequest } from "../../../../sensors/connections/tcp.js";
import { GangliaMulticastListener } from "../../../../sensors/ganglia/listener/multicast-listener.js";
import {
  type ListenerHandlers,
  type ListenerOptions,
  UnusableAddressError,
} from "../../../../sensors/ganglia/listener/socket.js";
import { VirtualClock } from "../../../support/virtual-clock.js";
import { floatPacket, metadataPacket, textPacket } from "../../support/ganglia-packets.js";
import { buildGmondDocument } from "../../support/ganglia-xml.js";
import { createRecordingLogger } from "../../support/logger.js";
import { RecordingSink } from "../../support/recording-sink.js";

const START_MS = 1_700_000_000_000;
const NODE1 = "10.0.0.1";
const NODE2 = "10.0.0.2";
const ROOT_ONLY = { "require-privileged-port": true };
const FROM = { host: NODE1, port: 8649 };

interface FakeNetwork {
  /** Hook that can throw to simulate a failure to open the socket. */
  open: () => void;
  /** Hook that can throw to simulate a failure to join the group. */
  join: () => void;
  /**
   * Hook that can throw to simulate another program receiving the group's packets because of the listener's membership.
   */
  checkNeighbours: () => void;
  /** Returns the document served at metadata-from. */
  document: (request: FetchRequest) => Promise<string>;
  lookup: (ip: string) => Promise<string | undefined>;
  receiveBufferBytes: number;
}

function setUp(changes: Partial<GangliaUdpConfig> = {}, network: Partial<FakeNetwork> = {}) {
  const clock = new VirtualClock(START_MS);
  const sink = new RecordingSink();
  const { logger, lines } = createRecordingLogger();
  const events: string[] = [];
  const opened: ListenerOptions[] = [];
  const requests: GangliaPacket[] = [];
  const sent: string[] = [];
  const decoder = new PacketDecoder();
  let handlers: ListenerHandlers | undefined;
  const fake: FakeNetwork = {
    open: () => {},
    join: () => {},
    checkNeighbours: () => {},
    document: () => Promise.reject(new GrateError("Cannot connect")),
    lookup: async () => undefined,
    receiveBufferBytes: 2 ** 30,
    ...network,
  };
  const config: GangliaUdpConfig = {
    name: "live",
    type: "ganglia-udp",
    cluster: "khab",
    listen: { host: "239.2.11.71", port: 8649 },
    resolve: true,
    allow: [],
    "request-metadata": false,
    "require-privileged-port": false,
    relays: [],
    "legacy-os": "linux",
    ...changes,
  };
  const listener = new GangliaMulticastListener(
    config,
    { sink, clock, logger },
    {
      open: async (options, given) => {
        events.push(`open at ${clock.monotonicMs()}`);
        fake.open();
        opened.push(options);
        handlers = given;
        return {
          receiveBufferBytes: fake.receiveBufferBytes,
          local: options.listen,
          join: () => {
            events.push(`join at ${clock.monotonicMs()}`);
            fake.join();
          },
          send: (bytes, to) => void sent.push(`${Buffer.from(bytes)} to ${to.host} ${to.port}`),
          checkNeighbours: () => fake.checkNeighbours(),
          close: async () => void events.push("close"),
        };
      },
      fetch: async (request) => {
        events.push(`fetch at ${clock.monotonicMs()}`);
        const bytes = Buffer.from(await fake.document(request));
        return { receivedMs: clock.nowMs(), bytes, receivedBytes: bytes.length };
      },
      lookup: (ip) => fake.lookup(ip),
      openSender: () => ({
        send: (bytes) => void requests.push({ ...decoder.decode(bytes) }),
        close: async () => void events.push("sender closed"),
      }),
    },
  );
  const receive = (packet: Buffer, from = NODE1, port = 649) => handlers?.onDatagram(packet, from, port);
  const breakSocket = (message: string) => handlers?.onError(new Error(message));
  return { clock, sink, lines, events, opened, requests, sent, fake, listener, receive, breakSocket };
}

const buildDocument = (clock: VirtualClock, cluster = "khab") =>
  buildGmondDocument(cluster, Math.floor(clock.nowMs() / 1_000), [
    { name: "node1.khab", ip: NODE1, metrics: { fans: 2, load_one: "0.50" } },
  ]);

describe("listener", () => {
  it("keeps reporting an address conflict between two hosts for an hour after it was last seen", async () => {
    const { listener, receive, lines, clock } = setUp();
    await listener.start();
    for (const name of ["pdu1", "pdu2", "pdu1"]) {
      receive(metadataPacket("power", { type: "float" }, { host: `10.0.0.9:${name}`, spoof: true }));
      receive(floatPacket("power", 1, { host: `10.0.0.9:${name}`, spoof: true }));
    }
    await clock.advance(1_000);
    const expectedMessage = 'hosts "pdu1" and "pdu2" have the same address, "10.0.0.9", and are treated as one host';
    expect(listener.health().message).toContain(expectedMessage);
    expect(lines.filter((line) => JSON.stringify(line).includes("the same address"))).toHaveLength(1);
    await clock.advance(3_600_000);
    expect(listener.health().message).not.toContain("the same address");
    await listener.stop();
  });

  it.each<[string, Partial<GangliaUdpConfig>, from: string, port: number, isSpoofed: string, isAccepted: boolean]>([
    ["any user, by default", {}, NODE2, 40_000, NODE1, true],
    ["any user", ROOT_ONLY, NODE2, 40_000, NODE1, false],
    ["any user about their own host", ROOT_ONLY, NODE2, 1_024, "", false],
    ["root about its own host", ROOT_ONLY, NODE2, 649, "", true],
    ["root naming its own host", ROOT_ONLY, NODE2, 649, NODE2, true],
    ["root on another host", ROOT_ONLY, NODE2, 649, NODE1, false],
    ["root on a relay", { ...ROOT_ONLY, relays: [NODE2] }, NODE2, 649, NODE1, true],
    ["any user on a relay", { ...ROOT_ONLY, relays: [NODE2] }, NODE2, 40_000, NODE1, false],
  ])("applies the spoofing rules to a packet from %s", async (_who, config, from, port, spoofedHost, isAccepted) => {
    const { clock, sink, listener, receive } = setUp({ resolve: false, ...config });
    await listener.start();
    receive(
      floatPacket("load_one", 999, spoofedHost === "" ? {} : { host: `${spoofedHost}:${spoofedHost}`, spoof: true }),
      from,
      port,
    );
    await clock.advance(1_000);
    const host = spoofedHost || from;
    expect(sink.frames.flatMap(({ cells }) => cells)).toMatchObject(isAccepted ? [{ host, value: 999 }] : []);
    expect(listener.counters()?.rejected).toBe(isAccepted ? 0 : 1);
    expect(listener.health().message).toMatch(
      isAccepted ? /^$/ : /^require-privileged-port: .*: 1, most recently from 10\.0\.0\.2$/,
    );
    await listener.stop();
  });

  it("opens the configured address and joins the group", async () => {
    const { listener, opened, events } = setUp({ interface: "eth0", "receive-buffer": 65_536 });
    await listener.start();
    expect(opened).toEqual([
      { listen: { host: "239.2.11.71", port: 8649 }, interface: "eth0", receiveBufferBytes: 65_536 },
    ]);
    expect(events).toEqual(["open at 0", "join at 0"]);
    await listener.stop();
    expect(events.at(-1)).toBe("close");
  });

  it("emits a frame once a second", async () => {
    const { clock, sink, listener, receive } = setUp({ resolve: false });
    await listener.start();
    expect(listener.health()).toMatchObject({ state: "starting", address: "239.2.11.71:8649" });
    receive(floatPacket("load_one", 1));
    await clock.advance(200);
    receive(floatPacket("load_one", 2));
    expect(sink.frames).toEqual([]);
    await clock.advance(800);
    expect(sink.frames).toMatchObject([
      {
        cluster: "khab",
        source: "live",
        timeMs: START_MS + 1_000,
        seen: { [NODE1]: START_MS + 200 },
        cells: [
          { host: NODE1, metric: "load_one", value: 1, timeMs: START_MS },
          { host: NODE1, metric: "load_one", value: 2, timeMs: START_MS + 200 },
        ],
      },
    ]);
    expect(listener.health()).toEqual({
      name: "live",
      type: "ganglia-udp",
      state: "ok",
      message: "",
      lastFrameMs: START_MS + 1_000,
      frames: 1,
      failures: 0,
      malformed: 0,
      skewMs: 0,
      address: "239.2.11.71:8649",
    });
    await clock.advance(10_000);
    expect(sink.frames).toHaveLength(1);
    await listener.stop();
  });

  it("names hosts by reverse DNS, or by address if that fails", async () => {
    const { clock, sink, listener, receive } = setUp(
      {},
      { lookup: (ip) => (ip === NODE1 ? Promise.resolve("node1.khab") : Promise.reject(new Error("ENOTFOUND"))) },
    );
    await listener.start();
    receive(floatPacket("load_one", 1));
    receive(floatPacket("load_one", 2), "10.0.0.2");
    await clock.advance(1_000);
    expect(Object.keys(sink.frames[0]?.seen ?? {})).toEqual(["node1.khab", "10.0.0.2"]);
    await listener.stop();
  });

  it("a slow resolver delays only the hosts that are waiting for it", async () => {
    const { clock, sink, listener, receive } = setUp(
      {},
      { lookup: (ip) => (ip === NODE1 ? new Promise(() => {}) : Promise.resolve("node2")) },
    );
    await listener.start();
    receive(floatPacket("load_one", 1));
    receive(floatPacket("load_one", 2), "10.0.0.2");
    await clock.advance(1_000);
    expect(sink.frames.map((frame) => Object.keys(frame.seen))).toEqual([["node2"]]);
    expect(listener.counters()).toMatchObject({ heldForName: 1 });
    await clock.advance(5_000);
    expect(sink.frames.at(-1)).toMatchObject({ seen: { [NODE1]: START_MS }, cells: [{ value: 1, timeMs: START_MS }] });
    await listener.stop();
    expect(clock.pendingTimers).toBe(0);
  });

  it("reports a smaller buffer than requested, and warns only when the size was configured", async () => {
    const configured = setUp({ "receive-buffer": 8 * 2 ** 20 }, { receiveBufferBytes: 212_992 });
    await configured.listener.start();
    expect(configured.lines).toMatchObject([{ level: "warn", wantedBytes: 8 * 2 ** 20, gotBytes: 212_992 }]);
    configured.receive(floatPacket("load_one", 1));
    expect(configured.listener.health()).toMatchObject({
      state: "ok",
      message:
        "The receive buffer is 212992 bytes, but 8388608 were requested: raise net.core.rmem_max, or packets may be lost",
    });
    await configured.listener.stop();
    const byDefault = setUp({}, { receiveBufferBytes: 212_992 });
    await byDefault.listener.start();
    expect(byDefault.lines).toMatchObject([{ level: "info", wantedBytes: 4 * 2 ** 20, gotBytes: 212_992 }]);
    byDefault.receive(floatPacket("load_one", 1));
    expect(byDefault.listener.health()).toMatchObject({ state: "ok", message: "" });
    await byDefault.listener.stop();
  });

  it("counts invalid datagrams and logs them once a minute", async () => {
    const { clock, listener, receive, lines } = setUp();
    await listener.start();
    for (let i = 0; i < 1_000; i++) receive(Buffer.from("GET / HTTP/1.0"), "10.9.9.9");
    expect(listener.health()).toMatchObject({ state: "starting", malformed: 1_000 });
    for (let i = 0; i < 10; i++) receive(Buffer.from("0000000a41480000", "hex"));
    expect(listener.health()).toMatchObject({ state: "ok", malformed: 1_000 });
    expect(listener.counters()).toMatchObject({ packets: 1_010, malformed: 1_000, legacy: 10 });
    expect(lines).toMatchObject([{ msg: "malformed datagram", from: "10.9.9.9", reason: "not a Ganglia message" }]);
    await clock.advance(60_000);
    receive(Buffer.from("GET / HTTP/1.0"), "10.9.9.9");
    expect(lines.at(-1)).toMatchObject({ msg: "malformed datagram", suppressed: 999 });
    await listener.stop();
  });

  it("survives a sink that throws", async () => {
    const { clock, sink, listener, receive } = setUp({ resolve: false });
    await listener.start();
    sink.onFrame = () => {
      throw new Error("No space left on device");
    };
    receive(floatPacket("load_one", 1));
    await clock.advance(1_000);
    expect(listener.health()).toMatchObject({ state: "failing", message: "No space left on device" });
    sink.onFrame = () => {};
    receive(floatPacket("load_one", 2));
    await clock.advance(1_000);
    expect(listener.health()).toMatchObject({ state: "ok", message: "", frames: 1 });
    await listener.stop();
  });

  it("does not emit frames after it is stopped", async () => {
    const { clock, sink, listener, receive } = setUp({ resolve: false });
    await listener.start();
    receive(floatPacket("load_one", 1));
    await listener.stop();
    receive(floatPacket("load_one", 2));
    await clock.advance(60_000);
    expect(sink.frames).toEqual([]);
    expect(clock.pendingTimers).toBe(0);
    expect(listener.health().state).toBe("stopped");
  });
});

describe("listener error handling", () => {
  it("does not start if another program is using the address", async () => {
    const { clock, listener, events } = setUp(
      {},
      {
        open: () => {
          throw new UnusableAddressError("Cannot listen: the address is in use by another process");
        },
      },
    );
    await expect(listener.start()).rejects.toThrow("the address is in use by another process");
    await listener.stop();
    expect(events).toEqual(["open at 0"]);
    expect(clock.pendingTimers).toBe(0);
  });

  it("does not start if the cluster limit has been reached", async () => {
    const { sink, listener } = setUp();
    sink.index = (() => undefined) as unknown as typeof sink.index;
    await expect(listener.start()).rejects.toThrow("Cannot add cluster khab: the cluster limit has been reached");
    await listener.stop();
  });

  it("retries every minute if the address does not exist yet", async () => {
    const { clock, listener, events, fake } = setUp(
      {},
      {
        open: () => {
          throw new GrateError("Cannot listen: EADDRNOTAVAIL");
        },
      },
    );
    await listener.start();
    expect(listener.health()).toMatchObject({ state: "failing", message: "Cannot listen: EADDRNOTAVAIL" });
    await clock.advance(60_000);
    expect(events).toEqual(["open at 0", "open at 60000"]);
    fake.open = () => {};
    await clock.advance(60_000);
    expect(events.slice(2)).toEqual(["open at 120000", "join at 120000"]);
    await listener.stop();
  });

  it("retries every minute if it cannot join the group", async () => {
    const { clock, listener, events, fake, receive } = setUp(
      {},
      {
        join: () => {
          throw new GrateError("Cannot join: no such device");
        },
      },
    );
    await listener.start();
    expect(listener.health()).toMatchObject({ state: "failing", message: "Cannot join: no such device" });
    await clock.advance(60_000);
    expect(events).toEqual(["open at 0", "join at 0", "join at 60000"]);
    expect(listener.health()).toMatchObject({ state: "failing", message: "Cannot join: no such device" });
    fake.join = () => {};
    await clock.advance(60_000);
    receive(floatPacket("load_one", 1));
    expect(listener.health()).toMatchObject({ state: "ok", message: "" });
    await listener.stop();
  });

  it("temporarily leaves the group if its membership would cause a newly started program to receive the group's packets", async () => {
    const throwOverheard = () => {
      throw new GrateError("Cannot join: a program would hear the group");
    };
    const { clock, listener, events, fake, receive } = setUp();
    await listener.start();
    receive(floatPacket("load_one", 1));
    fake.checkNeighbours = throwOverheard;
    fake.join = throwOverheard;
    await clock.advance(10_000);
    const failing = { state: "failing", message: "Cannot join: a program would hear the group" };
    expect(listener.health()).toMatchObject(failing);
    await clock.advance(60_000);
    expect(listener.health()).toMatchObject(failing);
    fake.join = () => {};
    fake.checkNeighbours = () => {};
    await clock.advance(60_000);
    expect(events.filter((event) => event.startsWith("join")).length).toBeGreaterThanOrEqual(3);
    receive(floatPacket("load_one", 2));
    expect(listener.health()).toMatchObject({ state: "ok", message: "" });
    await listener.stop();
  });

  it("rejoins the group and reports the problem after each minute of silence", async () => {
    const { clock, listener, events, receive } = setUp();
    await listener.start();
    await clock.advance(30_500);
    receive(floatPacket("load_one", 1));
    await clock.advance(60_000);
    expect(events).toEqual(["open at 0", "join at 0"]);
    await clock.advance(1_000);
    expect(events.slice(2)).toEqual(["join at 91000"]);
    expect(listener.health()).toMatchObject({
      state: "failing",
      message: "No Ganglia packets received on 239.2.11.71:8649 for 1m",
    });
    await clock.advance(119_000);
    expect(events.slice(3)).toEqual(["join at 151000"]);
    receive(floatPacket("load_one", 1));
    expect(listener.health().state).toBe("ok");
    await listener.stop();
  });

  it("retries every minute if another program has taken the address in the meantime", async () => {
    const { clock, listener, events, fake, receive, breakSocket } = setUp();
    await listener.start();
    receive(floatPacket("load_one", 1));
    breakSocket("recvmsg ENETDOWN");
    fake.open = () => {
      throw new UnusableAddressError("Cannot listen: the address is in use by another process");
    };
    await clock.advance(120_000);
    expect(listener.health()).toMatchObject({
      state: "failing",
      message: "Cannot listen: the address is in use by another process",
    });
    fake.open = () => {};
    await clock.advance(60_000);
    expect(events.slice(2)).toEqual(["close", "open at 60000", "open at 120000", "open at 180000", "join at 180000"]);
    receive(floatPacket("load_one", 1));
    expect(listener.health()).toMatchObject({ state: "ok", message: "" });
    await listener.stop();
  });

  it("opens a new socket when the current one breaks", async () => {
    const { clock, listener, events, receive, breakSocket } = setUp();
    await listener.start();
    receive(floatPacket("load_one", 1));
    await clock.advance(10_000);
    breakSocket("recvmsg ENOMEM");
    expect(listener.health()).toMatchObject({
      state: "failing",
      message: "The channel 239.2.11.71:8649 failed: recvmsg ENOMEM",
    });
    await clock.advance(50_000);
    expect(events).toEqual(["open at 0", "join at 0", "close", "open at 60000", "join at 60000"]);
    await listener.stop();
  });
});

describe("allow", () => {
  const allow = ["10.0.0.0/24", "fd00::/8"];

  it("accepts packets from allowed senders, and counts other packets and logs them once a minute", async () => {
    const { clock, sink, listener, receive, lines } = setUp({ allow, resolve: false });
    await listener.start();
    receive(floatPacket("load_one", 1), NODE1);
    receive(floatPacket("load_one", 2), "::ffff:10.0.0.2");
    receive(floatPacket("load_one", 3), "fd00::3%eth0");
    for (let i = 0; i < 500; i++) receive(floatPacket("load_one", 9), `10.0.1.${i % 250}`);
    receive(floatPacket("load_one", 9), "fe80::1%eth0");
    await clock.advance(1_000);
    expect(Object.keys(sink.frames[0]?.seen ?? {})).toEqual([NODE1, "10.0.0.2", "fd00::3"]);
    expect(listener.counters()).toMatchObject({ packets: 3, rejected: 501, malformed: 0 });
    expect(lines).toMatchObject([{ msg: "datagram from a sender that is not listed in allow", from: "10.0.1.0" }]);
    await clock.advance(60_000);
    receive(floatPacket("load_one", 9), "10.0.1.1");
    expect(lines.at(-1)).toMatchObject({ from: "10.0.1.1", suppressed: 500 });
    await listener.stop();
  });

  it("does not consider the channel healthy when all packets are rejected", async () => {
    const { clock, listener, receive } = setUp({ allow });
    await listener.start();
    for (let second = 0; second < 70; second++) {
      receive(floatPacket("load_one", 9), "10.0.1.1");
      await clock.advance(1_000);
    }
    expect(listener.health()).toMatchObject({
      state: "failing",
      message: expect.stringContaining("No Ganglia packets"),
    });
    await listener.stop();
  });
});

describe("request-metadata", () => {
  it("is disabled by default and never sends requests", async () => {
    const { clock, listener, receive, requests } = setUp({ resolve: false });
    await listener.start();
    for (let second = 0; second < 200; second++) {
      receive(textPacket("fans", "3"));
      await clock.advance(1_000);
    }
    expect(listener.counters()).toMatchObject({ heldForMetadata: 1, requested: 0 });
    expect(requests).toEqual([]);
    await listener.stop();
  });

  it("requests missing metadata on the channel, once a minute for each metric", async () => {
    const { clock, listener, receive, requests, events } = setUp({ resolve: false, "request-metadata": true });
    await listener.start();
    for (let second = 0; second < 130; second++) {
      receive(textPacket("fans", "3"));
      receive(textPacket("fans", "3"), "10.0.0.2");
      await clock.advance(1_000);
    }
    expect(requests).toMatchObject([
      { kind: "request", metric: "fans", host: NODE1, spoof: false },
      { metric: "fans" },
      { metric: "fans" },
    ]);
    receive(metadataPacket("fans", { type: "uint32" }));
    receive(metadataPacket("fans", { type: "uint32" }), "10.0.0.2");
    await clock.advance(120_000);
    expect(requests).toHaveLength(3);
    await listener.stop();
    expect(events.at(-1)).toBe("sender closed");
  });

  it("identifies a spoofed host the same way its packets do, and skips names that cannot be sent", async () => {
    const { clock, listener, receive, requests } = setUp({ resolve: false, "request-metadata": true });
    await listener.start();
    receive(textPacket("temp", "3", { host: "10.0.0.9:pdu9", spoof: true }));
    receive(textPacket("t\u00e9mp", "3"));
    await clock.advance(2_000);
    expect(requests).toMatchObject([{ metric: "temp", spoof: true, spoofIp: "10.0.0.9", spoofName: "pdu9" }]);
    await listener.stop();
  });

  it("sends at most five requests a second", async () => {
    const { clock, listener, receive, requests } = setUp({ resolve: false, "request-metadata": true });
    await listener.start();
    for (let i = 0; i < 100; i++) receive(textPacket(`made-up${i}`, "3"));
    await clock.advance(1_000);
    expect(requests).toHaveLength(5);
    await clock.advance(9_000);
    expect(requests).toHaveLength(50);
    expect(listener.counters()?.requested).toBe(50);
    await listener.stop();
  });
});

describe("node sensors", () => {
  const LISTEN = { resolve: false, listen: { host: "10.0.0.100", port: 8649 } };
  const VERSION = textPacket("grate_sensor", "1.0");
  const HELLO = Buffer.from("grate1 hello");
  const ALL = `grate1 all to ${NODE1} 649`;

  it("requests all metrics once, and repeats the request for unknown metrics at most once a minute", async () => {
    const { clock, listener, receive, sent } = setUp(LISTEN);
    await listener.start();
    receive(metadataPacket("grate_sensor", { type: "string" }));
    for (let second = 0; second < 200; second++) {
      receive(VERSION);
      await clock.advance(1_000);
    }
    expect(sent).toEqual([ALL]);
    for (let second = 0; second < 100; second++) {
      for (let i = 0; i < 20; i++) receive(textPacket(`fan${i}`, "3"));
      await clock.advance(1_000);
    }
    expect(sent).toEqual([ALL, ALL, ALL]);
    expect(listener.counters()?.requested).toBe(3);
    await listener.stop();
  });

  it("responds to each hello without treating it as a metric", async () => {
    const { listener, receive, sent } = setUp(LISTEN);
    await listener.start();
    for (let i = 0; i < 3; i++) receive(HELLO);
    expect(sent).toEqual([ALL, ALL, ALL]);
    expect(listener.counters()).toMatchObject({ packets: 0, malformed: 0 });
    await listener.stop();
  });

  it.each([
    ["a gmond", {}, textPacket("fans", "3")],
    ["a host that is reported by a proxy", {}, textPacket("grate_sensor", "1", { host: "10.0.0.9:pdu9", spoof: true })],
    ["a sensor that sends to a group", { listen: { host: "239.2.11.71", port: 8649 } }, VERSION],
    ["a host that sends hello to a group", { listen: { host: "239.2.11.71", port: 8649 } }, HELLO],
  ])("never sends a request to %s", async (_, changes, packet) => {
    const { clock, listener, receive, sent } = setUp({ ...LISTEN, ...changes });
    await listener.start();
    receive(packet);
    await clock.advance(200_000);
    for (const host of [NODE1, "pdu9"]) expect(listener.fetchProcesses("khab", host)).toBeUndefined();
    expect(sent).toEqual([]);
    await listener.stop();
  });

  it("also sends requests to a sensor with a configured name", async () => {
    const { listener, receive, sent } = setUp(LISTEN);
    await listener.start();
    receive(textPacket("grate_sensor", "1.0", { host: `${NODE1}:login`, spoof: true }));
    void listener.fetchProcesses("khab", "login")?.catch(() => {});
    expect(sent).toEqual([ALL, `grate1 top 10 to ${NODE1} 649`]);
    await listener.stop();
  });

  it("sends requests to the sensor's privileged port, ignoring packets from unprivileged ports", async () => {
    const { clock, listener, receive, sent } = setUp(LISTEN);
    await listener.start();
    receive(VERSION, NODE1, 40_000);
    receive(VERSION);
    receive(VERSION, NODE1, 40_000);
    await clock.advance(1_000);
    const response = listener.fetchProcesses("khab", NODE1);
    receive(Buffer.from("grate1 top\n7 1001 R 1.50 20 a b\n\n"));
    expect(await response).toMatchObject({ processes: [{ name: "a b" }] });
    expect(sent.at(-1)).toBe(`grate1 top 10 to ${NODE1} 649`);
    await listener.stop();
  });

  it("ignores and counts unsolicited responses", async () => {
    const { listener, receive, lines } = setUp(LISTEN);
    await listener.start();
    receive(Buffer.from("grate1 top\n7 1001 R 1.50 20 a.out\n\n"));
    expect(listener.counters()).toMatchObject({ unexpected: 1, packets: 0, malformed: 0 });
    expect(lines).toEqual([]);
    await listener.stop();
  });
});

describe("an unresponsive resolver", () => {
  it("never delays frames, and stops delaying packets after five seconds", async () => {
    const lookups: string[] = [];
    const { clock, sink, listener, receive } = setUp(
      {},
      {
        lookup: (ip) => {
          lookups.push(ip);
          return new Promise(() => {});
        },
      },
    );
    await listener.start();
    const spoofed = () => receive(textPacket("os_name", "pdu", { host: "10.0.0.9:pdu9", spoof: true }), "10.0.0.50");
    for (let second = 1; second <= 4; second++) {
      spoofed();
      for (let i = 0; i < 100; i++) receive(floatPacket("load_one", second), `10.2.0.${i}`);
      await clock.advance(1_000);
      // The host with a known name appears in every frame.
      expect(sink.frames).toHaveLength(second);
    }
    await clock.advance(2_000);
    expect(Object.keys(sink.frames.at(-1)?.seen ?? {})).toHaveLength(100);
    expect(listener.counters()).toMatchObject({ heldForName: 0, dropped: 0 });
    // New hosts no longer wait, and the resolver is not queried again.
    const frames = sink.frames.length;
    for (let i = 0; i < 100; i++) receive(floatPacket("load_one", 1), `10.2.1.${i}`);
    await clock.advance(1_000);
    expect(Object.keys(sink.frames[frames]?.seen ?? {})).toHaveLength(100);
    expect(lookups).toHaveLength(2);
    await listener.stop();
    expect(clock.pendingTimers).toBe(0);
  });
});

describe("metadata-from", () => {
  it("provides values, metadata and names before DNS is queried", async () => {
    const lookups: string[] = [];
    const { clock, sink, listener, receive } = setUp(
      { "metadata-from": FROM },
      {
        document: async () => buildDocument(clock),
        lookup: async (ip) => {
          lookups.push(ip);
          return "another.name";
        },
      },
    );
    await listener.start();
    receive(textPacket("fans", "3"));
    await clock.advance(1_000);
    expect(lookups).toEqual([]);
    expect(sink.frames).toMatchObject([
      { cells: [{ host: "node1.khab", metric: "fans", value: 2 }, { metric: "load_one" }] },
      { seen: { "node1.khab": START_MS }, cells: [{ host: "node1.khab", metric: "fans", value: 3 }] },
    ]);
    expect(listener.health().frames).toBe(2);
    await listener.stop();
  });

  it("delays host name resolution by at most five seconds", async () => {
    const { clock, sink, listener, receive, events } = setUp(
      { "metadata-from": FROM },
      { document: () => new Promise(() => {}), lookup: async () => "node1.khab" },
    );
    await listener.start();
    receive(floatPacket("load_one", 1));
    await clock.advance(4_999);
    expect(sink.frames).toEqual([]);
    await clock.advance(1_001);
    expect(sink.frames).toMatchObject([{ cells: [{ host: "node1.khab", value: 1 }] }]);
    expect(events.filter((event) => event.startsWith("fetch"))).toEqual(["fetch at 0"]);
  });

  it("is polled again for an unknown metric, at most once a minute", async () => {
    const { clock, sink, listener, receive, events, fake } = setUp({ "metadata-from": FROM, resolve: false });
    await listener.start();
    const listFetches = () => events.filter((event) => event.startsWith("fetch"));
    for (let second = 0; second < 90; second++) {
      receive(textPacket("fans", String(second)));
      await clock.advance(1_000);
    }
    expect(listFetches()).toEqual(["fetch at 0", "fetch at 60000"]);
    expect(listener.counters()).toMatchObject({ heldForMetadata: 1 });
    fake.document = async () => buildDocument(clock);
    await clock.advance(30_000);
    expect(listFetches()).toHaveLength(3);
    await clock.advance(1_000);
    // The host has been identified by its address since the first packet, and its latest value was buffered.
    expect(sink.values(NODE1)).toEqual({ fans: 89 });
    expect(listener.counters()).toMatchObject({ heldForMetadata: 0 });
    await clock.advance(300_000);
    expect(listFetches()).toHaveLength(3);
    await listener.stop();
  });

  it("ignores other clusters and reports when the configured cluster is missing", async () => {
    const { clock, sink, listener, lines } = setUp(
      { "metadata-from": FROM },
      { document: async () => buildDocument(clock, "another") },
    );
    await listener.start();
    await clock.advance(1_000);
    expect([...sink.indexes.keys()]).toEqual(["khab"]);
    expect(sink.frames).toEqual([]);
    expect(lines).toMatchObject([
      {
        msg: "cluster not found in the response from metadata-from",
        cluster: "khab",
        found: ["another"],
        address: "10.0.0.1:8649",
      },
    ]);
    await listener.stop();
  });

  it("reports a failed poll and keeps running", async () => {
    const { clock, sink, listener, receive, lines } = setUp({ "metadata-from": FROM, resolve: false });
    await listener.start();
    receive(floatPacket("load_one", 1));
    await clock.advance(1_000);
    expect(sink.values(NODE1)).toEqual({ load_one: 1 });
    expect(listener.health().state).toBe("ok");
    expect(lines).toMatchObject([{ level: "warn", msg: "metadata poll failed", fault: "Cannot connect" }]);
    await listener.stop();
  });

  it("aborts the poll when the listener is stopped", async () => {
    const { clock, sink, listener } = setUp(
      { "metadata-from": FROM },
      {
        document: ({ signal }) =>
          new Promise((_, reject) => signal.addEventListener("abort", () => reject(new GrateError("Stopped")))),
      },
    );
    await listener.start();
    await clock.advance(100);
    await listener.stop();
    await clock.advance(0);
    expect(sink.frames).toEqual([]);
    expect(clock.pendingTimers).toBe(0);
  });
});
