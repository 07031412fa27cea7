/** Output of `grate status`: the state of the collector, its sources, clusters, stores and receivers. */

import type { ReceiverStatus, SourceHealth, SourceState, StoreStatus } from "../../../core/model/hosts/source.js";
import { formatDuration } from "../../../core/model/util/duration.js";
import type { CollectorReport } from "../../terminal/collector-report.js";
import { formatAge, formatTime, type OutputOptions } from "../../terminal/output.js";
import { printable, printableJson } from "../../terminal/printable.js";
import type { Tone } from "../../terminal/style.js";
import { downCell, summariesTable } from "../../terminal/summaries.js";
import { type Cell, formatTable, type TableColumn, wrap } from "../../terminal/table.js";
import { unansweredText } from "../../terminal/unresponsive.js";

const TONES: Readonly<Record<SourceState, Tone>> = Object.freeze({
  starting: "warning",
  ok: "good",
  failing: "bad",
  stopped: "quiet",
});

/** Without this note, missing errors would look like a healthy collector. */
const WITHOUT_TOKEN =
  "NOTE: errors are shown only to users who can read the token in the collector's state directory (--state)";

/** @returns lines */
export function formatStatus(report: CollectorReport, options: OutputOptions): string[] {
  if (options.json) return [printableJson(plain(report))];
  // Uses the collector's clock, which may differ from ours.
  const nowMs = report.startedMs + report.uptimeMs;
  const blocks = [
    options.header ? facts(report, options.width) : [],
    sources(report, nowMs, options),
    clusters(report, nowMs, options),
    summariesTable(report.summaries ?? [], nowMs, options),
    options.header ? stores(report, options) : [],
    options.header ? receivers(report, options) : [],
  ].filter((block) => block.length > 0);
  return blocks.flatMap((block, i) => (i > 0 && options.header ? ["", ...block] : block));
}

function facts(report: CollectorReport, width: number): string[] {
  const up = formatDuration(Math.floor(report.uptimeMs / 1_000) * 1_000).replace(/^0ms$/, "0s");
  return [
    printable(`grate ${report.version}, up ${up}, frame ${report.frame}`),
    ...(report.faults === undefined ? [WITHOUT_TOKEN] : []),
    ...(report.faults ?? []).map((fault) => printable(`FAULT: ${fault}`)),
    ...(report.notes ?? []).map((note) => printable(`NOTE: ${note}`)),
  ].flatMap((line) => wrap(line, width));
}

function sources(report: CollectorReport, nowMs: number, options: OutputOptions): string[] {
  if (report.sources.length === 0) return options.header ? ["no sources"] : [];
  const messageOf = ({ message, address, skewMs }: SourceHealth) =>
    [message || address, skewOf(skewMs)].filter((part) => part !== "").join("; ");
  const columns: TableColumn<SourceHealth>[] = [
    { title: "SOURCE", of: ({ name }) => name },
    { title: "STATE", of: ({ state }) => ({ text: state, tone: TONES[state] }) },
    { title: "LAST", align: "right", of: ({ lastFrameMs }) => formatAge(nowMs, lastFrameMs) },
    { title: "FRAMES", align: "right", of: ({ frames }) => frames },
    { title: "FAILED", align: "right", of: ({ failures }) => failures },
    { title: "BAD", align: "right", of: ({ malformed }) => malformed },
    { title: "MESSAGE", fit: "wrap", of: messageOf },
  ];
  return formatTable(columns, report.sources, options);
}

/** A wrong clock does not affect stored times, but it does affect the logs of that machine. */
function skewOf(skewMs: number): string {
  if (skewMs === 0) return "";
  return `its clock is ${formatDuration(Math.abs(skewMs))} ${skewMs > 0 ? "ahead" : "behind"}`;
}

function clusters(report: CollectorReport, nowMs: number, options: OutputOptions): string[] {
  if (report.clusters.length === 0) {
    const isBare = (report.summaries ?? []).length === 0;
    return options.header && isBare ? ["no clusters yet"] : [];
  }
  const hasUnknown = report.clusters.some(({ hostsUnknown }) => hostsUnknown > 0);
  const columns: TableColumn<CollectorReport["clusters"][number]>[] = [
    { title: "CLUSTER", fit: "wrap", of: ({ name }) => name },
    { title: "UP", align: "right", of: ({ hostsUp }) => hostsUp },
    { title: "DOWN", align: "right", of: downCell },
    { title: "UNKNOWN", align: "right", isShown: hasUnknown, of: ({ hostsUnknown }) => hostsUnknown },
    { title: "METRICS", align: "right", of: ({ metrics }) => metrics },
    { title: "LAST", align: "right", of: ({ frameTimeMs }) => formatAge(nowMs, frameTimeMs) },
  ];
  const unanswered = report.clusters.flatMap((cluster) => {
    const text = options.header ? unansweredText(cluster, nowMs) : undefined;
    return text === undefined ? [] : wrap(printable(`${cluster.name}: ${text}`), options.width);
  });
  return [...formatTable(columns, report.clusters, options), ...unanswered];
}

/** Samples usually wait in memory for up to ten minutes before they are stored. */
const USUALLY_BEHIND_MS = 15 * 60_000;

/** Omitted with --no-header, like the receivers: programs that need them use --json. */
function stores({ stores }: CollectorReport, options: OutputOptions): string[] {
  if (stores.length === 0) return [];
  const behindText = ({ isFailing, behindMs }: StoreStatus) =>
    behindMs <= (isFailing ? 0 : USUALLY_BEHIND_MS) ? "-" : formatDuration(Math.ceil(behindMs / 1_000) * 1_000);
  const columns: TableColumn<StoreStatus>[] = [
    { title: "STORE", of: ({ name }) => name },
    { title: "STATE", of: stateOf },
    { title: "BEHIND", align: "right", of: behindText },
  ];
  return formatTable(columns, stores, options);
}

function receivers({ receivers }: CollectorReport, options: OutputOptions): string[] {
  if (receivers.length === 0) return [];
  const columns: TableColumn<ReceiverStatus>[] = [
    { title: "RECEIVER", of: ({ name }) => name },
    { title: "STATE", of: stateOf },
    { title: "QUEUED", align: "right", of: ({ queued }) => queued },
  ];
  return formatTable(columns, receivers, options);
}

function stateOf({ isFailing }: { readonly isFailing: boolean }): Cell {
  return isFailing ? { text: "failing", tone: TONES.failing } : { text: "ok", tone: TONES.ok };
}

function plain(report: CollectorReport): Record<string, unknown> {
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
    summaries: summaries.map(({ timeMs, ...one }) => ({ ...one, lastReported: formatTime(timeMs) })),
  };
}
