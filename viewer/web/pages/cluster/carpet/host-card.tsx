/** Details of the host under the pointer. */
import { useEffect } from "preact/hooks";
import { hostsUsed } from "../../../../../core/jobs/allocation.js";
import { foldHosts } from "../../../../../core/model/hosts/host-list.js";
import type { ShownJob } from "../../../../api/jobs.js";
import { hostsUsedText, jobsOn } from "../../../data/job-usage.js";
import { may } from "../../../data/me.js";
import { linkTo, linkToHost } from "../../../frame/address.js";
import { formatCount, plural } from "../../../text/numbers.js";
import { shownHosts } from "../../../text/shown-hosts.js";
import { past, px } from "../../../time/columns.jsx";
import { nowMs, readingMs } from "../../../time/time.js";
import { lineAt } from "./layout.js";
import { collected, pointed } from "./pointed.js";
import { firingOn, readingText, timeText } from "./reading.js";
import type { Carpet } from "./use-carpet.js";
import "./pointed.css";

/** Listed for one host, which may have a job on each core. */
const JOBS_MAX = 3;

export function HostCard({ carpet }: { carpet: Carpet }) {
  const shown = pointed.value;
  const name = carpet.hosts[shown?.host ?? -1];
  if (shown === undefined || name === undefined) return <p class="hidden" aria-live="polite" />;
  const reading = readingText(carpet, shown.host);
  const firing = firingOn(name);
  const time = timeText();
  const jobs = jobsOn(carpet.jobs, name, readingMs.value ?? nowMs());
  const { leftPx, widthPx } = past.value;
  // It must not extend beyond the edge of the page.
  const isFarRight = shown.leftPx > leftPx + widthPx * 0.75;
  const line = lineAt(carpet.layout, shown.host);
  return (
    <>
      {line !== undefined && (
        <div class="pointed-line" aria-hidden="true" style={{ top: px(line.topPx), height: px(line.heightPx) }} />
      )}
      <div
        class="popup host-card"
        data-by={shown.by}
        data-testid="host-card"
        data-side={isFarRight ? "left" : undefined}
        style={{ "--left": px(shown.leftPx), top: px(shown.topPx) }}
      >
        <p>
          <b>{shownHosts(name)}</b> {reading} <span class="quiet">{time}</span>
        </p>
        {jobs.slice(0, JOBS_MAX).map((job) => (
          <JobLine key={job.run} job={job} />
        ))}
        {jobs.length > JOBS_MAX && <p class="quiet">and {formatCount(jobs.length - JOBS_MAX)} more</p>}
        {firing.length > 0 && <p data-tone="critical">{firing.join(", ")}</p>}
        {shown.by === "touch" ? (
          <a class="button" href={linkToHost(carpet.cluster, name)}>
            Open {shownHosts(name)}
          </a>
        ) : (
          <p class="quiet">Click to open, Shift + click to compare</p>
        )}
      </div>
      <p class="hidden" aria-live="polite">
        {shown.by === "key" ? [name, reading, time, ...jobs.map(jobText), ...firing].join(", ") : ""}
      </p>
    </>
  );
}

const jobText = ({ id, name, user }: ShownJob) => `job ${id} ${name} by ${user}`;

function JobLine({ job }: { job: ShownJob }) {
  const used = hostsUsed(job);
  return (
    <>
      <p>
        Job {job.id} <b>{job.name}</b> {job.user}
      </p>
      {used !== undefined && used < job.hosts.length && <p data-tone="warning">{hostsUsedText(used, job)}</p>}
    </>
  );
}

/** Hosts selected with Shift + click, to compare them or to run a command on them. */
export function Collected({ cluster }: { cluster: string }) {
  const hosts = collected.value;
  const clear = () => {
    collected.value = new Set();
  };
  useEffect(() => clear, []);
  if (hosts.size === 0) return null;
  const list = foldHosts(hosts);
  return (
    <div class="collected popup" role="status" data-testid="collected">
      <span>
        <b>{plural(hosts.size, "host")}</b> <span class="quiet">{shownHosts(list)}</span>
      </span>
      <a class="button main" href={linkTo("/compare", { cluster, hosts: list })}>
        Compare
      </a>
      {may("run") && (
        <a class="button" href={linkTo("/run", { cluster, hosts: list })}>
          Run a command
        </a>
      )}
      <button type="button" class="link" onClick={clear}>
        Clear
      </button>
    </div>
  );
}
