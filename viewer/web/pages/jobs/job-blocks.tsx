/** A block for each job on its hosts: a click opens it. The largest are links with names; the rest are painted. */
import type { ComponentChildren } from "preact";
import { useEffect, useMemo, useRef, useState } from "preact/hooks";
import { isIdle, usedShare } from "../../../../core/jobs/allocation.js";
import type { ShownJob } from "../../../api/jobs.js";
import { timeOf } from "../../data/job-usage.js";
import { JobLink } from "../../parts/job-link.jsx";
import { useTextWidth } from "../../parts/use-text-width.js";
import { plural } from "../../text/numbers.js";
import { type Edges, edgesOf, past, px } from "../../time/columns.jsx";
import { view } from "../../time/time.js";
import { BLANK, IDLE, LEVELS, LOWEST } from "../cluster/carpet/codes.js";
import { useColours } from "../cluster/carpet/colours.js";
import { type Piece, piecesOf } from "../cluster/carpet/job-pieces.js";
import type { Layout } from "../cluster/carpet/layout.js";
import { type Silences, silenceTexts } from "../cluster/carpet/silence.js";
import type { Allocated } from "./allocated-times.js";
import { shareText } from "./job-text.js";

interface Props {
  readonly jobs: readonly ShownJob[];
  readonly hosts: readonly string[];
  readonly layout: Layout;
  /** Painted in grey below the jobs. */
  readonly unlisted: readonly Allocated[];
  readonly silent: Silences["silent"];
  /** Drawn over the blocks. */
  readonly children: ComponentChildren;
}

type Placed<Job = ShownJob> = Piece<Job> & Edges;

/** More elements would make the page slow. */
const LINKS_MAX = 500;

/** @returns the pieces in the shown time, each at least a pixel wide */
function placedOf<Job extends Allocated>(pieces: readonly Piece<Job>[]): Placed<Job>[] {
  return pieces.flatMap((piece) => {
    const edges = edgesOf(timeOf(piece.job));
    return edges.widthPx < 0 ? [] : [{ ...piece, ...edges, widthPx: Math.max(1, edges.widthPx) }];
  });
}

/** Leaves a gap to the next block, if there is room for it. */
const withGap = (lengthPx: number) => (lengthPx >= 4 ? lengthPx - 1 : lengthPx);

/** Steps of the arrow keys among the blocks. */
const STEPS: Readonly<Record<string, number>> = { ArrowRight: 1, ArrowDown: 1, ArrowLeft: -1, ArrowUp: -1 };

export function JobBlocks({ jobs, hosts, layout, unlisted, silent, children }: Props) {
  const { css, ink } = useColours();
  const textPxOf = useTextWidth();
  const box = useRef<HTMLDivElement>(null);
  const canvas = useRef<HTMLCanvasElement>(null);
  const [pointed, point] = useState<Placed | undefined>(undefined);
  const pieces = useMemo(() => piecesOf(jobs, hosts, layout), [jobs, hosts, layout]);
  const { widthPx } = past.value;
  const [placed, links] = useMemo(() => {
    const all = placedOf(pieces).sort((a, b) => b.widthPx * b.heightPx - a.widthPx * a.heightPx);
    return [all, all.slice(0, LINKS_MAX).sort((a, b) => a.topPx - b.topPx || a.leftPx - b.leftPx)];
  }, [pieces, view.value, widthPx]);
  useEffect(() => {
    const context = canvas.current?.getContext("2d");
    if (!context) return;
    const style = getComputedStyle(context.canvas);
    Object.assign(context.canvas, { width: widthPx, height: layout.heightPx });
    const paint = ({ leftPx, topPx, widthPx, heightPx }: Placed<Allocated>, colour: string, shrink = withGap) => {
      context.fillStyle = colour;
      context.fillRect(Math.round(leftPx), topPx, shrink(Math.round(widthPx)), shrink(heightPx));
    };
    const grey = style.getPropertyValue("--unlisted");
    for (const piece of placedOf(piecesOf(unlisted, hosts, layout))) paint(piece, grey, (lengthPx) => lengthPx);
    // Gaps between listed jobs must not look like other jobs.
    for (const { leftPx, topPx, widthPx, heightPx } of placed) context.clearRect(leftPx, topPx, widthPx, heightPx);
    const unknown = style.getPropertyValue("--unknown");
    for (const piece of placed.slice(LINKS_MAX)) paint(piece, css[codeOf(piece.job)] || unknown);
  }, [placed, unlisted, css]);
  const onPointerMove = ({ clientX, clientY }: PointerEvent) => {
    const { left = 0, top = 0 } = box.current?.getBoundingClientRect() ?? {};
    const isAt = (atPx: number, fromPx: number, lengthPx: number) => atPx >= fromPx && atPx < fromPx + lengthPx;
    point(
      placed.findLast(
        (one) => isAt(clientX - left, one.leftPx, one.widthPx) && isAt(clientY - top, one.topPx, one.heightPx),
      ),
    );
  };
  // A painted block becomes a link while it is under the pointer.
  const shown = pointed === undefined || placed.indexOf(pointed) < LINKS_MAX ? links : [...links, pointed];
  const first = links.find(({ job }) => !job.isHidden);
  const onKeyDown = (event: KeyboardEvent) => {
    const all = [...(box.current?.querySelectorAll<HTMLAnchorElement>("a[href]") ?? [])];
    const at = all.indexOf(event.target as HTMLAnchorElement);
    const by = STEPS[event.key];
    if (by === undefined || at < 0) return;
    event.preventDefault();
    all[Math.min(all.length - 1, Math.max(0, at + by))]?.focus();
  };
  return (
    // biome-ignore lint/a11y/useSemanticElements: a fieldset is for fields
    <div
      ref={box}
      class="past job-blocks"
      data-past=""
      data-testid="job-blocks"
      role="group"
      aria-label={["Jobs on their hosts", ...silenceTexts(silent)].join("; ")}
      style={{ height: px(layout.heightPx) }}
      onKeyDown={onKeyDown}
      onPointerMove={onPointerMove}
      onPointerLeave={() => point(undefined)}
    >
      {layout.bands.map(({ rack, topPx, heightPx }) => (
        <i key={rack} class="job-ground" style={{ top: px(topPx), height: px(heightPx) }} />
      ))}
      <canvas ref={canvas} data-testid="painted-jobs" />
      {shown.map((piece) => {
        const { job, topPx } = piece;
        const code = codeOf(job);
        return (
          <Block
            key={`${job.run} ${topPx}`}
            {...piece}
            colour={css[code] ?? ""}
            ink={ink[code] ?? ""}
            isPointed={job === pointed?.job}
            isStop={piece === first}
            textPxOf={textPxOf}
          />
        );
      })}
      {children}
    </div>
  );
}

/** The same colour as for the load of a host in the carpet. */
function codeOf(job: ShownJob): number {
  const share = usedShare(job);
  if (share === undefined) return BLANK;
  return isIdle(job) ? IDLE : LOWEST + Math.round(Math.min(1, share) * (LEVELS - 1));
}

interface BlockProps extends Placed {
  readonly colour: string;
  readonly ink: string;
  readonly isPointed: boolean;
  /** The tab key stops here; arrows move between blocks. */
  readonly isStop: boolean;
  readonly textPxOf: (text: string) => number;
}

const TEXT_PX = 15;
const AROUND_PX = 12;

function Block(props: BlockProps) {
  const { job, topPx, heightPx, leftPx, widthPx, colour, ink, isPointed, isStop, textPxOf } = props;
  const { id, name, user, hosts } = job;
  const roomPx = heightPx < TEXT_PX ? 0 : widthPx - AROUND_PX;
  const hasName = roomPx >= textPxOf(name);
  const count = plural(hosts.length, "host");
  return (
    <JobLink
      class="job-block"
      job={job}
      title={`${id} ${name} ${user}, ${count}, ${shareText(usedShare(job))} used`}
      aria-label={hasName ? undefined : `${name} ${user}`}
      tabIndex={isStop ? 0 : -1}
      draggable={false}
      data-job={id}
      data-testid="job-block"
      data-pointed={isPointed ? "" : undefined}
      data-unknown={colour === "" ? "" : undefined}
      style={{
        left: px(leftPx),
        top: px(topPx),
        backgroundColor: colour,
        color: ink,
        width: px(withGap(widthPx)),
        height: px(withGap(heightPx)),
      }}
    >
      {hasName && (
        <>
          <b>{name}</b>
          {roomPx >= textPxOf(`${name} ${user}`) && ` ${user}`}
        </>
      )}
    </JobLink>
  );
}
