import type { LimitFunction } from "p-limit";
import pLimit from "p-limit";
import type { Clock, Timer } from "../../core/base/clock.js";
import { getErrorMessage } from "../../core/base/errors.js";
import { getOrInsert } from "../../core/base/maps.js";
import { type HostNamesConfig, PLAIN_HOST_NAMES } from "../../core/config/host-names.js";
import { toTlsPeer } from "../../core/config/tls.js";
import { type ClusterIndex, NONE } from "../../core/model/hosts/cluster-index.js";
import { Frame } from "../../core/model/hosts/frame.js";
import { DEFAULT_HOST_TMAX_S } from "../../core/model/hosts/host.js";
import type { ExpositionReport } from "../../core/wire/openmetrics/exposition-reader.js";
import { PeriodicSource } from "../periodic-source.js";
import type { SourceDeps } from "../source.js";
import { createAccess } from "./access.js";
import type { OpenMetricsConfig } from "./config.js";
import {
  createScrape,
  DUPLICATE_SERIES,
  type Exposition,
  formatProblems,
  HOST_LIMIT_EXCEEDED,
  INTERRUPTED,
  MALFORMED,
  NO_METRICS,
  NO_RESPONSE,
  RESPONSE_TOO_LARGE,
  type Scrape,
  ScrapeError,
  SHARED_SERIES,
  type TargetProblem,
  TOO_MANY_SAMPLES,
  TOO_MANY_SERIES,
  UNKNOWN_HOST,
} from "./scrape.js";
import { TargetHosts } from "./target-hosts.js";
import { sharesSeries, type TargetSeries, TargetValues } from "./target-values.js";
import { listTargets, type Target } from "./targets.js";

/**
 * Maximum number of concurrent scrapes. Targets whose last scrape failed have a separate pool of the same size. A
 * scrape takes about 20 ms.
 */
export const CONNECTIONS_MAX = 32;

/** A frame is flushed after this time, or when it has this many cells. */
const FRAME_MS = 1_000;
const FRAME_CELLS_MAX = 50_000;

interface TargetState extends Target, TargetSeries {
  isScraping: boolean;
  /** Whether the last scrape returned no values. */
  hasFailed: boolean;
  /** The problem to report for this target. The scrape may still have returned some values. */
  problem: TargetProblem | undefined;
}

/** State that depends on the cluster's index. */
interface IndexState {
  readonly frame: Frame;
  readonly hosts: TargetHosts;
  /**
   * Value parsers, keyed by port, because exporters on the same port send mostly the same series. A host's additional
   * exporters have separate entries.
   */
  readonly values: Map<string, TargetValues>;
}

/**
 * Scrapes Prometheus exporters and attributes their metrics to the cluster's hosts.
 *
 * A failing target does not delay the others, because targets whose last scrape failed are scraped separately.
 */
export class OpenMetricsSource extends PeriodicSource<OpenMetricsConfig> {
  readonly #hostNames: HostNamesConfig;
  readonly #scrape: Scrape;
  readonly #targets: readonly TargetState[];
  readonly #limits = { healthy: pLimit(CONNECTIONS_MAX), failing: pLimit(CONNECTIONS_MAX) };
  /** Scrapes in progress, from this round and earlier ones. */
  readonly #inFlight = new Set<Promise<void>>();
  #indexState: IndexState | undefined;
  #flushTimer: Timer | undefined;

  /**
   * Creates the source.
   * @param scrape the function that fetches a response; overridden in tests
   */
  constructor(config: OpenMetricsConfig, deps: SourceDeps, scrape = createDefaultScrape(config, deps.clock)) {
    super(config, deps);
    this.#hostNames = deps.hostNames ?? PLAIN_HOST_NAMES;
    this.record.receivedBytes = 0;
    this.#scrape = scrape;
    this.#targets = listTargets(config).map((target) => ({
      ...target,
      row: NONE,
      columns: [],
      releases: 0,
      isScraping: false,
      hasFailed: false,
      problem: undefined,
    }));
  }

  override async stop(): Promise<void> {
    await super.stop();
    await Promise.all(this.#inFlight);
    this.#flushTimer?.cancel();
    for (const target of this.#targets) target.row = NONE;
  }

  /**
   * Starts a round of scrapes. Targets that are still being scraped are skipped until the next round, so that slow ones
   * do not delay others.
   */
  protected override async runRound(signal: AbortSignal): Promise<void> {
    this.#getIndexState().hosts.update();
    const dueTargets = this.#targets.filter(({ isScraping }) => !isScraping);
    const lateCount = this.#targets.filter(({ isScraping, hasFailed }) => isScraping && !hasFailed).length;
    if (lateCount > 0) {
      const fields = { source: this.config.name, targets: lateCount };
      this.log.warn("late", fields, "targets had not responded by the time their next scrape was due");
    }
    const [failing, healthy] = [
      dueTargets.filter(({ hasFailed }) => hasFailed),
      dueTargets.filter(({ hasFailed }) => !hasFailed),
    ];
    this.#start(failing, this.#limits.failing, signal);
    this.#start(healthy, this.#limits.healthy, signal);
  }

  #start(targets: readonly TargetState[], limit: LimitFunction, signal: AbortSignal): void {
    if (targets.length === 0) return;
    const scraping: Promise<void> = this.#scrapeAll(targets, limit, signal)
      .catch((error: unknown) => this.reportFailure(error))
      .finally(() => this.#inFlight.delete(scraping));
    this.#inFlight.add(scraping);
  }

  async #scrapeAll(targets: readonly TargetState[], limit: LimitFunction, signal: AbortSignal): Promise<void> {
    const results = await Promise.allSettled(
      targets.map(async (target) => {
        target.isScraping = true;
        try {
          await limit(() => this.#scrapeTarget(target, signal));
        } finally {
          target.isScraping = false;
        }
      }),
    );
    if (signal.aborted) return;
    for (const result of results) if (result.status === "rejected") throw result.reason;
    this.#flushFrame();
    this.#updateHealth();
  }

  async #scrapeTarget(target: TargetState, signal: AbortSignal): Promise<void> {
    if (signal.aborted) return;
    let exposition: Exposition;
    try {
      exposition = await this.#scrape(target.url, signal);
    } catch (error) {
      if (signal.aborted) return;
      target.hasFailed = true;
      target.problem = error instanceof ScrapeError ? error.problem : NO_RESPONSE;
      if (target.problem === RESPONSE_TOO_LARGE) this.#getIndexState().frame.index.discarded++;
      const fields = { source: this.config.name, target: target.url, reason: getErrorMessage(error) };
      this.log.warn(`problem ${target.problem}`, fields, `a target ${target.problem}`);
      return;
    }
    if (signal.aborted) return;
    this.record.receivedBytes = (this.record.receivedBytes ?? 0) + exposition.receivedBytes;
    target.problem = this.#ingest(target, exposition);
    target.hasFailed = target.problem === NO_METRICS;
  }

  /**
   * Adds a response to the frame.
   * @returns the problem with the response, if any
   */
  #ingest(target: TargetState, exposition: Exposition): TargetProblem | undefined {
    const { frame, hosts, values } = this.#getIndexState();
    const provesUp = this.config["up-while-answering"];
    // If an exporter reports on other hosts, its IP address does not belong to those hosts.
    const ip = this.config.url === undefined ? exposition.ip : "";
    const row = provesUp ? hosts.findOrAdd(target.host, ip) : hosts.find(target.host);
    if (row === NONE) return provesUp ? HOST_LIMIT_EXCEEDED : UNKNOWN_HOST;
    if (provesUp) frame.markSeen(row, exposition.receivedMs);
    const kind = `${target.port} ${target.isAdditional}`;
    const targetValues = getOrInsert(values, kind, () => this.#createValues(frame.index, target));
    const report = targetValues.addResponse(frame, row, target, exposition);
    this.#recordMalformed(target, report);
    const isShared = sharesSeries(frame.index, target, (column) => targetValues.hasValue(column));
    if (frame.count >= FRAME_CELLS_MAX) this.#flushFrame();
    else this.#flushTimer ??= this.clock.setTimer(() => this.#flushOnTimer(), FRAME_MS);
    if (report.samples === 0 && report.malformed > 0) return NO_METRICS;
    // Series without a column are not counted here, because they were already counted when they were rejected.
    frame.index.discarded += report.merged + report.malformed + Number(report.isCut);
    if (report.isCut) return TOO_MANY_SAMPLES;
    if (!report.isWhole) return INTERRUPTED;
    if (report.unplaced > 0) return TOO_MANY_SERIES;
    if (report.merged > 0) return DUPLICATE_SERIES;
    if (report.malformed > 0) return MALFORMED;
    return isShared ? SHARED_SERIES : undefined;
  }

  #recordMalformed({ url }: Target, { malformed, error: fault }: ExpositionReport): void {
    if (malformed === 0) return;
    this.record.malformed += malformed;
    const fields = { source: this.config.name, target: url, malformed, fault };
    this.log.warn("malformed", fields, "parts of a response were skipped");
  }

  #getIndexState(): IndexState {
    const { name, cluster, every } = this.config;
    const index = this.record.requireIndex(cluster);
    if (this.#indexState?.frame.index === index) return this.#indexState;
    const everyS = Math.ceil(every / 1_000);
    this.#indexState = {
      frame: new Frame(index, name),
      hosts: new TargetHosts(index, this.#hostNames, Math.max(DEFAULT_HOST_TMAX_S, everyS)),
      values: new Map(),
    };
    return this.#indexState;
  }

  #createValues(index: ClusterIndex, { port, isAdditional }: Target): TargetValues {
    const { name: source, job = source, every, metrics, drop } = this.config;
    const { "sample-limit": samplesMax, "drop-labels": dropLabels } = this.config;
    const options = { source, metrics, drop, dropLabels, everyS: Math.ceil(every / 1_000), samplesMax };
    return new TargetValues(index, { ...options, target: { job, port, isAdditional } });
  }

  #flushFrame(): void {
    this.#flushTimer?.cancel();
    this.#flushTimer = undefined;
    const frame = this.#indexState?.frame;
    if (frame === undefined || (frame.count === 0 && frame.seenCount === 0)) return;
    frame.timeMs = this.clock.nowMs();
    frame.hasExactTimes = true;
    frame.fromOutside = !this.config["up-while-answering"];
    try {
      this.record.accept(frame);
    } finally {
      frame.clear();
    }
  }

  /** Flushes the frame from the timer, while other scrapes are still in progress. */
  #flushOnTimer(): void {
    try {
      this.#flushFrame();
    } catch (error) {
      this.reportFailure(error);
    }
  }

  #updateHealth(): void {
    const line = formatProblems(this.#targets);
    const failed = this.#targets.filter(({ hasFailed }) => hasFailed).length;
    if (line === "") this.record.markOk();
    else if (failed === this.#targets.length) this.record.markFailed(line);
    else this.record.markPartial(line, Math.min(1, failed));
  }
}

function createDefaultScrape({ timeout, tls, ...config }: OpenMetricsConfig, clock: Clock): Scrape {
  const limits = { timeoutMs: timeout, sizeLimitBytes: config["size-limit"] };
  return createScrape({ clock, ...limits, tls: toTlsPeer(tls), access: createAccess(config) });
}
