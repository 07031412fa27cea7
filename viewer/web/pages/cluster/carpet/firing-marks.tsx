import { computed } from "@preact/signals";
import { useEffect, useMemo, useRef } from "preact/hooks";
import { findSpansAt } from "../../../data/spans-at.js";
import { timeline } from "../../../data/timeline.js";
import { abbreviateHosts } from "../../../text/shown-hosts.js";
import { plotArea, px, timeToPx } from "../../../time/columns.jsx";
import { isLive, nowMs, view } from "../../../time/time.js";
import { DOWN, type History } from "./codes.js";
import { findHostLine } from "./layout.js";
import { getCodesAtEnd } from "./reading.js";
import type { Carpet } from "./use-carpet.js";

/**
 * Maximum number of hosts an incident may have for its hosts to be labelled. Larger incidents stand out without labels.
 */
const HOSTS_MAX = 3;
const MARKS_MAX = 12;
const TEXT_PX = 18;
const CHARACTER_PX = 8;

/** Labels the lines of hosts that are down or have critical alerts, either now or at the end of a past range. */
export function FiringMarks({ carpet }: { carpet: Carpet }) {
  const { hosts, layout, live, codes, history } = carpet;
  const { widthPx } = plotArea.value;
  const { toMs } = view.value;
  // Encode the list as a string so that it compares equal until a host goes down or comes back up.
  const down = useMemo(
    () =>
      computed(() => {
        const getCode = getCodesAtEnd(carpet);
        const downHosts = hosts.flatMap((_name, host) => (getCode(host) === DOWN ? [host] : []));
        return downHosts.length > HOSTS_MAX ? "" : downHosts.join();
      }),
    [hosts, live, codes],
  ).value;
  /** Start times by host name. */
  const marks = new Map<string, number>();
  for (const span of findSpansAt(timeline.value.spans, isLive.value ? nowMs() : toMs)) {
    // Warnings are marked only in the cells beside the carpet; a dozen names here would hide the lines themselves.
    const isShown = span.kind === "alert" && span.severity === "critical" && !span.isHandled;
    if (!isShown || span.hosts.length > HOSTS_MAX) continue;
    for (const name of span.hosts) marks.set(name, span.fromMs);
  }
  for (const host of down === "" ? [] : down.split(",").map(Number)) {
    marks.set(hosts[host] ?? "", findDownSinceMs(history, host));
  }
  const box = useRef<HTMLDivElement>(null);
  useEffect(() => hideCoveredJobs(box.current));
  const taken: number[] = [];
  return (
    <div ref={box} class="firing-marks" aria-hidden="true">
      {[...marks].slice(0, MARKS_MAX).map(([name, fromMs]) => {
        const line = findHostLine(layout, hosts.indexOf(name));
        if (line === undefined || fromMs > toMs) return null;
        const { topPx, heightPx } = line;
        // Names must not overlap. The line is marked even if its name is omitted.
        const namePx = Math.max(TEXT_PX, topPx + heightPx);
        const hasName = taken.every((other) => Math.abs(other - namePx) >= TEXT_PX);
        if (hasName) taken.push(namePx);
        const brief = abbreviateHosts(name);
        const leftPx = Math.min(widthPx - 4, Math.max(0, timeToPx(fromMs)));
        return (
          <div
            key={name}
            data-tone="critical"
            style={{ left: px(leftPx), top: px(topPx), width: px(widthPx - leftPx), height: px(heightPx) }}
          >
            {hasName && (
              <span
                data-side={leftPx > CHARACTER_PX * (brief.length + 2) ? "before" : "within"}
                data-top={topPx + heightPx < TEXT_PX ? "" : undefined}
              >
                {brief}
              </span>
            )}
          </div>
        );
      })}
    </div>
  );
}

/** Hides job names that overlap the name of a failing host, because the host name is more important. */
function hideCoveredJobs(marks: Element | null): void {
  const names = [...(marks?.querySelectorAll("span") ?? [])].map((name) => name.getBoundingClientRect());
  const jobs = [...(marks?.parentElement?.querySelectorAll<HTMLElement>(".job-marks a") ?? [])];
  const isCovered = jobs.map((job) =>
    names.some((name) => {
      const { left, right, top, bottom } = job.getBoundingClientRect();
      return left < name.right && right > name.left && top < name.bottom && bottom > name.top;
    }),
  );
  for (const [i, job] of jobs.entries()) job.style.visibility = isCovered[i] ? "hidden" : "";
}

/**
 * Returns the time at which a host went down, in epoch ms, or the time of the last step if the host was still up then.
 */
function findDownSinceMs(history: History | undefined, host: number): number {
  if (history === undefined) return Number.POSITIVE_INFINITY;
  const { startMs, stepMs, count, silent } = history;
  const lastUp = silent[host]?.findLastIndex((silence) => silence !== 0) ?? count;
  return startMs + Math.min(count - 1, lastUp + 1) * stepMs;
}
