/**
 * Receives live data through one event stream per visible page, falling back to polling if streaming is unavailable.
 * The data is published through the signals below.
 */

import { computed, signal } from "@preact/signals";
import type { AlertsEvent, CollectorLink, OverviewResponse, TickEvent } from "../../api/responses.js";
import { ApiError, buildApiUrl, getOverview } from "./api.js";
import { applyTick } from "./apply-tick.js";
import { syncClock } from "./clock.js";
import { oneAtATime } from "./one-at-a-time.js";

/** live: the stream is open. polling: the overview is requested at intervals. offline: the viewer is not responding. */
export type Liveness = "starting" | "live" | "polling" | "offline";

export const liveness = signal<Liveness>("starting");
/** Whether the user must sign in before viewing the pages. */
export const isSignInRequired = signal(false);
export const overview = signal<OverviewResponse | undefined>(undefined);
export const link = signal<CollectorLink | undefined>(undefined);
/** Whether the page is receiving current data from the collector, as far as it can tell. */
export const connected = computed(() => liveness.value !== "offline" && link.value?.connected !== false);
/** Incremented when alerts change. */
export const alertsVersion = signal(0);
/** Incremented when updates may have been missed, so that pages reload their data. */
export const resyncCount = signal(0);

/** Polling interval when there is no stream: roughly once per frame. */
const POLL_INTERVAL_MS = 15_000;
/** Delay before retrying a rejected stream. */
const STREAM_RETRY_DELAY_MS = 60_000;
/**
 * How long to wait for an event before falling back to polling. Ticks arrive every 10 s; heartbeats are sent as
 * comments, which EventSource does not expose.
 */
const INACTIVITY_TIMEOUT_MS = 45_000;

/** The metric that the page shows; undefined for the default. */
let shownMetric: string | undefined;
/** Whether the page shows the metric's current values, which make up most of a tick. */
let hasValues = true;
/**
 * The latest alerts event received since the overview was requested. The event may be newer than the overview response.
 */
let latestAlerts: AlertsEvent | undefined;
let stream: EventSource | undefined;
/** The metric whose values the open stream carries. */
let streamMetric: string | null | undefined;
let pollTimer: ReturnType<typeof setTimeout> | undefined;
let retryTimer: ReturnType<typeof setTimeout> | undefined;
let silenceTimer: ReturnType<typeof setTimeout> | undefined;

/**
 * Selects the metric that the live data carries. Call this whenever a page opens; repeating the same arguments has no
 * effect.
 */
export function watchMetric(metric: string | undefined, showsValues: boolean): void {
  if (metric === shownMetric && showsValues === hasValues && overview.peek() !== undefined) return;
  shownMetric = metric;
  hasValues = showsValues;
  void refresh().then(openStream);
}

/** Closes the stream while the tab is hidden, and reopens it when the tab becomes visible. */
export function startLive(): void {
  document.addEventListener("visibilitychange", () => {
    // Browsers allow only six connections per server, so a hidden tab releases its connection.
    if (document.hidden) closeStream();
    else openStream();
  });
}

/** Refetches the whole overview. */
export const refresh = oneAtATime(loadOverview);

async function loadOverview(): Promise<void> {
  const metric = shownMetric;
  latestAlerts = undefined;
  try {
    const response = await getOverview(metric);
    if (metric !== shownMetric) return;
    overview.value = Object.assign(response, latestAlerts);
    link.value = response.collector;
    if (liveness.peek() === "offline" || liveness.peek() === "starting") liveness.value = "polling";
    const wasSignInRequired = isSignInRequired.peek();
    isSignInRequired.value = false;
    // The first metric may not have appeared until after the stream was opened.
    if (wasSignInRequired || (stream !== undefined && (shownMetric ?? response.metric) !== streamMetric)) openStream();
  } catch (error) {
    isSignInRequired.value = error instanceof ApiError && error.status === 401;
    if (!isSignInRequired.peek()) liveness.value = "offline";
  }
}

function openStream(): void {
  closeStream();
  if (document.hidden) return;
  const current = overview.peek();
  const metric = shownMetric ?? current?.metric ?? undefined;
  streamMetric = metric;
  const source = new EventSource(
    buildApiUrl("/events", { since: current?.version, metric, values: hasValues ? undefined : "none" }),
  );
  stream = source;
  const on = <T>(name: string, handler: (data: T) => void) =>
    source.addEventListener(name, (event) => {
      if (stream !== source) return;
      recordActivity();
      handler(JSON.parse(event.data as string) as T);
    });
  source.onopen = () => {
    if (stream !== source) return;
    liveness.value = "live";
    recordActivity();
  };
  source.onerror = () => {
    if (stream !== source) return;
    startPolling();
    // In the CONNECTING state, the browser retries automatically. CLOSED means that the stream was rejected and the
    // browser has given up.
    if (source.readyState === EventSource.CLOSED) {
      clearTimeout(retryTimer);
      retryTimer = setTimeout(openStream, STREAM_RETRY_DELAY_MS);
    }
  };
  on<TickEvent>("tick", handleTick);
  on<AlertsEvent>("alerts", (update) => {
    latestAlerts = update;
    alertsVersion.value++;
    const current = overview.peek();
    if (current !== undefined) overview.value = { ...current, ...update };
  });
  on<CollectorLink>("link", (state) => {
    const wasConnected = link.peek()?.connected;
    link.value = state;
    if (wasConnected === false && state.connected) void refresh();
  });
  on("resync", () => {
    resyncCount.value++;
    void refresh();
  });
}

function handleTick(tick: TickEvent): void {
  syncClock(tick.nowMs);
  const current = overview.peek();
  const next = current === undefined ? undefined : applyTick(current, tick);
  if (next === undefined) void refresh();
  else overview.value = next;
}

function closeStream(): void {
  clearTimeout(retryTimer);
  clearTimeout(silenceTimer);
  stopPolling();
  stream?.close();
  stream = undefined;
}

/**
 * Restarts the inactivity timer. The timer is needed because a stream behind a buffering proxy appears open but
 * delivers no events.
 */
function recordActivity(): void {
  if (pollTimer !== undefined) {
    stopPolling();
    liveness.value = "live";
  }
  clearTimeout(silenceTimer);
  silenceTimer = setTimeout(startPolling, INACTIVITY_TIMEOUT_MS);
}

function startPolling(): void {
  if (pollTimer !== undefined) return;
  liveness.value = "polling";
  const poll = async () => {
    await refresh();
    resyncCount.value++;
    if (pollTimer !== undefined) pollTimer = setTimeout(poll, POLL_INTERVAL_MS);
  };
  // Delay the first poll, because a broken stream usually recovers quickly.
  pollTimer = setTimeout(poll, 1_000);
}

function stopPolling(): void {
  clearTimeout(pollTimer);
  pollTimer = undefined;
}
