/**
 * Takes frames into the collector: into the table (which finds out what is new), the window and the frame log, then to all
 * listeners. All of it happens inside accept(), in one turn of the event loop, so nobody ever sees a frame that is not logged.
 */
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
import { type SourceClusters, summaryOf } from "../state/source-clusters.js";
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

/** Enough for 10,000 hosts with 200 metrics. The record of such a frame stays below the log's 64 MiB. */
const FRAME_CELLS_MAX = 2 ** 21;

/** Frames further ahead of our clock are rejected: one of the clocks must be wrong. */
const FRAME_FUTURE_MS_MAX = 60_000;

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

  /** Frames and summaries are ignored from now on. */
  stop(): void {
    this.#isStopped = true;
  }

  index(clusterName: string, source?: string): ClusterIndex | undefined {
    const { claims, clusters } = this.#options;
    if (clusterName === SELF_CLUSTER && source !== OWN_SOURCE) return undefined;
    if (source !== undefined && claims.rejects(source, clusterName)) return undefined;
    return clusters.index(clusterName, source ?? claims.ownerOf(clusterName));
  }

  endDocument(source: string): string | undefined {
    return this.#options.claims.endDocument(source);
  }

  accept(frame: Frame): void {
    const { clusters, window, summaryRecorder, clock } = this.#options;
    const log = this.#log;
    if (log === undefined) throw new Error("BUG: the collector is handed a frame before it was started");
    const table = clusters.get(frame.index.name);
    if (table?.index !== frame.index) throw new Error("BUG: a frame of an index that is not the collector's");
    const nowMs = clock.nowMs();
    if (this.#isStopped || this.#rejects(frame, nowMs)) return;

    log.prepare();
    clusters.enter(frame.index.name);
    this.#list(frame, table);
    const number = ++clusters.frameNumber;
    const malformedBefore = table.malformed;
    table.apply(frame, number, nowMs);
    log.append(frame.index, window.add(frame, table, number));
    if (frame.source !== OWN_SOURCE) summaryRecorder?.frame(table, frame.timeMs);

    this.counts.frames++;
    this.counts.cells += frame.count;
    this.counts.newCells += table.newCount;
    const malformed = table.malformed - malformedBefore;
    if (malformed > 0) {
      const fields = { source: frame.source, cluster: frame.index.name, malformed };
      const message = "values skipped: no such host or metric, or an impossible time";
      this.#options.limitedLog.warn(`malformed ${frame.source}`, fields, message);
    }
    if (frame.source !== OWN_SOURCE) this.listeners.notify(table, frame);
  }

  /** Rejected if there are too many. Not logged: summaries are current state and soon come again. */
  acceptSummary(reported: ReportedSummary): void {
    const { claims, summaries, summaryRecorder, limitedLog } = this.#options;
    const { source, kind, name } = reported;
    if (this.#isStopped || claims.rejects(source, summaryOf(name))) return;
    if (summaries.accept(reported)) {
      claims.listed(source, summaryOf(name));
      summaryRecorder?.reported(reported);
      return;
    }
    const message = "summary rejected: a bad name, or more of them than limits.clusters";
    limitedLog.warn(`summaries ${source}`, { source, [kind]: quoteName(name) }, message);
  }

  /** Ganglia identifies a cluster only by its name, so two sources may mean different clusters: warns if that is likely. */
  #list({ source, index, whole, seenCount, seenRows }: Frame, table: ClusterTable): void {
    const isJoining = this.#options.claims.listed(source, index.name);
    if (!(isJoining && whole && seenCount > 0) || table.isSilent) return;
    if (seenRows.subarray(0, seenCount).some((row) => (table.reportedMs[row] ?? 0) > 0)) return;
    const cluster = quoteName(index.name);
    this.#options.logger.warn(
      { source, cluster: index.name },
      `source ${source} lists none of the hosts that others list in cluster ${cluster}, and all are shown as one cluster; ` +
        `if they are two, give one of the sources rename: { ${cluster}: another name }`,
    );
  }

  #rejects(frame: Frame, nowMs: number): boolean {
    let fault: string | undefined;
    if (!(frame.timeMs > 0 && frame.timeMs <= nowMs + FRAME_FUTURE_MS_MAX)) {
      fault = `its time is ${frame.timeMs}, our clock says ${nowMs}`;
    } else if (frame.count > FRAME_CELLS_MAX) {
      fault = `it has ${frame.count} values, at most ${FRAME_CELLS_MAX} are allowed`;
    }
    if (fault === undefined) return false;
    this.counts.rejectedFrames++;
    const fields = { source: frame.source, cluster: frame.index.name };
    this.#options.limitedLog.warn(`rejected ${frame.source}`, fields, `frame rejected: ${fault}`);
    return true;
  }
}
