import { describe, expect, test } from "vitest";
import type { SeriesBatch } from "../../../core/model/history/archive.js";
import { SentSeries } from "../../../storage/remote/sent-series.js";

const START_MS = 1_700_000_000_000;

/** Returns samples at these seconds. */
function batch(
  host: string,
  seconds: readonly number[],
  changes: Partial<SeriesBatch> & { cluster?: string; metric?: string } = {},
) {
  const { cluster = "khab", metric = "load_one", ...rest } = changes;
  const timesMs = Float64Array.from(seconds, (second) => START_MS + second * 1_000);
  const key = { cluster, host, metric };
  const made: SeriesBatch = {
    key,
    type: "float",
    units: "",
    tmaxS: 60,
    series: { kind: "number", timesMs, values: timesMs.map(() => 1) },
    ...rest,
  };
  return made;
}

/** "n1 240": host and second of each marker. */
const taken = (sent: SentSeries, partMax = 100) =>
  [...sent.take(partMax)]
    .flat()
    .map(({ key, series }) => `${key.host} ${((series.timesMs[0] as number) - START_MS) / 1_000}`);

describe("a series has ended", () => {
  const cases: [name: string, batches: SeriesBatch[], markers: string[]][] = [
    ["no series", [batch("n1", [0, 15]), batch("n2", [15])], []],
    ["silent for less than four times its TMAX", [batch("n1", [0]), batch("n2", [239])], []],
    ["silent for four times its TMAX", [batch("n1", [0]), batch("n2", [240])], ["n1 240"]],
    ["by its own TMAX", [batch("n1", [0], { tmaxS: 20 }), batch("n2", [239])], ["n1 80"]],
    ["not by another cluster's time", [batch("n1", [0]), batch("n2", [9_000], { cluster: "far" })], []],
    ["not without TMAX", [batch("n1", [0], { tmaxS: undefined }), batch("n2", [900])], []],
    ["not if it was reported again", [batch("n1", [0, 900])], []],
    ["not if it returned in the meantime", [batch("n1", [0]), batch("n2", [900]), batch("n1", [890])], []],
    [
      "not if its last sample was already NaN",
      [
        batch("n1", [0], {
          series: { kind: "number", timesMs: Float64Array.of(START_MS), values: Float64Array.of(Number.NaN) },
        }),
        batch("n2", [900]),
      ],
      [],
    ],
    [
      "after its newest sample, even if an older one is repeated",
      [batch("n1", [0, 30]), batch("n1", [0]), batch("n2", [270])],
      ["n1 270"],
    ],
  ];
  test.each(cases)("%s", (_, batches, markers) => {
    const sent = new SentSeries();
    for (const each of batches) sent.note([each]);
    expect(taken(sent)).toEqual(markers);
  });

  test("is marked once, and again after it returned", () => {
    const sent = new SentSeries();
    sent.note([batch("n1", [0]), batch("n2", [300])]);
    expect(taken(sent)).toEqual(["n1 240"]);
    sent.note([batch("n2", [900])]);
    expect(taken(sent)).toEqual([]);
    sent.note([batch("n1", [1_000]), batch("n2", [2_000])]);
    expect(taken(sent)).toEqual(["n1 1240"]);
    expect(sent.marked).toBe(2);
  });

  test("markers that were not accepted are returned again", () => {
    const sent = new SentSeries();
    sent.note([batch("n1", [0]), batch("n2", [0]), batch("n3", [0]), batch("n4", [900])]);
    const parts = sent.take(2);
    expect(parts.next().value).toHaveLength(2);
    expect(parts.next().value).toHaveLength(1);
    // The store rejected the second part.
    parts.return(undefined);
    expect(taken(sent)).toEqual(["n3 240"]);
  });

  test("times are whole ms", () => {
    const sent = new SentSeries();
    sent.note([batch("n1", [0.000_4]), batch("n2", [900])]);
    expect(taken(sent)).toEqual(["n1 240"]);
  });
});

/** "cpu_num 40=1 100=1": seconds and values that the store receives. */
const shown = (batches: readonly SeriesBatch[]) =>
  batches.map(({ key, series }) => {
    const values = series.kind === "number" ? series.values : [];
    const samples = [...series.timesMs].map((timeMs, i) => `${(timeMs - START_MS) / 1_000}=${values[i]}`);
    return [key.metric, ...samples].join(" ");
  });

/** START_MS is 20 s after a whole minute. */
describe("a valid value is repeated at whole minutes", () => {
  const cpus = (seconds: readonly number[], host = "n1") => batch(host, seconds, { metric: "cpu_num", tmaxS: 1_200 });

  test("up to the newest sample of its host, not of another host", () => {
    const sent = new SentSeries();
    sent.note([cpus([0]), batch("n1", [130]), batch("n2", [360])]);
    expect(shown([...sent.take(100)].flat())).toEqual(["cpu_num 40=1 100=1"]);
    sent.note([batch("n1", [200])]);
    expect(shown([...sent.take(100)].flat())).toEqual(["cpu_num 160=1"]);
  });

  test("between two samples, but not if they are close", () => {
    const sent = new SentSeries();
    expect(shown(sent.missing([cpus([0, 50, 170])]))).toEqual(["cpu_num 0=1 50=1 100=1 160=1 170=1"]);
    expect(shown(sent.missing([batch("n1", [0, 200], { tmaxS: undefined })]))).toEqual(["load_one 0=1 200=1"]);
  });

  test("after a restart, from the next minute if its host reports, without samples that the store has", () => {
    const sent = new SentSeries();
    sent.resume([cpus([0]), cpus([0], "n2")], START_MS + 300_000);
    expect(shown([...sent.take(100)].flat())).toEqual([]);
    sent.note([batch("n1", [420])]);
    expect(shown([...sent.take(100)].flat())).toEqual(["cpu_num 340=1 400=1"]);
  });

  test("after a restart, samples of a cluster that lags behind are still sent", () => {
    const sent = new SentSeries();
    sent.resume([batch("n1", [0])], START_MS + 300_000);
    expect(shown(sent.missing([batch("n1", [0, 15, 30])]))).toEqual(["load_one 15=1 30=1"]);
  });

  test("for at most a day at once, however long it is valid", () => {
    const sent = new SentSeries();
    const forever = (second: number) => batch("n1", [second], { tmaxS: 4e9 });
    sent.note([forever(0)]);
    const [filled] = sent.missing([forever(1e9)]);
    expect(filled?.series.timesMs.length).toBe(1_442);
  });
});
