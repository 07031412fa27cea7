/** Sums, means and quantiles that stay accurate where naive addition would not. */

/** An accumulator that uses Neumaier summation, so that 1e100 + 1 - 1e100 is 1. */
export class ExactSum {
  #sum = 0;
  #compensation = 0;

  add(x: number): void {
    const sum = this.#sum + x;
    if (Math.abs(sum) === Number.POSITIVE_INFINITY) this.#compensation = 0;
    else if (Math.abs(this.#sum) >= Math.abs(x)) this.#compensation += this.#sum - sum + x;
    else this.#compensation += x - sum + this.#sum;
    this.#sum = sum;
  }

  get value(): number {
    return Math.abs(this.#sum) === Number.POSITIVE_INFINITY ? this.#sum : this.#sum + this.#compensation;
  }
}

/** Sums the values from index `from` up to but excluding `to`, compensating for rounding errors. */
export function sum(values: Float64Array, from = 0, to = values.length): number {
  const total = new ExactSum();
  for (let i = from; i < to; i++) total.add(values[i] as number);
  return total.value;
}

/** Returns the arithmetic mean. Requires at least one value. */
export function mean(values: Float64Array, from = 0, to = values.length): number {
  const count = to - from;
  const total = sum(values, from, to);
  if (Number.isFinite(total) || Number.isNaN(total)) return total / count;
  // The sum of finite numbers may overflow, so divide first.
  const scaled = new ExactSum();
  for (let i = from; i < to; i++) scaled.add((values[i] as number) / count);
  return scaled.value;
}

/** Returns the minimum or maximum, depending on isBetter. The result is NaN only if all values are NaN. */
export function findExtreme(
  values: Float64Array,
  isBetter: (a: number, b: number) => boolean,
  from = 0,
  to = values.length,
): number {
  let best = values[from] as number;
  for (let i = from + 1; i < to; i++) {
    const other = values[i] as number;
    if (isBetter(other, best) || Number.isNaN(best)) best = other;
  }
  return best;
}

/** Returns the population variance. Requires at least one value. */
export function variance(values: Float64Array, from = 0, to = values.length): number {
  let average = 0;
  const squares = new ExactSum();
  for (let i = from; i < to; i++) {
    const value = values[i] as number;
    const distance = value - average;
    average += distance / (i - from + 1);
    squares.add(distance * (value - average));
  }
  return squares.value / (to - from);
}

/**
 * Returns a quantile, interpolating linearly between the two nearest values.
 * @param values sorted in place; NaN counts as the smallest
 * @returns NaN if there are no values; an infinity if q is not between 0 and 1
 */
export function quantile(q: number, values: Float64Array): number {
  if (values.length === 0 || Number.isNaN(q)) return Number.NaN;
  if (q < 0) return Number.NEGATIVE_INFINITY;
  if (q > 1) return Number.POSITIVE_INFINITY;
  // Sorting without a comparator is ten times faster, but puts NaN last.
  values.sort();
  let numbers = values.length;
  while (numbers > 0 && Number.isNaN(values[numbers - 1])) numbers--;
  const at = (rank: number) => values[rank - (values.length - numbers)] ?? Number.NaN;
  const rank = q * (values.length - 1);
  const lower = Math.floor(rank);
  const upper = Math.min(values.length - 1, lower + 1);
  const weight = rank - lower;
  return at(lower) * (1 - weight) + at(upper) * weight;
}
