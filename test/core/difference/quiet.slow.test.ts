import { expect, test } from "vitest";
import { SeededRandom } from "../../support/seeded-random.js";
import { chance, DAY, type Signals, type Situation, whatWasDifferent } from "../../support/situation.js";

const SEED = Number(process.env["GRATE_SEED"] ?? 29);
const PERIODS = 1_000;

/** A cluster on an ordinary day: jobs of very different kinds start and end, there are more by day, and the server follows them. */
function quietPeriod(random: SeededRandom): Situation {
  const seed = random.below(2 ** 30);
  const hosts = random.pick([4, 8, 8, 12, 24]);
  const minutes = random.pick([12, 20, 35, 70, 130]);
  const hour = random.below(24);
  const [jobMinutes, jobHosts] = [random.pick([20, 90, 240, 720]), random.pick([1, hosts / 4])];
  // With less, small clusters often stand completely still, which is no quiet period.
  const [occupancy, rhythm] = [0.7 + 0.2 * random.next(), 0.2 * random.next()];
  const daytime = (minute: number) => Math.sin((2 * Math.PI * (minute + 60 * (hour - 8))) / DAY);
  /** The hosts of a group run the same jobs. Traffic is from 1 to 100 MB/s, mostly little. */
  const groups = Array.from({ length: hosts / jobHosts }, (_, group) => {
    const [length, offset] = [jobMinutes * (0.5 + chance(group, 0, seed)), chance(group, 1, seed)];
    const useOf = (job: number) => {
      const isBusy = chance(job, 16 * group + 2, seed) < occupancy + rhythm * daytime(job * length);
      const trait = (which: number) => (isBusy ? chance(job, 16 * group + which, seed) : 0);
      const [cpu, sent] = [99 * trait(3) ** 0.25, 1e6 * 100 ** (trait(4) ** 2)];
      return { job, cpu, sent, wait: 8 * trait(5) ** 4, free: 2.5e8 - 2e8 * trait(6) };
    };
    let use = useOf(0);
    return (minute: number) => {
      const job = Math.floor(minute / length + offset);
      if (job !== use.job) use = useOf(job);
      return use;
    };
  });
  const useOn = (host: number, minute: number) => (groups[Math.floor(host / jobHosts)] as (typeof groups)[0])(minute);
  const written = (minute: number) => {
    const sum = groups.reduce((all, useAt) => all + 0.3 * jobHosts * useAt(minute).sent, 2e7 * (2 + daytime(minute)));
    return sum * (chance(Math.floor(minute), 7, seed) < 0.03 ? 3 : 1);
  };
  const compute: Signals = {
    cpu_user: (minute, host) => useOn(host, minute).cpu,
    cpu_wio: (minute, host) => useOn(host, minute).wait,
    mem_free: (minute, host) => useOn(host, minute).free,
    bytes_out: (minute, host) => useOn(host, minute).sent,
    cpu_temp: (minute, host) => 33 + (host % 5) + 0.35 * useOn(host, minute).cpu,
  };
  const nfs1: Signals = {
    bytes_in: written,
    io_busymax: (minute) => Math.min(95, written(minute) / (1e6 + 1e5 * hosts)),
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

test(`of ${PERIODS} random quiet periods, at most ten list anything (seed ${SEED})`, { timeout: 300_000 }, async () => {
  const random = new SeededRandom(SEED);
  const listing: string[] = [];
  for (let i = 0; i < PERIODS; i++) {
    const { answer, summary } = await whatWasDifferent(quietPeriod(random));
    expect(answer.unchanged).toContain("up");
    if (answer.changes.length + answer.asUsual.length > 0) listing.push(summary);
  }
  expect(listing.length, listing.join("\n")).toBeLessThanOrEqual(10);
});
