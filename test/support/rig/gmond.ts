/** Debian's gmond, with Debian's configuration, in one of our namespaces. */
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { findProgram } from "../../setup/peers.mjs";
import { eventually } from "./eventually.js";
import type { Rig } from "./namespaces.js";
import { type Running, runProcess, startProcess } from "./process.js";
import { ask } from "./request.js";

const DEBIAN_CONFIG = "/etc/ganglia/gmond.conf";

/**
 * Debian's file, but in the foreground, with a cluster name and repeated metadata.
 * @param tmaxS instead of 20, with a heartbeat every second; hosts count as dead after four times as long
 */
export function gmondConfig(folder: string, cluster: string, tmaxS?: number): string {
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

export function startGmond(namespace: string, configFile: string): Running {
  return startProcess(findProgram("gmond") ?? "gmond", ["-c", configFile, "-f"], { namespace });
}

/**
 * Starts a gmond on each host, the first one before the others. Some metrics (CPUs, boot time) are sent only every 20 minutes,
 * and a gmond that has not joined the group yet misses them, so only the first one is known to receive everything.
 */
export async function startGmondGroup(rig: Rig, hosts: Rig["hosts"], configFile: string): Promise<Running[]> {
  const [first, ...others] = hosts;
  if (first === undefined) return [];
  const running = [startGmond(first.namespace, configFile)];
  await eventually(`the gmond of ${first.address} answers`, () => ask(rig.bridge, first.address, 8649));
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
export async function gmetric(namespace: string, configFile: string, sample: GmetricSample): Promise<void> {
  const args = ["-c", configFile, "-n", sample.name, "-v", sample.value, "-t", sample.type, "-u", sample.units ?? ""];
  const run = await runProcess("gmetric", args, { namespace });
  if (run.code !== 0) throw new Error(`gmetric ${args.join(" ")} exited ${run.code}: ${run.stderr}${run.stdout}`);
}
