/** Loads the events shown on the page's time axis. */
import { computed, signal } from "@preact/signals";
import { useLayoutEffect } from "preact/hooks";
import type { TimelineResponse } from "../../api/timeline.js";
import { getTimeline } from "./api.js";
import { type RequestState, useResponseInRange } from "./use-response.js";

const NO_EVENTS: TimelineResponse = { spans: [], notes: [], isCut: false };

/** The request state, for messages that must distinguish "no events" from "unknown". */
export const timelineRequest = signal<RequestState<TimelineResponse> | undefined>(undefined);

/** The events to mark on the axis; empty until they have been loaded. */
export const timeline = computed(() => timelineRequest.value?.response ?? NO_EVENTS);

/** Keeps `timeline` and `timelineRequest` up to date. Call it once per page. */
export function useTimeline(cluster?: string, host?: string): void {
  const request = useResponseInRange(JSON.stringify([cluster, host]), (span, signal) =>
    getTimeline({ cluster, host }, span, signal),
  );
  useLayoutEffect(() => {
    timelineRequest.value = request;
  }, [request.response, request.error, request.isLoading]);
}
