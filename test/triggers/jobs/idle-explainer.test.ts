/** Tests how findings are derived from series and jobs. */

import { expect, test } from "vitest";
import { buildHostSelector } from "../../../core/jobs/host-usage.js";
import { formatIdleExplanation } from "../../../core/model/jobs/idle.js";
import { HOUR_MS } from "../../../core/model/util/duration.js";
import type { QueryPort } from "../../../core/promql/port.js";
import { IdleExplainer, type IdleHost, type RunningJob } from "../../../triggers/jobs/idle-explainer.js";
import { createMemoryQueryPort, createSeriesUntil } from "../../support/memory-query-port.js";
import { VirtualClock } from "../../support/virtual-clock.js";
import { BUSY, createAllocation, createJob, createMeasurements, IDLE } from "./cluster.js";

const clock = new VirtualClock();
const NOW = clock.nowMs();
const HOSTS = Array.from({ length: 8 }, (_, i) => `node${i + 1}`);
const toIdleHosts = (hosts: readonly string[]): IdleHost[] =>
  hosts.map((host) => ({ cluster: "khab", host, sinceMs: NOW - 5 * HOUR_MS }));

/** Explains why a single host is idle. */
async function explainHost(explainer: IdleExplainer, host = "node1") {
  const [found] = await explainer.explain(toIdleHosts([host]), NOW);
  return found && formatIdleExplanation(found.finding);
}

function createExplainer(series: ReturnType<typeof createMeasurements>, ...jobs: readonly RunningJob[]) {
  const port = createMemoryQueryPort(series, clock);
  let queryCount = 0;
  const queries: Pick<QueryPort, "query"> = {
    query(query, signal) {
      queryCount++;
      return port.query(query, signal);
    },
  };
  const explainer = new IdleExplainer({ queries, allocation: createAllocation(() => jobs), clock });
  return { explainer, queryCount: () => queryCount };
}

test("explains a job that uses one of its eight hosts", async () => {
  const series = createMeasurements(NOW, Object.fromEntries(HOSTS.map((host, i) => [host, i === 0 ? BUSY : IDLE])));
  const job = createJob({ hosts: HOSTS, startMs: NOW - 2 * HOUR_MS });
  const { explainer, queryCount } = createExplainer(series, job);
  const found = await explainer.explain(toIdleHosts(HOSTS.slice(1)), NOW);
  expect(found.map(({ finding }) => [finding.host, finding.reason, finding.words])).toEqual(
    HOSTS.slice(1).map((host) => [host, "few-hosts-used", { working: 1, total: 8 }]),
  );
  // The job cannot have been idle before it started.
  expect(found[0]?.finding).toMatchObject({ jobs: ["48213"], sinceMs: NOW - 2 * HOUR_MS });
  const forSeven = queryCount();
  await explainer.explain(toIdleHosts(HOSTS.slice(1, 2)), NOW);
  expect(queryCount() - forSeven).toBe(forSeven);
});

test.each<[string, number, string]>([
  ["was busy until an hour ago", 95, "hung"],
  ["never worked", 0.2, "not-started"],
])("explains a job that %s", async (_what, before, cause) => {
  const { cpu_user: _, ...others } = IDLE;
  const load = [...Array<number>(120).fill(before), ...Array<number>(60).fill(0.1)];
  const series = [
    ...createMeasurements(NOW, { node1: others }),
    createSeriesUntil(NOW, "cpu_user", { cluster: "khab", host: "node1" }, load),
  ];
  const { explainer } = createExplainer(series, createJob({ startMs: NOW - 3 * HOUR_MS }));
  expect((await explainHost(explainer))?.cause).toBe(cause);
});

test("ignores an earlier job's activity on the host", async () => {
  const { cpu_user: _, ...others } = IDLE;
  const load = [...Array<number>(60).fill(95), ...Array<number>(120).fill(0.1)];
  const series = [
    ...createMeasurements(NOW, { node1: others }),
    createSeriesUntil(NOW, "cpu_user", { cluster: "khab", host: "node1" }, load),
  ];
  const { explainer } = createExplainer(series, createJob({ startMs: NOW - 1.8 * HOUR_MS }));
  expect((await explainHost(explainer))?.cause).toBe("not-started");
});

test.each<[string, Record<string, number>, Partial<RunningJob>, string]>([
  ["GPUs without data", IDLE, { gpus: 4 }, "CPU idle, GPU unknown"],
  [
    "GPUs that gmond measures",
    { ...IDLE, cpu_user: 3.2, load_one: 1, gpu0_util: 0, gpu1_util: 0 },
    { gpus: 2 },
    "is using 1 of its 32 cores",
  ],
  ["a host without measurements", {}, {}, "is not being measured"],
])("explains %s", async (_what, metrics, job, summary) => {
  const { explainer } = createExplainer(createMeasurements(NOW, { node1: metrics }), createJob(job));
  expect((await explainHost(explainer))?.summary).toBe(summary);
});

test("attributes a shared host's usage to the largest job, and lists all of its jobs", async () => {
  const jobs = [createJob({ id: "1" }), createJob({ id: "2", hosts: ["node1", "node2"] })];
  const { explainer } = createExplainer(createMeasurements(NOW, { node1: IDLE, node2: BUSY }), ...jobs);
  const [found] = await explainer.explain(toIdleHosts(["node1"]), NOW);
  expect(found?.finding).toMatchObject({ reason: "few-hosts-used", jobs: ["1", "2"] });
});

test.each(["node1.cluster.local", "a|b", 'x"} or up{', "a\\", "ü (1)"])("handles a host named %s", async (host) => {
  const { explainer } = createExplainer(
    createMeasurements(NOW, { [host]: { ...IDLE, cpu_user: 3.2, load_one: 1 }, a: BUSY }),
    createJob(),
  );
  expect((await explainHost(explainer, host))?.cause).toBe("serial-code");
  expect(buildHostSelector([{ cluster: "khab", host: "n1.a" }])).toBe('cluster=~"khab", host=~"n1\\\\.a"');
});
