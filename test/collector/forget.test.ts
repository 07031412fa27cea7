/** Forgetting hosts that are out of service, in a whole collector. */
import { beforeEach, expect, test } from "vitest";
import { Collector } from "../../collector/collector.js";
import { collectorSchema } from "../../collector/config.js";
import type { ForgetResult } from "../../collector/ingest/expiry.js";
import { silentLogger } from "../../core/base/log.js";
import type { TextStore } from "../../core/base/text-store.js";
import { MemoryLogFiles } from "../support/memory-log-files.js";
import { VirtualClock } from "../support/virtual-clock.js";
import { directoryOf, makeFrame } from "./support.js";

const S = 1_000;

let clock: VirtualClock;
let files: MemoryLogFiles;
let text: string;
let isDiskFull: boolean;
let collector: Collector;
let gone: string[];

const forgotten: TextStore = {
  load: () => text,
  save(next) {
    if (isDiskFull) throw new Error("disk full");
    text = next;
  },
};

/** Starts the next process on the same disk; the previous one was killed. */
async function start(on: MemoryLogFiles): Promise<void> {
  files = on;
  gone = [];
  const config = collectorSchema.parse({});
  collector = new Collector({ config, instance: "i", clock, logger: silentLogger, files, forgotten });
  collector.onExpired((cluster, host) => gone.push(`${cluster}/${host}`));
  await collector.start();
  collector.setSources([{ name: "a", reads: "a" }]);
}

/** A gmond with DMAX 0 lists each host forever, with the time at which it was last seen. */
function lists(cluster: string, lastHeardMs: Readonly<Record<string, number>>): void {
  const seen = Object.entries(lastHeardMs);
  const cells = seen.map(([host, timeMs]) => [host, "load", 1, timeMs] as const);
  collector.accept(makeFrame(directoryOf(collector, cluster), { timeMs: clock.nowMs(), source: "a", seen, cells }));
  collector.endDocument("a");
}

const hosts = () =>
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
  lists("x", { x1: startMs, x2: startMs });
  lists("y", { y1: startMs, y2: startMs });
  await clock.advance(600 * S);
  listAll();
});

function listAll(): void {
  lists("x", { x1: clock.nowMs(), x2: startMs });
  lists("y", { y1: clock.nowMs(), y2: startMs });
}

test("a preview names the same hosts and changes nothing", () => {
  const isNamed = (_cluster: string, host: string) => host.startsWith("x");
  const preview = collector.forget(isNamed, true);
  expect([hosts().length, gone, text]).toEqual([4, [], ""]);
  expect(collector.forget(isNamed)).toEqual(preview);
  expect(preview.forgotten).toEqual([{ cluster: "x", host: "x2" }]);
});

test("silent hosts leave, which ends their alerts; those that are up stay", () => {
  expect(forget("x/x1", "x/x2", "y/y2")).toEqual({
    forgotten: [
      { cluster: "x", host: "x2" },
      { cluster: "y", host: "y2" },
    ],
    up: [{ cluster: "x", host: "x1" }],
  });
  expect([hosts(), gone]).toEqual([
    ["x/x1", "y/y1"],
    ["x/x2", "y/y2"],
  ]);
  expect(forget("x/x2")).toEqual({ forgotten: [], up: [] });
});

test("a gmond that still lists a forgotten host does not bring it back, not even after a restart", async () => {
  forget("x/x2");
  for (let i = 0; i < 3; i++) {
    await clock.advance(15 * S);
    // Ages are whole seconds.
    lists("x", { x1: clock.nowMs(), x2: startMs + i * S });
    expect(hosts()).toEqual(["x/x1", "y/y1", "y/y2"]);
  }
  await start(files.afterKill());
  expect(hosts()).toEqual(["x/x1", "y/y1", "y/y2"]);
  listAll();
  expect(hosts()).toEqual(["x/x1", "y/y1", "y/y2"]);
  // The same if the frame log was lost.
  await start(new MemoryLogFiles());
  listAll();
  expect(hosts()).toEqual(["x/x1", "y/y1", "y/y2"]);
});

test("a host that reports again returns, and stays while its gmond lists it", async () => {
  forget("x/x2", "y/y2");
  await clock.advance(15 * S);
  const backMs = clock.nowMs();
  lists("x", { x1: backMs, x2: backMs });
  expect(hosts()).toEqual(["x/x1", "x/x2", "y/y1"]);
  await clock.advance(600 * S);
  lists("x", { x1: clock.nowMs(), x2: backMs });
  expect(hosts()).toEqual(["x/x1", "x/x2", "y/y1"]);
  await start(files.afterKill());
  expect(hosts()).toEqual(["x/x1", "x/x2", "y/y1"]);
});

test("nothing changes if the list cannot be stored", () => {
  isDiskFull = true;
  expect(() => forget("x/x2", "y/y2")).toThrow("disk full");
  expect([hosts(), gone]).toEqual([["x/x1", "x/x2", "y/y1", "y/y2"], []]);
});

test("an invalid list forgets nobody", async () => {
  forget("x/x2");
  text = '{"x":["x2"]}';
  await start(new MemoryLogFiles());
  listAll();
  expect(hosts()).toEqual(["x/x1", "x/x2", "y/y1", "y/y2"]);
});
