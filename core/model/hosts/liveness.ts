/**
 * Defines whether a host is up and whether a value is current. The collector, triggers, viewer and terminal all use
 * these functions.
 *
 * Ganglia is inconsistent at the boundary: gmetad considers a host up while TN < 4 x TMAX, but ganglia-web does so
 * while TN <= 4 x TMAX. Grate uses gmetad's rule.
 */

/** Multiple of TMAX after which a silent host is considered down. */
export const TMAX_FACTOR = 4;

/** Silence limit for old sources (before Ganglia 2.5), which do not send TN and TMAX. */
const OLD_SOURCE_SILENCE_S = 60;

/**
 * Whether a host has reported recently enough to count as up.
 * @param silenceS seconds since the host was last seen
 * @param tmaxS the host's TMAX; 0 if the source does not send it
 */
export function isHostUp(silenceS: number, tmaxS: number): boolean {
  const limitS = tmaxS > 0 ? tmaxS * TMAX_FACTOR : OLD_SOURCE_SILENCE_S;
  return silenceS < limitS;
}

/** Whether the sources of a cluster are responding. */
export interface ClusterReachability {
  /**
   * When the cluster's sources last responded, epoch ms; a host's silence is measured up to this time. Absent if hosts
   * report directly, in which case the current time is used.
   */
  readonly answeredMs?: number | undefined;
  /** Names of the cluster's sources if none of them is responding; absent otherwise. */
  readonly silentSources?: readonly string[] | undefined;
  /**
   * Rows of hosts that send no metrics but still respond to the collector's probes (see
   * collector/ingest/silent-hosts.ts); absent if there are none.
   */
  readonly runningRows?: ReadonlySet<number> | undefined;
}

/**
 * The state of a host. "unmeasured" means that it is running but not sending data. "unknown" means that its cluster's
 * sources are not responding, and that the host was up when they last did.
 */
export type HostState = "up" | "unmeasured" | "down" | "unknown";

/** Whether a host in this state should be sending data but is not. Hosts that have left do not count. */
export const isSilent = (state: HostState | "left") => state === "down" || state === "unmeasured";

/** A host in a cluster's table. */
export interface SeenRow {
  readonly row: number;
  /** When the host was last seen, in epoch ms. */
  readonly reportedMs: number;
  /** See isHostUp. */
  readonly tmaxS: number;
}

/** Determines a host's state from when it was last seen and whether its cluster's sources are responding. */
export function getHostState(
  { row, reportedMs, tmaxS }: SeenRow,
  { answeredMs, silentSources, runningRows }: ClusterReachability,
  nowMs: number,
): HostState {
  if (!isHostUp(((answeredMs ?? nowMs) - reportedMs) / 1_000, tmaxS)) {
    return runningRows?.has(row) ? "unmeasured" : "down";
  }
  return silentSources === undefined ? "up" : "unknown";
}

/**
 * Whether a value is stale, meaning that its sender should have updated it by now.
 * @param ageS seconds since the value was measured
 * @param tmaxS the metric's TMAX; 0 if no updates are expected
 */
export function isStale(ageS: number, tmaxS: number): boolean {
  return tmaxS > 0 && ageS >= tmaxS * TMAX_FACTOR;
}

/**
 * Whether a value or host has outlived its DMAX.
 * @param ageS seconds since the value was taken or the host was seen
 * @param dmaxS its DMAX; 0 if it never expires
 */
export function isExpired(ageS: number, dmaxS: number): boolean {
  return dmaxS > 0 && ageS > dmaxS;
}
