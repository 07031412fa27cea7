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
  return getRoom(max, usedByOthers, requested).left >= 0;
}

/** The fraction of a source's share that is reserved for the nodes that have used little of it. */
const RESERVED_FRACTION = 0.2;
/** Within the reserve, a node can get about an eighth of what is left, so even many nodes cannot exhaust it. */
const RESERVE_DIVISOR = 8;

/** How much of a limit a sender may use, and how much of that is still free. */
export interface Room {
  readonly total: number;
  readonly left: number;
}

/** Returns the room of a sender that has used `used`. See isWithinShare. */
export function getRoom(max: number, usedByOthers: number, used: number): Room {
  const total = Math.ceil((max - usedByOthers) * FRACTION_MAX);
  return { total, left: total - used };
}

/**
 * Whether one node may take another unit from the room that it shares with the other nodes of its source. The shares
 * cannot be equal, because the first node to report introduces the metrics of all others.
 * @param held how many units the node has taken so far
 */
export function isWithinNodeShare({ total, left }: Room, held: number): boolean {
  const reserve = Math.floor(total * RESERVED_FRACTION);
  return held === 0 || reserve === 0 || left > reserve || held * RESERVE_DIVISOR < left;
}
