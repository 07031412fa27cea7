/** CPU usage of this machine since the last reading. */
import { getOrInsert } from "../../../core/base/maps.js";
import { subtractTicks } from "../counters.js";
import {
  createParseError,
  createPartSpec,
  gmondSpec,
  type MetricSpec,
  type ProbeFactory,
  parseCount,
  type Reading,
  readProc,
  splitWords,
} from "../probe.js";

/**
 * Time spent in each state since boot, summed over all CPUs, in ticks of 1/100 s. Guest time is already included in user and
 * nice.
 */
export interface CpuTimes {
  readonly user: number;
  readonly nice: number;
  readonly system: number;
  readonly idle: number;
  readonly iowait: number;
  readonly irq: number;
  readonly softirq: number;
  readonly steal: number;
}

/**
 * Parses the total times of all CPUs.
 * @param text /proc/stat: "cpu 10683 0 2712 212860 336 0 47 12 0 0" for all CPUs, "cpu0 ..." for each
 * @throws SyntaxError if the line is missing or has fewer than four counters (Linux 2.4 had four)
 */
export function parseCpuTimes(text: string): CpuTimes {
  const times = parseTimes(/^cpu[ \t]+(.*)$/m.exec(text)?.[1] ?? "");
  if (times === undefined) {
    throw createParseError("/proc/stat", text, 'a line such as "cpu  10683 0 2712 212860 336 0 47 12"');
  }
  return times;
}

/** Parses the times of each online CPU, keyed by the kernel's CPU number. */
function parseCoreTimes(text: string): Map<number, CpuTimes> {
  const cores = new Map<number, CpuTimes>();
  for (const [, core, line = ""] of text.matchAll(/^cpu(\d{1,5})[ \t]+(.*)$/gm)) {
    const times = parseTimes(line);
    if (times !== undefined) cores.set(Number(core), times);
  }
  return cores;
}

/** Parses the counters on one line. Returns undefined if there are fewer than four. */
function parseTimes(line: string): CpuTimes | undefined {
  const counters = splitWords(line).slice(0, 8).map(parseCount);
  if (counters.length < 4 || counters.some(Number.isNaN)) return undefined;
  const [user, nice, system, idle, iowait = 0, irq = 0, softirq = 0, steal = 0] = counters as [
    number,
    number,
    number,
    number,
    ...number[],
  ];
  return { user, nice, system, idle, iowait, irq, softirq, steal };
}

function sumTimes(times: CpuTimes): number {
  return times.user + times.nice + times.system + times.idle + times.iowait + times.irq + times.softirq + times.steal;
}

/**
 * Returns the time spent in each state between two readings, or undefined if no time has passed or the set of CPUs has
 * changed.
 */
export function subtractCpuTimes(before: CpuTimes, after: CpuTimes): CpuTimes | undefined {
  const elapsed: Record<string, number> = {};
  for (const state of Object.keys(after) as (keyof CpuTimes)[]) {
    const ticks = subtractTicks(before[state], after[state]);
    if (ticks === undefined) return undefined;
    elapsed[state] = ticks;
  }
  const times = elapsed as unknown as CpuTimes;
  return sumTimes(times) === 0 ? undefined : times;
}

/** A metric and the CPU states that are summed to compute it. */
interface CpuUsageSpec {
  readonly spec: MetricSpec;
  readonly states: readonly (keyof CpuTimes)[];
}

// biome-ignore format: a table is read by columns
export const CPU_USAGE_SPECS: readonly CpuUsageSpec[] = [
  { states: ["user"],                      spec: gmondSpec("cpu_user",   1, "CPU User",   "CPU time spent in user processes, including virtual machines") },
  { states: ["nice"],                      spec: gmondSpec("cpu_nice",   1, "CPU Nice",   "CPU time spent in low-priority user processes") },
  // As in gmond, system time includes hard and soft interrupts, which are also reported separately.
  { states: ["system", "irq", "softirq"],  spec: gmondSpec("cpu_system", 1, "CPU System", "CPU time spent in the kernel, including interrupts") },
  { states: ["idle"],                      spec: gmondSpec("cpu_idle",   1, "CPU Idle",   "CPU time spent idle with no outstanding disk I/O") },
  { states: ["iowait"],                    spec: gmondSpec("cpu_wio",    1, "CPU wio",    "CPU time spent idle while waiting for disk I/O") },
  { states: ["irq"],                       spec: gmondSpec("cpu_intr",   1, "CPU intr",   "CPU time spent handling hardware interrupts") },
  { states: ["softirq"],                   spec: gmondSpec("cpu_sintr",  1, "CPU sintr",  "CPU time spent handling software interrupts") },
  { states: ["steal"],                     spec: gmondSpec("cpu_steal",  1, "CPU steal",  "CPU time that the hypervisor spent on other virtual machines") },
];

export const CPU_AIDLE = gmondSpec("cpu_aidle", 1, "CPU aidle", "Percentage of CPU time spent idle since boot");

/** Per-core idle time, named as in gmond's mod_multicpu. */
export const CORE_IDLE: MetricSpec = {
  ...CPU_AIDLE,
  name: "multicpu_idle*",
  tmaxS: 90,
  title: "CPU * Idle",
  description: "Percentage of time that this CPU was idle",
};

const cores = new Map<number, MetricSpec>();

function getCoreIdleSpec(core: number): MetricSpec {
  return getOrInsert(cores, core, () => createPartSpec(CORE_IDLE, String(core)));
}

/** Creates a probe for the percentage of time that all CPUs spent in each state since the last reading. */
export const createCpuProbe = createCpuProbeFactory(false);

/** Creates a CPU probe that also reports the idle time of each CPU. */
export const createCoresProbe = createCpuProbeFactory(true);

/**
 * Maximum number of cores with their own idle metric. With more cores, per-core metrics would be expensive and of
 * little use.
 */
const CORES_MAX = 256;

function createCpuProbeFactory(withCores: boolean): ProbeFactory {
  return (roots) => {
    let before: CpuTimes | undefined;
    let coresBefore: ReadonlyMap<number, CpuTimes> = new Map();
    return {
      name: "cpu",
      async measure() {
        const text = await readProc(roots, "stat");
        const times = parseCpuTimes(text);
        const elapsed = before && subtractCpuTimes(before, times);
        before = times;
        const readings = [...computeShares(elapsed), ...computeIdleSinceBoot(times)];
        if (!withCores) return readings;
        const cores = parseCoreTimes(text);
        const idle = computeCoreIdle(coresBefore, cores);
        coresBefore = cores;
        return cores.size > CORES_MAX ? readings : [...readings, ...idle];
      },
    };
  };
}

function computeCoreIdle(before: ReadonlyMap<number, CpuTimes>, after: ReadonlyMap<number, CpuTimes>): Reading[] {
  return [...after].flatMap(([core, times]) => {
    const earlier = before.get(core);
    const elapsed = earlier && subtractCpuTimes(earlier, times);
    return elapsed === undefined
      ? []
      : [{ spec: getCoreIdleSpec(core), value: (100 * elapsed.idle) / sumTimes(elapsed) }];
  });
}

function computeShares(elapsed: CpuTimes | undefined): Reading[] {
  if (elapsed === undefined) return [];
  const total = sumTimes(elapsed);
  return CPU_USAGE_SPECS.map(({ spec, states }) => {
    const ticks = states.reduce((sum, state) => sum + elapsed[state], 0);
    return { spec, value: (100 * ticks) / total };
  });
}

function computeIdleSinceBoot(times: CpuTimes): Reading[] {
  const total = sumTimes(times);
  return total > 0 ? [{ spec: CPU_AIDLE, value: (100 * times.idle) / total }] : [];
}
