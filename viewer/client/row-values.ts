import { NARROW_COLUMN_ROWS } from "../../core/model/hosts/cluster-index.js";

/**
 * Stores values by row. Storage starts as a map and switches to an array once many hosts have a value, so that a metric
 * sent by a single host uses no memory for the other hosts.
 */
export class RowValues<T> {
  #sparse: Map<number, T> | undefined = new Map();
  #dense: T[] = [];

  get(row: number): T | undefined {
    return this.#sparse === undefined ? this.#dense[row] : this.#sparse.get(row);
  }

  /** Number of rows that have ever had a value. */
  get size(): number {
    return this.#sparse?.size ?? this.#dense.filter(() => true).length;
  }

  set(row: number, value: T): void {
    if (this.#sparse === undefined) {
      this.#dense[row] = value;
      return;
    }
    this.#sparse.set(row, value);
    if (this.#sparse.size <= NARROW_COLUMN_ROWS) return;
    for (const [storedRow, storedValue] of this.#sparse) this.#dense[storedRow] = storedValue;
    this.#sparse = undefined;
  }
}
