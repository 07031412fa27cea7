/** Grids and clusters known only by summaries, built from the current state. Pure, like the other views. */
import { UNSPECIFIED } from "../../../core/model/hosts/host.js";
import { isSummaryLive, summaryAt } from "../../../core/model/hosts/summary.js";
import type { SummariesAnswer } from "../../api/responses.js";
import type { CurrentState } from "../../client/current-state.js";
import { type StoredSummaries, totalOf } from "../../client/stored-summaries.js";

/**
 * Evaluated at the time of the newest answer, not now: new summaries, unlike frames, do not end a long poll, so those held
 * may be older than four times their TMAX although the collector has newer ones.
 * @param metric the chosen one; null for none
 */
export function summariesOf({ store }: CurrentState, metric: string | null): SummariesAnswer[] {
  return [...store.summaries.values()].map((summaries) => {
    const { kind, name, source, layout, timeMs } = summaries;
    const summary = summaryAt(summaries, store.nowMs);
    return {
      kind,
      name,
      source,
      url: urlOf(summaries),
      layout,
      timeMs,
      live: isSummaryLive(summaries, store.nowMs),
      up: summary.hostsUp,
      down: summary.hostsDown,
      cpus: totalOf(summary, "cpu_num"),
      load1: totalOf(summary, "load_one"),
      sum: metric === null ? null : totalOf(summary, metric),
      num: summary.metrics.find(({ meta }) => meta.name === metric)?.num ?? 0,
    };
  });
}

function urlOf({ kind, authority, facts }: StoredSummaries): string {
  if (kind === "grid") return authority;
  return facts.url === UNSPECIFIED ? "" : facts.url;
}
