import { useComputed } from "@preact/signals";
import { formatValue } from "../../../../core/chart/units.js";
import { buildStripQuery } from "../../../chart/strip-query.js";
import type { Strip } from "../../../chart/strips.js";
import { clusters, shownCluster, useServers } from "../../data/clusters.js";
import { overview } from "../../data/live.js";
import { useTimeline } from "../../data/timeline.js";
import { useClusterStrips } from "../../data/use-cluster-strips.js";
import { selectedCluster } from "../../frame/address.js";
import { HistoryStart } from "../../parts/history-start.jsx";
import { lazy } from "../../parts/lazy.jsx";
import { NoHosts } from "../../parts/pending.jsx";
import { StripRow } from "../../parts/strip-row.jsx";
import { formatCount, plural } from "../../text/numbers.js";
import { TimeFrame } from "../../time/columns.jsx";
import { isMarking, markedSpan, markSpan } from "../../time/time.js";
import { CompareChoice, TimeBar } from "../../time/time-bar.jsx";
import { HostCarpet } from "./carpet/carpet.jsx";
import { EventsRow } from "./events-row.jsx";
import { NowBand } from "./now-band.jsx";
import { ServerRows } from "./servers/server-rows.jsx";
import { ClustersPage, SummaryRows } from "./several/clusters-page.jsx";
import "./cluster.css";

const importWhyView = () => import("./why/why-view.jsx");
const WhyView = lazy(async () => (await importWhyView()).WhyView);
const WhyForm = lazy(async () => (await importWhyView()).WhyForm);

/** The home page. It shows a single cluster in detail, or one row per cluster if there are several. */
export function ClusterPage() {
  // Subscribe only to the name, because the cluster itself changes with every new value.
  const name = useComputed(() => shownCluster.value?.name).value;
  const hasAny = useComputed(() => clusters.value.length + (overview.value?.summaries.length ?? 0) > 0).value;
  if (name === undefined) return hasAny ? <ClustersPage /> : <NoHosts />;
  return <SingleCluster key={name} cluster={name} />;
}

/** The strips shown for a cluster. Load is omitted because the carpet shows it by default. */
const CLUSTER_STRIPS = ["cpu", "memory", "network", "power", "temperature"];

/** Shows one cluster over time: its events, its totals and all of its hosts. */
function SingleCluster({ cluster }: { cluster: string }) {
  useTimeline(cluster);
  const { steps, strips, error, retry } = useClusterStrips(cluster, CLUSTER_STRIPS);
  const hasSummaries = useComputed(() => (overview.value?.summaries ?? []).length > 0).value;
  const hosts = useComputed(() => clusters.value.find(({ name }) => name === cluster)?.hosts.length ?? 0).value;
  const servers = useServers(cluster);
  const span = markedSpan.value;
  const totals = strips.map(({ kind, strip }, i) => (
    <StripRow
      key={kind.id}
      kind={kind.id}
      title={kind.title}
      name={`${cluster} ${kind.title}`}
      detail={describeStrip(kind.merge, strip, hosts)}
      units={kind.units}
      queries={[buildStripQuery([kind], { cluster })]}
      strip={strip}
      steps={steps}
      error={error}
      retry={retry}
      foot={i === 0 && <HistoryStart strip={strip} steps={steps} />}
    />
  ));
  return (
    <>
      {span === undefined && <NowBand cluster={cluster} />}
      <TimeFrame onSelect={markSpan}>
        <TimeBar hint={<WhyButton />}>
          <CompareChoice />
        </TimeBar>
        {isMarking.value && <WhyForm />}
        {span !== undefined ? (
          <WhyView key={`${span.fromMs} ${span.toMs}`} cluster={cluster} span={span} totals={totals} />
        ) : (
          <>
            <EventsRow />
            {totals}
            {servers.length > 0 && <ServerRows cluster={cluster} servers={servers} />}
            <HostCarpet cluster={cluster} />
            {selectedCluster.value === undefined && hasSummaries && <SummaryRows />}
          </>
        )}
      </TimeFrame>
    </>
  );
}

/**
 * The "What was different?" button. It tells new users that they can drag across a chart, and offers the same feature
 * to keyboard and touch users.
 */
function WhyButton() {
  const toggle = () => {
    isMarking.value = !isMarking.value;
  };
  return (
    <button type="button" class="button why-button" data-key="w" aria-expanded={isMarking.value} onClick={toggle}>
      <b>{markedSpan.value ? "Another period" : "What was different?"}</b> <small>Drag across a slow period</small>
    </button>
  );
}

/** Describes what the strip summarizes, such as "average of 200 hosts". */
function describeStrip(merge: "avg" | "sum" | "max", strip: Strip | undefined, hosts: number): string {
  if (merge === "avg") return `average of ${plural(hosts, "host")}`;
  if (merge === "max") return "hottest host";
  const total = typeof strip?.kind.whole === "string" ? strip.whole : undefined;
  if (total !== undefined) return `of ${formatValue(total, strip?.kind.units ?? "")}`;
  return hosts === 1 ? "1 host" : `all ${formatCount(hosts)} hosts`;
}
