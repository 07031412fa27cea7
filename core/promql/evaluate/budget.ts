/**
 * Limits the memory of a query. **Everything whose size depends on the query or the data is taken from the budget before it is
 * allocated**: values, points in time, and the characters of labels. Likewise, no work between two yields depends on their
 * number. A query of 800 characters once crashed the collector.
 */
import { QueryError } from "../error.js";
import type { Labels } from "../labels.js";

/** Number of cells processed between two yields, which takes a millisecond or two. */
export const CELLS_AT_ONCE = 200_000;

/** Memory of a cell: a sample and its time. */
export const CELL_BYTES = 16;

export class CellBudget {
  readonly #max: number;
  #taken = 0;

  constructor(max: number) {
    this.#max = max;
  }

  get left(): number {
    return this.#max - this.#taken;
  }

  /** @throws QueryError if not enough cells are left */
  take(cells: number): void {
    this.#taken += cells;
    if (this.#taken <= this.#max) return;
    const message = `the query needs more than ${this.#max} samples; ask for a shorter range, a larger step or fewer series`;
    throw new QueryError("limit", message);
  }

  /** For labels created by a query: their text is stored several times, as values and in keys. */
  takeLabels({ pairs }: Labels, moreCharacters = 0): void {
    let characters = moreCharacters;
    for (const part of pairs) characters += part.length;
    this.take(pairs.length + Math.ceil((characters * 4) / CELL_BYTES));
  }

  /** @returns memory for the values of this many series, initially without values */
  cells(rows: number, steps: number): { values: Float64Array; present: Uint8Array } {
    this.take(rows * steps);
    return { values: new Float64Array(rows * steps), present: new Uint8Array(rows * steps) };
  }
}

/** Calls `work` for one part of the cells after another, and yields in between. */
export function* inPieces(cells: number, work: (from: number, to: number) => void): Generator<void, void> {
  for (let from = 0; from < cells; from += CELLS_AT_ONCE) {
    if (from > 0) yield;
    work(from, Math.min(cells, from + CELLS_AT_ONCE));
  }
}
