/** The exporters of a GPU cluster, where each GPU has unique labels. */
import { expect, test } from "vitest";
import { discardedSamples } from "../../../app/collector/health/own-samples.js";
import type { Collector } from "../../../collector/collector.js";
import { silentLogger } from "../../../core/base/log.js";
import { sourcesSchema } from "../../../sensors/config.js";
import type { OpenMetricsConfig } from "../../../sensors/openmetrics/config.js";
import { OpenMetricsSource } from "../../../sensors/openmetrics/openmetrics-source.js";
import { directoryOf, makeCollector } from "../../collector/support.js";
import { VirtualClock } from "../../support/virtual-clock.js";

const HOSTS = 1_000;
const GPUS = 8;
const FIELDS = 25;

/** As dcgm-exporter answers. */
function gpusOf(host: string): string {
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
    const written = Object.entries(labels).map(([name, value]) => `${name}="${value}"`);
    return `DCGM_FI_DEV_${Math.floor(i / GPUS)}{${written.join(",")}} ${40 + gpu}\n`;
  });
  return lines.join("");
}

async function scraped(more: object, answerOf: (host: string) => string): Promise<[Collector, OpenMetricsSource]> {
  const clock = new VirtualClock();
  const collector = makeCollector({ clock });
  await collector.start();
  const [config] = sourcesSchema.parse([{ name: "gpus", type: "openmetrics", cluster: "c", ...more }]);
  const deps = { sink: collector, clock, logger: silentLogger };
  const source = new OpenMetricsSource(config as OpenMetricsConfig, deps, async (url) => {
    const bytes = Buffer.from(answerOf(new URL(url).hostname));
    return { bytes, receivedBytes: 0, receivedMs: clock.nowMs(), isOpenMetrics: false, ip: "" };
  });
  await source.start();
  await clock.advance(16_000);
  await source.stop();
  await collector.stop();
  return [collector, source];
}

test("1,000 hosts with 8 GPUs each fit, and no series is discarded", async () => {
  const [collector, source] = await scraped({ targets: `gpu[0001-${HOSTS}]:9400` }, gpusOf);
  const index = directoryOf(collector);
  expect(index.columnCount).toBe(FIELDS * GPUS);
  expect(source.health().message).toBe("");
  expect(discardedSamples(collector.views())).toEqual([]);
  const view = collector.view("c");
  const temperatures = index.columnsOf("DCGM_FI_DEV_0").map((column) => view?.column(column));
  expect(temperatures).toHaveLength(GPUS);
  const counts = temperatures.map((column) =>
    column?.kind === "number" ? column.values.filter((v) => v >= 40).length : 0,
  );
  expect(counts).toEqual(Array(GPUS).fill(HOSTS));
});

test.each<[string, object, string, string]>([
  [
    "several GPUs that only their UUID tells apart",
    { "drop-labels": ["UUID"] },
    't{UUID="a"} 1\nt{UUID="b"} 2\n',
    "differ only in labels",
  ],
  ["more samples than the limit", { "sample-limit": 1 }, "a 1\nb 1\n", "more samples than sample-limit"],
  ["a name that is too long", {}, `a{x="${"y".repeat(600)}"} 1\nb 1\n`, "series beyond a limit"],
])("discarded series are counted for the alert: %s", async (_what, more, answer, message) => {
  const [collector, source] = await scraped({ targets: "n1:9400", ...more }, () => answer);
  expect(source.health().message).toContain(message);
  expect(discardedSamples(collector.views())).toMatchObject([{ labels: { cluster: "c" }, metric: "series_discarded" }]);
});

test("UUIDs are kept if no number distinguishes the GPUs, and jobs that share a GPU are one series", async () => {
  const answer = 't{uuid="a"} 1\nt{uuid="b"} 2\nu{gpu="0",hpc_job="1"} 5\nu{gpu="0",hpc_job="2"} 5\n';
  const [collector, source] = await scraped({ targets: "n1:9400" }, () => answer);
  const index = directoryOf(collector);
  const names = Array.from({ length: index.columnCount }, (_, column) => index.columnFacts(column).name);
  expect(names).toEqual(['t{uuid="a"}', 't{uuid="b"}', 'u{gpu="0"}']);
  expect(source.health().message).toBe("");
});
