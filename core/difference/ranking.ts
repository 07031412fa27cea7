/** Ranks changes, merging metrics that measure the same thing into one line. */

import { type Change, IN_SERVICE } from "../model/history/difference.js";
import { groupBy } from "../model/util/group-by.js";
import { computeMagnitude } from "./departure.js";
import { type Finding, isRegular } from "./findings.js";
import { EXPECTED_ON_SERVERS, findUsageTerm, getFamily, type Metric } from "./metrics.js";

export interface Candidate extends Pick<Finding, "verdict"> {
  readonly change: Change;
  readonly metric: Metric;
  /** How far the value is outside its usual range. */
  readonly distance: number;
}

const CHANGES_MAX = 20;
/**
 * Minimum magnitude for a change to be listed as usual, because small changes recur by chance. The `rare` threshold
 * applies if the change did not occur on nearly all earlier days; such a change may be a repeat of the same incident.
 */
const USUAL_SIZE_MIN = { regular: 0.4, rare: 0.75 } as const;
/**
 * Score multiplier for the first metric of a family. That metric represents the family in the results, unless another
 * metric's score is higher by more than this factor.
 */
const PRIMARY_METRIC_WEIGHT = 2;
/**
 * Score multiplier for server metrics that do not measure the server's service. Many metrics change on a busy server,
 * and they must not push the affected compute hosts down the ranking.
 */
const SIDE_EFFECT_WEIGHT = 0.5;
const EXTRA_LINE_WEIGHT = 0.6;

const getMagnitude = ({ change, metric, distance }: Candidate) =>
  change.metric === IN_SERVICE ? 1 : computeMagnitude({ ...change, distance }, metric);

/**
 * Ranks the candidates, and classifies them as real, usual or slight changes.
 * @param hosts number of compute hosts; a server has the same weight as all of them combined, because they all depend
 *   on it
 */
export function rankChanges(candidates: readonly Candidate[], hosts: number) {
  const computeScore = (candidate: Candidate) => {
    const { of, measured, hosts: changed } = candidate.change;
    if (of !== "server") return getMagnitude(candidate) * (of === "cluster" ? measured : changed.length);
    return (
      getMagnitude(candidate) *
      Math.max(1, hosts) *
      (hosts === 0 || isService(candidate.metric) ? 1 : SIDE_EFFECT_WEIGHT)
    );
  };
  const mergeIntoLines = (listed: readonly Candidate[]) => {
    const computeWeight = (candidate: Candidate) =>
      computeScore(candidate) *
      (getFamily(candidate.metric.name) === candidate.metric.name ? PRIMARY_METRIC_WEIGHT : 1);
    const lines: { readonly change: Change; readonly also: string[]; score: number }[] = [];
    for (const candidate of listed.toSorted((a, b) => computeWeight(b) - computeWeight(a))) {
      const line = lines.find(({ change }) => isSameChange(change, candidate.change));
      if (line === undefined) lines.push({ change: candidate.change, also: [], score: computeScore(candidate) });
      else line.also.push(candidate.change.metric);
    }
    const byScore = (a: { score: number }, b: { score: number }) => b.score - a.score;
    const serverLines = lines.filter(({ change }) => change.of === "server").sort(byScore);
    for (const hostLines of groupBy(serverLines, ({ change }) => change.hosts[0]).values()) {
      for (const [i, line] of hostLines.entries()) line.score *= EXTRA_LINE_WEIGHT ** i;
    }
    return lines.sort(byScore).map(({ change, also }) => ({ ...change, also }));
  };
  const changed = candidates.filter(({ verdict }) => verdict === "changed");
  const usual = candidates.filter(
    (candidate) =>
      candidate.verdict === "usual" &&
      getMagnitude(candidate) > (isRegular(candidate.change) ? USUAL_SIZE_MIN.regular : USUAL_SIZE_MIN.rare),
  );
  const listed = new Set([...changed, ...usual].map(({ metric }) => metric.name));
  const [changes, asUsual] = [mergeIntoLines(changed), mergeIntoLines(usual)];
  return {
    changes: changes.slice(0, CHANGES_MAX),
    asUsual: asUsual.slice(0, CHANGES_MAX),
    slight: [...new Set(candidates.map(({ metric }) => metric.name))].filter((name) => !listed.has(name)).sort(),
    omitted: Math.max(0, changes.length - CHANGES_MAX) + Math.max(0, asUsual.length - CHANGES_MAX),
  };
}

/** Returns whether the metric measures the service that a server provides to other hosts. */
function isService(metric: Metric): boolean {
  return [IN_SERVICE, ...EXPECTED_ON_SERVERS].includes(metric.name) || findUsageTerm(metric)?.[0] === "rdma";
}

function isSameChange(a: Change, b: Change): boolean {
  if (a.metric === b.metric || a.cluster !== b.cluster || getFamily(a.metric) !== getFamily(b.metric)) return false;
  const hosts = new Set(a.hosts);
  return 2 * b.hosts.filter((host) => hosts.has(host)).length > b.hosts.length;
}
