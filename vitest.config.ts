import { resolve } from "node:path";
import { defineConfig } from "vitest/config";
import { BaseSequencer, type TestSpecification } from "vitest/node";
import { withoutLeadingSpreads } from "./scripts/vite.program.config.js";

/** Small files that take long. Where no earlier run is known, the largest begin, and these would be left over at the end. */
const LONG = /\/(?:kill|built-in-triggers)\.test\.ts$/;

class LongFirst extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const sorted = await super.sort(files);
    const isLong = ({ moduleId }: TestSpecification) => LONG.test(moduleId);
    return [...sorted.filter(isLong), ...sorted.filter((file) => !isLong(file))];
  }
}

/** Tests only talk to local peers, and Node.js reads these certificates at each start, which takes longer than the start itself. */
const env = { NODE_EXTRA_CA_CERTS: "" };

/**
 * unit: no peers needed. e2e: real gmond, gmetad, Chromium ... in namespaces of
 * their own, several files at a time because they mostly wait. bench: run by name, prints figures, asserts no time.
 * torture: the unit tests' hostile input and kills many times over, run by name.
 */
export default defineConfig({
  plugins: [
    // As in the program. After TypeScript has been removed.
    {
      name: "leading-spreads",
      enforce: "post",
      transform: {
        filter: { code: /\{\s*\.\.\./ },
        handler: (code) => ({ code: withoutLeadingSpreads(code), map: null }),
      },
    },
  ],
  // From its sources, so that no test needs a build of it.
  resolve: { alias: { "rrd-ts": resolve(import.meta.dirname, "storage/rrd-ts/index.ts") } },
  test: {
    // Vitest would leave one core to itself, which is half of a machine with two.
    maxWorkers: "100%",
    // What is waited for comes later on a machine that is busy with the other files.
    expect: { poll: { timeout: 120_000 } },
    // What a command printed is in the message of a failure, which may be all that a log of CI keeps.
    chaiConfig: { truncateThreshold: 1_000 },
    sequence: { sequencer: LongFirst },
    projects: [
      {
        extends: true,
        test: {
          name: "unit",
          env,
          include: ["test/**/*.test.ts", "storage/rrd-ts/test/**/*.test.ts"],
          exclude: ["test/e2e/**"],
          // Importing a module has no effect, so files can share what a worker has loaded: a third less CPU time.
          isolate: false,
          // Some build pages, start browsers or read the whole tree, on a machine that is busy with the other files.
          testTimeout: 180_000,
          hookTimeout: 180_000,
        },
      },
      {
        extends: true,
        test: {
          name: "e2e",
          env,
          include: ["test/e2e/**/*.test.ts"],
          testTimeout: 300_000,
          hookTimeout: 300_000,
          maxWorkers: 4,
          sequence: { groupOrder: 1 },
        },
      },
      {
        extends: true,
        test: {
          name: "bench",
          env,
          include: ["test/bench/**/*.bench.ts", "storage/rrd-ts/test/*.bench.ts"],
          fileParallelism: false,
          disableConsoleIntercept: true,
        },
      },
      {
        extends: true,
        test: {
          name: "torture",
          include: ["test/torture/**/*.torture.ts", "storage/rrd-ts/test/*.torture.ts"],
          fileParallelism: false,
          disableConsoleIntercept: true,
          testTimeout: 0,
          hookTimeout: 0,
        },
      },
    ],
  },
});
