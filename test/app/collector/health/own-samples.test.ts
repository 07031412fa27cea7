import { expect, test } from "vitest";
import {
  collectorSamples,
  missingSamples,
  sourceSamples,
  summarySamples,
} from "../../../../app/collector/health/own-samples.js";
import type { OwnSample } from "../../../../collector/ingest/own-series.js";
import type { SourceHealth } from "../../../../core/model/hosts/source.js";
import { sourcesSchema } from "../../../../sensors/config.js";
import type { StoreHealth } from "../../../../storage/health.js";
import { madeSummaries } from "../../../support/fake-summaries.js";
import { TestTable } from "../../../triggers/support/table.js";

/** "khab n1 up 0" */
const words = (samples: readonly OwnSample[]) =>
  samples.map(({ labels, metric, value }) => [...Object.values(labels), metric, value].join(" "));

const LISTED = { khab: ["n1", "n2"], gpu: ["g1"] };

test.each<[expected: string, clusters: (keyof typeof LISTED | "new")[], missing: string[]]>([
  ["n[1-2]", ["khab"], []],
  ["n[1-4]", ["khab"], ["khab n3 up 0", "khab n4 up 0"]],
  ["n1,g1", ["khab"], ["khab g1 up 0"]],
  ["n[1-3],g1", ["khab", "gpu"], ["ganglia n3 up 0"]],
  ["n1", ["new"], ["new n1 up 0"]],
  // It has not answered yet.
  ["n1", [], []],
])("of the expected hosts %s, clusters %j lack %j", (expected, clusters, missing) => {
  const views = Object.entries(LISTED).map(([name, hosts]) => {
    const table = new TestTable(name);
    for (const host of hosts) table.seen(host, 1_000);
    // Named once, but never seen.
    table.seen("n4", 0);
    return table;
  });
  const sources = sourcesSchema.parse([
    { name: "ganglia", type: "ganglia-xml", address: "h:8649", expected },
    { name: "others", type: "ganglia-xml", address: "h:8650" },
    { name: "self", type: "sensor", cluster: "khab" },
  ]);
  const clustersOf = (source: string) => (source === "ganglia" ? clusters : ["khab"]);
  expect(words(missingSamples(sources, clustersOf, views))).toEqual(missing);
});

test("exporters are expected if no other source knows the cluster, except those behind a BMC", () => {
  const table = new TestTable("khab");
  for (const host of ["n1.khab.local", "n2"]) table.seen(host, 1_000);
  const common = { type: "openmetrics", cluster: "khab" };
  const exporters = [
    { ...common, name: "nodes", targets: ["n[1-3]:9100", "n2-ib:9100"] },
    { ...common, name: "bmc", url: "http://gw/ipmi?target={{ host }}", hosts: "n[1-9]" },
  ];
  const missing = (...more: object[]) => {
    const sources = sourcesSchema.parse([...exporters, ...more]);
    return words(missingSamples(sources, () => ["khab"], [table], { endings: ["-ib"], aliases: {} }));
  };
  expect(missing()).toEqual(["khab n3 up 0"]);
  expect(missing({ name: "gmond", type: "ganglia-xml", address: "n1:8649" })).toEqual([]);
});

test.each<[state: SourceHealth["state"], message: string, samples: string[]]>([
  ["ok", "", ["a source_up 1", "a source_error "]],
  ["starting", "", ["a source_up 1", "a source_error "]],
  ["stopped", "", ["a source_up 1", "a source_error "]],
  ["ok", "an old word", ["a source_up 1", "a source_error "]],
  ["failing", "refused", ["a source_up 0", "a source_error refused"]],
  ["failing", "", ["a source_up 0", "a source_error it is failing"]],
])("a source that is %s: %j", (state, message, samples) => {
  const counts = { lastFrameMs: 0, frames: 0, failures: 0, malformed: 0, skewMs: 0, address: "" };
  const found = sourceSamples([{ name: "a", type: "ganglia-xml", state, message, ...counts }]);
  expect(words(found)).toEqual(samples);
  expect(found.every(({ isAssumed }) => isAssumed === (state === "starting" || state === "stopped"))).toBe(true);
});

test("problems of the collector have values above 0", () => {
  const well = { logFailing: false, archiveFailing: false, framesLost: 0, stores: [], isJournalOk: true };
  expect(collectorSamples("head", well).map(({ value }) => value)).toEqual([0, 0, 0, 0, 0, 0, 0]);
  const ill = { logFailing: true, archiveFailing: true, framesLost: 7, stores: [], isJournalOk: false };
  expect(words(collectorSamples("head", { ...ill, unreadableFiles: 2, hasUpgradeFailed: true }))).toEqual([
    "head frame_log_failing 1",
    "head archive_failing 1",
    "head frames_lost 7",
    "head alert_journal_failing 1",
    "head gmetad_silent 0",
    "head history_damaged 2",
    "head upgrade_failed 1",
  ]);
});

test.each<[stores: object, value: number, isAssumed: boolean]>([
  [{ store: "sqlite", counters: {} }, 0, false],
  [{ store: "rrd", counters: {} }, 0, true],
  [{ store: "rrd", counters: { gmetadSilent: 0 } }, 0, false],
  [{ store: "rrd", counters: { gmetadSilent: 1 } }, 1, false],
])("whether gmetad is silent, by %j", (store, value, isAssumed) => {
  const stores = [{ message: "", ...store } as StoreHealth];
  const state = { logFailing: false, archiveFailing: false, framesLost: 0, stores, isJournalOk: true };
  const sample = collectorSamples("head", state).find(({ metric }) => metric === "gmetad_silent");
  expect(sample).toMatchObject({ value, isAssumed });
});

test.each<[what: string, nowMs: number, summary: object, samples: string[]]>([
  ["with a host up", 1_000_000, {}, ["far up 1"]],
  ["whose hosts are all down", 1_000_000, { summary: { hostsUp: 0, hostsDown: 3, metrics: [] } }, ["far up 0"]],
  ["that was not renewed", 1_060_000, {}, ["far up 0"]],
  ["without hosts", 1_000_000, { summary: { hostsUp: 0, hostsDown: 0, metrics: [] } }, []],
])("a cluster of which only a summary is known, %s", (_what, nowMs, more, samples) => {
  expect(words(summarySamples([madeSummaries("cluster", "far", more)], nowMs))).toEqual(samples);
});
