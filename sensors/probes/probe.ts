/**
 * A probe is a small module that measures one aspect of this machine.
 *
 * Each probe has a directory with an `index.ts` that contains its metric specs, a pure parser, and a factory. A probe
 * reads only the kernel's file systems, does not need root, does not start processes, and keeps its state in the object
 * that its factory returns. The runner reports success and duration and enforces the timeout. A probe throws if it
 * cannot take a reading.
 *
 * To add a probe, copy `load/`, list it in ../list.ts and specs.ts, and explain its metrics in explanations.ts. Add
 * fixtures to test/fixtures/probes: one set from a real machine, and one for each way in which the files can be
 * malformed.
 */
import { open, readdir } from "node:fs/promises";
import { join } from "node:path";
import type { Clock } from "../../core/base/clock.js";
import { GrateError, getErrorCode, getErrorMessage } from "../../core/base/errors.js";
import type { MetricMeta, MetricType, Slope } from "../../core/model/hosts/metric.js";
import { BUILTIN_METRICS } from "../../core/wire/ganglia/builtin-metrics.js";

/** A metric that a probe can report. If gmond has the same metric, the name, type and units match gmond's. */
export interface MetricSpec {
  readonly name: string;
  readonly type: MetricType;
  readonly units: string;
  readonly slope: Slope;
  /** Longest expected time between two values, in seconds. */
  readonly tmaxS: number;
  /** Significant digits after the decimal point; 0 for strings. */
  readonly decimals: number;
  readonly group: string;
  readonly title: string;
  readonly description: string;
}

const GMOND_METRICS = new Map(BUILTIN_METRICS.map((metric) => [metric.name, metric]));

/** Creates the spec of a metric that gmond also measures, so that both report it with the same type and units. */
export function gmondSpec(name: string, decimals: number, title: string, description: string): MetricSpec {
  const metric = GMOND_METRICS.get(name);
  if (metric === undefined) throw new Error(`BUG: gmond has no metric ${name}`);
  return { ...metric, decimals, title, description };
}

/**
 * Creates the spec for one component of a machine, such as a partition, by replacing the asterisks in `family`.
 * @param name the component as it appears in the metric name
 * @param title the component as shown to users
 */
export function createPartSpec(family: MetricSpec, name: string, title = name): MetricSpec {
  return {
    ...family,
    name: family.name.replace("*", () => name),
    title: family.title.replace("*", () => title),
    description: family.description.replace("*", () => title),
  };
}

/**
 * A measured value and its metric spec. A given metric always uses the same `spec` object, so `spec` can serve as a map
 * key.
 */
export interface Reading {
  readonly spec: MetricSpec;
  /** A string if the metric's type is string, otherwise a finite number. */
  readonly value: number | string;
}

/** The timestamp of a measurement round. Rates use the monotonic clock because the wall clock may jump. */
export interface Instant {
  /** Wall-clock time, in epoch ms. */
  readonly wallMs: number;
  readonly monotonicMs: number;
}

/** Mount points of the kernel's file systems. They differ from the defaults in tests and containers. */
export interface Roots {
  /** Normally "/proc". */
  readonly procfs: string;
  /** Normally "/sys". */
  readonly sysfs: string;
}

export interface Probe {
  /** A lower-case name, used in the names of self-metrics and in log lines. */
  readonly name: string;
  /**
   * Takes one reading. A metric that cannot be read this time is omitted, because a missing value is better than a
   * wrong one. It is not called again until the previous call has settled.
   * @throws if nothing could be read; the message names the file and what was expected
   */
  measure(at: Instant): Promise<readonly Reading[]>;
  /** Describes what the last reading had to leave out, or returns undefined if it was complete. */
  getWarning?(): string | undefined;
}

/**
 * Creates a probe with its own state. The clock is used only for deadlines; measure() receives the time as an argument.
 */
export type ProbeFactory = (roots: Roots, clock: Clock) => Probe;

/**
 * Converts a spec to Ganglia metadata.
 * @param everyS the measurement interval in seconds, which is a lower bound for TMAX
 */
export function toMetricMeta(spec: MetricSpec, everyS: number): MetricMeta {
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

/** Maximum size of a kernel file. /proc/stat is about 200 KB with 1,024 CPUs and all their interrupts. */
export const FILE_BYTES_MAX = 2 ** 20;

/**
 * Reads a small kernel file, whose size is not known in advance.
 * @throws GrateError naming the file
 */
export async function readText(path: string): Promise<string> {
  try {
    const { text, atEnd } = await readBytes(path, FILE_BYTES_MAX);
    if (!atEnd) throw new GrateError(`file exceeds ${FILE_BYTES_MAX} bytes`);
    return text;
  } catch (error) {
    throw new GrateError(`Cannot read ${path}: ${getErrorMessage(error)}`);
  }
}

/**
 * Reads a file under /proc, such as "net/dev".
 * @throws GrateError naming the file
 */
export function readProc({ procfs }: Roots, name: string): Promise<string> {
  return readText(join(procfs, name));
}

/**
 * Reads at least the first `bytes` bytes of a file, or the whole file if it is shorter. Returns undefined if it cannot
 * be read.
 */
export async function readHead(path: string, bytes: number): Promise<string | undefined> {
  try {
    return (await readBytes(path, bytes)).text;
  } catch {
    return undefined;
  }
}

/** Size of the first read. The kernel returns at most one page at a time. */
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

/** Reads a file and trims surrounding whitespace. Returns undefined if it cannot be read. */
export async function readOptional(path: string): Promise<string | undefined> {
  try {
    return (await readText(path)).trim();
  } catch {
    return undefined;
  }
}

/** Lists the names in a directory in sorted order. Returns an empty list if the directory does not exist. */
export async function listDirectory(path: string): Promise<string[]> {
  try {
    return (await readdir(path)).sort();
  } catch (error) {
    if (getErrorCode(error) === "ENOENT") return [];
    throw new GrateError(`Cannot list ${path}: ${getErrorMessage(error)}`);
  }
}

/**
 * Parses a kernel counter, or returns NaN if it is malformed. Values above 2^53 lose precision, which does not matter
 * for rates.
 */
export function parseCount(text: string | undefined): number {
  return text !== undefined && /^\d{1,20}$/.test(text) ? Number(text) : Number.NaN;
}

/** Splits a line at whitespace. Returns an empty array for an empty line. */
export function splitWords(line: string): string[] {
  const trimmed = line.trim();
  return trimmed === "" ? [] : trimmed.split(/\s+/);
}

/** Creates a parse error that quotes only the beginning of the text, which may be long. */
export function createParseError(what: string, text: string, expected: string): SyntaxError {
  const excerpt = JSON.stringify(text.slice(0, 80));
  return new SyntaxError(`Cannot parse ${what}: found ${excerpt}, expected ${expected}`);
}
