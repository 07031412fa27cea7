export interface FairLimitOptions {
  readonly concurrency: number;
  /** Maximum number of waiting requests per client. Additional requests are rejected. */
  readonly waitingMax: number;
  /** Creates the error for rejected requests. */
  readonly tooMany: (waitingMax: number) => Error;
}

/**
 * Limits concurrent work and shares the slots fairly: clients take turns, and no client can occupy all slots. Without
 * this, forty expensive requests from one client delayed another client's small request by 37 s.
 */
export class FairLimit {
  readonly #options: FairLimitOptions;
  /** Slots in use, by client. */
  readonly #used = new Map<string, number>();
  /** Waiting requests by client, in round-robin order. */
  readonly #waiting = new Map<string, (() => void)[]>();
  #totalUsed = 0;

  constructor(options: FairLimitOptions) {
    this.#options = options;
  }

  /**
   * Runs the work as soon as a slot is available to the client.
   * @param client identifies the client, for example by address
   */
  async run<T>(client: string, work: () => Promise<T>): Promise<T> {
    const { waitingMax, tooMany } = this.#options;
    const waiting = this.#waiting.get(client) ?? [];
    if (waiting.length > 0 || !this.#canStart(client)) {
      if (waiting.length >= waitingMax) throw tooMany(waitingMax);
      this.#waiting.set(client, waiting);
      await new Promise<void>((start) => waiting.push(start));
    } else this.#acquire(client);
    try {
      return await work();
    } finally {
      this.#release(client);
    }
  }

  #canStart(client: string): boolean {
    const { concurrency } = this.#options;
    return this.#totalUsed < concurrency && (this.#used.get(client) ?? 0) < Math.max(1, concurrency - 1);
  }

  #acquire(client: string): void {
    this.#totalUsed++;
    this.#used.set(client, (this.#used.get(client) ?? 0) + 1);
  }

  #release(client: string): void {
    this.#totalUsed--;
    const remaining = (this.#used.get(client) ?? 0) - 1;
    if (remaining > 0) this.#used.set(client, remaining);
    else this.#used.delete(client);
    this.#moveToEnd(client);
    for (const [next, waiting] of this.#waiting) {
      if (!this.#canStart(next)) continue;
      this.#acquire(next);
      waiting.shift()?.();
      this.#moveToEnd(next);
      return;
    }
  }

  /** Moves the client that was just served to the end of the round-robin order. */
  #moveToEnd(client: string): void {
    const waiting = this.#waiting.get(client);
    this.#waiting.delete(client);
    if (waiting !== undefined && waiting.length > 0) this.#waiting.set(client, waiting);
  }
}
