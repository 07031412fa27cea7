/** Pure functions that build the view of summary-only grids and clusters from the current state. */
import { UNSPECIFIED } from "../../../core/model/hosts/host.js";
import { getSummaryAt, isSummaryLive } from "../../../core/model/hosts/summary.js";
import type { SummariesResponse } from "../../api/responses.js";
import type { CurrentState } from "../../client/current-state.js";
import { getTotal, type StoredSummaries } from "../../client/stored-summaries.js";

/**
 * Lists all summaries, evaluated at the time of the latest response rather than at the current time. Unlike frames, new
 * summaries do not complete a long poll, so the stored summaries may be older than four times their TMAX even though
 * the collector has newer data.
 * @param metric the selected metric, or null if none is selected
 */
export function listSummaries({ store }: CurrentState, metric: string | null): SummariesResponse[] {
  return [...store.summaries.values()].map((summaries) => {
    const { kind, name, source, layout, timeMs } = summaries;
    const summary = getSummaryAt(summaries, store.nowMs);
    return {
      kind,
      name,
      source,
      url: getUrl(summaries),
      layout,
      timeMs,
      live: isSummaryLive(summaries, store.nowMs),
      up: summary.hostsUp,
      down: summary.hostsDown,
      cpus: getTotal(summary, "cpu_num"),
      load1: getTotal(summary, "load_one"),
      sum: metric === null ? null : getTotal(summary, metric),
      num: summary.metrics.find(({ meta }) => meta.name === metric)?.num ?? 0,
    };
  });
}

function getUrl({ kind, authority, facts }: StoredSummaries): string {
  if (kind === "grid") return authority;
  return facts.url === UNSPECIFIED ? "" : facts.url;
}
