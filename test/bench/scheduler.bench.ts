/**
 * Measures the cost of a refresh: parsing the output of the scheduler's commands, matching nodes with Ganglia's hosts,
 * and updating the series in the collector. NODES, JOBS and ROUNDS set the size. Jobs have the environment variables of
 * a typical login.
 */
import { test } from "vitest";
import { SchedulerState } from "../../collector/jobs/scheduler-state.js";
import { PLAIN_HOST_NAMES } from "../../core/config/host-names.js";
import { EntryReader } from "../../sensors/scheduler/entry-reader.js";
import { createGridEngineReader } from "../../sensors/scheduler/grid-engine/index.js";
import { createPbsReader } from "../../sensors/scheduler/pbs/index.js";
import { createCommandRunner, type ReaderFactory } from "../../sensors/scheduler/reader.js";
import { parseJobs } from "../../sensors/scheduler/slurm/job-lines.js";
import { createQueueQuery } from "../../sensors/scheduler/slurm/job-queries.js";
import { parseNodes } from "../../sensors/scheduler/slurm/nodes.js";
import { FakeCommands, parseSchedulerConfig } from "../sensors/scheduler/fake-commands.js";
import { formatNodesDocument } from "../sensors/scheduler/slurm/documents.js";
import { squeue } from "../sensors/scheduler/slurm/squeue.js";
import { collectGarbage } from "../support/collect-garbage.js";
import { VirtualClock } from "../support/virtual-clock.js";
import { TestOwnSeries } from "../triggers/support/own-series.js";

const NODES = Number(process.env["NODES"] ?? 3_000);
const JOBS = Number(process.env["JOBS"] ?? 5_000);
const ROUNDS = Number(process.env["ROUNDS"] ?? 12);
const CORES = 64;
const EVERY_MS = 30_000;
const BUDGET_MS = 300;

const VARIABLES = Object.fromEntries(
  Array.from({ length: 60 }, (_, i) => [`PBS_O_VARIABLE_${i}`, `/opt/software/package-${i}/bin:/usr/bin:/bin`]),
);

const getNodeName = (i: number) => `cn${String(i % NODES).padStart(4, "0")}`;
/** Returns a job's hosts, which differ in each round. */
const getJobHosts = (job: number, round: number) => [getNodeName(job * 7 + round), getNodeName(job * 7 + round + 1)];
const range = <T>(count: number, make: (i: number) => T) => Array.from({ length: count }, (_, i) => make(i));

type CommandOutputs = Readonly<Record<string, string>>;

const QUEUE_REQUEST = createQueueQuery();

/**
 * Creates a Slurm reader for canned output. The real reader chooses a new delimiter for each call, which canned output
 * cannot match.
 */
const createSlurmReader: ReaderFactory = (config, { run }) => {
  const runCommand = createCommandRunner(config, run, {});
  return {
    async read(signal) {
      const entries = new EntryReader();
      const nodes = parseNodes(await runCommand(["sinfo"], signal), entries);
      return {
        nodes,
        jobs: parseJobs(await runCommand(QUEUE_REQUEST.argv, signal), QUEUE_REQUEST, entries),
        warning: entries.warning,
      };
    },
  };
};

function createSlurmOutputs(round: number): CommandOutputs {
  const node = (i: number) => ({
    name: getNodeName(i),
    states: [i % 50 === round % 50 ? "DOWN" : "MIXED"],
    cpus: CORES,
    allocated: (i + round) % CORES,
  });
  const job = (i: number) => ({
    JobArrayID: String(i + 1),
    Name: `job-${i}`,
    UserName: `user${i % 100}`,
    NodeList: `cn[${getJobHosts(i, round).map((host) => host.slice("cn".length))}]`,
  });
  return {
    sinfo: formatNodesDocument("24.11", range(NODES, node)),
    [QUEUE_REQUEST.argv.join(" ")]: squeue(QUEUE_REQUEST.argv, range(JOBS, job)),
  };
}

function createOpenPbsOutputs(round: number): CommandOutputs {
  const node = (i: number) => ({
    Mom: `${getNodeName(i)}.cluster.example`,
    ntype: "PBS",
    state: i % 50 === round % 50 ? "offline" : "free",
    pcpus: CORES,
    jobs: [`${i}.pbs01`],
    resources_available: {
      arch: "linux",
      host: getNodeName(i),
      mem: "263856172kb",
      ncpus: CORES,
      vnode: getNodeName(i),
    },
    resources_assigned: { mem: "33554432kb", ncpus: (i + round) % CORES },
    comment: "",
    last_state_change_time: 1_766_300_000,
  });
  const job = (i: number) => ({
    Job_Name: `job-${i}`,
    Job_Owner: `user${i % 100}@login1`,
    resources_used: { cpupercent: 1_590, cput: "15:02:11", mem: "17592kb", ncpus: CORES, walltime: "00:58:10" },
    job_state: "R",
    queue: "batch",
    ctime: "Mon Dec 22 03:50:00 2025",
    stime: "Mon Dec 22 04:10:00 2025",
    exec_host: getJobHosts(i, round)
      .map((host) => `${host}/0*32`)
      .join("+"),
    Resource_List: { ncpus: CORES, nodect: 2, select: "2:ncpus=32", walltime: "24:00:00" },
    Variable_List: VARIABLES,
  });
  const toJson = (value: object) => JSON.stringify(value, undefined, 4);
  return {
    "pbsnodes -a -F json": toJson({ nodes: Object.fromEntries(range(NODES, (i) => [getNodeName(i), node(i)])) }),
    "qstat -t -f -F json": toJson({ Jobs: Object.fromEntries(range(JOBS, (i) => [`${i}.pbs01`, job(i)])) }),
  };
}

function createTorqueOutputs(round: number): CommandOutputs {
  const variables = Object.entries(VARIABLES).map(([name, value]) => `${name}=${value}`);
  const node = (i: number) =>
    `<Node><name>${getNodeName(i)}</name><state>free</state><power_state>Running</power_state><np>${CORES}</np>` +
    `<properties>compute</properties><ntype>cluster</ntype><jobs>0-${(i + round) % CORES}/${i}.torque01</jobs>` +
    `<status>${"rectime=1766380000,state=free,".repeat(12)}</status><mom_service_port>15002</mom_service_port></Node>`;
  const job = (i: number) =>
    `<Job><Job_Id>${i}.torque01</Job_Id><Job_Name>job-${i}</Job_Name><Job_Owner>user${i % 100}@login1</Job_Owner>` +
    "<resources_used><cput>15:02:11</cput><mem>17592kb</mem><walltime>00:58:10</walltime></resources_used>" +
    `<job_state>R</job_state><queue>batch</queue><server>torque01</server><ctime>1766370000</ctime><exec_host>` +
    `${getJobHosts(i, round)
      .map((host) => `${host}/0-31`)
      .join("+")}</exec_host><Resource_List><nodes>2:ppn=32</nodes><walltime>24:00:00</walltime></Resource_List>` +
    `<Variable_List>${variables.join(",")}</Variable_List><euser>user${i % 100}</euser></Job>`;
  return {
    "pbsnodes -x": `<Data>${range(NODES, node).join("")}</Data>`,
    "qstat -t -x": `<Data>${range(JOBS, job).join("")}</Data>`,
  };
}

function createGridEngineOutputs(round: number): CommandOutputs {
  const jobs = new Map<string, string[]>();
  for (let i = 0; i < JOBS; i++) {
    for (const host of getJobHosts(i, round)) {
      const job = `
      <job_list state="running">
        <JB_job_number>${i}</JB_job_number>
        <JAT_prio>0.60500</JAT_prio>
        <JB_name>job-${i}</JB_name>
        <JB_owner>user${i % 100}</JB_owner>
        <state>r</state>
        <JAT_start_time>2025-12-22T04:10:00</JAT_start_time>
        <slots>32</slots>
        <full_job_name>job-${i}</full_job_name>
        <granted_pe name="mpi">64</granted_pe>
        <hard_request name="h_rt" resource_contribution="0.000000">86400</hard_request>
      </job_list>`;
      jobs.set(host, [...(jobs.get(host) ?? []), job]);
    }
  }
  const formatQueue = (i: number) => `
    <Queue-List>
      <name>all.q@${getNodeName(i)}</name>
      <qtype>BIP</qtype>
      <slots_used>${(i + round) % CORES}</slots_used>
      <slots_resv>0</slots_resv>
      <slots_total>${CORES}</slots_total>
      <load_avg>11.63000</load_avg>
      <arch>lx-amd64</arch>
      <resource name="num_proc" type="hl">${CORES}</resource>${(jobs.get(getNodeName(i)) ?? []).join("")}
    </Queue-List>`;
  const queues = range(NODES, formatQueue).join("");
  const text = `<?xml version='1.0'?>\n<job_info>\n  <queue_info>${queues}\n  </queue_info>\n</job_info>`;
  return { "qstat -f -F num_proc -explain E -r -s prs -u * -xml": text };
}

test.each<[string, "slurm" | "pbs" | "grid-engine", ReaderFactory, (round: number) => CommandOutputs]>([
  ["Slurm", "slurm", createSlurmReader, createSlurmOutputs],
  ["OpenPBS", "pbs", createPbsReader, createOpenPbsOutputs],
  ["Torque", "pbs", createPbsReader, createTorqueOutputs],
  ["Grid Engine", "grid-engine", createGridEngineReader, createGridEngineOutputs],
])("measures a refresh from %s", { timeout: 0 }, async (name, scheduler, createReader, createOutputs) => {
  const clock = new VirtualClock();
  const commands = new FakeCommands();
  const reader = createReader(parseSchedulerConfig({ scheduler }), { run: commands.run, clock });
  const hosts = new Map([["khab", range(NODES, getNodeName)]]);
  const state = new SchedulerState({ hosts: () => hosts, names: PLAIN_HOST_NAMES, clock });
  const own = new TestOwnSeries();
  own.others = () => state.samples();
  /** CPU times per round for reading, matching hosts, and updating series. */
  const tookMs: number[][] = [];
  let length = 0;
  for (let round = 0; round < ROUNDS; round++) {
    // Flatten each output into one contiguous string, like real command output.
    const flattened = Object.entries(createOutputs(round)).map(([command, text]) => [
      command,
      Buffer.from(text).toString(),
    ]);
    const outputs: CommandOutputs = Object.fromEntries(flattened);
    commands.responses = outputs;
    length = Object.values(outputs).reduce((sum, text) => sum + text.length, 0);
    clock.skip(EVERY_MS);
    collectGarbage();
    const timesMs = [readCpuMs()];
    const { nodes, jobs } = await reader.read(new AbortController().signal);
    timesMs.push(readCpuMs());
    state.accept({ source: "batch", clusters: [], timeMs: clock.nowMs(), everyMs: EVERY_MS, nodes, jobs });
    timesMs.push(readCpuMs());
    own.update([], clock.nowMs());
    timesMs.push(readCpuMs());
    tookMs.push(timesMs.slice(1).map((timeMs, i) => timeMs - (timesMs[i] as number)));
  }
  const [first = [], ...later] = tookMs;
  const median = later.sort((a, b) => sum(a) - sum(b))[later.length >> 1] ?? [];
  const formatMs = (ms: number) => `${ms.toFixed(0)} ms`;
  process.stdout.write(
    `${name}: ${NODES} nodes, ${JOBS} jobs, ${(length / 2 ** 20).toFixed(0)} MB: CPU per refresh: median ` +
      `${formatMs(sum(median))} (reading, finding hosts, series: ${median.map(formatMs).join(", ")}), ` +
      `first ${formatMs(sum(first))}; budget ${BUDGET_MS} ms\n`,
  );
});

const sum = (all: readonly number[]) => all.reduce((total, value) => total + value, 0);

function readCpuMs(): number {
  const { user, system } = process.cpuUsage();
  return (user + system) / 1_000;
}
