/**
 * Receives live data through one event stream per visible page, falling back to polling if streaming is unavailable.
 * The data is published through the signals below.
 */

import { computed, signal } from "@preact/signals";
import type { AlertsEvent, CollectorLink, OverviewResponse, TickEvent } from "../../api/responses.js";
import { ApiError, buildApiUrl, getOverview } from "./api.js";
import { applyTick } from "./apply-tick.js";
import { syncClock } from "./clock.js";
import { readEvents, type StreamEvent } from "./event-stream.js";
import { oneAtATime } from "./one-at-a-time.js";
import { fetchWithSession } from "./session-key.js";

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
/** Delay before reopening a broken stream. */
const RECONNECT_DELAY_MS = 3_000;
/** Delay before retrying a rejected stream. */
const STREAM_RETRY_DELAY_MS = 60_000;
/**
 * How long to wait for an event before falling back to polling. Ticks arrive every 10 s; heartbeats are sent as
 * comments, which do not count.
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
let stream: AbortController | undefined;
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
  stream = new AbortController();
  void followStream({ metric, values: hasValues ? undefined : "none" }, current?.version, stream.signal);
}

/**
 * Reads the stream, and reconnects whenever it breaks, until the signal is aborted.
 * @param since the version of the data that the page has
 */
async function followStream(query: object, since: string | undefined, signal: AbortSignal): Promise<void> {
  const options = { headers: { accept: "text/event-stream" }, cache: "no-store", signal } as const;
  let version = since;
  let isRejected = false;
  try {
    const { ok, body } = await fetchWithSession(buildApiUrl("/events", { ...query, since }), options);
    isRejected = !ok;
    if (ok && body !== null) {
      liveness.value = "live";
      recordActivity();
      await readEvents(body, (event) => {
        if (signal.aborted) return;
        version = event.id ?? version;
        recordActivity();
        handleEvent(event);
      });
    }
  } catch {
    // Polling finds out whether the viewer is still responding.
  }
  if (signal.aborted) return;
  startPolling();
  retryTimer = isRejected
    ? setTimeout(openStream, STREAM_RETRY_DELAY_MS)
    : setTimeout(() => followStream(query, version, signal), RECONNECT_DELAY_MS);
}

function handleEvent({ event, data = "" }: StreamEvent): void {
  if (event === "tick") handleTick(JSON.parse(data));
  else if (event === "alerts") handleAlerts(JSON.parse(data));
  else if (event === "link") handleLink(JSON.parse(data));
  else if (event === "resync") {
    resyncCount.value++;
    void refresh();
  }
}

function handleAlerts(update: AlertsEvent): void {
  latestAlerts = update;
  alertsVersion.value++;
  const current = overview.peek();
  if (current !== undefined) overview.value = { ...current, ...update };
}

function handleLink(state: CollectorLink): void {
  const wasConnected = link.peek()?.connected;
  link.value = state;
  if (wasConnected === false && state.connected) void refresh();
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
  stream?.abort();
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
