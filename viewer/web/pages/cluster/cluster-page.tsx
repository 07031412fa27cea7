/** The start page: one cluster, or a line for each if there are several. */

import { useComputed } from "@preact/signals";
import { formatValue } from "../../../../core/chart/units.js";
import { stripQuery } from "../../../chart/strip-query.js";
import type { Strip } from "../../../chart/strips.js";
import { clusters, shownCluster, useServers } from "../../data/clusters.js";
import { overview } from "../../data/live.js";
import { useTimeline } from "../../data/timeline.js";
import { useClusterStrips } from "../../data/use-cluster-strips.js";
import { chosenCluster } from "../../frame/address.js";
import { HistoryStart } from "../../parts/history-start.jsx";
import { lazy } from "../../parts/lazy.jsx";
import { NoHosts } from "../../parts/pending.jsx";
import { StripRow } from "../../parts/strip-row.jsx";
import { formatCount, plural } from "../../text/numbers.js";
import { TimeFrame } from "../../time/columns.jsx";
import { isMarking, mark, marked } from "../../time/time.js";
import { CompareChoice, TimeBar } from "../../time/time-bar.jsx";
import { HostCarpet } from "./carpet/carpet.jsx";
import { EventsRow } from "./events-row.jsx";
import { NowBand } from "./now-band.jsx";
import { ServerRows } from "./servers/server-rows.jsx";
import { ClustersPage, SummaryRows } from "./several/clusters-page.jsx";
import "./cluster.css";

const why = () => import("./why/why-view.jsx");
const WhyView = lazy(async () => (await why()).WhyView);
const WhyForm = lazy(async () => (await why()).WhyForm);

export function ClusterPage() {
  // Only the name: the cluster itself changes with every new value.
  const name = useComputed(() => shownCluster.value?.name).value;
  const hasAny = useComputed(() => clusters.value.length + (overview.value?.summaries.length ?? 0) > 0).value;
  if (name === undefined) return hasAny ? <ClustersPage /> : <NoHosts />;
  return <OneCluster key={name} cluster={name} />;
}

/** Without the load, which the carpet shows by default. */
const CLUSTER_STRIPS = ["cpu", "memory", "network", "power", "temperature"];

/** One cluster over time: its events, its totals, and all of its hosts. */
function OneCluster({ cluster }: { cluster: string }) {
  useTimeline(cluster);
  const { steps, strips, error, retry } = useClusterStrips(cluster, CLUSTER_STRIPS);
  const hasSummaries = useComputed(() => (overview.value?.summaries ?? []).length > 0).value;
  const hosts = useComputed(() => clusters.value.find(({ name }) => name === cluster)?.hosts.length ?? 0).value;
  const servers = useServers(cluster);
  const span = marked.value;
  const totals = strips.map(({ kind, strip }, i) => (
    <StripRow
      key={kind.id}
      kind={kind.id}
      title={kind.title}
      name={`${cluster} ${kind.title}`}
      detail={detailOf(kind.merge, strip, hosts)}
      units={kind.units}
      queries={[stripQuery([kind], { cluster })]}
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
      <TimeFrame onSelect={mark}>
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
            {chosenCluster.value === undefined && hasSummaries && <SummaryRows />}
          </>
        )}
      </TimeFrame>
    </>
  );
}

/** Tells newcomers what a drag does, and is the way to it with keys or a finger. */
function WhyButton() {
  const toggle = () => {
    isMarking.value = !isMarking.value;
  };
  return (
    <button type="button" class="button why-button" data-key="w" aria-expanded={isMarking.value} onClick={toggle}>
      <b>{marked.value ? "Another period" : "What was different?"}</b> <small>Drag across a slow period</small>
    </button>
  );
}

/** What the strip summarizes: "average of 200 hosts". */
function detailOf(merge: "avg" | "sum" | "max", strip: Strip | undefined, hosts: number): string {
  if (merge === "avg") return `average of ${plural(hosts, "host")}`;
  if (merge === "max") return "hottest host";
  const whole = typeof strip?.kind.whole === "string" ? strip.whole : undefined;
  if (whole !== undefined) return `of ${formatValue(whole, strip?.kind.units ?? "")}`;
  return hosts === 1 ? "1 host" : `all ${formatCount(hosts)} hosts`;
}
