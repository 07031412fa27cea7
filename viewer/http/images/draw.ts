/** Draws a chart as SVG without style sheets, for embedding in other sites. */

import { findNewest } from "../../../core/chart/column.js";
import { computeTimeTicks, TIME_NAMES } from "../../../core/chart/time-axis.js";
import { formatValue, SPACE } from "../../../core/chart/units.js";
import { escapeXml } from "../../../core/wire/xml/escape.js";
import { type Drawing, type DrawOptions, drawLayers } from "../../chart/draw.js";
import type { Layer } from "../../chart/strips.js";
import { COLOURS, type Colours, type Theme } from "./colours.js";

/** Size and appearance of an image, independent of its contents. */
export interface ImageStyle {
  readonly widthPx: number;
  readonly heightPx: number;
  readonly theme: Theme;
  /** The title, or "" for none. */
  readonly title: string;
}

export interface ChartImage extends ImageStyle, DrawOptions {
  readonly layers: readonly Layer[];
  /** A time zone such as "Europe/Berlin". */
  readonly zone: string;
}

const PADDING_PX = 10;
const TITLE_PX = 13;
const TITLE_ROW_PX = 20;
const TIME_AXIS_ROW_PX = 18;
const LEGEND_ROW_PX = 16;
/** Space around the plot, excluding the legend. */
export const PLOT_MARGINS = { width: 70, height: PADDING_PX * 2 + TITLE_ROW_PX + TIME_AXIS_ROW_PX };
/** Minimum distance between two ticks on the time axis. */
const TICK_SPACING_PX = 64;

/** Renders a chart with its title, axes and legend as an SVG document. */
export function renderChartSvg(image: ChartImage): string {
  const { widthPx, heightPx, theme, title, layers, units, fromMs, toMs, zone } = image;
  const colours = COLOURS[theme];
  if (layers.length === 0) return renderMessageSvg(image, "No values in this range.");
  const legend = layOutLegend(layers, units, widthPx - 2 * PADDING_PX, Math.floor(heightPx / 4 / LEGEND_ROW_PX));
  const top = PADDING_PX + (title === "" ? 0 : TITLE_ROW_PX);
  const plotHeight = Math.max(20, heightPx - top - TIME_AXIS_ROW_PX - PADDING_PX / 2 - legend.length * LEGEND_ROW_PX);
  const options = { ...image, heightPx: plotHeight };
  const { ticks } = drawLayers(layers, { ...options, widthPx: 1 }).axis;
  const left = PADDING_PX + 6 + Math.max(...ticks.map(({ label }) => estimateWidth(label)));
  const plotWidth = Math.max(20, widthPx - left - PADDING_PX);
  const drawing = drawLayers(layers, { ...options, widthPx: plotWidth });
  const times = computeTimeTicks(fromMs, toMs, Math.max(1, Math.floor(plotWidth / TICK_SPACING_PX)), zone, TIME_NAMES);
  const text = (x: number, y: number, content: string, attributes = "") =>
    `<text x="${round(x)}" y="${round(y)}" fill="${colours.quiet}"${attributes}>${escapeText(content)}</text>`;
  return renderDocument(image, [
    ...ticks.map(({ value, label }) => {
      const y = drawing.y(value);
      return (
        `<path d="M${round(left)} ${round(top + y)}h${round(plotWidth)}" stroke="${colours.line}"/>` +
        text(left - 6, top + Math.max(y + 4, 8), label, ' text-anchor="end"')
      );
    }),
    ...times.flatMap(({ timeMs, label }) => {
      const x = ((timeMs - fromMs) / (toMs - fromMs)) * plotWidth;
      const half = estimateWidth(label) / 2;
      if (x < half - left || x > plotWidth + PADDING_PX - half) return [];
      return text(left + x, top + plotHeight + 14, label, ' text-anchor="middle"');
    }),
    `<svg x="${round(left)}" y="${round(top)}" width="${round(plotWidth)}" height="${round(plotHeight)}">`,
    ...renderShapes(drawing, colours),
    "</svg>",
    ...legend.flatMap((row, i) => {
      const y = top + plotHeight + TIME_AXIS_ROW_PX + 12 + i * LEGEND_ROW_PX;
      return row.map(({ x, label, layer }) => {
        const colour = layer === undefined ? "none" : colours.series[layer.colour];
        return `<path d="M${round(PADDING_PX + x)} ${y - 4}h10" stroke="${colour}" stroke-width="3"/>${text(PADDING_PX + x + 14, y, label)}`;
      });
    }),
  ]);
}

/** Renders an SVG document that shows a message instead of a chart. */
export function renderMessageSvg(style: ImageStyle, message: string): string {
  const { widthPx, heightPx, theme, title } = style;
  const top = PADDING_PX + (title === "" ? 0 : TITLE_ROW_PX) + FONT_PX;
  const linesMax = Math.max(1, Math.floor((heightPx - top) / LEGEND_ROW_PX));
  const lines = wrapText(message, widthPx - 2 * PADDING_PX, linesMax);
  return renderDocument(
    style,
    lines.map((line, i) => {
      return `<text x="${PADDING_PX}" y="${top + i * LEGEND_ROW_PX}" fill="${COLOURS[theme].text}">${escapeText(line)}</text>`;
    }),
  );
}

function renderDocument({ widthPx, heightPx, theme, title }: ImageStyle, content: readonly string[]): string {
  const { surface, text } = COLOURS[theme];
  const heading = truncate(title, widthPx - 2 * PADDING_PX, TITLE_PX);
  return [
    `<svg xmlns="http://www.w3.org/2000/svg" width="${widthPx}" height="${heightPx}" viewBox="0 0 ${widthPx} ${heightPx}" font-family="Open Sans, system-ui, sans-serif" font-size="${FONT_PX}">`,
    title === "" ? "" : `<title>${escapeText(title)}</title>`,
    `<rect width="${widthPx}" height="${heightPx}" fill="${surface}"/>`,
    title === ""
      ? ""
      : `<text x="${PADDING_PX}" y="21" font-size="${TITLE_PX}" fill="${text}">${escapeText(heading)}</text>`,
    ...content,
    "</svg>",
  ].join("");
}

function renderShapes({ layers }: Drawing, { series }: Colours): string[] {
  return layers.map(({ colour, shape, area, line }) => {
    const stroke = `stroke="${series[colour]}" stroke-linejoin="round" stroke-linecap="round"`;
    const dashes = shape === "most" ? ' stroke-dasharray="4 4"' : "";
    const width = shape === "line" ? 1.5 : 1.2;
    const below = area === "" ? "" : `<path d="${area}" fill="${series[colour]}" fill-opacity=".45"/>`;
    return `${below}<path d="${line}" fill="none" ${stroke} stroke-width="${width}"${dashes}/>`;
  });
}

interface LegendEntry {
  readonly x: number;
  readonly label: string;
  /** The layer, or undefined for the entry that shows the number of omitted layers. */
  readonly layer: Layer | undefined;
}

/** Lays out the legend as rows of names with their latest values. */
function layOutLegend(layers: readonly Layer[], units: string, widthPx: number, rowsMax: number): LegendEntry[][] {
  const rows: LegendEntry[][] = [];
  let x = Number.POSITIVE_INFINITY;
  for (const [i, layer] of layers.entries()) {
    const value = formatValue(findNewest(layer), units);
    const label = `${truncate(layer.label, widthPx - estimateWidth(value) - 40)} ${value}`;
    const width = 14 + estimateWidth(label) + 14;
    // Reserve room for "+12" at the end of the last row.
    const isLast = rows.length === rowsMax && i < layers.length - 1;
    if (x + width > widthPx + 14 - (isLast ? 40 : 0)) {
      if (rows.length === rowsMax) {
        rows.at(-1)?.push({ x, label: `+${layers.length - i}`, layer: undefined });
        return rows;
      }
      rows.push([]);
      x = 0;
    }
    rows.at(-1)?.push({ x, label, layer });
    x += width;
  }
  return rows;
}

function round(length: number): number {
  return Math.round(length * 10) / 10;
}

const FONT_PX = 11;
/** Estimated width of an Open Sans character relative to the font size. It is slightly above the true average. */
const CHARACTER_WIDTH_RATIO = 0.55;

/** Estimates the width of a string in px. */
function estimateWidth(text: string, sizePx = FONT_PX): number {
  return text.length * CHARACTER_WIDTH_RATIO * sizePx;
}

/** Escapes text for SVG and replaces narrow spaces with a space that the font supports. */
function escapeText(text: string): string {
  return escapeXml(text.replaceAll(SPACE, "\u2009"));
}

function truncate(text: string, widthPx: number, sizePx = FONT_PX): string {
  const lengthMax = Math.max(1, Math.floor(widthPx / (CHARACTER_WIDTH_RATIO * sizePx)));
  // If truncation splits a surrogate pair, the lone surrogate is dropped when the markup is generated.
  return text.length <= lengthMax ? text : `${text.slice(0, lengthMax - 1)}…`;
}

/** Wraps text into lines, breaking between words where possible. */
function wrapText(text: string, widthPx: number, linesMax: number): string[] {
  const lines: string[] = [];
  for (const word of text.trim().split(/\s+/)) {
    const last = lines.at(-1);
    if (last !== undefined && estimateWidth(`${last} ${word}`) <= widthPx) lines[lines.length - 1] = `${last} ${word}`;
    else lines.push(truncate(word, widthPx));
  }
  return lines.length <= linesMax ? lines : [...lines.slice(0, linesMax - 1), `${lines[linesMax - 1]} …`];
}
