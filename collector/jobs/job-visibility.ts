import { createHmac, randomBytes } from "node:crypto";
import { isOwnedBy, type JobOwners, type JobRecord } from "../../core/model/jobs/scheduler.js";
import type { Caller } from "../../core/model/people/people.js";
import { toPublicJob } from "../../core/public/jobs.js";
import type { JobHistory } from "./job-history.js";
import type { SchedulerState } from "./scheduler-state.js";

/** The fields that identify a job and its owner. */
type JobIdentity = Pick<JobRecord, "source" | "id" | "name" | "user" | "account">;

/** Number of recent jobs to search when determining a user's accounts. */
const OWN_JOBS_MAX = 100;
/** Length of an anonymised job ID in characters (96 bits). */
const ANONYMOUS_ID_LENGTH = 16;

/**
 * Determines which jobs a user may see in full. Other jobs are anonymised, but their hosts and usage are still shown.
 */
export class JobVisibility {
  readonly #state: Pick<SchedulerState, "getCoordinatedAccounts">;
  readonly #jobs: Pick<JobHistory, "find">;
  /**
   * The HMAC key for anonymised IDs. Without a secret key, an attacker could recover the real IDs by hashing every
   * possible job ID.
   */
  readonly #secret = randomBytes(32);

  constructor(state: Pick<SchedulerState, "getCoordinatedAccounts">, jobs: Pick<JobHistory, "find">) {
    this.#state = state;
    this.#jobs = jobs;
  }

  /** Returns the owners whose jobs the caller may see in full, or undefined if there is no restriction. */
  getVisibleOwners({ name, jobs: scope }: Pick<Caller, "name" | "jobs">): JobOwners | undefined {
    if (scope === "all") return undefined;
    if (scope === "none" || name === "") return { user: "", accounts: [] };
    const coordinated = this.#state.getCoordinatedAccounts(name);
    return { user: name, accounts: scope === "own" ? coordinated : [...coordinated, ...this.#listAccounts(name)] };
  }

  /** Returns the job, anonymised unless it belongs to one of the owners. */
  redact<J extends JobIdentity>(job: J, owners: JobOwners | undefined): J {
    if (owners === undefined || isOwnedBy(job, owners)) return job;
    const { source, id } = job;
    const digest = createHmac("sha256", this.#secret).update(`${source}/${id}`).digest("base64url");
    // A running job has only some of the fields of a record, and the missing ones stay missing.
    const hidden: JobIdentity = toPublicJob(job as JobIdentity as JobRecord);
    return { ...(hidden as J), id: digest.slice(0, ANONYMOUS_ID_LENGTH), isHidden: true };
  }

  /**
   * Checks whether the caller may see the given user's activity on a host.
   * @param jobs the jobs running on that host
   * @param owners the owners whose jobs the caller may see
   */
  canSeeUser(user: string, jobs: readonly JobIdentity[], owners: JobOwners | undefined): boolean {
    if (owners === undefined || isOwnedBy({ user, account: "" }, owners)) return true;
    return jobs.some((job) => job.user === user && isOwnedBy(job, owners));
  }

  /** Lists the accounts that the user's jobs ran under. The scheduler has already checked who may use each account. */
  #listAccounts(user: string): string[] {
    const jobs = this.#jobs.find({ fromMs: 0, toMs: Number.MAX_SAFE_INTEGER, user, limit: OWN_JOBS_MAX });
    return [...new Set(jobs.map(({ account }) => account))];
  }
}
