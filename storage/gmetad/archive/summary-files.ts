import { join, sep } from "node:path";
import type { RoundRobinArchive } from "rrd-ts";
import type { SummaryTable } from "../../../core/model/history/archive.js";
import { findNameProblem } from "../../../core/model/hosts/names.js";
import { requireBelow, requireFileBelow } from "./below-root.js";
import { createSummaryDefinition } from "./definitions.js";
import { nameToPath, SUMMARY_DIRECTORY } from "./file-names.js";
import type { FileSet } from "./file-set.js";

/** Step size of the top-level summary. gmetad always uses this value, regardless of how often it polls its sources. */
const TOTAL_STEP_S = 15;

export interface SummaryFilesOptions {
  readonly directory: string;
  readonly files: FileSet;
  /** The step size for new files. */
  readonly stepS: number;
  readonly getArchives: (stepS: number) => readonly RoundRobinArchive[];
  /** Runs an operation on one file and handles its errors. */
  readonly guard: (target: string, work: () => void) => void;
}

/**
 * Writes cluster, grid and overall summaries to the same paths as gmetad, with the same two data sources: the sum and
 * the number of hosts.
 */
export class SummaryFiles {
  readonly #options: SummaryFilesOptions;
  /** File numbers by path, one for each metric of a cluster or grid. */
  readonly #fileNumbers = new Map<string, number>();

  constructor(options: SummaryFilesOptions) {
    this.#options = options;
  }

  append(table: SummaryTable): void {
    const { directory, guard } = this.#options;
    if (table.kind !== "whole" && findNameProblem(table.name) !== undefined) return;
    const parent = table.kind === "whole" ? directory : join(directory, nameToPath(table.name));
    const folder = `${join(parent, SUMMARY_DIRECTORY)}${sep}`;
    for (const [column, { name }] of table.metrics.entries()) {
      if (findNameProblem(name) !== undefined) continue;
      const file = `${nameToPath(name)}.rrd`;
      guard(`${folder}${file}`, () => this.#appendColumn(folder, file, table, column));
    }
  }

  #appendColumn(
    folder: string,
    file: string,
    { kind, metrics, timesMs, sums, hosts }: SummaryTable,
    column: number,
  ): void {
    const { files, getArchives } = this.#options;
    const width = metrics.length;
    const times: number[] = [];
    const values: number[] = [];
    for (let i = 0; i < timesMs.length; i++) {
      const sum = sums[i * width + column] as number;
      const timeS = Math.floor((timesMs[i] as number) / 1_000);
      if (Number.isNaN(sum) || timeS <= (times.at(-1) ?? 0)) continue;
      times.push(timeS);
      values.push(sum, hosts[i * width + column] as number);
    }
    if (times.length === 0) return;
    const stepS = kind === "whole" ? TOTAL_STEP_S : this.#options.stepS;
    const { slope } = metrics[column] as SummaryTable["metrics"][number];
    const path = `${folder}${file}`;
    const makeDefinition = () => createSummaryDefinition(stepS, getArchives(stepS), slope);
    let number = this.#fileNumbers.get(path);
    if (number === undefined) {
      requireBelow(this.#options.directory, folder, 1);
      requireFileBelow(this.#options.directory, path);
      number = files.open(folder, file, makeDefinition, times[0] as number).number;
      this.#fileNumbers.set(path, number);
    }
    files.update(number, Float64Array.from(times), Float64Array.from(values), 2, times.length, makeDefinition);
  }
}
