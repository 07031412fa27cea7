/**
 * Tests the summaries that are recorded for stores that support them. Covers when summaries are calculated, their
 * totals, and what happens when no store accepts them.
 */
import { beforeEach, describe, expect, test } from "vitest";
import { SummaryRecorder } from "../../../../collector/samples/spill/summary-recorder.js";
import type { SummaryTable } from "../../../../core/model/history/archive.js";
import { createMeta, FakeCluster } from "../../../support/fake-cluster.js";
import { createFakeSummaries, createMetricSum } from "../../../support/fake-summaries.js";

const T = 1_700_000_100_000;
const S = 1_000;
const load = createMeta("load_one");
const bytes = createMeta("bytes_total", { slope: "positive", type: "double" });

let recorder: SummaryRecorder;
let number: number;
beforeEach(() => {
  recorder = new SummaryRecorder(15 * S);
  number = 0;
});

function recordValues(
  cluster: FakeCluster,
  offsetS: number,
  values: Readonly<Record<string, number>>,
  meta = load,
): void {
  cluster.frame(++number, T + offsetS * S);
  for (const [host, value] of Object.entries(values)) {
    cluster.host(host, { tmaxS: 20 });
    cluster.set(host, meta, value);
  }
  recorder.recordFrame(cluster, T + offsetS * S);
}

/** Formats each row as "offset metric=sum/hosts ...". */
function formatRows(summaryTable: SummaryTable | undefined): string[] {
  if (summaryTable === undefined) return [];
  const { metrics, timesMs, sums, hosts } = summaryTable;
  return Array.from(timesMs, (timeMs, i) =>
    [
      (timeMs - T) / S,
      ...metrics.map(({ name }, k) => `${name}=${sums[i * metrics.length + k]}/${hosts[i * metrics.length + k]}`),
    ].join(" "),
  );
}
const findTable = (kind: SummaryTable["kind"], name = "") =>
  recorder.tables().find((candidate) => candidate.kind === kind && candidate.name === name);

describe("summaries of a removed cluster", () => {
  const reportSummaries = (offsetS: number) =>
    recorder.recordReported(
      createFakeSummaries("cluster", "c", {
        timeMs: T + offsetS * S,
        summary: { hostsUp: 3, hostsDown: 0, metrics: [createMetricSum("load_one", 9, 3)] },
      }),
    );

  test("are kept until they are written, and are then discarded", () => {
    const cluster = new FakeCluster("c");
    recordValues(cluster, 0, { a: 1 });
    recorder.markDeparted("c");
    expect(formatRows(findTable("cluster", "c"))).toEqual(["0 load_one=1/1"]);
    recorder.markWritten(recorder.tables());
    expect(recorder.tables()).toEqual([]);
    recordValues(cluster, 60, { a: 2 });
    expect(formatRows(findTable("cluster", "c"))).toEqual(["60 load_one=2/1"]);
  });

  test("are superseded by source-reported summaries with the same name", () => {
    recordValues(new FakeCluster("c"), 0, { a: 1 });
    recorder.markWritten(recorder.tables());
    reportSummaries(15);
    expect(findTable("cluster", "c")).toBeUndefined();
    recorder.markDeparted("c");
    reportSummaries(30);
    expect(formatRows(findTable("cluster", "c"))).toEqual(["30 load_one=9/3"]);
  });
});

describe("cluster summaries", () => {
  test.each<[string, number[], number[]]>([
    ["on every poll of a source that is polled once per step", [0, 15.4, 29.9, 45], [0, 15.4, 29.9, 45]],
    ["on every 12th frame if frames arrive every second", Array.from({ length: 37 }, (_, i) => i), [0, 12, 24, 36]],
    ["only once per timestamp if the clock was set back", [0, 15, 5, 10, 30], [0, 15, 30]],
  ])("are calculated %s", (_, framesS, recordedS) => {
    const cluster = new FakeCluster("c");
    for (const offsetS of framesS) recordValues(cluster, offsetS, { a: 1, b: 2 });
    expect(formatRows(findTable("cluster", "c"))).toEqual(recordedS.map((offsetS) => `${offsetS} load_one=3/2`));
  });

  test("exclude a silent host but keep the last values of other hosts", () => {
    const cluster = new FakeCluster("c");
    recordValues(cluster, 0, { a: 1, b: 2 });
    recordValues(cluster, 75, { a: 5 });
    recordValues(cluster, 90, { a: 6 });
    expect(formatRows(findTable("cluster", "c"))).toEqual(["0 load_one=3/2", "75 load_one=7/2", "90 load_one=6/1"]);
  });

  test("treat a metric as unknown before it first appears", () => {
    const cluster = new FakeCluster("c");
    recordValues(cluster, 0, { a: 1 });
    recordValues(cluster, 15, { a: 10 }, bytes);
    expect(formatRows(findTable("cluster", "c"))).toEqual([
      "0 load_one=1/1 bytes_total=NaN/0",
      "15 load_one=1/1 bytes_total=10/1",
    ]);
    expect(findTable("cluster", "c")?.metrics.map(({ slope }) => slope)).toEqual(["both", "positive"]);
  });

  test("are returned only until they have been written", () => {
    const cluster = new FakeCluster("c");
    recordValues(cluster, 0, { a: 1 });
    recorder.markWritten(recorder.tables());
    expect(recorder.tables()).toEqual([]);
    recordValues(cluster, 15, { a: 2 });
    recorder.tables();
    recordValues(cluster, 30, { a: 3 });
    expect(formatRows(findTable("cluster", "c"))).toEqual(["15 load_one=2/1", "30 load_one=3/1"]);
  });

  test("drop the older half of the backlog when too many are waiting to be stored", () => {
    const cluster = new FakeCluster("c");
    for (let i = 0; i < 1_024; i++) cluster.set("a", createMeta(`m${i}`), cluster.frame(1, T).host("a"));
    for (let i = 0; i < 2_100; i++) recorder.recordFrame(cluster.frame(i, T + i * 15 * S), T + i * 15 * S);
    expect(recorder.lostRows).toBe(1_025);
    expect(findTable("cluster", "c")?.timesMs.at(-1)).toBe(T + 2_099 * 15 * S);
  });
});

describe("grid summaries", () => {
  test("sum clusters and reported summaries every 15 s to five decimal places", () => {
    const [a, b] = [new FakeCluster("a"), new FakeCluster("b")];
    recordValues(a, 4, { x: 1.123456789 });
    recordValues(b, 9, { y: 2, z: 3 });
    recorder.recordReported(
      createFakeSummaries("grid", "far", {
        timeMs: T + 10 * S,
        summary: { hostsUp: 9, hostsDown: 0, metrics: [createMetricSum("load_one", 40, 9)] },
      }),
    );
    recordValues(a, 19, { x: 2 });
    recordValues(b, 31, { y: 4, z: 4 });
    expect(formatRows(findTable("whole"))).toEqual(["15 load_one=46.12346/12", "30 load_one=47/12"]);
    expect(formatRows(findTable("grid", "far"))).toEqual(["10 load_one=40/9"]);
    recorder.markWritten(recorder.tables());
    recordValues(a, 46, { x: 1 });
    expect(formatRows(findTable("whole"))).toEqual(["45 load_one=50/12"]);
  });

  test("include a source for four more steps after it stops reporting", () => {
    const [a, b] = [new FakeCluster("a"), new FakeCluster("b")];
    recordValues(a, 0, { x: 1 });
    for (let offsetS = 0; offsetS <= 90; offsetS += 15) recordValues(b, offsetS, { y: 2 });
    expect(formatRows(findTable("whole")).map((row) => row.split("=")[1])).toEqual([
      "3/2",
      "3/2",
      "3/2",
      "3/2",
      "2/1",
      "2/1",
      "2/1",
    ]);
  });

  test("do not double-count a cluster that has both hosts and reported summaries", () => {
    const cluster = new FakeCluster("c");
    recorder.recordReported(createFakeSummaries("cluster", "c", { timeMs: T }));
    recordValues(cluster, 0, { x: 1 });
    recorder.recordReported(createFakeSummaries("cluster", "c", { timeMs: T + 15 * S }));
    recordValues(cluster, 15, { x: 1 });
    expect(formatRows(findTable("whole"))).toEqual(["0 load_one=1/1", "15 load_one=1/1"]);
    expect(recorder.tables().map(({ kind }) => kind)).toEqual(["cluster", "whole"]);
  });
});
