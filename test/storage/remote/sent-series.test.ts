import { describe, expect, test } from "vitest";
import type { SeriesBatch } from "../../../core/model/history/archive.js";
import { SentSeries } from "../../../storage/remote/sent-series.js";

const START_MS = 1_700_000_000_000;

/** Creates a batch with samples at the given offsets in seconds. */
function createBatch(
  host: string,
  seconds: readonly number[],
  changes: Partial<SeriesBatch> & { cluster?: string; metric?: string } = {},
) {
  const { cluster = "khab", metric = "load_one", ...rest } = changes;
  const timesMs = Float64Array.from(seconds, (second) => START_MS + second * 1_000);
  const key = { cluster, host, metric };
  const result: SeriesBatch = {
    key,
    type: "float",
    units: "",
    tmaxS: 60,
    series: { kind: "number", timesMs, values: timesMs.map(() => 1) },
    ...rest,
  };
  return result;
}

/** Takes the pending markers and formats each as a host and an offset in seconds, such as "n1 240". */
const takeMarkers = (sent: SentSeries, partMax = 100) =>
  [...sent.takePending(partMax)]
    .flat()
    .map(({ key, series }) => `${key.host} ${((series.timesMs[0] as number) - START_MS) / 1_000}`);

describe("end-of-series markers", () => {
  const cases: [name: string, batches: SeriesBatch[], markers: string[]][] = [
    ["does not mark series that are still being reported", [createBatch("n1", [0, 15]), createBatch("n2", [15])], []],
    [
      "does not mark a series that has been silent for less than four times its TMAX",
      [createBatch("n1", [0]), createBatch("n2", [239])],
      [],
    ],
    [
      "marks a series that has been silent for four times its TMAX",
      [createBatch("n1", [0]), createBatch("n2", [240])],
      ["n1 240"],
    ],
    ["uses each series' own TMAX", [createBatch("n1", [0], { tmaxS: 20 }), createBatch("n2", [239])], ["n1 80"]],
    [
      "does not use another cluster's time",
      [createBatch("n1", [0]), createBatch("n2", [9_000], { cluster: "far" })],
      [],
    ],
    [
      "does not mark a series without TMAX",
      [createBatch("n1", [0], { tmaxS: undefined }), createBatch("n2", [900])],
      [],
    ],
    ["does not mark a series that was reported again", [createBatch("n1", [0, 900])], []],
    [
      "does not mark a series that has reappeared",
      [createBatch("n1", [0]), createBatch("n2", [900]), createBatch("n1", [890])],
      [],
    ],
    [
      "does not mark a series whose last sample was already NaN",
      [
        createBatch("n1", [0], {
          series: { kind: "number", timesMs: Float64Array.of(START_MS), values: Float64Array.of(Number.NaN) },
        }),
        createBatch("n2", [900]),
      ],
      [],
    ],
    [
      "places the marker after the newest sample, even if an older one is repeated",
      [createBatch("n1", [0, 30]), createBatch("n1", [0]), createBatch("n2", [270])],
      ["n1 270"],
    ],
  ];
  test.each(cases)("%s", (_, batches, markers) => {
    const sent = new SentSeries();
    for (const item of batches) sent.recordSent([item]);
    expect(takeMarkers(sent)).toEqual(markers);
  });

  test("emits only one marker for a series unless the series reappears", () => {
    const sent = new SentSeries();
    sent.recordSent([createBatch("n1", [0]), createBatch("n2", [300])]);
    expect(takeMarkers(sent)).toEqual(["n1 240"]);
    sent.recordSent([createBatch("n2", [900])]);
    expect(takeMarkers(sent)).toEqual([]);
    sent.recordSent([createBatch("n1", [1_000]), createBatch("n2", [2_000])]);
    expect(takeMarkers(sent)).toEqual(["n1 1240"]);
    expect(sent.markerCount).toBe(2);
  });

  test("returns markers again if they were not accepted", () => {
    const sent = new SentSeries();
    sent.recordSent([createBatch("n1", [0]), createBatch("n2", [0]), createBatch("n3", [0]), createBatch("n4", [900])]);
    const parts = sent.takePending(2);
    expect(parts.next().value).toHaveLength(2);
    expect(parts.next().value).toHaveLength(1);
    // The store rejected the second part.
    parts.return(undefined);
    expect(takeMarkers(sent)).toEqual(["n3 240"]);
  });

  test("uses whole milliseconds for marker timestamps", () => {
    const sent = new SentSeries();
    sent.recordSent([createBatch("n1", [0.000_4]), createBatch("n2", [900])]);
    expect(takeMarkers(sent)).toEqual(["n1 240"]);
  });
});

/** Formats the offsets (in seconds) and values that the store receives, such as "cpu_num 40=1 100=1". */
const formatBatches = (batches: readonly SeriesBatch[]) =>
  batches.map(({ key, series }) => {
    const values = series.kind === "number" ? series.values : [];
    const samples = [...series.timesMs].map((timeMs, i) => `${(timeMs - START_MS) / 1_000}=${values[i]}`);
    return [key.metric, ...samples].join(" ");
  });

/** START_MS is 20 s after a whole minute. */
describe("repeating valid values at whole minutes", () => {
  const createCpuBatch = (seconds: readonly number[], host = "n1") =>
    createBatch(host, seconds, { metric: "cpu_num", tmaxS: 1_200 });

  test("repeats a value up to the newest sample from the same host, ignoring other hosts", () => {
    const sent = new SentSeries();
    sent.recordSent([createCpuBatch([0]), createBatch("n1", [130]), createBatch("n2", [360])]);
    expect(formatBatches([...sent.takePending(100)].flat())).toEqual(["cpu_num 40=1 100=1"]);
    sent.recordSent([createBatch("n1", [200])]);
    expect(formatBatches([...sent.takePending(100)].flat())).toEqual(["cpu_num 160=1"]);
  });

  test("repeats a value between two samples unless they are close together", () => {
    const sent = new SentSeries();
    expect(formatBatches(sent.findMissing([createCpuBatch([0, 50, 170])]))).toEqual([
      "cpu_num 0=1 50=1 100=1 160=1 170=1",
    ]);
    expect(formatBatches(sent.findMissing([createBatch("n1", [0, 200], { tmaxS: undefined })]))).toEqual([
      "load_one 0=1 200=1",
    ]);
  });

  test("after a restart, resumes at the next whole minute once the host reports, without resending stored samples", () => {
    const sent = new SentSeries();
    sent.resume([createCpuBatch([0]), createCpuBatch([0], "n2")], START_MS + 300_000);
    expect(formatBatches([...sent.takePending(100)].flat())).toEqual([]);
    sent.recordSent([createBatch("n1", [420])]);
    expect(formatBatches([...sent.takePending(100)].flat())).toEqual(["cpu_num 340=1 400=1"]);
  });

  test("does not lose samples from a lagging cluster after a restart", () => {
    const sent = new SentSeries();
    sent.resume([createBatch("n1", [0])], START_MS + 300_000);
    expect(formatBatches(sent.findMissing([createBatch("n1", [0, 15, 30])]))).toEqual(["load_one 15=1 30=1"]);
  });

  test("repeats a value for at most one day at a time, even if it is valid for longer", () => {
    const sent = new SentSeries();
    const createLongLivedBatch = (second: number) => createBatch("n1", [second], { tmaxS: 4e9 });
    sent.recordSent([createLongLivedBatch(0)]);
    const [filled] = sent.findMissing([createLongLivedBatch(1e9)]);
    expect(filled?.series.timesMs.length).toBe(1_442);
  });
});
