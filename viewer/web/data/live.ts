/**
 * Live data: one event stream for each visible page, or polling where a stream is
 * not possible. The data is published through the signals below.
 */

import { computed, signal } from "@preact/signals";
import type { AlertsEvent, CollectorLink, OverviewAnswer, TickEvent } from "../../api/responses.js";
import { ApiError, apiUrl, getOverview } from "./api.js";
import { applyTick } from "./apply-tick.js";
import { syncClock } from "./clock.js";
import { oneAtATime } from "./one-at-a-time.js";

/** live: the stream is open. polling: the overview is requested at intervals. offline: the viewer does not answer. */
export type Liveness = "starting" | "live" | "polling" | "offline";

export const liveness = signal<Liveness>("starting");
/** Only people who have signed in may read the pages. */
export const isClosed = signal(false);
export const overview = signal<OverviewAnswer | undefined>(undefined);
export const link = signal<CollectorLink | undefined>(undefined);
/** As far as is known, the page receives current data from the collector. */
export const connected = computed(() => liveness.value !== "offline" && link.value?.connected !== false);
/** Incremented when alerts change. */
export const alertsVersion = signal(0);
/** Incremented when updates may have been missed, so that pages reload their data. */
export const missed = signal(0);

/** Polling interval without a stream: about one frame. */
const POLL_MS = 15_000;
/** A stream that was rejected is tried again after this long. */
const RETRY_STREAM_MS = 60_000;
/**
 * Polling starts after this long without an event. Ticks come every 10 s; heartbeats are comments, which are not visible here.
 */
const SILENCE_MS = 45_000;

/** The metric that the page shows; undefined for the default. */
let shownMetric: string | undefined;
/** Whether the page shows its current values, which are most of a tick. */
let hasValues = true;
/** Received since the overview was last requested, so the answer may be older. */
let alertsNews: AlertsEvent | undefined;
let stream: EventSource | undefined;
/** The metric whose values the open stream carries. */
let streamMetric: string | null | undefined;
let pollTimer: ReturnType<typeof setTimeout> | undefined;
let retryTimer: ReturnType<typeof setTimeout> | undefined;
let silenceTimer: ReturnType<typeof setTimeout> | undefined;

/** Call this whenever a page opens; passing the same arguments again has no effect. */
export function watch(metric: string | undefined, showsValues: boolean): void {
  if (metric === shownMetric && showsValues === hasValues && overview.peek() !== undefined) return;
  shownMetric = metric;
  hasValues = showsValues;
  void refresh().then(openStream);
}

export function startLive(): void {
  document.addEventListener("visibilitychange", () => {
    // Browsers allow six connections to one server: hidden tabs must not use them up.
    if (document.hidden) closeStream();
    else openStream();
  });
}

/** Fetches the whole overview again. */
export const refresh = oneAtATime(loadOverview);

async function loadOverview(): Promise<void> {
  const metric = shownMetric;
  alertsNews = undefined;
  try {
    const answer = await getOverview(metric);
    if (metric !== shownMetric) return;
    overview.value = Object.assign(answer, alertsNews);
    link.value = answer.collector;
    if (liveness.peek() === "offline" || liveness.peek() === "starting") liveness.value = "polling";
    const wasClosed = isClosed.peek();
    isClosed.value = false;
    // The very first metric may have appeared after the stream was opened.
    if (wasClosed || (stream !== undefined && (shownMetric ?? answer.metric) !== streamMetric)) openStream();
  } catch (error) {
    isClosed.value = error instanceof ApiError && error.status === 401;
    if (!isClosed.peek()) liveness.value = "offline";
  }
}

function openStream(): void {
  closeStream();
  if (document.hidden) return;
  const held = overview.peek();
  const metric = shownMetric ?? held?.metric ?? undefined;
  streamMetric = metric;
  const opened = new EventSource(
    apiUrl("/events", { since: held?.version, metric, values: hasValues ? undefined : "none" }),
  );
  stream = opened;
  const on = <T>(name: string, take: (data: T) => void) =>
    opened.addEventListener(name, (event) => {
      if (stream !== opened) return;
      seen();
      take(JSON.parse(event.data as string) as T);
    });
  opened.onopen = () => {
    if (stream !== opened) return;
    liveness.value = "live";
    seen();
  };
  opened.onerror = () => {
    if (stream !== opened) return;
    startPolling();
    // CONNECTING: the browser tries again by itself. CLOSED: it was rejected and has given up.
    if (opened.readyState === EventSource.CLOSED) {
      clearTimeout(retryTimer);
      retryTimer = setTimeout(openStream, RETRY_STREAM_MS);
    }
  };
  on<TickEvent>("tick", takeTick);
  on<AlertsEvent>("alerts", (news) => {
    alertsNews = news;
    alertsVersion.value++;
    const held = overview.peek();
    if (held !== undefined) overview.value = { ...held, ...news };
  });
  on<CollectorLink>("link", (state) => {
    const wasConnected = link.peek()?.connected;
    link.value = state;
    if (wasConnected === false && state.connected) void refresh();
  });
  on("resync", () => {
    missed.value++;
    void refresh();
  });
}

function takeTick(tick: TickEvent): void {
  syncClock(tick.nowMs);
  const held = overview.peek();
  const next = held === undefined ? undefined : applyTick(held, tick);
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

/** A buffering proxy looks like an open stream without events, hence the timer. */
function seen(): void {
  if (pollTimer !== undefined) {
    stopPolling();
    liveness.value = "live";
  }
  clearTimeout(silenceTimer);
  silenceTimer = setTimeout(startPolling, SILENCE_MS);
}

function startPolling(): void {
  if (pollTimer !== undefined) return;
  liveness.value = "polling";
  const poll = async () => {
    await refresh();
    missed.value++;
    if (pollTimer !== undefined) pollTimer = setTimeout(poll, POLL_MS);
  };
  // Not immediately: a broken stream usually recovers within a moment.
  pollTimer = setTimeout(poll, 1_000);
}

function stopPolling(): void {
  clearTimeout(pollTimer);
  pollTimer = undefined;
}
