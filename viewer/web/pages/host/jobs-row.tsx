import { useMemo } from "preact/hooks";
import { computeRunTimeMs } from "../../../../core/jobs/allocation.js";
import type { ShownJob } from "../../../api/jobs.js";
import { findJobsOnHost, getJobSpan } from "../../data/job-usage.js";
import { linkTo } from "../../frame/address.js";
import { JobLink } from "../../parts/job-link.jsx";
import { formatCount, plural } from "../../text/numbers.js";
import { computeEdges, plotArea, px, Row } from "../../time/columns.jsx";
import { formatAge, formatTime } from "../../time/format.js";
import { nowMs, readingMs } from "../../time/time.js";
import { assignJobLanes } from "./job-lanes.js";
import "./jobs-row.css";

const LANES_MAX = 3;
const LANE_PX = 22;

interface Props {
  readonly cluster: string;
  readonly host: string;
  readonly jobs: readonly ShownJob[];
}

/** Shows a host's jobs as bars on the time axis. */
export function JobsRow({ cluster, host, jobs }: Props) {
  const lanes = useMemo(() => assignJobLanes(jobs), [jobs]);
  const hidden = lanes.slice(LANES_MAX).reduce((sum, lane) => sum + lane.length, 0);
  return (
    <Row
      title="Jobs"
      detail={
        hidden === 0 ? undefined : <a href={linkTo("/jobs", { cluster, find: host })}>{formatCount(hidden)} more</a>
      }
      kind="jobs"
      testId="host-jobs"
      heightPx={Math.min(lanes.length, LANES_MAX) * LANE_PX}
      reading={<JobsAtCursor host={host} jobs={jobs} />}
    >
      {lanes
        .slice(0, LANES_MAX)
        .flatMap((lane, i) => lane.map((job) => <JobBar key={job.run} job={job} topPx={i * LANE_PX} />))}
    </Row>
  );
}

/** Minimum bar width needed to show text. */
const TEXT_PX_MIN = 24;

function JobBar({ job, topPx }: { job: ShownJob; topPx: number }) {
  const { id, name, user, hosts } = job;
  // The signal is read here so that the bar is redrawn when the width changes.
  const { leftPx, widthPx } = plotArea.value.widthPx > 0 ? computeEdges(getJobSpan(job)) : { leftPx: 0, widthPx: 0 };
  if (widthPx <= 0) return null;
  const details = [id, user, plural(hosts.length, "host")].join(" · ");
  return (
    <JobLink
      class="host-job cut"
      job={job}
      title={`${name} ${details}`}
      aria-label={`${name} ${details}`}
      draggable={false}
      style={{ left: px(leftPx), top: px(topPx), width: px(Math.max(2, widthPx - 1)) }}
    >
      {widthPx >= TEXT_PX_MIN && (
        <span>
          <b>{name}</b> {details}
        </span>
      )}
    </JobLink>
  );
}

function JobsAtCursor({ host, jobs }: Pick<Props, "host" | "jobs">) {
  const timeMs = readingMs.value ?? nowMs();
  const [first, ...others] = findJobsOnHost(jobs, host, timeMs);
  if (first === undefined) return <p class="quiet">No job</p>;
  return (
    <p class="quiet">
      <JobLink job={first}>{first.id}</JobLink> since {formatTime(first.startMs, timeMs)},{" "}
      {formatAge(computeRunTimeMs({ ...first, endMs: 0 }, timeMs))}
      {others.length > 0 && `, and ${formatCount(others.length)} more`}
    </p>
  );
}
