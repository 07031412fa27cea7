/** Computes the pixel layout of a cluster's hosts: bands of lines in the carpet, and the cells beside them. */
import { CHART_VALUES_MAX } from "../../../../api/chart.js";
import type { Block } from "./blocks.js";

export interface Band extends Block {
  readonly topPx: number;
  readonly heightPx: number;
  /** Height of each cell. */
  readonly cellPx: number;
  /** Height available for the band's name, down to the next name; 0 if a taller neighbouring band needs the space. */
  readonly namePx: number;
}

export interface Layout {
  readonly bands: readonly Band[];
  readonly heightPx: number;
  /**
   * Number of hosts that share a line. If there are more hosts than lines, each line shows the highest value among its
   * hosts.
   */
  readonly hostsPerLine: number;
  /** Number of cells per row. If 1, each cell is beside its line and has room for a name and value. */
  readonly columns: number;
  readonly hasText: boolean;
}

/**
 * Maximum number of lines. In larger clusters, several hosts share a line, unless the racks need more height than this
 * anyway.
 */
const LINES_MAX = 1_000;
/** Maximum cluster size for which each host's line is tall enough to hold text. */
const LISTED_MAX = 32;
const LISTED_PX = 20;
const LINE_PX_MIN = 3;
/** Minimum band height, which leaves room for the rack name. */
const BAND_PX_MIN = 20;
/** Height of the smallest line of text. */
const NAME_PX_MIN = 14;
export const CELL_GAP_PX = 2;
/** Minimum cell width and height needed to fit a three-digit number. */
const TEXT_PX_MIN = 20;
const CELL_PX_MAX = 32;

export interface AvailableSpace {
  /** Width of the cells beside the carpet. */
  readonly gridPx: number;
  /** Height to fill; if absent, the height depends on the number of hosts. */
  readonly heightPx?: number | undefined;
  /** Minimum line height for clusters of up to 240 hosts; defaults to the height that a host's cell needs. */
  readonly linePxMin?: number;
}

/**
 * Computes the positions and sizes of the bands and their cells to fit the available space.
 * @param textPx width of the longest cell label
 */
export function computeLayout(blocks: readonly Block[], room: AvailableSpace, textPx: number): Layout {
  const { gridPx, heightPx, linePxMin = LINE_PX_MIN } = room;
  const count = blocks.reduce((sum, { hosts }) => sum + hosts.length, 0);
  const largest = Math.max(1, ...blocks.map(({ hosts }) => hosts.length));
  const gapPx = heightPx === undefined ? (blocks.length > 12 ? 6 : 12) : Math.min(8, heightPx / blocks.length / 6);
  const freePx = heightPx === undefined ? undefined : Math.max(1, heightPx - gapPx * (blocks.length - 1));
  const linesMax =
    freePx === undefined ? Math.max(LINES_MAX, blocks.length * BAND_PX_MIN) : Math.min(LINES_MAX, freePx);
  const hostsPerLine = Math.max(1, Math.ceil(count / linesMax));
  const lines = blocks.reduce((sum, { hosts }) => sum + Math.ceil(hosts.length / hostsPerLine), 0);
  const linePx = freePx === undefined ? chooseLineHeight(count, linePxMin) : freePx / lines;
  const minPx = freePx === undefined ? BAND_PX_MIN : 0;
  const getBandHeight = (hosts: number) => Math.max(minPx, Math.ceil(hosts / hostsPerLine) * linePx);
  const { columns, hasText } = chooseCellGrid(largest, gridPx, getBandHeight(largest), textPx);
  const cellPxMax = freePx === undefined ? CELL_PX_MAX : freePx;
  let topPx = 0;
  const bands = blocks.map((block) => {
    const heightPx = getBandHeight(block.hosts.length);
    const rows = Math.ceil(block.hosts.length / columns);
    const cellPx = Math.min(cellPxMax, (heightPx + CELL_GAP_PX) / rows - CELL_GAP_PX);
    const band = { ...block, topPx, heightPx, cellPx };
    topPx += heightPx + gapPx;
    return band;
  });
  return { bands: withNames(bands, topPx), heightPx: Math.max(0, topPx - gapPx), hostsPerLine, columns, hasText };
}

/** Allocates space for each band's name, which is shown either in full or not at all. */
function withNames(bands: readonly Omit<Band, "namePx">[], endPx: number): Band[] {
  const nameTops: number[] = [];
  for (const { topPx } of bands.toSorted((a, b) => b.heightPx - a.heightPx)) {
    if ([...nameTops, endPx].every((other) => Math.abs(other - topPx) >= NAME_PX_MIN)) nameTops.push(topPx);
  }
  return bands.map((band) => {
    const nextPx = Math.min(endPx, ...nameTops.filter((topPx) => topPx > band.topPx));
    return { ...band, namePx: nameTops.includes(band.topPx) ? nextPx - band.topPx : 0 };
  });
}

function chooseLineHeight(count: number, linePxMin: number): number {
  if (count <= LISTED_MAX) return LISTED_PX;
  if (count <= 240) return Math.max(linePxMin, Math.round(400 / count));
  return count <= 450 ? 2 : 1;
}

function chooseCellGrid(count: number, widthPx: number, heightPx: number, textPx: number) {
  if (heightPx / count >= LISTED_PX) return { columns: 1, hasText: true };
  const countColumns = (cellPx: number) =>
    Math.ceil(count / Math.max(1, Math.floor((heightPx + CELL_GAP_PX) / cellPx)));
  const [high, low] = [countColumns(30), countColumns(TEXT_PX_MIN)];
  // Numbers are easiest to find in rows of ten.
  for (const columns of [low <= 10 ? Math.min(10, high) : high, low]) {
    const isWide = (widthPx + CELL_GAP_PX) / columns - CELL_GAP_PX >= Math.max(TEXT_PX_MIN, textPx);
    if (isWide && heightPx >= NAME_PX_MIN) return { columns, hasText: true };
  }
  const rows = Math.max(1, Math.round(Math.sqrt((count * heightPx) / widthPx)));
  return { columns: Math.ceil(count / rows), hasText: false };
}

/** Returns the index of the host at a vertical position, or undefined if the position is between two bands. */
export function findHostAt({ bands, hostsPerLine }: Layout, yPx: number): number | undefined {
  const band = bands.find(({ topPx, heightPx }) => yPx >= topPx && yPx < topPx + heightPx);
  if (band === undefined) return undefined;
  const lines = Math.ceil(band.hosts.length / hostsPerLine);
  return band.hosts[Math.floor(((yPx - band.topPx) / band.heightPx) * lines) * hostsPerLine];
}

/** Returns the position and height of a host's line, or undefined if the host is not shown. */
export function findHostLine(
  { bands, hostsPerLine }: Layout,
  host: number,
): { topPx: number; heightPx: number } | undefined {
  for (const { hosts, topPx, heightPx } of bands) {
    const index = hosts.indexOf(host);
    if (index < 0) continue;
    const linePx = heightPx / Math.ceil(hosts.length / hostsPerLine);
    return { topPx: topPx + Math.floor(index / hostsPerLine) * linePx, heightPx: linePx };
  }
  return undefined;
}

/**
 * Shortens host names to the numbers that distinguish them: 001 and 002 for cn001.example.org and cn002.example.org. If
 * the names follow different patterns, it uses the last number in each name, and falls back to the full names.
 */
export function shortenNames(hosts: readonly string[]): string[] {
  const start = findCommonPrefix(hosts).replace(/\d+$/, "");
  const end = findCommonPrefix(hosts.map(reverse)).replace(/\d+$/, "").length;
  const rest = hosts.map((host) => host.slice(start.length, host.length - end));
  if (rest.every((text) => /^\d+$/.test(text))) return rest;
  const numbers = hosts.map((host) => /(\d+)\D*$/.exec(host)?.[1]);
  return numbers.every((text) => text !== undefined) ? numbers : [...hosts];
}

function findCommonPrefix([first = "", ...others]: readonly string[]): string {
  let length = first.length;
  for (const other of others) while (!other.startsWith(first.slice(0, length))) length--;
  return first.slice(0, length);
}

const reverse = (text: string) => [...text].reverse().join("");

/** Minimum interval between columns, which matches how often new values arrive. */
const INTERVAL_MS_MIN = 15_000;
const COLUMNS_MAX = 400;
/**
 * Fraction of the per-response value limit to use for current hosts. The rest is reserved for hosts that have left the
 * cluster.
 */
const FILL_RATIO = 0.8;

/**
 * Returns the minimum time between two columns. Current values arrive on the live stream, so the history is requested
 * only when a new column is due.
 * @param hosts number of hosts; very large clusters get fewer columns
 */
export function getHistoryIntervalMs(hosts: number, lengthMs: number): number {
  const columns = Math.min(COLUMNS_MAX, (FILL_RATIO * CHART_VALUES_MAX) / hosts);
  return Math.max(INTERVAL_MS_MIN, lengthMs / columns);
}
