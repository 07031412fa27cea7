/** Requests to the viewer's HTTP API. */
import type { Me } from "../../../core/control-port/people-response.js";
import type { ProcessesAnswer } from "../../../core/control-port/processes-response.js";
import type { Comparison, DifferenceAnswer } from "../../../core/model/history/difference.js";
import type { ChartAnswer, HostHistoryAnswer } from "../../api/chart.js";
import type { IncidentHistoryAnswer, IncidentsAnswer } from "../../api/incidents.js";
import type { JobAnswer, JobsAnswer, ShownJob } from "../../api/jobs.js";
import {
  type DisagreementsAnswer,
  type HostAnswer,
  type OverviewAnswer,
  type PlacesAnswer,
  type Problem,
  type RunbooksAnswer,
  type StatusAnswer,
  TIME_HEADER,
  type TriggersAnswer,
} from "../../api/responses.js";
import type { TimelineAnswer } from "../../api/timeline.js";
import { BASE } from "../frame/address.js";
import type { Range, Span } from "../time/range.js";
import { syncClock } from "./clock.js";

/** A request that failed. The message is shown to the reader. */
export class ApiError extends Error {
  override readonly name = "ApiError";
  /** HTTP status; 0 if the viewer did not respond. */
  readonly status: number;

  constructor(status: number, message: string) {
    super(message);
    this.status = status;
  }
}

type Values = Readonly<Record<string, string | number | readonly string[] | undefined>>;

/** @param path below /api/v1, names percent-encoded */
export function apiUrl(path: string, values: Values = {}): string {
  const query = new URLSearchParams();
  for (const [name, value] of Object.entries(values)) {
    if (value !== undefined) for (const one of [value].flat()) query.append(name, String(one));
  }
  const text = query.toString();
  return `${BASE}api/v1${path}${text === "" ? "" : `?${text}`}`;
}

function get<T>(path: string, values: Values = {}, signal?: AbortSignal): Promise<T> {
  // "no-cache" checks the browser's copy each time, by its ETag.
  return ask(apiUrl(path, values), { cache: "no-cache", ...(signal ? { signal } : {}) });
}

/** crypto.randomUUID is only available over HTTPS. */
export function newRequestId(): string {
  return Array.from(crypto.getRandomValues(new Uint8Array(16)), (byte) => byte.toString(16).padStart(2, "0")).join("");
}

/** @param requestId reused when a request is repeated, so that the collector makes the change only once */
export function post<T>(path: string, body: unknown, requestId = newRequestId(), signal?: AbortSignal): Promise<T> {
  const headers = { "content-type": "application/json", "x-grate-request": requestId };
  return ask(apiUrl(path), { method: "POST", headers, body: JSON.stringify(body), ...(signal ? { signal } : {}) });
}

/**
 * A request fails if nothing arrives for this long, twice the time that the viewer waits for the collector. A limit on the total
 * time would cancel large answers on slow connections forever.
 */
const SILENCE_MS_MAX = 60_000;

async function ask<T>(url: string, { signal, ...options }: RequestInit): Promise<T> {
  const stopping = new AbortController();
  const stop = () => stopping.abort();
  signal?.throwIfAborted();
  signal?.addEventListener("abort", stop);
  let timer = setTimeout(stop, SILENCE_MS_MAX);
  const watchdog = new TransformStream({
    transform(chunk, output) {
      clearTimeout(timer);
      timer = setTimeout(stop, SILENCE_MS_MAX);
      output.enqueue(chunk);
    },
  });
  try {
    const { ok, status, headers, body } = await fetch(url, { ...options, signal: stopping.signal });
    syncClock(Number(headers.get(TIME_HEADER)));
    const answer = new Response(body?.pipeThrough(watchdog)).json();
    if (ok) return (await answer) as T;
    const problem = (await answer.catch(() => undefined)) as Problem | undefined;
    throw new ApiError(status, problem?.detail ?? `the viewer answers ${status}`);
  } catch (error) {
    throw error instanceof ApiError ? error : new ApiError(0, "the viewer does not answer");
  } finally {
    clearTimeout(timer);
    signal?.removeEventListener("abort", stop);
  }
}

const hostPath = (cluster: string, host: string) => `/hosts/${encodeURIComponent(cluster)}/${encodeURIComponent(host)}`;

export function getOverview(metric: string | undefined): Promise<OverviewAnswer> {
  return get("/overview", { metric });
}

export function getPlaces(cluster: string, signal: AbortSignal): Promise<PlacesAnswer> {
  return get(`/clusters/${encodeURIComponent(cluster)}/places`, {}, signal);
}

/** @param range where to look for the history of a host that has left the cluster */
export function getHost(cluster: string, host: string, range: Range, signal: AbortSignal): Promise<HostAnswer> {
  return get(hostPath(cluster, host), rangeValues(range), signal);
}

export function getProcesses(cluster: string, host: string, signal: AbortSignal): Promise<ProcessesAnswer> {
  return get("/processes", { cluster, host }, signal);
}

export function getRunbooks(name: string | undefined, signal: AbortSignal): Promise<RunbooksAnswer> {
  return get("/runbooks", { name }, signal);
}

/** @param path of an endpoint without parameters */
export const answerOf =
  <T>(path: string) =>
  (signal: AbortSignal): Promise<T> =>
    get(path, {}, signal);

export const getMe = answerOf<Me>("/me");
export const getTriggers = answerOf<TriggersAnswer>("/triggers");
export const getStatus = answerOf<StatusAnswer>("/status");
export const getDisagreements = answerOf<DisagreementsAnswer>("/disagreements");

/** A time range to request. One that ends now has no end: the server's clock decides when that is. */
export interface AskedTime {
  readonly fromMs: number;
  /** Absent: now. */
  readonly toMs?: number | undefined;
  readonly stepMs: number;
}

function timeValues({ fromMs, toMs, stepMs }: AskedTime): Values {
  return { from: fromMs / 1_000, to: toMs === undefined ? undefined : toMs / 1_000, step: `${stepMs}ms` };
}

/** @param queries PromQL */
export function getChart(queries: readonly string[], time: AskedTime, signal: AbortSignal): Promise<ChartAnswer> {
  return get("/chart", { query: queries, ...timeValues(time) }, signal);
}

/** Current values only. @param queries PromQL */
export function getNow(queries: readonly string[], signal: AbortSignal): Promise<ChartAnswer> {
  return get("/chart", { query: queries, from: "-1m", step: "1m" }, signal);
}

/** What was different in a time range. */
export function getDifference(
  about: { readonly cluster: string; readonly host?: string; readonly cmp?: Comparison },
  { fromMs, toMs }: Span,
  signal: AbortSignal,
): Promise<DifferenceAnswer> {
  return get("/difference", { ...about, from: fromMs / 1_000, to: toMs / 1_000 }, signal);
}

/** Totals over all hosts, one series per metric. */
export function getClusterTotals(cluster: string, time: AskedTime, signal: AbortSignal): Promise<ChartAnswer> {
  return get(`/clusters/${encodeURIComponent(cluster)}/totals`, timeValues(time), signal);
}

export function getHostHistory(
  cluster: string,
  host: string,
  time: AskedTime,
  signal: AbortSignal,
): Promise<HostHistoryAnswer> {
  return get(`${hostPath(cluster, host)}/history`, timeValues(time), signal);
}

/** Limits an answer to a cluster or host; without fields it covers everything. */
type AlertFilter = Pick<JobFilter, "cluster" | "host">;

const spanValues = ({ fromMs, toMs }: Span): Values => ({ from: fromMs / 1_000, to: toMs / 1_000 });

function rangeValues(range: Range): Values {
  if ("lastMs" in range) return { from: `-${range.lastMs}ms` };
  return "sinceMs" in range ? { from: range.sinceMs / 1_000 } : spanValues(range);
}

export function getTimeline(about: AlertFilter, span: Span, signal: AbortSignal): Promise<TimelineAnswer> {
  return get("/timeline", { ...about, ...spanValues(span) }, signal);
}

/** Which jobs to return. */
export interface JobFilter {
  readonly cluster?: string | undefined;
  readonly host?: string | undefined;
  /** Part of a name or number, or a host. */
  readonly find?: string | undefined;
  readonly limit?: number;
  /** Epoch seconds: only the changes since then. */
  readonly since?: number;
}

export async function getJobs(about: JobFilter, span: Span, signal?: AbortSignal): Promise<JobsAnswer> {
  const answer = await get<JobsAnswer>("/jobs", { ...about, ...spanValues(span) }, signal);
  return { ...answer, jobs: answer.jobs.map(titled) };
}

export function getJob(cluster: string | undefined, id: string, signal: AbortSignal): Promise<JobAnswer> {
  return get("/job", { cluster, id }, signal);
}

/** Names of other people's jobs may be hidden; `run` still tells the jobs apart. */
const titled = (job: ShownJob): ShownJob => (job.isHidden ? { ...job, id: "–", name: "private" } : job);

export function getIncidents(about: AlertFilter, span: Span, signal: AbortSignal): Promise<IncidentsAnswer> {
  return get("/incidents", { ...about, ...spanValues(span) }, signal);
}

/** @param fromMs when it began */
export function getIncidentHistory(id: string, fromMs: number, signal: AbortSignal): Promise<IncidentHistoryAnswer> {
  return get(`/incidents/${encodeURIComponent(id)}/history`, { from: fromMs / 1_000 }, signal);
}
