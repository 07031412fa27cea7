import type { SenderRole } from "../model/people/people.js";
import { getOrInsert } from "./maps.js";
import { type Sender, Usage } from "./sender.js";

export interface FairLimitOptions {
  /** Number of shared slots. A role that holds none of them can still run one request. */
  readonly concurrency: number;
  /** Maximum number of waiting requests per sender. Additional requests are rejected. */
  readonly waitingMax: number;
  /** Creates the error for rejected requests. */
  readonly tooMany: (waitingMax: number) => Error;
}

/** The number of full queues that all senders of one role may have together. Additional requests are rejected. */
const QUEUES_PER_ROLE = 8;

/**
 * Limits concurrent work and shares the slots fairly. Every role can always run one request, whatever the others do.
 * Roles take turns, as do the senders within a role, and no sender can occupy all slots. Without this, forty expensive
 * requests from one client delayed another client's small request by 37 s.
 */
export class FairLimit {
  readonly #options: FairLimitOptions;
  readonly #running = new Usage();
  readonly #waiting = new Usage();
  /** Waiting requests by role and key, both in round-robin order. */
  readonly #queues = new Map<SenderRole, Map<string, (() => void)[]>>();

  constructor(options: FairLimitOptions) {
    this.#options = options;
  }

  /** Runs the work as soon as a slot is available to the sender. */
  async run<T>(sender: Sender, work: () => Promise<T>): Promise<T> {
    if (this.#waiting.getSenderAmount(sender) === 0 && this.#canStart(sender)) this.#running.add(sender, 1);
    else await this.#wait(sender);
    try {
      return await work();
    } finally {
      this.#running.add(sender, -1);
      this.#moveToEnd(sender);
      // Two requests can start if the slot was the last one of a role.
      while (this.#startNext());
    }
  }

  #wait(sender: Sender): Promise<void> {
    const { waitingMax, tooMany } = this.#options;
    const roleMax = waitingMax * QUEUES_PER_ROLE;
    if (this.#waiting.getSenderAmount(sender) >= waitingMax) throw tooMany(waitingMax);
    if (this.#waiting.getRoleAmount(sender.role) >= roleMax) throw tooMany(roleMax);
    this.#waiting.add(sender, 1);
    const queues = getOrInsert(this.#queues, sender.role, () => new Map<string, (() => void)[]>());
    return new Promise((start) => getOrInsert(queues, sender.key, () => []).push(start));
  }

  #canStart(sender: Sender): boolean {
    const { concurrency } = this.#options;
    if (!this.#hasRoom(sender.role)) return false;
    return this.#running.getSenderAmount(sender) < Math.max(1, concurrency - 1);
  }

  #hasRoom(role: SenderRole): boolean {
    return this.#running.total < this.#options.concurrency || this.#running.getRoleAmount(role) === 0;
  }

  /** Starts the request whose turn it is, and returns whether there was one. */
  #startNext(): boolean {
    for (const [role, queues] of this.#queues) {
      if (!this.#hasRoom(role)) continue;
      for (const [key, queue] of queues) {
        const sender = { role, key };
        if (!this.#canStart(sender)) continue;
        this.#running.add(sender, 1);
        this.#waiting.add(sender, -1);
        queue.shift()?.();
        this.#moveToEnd(sender);
        return true;
      }
    }
    return false;
  }

  /** Moves the sender that was just served, and its role, to the end of the round-robin order. */
  #moveToEnd({ role, key }: Sender): void {
    const queues = this.#queues.get(role);
    if (queues === undefined) return;
    const queue = queues.get(key);
    queues.delete(key);
    if (queue !== undefined && queue.length > 0) queues.set(key, queue);
    this.#queues.delete(role);
    if (queues.size > 0) this.#queues.set(role, queues);
  }
}
