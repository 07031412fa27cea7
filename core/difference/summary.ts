/** The facts of an answer in a few sentences, for pages and the terminal. They say what was measured and when, never why. */
import { formatValue } from "../chart/units.js";
import {
  type Change,
  type DifferenceAnswer,
  IN_SERVICE,
  type JobRanking,
  type NamedJob,
} from "../model/history/difference.js";

export interface Wording {
  /** Formats a number of hosts or minutes. */
  readonly count: (count: number) => string;
  /** Formats a time, epoch ms, as "14:50" in the reader's zone, possibly with a day before it. */
  readonly time: (timeMs: number) => string;
  readonly hosts: (names: readonly string[]) => string;
}

const FACTS_MAX = 3;
/** Metrics whose names mean nothing to newcomers. */
const METRIC_TITLES = new Map([
  ["cpu_wio", "I/O wait (cpu_wio)"],
  ["cpu_user", "CPU use (cpu_user)"],
  ["cpu_idle", "idle CPU time (cpu_idle)"],
  ["load_one", "the load (load_one)"],
  ["io_nwrite", "writing to disk (io_nwrite)"],
  ["io_nread", "reading from disk (io_nread)"],
]);

/** @returns at least one sentence */
export function summaryOf(answer: DifferenceAnswer, wording: Wording): string[] {
  const { changes, asUsual, slight, unchanged, gapMs } = answer;
  if (changes.length + asUsual.length + slight.length + unchanged.length === 0) {
    return ["Nothing can be compared: this time or the time before was not measured."];
  }
  // Hosts that are missing change the meaning of everything else.
  const facts = changes.filter(({ of }, i) => i < FACTS_MAX || of === "service");
  const use = answer.jobs?.[0];
  return [
    ...(facts.length === 0 ? ["Nothing was unusual in this time."] : inOrder(facts, wording)),
    ...(use === undefined ? [] : useOf(use, wording)),
    ...asUsual.slice(0, 1).map((change) => habitOf(change, wording)),
    ...(facts.length > 0 && facts.every(({ days }) => days === 0) ? ["There is no earlier day to compare with."] : []),
    ...(gapMs > 0 ? [`No values were recorded for ${wording.count(Math.ceil(gapMs / 60_000))} min of this time.`] : []),
  ];
}

/** Changes whose beginnings cannot be told apart get one time, and keep the order of their ranks. */
function inOrder(facts: readonly Change[], wording: Wording): string[] {
  const earliestMs = ({ sinceMs, intervalMs = Number.POSITIVE_INFINITY }: Change) => sinceMs - intervalMs;
  const moments: Change[][] = [];
  let latestMs = Number.NEGATIVE_INFINITY;
  for (const change of facts.toSorted((a, b) => earliestMs(a) - earliestMs(b) || 0)) {
    if (moments.length === 0 || earliestMs(change) >= latestMs) moments.push([]);
    moments.at(-1)?.push(change);
    latestMs = Math.max(latestMs, change.sinceMs + (change.intervalMs ?? 0));
  }
  return moments.flatMap((moment) =>
    facts
      .filter((change) => moment.includes(change))
      .map((change, i) => {
        const fact = factOf(change, wording);
        if (change.intervalMs === undefined) return `From the start, ${fact}.`;
        if (i === 0) return `From ${wording.time(change.sinceMs)}, ${fact}.`;
        return i === 1 ? `At about the same time, ${fact}.` : `Meanwhile, ${fact}.`;
      }),
  );
}

function habitOf(change: Change, wording: Wording): string {
  const { days, sameDays, sinceMs } = change;
  const fact = factOf(change, wording);
  if (sameDays < days || days < 2) return `As on ${sameDays} of ${days} earlier days at this time, ${fact}.`;
  const isNight = /\b(0?[0-5]|2[23]):\d\d/.test(wording.time(sinceMs));
  return isNight ? `As every night, ${fact}.` : `As every day at this time, ${fact}.`;
}

function factOf(change: Change, wording: Wording): string {
  const { of, metric, units, during, before, measured } = change;
  const hosts = wording.hosts(change.hosts);
  const count = change.hosts.length;
  if (of === "service") {
    const difference = Math.max(1, Math.min(count, Math.round(Math.abs(during - before))));
    if (difference === 1) return `1 ${during < before ? "host fewer" : "more host"} was in service (${hosts})`;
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

function useOf({ resource, units, top }: JobRanking, { hosts }: Wording): string[] {
  const share = top.find(({ isDifferent }) => isDifferent);
  if (share === undefined || resource === "cpu") return [];
  const value = formatValue(share.during, units);
  // The value of traffic is sent minus received, a lower bound.
  const traffic = share.isReceived
    ? `received at least ${value} from other hosts`
    : `sent at least ${value} to other hosts`;
  const use = {
    network: traffic,
    rdma: traffic,
    disk: `read and wrote ${value}`,
    memory: `used ${value} of memory`,
    swap: `used ${value} of swap space`,
  }[resource];
  const [job, other] = share.jobs;
  if (job === undefined) return [`Hosts without a job (${hosts(share.hosts)}) ${use}.`];
  if (other === undefined) return [`The hosts of ${jobText(job)} ${use}, on average.`];
  return [`Hosts shared by several jobs (${hosts(share.hosts)}) ${use}; which job did is not measured.`];
}

/** Names a job, unless the reader may not see it. */
export function jobText({ id, name, user, isHidden }: NamedJob): string {
  return isHidden ? "another user's job" : `job ${id} (${name}, ${user})`;
}
