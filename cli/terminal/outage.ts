import { toZonedDate } from "../../core/chart/time-zone.js";
import type { ClusterReachability } from "../../core/model/hosts/liveness.js";
import { DAY_MS } from "../../core/model/util/duration.js";
import { formatAge } from "./output.js";
import { printable } from "./printable.js";

/**
 * Describes an outage of a cluster's sources, as in "no response from gmond1 for 4m 10s; host data as of 09:41". Returns
 * undefined if any source is responding.
 */
export function formatOutage(cluster: ClusterReachability, nowMs: number): string | undefined {
  const { answeredMs = 0, silentSources } = cluster;
  if (silentSources === undefined) return undefined;
  const { timeZone } = Intl.DateTimeFormat().resolvedOptions();
  const time = toZonedDate(answeredMs, timeZone).toISOString().slice(0, 16).replace("T", " ");
  const from = silentSources.length === 0 ? "" : ` from ${printable(silentSources.join(", "))}`;
  return `no response${from} for ${formatAge(nowMs, answeredMs)}; host data as of ${nowMs - answeredMs < DAY_MS ? time.slice(11) : time}`;
}
