import { expect, test } from "vitest";
import { SELF_CLUSTER } from "../../../../core/model/alerts/alert.js";
import { hasRrdFile } from "../../../../storage/gmetad/archive/newest-host-times.js";

test.each([
  ["khab", "load_one", true],
  ["khab", 'temp{name="CPU1 Temp"}', false],
  ["khab", "disk{x}", true],
  [SELF_CLUSTER, "up", false],
])("hasRrdFile for cluster %s and metric %s returns %s", (cluster, metric, expected) => {
  const series = { kind: "number", timesMs: Float64Array.of(1), values: Float64Array.of(1) } as const;
  expect(hasRrdFile({ key: { cluster, host: "n1", metric }, type: "double", units: "", series })).toBe(expected);
});
