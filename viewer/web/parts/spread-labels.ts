/**
 * Places labels in a column, each as close to its target position as the other labels allow.
 * @param targets the labels' preferred centres, in px from the top, in any order
 * @returns the labels' top positions, in the same order; they all fit within the height if there is enough room
 */
export function spreadLabels(targets: readonly number[], heightPx: number, labelPx: number): number[] {
  const order = targets.map((_, i) => i).sort((a, b) => (targets[a] ?? 0) - (targets[b] ?? 0) || a - b);
  const tops: number[] = [];
  let nextFreePx = 0;
  for (const i of order) {
    const top = Math.max(nextFreePx, (targets[i] ?? 0) - labelPx / 2);
    tops[i] = top;
    nextFreePx = top + labelPx;
  }
  let limitPx = Math.max(heightPx, order.length * labelPx);
  for (const i of order.reverse()) {
    limitPx = Math.min(limitPx - labelPx, tops[i] ?? 0);
    tops[i] = limitPx;
  }
  return tops;
}
