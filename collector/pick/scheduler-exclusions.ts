import { getOrInsert } from "../../core/base/maps.js";
import type { NameMatcher } from "../../core/config/glob.js";
import { compileHostPatterns, getDomain } from "../../core/config/host-pattern.js";
import type { SchedulerState, SchedulerView } from "../jobs/scheduler-state.js";
import { getSchedulerReason } from "./reasons.js";
import type { Exclusion } from "./survey.js";

interface SchedulerSource {
  readonly name: string;
  /** The clusters that the scheduler manages. An empty list means any cluster. */
  readonly clusters: readonly string[];
}

/** Cached node matchers, keyed by scheduler report and then by cluster. */
const matcherCache = new WeakMap<SchedulerView, Map<string, NameMatcher>>();

/** Creates exclusions for a cluster's scheduler-managed hosts. These hosts are excluded even when they are idle. */
export function createSchedulerExclusions(
  state: Pick<SchedulerState, "views" | "places" | "getLabels">,
  sources: readonly SchedulerSource[],
  cluster: string,
): Exclusion[] {
  const coversCluster = (source: string) => {
    const clusters = sources.find(({ name }) => name === source)?.clusters ?? [];
    return clusters.length === 0 || clusters.includes(cluster);
  };
  const views = state.views().filter(({ source }) => coversCluster(source));
  const exclusions = views.map((view): Exclusion => {
    const matchersByCluster = getOrInsert(matcherCache, view, () => new Map<string, NameMatcher>());
    const [isNode, reason] = [
      getOrInsert(matchersByCluster, cluster, () => createNodeMatcher(view, cluster)),
      getSchedulerReason(view.kind),
    ];
    return (host) => (isNode(host) ? reason : undefined);
  });
  if (sources.every(({ name }) => !coversCluster(name) || views.some(({ source }) => source === name)))
    return exclusions;
  // Until a scheduler responds, its hosts are identified by the labels saved before the restart. Without saved labels,
  // any host could be a scheduler node.
  const mayBeNode = (host: string) => state.places.size === 0 || state.getLabels(cluster, host) !== undefined;
  return [...exclusions, (host) => (mayBeNode(host) ? "scheduler-unknown" : undefined)];
}

function createNodeMatcher({ nodes, unmatched }: SchedulerView, cluster: string): NameMatcher {
  const knownHosts = new Set(nodes.filter((node) => node.cluster === cluster).map(({ host }) => host));
  if (unmatched.length === 0) return (host) => knownHosts.has(host);
  // A node that did not match any host at the time of the report may have started reporting since.
  const isUnmatched = compileHostPatterns(unmatched.map((node) => node.slice(0, node.length - getDomain(node).length)));
  return (host) => knownHosts.has(host) || isUnmatched(host);
}
