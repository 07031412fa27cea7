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
export interface SummariesPlace {
  readonly kind: "grid" | "cluster";
  readonly name: string;
  /** "" for a cluster. */
  readonly authority: string;
  readonly facts: ClusterFacts;
  /** LOCALTIME, epoch seconds; 0 = none. */
  readonly localtimeS: number;
  /**
   * Position of the first HOSTS or METRICS; 0 if there is none yet, -1 if they must be skipped because the tag is
   * malformed.
   */
  at: number;
}

interface OpenGrid {
  readonly place: SummariesPlace;
  /** Number of places when it was opened. */
  readonly mark: number;
  /** Whether it contains hosts, at any depth. */
  hasHosts: boolean;
}

export class GridStack {
  /** The outermost summaries of all complete grids and clusters so far. */
  readonly places: SummariesPlace[] = [];
  /** Number of open GRID elements, including those beyond the limit. */
  depth = 0;
  /** Number of places beyond the limit. */
  rejected = 0;
  readonly #open: OpenGrid[] = [];
  readonly #depthMax: number;
  readonly #placesMax: number;

  /** @param placesMax further summaries are rejected */
  constructor(depthMax: number, placesMax: number) {
    this.#depthMax = depthMax;
    this.#placesMax = placesMax;
  }

  /**
   * Call at the start of a GRID.
   * @param place its `at` is 0, or -1
   * @returns false if it exceeds the maximum depth
   */
  enter(place: SummariesPlace): boolean {
    if (++this.depth > this.#depthMax) return false;
    this.#open.push({ place, mark: this.places.length, hasHosts: false });
    return true;
  }

  /** Call for HOSTS or METRICS directly inside the current grid. */
  summariesAt(at: number): void {
    if (this.depth > this.#depthMax) return;
    const grid = this.#open.at(-1);
    if (grid !== undefined && grid.place.at === 0) grid.place.at = at;
  }

  /** Call for a CLUSTER that has hosts, or may have some. */
  hosts(): void {
    const grid = this.#open.at(-1);
    if (grid !== undefined) grid.hasHosts = true;
  }

  /** Call at the end of a GRID; superfluous end tags are ignored. */
  leave(): void {
    if (this.depth === 0) return;
    if (this.depth-- > this.#depthMax) return;
    this.#close(true);
  }

  /** @param complete whether the document is complete; otherwise, grids that are still open are omitted */
  finish(complete: boolean): void {
    while (this.#open.length > 0) this.#close(complete);
    this.depth = 0;
  }

  #close(whole: boolean): void {
    const grid = this.#open.pop();
    if (grid === undefined) return;
    const outer = this.#open.at(-1);
    if (outer !== undefined && grid.hasHosts) outer.hasHosts = true;
    if (grid.place.at <= 0 || grid.hasHosts) return;
    this.places.length = grid.mark;
    if (whole) this.add(grid.place);
  }

  /** Call for a complete CLUSTER with only a summary. Grids are added when they end. */
  add(place: SummariesPlace): void {
    if (this.places.length < this.#placesMax) this.places.push(place);
    else this.rejected++;
  }
}
