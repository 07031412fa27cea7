/**
 * Which source owns which clusters: one list, kept across restarts.
 *
 * A source owns the clusters in its `clusters:` setting, or those in its first complete document. Later, it may add clusters
 * that no other source owns, but never those of another source, so that a compromised gmond cannot report hosts of other
 * clusters. If the configuration changes what a source reads, its next complete document counts as its first one and
 * replaces its clusters. Summaries follow the same rules among themselves.
 *
 * A cluster leaves at once when the last source that owns it is removed. If sources merely stop listing something, it is
 * forgotten after they have answered without it for `forget-after`; while a source fails, nothing expires.
 */

import { z } from "zod";
import type { Clock } from "../../core/base/clock.js";
import { messageOf } from "../../core/base/errors.js";
import type { RateLimitedLog } from "../../core/base/log.js";
import { storedEntries, type TextStore } from "../../core/base/text-store.js";
import { DEFAULT_HOST_TMAX_S } from "../../core/model/hosts/host.js";
import { type ClusterAnswer, isHostUp } from "../../core/model/hosts/liveness.js";
import { quoteName } from "../../core/model/hosts/names.js";
import { HOUR_MS } from "../../core/model/util/duration.js";

export interface SourceClaim {
  /** As in the configuration and in frames. */
  readonly name: string;
  /** Changes with what the source reads, not with how often. */
  readonly reads: string;
  /** From the configuration; learned from documents if undefined. */
  readonly clusters?: readonly string[] | undefined;
  /** Each frame counts as an answer; otherwise, only a complete document does. */
  readonly isLive?: boolean;
  /** It reports only some hosts, such as those with an exporter: its answers do not show that other hosts are silent. */
  readonly isPartial?: boolean;
  /** It has recorded or emulated hosts. */
  readonly isPlayed?: boolean;
  /** It is asked so often; absent where hosts report by themselves. */
  readonly everyMs?: number;
}

export interface SourceClustersOptions {
  readonly store: TextStore | undefined;
  readonly forgetAfterMs: number;
  readonly clock: Clock;
  readonly log: RateLimitedLog;
  /** Called when no source owns the cluster any more. */
  readonly drop: (cluster: string) => void;
}

/** A summary's name in the list; no cluster can have it. */
export function summaryOf(name: string): string {
  return `${name}\t`;
}

/** Shorter outages do not restart the `forget-after` period, which takes days. Longer than any polling interval. */
const OUTAGE_MS = 6 * HOUR_MS;

/** How often the times of answers are saved; a crash must lose much less than OUTAGE_MS. */
const SAVE_EVERY_MS = HOUR_MS;

const sourcesSchema = z.record(
  z.string(),
  z.object({ reads: z.string(), clusters: z.array(z.string()), sinceMs: z.number(), answeredMs: z.number() }),
);

interface Source {
  /** Undefined until the configuration is known. */
  readonly claim?: SourceClaim;
  /** What it read when its clusters were learned. */
  reads: string;
  clusters: Set<string>;
  /** What its first document has listed so far. */
  readonly first: Set<string>;
  /** Since when it has answered without an outage, epoch ms. */
  sinceMs: number;
  /** Its last answer, epoch ms. */
  answeredMs: number;
  /** The first rejection in the current document. */
  rejection?: string | undefined;
}

export class SourceClusters {
  readonly #options: SourceClustersOptions;
  #sources: Map<string, Source>;
  #isDirty = false;
  #savedMs = 0;
  /** Clusters and summaries rejected because they belong to another source, counted with each document. */
  rejected = 0;

  constructor(options: SourceClustersOptions) {
    this.#options = options;
    this.#sources = storedSources(options.store);
  }

  /**
   * Sets the current sources. Clusters that only removed sources spoke for are dropped.
   * @returns whether a source is still there and reads the same as before
   */
  replace(claims: readonly SourceClaim[]): (source: string) => boolean {
    const before = this.#sources;
    this.#sources = new Map(claims.map((claim) => [claim.name, continued(claim, before)]));
    this.#isDirty = true;
    for (const { clusters } of before.values()) this.#dropUnclaimed(clusters);
    return (name) => before.get(name)?.claim?.reads === this.#sources.get(name)?.claim?.reads;
  }

  /** Counts and logs rejections. @returns whether the cluster, or summaryOf one, belongs to another source */
  rejects(name: string, cluster: string): boolean {
    const source = this.#sources.get(name);
    if (source === undefined || source.claim?.clusters !== undefined) return false;
    if (isFirstContact(source) || source.clusters.has(cluster)) return false;
    const owner = this.ownerOf(cluster);
    if (owner === "") return false;
    this.rejected++;
    const message =
      `reports cluster ${quoteName(cluster.trimEnd())}, which belongs to source ${owner}: rejected; ` +
      "if that is right, list all clusters that it may report (clusters: [...])";
    source.rejection ??= message;
    this.#options.log.warn(`claims ${name}`, { source: name }, `source ${name} ${message}`);
    return true;
  }

  /** @returns the first source that reports the cluster; "" if there is none */
  ownerOf(cluster: string): string {
    return [...this.#sources].find(([, { clusters }]) => clusters.has(cluster))?.[0] ?? "";
  }

  /**
   * Records that the source has listed the cluster or a summary. Needs only a few look-ups per frame.
   * @returns whether it is new to this source, and another source owns it
   */
  listed(name: string, cluster: string): boolean {
    const source = this.#sources.get(name);
    if (source === undefined) return false;
    if (source.claim?.isLive === true) this.#answered(source);
    const clusters = isFirstContact(source) ? source.first : source.clusters;
    if (clusters.has(cluster)) return false;
    clusters.add(cluster);
    this.#isDirty = true;
    return [...this.#sources.values()].some((other) => other !== source && other.clusters.has(cluster));
  }

  /** See FrameSink. */
  endDocument(name: string): string | undefined {
    const source = this.#sources.get(name);
    if (source === undefined) return undefined;
    this.#answered(source);
    // A gmetad that has just started may still be empty.
    if (isFirstContact(source) && source.first.size > 0) {
      const before = source.clusters;
      source.clusters = source.first;
      source.reads = source.claim?.reads ?? "";
      this.#isDirty = true;
      this.#dropUnclaimed(before);
    }
    const { rejection } = source;
    source.rejection = undefined;
    return rejection;
  }

  /**
   * @returns epoch ms: whatever was last listed before this time has been missing for `forget-after` from the answers of all
   *   sources that own the cluster; -Infinity if one of them has not answered for that long
   */
  forgetBefore(cluster: string): number {
    const all = [...this.#sources.values()];
    const speakers = all.filter(({ clusters }) => clusters.has(cluster));
    const asked = speakers.length > 0 ? speakers : all;
    if (asked.length === 0) return Number.NEGATIVE_INFINITY;
    const beforeMs = Math.min(...asked.map(({ answeredMs }) => answeredMs)) - this.#options.forgetAfterMs;
    return asked.every(({ sinceMs }) => sinceMs <= beforeMs) ? beforeMs : Number.NEGATIVE_INFINITY;
  }

  /** Clusters that several sources report completely without naming them in the configuration; one line each. */
  shared(): string[] {
    const whole = [...this.#sources].filter(([, { claim }]) => claim?.isLive !== true);
    const learnt = whole.flatMap(([name, { claim }]) => (claim?.clusters === undefined ? this.clustersOf(name) : []));
    return [...new Set(learnt)].flatMap((cluster) => {
      const names = whole.flatMap(([name, { clusters }]) => (clusters.has(cluster) ? [name] : []));
      if (names.length < 2) return [];
      const speakers = new Intl.ListFormat("en").format(names);
      return [
        `cluster ${quoteName(cluster)} is reported by the sources ${speakers}, and the newest value of each host counts: ` +
          "list in each the clusters that it may report (clusters: [...])",
      ];
    });
  }

  /** As far as is known, without summaries. */
  clustersOf(name: string): readonly string[] {
    return [...(this.#sources.get(name)?.clusters ?? [])].filter((cluster) => !cluster.endsWith("\t"));
  }

  /** Whether the hosts of the cluster exist. */
  isReal(cluster: string): boolean {
    return [...this.#sources.values()].every(({ claim, clusters }) => !(claim?.isPlayed && clusters.has(cluster)));
  }

  /** @param frameTimeMs of the cluster's newest frame, epoch ms */
  answerOf(cluster: string, nowMs: number, frameTimeMs: number): ClusterAnswer {
    const speakers = [...this.#sources.values()].filter(({ clusters }) => clusters.has(cluster));
    const whole = speakers.filter(({ claim }) => claim?.isPartial !== true);
    // Hosts of a silent gmond must not look dead because exporters in the cluster answer, unless the gmond never did.
    const isMixed = whole.length < speakers.length && whole.some(({ answeredMs }) => answeredMs > 0);
    const asked = isMixed ? whole : speakers;
    if (asked.some(({ claim }) => claim?.isLive)) return {};
    const newestMs = Math.max(isMixed ? 0 : frameTimeMs, ...asked.map((source) => source.answeredMs));
    // Our clock may have been set back: compared with an answer in the future, hosts that have just reported would seem silent.
    const answeredMs = Math.min(newestMs, nowMs);
    // Answers may be as late as reports of hosts, because one may take longer than the polling interval.
    const everyS = Math.max(DEFAULT_HOST_TMAX_S, ...asked.map(({ claim }) => (claim?.everyMs ?? 0) / 1_000));
    if (isHostUp((nowMs - answeredMs) / 1_000, everyS)) return { answeredMs };
    return { answeredMs, silentSources: asked.flatMap(({ claim }) => claim?.name ?? []) };
  }

  /** Call this when the cluster has expired: it no longer belongs to any source. */
  forget(cluster: string): void {
    for (const { claim, clusters } of this.#sources.values()) {
      if (claim?.clusters === undefined && clusters.delete(cluster)) this.#isDirty = true;
    }
  }

  /** Saves changes. Call it from time to time; after an error, the next call tries again. */
  save(): void {
    const { store, clock, log } = this.#options;
    const nowMs = clock.monotonicMs();
    if (store === undefined || !(this.#isDirty || nowMs - this.#savedMs >= SAVE_EVERY_MS)) return;
    try {
      store.save(formatSources(this.#sources));
      this.#isDirty = false;
      this.#savedMs = nowMs;
    } catch (error) {
      log.warn("claims", { error: messageOf(error) }, "cannot save which source reports which clusters");
    }
  }

  #answered(source: Source): void {
    const nowMs = this.#options.clock.nowMs();
    const silentMs = nowMs - source.answeredMs;
    // Negative if our clock was set back.
    if (silentMs < 0 || silentMs > OUTAGE_MS) source.sinceMs = nowMs;
    source.answeredMs = nowMs;
  }

  #dropUnclaimed(clusters: ReadonlySet<string>): void {
    for (const cluster of clusters) {
      if (![...this.#sources.values()].some((source) => source.clusters.has(cluster))) this.#options.drop(cluster);
    }
  }
}

/** A source keeps its clusters, even under another name. */
function continued(claim: SourceClaim, before: ReadonlyMap<string, Source>): Source {
  const known = before.get(claim.name) ?? [...before.values()].find(({ reads }) => reads === claim.reads);
  return {
    claim,
    reads: claim.clusters === undefined ? (known?.reads ?? "") : claim.reads,
    clusters: new Set(claim.clusters ?? known?.clusters),
    first: new Set(),
    sinceMs: known?.sinceMs ?? 0,
    answeredMs: known?.answeredMs ?? 0,
  };
}

function isFirstContact({ claim, reads }: Source): boolean {
  return claim !== undefined && claim.reads !== reads;
}

/** @returns an empty map if the text is invalid; then everything is learned again */
function storedSources(store: TextStore | undefined): Map<string, Source> {
  const stored = storedEntries(store, sourcesSchema);
  return new Map(
    stored.map(([name, source]) => [name, { ...source, clusters: new Set(source.clusters), first: new Set() }]),
  );
}

function formatSources(sources: ReadonlyMap<string, Source>): string {
  const stored = [...sources].map(([name, { reads, clusters, sinceMs, answeredMs }]) => [
    name,
    { reads, clusters: [...clusters], sinceMs, answeredMs },
  ]);
  return `${JSON.stringify(Object.fromEntries(stored))}\n`;
}
