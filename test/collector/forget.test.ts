/** Tests forgetting decommissioned hosts, in a full collector. */
import { beforeEach, expect, test } from "vitest";
import { Collector } from "../../collector/collector.js";
import { collectorSchema } from "../../collector/config.js";
import type { ForgetResult } from "../../collector/ingest/expiry.js";
import { silentLogger } from "../../core/base/log.js";
import type { TextStore } from "../../core/base/text-store.js";
import { MemoryLogFiles } from "../support/memory-log-files.js";
import { VirtualClock } from "../support/virtual-clock.js";
import { getIndex, makeFrame } from "./support.js";

const S = 1_000;

let clock: VirtualClock;
let files: MemoryLogFiles;
let text: string;
let isDiskFull: boolean;
let collector: Collector;
let removed: string[];

const forgotten: TextStore = {
  load: () => text,
  save(next) {
    if (isDiskFull) throw new Error("disk full");
    text = next;
  },
};

/** Starts a new collector on the same disk, as if the previous process had been killed. */
async function start(disk: MemoryLogFiles): Promise<void> {
  files = disk;
  removed = [];
  const config = collectorSchema.parse({});
  collector = new Collector({ config, instance: "i", clock, logger: silentLogger, files, forgotten });
  collector.onExpired((cluster, host) => removed.push(`${cluster}/${host}`));
  await collector.start();
  collector.setSources([{ name: "a", reads: "a" }]);
}

/** Delivers a document from a gmond with DMAX 0, which lists each host forever with the time it was last seen. */
function listHosts(cluster: string, lastSeenMs: Readonly<Record<string, number>>): void {
  const seen = Object.entries(lastSeenMs);
  const cells = seen.map(([host, timeMs]) => [host, "load", 1, timeMs] as const);
  collector.accept(makeFrame(getIndex(collector, cluster), { timeMs: clock.nowMs(), source: "a", seen, cells }));
  collector.endDocument("a");
}

const getHostNames = () =>
  collector.views().flatMap(({ index, reportedMs, rowCount }) =>
    Array.from({ length: rowCount }, (_, row) => row)
      .filter((row) => (reportedMs[row] as number) > 0)
      .map((row) => `${index.name}/${index.host(row)?.name}`),
  );

const forget = (...names: readonly string[]): ForgetResult =>
  collector.forget((cluster, host) => names.includes(`${cluster}/${host}`));

let startMs: number;

/** Two hosts have died, two are up. */
beforeEach(async () => {
  clock = new VirtualClock();
  startMs = clock.nowMs();
  text = "";
  isDiskFull = false;
  await start(new MemoryLogFiles());
  listHosts("x", { x1: startMs, x2: startMs });
  listHosts("y", { y1: startMs, y2: startMs });
  await clock.advance(600 * S);
  listAll();
});

function listAll(): void {
  listHosts("x", { x1: clock.nowMs(), x2: startMs });
  listHosts("y", { y1: clock.nowMs(), y2: startMs });
}

test("a preview lists the hosts that would be forgotten without removing them", () => {
  const isNamed = (_cluster: string, host: string) => host.startsWith("x");
  const preview = collector.forget(isNamed, true);
  expect([getHostNames().length, removed, text]).toEqual([4, [], ""]);
  expect(collector.forget(isNamed)).toEqual(preview);
  expect(preview.forgotten).toEqual([{ cluster: "x", host: "x2" }]);
});

test("removes silent hosts and resolves their alerts, but keeps live hosts", () => {
  expect(forget("x/x1", "x/x2", "y/y2")).toEqual({
    forgotten: [
      { cluster: "x", host: "x2" },
      { cluster: "y", host: "y2" },
    ],
    up: [{ cluster: "x", host: "x1" }],
  });
  expect([getHostNames(), removed]).toEqual([
    ["x/x1", "y/y1"],
    ["x/x2", "y/y2"],
  ]);
  expect(forget("x/x2")).toEqual({ forgotten: [], up: [] });
});

test("does not restore a forgotten host that a gmond still lists, even after a restart", async () => {
  forget("x/x2");
  for (let i = 0; i < 3; i++) {
    await clock.advance(15 * S);
    // gmond reports ages in whole seconds.
    listHosts("x", { x1: clock.nowMs(), x2: startMs + i * S });
    expect(getHostNames()).toEqual(["x/x1", "y/y1", "y/y2"]);
  }
  await start(files.afterKill());
  expect(getHostNames()).toEqual(["x/x1", "y/y1", "y/y2"]);
  listAll();
  expect(getHostNames()).toEqual(["x/x1", "y/y1", "y/y2"]);
  // The host also stays forgotten if the frame log is lost.
  await start(new MemoryLogFiles());
  listAll();
  expect(getHostNames()).toEqual(["x/x1", "y/y1", "y/y2"]);
});

test("restores a host that reports again, and keeps it while its gmond lists it", async () => {
  forget("x/x2", "y/y2");
  await clock.advance(15 * S);
  const returnedMs = clock.nowMs();
  listHosts("x", { x1: returnedMs, x2: returnedMs });
  expect(getHostNames()).toEqual(["x/x1", "x/x2", "y/y1"]);
  await clock.advance(600 * S);
  listHosts("x", { x1: clock.nowMs(), x2: returnedMs });
  expect(getHostNames()).toEqual(["x/x1", "x/x2", "y/y1"]);
  await start(files.afterKill());
  expect(getHostNames()).toEqual(["x/x1", "x/x2", "y/y1"]);
});

test("does not remove any hosts when the list of forgotten hosts cannot be saved", () => {
  isDiskFull = true;
  expect(() => forget("x/x2", "y/y2")).toThrow("disk full");
  expect([getHostNames(), removed]).toEqual([["x/x1", "x/x2", "y/y1", "y/y2"], []]);
});

test("does not remove any hosts when the list is invalid", async () => {
  forget("x/x2");
  text = '{"x":["x2"]}';
  await start(new MemoryLogFiles());
  listAll();
  expect(getHostNames()).toEqual(["x/x1", "x/x2", "y/y1", "y/y2"]);
});
