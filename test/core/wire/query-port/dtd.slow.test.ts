/** Uses xmllint to validate every kind of response against the DTD. */
import { execFileSync } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, describe, expect, test } from "vitest";
import { createHostFacts } from "../../../../core/model/hosts/host.js";
import type { MetricMeta } from "../../../../core/model/hosts/metric.js";
import {
  type DocumentFacts,
  DTD,
  type HistoryData,
  readChanges,
  readHistory,
  readQuery,
  readSeriesNames,
  writeChanges,
  writeHistory,
  writeQuery,
  writeSeriesNames,
} from "../../../../core/wire/query-port/index.js";
import { findProgram } from "../../../setup/peers.mjs";
import { createMeta, FakeCluster } from "../../../support/fake-cluster.js";

const xmllint = findProgram("xmllint");
const index = mkdtempSync(join(tmpdir(), "grate-dtd-"));
afterAll(() => rmSync(index, { recursive: true }));
const dtd = join(index, "grate.dtd");
writeFileSync(dtd, DTD);

/** Examples of every kind of name that core/model/hosts/names.ts accepts, followed by other strings. */
const NAMES = [
  `<a href="x">'&amp;]]>`,
  "/ ? % # & = + *",
  "\u{1F525} узел \u00a0 \u2028 \ufffd \u{10ffff}",
  "--> <!-- <![CDATA[",
  "%entity; &entity; &#0;",
  " blanks  inside ",
  "x".repeat(512),
];
const TEXTS = [...NAMES, "\t\r\n", "a\u0000b\u001b\u007f\u0085\ud800c\uffff", ""];

function createCluster(name: string): FakeCluster {
  const view = new FakeCluster(name).frame(3, 1_795_291_100_500);
  const extra: MetricMeta["extra"] = TEXTS.map((text) => ["DESC", text] as const);
  for (const [i, host] of NAMES.entries()) {
    view.host(host, { ...createHostFacts(host), ip: TEXTS[i] ?? "", tags: TEXTS[i] ?? "", tmaxS: Number.NaN });
    view.set(host, createMeta(name, { extra, units: TEXTS[i] ?? "" }), i / 3);
    view.set(host, createMeta(`${name.slice(0, 500)} text`, { type: "string", extra }), TEXTS[i]);
  }
  return view;
}

function renderChanges(facts: DocumentFacts, full: boolean): string {
  const clusters = NAMES.map(createCluster).map((view) => ({
    view,
    full,
    newColumns: new Set<number>(),
    sinceFrame: 2,
    seenRows: [1, 3, 4],
    firing: 2,
  }));
  const summaries = NAMES.map((name) => ({
    full,
    summaries: {
      kind: name.length % 2 === 0 ? ("grid" as const) : ("cluster" as const),
      name,
      source: name,
      authority: name,
      facts: { owner: name, latlong: name, url: name },
      timeMs: 1,
      tmaxS: 15,
      summary: {
        hostsUp: 1,
        hostsDown: 0,
        metrics: [{ meta: createMeta(name, { units: name }), sum: 1 / 3, num: 2, decimals: 2 }],
      },
    },
  }));
  return [...writeChanges(facts, { full, frame: 3, clusters, summaries })].join("");
}

const numbers: HistoryData = { kind: "number", timesMs: Float64Array.of(1, 2), values: Float64Array.of(1, Number.NaN) };
const texts: HistoryData = { kind: "text", timesMs: Float64Array.from(TEXTS, (_, i) => i), texts: TEXTS };
const singleValue = Float64Array.of(1);
const buckets: HistoryData = {
  kind: "buckets",
  startMs: 0,
  stepMs: 1,
  min: singleValue,
  avg: singleValue,
  max: singleValue,
};
const name = NAMES.join(" ").slice(0, 512);
const _alert = {
  trigger: name,
  labels: { [name]: name, host: name },
  severity: "critical",
  condition: name,
  evidence: name,
} as const;

const series = NAMES.map((of) => ({ name: of, labels: new Map([[of, of]]) }));
const steps = { startMs: 0, stepMs: 1, count: 1 };

const RESPONSES: readonly (readonly [string, (facts: DocumentFacts) => string, (text: string) => unknown])[] = [
  ["changes: everything", (facts) => renderChanges(facts, true), readChanges],
  ["changes: only new data", (facts) => renderChanges(facts, false), readChanges],
  [
    "changes: nothing",
    (f) => [...writeChanges(f, { full: false, frame: 0, clusters: [], summaries: [] })].join(""),
    readChanges,
  ],
  [
    "history",
    (facts) =>
      [
        ...writeHistory(facts, {
          cluster: name,
          fromMs: 0,
          toMs: 1,
          series: [numbers, texts, buckets].flatMap((data) => NAMES.map((host) => ({ host, metric: host, data }))),
        }),
      ].join(""),
    readHistory,
  ],
  [
    "history of one metric without data",
    (f) => [...writeHistory(f, { cluster: name, metric: name, fromMs: 0, toMs: 1, series: [] })].join(""),
    readHistory,
  ],
  [
    "query: a vector",
    (facts) => {
      const results = series.map((of) => ({ ...of, values: singleValue, present: Uint8Array.of(1) }));
      return [...writeQuery(facts, steps, { kind: "vector", series: results })].join("");
    },
    readQuery,
  ],
  [
    "query: samples",
    (facts) => {
      const results = series.map((of) => ({
        ...of,
        timesMs: Float64Array.of(1, 2),
        values: Float64Array.of(1, Number.NaN),
      }));
      return [...writeQuery(facts, steps, { kind: "matrix", series: results })].join("");
    },
    readQuery,
  ],
  ["query: a number", (f) => [...writeQuery(f, steps, { kind: "scalar", values: singleValue })].join(""), readQuery],
  ["query: a text", (f) => [...writeQuery(f, steps, { kind: "string", text: name })].join(""), readQuery],
  ["series", (facts) => [...writeSeriesNames(facts, series)].join(""), readSeriesNames],
];

const FACTS = { instance: "4f1c", nowMs: 1_795_291_102_123 };

/** Runs xmllint and returns its error output. */
function runXmllint(text: string, ...options: string[]): string {
  const file = join(index, "document.xml");
  writeFileSync(file, text);
  try {
    execFileSync(xmllint ?? "", ["--noout", "--nonet", ...options, file], { stdio: ["ignore", "ignore", "pipe"] });
    return "";
  } catch (error) {
    return String((error as { stderr?: unknown }).stderr ?? error);
  }
}

describe.skipIf(xmllint === undefined)("validation with xmllint", () => {
  test.each(RESPONSES)("accepts %s", (_name, write) => {
    expect(runXmllint(write(FACTS), "--dtdvalid", dtd)).toBe("");
  });

  test.each<[string, RegExp, string]>([
    ["an unknown element", /SEEN/g, "HERD"],
    ["an element in the wrong place", /<(\/?)AGE>/g, "<$1MIN>"],
    ["a missing attribute", / FRAME="3"/, ""],
    ["another attribute", / FRAME="3"/, ' FRAME="3" FRAMES="3"'],
  ])("rejects %s", (_name, original, broken) => {
    const text = renderChanges(FACTS, true).replace(original, broken);
    expect(runXmllint(text, "--dtdvalid", dtd)).toContain("validity error");
  });
});
