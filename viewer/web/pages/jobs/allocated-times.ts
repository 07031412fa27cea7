/**
 * Pure functions that derive host allocation periods from metrics. This also covers jobs that are too numerous to list.
 */
import type { ChartResponse } from "../../../api/chart.js";
import type { ShownJob } from "../../../api/jobs.js";

export type Allocation = Pick<ShownJob, "hosts" | "startMs" | "endMs">;

/**
 * Returns an entry for each sequence of consecutive steps during which a host was allocated. The response must contain
 * one series per host, with the value 1 at those steps.
 */
export function findAllocations({ results, startMs, stepMs }: ChartResponse): Allocation[] {
  return (results[0]?.series ?? []).flatMap(({ labels: { host = "" }, values }) => {
    const times: Allocation[] = [];
    for (let first = values.indexOf(1); first >= 0; ) {
      let end = first;
      while (values[end] === 1) end++;
      times.push({ hosts: [host], startMs: startMs + (first - 0.5) * stepMs, endMs: startMs + (end - 0.5) * stepMs });
      first = values.indexOf(1, end);
    }
    return times;
  });
}
