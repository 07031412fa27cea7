/** Nodes whose sensors receive each other's datagrams (the `hear` option). */
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { runProcess, startProcess } from "./process.js";
import { ensureSensorBinary } from "./sensor.js";

const [GROUP, PORT] = ["239.2.11.72", "864"];

/**
 * Sets up a node with its own host name and its own /run, which is backed by `folder/name`.
 * @returns the node's /run/grate directory, and functions to start its sensor and to run `grate-sensor` on it
 */
export function createHearingNode(namespace: string, folder: string, name: string) {
  const runDirectory = join(folder, name);
  mkdirSync(join(runDirectory, "grate/metrics"), { recursive: true });
  const script = 'hostname "$0" && mount --bind "$1" /run && input=$2 && shift 2 && exec "$@" < "$input"';
  const buildCommand = (input: string, args: readonly string[]) => [
    "--uts",
    "--mount",
    "sh",
    "-c",
    script,
    name,
    runDirectory,
    input,
    ensureSensorBinary(),
    ...args,
  ];
  return {
    files: join(runDirectory, "grate"),
    start: () =>
      startProcess("unshare", buildCommand("/dev/null", ["--hear", `${GROUP}:${PORT}`, "--every", "1s"]), {
        namespace,
      }),
    sensor: (...args: string[]) => runProcess("unshare", buildCommand("/dev/null", args), { namespace }),
    /** Sends an HTTP request to `grate-sensor page` and returns the whole response. */
    async page(request = "GET / HTTP/1.1\r\nHost: 10.77.0.11:8664\r\n\r\n") {
      writeFileSync(join(runDirectory, "request"), request);
      return (await runProcess("unshare", buildCommand("/run/request", ["page"]), { namespace })).stdout;
    },
  };
}

export interface Datagrams {
  /** The sender's address. */
  readonly address: string;
  readonly port: number;
  readonly texts: readonly string[];
}

/** Sends the datagrams to the nodes' multicast group, in order. */
export async function sendDatagrams(namespace: string, folder: string, batches: readonly Datagrams[]): Promise<void> {
  const file = join(folder, "datagrams.json");
  writeFileSync(file, JSON.stringify(batches));
  const args = [join(import.meta.dirname, "send-datagrams.mjs"), GROUP, PORT, file];
  const { code, stderr } = await runProcess(process.execPath, args, { namespace });
  if (code !== 0) throw new Error(stderr);
}
