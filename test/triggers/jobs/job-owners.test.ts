/** Tests emails to the owners of idle jobs: how often they are sent, to whom, and what prevents them. */
import { afterEach, beforeEach, expect, test } from "vitest";
import { receiversSchema } from "../../../triggers/config.js";
import type { RunningJob } from "../../../triggers/jobs/idle-explainer.js";
import { jobOwnersSchema } from "../../../triggers/jobs/job-owners/config.js";
import { notificationsSchema } from "../../../triggers/policy/config.js";
import type { Notification } from "../../../triggers/state/incident.js";
import { waitUntil } from "../../support/loopback.js";
import { decodeQuotedPrintable, MailServer, stopMailServers } from "../notify/mail-server.js";
import { deferAll, Harness, type HarnessOptions, START_MS, TestReceiver } from "../support/harness.js";
import { createAllocation, createJob } from "./cluster.js";
import { ScheduledHosts } from "./nodes.js";

const HOUR = 60;
const DAY = 24 * HOUR;
const JOB = createJob({ startMs: START_MS, hosts: ["node1", "node2"] });
const COPY_ADDRESS = "root@example.org";

/** Contents of the state file, which survives crashes. */
let savedFile: string;
let isDiskFull: boolean;
let jobs: readonly RunningJob[];
/** One entry per email and recipient, in the form "eva@example.org: subject". */
let emails: string[];
let lastBody: string | undefined;
let respond: TestReceiver["respond"];
beforeEach(() => {
  savedFile = "";
  isDiskFull = false;
  jobs = [JOB];
  emails = [];
  respond = new TestReceiver().respond;
});

afterEach(stopMailServers);

const allocation = createAllocation(() => jobs);

const OPTIONS: Omit<HarnessOptions, "triggers"> = {
  idle: {
    allocation,
    explainer: {
      explain: async (hosts) =>
        hosts.map(({ cluster, host, sinceMs }) => ({
          jobs: allocation.getJobs(cluster, host),
          use: [],
          isUnderused: true,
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
      load: () => savedFile,
      save(text) {
        if (isDiskFull) throw new Error("no space left on device");
        savedFile = text;
      },
    },
    mailTo: (addresses) => {
      const receiver = new TestReceiver(addresses);
      receiver.respond = (notification: Notification, recipients, signal) => {
        for (const recipient of recipients) emails.push(`${recipient}: ${notification.letter?.subject}`);
        lastBody = notification.letter?.body;
        return respond(notification, recipients, signal);
      };
      return receiver;
    },
  },
  config: {
    receivers: receiversSchema.parse({
      ops: { type: "email", smtp: "smtp://localhost", from: "grate@example.org", to: [COPY_ADDRESS] },
    }),
    "job-owners": jobOwnersSchema.parse({ mail: "{{ user }}@example.org", copy: "ops" }),
  },
};

async function setUp(changes: Partial<HarnessOptions> = {}): Promise<{ h: Harness; hosts: ScheduledHosts }> {
  return attachScheduler(await Harness.started({ triggers: [{ name: "allocated-but-idle" }], ...OPTIONS, ...changes }));
}

function attachScheduler(h: Harness): { h: Harness; hosts: ScheduledHosts } {
  const hosts = new ScheduledHosts(h);
  hosts.nodes = { node1: { allocated: 32 }, node2: { allocated: 32 } };
  return { h, hosts };
}

const IDLE = { "node1:cpu_user": 0, "node1:cpu_nice": 0, "node2:cpu_user": 0, "node2:cpu_nice": 0 };
const SUBJECT = "[grate] Your job 48213 (relax.py) barely uses its hosts";
const ONE_EMAIL = [`eva@example.org: ${SUBJECT}`, `${COPY_ADDRESS}: ${SUBJECT}`];

test("sends one email per job per day, with a copy to the administrator", async () => {
  const { hosts } = await setUp();
  await hosts.runMinutes(70, IDLE);
  expect(emails).toEqual([]);
  await hosts.runMinutes(5, IDLE);
  expect(emails).toEqual(ONE_EMAIL);
  await hosts.runMinutes(DAY - 10, IDLE);
  expect(emails).toEqual(ONE_EMAIL);
  await hosts.runMinutes(15, IDLE);
  expect(emails).toEqual([...ONE_EMAIL, ...ONE_EMAIL]);
});

test("sends an email containing the cause and advice through the receiver's mail server", async () => {
  const server = await new MailServer().start();
  const ops = { type: "email", smtp: `smtp://127.0.0.1:${server.port}`, from: "grate@example.org", to: [COPY_ADDRESS] };
  const { mailTo: _, ...idle } = OPTIONS.idle as NonNullable<HarnessOptions["idle"]>;
  const { hosts } = await setUp({ idle, config: { ...OPTIONS.config, receivers: receiversSchema.parse({ ops }) } });
  await hosts.runMinutes(73, IDLE);
  await waitUntil(() => server.mails.length > 0);
  expect(server.mails).toMatchObject([{ from: "grate@example.org", to: ["eva@example.org", COPY_ADDRESS] }]);
  const text = decodeQuotedPrintable(server.mails[0]?.text ?? "").replaceAll("\r\n", "\n");
  expect(text).toContain("To: eva@example.org, root@example.org\n");
  expect(text).toContain(`Subject: ${SUBJECT}\n`);
  expect(text).toContain(
    "node[1-2]: has been idle since the job started.\n  CPU: not measured\nIf this is an unused session",
  );
});

test("does not email about hosts shared by several users", async () => {
  jobs = [JOB, createJob({ id: "48214", user: "tom", startMs: START_MS, hosts: ["node1", "node2"] })];
  const { hosts } = await setUp();
  await hosts.runMinutes(80, IDLE);
  expect(emails).toEqual([]);
});

test("does not send emails unless configured to", async () => {
  const { hosts } = await setUp({ config: {} });
  await hosts.runMinutes(80, IDLE);
  expect(emails).toEqual([]);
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
])("%s suppresses the email", async (_what, act) => {
  const { h, hosts } = await setUp();
  await hosts.runMinutes(65, IDLE);
  act(h);
  await hosts.runMinutes(55, IDLE);
  expect(emails).toEqual([]);
  await hosts.runMinutes(10, IDLE);
  expect(emails).toEqual(ONE_EMAIL);
});

test("the email links to the job's page", async () => {
  const notifications = notificationsSchema.parse({ link: "https://monitor/grate/" });
  const { hosts } = await setUp({ config: { ...OPTIONS.config, notifications } });
  await hosts.runMinutes(80, IDLE);
  expect(lastBody).toContain(": https://monitor/grate/job/khab/48213\n");
});

test("does not email if someone has acknowledged the incident", async () => {
  const { h, hosts } = await setUp();
  await hosts.runMinutes(65, IDLE);
  const { id = "", version } = h.alerting.reporting.incidents()[0] ?? {};
  h.alerting.reporting.operations.acknowledge({ incident: id, version }, "tom");
  await hosts.runMinutes(60, IDLE);
  expect(emails).toEqual([]);
});

test("does not email about short idle periods", async () => {
  const { hosts } = await setUp();
  await hosts.runMinutes(65, IDLE);
  await hosts.runMinutes(60, { ...IDLE, "node1:cpu_user": 90, "node2:cpu_user": 90 });
  expect(emails).toEqual([]);
});

test("does not blame a newly started job for the previous job's idle time", async () => {
  jobs = [{ ...JOB, startMs: START_MS + 50 * 60_000 }];
  const { hosts } = await setUp();
  await hosts.runMinutes(100, IDLE);
  expect(emails).toEqual([]);
  await hosts.runMinutes(15, IDLE);
  expect(emails).toEqual(ONE_EMAIL);
});

test("treats array tasks as one job, and combines a user's jobs into one email", async () => {
  const createSingleHostJob = (id: string, host: string) => ({ ...JOB, id, hosts: [host] });
  jobs = [createSingleHostJob("48213_1", "node1"), createSingleHostJob("48213_2", "node2")];
  const { hosts } = await setUp();
  await hosts.runMinutes(75, IDLE);
  expect(emails).toHaveLength(2);
  jobs = [createSingleHostJob("1", "node1"), createSingleHostJob("2", "node2")];
  await hosts.runMinutes(HOUR, IDLE);
  expect(emails.slice(2)).toEqual([
    "eva@example.org: [grate] 2 of your jobs barely use their hosts",
    `${COPY_ADDRESS}: [grate] 2 of your jobs barely use their hosts`,
  ]);
});

test.each(["-oQ/tmp", "a@b", "eva,tom", "eva\nBcc: x", "", "{{ user }}", "a b", "<eva>", "é"])(
  "does not email a user named %j",
  async (user) => {
    jobs = [{ ...JOB, user }];
    const { hosts } = await setUp();
    await hosts.runMinutes(80, IDLE);
    expect(emails).toEqual([]);
  },
);

test("does not resend an in-flight or deferred email after a kill -9", async () => {
  respond = deferAll;
  const { h, hosts } = await setUp();
  await hosts.runMinutes(72, IDLE);
  const before = emails.length;
  expect(before).toBeGreaterThan(0);
  expect(savedFile).not.toContain("eva");
  respond = new TestReceiver().respond;
  const next = attachScheduler(await h.crashAndRestart());
  await next.hosts.runMinutes(5 * HOUR, IDLE);
  expect(emails).toHaveLength(before);
});

test("sends the email once the mail server recovers from an outage", async () => {
  respond = deferAll;
  const { hosts } = await setUp();
  await hosts.runMinutes(72, IDLE);
  respond = new TestReceiver().respond;
  emails = [];
  await hosts.runMinutes(10, IDLE);
  expect(emails).toEqual(ONE_EMAIL);
});

test("does not send an email if the attempt cannot be saved to the state file first", async () => {
  isDiskFull = true;
  const { hosts } = await setUp();
  await hosts.runMinutes(90, IDLE);
  expect(emails).toEqual([]);
  isDiskFull = false;
  await hosts.runMinutes(10, IDLE);
  expect(emails).toEqual(ONE_EMAIL);
});

test.each<[object, boolean]>([
  [{ mail: "{{ user }}@example.org", copy: "ops" }, true],
  [{ mail: "{{user}}+jobs@example.org", copy: "ops" }, true],
  [{ mail: "eva@example.org", copy: "ops" }, false],
  [{ mail: "{{ user }}", copy: "ops" }, false],
  [{ mail: "{{ user }}@{{ user }}.org", copy: "ops" }, false],
  [{ mail: "{{ user }}@example.org, x@example.org", copy: "ops" }, false],
  [{ mail: "{{ user }}@example.org" }, false],
])("validates the configuration %j (valid: %s)", (config, isValid) => {
  expect(jobOwnersSchema.safeParse(config).success).toBe(isValid);
});
