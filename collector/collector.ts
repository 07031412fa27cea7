/**
 * The collector: replays the frame log, runs and stops. Frames are processed in ingest.ts, hosts expire in expiry.ts, and
 * regular work between frames is in housekeeping.ts.
 */
import type { Clock } from "../core/base/clock.js";
import type { Component } from "../core/base/component.js";
import { type Logger, rateLimited } from "../core/base/log.js";
import type { TextStore } from "../core/base/text-store.js";
import { type Alert, SELF_CLUSTER } from "../core/model/alerts/alert.js";
import type { Archive } from "../core/model/history/archive.js";
import type { ClusterIndex } from "../core/model/hosts/cluster-index.js";
import type { ClusterView } from "../core/model/hosts/columns.js";
import type { Frame, FrameSink } from "../core/model/hosts/frame.js";
import type { ClusterAnswer } from "../core/model/hosts/liveness.js";
import type { ClusterSummary, ReportedSummary } from "../core/model/hosts/summary.js";
import { HostLabels } from "../core/promql/host-labels.js";
import type { LogFiles } from "../core/record-log/record-log.js";
import type { CollectorConfig } from "./config.js";
import { type CollectorHealth, describeHealth } from "./health.js";
import { pastOf } from "./history/history-sources.js";
import type { SeriesSource } from "./history/series-source.js";
import { Housekeeping } from "./housekeeping.js";
import { Expiry, type ForgetResult } from "./ingest/expiry.js";
import { Ingest } from "./ingest/ingest.js";
import { type AskHost, SilentHosts } from "./ingest/silent-hosts.js";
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
import { Summaries } from "./state/summary.js";

export interface CollectorOptions {
  readonly config: Omit<CollectorConfig, "serve">;
  /** Identifies this run; frame numbers are comparable only within one run. */
  readonly instance: string;
  readonly clock: Clock;
  readonly logger: Logger;
  /** Where the frame log lives. */
  readonly files: LogFiles;
  /** If absent, history is limited to the window. The caller closes it after the collector has stopped. */
  readonly archive?: Archive | undefined;
  /** Remembers across restarts which source reports which clusters. */
  readonly claims?: TextStore;
  /** Remembers across restarts which hosts were forgotten on request. */
  readonly forgotten?: TextStore;
  /** On a clean stop, archives what is not archived yet, as far as time allows, because other programs read the files. */
  readonly spillAtStop?: boolean;
  /** Whether only a recording rule may write series of this name. */
  readonly isReservedForRule?: (metric: string) => boolean;
  /** Labels of hosts; by default those in the configuration. */
  readonly labels?: HostLabels;
  /** See SilentHostsOptions; without one, no host is asked. */
  readonly hostAsker?: (() => AskHost) | undefined;
  /** Sizes that only tests change. */
  readonly tuning?: { readonly samplesPerPart?: number; readonly segmentBytesMax?: number };
}

/** If there is an archive, which has everything older. */
const WINDOW_MS = 10 * 60_000;
/** Without an archive, this is all the history there is. */
const WINDOW_WITHOUT_ARCHIVE_MS = 60 * 60_000;

/** Part of the five seconds allowed for a stop; the stores need the rest to close. */
const LAST_SPILL_MS_MAX = 2_500;

export class Collector implements FrameSink, Component {
  readonly instance: string;
  /** Recent and stored values, for conditions, charts in emails and the causes of idle hosts. */
  readonly series: SeriesSource;
  readonly #options: CollectorOptions;
  readonly #clusters: Clusters;
  readonly #claims: SourceClusters;
  readonly #reportedSummaries: ReportedSummaries;
  readonly #summaries: Summaries;
  readonly #window: RecentWindow;
  /** Only for archives that keep summaries. */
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
    const limitedLog = rateLimited(logger, clock);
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
    this.#summaries = new Summaries(clock);
    this.#window = new RecentWindow({
      windowMs: config.window ?? (archive === undefined ? WINDOW_WITHOUT_ARCHIVE_MS : WINDOW_MS),
      bytesMax: config["window-memory"],
      archiving: archive !== undefined,
    });
    const labels = options.labels ?? new HostLabels(config.labels);
    const alerts = () => this.#alertSource();
    this.series = pastOf({ clusters: this.#clusters, window: this.#window, archive, labels, alerts });
    const summariesEveryMs = archive?.traits.summariesEveryMs;
    this.#summaryRecorder = summariesEveryMs === undefined ? undefined : new SummaryRecorder(summariesEveryMs);
    this.#spill = archive === undefined ? undefined : this.#makeSpill(archive);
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
    const { hostAsker } = options;
    this.#silentHosts = hostAsker && this.#makeSilentHosts(hostAsker);
  }

  /** Number of the newest frame; keeps growing across restarts. */
  get frameNumber(): number {
    return this.#clusters.frameNumber;
  }

  /** Number of the newest frame that came from the log. */
  get lastReplayed(): number {
    return this.#clusters.lastReplayed;
  }

  /** Sets where queries get the active alerts; until then, there are none. */
  setAlertSource(source: () => readonly Alert[]): void {
    this.#alertSource = source;
  }

  /** Called after each frame. */
  onFrame(listener: (view: ClusterView, frame: Frame) => void): void {
    this.#ingest.listeners.add(listener);
  }

  /** Called when a host leaves: it expired, was forgotten on request, or no source reports its cluster any more. */
  onExpired(listener: (cluster: string, host: string) => void): void {
    this.#expiry.listeners.add(listener);
  }

  /** All current clusters, in the order in which they first appeared. */
  views(): readonly ClusterView[] {
    return this.#clusters.current();
  }

  /** Includes the cluster with our own series, see OwnSeries. */
  allViews(): readonly ClusterView[] {
    const own = this.#clusters.get(SELF_CLUSTER);
    return own === undefined ? this.views() : [...this.views(), own];
  }

  view(clusterName: string): ClusterView | undefined {
    return this.#clusters.currentTable(clusterName);
  }

  /** @returns undefined for an unknown cluster */
  summary(clusterName: string): ClusterSummary | undefined {
    const view = this.view(clusterName);
    return view === undefined ? undefined : this.#summaries.of(view);
  }

  /** Grids and clusters known only from summaries, live or not (isSummaryLive). */
  reportedSummaries(): readonly ReportedSummary[] {
    return this.#reportedSummaries.entries(this.#options.clock.nowMs());
  }

  /**
   * Sets the current sources. Call it before the first sources start, and after each change of the sources. Clusters that only
   * removed sources reported leave, see SourceClusters.
   */
  setSources(claims: readonly SourceClaim[]): void {
    const isKept = this.#claims.replace(claims);
    this.#reportedSummaries.forget((source) => !isKept(source));
    this.#housekeeping.changed();
  }

  /** Clusters that the source reports, as far as is known. */
  clustersOf(source: string): readonly string[] {
    return this.#claims.clustersOf(source);
  }

  /** Whether its sources answer, and which of its silent hosts are running. */
  answerOf(view: ClusterView): ClusterAnswer {
    const runningRows = this.#silentHosts?.runningRows(view.index.name);
    return { ...this.#sourcesAnswer(view), ...(runningRows && { runningRows }) };
  }

  #sourcesAnswer({ index, frameTimeMs }: ClusterView): ClusterAnswer {
    return this.#claims.answerOf(index.name, this.#options.clock.nowMs(), frameTimeMs);
  }

  /** Whether the host is silent, and it is being found out whether it is running. */
  isBeingAsked({ index }: ClusterView, row: number): boolean {
    return this.#silentHosts?.isWaiting(index.name, row) ?? false;
  }

  /** See OwnSeries. */
  endOwn(names: readonly string[]): void {
    this.#expiry.endOwn(names);
    this.#housekeeping.changed();
  }

  /** See Expiry.forget. */
  forget(isNamed: (cluster: string, host: string) => boolean, isPreview = false): ForgetResult {
    const result = this.#expiry.forget(isNamed, isPreview);
    this.#housekeeping.changed();
    return result;
  }

  /** Archives everything that is still waiting now instead of at the next spill. */
  requestSpill(): void {
    this.#spill?.request();
    this.#housekeeping.changed();
  }

  /**
   * Replays the frame log and starts.
   * @throws LogFormatError if the log's path has a file of another program; the system's read errors
   */
  async start(): Promise<void> {
    if (this.#log !== undefined) throw new Error("BUG: the collector was started twice");
    const { clock, files, tuning } = this.#options;
    const clusters = this.#clusters;
    const replay = new Replay(
      clusters,
      this.#window,
      (cluster) => this.#claims.ownerOf(cluster),
      (table, frame) => this.#summaryRecorder?.frame(table, frame.timeMs),
    );
    const state = {
      frameNumber: () => clusters.frameNumber,
      // Includes clusters that left, as long as older segments may mention their hosts: newer ones must record that they left.
      views: () => this.#expiry.held(),
      nextFrame: (after: number) => this.#window.nextFrame(after),
    };
    const segmentBytesMax = tuning?.segmentBytesMax ?? SEGMENT_BYTES_MAX;
    const { log, report } = FrameLog.open(files, replay, state, { clock, segmentBytesMax });
    this.#log = log;
    this.#report = report;
    replay.finish();
    // Perhaps no source reports these any more; otherwise they return with their next frame.
    for (const table of clusters.tables()) if (table.isSilent) clusters.leave(table.index.name);
    clusters.frameNumber = report.frameNumber;
    clusters.lastReplayed = report.frameNumber;
    this.#logReport(report);

    log.begin();
    this.#ingest.start(log);
    this.#expiry.start(log);
    this.#expiry.trim();
    const { frames: waiting, oldestMs } = this.#window.unarchived();
    if (waiting > 0) this.#spill?.resume(clock.nowMs() - oldestMs);
    this.#housekeeping.start(log);
    this.#silentHosts?.start();
  }

  /** Syncs the log. What is not archived stays in it for the next start; see CollectorOptions.spillAtStop. */
  async stop(): Promise<void> {
    if (this.#stopped) return;
    this.#stopped = true;
    this.#ingest.stop();
    this.#silentHosts?.stop();
    this.#housekeeping.stop();
    if (this.#options.spillAtStop === true && this.#log !== undefined) {
      await this.#spill?.finish(this.frameNumber, LAST_SPILL_MS_MAX);
    }
    this.#spill?.stop();
    this.#housekeeping.cutArchived();
    this.#log?.close();
    this.#claims.save();
    const failure = this.#log?.failure;
    if (failure !== undefined) this.#options.logger.error(`frame log not complete at the end: ${failure.message}`);
  }

  /** Copies what this process has in memory to another process. */
  feed(sink: RecordSink): FrameFeed {
    return new FrameFeed(this.#clusters, this.#window, sink);
  }

  index(clusterName: string, source?: string): ClusterIndex | undefined {
    return this.#ingest.index(clusterName, source);
  }

  /** Frames are ignored after the stop. */
  accept(frame: Frame): void {
    this.#ingest.accept(frame);
    this.#housekeeping.changed();
  }

  acceptSummary(summaries: ReportedSummary): void {
    this.#ingest.acceptSummary(summaries);
  }

  endDocument(source: string): string | undefined {
    return this.#ingest.endDocument(source);
  }

  /** Only what alerts need, because this is read every few seconds. */
  get problems(): { readonly logFailing: boolean; readonly archiveFailing: boolean; readonly framesLost: number } {
    return {
      logFailing: this.#log?.failure !== undefined || this.#log?.stalledMs !== undefined,
      archiveFailing: this.#spill?.failure !== undefined,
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
      clusterFaults: [...this.#clusters.cells.messages(), ...this.#claims.shared()],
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

  #makeSpill(archive: Archive): Spill {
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
      onSummariesTaken: (tables) => this.#summaryRecorder?.written(tables),
      onArchived: (through) => this.#housekeeping.archived(through),
    });
  }

  #makeSilentHosts(asker: () => AskHost): SilentHosts {
    return new SilentHosts({
      views: () => this.views(),
      answerOf: (view) => this.#sourcesAnswer(view),
      isReal: (cluster) => this.#claims.isReal(cluster),
      asker,
      clock: this.#options.clock,
    });
  }

  #logReport({ frames, segments, bytes, tornBytes, unknownCells, faults }: FrameLogReport): void {
    const { logger } = this.#options;
    if (segments > 0) logger.info({ frames, segments, bytes }, "frame log replayed");
    if (faults.length > 0 || unknownCells > 0) {
      logger.warn({ faults, tornBytes, unknownCells }, "frame log: part of it is unreadable");
    }
  }
}
