/** Applies a tick of the live stream to the overview that the page has. */
import type { ClusterColumns, ClusterTick, OverviewAnswer, SummariesAnswer, TickEvent } from "../../api/responses.js";

/** @returns undefined if the tick does not fit, because hosts, metrics or summaries came or went: reload the overview then */
export function applyTick(overview: OverviewAnswer, tick: TickEvent): OverviewAnswer | undefined {
  if (overview.clusters.length !== tick.clusters.length || shapeOf(overview.summaries) !== shapeOf(tick.summaries)) {
    return undefined;
  }
  const clusters: ClusterColumns[] = [];
  for (const [i, change] of tick.clusters.entries()) {
    const held = overview.clusters[i];
    if (held === undefined || held.name !== change.name || held.layout !== change.layout) return undefined;
    clusters.push(applyToCluster(held, change));
  }
  return { ...overview, version: tick.version, clusters, summaries: tick.summaries, counts: tick.counts };
}

/** Identifies the summaries and their metrics, which decide what can be chosen. */
function shapeOf(summaries: readonly SummariesAnswer[]): string {
  return JSON.stringify(summaries.map(({ kind, name, layout }) => [kind, name, layout]));
}

function applyToCluster(held: ClusterColumns, change: ClusterTick): ClusterColumns {
  const { frameTimeMs, up, down, unanswered, states, alerts } = change;
  const next = { ...held, frameTimeMs, up, down, unanswered, states, alerts };
  if (change.at.length === 0) return next;
  const values = [...held.values];
  for (const [i, position] of change.at.entries()) values[position] = change.values[i] ?? null;
  return { ...next, values };
}
