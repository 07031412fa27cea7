/** Removes hosts and clusters from the current state, and frees their memory once nothing refers to their rows. */
import { SELF_CLUSTER } from "../../core/model/alerts/alert.js";
import { ownHostName } from "../../core/promql/host-labels.js";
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
  /** Also named, but not forgotten: they reported within their TMAX and would return at once. */
  readonly up: readonly HostName[];
}

export type ExpiryOptions = Omit<IngestOptions, "summaries">;

/** After a start, silence counts only after this time in clusters that have not reported yet. */
const START_GRACE_MS = 600_000;

export class Expiry {
  readonly listeners: EventListeners<[cluster: string, host: string]>;
  readonly counts = { gone: 0, leftClusters: 0 };
  readonly #options: ExpiryOptions;
  #log: FrameLog | undefined;
  #startedMs = 0;

  constructor(options: ExpiryOptions) {
    this.#options = options;
    this.listeners = new EventListeners("a host that left", options.limitedLog);
  }

  start(log: FrameLog): void {
    this.#log = log;
    this.#startedMs = this.#options.clock.monotonicMs();
  }

  /** Current clusters, and others that still have rows of hosts, or frames in the window. */
  held(): ClusterTable[] {
    const { clusters, window } = this.#options;
    return [...clusters.tables()].filter((table) => {
      const { index } = table;
      if (clusters.currentTable(index.name) !== undefined || !table.isEmpty) return true;
      return window.oldestFrame(index) !== Number.POSITIVE_INFINITY;
    });
  }

  /** Frees frames older than the window, and rows of hosts that left before the oldest frame. */
  trim(): void {
    const { clusters, window, clock } = this.#options;
    window.trim(clock.nowMs());
    for (const table of clusters.tables()) {
      table.freeGone(window.oldestFrame(table.index));
      clusters.shrink(table.index.name);
    }
  }

  /** Removes hosts that have expired, by DMAX or forget-after. */
  expire(): void {
    const { clusters, clock } = this.#options;
    this.trim();
    const inGrace = clock.monotonicMs() - this.#startedMs < START_GRACE_MS;
    for (const table of clusters.tables()) {
      // We could not see any hosts while we were down, so their silence does not count yet.
      if (!(inGrace && table.frameNumber <= clusters.lastReplayed)) this.#expireCluster(table);
    }
  }

  /**
   * Removes hosts that are out of service, until they report again. Hosts that are up stay.
   * @param isPreview changes nothing
   * @throws if the change cannot be stored; then nothing has changed
   */
  forget(isNamed: (cluster: string, host: string) => boolean, isPreview = false): ForgetResult {
    const { clusters, clock, logger } = this.#options;
    const up: HostName[] = [];
    const silent = new Map<ClusterTable, number[]>();
    for (const table of clusters.current()) {
      const cluster = table.index.name;
      const rows: number[] = [];
      for (let row = 0; row < table.rowCount; row++) {
        const host = table.index.host(row);
        const reportedMs = table.reportedMs[row] as number;
        if (host === undefined || reportedMs === 0 || !isNamed(cluster, host.name)) continue;
        if (clock.nowMs() - reportedMs <= host.tmaxS * 1_000) up.push({ cluster, host: host.name });
        else rows.push(row);
      }
      if (rows.length > 0) silent.set(table, rows);
    }
    if (isPreview) {
      const named = [...silent].flatMap(([{ index }, rows]) =>
        rows.map((row) => ({ cluster: index.name, host: index.host(row)?.name ?? "" })),
      );
      return { forgotten: named, up };
    }
    clusters.forgotten.add([...silent].map(([table, rows]) => [table.index.name, lastSeenOf(table, rows)]));
    const forgotten = [...silent].flatMap(([table, rows]) => {
      const cluster = table.index.name;
      return this.#takeOut(table, (number) => table.forget(rows, number)).map((host) => ({ cluster, host }));
    });
    for (const { cluster, host } of forgotten) {
      logger.info({ cluster, host }, "host forgotten on request");
      this.listeners.notify(cluster, host);
    }
    return { forgotten, up };
  }

  /** Removes a cluster that no source reports any more, or that none has listed for forget-after. */
  drop(cluster: string): void {
    const { clusters, summaryRecorder, logger } = this.#options;
    const table = clusters.currentTable(cluster);
    if (table === undefined) return;
    const left = this.#takeOut(table, (number) => table.leave(number));
    clusters.leave(cluster);
    summaryRecorder?.left(cluster);
    this.counts.leftClusters++;
    logger.info({ cluster, hosts: left.length }, "cluster left: no source of the configuration lists it");
    for (const host of left) this.listeners.notify(cluster, host);
  }

  #expireCluster(table: ClusterTable): void {
    const { claims, clock, logger, window } = this.#options;
    const cluster = table.index.name;
    const forgetBeforeMs = claims.forgetBefore(cluster);
    const left = this.#takeOut(table, (number) => {
      table.freeColumns(window.oldestFrame(table.index), number);
      return table.expire(clock.nowMs(), number, forgetBeforeMs);
    });
    this.counts.gone += left.length;
    for (const host of left) {
      logger.info({ cluster, host }, "host expired: silent for its DMAX or forget-after");
      this.listeners.notify(cluster, host);
    }
    if (table.frameTimeMs > 0 && table.frameTimeMs < forgetBeforeMs && table.isSilent) {
      this.drop(cluster);
      claims.forget(cluster);
    }
  }

  /** Applies the change and writes it to the log. @returns names of the hosts that left */
  #takeOut(table: ClusterTable, change: (number: number) => string[]): string[] {
    const { clusters } = this.#options;
    const number = clusters.frameNumber + 1;
    const left = change(number);
    // Like a frame, a change of the current state gets a number, so that readers notice it.
    if (table.frameNumber === number) clusters.frameNumber = number;
    const rows = left.map((host) => table.index.findRow(host));
    if (rows.length > 0) this.#log?.appendLeft(table, rows, number);
    const { name: cluster } = table.index;
    // Otherwise the host would count as down until OwnSeries looks again.
    if (cluster !== SELF_CLUSTER) this.endOwn(left.map((host) => ownHostName(Labels.of({ cluster, host }))));
    return left;
  }

  /** Ends our own series with these names, see OwnSeries. */
  endOwn(names: readonly string[]): void {
    const own = this.#options.clusters.get(SELF_CLUSTER);
    if (own === undefined) return;
    const rows = names.map((name) => own.index.findRow(name)).filter((row) => (own.reportedMs[row] ?? 0) > 0);
    if (rows.length > 0) this.#takeOut(own, (number) => own.forget(rows, number));
  }
}

/** When each host last reported, epoch ms, by name. */
function lastSeenOf({ index, reportedMs }: ClusterTable, rows: readonly number[]): Map<string, number> {
  return new Map(rows.map((row) => [index.host(row)?.name ?? "", reportedMs[row] as number]));
}
