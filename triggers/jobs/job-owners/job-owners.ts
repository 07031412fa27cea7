/** Emails the owners of jobs that hardly use their hosts, unless the alerts are suppressed or end soon. */

import { z } from "zod";
import type { Clock } from "../../../core/base/clock.js";
import { messageOf } from "../../../core/base/errors.js";
import { type Logger, type RateLimitedLog, rateLimited } from "../../../core/base/log.js";
import { getOrInsert } from "../../../core/base/maps.js";
import { printable, printableName } from "../../../core/base/printable.js";
import { storedEntries, type TextStore } from "../../../core/base/text-store.js";
import { hostOf } from "../../../core/model/alerts/alert-place.js";
import { DAY_MS, HOUR_MS } from "../../../core/model/util/duration.js";
import { jobPath } from "../../../core/model/util/page-paths.js";
import { foldedNames } from "../../notify/findings.js";
import { ReceiverQueue, type Settled } from "../../notify/queue.js";
import type { Receiver } from "../../notify/receiver.js";
import type { FiredAlert, Letter, Notification, ReportedIdleness } from "../../state/incident.js";
import {
  type AskedHost,
  type HostAllocation,
  type IdleExplainer,
  joinedIdleness,
  mainJob,
  type RunningJob,
} from "../idle-explainer.js";
import { addressOf, type JobOwnersConfig } from "./config.js";

export interface JobOwnersOptions {
  readonly config: JobOwnersConfig;
  /** How long a host has to be idle before its alert fires. A job that started more recently may still be reading its input. */
  readonly forMs: number;
  /** Address of the pages, without a slash at the end; "" if there is none. */
  readonly link: string;
  /** Addresses that get a copy. */
  readonly copies: readonly string[];
  /** @returns a receiver that emails these addresses */
  readonly mailTo: (addresses: readonly string[]) => Receiver;
  readonly allocation: HostAllocation;
  readonly explainer: Pick<IdleExplainer, "explain">;
  readonly store: TextStore;
  readonly clock: Clock;
  readonly logger: Logger;
}

/** Share of forMs to wait: a job's hosts become idle one after the other, and short idle times are not worth an email. */
const WAIT_SHARE = 1 / 6;
/** After an error. */
const RETRY_MS = 5 * 60_000;
const REASON_LENGTH_MAX = 300;

/** Other names cannot be part of an address. */
const USER = /^[A-Za-z0-9][A-Za-z0-9._-]*$/;

interface Due {
  readonly job: RunningJob;
  readonly hosts: readonly AskedHost[];
}

export class JobOwners {
  readonly #options: JobOwnersOptions;
  readonly #log: RateLimitedLog;
  readonly #mailed: MailedJobs;
  readonly #queues = new Set<ReceiverQueue>();
  /** Users whose email is being prepared. */
  readonly #busy = new Set<string>();
  /** Number of emails since the start, for their ids. */
  #sent = 0;
  /** Monotonic time. */
  #pausedUntilMs = 0;
  #isStopped = false;

  constructor(options: JobOwnersOptions) {
    this.#options = options;
    this.#log = rateLimited(options.logger, options.clock);
    this.#mailed = new MailedJobs(options.store);
  }

  /** @param alerts for hosts that jobs hardly use, without suppressed ones */
  update(alerts: readonly FiredAlert[]): void {
    if (this.#isStopped || this.#options.clock.monotonicMs() < this.#pausedUntilMs) return;
    for (const [user, due] of this.#dueOf(alerts)) {
      this.#busy.add(user);
      void this.#mail(user, due)
        .catch((error) => {
          this.#pausedUntilMs = this.#options.clock.monotonicMs() + RETRY_MS;
          this.#log.warn("mail", { error: messageOf(error) }, "the owner of an idle job is mailed later");
        })
        .finally(() => this.#busy.delete(user));
    }
  }

  async stop(graceMs: number): Promise<void> {
    this.#isStopped = true;
    await Promise.all([...this.#queues].map((queue) => queue.stop(graceMs)));
  }

  /** By user. */
  #dueOf(alerts: readonly FiredAlert[]): Map<string, Due[]> {
    const { clock, forMs } = this.#options;
    const nowMs = clock.nowMs();
    const found = new Map<string, Due[]>();
    for (const { job, alerts: own } of this.#byJob(alerts)) {
      const { user, state, startMs } = job;
      const isYoung = nowMs - startMs < forMs || own.every(({ firedAtMs }) => nowMs - firedAtMs < WAIT_SHARE * forMs);
      if (state !== "running" || isYoung || this.#busy.has(user)) continue;
      if (!USER.test(user)) {
        const details = { job: printable(job.id, REASON_LENGTH_MAX) };
        this.#log.warn(`user ${job.id}`, details, "the name of a job's owner cannot be part of an email address");
        continue;
      }
      if (!this.#mailed.isDue(keyOf(job), user, nowMs)) continue;
      const hosts = own.map(({ labels, activeAtMs }) => ({ ...hostOf(labels), sinceMs: activeAtMs }));
      found.set(user, [...(found.get(user) ?? []), { job, hosts }]);
    }
    return found;
  }

  /** All tasks of a job array count as one job. */
  #byJob(alerts: readonly FiredAlert[]): Iterable<{ readonly job: RunningJob; readonly alerts: FiredAlert[] }> {
    const found = new Map<string, { readonly job: RunningJob; readonly alerts: FiredAlert[] }>();
    for (const alert of alerts) {
      const { cluster, host } = hostOf(alert.labels);
      const jobs = this.#options.allocation.jobsOf(cluster, host);
      const job = mainJob(jobs);
      // If several people share a host, it is unknown whose job is idle.
      if (job === undefined || jobs.some(({ user }) => user !== job.user)) continue;
      getOrInsert(found, keyOf(job), () => ({ job, alerts: [] })).alerts.push(alert);
    }
    return found.values();
  }

  /** Rejects only if nothing was sent. */
  async #mail(user: string, due: readonly Due[]): Promise<void> {
    const { explainer, clock } = this.#options;
    const nowMs = clock.nowMs();
    const jobs: IdleJob[] = [];
    for (const { job, hosts } of due) jobs.push({ job, idle: joinedIdleness(await explainer.explain(hosts, nowMs)) });
    if (this.#isStopped) return;
    this.#mailed.add(
      due.map(({ job }) => keyOf(job)),
      user,
      nowMs,
    );
    this.#send(user, ownerLetter(jobs, this.#options.link), nowMs);
  }

  #send(user: string, letter: Letter, nowMs: number): void {
    const { config, copies, mailTo, clock, logger } = this.#options;
    const id = `owner-${nowMs.toString(36)}-${++this.#sent}`;
    const common = { id, thread: id, receiver: config.copy, createdMs: nowMs, unrecorded: false };
    let waiting: Notification | undefined = { ...common, reports: [], letter };
    const settled = ({ deliveredTo = [], rejectedBy = [], ...rest }: Notification, outcome: Settled) => {
      const { delivered, rejected, isLast } = outcome;
      const rejecting = rejected.map(({ recipient }) => recipient);
      waiting = isLast
        ? undefined
        : { ...rest, deliveredTo: [...deliveredTo, ...delivered], rejectedBy: [...rejectedBy, ...rejecting] };
      const reasons = rejected.map(({ reason }) => withoutAddresses(reason));
      if (rejected.length > 0) logger.warn({ mail: id, reasons }, "a mail to the owner of an idle job was rejected");
      if (isLast) this.#queues.delete(queue);
    };
    const queue: ReceiverQueue = new ReceiverQueue({
      name: config.copy,
      receiver: mailTo([...new Set([addressOf(config.mail, user), ...copies])]),
      clock,
      lookUp: () => waiting,
      settled,
      deferred: (reason) =>
        this.#log.warn("deferred", { reason: withoutAddresses(reason) }, "a mail to an owner is sent later"),
    });
    this.#queues.add(queue);
    queue.push(waiting);
  }
}

/** Readers of the log should not learn who has jobs. */
const withoutAddresses = (text: string) => printable(text.replace(/\S+@\S+/g, "(address)"), REASON_LENGTH_MAX);

/** The numeric part of the scheduler's id: 48213 for 48213_7 and 48213.pbs01. */
const keyOf = ({ source, id }: RunningJob) => `${source} ${/^\d+/.exec(id)?.[0] ?? id}`;

/** A user with a hundred idle jobs gets one email about all of them. */
const USER_PAUSE_MS = HOUR_MS;

/** Times by job, epoch ms. There are no users' names in the file, so none have to be erased later. */
const mailedSchema = z.record(z.string(), z.number());

/** Remembers when owners were mailed. This is saved before the email is sent: after a crash, no email is better than two. */
class MailedJobs {
  readonly #store: TextStore;
  #jobs: ReadonlyMap<string, number>;
  /** By user name, since the start. */
  readonly #users = new Map<string, number>();

  constructor(store: TextStore) {
    this.#store = store;
    this.#jobs = new Map(storedEntries(store, mailedSchema));
  }

  /** Whether the owner may get an email about the job. */
  isDue(job: string, user: string, nowMs: number): boolean {
    return !isWithin(this.#jobs.get(job), nowMs, DAY_MS) && !isWithin(this.#users.get(user), nowMs, USER_PAUSE_MS);
  }

  /** @throws if it cannot be saved; then nothing has changed */
  add(jobs: readonly string[], user: string, nowMs: number): void {
    const recent = [...this.#jobs].filter(([, timeMs]) => isWithin(timeMs, nowMs, DAY_MS));
    const next = new Map([...recent, ...jobs.map((job) => [job, nowMs] as const)]);
    this.#store.save(`${JSON.stringify(Object.fromEntries(next))}\n`);
    this.#jobs = next;
    this.#users.set(user, nowMs);
  }
}

/** Setting the clock back must not delay emails for long. */
const isWithin = (timeMs: number | undefined, nowMs: number, spanMs: number) =>
  timeMs !== undefined && Math.abs(nowMs - timeMs) < spanMs;

interface IdleJob {
  readonly job: RunningJob;
  readonly idle: readonly ReportedIdleness[];
}

const JOBS_SHOWN_MAX = 20;

/**
 * The text for the owner of jobs that hardly use their hosts. Owners choose the names of their jobs freely.
 * @param jobs of one user, at least one
 */
function ownerLetter(jobs: readonly IdleJob[], link: string): Letter {
  const [first] = jobs;
  const what =
    jobs.length === 1 && first !== undefined ? `Your job ${nameOf(first.job)}` : `${jobs.length} of your jobs`;
  const more = jobs.length - JOBS_SHOWN_MAX;
  const paragraphs = [
    ...jobs.slice(0, JOBS_SHOWN_MAX).map((job) => paragraphOf(job, link)),
    ...(more > 0 ? [`The same applies to ${more} more of your jobs.`] : []),
    "The administrators received a copy of this email. You get at most one a day about each job.",
  ];
  return {
    subject: `[grate] ${what} hardly ${jobs.length === 1 ? "uses its" : "use their"} hosts`,
    body: `${paragraphs.join("\n\n")}\n`,
  };
}

function paragraphOf({ job, idle }: IdleJob, link: string): string {
  const held = job.hosts.length === 1 ? "1 host" : `${job.hosts.length} hosts`;
  const causes = idle.flatMap(({ hosts, summary, evidence, advice }) => [
    "",
    `${foldedNames(hosts)}: ${summary}.`,
    ...evidence.map((line) => `  ${line}`),
    ...(advice === "" ? [] : [advice]),
  ]);
  const page = link === "" ? [] : ["", `Charts and advice for this job: ${link}${jobPath(job.cluster, job.id)}`];
  return [`Job ${nameOf(job)} holds ${held}.`, ...causes, ...page].join("\n");
}

/** "48213 (relax.py)" */
function nameOf({ id, name }: RunningJob): string {
  const [shownId, shownName] = [printableName(id), printableName(name)];
  return shownName === "" ? shownId : `${shownId} (${shownName})`;
}
