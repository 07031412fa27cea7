import { z } from "zod";
import type { Clock } from "../../../core/base/clock.js";
import { getErrorMessage } from "../../../core/base/errors.js";
import { createRateLimitedLog, type Logger, type RateLimitedLog } from "../../../core/base/log.js";
import { getOrInsert } from "../../../core/base/maps.js";
import { printable, printableName } from "../../../core/base/printable.js";
import { loadEntries, type TextStore } from "../../../core/base/text-store.js";
import { getAlertHost } from "../../../core/model/alerts/alert-location.js";
import { DAY_MS, HOUR_MS } from "../../../core/model/util/duration.js";
import { jobPath } from "../../../core/model/util/page-paths.js";
import { formatHostNames } from "../../notify/findings.js";
import { type AttemptResult, ReceiverQueue } from "../../notify/queue.js";
import type { Receiver } from "../../notify/receiver.js";
import type { FiredAlert, Notification, PlainMessage, ReportedIdleness } from "../../state/incident.js";
import {
  findMainJob,
  type HostAllocation,
  type IdleExplainer,
  type IdleHost,
  mergeIdleness,
  type RunningJob,
} from "../idle-explainer.js";
import { formatUserAddress, type JobOwnersConfig } from "./config.js";

export interface JobOwnersOptions {
  readonly config: JobOwnersConfig;
  /**
   * How long a host must be idle before its alert fires. A job that has run for less than this time may still be
   * reading its input.
   */
  readonly forMs: number;
  /** Base URL of the web view, without a trailing slash; "" if there is none. */
  readonly link: string;
  /** Addresses that receive a copy of each email. */
  readonly copies: readonly string[];
  /** Returns a receiver that emails these addresses. */
  readonly mailTo: (addresses: readonly string[]) => Receiver;
  readonly allocation: HostAllocation;
  readonly explainer: Pick<IdleExplainer, "explain">;
  readonly store: TextStore;
  readonly clock: Clock;
  readonly logger: Logger;
}

/**
 * Additional wait before emailing, as a fraction of forMs. A job's hosts become idle one after another, and short idle
 * periods are not worth an email.
 */
const WAIT_FRACTION = 1 / 6;
/** Delay before retrying after an error. */
const RETRY_MS = 5 * 60_000;
const REASON_LENGTH_MAX = 300;

/** Matches user names that are safe to use in an email address. */
const SAFE_USER_NAME = /^[A-Za-z0-9][A-Za-z0-9._-]*$/;

interface DueJob {
  readonly job: RunningJob;
  readonly hosts: readonly IdleHost[];
}

/** Emails the owners of jobs that underuse their hosts, unless the alerts are suppressed or short-lived. */
export class JobOwners {
  readonly #options: JobOwnersOptions;
  readonly #log: RateLimitedLog;
  readonly #mailed: MailedJobs;
  readonly #queues = new Set<ReceiverQueue>();
  /** Users whose email is being prepared. */
  readonly #busyUsers = new Set<string>();
  /** Number of emails sent since startup, used to generate their ids. */
  #sentCount = 0;
  /** Monotonic time until which email preparation is paused. */
  #pausedUntilMs = 0;
  #isStopped = false;

  constructor(options: JobOwnersOptions) {
    this.#options = options;
    this.#log = createRateLimitedLog(options.logger, options.clock);
    this.#mailed = new MailedJobs(options.store);
  }

  /**
   * Sends the emails that are due.
   * @param alerts the unsuppressed alerts for underused hosts
   */
  update(alerts: readonly FiredAlert[]): void {
    if (this.#isStopped || this.#options.clock.monotonicMs() < this.#pausedUntilMs) return;
    for (const [user, due] of this.#findDueJobs(alerts)) {
      this.#busyUsers.add(user);
      void this.#sendEmail(user, due)
        .catch((error) => {
          this.#pausedUntilMs = this.#options.clock.monotonicMs() + RETRY_MS;
          this.#log.warn(
            "mail",
            { error: getErrorMessage(error) },
            "cannot email the owner of an idle job, will retry",
          );
        })
        .finally(() => this.#busyUsers.delete(user));
    }
  }

  async stop(graceMs: number): Promise<void> {
    this.#isStopped = true;
    await Promise.all([...this.#queues].map((queue) => queue.stop(graceMs)));
  }

  /** Finds the jobs for which an email is due, grouped by user. */
  #findDueJobs(alerts: readonly FiredAlert[]): Map<string, DueJob[]> {
    const { clock, forMs } = this.#options;
    const nowMs = clock.nowMs();
    const found = new Map<string, DueJob[]>();
    for (const { job, alerts: jobAlerts } of this.#groupByJob(alerts)) {
      const { user, state, startMs } = job;
      const isTooRecent =
        nowMs - startMs < forMs || jobAlerts.every(({ firedAtMs }) => nowMs - firedAtMs < WAIT_FRACTION * forMs);
      if (state !== "running" || isTooRecent || this.#busyUsers.has(user)) continue;
      if (!SAFE_USER_NAME.test(user)) {
        const details = { job: printable(job.id, REASON_LENGTH_MAX) };
        this.#log.warn(`user ${job.id}`, details, "the job owner's user name is not valid in an email address");
        continue;
      }
      if (!this.#mailed.isDue(getJobKey(job), user, nowMs)) continue;
      const hosts = jobAlerts.map(({ labels, activeAtMs }) => ({ ...getAlertHost(labels), sinceMs: activeAtMs }));
      found.set(user, [...(found.get(user) ?? []), { job, hosts }]);
    }
    return found;
  }

  /** Groups the alerts by job. All tasks of a job array count as one job. */
  #groupByJob(alerts: readonly FiredAlert[]): Iterable<{ readonly job: RunningJob; readonly alerts: FiredAlert[] }> {
    const found = new Map<string, { readonly job: RunningJob; readonly alerts: FiredAlert[] }>();
    for (const alert of alerts) {
      const { cluster, host } = getAlertHost(alert.labels);
      const jobs = this.#options.allocation.getJobs(cluster, host);
      const job = findMainJob(jobs);
      // If several users share a host, there is no way to tell whose job is idle.
      if (job === undefined || jobs.some(({ user }) => user !== job.user)) continue;
      getOrInsert(found, getJobKey(job), () => ({ job, alerts: [] })).alerts.push(alert);
    }
    return found.values();
  }

  /** Prepares and queues one user's email. Rejects only if nothing was sent. */
  async #sendEmail(user: string, due: readonly DueJob[]): Promise<void> {
    const { explainer, clock } = this.#options;
    const nowMs = clock.nowMs();
    const jobs: IdleJob[] = [];
    for (const { job, hosts } of due) jobs.push({ job, idle: mergeIdleness(await explainer.explain(hosts, nowMs)) });
    if (this.#isStopped) return;
    this.#mailed.add(
      due.map(({ job }) => getJobKey(job)),
      user,
      nowMs,
    );
    this.#send(user, composeOwnerEmail(jobs, this.#options.link), nowMs);
  }

  #send(user: string, plainMessage: PlainMessage, nowMs: number): void {
    const { config, copies, mailTo, clock, logger } = this.#options;
    const id = `owner-${nowMs.toString(36)}-${++this.#sentCount}`;
    const common = { id, thread: id, receiver: config.copy, createdMs: nowMs, unrecorded: false };
    let waiting: Notification | undefined = { ...common, reports: [], letter: plainMessage };
    const onSettled = ({ deliveredTo = [], rejectedBy = [], ...rest }: Notification, outcome: AttemptResult) => {
      const { delivered, rejected, isLast } = outcome;
      const rejectedRecipients = rejected.map(({ recipient }) => recipient);
      waiting = isLast
        ? undefined
        : { ...rest, deliveredTo: [...deliveredTo, ...delivered], rejectedBy: [...rejectedBy, ...rejectedRecipients] };
      const reasons = rejected.map(({ reason }) => redactAddresses(reason));
      if (rejected.length > 0) logger.warn({ mail: id, reasons }, "an email to the owner of an idle job was rejected");
      if (isLast) this.#queues.delete(queue);
    };
    const queue: ReceiverQueue = new ReceiverQueue({
      name: config.copy,
      receiver: mailTo([...new Set([formatUserAddress(config.mail, user), ...copies])]),
      clock,
      // After a day, the job has probably ended.
      giveUpMs: 24 * HOUR_MS,
      lookUp: () => waiting,
      onSettled,
      deferred: (reason) =>
        this.#log.warn("deferred", { reason: redactAddresses(reason) }, "an email to a job owner was deferred"),
    });
    this.#queues.add(queue);
    queue.push(waiting);
  }
}

/** Redacts email addresses, so that the log does not reveal who is running jobs. */
const redactAddresses = (text: string) => printable(text.replace(/\S+@\S+/g, "(address)"), REASON_LENGTH_MAX);

/** Builds a key from the source and the numeric part of the scheduler's id: 48213 for 48213_7 and 48213.pbs01. */
const getJobKey = ({ source, id }: RunningJob) => `${source} ${/^\d+/.exec(id)?.[0] ?? id}`;

/** Minimum time between emails to a user, so that a user with a hundred idle jobs gets one email about all of them. */
const USER_PAUSE_MS = HOUR_MS;

/**
 * Schema for the file that records when each job's email was sent, in epoch ms. The file contains no user names, so
 * there is no personal data to erase later.
 */
const mailedSchema = z.record(z.string(), z.number());

/**
 * Records when owners were emailed. The record is saved before the email is sent, because after a crash a missed email
 * is better than a duplicate.
 */
class MailedJobs {
  readonly #store: TextStore;
  #jobs: ReadonlyMap<string, number>;
  /** When each user was last emailed since startup. */
  readonly #users = new Map<string, number>();

  constructor(store: TextStore) {
    this.#store = store;
    this.#jobs = new Map(loadEntries(store, mailedSchema));
  }

  /** Whether the owner may be emailed about the job. */
  isDue(job: string, user: string, nowMs: number): boolean {
    return !isWithin(this.#jobs.get(job), nowMs, DAY_MS) && !isWithin(this.#users.get(user), nowMs, USER_PAUSE_MS);
  }

  /**
   * Records that the user was emailed about these jobs.
   * @throws if the record cannot be saved, in which case the state is unchanged
   */
  add(jobs: readonly string[], user: string, nowMs: number): void {
    const recent = [...this.#jobs].filter(([, timeMs]) => isWithin(timeMs, nowMs, DAY_MS));
    const next = new Map([...recent, ...jobs.map((job) => [job, nowMs] as const)]);
    this.#store.save(`${JSON.stringify(Object.fromEntries(next))}\n`);
    this.#jobs = next;
    this.#users.set(user, nowMs);
  }
}

/**
 * Whether timeMs is within spanMs of now, in either direction. Limiting both directions ensures that setting the clock
 * back does not delay emails for long.
 */
const isWithin = (timeMs: number | undefined, nowMs: number, spanMs: number) =>
  timeMs !== undefined && Math.abs(nowMs - timeMs) < spanMs;

interface IdleJob {
  readonly job: RunningJob;
  readonly idle: readonly ReportedIdleness[];
}

const JOBS_SHOWN_MAX = 20;

/**
 * Composes the email to the owner of jobs that underuse their hosts. Job names are arbitrary strings chosen by the
 * owner.
 * @param jobs at least one job, all owned by the same user
 */
function composeOwnerEmail(jobs: readonly IdleJob[], link: string): PlainMessage {
  const [first] = jobs;
  const subject =
    jobs.length === 1 && first !== undefined ? `Your job ${formatJobName(first.job)}` : `${jobs.length} of your jobs`;
  const more = jobs.length - JOBS_SHOWN_MAX;
  const paragraphs = [
    ...jobs.slice(0, JOBS_SHOWN_MAX).map((job) => formatParagraph(job, link)),
    ...(more > 0 ? [`The same applies to ${more} more of your jobs.`] : []),
    "The administrators received a copy of this email. You will receive at most one email per job per day.",
  ];
  return {
    subject: `[grate] ${subject} barely ${jobs.length === 1 ? "uses its" : "use their"} hosts`,
    body: `${paragraphs.join("\n\n")}\n`,
  };
}

function formatParagraph({ job, idle }: IdleJob, link: string): string {
  const hostCount = job.hosts.length === 1 ? "1 host" : `${job.hosts.length} hosts`;
  const causes = idle.flatMap(({ hosts, summary, evidence, advice }) => [
    "",
    `${formatHostNames(hosts)}: ${summary}.`,
    ...evidence.map((line) => `  ${line}`),
    ...(advice === "" ? [] : [advice]),
  ]);
  const page = link === "" ? [] : ["", `Charts and advice for this job: ${link}${jobPath(job.cluster, job.id)}`];
  return [`Job ${formatJobName(job)} has been allocated ${hostCount}.`, ...causes, ...page].join("\n");
}

/** Formats a job's id and name, as in "48213 (relax.py)". */
function formatJobName({ id, name }: RunningJob): string {
  const [safeId, safeName] = [printableName(id), printableName(name)];
  return safeName === "" ? safeId : `${safeId} (${safeName})`;
}
