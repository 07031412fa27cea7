/** Which hosts report, by the collector's own rule: hosts are not down just because their source fails. */
import type { SeenHost } from "../../core/model/jobs/disagreements.js";
import { NOW } from "../../core/wire/query-port/request.js";
import type { CollectorClient } from "./client.js";

/** 1 for hosts that report, 0 for others, even if they are running. */
const REPORTS = "(up unless host_silence_seconds > 0) or 0 * up";

/** @returns all hosts for which this is currently known */
export async function seenHosts(client: Pick<CollectorClient, "query">, signal: AbortSignal): Promise<SeenHost[]> {
  const { value } = await client.query({ expression: REPORTS, end: NOW }, signal);
  if (value.kind !== "vector") return [];
  return value.series.map(({ labels, values }) => ({
    cluster: labels.get("cluster") ?? "",
    host: labels.get("host") ?? "",
    isUp: values[0] === 1,
  }));
}
