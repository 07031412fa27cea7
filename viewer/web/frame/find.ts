/** Searches hosts, pages, alerts, jobs, users, views, triggers and metrics. */
import { signal } from "@preact/signals";
import type { TriggerInfo } from "../../../core/model/alerts/trigger-info.js";
import { compareHosts, foldHosts } from "../../../core/model/hosts/host-list.js";
import { incidentPath } from "../../../core/model/util/page-paths.js";
import type { Incident } from "../../api/incidents.js";
import { getIncidents, getTriggers } from "../data/api.js";
import { serverNowMs } from "../data/clock.js";
import { clusters, machine } from "../data/clusters.js";
import { overview } from "../data/live.js";
import { racks } from "../data/use-host-locations.js";
import { recentViews } from "../pins/recent-views.js";
import { toViewParameters } from "../pins/view.js";
import { plural } from "../text/numbers.js";
import { listHostExamples, shortenHosts } from "../text/shown-hosts.js";
import { findMatchingHosts } from "../text/typed-hosts.js";
import { linkTo, linkToCurrentPage, linkToHost } from "./address.js";
import { PAGE_TITLES } from "./page-titles.js";
import { searchJobs } from "./search-jobs.js";

interface SearchResult {
  readonly href: string;
  readonly label: string;
  readonly detail: string;
}

/** Number of top-ranked results per kind. Additional matches are moved to the end to leave room for other kinds. */
const TOP_RESULTS_PER_KIND = 6;
/** Matches host patterns and host lists, which are excluded from the job search. */
const HOST_PATTERN_SYNTAX = /[*?[,]/;

/**
 * Host names in natural order, keyed by a cluster's host list. Live ticks reuse that list until hosts are added or
 * removed.
 */
const sortedHostsCache = new WeakMap<readonly string[], readonly string[]>();

function getSortedHosts(hosts: readonly string[]): readonly string[] {
  const names = sortedHostsCache.get(hosts) ?? [...hosts].sort(compareHosts);
  sortedHostsCache.set(hosts, names);
  return names;
}

const alerts = signal<{ readonly incidents: readonly Incident[]; readonly triggers: readonly TriggerInfo[] }>();

/** Loads active alerts and all triggers. @throws ApiError */
export async function loadAlerts(signal: AbortSignal): Promise<void> {
  const toMs = serverNowMs();
  const [{ incidents }, { triggers }] = await Promise.all([
    getIncidents({}, { fromMs: toMs - 1_000, toMs }, signal),
    getTriggers(signal),
  ]);
  alerts.value = { incidents, triggers };
}

/**
 * Returns all matches, or the list of pages if the search text is empty. The first result is the one that Enter opens.
 */
export function search(text: string): SearchResult[] {
  const term = text.trim();
  if (term === "") return listPages();
  const lower = term.toLowerCase();
  const has = (...texts: string[]) => lower.split(/\s+/).every((word) => texts.join(" ").toLowerCase().includes(word));
  const { incidents = [], triggers = [] } = alerts.value ?? {};
  const metrics = overview.value?.metrics ?? [];
  const kinds: SearchResult[][] = [
    searchHosts(term),
    listPages().filter(({ label }) => has(label)),
    incidents
      .filter(({ trigger, place, hosts }) => has(trigger, place, ...hosts))
      .map(({ id, trigger, place }) => {
        const detail = `${shortenHosts(place)}, alert`;
        return { href: linkTo(incidentPath(id)), label: trigger, detail };
      }),
    HOST_PATTERN_SYNTAX.test(term) || RACK_PATTERN.test(term) ? [] : searchJobs(term),
    recentViews.value
      .filter(({ title }) => has(title))
      .map((view) => ({ href: linkTo("/view", toViewParameters(view)), label: view.title, detail: "view" })),
    triggers
      .filter(({ name }) => has(name))
      .flatMap(({ name, runbook }) => [
        { href: linkTo("/alerts", { find: name }), label: name, detail: "trigger" },
        ...(runbook?.startsWith("/runbooks/") ? [{ href: linkTo(runbook), label: name, detail: "Runbook" }] : []),
      ]),
    metrics
      .filter(({ name, title }) => has(name, title))
      .map(({ name, title }) => ({
        href: linkToMetric(name),
        label: name,
        detail: title === name ? "metric" : title,
      })),
  ];
  const ranked = kinds.flatMap((kind) =>
    kind.map((result, i) => ({
      one: result,
      rank: result.label.toLowerCase() === lower ? 0 : i < TOP_RESULTS_PER_KIND ? 1 : 2,
    })),
  );
  return ranked.sort((a, b) => a.rank - b.rank).map(({ one: result }) => result);
}

function listPages(): SearchResult[] {
  const createPageResult = (href: string, label: string) => ({ href, label, detail: "" });
  return [
    createPageResult(linkTo("/"), "Cluster"),
    ...Object.entries(PAGE_TITLES).map(([name, title]) => createPageResult(linkTo(`/${name}`), title)),
    { href: linkToCurrentPage({ keys: "1" }), label: "Keyboard shortcuts", detail: "?" },
  ];
}

const RACK_PATTERN = /^rack\s+(\S+)$/i;

/**
 * Finds hosts by name, substring, pattern, host list or rack. If several hosts match, the results also include a link
 * to the Compare page.
 */
function searchHosts(term: string): SearchResult[] {
  const lower = term.toLowerCase();
  const isPattern = HOST_PATTERN_SYNTAX.test(term);
  return clusters.value.flatMap(({ name: cluster, hosts: all }) => {
    const hosts = getSortedHosts(all);
    const inRack = racks.value.get(cluster)?.get(RACK_PATTERN.exec(term)?.[1] ?? "");
    const namedHosts = inRack ?? findMatchingHosts(term, hosts);
    const isList = isPattern || inRack !== undefined;
    const hits = isList
      ? namedHosts
      : [...new Set([...namedHosts, ...hosts.filter((host) => host.toLowerCase().includes(lower))])];
    const detail = clusters.value.length > 1 ? cluster : "";
    const results = hits.map((host) => ({ href: linkToHost(cluster, host), label: shortenHosts(host), detail }));
    if (hits.length < 2 || (!isList && namedHosts.length > 0)) return results;
    const list = foldHosts(hits);
    const shown = shortenHosts(list);
    const href = linkTo("/compare", { cluster, hosts: isPattern ? term : list });
    const label = `Compare ${plural(hits.length, "host")}`;
    return [{ href, label, detail: shown.length > 40 ? `${shown.slice(0, 40)}…` : shown }, ...results];
  });
}

/** Builds a link to a metric. In a single-machine setup there is no carpet, so the link opens the host's page. */
function linkToMetric(metric: string): string {
  const only = machine.value;
  return only === undefined ? linkTo("/", { metric }) : linkToHost(only.cluster, only.host, { metric });
}

/**
 * Returns the message shown when there are no results. If the text is a host list, the message includes an example,
 * because the syntax may simply be wrong.
 */
export function formatNoResults(text: string): string {
  const [example] = listHostExamples(clusters.value[0]?.hosts ?? []);
  return example === undefined || !HOST_PATTERN_SYNTAX.test(text)
    ? "Nothing found"
    : `Nothing found; host names look like ${shortenHosts(example)}`;
}
