import { expect, test } from "vitest";
import { CLUSTER_TOTALS } from "../../../core/model/hosts/cluster-totals.js";
import { listStripMetrics, STRIPS } from "../../../viewer/chart/strips.js";

test.each(STRIPS)("all metrics in $id are recorded per cluster and aggregated the same way as in the strip", (kind) => {
  for (const metric of listStripMetrics(kind)) {
    expect(CLUSTER_TOTALS.find((total) => total.metric === metric)).toMatchObject({ metric, merge: kind.merge });
  }
});
