/** Runs Debian's gmetad in a test namespace on its default ports, 8651 and 8652. */
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { findProgram } from "../../setup/peers.mjs";
import { type RunningProcess, startProcess } from "./process.js";

export interface GmetadOptions {
  /** The grid name. It is also used as the name of this gmetad's directory. */
  readonly grid: string;
  /** The address:port of each source, keyed by label. Multiple addresses are separated by spaces. */
  readonly sources: Readonly<Record<string, string>>;
  /** Polling interval in seconds; gmetad's own default is 15. */
  readonly stepS?: number;
  /**
   * If "off", gmetad flattens child grids and stores their clusters in full, as if it had polled them directly.
   * gmetad's default is "on".
   */
  readonly scalable?: "on" | "off";
}

/** Starts gmetad in the foreground. It accepts all clients, writes no RRD files and uses a short polling interval. */
export function startGmetad(namespace: string, folder: string, options: GmetadOptions): RunningProcess {
  const { grid, sources, stepS = 2, scalable = "on" } = options;
  const home = join(folder, `gmetad-${grid}`);
  mkdirSync(home, { recursive: true });
  const lines = [
    ...Object.entries(sources).map(([label, address]) => `data_source "${label}" ${stepS} ${address}`),
    `gridname "${grid}"`,
    `authority "http://${grid}.example.org/ganglia/"`,
    `scalable ${scalable}`,
    "setuid off",
    "all_trusted on",
    "write_rrds off",
    `rrd_rootdir "${home}"`,
  ];
  const file = join(home, "gmetad.conf");
  writeFileSync(file, `${lines.join("\n")}\n`);
  return startProcess(findProgram("gmetad") ?? "gmetad", ["-c", file, "-d", "1"], { namespace });
}
