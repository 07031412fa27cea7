import { formatValue } from "../../../../../core/chart/units.js";
import type { DifferenceResponse, JobShare, Resource } from "../../../../../core/model/history/difference.js";
import { getParameter, linkToCurrentPage, linkToJob } from "../../../frame/address.js";
import { plural } from "../../../text/numbers.js";
import { formatNear } from "../../../time/format.js";

/** The tab name for each resource, and a description of what is measured. */
const RESOURCE_LABELS: Readonly<Record<Resource, readonly [name: string, description: string]>> = {
  network: ["network", "traffic to and from each job's hosts"],
  rdma: ["RDMA", "traffic to and from each job's hosts"],
  disk: ["disk", "reads and writes on the local disks of each job's hosts"],
  memory: ["memory", "memory in use on each job's hosts"],
  swap: ["swap", "swap space in use on each job's hosts"],
  cpu: ["CPU", "busy cores on each job's hosts"],
};

/** Ranks jobs by their usage of the selected resource during the marked period. */
export function JobRows({ response }: { response: DifferenceResponse }) {
  const rankings = response.jobs ?? [];
  const shown = rankings.find(({ resource }) => resource === getParameter("use")) ?? rankings[0];
  if (shown === undefined) {
    return (
      <section class="row why-list">
        <h2 class="row-name">Jobs</h2>
        <p class="quiet">Job usage in this period is unknown.</p>
      </section>
    );
  }
  const { resource, units, top, rest } = shown;
  const max = Math.max(...top.flatMap(({ during, before }) => [during, before ?? 0]));
  const getBarStyle = (value: number) => ({ width: `${Math.max(0, (100 * value) / max) || 0}%` });
  return (
    <section class="row why-list why-jobs" data-testid="why-jobs">
      <div class="row-name">
        <h2>Top jobs by usage</h2>
        <p class="quiet">{RESOURCE_LABELS[resource][1]}</p>
      </div>
      <ul>
        {top.map((share) => (
          <li key={`${share.jobs[0]?.run} ${share.hosts[0]}`} data-different={share.isDifferent ? "" : undefined}>
            <Jobs share={share} response={response} />
            <span class="why-bars" aria-hidden="true">
              <i style={getBarStyle(share.during)} />
              {share.before !== null && <i style={getBarStyle(share.before)} />}
            </span>
            <span class="why-amount" title={`before ${formatValue(share.before, units)}`}>
              {formatValue(share.during, units)}
              {(resource === "network" || resource === "rdma") && (
                <span class="quiet"> {share.isReceived ? "in" : "out"}</span>
              )}
            </span>
          </li>
        ))}
        {top.length === 0 && <li class="quiet">No job used this resource.</li>}
      </ul>
      <div class="why-actions">
        <nav class="choices" aria-label="Top jobs by usage">
          {rankings.map((ranking) => (
            <a
              key={ranking.resource}
              href={linkToCurrentPage({ use: ranking.resource })}
              aria-current={ranking === shown ? "true" : undefined}
            >
              {RESOURCE_LABELS[ranking.resource][0]}
            </a>
          ))}
        </nav>
        <p class="legend">
          {rest.jobs > 0 && (
            <>
              {plural(rest.jobs, "other job")}: <b>{formatValue(rest.during, units)}</b>
              <br />
            </>
          )}
          thin line: the same hosts in the earlier period
        </p>
      </div>
    </section>
  );
}

/** Lists the jobs in one row of the ranking. Jobs share a row if they ran on the same hosts. */
function Jobs({ share: { jobs, hosts }, response }: { share: JobShare; response: DifferenceResponse }) {
  const [first, other] = jobs;
  return (
    <>
      <span class="why-job">
        {first === undefined && "without a job"}
        {jobs.map((job) => {
          const href = linkToJob({ ...job, cluster: response.cluster });
          return href === undefined ? (
            <span key={job.run}>private</span>
          ) : (
            <a key={job.run} class="cut" href={href}>
              <b>{job.name}</b> {job.id} <span class="quiet">{job.user}</span>
            </a>
          );
        })}
      </span>
      <span class="quiet cut">
        {plural(hosts.length, "host")}
        {other !== undefined && ", shared"}
        {first && !other && `, since ${formatNear(first.startMs, response.fromMs)}`}
      </span>
    </>
  );
}
