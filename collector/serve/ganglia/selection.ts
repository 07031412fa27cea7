/**
 * Finds what a path in gmetad's grammar refers to. For bare lines, nothing is ever "not found": an unknown name gives the
 * subtree of what was matched before it. For HTTP requests, it gives the tags of what was matched, with nothing in them.
 */
import { NONE } from "../../../core/model/hosts/cluster-index.js";
import { isGangliaMetric } from "../../../core/model/hosts/column-name.js";
import { type ClusterView, hasSample, isServed } from "../../../core/model/hosts/columns.js";
import type { ValueKind } from "../../../core/model/hosts/metric.js";
import type { ReportedSummary } from "../../../core/model/hosts/summary.js";
import { EVERY } from "./path.js";

export type Selection =
  | { readonly kind: "all" }
  | { readonly kind: "summaries"; readonly summaries: ReportedSummary }
  | { readonly kind: "cluster"; readonly view: ClusterView }
  | { readonly kind: "host"; readonly view: ClusterView; readonly row: number }
  | { readonly kind: "metric"; readonly view: ClusterView; readonly row: number; readonly metric: string };

const KINDS: readonly ValueKind[] = ["number", "text"];

/** Omits summaries of clusters whose hosts are known. A grid with the same name is something else, and stays. */
export function servedSummaries(
  views: readonly ClusterView[],
  summaries: readonly ReportedSummary[],
): readonly ReportedSummary[] {
  const names = new Set(views.map((view) => view.index.name));
  return summaries.filter(({ kind, name }) => kind === "grid" || !names.has(name));
}

/**
 * For bare lines. Names are case-sensitive; a cluster takes precedence over a grid with the same name.
 * @param summaries as returned by servedSummaries
 */
export function selectPath(
  views: readonly ClusterView[],
  path: readonly string[],
  summaries: readonly ReportedSummary[] = [],
): Selection {
  const [name, hostName, metric] = path;
  const view = views.find((candidate) => candidate.index.name === name);
  if (view === undefined) {
    const found = summariesOf(summaries, name);
    return found === undefined ? { kind: "all" } : { kind: "summaries", summaries: found };
  }
  const row = hostName === undefined ? NONE : view.index.findRow(hostName);
  if (row === NONE || !isServed(view, row)) return { kind: "cluster", view };
  if (metric === undefined || !hasMetric(view, row, metric)) return { kind: "host", view, row };
  return { kind: "metric", view, row, metric };
}

/** A child of the grid, and which part of it is wanted. */
export type ExactSelection =
  | { readonly kind: "summaries"; readonly summaries: ReportedSummary; readonly found: boolean }
  | {
      readonly kind: "cluster";
      readonly view: ClusterView;
      /** All hosts if undefined, none if NONE. */
      readonly row?: number;
      readonly metric?: string;
      /** The path ends at the cluster, which can then be answered with its summary. */
      readonly whole: boolean;
    };

/** For HTTP requests; the path must not be empty. */
export function* selectExact(
  views: readonly ClusterView[],
  path: readonly string[],
  summaries: readonly ReportedSummary[] = [],
): Generator<ExactSelection> {
  const [name, host, metric] = path;
  const every = name === EVERY;
  const chosen = every ? views : views.filter((view) => view.index.name === name);
  for (const view of chosen) {
    yield {
      kind: "cluster",
      view,
      whole: host === undefined,
      ...(host === undefined || host === EVERY ? {} : { row: servedRow(view, host) }),
      ...(metric === undefined || metric === EVERY ? {} : { metric }),
    };
  }
  const found = host === undefined;
  if (every) for (const each of summaries) yield { kind: "summaries", summaries: each, found };
  else if (chosen.length === 0) {
    const named = summariesOf(summaries, name);
    if (named !== undefined) yield { kind: "summaries", summaries: named, found };
  }
}

function summariesOf(summaries: readonly ReportedSummary[], name: string | undefined): ReportedSummary | undefined {
  const named = summaries.filter((each) => each.name === name);
  return named.find(({ kind }) => kind === "cluster") ?? named[0];
}

function servedRow(view: ClusterView, host: string): number {
  const row = view.index.findRow(host);
  return row !== NONE && isServed(view, row) ? row : NONE;
}

/** Includes metrics whose value is not a number: gmetad knows them too. */
function hasMetric(view: ClusterView, row: number, metric: string): boolean {
  return (
    isGangliaMetric(metric) &&
    KINDS.some((kind) => {
      const column = view.column(view.index.findColumn(metric, kind));
      return column !== undefined && hasSample(column, row);
    })
  );
}
