import type { Clock } from "../../core/base/clock.js";
import type { Logger, RateLimitedLog } from "../../core/base/log.js";
import { SELF_CLUSTER } from "../../core/model/alerts/alert.js";
import type { ClusterIndex } from "../../core/model/hosts/cluster-index.js";
import type { ClusterView } from "../../core/model/hosts/columns.js";
import type { Frame, FrameSink } from "../../core/model/hosts/frame.js";
import { quoteName } from "../../core/model/hosts/names.js";
import type { ReportedSummary } from "../../core/model/hosts/summary.js";
import type { FrameLog } from "../samples/log/frame-log.js";
import type { SummaryRecorder } from "../samples/spill/summary-recorder.js";
import type { RecentWindow } from "../samples/window/recent-window.js";
import type { ClusterTable } from "../state/cluster-table.js";
import type { Clusters } from "../state/clusters.js";
import type { ReportedSummaries } from "../state/reported-summaries.js";
import { type SourceClusters, toSummaryKey } from "../state/source-clusters.js";
import { EventListeners } from "./event-listeners.js";
import { OWN_SOURCE } from "./own-series.js";

export interface IngestOptions {
  readonly clusters: Clusters;
  readonly claims: SourceClusters;
  readonly summaries: ReportedSummaries;
  readonly window: RecentWindow;
  readonly summaryRecorder: SummaryRecorder | undefined;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly limitedLog: RateLimitedLog;
}

/**
 * Maximum number of cells in a frame, enough for 10,000 hosts with 200 metrics each. A frame of this size stays below
 * the log's 64 MiB record limit.
 */
const FRAME_CELLS_MAX = 2 ** 21;

/**
 * Maximum amount by which a frame's timestamp may be ahead of the local clock. Frames beyond this limit are rejected,
 * because one of the clocks must be wrong.
 */
const FRAME_FUTURE_MS_MAX = 60_000;

/**
 * Ingests frames by passing each one to the table (which determines what is new), the window, the frame log, and
 * finally all listeners. This all happens synchronously inside accept(), so no reader ever sees a frame that has not
 * been logged.
 */
export class Ingest implements FrameSink {
  readonly listeners: EventListeners<[view: ClusterView, frame: Frame]>;
  readonly counts = { frames: 0, cells: 0, newCells: 0, rejectedFrames: 0 };
  readonly #options: IngestOptions;
  #log: FrameLog | undefined;
  #isStopped = false;

  constructor(options: IngestOptions) {
    this.#options = options;
    this.listeners = new EventListeners("a frame", options.limitedLog);
  }

  start(log: FrameLog): void {
    this.#log = log;
  }

  /** Stops ingestion. Subsequent frames and summaries are ignored. */
  stop(): void {
    this.#isStopped = true;
  }

  index(clusterName: string, source?: string): ClusterIndex | undefined {
    const { claims, clusters } = this.#options;
    if (clusterName === SELF_CLUSTER && source !== OWN_SOURCE) return undefined;
    if (source !== undefined && claims.rejects(source, clusterName)) return undefined;
    return clusters.index(clusterName, source ?? claims.findOwner(clusterName));
  }

  endDocument(source: string): string | undefined {
    return this.#options.claims.endDocument(source);
  }

  accept(frame: Frame): void {
    const { clusters, window, summaryRecorder, clock } = this.#options;
    const log = this.#log;
    if (log === undefined) throw new Error("BUG: the collector received a frame before it was started");
    const table = clusters.get(frame.index.name);
    if (table?.index !== frame.index) throw new Error("BUG: the frame's index does not belong to this collector");
    const nowMs = clock.nowMs();
    if (this.#isStopped || this.#rejectIfInvalid(frame, nowMs)) return;

    log.prepare();
    clusters.markPresent(frame.index.name);
    this.#recordListing(frame, table);
    const number = ++clusters.frameNumber;
    const malformedBefore = table.malformed;
    table.apply(frame, number, nowMs);
    log.append(frame.index, window.add(frame, table, number));
    if (frame.source !== OWN_SOURCE) summaryRecorder?.recordFrame(table, frame.timeMs);

    this.counts.frames++;
    this.counts.cells += frame.count;
    this.counts.newCells += table.newCount;
    const malformed = table.malformed - malformedBefore;
    if (malformed > 0) {
      const fields = { source: frame.source, cluster: frame.index.name, malformed };
      const message = "values skipped: unknown host or metric, or invalid timestamp";
      this.#options.limitedLog.warn(`malformed ${frame.source}`, fields, message);
    }
    if (frame.source !== OWN_SOURCE) this.listeners.notify(table, frame);
  }

  /**
   * Accepts a summary unless the summary limit has been reached. Summaries are not written to the frame log, because
   * they describe only the current state and are resent frequently.
   */
  acceptSummary(reported: ReportedSummary): void {
    const { claims, summaries, summaryRecorder, limitedLog } = this.#options;
    const { source, kind, name } = reported;
    if (this.#isStopped || claims.rejects(source, toSummaryKey(name))) return;
    if (summaries.accept(reported)) {
      claims.recordListing(source, toSummaryKey(name));
      summaryRecorder?.recordReported(reported);
      return;
    }
    const message = "summary rejected: invalid name, or limits.clusters exceeded";
    limitedLog.warn(`summaries ${source}`, { source, [kind]: quoteName(name) }, message);
  }

  /**
   * Records that the source lists the cluster, and logs a warning if another source appears to use the same name for a
   * different cluster. This can happen because Ganglia identifies clusters only by name.
   */
  #recordListing({ source, index, whole, seenCount, seenRows }: Frame, table: ClusterTable): void {
    const isJoining = this.#options.claims.recordListing(source, index.name);
    if (!(isJoining && whole && seenCount > 0) || table.isSilent) return;
    if (seenRows.subarray(0, seenCount).some((row) => (table.reportedMs[row] ?? 0) > 0)) return;
    const cluster = quoteName(index.name);
    this.#options.logger.warn(
      { source, cluster: index.name },
      `source ${source} and other sources report cluster ${cluster} with no hosts in common, and their hosts are shown as one cluster; ` +
        `if they are different clusters, configure one of the sources with rename: { ${cluster}: another name }`,
    );
  }

  #rejectIfInvalid(frame: Frame, nowMs: number): boolean {
    let problem: string | undefined;
    if (!(frame.timeMs > 0 && frame.timeMs <= nowMs + FRAME_FUTURE_MS_MAX)) {
      problem = `its timestamp is ${frame.timeMs}, but the collector's time is ${nowMs}`;
    } else if (frame.count > FRAME_CELLS_MAX) {
      problem = `it has ${frame.count} values, but at most ${FRAME_CELLS_MAX} are allowed`;
    }
    if (problem === undefined) return false;
    this.counts.rejectedFrames++;
    const fields = { source: frame.source, cluster: frame.index.name };
    this.#options.limitedLog.warn(`rejected ${frame.source}`, fields, `frame rejected: ${problem}`);
    return true;
  }
}
