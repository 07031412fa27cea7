/**
 * Summarizes a comparison in a few sentences, for web pages and the terminal. The sentences state what was measured and
 * when, but never claim a cause.
 */
import { formatValue } from "../chart/units.js";
import {
  type Change,
  type DifferenceResponse,
  IN_SERVICE,
  type JobRanking,
  type NamedJob,
} from "../model/history/difference.js";

export interface Wording {
  /** Formats a number of hosts or minutes. */
  readonly count: (count: number) => string;
  /** Formats a time in epoch ms as "14:50" in the reader's time zone, possibly preceded by a day. */
  readonly time: (timeMs: number) => string;
  readonly hosts: (names: readonly string[]) => string;
}

const FACTS_MAX = 3;
/** Readable titles for metrics whose names are obscure to newcomers. */
const METRIC_TITLES = new Map([
  ["cpu_wio", "I/O wait (cpu_wio)"],
  ["cpu_user", "CPU usage (cpu_user)"],
  ["cpu_idle", "idle CPU time (cpu_idle)"],
  ["load_one", "the load (load_one)"],
  ["io_nwrite", "writing to disk (io_nwrite)"],
  ["io_nread", "reading from disk (io_nread)"],
]);

/** Summarizes the most important changes, the jobs involved and any gaps in the data. Returns at least one sentence. */
export function summarizeDifference(response: DifferenceResponse, wording: Wording): string[] {
  const { changes, asUsual, slight, unchanged, gapMs } = response;
  if (changes.length + asUsual.length + slight.length + unchanged.length === 0) {
    return ["Nothing can be compared: there is no data for this period or the one before it."];
  }
  // Always report missing hosts, because they affect how all other changes are interpreted.
  const facts = changes.filter(({ of }, i) => i < FACTS_MAX || of === "service");
  const usage = response.jobs?.[0];
  return [
    ...(facts.length === 0 ? ["Nothing was unusual in this period."] : describeInOrder(facts, wording)),
    ...(usage === undefined ? [] : describeUsage(usage, wording)),
    ...asUsual.slice(0, 1).map((change) => describeRecurringChange(change, wording)),
    ...(facts.length > 0 && facts.every(({ days }) => days === 0) ? ["There is no earlier day to compare with."] : []),
    ...(gapMs > 0
      ? [`No values were recorded for ${wording.count(Math.ceil(gapMs / 60_000))} min of this period.`]
      : []),
  ];
}

/**
 * Describes changes in chronological order. Changes with indistinguishable start times are grouped under one time and
 * remain in rank order.
 */
function describeInOrder(facts: readonly Change[], wording: Wording): string[] {
  const getEarliestMs = ({ sinceMs, intervalMs = Number.POSITIVE_INFINITY }: Change) => sinceMs - intervalMs;
  const changeGroups: Change[][] = [];
  let latestMs = Number.NEGATIVE_INFINITY;
  for (const change of facts.toSorted((a, b) => getEarliestMs(a) - getEarliestMs(b) || 0)) {
    if (changeGroups.length === 0 || getEarliestMs(change) >= latestMs) changeGroups.push([]);
    changeGroups.at(-1)?.push(change);
    latestMs = Math.max(latestMs, change.sinceMs + (change.intervalMs ?? 0));
  }
  return changeGroups.flatMap((changeGroup) =>
    facts
      .filter((change) => changeGroup.includes(change))
      .map((change, i) => {
        const fact = describeChange(change, wording);
        if (change.intervalMs === undefined) return `From the start, ${fact}.`;
        if (i === 0) return `From ${wording.time(change.sinceMs)}, ${fact}.`;
        return i === 1 ? `At about the same time, ${fact}.` : `Meanwhile, ${fact}.`;
      }),
  );
}

function describeRecurringChange(change: Change, wording: Wording): string {
  const { days, sameDays, sinceMs } = change;
  const fact = describeChange(change, wording);
  if (sameDays < days || days < 2) return `As on ${sameDays} of ${days} earlier days at this time, ${fact}.`;
  const isNight = /\b(0?[0-5]|2[23]):\d\d/.test(wording.time(sinceMs));
  return isNight ? `As happens every night, ${fact}.` : `As happens every day at this time, ${fact}.`;
}

function describeChange(change: Change, wording: Wording): string {
  const { of, metric, units, during, before, measured } = change;
  const hosts = wording.hosts(change.hosts);
  const count = change.hosts.length;
  if (of === "service") {
    const difference = Math.max(1, Math.min(count, Math.round(Math.abs(during - before))));
    if (difference === 1) return `1 ${during < before ? "fewer host" : "more host"} was in service (${hosts})`;
    return `${wording.count(difference)} ${during < before ? "fewer" : "more"} hosts were in service (${hosts})`;
  }
  if (metric === IN_SERVICE) return during < before ? `${hosts} did not report` : `${hosts} reported again`;
  const [low = "", high = ""] = change.usual.map((value) => formatValue(value, units));
  const usually = `(usually ${low === high ? low : `${low} to ${high}`})`;
  const title = METRIC_TITLES.get(metric) ?? metric;
  const value = formatValue(during, units);
  const affected = `${wording.count(count)} of ${wording.count(measured)} hosts`;
  if (of === "cluster") return `${title} averaged ${value} in the cluster ${usually}; it changed on ${affected}`;
  if (count > 1) return `${title} averaged ${value} on ${affected} ${usually}`;
  switch (metric) {
    case "io_busymax":
      return `the disks of ${hosts} were ${value} busy ${usually}`;
    case "bytes_in":
      return `${hosts} received ${value} ${usually}`;
    case "bytes_out":
      return `${hosts} sent ${value} ${usually}`;
    default:
      return `${title} of ${hosts} was ${value} ${usually}`;
  }
}

function describeUsage({ resource, units, top }: JobRanking, { hosts }: Wording): string[] {
  const share = top.find(({ isDifferent }) => isDifferent);
  if (share === undefined || resource === "cpu") return [];
  const value = formatValue(share.during, units);
  // For traffic, the value is the amount sent minus the amount received, which is a lower bound.
  const traffic = share.isReceived
    ? `received at least ${value} from other hosts`
    : `sent at least ${value} to other hosts`;
  const usage = {
    network: traffic,
    rdma: traffic,
    disk: `read and wrote ${value}`,
    memory: `used ${value} of memory`,
    swap: `used ${value} of swap space`,
  }[resource];
  const [job, other] = share.jobs;
  if (job === undefined) return [`Hosts without a job (${hosts(share.hosts)}) ${usage}.`];
  if (other === undefined) return [`The hosts of ${formatJob(job)} ${usage}, on average.`];
  return [`Hosts shared by several jobs (${hosts(share.hosts)}) ${usage}; usage is not measured per job.`];
}

/** Formats a job's ID, name and user, unless the reader is not allowed to see them. */
export function formatJob({ id, name, user, isHidden }: NamedJob): string {
  return isHidden ? "another user's job" : `job ${id} (${name}, ${user})`;
}
