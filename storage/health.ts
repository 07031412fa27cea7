/** The health of a store, for the status page, /readyz and /metrics. */

export interface StoreHealth {
  /** The store's name in the configuration, such as sqlite or remote. */
  readonly store: string;
  /** A one-line description of the problem, or "" if there is none. */
  readonly message: string;
  /** True while the store has not been opened since the collector started. */
  readonly isUnopened?: boolean;
  /** Counters by name. Those whose name ends in "Total" never decrease. */
  readonly counters: Readonly<Record<string, number>>;
}

/**
 * Maximum lag before an output is reported as lagging. This is long enough for an output to catch up after a brief
 * outage.
 */
const LAG_MS_MAX = 600_000;

/** Lists the outputs that are more than ten minutes behind. */
export function listLaggingStores(stores: readonly StoreHealth[]): StoreHealth[] {
  return stores.filter(({ counters }) => (counters["behindMs"] ?? 0) > LAG_MS_MAX);
}
