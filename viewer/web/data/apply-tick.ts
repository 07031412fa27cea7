import type {
  ClusterColumns,
  ClusterTick,
  OverviewResponse,
  SummariesResponse,
  TickEvent,
} from "../../api/responses.js";

/**
 * Applies a live stream tick to the page's overview.
 * @returns undefined if hosts, metrics or summaries were added or removed, in which case the overview must be reloaded
 */
export function applyTick(overview: OverviewResponse, tick: TickEvent): OverviewResponse | undefined {
  if (
    overview.clusters.length !== tick.clusters.length ||
    getLayoutKey(overview.summaries) !== getLayoutKey(tick.summaries)
  ) {
    return undefined;
  }
  const clusters: ClusterColumns[] = [];
  for (const [i, change] of tick.clusters.entries()) {
    const previous = overview.clusters[i];
    if (previous === undefined || previous.name !== change.name || previous.layout !== change.layout) return undefined;
    clusters.push(applyToCluster(previous, change));
  }
  return { ...overview, version: tick.version, clusters, summaries: tick.summaries, counts: tick.counts };
}

/**
 * Returns a key that identifies the set of summaries and their metrics. The key changes when the options available to
 * the user change.
 */
function getLayoutKey(summaries: readonly SummariesResponse[]): string {
  return JSON.stringify(summaries.map(({ kind, name, layout }) => [kind, name, layout]));
}

function applyToCluster(previous: ClusterColumns, change: ClusterTick): ClusterColumns {
  const { frameTimeMs, up, down, unanswered, states, alerts } = change;
  const next = { ...previous, frameTimeMs, up, down, unanswered, states, alerts };
  if (change.at.length === 0) return next;
  const values = [...previous.values];
  for (const [i, position] of change.at.entries()) values[position] = change.values[i] ?? null;
  return { ...next, values };
}
