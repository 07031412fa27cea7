import type { Frame } from "../../../core/model/hosts/frame.js";
import type { ClusterTable } from "../../state/cluster-table.js";
import type { Clusters } from "../../state/clusters.js";
import { AllChanges } from "../../state/frame-changes.js";
import type { RecentWindow } from "../window/recent-window.js";
import type { ReplayTarget } from "./log-replay.js";

/** Restores the tables and the window from the frame log. */
export class Replay implements ReplayTarget {
  readonly #clusters: Clusters;
  readonly #window: RecentWindow;
  /** The log contains only new cells, so every cell is a change. */
  readonly #allChanges = new AllChanges();
  readonly #findOwner: (cluster: string) => string;
  readonly #onFrame: (table: ClusterTable, frame: Frame) => void;

  /**
   * Creates a replay target for the given clusters and window.
   * @param findOwner returns the source whose quota a cluster counts towards
   * @param onFrame called after each frame, with the table as it was at that point
   */
  constructor(
    clusters: Clusters,
    window: RecentWindow,
    findOwner: (cluster: string) => string,
    onFrame: (table: ClusterTable, frame: Frame) => void = () => {},
  ) {
    this.#findOwner = findOwner;
    this.#clusters = clusters;
    this.#window = window;
    this.#onFrame = onFrame;
  }

  index(clusterName: string) {
    return this.#clusters.index(clusterName, this.#findOwner(clusterName));
  }

  state(frame: Frame, number: number): void {
    this.#getTable(frame)?.restore(frame, number);
  }

  frame(frame: Frame, number: number): void {
    const table = this.#getTable(frame);
    table?.replay(frame, number);
    this.#window.add(frame, this.#allChanges.forFrame(frame), number);
    if (table !== undefined) this.#onFrame(table, frame);
  }

  /** Completes the replay. Must be called after the last record. */
  finish(): void {
    for (const table of this.#clusters.tables()) table.markDepartedHosts();
  }

  #getTable(frame: Frame): ClusterTable | undefined {
    return this.#clusters.get(frame.index.name);
  }
}
