/** Limits the memory for answers that clients have not read yet. A slow client leaves a share of it to others. */
import { isWithinShare } from "../model/util/fair-share.js";

export class SharedBytes {
  readonly #max: number;
  readonly #byClient = new Map<string, number>();
  #used = 0;

  constructor(max: number) {
    this.#max = max;
  }

  get used(): number {
    return this.#used;
  }

  get isFull(): boolean {
    return this.#used >= this.#max;
  }

  /**
   * A single answer above the limit is accepted if there is no other.
   * @param client see clientOf; "" is not limited to a share
   * @returns a function that releases the memory, to be called once; undefined if there is too little
   */
  take(client: string, bytes: number): (() => void) | undefined {
    if (this.#used > 0 && !this.#hasRoom(client, bytes)) return undefined;
    this.#add(client, bytes);
    let isTaken = true;
    return () => {
      if (isTaken) this.#add(client, -bytes);
      isTaken = false;
    };
  }

  #hasRoom(client: string, bytes: number): boolean {
    if (this.#used + bytes > this.#max) return false;
    const own = this.#byClient.get(client) ?? 0;
    return client === "" || isWithinShare(this.#max, this.#used - own, own + bytes);
  }

  #add(client: string, bytes: number): void {
    this.#used += bytes;
    const own = (this.#byClient.get(client) ?? 0) + bytes;
    if (own > 0) this.#byClient.set(client, own);
    else this.#byClient.delete(client);
  }
}
