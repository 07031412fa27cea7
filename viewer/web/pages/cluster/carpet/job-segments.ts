/** Pure functions that locate jobs in the carpet: the lines they cover, and when their hosts should be busy. */
import type { ShownJob } from "../../../../api/jobs.js";
import type { Span } from "../../../time/range.js";
import type { Layout } from "./layout.js";

export interface Segment<Job = ShownJob> {
  readonly job: Job;
  readonly topPx: number;
  readonly heightPx: number;
  /** Whether the segment starts at the top line of its rack. */
  readonly isFirst: boolean;
}

interface Line {
  /** Adjacent lines have consecutive indices; one index is skipped between racks. */
  readonly index: number;
  readonly topPx: number;
  readonly heightPx: number;
  readonly isFirst: boolean;
}

/**
 * Splits each job into segments, one for each group of adjacent lines.
 * @param hosts the cluster's hosts, which the layout refers to by index
 */
export function computeSegments<Job extends Pick<ShownJob, "hosts">>(
  jobs: readonly Job[],
  hosts: readonly string[],
  layout: Layout,
): Segment<Job>[] {
  const lines = mapHostsToLines(hosts, layout);
  return jobs.flatMap((job) => {
    // Hosts on the same line share one object.
    const jobLines = [...new Set(job.hosts.flatMap((host) => lines.get(host) ?? []))].sort((a, b) => a.index - b.index);
    const segments: Segment<Job>[] = [];
    let start: Line | undefined;
    for (const [i, line] of jobLines.entries()) {
      start ??= line;
      if (jobLines[i + 1]?.index === line.index + 1) continue;
      const { topPx, isFirst } = start;
      segments.push({ job, topPx, heightPx: line.topPx + line.heightPx - topPx, isFirst });
      start = undefined;
    }
    return segments;
  });
}

function mapHostsToLines(hosts: readonly string[], { bands, hostsPerLine }: Layout): ReadonlyMap<string, Line> {
  const lines = new Map<string, Line>();
  let first = 0;
  for (const band of bands) {
    const count = Math.ceil(band.hosts.length / hostsPerLine);
    const heightPx = band.heightPx / count;
    const bandLines = Array.from({ length: count }, (_, i): Line => {
      return { index: first + i, topPx: band.topPx + i * heightPx, heightPx, isFirst: i === 0 };
    });
    for (const [i, host] of band.hosts.entries()) {
      const line = bandLines[Math.floor(i / hostsPerLine)];
      if (line !== undefined) lines.set(hosts[host] ?? "", line);
    }
    first += count + 1;
  }
  return lines;
}

/**
 * Grace period after a job starts, during which it is not considered idle. A job reads its input first, and the load
 * average lags by a minute.
 */
export const STARTUP_GRACE_MS = 10 * 60_000;

/** Returns the periods in which each host should be busy. GPU jobs are excluded, since they may leave the CPUs idle. */
export function getBusyPeriods(
  jobs: readonly Pick<ShownJob, "hosts" | "startMs" | "endMs" | "gpus">[],
): ReadonlyMap<string, readonly Span[]> {
  const times = new Map<string, Span[]>();
  for (const { hosts, startMs, endMs, gpus } of jobs) {
    const span = { fromMs: startMs + STARTUP_GRACE_MS, toMs: endMs || Number.POSITIVE_INFINITY };
    if (gpus > 0 || startMs === 0 || span.toMs <= span.fromMs) continue;
    for (const host of hosts) {
      const spans = times.get(host);
      if (spans === undefined) times.set(host, [span]);
      else spans.push(span);
    }
  }
  return times;
}
