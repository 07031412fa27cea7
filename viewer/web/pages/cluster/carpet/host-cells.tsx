/** The carpet's right column and its associated host counts. */
import { computed } from "@preact/signals";
import { Component, Fragment } from "preact";
import { useMemo, useRef } from "preact/hooks";
import { linkToHost } from "../../../frame/address.js";
import { formatCount, plural } from "../../../text/numbers.js";
import { abbreviateHosts } from "../../../text/shown-hosts.js";
import { px } from "../../../time/columns.jsx";
import { nowMs, readingMs } from "../../../time/time.js";
import { type Block, formatRackTitle } from "./blocks.js";
import { AllHostsTitle } from "./carpet-head.jsx";
import { useCellColours } from "./cell-colours.js";
import { moveInBands } from "./cell-keys.js";
import { DOWN, IDLE, PLANNED_DOWN } from "./codes.js";
import type { Colours } from "./colours.js";
import { hoveredHost, toggleHostSelection } from "./hover.js";
import type { Band } from "./layout.js";
import { getCodesAtCursor, getCodesAtEnd } from "./reading.js";
import type { Carpet } from "./use-carpet.js";
import "./cells.css";

const NO_LABELS: readonly string[] = [];
/** A placeholder that can never be a valid host name. */
const HOST_PLACEHOLDER = "\u0001";

/** Shows one cell per host at the selected time. Each cell links to its host. */
export function HostCells({ carpet, colours }: { carpet: Carpet; colours: Colours }) {
  const { cluster, hosts, layout } = carpet;
  // With one host per row there is room for its name. On a phone, cells are always large enough for a number.
  const hasText = layout.hasText || matchMedia("(max-width: 899px)").matches;
  const names = useMemo(() => (layout.columns === 1 ? hosts.map(abbreviateHosts) : undefined), [hosts, layout]);
  const labels = names ?? (hasText ? carpet.labels : NO_LABELS);
  const box = useRef<HTMLDivElement>(null);
  const findCell = (target: EventTarget | null) => {
    const cell = target instanceof Element ? target.closest<HTMLElement>("a[data-at]") : null;
    return cell === null ? undefined : { cell, host: Number(cell.dataset["at"]) };
  };
  const highlightCell = (event: Event, by: "pointer" | "key") => {
    const hit = findCell(event.target);
    const outer = box.current?.parentElement?.getBoundingClientRect();
    if (hit === undefined || outer === undefined) return;
    const { left, top, height } = hit.cell.getBoundingClientRect();
    hoveredHost.value = { host: hit.host, leftPx: left - outer.left, topPx: top - outer.top + height / 2, by };
  };
  const leave = () => {
    hoveredHost.value = undefined;
  };
  const onKeyDown = (event: KeyboardEvent) => {
    const from = findCell(event.target)?.host;
    if (from === undefined || event.altKey || event.metaKey) return;
    const to = moveInBands(event.key, event.ctrlKey, from, layout);
    if (to === undefined) return;
    event.preventDefault();
    box.current?.querySelector<HTMLElement>(`a[data-at="${to}"]`)?.focus();
  };
  useCellColours(box, carpet, colours);
  const sizes = { "--height": px(layout.heightPx), "--columns": String(layout.columns) };
  return (
    // biome-ignore lint/a11y/noStaticElementInteractions: the interactive elements are the cells inside
    <div
      ref={box}
      class="host-cells"
      data-listed={layout.columns === 1 ? "" : undefined}
      style={sizes}
      onPointerOver={(event) => event.pointerType === "mouse" && highlightCell(event, "pointer")}
      onPointerLeave={leave}
      onFocusIn={(event) => highlightCell(event, "key")}
      onFocusOut={leave}
      onKeyDown={onKeyDown}
      onClick={(event) => {
        const hit = event.shiftKey ? findCell(event.target) : undefined;
        if (hit === undefined) return;
        // Prevent the browser from opening a new window.
        event.preventDefault();
        toggleHostSelection(hosts[hit.host] ?? "");
      }}
    >
      <h2 class="on-phone">
        <AllHostsTitle />
      </h2>
      {layout.bands.map((band, i) => (
        <Fragment key={band.rack}>
          <CellsTitle band={band} carpet={carpet} />
          <Cells
            band={band}
            hosts={hosts}
            labels={labels}
            isFirst={i === 0}
            link={linkToHost(cluster, HOST_PLACEHOLDER)}
          />
        </Fragment>
      ))}
    </div>
  );
}

/** The heading above a rack's cells on a phone, where the carpet's rack names are too far away. */
function CellsTitle({ band, carpet }: { band: Band; carpet: Carpet }) {
  return (
    <div class="cells-title">
      <h3>{formatRackTitle(band.rack)}</h3>
      <BandCountLabels {...useBandCounts(band, carpet, true)} />
    </div>
  );
}

interface CellsProps {
  readonly band: Band;
  readonly hosts: readonly string[];
  readonly labels: readonly string[];
  readonly isFirst: boolean;
  /** The link template for all hosts, with HOST_PLACEHOLDER in place of the host name. */
  readonly link: string;
}

/**
 * The cells of one rack. This is a class component because it needs shouldComponentUpdate to colour 1,000 cells without
 * re-rendering them.
 */
class Cells extends Component<CellsProps> {
  override shouldComponentUpdate(next: CellsProps): boolean {
    return (Object.keys(next) as (keyof CellsProps)[]).some((key) => next[key] !== this.props[key]);
  }

  override render({ band, hosts, labels, isFirst, link }: CellsProps) {
    const [start = "", end = ""] = link.split(encodeURIComponent(HOST_PLACEHOLDER));
    return (
      // biome-ignore lint/a11y/useSemanticElements: a fieldset is for fields
      <div
        class="cells"
        role="group"
        aria-label={formatRackTitle(band.rack)}
        style={{ top: px(band.topPx), "--band-height": px(band.heightPx), "--cell-px": px(band.cellPx) }}
      >
        {band.hosts.map((host, i) => (
          <a
            key={host}
            href={`${start}${encodeURIComponent(hosts[host] ?? "")}${end}`}
            // The cells form a single tab stop; arrow keys move between them.
            tabIndex={isFirst && i === 0 ? 0 : -1}
            // Voice control users speak the label that they see, so the accessible name starts with the visible label.
            aria-label={[...new Set([labels[host] ?? hosts[host], hosts[host]])].join(", ")}
            data-at={host}
            data-testid="host-cell"
          >
            {labels[host]}
          </a>
        ))}
      </div>
    );
  }
}

interface BandCounts {
  readonly down: number;
  readonly away: number;
}

/**
 * Counts the hosts in a band that are down, and those in planned downtime.
 * @param isAtCursor if false, always counts at the end of the visible range
 */
export function useBandCounts({ hosts }: Block, carpet: Carpet, isAtCursor = false): BandCounts {
  const { codes, live } = carpet;
  const counts = useMemo(
    () =>
      computed(() => {
        const shown = hosts.map(isAtCursor ? getCodesAtCursor(carpet) : getCodesAtEnd(carpet));
        return [DOWN, PLANNED_DOWN].map((wanted) => shown.filter((code) => code === wanted).length).join();
      }),
    [hosts, codes, live, isAtCursor],
  );
  // The counts are encoded as a string so that the signal changes only when the numbers do.
  const [down = 0, away = 0] = counts.value.split(",").map(Number);
  return { down, away };
}

/** Shows how many hosts in a band are down or in planned downtime, omitting counts of zero. */
export function BandCountLabels({ down, away }: BandCounts) {
  return (
    <>
      {down > 0 && <p data-tone="critical">{formatCount(down)} down</p>}
      {away > 0 && <p>{formatCount(away)} in planned downtime</p>}
    </>
  );
}

/** Shows, below the cells, how many jobs are running at the selected time and how many of their hosts are idle. */
export function AllocationCounts({ carpet }: { carpet: Carpet }) {
  const { hosts, jobs, scale } = carpet;
  const timeMs = readingMs.value ?? nowMs();
  const running = jobs.filter(({ startMs, endMs }) => startMs <= timeMs && (endMs === 0 || endMs > timeMs));
  // The set is reused until a job starts or ends.
  const allocatedHosts = useMemo(
    () => new Set(running.flatMap((job) => job.hosts)),
    [running.map(({ id }) => id).join()],
  );
  const getCode = getCodesAtCursor(carpet);
  let [allocated, idle, free, down] = [0, 0, 0, 0];
  for (const [i, host] of hosts.entries()) {
    const code = getCode(i);
    if (code === DOWN || code === PLANNED_DOWN) down++;
    else if (allocatedHosts.has(host)) allocated++;
    else free++;
    if (code === IDLE) idle++;
  }
  // Skip the counts if the job list is incomplete, because the hosts of the missing jobs would be counted as free.
  if (readingMs.value === undefined ? !carpet.hasAllRunning : carpet.missingJobs !== "") return null;
  return (
    <p class="held-counts quiet" data-testid="held-counts">
      {plural(running.length, "job")}, {/* Only load metrics indicate which hosts are idle. */}
      {scale.isPerCore
        ? `${plural(allocated, "host")} allocated, ${formatCount(idle)} idle`
        : `${plural(allocated, "host")} allocated`}
      {free > 0 && `, ${formatCount(free)} free`}
      {down > 0 && `, ${formatCount(down)} down`}
    </p>
  );
}
