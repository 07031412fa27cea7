/** Clusters of sources that are removed from the configuration, in a whole collector. */
import { beforeEach, describe, expect, it } from "vitest";
import { Collector } from "../../../collector/collector.js";
import { collectorSchema } from "../../../collector/config.js";
import { ChangeTracker } from "../../../collector/serve/query-port/change-tracker.js";
import type { SourceClaim } from "../../../collector/state/source-clusters.js";
import { createLogger } from "../../../core/base/log.js";
import type { TextStore } from "../../../core/base/text-store.js";
import { madeSummaries } from "../../support/fake-summaries.js";
import { MemoryLogFiles } from "../../support/memory-log-files.js";
import { VirtualClock } from "../../support/virtual-clock.js";
import { directoryOf, makeFrame } from "../support.js";

const S = 1_000;
const HOUR = 3_600 * S;
const DAY = 24 * HOUR;

const xml = (name: string): SourceClaim => ({ name, reads: name });
const [A, B] = [xml("a"), xml("b")];

let clock: VirtualClock;
let files: MemoryLogFiles;
let text: string;
let collector: Collector;
let gone: string[];
let logged: string[];

const logger = createLogger("test", "warn", { write: (line: string) => void logged.push(JSON.parse(line).msg) });
const store: TextStore = {
  load: () => text,
  save(next) {
    text = next;
  },
};

beforeEach(async () => {
  clock = new VirtualClock();
  files = new MemoryLogFiles();
  text = "";
  await start(files, A, B);
});

/** Starts the next process on the same disk; the previous one was killed. */
async function start(on: MemoryLogFiles, ...claims: readonly SourceClaim[]): Promise<void> {
  const config = collectorSchema.parse({ limits: { clusters: 3 } });
  files = on;
  gone = [];
  logged = [];
  collector = new Collector({ config, instance: "i", clock, logger, files, claims: store });
  collector.onExpired((cluster, host) => gone.push(`${cluster}/${host}`));
  await collector.start();
  collector.setSources(claims);
}

/** A complete document from a source. */
function tells(source: string, cluster: string, ...hosts: readonly string[]): void {
  const timeMs = clock.nowMs();
  const cells = hosts.map((host) => [host, "load", 1.5, timeMs] as const);
  const seen = hosts.map((host) => [host, timeMs] as const);
  const frame = makeFrame(directoryOf(collector, cluster), { timeMs, source, cells, seen });
  frame.whole = true;
  collector.accept(frame);
  collector.endDocument(source);
}

/** One document every 15 s. */
async function poll(
  minutes: number,
  ...reports: readonly (readonly [source: string, cluster: string, host: string])[]
) {
  for (let i = 0; i < minutes * 4; i++) {
    await clock.advance(15 * S);
    for (const [source, cluster, host] of reports) tells(source, cluster, host);
  }
}

const names = () => collector.views().map((view) => view.index.name);
const history = (cluster: string, host: string) =>
  collector.series.history.read({ key: { cluster, host, metric: "load" }, fromMs: 0, toMs: clock.nowMs() + 1 });

describe("a source that is removed by a reload", () => {
  beforeEach(() => {
    tells("a", "x", "x1", "x2");
    tells("b", "y", "y1");
  });

  it("takes its cluster with it at once, which ends the alerts of its hosts", () => {
    collector.setSources([B]);
    expect(names()).toEqual(["y"]);
    expect(gone).toEqual(["x/x1", "x/x2"]);
    expect([collector.view("x"), collector.summary("x")]).toEqual([undefined, undefined]);
    expect(collector.health().counters).toMatchObject({ leftClusters: 1, gone: 0 });
  });

  it("leaves clusters that another source reports", () => {
    tells("b", "x", "x2");
    collector.setSources([B]);
    expect([names(), gone]).toEqual([["x", "y"], []]);
  });

  it("leaves the history of its cluster readable, even after the cluster has returned", async () => {
    collector.setSources([B]);
    expect(await history("x", "x1")).toMatchObject({ values: Float64Array.of(1.5) });
    expect(
      await collector.series.history.readMany(
        { cluster: "x", metric: "load" },
        { fromMs: 0, toMs: clock.nowMs() + 1 },
        new AbortController().signal,
      ),
    ).toHaveProperty("size", 2);
    await poll(1, ["b", "y", "y1"]);
    tells("b", "x", "x1");
    expect(names()).toEqual(["x", "y"]);
    expect(await history("x", "x1")).toMatchObject({ values: Float64Array.of(1.5, 1.5) });
    expect(collector.summary("x")).toMatchObject({ hostsUp: 1, hostsDown: 0 });
  });

  it("makes room for another cluster", () => {
    directoryOf(collector, "w");
    expect(collector.index("z")).toBeUndefined();
    collector.setSources([B]);
    expect(collector.index("z")).toBeDefined();
  });

  it("does not return after a restart, nor does its cluster", async () => {
    collector.setSources([B]);
    await start(files.afterKill(), B);
    expect([names(), gone]).toEqual([["y"], []]);
    expect(await history("x", "x1")).toMatchObject({ values: Float64Array.of(1.5) });
  });

  it("is also removed from the log when its history is older than the window", async () => {
    collector.setSources([B]);
    // An hour in the window, and another until no segment has its frames.
    await poll(150, ["b", "y", "y1"]);
    const log = Buffer.concat([...files.files.values()].map(({ bytes }) => bytes)).toString("latin1");
    expect(["x", "y"].map((name) => log.includes(`"name":"${name}"`))).toEqual([false, true]);
    tells("b", "x", "x9");
    expect(collector.summary("x")).toMatchObject({ hostsUp: 1, hostsDown: 0 });
  });

  it("disappears for readers of its cluster, who get the whole cluster when it returns", async () => {
    const tracker = new ChangeTracker(collector);
    const reports = (since: number | undefined) =>
      tracker
        .changes(since, undefined, () => 0)
        .clusters.map(({ view, full, seenRows }) => [view.index.name, full, full ? seenRows.length : 0]);
    const first = collector.frameNumber;
    expect(reports(undefined)).toEqual([
      ["x", true, 2],
      ["y", true, 1],
    ]);
    collector.setSources([B]);
    expect(reports(first)).toEqual([["y", false, 0]]);
    const second = collector.frameNumber;
    await poll(1, ["b", "y", "y1"]);
    tells("b", "x", "x1");
    expect(reports(second)).toEqual([
      ["x", true, 1],
      ["y", false, 0],
    ]);
  });

  it("takes the summaries that it reported with it, but no others", () => {
    for (const source of ["a", "b"]) {
      collector.acceptSummary(madeSummaries("grid", `of ${source}`, { source, timeMs: clock.nowMs() }));
    }
    collector.setSources([B]);
    expect(collector.reportedSummaries().map(({ name }) => name)).toEqual(["of b"]);
  });
});

/** One document every hour. */
async function goOn(days: number, ...reports: readonly (readonly [source: string, cluster: string, host: string])[]) {
  for (let hour = 0; hour < days * 24; hour++) {
    await clock.advance(HOUR);
    for (const [source, cluster, host] of reports) tells(source, cluster, host);
  }
}

describe("a source that is merely down", () => {
  it("keeps its cluster, shown as down, through a reload, a restart and any length of time", async () => {
    tells("a", "x", "x1");
    tells("b", "y", "y1");
    await goOn(10, ["b", "y", "y1"]);
    collector.setSources([A, B]);
    expect(collector.summary("x")).toMatchObject({ hostsUp: 0, hostsDown: 1 });
    await start(files.afterKill(), A, B);
    await goOn(10, ["b", "y", "y1"]);
    expect([names(), gone]).toEqual([["x", "y"], []]);
    expect(collector.summary("x")).toMatchObject({ hostsUp: 0, hostsDown: 1 });
  });

  it("keeps it even if the list of clusters was lost", async () => {
    tells("a", "x", "x1");
    tells("b", "y", "y1");
    text = "";
    await start(files.afterKill(), A, B);
    await goOn(10, ["b", "y", "y1"]);
    expect([names(), gone]).toEqual([["x", "y"], []]);
  });
});

describe("what a source has stopped listing expires after forget-after", () => {
  it("a host, but not earlier, for example if a restarted gmond has forgotten its dead hosts", async () => {
    tells("a", "x", "x1", "dead");
    await goOn(7, ["a", "x", "x1"]);
    expect(gone).toEqual([]);
    await goOn(0.1, ["a", "x", "x1"]);
    expect([gone, collector.summary("x")?.hostsDown]).toEqual([["x/dead"], 0]);
  });

  it("a silent host that is still listed, which returns only when it is seen again", async () => {
    tells("a", "x", "x1", "dead");
    const diedMs = clock.nowMs();
    const lists = (seenMs: number) => {
      const timeMs = clock.nowMs();
      const seen = [["x1", timeMs] as const, ["dead", seenMs] as const];
      collector.accept(makeFrame(directoryOf(collector, "x"), { timeMs, source: "a", seen }));
      collector.endDocument("a");
    };
    for (let hour = 0; hour < 8 * 24; hour++) {
      await clock.advance(HOUR);
      lists(diedMs);
    }
    expect([gone, collector.summary("x")?.hostsDown]).toEqual([["x/dead"], 0]);
    lists(clock.nowMs());
    expect(collector.summary("x")?.hostsUp).toBe(2);
  });

  it("a cluster, which is then free for another source", async () => {
    tells("a", "x", "x1");
    tells("b", "z", "z1");
    await goOn(7, ["a", "y", "y1"], ["b", "z", "z1"]);
    expect([names(), gone]).toEqual([["x", "z", "y"], []]);
    await goOn(0.1, ["a", "y", "y1"], ["b", "z", "z1"]);
    expect([names(), gone]).toEqual([["z", "y"], ["x/x1"]]);
    expect([collector.index("x", "b")?.name, collector.index("y", "b")]).toEqual(["x", undefined]);
  });
});

describe("a source that joins a cluster", () => {
  it.each<[string, readonly string[], boolean]>([
    ["with none of its hosts is logged: they may be two clusters with the same name", ["p", "q"], true],
    ["with one of its hosts is not", ["x2", "q"], false],
    ["without hosts is not", [], false],
  ])("%s", (_what, hosts, isLogged) => {
    tells("a", "x", "x1", "x2");
    for (let i = 0; i < 3; i++) tells("b", "x", ...hosts);
    const advice = expect.stringMatching(/^source b lists none of the hosts.*rename: \{ "x": another name \}$/);
    expect(logged).toEqual(isLogged ? [advice] : []);
  });
});

describe("a cluster restored from the log", () => {
  it("leaves when the sources are known, if its own is gone", async () => {
    tells("a", "x", "x1");
    tells("b", "y", "y1");
    await clock.advance(S);
    await start(files.afterKill(), B);
    expect([names(), gone]).toEqual([["y"], ["x/x1"]]);
  });

  it("without hosts appears only when a source lists it", async () => {
    tells("a", "x");
    tells("b", "y", "y1");
    await start(files.afterKill(), A, B);
    expect(names()).toEqual(["y"]);
    tells("a", "x", "x1");
    expect(names().sort()).toEqual(["x", "y"]);
  });
});

it("a collector that is not told its sources keeps all clusters", async () => {
  tells("a", "x", "x1");
  const next = new Collector({
    config: collectorSchema.parse({}),
    instance: "i",
    clock,
    logger,
    files: files.afterKill(),
  });
  await next.start();
  await clock.advance(8 * DAY);
  expect(next.views().map((view) => view.index.name)).toEqual(["x"]);
});
