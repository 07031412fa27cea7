/** Tests the collector's own series in a full collector that is polled every 15 s. */
import { beforeEach, describe, expect, it } from "vitest";
import type { Collector } from "../../../collector/collector.js";
import { type OwnSample, OwnSeries } from "../../../collector/ingest/own-series.js";
import { SELF_CLUSTER } from "../../../core/model/alerts/alert.js";
import type { Frame } from "../../../core/model/hosts/frame.js";
import { decodeOwnLabels } from "../../../core/promql/host-labels.js";
import { VirtualClock } from "../../support/virtual-clock.js";
import { getIndex, makeCollector, makeFrame } from "../support.js";

const S = 1_000;

let clock: VirtualClock;
let collector: Collector;
let ownSeries: OwnSeries;
let otherSamples: OwnSample[];
let written: string[];
let isBeingProbed: boolean;

beforeEach(async () => {
  clock = new VirtualClock();
  collector = makeCollector({ clock });
  otherSamples = [];
  isBeingProbed = false;
  await collector.start();
  collector.setSources([{ name: "a", reads: "a" }]);
  ownSeries = new OwnSeries({
    sink: {
      index: (cluster, source) => collector.index(cluster, source),
      accept(frame) {
        written.push(...formatCells(frame));
        collector.accept(frame);
      },
    },
    views: () => collector.allViews(),
    getReachability: (view) => collector.getReachability(view),
    isBeingProbed: () => isBeingProbed,
    others: () => otherSamples,
    end: (names) => collector.endOwnSeries(names),
    clock,
  });
  collector.onFrame(() => ownSeries.updateIfDue());
  written = [];
  await ownSeries.start();
});

/** Formats each cell of a frame like "n1 up 1". */
function formatCells({ index, count, rows, columns, values, texts }: Frame): string[] {
  return Array.from({ length: count }, (_, i) => {
    const { host = "", source = "" } = decodeOwnLabels(index.host(rows[i] as number)?.name ?? "").toObject();
    const { name, kind } = index.columnFacts(columns[i] as number);
    const value = values[i] as number;
    return `${host}${source} ${name} ${kind === "text" ? texts[value] : value}`;
  });
}

/** Delivers one document. */
function deliver(...hosts: readonly string[]): void {
  const timeMs = clock.nowMs();
  const seen = hosts.map((host) => [host, timeMs] as const);
  collector.accept(makeFrame(getIndex(collector), { timeMs, source: "a", seen }));
  collector.endDocument("a");
}

/** Polls the given number of times and returns the samples written during those polls. */
async function poll(times: number, ...hosts: readonly string[]): Promise<string[]> {
  written = [];
  for (let i = 0; i < times; i++) {
    await clock.advance(15 * S);
    deliver(...hosts);
  }
  return written;
}

const UP = ["n1 up 1", "n1 host_silence_seconds 0", "n2 up 1", "n2 host_silence_seconds 0"];

it("writes values when they change, and rewrites all of them every 5 minutes", async () => {
  expect(await poll(1, "n1", "n2")).toEqual(UP);
  expect(await poll(19, "n1", "n2")).toEqual([]);
  expect(await poll(1, "n1", "n2")).toEqual(UP);
});

it("writes a sample when a host goes silent, every 5 minutes while it stays silent, and when it recovers", async () => {
  await poll(1, "n1", "n2");
  // A host is silent after four times its TMAX of 20 s.
  expect(await poll(5, "n1")).toEqual([]);
  expect(await poll(1, "n1")).toEqual(["n2 up 0", "n2 host_silence_seconds 90"]);
  expect((await poll(20, "n1")).filter((cell) => cell.startsWith("n2"))).toEqual([
    "n2 up 0",
    "n2 host_silence_seconds 390",
  ]);
  expect(await poll(1, "n1", "n2")).toEqual(["n2 up 1", "n2 host_silence_seconds 0"]);
});

it("does not mark a silent host down until probing has finished", async () => {
  await poll(1, "n1", "n2");
  isBeingProbed = true;
  expect(await poll(6, "n1")).toEqual(["n2 host_silence_seconds 90"]);
  isBeingProbed = false;
  expect(await poll(1, "n1")).toEqual(["n2 up 0"]);
});

describe("without frames", () => {
  it("leaves host states unchanged when their source does not respond", async () => {
    await poll(1, "n1");
    written = [];
    await clock.advance(3_600 * S);
    expect(new Set(written)).toEqual(new Set(["n1 up 1", "n1 host_silence_seconds 0"]));
  });

  it("a timer detects hosts that have stopped reporting to a live source", async () => {
    collector.setSources([{ name: "a", reads: "a", isLive: true }]);
    await poll(1, "n1");
    written = [];
    await clock.advance(79 * S);
    expect(written).toEqual([]);
    await clock.advance(S);
    expect(written).toEqual(["n1 up 0", "n1 host_silence_seconds 80"]);
  });

  it("updateSoon writes changes immediately unless the last check was less than 5 s ago", async () => {
    const createSourceSamples = (value: number): OwnSample[] => [
      { labels: { source: "a" }, metric: "source_up", value },
    ];
    const changeValue = async (value: number, waitMs: number) => {
      otherSamples = createSourceSamples(value);
      ownSeries.updateSoon();
      written = [];
      await clock.advance(waitMs);
      return written;
    };
    await clock.advance(7 * S);
    expect(await changeValue(0, 0)).toEqual(["a source_up 0"]);
    expect(await changeValue(1, 5 * S - 1)).toEqual([]);
    expect(await changeValue(0, 1)).toEqual([]);
    expect(await changeValue(1, 5 * S)).toEqual(["a source_up 1"]);
  });

  it("stops checking after shutdown", async () => {
    await ownSeries.stop();
    ownSeries.updateSoon();
    otherSamples = [{ labels: { source: "a" }, metric: "source_up", value: 1 }];
    expect(await poll(2, "n1")).toEqual([]);
  });
});

it("writes every change in the values supplied by other components, including strings", async () => {
  const createSourceSamples = (value: number, error: string): OwnSample[] => [
    { labels: { source: "a" }, metric: "source_up", value },
    { labels: { source: "a" }, metric: "source_error", value: error },
  ];
  otherSamples = createSourceSamples(1, "");
  expect(await poll(2)).toEqual(["a source_up 1", "a source_error "]);
  otherSamples = createSourceSamples(0, "refused");
  expect(await poll(2)).toEqual(["a source_up 0", "a source_error refused"]);
  otherSamples = createSourceSamples(0, "no answer");
  expect(await poll(2)).toEqual(["a source_error no answer"]);
});

it("writes an assumed value only when no actual value exists", async () => {
  const createSourceSamples = (value: number, isAssumed: boolean): OwnSample[] => [
    { labels: { source: "a" }, metric: "source_up", value, isAssumed },
  ];
  otherSamples = createSourceSamples(1, true);
  expect(await poll(1)).toEqual(["a source_up 1"]);
  otherSamples = createSourceSamples(0, false);
  expect(await poll(1)).toEqual(["a source_up 0"]);
  otherSamples = createSourceSamples(1, true);
  expect(await poll(21)).toEqual([]);
  otherSamples = createSourceSamples(1, false);
  expect(await poll(1)).toEqual(["a source_up 1"]);
});

describe("series are removed when they are no longer reported", () => {
  const getCurrentValues = () => {
    const view = collector.allViews().find(({ index }) => index.name === SELF_CLUSTER);
    const rows = Array.from({ length: view?.rowCount ?? 0 }, (_, row) => row);
    return rows.filter((row) => (view?.reportedMs[row] ?? 0) > 0).map((row) => view?.index.host(row)?.name);
  };

  it("removes the series of a removed source at the next check", async () => {
    otherSamples = [{ labels: { source: "a" }, metric: "source_up", value: 0 }];
    await poll(1, "n1");
    expect(getCurrentValues()).toEqual(['{"cluster":"c","host":"n1"}', '{"source":"a"}']);
    otherSamples = [];
    await poll(1, "n1");
    expect(getCurrentValues()).toEqual(['{"cluster":"c","host":"n1"}']);
    otherSamples = [{ labels: { source: "a" }, metric: "source_up", value: 0 }];
    expect(await poll(1, "n1")).toEqual(["a source_up 0"]);
  });

  it("immediately removes an expired host's series and keeps those of the cluster's other hosts", async () => {
    await poll(1, "n1", "n2");
    await poll(6, "n1");
    collector.forget((_cluster, host) => host === "n2");
    expect(getCurrentValues()).toEqual(['{"cluster":"c","host":"n1"}']);
    expect((await poll(10, "n1")).filter((cell) => cell.startsWith("n2"))).toEqual([]);
  });

  it("marks an expired host as down again at the next check if it is still expected", async () => {
    await poll(1, "n1", "n2");
    await poll(6, "n1");
    collector.forget((_cluster, host) => host === "n2");
    otherSamples = [{ labels: { cluster: "c", host: "n2" }, metric: "up", value: 0 }];
    expect(await poll(1, "n1")).toEqual(["n2 up 0"]);
  });

  it("does not leak series to a new host that reuses the same row", async () => {
    await poll(1, "n1", "n2");
    await poll(6, "n1");
    collector.forget((_cluster, host) => host === "n2");
    // The expired host's row is freed once the window has passed.
    await poll(300, "n1");
    expect(await poll(1, "n1", "n3")).toEqual(expect.arrayContaining(["n3 up 1", "n3 host_silence_seconds 0"]));
    expect(getCurrentValues()).toEqual(['{"cluster":"c","host":"n1"}', '{"cluster":"c","host":"n3"}']);
  });
});
