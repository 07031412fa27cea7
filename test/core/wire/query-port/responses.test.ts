import { describe, expect, test } from "vitest";
import type { Alert, AlertEvent } from "../../../../core/model/alerts/alert.js";
import type { SourceHealth } from "../../../../core/model/hosts/source.js";
import {
  alertsResponse,
  type ClusterMetadata,
  type History,
  type HistoryData,
  metadataResponse,
  ProtocolError,
  RejectedError,
  readHistory,
  type Status,
  statusResponse,
  writeError,
  writeHistory,
} from "../../../../core/wire/query-port/index.js";
import { EMPTY_ALERTS, makeIncident, makeSilence } from "../../../support/alerts.js";
import { createMeta as meta } from "../../../support/fake-cluster.js";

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

describe("history", () => {
  test.each<[string, HistoryData | undefined]>([
    ["numbers", NUMBERS],
    ["texts", TEXTS],
    ["buckets", BUCKETS],
    ["no samples", { kind: "number", timesMs: new Float64Array(0), values: new Float64Array(0) }],
    ["no texts", { kind: "text", timesMs: new Float64Array(0), texts: [] }],
    ["one sample", { kind: "number", timesMs: Float64Array.of(5), values: Float64Array.of(Number.NaN) }],
    ["no data", undefined],
  ])("round-trips %s", (_name, data) => {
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
    ["a missing string value", TEXTS, (text) => text.replace('AT="0 2"', 'AT="0"')],
    ["a string value for a missing sample", TEXTS, (text) => text.replace('AT="0 2"', 'AT="0 2-3"')],
    ["a step of zero", BUCKETS, (text) => text.replace('STEP="15"', 'STEP="0"')],
    ["no maximum", BUCKETS, (text) => text.replace(/<MAX>.*<\/MAX>/, "")],
  ])("rejects %s", (_name, data, corrupt) => {
    const broken = corrupt(history(data));
    expect(broken).not.toBe(history(data));
    expect(() => readHistory(broken)).toThrow(ProtocolError);
  });

  test("rejects a short document that declares a huge value count", () => {
    const series =
      '<BUCKETS HOST="h" START="0" STEP="1" COUNT="4000000"><MIN>-*4000000</MIN><AVG>-*4000000</AVG><MAX>-*4000000</MAX></BUCKETS>';
    const text = history().replace("</HISTORY>", `${series.repeat(2)}</HISTORY>`);
    expect(() => readHistory(text)).toThrow(/COUNT "4000000", expected an integer up to 194304/);
  });
});

describe("history of several metrics", () => {
  const common = { cluster: HOSTILE, fromMs: 1_000, toMs: 61_000 };
  const render = (history: History) => [...writeHistory(FACTS, history)].join("");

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
  ])("round-trips %s", (_name, history) => {
    expect(readHistory(render(history))).toEqual({ ...FACTS, ...history });
  });

  test("writes one chunk per series", () => {
    const series = ["a", "b", "c"].map((metric) => ({ host: "h", metric, data: BUCKETS }));
    const chunks = [...writeHistory(FACTS, { ...common, series })];
    expect(chunks.filter((chunk) => chunk.includes("<BUCKETS")).length).toBe(3);
  });
});

describe("metadata", () => {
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
  const render = (...clusters: ClusterMetadata[]) => [...metadataResponse.write(FACTS, { clusters })].join("");

  test.each<[string, ClusterMetadata[]]>([
    ["no clusters", []],
    ["a cluster without hosts", [{ ...cluster, hosts: 0, hostNames: [], metrics: [] }]],
    ["metrics and hosts with arbitrary names", [cluster, { ...cluster, name: "b", hostNames: [] }]],
  ])("round-trips %s", (_name, clusters) => {
    expect(metadataResponse.read(render(...clusters))).toEqual({ ...FACTS, clusters });
  });

  test.each<[string, string, string]>([
    ["kind", '"kind":"number"', '"kind":"image"'],
    ["type", '"type":"float"', '"type":"decimal"'],
    ["slope", '"slope":"both"', '"slope":"steep"'],
  ])("skips a metric with an unknown %s from a later protocol version", (_name, original, later) => {
    const read = metadataResponse.read(render(cluster).replace(original, later));
    expect(read.clusters[0]?.metrics.map(({ name }) => name)).toEqual([HOSTILE, "os"]);
  });
});

test("round-trips incidents and silences, skipping entries with values from a later protocol version", () => {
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
  const text = [...alertsResponse.write(FACTS, { ...EMPTY_ALERTS, incidents, silences })].join("");
  expect(alertsResponse.read(text)).toMatchObject({ incidents, silences });
  const later = text.replaceAll('"at-once"', '"by-pigeon"').replace('"maintenance"', '"holiday"');
  expect(alertsResponse.read(later)).toMatchObject({ incidents: [], silences: [silences[0]] });
});

describe("alerts", () => {
  const text = (alerts: Alert[], events: AlertEvent[]) =>
    [...alertsResponse.write(FACTS, { ...EMPTY_ALERTS, alerts, events })].join("");

  test.each<[string, Alert[], AlertEvent[]]>([
    ["none", [], []],
    ["one alert and one event", [alert], [event]],
    ["with a label added by its trigger", [{ ...alert, added: { team: HOSTILE } }], []],
    ["pending, without an incident", [{ ...alert, state: "pending", firedAtMs: 0, incident: "" }], []],
    ["several", [alert, { ...alert, state: "unknown" }], [event, { ...event, sequence: 41, details: {} }]],
    ["a source-level alert and a global event", [{ ...alert, labels: { source: "s" } }], [{ ...event, labels: {} }]],
  ])("round-trips alerts: %s", (_name, alerts, events) => {
    expect(alertsResponse.read(text(alerts, events))).toEqual({ ...FACTS, ...EMPTY_ALERTS, alerts, events });
  });

  test.each<[string, (text: string) => string]>([
    ["a state", (whole) => whole.replace('"state":"firing"', '"state":"snoozed"')],
    ["a severity", (whole) => whole.replace('"severity":"critical"', '"severity":"fatal"')],
  ])("skips alerts with %s from a later protocol version", (_name, change) => {
    const read = alertsResponse.read(change(text([alert, { ...alert, trigger: "b", state: "pending" }], [event])));
    expect(read.alerts.map(({ trigger }) => trigger)).toEqual(["b"]);
    expect(read.events).toEqual([event]);
  });

  test("skips an event type from a later protocol version", () => {
    const later = text([], [event, { ...event, sequence: 41 }]).replace(
      '"kind":"notification-failed"',
      '"kind":"foreseen"',
    );
    expect(alertsResponse.read(later).events.map(({ sequence }) => sequence)).toEqual([41]);
  });
});

test("round-trips the status", () => {
  const text = [...statusResponse.write(FACTS, status)].join("");
  expect(statusResponse.read(text)).toEqual({ ...FACTS, ...status });
  expect(() => statusResponse.read(text.replace('"frames":12', '"frames":-12'))).toThrow(ProtocolError);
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
  const text = [...statusResponse.write(FACTS, { ...status, summaries })].join("");

  test("round-trips the status and its summaries", () => {
    expect(statusResponse.read(text)).toEqual({ ...FACTS, ...status, summaries });
  });

  test("skips summaries of an unknown kind", () => {
    expect(statusResponse.read(text.replace('"kind":"grid"', '"kind":"federation"')).summaries).toEqual([summaries[1]]);
  });

  test("rejects a summary with an invalid host count", () => {
    expect(() => statusResponse.read(text.replace('"hostsUp":998', '"hostsUp":-1'))).toThrow(ProtocolError);
  });
});

describe("every response reader", () => {
  const documents: [string, (text: string) => unknown, string][] = [
    ["history", readHistory, history(NUMBERS)],
    [
      "metadata",
      metadataResponse.read,
      [
        ...metadataResponse.write(FACTS, {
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
      alertsResponse.read,
      [...alertsResponse.write(FACTS, { ...EMPTY_ALERTS, alerts: [alert], events: [event] })].join(""),
    ],
    ["status", statusResponse.read, [...statusResponse.write(FACTS, status)].join("")],
  ];

  test.each(documents)("rejects %s truncated at any position", (_name, read, text) => {
    const whole = text.trimEnd();
    for (let end = 0; end < whole.length; end++)
      expect(() => read(whole.slice(0, end))).toThrow("truncated or malformed");
    expect(read(whole)).toBeDefined();
  });

  test.each(documents)("rejects an error response in place of %s", (_name, read) => {
    expect(() => read(writeError("unavailable", "later"))).toThrow(RejectedError);
  });
});
