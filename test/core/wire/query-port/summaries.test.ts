import { describe, expect, test } from "vitest";
import type { MetricSum, ReportedSummary } from "../../../../core/model/hosts/summary.js";
import {
  ProtocolError,
  readChanges,
  type SummariesChanges,
  writeChanges,
} from "../../../../core/wire/query-port/index.js";
import { ChangesMirror } from "../../../support/changes-mirror.js";
import { createMeta } from "../../../support/fake-cluster.js";

const FACTS = { instance: "4f1c", nowMs: 1_795_291_102_123 };
const HOSTILE = `<a href="x">'&\u{1F525}\n\t]]>`;

const load: MetricSum = { meta: createMeta("load_one", { tmaxS: 0, units: " " }), sum: 12.5, num: 998, decimals: 2 };
/** Sums of floats keep their full precision, and are displayed with two decimals. */
const floatSum: MetricSum = { ...load, meta: { ...load.meta, name: HOSTILE, units: HOSTILE }, sum: 0.1 + 0.2 };

const grid: ReportedSummary = {
  kind: "grid",
  name: HOSTILE,
  source: "child",
  authority: `http://child/ganglia/?${HOSTILE}`,
  facts: { owner: "unspecified", latlong: "unspecified", url: "unspecified" },
  timeMs: 1_795_291_100_500,
  tmaxS: 15,
  summary: { hostsUp: 998, hostsDown: 2, metrics: [load, floatSum] },
};
const cluster: ReportedSummary = {
  ...grid,
  kind: "cluster",
  name: "far",
  authority: "",
  facts: { owner: HOSTILE, latlong: "N32 W117", url: "http://far/" },
  summary: { hostsUp: 0, hostsDown: 0, metrics: [] },
};

const WITH_LOAD = { summaries: { ...grid, summary: { ...grid.summary, metrics: [load] } }, full: true };

const render = (...summaries: SummariesChanges[]) =>
  [...writeChanges(FACTS, { full: false, frame: 7, clusters: [], summaries })].join("");

describe("summaries", () => {
  test.each<[string, SummariesChanges]>([
    ["a grid", { summaries: grid, full: true }],
    ["a grid whose metrics are already known to the reader", { summaries: grid, full: false }],
    ["a cluster without hosts", { summaries: cluster, full: true }],
  ])("round-trips %s", (_name, changes) => {
    const { summary, ...rest } = changes.summaries;
    expect(readChanges(render(changes)).summaries).toEqual([
      {
        ...rest,
        full: changes.full,
        hostsUp: summary.hostsUp,
        hostsDown: summary.hostsDown,
        metrics: changes.full ? summary.metrics : [],
      },
    ]);
  });

  test("omits all summary markup from a response without summaries", () => {
    expect(readChanges(render())).not.toHaveProperty("summaries");
    expect(render()).not.toContain("SUMMARY");
  });

  test("a reader that does not support summaries ignores them", () => {
    const mirror = new ChangesMirror();
    mirror.apply(readChanges(render(WITH_LOAD)));
    expect(mirror.getSnapshot().size).toBe(0);
  });

  test.each<[string, string, string]>([
    ["a kind", 'KIND="grid"', 'KIND="federation"'],
    ["a type", 'TYPE="float"', 'TYPE="decimal"'],
    ["a slope", 'SLOPE="both"', 'SLOPE="steep"'],
  ])("skips %s from a later protocol version", (_name, original, later) => {
    const text = render(WITH_LOAD).replace(original, later);
    expect(readChanges(text).summaries?.flatMap(({ metrics }) => metrics) ?? []).toEqual([]);
  });

  test.each<[string, string, string]>([
    ["an invalid sum", 'SUM="12.50"', 'SUM="many"'],
    ["a sum written as a run of several values", 'SUM="12.50"', 'SUM="1*1000000"'],
    ["no time", / TIME="[^"]*"/.exec(render(WITH_LOAD))?.[0] ?? "", ""],
    ["a negative host count", 'UP="998"', 'UP="-1"'],
    ["an invalid FULL flag", 'KIND="grid"', 'KIND="grid" FULLER="no"'],
  ])("rejects %s", (what, original, later) => {
    const text = render(WITH_LOAD);
    const broken = what.includes("FULL flag")
      ? text.replace(/(<SUMMARY[^>]* FULL=")yes/, "$1maybe")
      : text.replace(original, later);
    expect(broken).not.toBe(text);
    expect(() => readChanges(broken)).toThrow(ProtocolError);
  });
});
