import { FIRING_MAX } from "../../api/responses.js";
import { now } from "../data/clock.js";
import { clusters, machine, newestMs, shownCluster } from "../data/clusters.js";
import { link, liveness, overview } from "../data/live.js";
import { Select } from "../parts/select.jsx";
import { formatAge, formatExact } from "../time/format.js";
import { address, linkTo, navigate, selectedCluster } from "./address.js";
import { Search } from "./search.jsx";
import { UserMenu } from "./user-menu.jsx";

const PAGES = [
  { name: "", path: "/", title: "Cluster" },
  { name: "jobs", path: "/jobs", title: "Jobs" },
  { name: "alerts", path: "/alerts", title: "Alerts" },
  { name: "compare", path: "/compare", title: "Compare" },
  { name: "explore", path: "/explore", title: "Explore" },
] as const;

/** The navigation link to highlight for each page that has no link of its own. */
const PARENT_PAGES: Readonly<Record<string, string>> = { host: "", job: "jobs", view: "explore" };

/** Cluster-specific pages, which are hidden in a single-machine setup. */
const CLUSTER_PAGES = ["jobs", "compare"];

/** The bar at the top of every page: navigation, search and a data freshness indicator. */
export function Header() {
  const firing = (overview.value?.firing ?? []).filter(({ isQuiet }) => !isQuiet);
  const currentPage = address.value.path[0] ?? "";
  return (
    <header class="top">
      <a class="brand" href={linkTo("/")} aria-label="Grate">
        <svg viewBox="0 0 16 16" width="20" height="20" aria-hidden="true">
          <rect class="brand-tile" width="16" height="16" rx="3.5" />
          <rect x="3" y="3" width="2.6" height="10" rx=".8" opacity=".55" />
          <rect x="6.7" y="3" width="2.6" height="10" rx=".8" />
          <rect x="10.4" y="3" width="2.6" height="10" rx=".8" opacity=".75" />
        </svg>
        <span>Grate</span>
      </a>
      <ClusterChoice />
      <nav class="pages" aria-label="Pages">
        {PAGES.filter(({ name }) => machine.value === undefined || !CLUSTER_PAGES.includes(name)).map(
          ({ name, path, title }) => (
            <a
              key={name}
              href={linkTo(path, CLUSTER_PAGES.includes(name) ? { cluster: selectedCluster.value } : {})}
              aria-current={(PARENT_PAGES[currentPage] ?? currentPage) === name ? "page" : undefined}
            >
              {name === "" && machine.value !== undefined ? "This machine" : title}
              {name === "alerts" && firing.length > 0 && (
                <span class="badge" data-tone={firing[0]?.severity} data-testid="firing-count">
                  {firing.length}
                  {firing.length === FIRING_MAX && "+"}
                  <span class="hidden"> firing</span>
                </span>
              )}
            </a>
          ),
        )}
      </nav>
      <Search />
      <Freshness />
      <UserMenu />
    </header>
  );
}

function ClusterChoice() {
  const all = clusters.value;
  if (all.length === 0) return null;
  return (
    <Select
      class="cluster-choice"
      label="Cluster"
      value={shownCluster.value?.name ?? ""}
      options={[
        ...(all.length > 1 ? [["", "All clusters"] as const] : []),
        ...all.map(({ name }) => [name, name] as const),
      ]}
      onChoose={(cluster) => {
        const [page = ""] = address.peek().path;
        navigate(linkTo(CLUSTER_PAGES.includes(page) ? `/${page}` : "/", { cluster: cluster || undefined }));
      }}
    />
  );
}

const FRESHNESS_LABELS = {
  starting: "Connecting",
  live: "Live",
  polling: "Polling",
  offline: "Offline",
  stalled: "No collector",
  old: "Stale data",
};

const TONES = {
  starting: "quiet",
  polling: "quiet",
  live: "good",
  old: "warning",
  offline: "critical",
  stalled: "critical",
} as const;

function getFreshness(): keyof typeof FRESHNESS_LABELS {
  if (liveness.value !== "live") return liveness.value;
  if (link.value?.connected === false) return "stalled";
  const all = clusters.value;
  return all.length > 0 && all.every(({ unanswered }) => unanswered !== undefined) ? "old" : "live";
}

function Freshness() {
  const state = getFreshness();
  const dataTimeMs = newestMs.value;
  return (
    <a class="freshness" href={linkTo("/status")} data-testid="freshness" data-live={state}>
      <span class="live-dot" data-tone={TONES[state]} aria-hidden="true" />
      <span class="word">{FRESHNESS_LABELS[state]}</span>
      {dataTimeMs > 0 && (
        <span class="age" title={formatExact(dataTimeMs)}>
          {formatAge(now.value - dataTimeMs)} ago
        </span>
      )}
    </a>
  );
}
