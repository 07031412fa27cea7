/** Runs probes on the fixture trees of test/fixtures/probes. */
import { execFileSync } from "node:child_process";
import { existsSync } from "node:fs";
import { join } from "node:path";
import { describe } from "vitest";
import type { Space } from "../../../sensors/probes/disk/index.js";
import type { Instant, Probe, ProbeFactory, Reading, Roots } from "../../../sensors/probes/probe.js";
import { VirtualClock } from "../../support/virtual-clock.js";
import { compile, describeCompiled } from "../node/compile.js";

const FIXTURES = join(import.meta.dirname, "../../fixtures/probes");

/** @param tree a folder of test/fixtures/probes such as "load/normal", or an absolute path; it must exist */
function folderOf(tree: string): string {
  const folder = tree.startsWith("/") ? tree : join(FIXTURES, tree);
  if (!existsSync(folder)) throw new Error(`There is no fixture ${folder}`);
  return folder;
}

export function rootsOf(tree: string): Roots {
  const folder = folderOf(tree);
  return { procfs: join(folder, "proc"), sysfs: join(folder, "sys") };
}

export function instant(monotonicMs: number): Instant {
  return { wallMs: 1_700_000_000_000 + monotonicMs, monotonicMs };
}

export type Values = Readonly<Record<string, number | string>>;

export function valuesOf(readings: readonly Reading[]): Values {
  return Object.fromEntries(readings.map(({ spec, value }) => [spec.name, value]));
}

/** One reading of a new probe on the tree. */
export async function measureOnce(factory: ProbeFactory, tree: string): Promise<Values> {
  return valuesOf(await factory(rootsOf(tree), new VirtualClock()).measure(instant(0)));
}

/** Roots that point elsewhere for each reading: for probes that need two. */
export function switchableProbe(factory: ProbeFactory, tree: string): { probe: Probe; use: (tree: string) => void } {
  const roots = { ...rootsOf(tree) };
  return {
    probe: factory(roots, new VirtualClock()),
    use: (other) => void Object.assign(roots, rootsOf(other)),
  };
}

/** A tree, and when it is read by the monotonic clock; 0 without a time. */
export type Look = string | readonly [tree: string, monotonicMs: number];

/** What statfs(2) returns for a path; other paths give an error. */
export type Spaces = Readonly<Record<string, Space>>;

/** Only root may see this one. */
export const FORBIDDEN: Space = { bsize: 0, blocks: 0, bfree: 0, bavail: 0 };

/** One probe reads the trees one after the other. @returns its values each time, null if it failed */
export type ReadTrees = (looks: readonly Look[], spaces?: Spaces) => Promise<(Values | null)[]>;

type MakeProbe = (roots: Roots, clock: VirtualClock, statfs: (path: string) => Promise<Space>) => Probe;

/** Runs the same tests on a probe and on its C version in the node sensor. */
export function describeProbe(create: MakeProbe, body: (read: ReadTrees) => void): void {
  const { name } = create(rootsOf("load/normal"), new VirtualClock(), () => Promise.reject());
  describe(`${name} probe`, () => body(inTypeScript(create)));
  describeCompiled(`${name} probe in C`, () => body(inC(name)));
}

/** Runs tests on a probe that only the node sensor has. */
export function describeNodeProbe(name: string, body: (read: ReadTrees) => void): void {
  describeCompiled(`${name} probe in C`, () => body(inC(name)));
}

export function inTypeScript(create: MakeProbe): ReadTrees {
  return async (looks, spaces = {}) => {
    const roots = { ...rootsOf("load/normal") };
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
    for (const [tree, monotonicMs] of looks.map(withTime)) {
      Object.assign(roots, rootsOf(tree));
      values.push(await probe.measure(instant(monotonicMs)).then(valuesOf, () => null));
    }
    return values;
  };
}

export function inC(probe: string): ReadTrees {
  return async (looks, spaces = {}) => {
    const answers = Object.entries(spaces).flatMap(([path, { bsize, blocks, bfree, bavail, files = 0, ffree = 0 }]) => [
      "space",
      path,
      ...[bsize, blocks, bfree, bavail, files, ffree].map(String),
    ]);
    const readings = looks.map(withTime).flatMap(([tree, atMs]) => ["read", folderOf(tree), String(atMs)]);
    const program = compile({
      program: "read-trees",
      compiler: "musl-gcc",
      flags: ["-Os", "-static", "-Wl,--wrap=statfs"],
    });
    const output = execFileSync(program, [probe, ...answers, ...readings], { encoding: "utf8" });
    return output
      .trim()
      .split("\n")
      .map((line) => JSON.parse(line) as Values | null);
  };
}

function withTime(look: Look): readonly [tree: string, monotonicMs: number] {
  return typeof look === "string" ? [look, 0] : look;
}
