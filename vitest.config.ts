import { resolve } from "node:path";
import { defineConfig } from "vitest/config";
import { BaseSequencer, type TestSpecification } from "vitest/node";
import { withoutLeadingSpreads } from "./scripts/vite.program.config.js";
import { listSuite } from "./test/setup/suites.mjs";

/** Small files that take long. Where no earlier run is known, the largest begin, and these would be left over at the end. */
const LONG = /\/(?:kill\.slow|built-in-triggers)\.test\.ts$/;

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
 * How long `expect.poll` waits. A developer wants to see a failure soon, but on an overloaded machine correct tests need longer.
 * GRATE_PATIENT is set for benchmarks, torture tests and the complete `npm test -- --all`.
 */
const PATIENT_POLL_MS = 120_000;
const POLL_MS = process.env["CI"] || process.env["GRATE_PATIENT"] ? PATIENT_POLL_MS : 10_000;

/** Defines the project of a suite that needs no real peers. */
function defineLocalProject(name: "unit" | "slow" | "browser") {
  return {
    extends: true as const,
    test: {
      name,
      env,
      include: listSuite(name),
      // Importing a module has no effect, so files can share what a worker has loaded: a third less CPU time.
      isolate: false,
      // Some build pages, start browsers or read the whole tree, on a machine that is busy with the other files.
      testTimeout: 180_000,
      hookTimeout: 180_000,
    },
  };
}

/**
 * test/setup/suites.mjs describes the projects unit, slow, browser and e2e. End-to-end tests run several files at a time, because
 * they mostly wait. Benchmarks and torture tests are run by name: see test/setup/workloads.mjs.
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
    expect: { poll: { timeout: POLL_MS } },
    // What a command printed is in the message of a failure, which may be all that a log of CI keeps.
    chaiConfig: { truncateThreshold: 1_000 },
    sequence: { sequencer: LongFirst },
    projects: [
      defineLocalProject("unit"),
      defineLocalProject("slow"),
      defineLocalProject("browser"),
      {
        extends: true,
        test: {
          name: "e2e",
          env,
          include: listSuite("e2e"),
          // Real peers report at their own pace, which is often slower than every 10 s.
          expect: { poll: { timeout: PATIENT_POLL_MS } },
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
