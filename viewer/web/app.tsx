import { computed, useSignalEffect } from "@preact/signals";
import type { ComponentType } from "preact";
import { useEffect } from "preact/hooks";
import { allHosts, machine, shownCluster } from "./data/clusters.js";
import { isSignInRequired, watchMetric } from "./data/live.js";
import { isPageLoading, isPageOutdated } from "./data/use-request.js";
import { address, getParameter, navigate } from "./frame/address.js";
import { Banner } from "./frame/banner.jsx";
import { Header } from "./frame/header.jsx";
import { NotFoundPage } from "./frame/not-found.jsx";
import { PAGE_TITLES } from "./frame/page-titles.js";
import { Toast } from "./frame/toast.jsx";
import { linkToSignIn } from "./frame/user-menu.jsx";
import { ClusterPage } from "./pages/cluster/cluster-page.jsx";
import { lazy } from "./parts/lazy.jsx";
import { knownHosts, shortenHosts } from "./text/shown-hosts.js";
import { removeOutOfRangePin } from "./time/time.js";

// These values are signals, so a change updates only the DOM attributes without re-rendering the page.
const busy = computed(() => isPageLoading.value || undefined);
const outdated = computed(() => (isPageOutdated.value ? "" : undefined));

/** Renders the header, the banner and the page for the current URL. */
export function App() {
  const { path } = address.value;
  const [page = ""] = path;
  const metric = page === "" ? getParameter("metric") : undefined;
  useEffect(() => watchMetric(metric, page === ""), [metric, page === ""]);
  useSignalEffect(() => {
    knownHosts.value = allHosts.value;
  });
  useSignalEffect(() => {
    if (isSignInRequired.value && address.value.path[0] !== "sign-in") navigate(linkToSignIn(), false);
  });
  useSignalEffect(removeOutOfRangePin);
  // Set the title in an effect so that live ticks do not re-render the page.
  useSignalEffect(() => {
    document.title = formatPageTitle();
  });
  if (page === "" && address.value.query["wall"] !== undefined) return <Wall />;
  return (
    <>
      <a class="skip" href="#main">
        Skip to content
      </a>
      <Header />
      <Banner />
      <main id="main" tabIndex={-1} aria-busy={busy} data-outdated={outdated}>
        <Page page={page} />
      </main>
      <Toast />
      {getParameter("keys") !== undefined && <Shortcuts />}
    </>
  );
}

const MachinePage = lazy(async () => (await import("./pages/machine/machine-page.jsx")).MachinePage);
const Shortcuts = lazy(async () => (await import("./frame/shortcuts.jsx")).Shortcuts);
const Wall = lazy(async () => (await import("./pages/cluster/wall/wall.jsx")).Wall);

/** Page components keyed by the first path segment. The server has the same list; see http/routes/pages.ts. */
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
  const Component = Object.hasOwn(PAGES, page) ? PAGES[page] : undefined;
  return Component === undefined ? <NotFoundPage what="page" /> : <Component />;
}

/** Formats the title for tabs, history and bookmarks: "cn116 · khab · Grate". */
function formatPageTitle(): string {
  const [page = "", cluster = "", host = ""] = address.value.path;
  if (page === "status") return "Grate status";
  if (page === "runbooks" && cluster !== "") return `${cluster} · Grate`;
  const title = PAGE_TITLES[page];
  if (page === "job") return `Job ${(host || cluster).replace(/@.*/, "")} · Grate`;
  const subject = machine.value?.host ?? shownCluster.value?.name;
  const parts = page === "host" ? [shortenHosts(host), cluster] : [title && title, subject];
  return [...parts, "Grate"].filter(Boolean).join(" · ");
}
