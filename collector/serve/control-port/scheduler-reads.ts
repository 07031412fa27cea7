/** What the control port answers about schedulers and jobs; core/control-port has the schemas. */

import { z } from "zod";
import type { Reads } from "../../../core/control-port/handlers.js";
import type { JobsAnswer } from "../../../core/control-port/jobs-response.js";
import { parsedBody } from "../../../core/control-port/parsed-body.js";
import { JOBS_READ_MAX } from "../../../core/model/jobs/kept-job.js";
import { isCalled, type JobOwners, type JobQuestion, type JobRecord } from "../../../core/model/jobs/scheduler.js";
import type { JobHistory } from "../../jobs/job-history.js";
import type { JobVisibility } from "../../jobs/job-visibility.js";
import type { SchedulerState } from "../../jobs/scheduler-state.js";

/** Hosts of all jobs in one answer, about 4 MB: a few jobs may use all hosts of a large cluster. */
const HOSTS_MAX = 100_000;

const seconds = z.coerce.number().min(0).max(8.64e12);
const text = z.string().max(512).optional();

const parametersSchema = z
  .strictObject({
    from: seconds.default(0),
    to: seconds.optional(),
    id: text,
    user: text,
    cluster: text,
    host: text,
    state: z.enum(["running", "ended"]).optional(),
    find: text.transform((part) => part?.toLowerCase()),
    order: z.literal("longest").optional(),
    limit: z.coerce.number().int().min(1).max(JOBS_READ_MAX).default(100),
  })
  // Ended jobs are read from a file, and checking each name would block everything else.
  .refine(({ find, state }) => find === undefined || state === "running", {
    path: ["find"],
    error: "only jobs that run can be searched, expected state=running as well",
  });

/** Spread into the reads of the control server. */
export function schedulerReads(
  state: Pick<SchedulerState, "views">,
  jobs: Pick<JobHistory, "find" | "countRunning">,
  visibility: Pick<JobVisibility, "ownersFor" | "shown">,
): Readonly<Record<"/jobs" | "/scheduler", Reads[string]>> {
  return {
    "/jobs": {
      permission: "read",
      read: (parameters, caller): JobsAnswer => {
        const owners = visibility.ownersFor(caller);
        const question = { ...parseJobQuestion(parameters), owners };
        const found = findJobs(jobs, { ...question, limit: question.limit + 1 });
        const shown = withinHosts(found.slice(0, question.limit));
        const schedulers = state.views().map(({ source, kind, timeMs, nodes, waiting }) => {
          const clusters = [...new Set(nodes.map(({ cluster }) => cluster))];
          return { source, timeMs, clusters, ...(kind && { kind }), ...(waiting && { waiting }) };
        });
        return {
          jobs: shown.map((job) => visibility.shown(job, owners)),
          schedulers,
          more: shown.length < found.length,
          running: jobs.countRunning(question),
        };
      },
    },
    "/scheduler": {
      permission: "read",
      read: () => ({ schedulers: state.views().map(({ running: _, waiting: __, kind: ___, ...view }) => view) }),
    },
  };
}

/** @returns the first job that matches the parameters, unless it is hidden from these owners @throws Rejection */
export function visibleJob(
  jobs: Pick<JobHistory, "find">,
  parameters: URLSearchParams,
  owners: JobOwners | undefined,
): JobRecord | undefined {
  const { id = "", ...question } = parseJobQuestion(parameters);
  // With an id, only visible jobs match. It also matches the tasks of an array.
  return findJobs(jobs, { ...question, id, owners }).find((job) => isCalled(job, id));
}

/** Tries the whole id first, because it may contain a slash, and then SOURCE/ID. */
function findJobs(jobs: Pick<JobHistory, "find">, question: JobQuestion): JobRecord[] {
  const found = jobs.find(question);
  const [, source, id] = /^([^/]+)\/(.+)$/.exec(question.id ?? "") ?? [];
  return found.length > 0 || source === undefined || id === undefined ? found : jobs.find({ ...question, source, id });
}

/** Times are epoch seconds; empty parameters are ignored. @throws Rejection */
export function parseJobQuestion(parameters: URLSearchParams): JobQuestion {
  const given = [...parameters].filter(([, value]) => value !== "");
  const { from, to, limit, ...names } = parsedBody(parametersSchema, Object.fromEntries(given));
  const asked = Object.fromEntries(Object.entries(names).filter(([, name]) => name !== undefined));
  const toMs = to === undefined ? Number.MAX_SAFE_INTEGER : to * 1_000;
  return { fromMs: from * 1_000, toMs, limit, ...asked };
}

/** Limits the hosts of all jobs together, but returns at least one job. */
function withinHosts(jobs: readonly JobRecord[]): JobRecord[] {
  const shown: JobRecord[] = [];
  let hosts = 0;
  for (const job of jobs) {
    hosts += job.nodes.length;
    if (hosts > HOSTS_MAX && shown.length > 0) break;
    shown.push(job);
  }
  return shown;
}
