/** The facts of an answer in a few sentences, for pages and the terminal. They say what was measured and when, never why. */
import { formatValue } from "../chart/units.js";
import {
  type Change,
  type DifferenceAnswer,
  IN_SERVICE,
  type JobRanking,
  type NamedJob,
} from "../model/history/difference.js";
import type { Say } from "../model/util/braces.js";

/** Numbers stand where other languages need no plural forms. */
export const SUMMARY_TEXTS = {
  quiet: "Nothing was unusual in this time.",
  unmeasured: "Nothing can be compared: this time or the time before was not measured.",
  gap: "No values were recorded for {minutes} min of this time.",
  noDays: "There is no earlier day to compare with.",
  since: "From {time}, {fact}.",
  together: "At about the same time, {fact}.",
  meanwhile: "Meanwhile, {fact}.",
  throughout: "From the start, {fact}.",
  everyNight: "As every night, {fact}.",
  everyDay: "As every day at this time, {fact}.",
  someDays: "As on {same} of {days} earlier days at this time, {fact}.",
  oneFewer: "1 host fewer was in service ({hosts})",
  fewer: "{count} fewer hosts were in service ({hosts})",
  oneMore: "1 more host was in service ({hosts})",
  more: "{count} more hosts were in service ({hosts})",
  silent: "{hosts} did not report",
  back: "{hosts} reported again",
  disks: "the disks of {hosts} were {value} busy (usually {usual})",
  received: "{hosts} received {value} (usually {usual})",
  sent: "{hosts} sent {value} (usually {usual})",
  ofHost: "{metric} of {hosts} was {value} (usually {usual})",
  ofHosts: "{metric} averaged {value} on {count} of {measured} hosts (usually {usual})",
  ofCluster: "{metric} averaged {value} in the cluster (usually {usual}); it changed on {count} of {measured} hosts",
  cpu_wio: "I/O wait (cpu_wio)",
  cpu_user: "CPU use (cpu_user)",
  cpu_idle: "idle CPU time (cpu_idle)",
  load_one: "the load (load_one)",
  io_nwrite: "writing to disk (io_nwrite)",
  io_nread: "reading from disk (io_nread)",
  band: "{low} to {high}",
  job: "job {id} ({name}, {user})",
  hiddenJob: "another user's job",
  ofJob: "The hosts of {job} {use}, on average.",
  shared: "Hosts shared by several jobs ({hosts}) {use}; which job did is not measured.",
  withoutJob: "Hosts without a job ({hosts}) {use}.",
  // The value is sent minus received, a lower bound.
  sentOut: "sent at least {value} to other hosts",
  tookIn: "received at least {value} from other hosts",
  disk: "read and wrote {value}",
  memory: "used {value} of memory",
  swap: "used {value} of swap space",
} as const;

export interface Wording {
  readonly say: Say;
  /** Formats a time, epoch ms, as "14:50" in the reader's zone, possibly with a day before it. */
  readonly time: (timeMs: number) => string;
  readonly hosts: (names: readonly string[]) => string;
}

const T = SUMMARY_TEXTS;
const FACTS_MAX = 3;
/** Metrics whose names mean nothing to newcomers. */
const TITLED = ["cpu_wio", "cpu_user", "cpu_idle", "load_one", "io_nwrite", "io_nread"] as const;
const OF_SERVERS = new Map([
  ["io_busymax", T.disks],
  ["bytes_in", T.received],
  ["bytes_out", T.sent],
]);

/** @returns at least one sentence */
export function summaryOf(answer: DifferenceAnswer, wording: Wording): string[] {
  const { say } = wording;
  const { changes, asUsual, slight, unchanged, gapMs } = answer;
  if (changes.length + asUsual.length + slight.length + unchanged.length === 0) return [say(T.unmeasured, {})];
  // Hosts that are missing change the meaning of everything else.
  const facts = changes.filter(({ of }, i) => i < FACTS_MAX || of === "service");
  const use = answer.jobs?.[0];
  return [
    ...(facts.length === 0 ? [say(T.quiet, {})] : inOrder(facts, wording)),
    ...(use === undefined ? [] : useOf(use, wording)),
    ...asUsual.slice(0, 1).map((change) => habitOf(change, wording)),
    ...(facts.length > 0 && facts.every(({ days }) => days === 0) ? [say(T.noDays, {})] : []),
    ...(gapMs > 0 ? [say(T.gap, { minutes: Math.ceil(gapMs / 60_000) })] : []),
  ];
}

/** Changes whose beginnings cannot be told apart get one time, and keep the order of their ranks. */
function inOrder(facts: readonly Change[], wording: Wording): string[] {
  const { say, time } = wording;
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
        const text = change.intervalMs === undefined ? T.throughout : ([T.since, T.together][i] ?? T.meanwhile);
        return say(text, { time: time(change.sinceMs), fact: factOf(change, wording) });
      }),
  );
}

function habitOf(change: Change, wording: Wording): string {
  const { days, sameDays: same, sinceMs } = change;
  const isNight = /\b(0?[0-5]|2[23]):\d\d/.test(wording.time(sinceMs));
  const text = same < days || days < 2 ? T.someDays : isNight ? T.everyNight : T.everyDay;
  return wording.say(text, { same, days, fact: factOf(change, wording) });
}

function factOf(change: Change, { say, hosts: shown }: Wording): string {
  const { of, metric, units, during, before, measured } = change;
  const [hosts, count] = [shown(change.hosts), change.hosts.length];
  if (of === "service") {
    const difference = Math.max(1, Math.min(count, Math.round(Math.abs(during - before))));
    const [one, many] = during < before ? [T.oneFewer, T.fewer] : [T.oneMore, T.more];
    return say(difference === 1 ? one : many, { count: difference, hosts });
  }
  if (metric === IN_SERVICE) return say(during < before ? T.silent : T.back, { hosts });
  const [low = "", high = ""] = change.usual.map((value) => formatValue(value, units));
  const title = TITLED.find((name) => name === metric);
  const usual = low === high ? low : say(T.band, { low, high });
  const text = of === "cluster" ? T.ofCluster : count > 1 ? T.ofHosts : (OF_SERVERS.get(metric) ?? T.ofHost);
  return say(text, {
    metric: title === undefined ? metric : say(T[title], {}),
    hosts,
    count,
    measured,
    usual,
    value: formatValue(during, units),
  });
}

function useOf({ resource, units, top }: JobRanking, { say, hosts }: Wording): string[] {
  const share = top.find(({ isDifferent }) => isDifferent);
  if (share === undefined || resource === "cpu") return [];
  const traffic = share.isReceived ? T.tookIn : T.sentOut;
  const text = resource === "network" || resource === "rdma" ? traffic : T[resource];
  const use = say(text, { value: formatValue(share.during, units) });
  const [job, other] = share.jobs;
  if (job === undefined || other !== undefined) {
    return [say(job === undefined ? T.withoutJob : T.shared, { hosts: hosts(share.hosts), use })];
  }
  return [say(T.ofJob, { job: jobText(job, say), use })];
}

export function jobText({ id, name, user, isHidden }: NamedJob, say: Say): string {
  return say(isHidden ? T.hiddenJob : T.job, { id, name, user });
}
