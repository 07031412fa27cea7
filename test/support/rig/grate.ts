/** Runs the built Grate programs as separate processes. */
import { writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { type RunningProcess, runProcess, startProcess } from "./process.js";

/** The program to run. Set GRATE_ENTRY_POINT to use a different build. */
export const ENTRY_POINT =
  process.env["GRATE_ENTRY_POINT"] ?? resolve(import.meta.dirname, "../../../dist/cli/grate.js");

interface GrateOptions {
  readonly namespace?: string;
  readonly env?: Readonly<Record<string, string>>;
}

/** Starts `grate ...args` and leaves it running. */
export function startGrate(args: readonly string[], options: GrateOptions = {}): RunningProcess {
  return startProcess(process.execPath, [ENTRY_POINT, ...args], options);
}

/** Runs `grate ...args` to completion. */
export function runGrate(args: readonly string[], options: GrateOptions = {}) {
  return runProcess(process.execPath, [ENTRY_POINT, ...args], options);
}

/** Writes a configuration file to `folder` and returns its path. */
export function writeConfig(folder: string, text: string, name = "grate.yaml"): string {
  const file = join(folder, name);
  writeFileSync(file, text);
  return file;
}
