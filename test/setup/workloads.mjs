/** The workloads that `npm run bench -- NAME` and `npm run torture -- NAME` can run. */

/**
 * @typedef {object} Step A single process. Steps run in order until one fails.
 * @property {string[]} [files] path substrings that select the files for Vitest to run
 * @property {string} [testName] runs only the tests whose name matches
 * @property {string} [script] a script that Node.js runs instead of Vitest
 * @property {Record<string, string>} [env] defaults for environment variables
 *
 * @typedef {{ description: string, steps: Step[] }} Workload
 */

/**
 * Defines a workload that runs benchmark files.
 * @param {string} description
 * @param {string[]} names the names of files in test/bench
 * @returns {Workload}
 */
function defineBenchmark(description, ...names) {
  return { description, steps: [{ files: names.map((name) => `test/bench/${name}.bench.ts`) }] };
}

/**
 * Defines a workload that runs one torture test.
 * @param {string} description
 * @param {string} name the name of a file in test/torture
 * @returns {Workload}
 */
function defineTortureTest(description, name) {
  return { description, steps: [{ files: [`test/torture/${name}.torture.ts`] }] };
}

/** Environment that makes ordinary tests run all of their random cases. */
const THOROUGH = { THOROUGH: "1" };

/** @type {Readonly<Record<string, Workload>>} */
const BENCHMARKS = {
  channel: defineBenchmark("cost of receiving gmond's UDP packets", "channel"),
  collector: defineBenchmark("CPU time and memory of the collector, compared with gmetad", "collector-cost"),
  exporters: defineBenchmark("cost of parsing the responses of 1,000 exporters", "exposition"),
  gpu: defineBenchmark("a cluster with 8 GPUs per host, each of which overheats once", "gpu"),
  harmless: defineBenchmark("effect of Grate on a running Ganglia", "harmless"),
  hear: defineBenchmark("cost of the sensor's `hear` option on a node", "hear"),
  history: defineBenchmark("cost of reading the history for a host's charts", "history-query"),
  night: defineBenchmark("notifications during a bad night, compared with Alertmanager", "night"),
  pick: defineBenchmark("`grate pick` with 10,000 hosts", "pick"),
  query: defineBenchmark("cost of PromQL queries and of evaluating triggers", "query", "query-history", "triggers"),
  replay: defineBenchmark("`grate replay` over a day of 1,000 hosts", "replay"),
  scheduler: defineBenchmark("cost of reading jobs and nodes from the scheduler", "scheduler"),
  sensor: defineBenchmark("the node sensor, compared with gmond, node_exporter and collectd", "sensor"),
  soak: defineBenchmark("eight simulated days of polling, with a crash in the middle", "soak"),
  start: defineBenchmark("time from `grate start` to the first page with data", "start-time"),
  storage: {
    description: "cost of the window, SQLite and RRD files, and of a collector with 100 hosts",
    steps: [
      { files: ["test/bench/storage-", "storage/rrd-ts/test/arithmetic.bench.ts"] },
      { files: ["test/bench/collector-cost.bench.ts"], testName: "what a collector", env: { HOSTS: "100" } },
    ],
  },
  "three-hosts": defineBenchmark("cost of the collector for three real hosts, compared with gmetad", "three-hosts"),
  viewer: defineBenchmark("size of the pages, and their speed in Chromium", "page-weight", "viewer"),
  why: defineBenchmark("`grate why` with 1,000 hosts", "why"),
  year: defineBenchmark("number of emails from 1,000 nodes in a simulated year", "year"),
};

/** @type {Readonly<Record<string, Workload>>} */
const TORTURE_TESTS = {
  "ganglia-web": defineTortureTest(
    "ganglia-web shows the same data from our RRD files as from gmetad's",
    "ganglia-web",
  ),
  hostile: defineTortureTest("100,000 hostile inputs to all entry points", "hostile"),
  "late-responses": {
    description: "the browser tests, with every response delayed by 300 ms",
    steps: [{ files: [".browser.test.ts"], env: { RESPONSE_DELAY_MS: "300" } }],
  },
  layout: defineTortureTest("finds unreadable text on every page, with many hosts and long names", "layout"),
  "many-sensors": {
    description: "200 real node sensors report to one collector",
    steps: [{ files: ["test/e2e/many-sensors.test.ts"], env: { ...THOROUGH, HOSTS: "200", EVERY_S: "20" } }],
  },
  node: {
    description: "`npm test -- --all` on the version of Node.js that releases include",
    steps: [{ script: "scripts/release/test-node.mjs" }],
  },
  pick: {
    description: "`grate pick` with real sshd and BIND, including the slow cases",
    steps: [{ files: ["test/e2e/pick.test.ts"], env: THOROUGH }],
  },
  release: {
    description: "builds a release and installs it in fresh Debian systems",
    steps: [{ script: "scripts/release/build.mjs" }, { files: ["test/torture/release.torture.ts"] }],
  },
  rrd: {
    description: "compares rrd-ts with rrdtool in many random cases",
    steps: [{ files: ["storage/rrd-ts/test/rrd.torture.ts"] }],
  },
  sensor: {
    description: "the node sensor reads a million damaged files",
    steps: [{ files: ["test/sensors/node/mutated-files.slow.test.ts"], env: THOROUGH }],
  },
  "slow-connection": defineTortureTest("every page over a connection with 400 ms of latency", "slow-connection"),
  storage: defineTortureTest("kills a collector under load a thousand times", "storage"),
  takeover: {
    description: "takes over gmetad's RRD files, and compares them for five minutes",
    steps: [{ files: ["test/e2e/rrd-takeover.test.ts"], env: { TAKEOVER_S: "300" } }],
  },
  triggers: {
    description: "the full alerting simulation, then 500 kills while alerts change",
    steps: [
      { files: ["test/triggers/simulation.slow.test.ts"], env: THOROUGH },
      { files: ["test/torture/triggers.torture.ts"] },
    ],
  },
  wire: {
    description: "a million damaged documents and packets",
    steps: [
      { files: ["test/torture/wire.torture.ts"] },
      { files: ["test/core/wire/", "test/collector/serve/query-port/"], env: THOROUGH },
    ],
  },
};

/** The workloads of each npm script, keyed by name. */
export const WORKLOADS = Object.freeze({ bench: BENCHMARKS, torture: TORTURE_TESTS });
