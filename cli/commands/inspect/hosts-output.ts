/** Output of `grate hosts`. */
import { compileHostPatterns } from "../../../core/config/host-pattern.js";
import { foldHosts } from "../../../core/model/hosts/host-list.js";
import type { HostState } from "../../../core/model/hosts/liveness.js";
import type { Store } from "../../../viewer/client/store.js";
import { formatOutage } from "../../terminal/outage.js";
import { formatAge, formatTime, type OutputOptions } from "../../terminal/output.js";
import { printable, printableJson } from "../../terminal/printable.js";
import type { Tone } from "../../terminal/style.js";
import { formatSummaryLines, toPlainSummaries } from "../../terminal/summaries.js";
import { formatTable, type TableColumn } from "../../terminal/table.js";
import { wrap } from "../../terminal/width.js";
import { type HostRow, listHostRows } from "./host-rows.js";

const TONES: Readonly<Record<HostState, Tone>> = Object.freeze({
  up: "good",
  unmeasured: "warning",
  down: "bad",
  unknown: "warning",
});
const NOT_MEASURING = "not measuring";

/**
 * Formats one line per host and per summary-only grid or cluster.
 * @param names patterns for the hosts to list; if empty, all hosts are listed, along with a summary of each cluster
 */
export function formatHosts(store: Store, options: OutputOptions, names: readonly string[] = []): string[] {
  const isAll = names.length === 0;
  const isListed = isAll ? () => true : compileHostPatterns(names);
  const rows = listHostRows(store).filter(({ host }) => isListed(host));
  if (options.json) {
    const hosts = rows.map(({ reportedMs, ...row }) => ({ ...row, reported: formatTime(reportedMs) }));
    return [printableJson({ now: formatTime(store.nowMs), hosts, summaries: toPlainSummaries(store) })];
  }
  const summaryOnlyLines = options.header && isAll ? formatSummaryLines(store, options.width) : [];
  if (rows.length === 0) {
    if (!isAll) return options.header ? ["no host matches"] : [];
    if (!options.header || summaryOnlyLines.length > 0) return summaryOnlyLines;
    return ['no hosts yet; "grate status" shows whether the sources are working'];
  }
  const clusters = [...store.clusters.keys()];
  const hasTemperatures = rows.some((row) => row.celsius !== null);
  const columns: TableColumn<HostRow>[] = [
    { title: "CLUSTER", fit: "wrap", isShown: clusters.length > 1, of: ({ cluster }) => cluster },
    { title: "HOST", fit: "wrap", of: ({ host }) => host },
    {
      title: "STATE",
      of: ({ state }) => ({ text: state === "unmeasured" ? NOT_MEASURING : state, tone: TONES[state] }),
    },
    { title: "AGE", align: "right", of: ({ reportedMs }) => formatAge(store.nowMs, reportedMs) },
    { title: "CPUS", align: "right", of: ({ cpus }) => formatCell(cpus, 0) },
    { title: "LOAD1", align: "right", of: ({ load1 }) => formatCell(load1, 2) },
    { title: "CPU%", align: "right", of: ({ cpuPercent }) => formatCell(cpuPercent, 0) },
    { title: "MEM%", align: "right", of: ({ memoryPercent }) => formatCell(memoryPercent, 0) },
    { title: "TEMP", align: "right", isShown: hasTemperatures, of: ({ celsius }) => formatCell(celsius, 0) },
  ];
  const summaries =
    options.header && isAll ? clusters.flatMap((name) => summarizeCluster(name, store, rows, options.width)) : [];
  return [...summaries, ...summaryOnlyLines, ...formatTable(columns, rows, options)];
}

function formatCell(value: number | null, decimals: number): string {
  return value === null ? "-" : value.toFixed(decimals);
}

function summarizeCluster(cluster: string, store: Store, rows: readonly HostRow[], width: number): string[] {
  const clusterRows = rows.filter((row) => row.cluster === cluster);
  const listByState = (label: string, wanted: HostState) => {
    const names = clusterRows.filter(({ state }) => state === wanted).map(({ host }) => printable(host));
    return names.length === 0 ? [] : [`${label}: ${foldHosts(names)}`];
  };
  const up = clusterRows.filter(({ state }) => state !== "down").length;
  const outage = formatOutage(store.clusters.get(cluster)?.sourceState ?? {}, store.nowMs);
  const ratio = `${up} of ${clusterRows.length}`;
  const counts = `${printable(cluster)}: ${outage === undefined ? `${ratio} hosts up` : `${outage}: ${ratio} up`}`;
  return wrap([counts, ...listByState("down", "down"), ...listByState(NOT_MEASURING, "unmeasured")].join(", "), width);
}
