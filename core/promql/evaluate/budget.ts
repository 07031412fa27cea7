/** Memory and time budgets for evaluating a query. */
import { QueryError } from "../error.js";
import type { Labels } from "../labels.js";

/** Number of cells processed between yields, which takes a millisecond or two. */
export const CELLS_PER_YIELD = 200_000;

/** Size of a cell, which consists of a value and its timestamp. */
export const CELL_BYTES = 16;

/**
 * Limits the memory used by a query. **Everything whose size depends on the query or the data is charged to the budget
 * before it is allocated**: values, timestamps and label characters. The amount of work between two yields is also
 * bounded, regardless of those sizes. These rules exist because an 800-character query once crashed the collector.
 */
export class CellBudget {
  readonly #max: number;
  #usedCells = 0;

  constructor(max: number) {
    this.#max = max;
  }

  get remaining(): number {
    return this.#max - this.#usedCells;
  }

  /**
   * Charges cells to the budget.
   * @throws QueryError if not enough cells remain
   */
  take(count: number): void {
    this.#usedCells += count;
    if (this.#usedCells <= this.#max) return;
    const message = `the query needs more than ${this.#max} samples; use a shorter range, a larger step or fewer series`;
    throw new QueryError("limit", message);
  }

  /**
   * Charges the budget for labels that a query creates. The label text is stored several times, both in values and in
   * keys.
   */
  takeLabels({ pairs }: Labels, extraCharacters = 0): void {
    let characters = extraCharacters;
    for (const part of pairs) characters += part.length;
    this.take(pairs.length + Math.ceil((characters * 4) / CELL_BYTES));
  }

  /** Allocates empty cells for the given number of rows and steps, and charges them to the budget. */
  allocate(rows: number, steps: number): { values: Float64Array; present: Uint8Array } {
    this.take(rows * steps);
    return { values: new Float64Array(rows * steps), present: new Uint8Array(rows * steps) };
  }
}

/** Calls `work` for each chunk of the cells, and yields in between. */
export function* forEachChunk(cellCount: number, work: (from: number, to: number) => void): Generator<void, void> {
  for (let from = 0; from < cellCount; from += CELLS_PER_YIELD) {
    if (from > 0) yield;
    work(from, Math.min(cellCount, from + CELLS_PER_YIELD));
  }
}
