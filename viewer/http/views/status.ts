/** Pure functions that build the view of Grate's own health from the current state. */

import type { StatusResponse } from "../../api/responses.js";
import type { CollectorStatus } from "../../client/client.js";
import type { CurrentState } from "../../client/current-state.js";
import { buildOverview } from "./overview.js";
import { listSummaries } from "./summaries.js";

/** Maximum number of recent failures to show. This is enough to tell whether a failure is recurring. */
const FAILURES_SHOWN_MAX = 5;

/**
 * Builds the response for the status page.
 * @param viewer the viewer's own status
 * @param status the collector's status, as far as the reader may see it
 * @param events the latest events, likewise
 */
export function buildStatusResponse(
  current: CurrentState,
  viewer: Omit<StatusResponse["viewer"], "answers" | "failures" | "malformed">,
  status: Omit<CollectorStatus, "instance"> | undefined = current.status,
  events = current.alerts.events,
): StatusResponse {
  const { link, counters, store, triggers } = current;
  return {
    collector: {
      ...link,
      version: status?.version ?? "",
      instance: current.status?.instance ?? "",
      frame: store.since?.frame ?? 0,
      uptimeMs: status?.uptimeMs ?? 0,
      faultCount: status?.faultCount ?? 0,
      noteCount: status?.noteCount ?? 0,
    },
    viewer: { ...viewer, ...counters },
    sources: status?.sources ?? [],
    clusters: buildOverview(current, undefined).clusters.map(({ name, up, down, unanswered, frameTimeMs }) => ({
      name,
      up,
      down,
      unanswered,
      metrics: store.clusters.get(name)?.columns.filter((column) => column !== undefined).length ?? 0,
      frameTimeMs,
    })),
    summaries: listSummaries(current, null).map(({ kind, name, source, live, up, down, timeMs }) => {
      return { kind, name, source, live, up, down, timeMs };
    }),
    stores: status?.stores ?? [],
    receivers: status?.receivers ?? [],
    undelivered: events
      .filter(({ kind }) => kind === "notification-failed")
      .slice(0, FAILURES_SHOWN_MAX)
      .map(({ timeMs, incident, details }) => {
        return { timeMs, incident, receiver: details["receiver"] ?? "", error: details["error"] ?? "" };
      }),
    ...(triggers !== undefined && { triggers: triggers.triggers.length, receiverCount: triggers.receivers }),
  };
}
