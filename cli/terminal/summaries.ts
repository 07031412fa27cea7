/** Grids and clusters of which only summaries are known, for `grate hosts` and `grate status`. */
import { isSummaryLive, summaryAt } from "../../core/model/hosts/summary.js";
import type { SummariesStatus } from "../../core/wire/query-port/index.js";
import type { Store } from "../../viewer/client/store.js";
import { type StoredSummaries, totalOf } from "../../viewer/client/stored-summaries.js";
import { formatAge, formatTime, type OutputOptions } from "./output.js";
import { printable } from "./printable.js";
import { type Cell, formatTable, type TableColumn, wrap } from "./table.js";

/** One line for each, printed above the hosts, so that users see where no hosts are listed. */
export function summariesLines({ summaries, nowMs }: Store, width: number): string[] {
  return [...summaries.values()].flatMap((one) => {
    const words = `${printable(one.name)} (${one.kind}, only summaries are known): ${countsOf(one, nowMs)}`;
    return wrap(words, width);
  });
}

function countsOf(summaries: StoredSummaries, nowMs: number): string {
  const { hostsUp, hostsDown } = summaries.summary;
  const hosts = hostsUp + hostsDown;
  if (!isSummaryLive(summaries, nowMs))
    return `0 of ${hosts} hosts up, silent for ${formatAge(nowMs, summaries.timeMs)}`;
  const cpus = totalOf(summaries.summary, "cpu_num");
  const load1 = totalOf(summaries.summary, "load_one");
  return [
    `${hostsUp} of ${hosts} hosts up`,
    ...(cpus === null ? [] : [`${cpus} CPUs`]),
    ...(load1 === null ? [] : [`load ${load1.toFixed(2)}`]),
  ].join(", ");
}

/** For JSON; unknown values are null. */
export function plainSummaries({ summaries, nowMs }: Store): Record<string, unknown>[] {
  return [...summaries.values()].map((one) => {
    const summary = summaryAt(one, nowMs);
    return {
      kind: one.kind,
      name: one.name,
      source: one.source,
      state: isSummaryLive(one, nowMs) ? "up" : "silent",
      lastReported: formatTime(one.timeMs),
      hostsUp: summary.hostsUp,
      hostsDown: summary.hostsDown,
      cpus: totalOf(summary, "cpu_num"),
      load1: totalOf(summary, "load_one"),
    };
  });
}

export function downCell({ hostsDown }: { readonly hostsDown: number }): Cell {
  return { text: String(hostsDown), tone: hostsDown > 0 ? "bad" : "plain" };
}

/** A block of `grate status`. */
export function summariesTable(summaries: readonly SummariesStatus[], nowMs: number, options: OutputOptions): string[] {
  if (summaries.length === 0) return [];
  const columns: TableColumn<SummariesStatus>[] = [
    { title: "ONLY SUMMARIES", fit: "wrap", of: ({ name }) => name },
    { title: "KIND", of: ({ kind }) => kind },
    { title: "UP", align: "right", of: ({ hostsUp }) => hostsUp },
    { title: "DOWN", align: "right", of: downCell },
    { title: "METRICS", align: "right", of: ({ metrics }) => metrics },
    { title: "LAST", align: "right", of: ({ timeMs }) => formatAge(nowMs, timeMs) },
    { title: "SOURCE", fit: "wrap", of: ({ source }) => source },
  ];
  return formatTable(columns, summaries, options);
}
