import type { HostResponse } from "../../api/responses.js";
import { formatRange } from "../time/range.js";
import { range } from "../time/time.js";
import { getHost } from "./api.js";
import { clusters } from "./clusters.js";
import { overview } from "./live.js";
import { type RequestState, useRequest } from "./use-request.js";

/**
 * Loads a host's current state and refetches it on every live stream tick. A host that has left the cluster is
 * refetched only when the time range changes.
 */
export function useHost(cluster: string, name: string): RequestState<HostResponse> {
  const shown = clusters.value.find((entry) => entry.name === cluster);
  const refreshKey = shown?.hosts.includes(name)
    ? overview.value
    : JSON.stringify([shown?.layout, formatRange(range.value)]);
  return useRequest(JSON.stringify([cluster, name]), (signal) => getHost(cluster, name, range.peek(), signal), {
    refreshKey,
  });
}
