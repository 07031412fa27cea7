/** Polls a scheduler for nodes and jobs. While it does not answer, its last answer stays. */
import type { Clock } from "../../core/base/clock.js";
import type { SchedulerSink } from "../../core/model/jobs/scheduler.js";
import { processRunner } from "../../core/process/process-runner.js";
import { PeriodicSource } from "../periodic-source.js";
import type { SourceDeps } from "../source.js";
import type { SchedulerConfig, SchedulerName } from "./config.js";
import { createFileReader } from "./file/index.js";
import { createGridEngineReader } from "./grid-engine/index.js";
import { createPbsReader } from "./pbs/index.js";
import type { MakeReader, SchedulerReader } from "./reader.js";
import { createSlurmReader } from "./slurm/index.js";

/** The supported schedulers, each with its own folder. */
const READERS: Readonly<Record<SchedulerName, MakeReader>> = {
  slurm: createSlurmReader,
  pbs: createPbsReader,
  "grid-engine": createGridEngineReader,
  file: createFileReader,
};

export function createReader(config: SchedulerConfig, clock: Clock): SchedulerReader {
  return READERS[config.scheduler](config, { run: processRunner(clock), clock });
}

export class SchedulerSource extends PeriodicSource<SchedulerConfig> {
  readonly #sink: SchedulerSink | undefined;
  readonly #reader: SchedulerReader;

  constructor(config: SchedulerConfig, deps: SourceDeps, reader = createReader(config, deps.clock)) {
    super(config, deps);
    this.#sink = deps.scheduler;
    this.#reader = reader;
  }

  protected override async round(signal: AbortSignal): Promise<void> {
    const { name, scheduler: kind, clusters, every } = this.config;
    const { warning, ...said } = await this.#reader.read(signal);
    if (signal.aborted) return;
    this.#sink?.accept({ source: name, kind, clusters, timeMs: this.clock.nowMs(), everyMs: every, ...said });
    this.record.reported();
    if (warning === "") this.record.ok();
    else this.record.partly(warning, 1);
  }
}
