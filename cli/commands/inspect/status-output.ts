/** Output of `grate status`: the state of the collector, its sources, clusters, stores and receivers. */

import type { ReceiverStatus, SourceHealth, SourceState, StoreStatus } from "../../../core/model/hosts/source.js";
import { formatDuration } from "../../../core/model/util/duration.js";
import type { CollectorReport } from "../../terminal/collector-report.js";
import { formatOutage } from "../../terminal/outage.js";
import { formatAge, formatTime, type OutputOptions, pluralize } from "../../terminal/output.js";
import { printable, printableJson } from "../../terminal/printable.js";
import type { Tone } from "../../terminal/style.js";
import { formatDownCell, formatSummariesTable } from "../../terminal/summaries.js";
import { type Cell, formatTable, type TableColumn } from "../../terminal/table.js";
import { wrap } from "../../terminal/width.js";

const TONES: Readonly<Record<SourceState, Tone>> = Object.freeze({
  starting: "warning",
  ok: "good",
  failing: "bad",
  stopped: "quiet",
});

/**
 * The note shown when no control token is available. Errors are hidden in that case, so the collector could otherwise
 * appear healthy.
 */
const NO_TOKEN_NOTE =
  "NOTE: errors are shown only to users who can read the token in the collector's state directory (--state)";

/** Formats the collector's report as lines of text or JSON. */
export function formatStatus(report: CollectorReport, options: OutputOptions): string[] {
  if (options.json) return [printableJson(toPlainReport(report))];
  // Use the collector's clock, which may differ from ours.
  const nowMs = report.startedMs + report.uptimeMs;
  const blocks = [
    options.header ? formatOverview(report, options.width) : [],
    formatSources(report, nowMs, options),
    formatClusters(report, nowMs, options),
    formatSummariesTable(report.summaries ?? [], nowMs, options),
    options.header ? formatStores(report, options) : [],
    options.header ? formatReceivers(report, options) : [],
    options.header ? formatTriggersWithoutData(report, options.width) : [],
  ].filter((block) => block.length > 0);
  return blocks.flatMap((block, i) => (i > 0 && options.header ? ["", ...block] : block));
}

function formatOverview(report: CollectorReport, width: number): string[] {
  const uptime = formatDuration(Math.floor(report.uptimeMs / 1_000) * 1_000).replace(/^0ms$/, "0s");
  return [
    printable(`grate ${report.version}, up ${uptime}, frame ${report.frame}`),
    ...(report.faults === undefined ? [NO_TOKEN_NOTE] : []),
    ...(report.faults ?? []).map((problem) => printable(`ERROR: ${problem}`)),
    ...(report.notes ?? []).map((note) => printable(`NOTE: ${note}`)),
  ].flatMap((line) => wrap(line, width));
}

function formatSources(report: CollectorReport, nowMs: number, options: OutputOptions): string[] {
  if (report.sources.length === 0) return options.header ? ["no sources"] : [];
  const formatMessage = ({ message, address, skewMs }: SourceHealth) =>
    [message || address, formatSkew(skewMs)].filter((part) => part !== "").join("; ");
  const columns: TableColumn<SourceHealth>[] = [
    { title: "SOURCE", of: ({ name }) => name },
    { title: "STATE", of: ({ state }) => ({ text: state, tone: TONES[state] }) },
    { title: "LAST", align: "right", of: ({ lastFrameMs }) => formatAge(nowMs, lastFrameMs) },
    { title: "FRAMES", align: "right", of: ({ frames }) => frames },
    { title: "FAILED", align: "right", of: ({ failures }) => failures },
    { title: "BAD", align: "right", of: ({ malformed }) => malformed },
    { title: "MESSAGE", fit: "wrap", of: formatMessage },
  ];
  return formatTable(columns, report.sources, options);
}

/**
 * Describes a source's clock skew. Skew does not affect stored timestamps, but it does affect the logs on the source's
 * machine.
 */
function formatSkew(skewMs: number): string {
  if (skewMs === 0) return "";
  return `its clock is ${formatDuration(Math.abs(skewMs))} ${skewMs > 0 ? "ahead" : "behind"}`;
}

function formatClusters(report: CollectorReport, nowMs: number, options: OutputOptions): string[] {
  if (report.clusters.length === 0) {
    const hasNoSummaries = (report.summaries ?? []).length === 0;
    return options.header && hasNoSummaries ? ["no clusters yet"] : [];
  }
  const hasUnknown = report.clusters.some(({ hostsUnknown }) => hostsUnknown > 0);
  const columns: TableColumn<CollectorReport["clusters"][number]>[] = [
    { title: "CLUSTER", fit: "wrap", of: ({ name }) => name },
    { title: "UP", align: "right", of: ({ hostsUp }) => hostsUp },
    { title: "DOWN", align: "right", of: formatDownCell },
    { title: "UNKNOWN", align: "right", isShown: hasUnknown, of: ({ hostsUnknown }) => hostsUnknown },
    { title: "METRICS", align: "right", of: ({ metrics }) => metrics },
    { title: "LAST", align: "right", of: ({ frameTimeMs }) => formatAge(nowMs, frameTimeMs) },
  ];
  const outages = report.clusters.flatMap((cluster) => {
    const text = options.header ? formatOutage(cluster, nowMs) : undefined;
    return text === undefined ? [] : wrap(printable(`${cluster.name}: ${text}`), options.width);
  });
  return [...formatTable(columns, report.clusters, options), ...outages];
}

/**
 * Maximum storage lag that is considered normal. Samples usually stay in memory for up to ten minutes before they are
 * stored.
 */
const NORMAL_LAG_MS = 15 * 60_000;

/**
 * Formats the table of stores. Like the table of receivers, it is omitted with --no-header; scripts that need this data
 * should use --json.
 */
function formatStores({ stores }: CollectorReport, options: OutputOptions): string[] {
  if (stores.length === 0) return [];
  const formatLag = ({ isFailing, behindMs }: StoreStatus) =>
    behindMs <= (isFailing ? 0 : NORMAL_LAG_MS) ? "-" : formatDuration(Math.ceil(behindMs / 1_000) * 1_000);
  const columns: TableColumn<StoreStatus>[] = [
    { title: "STORE", of: ({ name }) => name },
    { title: "STATE", of: formatState },
    { title: "BEHIND", align: "right", of: formatLag },
  ];
  return formatTable(columns, stores, options);
}

function formatReceivers({ receivers }: CollectorReport, options: OutputOptions): string[] {
  if (receivers.length === 0) return [];
  const columns: TableColumn<ReceiverStatus>[] = [
    { title: "RECEIVER", of: ({ name }) => name },
    {
      title: "STATE",
      of: (receiver) => (receiver.isUntested ? { text: "untested", tone: "quiet" } : formatState(receiver)),
    },
    { title: "QUEUED", align: "right", of: ({ queued }) => queued },
  ];
  return formatTable(columns, receivers, options);
}

function formatTriggersWithoutData({ triggersWithoutData: names = [] }: CollectorReport, width: number): string[] {
  if (names.length === 0) return [];
  const what = `no data for ${pluralize(names.length, "trigger")}, which cannot fire: ${printable(names.join(", "))}`;
  return [what, '"grate triggers" names the missing metrics'].flatMap((line) => wrap(line, width));
}

function formatState({ isFailing }: { readonly isFailing: boolean }): Cell {
  return isFailing ? { text: "failing", tone: TONES.failing } : { text: "ok", tone: TONES.ok };
}

function toPlainReport(report: CollectorReport): Record<string, unknown> {
  const { startedMs, uptimeMs, sources, clusters, summaries = [], ...rest } = report;
  return {
    ...rest,
    started: formatTime(startedMs),
    uptimeSeconds: Math.floor(uptimeMs / 1_000),
    sources: sources.map(({ lastFrameMs, ...source }) => ({ ...source, lastFrame: formatTime(lastFrameMs) })),
    clusters: clusters.map(({ frameTimeMs, answeredMs, ...cluster }) => ({
      ...cluster,
      frameTime: formatTime(frameTimeMs),
      ...(answeredMs !== undefined && { answered: formatTime(answeredMs) }),
    })),
    summaries: summaries.map(({ timeMs, ...summary }) => ({ ...summary, lastReported: formatTime(timeMs) })),
  };
}
