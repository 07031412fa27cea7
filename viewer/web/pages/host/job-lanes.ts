/** Pure helper functions for a host's jobs. */
import type { ShownJob } from "../../../api/jobs.js";

/** Arranges jobs into as few non-overlapping lanes as possible. */
export function assignJobLanes<J extends Pick<ShownJob, "startMs" | "endMs">>(jobs: readonly J[]): J[][] {
  const lanes: J[][] = [];
  for (const job of [...jobs].sort((a, b) => a.startMs - b.startMs)) {
    const free = lanes.find((lane) => {
      const endMs = lane.at(-1)?.endMs ?? 0;
      return endMs > 0 && endMs <= job.startMs;
    });
    if (free === undefined) lanes.push([job]);
    else free.push(job);
  }
  return lanes;
}

/** Returns the other hosts allocated to the largest job currently running on the host. */
export function findJobPeers(jobs: readonly Pick<ShownJob, "hosts" | "endMs">[], host: string): string[] {
  const running = jobs.filter(({ endMs, hosts }) => endMs === 0 && hosts.includes(host));
  const [largest] = running.sort((a, b) => b.hosts.length - a.hosts.length);
  return largest?.hosts.filter((other) => other !== host) ?? [];
}
