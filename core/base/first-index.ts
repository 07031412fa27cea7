/**
 * Finds the first index that satisfies a predicate, using binary search.
 * @param predicate must be false up to some index and true from then on
 * @returns `end` if there is no such index
 */
export function findFirstIndex(start: number, end: number, predicate: (index: number) => boolean): number {
  let [low, high] = [start, end];
  while (low < high) {
    const middle = (low + high) >> 1;
    if (predicate(middle)) high = middle;
    else low = middle + 1;
  }
  return low;
}
