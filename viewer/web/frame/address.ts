/**
 * Exposes the current URL as a signal. The URL holds all selection state, so any view can be shared as a link. The
 * pages may be served under any base path, which is derived from this module's URL.
 */
import { computed, signal } from "@preact/signals";
import { hostPath, jobPath } from "../../../core/model/util/page-paths.js";

/** The base path of the pages, with a trailing slash. */
export const BASE = new URL(/* @vite-ignore */ "../", import.meta.url).pathname;

export type Parameters = Readonly<Record<string, string | undefined>>;

export interface PageAddress {
  /** Decoded path segments after the base: ["host", "khab", "cn117"]. */
  readonly path: readonly string[];
  readonly query: Parameters;
}

/** Time parameters, which are carried over from page to page. */
const PERSISTENT_PARAMETERS = ["range", "from", "to", "at", "cmp", "tz"];

export const address = signal<PageAddress>(readAddress());

/** Returns a parameter of the current URL, or undefined if it is missing or empty. */
export function getParameter(name: string): string | undefined {
  return address.value.query[name] || undefined;
}

/** The cluster selected for the page; undefined if the page shows all clusters. */
export const selectedCluster = computed(() => {
  const { path, query } = address.value;
  return path[0] === "host" || (path[0] === "job" && path.length > 2) ? path[1] : query["cluster"] || undefined;
});

function readAddress(): PageAddress {
  const relativePath = location.pathname.startsWith(BASE)
    ? location.pathname.slice(BASE.length)
    : location.pathname.slice(1);
  const path = relativePath.split("/").filter((part) => part !== "");
  return { path: path.map(decode), query: Object.fromEntries(new URLSearchParams(location.search)) };
}

/** Decodes a path segment. Returns "" if the encoding is invalid. */
function decode(part: string): string {
  try {
    return decodeURIComponent(part);
  } catch {
    return "";
  }
}

/**
 * Builds a link to a page, carrying over the time parameters.
 * @param page for example "/alerts", with names percent-encoded
 * @param parameters added to the carried-over parameters; an undefined value removes that parameter
 */
export function linkTo(page: string, parameters: Parameters = {}): string {
  const [path = "", ownQuery = ""] = page.split("?");
  const { query } = address.value;
  const persistent = Object.fromEntries(PERSISTENT_PARAMETERS.map((name) => [name, query[name]]));
  return buildHref(path, { ...persistent, ...Object.fromEntries(new URLSearchParams(ownQuery)), ...parameters });
}

/** Builds a link to a host's page, carrying over the time parameters. */
export function linkToHost(cluster: string, host: string, parameters: Parameters = {}): string {
  return linkTo(hostPath(cluster, host), parameters);
}

/**
 * Builds a link to a job's page, which opens on the job's own time range. Returns undefined for a hidden job, which has
 * no page.
 */
export function linkToJob(job: { cluster: string; run: string; isHidden?: true }): string | undefined {
  const time = { range: undefined, from: undefined, to: undefined, at: undefined, cmp: undefined };
  return job.isHidden ? undefined : linkTo(jobPath(job.cluster, job.run), time);
}

/** Query parameter names. Each query has its own parameter, because a name can appear only once in the URL. */
const QUERY_PARAMETER_NAMES = ["query", "query2", "query3", "query4", "query5", "query6", "query7", "query8"];
export const QUERIES_MAX = QUERY_PARAMETER_NAMES.length;

/** The queries in the URL, in order. */
export const addressQueries = computed(() => QUERY_PARAMETER_NAMES.flatMap((name) => address.value.query[name] || []));

/** Converts PromQL queries to URL parameters. Queries beyond QUERIES_MAX are omitted. */
export function toQueryParameters(queries: readonly string[]): Parameters {
  return Object.fromEntries(QUERY_PARAMETER_NAMES.map((name, i) => [name, queries[i]]));
}

/** Builds a link to Explore with the queries of a chart. */
export function linkToExplore(queries: readonly string[]): string {
  return linkTo("/explore", toQueryParameters(queries));
}

/** Builds a link to the current page with some of its parameters changed. */
export function linkToCurrentPage(changes: Parameters): string {
  const { path, query } = address.value;
  return buildHref(`/${path.map(encodeURIComponent).join("/")}`, { ...query, ...changes });
}

function buildHref(path: string, parameters: Parameters): string {
  const query = new URLSearchParams();
  for (const [name, value] of Object.entries(parameters)) if (value) query.set(name, value);
  const text = query.toString();
  return `${BASE}${path.slice(1)}${text === "" ? "" : `?${text}`}`;
}

/**
 * Navigates without reloading.
 * @param addsHistoryEntry pass false for changes that happen with every key press or pointer movement
 */
export function navigate(href: string, addsHistoryEntry = true): void {
  const url = new URL(href, location.href);
  const [before] = address.peek().path;
  if (url.href === location.href) return;
  if (addsHistoryEntry) history.pushState(null, "", url);
  else history.replaceState(null, "", url);
  address.value = readAddress();
  // Keep the scroll position when navigating between pages of the same kind, such as two host pages.
  if (address.peek().path[0] === before) return;
  scrollTo(0, 0);
  // Moving the focus makes screen readers announce the new page.
  queueMicrotask(() => document.querySelector<HTMLElement>("main")?.focus({ preventScroll: true }));
}

/** Updates the current page's URL parameters. */
export function setParameters(changes: Parameters, addsHistoryEntry = true): void {
  navigate(linkToCurrentPage(changes), addsHistoryEntry);
}

/** Starts intercepting internal links so that they navigate without a reload. */
export function startRouter(): void {
  // The icon's URL is relative, so make it absolute before the path changes.
  for (const icon of document.querySelectorAll<HTMLLinkElement>("link[rel=icon]")) icon.setAttribute("href", icon.href);
  addEventListener("popstate", () => {
    address.value = readAddress();
  });
  document.addEventListener("click", (event) => {
    const modified = event.metaKey || event.ctrlKey || event.shiftKey || event.altKey;
    if (event.defaultPrevented || event.button !== 0 || modified || !(event.target instanceof Element)) return;
    const link = event.target.closest("a");
    if (link === null || link.origin !== location.origin || link.target !== "" || link.hasAttribute("download")) return;
    // Intercept only links to pages. The API, which also serves images, is under the same base path.
    if (!link.pathname.startsWith(BASE) || link.pathname.startsWith(`${BASE}api/`)) return;
    event.preventDefault();
    navigate(link.href);
  });
}
