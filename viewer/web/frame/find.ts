/** What the search finds: hosts, pages, alerts, jobs, users, views, triggers and metrics. */
import { signal } from "@preact/signals";
import type { TriggerInfo } from "../../../core/model/alerts/trigger-info.js";
import { compareHosts, foldHosts } from "../../../core/model/hosts/host-list.js";
import { incidentPath } from "../../../core/model/util/page-paths.js";
import type { Incident } from "../../api/incidents.js";
import { getIncidents, getTriggers } from "../data/api.js";
import { serverNowMs } from "../data/clock.js";
import { clusters, machine } from "../data/clusters.js";
import { overview } from "../data/live.js";
import { racks } from "../data/use-places.js";
import { recentViews } from "../pins/recent-views.js";
import { viewParameters } from "../pins/view.js";
import { plural } from "../text/numbers.js";
import { shownHosts, writtenHosts } from "../text/shown-hosts.js";
import { hostsMatching } from "../text/typed-hosts.js";
import { linkHere, linkTo, linkToHost } from "./address.js";
import { PAGE_TITLES } from "./page-titles.js";
import { searchJobs } from "./search-jobs.js";

interface Found {
  readonly href: string;
  readonly label: string;
  readonly detail: string;
}

/** Further matches of a kind come last, so that they leave room for the other kinds. */
const FIRST_OF_KIND = 6;
/** It is about hosts alone. */
const PATTERN = /[*?[,]/;

/** Hosts in natural order, by the list of a cluster: live ticks keep that list until hosts come or go. */
const sorted = new WeakMap<readonly string[], readonly string[]>();

function sortedHosts(hosts: readonly string[]): readonly string[] {
  const names = sorted.get(hosts) ?? [...hosts].sort(compareHosts);
  sorted.set(hosts, names);
  return names;
}

const alerts = signal<{ readonly incidents: readonly Incident[]; readonly triggers: readonly TriggerInfo[] }>();

/** Loads active alerts and all triggers. @throws ApiError */
export async function askForAlerts(signal: AbortSignal): Promise<void> {
  const toMs = serverNowMs();
  const [{ incidents }, { triggers }] = await Promise.all([
    getIncidents({}, { fromMs: toMs - 1_000, toMs }, signal),
    getTriggers(signal),
  ]);
  alerts.value = { incidents, triggers };
}

/** @returns all that matches, or the pages if there is no text; what Enter opens comes first */
export function search(text: string): Found[] {
  const wanted = text.trim();
  if (wanted === "") return pages();
  const lower = wanted.toLowerCase();
  const has = (...texts: string[]) => lower.split(/\s+/).every((word) => texts.join(" ").toLowerCase().includes(word));
  const { incidents = [], triggers = [] } = alerts.value ?? {};
  const metrics = overview.value?.metrics ?? [];
  const kinds: Found[][] = [
    searchHosts(wanted),
    pages().filter(({ label }) => has(label)),
    incidents
      .filter(({ trigger, place, hosts }) => has(trigger, place, ...hosts))
      .map(({ id, trigger, place }) => {
        const detail = `${shownHosts(place)}, alert`;
        return { href: linkTo(incidentPath(id)), label: trigger, detail };
      }),
    PATTERN.test(wanted) || RACK.test(wanted) ? [] : searchJobs(wanted),
    recentViews.value
      .filter(({ title }) => has(title))
      .map((view) => ({ href: linkTo("/view", viewParameters(view)), label: view.title, detail: "view" })),
    triggers
      .filter(({ name }) => has(name))
      .flatMap(({ name, runbook }) => [
        { href: linkTo("/alerts", { find: name }), label: name, detail: "trigger" },
        ...(runbook?.startsWith("/runbooks/") ? [{ href: linkTo(runbook), label: name, detail: "Runbook" }] : []),
      ]),
    metrics
      .filter(({ name, title }) => has(name, title))
      .map(({ name, title }) => ({
        href: metricLink(name),
        label: name,
        detail: title === name ? "metric" : title,
      })),
  ];
  const ranked = kinds.flatMap((kind) =>
    kind.map((one, i) => ({ one, rank: one.label.toLowerCase() === lower ? 0 : i < FIRST_OF_KIND ? 1 : 2 })),
  );
  return ranked.sort((a, b) => a.rank - b.rank).map(({ one }) => one);
}

function pages(): Found[] {
  const page = (href: string, label: string) => ({ href, label, detail: "" });
  return [
    page(linkTo("/"), "Cluster"),
    ...Object.entries(PAGE_TITLES).map(([name, title]) => page(linkTo(`/${name}`), title)),
    { href: linkHere({ keys: "1" }), label: "Keyboard shortcuts", detail: "?" },
  ];
}

const RACK = /^rack\s+(\S+)$/i;

/** By name, part of a name, pattern, list or rack. Several hosts also lead to Compare. */
function searchHosts(wanted: string): Found[] {
  const lower = wanted.toLowerCase();
  const isPattern = PATTERN.test(wanted);
  return clusters.value.flatMap(({ name: cluster, hosts: all }) => {
    const hosts = sortedHosts(all);
    const inRack = racks.value.get(cluster)?.get(RACK.exec(wanted)?.[1] ?? "");
    const named = inRack ?? hostsMatching(wanted, hosts);
    const isList = isPattern || inRack !== undefined;
    const hits = isList
      ? named
      : [...new Set([...named, ...hosts.filter((host) => host.toLowerCase().includes(lower))])];
    const detail = clusters.value.length > 1 ? cluster : "";
    const found = hits.map((host) => ({ href: linkToHost(cluster, host), label: shownHosts(host), detail }));
    if (hits.length < 2 || (!isList && named.length > 0)) return found;
    const list = foldHosts(hits);
    const shown = shownHosts(list);
    const href = linkTo("/compare", { cluster, hosts: isPattern ? wanted : list });
    const label = `Compare ${plural(hits.length, "host")}`;
    return [{ href, label, detail: shown.length > 40 ? `${shown.slice(0, 40)}…` : shown }, ...found];
  });
}

/** On a single machine the metric opens on the page of its host, as there is no carpet. */
function metricLink(metric: string): string {
  const only = machine.value;
  return only === undefined ? linkTo("/", { metric }) : linkToHost(only.cluster, only.host, { metric });
}

/** A list that matches nothing may just be written differently: show an example. */
export function nothingText(text: string): string {
  const [example] = writtenHosts(clusters.value[0]?.hosts ?? []);
  return example === undefined || !PATTERN.test(text)
    ? "Nothing found"
    : `Nothing found; hosts are written like ${shownHosts(example)}`;
}
