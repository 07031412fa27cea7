/** The viewer's copy of grids and clusters for which the collector has only summaries. */
import { nameFault, quoteName } from "../../core/model/hosts/names.js";
import type { ClusterSummary, MetricSum, ReportedSummary } from "../../core/model/hosts/summary.js";
import type { ChangesDocument } from "../../core/wire/query-port/changes.js";
import type { SummariesDelta } from "../../core/wire/query-port/summaries.js";
import { MalformedAnswer } from "./client.js";

/** No real collector has more. */
const SUMMARIES_MAX = 1_024;
/** The same limit as for the columns of a cluster. */
const METRICS_MAX = 2 ** 16;

export interface StoredSummaries extends ReportedSummary {
  /** Changes with the set of metrics. */
  readonly layout: number;
}

/** By kind and name, because a grid and a cluster can have the same name. */
export type SummariesByKey = ReadonlyMap<string, StoredSummaries>;

/**
 * Each answer lists all summaries; those missing no longer exist.
 * @param held the previous ones; empty if the answer replaces all
 * @param layout for those whose set of metrics has changed; higher than any used so far
 * @throws MalformedAnswer
 */
export function applySummaries(held: SummariesByKey, changes: ChangesDocument, layout: number): SummariesByKey {
  const { summaries = [] } = changes;
  if (summaries.length > SUMMARIES_MAX)
    throw new MalformedAnswer(`summaries of ${summaries.length} were received, at most ${SUMMARIES_MAX} are held`);
  const next = new Map<string, StoredSummaries>();
  for (const delta of summaries) {
    const key = `${delta.kind} ${delta.name}`;
    if (next.has(key)) throw faultOf(delta, "they were received twice");
    next.set(key, merged(held.get(key), delta, layout));
  }
  return next;
}

function merged(held: StoredSummaries | undefined, delta: SummariesDelta, layout: number): StoredSummaries {
  const { full, hostsUp, hostsDown, metrics: changed, ...rest } = delta;
  if (held === undefined && !full) throw faultOf(delta, "changes were received, but none are held");
  for (const name of [delta.name, ...changed.map(({ meta }) => meta.name)]) {
    const fault = nameFault(name);
    if (fault !== undefined) throw faultOf(delta, `the name ${quoteName(name)} was received: ${fault}`);
  }
  const before = held?.summary.metrics ?? [];
  const metrics = new Map<string, MetricSum>();
  for (const metric of full ? changed : [...before, ...changed]) metrics.set(metric.meta.name, metric);
  if (metrics.size > METRICS_MAX) throw faultOf(delta, `more than ${METRICS_MAX} metrics were received`);
  const isSame = metrics.size === before.length && before.every(({ meta }) => metrics.has(meta.name));
  return {
    ...rest,
    summary: { hostsUp, hostsDown, metrics: [...metrics.values()] },
    layout: held !== undefined && isSame ? held.layout : layout,
  };
}

/** @returns null if there is no total, or if it is not finite */
export function totalOf({ metrics }: ClusterSummary, metric: string): number | null {
  const found = metrics.find(({ meta }) => meta.name === metric);
  return found === undefined || found.num === 0 || !Number.isFinite(found.sum) ? null : found.sum;
}

function faultOf({ kind, name }: SummariesDelta, what: string): MalformedAnswer {
  return new MalformedAnswer(`summaries of ${kind} ${quoteName(name)}: ${what}`);
}
