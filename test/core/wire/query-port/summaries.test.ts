import { describe, expect, test } from "vitest";
import type { MetricSum, ReportedSummary } from "../../../../core/model/hosts/summary.js";
import {
  ExtensionError,
  readChanges,
  type SummariesChanges,
  writeChanges,
} from "../../../../core/wire/query-port/index.js";
import { ChangesMirror } from "../../../support/changes-mirror.js";
import { metaOf } from "../../../support/fake-cluster.js";

const FACTS = { instance: "4f1c", nowMs: 1_795_291_102_123 };
const HOSTILE = `<a href="x">'&\u{1F525}\n\t]]>`;

const load: MetricSum = { meta: metaOf("load_one", { tmaxS: 0, units: " " }), sum: 12.5, num: 998, decimals: 2 };
/** Sums of floats keep their full precision, and are displayed with two decimals. */
const odd: MetricSum = { ...load, meta: { ...load.meta, name: HOSTILE, units: HOSTILE }, sum: 0.1 + 0.2 };

const grid: ReportedSummary = {
  kind: "grid",
  name: HOSTILE,
  source: "child",
  authority: `http://child/ganglia/?${HOSTILE}`,
  facts: { owner: "unspecified", latlong: "unspecified", url: "unspecified" },
  timeMs: 1_795_291_100_500,
  tmaxS: 15,
  summary: { hostsUp: 998, hostsDown: 2, metrics: [load, odd] },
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

const written = (...summaries: SummariesChanges[]) =>
  [...writeChanges(FACTS, { full: false, frame: 7, clusters: [], summaries })].join("");

describe("summaries are written and read again", () => {
  test.each<[string, SummariesChanges]>([
    ["a grid", { summaries: grid, full: true }],
    ["a grid whose metrics the reader already has", { summaries: grid, full: false }],
    ["a cluster without hosts", { summaries: cluster, full: true }],
  ])("%s", (_what, changes) => {
    const { summary, ...rest } = changes.summaries;
    expect(readChanges(written(changes)).summaries).toEqual([
      {
        ...rest,
        full: changes.full,
        hostsUp: summary.hostsUp,
        hostsDown: summary.hostsDown,
        metrics: changes.full ? summary.metrics : [],
      },
    ]);
  });

  test("an answer without summaries does not mention them", () => {
    expect(readChanges(written())).not.toHaveProperty("summaries");
    expect(written()).not.toContain("SUMMARY");
  });

  test("a reader that does not support summaries ignores them", () => {
    const mirror = new ChangesMirror();
    mirror.apply(readChanges(written(WITH_LOAD)));
    expect(mirror.known().size).toBe(0);
  });

  test.each<[string, string, string]>([
    ["a kind", 'KIND="grid"', 'KIND="federation"'],
    ["a type", 'TYPE="float"', 'TYPE="decimal"'],
    ["a slope", 'SLOPE="both"', 'SLOPE="steep"'],
  ])("%s of a later version is skipped", (_what, now, later) => {
    const text = written(WITH_LOAD).replace(now, later);
    expect(readChanges(text).summaries?.flatMap(({ metrics }) => metrics) ?? []).toEqual([]);
  });

  test.each<[string, string, string]>([
    ["an invalid sum", 'SUM="12.50"', 'SUM="many"'],
    ["a sum that claims to be several", 'SUM="12.50"', 'SUM="1*1000000"'],
    ["no time", / TIME="[^"]*"/.exec(written(WITH_LOAD))?.[0] ?? "", ""],
    ["a count of hosts below zero", 'UP="998"', 'UP="-1"'],
    ["neither full nor not", 'KIND="grid"', 'KIND="grid" FULLER="no"'],
  ])("%s is rejected", (what, now, later) => {
    const text = written(WITH_LOAD);
    const broken = what.startsWith("neither")
      ? text.replace(/(<SUMMARY[^>]* FULL=")yes/, "$1maybe")
      : text.replace(now, later);
    expect(broken).not.toBe(text);
    expect(() => readChanges(broken)).toThrow(ExtensionError);
  });
});
