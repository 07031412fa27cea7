/** Compares one metric of one series, or of all compute hosts, with the baseline and with earlier days. */

import type { Change } from "../model/history/difference.js";
import {
  averageSeries,
  type Band,
  computeBand,
  computeMagnitude,
  countValues,
  type Departure,
  type Direction,
  findDeparture,
  getEdge,
  mergeBands,
  type Values,
} from "./departure.js";
import type { Metric } from "./metrics.js";
import type { Plan } from "./plan.js";

/** Series by host. */
export type Table = ReadonlyMap<string, Values>;

export interface Finding extends Pick<Change, "of" | "hosts" | "measured" | "days" | "sameDays"> {
  /** The outcome of the comparison. "usual" means that the same change happened on earlier days. */
  readonly verdict: "changed" | "usual" | "slight";
  readonly direction: Direction;
  readonly departure: Departure;
}

type Verdict = Pick<Finding, "verdict" | "direction" | "departure" | "days" | "sameDays"> & {
  /** Whether the change was brief, and only counts because it was very large. */
  readonly isBrief?: boolean;
};

const DIRECTIONS = [1, -1] as const;
/**
 * Minimum number and fraction of hosts that must change for a change to count as cluster-wide. Changes on fewer hosts
 * are attributed to a job.
 */
const WIDESPREAD = { hosts: 3, share: 0.1 } as const;
/**
 * Fraction of hosts ignored as outliers in the baseline. One host in fifty may already have been broken, and must not
 * mask a new failure.
 */
const BROKEN_HOST_FRACTION = 0.02;
/** Factor by which traffic must exceed the peak of all hosts, because even an ordinary job often sets a new record. */
const TRAFFIC_FACTOR = 3;
/** Brief changes below this magnitude are classified as slight. */
const BRIEF_CHANGE_MAGNITUDE_MIN = 0.75;

/**
 * Returns a variant of the plan for detecting brief changes: a change needs to last only two steps, and the usual
 * ranges include brief spikes.
 */
const toBriefPlan = (plan: Plan): Plan => ({ ...plan, lasting: Math.min(2, plan.lasting) });

/** Returns whether a change happened on nearly all earlier days. */
export const isRegular = ({ days, sameDays }: Pick<Change, "days" | "sameDays">) => sameDays > 0.75 * days;

/**
 * Compares one series with its baseline, and returns a verdict for each direction in which it deviated.
 * @param earlier reads the earlier days, which are only needed if the series left the range of its baseline
 */
export async function compareSeries(
  values: Values,
  metric: Metric,
  plan: Plan,
  earlier: () => Promise<readonly Values[]>,
): Promise<Verdict[]> {
  const verdicts: Verdict[] = [];
  for (const direction of DIRECTIONS) {
    const lasting = findDeparture(values, direction, metric, plan);
    const departure = lasting ?? findDeparture(values, direction, metric, toBriefPlan(plan));
    if (departure === undefined) continue;
    const slight = { direction, departure, verdict: "slight", days: 0, sameDays: 0 } as const;
    if (lasting !== undefined) {
      const days = departure.distance < metric.absoluteMin ? [] : await earlier();
      verdicts.push(judgeDeparture(values, slight, days, metric, plan));
      continue;
    }
    const isHuge = (entry: Verdict) => computeMagnitude(entry.departure, metric) >= BRIEF_CHANGE_MAGNITUDE_MIN;
    const brief = isHuge(slight) ? judgeDeparture(values, slight, await earlier(), metric, toBriefPlan(plan)) : slight;
    verdicts.push(brief.verdict === "changed" && isHuge(brief) ? { ...brief, isBrief: true } : slight);
  }
  return verdicts;
}

function judgeDeparture(
  values: Values,
  { direction, departure }: Pick<Verdict, "direction" | "departure">,
  earlier: readonly Values[],
  metric: Metric,
  plan: Plan,
): Verdict {
  const bands = earlier.flatMap((day) => [computeBand(day, plan.first, plan.count, plan)].filter((band) => !!band));
  const base = { direction, days: bands.length, sameDays: 0 };
  const beyond =
    bands.length === 0 ? departure : findDeparture(values, direction, metric, plan, bands.reduce(mergeBands));
  if (beyond && beyond.distance >= metric.absoluteMin) return { ...base, verdict: "changed", departure: beyond };
  const joined = { ...plan, isJoined: true };
  const isSame = (day: Values) =>
    2 * (findDeparture(day, direction, metric, joined)?.distance ?? 0) > departure.distance;
  const sameDays = earlier.filter(isSame).length;
  return { ...base, sameDays, verdict: sameDays > 0 ? "usual" : "slight", departure };
}

interface HostVerdict extends Verdict {
  readonly host: string;
}

/**
 * Compares one metric across all compute hosts. Jobs start and end all the time, so a host leaving its own range is not
 * enough for a finding. A finding requires either that a host behaved unlike any other host, or that enough hosts
 * changed to shift the average.
 * @param steady the gap-free series that make up the average
 */
export async function compareHosts(
  table: Table,
  steady: Table,
  metric: Metric,
  basePlan: Plan,
  readEarlier: () => Promise<readonly Table[]>,
): Promise<Finding[]> {
  const findings: Finding[] = [];
  const average = (from: Table) =>
    averageSeries(
      [...steady.keys()].flatMap((host) => from.get(host) ?? []),
      basePlan.count,
    );
  const averageVerdicts = await compareSeries(average(steady), metric, basePlan, async () =>
    (await readEarlier()).map(average),
  );
  for (const direction of DIRECTIONS) {
    const averageVerdict = averageVerdicts.find((entry) => entry.direction === direction);
    const plan = averageVerdict?.isBrief ? toBriefPlan(basePlan) : basePlan;
    const departed: HostVerdict[] = [];
    for (const [host, values] of table) {
      const departure = findDeparture(values, direction, metric, plan);
      if (departure) departed.push({ host, direction, departure, verdict: "slight", days: 0, sameDays: 0 });
    }
    if (departed.length === 0) continue;
    const departedBands = new Map(departed.map(({ host, departure }) => [host, departure.usual]));
    const bands = new Map(
      [...table].map(([host, values]) => [host, departedBands.get(host) ?? computeBand(values, 0, plan.first, plan)]),
    );
    const unusual = departed.filter(createOutlierFilter([...bands.values()], metric));
    const isLarge = ({ departure }: Verdict) => departure.distance >= metric.absoluteMin;
    if (!unusual.some(isLarge) && (averageVerdict === undefined || averageVerdict.verdict === "slight")) {
      const slight = averageVerdict ?? unusual[0];
      if (slight) findings.push({ ...slight, verdict: "slight", of: "hosts", hosts: [], measured: table.size });
      continue;
    }

    const earlier = await readEarlier();
    const getEarlierDays = (host: string) => earlier.flatMap((day) => day.get(host) ?? []);
    const judged = departed
      .filter(isLarge)
      .map((entry) => ({
        ...entry,
        ...judgeDeparture(table.get(entry.host) as Values, entry, getEarlierDays(entry.host), metric, plan),
      }))
      .sort((a, b) => b.departure.distance - a.departure.distance);
    const allDays = [...bands].map(
      ([host, band]) =>
        band && getEarlierDays(host).reduce((all, day) => mergeBands(all, computeBand(day, 0, plan.count, plan)), band),
    );
    const wasUnusual = new Set(unusual.map(({ host }) => host));
    const outliers = judged.filter(({ verdict }) => verdict === "changed").filter(createOutlierFilter(allDays, metric));
    const regular = judged.filter((entry) => wasUnusual.has(entry.host) && isRegular(entry));
    const isWidespread = judged.length >= Math.max(WIDESPREAD.hosts, WIDESPREAD.share * table.size);
    const hosts = judged.map(({ host }) => host);
    const clusterFinding =
      averageVerdict && isWidespread && ({ ...averageVerdict, of: "cluster", hosts, measured: steady.size } as const);
    if (clusterFinding && clusterFinding.verdict === "changed" && 2 * sumDistances(outliers) < sumDistances(judged)) {
      findings.push(clusterFinding);
    } else if (outliers.length > 0) findings.push(mergeVerdicts(outliers, table.size));
    else if (regular.length > 0) findings.push(mergeVerdicts(regular, table.size));
    else if (clusterFinding && isRegular(clusterFinding)) findings.push(clusterFinding);
    else findings.push({ ...(departed[0] as Verdict), of: "hosts", hosts: [], measured: table.size });
  }
  return findings;
}

const sumDistances = (verdicts: readonly Verdict[]) =>
  verdicts.reduce((sum, entry) => sum + entry.departure.distance, 0);

/**
 * Creates a filter that accepts values outside the baseline range of all hosts, and changes much larger than any host's
 * baseline variation.
 */
function createOutlierFilter(hostBands: readonly (Band | undefined)[], metric: Metric): (verdict: Verdict) => boolean {
  const bands = hostBands.filter((band) => band !== undefined);
  const skipped = metric.isWorkload || bands.length < 4 ? 0 : Math.ceil(BROKEN_HOST_FRACTION * bands.length);
  const findRobustMax = (select: (band: Band) => number) =>
    Float64Array.from(bands, select).sort()[bands.length - 1 - skipped] ?? 0;
  const all: Band = [-findRobustMax(([low]) => -low), findRobustMax(([, high]) => high)];
  const baselineVariation = findRobustMax(([low, high]) => high - low);
  return ({ direction, departure: { during, distance } }) => {
    if (distance > 2 * baselineVariation) return true;
    if (metric.isTraffic) return direction > 0 ? during > TRAFFIC_FACTOR * all[1] : during < all[0] / TRAFFIC_FACTOR;
    return direction * (during - getEdge(all, direction)) > baselineVariation / 3;
  };
}

/**
 * Merges per-host verdicts into one finding, with their average values and the start and end times of a typical host.
 * @param verdicts must not be empty
 */
function mergeVerdicts(verdicts: readonly HostVerdict[], measured: number): Finding {
  const mean = (select: (entry: Departure) => number) =>
    verdicts.reduce((sum, { departure }) => sum + select(departure), 0) / verdicts.length;
  const quantile = (share: number, select: (entry: Departure) => number) =>
    Float64Array.from(verdicts, ({ departure }) => select(departure)).sort()[
      Math.floor(share * verdicts.length)
    ] as number;
  const since = quantile(0.5, (entry) => entry.since);
  const departure: Departure = {
    usual: [mean(({ usual }) => usual[0]), mean(({ usual }) => usual[1])],
    before: mean(({ before }) => before),
    during: mean(({ during }) => during),
    distance: mean(({ distance }) => distance),
    since,
    until: quantile(0.5, ({ until }) => until),
    uncertainty: quantile(0.75, (entry) => entry.uncertainty + Math.abs(entry.since - since)),
  };
  return { ...(verdicts[0] as Verdict), departure, of: "hosts", hosts: verdicts.map(({ host }) => host), measured };
}

/**
 * Returns whether a series covers enough of both the baseline and the range.
 * @param values the series, with short gaps filled
 */
export function isCovered(values: Values, { first, count }: Plan): boolean {
  return countValues(values, 0, first) >= first / 8 && countValues(values, first, count) >= (count - first) / 2;
}
