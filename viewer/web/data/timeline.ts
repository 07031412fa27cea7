/** Events on the time axis of the page. */
import { computed, signal } from "@preact/signals";
import { useLayoutEffect } from "preact/hooks";
import type { TimelineAnswer } from "../../api/timeline.js";
import { getTimeline } from "./api.js";
import { type Answered, useAnswerInRange } from "./use-response.js";

const NO_EVENTS: TimelineAnswer = { spans: [], notes: [], isCut: false };

/** For texts, which must tell "no events" from "not known". */
export const timelineRequest = signal<Answered<TimelineAnswer> | undefined>(undefined);

/** For marks: empty while it is not known. */
export const timeline = computed(() => timelineRequest.value?.answer ?? NO_EVENTS);

/** Keeps both up to date; call it once on each page. */
export function useTimeline(cluster?: string, host?: string): void {
  const request = useAnswerInRange(JSON.stringify([cluster, host]), (span, signal) =>
    getTimeline({ cluster, host }, span, signal),
  );
  useLayoutEffect(() => {
    timelineRequest.value = request;
  }, [request.answer, request.error, request.isLoading]);
}
