/**
 * Loads time series for the charts of a page, appends new values while the range ends now, retries after errors, and
 * caches the values for when the user returns.
 */

import { useLayoutEffect, useMemo, useRef } from "preact/hooks";
import { chooseStep } from "../../../core/chart/choose-step.js";
import type { ChartResponse, HostHistoryResponse, Steps } from "../../api/chart.js";
import { formatRange, isOpen } from "../time/range.js";
import { dataStarts, isDefaultRange, range, view } from "../time/time.js";
import { ApiError, getChart, getClusterTotals, getHostHistory, type RequestedRange } from "./api.js";
import { serverNowMs, useIntervalCount } from "./clock.js";
import { findLateStartMs } from "./figures.js";
import { coversStart, dependsOnRange, getTailStartMs, joinCharts, joinHostHistories } from "./join.js";
import { useRequest } from "./use-request.js";

/** Default refresh interval, which matches how often new values arrive. Pages can override it. */
export const REFRESH_INTERVAL_MS = 15_000;

/** Cache limits: the number of charts, and the number of values (about 80 MB). The oldest entries are evicted first. */
const CACHED_CHARTS_MAX = 40;
const CACHED_VALUES_MAX = 5_000_000;
const cache = new Map<string, Steps>();

export interface LoadState<T> {
  /** The loaded data. The previous range's data is kept until the new response arrives. */
  readonly data: T | undefined;
  /** The user-facing error message; "" if there is no error. */
  readonly error: string;
  readonly retry: () => void;
}

export interface UseStepsOptions {
  /** Shifts the requested time range back by this duration. */
  readonly earlierMs?: number | undefined;
  /** Additional time to load before the start of the range. */
  readonly leadMs?: number;
  /** How often to check for new values. */
  readonly everyMs?: number;
  /** If false, loading is deferred, for example until the chart is scrolled into view. */
  readonly isEnabled?: boolean;
  /** Whether to omit current values, which arrive on the live stream. */
  readonly isPastOnly?: boolean;
  /**
   * Whether this is one of the page's main charts. If a main chart has only recent data, the page's initial range is
   * shortened to match.
   */
  readonly isMain?: boolean;
  /** Set this if the page shows each query's error itself. Otherwise, one failed query fails the whole request. */
  readonly showsQueryErrors?: boolean;
}

/** Loads the results of PromQL queries over the visible range, one result per query. */
export function useChart(queries: readonly string[], options: UseStepsOptions = {}): LoadState<ChartResponse> {
  const request = (time: RequestedRange, signal: AbortSignal) =>
    getChart(queries, time, signal).then(options.showsQueryErrors ? undefined : requireSuccess);
  return useSteps(`chart ${JSON.stringify(queries)}`, request, joinCharts, options, queries.some(dependsOnRange));
}

/** Loads the totals over all hosts of a cluster, one series per metric. */
export function useClusterTotals(cluster: string, options: UseStepsOptions = {}): LoadState<ChartResponse> {
  const request = (time: RequestedRange, signal: AbortSignal) =>
    getClusterTotals(cluster, time, signal).then(requireSuccess);
  return useSteps(`totals ${cluster}`, request, joinCharts, options);
}

/**
 * Returns the response unchanged if all queries succeeded.
 * @throws ApiError if a query failed, because its empty result would look like "no values"
 */
function requireSuccess(response: ChartResponse): ChartResponse {
  for (const { error } of response.results) if (error !== undefined) throw new ApiError(422, error);
  return response;
}

/**
 * Additional time to load before the range. Unlike a PromQL result, a host's history contains only the samples within
 * the range, and a short range may contain none.
 */
const LEAD_MS = 5 * 60_000;

/** Loads the history of all numeric metrics of one host. */
export function useHostHistory(
  cluster: string,
  host: string,
  options: UseStepsOptions = {},
): LoadState<HostHistoryResponse> {
  const request = (time: RequestedRange, signal: AbortSignal) => getHostHistory(cluster, host, time, signal);
  return useSteps(`host ${JSON.stringify([cluster, host])}`, request, joinHostHistories, {
    ...options,
    leadMs: LEAD_MS,
  });
}

function useSteps<T extends ChartResponse | HostHistoryResponse>(
  requestKey: string,
  request: (time: RequestedRange, signal: AbortSignal) => Promise<T>,
  join: (cached: T, tail: T, fromMs: number) => T,
  {
    earlierMs = 0,
    leadMs = 0,
    everyMs = REFRESH_INTERVAL_MS,
    isEnabled = true,
    isPastOnly = false,
    isMain = false,
  }: UseStepsOptions,
  /** Whether past values change when the end of the range moves, so that everything must be reloaded. */
  needsFullReload = false,
): LoadState<T> {
  const chosen = range.value;
  const { toMs } = view.value;
  const fromMs = view.value.fromMs - leadMs;
  const stepMs = chooseStep(toMs - view.value.fromMs, everyMs);
  const isMoving = isOpen(chosen);
  const variant = `${JSON.stringify(formatRange(chosen))} ${stepMs}`;
  const subject = `${requestKey} ${earlierMs}`;
  const key = `${subject} ${variant}`;
  const loaded = useRef({ key: "", atMs: 0 });
  const load = async (signal: AbortSignal): Promise<T> => {
    const atMs = serverNowMs();
    const cached = cache.get(key) as T | undefined;
    const isCached = cached !== undefined && !hasFailedQuery(cached) && coversStart(cached, fromMs - earlierMs, stepMs);
    const isFresh = loaded.current.key === key && atMs - loaded.current.atMs < everyMs / 2;
    if (isCached && (!isMoving || isFresh)) return cached;
    const hasStart = isCached && !needsFullReload;
    const time: RequestedRange = {
      fromMs: hasStart ? getTailStartMs(cached) : fromMs - earlierMs,
      toMs: isMoving && earlierMs === 0 && !isPastOnly ? undefined : toMs - earlierMs,
      stepMs,
    };
    const response = await request(time, signal);
    const joined = hasStart ? join(cached, response, fromMs - earlierMs) : response;
    addToCache(key, joined);
    loaded.current = { key, atMs };
    return joined;
  };
  const intervalCount = useIntervalCount(everyMs);
  const options = { variant, refreshKey: isMoving && intervalCount };
  const { response, error, retry } = useRequest(isEnabled && toMs > 0 ? subject : undefined, load, options);
  const current = cache.get(key) as T | undefined;
  useDataStart(isMain ? subject : undefined, isMoving && isDefaultRange.value ? current : undefined);
  // Show cached values from an earlier visit rather than an empty chart.
  return { data: current ?? response, error, retry };
}

/**
 * Publishes the start time of a main chart's data. The published time never moves backward, because shorter ranges have
 * finer steps and give a more precise start time.
 * @param subject undefined if this is not a main chart
 */
function useDataStart(subject: string | undefined, data: ChartResponse | HostHistoryResponse | undefined): void {
  const cached = useMemo(() => ({ startMs: 0 }), [subject]);
  const startMs = useMemo(() => {
    if (subject === undefined || data === undefined) return cached.startMs;
    const lines =
      "results" in data
        ? data.results.flatMap(({ series }) => series.map(({ values }) => values))
        : data.metrics.map(({ avg }) => avg);
    cached.startMs = Math.max(cached.startMs, findLateStartMs(lines, data, cached.startMs > 0 ? 1 : undefined));
    return cached.startMs;
  }, [cached, data]);
  useLayoutEffect(() => {
    if (subject === undefined) return;
    dataStarts.value = [...dataStarts.peek(), startMs];
    return () => {
      dataStarts.value = dataStarts.peek().toSpliced(dataStarts.peek().indexOf(startMs), 1);
    };
  }, [subject, startMs]);
}

/** Whether any query failed. A failed query has no history that new values could be appended to. */
const hasFailedQuery = (response: Steps | ChartResponse) =>
  "results" in response && response.results.some(({ error }) => error);

function addToCache(key: string, response: Steps): void {
  cache.delete(key);
  cache.set(key, response);
  let values = 0;
  const newestFirst = [...cache].reverse();
  for (const [position, [name, entry]] of newestFirst.entries()) {
    values += countValues(entry);
    if (position > 0 && (position >= CACHED_CHARTS_MAX || values > CACHED_VALUES_MAX)) cache.delete(name);
  }
}

/** Estimates the number of values in a response. */
function countValues(response: Steps | ChartResponse): number {
  const series = "results" in response ? response.results.reduce((sum, entry) => sum + entry.series.length, 0) : 1;
  return series * response.count;
}
