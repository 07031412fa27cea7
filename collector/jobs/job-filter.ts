import {
  isEnded,
  isOwnedBy,
  type JobFilter,
  type JobRecord,
  matchesJobSearch,
} from "../../core/model/jobs/scheduler.js";

/** Whether a job matches a filter. The database query in storage/jobs applies the same conditions. */
export function matchesFilter(job: JobRecord, filter: JobFilter): boolean {
  const { fromMs, toMs, id, source, user, cluster, host, state, find, owners } = filter;
  if (job.startMs >= toMs || (job.endMs !== 0 && job.endMs <= fromMs)) return false;
  if (state !== undefined && isEnded(job) !== (state === "ended")) return false;
  const isHidden = owners !== undefined && !isOwnedBy(job, owners);
  if (isHidden && (id !== undefined || user !== undefined)) return false;
  if (find !== undefined && !matchesJobSearch(isHidden ? { ...job, isHidden } : job, find)) return false;
  if (id !== undefined && !matchesId(id, job.id)) return false;
  if (source !== undefined && job.source !== source) return false;
  if (user !== undefined && job.user !== user) return false;
  if (cluster !== undefined && job.cluster !== cluster) return false;
  return host === undefined || job.hosts.includes(host) || job.nodes.includes(host);
}

/**
 * Whether a job ID matches the requested ID. For example, 48213 matches the array task 48213_7 and 48213.pbs01, but not
 * 482130.
 */
function matchesId(requestedId: string, id: string): boolean {
  return id.startsWith(requestedId) && !/^[0-9A-Za-z]/.test(id.slice(requestedId.length));
}
