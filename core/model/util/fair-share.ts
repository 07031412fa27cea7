/**
 * The rule for limits shared by several senders: each may use nine tenths of what the others leave. A single sender can use
 * nearly everything, and later ones still find space.
 */
const SHARE = 0.9;

/**
 * @param max limit for all senders together
 * @param others amount used by the other senders
 * @param wanted new total of this sender
 */
export function isWithinShare(max: number, others: number, wanted: number): boolean {
  return wanted <= Math.ceil((max - others) * SHARE);
}
