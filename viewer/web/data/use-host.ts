/** The current state of one host. */
import type { HostAnswer } from "../../api/responses.js";
import { formatRange } from "../time/range.js";
import { range } from "../time/time.js";
import { getHost } from "./api.js";
import { clusters } from "./clusters.js";
import { overview } from "./live.js";
import { type Answered, useRequest } from "./use-request.js";

/**
 * Fetches the host again with each tick of the live stream, but one that has left the cluster only when the time range changes.
 */
export function useHost(cluster: string, name: string): Answered<HostAnswer> {
  const shown = clusters.value.find((one) => one.name === cluster);
  const news = shown?.hosts.includes(name) ? overview.value : JSON.stringify([shown?.layout, formatRange(range.value)]);
  return useRequest(JSON.stringify([cluster, name]), (signal) => getHost(cluster, name, range.peek(), signal), {
    news,
  });
}
