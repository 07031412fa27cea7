/** Tests the output for grids and clusters that are known only from summaries. */
import { describe, expect, test } from "vitest";
import { formatHosts } from "../../../cli/commands/inspect/hosts-output.js";
import { formatStatus } from "../../../cli/commands/inspect/status-output.js";
import type { CollectorReport } from "../../../cli/terminal/collector-report.js";
import type { OutputOptions } from "../../../cli/terminal/output.js";
import type { ReportedSummary } from "../../../core/model/hosts/summary.js";
import { createFakeSummaries, createMetricSum } from "../../support/fake-summaries.js";
import { buildStore, NOW_MS } from "../../viewer/terminal/changes.js";

const PLAIN: OutputOptions = { json: false, header: true, color: false, width: 80 };
const HOSTILE = "\u009b2J\u202e";

/** Creates the summaries of a remote grid that reports every 15 s and last reported 4 s ago. */
const createRemoteGrid = (name: string, overrides: Partial<ReportedSummary> = {}) =>
  createFakeSummaries("grid", name, {
    timeMs: NOW_MS - 4_000,
    summary: {
      hostsUp: 998,
      hostsDown: 2,
      metrics: [createMetricSum("cpu_num", 7_984, 998, 0), createMetricSum("load_one", 312.5, 998)],
    },
    ...overrides,
  });
const silent = createRemoteGrid("Penza", { timeMs: NOW_MS - 400_000, source: "other" });
const bare = createRemoteGrid("bare", { kind: "cluster", summary: { hostsUp: 1, hostsDown: 0, metrics: [] } });

describe("hosts", () => {
  test("explains why there are no hosts", () => {
    expect(formatHosts(buildStore({}, {}, [createRemoteGrid("Saransk-University"), silent, bare]), PLAIN)).toEqual([
      "Saransk-University (grid, summaries only): 998 of 1000 hosts up, 7984 CPUs, load",
      "312.50",
      "Penza (grid, summaries only): 0 of 1000 hosts up, silent for 6m 40s",
      "bare (cluster, summaries only): 1 of 1 hosts up",
    ]);
  });

  test("prints summaries between the cluster lines and the table", () => {
    const lines = formatHosts(buildStore({ khab: [{ name: "x" }] }, {}, [bare]), PLAIN);
    expect(lines.map((line) => line.split(" ")[0])).toEqual(["khab:", "bare", "HOST", "x"]);
  });

  test("prints only hosts when the header is disabled", () => {
    const options = { ...PLAIN, header: false };
    expect(formatHosts(buildStore({}, {}, [bare]), options)).toEqual([]);
    expect(formatHosts(buildStore({ khab: [{ name: "x" }] }, {}, [bare]), options)).toHaveLength(1);
  });

  test("JSON lists summaries next to the hosts, with null for unknown values", () => {
    const text = formatHosts(buildStore({}, {}, [createRemoteGrid("Saransk"), silent]), { ...PLAIN, json: true }).join(
      "\n",
    );
    expect(JSON.parse(text)).toEqual({
      now: "2023-11-14T22:13:20Z",
      hosts: [],
      summaries: [
        {
          kind: "grid",
          name: "Saransk",
          source: "above",
          state: "up",
          lastReported: "2023-11-14T22:13:16Z",
          hostsUp: 998,
          hostsDown: 2,
          cpus: 7984,
          load1: 312.5,
        },
        {
          kind: "grid",
          name: "Penza",
          source: "other",
          state: "silent",
          lastReported: "2023-11-14T22:06:40Z",
          hostsUp: 0,
          hostsDown: 1000,
          cpus: null,
          load1: null,
        },
      ],
    });
  });

  test.each([true, false])("malicious names cannot inject terminal control sequences (JSON: %s)", (json) => {
    const text = formatHosts(buildStore({}, {}, [createRemoteGrid("a\u202eb", { source: HOSTILE })]), {
      ...PLAIN,
      json,
    }).join("");
    expect(text).not.toMatch(/[\u0080-\u009f\u202e]/);
    expect(text).toContain("\\u202e");
  });
});

describe("status", () => {
  const createReport = (summaries: CollectorReport["summaries"]): CollectorReport => ({
    version: "0.1.0",
    startedMs: NOW_MS - 60_000,
    uptimeMs: 60_000,
    frame: 0,
    faultCount: 0,
    noteCount: 0,
    faults: [],
    notes: [],
    sources: [],
    clusters: [],
    summaries,
    stores: [],
    receivers: [],
  });
  const gridSummary = { kind: "grid", name: "Saransk", source: "s", hostsUp: 998, hostsDown: 2, metrics: 35 } as const;
  const reported = [{ ...gridSummary, timeMs: NOW_MS - 4_000 }];

  test("counts summary-only hosts in a separate table", () => {
    expect(formatStatus(createReport(reported), PLAIN).slice(2)).toEqual([
      "no sources",
      "",
      "SUMMARIES ONLY  KIND   UP  DOWN  METRICS  LAST  SOURCE",
      "Saransk         grid  998     2       35    4s  s",
    ]);
  });

  test("shows a nonzero count of down hosts in red", () => {
    const formatInColor = (hostsDown: number) =>
      formatStatus(createReport([{ ...gridSummary, hostsDown, timeMs: NOW_MS }]), {
        ...PLAIN,
        header: false,
        color: true,
      });
    expect(formatInColor(2).join()).toContain("\u001b[1;31m2\u001b[0m");
    expect(formatInColor(0).join()).not.toContain("\u001b");
  });

  test.each([[undefined], [[]]])("omits the table when there are no summaries (%j)", (none) => {
    expect(formatStatus(createReport(none), PLAIN).slice(2)).toEqual(["no sources", "", "no clusters yet"]);
  });

  test("always includes the summary list in JSON", () => {
    const formatJson = (summaries: CollectorReport["summaries"]) =>
      JSON.parse(formatStatus(createReport(summaries), { ...PLAIN, json: true }).join("\n")).summaries;
    expect(formatJson(undefined)).toEqual([]);
    expect(formatJson(reported)).toEqual([{ ...gridSummary, lastReported: "2023-11-14T22:13:16Z" }]);
  });

  test("malicious names cannot inject terminal control sequences or make lines exceed 80 columns", () => {
    const name = `${HOSTILE}${"x".repeat(300)}`;
    const lines = formatStatus(createReport([{ ...gridSummary, name, source: name, timeMs: NOW_MS }]), PLAIN);
    expect(lines.join("")).not.toMatch(/[\u0080-\u009f\u202e]/);
    for (const line of lines) expect(line.length).toBeLessThanOrEqual(80);
  });
});
