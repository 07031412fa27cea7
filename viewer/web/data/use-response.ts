/**
 * Provides the server's latest response to a request. The request is repeated periodically and whenever alerts change.
 */
import { formatRange, type Span } from "../time/range.js";
import { range, view } from "../time/time.js";
import { useIntervalCount } from "./clock.js";
import { alertsVersion, connected, resyncCount } from "./live.js";
import { type RequestOptions, type RequestState, useRequest } from "./use-request.js";

export type { RequestState };

interface ResponseOptions extends RequestOptions {
  /** Refresh interval; one minute by default. */
  readonly everyMs?: number;
  /** Set this if the response does not depend on alerts, which change every few seconds in a large cluster. */
  readonly ignoresAlerts?: boolean;
}

/**
 * Loads data and keeps it up to date.
 * @param requestKey identifies what is requested; nothing is loaded while it is undefined
 */
export function useResponse<T>(
  requestKey: string | undefined,
  load: (signal: AbortSignal) => Promise<T>,
  { everyMs = 60_000, ignoresAlerts, variant, refreshKey }: ResponseOptions = {},
): RequestState<T> {
  const dependencies = [
    refreshKey,
    useIntervalCount(everyMs),
    ignoresAlerts || alertsVersion.value,
    resyncCount.value,
    connected.value,
  ];
  return useRequest(requestKey, load, { variant, refreshKey: JSON.stringify(dependencies) });
}

/** Like `useResponse`, for data about the visible time range. */
export function useResponseInRange<T>(
  requestKey: string | undefined,
  load: (span: Span, signal: AbortSignal) => Promise<T>,
  options: ResponseOptions = {},
): RequestState<T> {
  const variant = JSON.stringify([formatRange(range.value), options.variant]);
  const isRangeKnown = view.value.toMs > 0;
  return useResponse(isRangeKnown ? requestKey : undefined, (signal) => load(view.peek(), signal), {
    ...options,
    variant,
  });
}
