import { readFileSync } from "node:fs";
import { beforeEach, describe, expect, it } from "vitest";
import { ClusterTable } from "../../../collector/state/cluster-table.js";
import { summarize } from "../../../collector/state/summary.js";
import { ClusterIndex } from "../../../core/model/hosts/cluster-index.js";
import { Frame } from "../../../core/model/hosts/frame.js";
import { createHostFacts } from "../../../core/model/hosts/host.js";
import type { ExtraPair, MetricMeta, MetricType } from "../../../core/model/hosts/metric.js";
import { countDecimals, formatNumber } from "../../../core/model/hosts/number-text.js";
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

/** Adds a host that was last seen the given number of seconds ago. */
function addHost(name: string, silenceS = 0, tmaxS = 20): number {
  const row = index.row(name);
  index.setHostFacts(row, { ...createHostFacts(name), tmaxS });
  frame.markSeen(row, T - silenceS * S);
  return row;
}

function setValue(row: number, text: string, metricMeta: MetricMeta, ageS = 0): void {
  const column = index.column(metricMeta.name, metricMeta.type === "string" ? "text" : "number");
  index.setMetricMeta(row, column, metricMeta);
  if (metricMeta.type === "string") frame.pushText(row, column, text, T - ageS * S);
  else frame.pushNumber(row, column, Number(text), T - ageS * S, countDecimals(text));
}

function computeSummary() {
  table.apply(frame, 1, T);
  return summarize(table, T);
}

/** Formats the summaries as gmetad prints them. */
const formatSummaries = () =>
  computeSummary().metrics.map(({ meta, sum, num, decimals }) => [meta.name, formatNumber(sum, decimals), num]);

describe("hosts", () => {
  it.each<[name: string, silenceS: number, tmaxS: number, up: number, down: number]>([
    ["just seen", 0, 20, 1, 0],
    ["one second before four times TMAX", 79, 20, 1, 0],
    ["at four times TMAX", 80, 20, 0, 1],
    ["silent for under a minute without TMAX", 59, 0, 1, 0],
    ["silent for a minute without TMAX", 60, 0, 0, 1],
  ])("are counted as up or down: %s", (_name, silenceS, tmaxS, up, down) => {
    addHost("h", silenceS, tmaxS);
    expect(computeSummary()).toMatchObject({ hostsUp: up, hostsDown: down });
  });

  it("are not counted if they were never seen", () => {
    index.row("named");
    addHost("seen");
    expect(computeSummary()).toMatchObject({ hostsUp: 1, hostsDown: 0 });
  });
});

describe("summaries", () => {
  it("include stale values and constants from all hosts that are up", () => {
    const load = meta("load_one", { tmaxS: 70 });
    const cpus = meta("cpu_num", { type: "uint16", slope: "zero" });
    const rows = [addHost("a"), addHost("b"), addHost("down", 100)];
    rows.forEach((row, i) => {
      setValue(row, `${i + 1}.25`, load, i * 600);
      setValue(row, "4", cpus, 3_000);
    });
    expect(formatSummaries()).toEqual([
      ["load_one", "3.50", 2],
      ["cpu_num", "8", 2],
    ]);
  });

  it("have SUM 0 and NUM 0 if all hosts with a metric are down, as in gmetad", () => {
    setValue(addHost("down", 100), "1.25", meta("load_one", { tmaxS: 70 }), 100);
    setValue(addHost("left", 100), "1", meta("gone", { dmaxS: 60 }), 100);
    expect(formatSummaries()).toEqual([["load_one", "0", 0]]);
  });

  it("omit each host's values once they are past their DMAX", () => {
    setValue(addHost("a"), "1", meta("m", { dmaxS: 60 }), 60);
    setValue(addHost("b"), "2", meta("m", { dmaxS: 60 }), 61);
    setValue(addHost("c"), "4", meta("m", { dmaxS: 0 }), 61);
    expect(formatSummaries()).toEqual([["m", "5", 2]]);
  });

  it("omit strings, timestamps, missing values, and metrics that no host currently has", () => {
    const row = addHost("a");
    setValue(row, "Linux", meta("os_name", { type: "string" }));
    setValue(row, "1700000000", meta("when", { type: "timestamp" }));
    setValue(row, "NaN", meta("nothing"));
    setValue(row, "1", meta("m"));
    expect(formatSummaries()).toEqual([["m", "1", 1]]);
  });

  it.each<[type: MetricType, first: string, second: string, text: string]>([
    ["float", "0.5", "0.25", "0.8"],
    ["float", "1", "0.25", "1"],
    ["double", "0.250", "1", "1.250"],
    ["uint32", "4000000000", "4000000000", "8000000000"],
    ["int8", "-3", "1", "-2"],
  ])(
    "use the first value's precision (none for integers) when summing %s values %s and %s",
    (type, first, second, text) => {
      setValue(addHost("a"), first, meta("m", { type }));
      setValue(addHost("b"), second, meta("m", { type }));
      expect(formatSummaries()).toEqual([["m", text, 2]]);
    },
  );

  it("are doubles that use the first host's units and slope and merge all hosts' extra data", () => {
    const withExtra = (...pairs: ExtraPair[]) => ({ extra: pairs });
    setValue(
      addHost("a"),
      "1",
      meta("m", { units: "KB", slope: "zero", ...withExtra(["GROUP", "x"], ["SPOOF_HOST", "1.1.1.1:a"]) }),
    );
    setValue(addHost("b"), "1", meta("m", { units: "MB", ...withExtra(["GROUP", "x"], ["GROUP", "y"]) }));
    expect(computeSummary().metrics[0]?.meta).toMatchObject({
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

  it("produces the same summaries for gmetad's own document", () => {
    for (const [, name, body] of read("gmetad-8651.xml").matchAll(/<HOST NAME="([^"]+)"(.*?)<\/HOST>/gs)) {
      const row = addHost(name as string, 16);
      for (const found of (body as string).matchAll(
        /<METRIC NAME="([^"]+)" VAL="([^"]*)" TYPE="([^"]+)" UNITS="([^"]*)"/g,
      )) {
        const [, metric, text, type, units] = found as unknown as [string, string, string, MetricType, string];
        setValue(row, text, meta(metric, { type, units }));
      }
    }
    const expected = read("gmetad-8652-filter-summary.xml")
      .split("<CLUSTER")[1]
      ?.matchAll(/<METRICS NAME="([^"]+)" SUM="([^"]+)" NUM="([^"]+)" TYPE="double" UNITS="([^"]*)"/g);
    const theirs = Array.from(expected ?? [], ([, metric, sum, num, units]) => [metric, sum, Number(num), units]);
    expect(theirs).toHaveLength(35);
    const ours = computeSummary();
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
