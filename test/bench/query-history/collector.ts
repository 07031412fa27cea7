/**
 * Runs a collector with a day of history in a separate process, so that the test runner does not affect the results.
 * The argument is a Settings object in JSON. It sends Ready once it is serving, and then a BenchResponse for each
 * BenchRequest.
 */

import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout } from "node:timers/promises";
import { Collector } from "../../../collector/collector.js";
import { collectorSchema } from "../../../collector/config.js";
import { CollectorServers } from "../../../collector/serve/servers.js";
import { systemClock } from "../../../core/base/clock.js";
import { silentLogger } from "../../../core/base/log.js";
import { OptionalParts } from "../../../core/base/optional-parts.js";
import { Frame } from "../../../core/model/hosts/frame.js";
import { createHostFacts } from "../../../core/model/hosts/host.js";
import { parseQuery } from "../../../core/promql/parse/parse.js";
import type { Query } from "../../../core/promql/run.js";
import { createNodeLogFiles } from "../../../core/record-log/record-log-files.js";
import { storageSchema } from "../../../storage/config.js";
import { openStorage } from "../../../storage/open.js";
import { createQueries } from "../../collector/support.js";
import { NO_ALERTS } from "../../support/alerts.js";
import { createFakeHandlers } from "../../support/fake-handlers.js";
import { createFakePickSite } from "../../support/fake-lab.js";
import { createFakePeople } from "../../support/fake-people.js";
import { type Pauses, watchTurns } from "../loop-turns.js";
import { CLUSTER, generateSamples, METRIC, POLL_MS, POLLS, START_MS } from "./samples.js";

export interface Settings {
  /** An empty directory for the state. */
  readonly directory: string;
  readonly hosts: number;
  readonly seed: number;
}

export interface Ready {
  /** The query port. */
  readonly port: number;
}

/** A query to run several times directly, bypassing the server. */
export type Run = Omit<Query, "expression"> & { readonly text: string; readonly runs: number };

/**
 * A request to the collector process. "watch" starts recording main-loop pauses; its response lists them and is sent
 * once "watched" arrives. "watched" and "end" get no response of their own.
 */
export type BenchRequest = Run | "watch" | "watched" | "end";

export interface BenchResponse {
  readonly tookMs?: readonly number[];
  /**
   * Each thread's CPU time per run, busiest first. The threads wait for each other, so the sum equals the wall time on
   * an idle machine.
   */
  readonly cpuMs?: readonly number[];
  readonly pauses?: Pauses;
}

/** Number of polls between two spills, which corresponds to ten minutes. */
const POLLS_PER_SPILL = 40;

async function main({ directory, hosts, seed }: Settings): Promise<void> {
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
  const index = collector.index(CLUSTER, "bench");
  if (index === undefined) throw new Error("the collector rejected the cluster");
  const column = index.column(METRIC, "number");
  const all = Array.from({ length: hosts }, (_, host) => generateSamples(host, seed));
  const rows = all.map(({ host }) => {
    const row = index.row(host);
    index.setHostFacts(row, createHostFacts(host));
    const common = { name: METRIC, type: "float", units: "", slope: "both", dmaxS: 0, extra: [] } as const;
    index.setMetricMeta(row, column, { ...common, tmaxS: 70 });
    return row;
  });
  const frame = new Frame(index, "bench");
  for (let poll = 0; poll < POLLS; poll++) {
    nowMs = START_MS + (poll + 1) * POLL_MS;
    frame.clear();
    frame.timeMs = nowMs;
    for (const [i, { timesMs, values }] of all.entries()) {
      frame.markSeen(rows[i] as number, timesMs[poll] as number);
      frame.pushNumber(rows[i] as number, column, values[poll] as number, timesMs[poll] as number, 2);
    }
    collector.accept(frame);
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
  sendToParent({ port: servers.ports.query } satisfies Ready);

  let endWatch = () => {};
  process.on("message", async (request: BenchRequest) => {
    if (request === "watched") endWatch();
    else if (request === "end") {
      await servers.stop();
      await collector.stop();
      await storage.close();
      process.disconnect();
    } else if (request === "watch") {
      let isOver = false;
      endWatch = () => {
        isOver = true;
      };
      sendToParent({ pauses: await watchTurns(() => isOver) } satisfies BenchResponse);
    } else {
      const { text, runs, ...times } = request;
      const tookMs: number[] = [];
      const before = readThreadCpuTimes();
      for (let run = 0; run < runs; run++) {
        const startedMs = performance.now();
        await createQueries(collector, clock).query({ expression: parseQuery(text), ...times });
        tookMs.push(performance.now() - startedMs);
      }
      const used = [...readThreadCpuTimes()].map(([thread, ms]) => (ms - (before.get(thread) ?? 0)) / runs);
      sendToParent({ tookMs, cpuMs: used.sort((a, b) => b - a) } satisfies BenchResponse);
    }
  });
}

/** Returns the CPU time of each thread since it started, in ms. */
function readThreadCpuTimes(): Map<string, number> {
  const tasks = "/proc/self/task";
  const cpuMs = (thread: string) => Number(readFileSync(`${tasks}/${thread}/schedstat`, "utf8").split(" ")[0]) / 1e6;
  return new Map(readdirSync(tasks).map((thread) => [thread, cpuMs(thread)]));
}

function sendToParent(message: Ready | BenchResponse): void {
  process.send?.(message);
}

await main(JSON.parse(process.argv[2] as string) as Settings);
