/** Compares hosts with each other and with an earlier day. */

import { useMemo } from "preact/hooks";
import { DAY_MS } from "../../../../core/model/util/duration.js";
import type { ClusterColumns } from "../../../api/responses.js";
import { clusters, shownCluster } from "../../data/clusters.js";
import { overview } from "../../data/live.js";
import { useTimeline } from "../../data/timeline.js";
import { racks, usePlaces } from "../../data/use-places.js";
import { parameter } from "../../frame/address.js";
import { NoHosts } from "../../parts/pending.jsx";
import { TimeFrame } from "../../time/columns.jsx";
import { compareMs } from "../../time/time.js";
import { CompareChoice, TimeBar } from "../../time/time-bar.jsx";
import { chosenHosts } from "./chosen-hosts.js";
import { CommonChart } from "./common-chart.jsx";
import { HostBand } from "./host-band.jsx";
import { HostRows } from "./host-rows.jsx";
import { useComparison, useFiring } from "./use-comparison.js";
import "./compare.css";

export function ComparePage() {
  // Without a choice the first cluster is shown.
  const cluster = shownCluster.value ?? clusters.value[0];
  const metric = parameter("metric") ?? overview.value?.metric ?? "";
  if (cluster === undefined) return <NoHosts />;
  return <Comparing key={`${cluster.name} ${metric}`} cluster={cluster} metric={metric} />;
}

function Comparing({ cluster, metric }: { cluster: ClusterColumns; metric: string }) {
  const text = parameter("hosts") ?? "";
  usePlaces(cluster.name, cluster.hosts, cluster.layout);
  const inRacks = racks.value.get(cluster.name);
  const chosen = useMemo(() => chosenHosts(text, cluster.hosts, inRacks), [text, cluster.layout, inRacks]);
  const earlierMs = parameter("cmp") === undefined ? DAY_MS : (compareMs.value ?? 0);
  const comparison = useComparison(cluster, metric, chosen.known, earlierMs);
  useTimeline(cluster.name);
  const units = overview.value?.metrics.find(({ name }) => name === metric)?.units ?? "";
  const firing = useFiring(cluster.name, metric, units);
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
