/** Determines whose jobs people see with names. Other jobs are still shown with their hosts and usage, but anonymously. */
import { createHmac, randomBytes } from "node:crypto";
import { isOwned, type JobOwners, type JobRecord } from "../../core/model/jobs/scheduler.js";
import type { Caller } from "../../core/model/people/people.js";
import type { JobHistory } from "./job-history.js";
import type { SchedulerState } from "./scheduler-state.js";

/** The fields that show whose job it is. */
type Named = Pick<JobRecord, "source" | "id" | "name" | "user" | "account">;

/** How many of a user's newest jobs are searched for accounts. */
const OWN_JOBS_MAX = 100;
/** 96 bits. */
const KEY_LENGTH = 16;

export class JobVisibility {
  readonly #state: Pick<SchedulerState, "accountsLedBy">;
  readonly #jobs: Pick<JobHistory, "find">;
  /** Without a secret, keys could be decoded by trying all job numbers. */
  readonly #secret = randomBytes(32);

  constructor(state: Pick<SchedulerState, "accountsLedBy">, jobs: Pick<JobHistory, "find">) {
    this.#state = state;
    this.#jobs = jobs;
  }

  /** @returns undefined if the person sees everybody's jobs */
  ownersFor({ name, jobs: scope }: Pick<Caller, "name" | "jobs">): JobOwners | undefined {
    if (scope === "all") return undefined;
    if (scope === "none" || name === "") return { user: "", accounts: [] };
    const led = this.#state.accountsLedBy(name);
    return { user: name, accounts: scope === "own" ? led : [...led, ...this.#accountsOf(name)] };
  }

  /** @returns the job as shown to people who see the jobs of these owners */
  shown<J extends Named>(job: J, owners: JobOwners | undefined): J {
    if (owners === undefined || isOwned(job, owners)) return job;
    const { source, id } = job;
    const digest = createHmac("sha256", this.#secret).update(`${source}/${id}`).digest("base64url");
    const hidden = { id: digest.slice(0, KEY_LENGTH), name: "", user: "", account: "", isHidden: true };
    return { ...job, ...hidden };
  }

  /** Whether people who see the jobs of these owners also see what a user does on a host. @param jobs running there */
  seesUser(user: string, jobs: readonly Named[], owners: JobOwners | undefined): boolean {
    if (owners === undefined || isOwned({ user, account: "" }, owners)) return true;
    return jobs.some((job) => job.user === user && isOwned(job, owners));
  }

  /** Accounts of the user's jobs; the scheduler checks who may use an account. */
  #accountsOf(user: string): string[] {
    const jobs = this.#jobs.find({ fromMs: 0, toMs: Number.MAX_SAFE_INTEGER, user, limit: OWN_JOBS_MAX });
    return [...new Set(jobs.map(({ account }) => account))];
  }
}
