/**
 * Runs a collector in a separate process, with a day of the metrics that the default triggers and the pack use. The
 * arguments are the directory, the number of hosts and the seed. It sends its query port once it is serving, and exits
 * when the channel to its parent closes.
 */

import { join } from "node:path";
import { setTimeout } from "node:timers/promises";
import { Collector } from "../../../collector/collector.js";
import { collectorSchema } from "../../../collector/config.js";
import { OWN_SOURCE } from "../../../collector/ingest/own-series.js";
import { CollectorServers } from "../../../collector/serve/servers.js";
import { systemClock } from "../../../core/base/clock.js";
import { silentLogger } from "../../../core/base/log.js";
import { OptionalParts } from "../../../core/base/optional-parts.js";
import { SELF_CLUSTER } from "../../../core/model/alerts/alert.js";
import type { ClusterIndex } from "../../../core/model/hosts/cluster-index.js";
import { Frame } from "../../../core/model/hosts/frame.js";
import { createHostFacts } from "../../../core/model/hosts/host.js";
import { encodeOwnHostName } from "../../../core/promql/host-labels.js";
import { Labels } from "../../../core/promql/labels.js";
import { createNodeLogFiles } from "../../../core/record-log/record-log-files.js";
import { storageSchema } from "../../../storage/config.js";
import { openStorage } from "../../../storage/open.js";
import { createQueries } from "../../collector/support.js";
import { NO_ALERTS } from "../../support/alerts.js";
import { createFakeHandlers } from "../../support/fake-handlers.js";
import { createFakePickSite } from "../../support/fake-lab.js";
import { createFakePeople } from "../../support/fake-people.js";
import { CLUSTER, generateSamples, POLL_MS, POLLS, START_MS } from "../query-history/samples.js";

/** Number of polls between two spills, which corresponds to ten minutes. */
const POLLS_PER_SPILL = 40;
/**
 * Number of polls between updates of constant metrics, which are sent every 20 minutes. Each host's `up` value is
 * written every 5 minutes.
 */
const POLLS_PER_CONSTANT = 80;
const POLLS_PER_UP = 20;

/** Functions that derive each changing metric from a number between 0 and 32. */
const CHANGING_METRICS: Readonly<Record<string, (value: number) => number>> = {
  load_one: (value) => value,
  load_five: (value) => value,
  load_fifteen: (value) => value,
  cpu_idle: (value) => value,
  cpu_wio: (value) => value / 8,
  cpu_temp: (value) => 40 + value,
  swap_free: (value) => 900 + value,
  part_max_used: (value) => 50 + value,
};
const CONSTANT_METRICS: Readonly<Record<string, number>> = { cpu_num: 64, swap_total: 1_000, boottime: 1_700_000_000 };

async function main(directory: string, hosts: number, seed: number): Promise<void> {
  let nowMs = START_MS;
  const clock = { ...systemClock, nowMs: () => nowMs };
  const common = { clock, logger: silentLogger };
  const workerUrl = new URL("../../../storage/worker/worker.js", import.meta.url);
  const storage = await openStorage({ stateDir: directory, config: storageSchema.parse({}), workerUrl, ...common });
  const config = collectorSchema.parse({
    "spill-every": "1d",
    serve: { dump: "127.0.0.1:0", query: "127.0.0.1:0", control: "127.0.0.1:0" },
  });
  const files = createNodeLogFiles(join(directory, "frames"));
  const collector = new Collector({ config, instance: "bench", files, archive: storage.archive, ...common });
  await collector.start();
  const all = Array.from({ length: hosts }, (_, host) => generateSamples(host, seed));
  const names = all.map(({ host }) => host);
  const table = new Table(collector.index(CLUSTER, "bench"), names, 70);
  const upSeriesNames = names.map((host) => encodeOwnHostName(Labels.of({ cluster: CLUSTER, host })));
  const internalTable = new Table(collector.index(SELF_CLUSTER, OWN_SOURCE), upSeriesNames, 600);
  for (let poll = 0; poll < POLLS; poll++) {
    nowMs = START_MS + (poll + 1) * POLL_MS;
    for (const [metric, derive] of Object.entries(CHANGING_METRICS)) {
      table.push(metric, nowMs, (i) => derive(all[i]?.values[poll] as number));
    }
    if (poll % POLLS_PER_CONSTANT === 0) {
      for (const [metric, value] of Object.entries(CONSTANT_METRICS)) table.push(metric, nowMs, () => value);
    }
    collector.accept(table.takeFrame(nowMs));
    if (poll % POLLS_PER_UP === 0) {
      internalTable.push("up", nowMs, () => 1);
      collector.accept(internalTable.takeFrame(nowMs));
    }
    if ((poll + 1) % POLLS_PER_SPILL > 0) continue;
    collector.requestSpill();
    const spills = (poll + 1) / POLLS_PER_SPILL;
    while ((collector.health().counters["spills"] ?? 0) < spills) await setTimeout(1);
  }
  const servers = new CollectorServers({
    config: config.serve,
    optional: new OptionalParts(common.clock, common.logger),
    stateDir: directory,
    current: collector,
    dataRequests: createFakeHandlers({
      history: collector.series.history,
      queries: createQueries(collector, clock),
      clock,
    }),
    alerts: NO_ALERTS,
    pickSite: createFakePickSite(collector),
    self: { version: "bench", sources: () => [], health: () => collector.health(), families: () => [] },
    people: createFakePeople(),
    ...common,
  });
  await servers.start();
  process.send?.(servers.ports.query);
  process.once("disconnect", async () => {
    await servers.stop();
    await collector.stop();
    await storage.close();
  });
}

/** Builds frames for a set of hosts. */
class Table {
  readonly #index: ClusterIndex;
  readonly #rows: readonly number[];
  readonly #tmaxS: number;
  #frame: Frame;

  constructor(index: ClusterIndex | undefined, hosts: readonly string[], tmaxS: number) {
    if (index === undefined) throw new Error("the collector rejected the cluster");
    this.#index = index;
    this.#tmaxS = tmaxS;
    this.#rows = hosts.map((host) => {
      const row = index.row(host);
      index.setHostFacts(row, createHostFacts(host));
      return row;
    });
    this.#frame = new Frame(index, "bench");
  }

  push(name: string, timeMs: number, valueAt: (host: number) => number): void {
    const isNew = this.#index.findColumn(name, "number") < 0;
    const column = this.#index.column(name, "number");
    const meta = { name, type: "float", units: "", slope: "both", dmaxS: 0, extra: [], tmaxS: this.#tmaxS } as const;
    this.#rows.forEach((row, host) => {
      if (isNew)
        this.#index.setMetricMeta(row, column, { ...meta, tmaxS: name in CONSTANT_METRICS ? 1_200 : meta.tmaxS });
      this.#frame.pushNumber(row, column, valueAt(host), timeMs, 2);
    });
  }

  /** Returns a frame with all values pushed since the previous frame. */
  takeFrame(timeMs: number): Frame {
    const frame = this.#frame;
    frame.timeMs = timeMs;
    for (const row of this.#rows) frame.markSeen(row, timeMs);
    this.#frame = new Frame(this.#index, "bench");
    return frame;
  }
}

await main(process.argv[2] as string, Number(process.argv[3]), Number(process.argv[4]));
