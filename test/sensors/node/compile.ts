/** Compiles the C programs in this directory together with the node sensor's sources. */
import { execFileSync } from "node:child_process";
import { mkdirSync, mkdtempSync, readdirSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { describe } from "vitest";
import { generateServicesHeader, generateSpecsHeader, generateSpecsTable } from "../../../sensors/node/specs-header.js";
import { findProgram } from "../../setup/peers.mjs";

const SENSOR = resolve(import.meta.dirname, "../../../sensors/node");
const CACHE = resolve(import.meta.dirname, "../../../node_modules/.cache/sensor-tests");

export interface Build {
  /** The source file without its extension: "read-trees" means read-trees.c. */
  readonly program: string;
  readonly compiler: "musl-gcc" | "gcc";
  readonly flags: readonly string[];
}

const FLAGS = [
  "-std=gnu11",
  // The program's own main(), report() and roots replace those of the sensor.
  "-Wl,-z,muldefs",
];

/** Files and programs required for compiling. Debian's musl-tools package does not include gcc. */
const PREREQUISITES = ["gcc", "musl-gcc", "/usr/include/stdio.h"];

/**
 * Like describe, but for tests of compiled programs. If the suite is skipped, the reason is added to its name so that
 * it appears in the report.
 */
export function describeCompiled(name: string, body: () => void): void {
  const missing = PREREQUISITES.find((program) => findProgram(program) === undefined);
  if (missing === undefined) describe(name, body);
  else describe.skip(`${name} (${missing} is not installed)`, body);
}

const compiled = new Map<string, string>();

/** Compiles a program at most once per process and returns its path. */
export function compile({ program, compiler, flags }: Build): string {
  const key = `${compiler} ${program}`;
  const cached = compiled.get(key);
  if (cached !== undefined) return cached;
  mkdirSync(CACHE, { recursive: true });
  const folder = mkdtempSync(join(CACHE, "build-"));
  const path = join(CACHE, `${program}-${compiler}`);
  try {
    writeFileSync(join(folder, "specs.h"), generateSpecsHeader());
    writeFileSync(join(folder, "specs.c"), generateSpecsTable());
    writeFileSync(join(folder, "services.h"), generateServicesHeader());
    const sources = readdirSync(SENSOR, { recursive: true, encoding: "utf8" }).filter((name) => name.endsWith(".c"));
    execFileSync(compiler, [
      ...FLAGS,
      ...flags,
      "-I",
      folder,
      "-I",
      SENSOR,
      join(import.meta.dirname, `${program}.c`),
      ...sources.map((name) => join(SENSOR, name)),
      join(folder, "specs.c"),
      "-lm",
      "-o",
      join(folder, program),
    ]);
    // Rename the file into place, because another process may be running the same program.
    renameSync(join(folder, program), path);
  } finally {
    rmSync(folder, { recursive: true });
  }
  compiled.set(key, path);
  return path;
}
