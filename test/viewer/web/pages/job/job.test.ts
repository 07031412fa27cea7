/** Tests what the job page reports about a job. */

import { describe, expect, test } from "vitest";
import { diagnoseJob } from "../../../../../core/jobs/diagnosis.js";
import type { IdleFinding } from "../../../../../core/model/jobs/idle.js";
import { HOUR_MS, MINUTE_MS } from "../../../../../core/model/util/duration.js";
import { parseQuery } from "../../../../../core/promql/parse/parse.js";
import type { JobResponse, ShownJob } from "../../../../../viewer/api/jobs.js";
import { buildBars } from "../../../../../viewer/web/pages/job/bars.js";
import { buildJobMailLink } from "../../../../../viewer/web/pages/job/job-mail.js";
import {
  buildJobQueries,
  METRIC_NAMES,
  type Measurements,
  type MetricName,
  pickKeyMetric,
  toMeasurements,
} from "../../../../../viewer/web/pages/job/job-metrics.js";
import { describeDiagnosis, type Verdict } from "../../../../../viewer/web/pages/job/verdict.js";
import { makeJob } from "../../../support/fake-control.js";

const NOW_MS = 10 * HOUR_MS;
const HOSTS = ["cn1", "cn2", "cn3", "cn4"];
const STEPS = { startMs: 0, stepMs: 10 * MINUTE_MS, count: 60 };
const GIB = 2 ** 20;

const createJob = (overrides: Partial<ShownJob> = {}): ShownJob => ({
  ...makeJob({ id: "1", hosts: HOSTS, startMs: HOUR_MS, ...overrides }),
  run: "1",
});
const normalizeSpaces = (text: string) => text.replaceAll("\u202f", " ");

type Lines = Partial<Record<MetricName, (host: string, hour: number) => number>>;

/** Creates measurements that also include another host and the hour before the job. */
function createMeasurements(lines: Lines, averages: Measurements["averages"] = {}, of = createJob()): Measurements {
  const sampleByHour = (valueAt: (hour: number) => number) =>
    Array.from({ length: STEPS.count }, (_, i) => valueAt(i / 6));
  const results = METRIC_NAMES.map((name) => {
    const line = lines[name];
    const series =
      line &&
      [...HOSTS, "other"].map((host) => ({ labels: { host }, values: sampleByHour((hour) => line(host, hour)) }));
    return { series: series ?? [] };
  });
  const series = Object.entries(averages).map(([name, value]) => ({
    labels: { __name__: name },
    values: sampleByHour(() => value),
  }));
  return toMeasurements({ ...STEPS, results: [...results, { series }] }, of);
}

const NO_JOBS = { jobs: [], isCut: false };
const RESPONSE: JobResponse = {
  job: createJob(),
  nodes: ["n1", "n2", "n3", "n4"],
  scheduler: "slurm",
  findings: [],
  others: NO_JOBS,
  earlier: NO_JOBS,
};

function getVerdict(response: Partial<JobResponse>, history = createMeasurements({})) {
  const evidence = { ...RESPONSE, ...response, history, hasAlerts: false };
  return describeDiagnosis(diagnoseJob(evidence, NOW_MS), evidence.job);
}

test.each<[string, Lines["cpu"], string | undefined]>([
  ["one host stops", (host, hour) => (host === "cn3" && hour > 8 ? 0 : 90), "cn3"],
  ["a difference is too small to matter", (host) => (host === "cn3" ? 87 : 90), undefined],
  ["all hosts differ", (host) => 20 * Number(host.at(-1)), undefined],
  ["a host differs before the job", (host, hour) => (host === "cn3" && hour < 1 ? 0 : 90), undefined],
  ["a host of another job differs", (host) => (host === "other" ? 0 : 90), undefined],
])("picks the outlier, if any, when %s", (_, cpu = () => 0, host) => {
  expect(createMeasurements({ cpu }).metrics.cpu?.outlier?.host).toBe(host);
});

const halveOnCn3 = (usual: number) => (host: string) => (host === "cn3" ? usual / 2 : usual);

test.each<[string, MetricName, Lines]>([
  ["no host differs", "cpu", { clock: () => 2_900 }],
  ["one host has a slow clock", "clock", { clock: halveOnCn3(2_900) }],
  ["that host also uses less CPU", "cpu", { clock: halveOnCn3(2_900), cpu: halveOnCn3(90) }],
])("if %s, hosts are ranked by %s", (_, name, lines) => {
  expect(pickKeyMetric(createMeasurements(lines))).toBe(name);
});

test("queries fit into a URL, however scattered the hosts are", () => {
  const queries = buildJobQueries(createJob({ hosts: Array.from({ length: 2_000 }, (_, i) => `cn${3 * i}`) }));
  for (const query of [...queries, ...buildJobQueries(createJob())]) parseQuery(query);
  expect(queries.join().length).toBeLessThan(1_000);
});

test.each<[string, Partial<ShownJob>, Lines, Measurements["averages"]]>([
  ["CPU 97 % of 128 cores, on average", {}, {}, {}],
  ["Memory – not measured", {}, {}, {}],
  [
    "Memory 25 % peak 32 GiB of 128 GiB per host",
    {},
    { memory: (_, hour) => (hour < 1 ? 99 : 32) * GIB },
    { mem_total: 128 * GIB },
  ],
  [
    "Memory 75 % peak 12 GiB of 16 GiB per host",
    { usedMemoryMb: [1, 12_288], memoryMb: 65_536 },
    { memory: () => 99 * GIB },
    {},
  ],
  ["Memory – not measured", { cores: 4 }, { memory: () => 99 * GIB }, { cpu_num: 32 }],
  ["Network 10 % 125 MB/s sent per host", {}, { network: () => 1.25e8 }, { net_speed: 10 }],
  ["Network 125 MB/s sent per host; link speed unknown", {}, { network: () => 1.25e8 }, {}],
  ["Disk 3 % writes every 2 h", {}, { disk: (_, hour) => (hour % 2 === 0 ? 1e8 : 1e3) }, { io_busymax: 3 }],
  ["Disk 3 % 1 MB/s written per host", {}, { disk: () => 1e6 }, { io_busymax: 3 }],
  ["Time 38 % 9 h of 24 h requested", {}, {}, {}],
  ["Time 9 h no time limit", { limitMs: 0 }, {}, {}],
])('shows the bar "%s"', (text, overrides, lines, averages) => {
  const bars = buildBars(createJob(overrides), createMeasurements(lines, averages), NOW_MS);
  expect(bars.map(({ title, value, note }) => normalizeSpaces(`${title} ${value} ${note}`))).toContain(text);
});

const createFinding = (host: string, reason: IdleFinding["reason"]): IdleFinding => ({
  cluster: "khab",
  host,
  jobs: ["1"],
  sinceMs: 9 * HOUR_MS,
  reason,
  words: { working: 1, total: 3 },
  evidence: [{ measure: "gpu", words: { busy: `${host} %` } }],
});

describe("the email to the owner", () => {
  const parts = {
    verdict: getVerdict({ findings: [createFinding("cn2", "paging")] }),
    link: "https://monitor/job/1",
    nowMs: NOW_MS,
  };

  test("includes the cause, figures and a link", () => {
    const text = decodeURIComponent(buildJobMailLink({ ...parts, job: createJob({}) }));
    expect(text).toContain("mailto:lchen?subject=Your job 1 (solve)&body=Job 1 (solve) runs on cn[1-4].");
    expect(text).toMatch(
      /cn2 needs more memory .*\r\nGPU: cn2 % busy\r\nRequest more memory .*\r\n#SBATCH .*\r\n\r\nhttps:/,
    );
  });

  test.each(["a@b", "x?bcc=all@example.org", "-v", "a,b", ""])(
    "does not use the user name %j as an email address",
    (user) => {
      expect(buildJobMailLink({ ...parts, job: createJob({ user, name: "&to=x" }) })).toMatch(
        /^mailto:\?subject=Your%20job[^&]*&body=[^&]*$/,
      );
    },
  );
});

describe("the verdict", () => {
  const createEndedJob = (state: ShownJob["state"], overrides: Partial<ShownJob> = {}) =>
    createJob({ state, endMs: NOW_MS, ...overrides });
  const idle = ["cn2", "cn3", "cn4"].map((host) => createFinding(host, "few-hosts-used"));
  const getLines = ({ headline, evidence = [] }: Verdict) => [headline, ...evidence].map(normalizeSpaces);

  test.each<[string, string[], Partial<JobResponse>]>([
    [
      "The job uses 97 % of its cores",
      [
        "4 of 4 hosts in use",
        "No problems were found on the job's hosts. Its effect on file servers and other jobs is not analysed here.",
      ],
      {},
    ],
    [
      "The job used 97 % of its cores",
      ["4 of 4 hosts in use", "Causes are only analysed after the first half hour."],
      { job: createEndedJob("completed", { startMs: NOW_MS - MINUTE_MS }) },
    ],
    [
      "The job uses 30 % of its cores",
      ["The metrics from the job's last half hour do not reveal the cause."],
      { job: createJob({ usedShares: [0.3, null] }) },
    ],
    ["No usage data for this job.", [], { job: createJob({ usedShares: [null] }) }],
    ["The CPUs are mostly idle; GPU usage is unknown.", [], { job: createJob({ gpus: 1, usedShares: [0] }) }],
    [
      "cn2 is unused: the job is active on 1 of its 3 hosts",
      ["The same applies to cn[3-4].", "GPU: cn2 % busy"],
      { findings: idle },
    ],
    ["cn2 was working, but is now idle", ["GPU: cn2 % busy"], { findings: [createFinding("cn2", "stopped")] }],
    ["The job ran out of memory", [], { job: createEndedJob("out-of-memory") }],
    ["The job reached its time limit of 24 h", [], { job: createEndedJob("timed-out") }],
    ["The job ended because a host failed", [], { job: createEndedJob("node-failed") }],
    ["The job failed: exit code 3", [], { job: createEndedJob("failed", { exitCode: 3 }) }],
  ])("%s", (headline, evidence, response) => {
    expect(getLines(getVerdict(response))).toEqual([headline, ...evidence]);
  });

  test("names a slow host that stands out in the charts", () => {
    const getClockSpeed = (host: string, hour: number) => (host === "cn3" && hour >= 7 ? 1_700 : 2_900);
    const slow = getVerdict(
      {},
      createMeasurements({ clock: getClockSpeed, cpu: (host, hour) => (host !== "cn3" && hour >= 7 ? 58 : 98) }),
    );
    expect(slow).toMatchObject({ sinceMs: 7 * HOUR_MS, command: "#SBATCH --exclude=n3" });
    expect(getLines(slow)).toEqual([
      "cn3 is slower than the other hosts: 1.7 GHz instead of 2.9 GHz",
      "CPU usage on the other hosts has been 58 % since then, compared with 98 % before.",
    ]);
  });
});
