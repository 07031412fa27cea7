/** Routes for jobs and for comparing the scheduler's view of hosts with Ganglia's. */
import type { FastifyInstance, FastifyReply } from "fastify";
import { z } from "zod";
import { idleResponseSchema } from "../../../core/control-port/idle-response.js";
import { jobsResponseSchema } from "../../../core/control-port/jobs-response.js";
import { schedulerResponseSchema } from "../../../core/control-port/scheduler-response.js";
import { findDisagreements } from "../../../core/model/jobs/disagreements.js";
import { hasJobName, type JobRecord, matchesJobSearch, parseRunName } from "../../../core/model/jobs/scheduler.js";
import { ERASED, JOBS_READ_MAX } from "../../../core/model/jobs/stored-job.js";
import type { JobResponse, JobsResponse } from "../../api/jobs.js";
import type { DisagreementsResponse } from "../../api/responses.js";
import { fetchSeenHosts } from "../../client/seen-hosts.js";
import type { RouteContext } from "../context.js";
import { sendJson } from "../json.js";
import { HttpProblem, parseQuery } from "../problem.js";
import { parseRange, rangeFields } from "../time-range.js";
import { createJobPresenter, splitIntoUpdates } from "../views/jobs.js";
import { nameField } from "./current-state.js";

const jobsQuery = z.strictObject({
  ...rangeFields,
  cluster: nameField.optional(),
  host: nameField.optional(),
  /** Search string that jobs must match; see matchesJobSearch. */
  find: nameField.transform((text) => text.toLowerCase()).optional(),
  /** Maximum number of jobs, applied separately to running and ended jobs. */
  limit: z.coerce.number().int().min(1).max(JOBS_READ_MAX).default(JOBS_READ_MAX),
  /** Unix time in seconds. The client already has the jobs up to this time and needs only the changes. */
  since: z.coerce.number().min(0).max(1e11).optional(),
});

const jobQuery = z.strictObject({
  cluster: nameField.optional(),
  /** A job id (such as pbs/48213 if there are several schedulers) or a run name (see formatRunName). */
  id: nameField,
});

/** Minimum number of ended jobs that a search scans. A higher `limit` in the request raises this number. */
const SEARCHED_JOBS_MIN = 2_000;
/** Maximum number of runs to list for one job ID. A job array has one run per task. */
const OTHER_RUNS_MAX = 20;
/** Maximum number of a user's jobs to scan when looking for earlier runs of a job. */
const USER_JOBS_MAX = 1_000;
const EARLIER_JOBS_MAX = 5;

/** Registers the routes for the jobs in a time range and for the details of one job. */
export function registerJobRoutes(app: FastifyInstance, context: RouteContext): void {
  const { current, visitors, limiter } = context;
  const createReader = <S extends z.ZodType>(reply: FastifyReply, path: string, schema: S) => {
    const control = visitors.control(reply.request);
    return (parameters: Record<string, string | number | undefined>) =>
      limiter.run(reply, (signal) => control.read(path, parameters, schema, signal));
  };

  app.get("/jobs", async (request, reply) => {
    const { cluster, host, find, limit, since, ...raw } = parseQuery(jobsQuery, request.query);
    const { fromMs, toMs } = parseRange(raw, current.nowMs());
    const readJobs = createReader(reply, "/jobs", jobsResponseSchema);
    const filter = { from: Math.max(fromMs / 1_000, since ?? 0), to: toMs / 1_000, cluster, host };
    const endedMax = find === undefined ? limit : Math.max(limit, SEARCHED_JOBS_MIN);
    const [running, ended] = await Promise.all([
      readJobs({ ...filter, state: "running", find, limit }),
      // Fetch the longest jobs first, so that the limit drops only the short jobs, which are barely visible.
      readJobs({ ...filter, state: "ended", order: "longest", limit: endedMax }),
    ]);
    const matching = [
      ...(running?.jobs ?? []),
      ...(ended?.jobs ?? []).filter((job) => matchesJobSearch(job, find ?? "")),
    ];
    const schedulers = running?.schedulers ?? [];
    const jobs = matching.map(createJobPresenter([...schedulers, ...matching]));
    return sendJson(request, reply, {
      hasToken: running !== undefined || (await visitors.control(request).hasToken()),
      schedulers,
      running: running?.running ?? 0,
      isCut: running?.more === true || ended?.more === true,
      ...(since === undefined ? { jobs } : splitIntoUpdates(jobs, since * 1_000)),
    } satisfies JobsResponse);
  });

  app.get("/job", async (request, reply) => {
    const { cluster, id } = parseQuery(jobQuery, request.query);
    const { name, startMs } = parseRunName(id);
    const readJobs = createReader(reply, "/jobs", jobsResponseSchema);
    // When searching by id, the collector only returns jobs that the caller may see.
    const allRuns = await readJobs({ id: name, cluster, limit: OTHER_RUNS_MAX });
    const runs = startMs === undefined ? allRuns : await readJobs({ id: name, cluster, ...getRangeAround(startMs) });
    const candidates = runs?.jobs.filter((other) => (startMs ?? other.startMs) === other.startMs);
    const job = candidates?.find((other) => hasJobName(other, name)) ?? candidates?.[0];
    if (allRuns === undefined || job === undefined)
      throw new HttpProblem(404, "no such job, or you do not have permission to view it");
    const { source, user, nodes } = job;
    const earlierJobsFilter = {
      user,
      cluster: job.cluster,
      state: "ended",
      to: getRangeAround(job.startMs).from,
      limit: USER_JOBS_MAX,
    };
    // Skip erased jobs, because they all have the same user and job name.
    const userJobs = user === ERASED || user === "" ? undefined : await readJobs(earlierJobsFilter);
    const earlier =
      userJobs?.jobs.filter((other) => other.name === job.name && other.hosts.length === job.hosts.length) ?? [];
    const explain = createReader(reply, "/explain-job", idleResponseSchema);
    // The rest of the response is still useful if the explanation cannot be fetched.
    const explanation = await explain({ id: `${source}/${job.id}`, ...getRangeAround(job.startMs) }).catch(
      () => undefined,
    );
    const toShownJob = createJobPresenter([...allRuns.schedulers, ...allRuns.jobs, job]);
    const scheduler = allRuns.schedulers.find((other) => other.source === source)?.kind;
    const isOther = (other: JobRecord) =>
      other.source !== source || other.id !== job.id || other.startMs !== job.startMs;
    return sendJson(request, reply, {
      job: toShownJob(job),
      nodes,
      ...(scheduler && { scheduler }),
      ...(explanation && { findings: explanation.idle }),
      others: { jobs: allRuns.jobs.filter(isOther).map(toShownJob), isCut: allRuns.more },
      earlier: {
        jobs: earlier.slice(0, EARLIER_JOBS_MAX).map(toShownJob),
        isCut: earlier.length > EARLIER_JOBS_MAX || !!userJobs?.more,
      },
    } satisfies JobResponse);
  });
}

/** Returns a time range that selects the run that started at the given time. */
const getRangeAround = (startMs: number) => ({ from: Math.max(0, startMs - 1) / 1_000, to: (startMs + 1) / 1_000 });

/** Registers the route that lists hosts for which the schedulers and Ganglia report different states. */
export function registerDisagreementRoutes(app: FastifyInstance, context: RouteContext): void {
  const { client, visitors, current, limiter } = context;

  app.get("/disagreements", async (request, reply) => {
    // Without a token there is no scheduler data to compare with.
    const control = visitors.control(request);
    const response = await limiter.run(reply, (signal) =>
      control.read("/scheduler", {}, schedulerResponseSchema, signal),
    );
    const schedulers = response?.schedulers ?? [];
    const hosts = schedulers.length === 0 ? [] : await limiter.run(reply, (signal) => fetchSeenHosts(client, signal));
    const disagreements = findDisagreements(schedulers, hosts, current.nowMs());
    return sendJson(request, reply, { disagreements } satisfies DisagreementsResponse);
  });
}
