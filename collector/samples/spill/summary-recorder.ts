import { getOrInsert } from "../../../core/base/maps.js";
import type { SummaryTable } from "../../../core/model/history/archive.js";
import type { ClusterView } from "../../../core/model/hosts/columns.js";
import type { ReportedSummary } from "../../../core/model/hosts/summary.js";
import { DAY_MS } from "../../../core/model/util/duration.js";
import { summarize } from "../../state/summary.js";
import { computeGridTable, GRID_STEP_MS } from "./grid-table.js";
import { SummaryLog } from "./summary-log.js";

/**
 * Fraction of a step after which the next summary is due. It is less than 1 because polls arrive slightly early or
 * late.
 */
const DUE_FRACTION = 0.75;

/**
 * Maximum number of buffered values (32 MB). This is enough for ten clusters with 40 metrics during a half-day store
 * outage.
 */
const BUFFERED_VALUES_MAX = 2 ** 22;

/** Maximum number of grid-wide summaries written at once, equivalent to one day. */
const GRID_STEPS_MAX = DAY_MS / GRID_STEP_MS;

/**
 * Records summaries for stores that support them (RRD files). A summary is computed by gmetad's rules once per step,
 * when a frame of its cluster arrives or is replayed from the log after a crash. Summaries are buffered until a store
 * accepts them. Summaries reported by sources are not in the frame log, so any unwritten ones are lost in a crash.
 */
export class SummaryRecorder {
  /** Number of rows that were dropped because no store accepted them. */
  lostRows = 0;
  readonly #everyMs: number;
  readonly #clusters = new Map<string, SummaryLog>();
  readonly #reported = new Map<string, SummaryLog>();
  /** Clusters that are no longer reported in detail, kept until all of their summaries are written. */
  readonly #departed = new Set<string>();
  #gridWrittenMs = Number.NEGATIVE_INFINITY;
  #size = 0;

  /**
   * Creates an empty recorder.
   * @param everyMs the step of the store
   */
  constructor(everyMs: number) {
    this.#everyMs = everyMs;
  }

  /** Records the cluster's summary if one is due. Must be called after a frame has been applied to the view. */
  recordFrame(view: ClusterView, timeMs: number): void {
    const { name } = view.index;
    this.#departed.delete(name);
    const log = getOrCreateLog(this.#clusters, name, "cluster", name);
    if (!this.#isDue(log, timeMs)) return;
    this.#add(log, timeMs, summarize(view, timeMs).metrics);
  }

  /** Records that the cluster has been removed from the current state. */
  markDeparted(cluster: string): void {
    if (this.#clusters.has(cluster)) this.#departed.add(cluster);
    this.#dropDeparted();
  }

  recordReported(summaries: ReportedSummary): void {
    const key = toReportedKey(summaries.kind, summaries.name);
    if (this.#clusters.has(summaries.name) && !this.#departed.has(summaries.name)) {
      this.#reported.delete(key);
      return;
    }
    const log = getOrCreateLog(this.#reported, key, summaries.kind, summaries.name);
    if (!this.#isDue(log, summaries.timeMs)) return;
    this.#add(log, summaries.timeMs, summaries.summary.metrics);
  }

  /** Returns all unwritten summaries. Reported summaries are omitted for clusters whose individual hosts are known. */
  tables(): SummaryTable[] {
    const logs = this.#listLogs();
    const gridTable =
      logs.length === 0 ? undefined : computeGridTable(logs, this.#everyMs, this.#gridWrittenMs, GRID_STEPS_MAX);
    return [...logs.map((log) => log.toTable()), gridTable].filter((table) => table !== undefined);
  }

  /** Discards the rows of the given tables. Should be called once a store has accepted them. */
  markWritten(tables: readonly SummaryTable[]): void {
    for (const { kind, name, timesMs } of tables) {
      const lastMs = timesMs.at(-1) as number;
      if (kind === "whole") this.#gridWrittenMs = lastMs;
      this.#clusters.get(name)?.dropThrough(lastMs);
      this.#reported.get(toReportedKey(kind, name))?.dropThrough(lastMs);
    }
    this.#dropDeparted();
    this.#size = this.#listLogs().reduce((size, log) => size + log.size, 0);
  }

  #dropDeparted(): void {
    for (const name of this.#departed) {
      if (this.#clusters.get(name)?.size !== 0) continue;
      this.#clusters.delete(name);
      this.#departed.delete(name);
    }
  }

  #listLogs(): SummaryLog[] {
    const reportedOnly = [...this.#reported.values()].filter(({ name }) => !this.#clusters.has(name));
    return [...this.#clusters.values(), ...reportedOnly];
  }

  #isDue(log: SummaryLog, timeMs: number): boolean {
    return timeMs - log.lastMs >= DUE_FRACTION * this.#everyMs;
  }

  #add(log: SummaryLog, timeMs: number, metrics: ReportedSummary["summary"]["metrics"]): void {
    log.add(timeMs, metrics);
    this.#size += 2 * log.metrics.length;
    if (this.#size <= BUFFERED_VALUES_MAX) return;
    for (const summaryLog of this.#listLogs()) this.lostRows += summaryLog.dropOlderHalf();
    this.#size = this.#listLogs().reduce((size, summaryLog) => size + summaryLog.size, 0);
  }
}

function toReportedKey(kind: SummaryTable["kind"], name: string): string {
  return `${kind} ${name}`;
}

function getOrCreateLog(
  logs: Map<string, SummaryLog>,
  key: string,
  kind: SummaryTable["kind"],
  name: string,
): SummaryLog {
  return getOrInsert(logs, key, () => new SummaryLog(kind, name));
}
