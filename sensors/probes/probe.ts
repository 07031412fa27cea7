/**
 * A probe is a small module that reads one aspect of this machine.
 *
 * Each has a folder with an `index.ts`: its metrics as data, a pure parser, and the factory. It reads only the kernel's file
 * systems, needs no root, starts no processes, and keeps its state in the object that its factory returns. The runner reports
 * success and duration and enforces the timeout: a probe that cannot do its work throws.
 *
 * To add one, copy `load/`, list it in ../list.ts and specs.ts, and explain its metrics in explanations.ts. Add fixtures to
 * test/fixtures/probes: a set from a real machine, and one for each way in which the files can be broken.
 */
import { open, readdir } from "node:fs/promises";
import { join } from "node:path";
import type { Clock } from "../../core/base/clock.js";
import { codeOf, GrateError, messageOf } from "../../core/base/errors.js";
import type { MetricMeta, MetricType, Slope } from "../../core/model/hosts/metric.js";
import { BUILTIN_METRICS } from "../../core/wire/ganglia/builtin-metrics.js";

/** One metric that a probe can report. Names, types and units are gmond's where gmond has the metric. */
export interface MetricSpec {
  readonly name: string;
  readonly type: MetricType;
  readonly units: string;
  readonly slope: Slope;
  /** Longest expected time between two values, seconds. */
  readonly tmaxS: number;
  /** Significant digits after the decimal point; 0 for text. */
  readonly decimals: number;
  readonly group: string;
  readonly title: string;
  readonly description: string;
}

const OF_GMOND = new Map(BUILTIN_METRICS.map((metric) => [metric.name, metric]));

/** A metric that gmond measures as well: both report it with the same type and units. */
export function gmondSpec(name: string, decimals: number, title: string, description: string): MetricSpec {
  const metric = OF_GMOND.get(name);
  if (metric === undefined) throw new Error(`BUG: gmond has no metric ${name}`);
  return { ...metric, decimals, title, description };
}

/**
 * A metric that exists once for each part of a machine. In `family`, a star stands for the part.
 * @param name as in the metric's name @param title as shown to users
 */
export function specOfPart(family: MetricSpec, name: string, title = name): MetricSpec {
  return {
    ...family,
    name: family.name.replace("*", () => name),
    title: family.title.replace("*", () => title),
    description: family.description.replace("*", () => title),
  };
}

/** A value and its metric. `spec` is the same object each time, so that it can be used as a key. */
export interface Reading {
  readonly spec: MetricSpec;
  /** Text for type string, else a finite number. */
  readonly value: number | string;
}

/** The moment of a round. Rates use the monotonic clock: the wall clock may jump. */
export interface Instant {
  /** Epoch ms. */
  readonly wallMs: number;
  readonly monotonicMs: number;
}

/** Where the kernel's file systems are mounted; elsewhere in tests and in containers. */
export interface Roots {
  /** "/proc" */
  readonly procfs: string;
  /** "/sys" */
  readonly sysfs: string;
}

export interface Probe {
  /** Lower case; part of the names of self-metrics and of log lines. */
  readonly name: string;
  /**
   * Reads once. A metric that cannot be read this time is left out: no value is
   * better than a wrong one. Not called again before the last call has settled.
   * @throws if nothing could be read; the message names the file and what was expected
   */
  measure(at: Instant): Promise<readonly Reading[]>;
}

/** Each call creates a probe with its own state. The clock is only for deadlines; measure() gets the time as an argument. */
export type ProbeFactory = (roots: Roots, clock: Clock) => Probe;

/** @param everyS how often the sensor measures, seconds: a metric cannot be expected more often */
export function metaOf(spec: MetricSpec, everyS: number): MetricMeta {
  return {
    name: spec.name,
    type: spec.type,
    units: spec.units,
    slope: spec.slope,
    tmaxS: Math.max(spec.tmaxS, everyS),
    dmaxS: 0,
    extra: [
      ["GROUP", spec.group],
      ["DESC", spec.description],
      ["TITLE", spec.title],
    ],
  };
}

/** /proc/stat of 1,024 CPUs with all their interrupts is some 200 KB. */
export const FILE_BYTES_MAX = 2 ** 20;

/** Reads one of the kernel's small files, which do not report their size. @throws GrateError naming the file */
export async function readText(path: string): Promise<string> {
  try {
    const { text, atEnd } = await readBytes(path, FILE_BYTES_MAX);
    if (!atEnd) throw new GrateError(`it has more than ${FILE_BYTES_MAX} bytes`);
    return text;
  } catch (error) {
    throw new GrateError(`Cannot read ${path}: ${messageOf(error)}`);
  }
}

/** @param name below /proc: "net/dev" */
export function readProc({ procfs }: Roots, name: string): Promise<string> {
  return readText(join(procfs, name));
}

/** @returns at least the first bytes of the file, undefined if it cannot be read */
export async function readHead(path: string, bytes: number): Promise<string | undefined> {
  try {
    return (await readBytes(path, bytes)).text;
  } catch {
    return undefined;
  }
}

/** The kernel gives at most a page at a time. */
const FIRST_READ_BYTES = 4096;

async function readBytes(path: string, limitBytes: number): Promise<{ text: string; atEnd: boolean }> {
  const file = await open(path, "r");
  try {
    let buffer = Buffer.allocUnsafe(FIRST_READ_BYTES);
    let length = 0;
    while (length <= limitBytes) {
      if (length === buffer.length) buffer = Buffer.concat([buffer, Buffer.allocUnsafe(length)]);
      const { bytesRead } = await file.read(buffer, length, buffer.length - length);
      if (bytesRead === 0) return { text: buffer.toString("utf8", 0, length), atEnd: true };
      length += bytesRead;
    }
    return { text: buffer.toString("utf8", 0, length), atEnd: false };
  } finally {
    await file.close();
  }
}

/** @returns the file's text without surrounding white space, undefined if it cannot be read */
export async function readOptional(path: string): Promise<string | undefined> {
  try {
    return (await readText(path)).trim();
  } catch {
    return undefined;
  }
}

/** @returns sorted names, none if there is no such folder */
export async function listFolder(path: string): Promise<string[]> {
  try {
    return (await readdir(path)).sort();
  } catch (error) {
    if (codeOf(error) === "ENOENT") return [];
    throw new GrateError(`Cannot list ${path}: ${messageOf(error)}`);
  }
}

/** A count as the kernel prints it; beyond 2^53 the last digits are lost, which does not matter for a rate. */
export function parseCount(text: string | undefined): number {
  return text !== undefined && /^\d{1,20}$/.test(text) ? Number(text) : Number.NaN;
}

/** @returns the words of a line; none for an empty one */
export function words(line: string): string[] {
  const trimmed = line.trim();
  return trimmed === "" ? [] : trimmed.split(/\s+/);
}

/** @returns an error that quotes the beginning of the text, which may be long */
export function cannotParse(what: string, text: string, expected: string): SyntaxError {
  const shown = JSON.stringify(text.slice(0, 80));
  return new SyntaxError(`Cannot parse ${what}: found ${shown}, expected ${expected}`);
}
