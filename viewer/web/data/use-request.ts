/**
 * Data loading for components. Requests run one at a time, are cancelled only when superseded by a different request,
 * and are retried on failure. The page layout shows whether any request is loading or has failed.
 */
import { computed, signal } from "@preact/signals";
import { useEffect, useLayoutEffect, useMemo, useState } from "preact/hooks";
import { ApiError } from "./api.js";
import { connected, liveness } from "./live.js";
import { oneAtATime } from "./one-at-a-time.js";

export interface RequestState<T> {
  /**
   * The latest successful response, retained if a later request fails. It is undefined until a request succeeds, and
   * callers must not display that state as an empty result.
   */
  readonly response: T | undefined;
  /** User-facing error message for the last request; "" if the request succeeded. */
  readonly error: string;
  /** HTTP status of the failed request; 0 if there is no status. */
  readonly status: number;
  /** Whether the current variant of the request is still pending. */
  readonly isLoading: boolean;
  readonly retry: () => void;
}

export interface RequestOptions {
  /**
   * Details of the request, such as the time range. When they change, the old response is dimmed until the new one
   * arrives.
   */
  readonly variant?: string | undefined;
  /** When this changes, the request is repeated after any in-flight request has finished. */
  readonly refreshKey?: unknown;
}

type Loader<T> = (signal: AbortSignal) => Promise<T>;

interface Outcome<T> {
  readonly requestKey: string | undefined;
  readonly variant: string | undefined;
  readonly response: T | undefined;
  readonly failure?: ApiError;
}

/**
 * Loads data for a component and returns the state of the request.
 * @param requestKey identifies what is requested; nothing is loaded while it is undefined
 */
export function useRequest<T>(
  requestKey: string | undefined,
  load: Loader<T>,
  { variant, refreshKey }: RequestOptions = {},
): RequestState<T> {
  const [outcome, setOutcome] = useState<Outcome<T>>();
  const requester = useMemo(() => {
    const getResponse = (previous: Outcome<T> | undefined) =>
      previous?.requestKey === requestKey ? previous?.response : undefined;
    return createRequester<T>(
      (response) => setOutcome({ requestKey, variant, response }),
      (failure) => setOutcome((previous) => ({ requestKey, variant, response: getResponse(previous), failure })),
    );
  }, [requestKey, variant]);
  requester.load = requestKey === undefined ? undefined : load;
  useLayoutEffect(() => requester.stop, [requester]);
  useEffect(requester.refresh, [requester, refreshKey]);
  const isConnected = connected.value;
  useEffect(() => {
    if (isConnected) requester.retry();
  }, [isConnected]);

  const current = requestKey !== undefined && outcome?.requestKey === requestKey ? outcome : undefined;
  const isLoading = requestKey !== undefined && (current === undefined || current.variant !== variant);
  const failure = isLoading ? undefined : current?.failure;
  const { response } = current ?? {};
  const isOutdated = isLoading && response !== undefined;
  const temporaryError = failure !== undefined && isTemporary(failure) ? failure.message : "";
  useLayoutEffect(() => {
    if (!isLoading && temporaryError === "") return;
    const entry = { isLoading, isOutdated, error: temporaryError, retry: requester.retry };
    unsettledRequests.value = [...unsettledRequests.peek(), entry];
    return () => {
      unsettledRequests.value = unsettledRequests.peek().filter((other) => other !== entry);
    };
  }, [requester, isLoading, isOutdated, temporaryError]);
  return { response, error: failure?.message ?? "", status: failure?.status ?? 0, isLoading, retry: requester.retry };
}

const RETRY_MS_MIN = 2_000;
const RETRY_MS_MAX = 60_000;

/** Whether a retry might succeed. Other errors, such as "no such host", are permanent. */
const isTemporary = ({ status }: ApiError) => status < 400 || status === 429 || status >= 500;

/** Creates the object that sends and retries the requests for one key. */
function createRequester<T>(onResponse: (response: T) => void, onFailure: (failure: ApiError) => void) {
  const controller = new AbortController();
  const { signal } = controller;
  let failures = 0;
  let timer: ReturnType<typeof setTimeout> | undefined;
  const run = oneAtATime(async () => {
    clearTimeout(timer);
    if (signal.aborted || requester.load === undefined) return;
    try {
      const response = await requester.load(signal);
      failures = 0;
      if (!signal.aborted) onResponse(response);
    } catch (error) {
      if (signal.aborted) return;
      const failure = error instanceof ApiError ? error : new ApiError(0, String(error));
      onFailure(failure);
      failures = isTemporary(failure) ? failures + 1 : 0;
      if (failures > 0) timer = setTimeout(run, Math.min(RETRY_MS_MAX, RETRY_MS_MIN * 2 ** (failures - 1)));
    }
  });
  const requester = {
    load: undefined as Loader<T> | undefined,
    retry: () => void run(),
    /**
     * Repeats the request unless a retry is already scheduled, so that a busy server does not receive a request on
     * every tick.
     */
    refresh: () => void (failures === 0 && run()),
    stop: () => controller.abort(),
  };
  return requester;
}

type UnsettledRequest = Pick<RequestState<unknown>, "isLoading" | "error" | "retry"> & { readonly isOutdated: boolean };

const unsettledRequests = signal<readonly UnsettledRequest[]>([]);

/** Whether part of the page is still loading. */
export const isPageLoading = computed(
  () => liveness.value === "starting" || unsettledRequests.value.some(({ isLoading }) => isLoading),
);

/** Whether part of the page still shows data for previous request parameters, such as the previous time range. */
export const isPageOutdated = computed(() => unsettledRequests.value.some(({ isOutdated }) => isOutdated));

/** Why part of the page could not be loaded; "" if nothing has failed. */
export const pageError = computed(() => unsettledRequests.value.find(({ error }) => error !== "")?.error ?? "");

/** Retries every request of the page that has failed with a temporary error. */
export function retryPage(): void {
  for (const { error, retry } of unsettledRequests.peek()) if (error !== "") retry();
}
