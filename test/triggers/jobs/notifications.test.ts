/** Tests that eight idle hosts in one job form a single incident, whose notification explains the cause. */
import { describe, expect, test } from "vitest";
import { silentLogger } from "../../../core/base/log.js";
import { IdleExplainer, type RunningJob, withIdleCauses } from "../../../triggers/jobs/idle-explainer.js";
import { renderMailHtml } from "../../../triggers/notify/email/mail.js";
import { serializeNotification } from "../../../triggers/notify/json.js";
import { NOTHING_SENT, type Receiver } from "../../../triggers/notify/receiver.js";
import { formatNotification } from "../../../triggers/notify/text.js";
import type { IncidentReport } from "../../../triggers/state/incident.js";
import { createMemoryQueryPort } from "../../support/memory-query-port.js";
import { VirtualClock } from "../../support/virtual-clock.js";
import { createNotification, HOSTILE, item, SITE } from "../notify/notifications.js";
import { Harness, START_MS, TestReceiver } from "../support/harness.js";
import { BUSY, createAllocation, createJob, createMeasurements, IDLE } from "./cluster.js";
import { ScheduledHosts } from "./nodes.js";

const HOSTS = Array.from({ length: 16 }, (_, i) => `node${String(i + 1).padStart(2, "0")}`);
const [FIRST, SECOND] = [HOSTS.slice(0, 8), HOSTS.slice(8)];

/** Runs a harness for the given number of minutes, during which only the first host of each job is busy. */
async function runIdleFor(minutes: number, jobs: readonly RunningJob[], broken = false): Promise<Harness> {
  const busyHosts = new Set(jobs.map(({ hosts: [first] }) => first));
  const getMetrics = (host: string) => (busyHosts.has(host) ? BUSY : IDLE);
  const series = createMeasurements(
    START_MS + 70 * 60_000,
    Object.fromEntries(HOSTS.map((host) => [host, getMetrics(host)])),
    120,
  );
  const allocation = createAllocation(() => jobs);
  const h: Harness = new Harness({
    triggers: [{ name: "allocated-but-idle", notify: ["ops"] }],
    notifications: {},
    idle: {
      allocation,
      explainer: {
        explain(hosts, atMs) {
          if (broken) throw new Error("the history is away");
          const queries = createMemoryQueryPort(series, h.clock);
          return new IdleExplainer({ queries, allocation, clock: h.clock }).explain(hosts, atMs);
        },
      },
      mailed: { load: () => "", save() {} },
    },
  });
  await h.alerting.start();
  const hosts = new ScheduledHosts(h);
  hosts.nodes = Object.fromEntries(jobs.flatMap((job) => job.hosts.map((host) => [host, { allocated: 32 }])));
  const values = HOSTS.flatMap((host) => [
    [`${host}:cpu_user`, getMetrics(host).cpu_user],
    [`${host}:cpu_nice`, 0],
  ]);
  await hosts.runMinutes(minutes, Object.fromEntries(values));
  return h;
}

test("creates one incident per job", async () => {
  const jobs = [createJob({ hosts: FIRST }), createJob({ id: "48300", name: "", user: "tom", hosts: SECOND })];
  const h = await runIdleFor(65, jobs);
  expect(
    h.alerting.reporting
      .incidents()
      .map(({ place, firing }) => `${firing} ${place}`)
      .sort(),
  ).toEqual(["7 7 hosts: node[02-08]", "7 7 hosts: node[10-16]"]);
  const idle = h.ops.attempts.map(({ reports }) => reports[0]?.idle);
  expect(idle).toMatchObject([
    [{ hosts: FIRST.slice(1), cause: "unused-host", jobs: [{ id: "48213", name: "relax.py", user: "eva" }] }],
    [{ hosts: SECOND.slice(1), cause: "unused-host", jobs: [{ id: "48300", user: "tom" }] }],
  ]);
});

test("omits the cause if it cannot be determined", async () => {
  const h = await runIdleFor(65, [createJob({ hosts: FIRST })], true);
  expect(h.ops.attempts.map(({ reports }) => reports[0]?.idle)).toEqual([undefined]);
});

test("includes the cause in repeated notifications while the alert is firing", async () => {
  const queries = createMemoryQueryPort(
    createMeasurements(START_MS, { node01: BUSY, node02: IDLE }, 120),
    new VirtualClock(START_MS),
  );
  const allocation = createAllocation(() => [createJob({ hosts: ["node01", "node02"] })]);
  const explainer = new IdleExplainer({ queries, allocation, clock: new VirtualClock(START_MS) });
  const repeated: unknown[] = [];
  const repeat: NonNullable<Receiver["repeat"]> = async (firing) => {
    repeated.push(firing().map(({ idle = [] }) => idle.map(({ cause }) => cause)));
    return NOTHING_SENT;
  };
  const receiver = withIdleCauses(Object.assign(new TestReceiver(), { repeat }), explainer, silentLogger);
  const items = [{ ...item, labels: { cluster: "khab", host: "node02" }, activeAtMs: START_MS - 3_600_000 }];
  const notification = { ...createNotification({ trigger: "allocated-but-idle", items }), createdMs: START_MS };
  const { signal } = new AbortController();
  await receiver.deliver(notification, [], signal);
  for (const firing of [notification.reports, [], notification.reports]) await receiver.repeat?.(() => firing, signal);
  expect(repeated).toEqual([[["unused-host"]], [], [[]]]);
});

describe("the cause", () => {
  const idle: NonNullable<IncidentReport["idle"]> = [
    {
      hosts: ["node02", "node03"],
      jobs: [{ id: "48213", name: "relax.py", user: "eva" }],
      cause: "unused-host",
      summary: "is unused: the job is active on 1 of its 3 hosts",
      evidence: ["CPU: 0.1 % user", "Of the job's other hosts, 1 of 2 work"],
      advice: "Ask for 1 host.",
    },
  ];

  test("appears in the plain-text body", () => {
    const { body } = formatNotification(createNotification({ idle }), SITE);
    expect(body).toContain("\n\nnode[02-03]: is unused: the job is active on 1 of its 3 hosts.\n\n");
    expect(body).toContain("Job:       48213 (relax.py) by eva\n");
    expect(body).toContain("Measured:  CPU: 0.1 % user; Of the job's other hosts, 1 of 2 work\n");
    expect(body).toContain("Advice:    Ask for 1 host.\n");
  });

  test("appears in the HTML body, with names escaped", () => {
    const named = idle.map((entry) => ({ ...entry, jobs: [{ id: "48213", name: "<b>relax</b>", user: "eva" }] }));
    const html = renderMailHtml(createNotification({ idle: named }), SITE, new Map());
    expect(html).toContain("node[02-03]: is unused: the job is active on 1 of its 3 hosts.");
    expect(html).toContain("48213 (&lt;b&gt;relax&lt;/b&gt;) by eva");
    expect(html).toContain("Ask for 1 host.");
  });

  test("is included in the JSON payload", () => {
    expect(JSON.parse(serializeNotification(createNotification({ idle }), SITE)).incidents[0].idle).toEqual(idle);
  });

  test("is shown with job and user names escaped", () => {
    const hostile = createNotification({
      idle: idle.map((entry) => ({
        ...entry,
        hosts: [HOSTILE],
        jobs: [{ id: HOSTILE, name: HOSTILE, user: HOSTILE }],
      })),
    });
    expect(formatNotification(hostile, SITE).body).not.toMatch(/[\r\u202e]|^Bcc/m);
  });
});
