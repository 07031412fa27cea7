import type { Clock } from "../../core/base/clock.js";
import type { SchedulerSink } from "../../core/model/jobs/scheduler.js";
import { createProcessRunner } from "../../core/process/process-runner.js";
import { PeriodicSource } from "../periodic-source.js";
import type { SourceDeps } from "../source.js";
import type { SchedulerConfig, SchedulerName } from "./config.js";
import { createFileReader } from "./file/index.js";
import { createGridEngineReader } from "./grid-engine/index.js";
import { createPbsReader } from "./pbs/index.js";
import type { ReaderFactory, SchedulerReader } from "./reader.js";
import { createSlurmReader } from "./slurm/index.js";

/** The supported schedulers, each of which has its own directory. */
const READERS: Readonly<Record<SchedulerName, ReaderFactory>> = {
  slurm: createSlurmReader,
  pbs: createPbsReader,
  "grid-engine": createGridEngineReader,
  file: createFileReader,
};

/** Creates the reader for the configured scheduler, which runs its commands as real processes. */
export function createReader(config: SchedulerConfig, clock: Clock): SchedulerReader {
  return READERS[config.scheduler](config, { run: createProcessRunner(clock), clock });
}

/** Polls a scheduler for nodes and jobs. While the scheduler is not responding, its last response remains in effect. */
export class SchedulerSource extends PeriodicSource<SchedulerConfig> {
  readonly #sink: SchedulerSink | undefined;
  readonly #reader: SchedulerReader;

  constructor(config: SchedulerConfig, deps: SourceDeps, reader = createReader(config, deps.clock)) {
    super(config, deps);
    this.#sink = deps.scheduler;
    this.#reader = reader;
  }

  protected override async runRound(signal: AbortSignal): Promise<void> {
    const { name, scheduler: kind, clusters, every } = this.config;
    const { warning, ...report } = await this.#reader.read(signal);
    if (signal.aborted) return;
    this.#sink?.accept({ source: name, kind, clusters, timeMs: this.clock.nowMs(), everyMs: every, ...report });
    this.record.markReported();
    if (warning === "") this.record.markOk();
    else this.record.markPartial(warning, 1);
  }
}
