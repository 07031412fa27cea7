/** Rules out the hosts on which a scheduler places jobs, even if they are idle. */
import { getOrInsert } from "../../core/base/maps.js";
import type { NameTest } from "../../core/config/glob.js";
import { domainOf, hostTest } from "../../core/config/host-pattern.js";
import type { SchedulerState, SchedulerView } from "../jobs/scheduler-state.js";
import { schedulerReason } from "./reasons.js";
import type { Exclusion } from "./survey.js";

interface Configured {
  readonly name: string;
  /** Empty: any cluster. */
  readonly clusters: readonly string[];
}

/** By report, then by cluster. */
const tests = new WeakMap<SchedulerView, Map<string, NameTest>>();

export function scheduledHosts(
  state: Pick<SchedulerState, "views" | "places" | "placeOf">,
  sources: readonly Configured[],
  cluster: string,
): Exclusion[] {
  const covers = (source: string) => {
    const clusters = sources.find(({ name }) => name === source)?.clusters ?? [];
    return clusters.length === 0 || clusters.includes(cluster);
  };
  const views = state.views().filter(({ source }) => covers(source));
  const exclusions = views.map((view): Exclusion => {
    const ofView = getOrInsert(tests, view, () => new Map<string, NameTest>());
    const [isNode, reason] = [getOrInsert(ofView, cluster, () => nodeTest(view, cluster)), schedulerReason(view.kind)];
    return (host) => (isNode(host) ? reason : undefined);
  });
  if (sources.every(({ name }) => !covers(name) || views.some(({ source }) => source === name))) return exclusions;
  // Until a scheduler answers, labels from before the restart tell its hosts from others. Without them, any host may be one.
  const mayBeNode = (host: string) => state.places.size === 0 || state.placeOf(cluster, host) !== undefined;
  return [...exclusions, (host) => (mayBeNode(host) ? "scheduler-unknown" : undefined)];
}

function nodeTest({ nodes, unmatched }: SchedulerView, cluster: string): NameTest {
  const known = new Set(nodes.filter((node) => node.cluster === cluster).map(({ host }) => host));
  if (unmatched.length === 0) return (host) => known.has(host);
  // A node that matched no host may have begun to report since then.
  const isUnmatched = hostTest(unmatched.map((node) => node.slice(0, node.length - domainOf(node).length)));
  return (host) => known.has(host) || isUnmatched(host);
}
