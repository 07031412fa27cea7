/** What was different in a time range, joined with the jobs that the asker may see. */
import { jobsAnswerSchema } from "../../core/control-port/jobs-response.js";
import { withJobs } from "../../core/difference/jobs.js";
import type { DifferenceQuestion } from "../../core/difference/plan.js";
import type { DifferenceAnswer } from "../../core/model/history/difference.js";
import { JOBS_READ_MAX } from "../../core/model/jobs/kept-job.js";
import type { CollectorClient } from "./client.js";
import type { ControlClient } from "./control-client.js";

export async function askDifference(
  question: DifferenceQuestion,
  client: Pick<CollectorClient, "difference">,
  control: Pick<ControlClient, "read">,
  signal: AbortSignal,
): Promise<DifferenceAnswer> {
  const difference = await client.difference(question, signal);
  const { cluster, fromMs, toMs, usage } = difference;
  // Jobs of all clusters, because a job may have hosts in several.
  const asked = { from: fromMs / 1_000, to: toMs / 1_000, limit: JOBS_READ_MAX };
  const found = usage.length === 0 ? undefined : await control.read("/jobs", asked, jobsAnswerSchema, signal);
  const isScheduled =
    found?.schedulers.some(({ clusters }) => clusters.includes(cluster)) ||
    found?.jobs.some((job) => job.cluster === cluster);
  // With only some of the jobs, a shared host would look like one job's.
  return withJobs(difference, isScheduled && !found?.more ? found?.jobs : undefined);
}
