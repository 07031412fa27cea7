/** Tests Ganglia 3.0 and 2.5 hosts that share a port with hosts running a current version. */
import { describe, expect, it } from "vitest";
import type { LegacySystem } from "../../../core/wire/ganglia/packets/legacy-metrics.js";
import { PacketReader } from "../../../sensors/ganglia/listener/packet-reader.js";
import { CURRENT_EXAMPLES, LEGACY_EXAMPLES } from "../../support/packet-examples.js";
import { floatPacket, metadataPacket } from "../support/ganglia-packets.js";
import { RecordingSink } from "../support/recording-sink.js";

const T = 1_700_000_000_000;
const LEGACY_HOST_IP = "10.0.0.3";
const CURRENT_HOST_IP = "10.0.0.1";

function setUp(legacySystem: LegacySystem = "linux") {
  const sink = new RecordingSink();
  const index = sink.index("khab");
  const state = new PacketReader({
    index,
    source: "live",
    sink,
    names: { ready: async () => {}, lookUp: async () => undefined },
    onRejected: (reason) => expect.unreachable(reason),
    legacySystem,
  });
  for (const [ip, name] of [
    [LEGACY_HOST_IP, "old"],
    [CURRENT_HOST_IP, "new"],
  ] as const) {
    const facts = index.host(index.row(name));
    if (facts !== undefined) index.setHostFacts(index.findRow(name), { ...facts, ip });
  }
  const getMeta = (host: string, metric: string, kind: "number" | "text" = "number") =>
    index.meta(index.findRow(host), index.findColumn(metric, kind));
  return { sink, index, state, meta: getMeta };
}

describe("a Ganglia 3.0 or 2.5 host", () => {
  it("can share a port with a current host, each using its own packet format", () => {
    const { sink, state } = setUp();
    for (const packet of [LEGACY_EXAMPLES.cpuUser, LEGACY_EXAMPLES.gmetric, LEGACY_EXAMPLES.heartbeat]) {
      expect(state.receive(packet, LEGACY_HOST_IP, T)).toBe(true);
    }
    for (const packet of [CURRENT_EXAMPLES.metadata, CURRENT_EXAMPLES.gmetric, CURRENT_EXAMPLES.float]) {
      expect(state.receive(packet, CURRENT_HOST_IP, T)).toBe(true);
    }
    state.flush(T + 1_000);
    expect(sink.values("old")).toEqual({ cpu_user: 12.5, temp: 42.5 });
    expect(sink.values("new")).toEqual({ load_one: 0.89, temp: 42.5 });
    expect(sink.frames[0]?.seen).toEqual({ old: T, new: T });
    expect(state.counters()).toMatchObject({ packets: 6, legacy: 3, malformed: 0, heldForMetadata: 0 });
  });

  it("has metadata immediately, either from the built-in table or from each gmetric packet", () => {
    const { state, meta: getMeta } = setUp();
    state.receive(LEGACY_EXAMPLES.cpuUser, LEGACY_HOST_IP, T);
    state.receive(LEGACY_EXAMPLES.gmetric25, LEGACY_HOST_IP, T);
    expect(getMeta("old", "cpu_user")).toMatchObject({ type: "float", units: "%", tmaxS: 90, slope: "both" });
    expect(getMeta("old", "temp")).toMatchObject({ type: "float", units: "Celsius", tmaxS: 60, slope: "both" });
  });

  it("can have different metadata for a metric than a host running a current version", () => {
    const { state, meta: getMeta } = setUp();
    state.receive(metadataPacket("cpu_user", { type: "float", units: "percent", tmaxS: 20 }), CURRENT_HOST_IP, T);
    state.receive(floatPacket("cpu_user", 1), CURRENT_HOST_IP, T);
    state.receive(LEGACY_EXAMPLES.cpuUser, LEGACY_HOST_IP, T);
    expect([getMeta("new", "cpu_user")?.tmaxS, getMeta("old", "cpu_user")?.tmaxS]).toEqual([20, 90]);
  });

  it("reports its start time with its heartbeat", () => {
    const { state, index } = setUp();
    state.receive(LEGACY_EXAMPLES.heartbeat, LEGACY_HOST_IP, T);
    expect(index.host(index.findRow("old"))?.startedS).toBe(1_700_000_000);
    expect(index.columnCount).toBe(0);
  });

  it("is marked up by a spoofed heartbeat, which does not set its start time", () => {
    const { state, index, sink } = setUp();
    state.receive(LEGACY_EXAMPLES.spoofedHeartbeat, LEGACY_HOST_IP, T);
    state.receive(LEGACY_EXAMPLES.spoofedGmetric, LEGACY_HOST_IP, T + 1);
    state.flush(T + 1_000);
    expect(sink.frames[0]?.seen).toEqual({ pdu9: T + 1 });
    expect(sink.values("pdu9")).toEqual({ temp: 42.5 });
    expect(index.host(index.findRow("pdu9"))).toMatchObject({ ip: "10.0.0.9", startedS: 0 });
  });

  it.each([
    ["linux", "bytes_out"],
    ["solaris", "cpu_wio"],
    ["hpux", "cpu_intr"],
  ] as const)("running version 2.5 on %s has its %s metric decoded from metric ID 29", (system, metric) => {
    const { state, sink } = setUp(system);
    state.receive(Buffer.from("0000001d41480000", "hex"), LEGACY_HOST_IP, T);
    state.flush(T + 1_000);
    expect(sink.values("old")).toEqual({ [metric]: 12.5 });
  });
});
