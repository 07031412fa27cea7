import { type Sender, Usage } from "../base/sender.js";
import { isWithinShare } from "../model/util/fair-share.js";

/** The fraction of the limit that users and operators can each use in addition, when others have used up the limit. */
export const RESERVED_FRACTION = 0.25;

/**
 * Limits the memory used by responses that clients have not read yet. Each sender is limited to a fair share, so a slow
 * client cannot starve the others, and each role that has proved who it is has a reserve.
 */
export class SharedBytes {
  readonly #max: number;
  readonly #usage = new Usage();

  constructor(max: number) {
    this.#max = max;
  }

  get used(): number {
    return this.#usage.total;
  }

  /** Whether the sender would be refused even the smallest response. */
  isFull(sender: Sender): boolean {
    return !this.#hasRoom(sender, 1);
  }

  /**
   * Reserves memory for a response. A response that exceeds the limit is accepted if no other response is pending.
   * @returns a function that releases the memory, to be called once; undefined if there is not enough memory
   */
  take(sender: Sender, bytes: number): (() => void) | undefined {
    if (!this.#hasRoom(sender, bytes)) return undefined;
    this.#usage.add(sender, bytes);
    let isReserved = true;
    return () => {
      if (isReserved) this.#usage.add(sender, -bytes);
      isReserved = false;
    };
  }

  #hasRoom(sender: Sender, bytes: number): boolean {
    const { used } = this;
    if (used === 0) return true;
    if (sender.role !== "anonymous") {
      const roleBytes = this.#usage.getRoleAmount(sender.role);
      if (roleBytes === 0 || roleBytes + bytes <= this.#max * RESERVED_FRACTION) return true;
    }
    if (used + bytes > this.#max) return false;
    const senderBytes = this.#usage.getSenderAmount(sender);
    return sender.role === "operator" || isWithinShare(this.#max, used - senderBytes, senderBytes + bytes);
  }
}
