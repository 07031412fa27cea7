/** What each job of the scheduler uses on this machine, from its control group. */
import { join } from "node:path";
import { JOB_USAGE } from "../../../core/model/jobs/job-usage.js";
import { listFolder, type MetricSpec, type ProbeFactory, parseCount, readOptional } from "../probe.js";

/** Longer texts break gmond's XML. */
const TEXT_BYTES_MAX = 800;
/** More do not fit into the text. */
const JOBS_MAX = 100;

export const JOBS_SPEC: MetricSpec = {
  name: JOB_USAGE,
  type: "string",
  units: "",
  slope: "both",
  tmaxS: 90,
  decimals: 0,
  group: "jobs",
  title: "Use by Jobs",
  description: "For each job its number, CPU seconds so far, and MB of memory",
};

interface JobGroup {
  readonly number: number;
  /** Files below /sys/fs/cgroup. */
  readonly cpu: string;
  readonly memory: string;
}

/** Version 2 of control groups, as set up by Slurm. @returns undefined without them */
async function jobsOfVersion2(root: string): Promise<JobGroup[] | undefined> {
  const scope = "system.slice/slurmstepd.scope";
  const names = await listFolder(join(root, scope));
  return names.length === 0
    ? undefined
    : numbered(names).map(({ name, number }) => {
        const folder = join(root, scope, name);
        return { number, cpu: join(folder, "cpu.stat"), memory: join(folder, "memory.stat") };
      });
}

/** Version 1, where each kind of resource has its own tree. */
async function jobsOfVersion1(root: string): Promise<JobGroup[] | undefined> {
  const users = await listFolder(join(root, "cpuacct/slurm"));
  const groups = users
    .filter((user) => user.startsWith("uid_"))
    .map(async (user) =>
      numbered(await listFolder(join(root, "cpuacct/slurm", user))).map(({ name, number }) => {
        const file = (tree: string, stat: string) => join(root, tree, "slurm", user, name, stat);
        return { number, cpu: file("cpuacct", "cpuacct.usage"), memory: file("memory", "memory.stat") };
      }),
    );
  return users.length === 0 ? undefined : (await Promise.all(groups)).flat();
}

function numbered(names: readonly string[]): { readonly name: string; readonly number: number }[] {
  return names.flatMap((name) => {
    const number = /^job_(\d{1,9})$/.exec(name)?.[1];
    return number === undefined ? [] : [{ name, number: Number(number) }];
  });
}

/** @param text "usage_usec 83712345\nuser_usec ...", or nanoseconds alone @returns tenths of a second, NaN for anything else */
export function parseCpuTime(text: string): number {
  const [, microseconds] = /^usage_usec (\d+)$/m.exec(text) ?? [];
  return Math.floor(microseconds === undefined ? parseCount(text) / 1e8 : parseCount(microseconds) / 1e5);
}

/** @param text memory.stat of either version @returns MB without the cache of files, NaN if the text does not say */
export function parseMemory(text: string): number {
  const values = new Map(text.split("\n").map((line) => line.split(" ") as [string, string]));
  const [own, shared] = values.has("total_rss") ? ["total_rss", "total_shmem"] : ["anon", "shmem"];
  return Math.floor((parseCount(values.get(own)) + parseCount(values.get(shared) ?? "0")) / 2 ** 20);
}

async function textOf({ number, cpu, memory }: JobGroup): Promise<string> {
  const tenths = parseCpuTime((await readOptional(cpu)) ?? "");
  const mb = parseMemory((await readOptional(memory)) ?? "");
  // The job has just ended.
  if (Number.isNaN(tenths)) return "";
  return `${number} ${Math.floor(tenths / 10)}.${tenths % 10} ${Number.isNaN(mb) ? "-" : mb};`;
}

export const createJobsProbe: ProbeFactory = (roots) => ({
  name: "jobs",
  async measure() {
    const root = join(roots.sysfs, "fs/cgroup");
    const jobs = (await jobsOfVersion2(root)) ?? (await jobsOfVersion1(root));
    if (jobs === undefined) return [];
    const newest = jobs.sort((a, b) => b.number - a.number).slice(0, JOBS_MAX);
    let text = "";
    for (const job of await Promise.all(newest.map(textOf))) {
      if (text.length + job.length <= TEXT_BYTES_MAX) text += job;
    }
    return [{ spec: JOBS_SPEC, value: text }];
  },
});
