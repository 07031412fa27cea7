import type { FrameSink } from "../../model/hosts/frame.js";
import { type ClusterFacts, NO_CLUSTER_FACTS, UNSPECIFIED } from "../../model/hosts/host.js";
import { findNameProblem, quoteName } from "../../model/hosts/names.js";
import { GREATER_THAN, isTagAt, LESS_THAN, MALFORMED, openDocument, skipSpace, TRUNCATED } from "./xml/characters.js";
import { ClusterCache } from "./xml/cluster-cache.js";
import { ClusterReader, findHostOrEnd, isHostAt } from "./xml/cluster-reader.js";
import { ErrorList } from "./xml/error-list.js";
import { GridStack, type SummaryLocation } from "./xml/grid-stack.js";
import { DEFAULT_READER_LIMITS, type ReaderLimits } from "./xml/limits.js";
import { findRoot } from "./xml/prologue.js";
import { EMPTY_REPORT, type ReadReport } from "./xml/read-report.js";
import { SourceClock } from "./xml/source-clock.js";
import { SummaryReporter } from "./xml/summary-reporter.js";
import { TagScanner } from "./xml/tag-scanner.js";

export type { ReaderLimits } from "./xml/limits.js";
export type { ReadReport } from "./xml/read-report.js";

export interface GangliaXmlReaderOptions {
  /** Name of the source in the configuration. */
  readonly source: string;
  readonly sink: FrameSink;
  readonly limits?: Partial<ReaderLimits>;
  /** Maps cluster and grid names in the documents to their names in Grate. */
  readonly rename?: ReadonlyMap<string, string>;
  /**
   * The clusters and grids to read, identified by their names after renaming. All others are skipped. If undefined,
   * everything is read.
   */
  readonly only?: readonly string[] | undefined;
  /** If false, only summaries are read; clusters with hosts are skipped. */
  readonly detail?: boolean;
  /** Polling interval in seconds. A summary expires after a few intervals. */
  readonly everyS?: number;
}

/** The default polling interval, which matches Ganglia's own tools. */
const DEFAULT_INTERVAL_S = 15;

/** Maximum number of incomplete documents that may omit a cluster or host before it is evicted from the cache. */
const MISSED_DOCUMENTS_MAX = 100;

const ROOT_END = "</GANGLIA_XML";
const GRID_TAG = "<GRID";
const CLUSTER_TAG = "<CLUSTER";
const HOSTS_TAG = "<HOSTS";
const METRICS_TAG = "<METRICS";

/** State of the current document. */
class DocumentState {
  readonly bytes: Uint8Array;
  readonly receivedMs: number;
  readonly errors: ErrorList;
  readonly grids: GridStack;
  /** LOCALTIME of the outermost grid, as Unix time in seconds; 0 if absent. */
  gridTimeS = 0;
  clusters = 0;
  metrics = 0;
  skewMs = 0;

  constructor(bytes: Uint8Array, receivedMs: number, limits: ReaderLimits) {
    this.bytes = bytes;
    this.receivedMs = receivedMs;
    this.errors = new ErrorList(limits.errorsMax);
    this.grids = new GridStack(limits.gridDepthMax, limits.summariesMax);
  }
}

/**
 * Converts Ganglia's XML, as written by gmond and gmetad, to frames. Each cluster becomes one frame, which is emitted
 * as soon as the cluster has been read. Grids and clusters that only have summaries are emitted at the end of the
 * document (see xml/grid-stack.ts).
 *
 * A reader belongs to one source and reads its documents in order. It caches the structure of the previous document
 * (see xml/cluster-memory.ts), so it usually only has to parse the numbers.
 *
 * Documents are untrusted, and sometimes incomplete or malformed. Everything readable is used: after a malformed
 * metric, reading resumes at the host's next metric, and after a malformed host, at the next host. Both kinds of error
 * are counted and reported. If a document is incomplete, the hosts that were received in full are still used.
 */
export class GangliaXmlReader {
  readonly #source: string;
  readonly #sink: FrameSink;
  readonly #limits: ReaderLimits;
  readonly #rename: ReadonlyMap<string, string>;
  readonly #only: readonly string[] | undefined;
  readonly #detail: boolean;
  readonly #clusterCaches = new Map<string, ClusterCache>();
  readonly #tag: TagScanner;
  readonly #clusters: ClusterReader;
  readonly #summaries: SummaryReporter;
  #documentNumber = 0;
  /** Whether the clock skew of the outermost grid exceeded the tolerance. */
  #gridSkewed = false;

  constructor(options: GangliaXmlReaderOptions) {
    this.#source = options.source;
    this.#sink = options.sink;
    this.#limits = { ...DEFAULT_READER_LIMITS, ...options.limits };
    this.#rename = options.rename ?? new Map();
    this.#only = options.only;
    this.#detail = options.detail ?? true;
    this.#tag = new TagScanner(this.#limits.attributeBytesMax);
    this.#clusters = new ClusterReader(this.#limits);
    this.#summaries = new SummaryReporter(
      options.source,
      options.sink,
      options.everyS ?? DEFAULT_INTERVAL_S,
      this.#limits,
    );
  }

  /**
   * Reads one document. Invalid content never causes an exception.
   * @param bytes the document, which may be incomplete and is not retained
   * @param receivedMs when it was received, in epoch ms on our clock
   */
  read(bytes: Uint8Array, receivedMs: number): ReadReport {
    const root = findRoot(bytes);
    if (root.error !== undefined) return { ...EMPTY_REPORT, error: root.error };
    const document = new DocumentState(bytes, receivedMs, this.#limits);
    this.#clusters.begin(openDocument(bytes), ++this.#documentNumber, document.errors);
    const start = this.#tag.scan(bytes, root.at);
    if (start === MALFORMED) document.errors.add(`GANGLIA_XML tag: ${this.#tag.error}`);
    const version = this.#tag.text("VERSION", "");
    const source = this.#tag.text("SOURCE", "");
    const complete = start !== TRUNCATED && this.#readRoot(document, start === MALFORMED ? root.at : start);
    document.grids.finish(complete);
    const { locations, rejected } = document.grids;
    if (rejected > 0)
      document.errors.add(
        `the number of grid and cluster summaries exceeds the limit of ${this.#limits.summariesMax} by ${rejected}`,
      );
    const selected = locations.filter(({ name }) => this.#isWanted(name));
    const summaries = this.#summaries.report(selected, bytes, receivedMs, complete, document.errors);
    if (complete) this.#sink.endDocument?.(this.#source);
    this.#measureGridSkew(document);
    this.#prune(complete);
    this.#tag.release();
    this.#clusters.release();
    return {
      version,
      sourceKind: source === "gmond" || source === "gmetad" ? source : "",
      clusters: document.clusters,
      summaries,
      hosts: this.#clusters.hosts,
      metrics: document.metrics,
      malformed: document.errors.count,
      errors: document.errors.messages,
      skewMs: document.skewMs,
      complete,
    };
  }

  /** Reads the children of the root element. Returns whether the document is complete. */
  #readRoot(document: DocumentState, start: number): boolean {
    const { bytes, grids } = document;
    let bare = true;
    for (let at = bytes.indexOf(LESS_THAN, start); at >= 0; ) {
      let next = at + 1;
      if (isTagAt(bytes, at, ROOT_END)) return bytes.includes(GREATER_THAN, at);
      if (isTagAt(bytes, at, CLUSTER_TAG)) next = this.#readCluster(document, at);
      else if (isTagAt(bytes, at, GRID_TAG)) next = this.#readGrid(document, at);
      else if (isTagAt(bytes, at, "</GRID")) grids.leave();
      else if (isTagAt(bytes, at, HOSTS_TAG) || isTagAt(bytes, at, METRICS_TAG)) grids.markSummaries(at);
      // gmond omits the CLUSTER element if its configuration has no cluster section.
      else if (bare && isHostAt(bytes, at)) next = this.#readBareHosts(document, at);
      if (next === TRUNCATED) return false;
      bare = false;
      at = bytes.indexOf(LESS_THAN, next);
    }
    return false;
  }

  #readGrid(document: DocumentState, at: number): number {
    const { grids } = document;
    const tag = this.#tag;
    const next = tag.scan(document.bytes, at + GRID_TAG.length);
    if (next === TRUNCATED || (next >= 0 && tag.selfClosing)) return next;
    if (next === MALFORMED) document.errors.add(`GRID tag: ${tag.error}`);
    const localtimeS = tag.seconds("LOCALTIME");
    // Open a grid even if the tag is malformed, because its end tag will still follow.
    const isWithinLimit = grids.enter({
      kind: "grid",
      name: this.#getLocalName(tag.text("NAME", "")),
      authority: tag.text("AUTHORITY", ""),
      facts: NO_CLUSTER_FACTS,
      localtimeS,
      at: next === MALFORMED ? -1 : 0,
    });
    if (grids.depth === 1 && next !== MALFORMED) document.gridTimeS = localtimeS;
    if (!isWithinLimit && grids.depth === this.#limits.gridDepthMax + 1) {
      document.errors.add(`grids are nested more than ${this.#limits.gridDepthMax} levels deep`);
    }
    return next === MALFORMED ? at + GRID_TAG.length : next;
  }

  /** Reads a CLUSTER element. Returns the position after it, or TRUNCATED. */
  #readCluster(document: DocumentState, at: number): number {
    const tag = this.#tag;
    const { bytes } = document;
    const next = tag.scan(bytes, at + CLUSTER_TAG.length);
    if (next === TRUNCATED) return TRUNCATED;
    const name = tag.text("NAME", "");
    if (next === MALFORMED || name === "") {
      const reason = next === MALFORMED ? tag.error : "missing NAME attribute";
      document.errors.add(`invalid tag for cluster ${quoteName(name)}: ${reason}`);
      return skipHosts(bytes, at + CLUSTER_TAG.length);
    }
    if (tag.selfClosing) return next;
    const cluster: SummaryLocation = {
      kind: "cluster",
      name: this.#getLocalName(name),
      authority: "",
      facts: {
        owner: tag.text("OWNER", UNSPECIFIED),
        latlong: tag.text("LATLONG", UNSPECIFIED),
        url: tag.text("URL", UNSPECIFIED),
      },
      localtimeS: tag.seconds("LOCALTIME"),
      at: skipSpace(bytes, next),
    };
    const first = findHostOrEnd(bytes, next);
    if (first === TRUNCATED) return TRUNCATED;
    const hasSummaries = isTagAt(bytes, cluster.at, HOSTS_TAG) || isTagAt(bytes, cluster.at, METRICS_TAG);
    if (hasSummaries && !isHostAt(bytes, first)) {
      document.grids.add(cluster);
      return skipHosts(bytes, first);
    }
    return this.#readHosts(document, first, cluster.name, cluster.localtimeS, cluster.facts);
  }

  /** Reads hosts that are not inside a CLUSTER element. Returns the position after them, or TRUNCATED. */
  #readBareHosts(document: DocumentState, at: number): number {
    return this.#readHosts(document, at, this.#getLocalName(UNSPECIFIED), 0);
  }

  /**
   * Reads the hosts of a cluster and emits its frame.
   * @param first position of the first host, or of the end of the cluster
   * @param facts absent if there is no CLUSTER element
   * @returns the position after the cluster, or TRUNCATED
   */
  #readHosts(document: DocumentState, first: number, name: string, localtimeS: number, facts?: ClusterFacts): number {
    const { bytes } = document;
    document.grids.markHosts();
    if (!this.#detail || !this.#isWanted(name)) return skipHosts(bytes, first);
    const cache = this.#prepareCache(name);
    if (cache === undefined) {
      const reason = findNameProblem(name) ?? "it belongs to another source, or there are too many clusters";
      document.errors.add(`cluster ${quoteName(name)} was rejected: ${reason}`);
      return skipHosts(bytes, first);
    }
    if (++cache.elements === 2) document.errors.add(formatDuplicateCluster(name));
    cache.tagged = facts !== undefined;
    // If two clusters have the same name, keep the attributes of the first. Otherwise, the attributes would alternate
    // between the two in every document.
    if (facts !== undefined && cache.elements === 1) cache.index.setFacts(facts);
    // Inside a grid, the cluster's LOCALTIME was written by a different process and may be out of date.
    const writtenS = document.grids.depth > 0 ? document.gridTimeS : localtimeS;
    const clock = new SourceClock(writtenS, localtimeS, document.receivedMs, cache.skewed);
    cache.skewed = !clock.trusted;
    if (document.clusters === 0) document.skewMs = clock.skewMs;
    const next = this.#clusters.read(cache, first, clock);
    this.#emitFrame(document, cache, next === TRUNCATED);
    return next;
  }

  #emitFrame(document: DocumentState, cache: ClusterCache, isTruncated: boolean): void {
    const { frame } = cache;
    const isEmpty = frame.count === 0 && frame.seenCount === 0;
    if (!(isTruncated && isEmpty)) {
      frame.timeMs = document.receivedMs;
      frame.whole = !isTruncated && cache.elements === 1;
      document.clusters++;
      document.metrics += frame.count;
      this.#sink.accept(frame);
    }
    frame.clear();
  }

  /** Returns the cached state of a cluster, prepared for this document; undefined if the cluster is rejected. */
  #prepareCache(name: string): ClusterCache | undefined {
    const index = this.#sink.index(name, this.#source);
    if (index === undefined) return undefined;
    let cache = this.#clusterCaches.get(name);
    // If the same name now has a different index, the cluster was removed and has since reappeared.
    if (cache === undefined || cache.index !== index) {
      cache = new ClusterCache(index, this.#source, this.#limits.rememberedBytesMax);
      this.#clusterCaches.set(name, cache);
    }
    if (cache.seenIn !== this.#documentNumber) {
      cache.elements = 0;
      cache.hostsSeen = 0;
    }
    cache.seenIn = this.#documentNumber;
    cache.invalidateIfColumnsFreed();
    cache.frame.clear();
    return cache;
  }

  #isWanted(name: string): boolean {
    return this.#only?.includes(name) ?? true;
  }

  #getLocalName(name: string): string {
    return this.#rename.get(name) ?? name;
  }

  /** Measures clock skew from the grid's timestamp, which is present even in a document without hosts. */
  #measureGridSkew(document: DocumentState): void {
    const { gridTimeS, receivedMs, clusters } = document;
    if (clusters > 0 || gridTimeS === 0) return;
    const clock = new SourceClock(gridTimeS, gridTimeS, receivedMs, this.#gridSkewed);
    this.#gridSkewed = !clock.trusted;
    document.skewMs = clock.skewMs;
  }

  #prune(complete: boolean): void {
    const absentMax = complete ? 0 : MISSED_DOCUMENTS_MAX;
    for (const [name, cache] of this.#clusterCaches) {
      if (this.#documentNumber - cache.seenIn > absentMax) this.#clusterCaches.delete(name);
      else if (cache.seenIn === this.#documentNumber) cache.prune(this.#documentNumber, absentMax);
    }
  }
}

/**
 * Formats the error message for a duplicate cluster name. The hosts of both clusters are merged. If a host name occurs
 * in both, the most recently seen host is kept and the conflict is reported.
 */
function formatDuplicateCluster(name: string): string {
  return (
    `cluster ${quoteName(name)} appears in the document more than once and is treated as a single cluster; if these are different clusters, ` +
    `give each its own name in gmond.conf, or poll each with its own source and "rename"`
  );
}

/** Skips the hosts of a cluster. Returns the position of the tag after them, or TRUNCATED. */
function skipHosts(bytes: Uint8Array, start: number): number {
  let at = findHostOrEnd(bytes, start);
  while (at !== TRUNCATED && isHostAt(bytes, at)) at = findHostOrEnd(bytes, at + 1);
  return at;
}
