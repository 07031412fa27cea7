/** Draws a chart as SVG without style sheets, for pages of other sites. */

import { newestOf } from "../../../core/chart/column.js";
import { TIME_NAMES, timeTicks } from "../../../core/chart/time-axis.js";
import { formatValue, SPACE } from "../../../core/chart/units.js";
import { escapeXml } from "../../../core/wire/xml/escape.js";
import { type Drawing, type DrawOptions, drawLayers } from "../../chart/draw.js";
import type { Layer } from "../../chart/strips.js";
import { COLOURS, type Colours, type Theme } from "./colours.js";

/** Size and look of a picture, independent of its contents. */
export interface Frame {
  readonly widthPx: number;
  readonly heightPx: number;
  readonly theme: Theme;
  /** "" for none. */
  readonly title: string;
}

export interface Picture extends Frame, DrawOptions {
  readonly layers: readonly Layer[];
  /** "Europe/Berlin" */
  readonly zone: string;
}

const EDGE = 10;
const TITLE_PX = 13;
const TITLE_ROW = 20;
const TIMES_ROW = 18;
const LEGEND_ROW = 16;
/** Space around the plot, without the legend. */
export const AROUND = { width: 70, height: EDGE * 2 + TITLE_ROW + TIMES_ROW };
/** Minimum distance between two times. */
const TICK_PX = 64;

export function pictureSvg(picture: Picture): string {
  const { widthPx, heightPx, theme, title, layers, units, fromMs, toMs, zone } = picture;
  const colours = COLOURS[theme];
  if (layers.length === 0) return messageSvg(picture, "No values in this range.");
  const legend = legendOf(layers, units, widthPx - 2 * EDGE, Math.floor(heightPx / 4 / LEGEND_ROW));
  const top = EDGE + (title === "" ? 0 : TITLE_ROW);
  const plotHeight = Math.max(20, heightPx - top - TIMES_ROW - EDGE / 2 - legend.length * LEGEND_ROW);
  const options = { ...picture, heightPx: plotHeight };
  const { ticks } = drawLayers(layers, { ...options, widthPx: 1 }).axis;
  const left = EDGE + 6 + Math.max(...ticks.map(({ label }) => widthOf(label)));
  const plotWidth = Math.max(20, widthPx - left - EDGE);
  const drawing = drawLayers(layers, { ...options, widthPx: plotWidth });
  const times = timeTicks(fromMs, toMs, Math.max(1, Math.floor(plotWidth / TICK_PX)), zone, TIME_NAMES);
  const text = (x: number, y: number, content: string, more = "") =>
    `<text x="${round(x)}" y="${round(y)}" fill="${colours.quiet}"${more}>${markup(content)}</text>`;
  return framed(picture, [
    ...ticks.map(({ value, label }) => {
      const y = drawing.y(value);
      return (
        `<path d="M${round(left)} ${round(top + y)}h${round(plotWidth)}" stroke="${colours.line}"/>` +
        text(left - 6, top + Math.max(y + 4, 8), label, ' text-anchor="end"')
      );
    }),
    ...times.flatMap(({ timeMs, label }) => {
      const x = ((timeMs - fromMs) / (toMs - fromMs)) * plotWidth;
      const half = widthOf(label) / 2;
      if (x < half - left || x > plotWidth + EDGE - half) return [];
      return text(left + x, top + plotHeight + 14, label, ' text-anchor="middle"');
    }),
    `<svg x="${round(left)}" y="${round(top)}" width="${round(plotWidth)}" height="${round(plotHeight)}">`,
    ...shapesOf(drawing, colours),
    "</svg>",
    ...legend.flatMap((row, i) => {
      const y = top + plotHeight + TIMES_ROW + 12 + i * LEGEND_ROW;
      return row.map(({ x, label, layer }) => {
        const colour = layer === undefined ? "none" : colours.series[layer.colour];
        return `<path d="M${round(EDGE + x)} ${y - 4}h10" stroke="${colour}" stroke-width="3"/>${text(EDGE + x + 14, y, label)}`;
      });
    }),
  ]);
}

/** A picture with a text instead of a chart. */
export function messageSvg(frame: Frame, message: string): string {
  const { widthPx, heightPx, theme, title } = frame;
  const top = EDGE + (title === "" ? 0 : TITLE_ROW) + FONT_PX;
  const linesMax = Math.max(1, Math.floor((heightPx - top) / LEGEND_ROW));
  const lines = wrapped(message, widthPx - 2 * EDGE, linesMax);
  return framed(
    frame,
    lines.map((line, i) => {
      return `<text x="${EDGE}" y="${top + i * LEGEND_ROW}" fill="${COLOURS[theme].text}">${markup(line)}</text>`;
    }),
  );
}

function framed({ widthPx, heightPx, theme, title }: Frame, content: readonly string[]): string {
  const { surface, text } = COLOURS[theme];
  const heading = cut(title, widthPx - 2 * EDGE, TITLE_PX);
  return [
    `<svg xmlns="http://www.w3.org/2000/svg" width="${widthPx}" height="${heightPx}" viewBox="0 0 ${widthPx} ${heightPx}" font-family="Open Sans, system-ui, sans-serif" font-size="${FONT_PX}">`,
    title === "" ? "" : `<title>${markup(title)}</title>`,
    `<rect width="${widthPx}" height="${heightPx}" fill="${surface}"/>`,
    title === "" ? "" : `<text x="${EDGE}" y="21" font-size="${TITLE_PX}" fill="${text}">${markup(heading)}</text>`,
    ...content,
    "</svg>",
  ].join("");
}

function shapesOf({ layers }: Drawing, { series }: Colours): string[] {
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
  /** undefined: the number of layers left out. */
  readonly layer: Layer | undefined;
}

/** @returns rows of names with their newest values */
function legendOf(layers: readonly Layer[], units: string, widthPx: number, rowsMax: number): LegendEntry[][] {
  const rows: LegendEntry[][] = [];
  let x = Number.POSITIVE_INFINITY;
  for (const [i, layer] of layers.entries()) {
    const value = formatValue(newestOf(layer), units);
    const label = `${cut(layer.label, widthPx - widthOf(value) - 40)} ${value}`;
    const width = 14 + widthOf(label) + 14;
    // Room for "+12" at the end of the last row.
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
/** Width of a letter of Open Sans relative to its size, slightly above the average. */
const LETTER = 0.55;

/** @returns px, roughly */
function widthOf(text: string, sizePx = FONT_PX): number {
  return text.length * LETTER * sizePx;
}

/** The font has a different narrow space. */
function markup(text: string): string {
  return escapeXml(text.replaceAll(SPACE, "\u2009"));
}

function cut(text: string, widthPx: number, sizePx = FONT_PX): string {
  const most = Math.max(1, Math.floor(widthPx / (LETTER * sizePx)));
  // If this leaves half a character, the markup drops it.
  return text.length <= most ? text : `${text.slice(0, most - 1)}…`;
}

/** @returns lines, broken between words if possible */
function wrapped(text: string, widthPx: number, linesMax: number): string[] {
  const lines: string[] = [];
  for (const word of text.trim().split(/\s+/)) {
    const last = lines.at(-1);
    if (last !== undefined && widthOf(`${last} ${word}`) <= widthPx) lines[lines.length - 1] = `${last} ${word}`;
    else lines.push(cut(word, widthPx));
  }
  return lines.length <= linesMax ? lines : [...lines.slice(0, linesMax - 1), `${lines[linesMax - 1]} …`];
}
