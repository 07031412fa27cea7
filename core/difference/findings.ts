/** Compares one metric of one series, or of all compute hosts, with the time before and with earlier days. */

import type { Change } from "../model/history/difference.js";
import {
  averageOf,
  type Band,
  bandOf,
  countOf,
  type Departure,
  type Direction,
  departureOf,
  edgeOf,
  magnitudeOf,
  type Values,
  widened,
} from "./departure.js";
import type { Metric } from "./metrics.js";
import type { Plan } from "./plan.js";

/** Series by host. */
export type Table = ReadonlyMap<string, Values>;

export interface Finding extends Pick<Change, "of" | "hosts" | "measured" | "days" | "sameDays"> {
  /** usual: as on earlier days. */
  readonly verdict: "changed" | "usual" | "slight";
  readonly direction: Direction;
  readonly departure: Departure;
}

type Verdict = Pick<Finding, "verdict" | "direction" | "departure" | "days" | "sameDays"> & {
  /** It counts only because it was very large. */
  readonly isBrief?: boolean;
};

const DIRECTIONS = [1, -1] as const;
/** The cluster has changed only if this many hosts have; otherwise it is a job. */
const WIDESPREAD = { hosts: 3, share: 0.1 } as const;
/** One host in fifty may already have been broken, which must not hide the next one. */
const BROKEN_SHARE = 0.02;
/** Traffic must be this many times the highest of any host: the next ordinary job often sets a record. */
const TRAFFIC_FACTOR = 3;
/** A brief change is slight below this magnitude. */
const BRIEF_MAGNITUDE_MIN = 0.75;

/** With this plan two steps are a change, and the usual ranges include brief spikes. */
const briefly = (plan: Plan): Plan => ({ ...plan, lasting: Math.min(2, plan.lasting) });

/** Whether a change happened on nearly all earlier days. */
export const isRegular = ({ days, sameDays }: Pick<Change, "days" | "sameDays">) => sameDays > 0.75 * days;

/** @param earlier reads the earlier days, which is only needed if something left the range of the time before */
export async function compareSeries(
  values: Values,
  metric: Metric,
  plan: Plan,
  earlier: () => Promise<readonly Values[]>,
): Promise<Verdict[]> {
  const verdicts: Verdict[] = [];
  for (const direction of DIRECTIONS) {
    const lasting = departureOf(values, direction, metric, plan);
    const departure = lasting ?? departureOf(values, direction, metric, briefly(plan));
    if (departure === undefined) continue;
    const slight = { direction, departure, verdict: "slight", days: 0, sameDays: 0 } as const;
    if (lasting !== undefined) {
      const days = departure.distance < metric.absoluteMin ? [] : await earlier();
      verdicts.push(verdictOf(values, slight, days, metric, plan));
      continue;
    }
    const isHuge = (one: Verdict) => magnitudeOf(one.departure, metric) >= BRIEF_MAGNITUDE_MIN;
    const brief = isHuge(slight) ? verdictOf(values, slight, await earlier(), metric, briefly(plan)) : slight;
    verdicts.push(brief.verdict === "changed" && isHuge(brief) ? { ...brief, isBrief: true } : slight);
  }
  return verdicts;
}

function verdictOf(
  values: Values,
  { direction, departure }: Pick<Verdict, "direction" | "departure">,
  earlier: readonly Values[],
  metric: Metric,
  plan: Plan,
): Verdict {
  const bands = earlier.flatMap((day) => [bandOf(day, plan.first, plan.count, plan)].filter((band) => !!band));
  const known = { direction, days: bands.length, sameDays: 0 };
  const beyond = bands.length === 0 ? departure : departureOf(values, direction, metric, plan, bands.reduce(widened));
  if (beyond && beyond.distance >= metric.absoluteMin) return { ...known, verdict: "changed", departure: beyond };
  const joined = { ...plan, isJoined: true };
  const isSame = (day: Values) => 2 * (departureOf(day, direction, metric, joined)?.distance ?? 0) > departure.distance;
  const sameDays = earlier.filter(isSame).length;
  return { ...known, sameDays, verdict: sameDays > 0 ? "usual" : "slight", departure };
}

interface HostVerdict extends Verdict {
  readonly host: string;
}

/**
 * Jobs start and end all the time, so a host that leaves its own range is not yet a finding. Either it did what no other host
 * does, or so many hosts changed that their average did.
 * @param steady the series that make up the average, without gaps
 */
export async function compareHosts(
  table: Table,
  steady: Table,
  metric: Metric,
  asked: Plan,
  readEarlier: () => Promise<readonly Table[]>,
): Promise<Finding[]> {
  const findings: Finding[] = [];
  const average = (from: Table) =>
    averageOf(
      [...steady.keys()].flatMap((host) => from.get(host) ?? []),
      asked.count,
    );
  const ofAverage = await compareSeries(average(steady), metric, asked, async () => (await readEarlier()).map(average));
  for (const direction of DIRECTIONS) {
    const whole = ofAverage.find((one) => one.direction === direction);
    const plan = whole?.isBrief ? briefly(asked) : asked;
    const left: HostVerdict[] = [];
    for (const [host, values] of table) {
      const departure = departureOf(values, direction, metric, plan);
      if (departure) left.push({ host, direction, departure, verdict: "slight", days: 0, sameDays: 0 });
    }
    if (left.length === 0) continue;
    const own = new Map(left.map(({ host, departure }) => [host, departure.usual]));
    const bands = new Map(
      [...table].map(([host, values]) => [host, own.get(host) ?? bandOf(values, 0, plan.first, plan)]),
    );
    const unusual = left.filter(unusualAmong([...bands.values()], metric));
    const isLarge = ({ departure }: Verdict) => departure.distance >= metric.absoluteMin;
    if (!unusual.some(isLarge) && (whole === undefined || whole.verdict === "slight")) {
      const slight = whole ?? unusual[0];
      if (slight) findings.push({ ...slight, verdict: "slight", of: "hosts", hosts: [], measured: table.size });
      continue;
    }

    const earlier = await readEarlier();
    const daysOf = (host: string) => earlier.flatMap((day) => day.get(host) ?? []);
    const judged = left
      .filter(isLarge)
      .map((one) => ({ ...one, ...verdictOf(table.get(one.host) as Values, one, daysOf(one.host), metric, plan) }))
      .sort((a, b) => b.departure.distance - a.departure.distance);
    const allDays = [...bands].map(
      ([host, band]) => band && daysOf(host).reduce((all, day) => widened(all, bandOf(day, 0, plan.count, plan)), band),
    );
    const wasUnusual = new Set(unusual.map(({ host }) => host));
    const outliers = judged.filter(({ verdict }) => verdict === "changed").filter(unusualAmong(allDays, metric));
    const regular = judged.filter((one) => wasUnusual.has(one.host) && isRegular(one));
    const isWidespread = judged.length >= Math.max(WIDESPREAD.hosts, WIDESPREAD.share * table.size);
    const hosts = judged.map(({ host }) => host);
    const ofCluster = whole && isWidespread && ({ ...whole, of: "cluster", hosts, measured: steady.size } as const);
    if (ofCluster && ofCluster.verdict === "changed" && 2 * totalOf(outliers) < totalOf(judged)) {
      findings.push(ofCluster);
    } else if (outliers.length > 0) findings.push(together(outliers, table.size));
    else if (regular.length > 0) findings.push(together(regular, table.size));
    else if (ofCluster && isRegular(ofCluster)) findings.push(ofCluster);
    else findings.push({ ...(left[0] as Verdict), of: "hosts", hosts: [], measured: table.size });
  }
  return findings;
}

const totalOf = (verdicts: readonly Verdict[]) => verdicts.reduce((sum, one) => sum + one.departure.distance, 0);

/** @returns a test for values that no host had, and for changes much larger than those of any host */
function unusualAmong(known: readonly (Band | undefined)[], metric: Metric): (verdict: Verdict) => boolean {
  const bands = known.filter((band) => band !== undefined);
  const skipped = metric.isWorkload || bands.length < 4 ? 0 : Math.ceil(BROKEN_SHARE * bands.length);
  const top = (of: (band: Band) => number) => Float64Array.from(bands, of).sort()[bands.length - 1 - skipped] ?? 0;
  const all: Band = [-top(([low]) => -low), top(([, high]) => high)];
  const swing = top(([low, high]) => high - low);
  return ({ direction, departure: { during, distance } }) => {
    if (distance > 2 * swing) return true;
    if (metric.isTraffic) return direction > 0 ? during > TRAFFIC_FACTOR * all[1] : during < all[0] / TRAFFIC_FACTOR;
    return direction * (during - edgeOf(all, direction)) > swing / 3;
  };
}

/** @param verdicts at least one @returns their average, with the times of the typical host */
function together(verdicts: readonly HostVerdict[], measured: number): Finding {
  const mean = (of: (one: Departure) => number) =>
    verdicts.reduce((sum, { departure }) => sum + of(departure), 0) / verdicts.length;
  const quantile = (share: number, of: (one: Departure) => number) =>
    Float64Array.from(verdicts, ({ departure }) => of(departure)).sort()[Math.floor(share * verdicts.length)] as number;
  const since = quantile(0.5, (one) => one.since);
  const departure: Departure = {
    usual: [mean(({ usual }) => usual[0]), mean(({ usual }) => usual[1])],
    before: mean(({ before }) => before),
    during: mean(({ during }) => during),
    distance: mean(({ distance }) => distance),
    since,
    until: quantile(0.5, ({ until }) => until),
    uncertainty: quantile(0.75, (one) => one.uncertainty + Math.abs(one.since - since)),
  };
  return { ...(verdicts[0] as Verdict), departure, of: "hosts", hosts: verdicts.map(({ host }) => host), measured };
}

/** Whether a series covers enough of both the baseline and the range. @param values with short gaps filled */
export function isCovered(values: Values, { first, count }: Plan): boolean {
  return countOf(values, 0, first) >= first / 8 && countOf(values, first, count) >= (count - first) / 2;
}
