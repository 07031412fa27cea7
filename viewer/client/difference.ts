import { jobsResponseSchema } from "../../core/control-port/jobs-response.js";
import { withJobs } from "../../core/difference/jobs.js";
import type { DifferenceRequest } from "../../core/difference/plan.js";
import type { DifferenceResponse } from "../../core/model/history/difference.js";
import { JOBS_READ_MAX } from "../../core/model/jobs/stored-job.js";
import type { CollectorClient } from "./client.js";
import type { ControlClient } from "./control-client.js";

/** Fetches the differences for a time range and joins them with the jobs that the caller is allowed to see. */
export async function fetchDifference(
  request: DifferenceRequest,
  client: Pick<CollectorClient, "difference">,
  control: Pick<ControlClient, "read">,
  signal: AbortSignal,
): Promise<DifferenceResponse> {
  const difference = await client.difference(request, signal);
  const { cluster, fromMs, toMs, usage } = difference;
  // Jobs are requested for all clusters, because a job may have hosts in several.
  const parameters = { from: fromMs / 1_000, to: toMs / 1_000, limit: JOBS_READ_MAX };
  const response = usage.length === 0 ? undefined : await control.read("/jobs", parameters, jobsResponseSchema, signal);
  const isScheduled =
    response?.schedulers.some(({ clusters }) => clusters.includes(cluster)) ||
    response?.jobs.some((job) => job.cluster === cluster);
  // If the job list were incomplete, a shared host could appear to belong to a single job.
  return withJobs(difference, isScheduled && !response?.more ? response?.jobs : undefined);
}
