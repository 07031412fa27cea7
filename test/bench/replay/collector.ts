/**
 * A collector in a separate process, with a day of the metrics that the default triggers and the pack use. Arguments:
 * directory, number of hosts, seed. Sends its query port when it serves, and exits when the channel to its parent closes.
 */

import { join } from "node:path";
import { setTimeout } from "node:timers/promises";
import { Collector } from "../../../collector/collector.js";
import { collectorSchema } from "../../../collector/config.js";
import { OWN_SOURCE } from "../../../collector/ingest/own-series.js";
import { CollectorServers } from "../../../collector/serve/servers.js";
import { systemClock } from "../../../core/base/clock.js";
import { silentLogger } from "../../../core/base/log.js";
import { SELF_CLUSTER } from "../../../core/model/alerts/alert.js";
import type { ClusterIndex } from "../../../core/model/hosts/cluster-index.js";
import { Frame } from "../../../core/model/hosts/frame.js";
import { newHostFacts } from "../../../core/model/hosts/host.js";
import { ownHostName } from "../../../core/promql/host-labels.js";
import { Labels } from "../../../core/promql/labels.js";
import { nodeLogFiles } from "../../../core/record-log/record-log-files.js";
import { storageSchema } from "../../../storage/config.js";
import { openStorage } from "../../../storage/open.js";
import { queriesOf } from "../../collector/support.js";
import { NO_ALERTS } from "../../support/alerts.js";
import { madeQuestions } from "../../support/fake-handlers.js";
import { madePickSite } from "../../support/fake-lab.js";
import { madePeople } from "../../support/fake-people.js";
import { CLUSTER, POLL_MS, POLLS, START_MS, samplesOf } from "../query-history/samples.js";

/** Polls between two spills, as in ten minutes. */
const POLLS_OF_SPILL = 40;
/** Constants are sent every 20 minutes, and whether a host is up is written every 5. */
const POLLS_OF_CONSTANT = 80;
const POLLS_OF_UP = 20;

/** Calculated from a number from 0 to 32. */
const CHANGING: Readonly<Record<string, (value: number) => number>> = {
  load_one: (value) => value,
  load_five: (value) => value,
  load_fifteen: (value) => value,
  cpu_idle: (value) => value,
  cpu_wio: (value) => value / 8,
  cpu_temp: (value) => 40 + value,
  swap_free: (value) => 900 + value,
  part_max_used: (value) => 50 + value,
};
const CONSTANT: Readonly<Record<string, number>> = { cpu_num: 64, swap_total: 1_000, boottime: 1_700_000_000 };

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
  const files = nodeLogFiles(join(directory, "frames"));
  const collector = new Collector({ config, instance: "bench", files, archive: storage.archive, ...common });
  await collector.start();
  const all = Array.from({ length: hosts }, (_, host) => samplesOf(host, seed));
  const names = all.map(({ host }) => host);
  const table = new Table(collector.index(CLUSTER, "bench"), names, 70);
  const ups = names.map((host) => ownHostName(Labels.of({ cluster: CLUSTER, host })));
  const own = new Table(collector.index(SELF_CLUSTER, OWN_SOURCE), ups, 600);
  for (let poll = 0; poll < POLLS; poll++) {
    nowMs = START_MS + (poll + 1) * POLL_MS;
    for (const [metric, made] of Object.entries(CHANGING)) {
      table.push(metric, nowMs, (i) => made(all[i]?.values[poll] as number));
    }
    if (poll % POLLS_OF_CONSTANT === 0) {
      for (const [metric, value] of Object.entries(CONSTANT)) table.push(metric, nowMs, () => value);
    }
    collector.accept(table.frame(nowMs));
    if (poll % POLLS_OF_UP === 0) {
      own.push("up", nowMs, () => 1);
      collector.accept(own.frame(nowMs));
    }
    if ((poll + 1) % POLLS_OF_SPILL > 0) continue;
    collector.requestSpill();
    const spills = (poll + 1) / POLLS_OF_SPILL;
    while ((collector.health().counters["spills"] ?? 0) < spills) await setTimeout(1);
  }
  const servers = new CollectorServers({
    config: config.serve,
    stateDir: directory,
    current: collector,
    questions: madeQuestions({ history: collector.series.history, queries: queriesOf(collector, clock), clock }),
    alerts: NO_ALERTS,
    pickSite: madePickSite(collector),
    self: { version: "bench", sources: () => [], health: () => collector.health(), families: () => [] },
    people: madePeople(),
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

/** Frames of some hosts. */
class Table {
  readonly #index: ClusterIndex;
  readonly #rows: readonly number[];
  readonly #tmaxS: number;
  #frame: Frame;

  constructor(index: ClusterIndex | undefined, hosts: readonly string[], tmaxS: number) {
    if (index === undefined) throw new Error("the collector rejects the cluster");
    this.#index = index;
    this.#tmaxS = tmaxS;
    this.#rows = hosts.map((host) => {
      const row = index.row(host);
      index.describeHost(row, newHostFacts(host));
      return row;
    });
    this.#frame = new Frame(index, "bench");
  }

  push(name: string, timeMs: number, valueAt: (host: number) => number): void {
    const isNew = this.#index.findColumn(name, "number") < 0;
    const column = this.#index.column(name, "number");
    const meta = { name, type: "float", units: "", slope: "both", dmaxS: 0, extra: [], tmaxS: this.#tmaxS } as const;
    this.#rows.forEach((row, host) => {
      if (isNew) this.#index.describeMetric(row, column, { ...meta, tmaxS: name in CONSTANT ? 1_200 : meta.tmaxS });
      this.#frame.pushNumber(row, column, valueAt(host), timeMs, 2);
    });
  }

  /** A frame with everything that was pushed since the last one. */
  frame(timeMs: number): Frame {
    const frame = this.#frame;
    frame.timeMs = timeMs;
    for (const row of this.#rows) frame.seen(row, timeMs);
    this.#frame = new Frame(this.#index, "bench");
    return frame;
  }
}

await main(process.argv[2] as string, Number(process.argv[3]), Number(process.argv[4]));
