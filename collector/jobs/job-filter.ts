/** Checks whether a job matches a question. The database query in storage/jobs has the same conditions. */
import { isEnded, isFound, isOwned, type JobQuestion, type JobRecord } from "../../core/model/jobs/scheduler.js";

export function isAskedFor(job: JobRecord, question: JobQuestion): boolean {
  const { fromMs, toMs, id, source, user, cluster, host, state, find, owners } = question;
  if (job.startMs >= toMs || (job.endMs !== 0 && job.endMs <= fromMs)) return false;
  if (state !== undefined && isEnded(job) !== (state === "ended")) return false;
  const isHidden = owners !== undefined && !isOwned(job, owners);
  if (isHidden && (id !== undefined || user !== undefined)) return false;
  if (find !== undefined && !isFound(isHidden ? { ...job, isHidden } : job, find)) return false;
  if (id !== undefined && !isIdOf(id, job.id)) return false;
  if (source !== undefined && job.source !== source) return false;
  if (user !== undefined && job.user !== user) return false;
  if (cluster !== undefined && job.cluster !== cluster) return false;
  return host === undefined || job.hosts.includes(host) || job.nodes.includes(host);
}

/** 48213 also matches 48213_7, a task of an array, and 48213.pbs01, but not 482130. */
function isIdOf(asked: string, id: string): boolean {
  return id.startsWith(asked) && !/^[0-9A-Za-z]/.test(id.slice(asked.length));
}
