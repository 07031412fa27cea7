import type { SeenHost } from "../../core/model/jobs/disagreements.js";
import { NOW } from "../../core/wire/query-port/request.js";
import type { CollectorClient } from "./client.js";

/**
 * Query that returns 1 for hosts that are reporting and 0 for all others, including hosts that are running but silent.
 */
const IS_REPORTING_QUERY = "(up unless host_silence_seconds > 0) or 0 * up";

/**
 * Lists hosts and whether each one is reporting, as far as is currently known. As in the collector, hosts are not
 * considered down just because their source is failing.
 */
export async function fetchSeenHosts(client: Pick<CollectorClient, "query">, signal: AbortSignal): Promise<SeenHost[]> {
  const { value } = await client.query({ expression: IS_REPORTING_QUERY, end: NOW }, signal);
  if (value.kind !== "vector") return [];
  return value.series.map(({ labels, values }) => ({
    cluster: labels.get("cluster") ?? "",
    host: labels.get("host") ?? "",
    isUp: values[0] === 1,
  }));
}
