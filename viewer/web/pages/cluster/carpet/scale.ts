/** Maps the values of a metric to a colour scale. */
import type { Values } from "../../../../../core/chart/paths.js";
import { chooseUnitScale, isBinary } from "../../../../../core/chart/units.js";

export interface Scale {
  /** The values at the two ends of the colour ramp, in the metric's units or per core. */
  readonly min: number;
  readonly max: number;
  readonly isPerCore: boolean;
  /** Threshold above which values are marked; if undefined, no values are marked. */
  readonly limit: number | undefined;
}

/** Metrics that are only meaningful relative to the number of cores. */
const PER_CORE_METRICS = new Set(["load_one", "load_five", "load_fifteen", "proc_run"]);
/** Number of processes per core above which a host is considered overloaded. */
const OVERLOAD_THRESHOLD = 1.5;
const TEMPERATURE_UNITS_PATTERN = /^(°?[CF]|celsius|fahrenheit)$/i;
/** Number of values to sample, which is enough to find the typical range. */
const SAMPLE_COUNT = 4_000;
/** The quantile used as the top of the scale, so that a single peak does not hide all other differences. */
const TOP_QUANTILE = 0.99;

/**
 * Chooses a colour scale for a metric from its name, units and values.
 * @param limit the limit of a firing trigger, if there is one
 */
export function chooseScale(
  metric: string,
  units: string,
  all: readonly (Values | undefined)[],
  limit?: number,
): Scale {
  if (PER_CORE_METRICS.has(metric)) return { min: 0, max: 1, isPerCore: true, limit: OVERLOAD_THRESHOLD };
  const shown = { isPerCore: false, limit };
  if (units === "%") return { ...shown, min: 0, max: 100 };
  const values = sampleValues(all);
  const high = values[Math.ceil((values.length - 1) * TOP_QUANTILE)] ?? 1;
  const low = values[0] ?? 0;
  const max = roundUp(high, units);
  // Temperature scales do not start at 0, because nothing in a machine room is that cold.
  const isTemperature = TEMPERATURE_UNITS_PATTERN.test(units.trim());
  return {
    ...shown,
    min: isTemperature ? Math.floor(low / 10) * 10 : Math.min(0, low),
    max: max > low ? max : low + 1,
  };
}

/** Returns evenly spaced samples of the values, in ascending order. */
function sampleValues(all: readonly (Values | undefined)[]): number[] {
  const total = all.reduce((sum, values) => sum + (values?.length ?? 0), 0);
  const stride = Math.max(1, Math.floor(total / SAMPLE_COUNT));
  const sample: number[] = [];
  let index = 0;
  for (const values of all) {
    for (; index < (values?.length ?? 0); index += stride) {
      const value = values?.[index];
      if (typeof value === "number") sample.push(value);
    }
    index -= values?.length ?? 0;
  }
  return sample.sort((a, b) => a - b);
}

/** Rounds up to a round number, so that the scale stays stable when values change slightly. */
function roundUp(value: number, units: string): number {
  if (value <= 0) return value;
  const scale = chooseUnitScale(value, units);
  const shown = value * scale.factor;
  if (isBinary(scale)) return 2 ** Math.ceil(Math.log2(shown)) / scale.factor;
  const power = 10 ** Math.floor(Math.log10(shown));
  const digit = [1, 1.5, 2, 3, 4, 5, 6, 8, 10].find((candidate) => candidate * power >= shown * (1 - 1e-9)) ?? 10;
  return (digit * power) / scale.factor;
}
