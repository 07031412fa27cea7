/** Converts a strip's layers to SVG paths, for pages and images. */
import { buildAreaPath, buildLinePath, type Values } from "../../core/chart/paths.js";
import { computeValueAxis, type ValueAxis } from "../../core/chart/value-axis.js";
import type { Steps } from "../api/chart.js";
import type { Layer } from "./strips.js";

export interface DrawnLayer extends Pick<Layer, "label" | "colour" | "shape"> {
  readonly area: string;
  readonly line: string;
}

export interface DrawOptions {
  readonly steps: Steps;
  /** The time range spanned by the full chart width, in epoch ms. */
  readonly fromMs: number;
  readonly toMs: number;
  readonly nowMs: number;
  readonly widthPx: number;
  readonly heightPx: number;
  readonly units: string;
  /** The total capacity. The value axis always extends to this value. */
  readonly whole?: number | undefined;
  /** Additional values that the scale must include. */
  readonly limits?: readonly number[];
}

export interface Drawing {
  readonly axis: ValueAxis;
  readonly layers: readonly DrawnLayer[];
  /** Returns the vertical position of a value, in px from the top. */
  readonly y: (value: number) => number;
}

/** Stacks the layers, fits a value axis to their visible values, and converts them to SVG paths. */
export function drawLayers(layers: readonly Layer[], options: DrawOptions): Drawing {
  const { steps, fromMs, toMs, nowMs, widthPx, heightPx, units, whole, limits = [] } = options;
  const times = Array.from({ length: steps.count }, (_, i) => steps.startMs + i * steps.stepMs);
  // The current value is drawn at the current time.
  const hasNow = layers.some(({ now }) => typeof now === "number") && nowMs > (times.at(-1) ?? 0);
  if (hasNow) times.push(nowMs);
  const stacked = stackLayers(layers, hasNow);
  const getVisible = (values: Values) => getValuesWithin(values, times, fromMs, toMs);
  const drawn = stacked.flatMap(({ shape, values, lower }) => [
    ...getVisible(values),
    ...(shape === "band" && lower !== undefined ? getVisible(lower) : []),
  ]);
  drawn.push(...limits);
  const low = drawn.reduce((min, value) => Math.min(min, value), Number.POSITIVE_INFINITY);
  const high = drawn.reduce((max, value) => Math.max(max, value), Number.NEGATIVE_INFINITY);
  const include = whole === undefined ? [] : [whole];
  const isMirrored = layers.some(({ shape }) => shape === "below");
  const axis = computeValueAxis(low, high, {
    units,
    steps: Math.min(6, Math.max(2, Math.floor(heightPx / 40))),
    include,
    isMirrored,
  });
  const x = (i: number) => (((times[i] ?? 0) - fromMs) / (toMs - fromMs)) * widthPx;
  const y = (value: number) => ((axis.max - value) / (axis.max - axis.min)) * heightPx;
  const zero = Math.max(axis.min, 0);
  return {
    axis,
    y,
    layers: stacked.map(({ label, colour, shape, values, lower }) => {
      const isArea = shape === "area" || shape === "below" || shape === "band";
      const area = isArea ? buildAreaPath(values, lower, zero, x, y) : "";
      return { label, colour, shape, area, line: shape === "band" ? "" : buildLinePath(values, x, y) };
    }),
  };
}

/** Returns the layers in drawing order, with bands first and each area stacked on the previous ones. */
function stackLayers(layers: readonly Layer[], hasNow: boolean): Layer[] {
  let lower: Values | undefined;
  const stacked = layers.map((layer): Layer => {
    const values = hasNow ? [...layer.values, layer.now ?? null] : layer.values;
    if (layer.shape === "below") return { ...layer, values: values.map((value) => value && -value) };
    if (layer.shape !== "area") return { ...layer, values };
    const baseline = lower;
    const top =
      baseline === undefined ? values : values.map((value, i) => (value === null ? null : value + (baseline[i] ?? 0)));
    // A missing value must not remove the areas below it.
    lower = top.map((value, i) => value ?? baseline?.[i] ?? null);
    return { ...layer, values: lower, lower: baseline };
  });
  return stacked.sort((a, b) => Number(b.shape === "band") - Number(a.shape === "band"));
}

function getValuesWithin(values: Values, times: readonly number[], fromMs: number, toMs: number): number[] {
  return values.filter((value, i): value is number => {
    const timeMs = times[i] ?? 0;
    return value !== null && timeMs >= fromMs && timeMs <= toMs;
  });
}
