/** The carpet's popups: details of the hovered host, and the current host selection. */
import { useEffect } from "preact/hooks";
import { countUsedHosts } from "../../../../../core/jobs/allocation.js";
import { foldHosts } from "../../../../../core/model/hosts/host-list.js";
import type { ShownJob } from "../../../../api/jobs.js";
import { findJobsOnHost, formatHostsUsed } from "../../../data/job-usage.js";
import { hasPermission } from "../../../data/me.js";
import { linkTo, linkToHost } from "../../../frame/address.js";
import { formatCount, plural } from "../../../text/numbers.js";
import { shortenHosts } from "../../../text/shown-hosts.js";
import { plotArea, px } from "../../../time/columns.jsx";
import { nowMs, readingMs } from "../../../time/time.js";
import { hoveredHost, selectedHosts } from "./hover.js";
import { findHostLine } from "./layout.js";
import { formatHostReading, formatSelectedTime, listFiringTriggers } from "./reading.js";
import type { Carpet } from "./use-carpet.js";
import "./hover.css";

/** Maximum number of jobs listed; a host may have a job on every core. */
const JOBS_MAX = 3;

/** Shows the hovered host's value, jobs and alerts, and announces them to screen readers during keyboard navigation. */
export function HostCard({ carpet }: { carpet: Carpet }) {
  const shown = hoveredHost.value;
  const name = carpet.hosts[shown?.host ?? -1];
  if (shown === undefined || name === undefined) return <p class="hidden" aria-live="polite" />;
  const reading = formatHostReading(carpet, shown.host);
  const firing = listFiringTriggers(name);
  const time = formatSelectedTime();
  const jobs = findJobsOnHost(carpet.jobs, name, readingMs.value ?? nowMs());
  const { leftPx, widthPx } = plotArea.value;
  // The card must not extend beyond the edge of the page.
  const isFarRight = shown.leftPx > leftPx + widthPx * 0.75;
  const line = findHostLine(carpet.layout, shown.host);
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
          <b>{shortenHosts(name)}</b> {reading} <span class="quiet">{time}</span>
        </p>
        {jobs.slice(0, JOBS_MAX).map((job) => (
          <JobLine key={job.run} job={job} />
        ))}
        {jobs.length > JOBS_MAX && <p class="quiet">and {formatCount(jobs.length - JOBS_MAX)} more</p>}
        {firing.length > 0 && <p data-tone="critical">{firing.join(", ")}</p>}
        {shown.by === "touch" ? (
          <a class="button" href={linkToHost(carpet.cluster, name)}>
            Open {shortenHosts(name)}
          </a>
        ) : (
          <p class="quiet">Click to open, Shift + click to compare</p>
        )}
      </div>
      <p class="hidden" aria-live="polite">
        {shown.by === "key" ? [name, reading, time, ...jobs.map(formatJob), ...firing].join(", ") : ""}
      </p>
    </>
  );
}

const formatJob = ({ id, name, user }: ShownJob) => `job ${id} ${name} by ${user}`;

function JobLine({ job }: { job: ShownJob }) {
  const used = countUsedHosts(job);
  return (
    <>
      <p>
        Job {job.id} <b>{job.name}</b> {job.user}
      </p>
      {used !== undefined && used < job.hosts.length && <p data-tone="warning">{formatHostsUsed(used, job)}</p>}
    </>
  );
}

/** Shows the hosts selected with Shift + click, with links to compare them or run a command on them. */
export function HostSelectionBar({ cluster }: { cluster: string }) {
  const hosts = selectedHosts.value;
  const clear = () => {
    selectedHosts.value = new Set();
  };
  useEffect(() => clear, []);
  if (hosts.size === 0) return null;
  const list = foldHosts(hosts);
  return (
    <div class="collected popup" role="status" data-testid="collected">
      <span>
        <b>{plural(hosts.size, "host")}</b> <span class="quiet">{shortenHosts(list)}</span>
      </span>
      <a class="button main" href={linkTo("/compare", { cluster, hosts: list })}>
        Compare
      </a>
      {hasPermission("run") && (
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
