/**
 * The address bar as a signal. It holds everything that is chosen, so that any view can be shared as a link. The pages may be
 * served below any path, which is derived from the address of this module.
 */
import { computed, signal } from "@preact/signals";
import { hostPath, jobPath } from "../../../core/model/util/page-paths.js";

/** Ends with a slash. */
export const BASE = new URL(/* @vite-ignore */ "../", import.meta.url).pathname;

export type Parameters = Readonly<Record<string, string | undefined>>;

export interface PageAddress {
  /** Below the base, decoded: ["host", "khab", "cn117"]. */
  readonly path: readonly string[];
  readonly query: Parameters;
}

/** Kept from page to page: parameters about the time. */
const LASTING = ["range", "from", "to", "at", "cmp", "tz"];

export const address = signal<PageAddress>(current());

/** @returns the parameter, undefined if it is missing or empty */
export function parameter(name: string): string | undefined {
  return address.value.query[name] || undefined;
}

/** The cluster that the page is about; undefined if it shows all. */
export const chosenCluster = computed(() => {
  const { path, query } = address.value;
  return path[0] === "host" || (path[0] === "job" && path.length > 2) ? path[1] : query["cluster"] || undefined;
});

function current(): PageAddress {
  const below = location.pathname.startsWith(BASE) ? location.pathname.slice(BASE.length) : location.pathname.slice(1);
  const path = below.split("/").filter((part) => part !== "");
  return { path: path.map(decode), query: Object.fromEntries(new URLSearchParams(location.search)) };
}

/** @returns "" if the encoding is invalid */
function decode(part: string): string {
  try {
    return decodeURIComponent(part);
  } catch {
    return "";
  }
}

/**
 * @param page "/alerts", names in it percent-encoded
 * @param parameters added to those that are kept; undefined removes one
 */
export function linkTo(page: string, parameters: Parameters = {}): string {
  const [path = "", ownQuery = ""] = page.split("?");
  const { query } = address.value;
  const lasting = Object.fromEntries(LASTING.map((name) => [name, query[name]]));
  return hrefOf(path, { ...lasting, ...Object.fromEntries(new URLSearchParams(ownQuery)), ...parameters });
}

export function linkToHost(cluster: string, host: string, parameters: Parameters = {}): string {
  return linkTo(hostPath(cluster, host), parameters);
}

/** A job's page opens with the job's own time. @returns undefined for a hidden job, which has no page */
export function linkToJob(job: { cluster: string; run: string; isHidden?: true }): string | undefined {
  const time = { range: undefined, from: undefined, to: undefined, at: undefined, cmp: undefined };
  return job.isHidden ? undefined : linkTo(jobPath(job.cluster, job.run), time);
}

/** One parameter for each query, because every name is used only once in an address. */
const QUERIES = ["query", "query2", "query3", "query4", "query5", "query6", "query7", "query8"];
export const QUERIES_MAX = QUERIES.length;

/** The queries of the address, in order. */
export const askedQueries = computed(() => QUERIES.flatMap((name) => address.value.query[name] || []));

/** @param queries PromQL; more than QUERIES_MAX are left out */
export function queryParameters(queries: readonly string[]): Parameters {
  return Object.fromEntries(QUERIES.map((name, i) => [name, queries[i]]));
}

/** A link to Explore with the queries of a chart. */
export function exploreLink(queries: readonly string[]): string {
  return linkTo("/explore", queryParameters(queries));
}

/** A link to the current page, with some of its parameters changed. */
export function linkHere(changes: Parameters): string {
  const { path, query } = address.value;
  return hrefOf(`/${path.map(encodeURIComponent).join("/")}`, { ...query, ...changes });
}

function hrefOf(path: string, parameters: Parameters): string {
  const query = new URLSearchParams();
  for (const [name, value] of Object.entries(parameters)) if (value) query.set(name, value);
  const text = query.toString();
  return `${BASE}${path.slice(1)}${text === "" ? "" : `?${text}`}`;
}

/** @param isStep false: no entry in the browser's history, for changes with every key press or movement */
export function go(href: string, isStep = true): void {
  const url = new URL(href, location.href);
  const [before] = address.peek().path;
  if (url.href === location.href) return;
  if (isStep) history.pushState(null, "", url);
  else history.replaceState(null, "", url);
  address.value = current();
  // Pages of the same kind, such as two hosts, keep the scroll position.
  if (address.peek().path[0] === before) return;
  scrollTo(0, 0);
  // Screen readers announce the new page.
  queueMicrotask(() => document.querySelector<HTMLElement>("main")?.focus({ preventScroll: true }));
}

/** Changes parameters of the current page. */
export function choose(changes: Parameters, isStep = true): void {
  go(linkHere(changes), isStep);
}

/** Follows links between the pages without reloading. */
export function startAddress(): void {
  // The icon's address is relative: make it absolute before the path changes.
  for (const icon of document.querySelectorAll<HTMLLinkElement>("link[rel=icon]")) icon.setAttribute("href", icon.href);
  addEventListener("popstate", () => {
    address.value = current();
  });
  document.addEventListener("click", (event) => {
    const modified = event.metaKey || event.ctrlKey || event.shiftKey || event.altKey;
    if (event.defaultPrevented || event.button !== 0 || modified || !(event.target instanceof Element)) return;
    const link = event.target.closest("a");
    if (link === null || link.origin !== location.origin || link.target !== "" || link.hasAttribute("download")) return;
    // Only pages: the API, which also serves images, is below the base too.
    if (!link.pathname.startsWith(BASE) || link.pathname.startsWith(`${BASE}api/`)) return;
    event.preventDefault();
    go(link.href);
  });
}
