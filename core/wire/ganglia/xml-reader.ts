/**
 * Converts Ganglia's XML, as written by gmond and gmetad, to frames, with one frame for each cluster, passed on when the
 * cluster has been read. Grids and clusters with only summaries are passed on at the end of the document (see
 * xml/grid-stack.ts).
 *
 * A reader belongs to one source and reads its documents in order. It remembers the previous one (see
 * xml/cluster-memory.ts), so that usually only the numbers are created.
 *
 * Documents are untrusted, and sometimes incomplete or malformed. Everything readable is used: a malformed metric is
 * skipped up to the next one of its host, a malformed host up to the next host. Both are counted and reported. If a
 * document is incomplete, its complete hosts are used.
 */
import type { FrameSink } from "../../model/hosts/frame.js";
import { type ClusterFacts, NO_CLUSTER_FACTS, UNSPECIFIED } from "../../model/hosts/host.js";
import { nameFault, quoteName } from "../../model/hosts/names.js";
import { CUT, FAULT, GREATER, isTagAt, LESS, openDocument, skipSpace } from "./xml/characters.js";
import { ClusterMemory } from "./xml/cluster-memory.js";
import { ClusterReader, findHostOrEnd, isHostAt } from "./xml/cluster-reader.js";
import { FaultList } from "./xml/error-list.js";
import { GridStack, type SummariesPlace } from "./xml/grid-stack.js";
import { DEFAULT_READER_LIMITS, type ReaderLimits } from "./xml/limits.js";
import { findRoot } from "./xml/prologue.js";
import { EMPTY_REPORT, type ReadReport } from "./xml/read-report.js";
import { SourceClock } from "./xml/source-clock.js";
import { SummariesTeller } from "./xml/summary-reporter.js";
import { TagScanner } from "./xml/tag-scanner.js";

export type { ReaderLimits } from "./xml/limits.js";
export type { ReadReport } from "./xml/read-report.js";

export interface GangliaXmlReaderOptions {
  /** Name of the source in the configuration. */
  readonly source: string;
  readonly sink: FrameSink;
  readonly limits?: Partial<ReaderLimits>;
  /** Maps names of clusters and grids in the documents to names in Grate. */
  readonly rename?: ReadonlyMap<string, string>;
  /** Names, after renaming, of the clusters and grids to read; others are skipped. All if undefined. */
  readonly only?: readonly string[] | undefined;
  /** false: only summaries are read; clusters with hosts are skipped. */
  readonly detail?: boolean;
  /** How often documents arrive, seconds. Summaries are valid for a few times as long. */
  readonly everyS?: number;
}

/** The polling interval of Ganglia's own tools. */
const EVERY_S = 15;

/** A cluster or host is forgotten after it was missing in this many incomplete documents. */
const ABSENT_MAX = 100;

const ROOT_END = "</GANGLIA_XML";
const GRID = "<GRID";
const CLUSTER = "<CLUSTER";
const HOSTS = "<HOSTS";
const METRICS = "<METRICS";

/** State of the current document. */
class Progress {
  readonly bytes: Uint8Array;
  readonly receivedMs: number;
  readonly faults: FaultList;
  readonly grids: GridStack;
  /** LOCALTIME of the outermost grid, epoch seconds; 0 = none. */
  gridTimeS = 0;
  clusters = 0;
  metrics = 0;
  skewMs = 0;

  constructor(bytes: Uint8Array, receivedMs: number, limits: ReaderLimits) {
    this.bytes = bytes;
    this.receivedMs = receivedMs;
    this.faults = new FaultList(limits.faultsMax);
    this.grids = new GridStack(limits.gridDepthMax, limits.summariesMax);
  }
}

export class GangliaXmlReader {
  readonly #source: string;
  readonly #sink: FrameSink;
  readonly #limits: ReaderLimits;
  readonly #rename: ReadonlyMap<string, string>;
  readonly #only: readonly string[] | undefined;
  readonly #detail: boolean;
  readonly #memories = new Map<string, ClusterMemory>();
  readonly #tag: TagScanner;
  readonly #clusters: ClusterReader;
  readonly #summaries: SummariesTeller;
  #documentNumber = 0;
  /** The clock of the outermost grid deviated by more than is tolerated. */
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
    this.#summaries = new SummariesTeller(options.source, options.sink, options.everyS ?? EVERY_S, this.#limits);
  }

  /**
   * Reads one document. Never throws because of its contents.
   *
   * @param bytes the document, possibly incomplete; not kept
   * @param receivedMs when it was received, epoch ms on our clock
   */
  read(bytes: Uint8Array, receivedMs: number): ReadReport {
    const root = findRoot(bytes);
    if (root.fault !== undefined) return { ...EMPTY_REPORT, fault: root.fault };
    const document = new Progress(bytes, receivedMs, this.#limits);
    this.#clusters.begin(openDocument(bytes), ++this.#documentNumber, document.faults);
    const start = this.#tag.scan(bytes, root.at);
    if (start === FAULT) document.faults.add(`the tag GANGLIA_XML: ${this.#tag.fault}`);
    const version = this.#tag.text("VERSION", "");
    const source = this.#tag.text("SOURCE", "");
    const complete = start !== CUT && this.#readRoot(document, start === FAULT ? root.at : start);
    document.grids.finish(complete);
    const { places, rejected } = document.grids;
    if (rejected > 0)
      document.faults.add(
        `more than ${this.#limits.summariesMax} summaries of grids and clusters, ${rejected} too many`,
      );
    const wanted = places.filter(({ name }) => this.#wants(name));
    const summaries = this.#summaries.report(wanted, bytes, receivedMs, complete, document.faults);
    if (complete) this.#sink.endDocument?.(this.#source);
    this.#measureGrid(document);
    this.#tidy(complete);
    this.#tag.release();
    this.#clusters.release();
    return {
      version,
      sourceKind: source === "gmond" || source === "gmetad" ? source : "",
      clusters: document.clusters,
      summaries,
      hosts: this.#clusters.hosts,
      metrics: document.metrics,
      malformed: document.faults.count,
      faults: document.faults.texts,
      skewMs: document.skewMs,
      complete,
    };
  }

  /** @returns whether the document is complete */
  #readRoot(document: Progress, start: number): boolean {
    const { bytes, grids } = document;
    let bare = true;
    for (let at = bytes.indexOf(LESS, start); at >= 0; ) {
      let next = at + 1;
      if (isTagAt(bytes, at, ROOT_END)) return bytes.includes(GREATER, at);
      if (isTagAt(bytes, at, CLUSTER)) next = this.#readCluster(document, at);
      else if (isTagAt(bytes, at, GRID)) next = this.#readGrid(document, at);
      else if (isTagAt(bytes, at, "</GRID")) grids.leave();
      else if (isTagAt(bytes, at, HOSTS) || isTagAt(bytes, at, METRICS)) grids.summariesAt(at);
      // A gmond without a cluster section in its configuration writes no CLUSTER.
      else if (bare && isHostAt(bytes, at)) next = this.#readBareHosts(document, at);
      if (next === CUT) return false;
      bare = false;
      at = bytes.indexOf(LESS, next);
    }
    return false;
  }

  #readGrid(document: Progress, at: number): number {
    const { grids } = document;
    const tag = this.#tag;
    const next = tag.scan(document.bytes, at + GRID.length);
    if (next === CUT || (next >= 0 && tag.selfClosing)) return next;
    if (next === FAULT) document.faults.add(`a tag GRID: ${tag.fault}`);
    const localtimeS = tag.seconds("LOCALTIME");
    // A malformed tag also opens a grid, whose end tag will follow.
    const isKept = grids.enter({
      kind: "grid",
      name: this.#nameHere(tag.text("NAME", "")),
      authority: tag.text("AUTHORITY", ""),
      facts: NO_CLUSTER_FACTS,
      localtimeS,
      at: next === FAULT ? -1 : 0,
    });
    if (grids.depth === 1 && next !== FAULT) document.gridTimeS = localtimeS;
    if (!isKept && grids.depth === this.#limits.gridDepthMax + 1) {
      document.faults.add(`grids are nested deeper than ${this.#limits.gridDepthMax}`);
    }
    return next === FAULT ? at + GRID.length : next;
  }

  /** @returns the position after the cluster, or CUT */
  #readCluster(document: Progress, at: number): number {
    const tag = this.#tag;
    const { bytes } = document;
    const next = tag.scan(bytes, at + CLUSTER.length);
    if (next === CUT) return CUT;
    const name = tag.text("NAME", "");
    if (next === FAULT || name === "") {
      const reason = next === FAULT ? tag.fault : "there is no NAME";
      document.faults.add(`the tag of cluster ${quoteName(name)}: ${reason}`);
      return skipHosts(bytes, at + CLUSTER.length);
    }
    if (tag.selfClosing) return next;
    const cluster: SummariesPlace = {
      kind: "cluster",
      name: this.#nameHere(name),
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
    if (first === CUT) return CUT;
    const isSummaries = isTagAt(bytes, cluster.at, HOSTS) || isTagAt(bytes, cluster.at, METRICS);
    if (isSummaries && !isHostAt(bytes, first)) {
      document.grids.add(cluster);
      return skipHosts(bytes, first);
    }
    return this.#readHosts(document, first, cluster.name, cluster.localtimeS, cluster.facts);
  }

  /** @returns the position after the hosts, or CUT */
  #readBareHosts(document: Progress, at: number): number {
    return this.#readHosts(document, at, this.#nameHere(UNSPECIFIED), 0);
  }

  /**
   * @param first position of the first host, or of the end of the cluster
   * @param facts missing if there is no CLUSTER element
   * @returns the position after the cluster, or CUT
   */
  #readHosts(document: Progress, first: number, name: string, localtimeS: number, facts?: ClusterFacts): number {
    const { bytes } = document;
    document.grids.hosts();
    if (!this.#detail || !this.#wants(name)) return skipHosts(bytes, first);
    const memory = this.#memory(name);
    if (memory === undefined) {
      const reason = nameFault(name) ?? "it belongs to another source, or there are too many clusters";
      document.faults.add(`cluster ${quoteName(name)} is rejected: ${reason}`);
      return skipHosts(bytes, first);
    }
    if (++memory.elements === 2) document.faults.add(twiceFault(name));
    memory.tagged = facts !== undefined;
    // If two clusters have the same name, the facts of the first are kept; otherwise, they would change with each document.
    if (facts !== undefined && memory.elements === 1) memory.index.setFacts(facts);
    // Within a grid, LOCALTIME is that of another writer, read some time ago.
    const writtenS = document.grids.depth > 0 ? document.gridTimeS : localtimeS;
    const clock = new SourceClock(writtenS, localtimeS, document.receivedMs, memory.skewed);
    memory.skewed = !clock.trusted;
    if (document.clusters === 0) document.skewMs = clock.skewMs;
    const next = this.#clusters.read(memory, first, clock);
    this.#hand(document, memory, next === CUT);
    return next;
  }

  #hand(document: Progress, memory: ClusterMemory, cut: boolean): void {
    const { frame } = memory;
    const isEmpty = frame.count === 0 && frame.seenCount === 0;
    if (!(cut && isEmpty)) {
      frame.timeMs = document.receivedMs;
      frame.whole = !cut && memory.elements === 1;
      document.clusters++;
      document.metrics += frame.count;
      this.#sink.accept(frame);
    }
    frame.clear();
  }

  /** @returns undefined if the cluster is rejected */
  #memory(name: string): ClusterMemory | undefined {
    const index = this.#sink.index(name, this.#source);
    if (index === undefined) return undefined;
    let memory = this.#memories.get(name);
    // Another index with the same name: the cluster was removed in the meantime, and has returned.
    if (memory === undefined || memory.index !== index) {
      memory = new ClusterMemory(index, this.#source, this.#limits.rememberedBytesMax);
      this.#memories.set(name, memory);
    }
    if (memory.seenIn !== this.#documentNumber) {
      memory.elements = 0;
      memory.hostsSeen = 0;
    }
    memory.seenIn = this.#documentNumber;
    memory.forgetColumns();
    memory.frame.clear();
    return memory;
  }

  #wants(name: string): boolean {
    return this.#only?.includes(name) ?? true;
  }

  #nameHere(name: string): string {
    return this.#rename.get(name) ?? name;
  }

  /** A document without hosts still contains its writer's time. */
  #measureGrid(document: Progress): void {
    const { gridTimeS, receivedMs, clusters } = document;
    if (clusters > 0 || gridTimeS === 0) return;
    const clock = new SourceClock(gridTimeS, gridTimeS, receivedMs, this.#gridSkewed);
    this.#gridSkewed = !clock.trusted;
    document.skewMs = clock.skewMs;
  }

  #tidy(complete: boolean): void {
    const absentMax = complete ? 0 : ABSENT_MAX;
    for (const [name, memory] of this.#memories) {
      if (this.#documentNumber - memory.seenIn > absentMax) this.#memories.delete(name);
      else if (memory.seenIn === this.#documentNumber) memory.tidy(this.#documentNumber, absentMax);
    }
  }
}

/** Their hosts cannot be distinguished. Of two with the same name, the one seen last is kept, which is reported. */
function twiceFault(name: string): string {
  return (
    `cluster ${quoteName(name)} appears in the document more than once and is treated as one; if there are several, ` +
    `give each its own name in gmond.conf, or poll each with its own source and "rename"`
  );
}

/** @returns the position of the tag after the hosts of a skipped cluster, or CUT */
function skipHosts(bytes: Uint8Array, start: number): number {
  let at = findHostOrEnd(bytes, start);
  while (at !== CUT && isHostAt(bytes, at)) at = findHostOrEnd(bytes, at + 1);
  return at;
}
