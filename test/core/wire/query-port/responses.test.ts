import { describe, expect, test } from "vitest";
import type { Alert, AlertEvent } from "../../../../core/model/alerts/alert.js";
import type { SourceHealth } from "../../../../core/model/hosts/source.js";
import {
  alertsAnswer,
  type ClusterMetadata,
  ExtensionError,
  type History,
  type HistoryData,
  metadataAnswer,
  RejectedError,
  readHistory,
  type Status,
  statusAnswer,
  writeError,
  writeHistory,
} from "../../../../core/wire/query-port/index.js";
import { makeIncident, makeSilence, NOTHING } from "../../../support/alerts.js";
import { metaOf as meta } from "../../../support/fake-cluster.js";

const FACTS = { instance: "4f1c", nowMs: 1_795_291_102_123 };
const HOSTILE = `<a href="x">'&\u{1F525}\n\t]]>`;

const alert: Alert = {
  trigger: "cpu-too-hot",
  labels: { cluster: "khab", host: HOSTILE, [HOSTILE]: "" },
  severity: "critical",
  state: "firing",
  condition: "cpu_temp > 70",
  evidence: `cpu_temp = 85 ${HOSTILE}`,
  description: HOSTILE,
  activeAtMs: 1_795_291_000_001,
  firedAtMs: 1_795_291_060_000,
  incident: "e-1",
};

const event: AlertEvent = {
  sequence: 42,
  timeMs: 1_795_291_060_500,
  kind: "notification-failed",
  trigger: "cpu-too-hot",
  labels: { cluster: "khab", host: "node1" },
  severity: "critical",
  incident: "e-1",
  message: HOSTILE,
  details: { error: HOSTILE, [HOSTILE]: "", constructor: "x" },
};

const source: SourceHealth = {
  name: "khab",
  type: "ganglia-xml",
  state: "failing",
  message: `connect: ${HOSTILE}`,
  lastFrameMs: 0,
  frames: 12,
  failures: 3,
  malformed: 1,
  skewMs: -1_500,
  address: "10.0.0.1:8649",
};

const status: Status = {
  version: "0.1.0",
  startedMs: 1_795_290_000_000,
  uptimeMs: 1_102_123,
  frame: 77,
  sources: [source, { ...source, hosts: 1_000 }],
  clusters: [
    {
      name: HOSTILE,
      hostsUp: 3,
      hostsDown: 1,
      hostsUnknown: 0,
      metrics: 39,
      frame: 76,
      frameTimeMs: 1_795_291_101_000,
    },
    {
      name: "silent",
      hostsUp: 0,
      hostsDown: 1,
      hostsUnknown: 3,
      metrics: 39,
      frame: 76,
      frameTimeMs: 1_795_291_101_000,
      answeredMs: 1_795_291_101_250,
      silentSources: ["gmond-1", "gmond_2"],
    },
  ],
  stores: [{ name: HOSTILE, isFailing: true, behindMs: 312_500 }],
  receivers: [{ name: HOSTILE, isFailing: false, queued: 3 }],
  faultCount: 1,
  noteCount: 2,
};

function history(data?: HistoryData): string {
  const series = data === undefined ? [] : [{ host: HOSTILE, data }];
  return [...writeHistory(FACTS, { cluster: HOSTILE, metric: "m", fromMs: 1_000, toMs: 61_000.4, series })].join("");
}

const NUMBERS: HistoryData = {
  kind: "number",
  timesMs: Float64Array.of(1_000, 16_000, 31_000, 31_001),
  values: Float64Array.of(0.1, 0.1, -0, 1e300),
};
const TEXTS: HistoryData = {
  kind: "text",
  timesMs: Float64Array.of(1_000, 2_000, 3_500),
  texts: ["", HOSTILE, ""],
};
const BUCKETS: HistoryData = {
  kind: "buckets",
  startMs: 0,
  stepMs: 15_000,
  min: Float64Array.of(Number.NaN, 1, 1, Number.NaN),
  avg: Float64Array.of(Number.NaN, 1 / 3, 1.5, Number.NaN),
  max: Float64Array.of(Number.NaN, 1, 2, Number.NaN),
};

describe("history is written and read again", () => {
  test.each<[string, HistoryData | undefined]>([
    ["numbers", NUMBERS],
    ["texts", TEXTS],
    ["buckets", BUCKETS],
    ["no samples", { kind: "number", timesMs: new Float64Array(0), values: new Float64Array(0) }],
    ["no texts", { kind: "text", timesMs: new Float64Array(0), texts: [] }],
    ["one sample", { kind: "number", timesMs: Float64Array.of(5), values: Float64Array.of(Number.NaN) }],
    ["no data", undefined],
  ])("%s", (_what, data) => {
    expect(readHistory(history(data))).toEqual({
      ...FACTS,
      cluster: HOSTILE,
      metric: "m",
      fromMs: 1_000,
      toMs: 61_000,
      series: data === undefined ? [] : [{ host: HOSTILE, data }],
    });
  });

  test.each<[string, HistoryData, (text: string) => string]>([
    ["a wrong count", NUMBERS, (text) => text.replace('COUNT="4"', 'COUNT="5"')],
    ["an excessive count", NUMBERS, (text) => text.replace('COUNT="4"', 'COUNT="99999999"')],
    ["no steps", NUMBERS, (text) => text.replace(/<STEPS>.*<\/STEPS>/, "")],
    ["no values", NUMBERS, (text) => text.replace(/<V>.*<\/V>/, "")],
    ["an unknown kind", NUMBERS, (text) => text.replace('KIND="number"', 'KIND="blob"')],
    ["a missing text", TEXTS, (text) => text.replace('AT="0 2"', 'AT="0"')],
    ["a text for a missing sample", TEXTS, (text) => text.replace('AT="0 2"', 'AT="0 2-3"')],
    ["a step of zero", BUCKETS, (text) => text.replace('STEP="15"', 'STEP="0"')],
    ["no maximum", BUCKETS, (text) => text.replace(/<MAX>.*<\/MAX>/, "")],
  ])("%s is rejected", (_what, data, break_) => {
    const broken = break_(history(data));
    expect(broken).not.toBe(history(data));
    expect(() => readHistory(broken)).toThrow(ExtensionError);
  });

  test("a short text that claims many values is rejected", () => {
    const series =
      '<BUCKETS HOST="h" START="0" STEP="1" COUNT="4000000"><MIN>-*4000000</MIN><AVG>-*4000000</AVG><MAX>-*4000000</MAX></BUCKETS>';
    const text = history().replace("</HISTORY>", `${series.repeat(2)}</HISTORY>`);
    expect(() => readHistory(text)).toThrow(/COUNT "4000000", expected a whole number up to 194304/);
  });
});

describe("history of several metrics is written and read again", () => {
  const common = { cluster: HOSTILE, fromMs: 1_000, toMs: 61_000 };
  const written = (history: History) => [...writeHistory(FACTS, history)].join("");

  test.each<[string, History]>([
    [
      "several metrics of a host, of different kinds",
      {
        ...common,
        series: [
          { host: "a", metric: "n", data: NUMBERS },
          { host: "a", metric: HOSTILE, data: TEXTS },
          { host: "a", metric: "b", data: BUCKETS },
        ],
      },
    ],
  ])("%s", (_what, history) => {
    expect(readHistory(written(history))).toEqual({ ...FACTS, ...history });
  });

  test("with one chunk for each series", () => {
    const series = ["a", "b", "c"].map((metric) => ({ host: "h", metric, data: BUCKETS }));
    const chunks = [...writeHistory(FACTS, { ...common, series })];
    expect(chunks.filter((chunk) => chunk.includes("<BUCKETS")).length).toBe(3);
  });
});

describe("metadata is written and read again", () => {
  const load = meta("load_one", {
    units: HOSTILE,
    tmaxS: 70,
    dmaxS: 3_600.5,
    extra: [
      ["GROUP", "load"],
      ["GROUP", HOSTILE],
      ["TITLE", "One Minute"],
      ["DESC", HOSTILE],
    ],
  });
  const cluster: ClusterMetadata = {
    name: HOSTILE,
    hosts: 2,
    hostNames: ["a", HOSTILE],
    metrics: [
      { name: "load_one", kind: "number", meta: load, hosts: 2 },
      { name: HOSTILE, kind: "text", meta: undefined, hosts: 0 },
      { name: "os", kind: "text", meta: meta("os", { type: "string", slope: "zero" }), hosts: 1 },
    ],
  };
  const written = (...clusters: ClusterMetadata[]) => [...metadataAnswer.write(FACTS, { clusters })].join("");

  test.each<[string, ClusterMetadata[]]>([
    ["no clusters", []],
    ["a cluster without hosts", [{ ...cluster, hosts: 0, hostNames: [], metrics: [] }]],
    ["metrics and hosts with any names", [cluster, { ...cluster, name: "b", hostNames: [] }]],
  ])("%s", (_what, clusters) => {
    expect(metadataAnswer.read(written(...clusters))).toEqual({ ...FACTS, clusters });
  });

  test.each<[string, string, string]>([
    ["kind", '"kind":"number"', '"kind":"image"'],
    ["type", '"type":"float"', '"type":"decimal"'],
    ["slope", '"slope":"both"', '"slope":"steep"'],
  ])("a metric with a %s of a later version is skipped", (_what, now, later) => {
    const read = metadataAnswer.read(written(cluster).replace(now, later));
    expect(read.clusters[0]?.metrics.map(({ name }) => name)).toEqual([HOSTILE, "os"]);
  });
});

test("incidents and silences are written and read again, except those with values of a later version", () => {
  const incidents = [
    makeIncident({ place: HOSTILE }),
    makeIncident({
      id: "i2",
      clearedMs: 9_000,
      acknowledgement: { by: "eva", note: HOSTILE, atMs: 2_000, untilMs: 3_000, covered: 2 },
      notified: [
        { receiver: "ops", lastMs: 2_500, isEnded: false },
        { receiver: "chat", lastMs: 2_600, isEnded: true },
      ],
      next: { receiver: "ops", kind: "reminder", atMs: 9_000 },
      suppressed: [{ reason: "host-down fires on the host", count: 3 }],
    }),
  ];
  const silences = [makeSilence({ why: HOSTILE }), makeSilence({ kind: "maintenance", hosts: HOSTILE, clusters: "*" })];
  const text = [...alertsAnswer.write(FACTS, { ...NOTHING, incidents, silences })].join("");
  expect(alertsAnswer.read(text)).toMatchObject({ incidents, silences });
  const later = text.replaceAll('"at-once"', '"by-pigeon"').replace('"maintenance"', '"holiday"');
  expect(alertsAnswer.read(later)).toMatchObject({ incidents: [], silences: [silences[0]] });
});

describe("alerts are written and read again", () => {
  const text = (alerts: Alert[], events: AlertEvent[]) =>
    [...alertsAnswer.write(FACTS, { ...NOTHING, alerts, events })].join("");

  test.each<[string, Alert[], AlertEvent[]]>([
    ["none", [], []],
    ["one of each", [alert], [event]],
    ["with a label added by its trigger", [{ ...alert, added: { team: HOSTILE } }], []],
    ["pending, without an incident", [{ ...alert, state: "pending", firedAtMs: 0, incident: "" }], []],
    ["several", [alert, { ...alert, state: "unknown" }], [event, { ...event, sequence: 41, details: {} }]],
    ["about a source, and about everything", [{ ...alert, labels: { source: "s" } }], [{ ...event, labels: {} }]],
  ])("%s", (_what, alerts, events) => {
    expect(alertsAnswer.read(text(alerts, events))).toEqual({ ...FACTS, ...NOTHING, alerts, events });
  });

  test.each<[string, (text: string) => string]>([
    ["a state", (whole) => whole.replace('"state":"firing"', '"state":"snoozed"')],
    ["a severity", (whole) => whole.replace('"severity":"critical"', '"severity":"fatal"')],
  ])("alerts with %s of a later version are skipped", (_what, change) => {
    const read = alertsAnswer.read(change(text([alert, { ...alert, trigger: "b", state: "pending" }], [event])));
    expect(read.alerts.map(({ trigger }) => trigger)).toEqual(["b"]);
    expect(read.events).toEqual([event]);
  });

  test("an event of a later version is skipped", () => {
    const later = text([], [event, { ...event, sequence: 41 }]).replace(
      '"kind":"notification-failed"',
      '"kind":"foreseen"',
    );
    expect(alertsAnswer.read(later).events.map(({ sequence }) => sequence)).toEqual([41]);
  });
});

test("status is written and read again", () => {
  const text = [...statusAnswer.write(FACTS, status)].join("");
  expect(statusAnswer.read(text)).toEqual({ ...FACTS, ...status });
  expect(() => statusAnswer.read(text.replace('"frames":12', '"frames":-12'))).toThrow(ExtensionError);
});

describe("status with summaries", () => {
  const summaries = [
    {
      kind: "grid",
      name: HOSTILE,
      source: HOSTILE,
      hostsUp: 998,
      hostsDown: 2,
      metrics: 35,
      timeMs: 1_795_291_099_750,
    },
    { kind: "cluster", name: "far", source: "s", hostsUp: 0, hostsDown: 0, metrics: 0, timeMs: 1_000 },
  ] as const;
  const text = [...statusAnswer.write(FACTS, { ...status, summaries })].join("");

  test("is written and read again", () => {
    expect(statusAnswer.read(text)).toEqual({ ...FACTS, ...status, summaries });
  });

  test("of an unknown kind is read without them", () => {
    expect(statusAnswer.read(text.replace('"kind":"grid"', '"kind":"federation"')).summaries).toEqual([summaries[1]]);
  });

  test("with an invalid count is rejected", () => {
    expect(() => statusAnswer.read(text.replace('"hostsUp":998', '"hostsUp":-1'))).toThrow(ExtensionError);
  });
});

describe("every reader rejects", () => {
  const documents: [string, (text: string) => unknown, string][] = [
    ["history", readHistory, history(NUMBERS)],
    [
      "metadata",
      metadataAnswer.read,
      [
        ...metadataAnswer.write(FACTS, {
          clusters: [
            {
              name: "c",
              hosts: 1,
              hostNames: ["a"],
              metrics: [{ name: "m", kind: "number", meta: meta("m"), hosts: 1 }],
            },
          ],
        }),
      ].join(""),
    ],
    [
      "alerts",
      alertsAnswer.read,
      [...alertsAnswer.write(FACTS, { ...NOTHING, alerts: [alert], events: [event] })].join(""),
    ],
    ["status", statusAnswer.read, [...statusAnswer.write(FACTS, status)].join("")],
  ];

  test.each(documents)("%s truncated at any position", (_what, read, text) => {
    const whole = text.trimEnd();
    for (let end = 0; end < whole.length; end++)
      expect(() => read(whole.slice(0, end))).toThrow("cut off or malformed");
    expect(read(whole)).toBeDefined();
  });

  test.each(documents)("an error instead of %s", (_what, read) => {
    expect(() => read(writeError("unavailable", "later"))).toThrow(RejectedError);
  });
});
