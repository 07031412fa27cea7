/** Tests how the `instance` and `job` labels propagate from exporter responses to queries and triggers. */
import { afterEach, beforeEach, expect, test } from "vitest";
import type { Collector } from "../../../collector/collector.js";
import { silentLogger } from "../../../core/base/log.js";
import type { SeriesBatch } from "../../../core/model/history/archive.js";
import { HostLabels } from "../../../core/promql/host-labels.js";
import { parseQuery } from "../../../core/promql/parse/parse.js";
import { sourcesSchema } from "../../../sensors/config.js";
import type { OpenMetricsConfig } from "../../../sensors/openmetrics/config.js";
import { OpenMetricsSource } from "../../../sensors/openmetrics/openmetrics-source.js";
import { CurrentSeries, EVERYTHING } from "../../../triggers/series/current-series.js";
import { createQueries, makeCollector } from "../../collector/support.js";
import { MemoryArchive } from "../../support/memory-archive.js";
import { VirtualClock } from "../../support/virtual-clock.js";

const NODE = "node_load1 7\nnode_load5 3\nprocess_resident_memory_bytes 11\n";
const RESPONSES: Readonly<Record<string, string>> = {
  "http://n1:9100/metrics": NODE,
  "http://n2:9100/metrics": NODE.replace("7", "1"),
  "http://n1:8000/metrics": 'queue{instance="own",job="own"} 5\n',
  "http://n1:8001/metrics": "queue 6\n",
  // An exporter on another port has the same metric.
  "http://n3:9200/metrics": NODE,
  "http://n1:9400/metrics": "process_resident_memory_bytes 22\n",
  "http://gw/?target=n1": "bmc_power 300\n",
};

let clock: VirtualClock;
let collector: Collector;
let sources: OpenMetricsSource[];
/** Everything that the archive received. */
let batches: SeriesBatch[];

beforeEach(async () => {
  clock = new VirtualClock();
  batches = [];
  const archive = new MemoryArchive();
  const append = archive.append.bind(archive);
  archive.append = async (given) => {
    batches.push(...given);
    await append(given);
  };
  collector = makeCollector({ clock, archive, config: { labels: { job: { own: "n3" } } } });
  await collector.start();
  const common = { type: "openmetrics", cluster: "khab" };
  const configs = sourcesSchema.parse([
    { ...common, name: "node", targets: ["n[1-2]:9100", "n3:9200"], drop: [] },
    { ...common, name: "dcgm", targets: "n1:9400", drop: [] },
    { ...common, name: "vllm-a", job: "vllm", targets: ["n1:8000", "n1:8001"] },
    { ...common, name: "bmc", url: "http://gw/?target={{ host }}", hosts: "n1" },
  ]);
  const scrape = async (url: string) => {
    const bytes = Buffer.from(RESPONSES[url] ?? "");
    return { bytes, receivedBytes: 0, receivedMs: clock.nowMs(), isOpenMetrics: false, ip: "" };
  };
  sources = configs.map(
    (config) =>
      new OpenMetricsSource(config as OpenMetricsConfig, { sink: collector, clock, logger: silentLogger }, scrape),
  );
  for (const source of sources) await source.start();
  await clock.advance(31_000);
});

afterEach(async () => {
  for (const source of sources) await source.stop();
  await collector.stop();
});

const EXPECTED: [string, string[]][] = [
  ["node_load1", ["n1 n1:9100 node 7", "n2 n2:9100 node 1", "n3 n3:9200 own 7"]],
  ['node_load1{job="node",instance="n2:9100"}', ["n2 n2:9100 node 1"]],
  ['node_load1{instance=~"n1:9100|n3:9200"}', ["n1 n1:9100 node 7", "n3 n3:9200 own 7"]],
  ['node_load1{instance=""}', []],
  ['queue{job="vllm"}', ["n1 n1:8000 vllm 5", "n1 n1:8001 vllm 6"]],
  ["bmc_power", ["n1 n1 bmc 300"]],
  ['process_resident_memory_bytes{host="n1"}', ["n1 n1:9100 node 11", "n1 n1:9400 dcgm 22"]],
  ['process_resident_memory_bytes{job="dcgm"}', ["n1 n1:9400 dcgm 22"]],
];

test.each(EXPECTED)("returns the expected series for the query %s", async (text, expected) => {
  const atMs = clock.nowMs();
  const { value } = await createQueries(collector, clock).query({
    expression: parseQuery(text),
    startMs: atMs,
    endMs: atMs,
    stepMs: 1,
  });
  expect(formatSeries(value)).toEqual(expected);
});

test.each(EXPECTED)("selects the expected series in a trigger for %s", (text, expected) => {
  const series = new CurrentSeries(new HostLabels({ job: { own: ["n3"] } }));
  series.begin([...collector.views()], clock.nowMs());
  const selector = parseQuery(text);
  if (selector.kind !== "selector") throw new Error(`${text} is no selector`);
  const evaluated = series.createInputs(EVERYTHING, "fresh").instant(selector, Float64Array.of(clock.nowMs()), "value");
  expect(formatSeries(evaluated.next().value)).toEqual(expected);
});

function formatSeries(value: unknown): string[] {
  const { rows, values, present } = value as import("../../../core/promql/vector.js").Vector;
  const formatted = rows.labels.map(
    (labels, row) => `${["host", "instance", "job"].map((name) => labels.get(name)).join(" ")} ${values[row]}`,
  );
  return formatted.filter((_, row) => present[row] === 1).sort();
}

test("tells the archive which exporter each series came from", async () => {
  collector.requestSpill();
  await clock.advance(1_000);
  const targets = batches.map(({ key: { host, metric }, target }) => `${host} ${metric} ${target}`);
  expect(targets).toEqual(
    expect.arrayContaining(["n1 node_load1 9100 node", "n3 node_load1 9200 node", "n1 bmc_power  bmc"]),
  );
});
