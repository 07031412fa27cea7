import { useEffect, useRef, useState } from "preact/hooks";
import { formatValue } from "../../../../../core/chart/units.js";
import { linkToHost, navigate } from "../../../frame/address.js";
import { Pending } from "../../../parts/pending.jsx";
import { plural } from "../../../text/numbers.js";
import { plotArea, px, pxToTime, timeToPx } from "../../../time/columns.jsx";
import { formatTime } from "../../../time/format.js";
import { cursorMs, pinTime, view } from "../../../time/time.js";
import type { Colours } from "./colours.js";
import { FiringMarks } from "./firing-marks.jsx";
import { hoveredHost, toggleHostSelection } from "./hover.js";
import { JobMarks } from "./job-marks.jsx";
import { findHostAt, findHostLine } from "./layout.js";
import { describeSilentHosts } from "./silence.js";
import { useCanvas } from "./use-canvas.js";
import type { Carpet } from "./use-carpet.js";

const SUMMARY_DELAY_MS = 500;

/**
 * Draws the history of all hosts on one canvas. A click opens the host at that time; arrow keys step through the
 * values.
 */
export function CarpetHistory({ carpet, colours }: { carpet: Carpet; colours: Colours }) {
  const { cluster, hosts, layout, error, retry, history } = carpet;
  const canvas = useCanvas(carpet, colours);
  const isTouch = useRef(false);
  const [summary, setSummary] = useState("");
  useEffect(() => {
    // Defer the summary, because it reads every value and rendering takes priority.
    const timer = setTimeout(() => setSummary(formatSummary(carpet)), SUMMARY_DELAY_MS);
    return () => clearTimeout(timer);
  }, [history, hosts]);

  const locatePointer = (event: MouseEvent) => {
    const box = (event.currentTarget as Element).getBoundingClientRect();
    const [leftPx, topPx] = [event.clientX - box.left, event.clientY - box.top];
    return { host: findHostAt(layout, topPx), leftPx, topPx };
  };
  const onPointerMove = (event: PointerEvent) => {
    isTouch.current = event.pointerType === "touch";
    const { host, leftPx, topPx } = locatePointer(event);
    const by = isTouch.current ? "touch" : "pointer";
    hoveredHost.value = host === undefined ? undefined : { host, leftPx: plotArea.value.leftPx + leftPx, topPx, by };
  };
  const onClick = (event: MouseEvent) => {
    // Job names are links, so leave those clicks to the browser.
    if (event.target instanceof Element && event.target.closest("a") !== null) return;
    const { host, leftPx } = locatePointer(event);
    const name = hosts[host ?? -1];
    if (name === undefined) return;
    const timeMs = pxToTime(leftPx);
    if (event.shiftKey) toggleHostSelection(name);
    else if (isTouch.current) pinTime(timeMs);
    else open(linkToHost(cluster, name, { at: String(Math.round(timeMs / 1_000)) }), event.ctrlKey || event.metaKey);
  };

  const order = layout.bands.flatMap((band) => band.hosts);
  const onKeyDown = (event: KeyboardEvent) => {
    const { key, shiftKey } = event;
    const index = order.indexOf(hoveredHost.value?.host ?? -1);
    const by = (shiftKey ? 10 : 1) * (key === "ArrowUp" || key === "ArrowLeft" ? -1 : 1);
    if (key === "ArrowUp" || key === "ArrowDown")
      highlightHost(order[Math.min(order.length - 1, Math.max(0, index + by))] ?? 0);
    else if (key === "ArrowLeft" || key === "ArrowRight") {
      const { fromMs, toMs } = view.value;
      const timeMs = (cursorMs.value ?? toMs) + by * (history?.stepMs ?? 0);
      pinTime(Math.min(toMs, Math.max(fromMs, timeMs)));
      highlightHost(order[Math.max(0, index)] ?? 0);
    } else if (key === "Enter" && index >= 0) navigate(linkToHost(cluster, hosts[order[index] ?? 0] ?? ""));
    else return;
    event.preventDefault();
  };
  const highlightHost = (host: number) => {
    const leftPx = plotArea.value.leftPx + timeToPx(cursorMs.value ?? view.value.toMs);
    hoveredHost.value = { host, leftPx, topPx: findHostLine(layout, host)?.topPx ?? 0, by: "key" };
  };

  return (
    <div
      class="past carpet-past"
      data-past=""
      data-opens=""
      data-testid="carpet"
      role="application"
      aria-label={summary}
      // biome-ignore lint/a11y/noNoninteractiveTabindex: arrow keys step through the values
      tabIndex={0}
      style={{ height: px(layout.heightPx) }}
      onPointerMove={onPointerMove}
      onPointerDown={onPointerMove}
      onPointerLeave={() => {
        if (!isTouch.current) hoveredHost.value = undefined;
      }}
      onClick={onClick}
      onKeyDown={onKeyDown}
      onBlur={() => {
        if (hoveredHost.peek()?.by === "key") hoveredHost.value = undefined;
      }}
    >
      <canvas ref={canvas} />
      {carpet.jobs.length > 0 && <JobMarks carpet={carpet} />}
      <FiringMarks carpet={carpet} />
      {history === undefined && <Pending class="strip-note" error={error} retry={retry} />}
    </div>
  );
}

function open(href: string, inNewTab: boolean): void {
  if (inNewTab) window.open(href, "_blank", "noopener");
  else navigate(href);
}

/**
 * Summarises the carpet for screen readers: the metric, the time range, the average and highest values, and how many
 * hosts were down.
 */
function formatSummary({ hosts, metric, units, history }: Carpet): string {
  const { fromMs, toMs } = view.peek();
  const time = `${formatTime(fromMs)} – ${formatTime(toMs)}`;
  const name = `${metric} of ${plural(hosts.length, "host")}`;
  if (history === undefined) return `${name}, ${time}`;
  let [sum, count, maxValue, maxHost] = [0, 0, Number.NEGATIVE_INFINITY, ""];
  for (const [host, values] of history.values.entries()) {
    for (const value of values ?? []) {
      if (value === null) continue;
      sum += value;
      count++;
      if (value > maxValue) [maxValue, maxHost] = [value, hosts[host] ?? ""];
    }
  }
  const parts = [
    count === 0
      ? "no values"
      : `average ${formatValue(sum / count, units)}, highest ${formatValue(maxValue, units)} on ${maxHost}`,
    ...describeSilentHosts(history.silent),
  ];
  return `${name}, ${time}: ${parts.join("; ")}`;
}
