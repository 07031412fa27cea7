/** Puts changes in order, with one line for metrics that measure the same thing. */

import { type Change, IN_SERVICE } from "../model/history/difference.js";
import { groupBy } from "../model/util/group-by.js";
import { magnitudeOf } from "./departure.js";
import { type Finding, isRegular } from "./findings.js";
import { EXPECTED_OF_SERVERS, familyOf, type Metric, termOf } from "./metrics.js";

export interface Found extends Pick<Finding, "verdict"> {
  readonly change: Change;
  readonly metric: Metric;
  /** How far it is outside its usual range. */
  readonly distance: number;
}

const CHANGES_MAX = 20;
/** Smaller changes repeat by chance. A very large one that happened on only one earlier day may be the same incident again. */
const USUAL_SIZE_MIN = { regular: 0.4, rare: 0.75 } as const;
/** The first metric of a family gets its line unless another changed this many times as much. */
const LEAD_BONUS = 2;
/** A busy server changes in many metrics, which must not push the hosts that wait for it out of sight. */
const SIDE_EFFECT = 0.5;
const FURTHER_LINE = 0.6;

const sizeOf = ({ change, metric, distance }: Found) =>
  change.metric === IN_SERVICE ? 1 : magnitudeOf({ ...change, distance }, metric);

/** @param hosts number of compute hosts: a server counts as much as all of them, because they all depend on it */
export function ranked(found: readonly Found[], hosts: number) {
  const scoreOf = (one: Found) => {
    const { of, measured, hosts: changed } = one.change;
    if (of !== "server") return sizeOf(one) * (of === "cluster" ? measured : changed.length);
    return sizeOf(one) * Math.max(1, hosts) * (hosts === 0 || isService(one.metric) ? 1 : SIDE_EFFECT);
  };
  const linesOf = (listed: readonly Found[]) => {
    const weightOf = (one: Found) => scoreOf(one) * (familyOf(one.metric.name) === one.metric.name ? LEAD_BONUS : 1);
    const lines: { readonly change: Change; readonly also: string[]; score: number }[] = [];
    for (const one of listed.toSorted((a, b) => weightOf(b) - weightOf(a))) {
      const line = lines.find(({ change }) => isSameThing(change, one.change));
      if (line === undefined) lines.push({ change: one.change, also: [], score: scoreOf(one) });
      else line.also.push(one.change.metric);
    }
    const byScore = (a: { score: number }, b: { score: number }) => b.score - a.score;
    const ofServers = lines.filter(({ change }) => change.of === "server").sort(byScore);
    for (const own of groupBy(ofServers, ({ change }) => change.hosts[0]).values()) {
      for (const [i, line] of own.entries()) line.score *= FURTHER_LINE ** i;
    }
    return lines.sort(byScore).map(({ change, also }) => ({ ...change, also }));
  };
  const changed = found.filter(({ verdict }) => verdict === "changed");
  const usual = found.filter(
    (one) =>
      one.verdict === "usual" && sizeOf(one) > (isRegular(one.change) ? USUAL_SIZE_MIN.regular : USUAL_SIZE_MIN.rare),
  );
  const listed = new Set([...changed, ...usual].map(({ metric }) => metric.name));
  const [changes, asUsual] = [linesOf(changed), linesOf(usual)];
  return {
    changes: changes.slice(0, CHANGES_MAX),
    asUsual: asUsual.slice(0, CHANGES_MAX),
    slight: [...new Set(found.map(({ metric }) => metric.name))].filter((name) => !listed.has(name)).sort(),
    omitted: Math.max(0, changes.length - CHANGES_MAX) + Math.max(0, asUsual.length - CHANGES_MAX),
  };
}

/** Whether the metric measures what a server does for others. */
function isService(metric: Metric): boolean {
  return [IN_SERVICE, ...EXPECTED_OF_SERVERS].includes(metric.name) || termOf(metric)?.[0] === "rdma";
}

function isSameThing(a: Change, b: Change): boolean {
  if (a.metric === b.metric || a.cluster !== b.cluster || familyOf(a.metric) !== familyOf(b.metric)) return false;
  const hosts = new Set(a.hosts);
  return 2 * b.hosts.filter((host) => hosts.has(host)).length > b.hosts.length;
}
