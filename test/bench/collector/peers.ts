/** Starts the programs being compared. Each polls its own emulator port and writes to its own disk. */
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { ALLOCATOR_ENVIRONMENT } from "../../../app/process/allocator.js";
import { storageSchema } from "../../../storage/config.js";
import { findProgram } from "../../setup/peers.mjs";
import { eventually } from "../../support/rig/eventually.js";
import { type RunningProcess, startProcess } from "../../support/rig/process.js";
import { get, sendRequestIn } from "../../support/rig/request.js";
import { createTriggersYaml } from "./triggers.js";

export const POLL_S = 15;

const OUR_BUILD = process.env["GRATE_DIST"] ?? join(import.meta.dirname, "../../../dist");

/** gmetad's default archives, and small one-hour archives for clusters whose files would otherwise fill the disk. */
export const RRAS = Object.freeze({
  default: ["RRA:AVERAGE:0.5:1:5856", "RRA:AVERAGE:0.5:4:20160", "RRA:AVERAGE:0.5:40:52704"],
  small: ["RRA:AVERAGE:0.5:1:240", "RRA:AVERAGE:0.5:4:240", "RRA:AVERAGE:0.5:40:240"],
});
export type Rras = keyof typeof RRAS;

/** Disk space per host: the size of its 35 files, doubled to allow for file system overhead. */
export const RRD_BYTES_PER_HOST = Object.freeze({ default: 35 * 660_000, small: 35 * 16_000 });

export interface PeerSetup {
  /** Port of the emulator. */
  readonly source: number;
  /** First of three ports on the namespace's loopback interface. */
  readonly ports: number;
  readonly namespace: string;
  /** Directory for all files that the program writes. */
  readonly path: string;
  readonly rras: Rras;
  readonly spillEvery: string;
}

/** Whether this version of Grate can write RRD files. If it cannot, gmetad also runs with RRD files disabled. */
export const WRITES_RRD = storageSchema.safeParse({ rrd: { dir: "rrds" } }).success;

/** Starts a gmetad that polls the emulator, with optional extra lines in its configuration. */
export function startGmetad(
  { source, ports, namespace, path, rras }: PeerSetup,
  extraLines: readonly string[] = [],
): RunningProcess {
  const rrds = join(path, "rrds");
  mkdirSync(rrds);
  const file = join(path, "gmetad.conf");
  const lines = [
    `data_source "emulated" ${POLL_S} 127.0.0.1:${source}`,
    "setuid off",
    `rrd_rootdir "${rrds}"`,
    `xml_port ${ports}`,
    `interactive_port ${ports + 1}`,
    `RRAs ${RRAS[rras].map((rra) => `"${rra}"`).join(" ")}`,
    ...extraLines,
  ];
  writeFileSync(file, `${lines.join("\n")}\n`);
  return startProcess(findProgram("gmetad") ?? "gmetad", ["-c", file, "-d", "1"], { namespace });
}

/**
 * Starts rrdcached and waits until it is listening.
 * @returns the daemon, and the configuration line that makes gmetad write through it
 */
export async function startRrdcached(
  { ports, namespace, path }: PeerSetup,
  delayS: number,
): Promise<{ running: RunningProcess; line: string }> {
  const args = ["-g", "-l", `127.0.0.1:${ports + 2}`, "-w", String(delayS), "-p", join(path, "rrdcached.pid")];
  const running = startProcess(findProgram("rrdcached") ?? "rrdcached", args, { namespace });
  // gmetad exits if it cannot connect to rrdcached.
  await eventually("rrdcached listens", () => sendRequestIn(namespace, "127.0.0.1", ports + 2, "QUIT"));
  return { running, line: `rrdcached_address 127.0.0.1:${ports + 2}` };
}

/**
 * Starts a collector that polls the emulator and evaluates the benchmark's triggers.
 * @param build a directory like dist/
 */
export function startGrate(setup: PeerSetup, profile?: string, build = OUR_BUILD): RunningProcess {
  const { source, ports, namespace, path, rras, spillEvery } = setup;
  const state = join(path, "state");
  const config = join(path, "grate.yaml");
  const storage = WRITES_RRD
    ? [
        "storage:",
        `  rrd: { dir: rrds, mode: write, rras: [${RRAS[rras].map((rra) => `"${rra}"`).join(", ")}] }`,
        "  sqlite: {}",
      ]
    : [];
  const lines = [
    "sources:",
    `  - { name: emulated, type: ganglia-xml, address: ["127.0.0.1:${source}"], every: ${POLL_S}s, size-limit: 512M }`,
    `spill-every: ${spillEvery}`,
    `serve: { dump: "127.0.0.1:${ports}", query: "127.0.0.1:${ports + 1}", control: "127.0.0.1:${ports + 2}" }`,
    ...storage,
    createTriggersYaml(),
  ];
  writeFileSync(config, `${lines.join("\n")}\n`);
  const profiling = profile === undefined ? [] : ["--cpu-prof", `--cpu-prof-dir=${profile}`];
  const entryPoint = resolve(build, "cli/grate.js");
  return startProcess(process.execPath, [...profiling, entryPoint, "collector", "-c", config, "--state", state], {
    namespace,
    // This is the same environment as in `grate start` and the systemd unit.
    env: ALLOCATOR_ENVIRONMENT,
  });
}

/**
 * Starts the query process by querying a metric on all hosts.
 * @returns the pid of the query process, which runs only on demand
 */
export async function startQueryProcess({ ports, namespace }: PeerSetup, collector: number): Promise<number> {
  await sendRequestIn(namespace, "127.0.0.1", ports + 1, "grate:2/query?expr=load_one");
  return Number(readFileSync(`/proc/${collector}/task/${collector}/children`, "utf8").split(" ")[0]);
}

/** Fetches Grate's own counters from the control port. */
export async function fetchGrateCounters({ ports, namespace, path }: PeerSetup): Promise<ReadonlyMap<string, number>> {
  const token = readFileSync(join(path, "state", "control.token"), "utf8").trim();
  const { body } = await get(namespace, `http://127.0.0.1:${ports + 2}/metrics`, token);
  return new Map([...body.matchAll(/^grate_(\w+) (\S+)$/gm)].map(([, name = "", value]) => [name, Number(value)]));
}
