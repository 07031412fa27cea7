/** Requests to the viewer's HTTP API. */
import type { Me } from "../../../core/control-port/people-response.js";
import type { ProcessesResponse } from "../../../core/control-port/processes-response.js";
import type { Comparison, DifferenceResponse } from "../../../core/model/history/difference.js";
import type { ChartResponse, HostHistoryResponse } from "../../api/chart.js";
import type { IncidentHistoryResponse, IncidentsResponse } from "../../api/incidents.js";
import type { JobResponse, JobsResponse, ShownJob } from "../../api/jobs.js";
import {
  type DisagreementsResponse,
  type HostLocationsResponse,
  type HostResponse,
  type OverviewResponse,
  type Problem,
  type RunbooksResponse,
  type StatusResponse,
  TIME_HEADER,
  type TriggersResponse,
} from "../../api/responses.js";
import type { TimelineResponse } from "../../api/timeline.js";
import { BASE } from "../frame/address.js";
import type { Range, Span } from "../time/range.js";
import { syncClock } from "./clock.js";
import { fetchWithSession } from "./session-key.js";

/** A failed request. The message is shown to the user. */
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

/**
 * Builds the URL of an API endpoint.
 * @param path relative to /api/v1, with names percent-encoded
 */
export function buildApiUrl(path: string, values: Values = {}): string {
  const query = new URLSearchParams();
  for (const [name, value] of Object.entries(values)) {
    if (value !== undefined) for (const item of [value].flat()) query.append(name, String(item));
  }
  const text = query.toString();
  return `${BASE}api/v1${path}${text === "" ? "" : `?${text}`}`;
}

function get<T>(path: string, values: Values = {}, signal?: AbortSignal): Promise<T> {
  // "no-cache" makes the browser revalidate its cached copy by ETag on every request.
  return fetchJson(buildApiUrl(path, values), { cache: "no-cache", ...(signal ? { signal } : {}) });
}

/** Generates a random request ID. crypto.randomUUID is not used because it is only available over HTTPS. */
export function generateRequestId(): string {
  return Array.from(crypto.getRandomValues(new Uint8Array(16)), (byte) => byte.toString(16).padStart(2, "0")).join("");
}

/**
 * Posts JSON to an API endpoint and returns the parsed response.
 * @param requestId reused when a request is retried, so that the collector applies the change only once
 */
export function post<T>(
  path: string,
  body: unknown,
  requestId = generateRequestId(),
  signal?: AbortSignal,
): Promise<T> {
  const headers = { "content-type": "application/json", "x-grate-request": requestId };
  return fetchJson(buildApiUrl(path), {
    method: "POST",
    headers,
    body: JSON.stringify(body),
    ...(signal ? { signal } : {}),
  });
}

/**
 * Idle timeout: a request fails if no data arrives for this long. It is twice the viewer's timeout for the collector. A
 * limit on the total time would prevent large responses from ever completing on a slow connection.
 */
const IDLE_TIMEOUT_MS = 60_000;

async function fetchJson<T>(url: string, { signal, ...options }: RequestInit): Promise<T> {
  const controller = new AbortController();
  const stop = () => controller.abort();
  signal?.throwIfAborted();
  signal?.addEventListener("abort", stop);
  let timer = setTimeout(stop, IDLE_TIMEOUT_MS);
  const watchdog = new TransformStream({
    transform(chunk, output) {
      clearTimeout(timer);
      timer = setTimeout(stop, IDLE_TIMEOUT_MS);
      output.enqueue(chunk);
    },
  });
  try {
    const { ok, status, headers, body } = await fetchWithSession(url, { ...options, signal: controller.signal });
    syncClock(Number(headers.get(TIME_HEADER)));
    const response = new Response(body?.pipeThrough(watchdog)).json();
    if (ok) return (await response) as T;
    const problem = (await response.catch(() => undefined)) as Problem | undefined;
    throw new ApiError(status, problem?.detail ?? `the viewer responded with status ${status}`);
  } catch (error) {
    throw error instanceof ApiError ? error : new ApiError(0, "the viewer is not responding");
  } finally {
    clearTimeout(timer);
    signal?.removeEventListener("abort", stop);
  }
}

const buildHostPath = (cluster: string, host: string) =>
  `/hosts/${encodeURIComponent(cluster)}/${encodeURIComponent(host)}`;

/** Fetches the overview of all clusters, with the current values of one metric (the default if undefined). */
export function getOverview(metric: string | undefined): Promise<OverviewResponse> {
  return get("/overview", { metric });
}

/** Fetches the rack and core count of each host in a cluster. */
export function getHostLocations(cluster: string, signal: AbortSignal): Promise<HostLocationsResponse> {
  return get(`/clusters/${encodeURIComponent(cluster)}/places`, {}, signal);
}

/**
 * Fetches a host's current state and metrics.
 * @param range the time range to search for history if the host has left the cluster
 */
export function getHost(cluster: string, host: string, range: Range, signal: AbortSignal): Promise<HostResponse> {
  return get(buildHostPath(cluster, host), toRangeParameters(range), signal);
}

/** Fetches the processes that a host reports. */
export function getProcesses(cluster: string, host: string, signal: AbortSignal): Promise<ProcessesResponse> {
  return get("/processes", { cluster, host }, signal);
}

/** Fetches the list of runbooks, or the runbook with the given name. */
export function getRunbooks(name: string | undefined, signal: AbortSignal): Promise<RunbooksResponse> {
  return get("/runbooks", { name }, signal);
}

/** Creates a fetch function for an endpoint that takes no parameters. */
export const createFetcher =
  <T>(path: string) =>
  (signal: AbortSignal): Promise<T> =>
    get(path, {}, signal);

export const getMe = createFetcher<Me>("/me");
export const getTriggers = createFetcher<TriggersResponse>("/triggers");
export const getStatus = createFetcher<StatusResponse>("/status");
export const getDisagreements = createFetcher<DisagreementsResponse>("/disagreements");

/** A time range to request. If the range ends now, the end is omitted so that the server uses its own clock. */
export interface RequestedRange {
  readonly fromMs: number;
  /** Defaults to now. */
  readonly toMs?: number | undefined;
  readonly stepMs: number;
}

function toTimeParameters({ fromMs, toMs, stepMs }: RequestedRange): Values {
  return { from: fromMs / 1_000, to: toMs === undefined ? undefined : toMs / 1_000, step: `${stepMs}ms` };
}

/** Evaluates PromQL queries over a time range. */
export function getChart(
  queries: readonly string[],
  time: RequestedRange,
  signal: AbortSignal,
): Promise<ChartResponse> {
  return get("/chart", { query: queries, ...toTimeParameters(time) }, signal);
}

/** Evaluates PromQL queries at the current time only. */
export function getCurrentValues(queries: readonly string[], signal: AbortSignal): Promise<ChartResponse> {
  return get("/chart", { query: queries, from: "-1m", step: "1m" }, signal);
}

/** Fetches an analysis of what was unusual during a time range. */
export function getDifference(
  filter: { readonly cluster: string; readonly host?: string; readonly cmp?: Comparison },
  { fromMs, toMs }: Span,
  signal: AbortSignal,
): Promise<DifferenceResponse> {
  return get("/difference", { ...filter, from: fromMs / 1_000, to: toMs / 1_000 }, signal);
}

/** Fetches the totals over all hosts of a cluster, one series per metric. */
export function getClusterTotals(cluster: string, time: RequestedRange, signal: AbortSignal): Promise<ChartResponse> {
  return get(`/clusters/${encodeURIComponent(cluster)}/totals`, toTimeParameters(time), signal);
}

/** Fetches the history of all numeric metrics of a host. */
export function getHostHistory(
  cluster: string,
  host: string,
  time: RequestedRange,
  signal: AbortSignal,
): Promise<HostHistoryResponse> {
  return get(`${buildHostPath(cluster, host)}/history`, toTimeParameters(time), signal);
}

/** Limits a response to a cluster or host. An empty filter matches everything. */
type AlertFilter = Pick<JobFilter, "cluster" | "host">;

const toSpanParameters = ({ fromMs, toMs }: Span): Values => ({ from: fromMs / 1_000, to: toMs / 1_000 });

function toRangeParameters(range: Range): Values {
  if ("lastMs" in range) return { from: `-${range.lastMs}ms` };
  return "sinceMs" in range ? { from: range.sinceMs / 1_000 } : toSpanParameters(range);
}

/** Fetches the events and notes to show on the time axis. */
export function getTimeline(filter: AlertFilter, span: Span, signal: AbortSignal): Promise<TimelineResponse> {
  return get("/timeline", { ...filter, ...toSpanParameters(span) }, signal);
}

/** Criteria for selecting jobs. */
export interface JobFilter {
  readonly cluster?: string | undefined;
  readonly host?: string | undefined;
  /** Part of a job name or ID, or a host name. */
  readonly find?: string | undefined;
  readonly limit?: number;
  /** If set, only changes since this Unix time (in seconds) are returned. */
  readonly since?: number;
}

/** Fetches the jobs that ran during a time span. Hidden jobs get a placeholder ID and name. */
export async function getJobs(filter: JobFilter, span: Span, signal?: AbortSignal): Promise<JobsResponse> {
  const response = await get<JobsResponse>("/jobs", { ...filter, ...toSpanParameters(span) }, signal);
  return { ...response, jobs: response.jobs.map(withPlaceholders) };
}

/** Fetches the details of one job. */
export function getJob(cluster: string | undefined, id: string, signal: AbortSignal): Promise<JobResponse> {
  return get("/job", { cluster, id }, signal);
}

/** Assigns a placeholder ID and name to a hidden job. Jobs can still be distinguished by `run`. */
const withPlaceholders = (job: ShownJob): ShownJob => (job.isHidden ? { ...job, id: "–", name: "private" } : job);

/** Fetches the incidents that overlap a time span. */
export function getIncidents(filter: AlertFilter, span: Span, signal: AbortSignal): Promise<IncidentsResponse> {
  return get("/incidents", { ...filter, ...toSpanParameters(span) }, signal);
}

/**
 * Fetches the history of an incident.
 * @param fromMs when the incident began
 */
export function getIncidentHistory(id: string, fromMs: number, signal: AbortSignal): Promise<IncidentHistoryResponse> {
  return get(`/incidents/${encodeURIComponent(id)}/history`, { from: fromMs / 1_000 }, signal);
}
