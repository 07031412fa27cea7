/** Output about grids and clusters of which only summaries are known. */
import { describe, expect, test } from "vitest";
import { formatHosts } from "../../../cli/commands/inspect/hosts-output.js";
import { formatStatus } from "../../../cli/commands/inspect/status-output.js";
import type { CollectorReport } from "../../../cli/terminal/collector-report.js";
import type { OutputOptions } from "../../../cli/terminal/output.js";
import type { ReportedSummary } from "../../../core/model/hosts/summary.js";
import { madeSum, madeSummaries } from "../../support/fake-summaries.js";
import { NOW_MS, storeOf } from "../../viewer/terminal/changes.js";

const PLAIN: OutputOptions = { json: false, header: true, color: false, width: 80 };
const HOSTILE = "\u009b2J\u202e";

/** Reported 4 s ago, every 15 s. */
const far = (name: string, more: Partial<ReportedSummary> = {}) =>
  madeSummaries("grid", name, {
    timeMs: NOW_MS - 4_000,
    summary: {
      hostsUp: 998,
      hostsDown: 2,
      metrics: [madeSum("cpu_num", 7_984, 998, 0), madeSum("load_one", 312.5, 998)],
    },
    ...more,
  });
const silent = far("Penza", { timeMs: NOW_MS - 400_000, source: "other" });
const bare = far("bare", { kind: "cluster", summary: { hostsUp: 1, hostsDown: 0, metrics: [] } });

describe("hosts", () => {
  test("without hosts, a line explains why there are none", () => {
    expect(formatHosts(storeOf({}, {}, [far("Saransk"), silent, bare]), PLAIN)).toEqual([
      "Saransk (grid, only summaries are known): 998 of 1000 hosts up, 7984 CPUs, load",
      "312.50",
      "Penza (grid, only summaries are known): 0 of 1000 hosts up, silent for 6m 40s",
      "bare (cluster, only summaries are known): 1 of 1 hosts up",
    ]);
  });

  test("summaries are between the lines of clusters and the table", () => {
    const lines = formatHosts(storeOf({ khab: [{ name: "x" }] }, {}, [bare]), PLAIN);
    expect(lines.map((line) => line.split(" ")[0])).toEqual(["khab:", "bare", "HOST", "x"]);
  });

  test("without a header, only hosts are printed", () => {
    const options = { ...PLAIN, header: false };
    expect(formatHosts(storeOf({}, {}, [bare]), options)).toEqual([]);
    expect(formatHosts(storeOf({ khab: [{ name: "x" }] }, {}, [bare]), options)).toHaveLength(1);
  });

  test("JSON has them next to the hosts, with null for unknown values", () => {
    const text = formatHosts(storeOf({}, {}, [far("Saransk"), silent]), { ...PLAIN, json: true }).join("\n");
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

  test.each([true, false])("hostile names do not affect the terminal (JSON: %s)", (json) => {
    const text = formatHosts(storeOf({}, {}, [far("a\u202eb", { source: HOSTILE })]), { ...PLAIN, json }).join("");
    expect(text).not.toMatch(/[\u0080-\u009f\u202e]/);
    expect(text).toContain("\\u202e");
  });
});

describe("status", () => {
  const report = (summaries: CollectorReport["summaries"]): CollectorReport => ({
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
  const one = { kind: "grid", name: "Saransk", source: "s", hostsUp: 998, hostsDown: 2, metrics: 35 } as const;
  const reported = [{ ...one, timeMs: NOW_MS - 4_000 }];

  test("counts their hosts in a separate table", () => {
    expect(formatStatus(report(reported), PLAIN).slice(2)).toEqual([
      "no sources",
      "",
      "ONLY SUMMARIES  KIND   UP  DOWN  METRICS  LAST  SOURCE",
      "Saransk         grid  998     2       35    4s  s",
    ]);
  });

  test("the number of hosts that are down is red, unless it is 0", () => {
    const paint = (hostsDown: number) =>
      formatStatus(report([{ ...one, hostsDown, timeMs: NOW_MS }]), { ...PLAIN, header: false, color: true });
    expect(paint(2).join()).toContain("\u001b[1;31m2\u001b[0m");
    expect(paint(0).join()).not.toContain("\u001b");
  });

  test.each([[undefined], [[]]])("without any (%j), there is no table", (none) => {
    expect(formatStatus(report(none), PLAIN).slice(2)).toEqual(["no sources", "", "no clusters yet"]);
  });

  test("JSON always has the list", () => {
    const json = (summaries: CollectorReport["summaries"]) =>
      JSON.parse(formatStatus(report(summaries), { ...PLAIN, json: true }).join("\n")).summaries;
    expect(json(undefined)).toEqual([]);
    expect(json(reported)).toEqual([{ ...one, lastReported: "2023-11-14T22:13:16Z" }]);
  });

  test("hostile names do not affect the terminal, and lines stay within 80 cells", () => {
    const name = `${HOSTILE}${"x".repeat(300)}`;
    const lines = formatStatus(report([{ ...one, name, source: name, timeMs: NOW_MS }]), PLAIN);
    expect(lines.join("")).not.toMatch(/[\u0080-\u009f\u202e]/);
    for (const line of lines) expect(line.length).toBeLessThanOrEqual(80);
  });
});
