/** Jobs among the lines of their hosts: a fine line where one begins or meets another, its name where it fits. */
import "./job-marks.css";
import { useMemo } from "preact/hooks";
import { isIdle } from "../../../../../core/jobs/allocation.js";
import { jobsOn, timeOf } from "../../../data/job-usage.js";
import { JobLink } from "../../../parts/job-link.jsx";
import { useTextWidth } from "../../../parts/use-text-width.js";
import { type Edges, edgesOf, past, px } from "../../../time/columns.jsx";
import { nowMs, readingMs } from "../../../time/time.js";
import { type Piece, piecesOf } from "./job-pieces.js";
import { pointed } from "./pointed.js";
import type { Carpet } from "./use-carpet.js";

/** Height of a line of text, and free space on both sides of it. */
const TEXT_PX = 16;
const AROUND_PX = 12;
/** Lower pieces would consist of edges only. */
const EDGE_PX = 4;

type Placed = Piece & Edges;

/** Filter first: a day of 1,000 hosts has tens of thousands of pieces, and few of them are drawn. */
function place(pieces: readonly Piece[]): Placed[] {
  return pieces.map((piece) => ({ ...piece, ...edgesOf(timeOf(piece.job)) })).filter(({ widthPx }) => widthPx > 0);
}

export function JobMarks({ carpet }: { carpet: Carpet }) {
  const { jobs, hosts, layout, scale } = carpet;
  const pieces = useMemo(() => piecesOf(jobs, hosts, layout), [jobs, hosts, layout]);
  const placed = place(pieces.filter(({ heightPx }) => heightPx >= EDGE_PX));
  const textPxOf = useTextWidth();
  return (
    <div class="job-marks">
      <svg width={past.value.widthPx} height={layout.heightPx} aria-hidden="true">
        <path d={placed.map(linesAround).join("")} />
        <PointedJob carpet={carpet} pieces={pieces} />
      </svg>
      {placed
        .filter(({ heightPx }) => heightPx >= TEXT_PX)
        .map((piece) => (
          <JobName key={`${piece.job.run} ${piece.topPx}`} {...piece} textPxOf={textPxOf} hasLoad={scale.isPerCore} />
        ))}
    </div>
  );
}

/** An edge on the left where the job begins, and one above unless it is on the first line of its rack. */
function linesAround({ topPx, heightPx, leftPx, widthPx, isCut, isFirst }: Placed): string {
  const [x, y] = [Math.round(leftPx) + 0.5, Math.round(topPx) + 0.5];
  return `${isCut ? "" : `M${x} ${y}v${Math.round(heightPx)}`}${isFirst ? "" : `M${x} ${y}h${Math.round(widthPx)}`}`;
}

interface NameProps extends Placed {
  /** The carpet shows the load: names of idle jobs have the colour of idle hosts. */
  readonly hasLoad: boolean;
  readonly textPxOf: (text: string) => number;
}

function JobName({ job, topPx, leftPx, widthPx, textPxOf, hasLoad }: NameProps) {
  const { name, user } = job;
  const roomPx = widthPx - AROUND_PX;
  if (roomPx < textPxOf(name)) return null;
  return (
    <JobLink
      job={job}
      // Not in the tab order: arrow keys read hosts here, and the jobs page lists all jobs.
      tabIndex={-1}
      draggable={false}
      data-testid="job-name"
      data-idle={hasLoad && isIdle(job) ? "" : undefined}
      style={{ left: px(leftPx + 6), top: px(topPx + 1) }}
    >
      <b>{name}</b>
      {roomPx >= textPxOf(`${name} ${user}`) && ` ${user}`}
    </JobLink>
  );
}

/** Outlines the job under the pointer. A component of its own, since it follows the cursor. */
function PointedJob({ carpet, pieces }: { carpet: Carpet; pieces: readonly Piece[] }) {
  const host = carpet.hosts[pointed.value?.host ?? -1];
  const [job] = host === undefined ? [] : jobsOn(carpet.jobs, host, readingMs.value ?? nowMs());
  return (
    <>
      {place(pieces.filter((piece) => piece.job === job)).map((piece) => (
        <rect
          key={piece.topPx}
          data-testid="pointed-job"
          x={piece.leftPx + 0.5}
          y={piece.topPx + 0.5}
          width={Math.max(1, piece.widthPx - 1)}
          height={Math.max(1, piece.heightPx - 1)}
          rx={2}
        />
      ))}
    </>
  );
}
