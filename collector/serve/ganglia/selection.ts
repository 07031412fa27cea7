/**
 * Resolves paths in gmetad's grammar. A bare line never results in "not found": an unknown name yields the subtree of
 * the last element that matched. In an HTTP request, an unknown name yields only the empty tags of the matched
 * elements.
 */
import { NONE } from "../../../core/model/hosts/cluster-index.js";
import { isGangliaMetric } from "../../../core/model/hosts/column-name.js";
import { type ClusterView, hasSample, isServed } from "../../../core/model/hosts/columns.js";
import type { ValueKind } from "../../../core/model/hosts/metric.js";
import type { ReportedSummary } from "../../../core/model/hosts/summary.js";
import { WILDCARD } from "./path.js";

export type Selection =
  | { readonly kind: "all" }
  | { readonly kind: "summaries"; readonly summaries: ReportedSummary }
  | { readonly kind: "cluster"; readonly view: ClusterView }
  | { readonly kind: "host"; readonly view: ClusterView; readonly row: number }
  | { readonly kind: "metric"; readonly view: ClusterView; readonly row: number; readonly metric: string };

const KINDS: readonly ValueKind[] = ["number", "text"];

/**
 * Filters out the summaries of clusters for which per-host data is available. The summary of a grid is retained even if
 * a cluster has the same name.
 */
export function selectServedSummaries(
  views: readonly ClusterView[],
  summaries: readonly ReportedSummary[],
): readonly ReportedSummary[] {
  const names = new Set(views.map((view) => view.index.name));
  return summaries.filter(({ kind, name }) => kind === "grid" || !names.has(name));
}

/**
 * Resolves the path of a bare line. Names are case-sensitive; a cluster takes precedence over a grid with the same
 * name.
 * @param summaries as returned by selectServedSummaries
 */
export function selectPath(
  views: readonly ClusterView[],
  path: readonly string[],
  summaries: readonly ReportedSummary[] = [],
): Selection {
  const [name, hostName, metric] = path;
  const view = views.find((candidate) => candidate.index.name === name);
  if (view === undefined) {
    const found = findSummaries(summaries, name);
    return found === undefined ? { kind: "all" } : { kind: "summaries", summaries: found };
  }
  const row = hostName === undefined ? NONE : view.index.findRow(hostName);
  if (row === NONE || !isServed(view, row)) return { kind: "cluster", view };
  if (metric === undefined || !hasMetric(view, row, metric)) return { kind: "host", view, row };
  return { kind: "metric", view, row, metric };
}

/** A selected child of the grid (a cluster or a subgrid), optionally narrowed to a host or metric. */
export type ExactSelection =
  | { readonly kind: "summaries"; readonly summaries: ReportedSummary; readonly found: boolean }
  | {
      readonly kind: "cluster";
      readonly view: ClusterView;
      /** The selected host's row. Undefined selects all hosts, and NONE selects no host. */
      readonly row?: number;
      readonly metric?: string;
      /** Whether the path ends at the cluster, in which case its summary can be served. */
      readonly whole: boolean;
    };

/** Resolves the path of an HTTP request. The path must not be empty. */
export function* selectExact(
  views: readonly ClusterView[],
  path: readonly string[],
  summaries: readonly ReportedSummary[] = [],
): Generator<ExactSelection> {
  const [name, host, metric] = path;
  const isWildcard = name === WILDCARD;
  const chosen = isWildcard ? views : views.filter((view) => view.index.name === name);
  for (const view of chosen) {
    yield {
      kind: "cluster",
      view,
      whole: host === undefined,
      ...(host === undefined || host === WILDCARD ? {} : { row: findServedRow(view, host) }),
      ...(metric === undefined || metric === WILDCARD ? {} : { metric }),
    };
  }
  const found = host === undefined;
  if (isWildcard) for (const entry of summaries) yield { kind: "summaries", summaries: entry, found };
  else if (chosen.length === 0) {
    const named = findSummaries(summaries, name);
    if (named !== undefined) yield { kind: "summaries", summaries: named, found };
  }
}

function findSummaries(summaries: readonly ReportedSummary[], name: string | undefined): ReportedSummary | undefined {
  const named = summaries.filter((entry) => entry.name === name);
  return named.find(({ kind }) => kind === "cluster") ?? named[0];
}

function findServedRow(view: ClusterView, host: string): number {
  const row = view.index.findRow(host);
  return row !== NONE && isServed(view, row) ? row : NONE;
}

/** Whether the host has the metric. As in gmetad, this includes metrics whose value is not a number. */
function hasMetric(view: ClusterView, row: number, metric: string): boolean {
  return (
    isGangliaMetric(metric) &&
    KINDS.some((kind) => {
      const column = view.column(view.index.findColumn(metric, kind));
      return column !== undefined && hasSample(column, row);
    })
  );
}
