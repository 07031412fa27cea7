import { useMemo } from "preact/hooks";
import { DAY_MS } from "../../../../core/model/util/duration.js";
import type { ClusterColumns } from "../../../api/responses.js";
import { clusters, shownCluster } from "../../data/clusters.js";
import { overview } from "../../data/live.js";
import { useTimeline } from "../../data/timeline.js";
import { racks, useHostLocations } from "../../data/use-host-locations.js";
import { getParameter } from "../../frame/address.js";
import { NoHosts } from "../../parts/pending.jsx";
import { TimeFrame } from "../../time/columns.jsx";
import { compareMs } from "../../time/time.js";
import { CompareChoice, TimeBar } from "../../time/time-bar.jsx";
import { parseHostSelection } from "./chosen-hosts.js";
import { CommonChart } from "./common-chart.jsx";
import { HostBand } from "./host-band.jsx";
import { HostRows } from "./host-rows.jsx";
import { useComparison, useFiringState } from "./use-comparison.js";
import "./compare.css";

/** The page that compares hosts with each other and with an earlier day. */
export function ComparePage() {
  // If no cluster is selected, show the first cluster.
  const cluster = shownCluster.value ?? clusters.value[0];
  const metric = getParameter("metric") ?? overview.value?.metric ?? "";
  if (cluster === undefined) return <NoHosts />;
  return <ComparisonView key={`${cluster.name} ${metric}`} cluster={cluster} metric={metric} />;
}

function ComparisonView({ cluster, metric }: { cluster: ClusterColumns; metric: string }) {
  const text = getParameter("hosts") ?? "";
  useHostLocations(cluster.name, cluster.hosts, cluster.layout);
  const hostsByRack = racks.value.get(cluster.name);
  const chosen = useMemo(
    () => parseHostSelection(text, cluster.hosts, hostsByRack),
    [text, cluster.layout, hostsByRack],
  );
  const earlierMs = getParameter("cmp") === undefined ? DAY_MS : (compareMs.value ?? 0);
  const comparison = useComparison(cluster, metric, chosen.known, earlierMs);
  useTimeline(cluster.name);
  const units = overview.value?.metrics.find(({ name }) => name === metric)?.units ?? "";
  const firing = useFiringState(cluster.name, metric, units);
  const props = { cluster, metric, units, hosts: chosen.known, comparison, firing };
  return (
    <>
      <HostBand {...props} unknown={chosen.unknown} />
      <TimeFrame>
        <TimeBar>
          <CompareChoice usual="1d" />
        </TimeBar>
        <CommonChart {...props} />
        <HostRows {...props} earlierMs={earlierMs} />
      </TimeFrame>
    </>
  );
}
