import { expect, test } from "vitest";
import { formatCondition } from "../../../../../viewer/web/pages/alerts/entry-text.js";

test.each([
  ["cpu_temp > 90", "Celsius", "cpu_temp over 90 °C"],
  ["part_max_used >= 92.5", "%", "part_max_used over 92.5 %"],
  ["cpu_user < 20 and on (cluster, host) node_allocated == 1", "%", "cpu_user below 20 % …"],
  ["fan_speed == 0", "RPM", "fan_speed at 0 rpm"],
  ["up == 0", "", "down"],
  ["up == 0 unless on (host) planned_absence", "", "down"],
  ["swap_free / swap_total < 0.1", "", "swap_free / swap_total < 0.1"],
  ["load_one > 2 * cpu_num", "", "load_one > 2 * cpu_num"],
  ["", "", ""],
])("formats %s with units %j as %s", (condition, units, expected) => {
  expect(formatCondition(condition, units).replaceAll("\u202f", " ")).toBe(expected);
});
