import { beforeEach, describe, expect, it } from "vitest";
import { type SourceClaim, SourceClusters, toSummaryKey } from "../../../collector/state/source-clusters.js";
import { createRateLimitedLog, silentLogger } from "../../../core/base/log.js";
import { VirtualClock } from "../../support/virtual-clock.js";

const HOUR = 3_600_000;
const DAY = 24 * HOUR;
const WEEK = 7 * DAY;

const createXmlClaim = (name: string, reads = `address of ${name}`): SourceClaim => ({ name, reads });
const createNamedClaim = (name: string, ...clusters: readonly string[]): SourceClaim => ({
  ...createXmlClaim(name),
  clusters,
});
const createChannelClaim = (name: string, cluster: string): SourceClaim => ({
  ...createNamedClaim(name, cluster),
  isLive: true,
});

let clock: VirtualClock;
let text: string;
let saves: number;
let isDiskFull: boolean;
let dropped: string[];
let list: SourceClusters;

beforeEach(() => {
  clock = new VirtualClock(1_700_000_000_000);
  text = "";
  saves = 0;
  isDiskFull = false;
  restart();
});

/** Simulates a restart that loads the cluster list stored by the previous process. */
function restart(...claims: readonly SourceClaim[]): void {
  dropped = [];
  const store = {
    load: () => text,
    save(next: string) {
      if (isDiskFull) throw new Error("disk full");
      text = next;
      saves++;
    },
  };
  const log = createRateLimitedLog(silentLogger, clock);
  list = new SourceClusters({ store, forgetAfterMs: WEEK, clock, log, drop: (cluster) => dropped.push(cluster) });
  if (claims.length > 0) list.replace(claims);
}

/** Creates a claim for exporters that cover only some hosts. */
const createPartialClaim = (name: string, cluster: string): SourceClaim => ({
  ...createChannelClaim(name, cluster),
  isPartial: true,
});

/** Delivers a complete document from the source. */
function deliver(source: string, ...clusters: readonly string[]): void {
  for (const cluster of clusters) list.recordListing(source, cluster);
  list.endDocument(source);
}

/** Advances the clock, delivering documents from the sources at least every six hours and once at the end. */
async function advance(ms: number, reports: Record<string, readonly string[]>): Promise<void> {
  for (let remainingMs = ms; remainingMs > 0; remainingMs -= 6 * HOUR) {
    await clock.advance(Math.min(remainingMs, 6 * HOUR));
    for (const [source, clusters] of Object.entries(reports)) deliver(source, ...clusters);
  }
}

describe("a cluster reported by a source", () => {
  beforeEach(() => {
    list.replace([createXmlClaim("a"), createXmlClaim("b")]);
    deliver("a", "x");
    deliver("b", "y");
  });

  it.each<[string, () => void, string, string, boolean]>([
    ["is rejected if it belongs to another source", () => {}, "b", "x", true],
    ["is accepted if it belongs to that source", () => {}, "b", "y", false],
    ["is accepted if it is unclaimed", () => {}, "b", "new", false],
    ["is rejected if another source added it first", () => deliver("a", "new"), "b", "new", true],
    [
      "is still rejected after a restart",
      () => [list.save(), restart(createXmlClaim("a"), createXmlClaim("b"))],
      "b",
      "x",
      true,
    ],
    ["is accepted once its owning source is removed", () => list.replace([createXmlClaim("b")]), "b", "x", false],
    [
      "is rejected if it belongs to a channel that has not received data yet",
      () => list.replace([createXmlClaim("b"), createChannelClaim("c", "x")]),
      "b",
      "x",
      true,
    ],
    [
      "is accepted if it is configured for that source",
      () => list.replace([createXmlClaim("a"), createNamedClaim("b", "x")]),
      "b",
      "x",
      false,
    ],
    [
      "is accepted in a new source's first document",
      () => list.replace([createXmlClaim("a"), createXmlClaim("b"), createXmlClaim("c")]),
      "c",
      "x",
      false,
    ],
    [
      "is accepted after the source's address changes",
      () => list.replace([createXmlClaim("a"), createXmlClaim("b", "new")]),
      "b",
      "x",
      false,
    ],
    [
      "is rejected in a new source's second document",
      () => [list.replace([createXmlClaim("a"), createXmlClaim("c")]), deliver("c", "z")],
      "c",
      "x",
      true,
    ],
    [
      "is accepted if the source's only earlier document was empty",
      () => [list.replace([createXmlClaim("a"), createXmlClaim("c")]), deliver("c")],
      "c",
      "x",
      false,
    ],
    [
      "is accepted if the source's only earlier document was incomplete",
      () => [list.replace([createXmlClaim("a"), createXmlClaim("c")]), list.recordListing("c", "z")],
      "c",
      "x",
      false,
    ],
    ["is accepted if another source owns only its summary", () => deliver("a", toSummaryKey("new")), "b", "new", false],
    [
      "is rejected as a summary if another source owns that summary",
      () => deliver("a", toSummaryKey("new")),
      "b",
      toSummaryKey("new"),
      true,
    ],
  ])("%s", (_what, act, source, cluster, expected) => {
    act();
    expect([list.rejects(source, cluster), list.rejected]).toEqual([expected, expected ? 1 : 0]);
  });

  it("is listed in the document's report when it is rejected", () => {
    list.rejects("b", "x");
    expect(list.endDocument("b")).toContain('reports cluster "x", which belongs to source a: rejected');
    expect(list.endDocument("b")).toBeUndefined();
  });
});

describe("a cluster that appears in the first documents of two sources", () => {
  const findShared = (...claims: readonly SourceClaim[]) => {
    list.replace(claims);
    deliver("a", "x");
    deliver("b", "y", "x");
    return list.describeSharedClusters();
  };

  it("is reported with the names of both sources", () => {
    expect(findShared(createXmlClaim("a"), createXmlClaim("b"))).toEqual([
      expect.stringMatching(/^cluster "x" is reported by the sources a and b,/),
    ]);
    expect(findShared(createXmlClaim("a"), createNamedClaim("b", "x", "y"))).toHaveLength(1);
  });

  it.each<[string, SourceClaim, SourceClaim]>([
    ["it is configured for both sources", createNamedClaim("a", "x"), createNamedClaim("b", "x", "y")],
    ["one source listens to its channel", createChannelClaim("a", "x"), createXmlClaim("b")],
    ["one source scrapes exporters on some of its hosts", createPartialClaim("a", "x"), createXmlClaim("b")],
  ])("is not reported if %s", (_what, a, b) => {
    expect(findShared(a, b)).toEqual([]);
  });
});

describe("a cluster", () => {
  beforeEach(() => {
    list.replace([createXmlClaim("a"), createXmlClaim("b")]);
    deliver("a", "x", "both");
    deliver("b", "y", "both");
  });

  it.each<[string, () => void, readonly string[]]>([
    ["is dropped when its last source is removed", () => list.replace([createXmlClaim("b")]), ["x"]],
    ["is dropped after a restart without its source", () => [list.save(), restart(createXmlClaim("b"))], ["x"]],
    [
      "is kept when its source is renamed",
      () => list.replace([createXmlClaim("c", "address of a"), createXmlClaim("b")]),
      [],
    ],
    [
      "is kept when its source's address changes",
      () => list.replace([createXmlClaim("a", "new"), createXmlClaim("b")]),
      [],
    ],
    [
      "is dropped when its source's new address does not list it",
      () => [list.replace([createXmlClaim("a", "new"), createXmlClaim("b")]), deliver("a", "z")],
      ["x"],
    ],
    ["is kept when its source stops listing it", () => deliver("a", "both"), []],
  ])("%s", (_what, act, expected) => {
    act();
    expect(dropped).toEqual(expected);
  });
});

describe("an entry that sources no longer list", () => {
  const isForgotten = (lastMs: number, cluster = "x") => lastMs < list.getForgetCutoffMs(cluster);
  let lastMs: number;
  beforeEach(() => {
    list.replace([createXmlClaim("a"), createXmlClaim("b")]);
    deliver("a", "x");
    deliver("b", "y");
    lastMs = clock.nowMs();
  });

  it("is forgotten once it has been missing from responses for the forget-after period", async () => {
    await advance(WEEK, { a: [], b: ["y"] });
    expect(isForgotten(lastMs)).toBe(false);
    await advance(1, { a: [], b: ["y"] });
    expect(isForgotten(lastMs)).toBe(true);
  });

  it("is kept while its source is failing, and for a full forget-after period after the outage", async () => {
    await advance(3 * WEEK, { b: ["y"] });
    expect(isForgotten(lastMs)).toBe(false);
    deliver("a");
    await advance(WEEK - 1, { a: [], b: ["y"] });
    expect(isForgotten(lastMs)).toBe(false);
    await advance(1, { a: [], b: ["y"] });
    expect(isForgotten(lastMs)).toBe(true);
  });

  it("is kept while another source of the cluster is failing", async () => {
    list.replace([createXmlClaim("a"), createXmlClaim("b"), createNamedClaim("twin", "x")]);
    await advance(2 * WEEK, { a: [], b: ["y"] });
    expect(isForgotten(lastMs)).toBe(false);
  });

  it("is forgotten on schedule regardless of restarts", async () => {
    for (let day = 0; day < 8; day++) {
      await advance(DAY, { a: [], b: ["y"] });
      list.save();
      restart(createXmlClaim("a"), createXmlClaim("b"));
    }
    expect(isForgotten(lastMs)).toBe(true);
  });

  it("is forgotten after all sources have responded for the forget-after period if its cluster has no owner", async () => {
    await advance(WEEK + 1, { a: ["x"] });
    expect(isForgotten(lastMs, "nobody's")).toBe(false);
    deliver("b", "y");
    await advance(WEEK, { a: ["x"], b: ["y"] });
    expect(isForgotten(lastMs, "nobody's")).toBe(true);
  });

  it("is forgotten once its channel has received other traffic for the forget-after period", async () => {
    list.replace([createChannelClaim("live", "x")]);
    for (let day = 0; day <= 8 * 4; day++) {
      await clock.advance(6 * HOUR);
      list.recordListing("live", "x");
    }
    expect(isForgotten(lastMs)).toBe(true);
  });

  it("is kept if there are no sources", () => {
    restart();
    expect(isForgotten(0)).toBe(false);
  });

  it("is not forgotten because of a temporarily wrong local clock", async () => {
    clock.jumpWall(30 * DAY);
    deliver("a", "x");
    clock.jumpWall(-30 * DAY);
    deliver("a", "x");
    expect(isForgotten(lastMs)).toBe(false);
  });
});

it("an expired cluster becomes unclaimed unless it is configured", () => {
  list.replace([createXmlClaim("a"), createXmlClaim("b"), createNamedClaim("c", "y")]);
  deliver("a", "x", "y");
  deliver("b", "z");
  for (const cluster of ["x", "y"]) list.forget(cluster);
  expect([list.rejects("b", "x"), list.rejects("b", "y")]).toEqual([false, true]);
});

describe("joining a cluster", () => {
  it("a source joins an existing cluster exactly once, on its first frame", () => {
    list.replace([createXmlClaim("a"), createXmlClaim("b")]);
    const joined = [
      list.recordListing("a", "x"),
      list.endDocument("a"),
      list.recordListing("b", "x"),
      list.recordListing("b", "x"),
    ];
    expect(joined).toEqual([false, undefined, true, false]);
  });
});

describe("the cluster list", () => {
  it("is saved on every change, and hourly to update the last-response timestamps", async () => {
    list.replace([createXmlClaim("a")]);
    deliver("a", "x");
    list.save();
    deliver("a", "x");
    list.save();
    expect(saves).toBe(1);
    await clock.advance(HOUR);
    list.save();
    expect([saves, JSON.parse(text)["a"].clusters]).toEqual([2, ["x"]]);
  });

  it("is written later if the write fails", () => {
    isDiskFull = true;
    list.replace([createXmlClaim("a")]);
    list.save();
    isDiskFull = false;
    list.save();
    expect(saves).toBe(1);
  });

  it.each(["", "junk", "null", "[]", '{"a":{"reads":"address of a","clusters":"x"}}'])(
    "is rebuilt if it contains %j",
    (written) => {
      text = written;
      restart(createXmlClaim("a"), createXmlClaim("b"));
      deliver("a", "x");
      expect(list.rejects("b", "x")).toBe(false);
      deliver("b", "y");
      expect(list.rejects("b", "x")).toBe(true);
    },
  );
});

describe("reachability of a cluster's sources", () => {
  const MINUTE = 60_000;
  const getResponseAge = (...claims: readonly SourceClaim[]) => {
    restart(...claims);
    deliver("gmond", "a");
    clock.skip(10 * MINUTE);
    const nowMs = clock.nowMs();
    const { answeredMs, silentSources } = list.getReachability("a", nowMs, nowMs - MINUTE);
    return [answeredMs && (nowMs - answeredMs) / MINUTE, silentSources];
  };

  it.each([
    ["a gmond whose frames are newer than the stored list", [createXmlClaim("gmond")], 1, undefined],
    ["an infrequently polled gmond", [{ ...createXmlClaim("gmond"), everyMs: 5 * MINUTE }], 1, undefined],
    ["a channel", [createChannelClaim("live", "a")], undefined, undefined],
    ["exporters alone", [createPartialClaim("nodes", "a")], undefined, undefined],
    [
      "exporters alongside a failing gmond (hosts without an exporter must not appear dead)",
      [createXmlClaim("gmond"), createPartialClaim("nodes", "a")],
      10,
      ["gmond"],
    ],
    [
      "exporters alongside a channel",
      [createChannelClaim("live", "a"), createPartialClaim("nodes", "a")],
      undefined,
      undefined,
    ],
  ])("computes reachability for %s", (_what, claims, minutes, silent) => {
    expect(getResponseAge(...claims)).toEqual([minutes, silent]);
  });

  it("relies on the exporters if the cluster's gmond has never responded", () => {
    restart({ ...createXmlClaim("gmond"), clusters: ["a"] }, createPartialClaim("nodes", "a"));
    expect(list.getReachability("a", clock.nowMs(), clock.nowMs())).toEqual({});
  });

  it.each([
    [79, 15, undefined],
    [80, 15, ["a", "b"]],
    [1_199, 300, undefined],
    [1_200, 300, ["a", "b"]],
  ])(
    "checks for silence %d s after the last response when sources are polled every %d s",
    (ageS, intervalS, silent) => {
      const [a, b] = [createXmlClaim("a"), createXmlClaim("b")].map((claim) => ({
        ...claim,
        clusters: ["x"],
        everyMs: intervalS * 1_000,
      }));
      restart(a as SourceClaim, b as SourceClaim);
      deliver("a", "x");
      clock.skip(ageS * 1_000);
      expect(list.getReachability("x", clock.nowMs(), 0).silentSources).toEqual(silent);
      deliver("b", "x");
      expect(list.getReachability("x", clock.nowMs(), 0)).toEqual({ answeredMs: clock.nowMs() });
    },
  );
});
