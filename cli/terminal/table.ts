/** Formats tables for a terminal. Columns are sized to their content and shrink if the terminal is too narrow. */
import { getTextWidth, printable } from "./printable.js";
import { colorize, type Tone } from "./style.js";
import { splitWords, wrap } from "./width.js";

export interface TableColumn<Row> {
  readonly title: string;
  readonly of: (row: Row) => string | number | Cell;
  readonly align?: "left" | "right";
  /** Allows the column to wrap after a comma or space if the table is too wide. Other columns keep their width. */
  readonly fit?: "wrap";
  /** Whether the column is shown. Defaults to true. */
  readonly isShown?: boolean;
}

export interface Cell {
  readonly text: string;
  readonly tone?: Tone;
}

export interface TableOptions {
  readonly width: number;
  readonly header: boolean;
  readonly color: boolean;
}

const COLUMN_GAP = "  ";
/** Columns do not shrink below this width. */
const COLUMN_WIDTH_MIN = 12;
/** Words up to this width, such as host and trigger names, are not split to make a column narrower. */
const WORD_WIDTH_MAX = 40;
const DETAIL_INDENT = "  ";

/** A column with its escaped cells. */
interface MeasuredColumn extends Pick<TableColumn<never>, "title" | "align"> {
  readonly cells: readonly Cell[];
  /** The width at which no cell wraps. */
  readonly widthMax: number;
  readonly widthMin: number;
}

/**
 * Formats rows as a table that fits the width without losing any text. If the table is too wide, its cells wrap, and
 * its widest columns move below their rows if that takes fewer lines. Returns lines without line endings. Unsafe
 * characters in cells are escaped.
 */
export function formatTable<Row>(
  allColumns: readonly TableColumn<Row>[],
  rows: readonly Row[],
  options: TableOptions,
): string[] {
  const columns = allColumns.filter(({ isShown = true }) => isShown).map((column) => measure(column, rows, options));
  if (sumWidths(columns.map(({ widthMax }) => widthMax)) <= options.width) return layOut(columns, [], options);
  // The first column identifies the row, and a column without a title could not be labelled.
  const movable = columns.filter(({ title }, i) => i > 0 && title !== "").sort((a, b) => b.widthMax - a.widthMax);
  let best: string[] | undefined;
  for (let count = 0; count <= movable.length; count++) {
    const moved = movable.slice(0, count);
    const kept = columns.filter((column) => !moved.includes(column));
    if (count < movable.length && sumWidths(kept.map(({ widthMin }) => widthMin)) > options.width) continue;
    const details = columns.filter((column) => moved.includes(column));
    const lines = layOut(kept, details, options);
    if (best === undefined || lines.length < best.length) best = lines;
  }
  return best ?? [];
}

function measure<Row>(column: TableColumn<Row>, rows: readonly Row[], { header }: TableOptions): MeasuredColumn {
  const cells = rows.map((row) => {
    const cell = column.of(row);
    return typeof cell === "object" ? { ...cell, text: printable(cell.text) } : { text: printable(`${cell}`) };
  });
  const texts = [...(header ? [column.title] : []), ...cells.map(({ text }) => text)];
  const widthMax = getWidest(texts);
  if (column.fit === undefined) return { ...column, cells, widthMax, widthMin: widthMax };
  const wordWidth = Math.min(WORD_WIDTH_MAX, getWidest(texts.flatMap(splitWords).map((word) => word.trimEnd())));
  return { ...column, cells, widthMax, widthMin: Math.min(widthMax, Math.max(COLUMN_WIDTH_MIN, wordWidth)) };
}

const getWidest = (texts: readonly string[]) => texts.reduce((max, text) => Math.max(max, getTextWidth(text)), 0);

const sumWidths = (widths: readonly number[]) =>
  widths.reduce((sum, width) => sum + width, COLUMN_GAP.length * (widths.length - 1));

/** Formats `columns` side by side, and the cells of `details` on labelled lines below each row. */
function layOut(columns: readonly MeasuredColumn[], details: readonly MeasuredColumn[], options: TableOptions) {
  const widths = fitWidths(columns, options.width);
  const formatCells = (getCell: (column: MeasuredColumn) => Cell | undefined) =>
    formatRow(columns, columns.map(getCell), widths, options.color);
  const labelWidth = getWidest(details.map(({ title }) => `${title}: `));
  const rows = (columns[0]?.cells ?? []).flatMap((_, row) => [
    ...formatCells(({ cells }) => cells[row]),
    ...details.flatMap(({ title, cells }) => formatDetail(title, labelWidth, cells[row], options)),
  ]);
  return options.header ? [...formatCells(({ title }) => ({ text: title, tone: "quiet" })), ...rows] : rows;
}

/** Returns the width of each column, after shrinking the widest columns until the table fits. */
function fitWidths(columns: readonly MeasuredColumn[], width: number): number[] {
  const getWidths = (limit: number) =>
    columns.map(({ widthMin, widthMax }) => Math.min(width, widthMax, Math.max(widthMin, limit)));
  let limit = Math.min(width, Math.max(0, ...columns.map(({ widthMax }) => widthMax)));
  while (limit > 0 && sumWidths(getWidths(limit)) > width) limit--;
  return getWidths(limit);
}

function formatRow(
  columns: readonly MeasuredColumn[],
  cells: readonly (Cell | undefined)[],
  widths: readonly number[],
  color: boolean,
): string[] {
  const parts = cells.map((cell, i) => wrap(cell?.text ?? "", widths[i] as number));
  const height = Math.max(...parts.map((part) => part.length));
  return Array.from({ length: height }, (_, n) =>
    columns
      .map((column, i) => {
        const text = parts[i]?.[n] ?? "";
        const padding = " ".repeat(Math.max(0, (widths[i] as number) - getTextWidth(text)));
        const painted = colorize(text, cells[i]?.tone ?? "plain", color);
        return column.align === "right" ? padding + painted : painted + padding;
      })
      .join(COLUMN_GAP)
      .trimEnd(),
  );
}

function formatDetail(title: string, labelWidth: number, cell: Cell | undefined, { width, color }: TableOptions) {
  if (cell === undefined || cell.text === "") return [];
  // Only the built-in titles are upper case. Others, such as the labels of a query, are case-sensitive.
  const label = `${title === title.toUpperCase() ? title.toLowerCase() : title}:`.padEnd(labelWidth);
  return wrap(cell.text, Math.max(1, width - DETAIL_INDENT.length - labelWidth)).map((text, i) => {
    const prefix = i === 0 ? colorize(label, "quiet", color) : " ".repeat(labelWidth);
    return DETAIL_INDENT + prefix + colorize(text, cell.tone ?? "plain", color);
  });
}
