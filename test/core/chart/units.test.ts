import { expect, test } from "vitest";
import { formatNumber, formatValue } from "../../../core/chart/units.js";

/** Replaces the narrow space between number and unit, so that these tables can use normal spaces. */
const normalizeSpaces = (text: string) => text.replaceAll("\u202f", " ");

test.each([
  [0, "0"],
  [0.35, "0.35"],
  [0.012345, "0.01235"],
  [1 / 3, "0.333"],
  [9.999, "10"],
  [11.08, "11.1"],
  [123.456, "123"],
  [1200, "1 200"],
  [-1234567, "-1 234 567"],
  [-3.456, "-3.46"],
  [0.00001, "1.00e-5"],
  [1e16, "1.00e+16"],
])("the number %s is formatted as %s", (value, text) => {
  expect(normalizeSpaces(formatNumber(value))).toBe(text);
});

test.each([
  [131_072_000, "KB", "125 GiB"],
  [12, "KB", "12 KiB"],
  [0, "KB", "0 B"],
  [94_000_000, "bytes/sec", "94 MB/s"],
  [5_200, "bytes/sec", "5.2 kB/s"],
  [512, "bytes/sec", "512 B/s"],
  [81_000, "packets/sec", "81 kpkt/s"],
  [12.3, "%", "12.3 %"],
  [72.4, "Celsius", "72.4 °C"],
  [0.35, " ", "0.35"],
  [32, "CPUs", "32 CPUs"],
  [2_600, "MHz", "2.6 GHz"],
  [800, "MHz", "800 MHz"],
  [84_000, "W", "84 kW"],
  [8_600, "RPM", "8 600 rpm"],
  [447.132, "GB", "447 GB"],
  [1_234, "", "1 234"],
  [123_456, "", "123 k"],
  [85, "weird <unit>", "85 weird <unit>"],
  [null, "%", "–"],
  [undefined, "%", "–"],
  [Number.NaN, "%", "–"],
])("the value %s in %j is formatted as %s", (value, units, text) => {
  expect(normalizeSpaces(formatValue(value, units))).toBe(text);
});
