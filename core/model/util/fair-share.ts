/**
 * Maximum fraction of the remaining capacity (the limit minus other senders' usage) that one sender may use. This lets
 * a single sender use most of the capacity while leaving room for new senders.
 */
const FRACTION_MAX = 0.9;

/**
 * Whether a sender would stay within its fair share of a limit.
 * @param max limit for all senders together
 * @param usedByOthers amount used by the other senders
 * @param requested new total for this sender
 */
export function isWithinShare(max: number, usedByOthers: number, requested: number): boolean {
  return requested <= Math.ceil((max - usedByOthers) * FRACTION_MAX);
}
