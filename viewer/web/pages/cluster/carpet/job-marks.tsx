import "./job-marks.css";
import { useMemo } from "preact/hooks";
import { isIdle } from "../../../../../core/jobs/allocation.js";
import { findJobsOnHost, getJobSpan } from "../../../data/job-usage.js";
import { JobLink } from "../../../parts/job-link.jsx";
import { useTextWidth } from "../../../parts/use-text-width.js";
import { computeEdges, type Edges, plotArea, px } from "../../../time/columns.jsx";
import { nowMs, readingMs } from "../../../time/time.js";
import { hoveredHost } from "./hover.js";
import { computeSegments, type Segment } from "./job-segments.js";
import type { Carpet } from "./use-carpet.js";

/** Text line height, and total horizontal padding. */
const TEXT_PX = 16;
const PADDING_PX = 12;
/** Minimum segment size for drawing edges. A smaller segment would consist of nothing but edges. */
const EDGE_PX = 4;

type PlacedSegment = Segment & Edges;

/**
 * Positions segments on the time axis. Callers should filter the segments first: 1,000 hosts produce tens of thousands
 * per day, and few of them are drawn.
 */
function placeSegments(segments: readonly Segment[]): PlacedSegment[] {
  return segments
    .map((segment) => ({ ...segment, ...computeEdges(getJobSpan(segment.job)) }))
    .filter(({ widthPx }) => widthPx > 0);
}

/**
 * Marks jobs on their hosts' lines. Draws a thin edge where a job starts or borders another job, and shows the job name
 * if there is room.
 */
export function JobMarks({ carpet }: { carpet: Carpet }) {
  const { jobs, hosts, layout, scale } = carpet;
  const segments = useMemo(() => computeSegments(jobs, hosts, layout), [jobs, hosts, layout]);
  const placed = placeSegments(segments.filter(({ heightPx }) => heightPx >= EDGE_PX));
  const measureText = useTextWidth();
  return (
    <div class="job-marks">
      <svg width={plotArea.value.widthPx} height={layout.heightPx} aria-hidden="true">
        <path d={placed.map(formatEdgePath).join("")} />
        <HoveredJob carpet={carpet} segments={segments} />
      </svg>
      {placed
        .filter(({ heightPx }) => heightPx >= TEXT_PX)
        .map((segment) => (
          <JobName
            key={`${segment.job.run} ${segment.topPx}`}
            {...segment}
            measureText={measureText}
            hasLoad={scale.isPerCore}
          />
        ))}
    </div>
  );
}

/**
 * Returns the SVG path for a segment's edges: a left edge where the job starts, and a top edge unless the segment is on
 * its rack's first line.
 */
function formatEdgePath({ topPx, heightPx, leftPx, widthPx, isCut, isFirst }: PlacedSegment): string {
  const [x, y] = [Math.round(leftPx) + 0.5, Math.round(topPx) + 0.5];
  return `${isCut ? "" : `M${x} ${y}v${Math.round(heightPx)}`}${isFirst ? "" : `M${x} ${y}h${Math.round(widthPx)}`}`;
}

interface NameProps extends PlacedSegment {
  /** Whether the carpet shows a load metric, in which case idle jobs' names are drawn in the idle colour. */
  readonly hasLoad: boolean;
  readonly measureText: (text: string) => number;
}

function JobName({ job, topPx, leftPx, widthPx, measureText, hasLoad }: NameProps) {
  const { name, user } = job;
  const roomPx = widthPx - PADDING_PX;
  if (roomPx < measureText(name)) return null;
  return (
    <JobLink
      job={job}
      // Exclude the link from the tab order: arrow keys step through the hosts here, and the jobs page lists all jobs.
      tabIndex={-1}
      draggable={false}
      data-testid="job-name"
      data-idle={hasLoad && isIdle(job) ? "" : undefined}
      style={{ left: px(leftPx + 6), top: px(topPx + 1) }}
    >
      <b>{name}</b>
      {roomPx >= measureText(`${name} ${user}`) && ` ${user}`}
    </JobLink>
  );
}

/** Outlines the hovered job. This is a separate component because it re-renders as the cursor moves. */
function HoveredJob({ carpet, segments }: { carpet: Carpet; segments: readonly Segment[] }) {
  const host = carpet.hosts[hoveredHost.value?.host ?? -1];
  const [job] = host === undefined ? [] : findJobsOnHost(carpet.jobs, host, readingMs.value ?? nowMs());
  return (
    <>
      {placeSegments(segments.filter((segment) => segment.job === job)).map((segment) => (
        <rect
          key={segment.topPx}
          data-testid="pointed-job"
          x={segment.leftPx + 0.5}
          y={segment.topPx + 0.5}
          width={Math.max(1, segment.widthPx - 1)}
          height={Math.max(1, segment.heightPx - 1)}
          rx={2}
        />
      ))}
    </>
  );
}
