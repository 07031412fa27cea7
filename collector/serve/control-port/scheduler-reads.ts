/** The control port's endpoints for schedulers and jobs. The schemas are in core/control-port. */

import { z } from "zod";
import type { Reads } from "../../../core/control-port/handlers.js";
import type { JobsResponse } from "../../../core/control-port/jobs-response.js";
import { parseBody } from "../../../core/control-port/parse-body.js";
import { schedulerResponseSchema } from "../../../core/control-port/scheduler-response.js";
import { hasJobName, type JobFilter, type JobOwners, type JobRecord } from "../../../core/model/jobs/scheduler.js";
import { JOBS_READ_MAX } from "../../../core/model/jobs/stored-job.js";
import type { JobHistory } from "../../jobs/job-history.js";
import type { JobVisibility } from "../../jobs/job-visibility.js";
import type { SchedulerState } from "../../jobs/scheduler-state.js";

/**
 * Maximum total number of hosts across all jobs in one response, about 4 MB. Some jobs may use every host of a large
 * cluster.
 */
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
  // Search is limited to running jobs. Finished jobs are read from a file, so searching their names would block the
  // event loop.
  .refine(({ find, state }) => find === undefined || state === "running", {
    path: ["find"],
    error: "only running jobs can be searched; state=running is required",
  });

/** Creates the `/jobs` and `/scheduler` endpoints, to be spread into the control server's reads. */
export function createSchedulerReads(
  state: Pick<SchedulerState, "views">,
  jobs: Pick<JobHistory, "find" | "search" | "countRunning">,
  visibility: Pick<JobVisibility, "getVisibleOwners" | "redact">,
): Readonly<Record<"/jobs" | "/scheduler", Reads[string]>> {
  return {
    "/jobs": {
      permission: "read",
      read: async (parameters, caller): Promise<JobsResponse> => {
        const owners = visibility.getVisibleOwners(caller);
        const filter = { ...parseJobFilter(parameters), owners };
        const oneMore = { ...filter, limit: filter.limit + 1 };
        const matches = filter.id === undefined ? await jobs.search(oneMore) : findJobs(jobs, oneMore);
        const shown = limitByHostCount(matches.slice(0, filter.limit));
        const schedulers = state.views().map(({ source, kind, timeMs, nodes, waiting }) => {
          const clusters = [...new Set(nodes.map(({ cluster }) => cluster))];
          return { source, timeMs, clusters, ...(kind && { kind }), ...(waiting && { waiting }) };
        });
        return {
          jobs: shown.map((job) => visibility.redact(job, owners)),
          schedulers,
          more: shown.length < matches.length,
          running: jobs.countRunning(filter),
        };
      },
    },
    "/scheduler": {
      permission: "read",
      // The schema drops every field that it does not list, such as the running jobs.
      read: () => schedulerResponseSchema.parse({ schedulers: state.views() }),
    },
  };
}

/**
 * Returns the first job that matches the parameters and that the caller may see, as determined by `owners`.
 * @throws Rejection
 */
export function findVisibleJob(
  jobs: Pick<JobHistory, "find">,
  parameters: URLSearchParams,
  owners: JobOwners | undefined,
): JobRecord | undefined {
  const { id, ...filter } = parseJobFilter(parameters);
  if (id === undefined) return undefined;
  // A lookup by ID returns only visible jobs, but also returns the tasks of a job array, so select the exact match.
  return findJobs(jobs, { ...filter, id, owners }).find((job) => hasJobName(job, id));
}

/**
 * Finds the jobs that match a filter. The ID is first looked up literally, because it may contain a slash. If nothing
 * matches, it is interpreted as SOURCE/ID.
 */
function findJobs(jobs: Pick<JobHistory, "find">, filter: JobFilter): JobRecord[] {
  const matches = jobs.find(filter);
  const [, source, id] = /^([^/]+)\/(.+)$/.exec(filter.id ?? "") ?? [];
  return matches.length > 0 || source === undefined || id === undefined
    ? matches
    : jobs.find({ ...filter, source, id });
}

/**
 * Parses URL parameters into a job filter. Times are Unix timestamps in seconds. Empty parameters are ignored.
 * @throws Rejection
 */
export function parseJobFilter(parameters: URLSearchParams): JobFilter {
  const nonEmpty = [...parameters].filter(([, value]) => value !== "");
  const { from, to, limit, ...names } = parseBody(parametersSchema, Object.fromEntries(nonEmpty));
  const conditions = Object.fromEntries(Object.entries(names).filter(([, name]) => name !== undefined));
  const toMs = to === undefined ? Number.MAX_SAFE_INTEGER : to * 1_000;
  return { fromMs: from * 1_000, toMs, limit, ...conditions };
}

/** Truncates the list to limit the total number of hosts, but returns at least one job. */
function limitByHostCount(jobs: readonly JobRecord[]): JobRecord[] {
  const shown: JobRecord[] = [];
  let hosts = 0;
  for (const job of jobs) {
    hosts += job.nodes.length;
    if (hosts > HOSTS_MAX && shown.length > 0) break;
    shown.push(job);
  }
  return shown;
}
