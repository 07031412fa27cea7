/**
 * Checks write requests with an independent decoder. Other tests in this directory verify that real servers accept
 * them.
 */
import { expect, test } from "vitest";
import type { SeriesBatch } from "../../../core/model/history/archive.js";
import { getColumnName } from "../../../storage/remote/names.js";
import { SentSeries } from "../../../storage/remote/sent-series.js";
import { encodeWriteRequest } from "../../../storage/remote/write-request.js";
import { decode } from "./support/decoded-write.js";

const NAMING = { prefix: "ganglia_", labels: {} };
const START_MS = 1_700_000_000_000;

function createBatch(host: string, ...values: number[]): SeriesBatch {
  const timesMs = Float64Array.from(values, (_, i) => START_MS + i);
  return {
    key: { cluster: "khab", host, metric: "load_one" },
    type: "float",
    units: "",
    series: { kind: "number", timesMs, values: Float64Array.from(values) },
  };
}

const toBits = (value: number) => new BigUint64Array(Float64Array.of(value).buffer)[0];

test("writes sorted labels, millisecond timestamps and bit-exact values", () => {
  const [series, ...others] = decode(encodeWriteRequest([createBatch("n1", 0.1, -0, 1e308)], NAMING));
  expect(others).toEqual([]);
  expect(series?.labels).toEqual([
    ["__name__", "ganglia_load_one"],
    ["cluster", "khab"],
    ["host", "n1"],
  ]);
  expect(series?.samples).toEqual([0.1, -0, 1e308].map((value, i) => [START_MS + i, toBits(value)]));
});

test("encodes every NaN as a staleness marker and leaves infinities unchanged", () => {
  const values = [Number.NaN, Number.POSITIVE_INFINITY, Number.NEGATIVE_INFINITY];
  const [series] = decode(encodeWriteRequest([createBatch("n1", ...values)], NAMING));
  expect(series?.samples.map(([, bits]) => bits)).toEqual([
    0x7ff0000000000002n,
    0x7ff0000000000000n,
    0xfff0000000000000n,
  ]);
});

test("encodes timestamps before the Unix epoch", () => {
  const early = createBatch("n1", 1);
  early.series.timesMs[0] = -5;
  expect(decode(encodeWriteRequest([early], NAMING))[0]?.samples[0]?.[0]).toBe(-5);
});

test.each([
  ["9100 node", "n1:9100", "node"],
  [" a bmc", "n1", "a bmc"],
])("writes labels that match those used by queries for the exporter %j", (target, instance, job) => {
  const [series] = decode(encodeWriteRequest([{ ...createBatch("n1", 1), target }], NAMING));
  const labels = Object.fromEntries(series?.labels ?? []);
  expect(labels).toMatchObject({ host: "n1", instance, job });
  expect(getColumnName(labels, NAMING)).toBe("load_one");
});

test("labels repeated values and staleness markers the same way as the series' samples", () => {
  const sent = new SentSeries();
  const target = "9100 node";
  sent.recordSent([{ ...createBatch("n1", 1), tmaxS: 60, target }]);
  sent.recordSent([
    {
      ...createBatch("n2", 1),
      tmaxS: 60,
      series: { ...createBatch("n2", 1).series, timesMs: Float64Array.of(START_MS + 300_000) },
    },
  ]);
  expect([...sent.takePending(100)].flat().map((marker) => [marker.key.host, marker.target])).toEqual([["n1", target]]);
});
