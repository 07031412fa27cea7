/**
 * Simulates users who start tasks on 40 machines whose load averages are 20 s old. A task slows down while its machine
 * is overloaded.
 */
import { expect, test } from "vitest";
import { PickHandler } from "../../../collector/serve/query-port/pick-handler.js";
import { type PickRequest, parseRequest, pickResponse } from "../../../core/wire/query-port/index.js";
import { createFakeHandlers } from "../../support/fake-handlers.js";
import { createFakePickSite, FakeLab } from "../../support/fake-lab.js";
import { SeededRandom } from "../../support/seeded-random.js";
import { VirtualClock } from "../../support/virtual-clock.js";

const SEED = 31;
const REPORT_S = 20;
const ARRIVALS_S = 1_800;

interface Task {
  readonly cores: number;
  readonly workS: number;
  readonly startS: number;
  doneS: number;
}

interface Machine {
  readonly name: string;
  readonly cores: number;
  tasks: Task[];
  load: number;
  /** The load averages from the last two reports. The collector sees the older value. */
  reported: readonly [older: number, newer: number];
}

type Strategy = (machines: readonly Machine[], cores: number, nowS: number) => Promise<Machine>;
type StrategyFactory = (random: SeededRandom) => Strategy;

const createPickStrategy: StrategyFactory = (random) => {
  const clock = new VirtualClock();
  const lab = new FakeLab(clock, {});
  const site = createFakePickSite({ views: () => [lab], getReachability: () => ({}) });
  const facts = () => ({ instance: "i1", nowMs: 0 });
  const picks = new PickHandler({
    site,
    dataRequests: createFakeHandlers({ clock }),
    facts,
    clock,
    random: () => random.next(),
  });
  return async (machines, cores, nowS) => {
    clock.skip(nowS * 1_000 - clock.monotonicMs());
    for (const { name, cores, reported } of machines) {
      lab.revive(name);
      lab.report(name, { cpu_num: cores, load_one: reported[0] });
    }
    const request = parseRequest(`grate:2/pick?cores=${cores}`) as PickRequest;
    const response = await picks.handle(request, new AbortController().signal, "login1");
    const [host] = pickResponse.read([...response.build()].join("")).hosts;
    return machines.find(({ name }) => name === host?.name) as Machine;
  };
};

const getLoadShare = ({ reported, cores }: Machine) => reported[0] / cores;

const STRATEGIES: Readonly<Record<string, StrategyFactory>> = {
  "grate pick": createPickStrategy,
  "random choice": (random) => async (machines) => random.pick(machines),
  "always the least loaded": () => async (machines) =>
    machines.reduce((a, b) => (getLoadShare(b) < getLoadShare(a) ? b : a)),
};

/**
 * Runs the simulation and returns the slowdown of each task, in ascending order.
 * @param arrivals how many users request a host in the given second
 */
async function simulate(createStrategy: StrategyFactory, arrivals: (nowS: number) => number): Promise<number[]> {
  const [random, choose] = [new SeededRandom(SEED), createStrategy(new SeededRandom(SEED + 1))];
  const machines = Array.from({ length: 40 }, (_, i): Machine => {
    return { name: `m${i}`, cores: 8 * 2 ** (i % 4), tasks: [], load: 0, reported: [0, 0] };
  });
  const slowdowns: number[] = [];
  for (let nowS = 0; nowS < ARRIVALS_S || machines.some(({ tasks }) => tasks.length > 0); nowS++) {
    for (let i = nowS < ARRIVALS_S ? arrivals(nowS) : 0; i > 0; i--) {
      const task = { cores: random.pick([1, 2, 4, 8]), workS: 60 + random.below(840), startS: nowS, doneS: 0 };
      (await choose(machines, task.cores, nowS)).tasks.push(task);
    }
    for (const machine of machines) {
      const demand = machine.tasks.reduce((sum, { cores }) => sum + cores, 0);
      machine.load = demand + (machine.load - demand) * Math.exp(-1 / 60);
      if (nowS % REPORT_S === 0) machine.reported = [machine.reported[1], machine.load];
      for (const task of machine.tasks) {
        task.doneS += Math.min(1, machine.cores / demand);
        if (task.doneS >= task.workS) slowdowns.push((nowS + 1 - task.startS) / task.workS);
      }
      machine.tasks = machine.tasks.filter(({ doneS, workS }) => doneS < workS);
    }
  }
  return slowdowns.sort((a, b) => a - b);
}

test.each([
  ["one task every 3 s", (nowS: number) => Number(nowS % 3 === 0)],
  ["30 at once, every 90 s", (nowS: number) => (nowS % 90 === 0 ? 30 : 0)],
])(`%s: 95% of tasks are at most 10% slower than on an empty machine (seed ${SEED})`, async (title, arrivals) => {
  const percentiles = new Map<string, number>();
  const lines = [`${title.padEnd(26)}  mean  95 %  worst`];
  for (const [name, strategy] of Object.entries(STRATEGIES)) {
    const all = await simulate(strategy, arrivals);
    const figures = [
      all.reduce((a, b) => a + b) / all.length,
      all[Math.floor(all.length * 0.95)] ?? 0,
      all.at(-1) ?? 0,
    ];
    expect(all).toHaveLength(600);
    percentiles.set(name, figures[1] as number);
    lines.push(`${name.padEnd(26)}${figures.map((figure) => figure.toFixed(2).padStart(6)).join("")}`);
  }
  process.stdout.write(`${lines.join("\n")}\n`);
  expect([...percentiles].filter(([, slowdown]) => slowdown <= 1.1).map(([name]) => name)).toEqual(["grate pick"]);
});
