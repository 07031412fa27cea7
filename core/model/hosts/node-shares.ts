import { isWithinNodeShare, type Room } from "../util/fair-share.js";

/** Counts the rows or columns that each node has added to a cluster, so that no node can take all of them. */
export class NodeShares {
  /** For each row or column, the node that added it. */
  readonly #nodes = new Map<number, string>();
  readonly #counts = new Map<string, number>();
  /** The nodes whose last request exceeded their share. */
  readonly #exhausted = new Set<string>();

  /**
   * Whether the node may add one more.
   * @param node "" if it is unknown, in which case there is no limit
   * @param rooms the room under each limit that applies, in rows or columns
   * @param countMax the most that one node may hold
   */
  mayAdd(node: string, rooms: readonly Room[], countMax = Number.POSITIVE_INFINITY): boolean {
    const held = this.#counts.get(node) ?? 0;
    const isAllowed = held < countMax && rooms.every((room) => isWithinNodeShare(room, held));
    if (isAllowed) this.#exhausted.delete(node);
    else this.#exhausted.add(node);
    return isAllowed;
  }

  add(entry: number, node: string): void {
    if (node === "") return;
    this.#nodes.set(entry, node);
    this.#counts.set(node, (this.#counts.get(node) ?? 0) + 1);
  }

  remove(entry: number): void {
    const node = this.#nodes.get(entry);
    if (node === undefined) return;
    this.#nodes.delete(entry);
    const count = (this.#counts.get(node) ?? 0) - 1;
    if (count > 0) this.#counts.set(node, count);
    else {
      this.#counts.delete(node);
      this.#exhausted.delete(node);
    }
  }

  /** Whether the row or column was added by a node that has used up its share. */
  isFromExhaustedNode(entry: number): boolean {
    return this.#exhausted.has(this.#nodes.get(entry) ?? "");
  }
}
