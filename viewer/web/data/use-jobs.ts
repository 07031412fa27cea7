/** Loads the jobs that ran in the visible time range. */

import { useRef } from "preact/hooks";
import { HOUR_MS } from "../../../core/model/util/duration.js";
import type { JobsResponse } from "../../api/jobs.js";
import type { Span } from "../time/range.js";
import { isLive, nowMs, range } from "../time/time.js";
import { getJobs, type JobFilter } from "./api.js";
import { joinJobs } from "./join-jobs.js";
import { me } from "./me.js";
import { type RequestState, useResponseInRange } from "./use-response.js";

/** A jobs response and the filter it was requested with. The previous response is kept until the next one arrives. */
export interface Jobs extends JobsResponse {
  readonly filter: JobFilter;
}

/** Maximum expected delay before a scheduler reports that a job has started or ended. */
const REPORT_DELAY_MS_MAX = 3 * 60_000;
/** Interval between full reloads. A full reload picks up changes that were reported later than REPORT_DELAY_MS_MAX. */
const FULL_LOAD_INTERVAL_MS = HOUR_MS;

/**
 * Loads the jobs in the visible range. After the first response, only changes are requested.
 * @param isEnabled if false, nothing is requested
 */
export function useJobs(filter: JobFilter, isEnabled = true): RequestState<Jobs> {
  const requestKey = isEnabled ? JSON.stringify([filter.cluster, filter.host]) : undefined;
  const last = useRef<{ key: string; atMs: number; fullLoadMs: number; response: JobsResponse }>(undefined);
  const load = async ({ fromMs, toMs }: Span, signal: AbortSignal) => {
    const atMs = nowMs();
    // The view advances only in whole pixels (one minute per pixel when showing a day), so include jobs that have
    // started since it last advanced.
    const span = { fromMs, toMs: isLive.peek() ? Math.ceil(atMs / 1_000) * 1_000 : toMs };
    // Include the user in the cache key, because job visibility depends on who is signed in.
    const key = JSON.stringify([filter, range.peek(), me.peek()?.name ?? ""]);
    const cached =
      last.current?.key === key && atMs < last.current.fullLoadMs + FULL_LOAD_INTERVAL_MS ? last.current : undefined;
    const changes =
      cached &&
      (await getJobs({ ...filter, since: Math.floor((cached.atMs - REPORT_DELAY_MS_MAX) / 1_000) }, span, signal));
    const joined = cached && changes && joinJobs(cached.response, changes, fromMs);
    const response = joined ?? (await getJobs(filter, span, signal));
    last.current = { key, atMs, fullLoadMs: cached && joined ? cached.fullLoadMs : atMs, response };
    return { ...response, filter };
  };
  return useResponseInRange(requestKey, load, { variant: JSON.stringify(filter), ignoresAlerts: true });
}
