/** Limits for the contents of one document. */

export interface ReaderLimits {
  /** Maximum number of hosts in a document; additional hosts are skipped and counted. */
  readonly hostsMax: number;
  /** Maximum number of METRIC elements per host; a host that exceeds it is treated as malformed. */
  readonly metricsPerHostMax: number;
  /** Maximum size of an attribute; an element with a longer attribute is treated as malformed. */
  readonly attributeBytesMax: number;
  /** Maximum number of EXTRA_ELEMENTs per metric; additional elements are ignored. */
  readonly extraPairsMax: number;
  /** Maximum nesting depth of GRIDs; deeper grids are counted, but their own summaries are skipped. */
  readonly gridDepthMax: number;
  /** Maximum number of grid and cluster summaries in a document; additional summaries are skipped and counted. */
  readonly summariesMax: number;
  /** Maximum number of METRICS elements in a document; additional elements are skipped and counted. */
  readonly summaryMetricsMax: number;
  /** Maximum number of errors listed in a report; additional errors are counted but not listed. */
  readonly errorsMax: number;
  /**
   * Maximum size of the cached text per cluster. Elements that do not fit in the cache are parsed in full each time,
   * which is slower.
   */
  readonly rememberedBytesMax: number;
}

export const DEFAULT_READER_LIMITS: ReaderLimits = Object.freeze({
  // Matches the host limit of a cluster's index.
  hostsMax: 65_536,
  // The largest known sites have about 1,000 metrics per host.
  metricsPerHostMax: 8_192,
  // gmond's buffer holds 1,024 bytes. gmetad formats up to 16 KiB, but its buffer holds only 4,096 bytes.
  attributeBytesMax: 16_384,
  // gmetad stores at most 32 pairs.
  extraPairsMax: 64,
  // No known federation has more than three levels.
  gridDepthMax: 64,
  // Ten times a collector's default limit.
  summariesMax: 10_000,
  // Enough for the summaries of 1,000 clusters with 250 metrics each, or about 80 MB of objects.
  summaryMetricsMax: 262_144,
  errorsMax: 10,
  // Enough for 200,000 distinct metrics of about 330 bytes each.
  rememberedBytesMax: 64 * 1_024 * 1_024,
});
