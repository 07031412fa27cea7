import { readFileSync } from "node:fs";
import { beforeEach, describe, expect, it } from "vitest";
import { ClusterTable } from "../../../collector/state/cluster-table.js";
import { summarize } from "../../../collector/state/summary.js";
import { ClusterIndex } from "../../../core/model/hosts/cluster-index.js";
import { Frame } from "../../../core/model/hosts/frame.js";
import { newHostFacts } from "../../../core/model/hosts/host.js";
import type { ExtraPair, MetricMeta, MetricType } from "../../../core/model/hosts/metric.js";
import { decimalsOf, formatNumber } from "../../../core/model/hosts/number-text.js";
import { meta } from "../support.js";

const T = 1_700_000_000_000;
const S = 1_000;

let index: ClusterIndex;
let table: ClusterTable;
let frame: Frame;
beforeEach(() => {
  index = new ClusterIndex("c");
  table = new ClusterTable(index);
  frame = new Frame(index, "test");
  frame.timeMs = T;
});

/** A host that was seen this long ago. */
function host(name: string, silenceS = 0, tmaxS = 20): number {
  const row = index.row(name);
  index.describeHost(row, { ...newHostFacts(name), tmaxS });
  frame.seen(row, T - silenceS * S);
  return row;
}

function value(row: number, text: string, of: MetricMeta, ageS = 0): void {
  const column = index.column(of.name, of.type === "string" ? "text" : "number");
  index.describeMetric(row, column, of);
  if (of.type === "string") frame.pushText(row, column, text, T - ageS * S);
  else frame.pushNumber(row, column, Number(text), T - ageS * S, decimalsOf(text));
}

function summary() {
  table.apply(frame, 1, T);
  return summarize(table, T);
}

/** As printed by gmetad. */
const printed = () =>
  summary().metrics.map(({ meta, sum, num, decimals }) => [meta.name, formatNumber(sum, decimals), num]);

describe("hosts", () => {
  it.each<[name: string, silenceS: number, tmaxS: number, up: number, down: number]>([
    ["just seen", 0, 20, 1, 0],
    ["one second before four times TMAX", 79, 20, 1, 0],
    ["at four times TMAX", 80, 20, 0, 1],
    ["no TMAX, under a minute", 59, 0, 1, 0],
    ["no TMAX, a minute", 60, 0, 0, 1],
  ])("%s", (_name, silenceS, tmaxS, up, down) => {
    host("h", silenceS, tmaxS);
    expect(summary()).toMatchObject({ hostsUp: up, hostsDown: down });
  });

  it("do not count if they were never seen", () => {
    index.row("named");
    host("seen");
    expect(summary()).toMatchObject({ hostsUp: 1, hostsDown: 0 });
  });
});

describe("summaries", () => {
  it("include all hosts that are up, with stale values and constants", () => {
    const load = meta("load_one", { tmaxS: 70 });
    const cpus = meta("cpu_num", { type: "uint16", slope: "zero" });
    const rows = [host("a"), host("b"), host("down", 100)];
    rows.forEach((row, i) => {
      value(row, `${i + 1}.25`, load, i * 600);
      value(row, "4", cpus, 3_000);
    });
    expect(printed()).toEqual([
      ["load_one", "3.50", 2],
      ["cpu_num", "8", 2],
    ]);
  });

  it("have SUM 0 and NUM 0 if all hosts with a metric are down, as in gmetad", () => {
    value(host("down", 100), "1.25", meta("load_one", { tmaxS: 70 }), 100);
    value(host("left", 100), "1", meta("gone", { dmaxS: 60 }), 100);
    expect(printed()).toEqual([["load_one", "0", 0]]);
  });

  it("omit values past their DMAX, by host", () => {
    value(host("a"), "1", meta("m", { dmaxS: 60 }), 60);
    value(host("b"), "2", meta("m", { dmaxS: 60 }), 61);
    value(host("c"), "4", meta("m", { dmaxS: 0 }), 61);
    expect(printed()).toEqual([["m", "5", 2]]);
  });

  it("omit texts, timestamps, missing values, and metrics that no host has now", () => {
    const row = host("a");
    value(row, "Linux", meta("os_name", { type: "string" }));
    value(row, "1700000000", meta("when", { type: "timestamp" }));
    value(row, "NaN", meta("nothing"));
    value(row, "1", meta("m"));
    expect(printed()).toEqual([["m", "1", 1]]);
  });

  it.each<[type: MetricType, first: string, second: string, text: string]>([
    ["float", "0.5", "0.25", "0.8"],
    ["float", "1", "0.25", "1"],
    ["double", "0.250", "1", "1.250"],
    ["uint32", "4000000000", "4000000000", "8000000000"],
    ["int8", "-3", "1", "-2"],
  ])("have the decimals of the first value, integers none: %s %s + %s", (type, first, second, text) => {
    value(host("a"), first, meta("m", { type }));
    value(host("b"), second, meta("m", { type }));
    expect(printed()).toEqual([["m", text, 2]]);
  });

  it("are doubles with the first host's units and slope, and everyone's extra data", () => {
    const extra = (...pairs: ExtraPair[]) => ({ extra: pairs });
    value(
      host("a"),
      "1",
      meta("m", { units: "KB", slope: "zero", ...extra(["GROUP", "x"], ["SPOOF_HOST", "1.1.1.1:a"]) }),
    );
    value(host("b"), "1", meta("m", { units: "MB", ...extra(["GROUP", "x"], ["GROUP", "y"]) }));
    expect(summary().metrics[0]?.meta).toMatchObject({
      type: "double",
      units: "KB",
      slope: "zero",
      extra: [
        ["GROUP", "x"],
        ["GROUP", "y"],
      ],
    });
  });
});

describe("compared with gmetad 3.7.2", () => {
  const read = (name: string) =>
    readFileSync(new URL(`../../fixtures/ganglia-3.7.2/${name}`, import.meta.url), "latin1");

  it("gives the same summaries for gmetad's own document", () => {
    for (const [, name, body] of read("gmetad-8651.xml").matchAll(/<HOST NAME="([^"]+)"(.*?)<\/HOST>/gs)) {
      const row = host(name as string, 16);
      for (const found of (body as string).matchAll(
        /<METRIC NAME="([^"]+)" VAL="([^"]*)" TYPE="([^"]+)" UNITS="([^"]*)"/g,
      )) {
        const [, metric, text, type, units] = found as unknown as [string, string, string, MetricType, string];
        value(row, text, meta(metric, { type, units }));
      }
    }
    const expected = read("gmetad-8652-filter-summary.xml")
      .split("<CLUSTER")[1]
      ?.matchAll(/<METRICS NAME="([^"]+)" SUM="([^"]+)" NUM="([^"]+)" TYPE="double" UNITS="([^"]*)"/g);
    const theirs = Array.from(expected ?? [], ([, metric, sum, num, units]) => [metric, sum, Number(num), units]);
    expect(theirs).toHaveLength(35);
    const ours = summary();
    expect(ours).toMatchObject({ hostsUp: 3, hostsDown: 0 });
    const lines = ours.metrics.map(({ meta, sum, num, decimals }) => [
      meta.name,
      formatNumber(sum, decimals),
      num,
      meta.units,
    ]);
    expect(lines.sort()).toEqual(theirs.sort());
  });
});
