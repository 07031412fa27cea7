/** The hosts at the selected time: the right column of the carpet. Each cell links to its host. */
import { computed } from "@preact/signals";
import { Component, Fragment } from "preact";
import { useMemo, useRef } from "preact/hooks";
import { linkToHost } from "../../../frame/address.js";
import { formatCount, plural } from "../../../text/numbers.js";
import { briefHosts } from "../../../text/shown-hosts.js";
import { px } from "../../../time/columns.jsx";
import { nowMs, readingMs } from "../../../time/time.js";
import { type Block, rackTitle } from "./blocks.js";
import { AllHosts } from "./carpet-head.jsx";
import { useCellColours } from "./cell-colours.js";
import { moveInBands } from "./cell-keys.js";
import { AWAY, DOWN, IDLE } from "./codes.js";
import type { Colours } from "./colours.js";
import type { Band } from "./layout.js";
import { collect, pointed } from "./pointed.js";
import { codesAtEnd, codesNow } from "./reading.js";
import type { Carpet } from "./use-carpet.js";
import "./cells.css";

const NO_LABELS: readonly string[] = [];
/** A placeholder that cannot be the name of a host. */
const NAME = "\u0001";

export function HostCells({ carpet, colours }: { carpet: Carpet; colours: Colours }) {
  const { cluster, hosts, layout } = carpet;
  // With one host per row there is room for its name. On a phone, cells are always large enough for a number.
  const hasText = layout.hasText || matchMedia("(max-width: 899px)").matches;
  const names = useMemo(() => (layout.columns === 1 ? hosts.map(briefHosts) : undefined), [hosts, layout]);
  const labels = names ?? (hasText ? carpet.labels : NO_LABELS);
  const box = useRef<HTMLDivElement>(null);
  const hostOf = (target: EventTarget | null) => {
    const cell = target instanceof Element ? target.closest<HTMLElement>("a[data-at]") : null;
    return cell === null ? undefined : { cell, host: Number(cell.dataset["at"]) };
  };
  const point = (event: Event, by: "pointer" | "key") => {
    const found = hostOf(event.target);
    const outer = box.current?.parentElement?.getBoundingClientRect();
    if (found === undefined || outer === undefined) return;
    const { left, top, height } = found.cell.getBoundingClientRect();
    pointed.value = { host: found.host, leftPx: left - outer.left, topPx: top - outer.top + height / 2, by };
  };
  const leave = () => {
    pointed.value = undefined;
  };
  const onKeyDown = (event: KeyboardEvent) => {
    const from = hostOf(event.target)?.host;
    if (from === undefined || event.altKey || event.metaKey) return;
    const to = moveInBands(event.key, event.ctrlKey, from, layout);
    if (to === undefined) return;
    event.preventDefault();
    box.current?.querySelector<HTMLElement>(`a[data-at="${to}"]`)?.focus();
  };
  useCellColours(box, carpet, colours);
  const sizes = { "--height": px(layout.heightPx), "--columns": String(layout.columns) };
  return (
    // biome-ignore lint/a11y/noStaticElementInteractions: the cells within are what is used
    <div
      ref={box}
      class="host-cells"
      data-listed={layout.columns === 1 ? "" : undefined}
      style={sizes}
      onPointerOver={(event) => event.pointerType === "mouse" && point(event, "pointer")}
      onPointerLeave={leave}
      onFocusIn={(event) => point(event, "key")}
      onFocusOut={leave}
      onKeyDown={onKeyDown}
      onClick={(event) => {
        const found = event.shiftKey ? hostOf(event.target) : undefined;
        if (found === undefined) return;
        // Otherwise the browser opens a new window.
        event.preventDefault();
        collect(hosts[found.host] ?? "");
      }}
    >
      <h2 class="on-phone">
        <AllHosts />
      </h2>
      {layout.bands.map((band, i) => (
        <Fragment key={band.rack}>
          <CellsTitle band={band} carpet={carpet} />
          <Cells {...{ band, hosts, labels }} isFirst={i === 0} link={linkToHost(cluster, NAME)} />
        </Fragment>
      ))}
    </div>
  );
}

/** On a phone, where the names of racks are far above. */
function CellsTitle({ band, carpet }: { band: Band; carpet: Carpet }) {
  return (
    <div class="cells-title">
      <h3>{rackTitle(band.rack)}</h3>
      <BandCountTexts {...useBandCounts(band, carpet, true)} />
    </div>
  );
}

interface CellsProps {
  readonly band: Band;
  readonly hosts: readonly string[];
  readonly labels: readonly string[];
  readonly isFirst: boolean;
  /** The link of every host, with NAME in place of its name. */
  readonly link: string;
}

/** A class only for shouldComponentUpdate: 1,000 cells are coloured without rendering them again. */
class Cells extends Component<CellsProps> {
  override shouldComponentUpdate(next: CellsProps): boolean {
    return (Object.keys(next) as (keyof CellsProps)[]).some((key) => next[key] !== this.props[key]);
  }

  override render({ band, hosts, labels, isFirst, link }: CellsProps) {
    const [start = "", end = ""] = link.split(encodeURIComponent(NAME));
    return (
      // biome-ignore lint/a11y/useSemanticElements: a fieldset is for fields
      <div
        class="cells"
        role="group"
        aria-label={rackTitle(band.rack)}
        style={{ top: px(band.topPx), "--band-height": px(band.heightPx), "--cell-px": px(band.cellPx) }}
      >
        {band.hosts.map((host, i) => (
          <a
            key={host}
            href={`${start}${encodeURIComponent(hosts[host] ?? "")}${end}`}
            // One stop for the tab key; arrows move within.
            tabIndex={isFirst && i === 0 ? 0 : -1}
            // People who use voice control say what they see, so the name begins with that.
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

/** @param isAtCursor false: always count at the end of the shown time */
export function useBandCounts({ hosts }: Block, carpet: Carpet, isAtCursor = false): BandCounts {
  const { codes, live } = carpet;
  const counts = useMemo(
    () =>
      computed(() => {
        const shown = hosts.map(isAtCursor ? codesNow(carpet) : codesAtEnd(carpet));
        return [DOWN, AWAY].map((wanted) => shown.filter((code) => code === wanted).length).join();
      }),
    [hosts, codes, live, isAtCursor],
  );
  // As a string, which stays the same as long as the numbers do.
  const [down = 0, away = 0] = counts.value.split(",").map(Number);
  return { down, away };
}

export function BandCountTexts({ down, away }: BandCounts) {
  return (
    <>
      {down > 0 && <p data-tone="critical">{formatCount(down)} down</p>}
      {away > 0 && <p>{formatCount(away)} in planned downtime</p>}
    </>
  );
}

/** Below the cells: how many jobs run at the selected time, and how many of their hosts are idle. */
export function HeldCounts({ carpet }: { carpet: Carpet }) {
  const { hosts, jobs, scale } = carpet;
  const timeMs = readingMs.value ?? nowMs();
  const running = jobs.filter(({ startMs, endMs }) => startMs <= timeMs && (endMs === 0 || endMs > timeMs));
  // The same as long as no job begins or ends.
  const held = useMemo(() => new Set(running.flatMap((job) => job.hosts)), [running.map(({ id }) => id).join()]);
  const codeOf = codesNow(carpet);
  let [allocated, idle, free, down] = [0, 0, 0, 0];
  for (const [i, host] of hosts.entries()) {
    const code = codeOf(i);
    if (code === DOWN || code === AWAY) down++;
    else if (held.has(host)) allocated++;
    else free++;
    if (code === IDLE) idle++;
  }
  // Hosts of missing jobs would be counted as free.
  if (readingMs.value === undefined ? !carpet.hasAllRunning : carpet.missingJobs !== "") return null;
  return (
    <p class="held-counts quiet" data-testid="held-counts">
      {plural(running.length, "job")}, {/* Other metrics than the load do not tell which hosts are idle. */}
      {scale.isPerCore
        ? `${plural(allocated, "host")} allocated, ${formatCount(idle)} idle`
        : `${plural(allocated, "host")} allocated`}
      {free > 0 && `, ${formatCount(free)} free`}
      {down > 0 && `, ${formatCount(down)} down`}
    </p>
  );
}
