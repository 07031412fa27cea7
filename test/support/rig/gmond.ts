/** Runs Debian's gmond with the Debian configuration in a test namespace. */
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { findProgram } from "../../setup/peers.mjs";
import { eventually } from "./eventually.js";
import type { Rig } from "./namespaces.js";
import { type RunningProcess, runProcess, startProcess } from "./process.js";
import { sendRequestIn } from "./request.js";

const DEBIAN_CONFIG = "/etc/ganglia/gmond.conf";

/**
 * Writes a copy of Debian's configuration that makes gmond run in the foreground, sets the cluster name and enables
 * resending metadata.
 * @param tmaxS overrides the default TMAX of 20 s and enables a heartbeat every second; hosts are considered dead after
 *   four times TMAX
 * @returns the path of the file
 */
export function writeGmondConfig(folder: string, cluster: string, tmaxS?: number): string {
  const changed = readFileSync(DEBIAN_CONFIG, "utf8")
    .replace(/daemonize = yes/, "daemonize = no")
    .replace(/setuid = yes/, "setuid = no")
    .replace(/send_metadata_interval = 0/, "send_metadata_interval = 15")
    .replace(/name = "unspecified"/, `name = "${cluster}"`);
  const file = join(folder, "gmond.conf");
  writeFileSync(file, tmaxS === undefined ? changed : withTmax(changed, tmaxS));
  return file;
}

function withTmax(config: string, tmaxS: number): string {
  return config
    .replace(/host_dmax = 0/, `host_tmax = ${tmaxS}\n  host_dmax = 0`)
    .replace(/time_threshold = 20(?=\s+metric \{\s+name = "heartbeat")/, "time_threshold = 1");
}

/** Starts gmond in the foreground inside the namespace. */
export function startGmond(namespace: string, configFile: string): RunningProcess {
  return startProcess(findProgram("gmond") ?? "gmond", ["-c", configFile, "-f"], { namespace });
}

/**
 * Starts a gmond on each host, beginning with the first host. Only the first gmond is guaranteed to receive every
 * metric: some (CPU count, boot time) are sent only every 20 minutes, and a gmond that joins the group later misses
 * them.
 */
export async function startGmondGroup(rig: Rig, hosts: Rig["hosts"], configFile: string): Promise<RunningProcess[]> {
  const [first, ...others] = hosts;
  if (first === undefined) return [];
  const running = [startGmond(first.namespace, configFile)];
  await eventually(`the gmond of ${first.address} answers`, () => sendRequestIn(rig.bridge, first.address, 8649));
  for (const host of others) running.push(startGmond(host.namespace, configFile));
  return running;
}

export interface GmetricSample {
  readonly name: string;
  readonly value: string;
  readonly type: string;
  readonly units?: string;
}

/** Sends one value the way a user's script would. */
export async function runGmetric(namespace: string, configFile: string, sample: GmetricSample): Promise<void> {
  const args = ["-c", configFile, "-n", sample.name, "-v", sample.value, "-t", sample.type, "-u", sample.units ?? ""];
  const run = await runProcess("gmetric", args, { namespace });
  if (run.code !== 0) throw new Error(`gmetric ${args.join(" ")} exited ${run.code}: ${run.stderr}${run.stdout}`);
}
