/** CSV export for spreadsheets, following RFC 4180. */
import type { Values } from "../../core/chart/paths.js";
import type { Steps } from "../api/chart.js";

type Cell = string | number | null;

/** Formats rows as CSV. Text that a spreadsheet would interpret as a formula is escaped. */
export function formatCsv(rows: readonly (readonly Cell[])[], lineEnd = "\r\n"): string {
  return rows.map((row) => `${row.map(formatCell).join(",")}${lineEnd}`).join("");
}

/** Formats values as CSV, with a row for each step in the time range and a column for each list of values. */
export function formatValuesCsv(
  { startMs, stepMs, count }: Steps,
  { fromMs, toMs }: { readonly fromMs: number; readonly toMs: number },
  columns: readonly { readonly name: string; readonly values: Values }[],
): string {
  const rows = Array.from({ length: count }, (_, i) => {
    const timeMs = startMs + i * stepMs;
    const isShown = timeMs >= fromMs && timeMs <= toMs;
    return isShown ? [[new Date(timeMs).toISOString(), ...columns.map(({ values }) => values[i] ?? null)]] : [];
  });
  return formatCsv([["time", ...columns.map(({ name }) => name)], ...rows.flat()]);
}

function formatCell(cell: Cell): string {
  if (cell === null) return "";
  if (typeof cell === "number") return String(cell);
  // Prevent untrusted names from being interpreted as formulas.
  const text = /^[=+\-@\t\r]/.test(cell) ? `'${cell}` : cell;
  return /[",\r\n]/.test(text) ? `"${text.replaceAll('"', '""')}"` : text;
}
