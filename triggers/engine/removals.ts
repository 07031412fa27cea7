/** Counts the hosts that a scheduler has unexpectedly taken out of service at about the same time. */
import type { AlertEvent } from "../../core/model/alerts/alert.js";
import { hostKey } from "../../core/model/alerts/alert-location.js";
import { HOSTS_DRAINED } from "../../core/model/hosts/own-metrics.js";
import { REMOVAL_WINDOW_MS, type Removal, type RemovalChecks } from "../../core/model/jobs/absence.js";
import { groupBy } from "../../core/model/util/group-by.js";
import type { Expression } from "../../core/promql/ast.js";
import { parseQuery } from "../../core/promql/parse/parse.js";
import type { PlannedAbsence } from "../policy/suppression.js";
import type { RecordedSample } from "../rules/recorder.js";
import { type CurrentSeries, EVERYTHING } from "../series/current-series.js";
import { evaluateNow, matchesNoSeries } from "./condition.js";

const REMOVED_BEFORE = parseQuery(`${HOSTS_DRAINED} > 0`);
const SILENT = parseQuery("up == 0");

/** A removal is attributed to a command that Grate started on the host within this time, which includes a poll. */
const COMMAND_EFFECT_MS = 2 * 60_000;

export interface RemovalInputs {
  readonly listRemovals: (checks: RemovalChecks) => readonly Removal[];
  readonly series: CurrentSeries;
  readonly maintenance: PlannedAbsence;
  readonly absenceReason: PlannedAbsence;
  /** Returns the recent events, oldest first. */
  readonly events: () => readonly AlertEvent[];
}

/** Yields a sample for each host that was removed unexpectedly, and 0 for hosts that have just returned. */
export function* generateRemovalSamples(inputs: RemovalInputs): Generator<RecordedSample> {
  const removals = inputs.listRemovals(createRemovalChecks(inputs));
  for (const group of groupBy(removals, ({ cluster }) => cluster).values()) {
    for (const [{ cluster, host }, value] of countRemovedTogether(group))
      yield { labels: { cluster, host }, metric: HOSTS_DRAINED, value };
  }
  const removed = new Set(removals.map(({ cluster, host }) => hostKey({ cluster, host })));
  for (const labels of findHosts(REMOVED_BEFORE, inputs.series)) {
    if (!removed.has(hostKey(labels))) yield { labels, metric: HOSTS_DRAINED, value: 0 };
  }
}

/** Finds the hosts for which a condition holds, even if only by values from before a long downtime of the collector. */
function findHosts(condition: Expression, series: CurrentSeries) {
  if (matchesNoSeries(condition, series)) return [];
  const { rows, present } = evaluateNow(condition, series, EVERYTHING, "held", series.nowMs);
  return rows.labels
    .filter((_, row) => present[row] === 1)
    .map((labels) => ({ cluster: labels.get("cluster"), host: labels.get("host") }));
}

/** Creates the checks. They build their lookups on demand, because there is usually nothing to decide. */
function createRemovalChecks({ series, maintenance, absenceReason, events }: RemovalInputs): RemovalChecks {
  let silent: ReadonlySet<string> | undefined;
  let startedMs: ReadonlyMap<string, number> | undefined;
  return {
    isPlanned({ cluster, host, sinceMs }) {
      startedMs ??= findCommandStarts(events());
      const commandMs = startedMs.get(hostKey({ cluster, host })) ?? Number.POSITIVE_INFINITY;
      return maintenance(cluster, host) !== undefined || Math.abs(sinceMs - commandMs) <= COMMAND_EFFECT_MS;
    },
    isLost({ cluster, host }) {
      silent ??= new Set(findHosts(SILENT, series).map(hostKey));
      return silent.has(hostKey({ cluster, host })) && absenceReason(cluster, host) === undefined;
    },
  };
}

/** Returns when Grate last started a command for each host, in epoch ms. */
function findCommandStarts(events: readonly AlertEvent[]): Map<string, number> {
  const starts = events.filter(({ kind, details }) => kind === "command-started" && details["step"] !== "undo");
  return new Map(starts.map(({ labels, timeMs }) => [hostKey(labels), timeMs]));
}

/** Finds, for each removal, the largest number of removals in any window that contains it. Old removals count as 1. */
function countRemovedTogether(removals: readonly Removal[]): Map<Removal, number> {
  const counts = new Map(removals.map((removal) => [removal, 1]));
  const sorted = removals.filter(({ sinceMs }) => sinceMs > 0).sort((a, b) => a.sinceMs - b.sinceMs);
  let end = 0;
  for (const [first, { sinceMs }] of sorted.entries()) {
    const previousEnd = end;
    while (end < sorted.length && (sorted[end] as Removal).sinceMs <= sinceMs + REMOVAL_WINDOW_MS) end++;
    // A window that gains no removal is part of the previous one.
    if (end === previousEnd) continue;
    for (const removal of sorted.slice(first, end))
      counts.set(removal, Math.max(counts.get(removal) ?? 1, end - first));
  }
  return counts;
}
