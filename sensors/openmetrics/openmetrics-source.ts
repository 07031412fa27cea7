/**
 * Scrapes exporters, as Prometheus does, and passes their metrics on as those of the cluster's hosts.
 *
 * A failing target does not delay the others: targets that did not answer last time are scraped separately.
 */
import type { LimitFunction } from "p-limit";
import pLimit from "p-limit";
import type { Clock, Timer } from "../../core/base/clock.js";
import { messageOf } from "../../core/base/errors.js";
import { getOrInsert } from "../../core/base/maps.js";
import { type HostNamesConfig, PLAIN_HOST_NAMES } from "../../core/config/host-names.js";
import { tlsPeer } from "../../core/config/tls.js";
import { type ClusterIndex, NONE } from "../../core/model/hosts/cluster-index.js";
import { Frame } from "../../core/model/hosts/frame.js";
import { DEFAULT_HOST_TMAX_S } from "../../core/model/hosts/host.js";
import type { ExpositionReport } from "../../core/wire/openmetrics/exposition-reader.js";
import { PeriodicSource } from "../periodic-source.js";
import type { SourceDeps } from "../source.js";
import { createAccess } from "./access.js";
import type { OpenMetricsConfig } from "./config.js";
import {
  BROKEN_OFF,
  CUT,
  createScrape,
  type Exposition,
  faultLine,
  MALFORMED,
  MERGED,
  NO_METRICS,
  NO_ROOM,
  type Scrape,
  ScrapeError,
  SHARED,
  SILENT,
  type TargetFault,
  TOO_LONG,
  UNKNOWN_HOST,
  UNPLACED,
} from "./scrape.js";
import { TargetHosts } from "./target-hosts.js";
import { sharesSeries, type TargetSeries, TargetValues } from "./target-values.js";
import { type Target, targetsOf } from "./targets.js";

/** Concurrent scrapes, and as many again for targets that did not answer last time. A scrape takes some 20 ms. */
export const CONNECTIONS_MAX = 32;

/** A frame is handed on after this time, or when it has this many cells. */
const FRAME_MS = 1_000;
const FRAME_CELLS_MAX = 50_000;

interface TargetState extends Target, TargetSeries {
  isAsked: boolean;
  /** The last scrape brought no values. */
  hasFailed: boolean;
  /** The problem to report; some values may have arrived anyway. */
  fault: TargetFault | undefined;
}

/** State that depends on the cluster's index. */
interface Place {
  readonly frame: Frame;
  readonly hosts: TargetHosts;
  /** By port, because exporters on the same port send mostly the same series; further exporters of a host separately. */
  readonly values: Map<string, TargetValues>;
}

export class OpenMetricsSource extends PeriodicSource<OpenMetricsConfig> {
  readonly #hostNames: HostNamesConfig;
  readonly #scrape: Scrape;
  readonly #targets: readonly TargetState[];
  readonly #limits = { answering: pLimit(CONNECTIONS_MAX), failing: pLimit(CONNECTIONS_MAX) };
  /** Scrapes under way, of this round and of earlier ones. */
  readonly #asking = new Set<Promise<void>>();
  #place: Place | undefined;
  #flush: Timer | undefined;

  /** @param scrape replaced in tests */
  constructor(config: OpenMetricsConfig, deps: SourceDeps, scrape = scrapeOf(config, deps.clock)) {
    super(config, deps);
    this.#hostNames = deps.hostNames ?? PLAIN_HOST_NAMES;
    this.record.receivedBytes = 0;
    this.#scrape = scrape;
    this.#targets = targetsOf(config).map((target) => ({
      ...target,
      row: NONE,
      columns: [],
      releases: 0,
      isAsked: false,
      hasFailed: false,
      fault: undefined,
    }));
  }

  override async stop(): Promise<void> {
    await super.stop();
    await Promise.all(this.#asking);
    this.#flush?.cancel();
    for (const target of this.#targets) target.row = NONE;
  }

  /** Skips targets that are still being scraped until the next round, so that slow ones do not delay others. */
  protected override async round(signal: AbortSignal): Promise<void> {
    this.#openPlace().hosts.update();
    const due = this.#targets.filter(({ isAsked }) => !isAsked);
    const late = this.#targets.filter(({ isAsked, hasFailed }) => isAsked && !hasFailed).length;
    if (late > 0) {
      const fields = { source: this.config.name, targets: late };
      this.log.warn("late", fields, "targets had not answered yet when they were due again");
    }
    const [failing, answering] = [due.filter(({ hasFailed }) => hasFailed), due.filter(({ hasFailed }) => !hasFailed)];
    this.#start(failing, this.#limits.failing, signal);
    this.#start(answering, this.#limits.answering, signal);
  }

  #start(targets: readonly TargetState[], limit: LimitFunction, signal: AbortSignal): void {
    if (targets.length === 0) return;
    const asking: Promise<void> = this.#askAll(targets, limit, signal)
      .catch((error: unknown) => this.failed(error))
      .finally(() => this.#asking.delete(asking));
    this.#asking.add(asking);
  }

  async #askAll(targets: readonly TargetState[], limit: LimitFunction, signal: AbortSignal): Promise<void> {
    const asked = await Promise.allSettled(
      targets.map(async (target) => {
        target.isAsked = true;
        try {
          await limit(() => this.#ask(target, signal));
        } finally {
          target.isAsked = false;
        }
      }),
    );
    if (signal.aborted) return;
    for (const one of asked) if (one.status === "rejected") throw one.reason;
    this.#handOver();
    this.#report();
  }

  async #ask(target: TargetState, signal: AbortSignal): Promise<void> {
    if (signal.aborted) return;
    let exposition: Exposition;
    try {
      exposition = await this.#scrape(target.url, signal);
    } catch (error) {
      if (signal.aborted) return;
      target.hasFailed = true;
      target.fault = error instanceof ScrapeError ? error.fault : SILENT;
      if (target.fault === TOO_LONG) this.#openPlace().frame.index.discarded++;
      const fields = { source: this.config.name, target: target.url, reason: messageOf(error) };
      this.log.warn(`fault ${target.fault}`, fields, `a target ${target.fault}`);
      return;
    }
    if (signal.aborted) return;
    this.record.receivedBytes = (this.record.receivedBytes ?? 0) + exposition.receivedBytes;
    target.fault = this.#take(target, exposition);
    target.hasFailed = target.fault === NO_METRICS;
  }

  /** @returns the problem with the answer, if any */
  #take(target: TargetState, exposition: Exposition): TargetFault | undefined {
    const { frame, hosts, values } = this.#openPlace();
    const showsUp = this.config["up-while-answering"];
    // The address of an exporter that reports other hosts is not theirs.
    const ip = this.config.url === undefined ? exposition.ip : "";
    const row = showsUp ? hosts.rowOf(target.host, ip) : hosts.find(target.host);
    if (row === NONE) return showsUp ? NO_ROOM : UNKNOWN_HOST;
    if (showsUp) frame.seen(row, exposition.receivedMs);
    const kind = `${target.port} ${target.isFurther}`;
    const ofKind = getOrInsert(values, kind, () => this.#newValues(frame.index, target));
    const report = ofKind.put(frame, row, target, exposition);
    this.#note(target, report);
    const isShared = sharesSeries(frame.index, target, (column) => ofKind.isSent(column));
    if (frame.count >= FRAME_CELLS_MAX) this.#handOver();
    else this.#flush ??= this.clock.setTimer(() => this.#handOverLate(), FRAME_MS);
    if (report.samples === 0 && report.malformed > 0) return NO_METRICS;
    // Series without a place are counted where they are rejected.
    frame.index.discarded += report.merged + report.malformed + Number(report.isCut);
    if (report.isCut) return CUT;
    if (!report.isWhole) return BROKEN_OFF;
    if (report.unplaced > 0) return UNPLACED;
    if (report.merged > 0) return MERGED;
    if (report.malformed > 0) return MALFORMED;
    return isShared ? SHARED : undefined;
  }

  #note({ url }: Target, { malformed, fault }: ExpositionReport): void {
    if (malformed === 0) return;
    this.record.malformed += malformed;
    const fields = { source: this.config.name, target: url, malformed, fault };
    this.log.warn("malformed", fields, "parts of an answer were skipped");
  }

  #openPlace(): Place {
    const { name, cluster, every } = this.config;
    const index = this.record.requiredIndex(cluster);
    if (this.#place?.frame.index === index) return this.#place;
    const everyS = Math.ceil(every / 1_000);
    this.#place = {
      frame: new Frame(index, name),
      hosts: new TargetHosts(index, this.#hostNames, Math.max(DEFAULT_HOST_TMAX_S, everyS)),
      values: new Map(),
    };
    return this.#place;
  }

  #newValues(index: ClusterIndex, { port, isFurther }: Target): TargetValues {
    const { name: source, job = source, every, metrics, drop } = this.config;
    const { "sample-limit": samplesMax, "drop-labels": dropLabels } = this.config;
    const options = { source, metrics, drop, dropLabels, everyS: Math.ceil(every / 1_000), samplesMax };
    return new TargetValues(index, { ...options, target: { job, port, isFurther } });
  }

  #handOver(): void {
    this.#flush?.cancel();
    this.#flush = undefined;
    const frame = this.#place?.frame;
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

  /** Runs while other scrapes are still under way. */
  #handOverLate(): void {
    try {
      this.#handOver();
    } catch (error) {
      this.failed(error);
    }
  }

  #report(): void {
    const line = faultLine(this.#targets);
    const failed = this.#targets.filter(({ hasFailed }) => hasFailed).length;
    if (line === "") this.record.ok();
    else if (failed === this.#targets.length) this.record.failed(line);
    else this.record.partly(line, Math.min(1, failed));
  }
}

function scrapeOf({ timeout, tls, ...config }: OpenMetricsConfig, clock: Clock): Scrape {
  const limits = { timeoutMs: timeout, sizeLimitBytes: config["size-limit"] };
  return createScrape({ clock, ...limits, tls: tlsPeer(tls), access: createAccess(config) });
}
