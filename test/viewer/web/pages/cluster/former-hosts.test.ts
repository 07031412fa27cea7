import { expect, test } from "vitest";
import { findFormerHosts } from "../../../../../viewer/web/pages/cluster/carpet/blocks.js";

test("finds hosts that were present in the displayed range but have since left", () => {
  const series = ["n1", "left", "n2"].map((host) => ({ labels: { host }, values: [1, null] }));
  const response = { startMs: 0, stepMs: 60_000, count: 2, results: [{ series }] };
  expect(findFormerHosts(response, ["n1", "n2", "new"])).toEqual(["left"]);
  expect(findFormerHosts({ ...response, results: [{ series: [], error: "too many" }] }, ["n1"])).toEqual([]);
});
