import { isWithinShare } from "../model/util/fair-share.js";

/**
 * Limits the memory used by responses that clients have not read yet. Each client is limited to a fair share, so a slow
 * client cannot starve the others.
 */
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
   * Reserves memory for a response. A response that exceeds the limit is accepted if no other response is pending.
   * @param client the client's key (see getClientKey); "" is exempt from the fair-share limit
   * @returns a function that releases the memory, to be called once; undefined if there is not enough memory
   */
  take(client: string, bytes: number): (() => void) | undefined {
    if (this.#used > 0 && !this.#hasRoom(client, bytes)) return undefined;
    this.#add(client, bytes);
    let isReserved = true;
    return () => {
      if (isReserved) this.#add(client, -bytes);
      isReserved = false;
    };
  }

  #hasRoom(client: string, bytes: number): boolean {
    if (this.#used + bytes > this.#max) return false;
    const clientBytes = this.#byClient.get(client) ?? 0;
    return client === "" || isWithinShare(this.#max, this.#used - clientBytes, clientBytes + bytes);
  }

  #add(client: string, bytes: number): void {
    this.#used += bytes;
    const clientBytes = (this.#byClient.get(client) ?? 0) + bytes;
    if (clientBytes > 0) this.#byClient.set(client, clientBytes);
    else this.#byClient.delete(client);
  }
}
