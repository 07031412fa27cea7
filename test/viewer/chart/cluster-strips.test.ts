import { expect, test } from "vitest";
import { CLUSTER_TOTALS } from "../../../core/model/hosts/cluster-totals.js";
import { metricsOf, STRIPS } from "../../../viewer/chart/strips.js";

test.each(STRIPS)("all metrics of $id are recorded for clusters, merged as in the strip", (kind) => {
  for (const metric of metricsOf(kind)) {
    expect(CLUSTER_TOTALS.find((total) => total.metric === metric)).toMatchObject({ metric, merge: kind.merge });
  }
});
