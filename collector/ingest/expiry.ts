import { SELF_CLUSTER } from "../../core/model/alerts/alert.js";
import { encodeOwnHostName } from "../../core/promql/host-labels.js";
import { Labels } from "../../core/promql/labels.js";
import type { FrameLog } from "../samples/log/frame-log.js";
import type { ClusterTable } from "../state/cluster-table.js";
import { EventListeners } from "./event-listeners.js";
import type { IngestOptions } from "./ingest.js";

interface HostName {
  readonly cluster: string;
  readonly host: string;
}

export interface ForgetResult {
  readonly forgotten: readonly HostName[];
  /**
   * Hosts that were selected but not forgotten, because they have reported within their TMAX and would reappear
   * immediately.
   */
  readonly up: readonly HostName[];
}

export type ExpiryOptions = Omit<IngestOptions, "summaries">;

/** Grace period after startup during which hosts do not expire in clusters that have not reported yet. */
const START_GRACE_MS = 600_000;

/**
 * Removes hosts and clusters from the current state, and frees their memory once their rows are no longer referenced.
 */
export class Expiry {
  readonly listeners: EventListeners<[cluster: string, host: string]>;
  readonly counts = { gone: 0, leftClusters: 0 };
  readonly #options: ExpiryOptions;
  #log: FrameLog | undefined;
  #startedMs = 0;

  constructor(options: ExpiryOptions) {
    this.#options = options;
    this.listeners = new EventListeners("host removal", options.limitedLog);
  }

  start(log: FrameLog): void {
    this.#log = log;
    this.#startedMs = this.#options.clock.monotonicMs();
  }

  /** Returns the current clusters, plus any removed clusters that still have host rows or frames in the window. */
  listRetained(): ClusterTable[] {
    const { clusters, window } = this.#options;
    return [...clusters.tables()].filter((table) => {
      const { index } = table;
      if (clusters.currentTable(index.name) !== undefined || !table.isEmpty) return true;
      return window.oldestFrame(index) !== Number.POSITIVE_INFINITY;
    });
  }

  /**
   * Frees frames that are older than the window, as well as the rows of hosts that were removed before the oldest
   * frame.
   */
  trim(): void {
    const { clusters, window, clock } = this.#options;
    window.trim(clock.nowMs());
    for (const table of clusters.tables()) {
      table.freeDepartedRows(window.oldestFrame(table.index));
      clusters.shrink(table.index.name);
    }
  }

  /** Removes hosts whose DMAX or forget-after period has passed. */
  expire(): void {
    const { clusters, clock } = this.#options;
    this.trim();
    const inGrace = clock.monotonicMs() - this.#startedMs < START_GRACE_MS;
    for (const table of clusters.tables()) {
      // During the grace period, skip clusters that have not reported since startup. Their hosts may look silent only
      // because the collector was down.
      if (!(inGrace && table.frameNumber <= clusters.lastReplayed)) this.#expireCluster(table);
    }
  }

  /**
   * Removes out-of-service hosts until they report again. Hosts that are up are kept.
   * @param isPreview if true, nothing is changed
   * @throws if the change cannot be stored, in which case nothing has changed
   */
  forget(isSelected: (cluster: string, host: string) => boolean, isPreview = false): ForgetResult {
    const { clusters, clock, logger } = this.#options;
    const up: HostName[] = [];
    const silent = new Map<ClusterTable, number[]>();
    for (const table of clusters.current()) {
      const cluster = table.index.name;
      const rows: number[] = [];
      for (let row = 0; row < table.rowCount; row++) {
        const host = table.index.host(row);
        const reportedMs = table.reportedMs[row] as number;
        if (host === undefined || reportedMs === 0 || !isSelected(cluster, host.name)) continue;
        if (clock.nowMs() - reportedMs <= host.tmaxS * 1_000) up.push({ cluster, host: host.name });
        else rows.push(row);
      }
      if (rows.length > 0) silent.set(table, rows);
    }
    if (isPreview) {
      const selected = [...silent].flatMap(([{ index }, rows]) =>
        rows.map((row) => ({ cluster: index.name, host: index.host(row)?.name ?? "" })),
      );
      return { forgotten: selected, up };
    }
    clusters.forgotten.add([...silent].map(([table, rows]) => [table.index.name, getLastSeenTimes(table, rows)]));
    const forgotten = [...silent].flatMap(([table, rows]) => {
      const cluster = table.index.name;
      return this.#removeHosts(table, (frameNumber) => table.forget(rows, frameNumber)).map((host) => ({
        cluster,
        host,
      }));
    });
    for (const { cluster, host } of forgotten) {
      logger.info({ cluster, host }, "host forgotten on request");
      this.listeners.notify(cluster, host);
    }
    return { forgotten, up };
  }

  /** Removes a cluster that no longer has a source, or that no source has listed for the forget-after period. */
  drop(cluster: string): void {
    const { clusters, summaryRecorder, logger } = this.#options;
    const table = clusters.currentTable(cluster);
    if (table === undefined) return;
    const removed = this.#removeHosts(table, (frameNumber) => table.removeAllHosts(frameNumber));
    clusters.markAbsent(cluster);
    summaryRecorder?.markDeparted(cluster);
    this.counts.leftClusters++;
    logger.info({ cluster, hosts: removed.length }, "cluster removed: no configured source lists it");
    for (const host of removed) this.listeners.notify(cluster, host);
  }

  #expireCluster(table: ClusterTable): void {
    const { claims, clock, logger, window } = this.#options;
    const cluster = table.index.name;
    const forgetBeforeMs = claims.getForgetCutoffMs(cluster);
    const removed = this.#removeHosts(table, (frameNumber) => {
      table.freeColumns(window.oldestFrame(table.index), frameNumber);
      return table.expire(clock.nowMs(), frameNumber, forgetBeforeMs);
    });
    this.counts.gone += removed.length;
    for (const host of removed) {
      logger.info({ cluster, host }, "host expired: no data for longer than its DMAX or forget-after");
      this.listeners.notify(cluster, host);
    }
    if (table.frameTimeMs > 0 && table.frameTimeMs < forgetBeforeMs && table.isSilent) {
      this.drop(cluster);
      claims.forget(cluster);
    }
  }

  /**
   * Applies the change and writes it to the log.
   * @returns the names of the removed hosts
   */
  #removeHosts(table: ClusterTable, change: (frameNumber: number) => string[]): string[] {
    const { clusters } = this.#options;
    const frameNumber = clusters.frameNumber + 1;
    const removed = change(frameNumber);
    // Assign a frame number to the state change so that readers detect the change.
    if (table.frameNumber === frameNumber) clusters.frameNumber = frameNumber;
    const rows = removed.map((host) => table.index.findRow(host));
    if (rows.length > 0) this.#log?.appendDepartures(table, rows, frameNumber);
    const { name: cluster } = table.index;
    // Mark the hosts' internal series as ended now. Otherwise, the hosts would be reported as down until the next
    // OwnSeries check.
    if (cluster !== SELF_CLUSTER)
      this.endOwnSeries(removed.map((host) => encodeOwnHostName(Labels.of({ cluster, host }))));
    return removed;
  }

  /** Marks the named internal series as ended (see OwnSeries). */
  endOwnSeries(names: readonly string[]): void {
    const own = this.#options.clusters.get(SELF_CLUSTER);
    if (own === undefined) return;
    const rows = names.map((name) => own.index.findRow(name)).filter((row) => (own.reportedMs[row] ?? 0) > 0);
    if (rows.length > 0) this.#removeHosts(own, (frameNumber) => own.forget(rows, frameNumber));
  }
}

/** Returns each host's last report time in epoch ms, keyed by host name. */
function getLastSeenTimes({ index, reportedMs }: ClusterTable, rows: readonly number[]): Map<string, number> {
  return new Map(rows.map((row) => [index.host(row)?.name ?? "", reportedMs[row] as number]));
}
