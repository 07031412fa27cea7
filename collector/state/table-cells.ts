import type { Logger } from "../../core/base/log.js";
import { SELF_CLUSTER } from "../../core/model/alerts/alert.js";
import type { CellBudget } from "../../core/model/hosts/cluster-index.js";
import { quoteName } from "../../core/model/hosts/names.js";
import { getRoom, isWithinShare, type Room } from "../../core/model/util/fair-share.js";

interface CellRequest {
  readonly sender: string;
  readonly cells: number;
}

/**
 * Enforces the cell limit shared by the tables of all clusters. Cells account for most of the memory allocated for host
 * and metric names from the network. The collector's own cluster is needed for alerting, so it has a separate allowance
 * of the same size and its requests are never rejected. If it exceeds that allowance, the other clusters cannot
 * allocate additional cells.
 */
export class TableCells implements CellBudget {
  /**
   * Number of hosts and metrics rejected because of the limit. A name is counted once for every document that contains
   * it.
   */
  rejected = 0;
  readonly #cellsMax: number;
  readonly #logger: Logger;
  #used = 0;
  #usedBySelf = 0;
  readonly #bySender = new Map<string, number>();
  /** The last rejected request of each cluster. */
  readonly #rejectedRequests = new Map<string, CellRequest>();

  constructor(cellsMax: number, logger: Logger) {
    this.#cellsMax = cellsMax;
    this.#logger = logger;
  }

  take(cluster: string, cells: number, sender: string): boolean {
    if (cluster === SELF_CLUSTER) {
      this.#usedBySelf += cells;
      return true;
    }
    if (cells <= 0 || this.#hasRoom({ sender, cells })) {
      this.#used += cells;
      this.#bySender.set(sender, (this.#bySender.get(sender) ?? 0) + cells);
      return true;
    }
    this.rejected++;
    if (!this.#rejectedRequests.has(cluster))
      this.#logger.warn({ cluster: quoteName(cluster) }, this.#describe(cluster));
    this.#rejectedRequests.set(cluster, { sender, cells });
    return false;
  }

  move(cells: number, from: string, to: string): void {
    this.#bySender.set(from, (this.#bySender.get(from) ?? 0) - cells);
    this.#bySender.set(to, (this.#bySender.get(to) ?? 0) + cells);
  }

  getRoom(sender: string): Room {
    const used = this.#bySender.get(sender) ?? 0;
    return getRoom(this.#cellsMax, this.#used - used, used);
  }

  /** Returns one message for each cluster that is currently out of room. */
  messages(): string[] {
    const fullClusters = [...this.#rejectedRequests].filter(([, request]) => !this.#hasRoom(request));
    return fullClusters.map(([cluster]) => this.#describe(cluster));
  }

  /**
   * Returns whether the request fits within the limits. If there is no sender, as during log replay, only the overall
   * limit applies.
   */
  #hasRoom({ sender, cells }: CellRequest): boolean {
    if (this.#usedBySelf > this.#cellsMax || this.#used + cells > this.#cellsMax) return false;
    const usedBySender = this.#bySender.get(sender) ?? 0;
    return sender === "" || isWithinShare(this.#cellsMax, this.#used - usedBySender, usedBySender + cells);
  }

  #describe(cluster: string): string {
    return (
      `cluster ${quoteName(cluster)}: new hosts and metrics are being rejected (existing ones are kept); the total across all clusters ` +
      `is limited to ${this.#cellsMax} values (hosts x metrics), and a single source may use 90% of the capacity left by other sources (limits.cells)`
    );
  }
}
