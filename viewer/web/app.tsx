/** The header, the banner, and the page for the current address. */

import { computed, useSignalEffect } from "@preact/signals";
import type { ComponentType } from "preact";
import { useEffect } from "preact/hooks";
import { allHosts, machine, shownCluster } from "./data/clusters.js";
import { isClosed, watch } from "./data/live.js";
import { isPageLoading, isPageOutdated } from "./data/use-request.js";
import { address, go, parameter } from "./frame/address.js";
import { Banner } from "./frame/banner.jsx";
import { Done } from "./frame/done.jsx";
import { Header } from "./frame/header.jsx";
import { NotFoundPage } from "./frame/not-found.jsx";
import { PAGE_TITLES } from "./frame/page-titles.js";
import { signInLink } from "./frame/user-menu.jsx";
import { ClusterPage } from "./pages/cluster/cluster-page.jsx";
import { lazy } from "./parts/lazy.jsx";
import { knownHosts, shownHosts } from "./text/shown-hosts.js";
import { dropStrayPin } from "./time/time.js";

// As signals, so that only the attributes change and the page is not rendered again.
const busy = computed(() => isPageLoading.value || undefined);
const outdated = computed(() => (isPageOutdated.value ? "" : undefined));

export function App() {
  const { path } = address.value;
  const [page = ""] = path;
  const metric = page === "" ? parameter("metric") : undefined;
  useEffect(() => watch(metric, page === ""), [metric, page === ""]);
  useSignalEffect(() => {
    knownHosts.value = allHosts.value;
  });
  useSignalEffect(() => {
    if (isClosed.value && address.value.path[0] !== "sign-in") go(signInLink(), false);
  });
  useSignalEffect(dropStrayPin);
  // In an effect, so that a tick of the live data does not render the page again.
  useSignalEffect(() => {
    document.title = pageTitle();
  });
  if (page === "" && address.value.query["wall"] !== undefined) return <Wall />;
  return (
    <>
      <a class="skip" href="#main">
        Skip to the content
      </a>
      <Header />
      <Banner />
      <main id="main" tabIndex={-1} aria-busy={busy} data-outdated={outdated}>
        <Page page={page} />
      </main>
      <Done />
      {parameter("keys") !== undefined && <Shortcuts />}
    </>
  );
}

const MachinePage = lazy(async () => (await import("./pages/machine/machine-page.jsx")).MachinePage);
const Shortcuts = lazy(async () => (await import("./frame/shortcuts.jsx")).Shortcuts);
const Wall = lazy(async () => (await import("./pages/cluster/wall/wall.jsx")).Wall);

/** By the first part of the path. The server has the same list, see http/routes/pages.ts. */
const PAGES: Readonly<Record<string, ComponentType>> = {
  "": () => (machine.value === undefined ? <ClusterPage /> : <MachinePage />),
  host: lazy(async () => (await import("./pages/host/host-page.jsx")).HostPage),
  jobs: lazy(async () => (await import("./pages/jobs/jobs-page.jsx")).JobsPage),
  job: lazy(async () => (await import("./pages/job/job-page.jsx")).JobPage),
  alerts: lazy(async () => (await import("./pages/alerts/alerts-page.jsx")).AlertsPage),
  compare: lazy(async () => (await import("./pages/compare/compare-page.jsx")).ComparePage),
  explore: lazy(async () => (await import("./pages/explore/explore-page.jsx")).ExplorePage),
  view: lazy(async () => (await import("./pages/view/view-page.jsx")).ViewPage),
  runbooks: lazy(async () => (await import("./pages/runbook/runbook-page.jsx")).RunbookPage),
  run: lazy(async () => (await import("./pages/run/run-page.jsx")).RunPage),
  people: lazy(async () => (await import("./pages/people/people-page.jsx")).PeoplePage),
  "sign-in": lazy(async () => (await import("./pages/sign-in/sign-in-page.jsx")).SignInPage),
  status: lazy(async () => (await import("./pages/status/status-page.jsx")).StatusPage),
};

function Page({ page }: { page: string }) {
  const Known = Object.hasOwn(PAGES, page) ? PAGES[page] : undefined;
  return Known === undefined ? <NotFoundPage what="page" /> : <Known />;
}

/** The title for tabs, history and bookmarks: "cn116 · khab · Grate". */
function pageTitle(): string {
  const [page = "", cluster = "", host = ""] = address.value.path;
  if (page === "status") return "Status of Grate";
  if (page === "runbooks" && cluster !== "") return `${cluster} · Grate`;
  const title = PAGE_TITLES[page];
  if (page === "job") return `Job ${(host || cluster).replace(/@.*/, "")} · Grate`;
  const about = machine.value?.host ?? shownCluster.value?.name;
  const parts = page === "host" ? [shownHosts(host), cluster] : [title && title, about];
  return [...parts, "Grate"].filter(Boolean).join(" · ");
}
