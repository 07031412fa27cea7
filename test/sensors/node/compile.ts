/** Compiles C programs of this folder together with the files of the node sensor. */
import { execFileSync } from "node:child_process";
import { mkdirSync, mkdtempSync, readdirSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { describe } from "vitest";
import { servicesHeader, specsHeader, specsTable } from "../../../sensors/node/specs-header.js";
import { findProgram } from "../../setup/peers.mjs";

const SENSOR = resolve(import.meta.dirname, "../../../sensors/node");
const CACHE = resolve(import.meta.dirname, "../../../node_modules/.cache/sensor-tests");

export interface Build {
  /** "read-trees" is read-trees.c. */
  readonly program: string;
  readonly compiler: "musl-gcc" | "gcc";
  readonly flags: readonly string[];
}

const FLAGS = [
  "-std=gnu11",
  // The program's own main(), report() and roots replace those of the sensor.
  "-Wl,-z,muldefs",
];

/** What the compilers need; Debian's musl-tools come without gcc. */
const NEEDED = ["gcc", "musl-gcc", "/usr/include/stdio.h"];

/** Like describe, for tests of compiled programs. The reason of a skip is part of the suite's name, so that it is listed. */
export function describeCompiled(name: string, body: () => void): void {
  const missing = NEEDED.find((program) => findProgram(program) === undefined);
  if (missing === undefined) describe(name, body);
  else describe.skip(`${name} (${missing} is not installed)`, body);
}

const compiled = new Map<string, string>();

/** Compiles it once in each process. @returns the program's path */
export function compile({ program, compiler, flags }: Build): string {
  const key = `${compiler} ${program}`;
  const known = compiled.get(key);
  if (known !== undefined) return known;
  mkdirSync(CACHE, { recursive: true });
  const folder = mkdtempSync(join(CACHE, "build-"));
  const path = join(CACHE, `${program}-${compiler}`);
  try {
    writeFileSync(join(folder, "specs.h"), specsHeader());
    writeFileSync(join(folder, "specs.c"), specsTable());
    writeFileSync(join(folder, "services.h"), servicesHeader());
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
    // Another process may run the same program.
    renameSync(join(folder, program), path);
  } finally {
    rmSync(folder, { recursive: true });
  }
  compiled.set(key, path);
  return path;
}
