/** Jobs over time, and details of one. */
import type { FastifyInstance, FastifyReply } from "fastify";
import { z } from "zod";
import { idleAnswerSchema } from "../../../core/control-port/idle-response.js";
import { jobsAnswerSchema } from "../../../core/control-port/jobs-response.js";
import { schedulerAnswerSchema } from "../../../core/control-port/scheduler-response.js";
import { disagreementsOf } from "../../../core/model/jobs/disagreements.js";
import { ERASED, JOBS_READ_MAX } from "../../../core/model/jobs/kept-job.js";
import { isCalled, isFound, type JobRecord, parseRunName } from "../../../core/model/jobs/scheduler.js";
import type { JobAnswer, JobsAnswer } from "../../api/jobs.js";
import type { DisagreementsAnswer } from "../../api/responses.js";
import { seenHosts } from "../../client/seen-hosts.js";
import type { RouteContext } from "../context.js";
import { sendJson } from "../json.js";
import { HttpProblem, parseQuery } from "../problem.js";
import { rangeFields, rangeOf } from "../time-range.js";
import { changesSince, jobShower } from "../views/jobs.js";
import { nameField } from "./current-state.js";

const jobsQuery = z.strictObject({
  ...rangeFields,
  cluster: nameField.optional(),
  host: nameField.optional(),
  /** Only jobs that match this text, see isFound. */
  find: nameField.transform((text) => text.toLowerCase()).optional(),
  /** For running and for ended jobs separately. */
  limit: z.coerce.number().int().min(1).max(JOBS_READ_MAX).default(JOBS_READ_MAX),
  /** Epoch seconds. The client has the jobs until then, and only needs the changes. */
  since: z.coerce.number().min(0).max(1e11).optional(),
});

const jobQuery = z.strictObject({
  cluster: nameField.optional(),
  /** The job's id (pbs/48213 if there are several schedulers), or one run (see runName). */
  id: nameField,
});

/** Ended jobs that are searched, unless the limit is higher. */
const SEARCHED_MIN = 2_000;
/** Runs with the same number; an array has one for each task. */
const OTHERS_MAX = 20;
/** Number of the user's jobs in which earlier runs are looked for. */
const OWN_JOBS_MAX = 1_000;
const EARLIER_MAX = 5;

export function jobRoutes(app: FastifyInstance, context: RouteContext): void {
  const { current, visitors, asker } = context;
  const reader = <S extends z.ZodType>(reply: FastifyReply, path: string, schema: S) => {
    const control = visitors.control(reply.request);
    return (parameters: Record<string, string | number | undefined>) =>
      asker.ask(reply, (signal) => control.read(path, parameters, schema, signal));
  };

  app.get("/jobs", async (request, reply) => {
    const { cluster, host, find, limit, since, ...raw } = parseQuery(jobsQuery, request.query);
    const { fromMs, toMs } = rangeOf(raw, current.nowMs());
    const ask = reader(reply, "/jobs", jobsAnswerSchema);
    const asked = { from: Math.max(fromMs / 1_000, since ?? 0), to: toMs / 1_000, cluster, host };
    const endedMax = find === undefined ? limit : Math.max(limit, SEARCHED_MIN);
    const [running, ended] = await Promise.all([
      ask({ ...asked, state: "running", find, limit }),
      // Short jobs are the least visible ones.
      ask({ ...asked, state: "ended", order: "longest", limit: endedMax }),
    ]);
    const found = [...(running?.jobs ?? []), ...(ended?.jobs ?? []).filter((job) => isFound(job, find ?? ""))];
    const schedulers = running?.schedulers ?? [];
    const jobs = found.map(jobShower([...schedulers, ...found]));
    return sendJson(request, reply, {
      hasToken: running !== undefined || (await visitors.control(request).hasToken()),
      schedulers,
      running: running?.running ?? 0,
      isCut: running?.more === true || ended?.more === true,
      ...(since === undefined ? { jobs } : changesSince(jobs, since * 1_000)),
    } satisfies JobsAnswer);
  });

  app.get("/job", async (request, reply) => {
    const { cluster, id } = parseQuery(jobQuery, request.query);
    const { name, startMs } = parseRunName(id);
    const ask = reader(reply, "/jobs", jobsAnswerSchema);
    // By id, the collector only finds jobs that the reader may see.
    const all = await ask({ id: name, cluster, limit: OTHERS_MAX });
    const runs = startMs === undefined ? all : await ask({ id: name, cluster, ...around(startMs) });
    const named = runs?.jobs.filter((one) => (startMs ?? one.startMs) === one.startMs);
    const job = named?.find((one) => isCalled(one, name)) ?? named?.[0];
    if (all === undefined || job === undefined) throw new HttpProblem(404, "no such job, or you may not see it");
    const { source, user, nodes } = job;
    const before = { user, cluster: job.cluster, state: "ended", to: around(job.startMs).from, limit: OWN_JOBS_MAX };
    // All erased jobs have the same names.
    const own = user === ERASED || user === "" ? undefined : await ask(before);
    const earlier = own?.jobs.filter((one) => one.name === job.name && one.hosts.length === job.hosts.length) ?? [];
    const explain = reader(reply, "/explain-job", idleAnswerSchema);
    // The rest is useful without the causes.
    const explained = await explain({ id: `${source}/${job.id}`, ...around(job.startMs) }).catch(() => undefined);
    const shown = jobShower([...all.schedulers, ...all.jobs, job]);
    const scheduler = all.schedulers.find((one) => one.source === source)?.kind;
    const isOther = (one: JobRecord) => one.source !== source || one.id !== job.id || one.startMs !== job.startMs;
    return sendJson(request, reply, {
      job: shown(job),
      nodes,
      ...(scheduler && { scheduler }),
      ...(explained && { findings: explained.idle }),
      others: { jobs: all.jobs.filter(isOther).map(shown), isCut: all.more },
      earlier: { jobs: earlier.slice(0, EARLIER_MAX).map(shown), isCut: earlier.length > EARLIER_MAX || !!own?.more },
    } satisfies JobAnswer);
  });
}

/** Selects the run that began at this time. */
const around = (startMs: number) => ({ from: Math.max(0, startMs - 1) / 1_000, to: (startMs + 1) / 1_000 });

export function disagreementRoutes(app: FastifyInstance, context: RouteContext): void {
  const { client, visitors, current, asker } = context;

  app.get("/disagreements", async (request, reply) => {
    // Without a token there is no scheduler data to compare with.
    const control = visitors.control(request);
    const answer = await asker.ask(reply, (signal) => control.read("/scheduler", {}, schedulerAnswerSchema, signal));
    const schedulers = answer?.schedulers ?? [];
    const hosts = schedulers.length === 0 ? [] : await asker.ask(reply, (signal) => seenHosts(client, signal));
    const disagreements = disagreementsOf(schedulers, hosts, current.nowMs());
    return sendJson(request, reply, { disagreements } satisfies DisagreementsAnswer);
  });
}
