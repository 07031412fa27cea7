/**
 * Defines whether a host is up and whether a value is current. The collector, triggers, viewer and terminal all use these
 * functions.
 *
 * Ganglia is inconsistent at the limit: for gmetad, a host is up while TN < 4 x TMAX, for ganglia-web while TN <= 4 x TMAX.
 * Grate uses gmetad's rule.
 */

/** A host is down after being silent for this many times its TMAX. */
export const TMAX_FACTOR = 4;

/** Limit for old sources that do not send TN and TMAX (before 2.5). */
const OLD_SOURCE_SILENCE_S = 60;

/**
 * @param silenceS seconds since the host was last seen
 * @param tmaxS the host's TMAX; 0 if the source does not send it
 */
export function isHostUp(silenceS: number, tmaxS: number): boolean {
  const limitS = tmaxS > 0 ? tmaxS * TMAX_FACTOR : OLD_SOURCE_SILENCE_S;
  return silenceS < limitS;
}

/** Whether the sources of a cluster respond. */
export interface ClusterAnswer {
  /**
   * When its sources last answered, epoch ms: a host that they had not seen by then was silent. Absent if hosts report
   * directly; the current time is used instead.
   */
  readonly answeredMs?: number | undefined;
  /** Names of its sources if none of them answers; absent if at least one does. */
  readonly silentSources?: readonly string[] | undefined;
  /** Rows of silent hosts whose kernel answers the collector: see collector/ingest/silent-hosts.ts. Absent where there are none. */
  readonly runningRows?: ReadonlySet<number> | undefined;
}

/** unmeasured: it is running, but sends nothing. unknown: it was up when its cluster was last answered for. */
export type HostState = "up" | "unmeasured" | "down" | "unknown";

/** @param state also of a host that left */
export const isSilent = (state: HostState | "left") => state === "down" || state === "unmeasured";

/** A host of a cluster's table. */
export interface SeenRow {
  readonly row: number;
  /** When it was last seen, epoch ms. */
  readonly reportedMs: number;
  /** As of isHostUp. */
  readonly tmaxS: number;
}

/** @param answer of its cluster */
export function hostState(
  { row, reportedMs, tmaxS }: SeenRow,
  { answeredMs, silentSources, runningRows }: ClusterAnswer,
  nowMs: number,
): HostState {
  if (!isHostUp(((answeredMs ?? nowMs) - reportedMs) / 1_000, tmaxS)) {
    return runningRows?.has(row) ? "unmeasured" : "down";
  }
  return silentSources === undefined ? "up" : "unknown";
}

/**
 * Whether a value is outdated, because its sender should have sent a new one by now.
 * @param ageS seconds since the value was taken
 * @param tmaxS the metric's TMAX; 0: no new values are expected
 */
export function isStale(ageS: number, tmaxS: number): boolean {
  return tmaxS > 0 && ageS >= tmaxS * TMAX_FACTOR;
}

/**
 * @param ageS seconds since the value was taken or the host was seen
 * @param dmaxS its DMAX; 0: it never expires
 */
export function isExpired(ageS: number, dmaxS: number): boolean {
  return dmaxS > 0 && ageS > dmaxS;
}
