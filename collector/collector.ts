import type { Clock } from "../core/base/clock.js";
import type { Component } from "../core/base/component.js";
import { createRateLimitedLog, type Logger } from "../core/base/log.js";
import type { TextStore } from "../core/base/text-store.js";
import { type Alert, SELF_CLUSTER } from "../core/model/alerts/alert.js";
import type { Archive } from "../core/model/history/archive.js";
import type { ClusterIndex } from "../core/model/hosts/cluster-index.js";
import type { ClusterView } from "../core/model/hosts/columns.js";
import type { Frame, FrameSink } from "../core/model/hosts/frame.js";
import type { ClusterReachability } from "../core/model/hosts/liveness.js";
import type { ClusterSummary, ReportedSummary } from "../core/model/hosts/summary.js";
import { HostLabels } from "../core/promql/host-labels.js";
import type { LogFiles } from "../core/record-log/record-log.js";
import type { CollectorConfig } from "./config.js";
import { type CollectorHealth, describeCauses, describeHealth, type ProblemCauses } from "./health.js";
import { createSeriesSource } from "./history/history-sources.js";
import type { SeriesSource } from "./history/series-source.js";
import { Housekeeping } from "./housekeeping.js";
import { Expiry, type ForgetResult } from "./ingest/expiry.js";
import { Ingest } from "./ingest/ingest.js";
import { type HostProber, SilentHosts } from "./ingest/silent-hosts.js";
import { FrameFeed } from "./samples/log/frame-feed.js";
import { FrameLog, type FrameLogReport, SEGMENT_BYTES_MAX } from "./samples/log/frame-log.js";
import { Replay } from "./samples/log/replay.js";
import type { RecordSink } from "./samples/log/segment-writer.js";
import { SAMPLES_PER_PART, Spill } from "./samples/spill/spill.js";
import { SummaryRecorder } from "./samples/spill/summary-recorder.js";
import { RecentWindow } from "./samples/window/recent-window.js";
import { Clusters } from "./state/clusters.js";
import { ForgottenHosts } from "./state/forgotten-hosts.js";
import { ReportedSummaries } from "./state/reported-summaries.js";
import { type SourceClaim, SourceClusters } from "./state/source-clusters.js";
import { SummaryCache } from "./state/summary.js";

export interface CollectorOptions {
  readonly config: Omit<CollectorConfig, "serve">;
  /** Identifies this run; frame numbers are comparable only within one run. */
  readonly instance: string;
  readonly clock: Clock;
  readonly logger: Logger;
  /** The files that store the frame log. */
  readonly files: LogFiles;
  /** Called for each frame that is replayed at startup. */
  readonly onReplayProgress?: (() => void) | undefined;
  /**
   * The long-term archive. If absent, history is limited to the window. The caller must close it after the collector
   * has stopped.
   */
  readonly archive?: Archive | undefined;
  /** Persists which source reports which clusters. */
  readonly claims?: TextStore;
  /** Persists which hosts were explicitly forgotten. */
  readonly forgotten?: TextStore;
  /**
   * Whether to archive pending frames on a clean shutdown, if time permits. Enable this if other programs read the
   * archive files.
   */
  readonly spillAtStop?: boolean;
  /** Returns whether the metric name is reserved for a recording rule. */
  readonly isReservedForRule?: (metric: string) => boolean;
  /** Host labels; defaults to those in the configuration. */
  readonly labels?: HostLabels;
  /** Creates the host prober; see SilentHostsOptions. If absent, hosts are not probed. */
  readonly createProber?: (() => HostProber) | undefined;
  /** Size overrides for tests. */
  readonly tuning?: { readonly samplesPerPart?: number; readonly segmentBytesMax?: number };
}

/** Default window length when there is an archive to hold older data. */
const WINDOW_MS = 10 * 60_000;
/** Default window length when there is no archive, in which case the window is the only history. */
const WINDOW_WITHOUT_ARCHIVE_MS = 60 * 60_000;

/**
 * Time limit for the final spill. Shutdown may take up to five seconds, and the stores need the remaining time to
 * close.
 */
const FINAL_SPILL_TIMEOUT_MS = 2_500;

/**
 * The core of the collector: replays the frame log, then runs until it is stopped. Frames are processed in ingest.ts,
 * hosts expire in expiry.ts, and periodic work between frames is done in housekeeping.ts.
 */
export class Collector implements FrameSink, Component {
  readonly instance: string;
  /** Recent and stored values, used to evaluate conditions, draw charts in emails and explain why hosts are idle. */
  readonly series: SeriesSource;
  readonly #options: CollectorOptions;
  readonly #clusters: Clusters;
  readonly #claims: SourceClusters;
  readonly #reportedSummaries: ReportedSummaries;
  readonly #summaries: SummaryCache;
  readonly #window: RecentWindow;
  /** Present only if the archive stores summaries. */
  readonly #summaryRecorder: SummaryRecorder | undefined;
  readonly #spill: Spill | undefined;
  readonly #ingest: Ingest;
  readonly #expiry: Expiry;
  readonly #housekeeping: Housekeeping;
  readonly #silentHosts: SilentHosts | undefined;
  #log: FrameLog | undefined;
  #report: FrameLogReport | undefined;
  #stopped = false;
  #alertSource: () => readonly Alert[] = () => [];

  constructor(options: CollectorOptions) {
    const { config, clock, logger, archive } = options;
    this.instance = options.instance;
    this.#options = options;
    const limitedLog = createRateLimitedLog(logger, clock);
    this.#clusters = new Clusters(
      { ...config.limits, silenceMsMax: config["forget-after"], isReservedForRule: options.isReservedForRule },
      logger,
      new ForgottenHosts(options.forgotten),
    );
    this.#claims = new SourceClusters({
      store: options.claims,
      forgetAfterMs: config["forget-after"],
      clock,
      log: limitedLog,
      drop: (cluster) => this.#expiry.drop(cluster),
    });
    this.#reportedSummaries = new ReportedSummaries(config.limits.clusters);
    this.#summaries = new SummaryCache(clock);
    this.#window = new RecentWindow({
      windowMs: config.window ?? (archive === undefined ? WINDOW_WITHOUT_ARCHIVE_MS : WINDOW_MS),
      bytesMax: config["window-memory"],
      archiving: archive !== undefined,
    });
    const labels = options.labels ?? new HostLabels(config.labels);
    const alerts = () => this.#alertSource();
    this.series = createSeriesSource({ clusters: this.#clusters, window: this.#window, archive, labels, alerts });
    const summariesEveryMs = archive?.traits.summariesEveryMs;
    this.#summaryRecorder = summariesEveryMs === undefined ? undefined : new SummaryRecorder(summariesEveryMs);
    this.#spill = archive === undefined ? undefined : this.#createSpill(archive);
    const parts = {
      clusters: this.#clusters,
      claims: this.#claims,
      window: this.#window,
      summaryRecorder: this.#summaryRecorder,
      clock,
      logger,
      limitedLog,
    };
    this.#ingest = new Ingest({ ...parts, summaries: this.#reportedSummaries });
    this.#expiry = new Expiry(parts);
    this.#housekeeping = new Housekeeping({
      ...parts,
      syncMs: config.sync,
      spillEveryMs: config["spill-every"],
      spill: this.#spill,
      expiry: this.#expiry,
    });
    const { createProber } = options;
    this.#silentHosts = createProber && this.#createSilentHosts(createProber);
  }

  /** Sequence number of the newest frame. It keeps increasing across restarts. */
  get frameNumber(): number {
    return this.#clusters.frameNumber;
  }

  /** Sequence number of the last frame replayed from the log. */
  get lastReplayed(): number {
    return this.#clusters.lastReplayed;
  }

  /** Sets the function that supplies active alerts to queries. Until this is called, queries see no alerts. */
  setAlertSource(source: () => readonly Alert[]): void {
    this.#alertSource = source;
  }

  /** Registers a listener that is called after each frame. */
  onFrame(listener: (view: ClusterView, frame: Frame) => void): void {
    this.#ingest.listeners.add(listener);
  }

  /**
   * Registers a listener that is called when a host is removed. Hosts are removed when they expire, when they are
   * explicitly forgotten, or when their cluster is no longer reported.
   */
  onExpired(listener: (cluster: string, host: string) => void): void {
    this.#expiry.listeners.add(listener);
  }

  /** Returns all current clusters, in the order in which they first appeared. */
  views(): readonly ClusterView[] {
    return this.#clusters.current();
  }

  /** Like views(), but includes the cluster that holds our own series (see OwnSeries). */
  allViews(): readonly ClusterView[] {
    const own = this.#clusters.get(SELF_CLUSTER);
    return own === undefined ? this.views() : [...this.views(), own];
  }

  view(clusterName: string): ClusterView | undefined {
    return this.#clusters.currentTable(clusterName);
  }

  /** Returns the summary of a cluster, or undefined if the cluster is unknown. */
  summary(clusterName: string): ClusterSummary | undefined {
    const view = this.view(clusterName);
    return view === undefined ? undefined : this.#summaries.get(view);
  }

  /** Returns all summary-only grids and clusters, including those that are not live (see isSummaryLive). */
  reportedSummaries(): readonly ReportedSummary[] {
    return this.#reportedSummaries.entries(this.#options.clock.nowMs());
  }

  /**
   * Sets the current sources. Call it before the first sources start, and whenever the sources change. Clusters that
   * were reported only by removed sources are dropped (see SourceClusters).
   */
  setSources(claims: readonly SourceClaim[]): void {
    const isUnchanged = this.#claims.replace(claims);
    this.#reportedSummaries.forget((source) => !isUnchanged(source));
    this.#housekeeping.notifyChanged();
  }

  /** Returns the clusters that the source is known to report. */
  listSourceClusters(source: string): readonly string[] {
    return this.#claims.listSourceClusters(source);
  }

  /** Returns whether the cluster's sources are responding, and which of its silent hosts are running. */
  getReachability(view: ClusterView): ClusterReachability {
    const runningRows = this.#silentHosts?.getRunningRows(view.index.name);
    return { ...this.#getSourceReachability(view), ...(runningRows && { runningRows }) };
  }

  #getSourceReachability({ index, frameTimeMs }: ClusterView): ClusterReachability {
    return this.#claims.getReachability(index.name, this.#options.clock.nowMs(), frameTimeMs);
  }

  /** Whether the host is silent and its first probe is still pending. */
  isBeingProbed({ index }: ClusterView, row: number): boolean {
    return this.#silentHosts?.isAwaitingProbe(index.name, row) ?? false;
  }

  /** Marks the named internal series as ended (see OwnSeries). */
  endOwnSeries(names: readonly string[]): void {
    this.#expiry.endOwnSeries(names);
    this.#housekeeping.notifyChanged();
  }

  /** Removes hosts that are out of service (see Expiry.forget). */
  forget(isSelected: (cluster: string, host: string) => boolean, isPreview = false): ForgetResult {
    const result = this.#expiry.forget(isSelected, isPreview);
    this.#housekeeping.notifyChanged();
    return result;
  }

  /** Archives all pending frames now instead of at the next scheduled spill. */
  requestSpill(): void {
    this.#spill?.request();
    this.#housekeeping.notifyChanged();
  }

  /**
   * Replays the frame log and starts the collector.
   * @throws LogFormatError if the log path contains a third-party file, or a system error if reading fails
   */
  async start(): Promise<void> {
    if (this.#log !== undefined) throw new Error("BUG: the collector was started twice");
    const { clock, files, tuning } = this.#options;
    const clusters = this.#clusters;
    const replay = new Replay(
      clusters,
      this.#window,
      (cluster) => this.#claims.findOwner(cluster),
      (table, frame) => {
        this.#summaryRecorder?.recordFrame(table, frame.timeMs);
        this.#options.onReplayProgress?.();
      },
    );
    const state = {
      frameNumber: () => clusters.frameNumber,
      // Include removed clusters while older segments may still refer to their hosts. Newer segments must record that
      // those hosts were removed.
      views: () => this.#expiry.listRetained(),
      nextFrame: (after: number) => this.#window.nextFrame(after),
    };
    const segmentBytesMax = tuning?.segmentBytesMax ?? SEGMENT_BYTES_MAX;
    const { log, report } = FrameLog.open(files, replay, state, { clock, segmentBytesMax });
    this.#log = log;
    this.#report = report;
    replay.finish();
    // Drop silent clusters, because their source may have been removed. A cluster that still has a source reappears
    // with its next frame.
    for (const table of clusters.tables()) if (table.isSilent) clusters.markAbsent(table.index.name);
    clusters.frameNumber = report.frameNumber;
    clusters.lastReplayed = report.frameNumber;
    this.#logReport(report);

    log.begin();
    this.#ingest.start(log);
    this.#expiry.start(log);
    this.#expiry.trim();
    const { frames: pendingFrames, oldestMs } = this.#window.getUnarchivedStats();
    if (pendingFrames > 0) this.#spill?.resume(clock.nowMs() - oldestMs);
    this.#housekeeping.start(log);
    this.#silentHosts?.start();
  }

  /**
   * Stops the collector and syncs the log. Unarchived frames stay in the log for the next start; see
   * CollectorOptions.spillAtStop.
   */
  async stop(): Promise<void> {
    if (this.#stopped) return;
    this.#stopped = true;
    this.#ingest.stop();
    this.#silentHosts?.stop();
    this.#housekeeping.stop();
    if (this.#options.spillAtStop === true && this.#log !== undefined) {
      await this.#spill?.finish(this.frameNumber, FINAL_SPILL_TIMEOUT_MS);
    }
    this.#spill?.stop();
    this.#housekeeping.truncateArchived();
    this.#log?.close();
    this.#claims.save();
    const failure = this.#log?.failure;
    if (failure !== undefined) this.#options.logger.error(`frame log incomplete at shutdown: ${failure.message}`);
  }

  /** Creates a feed that copies this process's in-memory data to another process. */
  createFeed(sink: RecordSink): FrameFeed {
    return new FrameFeed(this.#clusters, this.#window, sink);
  }

  index(clusterName: string, source?: string): ClusterIndex | undefined {
    return this.#ingest.index(clusterName, source);
  }

  /** Processes a frame. Frames are ignored once the collector has stopped. */
  accept(frame: Frame): void {
    this.#ingest.accept(frame);
    this.#housekeeping.notifyChanged();
  }

  acceptSummary(summaries: ReportedSummary): void {
    this.#ingest.acceptSummary(summaries);
  }

  endDocument(source: string): string | undefined {
    return this.#ingest.endDocument(source);
  }

  /** The subset of the health status that alerting needs. It is kept small because it is read every few seconds. */
  get problems(): { readonly causes: ProblemCauses; readonly framesLost: number } {
    return {
      causes: describeCauses({ log: this.#log, window: this.#window, spill: this.#spill }),
      framesLost: this.#window.loss?.frames ?? 0,
    };
  }

  health(): CollectorHealth {
    const tables = [...this.#clusters.tables()];
    return describeHealth({
      started: this.#log !== undefined && !this.#stopped,
      log: this.#log,
      report: this.#report,
      window: this.#window,
      spill: this.#spill,
      clusterProblems: [...this.#clusters.cells.messages(), ...this.#claims.describeSharedClusters()],
      counts: {
        ...this.#ingest.counts,
        ...this.#expiry.counts,
        listenerErrors: this.#ingest.listeners.errors + this.#expiry.listeners.errors,
        malformedCells: tables.reduce((sum, { malformed }) => sum + malformed, 0),
        notNumbers: tables.reduce((sum, { notNumbers }) => sum + notNumbers, 0),
        rejectedClusters: this.#clusters.rejected + this.#claims.rejected,
        rejectedNames: this.#clusters.cells.rejected,
      },
    });
  }

  #createSpill(archive: Archive): Spill {
    const { config, clock, logger, tuning } = this.#options;
    return new Spill({
      archive,
      window: this.#window,
      everyMs: config["spill-every"],
      samplesPerPart: tuning?.samplesPerPart ?? SAMPLES_PER_PART,
      clock,
      logger,
      endSegment: () => this.#log?.endSegment(),
      takeSummaries: () => this.#summaryRecorder?.tables() ?? [],
      onSummariesTaken: (tables) => this.#summaryRecorder?.markWritten(tables),
      onArchived: (through) => this.#housekeeping.markArchived(through),
    });
  }

  #createSilentHosts(createProber: () => HostProber): SilentHosts {
    return new SilentHosts({
      views: () => this.views(),
      getReachability: (view) => this.#getSourceReachability(view),
      isReal: (cluster) => this.#claims.isReal(cluster),
      createProber,
      clock: this.#options.clock,
    });
  }

  #logReport({ frames, segments, bytes, tornBytes, unknownCells, faults }: FrameLogReport): void {
    const { logger } = this.#options;
    if (segments > 0) logger.info({ frames, segments, bytes }, "frame log replayed");
    if (faults.length > 0 || unknownCells > 0) {
      logger.warn({ faults, tornBytes, unknownCells }, "frame log is partially unreadable");
    }
  }
}
