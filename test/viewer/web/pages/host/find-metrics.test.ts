import { expect, test } from "vitest";
import { findMetrics } from "../../../../../viewer/web/pages/host/find-metrics.js";

const METRICS = [
  { name: "load_one", title: "One Minute Load Average", groups: ["load"] },
  { name: 'ipmi_fan_speed_rpm{name="FAN 1"}', title: "", groups: ["ipmi"] },
  { name: "fan_one", title: "", groups: [] },
];

test.each([
  ["", 3],
  ["  ", 3],
  ["FAN", 2],
  ["fan ipmi", 1],
  ["minute", 1],
  ["fan load", 0],
])("searching for %j finds %i metrics", (text, count) => {
  expect(findMetrics(METRICS, text)).toHaveLength(count);
});
