/** The value axis of a chart: its range and tick labels. */
import { chooseUnitScale, isBinary, SPACE } from "./units.js";

export interface ValueTick {
  readonly value: number;
  readonly label: string;
}

export interface ValueAxis {
  /** The axis bounds, in the unit of the data. min is less than max. */
  readonly min: number;
  readonly max: number;
  /** The ticks between min and max, in ascending order. */
  readonly ticks: readonly ValueTick[];
}

export interface ValueAxisOptions {
  /** The units declared by the sender. */
  readonly units: string;
  /** Maximum number of steps between ticks. */
  readonly steps: number;
  /** Values that are always visible, such as 100 %, the total memory or the limit of a trigger. */
  readonly include?: readonly number[];
  /** Whether values below zero are positive values drawn downwards, such as outgoing traffic below incoming traffic. */
  readonly isMirrored?: boolean;
}

/**
 * Matches temperature units. Temperature axes do not start at zero, because that would hide the effect of a stopped
 * fan.
 */
const TEMPERATURE_UNITS = /^(°?[CF]|celsius|fahrenheit)$/i;
const TEMPERATURE_SPAN_MIN = 20;
/** Space above the highest value, as a fraction of the range. */
const HEADROOM = 0.06;

/**
 * Computes the range and ticks of a value axis. Except for temperatures, the axis starts at zero, so that small
 * variations, such as a load between 31.2 and 32.1, are not exaggerated.
 * @param low the lowest drawn value
 * @param high the highest drawn value; both bounds are infinite if there are no values, like the minimum and maximum of
 *   an empty list
 */
export function computeValueAxis(low: number, high: number, options: ValueAxisOptions): ValueAxis {
  // Double the number of steps until there is more than one label, because a single label does not show the scale.
  for (let { steps } = options; ; steps *= 2) {
    const axis = computeAxisWithSteps(low, high, { ...options, steps });
    if (axis.ticks.length > 1) return axis;
  }
}

function computeAxisWithSteps(
  low: number,
  high: number,
  { units, steps, include = [], isMirrored = false }: ValueAxisOptions,
): ValueAxis {
  const isTemperature = TEMPERATURE_UNITS.test(units.trim());
  const values = [low, high, ...include].filter(Number.isFinite);
  if (values.length === 0) values.push(0, 1);
  if (!isTemperature) values.push(0);
  let min = Math.min(...values);
  let max = Math.max(...values);
  if (isTemperature && max - min < TEMPERATURE_SPAN_MIN) min = max - TEMPERATURE_SPAN_MIN;
  if (min === max) max = min + 1;
  const scale = chooseUnitScale(Math.max(Math.abs(min), Math.abs(max)), units);
  const step = roundStep(((max - min) * scale.factor) / steps, isBinary(scale));
  // Leave headroom so that lines do not touch the top edge. A total, such as 100 %, gets no headroom, although the axis
  // may be rounded up (from 126 GiB to 128 GiB, for example).
  const headroom = (max - min) * HEADROOM;
  const isTotal = include.includes(max) || (units.trim() === "%" && max === 100);
  const nextTick = (Math.ceil(stripFloatNoise((max * scale.factor) / step)) * step) / scale.factor;
  const top = !isTotal ? max + headroom : nextTick <= max + headroom ? nextTick : max;
  const bottom = min < 0 ? min * (1 + HEADROOM) : isTemperature ? min - headroom : 0;
  const first = Math.ceil(stripFloatNoise((bottom * scale.factor) / step));
  const last = Math.floor(stripFloatNoise((top * scale.factor) / step));
  const ticks = Array.from({ length: last - first + 1 }, (_, i) => {
    const scaled = stripFloatNoise((first + i) * step);
    return { value: scaled / scale.factor, label: formatLabel(isMirrored ? Math.abs(scaled) : scaled, scale.units) };
  });
  return { min: bottom, max: top, ticks };
}

/** Formats the label of a tick. Short units are attached to the number: 80°. */
function formatLabel(scaled: number, units: string): string {
  const number = `${scaled < 0 ? "−" : ""}${Math.abs(scaled).toLocaleString("en").replaceAll(",", SPACE)}`;
  if (units === "°C" || units === "°F") return `${number}°`;
  return scaled === 0 || units === "" ? number : `${number}${SPACE}${units}`;
}

/** Tolerance for rounding errors. Rounded percentages may add up to 100.3 %, which should still get steps of 50. */
const TOLERANCE = 0.99;

/** Rounds a step up to 1, 2 or 5 times a power of ten or, for binary units, to a power of two. */
export function roundStep(minStep: number, binary = false): number {
  if (binary && minStep > 1) return 2 ** Math.ceil(Math.log2(minStep));
  const power = 10 ** Math.floor(Math.log10(minStep));
  return ([1, 2, 5].find((digit) => digit * power >= minStep * TOLERANCE) ?? 10) * power;
}

/** Removes floating-point noise: 0.30000000000000004 becomes 0.3. */
function stripFloatNoise(value: number): number {
  return Number(value.toPrecision(12));
}
