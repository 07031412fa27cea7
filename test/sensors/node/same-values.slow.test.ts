/** Every probe on every tree: the node sensor must report what the other sensor reports. */
import { mkdtempSync, readdirSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, it } from "vitest";
import { PROBES } from "../../../sensors/list.js";
import type { Space } from "../../../sensors/probes/disk/index.js";
import { VirtualClock } from "../../support/virtual-clock.js";
import { inC, inTypeScript, type Look, rootsOf } from "../probes/support.js";
import { describeCompiled } from "./compile.js";
import { writeLargeMachine } from "./large-machine.js";

const FIXTURES = join(import.meta.dirname, "../../fixtures/probes");
const TREES = readdirSync(FIXTURES, { withFileTypes: true })
  .filter((entry) => entry.isDirectory())
  .flatMap(({ name }) => readdirSync(join(FIXTURES, name)).map((tree) => `${name}/${tree}`))
  .sort();

const MB = 2 ** 20;
const space = (blocks: number): Space => ({
  bsize: MB,
  blocks,
  bfree: blocks / 3,
  bavail: blocks / 4,
  files: 7 * blocks,
  ffree: blocks,
});
const SPACES = { "/": space(120_000), "/srv/big data": space(960_000), "/home": space(48_000), "/tank": space(72_000) };

describeCompiled("the node sensor and the other one", () => {
  let folder = "";
  let large: string[] = [];
  beforeAll(() => {
    folder = mkdtempSync(join(tmpdir(), "grate-large-"));
    large = [0, 1].map((round) => join(folder, String(round)));
    for (const [round, tree] of large.entries()) writeLargeMachine(tree, round);
  });
  afterAll(() => rmSync(folder, { recursive: true }));

  it.each(PROBES.map((create) => [create(rootsOf("load/normal"), new VirtualClock()).name, create] as const))(
    "report the same: %s",
    async (name, create) => {
      // The sensors of a machine are looked for every five minutes.
      const looks = [...TREES, ...TREES, ...large].map((tree, i): Look => [tree, i * 300_000]);
      const ours = await inTypeScript(create)(looks, SPACES);
      const theirs = await inC(name)(looks, SPACES);
      const byTree = (values: typeof ours) => looks.map(([tree], i) => [tree, values[i]]);
      expect(byTree(theirs)).toEqual(byTree(ours));
    },
  );
});
