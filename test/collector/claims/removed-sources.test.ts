/** Tests what happens to the clusters of sources that are removed from the configuration, in a full collector. */
import { beforeEach, describe, expect, it } from "vitest";
import { Collector } from "../../../collector/collector.js";
import { collectorSchema } from "../../../collector/config.js";
import { ChangeTracker } from "../../../collector/serve/query-port/change-tracker.js";
import type { SourceClaim } from "../../../collector/state/source-clusters.js";
import { createLogger } from "../../../core/base/log.js";
import type { TextStore } from "../../../core/base/text-store.js";
import { createFakeSummaries } from "../../support/fake-summaries.js";
import { MemoryLogFiles } from "../../support/memory-log-files.js";
import { VirtualClock } from "../../support/virtual-clock.js";
import { getIndex, makeFrame } from "../support.js";

const S = 1_000;
const HOUR = 3_600 * S;
const DAY = 24 * HOUR;

const createXmlClaim = (name: string): SourceClaim => ({ name, reads: name });
const [A, B] = [createXmlClaim("a"), createXmlClaim("b")];

let clock: VirtualClock;
let files: MemoryLogFiles;
let text: string;
let collector: Collector;
let removed: string[];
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

/** Starts a new collector on the same disk, as if the previous process had been killed. */
async function start(disk: MemoryLogFiles, ...claims: readonly SourceClaim[]): Promise<void> {
  const config = collectorSchema.parse({ limits: { clusters: 3 } });
  files = disk;
  removed = [];
  logged = [];
  collector = new Collector({ config, instance: "i", clock, logger, files, claims: store });
  collector.onExpired((cluster, host) => removed.push(`${cluster}/${host}`));
  await collector.start();
  collector.setSources(claims);
}

/** Delivers a complete document from a source. */
function deliver(source: string, cluster: string, ...hosts: readonly string[]): void {
  const timeMs = clock.nowMs();
  const cells = hosts.map((host) => [host, "load", 1.5, timeMs] as const);
  const seen = hosts.map((host) => [host, timeMs] as const);
  const frame = makeFrame(getIndex(collector, cluster), { timeMs, source, cells, seen });
  frame.whole = true;
  collector.accept(frame);
  collector.endDocument(source);
}

/** Delivers one document every 15 s. */
async function poll(
  minutes: number,
  ...reports: readonly (readonly [source: string, cluster: string, host: string])[]
) {
  for (let i = 0; i < minutes * 4; i++) {
    await clock.advance(15 * S);
    for (const [source, cluster, host] of reports) deliver(source, cluster, host);
  }
}

const listClusterNames = () => collector.views().map((view) => view.index.name);
const readHistory = (cluster: string, host: string) =>
  collector.series.history.read({ key: { cluster, host, metric: "load" }, fromMs: 0, toMs: clock.nowMs() + 1 });

describe("removing a source in a reload", () => {
  beforeEach(() => {
    deliver("a", "x", "x1", "x2");
    deliver("b", "y", "y1");
  });

  it("immediately removes its cluster and resolves its hosts' alerts", () => {
    collector.setSources([B]);
    expect(listClusterNames()).toEqual(["y"]);
    expect(removed).toEqual(["x/x1", "x/x2"]);
    expect([collector.view("x"), collector.summary("x")]).toEqual([undefined, undefined]);
    expect(collector.health().counters).toMatchObject({ leftClusters: 1, gone: 0 });
  });

  it("does not remove clusters that another source reports", () => {
    deliver("b", "x", "x2");
    collector.setSources([B]);
    expect([listClusterNames(), removed]).toEqual([["x", "y"], []]);
  });

  it("keeps the cluster's history readable, even if the cluster is added again", async () => {
    collector.setSources([B]);
    expect(await readHistory("x", "x1")).toMatchObject({ values: Float64Array.of(1.5) });
    expect(
      await collector.series.history.readMany(
        { cluster: "x", metric: "load" },
        { fromMs: 0, toMs: clock.nowMs() + 1 },
        new AbortController().signal,
      ),
    ).toHaveProperty("size", 2);
    await poll(1, ["b", "y", "y1"]);
    deliver("b", "x", "x1");
    expect(listClusterNames()).toEqual(["x", "y"]);
    expect(await readHistory("x", "x1")).toMatchObject({ values: Float64Array.of(1.5, 1.5) });
    expect(collector.summary("x")).toMatchObject({ hostsUp: 1, hostsDown: 0 });
  });

  it("frees a slot for another cluster", () => {
    getIndex(collector, "w");
    expect(collector.index("z")).toBeUndefined();
    collector.setSources([B]);
    expect(collector.index("z")).toBeDefined();
  });

  it("does not restore the source or its cluster after a restart", async () => {
    collector.setSources([B]);
    await start(files.afterKill(), B);
    expect([listClusterNames(), removed]).toEqual([["y"], []]);
    expect(await readHistory("x", "x1")).toMatchObject({ values: Float64Array.of(1.5) });
  });

  it("removes the cluster from the log once its history is older than the window", async () => {
    collector.setSources([B]);
    // Wait one hour for the window to pass, and another hour until no log segment contains the cluster's frames.
    await poll(150, ["b", "y", "y1"]);
    const log = Buffer.concat([...files.files.values()].map(({ bytes }) => bytes)).toString("latin1");
    expect(["x", "y"].map((name) => log.includes(`"name":"${name}"`))).toEqual([false, true]);
    deliver("b", "x", "x9");
    expect(collector.summary("x")).toMatchObject({ hostsUp: 1, hostsDown: 0 });
  });

  it("hides the cluster from readers, and resends it in full when it is added again", async () => {
    const tracker = new ChangeTracker(collector);
    const listChanges = (since: number | undefined) =>
      tracker
        .collectChanges(since, undefined, () => 0)
        .clusters.map(({ view, full, seenRows }) => [view.index.name, full, full ? seenRows.length : 0]);
    const first = collector.frameNumber;
    expect(listChanges(undefined)).toEqual([
      ["x", true, 2],
      ["y", true, 1],
    ]);
    collector.setSources([B]);
    expect(listChanges(first)).toEqual([["y", false, 0]]);
    const second = collector.frameNumber;
    await poll(1, ["b", "y", "y1"]);
    deliver("b", "x", "x1");
    expect(listChanges(second)).toEqual([
      ["x", true, 1],
      ["y", false, 0],
    ]);
  });

  it("removes only the summaries that the source reported", () => {
    for (const source of ["a", "b"]) {
      collector.acceptSummary(createFakeSummaries("grid", `of ${source}`, { source, timeMs: clock.nowMs() }));
    }
    collector.setSources([B]);
    expect(collector.reportedSummaries().map(({ name }) => name)).toEqual(["of b"]);
  });
});

/** Advances the clock by the given number of days, delivering one document every hour. */
async function advanceDays(
  days: number,
  ...reports: readonly (readonly [source: string, cluster: string, host: string])[]
) {
  for (let hour = 0; hour < days * 24; hour++) {
    await clock.advance(HOUR);
    for (const [source, cluster, host] of reports) deliver(source, cluster, host);
  }
}

describe("a source that is down but still configured", () => {
  it("keeps its cluster indefinitely, marked as down, across reloads and restarts", async () => {
    deliver("a", "x", "x1");
    deliver("b", "y", "y1");
    await advanceDays(10, ["b", "y", "y1"]);
    collector.setSources([A, B]);
    expect(collector.summary("x")).toMatchObject({ hostsUp: 0, hostsDown: 1 });
    await start(files.afterKill(), A, B);
    await advanceDays(10, ["b", "y", "y1"]);
    expect([listClusterNames(), removed]).toEqual([["x", "y"], []]);
    expect(collector.summary("x")).toMatchObject({ hostsUp: 0, hostsDown: 1 });
  });

  it("keeps its cluster even if the cluster list was lost", async () => {
    deliver("a", "x", "x1");
    deliver("b", "y", "y1");
    text = "";
    await start(files.afterKill(), A, B);
    await advanceDays(10, ["b", "y", "y1"]);
    expect([listClusterNames(), removed]).toEqual([["x", "y"], []]);
  });
});

describe("forget-after expiry", () => {
  it("does not expire a host early just because its gmond no longer lists it", async () => {
    deliver("a", "x", "x1", "dead");
    await advanceDays(7, ["a", "x", "x1"]);
    expect(removed).toEqual([]);
    await advanceDays(0.1, ["a", "x", "x1"]);
    expect([removed, collector.summary("x")?.hostsDown]).toEqual([["x/dead"], 0]);
  });

  it("expires a silent host that is still listed, and restores it only when it is seen again", async () => {
    deliver("a", "x", "x1", "dead");
    const diedMs = clock.nowMs();
    const deliverHostList = (seenMs: number) => {
      const timeMs = clock.nowMs();
      const seen = [["x1", timeMs] as const, ["dead", seenMs] as const];
      collector.accept(makeFrame(getIndex(collector, "x"), { timeMs, source: "a", seen }));
      collector.endDocument("a");
    };
    for (let hour = 0; hour < 8 * 24; hour++) {
      await clock.advance(HOUR);
      deliverHostList(diedMs);
    }
    expect([removed, collector.summary("x")?.hostsDown]).toEqual([["x/dead"], 0]);
    deliverHostList(clock.nowMs());
    expect(collector.summary("x")?.hostsUp).toBe(2);
  });

  it("expires a cluster and frees it for another source", async () => {
    deliver("a", "x", "x1");
    deliver("b", "z", "z1");
    await advanceDays(7, ["a", "y", "y1"], ["b", "z", "z1"]);
    expect([listClusterNames(), removed]).toEqual([["x", "z", "y"], []]);
    await advanceDays(0.1, ["a", "y", "y1"], ["b", "z", "z1"]);
    expect([listClusterNames(), removed]).toEqual([["z", "y"], ["x/x1"]]);
    expect([collector.index("x", "b")?.name, collector.index("y", "b")]).toEqual(["x", undefined]);
  });
});

describe("a source that joins an existing cluster", () => {
  it.each<[string, readonly string[], boolean]>([
    ["logs a possible cluster name clash when no hosts overlap", ["p", "q"], true],
    ["does not log a warning when a host overlaps", ["x2", "q"], false],
    ["does not log a warning when the source has no hosts", [], false],
  ])("%s", (_what, hosts, isLogged) => {
    deliver("a", "x", "x1", "x2");
    for (let i = 0; i < 3; i++) deliver("b", "x", ...hosts);
    const advice = expect.stringMatching(
      /^source b and other sources report cluster "x" with no hosts in common.*rename: \{ "x": another name \}$/,
    );
    expect(logged).toEqual(isLogged ? [advice] : []);
  });
});

describe("a cluster restored from the log", () => {
  it("is removed once the sources are configured, if its source no longer exists", async () => {
    deliver("a", "x", "x1");
    deliver("b", "y", "y1");
    await clock.advance(S);
    await start(files.afterKill(), B);
    expect([listClusterNames(), removed]).toEqual([["y"], ["x/x1"]]);
  });

  it("stays hidden while it has no hosts, until a source reports it", async () => {
    deliver("a", "x");
    deliver("b", "y", "y1");
    await start(files.afterKill(), A, B);
    expect(listClusterNames()).toEqual(["y"]);
    deliver("a", "x", "x1");
    expect(listClusterNames().sort()).toEqual(["x", "y"]);
  });
});

it("keeps a restored cluster if the collector's sources are never set", async () => {
  deliver("a", "x", "x1");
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
