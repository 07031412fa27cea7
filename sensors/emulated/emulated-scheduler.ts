import { readdirSync, readFileSync, statSync } from "node:fs";
import { join } from "node:path";
import type { Job, SchedulerNode, SchedulerSink } from "../../core/model/jobs/scheduler.js";
import { HOUR_MS } from "../../core/model/util/duration.js";
import type { EmulatedCluster } from "./cluster.js";
import type { EmulatedConfig } from "./config.js";
import { CORES } from "./host-state.js";
import type { Job as EmulatedJob } from "./job-schedule.js";
import { involvesHost } from "./scenario.js";

const INTERVAL_MS = 30_000;
/** Reporting interval while the demo fast-forwards through a day of history. */
const HISTORY_INTERVAL_MS = 10 * 60_000;
/** The job time limits that users request, in hours. */
const TIME_LIMITS_H = [2, 4, 8, 12, 24, 48];
const QUEUE_MS = 20 * 60_000;

/** Reports the jobs and nodes of the emulated cluster, as a scheduler would. */
export class EmulatedScheduler {
  readonly #cluster: EmulatedCluster;
  readonly #config: EmulatedConfig;
  readonly #sink: SchedulerSink | undefined;
  #reportedMs = 0;
  /** When poll() was last called. */
  #lastPollMs = 0;
  #drained: ReadonlyMap<string, DrainInfo> = new Map();

  constructor(cluster: EmulatedCluster, config: EmulatedConfig, sink: SchedulerSink | undefined) {
    this.#cluster = cluster;
    this.#config = config;
    this.#sink = sink;
  }

  /** Reports the current nodes and jobs, if a report is due. */
  poll(nowMs: number): void {
    const everyMs = nowMs - this.#lastPollMs > INTERVAL_MS ? HISTORY_INTERVAL_MS : INTERVAL_MS;
    this.#lastPollMs = nowMs;
    const drained = readDrainedHosts(this.#config.drained);
    // Changes are reported immediately, because a user who drains a host will check the web view right away.
    const hasChanged = [...drained.keys()].join() !== [...this.#drained.keys()].join();
    this.#drained = drained;
    if (this.#sink === undefined || (nowMs - this.#reportedMs < everyMs && !hasChanged)) return;
    const { name, cluster } = this.#config;
    // This includes jobs that have ended since the last report.
    const fromMs = this.#reportedMs === 0 ? nowMs : this.#reportedMs;
    const all = [...this.#cluster.schedule.listJobs(fromMs, nowMs + 1)].filter(({ startMs }) => startMs <= nowMs);
    const jobs = all.map((job) => this.#createJob(job, nowMs));
    const allocated = new Set(jobs.filter(({ state }) => state === "running").flatMap(({ nodes }) => nodes));
    const nodes = Array.from({ length: this.#config.hosts }, (_, host) => this.#createNode(host, allocated, nowMs));
    this.#sink.accept({ source: name, kind: "slurm", clusters: [cluster], timeMs: nowMs, everyMs, nodes, jobs });
    this.#reportedMs = nowMs;
  }

  #createNode(host: number, allocated: ReadonlySet<string>, nowMs: number): SchedulerNode {
    const { racks, scenario } = this.#cluster;
    const { maintenance } = scenario;
    const name = racks.getHostName(host);
    const isInMaintenance = involvesHost(maintenance, host) && nowMs >= maintenance.fromMs && nowMs < maintenance.toMs;
    const isSilent = this.#cluster.getSilentSinceMs(host, nowMs) !== undefined;
    const drained = this.#drained.get(name);
    return {
      name,
      state: isInMaintenance ? "maintenance" : isSilent ? "down" : "available",
      reason: isInMaintenance ? "new memory" : isSilent ? "Not responding" : "",
      reasonSinceMs: isInMaintenance ? maintenance.fromMs : 0,
      ...(drained && { ...drained, state: allocated.has(name) ? "draining" : "drained" }),
      cores: CORES,
      allocatedCores: allocated.has(name) ? CORES : 0,
      partitions: ["batch"],
      features: [],
    };
  }

  #createJob({ id, program, user, firstHost, hostCount, startMs, endMs }: EmulatedJob, nowMs: number): Job {
    const { racks, scenario } = this.#cluster;
    const hasEnded = endMs <= nowMs;
    const isKilled = hasEnded && endMs === scenario.outage.fromMs;
    const hours = Math.min(endMs - startMs, 24 * HOUR_MS) / HOUR_MS;
    return {
      id: String(id),
      name: program.name,
      user,
      account: "physics",
      partition: "batch",
      state: isKilled ? "node-failed" : hasEnded ? "completed" : "running",
      nodes: Array.from({ length: hostCount }, (_, i) => racks.getHostName(firstHost + i)),
      cores: hostCount * CORES,
      gpus: 0,
      submitMs: startMs - QUEUE_MS,
      startMs,
      endMs: hasEnded ? endMs : 0,
      limitMs: (TIME_LIMITS_H.find((limit) => limit >= hours) ?? 48) * HOUR_MS,
      ...(hasEnded && !isKilled && { exitCode: 0 }),
    };
  }
}

type DrainInfo = Pick<SchedulerNode, "reason" | "reasonSinceMs">;

/** Reads the drained hosts from the directory, keyed by name. */
function readDrainedHosts(directory: string | undefined): Map<string, DrainInfo> {
  try {
    const names = directory === undefined ? [] : readdirSync(directory);
    return new Map(
      names.map((name) => {
        const file = join(directory ?? "", name);
        return [name, { reason: readFileSync(file, "utf8").trim(), reasonSinceMs: statSync(file).mtimeMs }];
      }),
    );
  } catch {
    // A file was removed concurrently. The next poll will retry in a few seconds.
    return new Map();
  }
}
