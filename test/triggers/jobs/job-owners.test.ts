/** Emails to the owners of idle jobs: how often, to whom, and what prevents them. */
import { afterEach, beforeEach, expect, test } from "vitest";
import { receiversSchema } from "../../../triggers/config.js";
import type { RunningJob } from "../../../triggers/jobs/idle-explainer.js";
import { jobOwnersSchema } from "../../../triggers/jobs/job-owners/config.js";
import { notificationsSchema } from "../../../triggers/policy/config.js";
import type { Notification } from "../../../triggers/state/incident.js";
import { until } from "../../support/loopback.js";
import { MailServer, plain, stopMailServers } from "../notify/mail-server.js";
import { deferred, Harness, type HarnessOptions, START_MS, TestReceiver } from "../support/harness.js";
import { allocationOf, jobOf } from "./cluster.js";
import { ScheduledHosts } from "./nodes.js";

const HOUR = 60;
const DAY = 24 * HOUR;
const JOB = jobOf({ startMs: START_MS, hosts: ["node1", "node2"] });
const COPY = "root@example.org";

/** The saved file, which survives crashes. */
let written: string;
let isDiskFull: boolean;
let jobs: readonly RunningJob[];
/** "eva@example.org: subject" for each email and recipient. */
let mails: string[];
let lastBody: string | undefined;
let answer: TestReceiver["answer"];
beforeEach(() => {
  written = "";
  isDiskFull = false;
  jobs = [JOB];
  mails = [];
  answer = new TestReceiver().answer;
});

afterEach(stopMailServers);

const allocation = allocationOf(() => jobs);

const OPTIONS: Omit<HarnessOptions, "triggers"> = {
  idle: {
    allocation,
    explainer: {
      explain: async (hosts) =>
        hosts.map(({ cluster, host, sinceMs }) => ({
          jobs: allocation.jobsOf(cluster, host),
          use: [],
          isLittleUsed: true,
          finding: {
            cluster,
            host,
            sinceMs,
            jobs: ["48213"],
            reason: "not-started",
            words: {},
            evidence: [{ measure: "cpu-unknown", words: {} }],
          },
        })),
    },
    mailed: {
      load: () => written,
      save(text) {
        if (isDiskFull) throw new Error("no space left on device");
        written = text;
      },
    },
    mailTo: (addresses) => {
      const receiver = new TestReceiver(addresses);
      receiver.answer = (notification: Notification, recipients, signal) => {
        for (const recipient of recipients) mails.push(`${recipient}: ${notification.letter?.subject}`);
        lastBody = notification.letter?.body;
        return answer(notification, recipients, signal);
      };
      return receiver;
    },
  },
  config: {
    receivers: receiversSchema.parse({
      ops: { type: "email", smtp: "smtp://localhost", from: "grate@example.org", to: [COPY] },
    }),
    "job-owners": jobOwnersSchema.parse({ mail: "{{ user }}@example.org", copy: "ops" }),
  },
};

async function started(changes: Partial<HarnessOptions> = {}): Promise<{ h: Harness; hosts: ScheduledHosts }> {
  return followed(await Harness.started({ triggers: [{ name: "allocated-but-idle" }], ...OPTIONS, ...changes }));
}

function followed(h: Harness): { h: Harness; hosts: ScheduledHosts } {
  const hosts = new ScheduledHosts(h);
  hosts.nodes = { node1: { allocated: 32 }, node2: { allocated: 32 } };
  return { h, hosts };
}

const IDLE = { "node1:cpu_user": 0, "node1:cpu_nice": 0, "node2:cpu_user": 0, "node2:cpu_nice": 0 };
const SUBJECT = "[grate] Your job 48213 (relax.py) hardly uses its hosts";
const ONE_MAIL = [`eva@example.org: ${SUBJECT}`, `${COPY}: ${SUBJECT}`];

test("one email per job and day, with a copy", async () => {
  const { hosts } = await started();
  await hosts.minutes(70, IDLE);
  expect(mails).toEqual([]);
  await hosts.minutes(5, IDLE);
  expect(mails).toEqual(ONE_MAIL);
  await hosts.minutes(DAY - 10, IDLE);
  expect(mails).toEqual(ONE_MAIL);
  await hosts.minutes(15, IDLE);
  expect(mails).toEqual([...ONE_MAIL, ...ONE_MAIL]);
});

test("through the receiver's server, with the cause and advice", async () => {
  const server = await new MailServer().start();
  const ops = { type: "email", smtp: `smtp://127.0.0.1:${server.port}`, from: "grate@example.org", to: [COPY] };
  const { mailTo: _, ...idle } = OPTIONS.idle as NonNullable<HarnessOptions["idle"]>;
  const { hosts } = await started({ idle, config: { ...OPTIONS.config, receivers: receiversSchema.parse({ ops }) } });
  await hosts.minutes(73, IDLE);
  await until(() => server.mails.length > 0);
  expect(server.mails).toMatchObject([{ from: "grate@example.org", to: ["eva@example.org", COPY] }]);
  const text = plain(server.mails[0]?.text ?? "").replaceAll("\r\n", "\n");
  expect(text).toContain("To: eva@example.org, root@example.org\n");
  expect(text).toContain(`Subject: ${SUBJECT}\n`);
  expect(text).toContain(
    "node[1-2]: has done nothing since the job began.\n  CPU: not measured\nIf this is an unused session",
  );
});

test("no email about hosts that several people share", async () => {
  jobs = [JOB, jobOf({ id: "48214", user: "tom", startMs: START_MS, hosts: ["node1", "node2"] })];
  const { hosts } = await started();
  await hosts.minutes(80, IDLE);
  expect(mails).toEqual([]);
});

test("no email unless it is configured", async () => {
  const { hosts } = await started({ config: {} });
  await hosts.minutes(80, IDLE);
  expect(mails).toEqual([]);
});

test.each<[string, (h: Harness) => void]>([
  [
    "a silence",
    (h) => h.alerting.reporting.operations.silence({ hosts: ["node[1-2]"], forMs: 3_600_000, why: "known" }, "tom"),
  ],
  [
    "maintenance",
    (h) =>
      h.alerting.reporting.operations.silence(
        { kind: "maintenance", hosts: ["node[1-2]"], forMs: 3_600_000, why: "BIOS" },
        "tom",
      ),
  ],
])("%s prevents the email", async (_what, act) => {
  const { h, hosts } = await started();
  await hosts.minutes(65, IDLE);
  act(h);
  await hosts.minutes(55, IDLE);
  expect(mails).toEqual([]);
  await hosts.minutes(10, IDLE);
  expect(mails).toEqual(ONE_MAIL);
});

test("the email links to the job's page", async () => {
  const notifications = notificationsSchema.parse({ link: "https://monitor/grate/" });
  const { hosts } = await started({ config: { ...OPTIONS.config, notifications } });
  await hosts.minutes(80, IDLE);
  expect(lastBody).toContain(": https://monitor/grate/job/khab/48213\n");
});

test("no email if somebody has acknowledged the incident", async () => {
  const { h, hosts } = await started();
  await hosts.minutes(65, IDLE);
  const { id = "", version } = h.alerting.reporting.incidents()[0] ?? {};
  h.alerting.reporting.operations.acknowledge({ incident: id, version }, "tom");
  await hosts.minutes(60, IDLE);
  expect(mails).toEqual([]);
});

test("no email about short idle times", async () => {
  const { hosts } = await started();
  await hosts.minutes(65, IDLE);
  await hosts.minutes(60, { ...IDLE, "node1:cpu_user": 90, "node2:cpu_user": 90 });
  expect(mails).toEqual([]);
});

test("a job that has just started is not blamed for the previous one", async () => {
  jobs = [{ ...JOB, startMs: START_MS + 50 * 60_000 }];
  const { hosts } = await started();
  await hosts.minutes(100, IDLE);
  expect(mails).toEqual([]);
  await hosts.minutes(15, IDLE);
  expect(mails).toEqual(ONE_MAIL);
});

test("tasks of an array are one job, and jobs of one user share an email", async () => {
  const part = (id: string, host: string) => ({ ...JOB, id, hosts: [host] });
  jobs = [part("48213_1", "node1"), part("48213_2", "node2")];
  const { hosts } = await started();
  await hosts.minutes(75, IDLE);
  expect(mails).toHaveLength(2);
  jobs = [part("1", "node1"), part("2", "node2")];
  await hosts.minutes(HOUR, IDLE);
  expect(mails.slice(2)).toEqual([
    "eva@example.org: [grate] 2 of your jobs hardly use their hosts",
    `${COPY}: [grate] 2 of your jobs hardly use their hosts`,
  ]);
});

test.each(["-oQ/tmp", "a@b", "eva,tom", "eva\nBcc: x", "", "{{ user }}", "a b", "<eva>", "é"])(
  "no email to a user called %j",
  async (user) => {
    jobs = [{ ...JOB, user }];
    const { hosts } = await started();
    await hosts.minutes(80, IDLE);
    expect(mails).toEqual([]);
  },
);

test("kill -9 while the mail server has the email, or has deferred it: no second one", async () => {
  answer = deferred;
  const { h, hosts } = await started();
  await hosts.minutes(72, IDLE);
  const before = mails.length;
  expect(before).toBeGreaterThan(0);
  expect(written).not.toContain("eva");
  answer = new TestReceiver().answer;
  const next = followed(await h.killed());
  await next.hosts.minutes(5 * HOUR, IDLE);
  expect(mails).toHaveLength(before);
});

test("after an outage of the mail server, the email is sent later", async () => {
  answer = deferred;
  const { hosts } = await started();
  await hosts.minutes(72, IDLE);
  answer = new TestReceiver().answer;
  mails = [];
  await hosts.minutes(10, IDLE);
  expect(mails).toEqual(ONE_MAIL);
});

test("nothing is sent unless it can be recorded first", async () => {
  isDiskFull = true;
  const { hosts } = await started();
  await hosts.minutes(90, IDLE);
  expect(mails).toEqual([]);
  isDiskFull = false;
  await hosts.minutes(10, IDLE);
  expect(mails).toEqual(ONE_MAIL);
});

test.each<[object, boolean]>([
  [{ mail: "{{ user }}@example.org", copy: "ops" }, true],
  [{ mail: "{{user}}+jobs@example.org", copy: "ops" }, true],
  [{ mail: "eva@example.org", copy: "ops" }, false],
  [{ mail: "{{ user }}", copy: "ops" }, false],
  [{ mail: "{{ user }}@{{ user }}.org", copy: "ops" }, false],
  [{ mail: "{{ user }}@example.org, x@example.org", copy: "ops" }, false],
  [{ mail: "{{ user }}@example.org" }, false],
])("configuration %j is valid: %s", (config, isValid) => {
  expect(jobOwnersSchema.safeParse(config).success).toBe(isValid);
});
