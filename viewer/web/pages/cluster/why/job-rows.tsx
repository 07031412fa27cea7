/** The jobs that used the most in the marked time. */
import { formatValue } from "../../../../../core/chart/units.js";
import type { DifferenceAnswer, JobShare, Resource } from "../../../../../core/model/history/difference.js";
import { linkHere, linkToJob, parameter } from "../../../frame/address.js";
import { plural } from "../../../text/numbers.js";
import { formatNear } from "../../../time/format.js";

/** The name of its tab, and what is counted. */
const TEXTS: Readonly<Record<Resource, readonly [name: string, counted: string]>> = {
  network: ["network", "traffic that left or entered the job's hosts"],
  rdma: ["RDMA", "traffic that left or entered the job's hosts"],
  disk: ["disk", "what their hosts read and wrote on their own disks"],
  memory: ["memory", "memory in use on their hosts"],
  swap: ["swap", "swap space in use on their hosts"],
  cpu: ["CPU", "busy cores of their hosts"],
};

export function JobRows({ answer }: { answer: DifferenceAnswer }) {
  const rankings = answer.jobs ?? [];
  const shown = rankings.find(({ resource }) => resource === parameter("use")) ?? rankings[0];
  if (shown === undefined) {
    return (
      <section class="row why-list">
        <h2 class="row-name">Jobs</h2>
        <p class="quiet">What jobs used in this time is not known.</p>
      </section>
    );
  }
  const { resource, units, top, rest } = shown;
  const most = Math.max(...top.flatMap(({ during, before }) => [during, before ?? 0]));
  const width = (value: number) => ({ width: `${Math.max(0, (100 * value) / most) || 0}%` });
  return (
    <section class="row why-list why-jobs" data-testid="why-jobs">
      <div class="row-name">
        <h2>Jobs that used the most</h2>
        <p class="quiet">{TEXTS[resource][1]}</p>
      </div>
      <ul>
        {top.map((share) => (
          <li key={`${share.jobs[0]?.run} ${share.hosts[0]}`} data-different={share.isDifferent ? "" : undefined}>
            <Jobs share={share} answer={answer} />
            <span class="why-bars" aria-hidden="true">
              <i style={width(share.during)} />
              {share.before !== null && <i style={width(share.before)} />}
            </span>
            <span class="why-amount" title={`before ${formatValue(share.before, units)}`}>
              {formatValue(share.during, units)}
              {(resource === "network" || resource === "rdma") && (
                <span class="quiet"> {share.isReceived ? "in" : "out"}</span>
              )}
            </span>
          </li>
        ))}
        {top.length === 0 && <li class="quiet">No job used any.</li>}
      </ul>
      <div class="why-actions">
        <nav class="choices" aria-label="Jobs that used the most">
          {rankings.map((one) => (
            <a
              key={one.resource}
              href={linkHere({ use: one.resource })}
              aria-current={one === shown ? "true" : undefined}
            >
              {TEXTS[one.resource][0]}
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
          thin line: the same hosts before
        </p>
      </div>
    </section>
  );
}

/** Several jobs share a line if they shared the hosts. */
function Jobs({ share: { jobs, hosts }, answer }: { share: JobShare; answer: DifferenceAnswer }) {
  const [first, other] = jobs;
  return (
    <>
      <span class="why-job">
        {first === undefined && "without a job"}
        {jobs.map((job) => {
          const href = linkToJob({ ...job, cluster: answer.cluster });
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
        {first && !other && `, since ${formatNear(first.startMs, answer.fromMs)}`}
      </span>
    </>
  );
}
