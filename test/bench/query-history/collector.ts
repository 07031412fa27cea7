/**
 * A collector with a day of history in a separate process, so that the test runner does not affect the figures. The argument is
 * Orders as JSON. Sends Ready when it serves, then an Answer to each Asked.
 */

import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout } from "node:timers/promises";
import { Collector } from "../../../collector/collector.js";
import { collectorSchema } from "../../../collector/config.js";
import { CollectorServers } from "../../../collector/serve/servers.js";
import { systemClock } from "../../../core/base/clock.js";
import { silentLogger } from "../../../core/base/log.js";
import { Frame } from "../../../core/model/hosts/frame.js";
import { newHostFacts } from "../../../core/model/hosts/host.js";
import { parseQuery } from "../../../core/promql/parse/parse.js";
import type { Query } from "../../../core/promql/run.js";
import { nodeLogFiles } from "../../../core/record-log/record-log-files.js";
import { storageSchema } from "../../../storage/config.js";
import { openStorage } from "../../../storage/open.js";
import { queriesOf } from "../../collector/support.js";
import { NO_ALERTS } from "../../support/alerts.js";
import { madeQuestions } from "../../support/fake-handlers.js";
import { madePickSite } from "../../support/fake-lab.js";
import { madePeople } from "../../support/fake-people.js";
import { type Pauses, watchTurns } from "../loop-turns.js";
import { CLUSTER, METRIC, POLL_MS, POLLS, START_MS, samplesOf } from "./samples.js";

export interface Orders {
  /** An empty directory for the state. */
  readonly directory: string;
  readonly hosts: number;
  readonly seed: number;
}

export interface Ready {
  /** Of the query port. */
  readonly port: number;
}

/** A query that is run several times, without a server. */
export type Run = Omit<Query, "expression"> & { readonly text: string; readonly runs: number };

/** "watch" is answered with the pauses of the main loop when "watched" arrives; "watched" and "end" have no answer. */
export type Asked = Run | "watch" | "watched" | "end";

export interface Answer {
  readonly tookMs?: readonly number[];
  /** CPU time of a run by thread, the busiest first. Threads wait for each other, so the sum is the duration on idle cores. */
  readonly cpuMs?: readonly number[];
  readonly pauses?: Pauses;
}

/** Polls between two spills, as in ten minutes. */
const POLLS_OF_SPILL = 40;

async function main({ directory, hosts, seed }: Orders): Promise<void> {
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
  const index = collector.index(CLUSTER, "bench");
  if (index === undefined) throw new Error("the collector rejects the cluster");
  const column = index.column(METRIC, "number");
  const all = Array.from({ length: hosts }, (_, host) => samplesOf(host, seed));
  const rows = all.map(({ host }) => {
    const row = index.row(host);
    index.describeHost(row, newHostFacts(host));
    const common = { name: METRIC, type: "float", units: "", slope: "both", dmaxS: 0, extra: [] } as const;
    index.describeMetric(row, column, { ...common, tmaxS: 70 });
    return row;
  });
  const frame = new Frame(index, "bench");
  for (let poll = 0; poll < POLLS; poll++) {
    nowMs = START_MS + (poll + 1) * POLL_MS;
    frame.clear();
    frame.timeMs = nowMs;
    for (const [i, { timesMs, values }] of all.entries()) {
      frame.seen(rows[i] as number, timesMs[poll] as number);
      frame.pushNumber(rows[i] as number, column, values[poll] as number, timesMs[poll] as number, 2);
    }
    collector.accept(frame);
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
  say({ port: servers.ports.query } satisfies Ready);

  let endWatch = () => {};
  process.on("message", async (asked: Asked) => {
    if (asked === "watched") endWatch();
    else if (asked === "end") {
      await servers.stop();
      await collector.stop();
      await storage.close();
      process.disconnect();
    } else if (asked === "watch") {
      let isOver = false;
      endWatch = () => {
        isOver = true;
      };
      say({ pauses: await watchTurns(() => isOver) } satisfies Answer);
    } else {
      const { text, runs, ...times } = asked;
      const tookMs: number[] = [];
      const before = cpuOfThreads();
      for (let run = 0; run < runs; run++) {
        const startedMs = performance.now();
        await queriesOf(collector, clock).query({ expression: parseQuery(text), ...times });
        tookMs.push(performance.now() - startedMs);
      }
      const used = [...cpuOfThreads()].map(([thread, ms]) => (ms - (before.get(thread) ?? 0)) / runs);
      say({ tookMs, cpuMs: used.sort((a, b) => b - a) } satisfies Answer);
    }
  });
}

/** CPU time of each thread since its start, ms. */
function cpuOfThreads(): Map<string, number> {
  const tasks = "/proc/self/task";
  const cpuMs = (thread: string) => Number(readFileSync(`${tasks}/${thread}/schedstat`, "utf8").split(" ")[0]) / 1e6;
  return new Map(readdirSync(tasks).map((thread) => [thread, cpuMs(thread)]));
}

function say(message: Ready | Answer): void {
  process.send?.(message);
}

await main(JSON.parse(process.argv[2] as string) as Orders);
