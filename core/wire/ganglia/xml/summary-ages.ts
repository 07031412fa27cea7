/**
 * How long LOCALTIME may stay unchanged before a summary is considered stale. A child grid's LOCALTIME changes only
 * when gmetad polls that child, and gmetad may poll less often than we do. The value is twice the longest commonly used
 * polling interval (five minutes).
 */
const STALE_AFTER_MS = 600_000;

interface Observation {
  readonly localtimeS: number;
  /** When this LOCALTIME was first seen, epoch ms on our clock. */
  readonly sinceMs: number;
}

/**
 * Detects summaries that are no longer being updated. After a child grid has died, gmetad repeats its summaries forever
 * and still reports its hosts as up. The only indication is that the child's LOCALTIME stops changing.
 */
export class SummaryAges {
  #previous = new Map<string, Observation>();
  #current = new Map<string, Observation>();

  /**
   * Estimates when the summaries of a grid or cluster were created, in epoch ms on our clock.
   * @param key identifies the grid or cluster
   * @param localtimeS its LOCALTIME, epoch seconds; 0 if there is none
   */
  estimateTimeMs(key: string, localtimeS: number, receivedMs: number): number {
    if (localtimeS === 0) return receivedMs;
    const observation = this.#previous.get(key);
    const same = observation?.localtimeS === localtimeS;
    const sinceMs = same ? observation.sinceMs : receivedMs;
    this.#current.set(key, { localtimeS, sinceMs });
    return receivedMs - sinceMs > STALE_AFTER_MS ? sinceMs : receivedMs;
  }

  /** Finishes a document. If it was complete, entries that did not appear in it are discarded. */
  endDocument(complete: boolean): void {
    if (complete) {
      this.#previous = this.#current;
      this.#current = new Map();
    } else {
      for (const [key, observation] of this.#current) this.#previous.set(key, observation);
      this.#current.clear();
    }
  }
}
