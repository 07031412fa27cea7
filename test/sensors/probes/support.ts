/** Runs probes on the fixture trees in test/fixtures/probes. */
import { execFileSync } from "node:child_process";
import { existsSync } from "node:fs";
import { join } from "node:path";
import { describe } from "vitest";
import type { Space } from "../../../sensors/probes/disk/index.js";
import type { Instant, Probe, ProbeFactory, Reading, Roots } from "../../../sensors/probes/probe.js";
import { VirtualClock } from "../../support/virtual-clock.js";
import { compile, describeCompiled } from "../node/compile.js";

const FIXTURES = join(import.meta.dirname, "../../fixtures/probes");

/**
 * Resolves a tree to its directory, which must exist.
 * @param tree a directory under test/fixtures/probes such as "load/normal", or an absolute path
 */
function resolveTree(tree: string): string {
  const folder = tree.startsWith("/") ? tree : join(FIXTURES, tree);
  if (!existsSync(folder)) throw new Error(`There is no fixture ${folder}`);
  return folder;
}

/** Returns the procfs and sysfs roots of a fixture tree. */
export function getRoots(tree: string): Roots {
  const folder = resolveTree(tree);
  return { procfs: join(folder, "proc"), sysfs: join(folder, "sys") };
}

/** Creates an instant whose wall time is a fixed offset from `monotonicMs`. */
export function createInstant(monotonicMs: number): Instant {
  return { wallMs: 1_700_000_000_000 + monotonicMs, monotonicMs };
}

export type Values = Readonly<Record<string, number | string>>;

/** Converts readings to an object of values by metric name. */
export function toValues(readings: readonly Reading[]): Values {
  return Object.fromEntries(readings.map(({ spec, value }) => [spec.name, value]));
}

/** Creates a probe on the tree and returns its first reading. */
export async function measureOnce(factory: ProbeFactory, tree: string): Promise<Values> {
  return toValues(await factory(getRoots(tree), new VirtualClock()).measure(createInstant(0)));
}

/** Creates a probe whose roots can be switched between readings, for probes that need two readings. */
export function createSwitchableProbe(
  factory: ProbeFactory,
  tree: string,
): { probe: Probe; use: (tree: string) => void } {
  const roots = { ...getRoots(tree) };
  return {
    probe: factory(roots, new VirtualClock()),
    use: (other) => void Object.assign(roots, getRoots(other)),
  };
}

/** A tree, optionally with the monotonic time at which it is read (0 by default). */
export type ReadStep = string | readonly [tree: string, monotonicMs: number];

/** Fake statfs(2) results, keyed by path. statfs fails for any path that is not listed. */
export type Spaces = Readonly<Record<string, Space>>;

/** A file system that only root can access. */
export const FORBIDDEN: Space = { bsize: 0, blocks: 0, bfree: 0, bavail: 0 };

/**
 * Reads the trees in order with a single probe, and returns the values for each tree, or null if the reading failed.
 */
export type ReadTrees = (steps: readonly ReadStep[], spaces?: Spaces) => Promise<(Values | null)[]>;

type MakeProbe = (roots: Roots, clock: VirtualClock, statfs: (path: string) => Promise<Space>) => Probe;

/** Runs the same tests on a probe and on its C version in the node sensor. */
export function describeProbe(create: MakeProbe, body: (read: ReadTrees) => void): void {
  const { name } = create(getRoots("load/normal"), new VirtualClock(), () => Promise.reject());
  describe(`${name} probe`, () => body(createTypeScriptReader(create)));
  describeCompiled(`${name} probe in C`, () => body(createCReader(name)));
}

/** Runs tests on a probe that exists only in the node sensor. */
export function describeNodeProbe(name: string, body: (read: ReadTrees) => void): void {
  describeCompiled(`${name} probe in C`, () => body(createCReader(name)));
}

/** Returns a function that reads trees with the TypeScript version of a probe. */
export function createTypeScriptReader(create: MakeProbe): ReadTrees {
  return async (steps, spaces = {}) => {
    const roots = { ...getRoots("load/normal") };
    const statfs = async (path: string) => {
      const space = spaces[path];
      if (space === undefined || space === FORBIDDEN) {
        const code = space === undefined ? "EIO" : "EACCES";
        throw Object.assign(new Error(`${code}: ${path}`), { code });
      }
      return space;
    };
    const probe = create(roots, new VirtualClock(), statfs);
    const values: (Values | null)[] = [];
    for (const [tree, monotonicMs] of steps.map(withTime)) {
      Object.assign(roots, getRoots(tree));
      values.push(await probe.measure(createInstant(monotonicMs)).then(toValues, () => null));
    }
    return values;
  };
}

/** Returns a function that reads trees with the C version of a probe, compiling it if necessary. */
export function createCReader(probe: string): ReadTrees {
  return async (steps, spaces = {}) => {
    const spaceArgs = Object.entries(spaces).flatMap(
      ([path, { bsize, blocks, bfree, bavail, files = 0, ffree = 0 }]) => [
        "space",
        path,
        ...[bsize, blocks, bfree, bavail, files, ffree].map(String),
      ],
    );
    const readings = steps.map(withTime).flatMap(([tree, atMs]) => ["read", resolveTree(tree), String(atMs)]);
    const program = compile({
      program: "read-trees",
      compiler: "musl-gcc",
      flags: ["-Os", "-static", "-Wl,--wrap=statfs"],
    });
    const output = execFileSync(program, [probe, ...spaceArgs, ...readings], { encoding: "utf8" });
    return output
      .trim()
      .split("\n")
      .map((line) => JSON.parse(line) as Values | null);
  };
}

function withTime(step: ReadStep): readonly [tree: string, monotonicMs: number] {
  return typeof step === "string" ? [step, 0] : step;
}
