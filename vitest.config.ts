import { resolve } from "node:path";
import { defineConfig } from "vitest/config";
import { BaseSequencer, type TestSpecification } from "vitest/node";
import { withoutLeadingSpreads } from "./scripts/vite.program.config.js";
import { listSuite } from "./test/setup/suites.mjs";

/**
 * Matches test files that are small but slow, so that they can be started early. Without timings from an earlier run,
 * Vitest starts the largest files first.
 */
const SLOW_FILES_PATTERN = /\/(?:kill\.slow|built-in-triggers)\.test\.ts$/;

class LongFirst extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const sorted = await super.sort(files);
    const isLong = ({ moduleId }: TestSpecification) => SLOW_FILES_PATTERN.test(moduleId);
    return [...sorted.filter(isLong), ...sorted.filter((file) => !isLong(file))];
  }
}

/**
 * Skip loading extra CA certificates. Tests talk only to local peers, and reading the certificates takes Node.js longer
 * than the rest of its startup.
 */
const env = { NODE_EXTRA_CA_CERTS: "" };

/**
 * The `expect.poll` timeout. Developers want to see failures quickly, but passing tests need more time on an overloaded
 * machine. GRATE_PATIENT is set for benchmarks, torture tests and the full `npm test -- --all`.
 */
const PATIENT_POLL_MS = 120_000;
const POLL_MS = process.env["CI"] || process.env["GRATE_PATIENT"] ? PATIENT_POLL_MS : 10_000;

/** Defines the Vitest project for a suite that does not need real peers. */
function defineLocalProject(name: "unit" | "slow" | "browser") {
  return {
    extends: true as const,
    test: {
      name,
      env,
      include: listSuite(name),
      // Importing a module has no side effects, so test files can share a worker's loaded modules. This saves a third
      // of the CPU time.
      isolate: false,
      // Some tests build pages, start browsers or read the whole source tree while the machine is busy running other
      // test files.
      testTimeout: 180_000,
      hookTimeout: 180_000,
    },
  };
}

/**
 * The unit, slow, browser and e2e projects are described in test/setup/suites.mjs. End-to-end tests run several files
 * at a time, because they spend most of their time waiting. Benchmarks and torture tests are run by name; see
 * test/setup/workloads.mjs.
 */
export default defineConfig({
  plugins: [
    // Apply the same rewrite as the production build, after TypeScript syntax has been stripped.
    {
      name: "leading-spreads",
      enforce: "post",
      transform: {
        filter: { code: /\{\s*\.\.\./ },
        handler: (code) => ({ code: withoutLeadingSpreads(code), map: null }),
      },
    },
  ],
  // Resolve rrd-ts to its sources, so that tests do not require it to be built.
  resolve: { alias: { "rrd-ts": resolve(import.meta.dirname, "storage/rrd-ts/index.ts") } },
  test: {
    // By default, Vitest leaves one core unused, which is half of a two-core machine.
    maxWorkers: "100%",
    expect: { poll: { timeout: POLL_MS } },
    // Truncate less, because failure messages include command output and may be the only record in a CI log.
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
          // Use the long timeout, because real peers often report less frequently than every 10 s.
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
