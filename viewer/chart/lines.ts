/** Converts query results to the lines of one chart. */
import type { ChartResult, ChartSeries } from "../api/chart.js";
import { createBand, splitByDifference } from "./outliers.js";
import { nameSeries } from "./series-names.js";
import type { Colour, Layer, Shape } from "./strips.js";

/** Line colours, ordered so that adjacent colours contrast as much as possible. */
const COLOURS: readonly Colour[] = [1, 3, 5, 4, 6, 8, 2, 7];

/**
 * Returns the colour and shape of the line at the given position. Lines are dashed once the colours start to repeat.
 */
export function getLineStyle(position: number): { readonly colour: Colour; readonly shape: Shape } {
  const colour = COLOURS[position % COLOURS.length] ?? 1;
  return { colour, shape: Math.floor(position / COLOURS.length) % 2 === 0 ? "line" : "most" };
}

export interface Line extends Layer {
  readonly series: ChartSeries;
}

/** The result of a query. */
interface QuerySeries extends Pick<ChartResult, "series"> {
  readonly query: string;
  /** Name for the query's lines. If absent, the lines are named after their distinguishing labels. */
  readonly name?: string | undefined;
}

/** Creates a named and styled line for each series in the results. */
export function createLines(results: readonly QuerySeries[]): Line[] {
  const all = results.flatMap(({ series, ...result }) => series.map((entry) => ({ series: entry, ...result })));
  const names = nameSeries(all.map(({ series, query }) => ({ labels: series.labels, query })));
  return all.map(({ series, name }, i) => {
    const { values, now } = series;
    return { label: name ?? names[i] ?? "", values, now, series, ...getLineStyle(i) };
  });
}

/** Maximum number of lines to draw. If a chart has more, only those that differ most from the rest are drawn. */
export const DRAWN_MAX = 100;

/**
 * Limits an image to DRAWN_MAX layers. Returns one layer that summarizes all omitted layers, followed by the retained
 * layers. The biggest outliers come first, because the legend only has room for the first few entries. The total of
 * stacked areas is preserved.
 */
export function limitLayers(layers: readonly Layer[]): readonly Layer[] {
  const isStacked = layers[0]?.shape === "area";
  const [drawn, rest] = splitByDifference(layers, DRAWN_MAX);
  // The query determines the order of stacked areas.
  if (rest.length === 0) return isStacked ? layers : drawn;
  const band = createBand(`${rest.length} others, up to`, rest);
  if (!isStacked) return [band, ...drawn];
  const sumRest = (pick: (layer: Layer) => number | null | undefined) =>
    rest.reduce<number | null>(
      (sum, layer) => (typeof pick(layer) === "number" ? (sum ?? 0) + (pick(layer) ?? 0) : sum),
      null,
    );
  const values = band.values.map((_, i) => sumRest((layer) => layer.values[i]));
  return [
    { label: `${rest.length} others`, colour: 7, shape: "area", values, now: sumRest(({ now }) => now) },
    ...drawn,
  ];
}
