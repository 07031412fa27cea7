/**
 * The cells in the tables of all clusters, which share one limit: they are most of the memory that names from the network can
 * use. The collector's own cluster, which alerting needs, may have as many again and is never refused any; if it needs more,
 * the other clusters get no further cells.
 */
import type { Logger } from "../../core/base/log.js";
import { SELF_CLUSTER } from "../../core/model/alerts/alert.js";
import type { CellBudget } from "../../core/model/hosts/cluster-index.js";
import { quoteName } from "../../core/model/hosts/names.js";
import { isWithinShare } from "../../core/model/util/fair-share.js";

interface Wanted {
  readonly sender: string;
  readonly cells: number;
}

export class TableCells implements CellBudget {
  /** How often hosts and metrics were rejected, counted with each document that names them. */
  rejected = 0;
  readonly #cellsMax: number;
  readonly #logger: Logger;
  #used = 0;
  #usedByUs = 0;
  readonly #bySender = new Map<string, number>();
  /** By cluster: its last request that was rejected. */
  readonly #wanted = new Map<string, Wanted>();

  constructor(cellsMax: number, logger: Logger) {
    this.#cellsMax = cellsMax;
    this.#logger = logger;
  }

  take(cluster: string, cells: number, sender: string): boolean {
    if (cluster === SELF_CLUSTER) {
      this.#usedByUs += cells;
      return true;
    }
    if (cells <= 0 || this.#hasRoom({ sender, cells })) {
      this.#used += cells;
      this.#bySender.set(sender, (this.#bySender.get(sender) ?? 0) + cells);
      return true;
    }
    this.rejected++;
    if (!this.#wanted.has(cluster)) this.#logger.warn({ cluster: quoteName(cluster) }, this.#describe(cluster));
    this.#wanted.set(cluster, { sender, cells });
    return false;
  }

  move(cells: number, from: string, to: string): void {
    this.#bySender.set(from, (this.#bySender.get(from) ?? 0) - cells);
    this.#bySender.set(to, (this.#bySender.get(to) ?? 0) + cells);
  }

  /** Clusters that lack room at the moment, one line each. */
  messages(): string[] {
    const lacking = [...this.#wanted].filter(([, wanted]) => !this.#hasRoom(wanted));
    return lacking.map(([cluster]) => this.#describe(cluster));
  }

  /** Without a sender, as when the log is restored, only the common limit applies. */
  #hasRoom({ sender, cells }: Wanted): boolean {
    if (this.#usedByUs > this.#cellsMax || this.#used + cells > this.#cellsMax) return false;
    const held = this.#bySender.get(sender) ?? 0;
    return sender === "" || isWithinShare(this.#cellsMax, this.#used - held, held + cells);
  }

  #describe(cluster: string): string {
    return (
      `cluster ${quoteName(cluster)}: new hosts and metrics are rejected, existing ones stay; all clusters together ` +
      `may have ${this.#cellsMax} values, hosts x metrics of each, and a single source nine tenths of what the others leave (limits.cells)`
    );
  }
}
