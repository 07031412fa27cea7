/** The state of Grate itself, built from the current state. Pure, like the other views. */
import type { StatusAnswer } from "../../api/responses.js";
import type { CurrentState } from "../../client/current-state.js";
import { overviewOf } from "./overview.js";
import { summariesOf } from "./summaries.js";

/** Enough to see whether it is always the same failure. */
const FAILED_SHOWN = 5;

/** @param viewer the viewer's data about itself */
export function statusOf(
  current: CurrentState,
  viewer: Omit<StatusAnswer["viewer"], "answers" | "failures" | "malformed">,
): StatusAnswer {
  const { status, link, counters, store, alerts, triggers } = current;
  return {
    collector: {
      ...link,
      version: status?.version ?? "",
      instance: status?.instance ?? "",
      frame: store.since?.frame ?? 0,
      uptimeMs: status?.uptimeMs ?? 0,
      faultCount: status?.faultCount ?? 0,
      noteCount: status?.noteCount ?? 0,
    },
    viewer: { ...viewer, ...counters },
    sources: status?.sources ?? [],
    clusters: overviewOf(current, undefined).clusters.map(({ name, up, down, unanswered, frameTimeMs }) => ({
      name,
      up,
      down,
      unanswered,
      metrics: store.clusters.get(name)?.columns.filter((column) => column !== undefined).length ?? 0,
      frameTimeMs,
    })),
    summaries: summariesOf(current, null).map(({ kind, name, source, live, up, down, timeMs }) => {
      return { kind, name, source, live, up, down, timeMs };
    }),
    stores: status?.stores ?? [],
    receivers: status?.receivers ?? [],
    undelivered: alerts.events
      .filter(({ kind }) => kind === "notification-failed")
      .slice(0, FAILED_SHOWN)
      .map(({ timeMs, incident, details }) => {
        return { timeMs, incident, receiver: details["receiver"] ?? "", error: details["error"] ?? "" };
      }),
    ...(triggers !== undefined && { triggers: triggers.triggers.length, receiverCount: triggers.receivers }),
  };
}
