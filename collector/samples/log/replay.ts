/** Restores tables and window from the frame log. */
import type { Frame } from "../../../core/model/hosts/frame.js";
import type { ClusterTable } from "../../state/cluster-table.js";
import type { Clusters } from "../../state/clusters.js";
import { AllChanges } from "../../state/frame-changes.js";
import type { RecentWindow } from "../window/recent-window.js";
import type { ReplayTarget } from "./log-replay.js";

export class Replay implements ReplayTarget {
  readonly #clusters: Clusters;
  readonly #window: RecentWindow;
  /** The log contains only new cells. */
  readonly #all = new AllChanges();
  readonly #ownerOf: (cluster: string) => string;
  readonly #onTaken: (table: ClusterTable, frame: Frame) => void;

  /**
   * @param ownerOf returns the source whose share of the limits a cluster counts towards
   * @param onTaken called after each frame, with the table as it was then
   */
  constructor(
    clusters: Clusters,
    window: RecentWindow,
    ownerOf: (cluster: string) => string,
    onTaken: (table: ClusterTable, frame: Frame) => void = () => {},
  ) {
    this.#ownerOf = ownerOf;
    this.#clusters = clusters;
    this.#window = window;
    this.#onTaken = onTaken;
  }

  index(clusterName: string) {
    return this.#clusters.index(clusterName, this.#ownerOf(clusterName));
  }

  state(frame: Frame, number: number): void {
    this.#table(frame)?.restore(frame, number);
  }

  frame(frame: Frame, number: number): void {
    const table = this.#table(frame);
    table?.replay(frame, number);
    this.#window.add(frame, this.#all.of(frame), number);
    if (table !== undefined) this.#onTaken(table, frame);
  }

  /** Call after the last record. */
  finish(): void {
    for (const table of this.#clusters.tables()) table.restoreGone();
  }

  #table(frame: Frame): ClusterTable | undefined {
    return this.#clusters.get(frame.index.name);
  }
}
