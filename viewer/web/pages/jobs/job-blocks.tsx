import type { ComponentChildren } from "preact";
import { useEffect, useMemo, useRef, useState } from "preact/hooks";
import { computeUsedFraction, isIdle } from "../../../../core/jobs/allocation.js";
import type { ShownJob } from "../../../api/jobs.js";
import { getJobSpan } from "../../data/job-usage.js";
import { JobLink } from "../../parts/job-link.jsx";
import { useTextWidth } from "../../parts/use-text-width.js";
import { plural } from "../../text/numbers.js";
import { computeEdges, type Edges, plotArea, px } from "../../time/columns.jsx";
import { view } from "../../time/time.js";
import { BLANK, IDLE, LEVELS, LOWEST_LEVEL } from "../cluster/carpet/codes.js";
import { useColours } from "../cluster/carpet/colours.js";
import { computeSegments, type Segment } from "../cluster/carpet/job-segments.js";
import type { Layout } from "../cluster/carpet/layout.js";
import { describeSilentHosts, type Silences } from "../cluster/carpet/silence.js";
import type { Allocation } from "./allocated-times.js";
import { formatFraction } from "./job-text.js";

interface Props {
  readonly jobs: readonly ShownJob[];
  readonly hosts: readonly string[];
  readonly layout: Layout;
  /** Allocations of unlisted jobs, which are painted in grey behind the listed jobs. */
  readonly unlisted: readonly Allocation[];
  readonly silent: Silences["silent"];
  /** Content drawn on top of the blocks. */
  readonly children: ComponentChildren;
}

type PlacedBlock<Job = ShownJob> = Segment<Job> & Edges;

/** Maximum number of blocks rendered as links. More DOM elements would slow the page down. */
const LINKS_MAX = 500;

/** Positions the blocks that fall within the visible range, making each at least a pixel wide. */
function placeBlocks<Job extends Allocation>(segments: readonly Segment<Job>[]): PlacedBlock<Job>[] {
  return segments.flatMap((segment) => {
    const edges = computeEdges(getJobSpan(segment.job));
    return edges.widthPx < 0 ? [] : [{ ...segment, ...edges, widthPx: Math.max(1, edges.widthPx) }];
  });
}

/** Leaves a gap before the next block if there is room. */
const withGap = (lengthPx: number) => (lengthPx >= 4 ? lengthPx - 1 : lengthPx);

/** How each arrow key moves the focus among the blocks. */
const KEY_STEPS: Readonly<Record<string, number>> = { ArrowRight: 1, ArrowDown: 1, ArrowLeft: -1, ArrowUp: -1 };

/**
 * Draws a block for each job on its hosts. Clicking a block opens the job. The largest blocks are labelled links, and
 * the rest are painted on a canvas.
 */
export function JobBlocks({ jobs, hosts, layout, unlisted, silent, children }: Props) {
  const { css, ink } = useColours();
  const measureText = useTextWidth();
  const box = useRef<HTMLDivElement>(null);
  const canvas = useRef<HTMLCanvasElement>(null);
  const [hovered, setHovered] = useState<PlacedBlock | undefined>(undefined);
  const segments = useMemo(() => computeSegments(jobs, hosts, layout), [jobs, hosts, layout]);
  const { widthPx } = plotArea.value;
  const [placed, links] = useMemo(() => {
    const all = placeBlocks(segments).sort((a, b) => b.widthPx * b.heightPx - a.widthPx * a.heightPx);
    return [all, all.slice(0, LINKS_MAX).sort((a, b) => a.topPx - b.topPx || a.leftPx - b.leftPx)];
  }, [segments, view.value, widthPx]);
  useEffect(() => {
    const context = canvas.current?.getContext("2d");
    if (!context) return;
    const style = getComputedStyle(context.canvas);
    Object.assign(context.canvas, { width: widthPx, height: layout.heightPx });
    const paint = ({ leftPx, topPx, widthPx, heightPx }: PlacedBlock<Allocation>, colour: string, shrink = withGap) => {
      context.fillStyle = colour;
      context.fillRect(Math.round(leftPx), topPx, shrink(Math.round(widthPx)), shrink(heightPx));
    };
    const grey = style.getPropertyValue("--unlisted");
    for (const segment of placeBlocks(computeSegments(unlisted, hosts, layout)))
      paint(segment, grey, (lengthPx) => lengthPx);
    // Clear the area behind the listed jobs, so that grey does not show through the gaps and look like another job.
    for (const { leftPx, topPx, widthPx, heightPx } of placed) context.clearRect(leftPx, topPx, widthPx, heightPx);
    const unknown = style.getPropertyValue("--unknown");
    for (const segment of placed.slice(LINKS_MAX)) paint(segment, css[getColourCode(segment.job)] || unknown);
  }, [placed, unlisted, css]);
  const onPointerMove = ({ clientX, clientY }: PointerEvent) => {
    const { left = 0, top = 0 } = box.current?.getBoundingClientRect() ?? {};
    const isWithin = (atPx: number, fromPx: number, lengthPx: number) => atPx >= fromPx && atPx < fromPx + lengthPx;
    setHovered(
      placed.findLast(
        (block) =>
          isWithin(clientX - left, block.leftPx, block.widthPx) && isWithin(clientY - top, block.topPx, block.heightPx),
      ),
    );
  };
  // A painted block becomes a link while it is under the pointer.
  const shown = hovered === undefined || placed.indexOf(hovered) < LINKS_MAX ? links : [...links, hovered];
  const first = links.find(({ job }) => !job.isHidden);
  const onKeyDown = (event: KeyboardEvent) => {
    const all = [...(box.current?.querySelectorAll<HTMLAnchorElement>("a[href]") ?? [])];
    const index = all.indexOf(event.target as HTMLAnchorElement);
    const delta = KEY_STEPS[event.key];
    if (delta === undefined || index < 0) return;
    event.preventDefault();
    all[Math.min(all.length - 1, Math.max(0, index + delta))]?.focus();
  };
  return (
    // biome-ignore lint/a11y/useSemanticElements: a fieldset is meant for form fields
    <div
      ref={box}
      class="past job-blocks"
      data-past=""
      data-testid="job-blocks"
      role="group"
      aria-label={["Jobs on their hosts", ...describeSilentHosts(silent)].join("; ")}
      style={{ height: px(layout.heightPx) }}
      onKeyDown={onKeyDown}
      onPointerMove={onPointerMove}
      onPointerLeave={() => setHovered(undefined)}
    >
      {layout.bands.map(({ rack, topPx, heightPx }) => (
        <i key={rack} class="job-ground" style={{ top: px(topPx), height: px(heightPx) }} />
      ))}
      <canvas ref={canvas} data-testid="painted-jobs" />
      {shown.map((segment) => {
        const { job, topPx } = segment;
        const code = getColourCode(job);
        return (
          <Block
            key={`${job.run} ${topPx}`}
            {...segment}
            colour={css[code] ?? ""}
            ink={ink[code] ?? ""}
            isHovered={job === hovered?.job}
            isTabStop={segment === first}
            measureText={measureText}
          />
        );
      })}
      {children}
    </div>
  );
}

/** Returns a job's colour code, using the same scale as host load in the carpet. */
function getColourCode(job: ShownJob): number {
  const usedFraction = computeUsedFraction(job);
  if (usedFraction === undefined) return BLANK;
  return isIdle(job) ? IDLE : LOWEST_LEVEL + Math.round(Math.min(1, usedFraction) * (LEVELS - 1));
}

interface BlockProps extends PlacedBlock {
  readonly colour: string;
  readonly ink: string;
  readonly isHovered: boolean;
  /** Whether this block is the tab stop. Arrow keys move between blocks. */
  readonly isTabStop: boolean;
  readonly measureText: (text: string) => number;
}

const TEXT_PX = 15;
const PADDING_PX = 12;

function Block(props: BlockProps) {
  const { job, topPx, heightPx, leftPx, widthPx, colour, ink, isHovered, isTabStop, measureText } = props;
  const { id, name, user, hosts } = job;
  const availablePx = heightPx < TEXT_PX ? 0 : widthPx - PADDING_PX;
  const hasName = availablePx >= measureText(name);
  const count = plural(hosts.length, "host");
  return (
    <JobLink
      class="job-block"
      job={job}
      title={`${id} ${name} ${user}, ${count}, ${formatFraction(computeUsedFraction(job))} used`}
      aria-label={hasName ? undefined : `${name} ${user}`}
      tabIndex={isTabStop ? 0 : -1}
      draggable={false}
      data-job={id}
      data-testid="job-block"
      data-pointed={isHovered ? "" : undefined}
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
          {availablePx >= measureText(`${name} ${user}`) && ` ${user}`}
        </>
      )}
    </JobLink>
  );
}
