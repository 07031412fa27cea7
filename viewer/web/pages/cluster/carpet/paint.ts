/**
 * Paints the carpet into a pixel buffer: one line per host, one column per step. This module does not use the DOM, so
 * it can be tested without a browser.
 */
import type { Span } from "../../../time/range.js";
import { DOWN, type History, PLANNED_DOWN, UNKNOWN } from "./codes.js";
import type { Band } from "./layout.js";

/** The colour for each code, in canvas byte order (ABGR). */
export interface Palette {
  readonly solid: Uint32Array;
  /** Colour of the stripes or dots drawn over the solid colour; 0 for none. */
  readonly marks: Uint32Array;
}

export interface PaintOptions {
  /** The result of computeCodes: `width` codes per host. */
  readonly codes: Uint8Array;
  readonly width: number;
  readonly columns: Uint16Array;
  readonly hostsPerLine: number;
  readonly palette: Palette;
  /** Device pixels per CSS pixel. */
  readonly density: number;
}

const STRIPE_PX = 6;
/** Minimum line height at which lines are separated by gaps. */
const GAP_LINE_PX = 6;

/**
 * Maps each pixel, from left to right, to the nearest step. Pixels after the last step show the current values.
 * @param isLive whether the visible range ends now
 */
export function mapPixelsToSteps(
  { startMs, stepMs, count }: History,
  { fromMs, toMs }: Span,
  widthPx: number,
  isLive: boolean,
) {
  const msPerPx = (toMs - fromMs) / widthPx;
  return Uint16Array.from({ length: widthPx }, (_, x) => {
    const step = Math.round((fromMs + (x + 0.5) * msPerPx - startMs) / stepMs);
    return step < -1 || (step >= count && !isLive) ? count + 1 : Math.min(Math.max(0, step), count);
  });
}

/**
 * Paints the lines of one band into the pixel buffer.
 * @param pixels the whole carpet, in rows from top to bottom; reused, because allocating it takes longer than painting
 * @param left first column to paint
 */
export function paintBand(pixels: Uint32Array, band: Band, options: PaintOptions, left = 0): void {
  const { codes, width, columns, hostsPerLine, palette, density } = options;
  const widthPx = columns.length;
  // The extra entry stays blank and is used for times without data.
  const line = new Uint8Array(width + 1);
  const shades = new Uint32Array(width + 1);
  const { hosts, heightPx, topPx } = band;
  const lines = Math.ceil(hosts.length / hostsPerLine);
  const linePx = (heightPx / lines) * density;
  const gapPx = linePx >= GAP_LINE_PX * density ? Math.round(density) : 0;
  for (let i = 0; i < lines; i++) {
    const isMarked = fillLine(hosts, i * hostsPerLine, hostsPerLine, codes, width, line, shades, palette);
    const top = Math.round(topPx * density + i * linePx);
    const bottom = Math.min(pixels.length / widthPx, Math.round(topPx * density + (i + 1) * linePx) - gapPx);
    if (bottom <= top) continue;
    const first = top * widthPx;
    for (let x = left; x < widthPx; x++) pixels[first + x] = shades[columns[x] as number] as number;
    for (let y = top + 1; y < bottom; y++) pixels.copyWithin(y * widthPx + left, first + left, first + widthPx);
    if (isMarked) paintMarks(pixels, line, columns, palette, top, bottom, density);
  }
}

/**
 * Fills in the code that a line shows at each step.
 * @returns whether the line contains stripes or dots
 */
function fillLine(
  hosts: readonly number[],
  from: number,
  count: number,
  codes: Uint8Array,
  width: number,
  line: Uint8Array,
  shades: Uint32Array,
  { solid, marks }: Palette,
): boolean {
  line.fill(0);
  for (let i = from; i < from + count && i < hosts.length; i++) {
    const start = (hosts[i] as number) * width;
    for (let step = 0; step < width; step++) {
      const code = codes[start + step] as number;
      if (code > (line[step] as number)) line[step] = code;
    }
  }
  let isMarked = false;
  for (let step = 0; step <= width; step++) {
    const code = line[step] as number;
    shades[step] = solid[code] as number;
    if (marks[code] !== 0) isMarked = true;
  }
  return isMarked;
}

function paintMarks(
  pixels: Uint32Array,
  line: Uint8Array,
  columns: Uint16Array,
  { marks }: Palette,
  top: number,
  bottom: number,
  density: number,
): void {
  const widthPx = columns.length;
  for (let x = 0; x < widthPx; x++) {
    const code = line[columns[x] as number] as number;
    const mark = marks[code] as number;
    if (mark === 0) continue;
    for (let y = top; y < bottom; y++) {
      if (isOnMark(code, Math.floor(x / density), Math.floor(y / density))) pixels[y * widthPx + x] = mark;
    }
  }
}

/**
 * Returns whether a pixel is part of a code's pattern. Stripes slant one way for hosts that are down and the other way
 * for planned downtime, so the two are distinguishable without colour.
 */
function isOnMark(code: number, x: number, y: number): boolean {
  if (code === DOWN) return (x + y) % STRIPE_PX < 2;
  if (code === PLANNED_DOWN) return (((x - y) % STRIPE_PX) + STRIPE_PX) % STRIPE_PX < 1;
  return code === UNKNOWN && x % 4 === 0 && y % 2 === 0;
}
