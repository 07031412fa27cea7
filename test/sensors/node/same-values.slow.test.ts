/** Runs every probe on every tree. The node sensor must report the same values as the TypeScript sensor. */
import { mkdtempSync, readdirSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, it } from "vitest";
import { PROBES } from "../../../sensors/list.js";
import type { Space } from "../../../sensors/probes/disk/index.js";
import { VirtualClock } from "../../support/virtual-clock.js";
import { createCReader, createTypeScriptReader, getRoots, type ReadStep } from "../probes/support.js";
import { describeCompiled } from "./compile.js";
import { writeLargeMachine } from "./large-machine.js";

const FIXTURES = join(import.meta.dirname, "../../fixtures/probes");
const TREES = readdirSync(FIXTURES, { withFileTypes: true })
  .filter((entry) => entry.isDirectory())
  .flatMap(({ name }) => readdirSync(join(FIXTURES, name)).map((tree) => `${name}/${tree}`))
  .sort();

const MB = 2 ** 20;
const createSpace = (blocks: number): Space => ({
  bsize: MB,
  blocks,
  bfree: blocks / 3,
  bavail: blocks / 4,
  files: 7 * blocks,
  ffree: blocks,
});
const SPACES = {
  "/": createSpace(120_000),
  "/srv/big data": createSpace(960_000),
  "/home": createSpace(48_000),
  "/tank": createSpace(72_000),
};

describeCompiled("the node sensor and the TypeScript sensor", () => {
  let folder = "";
  let large: string[] = [];
  beforeAll(() => {
    folder = mkdtempSync(join(tmpdir(), "grate-large-"));
    large = [0, 1].map((round) => join(folder, String(round)));
    for (const [round, tree] of large.entries()) writeLargeMachine(tree, round);
  });
  afterAll(() => rmSync(folder, { recursive: true }));

  it.each(PROBES.map((create) => [create(getRoots("load/normal"), new VirtualClock()).name, create] as const))(
    "report the same values for %s",
    async (name, create) => {
      // Space the readings five minutes apart, so that the hardware sensors are rescanned for each tree.
      const steps = [...TREES, ...TREES, ...large].map((tree, i): ReadStep => [tree, i * 300_000]);
      const fromTypeScript = await createTypeScriptReader(create)(steps, SPACES);
      const fromC = await createCReader(name)(steps, SPACES);
      const pairWithTrees = (values: typeof fromTypeScript) => steps.map(([tree], i) => [tree, values[i]]);
      expect(pairWithTrees(fromC)).toEqual(pairWithTrees(fromTypeScript));
    },
  );
});
