/** `grate hosts`: one line for each host, and for each grid or cluster of which only a summary is known. */
import { hostTest } from "../../../core/config/host-pattern.js";
import { foldHosts } from "../../../core/model/hosts/host-list.js";
import type { HostState } from "../../../core/model/hosts/liveness.js";
import type { Store } from "../../../viewer/client/store.js";
import { formatAge, formatTime, type OutputOptions } from "../../terminal/output.js";
import { printable, printableJson } from "../../terminal/printable.js";
import type { Tone } from "../../terminal/style.js";
import { plainSummaries, summariesLines } from "../../terminal/summaries.js";
import { formatTable, type TableColumn, wrap } from "../../terminal/table.js";
import { unansweredText } from "../../terminal/unresponsive.js";
import { type HostRow, hostRows } from "./host-rows.js";

const TONES: Readonly<Record<HostState, Tone>> = Object.freeze({
  up: "good",
  unmeasured: "warning",
  down: "bad",
  unknown: "warning",
});
const NOT_MEASURING = "not measuring";

/** @param names patterns for the hosts to list; none: all hosts, with notes on each cluster @returns lines */
export function formatHosts(store: Store, options: OutputOptions, names: readonly string[] = []): string[] {
  const isAll = names.length === 0;
  const isListed = isAll ? () => true : hostTest(names);
  const rows = hostRows(store).filter(({ host }) => isListed(host));
  if (options.json) {
    const hosts = rows.map(({ reportedMs, ...row }) => ({ ...row, reported: formatTime(reportedMs) }));
    return [printableJson({ now: formatTime(store.nowMs), hosts, summaries: plainSummaries(store) })];
  }
  const reported = options.header && isAll ? summariesLines(store, options.width) : [];
  if (rows.length === 0) {
    if (!isAll) return options.header ? ["no host matches"] : [];
    if (!options.header || reported.length > 0) return reported;
    return ['no hosts yet; "grate status" shows whether the sources work'];
  }
  const clusters = [...store.clusters.keys()];
  const isWarm = rows.some((row) => row.celsius !== null);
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
    { title: "TEMP", align: "right", isShown: isWarm, of: ({ celsius }) => formatCell(celsius, 0) },
  ];
  const summaries =
    options.header && isAll ? clusters.flatMap((name) => summary(name, store, rows, options.width)) : [];
  return [...summaries, ...reported, ...formatTable(columns, rows, options)];
}

function formatCell(value: number | null, decimals: number): string {
  return value === null ? "-" : value.toFixed(decimals);
}

function summary(cluster: string, store: Store, rows: readonly HostRow[], width: number): string[] {
  const own = rows.filter((row) => row.cluster === cluster);
  const listed = (what: string, wanted: HostState) => {
    const names = own.filter(({ state }) => state === wanted).map(({ host }) => printable(host));
    return names.length === 0 ? [] : [`${what}: ${foldHosts(names)}`];
  };
  const up = own.filter(({ state }) => state !== "down").length;
  const unanswered = unansweredText(store.clusters.get(cluster)?.answer ?? {}, store.nowMs);
  const of = `${up} of ${own.length}`;
  const counts = `${printable(cluster)}: ${unanswered === undefined ? `${of} hosts up` : `${unanswered}: ${of} up`}`;
  return wrap([counts, ...listed("down", "down"), ...listed(NOT_MEASURING, "unmeasured")].join(", "), width);
}
