/** Maximum tolerated clock skew. Rounding to seconds and the transfer time can account for this much. */
const SKEW_TOLERATED_S = 2;
/**
 * Threshold below which a previously skewed clock is trusted again. Without this hysteresis, a clock that is off by 2.5
 * s would flap between the two states, and every value would appear to be a new measurement.
 */
const SKEW_RECOVERED_S = 1;

/**
 * Determines when a value was measured, on our clock. A document contains the value's age (TN) and the writer's time
 * (LOCALTIME), both in whole seconds.
 *
 * In gmond's documents, TN is relative to its own LOCALTIME. gmetad computes TN for each response, relative to the
 * LOCALTIME of its outermost GRID, whereas the LOCALTIME of a CLUSTER changes only when it is polled, and never after
 * the cluster has died.
 *
 * If the writer's clock agrees with ours, its time is used, because it is the same for every reader. Otherwise, ages
 * are relative to the second in which the document arrived.
 */
export class SourceClock {
  /** Whether the writer's time is used in place of our own. */
  readonly trusted: boolean;
  /** Clock skew in ms (the writer's clock minus ours); 0 if it is within tolerance or unknown. */
  readonly skewMs: number;
  /** The reference time for ages, epoch ms. */
  readonly referenceMs: number;
  readonly #clusterTimeS: number;

  /**
   * Compares the writer's clock with ours for one document.
   * @param writtenS the writer's time, epoch seconds; 0 if missing
   * @param clusterTimeS the cluster's LOCALTIME, which is on the same clock as REPORTED; 0 if missing
   * @param wasSkewed whether the clock was skewed in the previous document
   */
  constructor(writtenS: number, clusterTimeS: number, receivedMs: number, wasSkewed: boolean) {
    const receivedS = Math.floor(receivedMs / 1_000);
    const skewS = writtenS > 0 ? writtenS - receivedS : 0;
    this.trusted = writtenS > 0 && Math.abs(skewS) <= (wasSkewed ? SKEW_RECOVERED_S : SKEW_TOLERATED_S);
    this.skewMs = this.trusted ? 0 : skewS * 1_000;
    this.referenceMs = (this.trusted ? writtenS : receivedS) * 1_000;
    this.#clusterTimeS = clusterTimeS || writtenS || receivedS;
  }

  /**
   * Returns when a host was last seen, in epoch ms on our clock; 0 = never.
   * @param reportedS when the host was seen, by its cluster's clock, epoch seconds; 0 if missing
   * @param tnS seconds since then; -1 if missing, as in versions before 2.5
   */
  computeLastSeenMs(reportedS: number, tnS: number): number {
    // Without TN, use the absolute difference between the two times, as gmetad does.
    const silenceS = tnS >= 0 ? tnS : Math.abs(this.#clusterTimeS - reportedS);
    const byAgeMs = Math.max(0, this.referenceMs - silenceS * 1_000);
    // Prefer REPORTED, because it is stable. Ages are rounded to whole seconds and jitter by a second between
    // documents.
    const timesAgree = Math.abs(byAgeMs - reportedS * 1_000) <= SKEW_TOLERATED_S * 1_000;
    return this.trusted && timesAgree ? reportedS * 1_000 : byAgeMs;
  }
}
