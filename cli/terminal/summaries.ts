/** Formats summary-only grids and clusters for `grate hosts` and `grate status`. */
import { getSummaryAt, isSummaryLive } from "../../core/model/hosts/summary.js";
import type { SummariesStatus } from "../../core/wire/query-port/index.js";
import type { Store } from "../../viewer/client/store.js";
import { getTotal, type StoredSummaries } from "../../viewer/client/stored-summaries.js";
import { formatAge, formatTime, type OutputOptions } from "./output.js";
import { printable } from "./printable.js";
import { type Cell, formatTable, type TableColumn } from "./table.js";
import { wrap } from "./width.js";

/**
 * Formats one line for each summary-only grid or cluster. The lines are printed above the host table so that users can
 * see which grids and clusters have no hosts listed.
 */
export function formatSummaryLines({ summaries, nowMs }: Store, width: number): string[] {
  return [...summaries.values()].flatMap((entry) => {
    const line = `${printable(entry.name)} (${entry.kind}, summaries only): ${formatCounts(entry, nowMs)}`;
    return wrap(line, width);
  });
}

function formatCounts(summaries: StoredSummaries, nowMs: number): string {
  const { hostsUp, hostsDown } = summaries.summary;
  const hosts = hostsUp + hostsDown;
  if (!isSummaryLive(summaries, nowMs))
    return `0 of ${hosts} hosts up, silent for ${formatAge(nowMs, summaries.timeMs)}`;
  const cpus = getTotal(summaries.summary, "cpu_num");
  const load1 = getTotal(summaries.summary, "load_one");
  return [
    `${hostsUp} of ${hosts} hosts up`,
    ...(cpus === null ? [] : [`${cpus} CPUs`]),
    ...(load1 === null ? [] : [`load ${load1.toFixed(2)}`]),
  ].join(", ");
}

/** Converts the summaries for JSON output; unknown values are null. */
export function toPlainSummaries({ summaries, nowMs }: Store): Record<string, unknown>[] {
  return [...summaries.values()].map((entry) => {
    const summary = getSummaryAt(entry, nowMs);
    return {
      kind: entry.kind,
      name: entry.name,
      source: entry.source,
      state: isSummaryLive(entry, nowMs) ? "up" : "silent",
      lastReported: formatTime(entry.timeMs),
      hostsUp: summary.hostsUp,
      hostsDown: summary.hostsDown,
      cpus: getTotal(summary, "cpu_num"),
      load1: getTotal(summary, "load_one"),
    };
  });
}

/** Formats the number of hosts that are down, highlighted if it is not zero. */
export function formatDownCell({ hostsDown }: { readonly hostsDown: number }): Cell {
  return { text: String(hostsDown), tone: hostsDown > 0 ? "bad" : "plain" };
}

/** Formats the table of summary-only grids and clusters for `grate status`. */
export function formatSummariesTable(
  summaries: readonly SummariesStatus[],
  nowMs: number,
  options: OutputOptions,
): string[] {
  if (summaries.length === 0) return [];
  const columns: TableColumn<SummariesStatus>[] = [
    { title: "SUMMARIES ONLY", fit: "wrap", of: ({ name }) => name },
    { title: "KIND", of: ({ kind }) => kind },
    { title: "UP", align: "right", of: ({ hostsUp }) => hostsUp },
    { title: "DOWN", align: "right", of: formatDownCell },
    { title: "METRICS", align: "right", of: ({ metrics }) => metrics },
    { title: "LAST", align: "right", of: ({ timeMs }) => formatAge(nowMs, timeMs) },
    { title: "SOURCE", fit: "wrap", of: ({ source }) => source },
  ];
  return formatTable(columns, summaries, options);
}
