/** Reports the jobs and nodes of the emulated cluster, as a scheduler would. */

import { readdirSync, readFileSync, statSync } from "node:fs";
import { join } from "node:path";
import type { Job, SchedulerNode, SchedulerSink } from "../../core/model/jobs/scheduler.js";
import { HOUR_MS } from "../../core/model/util/duration.js";
import type { EmulatedCluster } from "./cluster.js";
import type { EmulatedConfig } from "./config.js";
import { CORES } from "./host-state.js";
import type { Job as EmulatedJob } from "./job-schedule.js";
import { isPartOf } from "./scenario.js";

const EVERY_MS = 30_000;
/** Used while the demo simulates a day in seconds. */
const EVERY_MS_OF_PAST = 10 * 60_000;
/** Time limits that users request. */
const LIMITS_H = [2, 4, 8, 12, 24, 48];
const QUEUE_MS = 20 * 60_000;

export class EmulatedScheduler {
  readonly #cluster: EmulatedCluster;
  readonly #config: EmulatedConfig;
  readonly #sink: SchedulerSink | undefined;
  #lookedMs = 0;
  /** When look() was last called. */
  #calledMs = 0;
  #drained: ReadonlyMap<string, Drained> = new Map();

  constructor(cluster: EmulatedCluster, config: EmulatedConfig, sink: SchedulerSink | undefined) {
    this.#cluster = cluster;
    this.#config = config;
    this.#sink = sink;
  }

  /** Hands on the current nodes and jobs, if it is time. */
  look(nowMs: number): void {
    const everyMs = nowMs - this.#calledMs > EVERY_MS ? EVERY_MS_OF_PAST : EVERY_MS;
    this.#calledMs = nowMs;
    const drained = drainedIn(this.#config.drained);
    // Reported at once, because people who drain a host look at the pages next.
    const hasChanged = [...drained.keys()].join() !== [...this.#drained.keys()].join();
    this.#drained = drained;
    if (this.#sink === undefined || (nowMs - this.#lookedMs < everyMs && !hasChanged)) return;
    const { name, cluster } = this.#config;
    // Includes jobs that ended since the last look.
    const fromMs = this.#lookedMs === 0 ? nowMs : this.#lookedMs;
    const all = [...this.#cluster.schedule.jobs(fromMs, nowMs + 1)].filter(({ startMs }) => startMs <= nowMs);
    const jobs = all.map((job) => this.#jobOf(job, nowMs));
    const allocated = new Set(jobs.filter(({ state }) => state === "running").flatMap(({ nodes }) => nodes));
    const nodes = Array.from({ length: this.#config.hosts }, (_, host) => this.#nodeOf(host, allocated, nowMs));
    this.#sink.accept({ source: name, kind: "slurm", clusters: [cluster], timeMs: nowMs, everyMs, nodes, jobs });
    this.#lookedMs = nowMs;
  }

  #nodeOf(host: number, allocated: ReadonlySet<string>, nowMs: number): SchedulerNode {
    const { racks, story } = this.#cluster;
    const { maintenance } = story;
    const name = racks.hostName(host);
    const isIn = isPartOf(maintenance, host) && nowMs >= maintenance.fromMs && nowMs < maintenance.toMs;
    const isSilent = this.#cluster.silentSinceMs(host, nowMs) !== undefined;
    const drained = this.#drained.get(name);
    return {
      name,
      state: isIn ? "maintenance" : isSilent ? "down" : "available",
      reason: isIn ? "new memory" : isSilent ? "Not responding" : "",
      reasonSinceMs: isIn ? maintenance.fromMs : 0,
      ...(drained && { ...drained, state: allocated.has(name) ? "draining" : "drained" }),
      cores: CORES,
      allocatedCores: allocated.has(name) ? CORES : 0,
      partitions: ["batch"],
      features: [],
    };
  }

  #jobOf({ id, program, user, firstHost, hostCount, startMs, endMs }: EmulatedJob, nowMs: number): Job {
    const { racks, story } = this.#cluster;
    const isOver = endMs <= nowMs;
    const isKilled = isOver && endMs === story.outage.fromMs;
    const hours = Math.min(endMs - startMs, 24 * HOUR_MS) / HOUR_MS;
    return {
      id: String(id),
      name: program.name,
      user,
      account: "physics",
      partition: "batch",
      state: isKilled ? "node-failed" : isOver ? "completed" : "running",
      nodes: Array.from({ length: hostCount }, (_, i) => racks.hostName(firstHost + i)),
      cores: hostCount * CORES,
      gpus: 0,
      submitMs: startMs - QUEUE_MS,
      startMs,
      endMs: isOver ? endMs : 0,
      limitMs: (LIMITS_H.find((limit) => limit >= hours) ?? 48) * HOUR_MS,
      ...(isOver && !isKilled && { exitCode: 0 }),
    };
  }
}

type Drained = Pick<SchedulerNode, "reason" | "reasonSinceMs">;

/** @returns the drained hosts by name */
function drainedIn(directory: string | undefined): Map<string, Drained> {
  try {
    const names = directory === undefined ? [] : readdirSync(directory);
    return new Map(
      names.map((name) => {
        const file = join(directory ?? "", name);
        return [name, { reason: readFileSync(file, "utf8").trim(), reasonSinceMs: statSync(file).mtimeMs }];
      }),
    );
  } catch {
    // A file was removed meanwhile; the next look comes in a few seconds.
    return new Map();
  }
}
