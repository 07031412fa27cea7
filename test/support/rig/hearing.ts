/** Nodes whose sensors hear each other. */
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { runProcess, startProcess } from "./process.js";
import { sensorProgram } from "./sensor.js";

const [GROUP, PORT] = ["239.2.11.72", "864"];

/**
 * A node with its own name and its own /run, which is `folder/name`.
 * @returns its folder /run/grate, and functions that start its sensor and run `grate-sensor` there
 */
export function hearingNode(namespace: string, folder: string, name: string) {
  const run = join(folder, name);
  mkdirSync(join(run, "grate/metrics"), { recursive: true });
  const script = 'hostname "$0" && mount --bind "$1" /run && input=$2 && shift 2 && exec "$@" < "$input"';
  const command = (input: string, args: readonly string[]) => [
    "--uts",
    "--mount",
    "sh",
    "-c",
    script,
    name,
    run,
    input,
    sensorProgram(),
    ...args,
  ];
  return {
    files: join(run, "grate"),
    start: () =>
      startProcess("unshare", command("/dev/null", ["--hear", `${GROUP}:${PORT}`, "--every", "1s"]), { namespace }),
    sensor: (...args: string[]) => runProcess("unshare", command("/dev/null", args), { namespace }),
    /** @returns the whole HTTP response */
    async page(request = "GET / HTTP/1.1\r\nHost: 10.77.0.11:8664\r\n\r\n") {
      writeFileSync(join(run, "request"), request);
      return (await runProcess("unshare", command("/run/request", ["page"]), { namespace })).stdout;
    },
  };
}

export interface Datagrams {
  /** Where they come from. */
  readonly address: string;
  readonly port: number;
  readonly texts: readonly string[];
}

/** Sends them to the nodes' group, in this order. */
export async function sendDatagrams(namespace: string, folder: string, all: readonly Datagrams[]): Promise<void> {
  const file = join(folder, "datagrams.json");
  writeFileSync(file, JSON.stringify(all));
  const args = [join(import.meta.dirname, "send-datagrams.mjs"), GROUP, PORT, file];
  const { code, stderr } = await runProcess(process.execPath, args, { namespace });
  if (code !== 0) throw new Error(stderr);
}
