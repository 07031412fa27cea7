import { expect, test } from "vitest";
import { SeededRandom } from "../../support/seeded-random.js";
import { analyzeSituation, DAY, hashToFraction, type Signals, type Situation } from "../../support/situation.js";

const SEED = Number(process.env["GRATE_SEED"] ?? 29);
const PERIODS = 1_000;

/**
 * Simulates a cluster on an ordinary day: varied jobs start and end, more often during the day, and the server's load
 * follows them.
 */
function generateQuietPeriod(random: SeededRandom): Situation {
  const seed = random.below(2 ** 30);
  const hosts = random.pick([4, 8, 8, 12, 24]);
  const minutes = random.pick([12, 20, 35, 70, 130]);
  const hour = random.below(24);
  const [jobMinutes, jobHosts] = [random.pick([20, 90, 240, 720]), random.pick([1, hosts / 4])];
  // At a lower occupancy, small clusters are often completely idle, which is not a quiet period.
  const [occupancy, rhythm] = [0.7 + 0.2 * random.next(), 0.2 * random.next()];
  const getDaytimeFactor = (minute: number) => Math.sin((2 * Math.PI * (minute + 60 * (hour - 8))) / DAY);
  /** The hosts of a group run the same jobs. Traffic ranges from 1 to 100 MB/s, and is mostly low. */
  const groups = Array.from({ length: hosts / jobHosts }, (_, group) => {
    const [length, offset] = [jobMinutes * (0.5 + hashToFraction(group, 0, seed)), hashToFraction(group, 1, seed)];
    const getJobUsage = (job: number) => {
      const isBusy = hashToFraction(job, 16 * group + 2, seed) < occupancy + rhythm * getDaytimeFactor(job * length);
      const getJobTrait = (traitIndex: number) => (isBusy ? hashToFraction(job, 16 * group + traitIndex, seed) : 0);
      const [cpu, sent] = [99 * getJobTrait(3) ** 0.25, 1e6 * 100 ** (getJobTrait(4) ** 2)];
      return { job, cpu, sent, wait: 8 * getJobTrait(5) ** 4, free: 2.5e8 - 2e8 * getJobTrait(6) };
    };
    let usage = getJobUsage(0);
    return (minute: number) => {
      const job = Math.floor(minute / length + offset);
      if (job !== usage.job) usage = getJobUsage(job);
      return usage;
    };
  });
  const getHostUsage = (host: number, minute: number) =>
    (groups[Math.floor(host / jobHosts)] as (typeof groups)[0])(minute);
  const getBytesWritten = (minute: number) => {
    const sum = groups.reduce(
      (all, usageAt) => all + 0.3 * jobHosts * usageAt(minute).sent,
      2e7 * (2 + getDaytimeFactor(minute)),
    );
    return sum * (hashToFraction(Math.floor(minute), 7, seed) < 0.03 ? 3 : 1);
  };
  const compute: Signals = {
    cpu_user: (minute, host) => getHostUsage(host, minute).cpu,
    cpu_wio: (minute, host) => getHostUsage(host, minute).wait,
    mem_free: (minute, host) => getHostUsage(host, minute).free,
    bytes_out: (minute, host) => getHostUsage(host, minute).sent,
    cpu_temp: (minute, host) => 33 + (host % 5) + 0.35 * getHostUsage(host, minute).cpu,
  };
  const nfs1: Signals = {
    bytes_in: getBytesWritten,
    io_busymax: (minute) => Math.min(95, getBytesWritten(minute) / (1e6 + 1e5 * hosts)),
  };
  return {
    hosts: { [`cn[1-${hosts}]`]: compute, nfs1 },
    infra: ["nfs1"],
    minutes,
    seed,
    at: `${hour}:00`.padStart(5, "0"),
    noise: random.pick([0.01, 0.03, 0.1]),
    everyS: minutes > 120 ? 360 : minutes > 60 ? 120 : 60,
  };
}

test(`reports a change in at most ten of ${PERIODS} random quiet periods (seed ${SEED})`, {
  timeout: 300_000,
}, async () => {
  const random = new SeededRandom(SEED);
  const falsePositives: string[] = [];
  for (let i = 0; i < PERIODS; i++) {
    const { response, summary } = await analyzeSituation(generateQuietPeriod(random));
    expect(response.unchanged).toContain("up");
    if (response.changes.length + response.asUsual.length > 0) falsePositives.push(summary);
  }
  expect(falsePositives.length, falsePositives.join("\n")).toBeLessThanOrEqual(10);
});
