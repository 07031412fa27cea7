/**
 * Records summaries for stores that keep them (RRD files). They are calculated by gmetad's rules whenever a frame ends a step
 * of its cluster, also when frames are restored from the log after a crash, and kept until a store has them. Summaries reported
 * by sources are not in the log, so a crash loses those that were not written.
 */

import { getOrInsert } from "../../../core/base/maps.js";
import type { SummaryTable } from "../../../core/model/history/archive.js";
import type { ClusterView } from "../../../core/model/hosts/columns.js";
import type { ReportedSummary } from "../../../core/model/hosts/summary.js";
import { DAY_MS } from "../../../core/model/util/duration.js";
import { summarize } from "../../state/summary.js";
import { SummaryLog } from "./summary-log.js";
import { WHOLE_STEP_MS, wholeTable } from "./whole-grid.js";

/** Polls come a little early or late, so the step since the last summary need not be a full one. */
const DUE_PART = 0.75;

/** 32 MB: enough for ten clusters with 40 metrics if a store fails for half a day. */
const NUMBERS_MAX = 2 ** 22;

/** Summaries of the whole grid written at once: a day is enough. */
const WHOLE_STEPS_MAX = DAY_MS / WHOLE_STEP_MS;

export class SummaryRecorder {
  /** Rows that were dropped because no store took them. */
  lostRows = 0;
  readonly #everyMs: number;
  readonly #clusters = new Map<string, SummaryLog>();
  readonly #reported = new Map<string, SummaryLog>();
  /** Clusters that are no longer reported in detail, kept until all of their summaries are written. */
  readonly #left = new Set<string>();
  #wholeMs = Number.NEGATIVE_INFINITY;
  #size = 0;

  /** @param everyMs the step of the store */
  constructor(everyMs: number) {
    this.#everyMs = everyMs;
  }

  /** Call this after a frame has been applied to the view. */
  frame(view: ClusterView, timeMs: number): void {
    const { name } = view.index;
    this.#left.delete(name);
    const log = logOf(this.#clusters, name, "cluster", name);
    if (!this.#isDue(log, timeMs)) return;
    this.#add(log, timeMs, summarize(view, timeMs).metrics);
  }

  /** Call this when the cluster has left the current state. */
  left(cluster: string): void {
    if (this.#clusters.has(cluster)) this.#left.add(cluster);
    this.#dropLeft();
  }

  reported(summaries: ReportedSummary): void {
    const key = reportedKey(summaries.kind, summaries.name);
    if (this.#clusters.has(summaries.name) && !this.#left.has(summaries.name)) {
      this.#reported.delete(key);
      return;
    }
    const log = logOf(this.#reported, key, summaries.kind, summaries.name);
    if (!this.#isDue(log, summaries.timeMs)) return;
    this.#add(log, summaries.timeMs, summaries.summary.metrics);
  }

  /** All summaries that are not written. Reported summaries of clusters that are known in detail are omitted. */
  tables(): SummaryTable[] {
    const logs = this.#logs();
    const whole = logs.length === 0 ? undefined : wholeTable(logs, this.#everyMs, this.#wholeMs, WHOLE_STEPS_MAX);
    return [...logs.map((log) => log.table()), whole].filter((table) => table !== undefined);
  }

  /** Call this when a store has these tables. */
  written(tables: readonly SummaryTable[]): void {
    for (const { kind, name, timesMs } of tables) {
      const lastMs = timesMs.at(-1) as number;
      if (kind === "whole") this.#wholeMs = lastMs;
      this.#clusters.get(name)?.forget(lastMs);
      this.#reported.get(reportedKey(kind, name))?.forget(lastMs);
    }
    this.#dropLeft();
    this.#size = this.#logs().reduce((size, log) => size + log.size, 0);
  }

  #dropLeft(): void {
    for (const name of this.#left) {
      if (this.#clusters.get(name)?.size !== 0) continue;
      this.#clusters.delete(name);
      this.#left.delete(name);
    }
  }

  #logs(): SummaryLog[] {
    const only = [...this.#reported.values()].filter(({ name }) => !this.#clusters.has(name));
    return [...this.#clusters.values(), ...only];
  }

  #isDue(log: SummaryLog, timeMs: number): boolean {
    return timeMs - log.lastMs >= DUE_PART * this.#everyMs;
  }

  #add(log: SummaryLog, timeMs: number, metrics: ReportedSummary["summary"]["metrics"]): void {
    log.add(timeMs, metrics);
    this.#size += 2 * log.metrics.length;
    if (this.#size <= NUMBERS_MAX) return;
    for (const each of this.#logs()) this.lostRows += each.shorten();
    this.#size = this.#logs().reduce((size, each) => size + each.size, 0);
  }
}

function reportedKey(kind: SummaryTable["kind"], name: string): string {
  return `${kind} ${name}`;
}

function logOf(logs: Map<string, SummaryLog>, key: string, kind: SummaryTable["kind"], name: string): SummaryLog {
  return getOrInsert(logs, key, () => new SummaryLog(kind, name));
}
