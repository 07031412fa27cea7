/** Tests the exporters of a GPU cluster, where each GPU has unique labels. */
import { expect, test } from "vitest";
import { createDiscardSamples } from "../../../app/collector/health/own-samples.js";
import type { Collector } from "../../../collector/collector.js";
import { silentLogger } from "../../../core/base/log.js";
import { sourcesSchema } from "../../../sensors/config.js";
import type { OpenMetricsConfig } from "../../../sensors/openmetrics/config.js";
import { OpenMetricsSource } from "../../../sensors/openmetrics/openmetrics-source.js";
import { getIndex, makeCollector } from "../../collector/support.js";
import { VirtualClock } from "../../support/virtual-clock.js";

const HOSTS = 1_000;
const GPUS = 8;
const FIELDS = 25;

/** Formats a host's GPU metrics as dcgm-exporter does. */
function formatGpuMetrics(host: string): string {
  const lines = Array.from({ length: FIELDS * GPUS }, (_, i) => {
    const gpu = i % GPUS;
    const labels = {
      gpu,
      UUID: `GPU-${host}-${gpu}`,
      pci_bus_id: `00000000:${host.length}${gpu}:00.0`,
      device: `nvidia${(gpu + Number(host.at(-1))) % GPUS}`,
      modelName: "NVIDIA H100",
      Hostname: host,
      DCGM_FI_DRIVER_VERSION: `535.${host.length}`,
      hpc_job: `${host}0${gpu}`,
    };
    const pairs = Object.entries(labels).map(([name, value]) => `${name}="${value}"`);
    return `DCGM_FI_DEV_${Math.floor(i / GPUS)}{${pairs.join(",")}} ${40 + gpu}\n`;
  });
  return lines.join("");
}

async function scrapeOnce(
  overrides: object,
  respond: (host: string) => string,
): Promise<[Collector, OpenMetricsSource]> {
  const clock = new VirtualClock();
  const collector = makeCollector({ clock });
  await collector.start();
  const [config] = sourcesSchema.parse([{ name: "gpus", type: "openmetrics", cluster: "c", ...overrides }]);
  const deps = { sink: collector, clock, logger: silentLogger };
  const source = new OpenMetricsSource(config as OpenMetricsConfig, deps, async (url) => {
    const bytes = Buffer.from(respond(new URL(url).hostname));
    return { bytes, receivedBytes: 0, receivedMs: clock.nowMs(), isOpenMetrics: false, ip: "" };
  });
  await source.start();
  await clock.advance(16_000);
  await source.stop();
  await collector.stop();
  return [collector, source];
}

test("handles 1,000 hosts with 8 GPUs each without discarding any series", async () => {
  const [collector, source] = await scrapeOnce({ targets: `gpu[0001-${HOSTS}]:9400` }, formatGpuMetrics);
  const index = getIndex(collector);
  expect(index.columnCount).toBe(FIELDS * GPUS);
  expect(source.health().message).toBe("");
  expect(createDiscardSamples(collector.views())).toEqual([]);
  const view = collector.view("c");
  const temperatures = index.getMetricColumns("DCGM_FI_DEV_0").map((column) => view?.column(column));
  expect(temperatures).toHaveLength(GPUS);
  const counts = temperatures.map((column) =>
    column?.kind === "number" ? column.values.filter((v) => v >= 40).length : 0,
  );
  expect(counts).toEqual(Array(GPUS).fill(HOSTS));
});

test.each<[string, object, string, string]>([
  [
    "several GPUs that differ only in their UUID",
    { "drop-labels": ["UUID"] },
    't{UUID="a"} 1\nt{UUID="b"} 2\n',
    "differ only in labels",
  ],
  ["more samples than the limit", { "sample-limit": 1 }, "a 1\nb 1\n", "more samples than sample-limit"],
  ["a name that is too long", {}, `a{x="${"y".repeat(600)}"} 1\nb 1\n`, "series that exceed a limit"],
])("reports series_discarded when a response has %s", async (_what, overrides, response, message) => {
  const [collector, source] = await scrapeOnce({ targets: "n1:9400", ...overrides }, () => response);
  expect(source.health().message).toContain(message);
  expect(createDiscardSamples(collector.views())).toMatchObject([
    { labels: { cluster: "c" }, metric: "series_discarded" },
  ]);
});

test("keeps the UUID label when GPUs have no index, and merges jobs that share a GPU into one series", async () => {
  const response = 't{uuid="a"} 1\nt{uuid="b"} 2\nu{gpu="0",hpc_job="1"} 5\nu{gpu="0",hpc_job="2"} 5\n';
  const [collector, source] = await scrapeOnce({ targets: "n1:9400" }, () => response);
  const index = getIndex(collector);
  const names = Array.from({ length: index.columnCount }, (_, column) => index.columnFacts(column).name);
  expect(names).toEqual(['t{uuid="a"}', 't{uuid="b"}', 'u{gpu="0"}']);
  expect(source.health().message).toBe("");
});
