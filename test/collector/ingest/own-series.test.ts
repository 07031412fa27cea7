/** Our own series in a whole collector, which is polled every 15 s. */
import { beforeEach, describe, expect, it } from "vitest";
import type { Collector } from "../../../collector/collector.js";
import { type OwnSample, OwnSeries } from "../../../collector/ingest/own-series.js";
import { SELF_CLUSTER } from "../../../core/model/alerts/alert.js";
import type { Frame } from "../../../core/model/hosts/frame.js";
import { ownLabels } from "../../../core/promql/host-labels.js";
import { VirtualClock } from "../../support/virtual-clock.js";
import { directoryOf, makeCollector, makeFrame } from "../support.js";

const S = 1_000;

let clock: VirtualClock;
let collector: Collector;
let own: OwnSeries;
let others: OwnSample[];
let written: string[];
let isBeingAsked: boolean;

beforeEach(async () => {
  clock = new VirtualClock();
  collector = makeCollector({ clock });
  others = [];
  isBeingAsked = false;
  await collector.start();
  collector.setSources([{ name: "a", reads: "a" }]);
  own = new OwnSeries({
    sink: {
      index: (cluster, source) => collector.index(cluster, source),
      accept(frame) {
        written.push(...cellsOf(frame));
        collector.accept(frame);
      },
    },
    views: () => collector.allViews(),
    answerOf: (view) => collector.answerOf(view),
    isBeingAsked: () => isBeingAsked,
    others: () => others,
    end: (names) => collector.endOwn(names),
    clock,
  });
  collector.onFrame(() => own.updateIfDue());
  written = [];
  await own.start();
});

/** "n1 up 1" */
function cellsOf({ index, count, rows, columns, values, texts }: Frame): string[] {
  return Array.from({ length: count }, (_, i) => {
    const { host = "", source = "" } = ownLabels(index.host(rows[i] as number)?.name ?? "").toObject();
    const { name, kind } = index.columnFacts(columns[i] as number);
    const value = values[i] as number;
    return `${host}${source} ${name} ${kind === "text" ? texts[value] : value}`;
  });
}

/** One document. */
function tells(...hosts: readonly string[]): void {
  const timeMs = clock.nowMs();
  const seen = hosts.map((host) => [host, timeMs] as const);
  collector.accept(makeFrame(directoryOf(collector), { timeMs, source: "a", seen }));
  collector.endDocument("a");
}

/** @returns what was written meanwhile */
async function poll(times: number, ...hosts: readonly string[]): Promise<string[]> {
  written = [];
  for (let i = 0; i < times; i++) {
    await clock.advance(15 * S);
    tells(...hosts);
  }
  return written;
}

const UP = ["n1 up 1", "n1 host_silence_seconds 0", "n2 up 1", "n2 host_silence_seconds 0"];

it("writes new values, nothing while nothing changes, and everything every 5 minutes", async () => {
  expect(await poll(1, "n1", "n2")).toEqual(UP);
  expect(await poll(19, "n1", "n2")).toEqual([]);
  expect(await poll(1, "n1", "n2")).toEqual(UP);
});

it("writes when a host falls silent, its silence every 5 minutes, and when it is back", async () => {
  await poll(1, "n1", "n2");
  // Silent after four times its TMAX of 20 s.
  expect(await poll(5, "n1")).toEqual([]);
  expect(await poll(1, "n1")).toEqual(["n2 up 0", "n2 host_silence_seconds 90"]);
  expect((await poll(20, "n1")).filter((cell) => cell.startsWith("n2"))).toEqual([
    "n2 up 0",
    "n2 host_silence_seconds 390",
  ]);
  expect(await poll(1, "n1", "n2")).toEqual(["n2 up 1", "n2 host_silence_seconds 0"]);
});

it("whether a silent host was up holds after a restart until it has been asked", async () => {
  await poll(1, "n1", "n2");
  isBeingAsked = true;
  expect(await poll(6, "n1")).toEqual(["n2 host_silence_seconds 90"]);
  isBeingAsked = false;
  expect(await poll(1, "n1")).toEqual(["n2 up 0"]);
});

describe("without frames", () => {
  it("nothing changes if a source does not answer: nobody can tell whether its hosts are up", async () => {
    await poll(1, "n1");
    written = [];
    await clock.advance(3_600 * S);
    expect(new Set(written)).toEqual(new Set(["n1 up 1", "n1 host_silence_seconds 0"]));
  });

  it("a timer notices hosts that a live source no longer hears", async () => {
    collector.setSources([{ name: "a", reads: "a", isLive: true }]);
    await poll(1, "n1");
    written = [];
    await clock.advance(79 * S);
    expect(written).toEqual([]);
    await clock.advance(S);
    expect(written).toEqual(["n1 up 0", "n1 host_silence_seconds 80"]);
  });

  it("updateSoon writes changes at once, but not within 5 s of the last check", async () => {
    const source = (value: number): OwnSample[] => [{ labels: { source: "a" }, metric: "source_up", value }];
    const change = async (value: number, waitMs: number) => {
      others = source(value);
      own.updateSoon();
      written = [];
      await clock.advance(waitMs);
      return written;
    };
    await clock.advance(7 * S);
    expect(await change(0, 0)).toEqual(["a source_up 0"]);
    expect(await change(1, 5 * S - 1)).toEqual([]);
    expect(await change(0, 1)).toEqual([]);
    expect(await change(1, 5 * S)).toEqual(["a source_up 1"]);
  });

  it("nothing is checked after the stop", async () => {
    await own.stop();
    own.updateSoon();
    others = [{ labels: { source: "a" }, metric: "source_up", value: 1 }];
    expect(await poll(2, "n1")).toEqual([]);
  });
});

it("includes values from other parts, with texts and all changes", async () => {
  const source = (value: number, error: string): OwnSample[] => [
    { labels: { source: "a" }, metric: "source_up", value },
    { labels: { source: "a" }, metric: "source_error", value: error },
  ];
  others = source(1, "");
  expect(await poll(2)).toEqual(["a source_up 1", "a source_error "]);
  others = source(0, "refused");
  expect(await poll(2)).toEqual(["a source_up 0", "a source_error refused"]);
  others = source(0, "no answer");
  expect(await poll(2)).toEqual(["a source_error no answer"]);
});

it("an assumed value is only written if there is no other", async () => {
  const source = (value: number, isAssumed: boolean): OwnSample[] => [
    { labels: { source: "a" }, metric: "source_up", value, isAssumed },
  ];
  others = source(1, true);
  expect(await poll(1)).toEqual(["a source_up 1"]);
  others = source(0, false);
  expect(await poll(1)).toEqual(["a source_up 0"]);
  others = source(1, true);
  expect(await poll(21)).toEqual([]);
  others = source(1, false);
  expect(await poll(1)).toEqual(["a source_up 1"]);
});

describe("series leave when nobody reports them any more", () => {
  const held = () => {
    const view = collector.allViews().find(({ index }) => index.name === SELF_CLUSTER);
    const rows = Array.from({ length: view?.rowCount ?? 0 }, (_, row) => row);
    return rows.filter((row) => (view?.reportedMs[row] ?? 0) > 0).map((row) => view?.index.host(row)?.name);
  };

  it("those of a removed source, at the next check", async () => {
    others = [{ labels: { source: "a" }, metric: "source_up", value: 0 }];
    await poll(1, "n1");
    expect(held()).toEqual(['{"cluster":"c","host":"n1"}', '{"source":"a"}']);
    others = [];
    await poll(1, "n1");
    expect(held()).toEqual(['{"cluster":"c","host":"n1"}']);
    others = [{ labels: { source: "a" }, metric: "source_up", value: 0 }];
    expect(await poll(1, "n1")).toEqual(["a source_up 0"]);
  });

  it("those of an expired host, at once, while others in the cluster stay", async () => {
    await poll(1, "n1", "n2");
    await poll(6, "n1");
    collector.forget((_cluster, host) => host === "n2");
    expect(held()).toEqual(['{"cluster":"c","host":"n1"}']);
    expect((await poll(10, "n1")).filter((cell) => cell.startsWith("n2"))).toEqual([]);
  });

  it("but a host that is still expected is down again at the next check", async () => {
    await poll(1, "n1", "n2");
    await poll(6, "n1");
    collector.forget((_cluster, host) => host === "n2");
    others = [{ labels: { cluster: "c", host: "n2" }, metric: "up", value: 0 }];
    expect(await poll(1, "n1")).toEqual(["n2 up 0"]);
  });

  it("without passing anything on to the next one in their row", async () => {
    await poll(1, "n1", "n2");
    await poll(6, "n1");
    collector.forget((_cluster, host) => host === "n2");
    // After the window its row is free.
    await poll(300, "n1");
    expect(await poll(1, "n1", "n3")).toEqual(expect.arrayContaining(["n3 up 1", "n3 host_silence_seconds 0"]));
    expect(held()).toEqual(['{"cluster":"c","host":"n1"}', '{"cluster":"c","host":"n3"}']);
  });
});
