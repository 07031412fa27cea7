/** The viewer's copy of grids and clusters for which the collector has only summaries. */
import { findNameProblem, quoteName } from "../../core/model/hosts/names.js";
import type { ClusterSummary, MetricSum, ReportedSummary } from "../../core/model/hosts/summary.js";
import type { ChangesDocument } from "../../core/wire/query-port/changes.js";
import type { SummariesDelta } from "../../core/wire/query-port/summaries.js";
import { MalformedResponse } from "./client.js";

/** Maximum number of summaries. The limit is higher than any real deployment needs. */
const SUMMARIES_MAX = 1_024;
/** Maximum number of metrics, which matches the limit on a cluster's columns. */
const METRICS_MAX = 2 ** 16;

export interface StoredSummaries extends ReportedSummary {
  /** Layout version. It changes whenever the set of metrics changes. */
  readonly layout: number;
}

/** Summaries keyed by kind and name, because a grid and a cluster can have the same name. */
export type SummariesByKey = ReadonlyMap<string, StoredSummaries>;

/**
 * Applies a response to the stored summaries. Each response lists all summaries, so any that are not listed are
 * removed.
 * @param previous the stored summaries; empty if the response replaces them all
 * @param layout assigned to summaries whose set of metrics has changed; must be higher than any layout used so far
 * @throws MalformedResponse
 */
export function applySummaries(previous: SummariesByKey, changes: ChangesDocument, layout: number): SummariesByKey {
  const { summaries = [] } = changes;
  if (summaries.length > SUMMARIES_MAX)
    throw new MalformedResponse(`received ${summaries.length} summaries, but the limit is ${SUMMARIES_MAX}`);
  const next = new Map<string, StoredSummaries>();
  for (const delta of summaries) {
    const key = `${delta.kind} ${delta.name}`;
    if (next.has(key)) throw createError(delta, "received twice");
    next.set(key, mergeDelta(previous.get(key), delta, layout));
  }
  return next;
}

function mergeDelta(previous: StoredSummaries | undefined, delta: SummariesDelta, layout: number): StoredSummaries {
  const { full, hostsUp, hostsDown, metrics: changed, ...rest } = delta;
  if (previous === undefined && !full) throw createError(delta, "received changes without a full summary first");
  for (const name of [delta.name, ...changed.map(({ meta }) => meta.name)]) {
    const problem = findNameProblem(name);
    if (problem !== undefined) throw createError(delta, `invalid name ${quoteName(name)}: ${problem}`);
  }
  const before = previous?.summary.metrics ?? [];
  const metrics = new Map<string, MetricSum>();
  for (const metric of full ? changed : [...before, ...changed]) metrics.set(metric.meta.name, metric);
  if (metrics.size > METRICS_MAX) throw createError(delta, `more than ${METRICS_MAX} metrics were received`);
  const isSame = metrics.size === before.length && before.every(({ meta }) => metrics.has(meta.name));
  return {
    ...rest,
    summary: { hostsUp, hostsDown, metrics: [...metrics.values()] },
    layout: previous !== undefined && isSame ? previous.layout : layout,
  };
}

/** Returns the sum of a metric, or null if there is none or it is not finite. */
export function getTotal({ metrics }: ClusterSummary, metric: string): number | null {
  const entry = metrics.find(({ meta }) => meta.name === metric);
  return entry === undefined || entry.num === 0 || !Number.isFinite(entry.sum) ? null : entry.sum;
}

function createError({ kind, name }: SummariesDelta, detail: string): MalformedResponse {
  return new MalformedResponse(`summaries of ${kind} ${quoteName(name)}: ${detail}`);
}
