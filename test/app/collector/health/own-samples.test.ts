import { expect, test } from "vitest";
import {
  createCollectorSamples,
  createMissingHostSamples,
  createSourceSamples,
  createSummarySamples,
} from "../../../../app/collector/health/own-samples.js";
import type { OwnSample } from "../../../../collector/ingest/own-series.js";
import type { SourceHealth } from "../../../../core/model/hosts/source.js";
import { sourcesSchema } from "../../../../sensors/config.js";
import type { StoreHealth } from "../../../../storage/health.js";
import { createFakeSummaries } from "../../../support/fake-summaries.js";
import { TestTable } from "../../../triggers/support/table.js";

/** Formats each sample like "khab n1 up 0". */
const formatSamples = (samples: readonly OwnSample[]) =>
  samples.map(({ labels, metric, value }) => [...Object.values(labels), metric, value].join(" "));

const HOSTS_BY_CLUSTER = { khab: ["n1", "n2"], gpu: ["g1"] };

test.each<[expected: string, clusters: (keyof typeof HOSTS_BY_CLUSTER | "new")[], missing: string[]]>([
  ["n[1-2]", ["khab"], []],
  ["n[1-4]", ["khab"], ["khab n3 up 0", "khab n4 up 0"]],
  ["n1,g1", ["khab"], ["khab g1 up 0"]],
  ["n[1-3],g1", ["khab", "gpu"], ["ganglia n3 up 0"]],
  ["n1", ["new"], ["new n1 up 0"]],
  // The source has not responded yet.
  ["n1", [], []],
])("given expected hosts %s and clusters %j, reports %j as missing", (expected, clusters, missing) => {
  const views = Object.entries(HOSTS_BY_CLUSTER).map(([name, hosts]) => {
    const table = new TestTable(name);
    for (const host of hosts) table.markSeen(host, 1_000);
    // This host has an entry in the table but has never reported.
    table.markSeen("n4", 0);
    return table;
  });
  const sources = sourcesSchema.parse([
    { name: "ganglia", type: "ganglia-xml", address: "h:8649", expected },
    { name: "others", type: "ganglia-xml", address: "h:8650" },
    { name: "self", type: "sensor", cluster: "khab" },
  ]);
  const getClusters = (source: string) => (source === "ganglia" ? clusters : ["khab"]);
  expect(formatSamples(createMissingHostSamples(sources, getClusters, views))).toEqual(missing);
});

test("expects exporter hosts (except BMC targets) to be present when no other source reports their cluster", () => {
  const table = new TestTable("khab");
  for (const host of ["n1.khab.local", "n2"]) table.markSeen(host, 1_000);
  const sharedSettings = { type: "openmetrics", cluster: "khab" };
  const exporters = [
    { ...sharedSettings, name: "nodes", targets: ["n[1-3]:9100", "n2-ib:9100"] },
    { ...sharedSettings, name: "bmc", url: "http://gw/ipmi?target={{ host }}", hosts: "n[1-9]" },
  ];
  const listMissingHosts = (...extras: object[]) => {
    const sources = sourcesSchema.parse([...exporters, ...extras]);
    return formatSamples(
      createMissingHostSamples(sources, () => ["khab"], [table], { domains: [], endings: ["-ib"], aliases: {} }),
    );
  };
  expect(listMissingHosts()).toEqual(["khab n3 up 0"]);
  expect(listMissingHosts({ name: "gmond", type: "ganglia-xml", address: "n1:8649" })).toEqual([]);
});

test.each<[state: SourceHealth["state"], message: string, samples: string[]]>([
  ["ok", "", ["a source_up 1", "a source_error "]],
  ["starting", "", ["a source_up 1", "a source_error "]],
  ["stopped", "", ["a source_up 1", "a source_error "]],
  ["ok", "an old word", ["a source_up 1", "a source_error "]],
  ["failing", "refused", ["a source_up 0", "a source_error refused"]],
  ["failing", "", ["a source_up 0", "a source_error the source is failing"]],
])("a source in state %s produces the samples %j", (state, message, samples) => {
  const counters = { lastFrameMs: 0, frames: 0, failures: 0, malformed: 0, skewMs: 0, address: "" };
  const sourceSamples = createSourceSamples([{ name: "a", type: "ganglia-xml", state, message, ...counters }]);
  expect(formatSamples(sourceSamples)).toEqual(samples);
  expect(sourceSamples.every(({ isAssumed }) => isAssumed === (state === "starting" || state === "stopped"))).toBe(
    true,
  );
});

const HEALTHY = {
  causes: { log: [], loss: [], archive: [] },
  framesLost: 0,
  stores: [],
  journal: { ok: true, message: "" },
  unreadableFiles: [],
  upgradeFailure: [],
};

test("reports collector problems as values above 0, each with its cause", () => {
  expect(new Set(createCollectorSamples("head", HEALTHY).map(({ value }) => value))).toEqual(new Set([0, ""]));
  const samples = createCollectorSamples("head", {
    causes: { log: ["log: full"], loss: ["dropped"], archive: ["archive: full"] },
    framesLost: 7,
    stores: [
      { store: "sqlite", message: "damaged", counters: { damagedFiles: 1 } },
      { store: "rrd", message: "not updated", counters: { gmetadSilent: 1 } },
      { store: "remote", message: "HTTP 503", counters: { behindMs: 700_000 } },
    ],
    journal: { ok: false, message: "read-only" },
    unreadableFiles: ["moved aside"],
    upgradeFailure: ["version 2 crashed"],
  });
  expect(formatSamples(samples)).toEqual([
    "head frame_log_failing 1",
    "head frame_log_failing_reason log: full",
    "head archive_failing 2",
    "head archive_failing_reason archive: full; storage remote: HTTP 503",
    "head frames_lost 7",
    "head frames_lost_reason dropped; archive: full",
    "head alert_journal_failing 1",
    "head alert_journal_failing_reason read-only",
    "head gmetad_silent 1",
    "head gmetad_silent_reason storage rrd: not updated",
    "head history_damaged 2",
    "head history_damaged_reason storage sqlite: damaged; moved aside",
    "head upgrade_failed 1",
    "head upgrade_failed_reason version 2 crashed",
  ]);
});

test.each<[stores: object, value: number, isAssumed: boolean]>([
  [{ store: "sqlite", counters: {} }, 0, false],
  [{ store: "rrd", counters: {} }, 0, true],
  [{ store: "rrd", counters: { gmetadSilent: 0 } }, 0, false],
  [{ store: "rrd", counters: { gmetadSilent: 1 } }, 1, false],
])("reports whether gmetad is silent, given %j", (store, value, isAssumed) => {
  const stores = [{ message: "", ...store } as StoreHealth];
  const state = { ...HEALTHY, stores };
  const sample = createCollectorSamples("head", state).find(({ metric }) => metric === "gmetad_silent");
  expect(sample).toMatchObject({ value, isAssumed });
});

test.each<[what: string, nowMs: number, summary: object, samples: string[]]>([
  ["with at least one host up", 1_000_000, {}, ["far up 1"]],
  ["whose hosts are all down", 1_000_000, { summary: { hostsUp: 0, hostsDown: 3, metrics: [] } }, ["far up 0"]],
  ["whose summary is stale", 1_060_000, {}, ["far up 0"]],
  ["without hosts", 1_000_000, { summary: { hostsUp: 0, hostsDown: 0, metrics: [] } }, []],
])("reports the state of a summary-only cluster %s", (_what, nowMs, extras, samples) => {
  expect(formatSamples(createSummarySamples([createFakeSummaries("cluster", "far", extras)], nowMs))).toEqual(samples);
});
