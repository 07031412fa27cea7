import { z } from "zod";
import type { Clock } from "../../core/base/clock.js";
import { getErrorMessage } from "../../core/base/errors.js";
import type { RateLimitedLog } from "../../core/base/log.js";
import { loadEntries, type TextStore } from "../../core/base/text-store.js";
import { DEFAULT_HOST_TMAX_S } from "../../core/model/hosts/host.js";
import { type ClusterReachability, isHostUp } from "../../core/model/hosts/liveness.js";
import { quoteName } from "../../core/model/hosts/names.js";
import { HOUR_MS } from "../../core/model/util/duration.js";

export interface SourceClaim {
  /** The source's name, as in the configuration and in frames. */
  readonly name: string;
  /** Identifies the endpoint that the source reads from, independently of the polling interval. */
  readonly reads: string;
  /** The configured clusters. If undefined, they are learned from documents. */
  readonly clusters?: readonly string[] | undefined;
  /** If true, each frame counts as a response; otherwise, only a complete document does. */
  readonly isLive?: boolean;
  /**
   * Whether the source reports only some hosts, such as those with an exporter. If so, its responses do not prove that
   * other hosts are silent.
   */
  readonly isPartial?: boolean;
  /** Whether the source's hosts are recorded or emulated. */
  readonly isSimulated?: boolean;
  /** The polling interval; absent if hosts push their data. */
  readonly everyMs?: number;
}

export interface SourceClustersOptions {
  readonly store: TextStore | undefined;
  readonly forgetAfterMs: number;
  readonly clock: Clock;
  readonly log: RateLimitedLog;
  /** Called when the cluster is no longer owned by any source. */
  readonly drop: (cluster: string) => void;
}

/** Returns the key under which a summary is listed. The key is never a valid cluster name. */
export function toSummaryKey(name: string): string {
  return `${name}\t`;
}

/**
 * Minimum length of an outage that resets the `forget-after` period (typically several days). This value exceeds any
 * polling interval.
 */
const OUTAGE_MS = 6 * HOUR_MS;

/**
 * Interval at which the last response times are saved. It must be much shorter than OUTAGE_MS, because a crash loses
 * the updates since the last save.
 */
const SAVE_EVERY_MS = HOUR_MS;

const sourcesSchema = z.record(
  z.string(),
  z.object({ reads: z.string(), clusters: z.array(z.string()), sinceMs: z.number(), answeredMs: z.number() }),
);

interface Source {
  /** The source's configuration; undefined until it is known. */
  readonly claim?: SourceClaim;
  /** The endpoint that the source was reading from when its clusters were learned. */
  reads: string;
  clusters: Set<string>;
  /** The clusters listed so far in the source's first document. */
  readonly first: Set<string>;
  /** Time since which the source has been responding without an outage, epoch ms. */
  sinceMs: number;
  /** Time of the source's last response, epoch ms. */
  answeredMs: number;
  /** The first rejection in the current document. */
  rejection?: string | undefined;
}

/**
 * Tracks which source owns which clusters. The mapping persists across restarts.
 *
 * A source owns the clusters in its `clusters:` setting, or those in its first complete document. It may later add
 * clusters that have no owner, but never clusters of another source, so that a compromised gmond cannot report hosts of
 * other clusters. If a source is reconfigured to read from a different endpoint, its next complete document is treated
 * as its first and replaces its clusters. The same rules apply separately to summaries.
 *
 * A cluster is removed immediately when its last owning source is removed. If the sources merely stop listing an item,
 * it is forgotten once it has been missing from their responses for `forget-after`. Nothing expires while a source is
 * failing.
 */
export class SourceClusters {
  readonly #options: SourceClustersOptions;
  #sources: Map<string, Source>;
  #isDirty = false;
  #savedMs = 0;
  /**
   * Number of clusters and summaries rejected because they belong to another source, counted again for each document.
   */
  rejected = 0;

  constructor(options: SourceClustersOptions) {
    this.#options = options;
    this.#sources = loadSources(options.store);
  }

  /**
   * Sets the current sources. Clusters that were owned only by removed sources are dropped.
   * @returns a predicate that checks whether a source still exists and reads from the same endpoint
   */
  replace(claims: readonly SourceClaim[]): (source: string) => boolean {
    const before = this.#sources;
    this.#sources = new Map(claims.map((claim) => [claim.name, carryOver(claim, before)]));
    this.#isDirty = true;
    for (const { clusters } of before.values()) this.#dropUnclaimed(clusters);
    return (name) => before.get(name)?.claim?.reads === this.#sources.get(name)?.claim?.reads;
  }

  /**
   * Returns whether the cluster, or the summary (see toSummaryKey), belongs to another source. Counts and logs such
   * rejections.
   */
  rejects(name: string, cluster: string): boolean {
    const source = this.#sources.get(name);
    if (source === undefined || source.claim?.clusters !== undefined) return false;
    if (isFirstContact(source) || source.clusters.has(cluster)) return false;
    const owner = this.findOwner(cluster);
    if (owner === "") return false;
    this.rejected++;
    const message =
      `reports cluster ${quoteName(cluster.trimEnd())}, which belongs to source ${owner}: rejected; ` +
      "if this is intended, list all clusters that this source may report (clusters: [...])";
    source.rejection ??= message;
    this.#options.log.warn(`claims ${name}`, { source: name }, `source ${name} ${message}`);
    return true;
  }

  /** Returns the first source that reports the cluster, or "" if there is none. */
  findOwner(cluster: string): string {
    return [...this.#sources].find(([, { clusters }]) => clusters.has(cluster))?.[0] ?? "";
  }

  /**
   * Records that the source has listed the cluster or a summary. Needs only a few lookups per frame.
   * @returns whether the cluster is new to this source and is owned by another source
   */
  recordListing(name: string, cluster: string): boolean {
    const source = this.#sources.get(name);
    if (source === undefined) return false;
    if (source.claim?.isLive === true) this.#recordResponse(source);
    const clusters = isFirstContact(source) ? source.first : source.clusters;
    if (clusters.has(cluster)) return false;
    clusters.add(cluster);
    this.#isDirty = true;
    return [...this.#sources.values()].some((other) => other !== source && other.clusters.has(cluster));
  }

  /** Records that the source has sent a complete document (see FrameSink). */
  endDocument(name: string): string | undefined {
    const source = this.#sources.get(name);
    if (source === undefined) return undefined;
    this.#recordResponse(source);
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
   * Computes a cluster's expiry cutoff. An item last listed before the cutoff has been missing for `forget-after` from
   * the responses of every source that owns the cluster.
   * @returns epoch ms; -Infinity if one of the sources has been responding for less than `forget-after`
   */
  getForgetCutoffMs(cluster: string): number {
    const all = [...this.#sources.values()];
    const owners = all.filter(({ clusters }) => clusters.has(cluster));
    const relevant = owners.length > 0 ? owners : all;
    if (relevant.length === 0) return Number.NEGATIVE_INFINITY;
    const beforeMs = Math.min(...relevant.map(({ answeredMs }) => answeredMs)) - this.#options.forgetAfterMs;
    return relevant.every(({ sinceMs }) => sinceMs <= beforeMs) ? beforeMs : Number.NEGATIVE_INFINITY;
  }

  /**
   * Returns a warning for each cluster that is reported in full by several sources that do not list it in their
   * configuration.
   */
  describeSharedClusters(): string[] {
    const fullSources = [...this.#sources].filter(([, { claim }]) => claim?.isLive !== true);
    const learned = fullSources.flatMap(([name, { claim }]) =>
      claim?.clusters === undefined ? this.listSourceClusters(name) : [],
    );
    return [...new Set(learned)].flatMap((cluster) => {
      const names = fullSources.flatMap(([name, { clusters }]) => (clusters.has(cluster) ? [name] : []));
      if (names.length < 2) return [];
      const sourceList = new Intl.ListFormat("en").format(names);
      return [
        `cluster ${quoteName(cluster)} is reported by the sources ${sourceList}, so the newest value for each host is used; ` +
          "for each source, list the clusters that it may report (clusters: [...])",
      ];
    });
  }

  /** Returns the clusters that the source is known to report, excluding summaries. */
  listSourceClusters(name: string): readonly string[] {
    const source = this.#sources.get(name);
    if (source === undefined) return [];
    // Alerts can fire before the first document has ended, and their commands need to know that the hosts are named.
    const clusters = new Set([...source.clusters, ...(isFirstContact(source) ? source.first : [])]);
    return [...clusters].filter((cluster) => !cluster.endsWith("\t"));
  }

  /** Whether the cluster's hosts really exist, as opposed to being recorded or emulated. */
  isReal(cluster: string): boolean {
    return [...this.#sources.values()].every(({ claim, clusters }) => !(claim?.isSimulated && clusters.has(cluster)));
  }

  /**
   * Returns the time of the last response from any of the cluster's sources. If all of them are silent, also returns
   * their names.
   * @param frameTimeMs time of the cluster's newest frame, epoch ms
   */
  getReachability(cluster: string, nowMs: number, frameTimeMs: number): ClusterReachability {
    const owners = [...this.#sources.values()].filter(({ clusters }) => clusters.has(cluster));
    const fullSources = owners.filter(({ claim }) => claim?.isPartial !== true);
    // If the cluster has both a gmond and exporters, use only the gmond's responses, provided that it has ever
    // responded. Otherwise, a gmond outage would make its hosts appear dead.
    const isMixed = fullSources.length < owners.length && fullSources.some(({ answeredMs }) => answeredMs > 0);
    const relevant = isMixed ? fullSources : owners;
    if (relevant.some(({ claim }) => claim?.isLive)) return {};
    const newestMs = Math.max(isMixed ? 0 : frameTimeMs, ...relevant.map((source) => source.answeredMs));
    // Our clock may have been set back. If the response time were in the future, hosts that have just reported would
    // appear silent.
    const answeredMs = Math.min(newestMs, nowMs);
    // Responses get the same grace period as host reports, because a response may take longer than the polling
    // interval.
    const everyS = Math.max(DEFAULT_HOST_TMAX_S, ...relevant.map(({ claim }) => (claim?.everyMs ?? 0) / 1_000));
    if (isHostUp((nowMs - answeredMs) / 1_000, everyS)) return { answeredMs };
    return { answeredMs, silentSources: relevant.flatMap(({ claim }) => claim?.name ?? []) };
  }

  /** Removes an expired cluster from the sources that learned it from documents. */
  forget(cluster: string): void {
    for (const { claim, clusters } of this.#sources.values()) {
      if (claim?.clusters === undefined && clusters.delete(cluster)) this.#isDirty = true;
    }
  }

  /** Saves any changes. Should be called periodically; after an error, the next call retries. */
  save(): void {
    const { store, clock, log } = this.#options;
    const nowMs = clock.monotonicMs();
    if (store === undefined || !(this.#isDirty || nowMs - this.#savedMs >= SAVE_EVERY_MS)) return;
    try {
      store.save(formatSources(this.#sources));
      this.#isDirty = false;
      this.#savedMs = nowMs;
    } catch (error) {
      log.warn("claims", { error: getErrorMessage(error) }, "cannot save the source-to-cluster assignments");
    }
  }

  #recordResponse(source: Source): void {
    const nowMs = this.#options.clock.nowMs();
    const silentMs = nowMs - source.answeredMs;
    // The difference is negative if our clock was set back.
    if (silentMs < 0 || silentMs > OUTAGE_MS) source.sinceMs = nowMs;
    source.answeredMs = nowMs;
  }

  #dropUnclaimed(clusters: ReadonlySet<string>): void {
    for (const cluster of clusters) {
      if (![...this.#sources.values()].some((source) => source.clusters.has(cluster))) this.#options.drop(cluster);
    }
  }
}

/** Carries a source's state over to a new configuration. A source keeps its clusters even if it is renamed. */
function carryOver(claim: SourceClaim, before: ReadonlyMap<string, Source>): Source {
  const previous = before.get(claim.name) ?? [...before.values()].find(({ reads }) => reads === claim.reads);
  return {
    claim,
    reads: claim.clusters === undefined ? (previous?.reads ?? "") : claim.reads,
    clusters: new Set(claim.clusters ?? previous?.clusters),
    first: new Set(),
    sinceMs: previous?.sinceMs ?? 0,
    answeredMs: previous?.answeredMs ?? 0,
  };
}

function isFirstContact({ claim, reads }: Source): boolean {
  return claim !== undefined && claim.reads !== reads;
}

/** Loads the saved sources. Returns an empty map if the saved data is invalid, in which case ownership is relearned. */
function loadSources(store: TextStore | undefined): Map<string, Source> {
  const stored = loadEntries(store, sourcesSchema);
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
