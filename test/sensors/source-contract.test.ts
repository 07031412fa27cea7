/** Checks every source type in sensors/list.ts against the source contract. */
import { silentLogger } from "../../core/base/log.js";
import type { FrameSink } from "../../core/model/hosts/frame.js";
import { sourcesSchema } from "../../sensors/config.js";
import { GangliaMulticastListener } from "../../sensors/ganglia/listener/multicast-listener.js";
import type { ListenerHandlers } from "../../sensors/ganglia/listener/socket.js";
import { GangliaXmlPoller } from "../../sensors/ganglia/xml-poller.js";
import type { OpenMetricsConfig } from "../../sensors/openmetrics/config.js";
import { OpenMetricsSource } from "../../sensors/openmetrics/openmetrics-source.js";
import type { MetricSpec } from "../../sensors/probes/probe.js";
import { SensorSource } from "../../sensors/runner.js";
import { describeSource } from "../contract/source-contract.js";
import { VirtualClock } from "../support/virtual-clock.js";
import { floatPacket } from "./support/ganglia-packets.js";
import { buildGmondDocument } from "./support/ganglia-xml.js";

const EVERY_MS = 15_000;
/** Maximum delay before a source's next run. After its first run, a source may wait up to 1.5 intervals. */
const NEXT_TICK_MS = 1.5 * EVERY_MS;

function createDeps(sink: FrameSink) {
  const clock = new VirtualClock();
  return { clock, deps: { sink, clock, logger: silentLogger } };
}

describeSource("ganglia-xml", async (sink) => {
  const { clock, deps } = createDeps(sink);
  let value = 0;
  const source = new GangliaXmlPoller(
    {
      name: "khab",
      type: "ganglia-xml",
      address: [{ host: "10.0.0.1", port: 8649 }],
      every: EVERY_MS,
      "connect-timeout": 5_000,
      timeout: 30_000,
      "size-limit": 2 ** 20,
      take: "detail",
    },
    deps,
    async () => {
      const hosts = [{ name: "node1", metrics: { load_one: ++value } }];
      const document = buildGmondDocument("khab", Math.floor(clock.nowMs() / 1_000), hosts);
      return { bytes: Buffer.from(document), receivedBytes: document.length, receivedMs: clock.nowMs() };
    },
  );
  return { source, clock, feed: () => clock.advance(NEXT_TICK_MS) };
});

describeSource("ganglia-udp", async (sink) => {
  const { clock, deps } = createDeps(sink);
  let handlers: ListenerHandlers | undefined;
  let value = 0;
  const source = new GangliaMulticastListener(
    {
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
    },
    deps,
    {
      open: async ({ listen }, providedHandlers) => {
        handlers = providedHandlers;
        return {
          receiveBufferBytes: 2 ** 30,
          local: listen,
          join: () => {},
          send: () => {},
          checkNeighbours: () => {},
          close: async () => {},
        };
      },
      lookup: async () => "node1",
    },
  );
  return {
    source,
    clock,
    feed: async () => {
      handlers?.onDatagram(floatPacket("load_one", ++value), "10.0.0.1", 8649);
      await clock.advance(1_000);
    },
  };
});

describeSource("openmetrics", async (sink) => {
  const { clock, deps } = createDeps(sink);
  let value = 0;
  const [config] = sourcesSchema.parse([
    { name: "nodes", type: "openmetrics", cluster: "khab", targets: "n[1-2]:9100" },
  ]);
  const source = new OpenMetricsSource(config as OpenMetricsConfig, deps, async () => {
    const bytes = Buffer.from(`value ${++value}\n`);
    return { bytes, receivedBytes: bytes.length, receivedMs: clock.nowMs(), isOpenMetrics: false, ip: "10.0.0.1" };
  });
  return { source, clock, feed: () => clock.advance(NEXT_TICK_MS) };
});

const TEST_METRIC_SPEC: MetricSpec = {
  name: "apples",
  type: "float",
  units: "",
  slope: "both",
  tmaxS: 60,
  decimals: 0,
  group: "fruit",
  title: "Apples",
  description: "Apples",
};

describeSource("sensor", async (sink) => {
  const { clock, deps } = createDeps(sink);
  let value = 0;
  const source = new SensorSource(
    { name: "self", type: "sensor", cluster: "servers", every: EVERY_MS, procfs: "/proc", sysfs: "/sys" },
    deps,
    [{ name: "fruit", measure: async () => [{ spec: TEST_METRIC_SPEC, value: ++value }] }],
    { hostName: "master", ip: "10.0.0.254" },
  );
  return { source, clock, feed: () => clock.advance(NEXT_TICK_MS) };
});
