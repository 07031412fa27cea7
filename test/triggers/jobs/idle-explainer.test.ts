/** From series and jobs to findings. */

import { expect, test } from "vitest";
import { selectorOf } from "../../../core/jobs/host-usage.js";
import { explainedIn } from "../../../core/model/jobs/idle.js";
import { HOUR_MS } from "../../../core/model/util/duration.js";
import type { QueryPort } from "../../../core/promql/port.js";
import { type AskedHost, IdleExplainer, type RunningJob } from "../../../triggers/jobs/idle-explainer.js";
import { memoryQueryPort, seriesUntil } from "../../support/memory-query-port.js";
import { VirtualClock } from "../../support/virtual-clock.js";
import { allocationOf, BUSY, IDLE, jobOf, measured } from "./cluster.js";

const clock = new VirtualClock();
const NOW = clock.nowMs();
const HOSTS = Array.from({ length: 8 }, (_, i) => `node${i + 1}`);
const idleHosts = (hosts: readonly string[]): AskedHost[] =>
  hosts.map((host) => ({ cluster: "khab", host, sinceMs: NOW - 5 * HOUR_MS }));

/** Why one idle host is idle. */
async function whyIdle(explainer: IdleExplainer, host = "node1") {
  const [found] = await explainer.explain(idleHosts([host]), NOW);
  return found && explainedIn(found.finding);
}

function explainerOf(series: ReturnType<typeof measured>, ...jobs: readonly RunningJob[]) {
  const port = memoryQueryPort(series, clock);
  let asked = 0;
  const queries: Pick<QueryPort, "query"> = {
    query(query, signal) {
      asked++;
      return port.query(query, signal);
    },
  };
  const explainer = new IdleExplainer({ queries, allocation: allocationOf(() => jobs), clock });
  return { explainer, asked: () => asked };
}

test("a job that uses one of its eight hosts", async () => {
  const series = measured(NOW, Object.fromEntries(HOSTS.map((host, i) => [host, i === 0 ? BUSY : IDLE])));
  const job = jobOf({ hosts: HOSTS, startMs: NOW - 2 * HOUR_MS });
  const { explainer, asked } = explainerOf(series, job);
  const found = await explainer.explain(idleHosts(HOSTS.slice(1)), NOW);
  expect(found.map(({ finding }) => [finding.host, finding.reason, finding.words])).toEqual(
    HOSTS.slice(1).map((host) => [host, "few-hosts-used", { working: 1, total: 8 }]),
  );
  // The job cannot have been idle before it began.
  expect(found[0]?.finding).toMatchObject({ jobs: ["48213"], sinceMs: NOW - 2 * HOUR_MS });
  const forSeven = asked();
  await explainer.explain(idleHosts(HOSTS.slice(1, 2)), NOW);
  expect(asked() - forSeven).toBe(forSeven);
});

test.each<[string, number, string]>([
  ["worked until an hour ago", 95, "hung"],
  ["never worked", 0.2, "not-started"],
])("a job that %s", async (_what, before, cause) => {
  const { cpu_user: _, ...others } = IDLE;
  const load = [...Array<number>(120).fill(before), ...Array<number>(60).fill(0.1)];
  const series = [
    ...measured(NOW, { node1: others }),
    seriesUntil(NOW, "cpu_user", { cluster: "khab", host: "node1" }, load),
  ];
  const { explainer } = explainerOf(series, jobOf({ startMs: NOW - 3 * HOUR_MS }));
  expect((await whyIdle(explainer))?.cause).toBe(cause);
});

test("an earlier job's activity on the host does not count", async () => {
  const { cpu_user: _, ...others } = IDLE;
  const load = [...Array<number>(60).fill(95), ...Array<number>(120).fill(0.1)];
  const series = [
    ...measured(NOW, { node1: others }),
    seriesUntil(NOW, "cpu_user", { cluster: "khab", host: "node1" }, load),
  ];
  const { explainer } = explainerOf(series, jobOf({ startMs: NOW - 1.8 * HOUR_MS }));
  expect((await whyIdle(explainer))?.cause).toBe("not-started");
});

test.each<[string, Record<string, number>, Partial<RunningJob>, string]>([
  ["GPUs without data", IDLE, { gpus: 4 }, "CPU idle, GPU unknown"],
  [
    "GPUs that gmond measures",
    { ...IDLE, cpu_user: 3.2, load_one: 1, gpu0_util: 0, gpu1_util: 0 },
    { gpus: 2 },
    "uses 1 of its 32 cores",
  ],
  ["a host that is not measured", {}, {}, "is not measured"],
])("%s", async (_what, metrics, job, summary) => {
  const { explainer } = explainerOf(measured(NOW, { node1: metrics }), jobOf(job));
  expect((await whyIdle(explainer))?.summary).toBe(summary);
});

test("if jobs share a host, the largest one explains its use, and all are listed", async () => {
  const jobs = [jobOf({ id: "1" }), jobOf({ id: "2", hosts: ["node1", "node2"] })];
  const { explainer } = explainerOf(measured(NOW, { node1: IDLE, node2: BUSY }), ...jobs);
  const [found] = await explainer.explain(idleHosts(["node1"]), NOW);
  expect(found?.finding).toMatchObject({ reason: "few-hosts-used", jobs: ["1", "2"] });
});

test.each(["node1.cluster.local", "a|b", 'x"} or up{', "a\\", "ü (1)"])("a host can be called %s", async (host) => {
  const { explainer } = explainerOf(
    measured(NOW, { [host]: { ...IDLE, cpu_user: 3.2, load_one: 1 }, a: BUSY }),
    jobOf(),
  );
  expect((await whyIdle(explainer, host))?.cause).toBe("serial-code");
  expect(selectorOf([{ cluster: "khab", host: "n1.a" }])).toBe('cluster=~"khab", host=~"n1\\\\.a"');
});
