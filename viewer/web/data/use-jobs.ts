/** Jobs that ran in the shown time. */

import { useRef } from "preact/hooks";
import { HOUR_MS } from "../../../core/model/util/duration.js";
import type { JobsAnswer } from "../../api/jobs.js";
import type { Span } from "../time/range.js";
import { isLive, nowMs, range } from "../time/time.js";
import { getJobs, type JobFilter } from "./api.js";
import { joinJobs } from "./join-jobs.js";
import { me } from "./me.js";
import { type Answered, useAnswerInRange } from "./use-response.js";

/** The previous answer is kept until the next one arrives; `asked` tells which question it belongs to. */
export interface Jobs extends JobsAnswer {
  readonly asked: JobFilter;
}

/** Schedulers report starts and ends up to this late. */
const LATE_MS = 3 * 60_000;
/** All jobs are loaded again after this time, which also brings what was reported even later. */
const WHOLE_EVERY_MS = HOUR_MS;

/**
 * After the first answer, only changes are requested.
 * @param isWanted false: do not ask, or not yet
 */
export function useJobs(about: JobFilter, isWanted = true): Answered<Jobs> {
  const question = isWanted ? JSON.stringify([about.cluster, about.host]) : undefined;
  const last = useRef<{ key: string; atMs: number; wholeAtMs: number; answer: JobsAnswer }>(undefined);
  const ask = async ({ fromMs, toMs }: Span, signal: AbortSignal) => {
    const atMs = nowMs();
    // The view only moves on by whole pixels, a minute each if it shows a day: include jobs that have begun since.
    const span = { fromMs, toMs: isLive.peek() ? Math.ceil(atMs / 1_000) * 1_000 : toMs };
    // Which names are hidden depends on the reader.
    const key = JSON.stringify([about, range.peek(), me.peek()?.name ?? ""]);
    const held = last.current?.key === key && atMs < last.current.wholeAtMs + WHOLE_EVERY_MS ? last.current : undefined;
    const changes =
      held && (await getJobs({ ...about, since: Math.floor((held.atMs - LATE_MS) / 1_000) }, span, signal));
    const joined = held && changes && joinJobs(held.answer, changes, fromMs);
    const answer = joined ?? (await getJobs(about, span, signal));
    last.current = { key, atMs, wholeAtMs: held && joined ? held.wholeAtMs : atMs, answer };
    return { ...answer, asked: about };
  };
  return useAnswerInRange(question, ask, { variant: JSON.stringify(about), ignoresAlerts: true });
}
