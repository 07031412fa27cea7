/**
 * Values by row: an array once many hosts have one, until then a map, so that a metric of a single host takes no memory for
 * all others.
 */
import { FEW_ROWS } from "../../core/model/hosts/cluster-index.js";

export class RowValues<T> {
  #few: Map<number, T> | undefined = new Map();
  #all: T[] = [];

  get(row: number): T | undefined {
    return this.#few === undefined ? this.#all[row] : this.#few.get(row);
  }

  /** Number of rows that have ever had a value. */
  get size(): number {
    return this.#few?.size ?? this.#all.filter(() => true).length;
  }

  set(row: number, value: T): void {
    if (this.#few === undefined) {
      this.#all[row] = value;
      return;
    }
    this.#few.set(row, value);
    if (this.#few.size <= FEW_ROWS) return;
    for (const [known, one] of this.#few) this.#all[known] = one;
    this.#few = undefined;
  }
}
