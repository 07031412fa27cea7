/** The definition of an RRD file: set when it is created, and changed only by tune. */

/** Data source types. Typed arrays store indexes into this list. */
export const DS_TYPES = ["GAUGE", "COUNTER", "DERIVE", "ABSOLUTE", "DCOUNTER", "DDERIVE", "COMPUTE"] as const;
export type DsType = (typeof DS_TYPES)[number];

/** Consolidation functions that this package can compute. Typed arrays store indexes into this list. */
export const PLAIN_CFS = ["AVERAGE", "MIN", "MAX", "LAST"] as const;

/** Consolidation functions for Holt-Winters forecasts, which are supported for reading only. */
export const FORECAST_CFS = ["HWPREDICT", "MHWPREDICT", "SEASONAL", "DEVSEASONAL", "DEVPREDICT", "FAILURES"] as const;

export type Cf = (typeof PLAIN_CFS)[number] | (typeof FORECAST_CFS)[number];

/** Maximum length of a data source's name, in bytes. */
export const DS_NAME_LENGTH_MAX = 19;

export interface DataSource {
  readonly name: string;
  readonly type: DsType;
  /** Maximum time between updates, in seconds. Longer gaps are recorded as unknown. */
  readonly heartbeatS: number;
  /** Lower and upper limits for the rate; NaN means no limit. */
  readonly min: number;
  readonly max: number;
}

export interface RoundRobinArchive {
  readonly cf: Cf;
  readonly rowCount: number;
  /** Number of steps (primary data points) per row. */
  readonly pdpCount: number;
  /** Fraction of a row that may be unknown. Not used for forecasts. */
  readonly xff: number;
}

export interface RrdDefinition {
  /** Length of a step, in seconds. */
  readonly stepS: number;
  readonly dataSources: readonly DataSource[];
  readonly archives: readonly RoundRobinArchive[];
}

/** Whether the string is the name of a data source type. */
export function isDsType(text: string): text is DsType {
  return (DS_TYPES as readonly string[]).includes(text);
}

/** Whether the string names a consolidation function that this package can compute: AVERAGE, MIN, MAX or LAST. */
export function isPlainCf(text: string): text is (typeof PLAIN_CFS)[number] {
  return (PLAIN_CFS as readonly string[]).includes(text);
}

/** Whether the string names any consolidation function, including the forecast functions. */
export function isCf(text: string): text is Cf {
  return isPlainCf(text) || (FORECAST_CFS as readonly string[]).includes(text);
}
