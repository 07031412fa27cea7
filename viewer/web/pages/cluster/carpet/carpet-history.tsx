/** The past of all hosts on one canvas. A click opens the host at that time; arrow keys read single values. */

import { useEffect, useRef, useState } from "preact/hooks";
import { formatValue } from "../../../../../core/chart/units.js";
import { go, linkToHost } from "../../../frame/address.js";
import { Pending } from "../../../parts/pending.jsx";
import { plural } from "../../../text/numbers.js";
import { leftOf, past, px, timeAt } from "../../../time/columns.jsx";
import { formatTime } from "../../../time/format.js";
import { cursorMs, pin, view } from "../../../time/time.js";
import type { Colours } from "./colours.js";
import { FiringMarks } from "./firing-marks.jsx";
import { JobMarks } from "./job-marks.jsx";
import { hostAt, lineAt } from "./layout.js";
import { collect, pointed } from "./pointed.js";
import { silenceTexts } from "./silence.js";
import { useCanvas } from "./use-canvas.js";
import type { Carpet } from "./use-carpet.js";

const SUMMARY_AFTER_MS = 500;

export function CarpetPast({ carpet, colours }: { carpet: Carpet; colours: Colours }) {
  const { cluster, hosts, layout, error, retry, history } = carpet;
  const canvas = useCanvas(carpet, colours);
  const touches = useRef(false);
  const [summary, setSummary] = useState("");
  useEffect(() => {
    // Later, because it reads every value, and rendering comes first.
    const timer = setTimeout(() => setSummary(summaryText(carpet)), SUMMARY_AFTER_MS);
    return () => clearTimeout(timer);
  }, [history, hosts]);

  const hostOf = (event: MouseEvent) => {
    const box = (event.currentTarget as Element).getBoundingClientRect();
    const [leftPx, topPx] = [event.clientX - box.left, event.clientY - box.top];
    return { host: hostAt(layout, topPx), leftPx, topPx };
  };
  const onPointerMove = (event: PointerEvent) => {
    touches.current = event.pointerType === "touch";
    const { host, leftPx, topPx } = hostOf(event);
    const by = touches.current ? "touch" : "pointer";
    pointed.value = host === undefined ? undefined : { host, leftPx: past.value.leftPx + leftPx, topPx, by };
  };
  const onClick = (event: MouseEvent) => {
    // The name of a job links to the job.
    if (event.target instanceof Element && event.target.closest("a") !== null) return;
    const { host, leftPx } = hostOf(event);
    const name = hosts[host ?? -1];
    if (name === undefined) return;
    const timeMs = timeAt(leftPx);
    if (event.shiftKey) collect(name);
    else if (touches.current) pin(timeMs);
    else open(linkToHost(cluster, name, { at: String(Math.round(timeMs / 1_000)) }), event.ctrlKey || event.metaKey);
  };

  const order = layout.bands.flatMap((band) => band.hosts);
  const onKeyDown = (event: KeyboardEvent) => {
    const { key, shiftKey } = event;
    const at = order.indexOf(pointed.value?.host ?? -1);
    const by = (shiftKey ? 10 : 1) * (key === "ArrowUp" || key === "ArrowLeft" ? -1 : 1);
    if (key === "ArrowUp" || key === "ArrowDown") point(order[Math.min(order.length - 1, Math.max(0, at + by))] ?? 0);
    else if (key === "ArrowLeft" || key === "ArrowRight") {
      const { fromMs, toMs } = view.value;
      const timeMs = (cursorMs.value ?? toMs) + by * (history?.stepMs ?? 0);
      pin(Math.min(toMs, Math.max(fromMs, timeMs)));
      point(order[Math.max(0, at)] ?? 0);
    } else if (key === "Enter" && at >= 0) go(linkToHost(cluster, hosts[order[at] ?? 0] ?? ""));
    else return;
    event.preventDefault();
  };
  const point = (host: number) => {
    const leftPx = past.value.leftPx + leftOf(cursorMs.value ?? view.value.toMs);
    pointed.value = { host, leftPx, topPx: lineAt(layout, host)?.topPx ?? 0, by: "key" };
  };

  return (
    <div
      class="past carpet-past"
      data-past=""
      data-opens=""
      data-testid="carpet"
      role="application"
      aria-label={summary}
      // biome-ignore lint/a11y/noNoninteractiveTabindex: arrow keys read it
      tabIndex={0}
      style={{ height: px(layout.heightPx) }}
      onPointerMove={onPointerMove}
      onPointerDown={onPointerMove}
      onPointerLeave={() => {
        if (!touches.current) pointed.value = undefined;
      }}
      onClick={onClick}
      onKeyDown={onKeyDown}
      onBlur={() => {
        if (pointed.peek()?.by === "key") pointed.value = undefined;
      }}
    >
      <canvas ref={canvas} />
      {carpet.jobs.length > 0 && <JobMarks carpet={carpet} />}
      <FiringMarks carpet={carpet} />
      {history === undefined && <Pending class="strip-note" error={error} retry={retry} />}
    </div>
  );
}

function open(href: string, isElsewhere: boolean): void {
  if (isElsewhere) window.open(href, "_blank", "noopener");
  else go(href);
}

/** "load_one of 200 hosts, Wed 16 Dec 15:35 – Thu 17 Dec 15:35: on average 22.1, highest on cn117 with 31.8; 40 hosts were down" */
function summaryText({ hosts, metric, units, history }: Carpet): string {
  const { fromMs, toMs } = view.peek();
  const time = `${formatTime(fromMs)} – ${formatTime(toMs)}`;
  const name = `${metric} of ${plural(hosts.length, "host")}`;
  if (history === undefined) return `${name}, ${time}`;
  let [sum, count, high, highest] = [0, 0, Number.NEGATIVE_INFINITY, ""];
  for (const [host, values] of history.values.entries()) {
    for (const value of values ?? []) {
      if (value === null) continue;
      sum += value;
      count++;
      if (value > high) [high, highest] = [value, hosts[host] ?? ""];
    }
  }
  const parts = [
    count === 0
      ? "no values"
      : `average ${formatValue(sum / count, units)}, highest ${formatValue(high, units)} on ${highest}`,
    ...silenceTexts(history.silent),
  ];
  return `${name}, ${time}: ${parts.join("; ")}`;
}
