/** Runs the built node sensor on its own host. */
import { execFileSync } from "node:child_process";
import { existsSync } from "node:fs";
import { machine } from "node:os";
import { join, resolve } from "node:path";
import type { Rig } from "./namespaces.js";
import { type RunningProcess, startProcess } from "./process.js";

const ROOT = resolve(import.meta.dirname, "../../..");

/** Returns the path of the sensor binary from `npm run build`, building it first if it is missing. */
export function ensureSensorBinary(): string {
  const program = join(ROOT, "dist/sensor", `grate-sensor-${machine()}`);
  if (!existsSync(program))
    execFileSync(process.execPath, [join(ROOT, "sensors/node/build.mjs"), join(ROOT, "dist/sensor")]);
  return program;
}

/**
 * Starts the sensor on one of the rig's hosts.
 * @param name the host name to set, since network namespaces all share the same host name
 */
export function startSensor(host: Rig["hosts"][number], name: string, args: readonly string[]): RunningProcess {
  const script = 'hostname "$0" && exec "$@"';
  const options = ["--uts", "sh", "-c", script, name, ensureSensorBinary(), ...args];
  return startProcess("unshare", options, { namespace: host.namespace });
}
