/** Formats tables for a terminal. Columns are sized to their content and shrink if the terminal is too narrow. */
import { getTextWidth, printable, truncate } from "./printable.js";
import { colorize, type Tone } from "./style.js";

export interface TableColumn<Row> {
  readonly title: string;
  readonly of: (row: Row) => string | number | Cell;
  readonly align?: "left" | "right";
  /**
   * How the column shrinks if the table is too wide: "cut" truncates the text with an ellipsis, and "wrap" breaks it
   * after a comma or space. Columns without this option keep their width.
   */
  readonly fit?: "cut" | "wrap";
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

/**
 * Formats rows as a table that fits the width if possible. Returns lines without line endings. Unsafe characters in
 * cells are escaped.
 */
export function formatTable<Row>(
  allColumns: readonly TableColumn<Row>[],
  rows: readonly Row[],
  options: TableOptions,
): string[] {
  const columns = allColumns.filter(({ isShown = true }) => isShown);
  const cells = rows.map((row) =>
    columns.map(({ of }) => {
      const cell = of(row);
      return typeof cell === "object" ? { ...cell, text: printable(cell.text) } : { text: printable(`${cell}`) };
    }),
  );
  const titles = options.header ? [columns.map((column): Cell => ({ text: column.title, tone: "quiet" }))] : [];
  const lines = [...titles, ...cells];
  const widths = fitWidths(columns, lines, options.width);
  return lines.flatMap((line) => formatLine(columns, line, widths, options.color));
}

type ColumnLayout = Pick<TableColumn<never>, "align" | "fit">;

function fitWidths(columns: readonly ColumnLayout[], lines: readonly (readonly Cell[])[], width: number): number[] {
  const widths = columns.map((_, i) =>
    lines.reduce((max, line) => Math.max(max, getTextWidth(line[i]?.text ?? "")), 0),
  );
  const gaps = COLUMN_GAP.length * (columns.length - 1);
  let excess = widths.reduce((sum, columnWidth) => sum + columnWidth, gaps) - width;
  // Shrink the widest column first.
  while (excess > 0) {
    const shrinkable = columns
      .map((_, i) => i)
      .filter((i) => columns[i]?.fit !== undefined && (widths[i] as number) > COLUMN_WIDTH_MIN)
      .sort((a, b) => (widths[b] as number) - (widths[a] as number));
    const [widest, second] = shrinkable;
    if (widest === undefined) break;
    const floor = Math.max(COLUMN_WIDTH_MIN, second === undefined ? 0 : (widths[second] as number) - 1);
    const step = Math.max(1, Math.min(excess, (widths[widest] as number) - floor));
    widths[widest] = (widths[widest] as number) - step;
    excess -= step;
  }
  return widths;
}

function formatLine(
  columns: readonly ColumnLayout[],
  line: readonly Cell[],
  widths: readonly number[],
  color: boolean,
) {
  const parts = columns.map((column, i) => {
    const text = line[i]?.text ?? "";
    const width = widths[i] as number;
    if (column.fit === "wrap") return wrap(text, width);
    return [column.fit === "cut" ? truncate(text, width) : text];
  });
  const height = Math.max(...parts.map((part) => part.length));
  return Array.from({ length: height }, (_, n) =>
    columns
      .map((column, i) => {
        const text = parts[i]?.[n] ?? "";
        const padding = " ".repeat(Math.max(0, (widths[i] as number) - getTextWidth(text)));
        const painted = colorize(text, line[i]?.tone ?? "plain", color);
        return column.align === "right" ? padding + painted : painted + padding;
      })
      .join(COLUMN_GAP)
      .trimEnd(),
  );
}

/**
 * Wraps text by breaking after spaces and commas. Always returns at least one line, and no line is wider than the
 * limit.
 */
export function wrap(text: string, limit: number): string[] {
  const parts: string[] = [];
  let line = "";
  const flush = () => {
    if (line.trimEnd() !== "") parts.push(line.trimEnd());
    line = "";
  };
  for (const word of text.split(/(?<=[ ,])/)) {
    if (getTextWidth((line + word).trimEnd()) > limit) flush();
    line += word;
    // A word that is wider than the column is broken mid-word.
    while (getTextWidth(line.trimEnd()) > limit) {
      const head = truncate(line, limit + 1).slice(0, -1);
      if (head === "") break;
      parts.push(head);
      line = line.slice(head.length);
    }
  }
  flush();
  return parts.length > 0 ? parts : [""];
}
