/** Formats silences, and previews of their effects, for a terminal. */
import type { SilencePreview, SilenceStatus } from "../../core/model/alerts/incident.js";
import { formatAge, formatTime, type OutputOptions, pluralize } from "./output.js";
import { printable } from "./printable.js";
import { formatTable, type TableColumn } from "./table.js";
import { fitLine } from "./width.js";

/** Formats a table of silences and maintenance periods with their end time, scope and reason. */
export function formatSilences(silences: readonly SilenceStatus[], nowMs: number, options: OutputOptions): string[] {
  const formatStart = (fromMs: number) => (fromMs > nowMs ? `, begins in ${formatAge(fromMs, nowMs)}` : "");
  const columns: TableColumn<SilenceStatus>[] = [
    { title: "SILENCE", of: ({ id }) => id },
    { title: "ENDS", align: "right", of: ({ untilMs }) => `in ${formatAge(untilMs, nowMs)}` },
    { title: "FIRING", align: "right", of: ({ firing }) => firing },
    { title: "WHAT", fit: "wrap", of: ({ kind, what }) => (kind === "maintenance" ? `maintenance of ${what}` : what) },
    { title: "WHY", fit: "wrap", of: ({ why, by, fromMs }) => `${why} (${by}${formatStart(fromMs)})` },
  ];
  return formatTable(columns, silences, options);
}

/** Formats what a silence matches and which notifications it suppresses. */
export function formatPreview(
  { hosts, alerts, held, others, doubt }: SilencePreview,
  nowMs: number,
  width: number,
): string[] {
  const lines = [
    ...hosts.map((group) => `${pluralize(group.count, "host")} in cluster ${group.cluster}: ${group.hosts}`),
    ...alerts.map(({ trigger, severity, place }) => `firing now: ${trigger} (${severity}) on ${place}`),
    ...held.map(({ trigger, place, receiver, atMs }) => {
      const when = atMs <= nowMs ? "now" : `in ${formatAge(atMs, nowMs)}`;
      return `held back: ${trigger} on ${place}, to ${receiver} ${when}`;
    }),
    ...others.map(({ kind, what, by, why, untilMs }) => {
      const state = kind === "silence" ? "silenced" : "under maintenance";
      return `already ${state} by ${by} ${formatEnd(untilMs, nowMs)}: ${what}, ${why}`;
    }),
    ...(alerts.length === 0 ? ["no matching alert is firing"] : []),
    ...(doubt === "" ? [] : [`NOTE: ${doubt}`]),
  ];
  return lines.flatMap((line) => fitLine(`  ${printable(line)}`, width));
}

/** Formats a start time, as in "from 2026-12-22T00:00:00Z, in 1h". */
export function formatStart(fromMs: number, nowMs: number): string {
  return `from ${formatTime(fromMs)}, in ${formatAge(fromMs, nowMs)}`;
}

/** Formats an end time, as in "until 2026-12-22T02:00:00Z, in 2h". */
export function formatEnd(untilMs: number, nowMs: number): string {
  return `until ${formatTime(untilMs)}, in ${formatAge(untilMs, nowMs)}`;
}
