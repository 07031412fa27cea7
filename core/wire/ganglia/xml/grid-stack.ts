/**
 * Decides which summaries of a document to use. A GRID with its own HOSTS and METRICS includes everything inside it, so the
 * outermost such level is used, and nothing below it. In a federation of gmetads, grids are nested three levels deep.
 *
 *   GRID self            no summaries of its own
 *     CLUSTER here       hosts: read in detail elsewhere
 *     GRID child         summaries: used ◄
 *       GRID grandchild  summaries: included in child
 *     CLUSTER there      summaries: used ◄
 *
 * If a grid with summaries also contains hosts, these hosts are read in detail. The grid's summaries would count them
 * twice, so those inside it are used instead. Only complete elements are used.
 *
 * Positions are collected first and read afterwards, so that included summaries are not read at all.
 */
import type { ClusterFacts } from "../../../model/hosts/host.js";

/** A GRID or CLUSTER, and the position of its summaries. */
export interface SummaryLocation {
  readonly kind: "grid" | "cluster";
  readonly name: string;
  /** URL of the grid's web front end; "" for a cluster. */
  readonly authority: string;
  readonly facts: ClusterFacts;
  /** LOCALTIME as Unix time in seconds; 0 if absent. */
  readonly localtimeS: number;
  /**
   * Position of the first HOSTS or METRICS element. It is 0 if none has been seen yet, and -1 if the enclosing tag is
   * malformed and its summaries must be skipped.
   */
  at: number;
}

interface OpenGrid {
  readonly location: SummaryLocation;
  /** Number of locations that had been collected when the grid was opened. */
  readonly mark: number;
  /** Whether the grid contains hosts at any depth. */
  hasHosts: boolean;
}

/** Tracks the open GRID elements of a document, and collects the locations of the summaries to use. */
export class GridStack {
  /** The outermost summaries of all complete grids and clusters so far. */
  readonly locations: SummaryLocation[] = [];
  /** Number of open GRID elements, including those beyond the limit. */
  depth = 0;
  /** Number of locations dropped because the limit was reached. */
  rejected = 0;
  readonly #open: OpenGrid[] = [];
  readonly #depthMax: number;
  readonly #locationsMax: number;

  /** Creates an empty stack. Summaries beyond `locationsMax` are rejected. */
  constructor(depthMax: number, locationsMax: number) {
    this.#depthMax = depthMax;
    this.#locationsMax = locationsMax;
  }

  /**
   * Records the start of a GRID.
   * @param location the grid's location, whose `at` must be 0 or -1
   * @returns false if the grid exceeds the maximum depth
   */
  enter(location: SummaryLocation): boolean {
    if (++this.depth > this.#depthMax) return false;
    this.#open.push({ location, mark: this.locations.length, hasHosts: false });
    return true;
  }

  /** Records a HOSTS or METRICS element directly inside the current grid. */
  markSummaries(at: number): void {
    if (this.depth > this.#depthMax) return;
    const grid = this.#open.at(-1);
    if (grid !== undefined && grid.location.at === 0) grid.location.at = at;
  }

  /** Records that the current grid contains a CLUSTER that has, or may have, hosts. */
  markHosts(): void {
    const grid = this.#open.at(-1);
    if (grid !== undefined) grid.hasHosts = true;
  }

  /** Records the end of a GRID. Unmatched end tags are ignored. */
  leave(): void {
    if (this.depth === 0) return;
    if (this.depth-- > this.#depthMax) return;
    this.#close(true);
  }

  /**
   * Closes all open grids at the end of the document. If the document is incomplete, the open grids are discarded
   * instead.
   */
  finish(complete: boolean): void {
    while (this.#open.length > 0) this.#close(complete);
    this.depth = 0;
  }

  #close(isComplete: boolean): void {
    const grid = this.#open.pop();
    if (grid === undefined) return;
    const outer = this.#open.at(-1);
    if (outer !== undefined && grid.hasHosts) outer.hasHosts = true;
    if (grid.location.at <= 0 || grid.hasHosts) return;
    this.locations.length = grid.mark;
    if (isComplete) this.add(grid.location);
  }

  /** Adds a complete CLUSTER that has only a summary. Grids are added when they end. */
  add(location: SummaryLocation): void {
    if (this.locations.length < this.#locationsMax) this.locations.push(location);
    else this.rejected++;
  }
}
