/**
 * Tests fair sharing of capacity: no source can crowd out the others, alerting has its own reserve, and metrics that
 * are no longer sent are released.
 */
import { beforeEach, describe, expect, it } from "vitest";
import type { Collector } from "../../../collector/collector.js";
import { SELF_CLUSTER } from "../../../core/model/alerts/alert.js";
import { NONE } from "../../../core/model/hosts/cluster-index.js";
import { MemoryLogFiles } from "../../support/memory-log-files.js";
import { VirtualClock } from "../../support/virtual-clock.js";
import { makeCollector, makeFrame } from "../support.js";

const MINUTE = 60_000;
const LIMITS = { cells: 20_000, metrics: 100, clusters: 20, hosts: 1_000 };

let clock: VirtualClock;
let files: MemoryLogFiles;
let collector: Collector;

const start = async () => {
  collector = makeCollector({ clock, files, config: { window: "1m", limits: LIMITS } });
  await collector.start();
  collector.setSources(["greedy", "honest"].map((name) => ({ name, reads: name })));
};

beforeEach(async () => {
  clock = new VirtualClock();
  files = new MemoryLogFiles();
  await start();
});

/** Sends the metrics and returns how many of them were accepted. */
function send(source: string, cluster: string, hosts: number, metrics: readonly string[]): number {
  const index = collector.index(cluster, source);
  if (index === undefined) return 0;
  const timeMs = clock.nowMs();
  const names = Array.from({ length: hosts }, (_, host) => `h${host}`).filter((host) => index.row(host) !== NONE);
  const accepted = metrics.filter((metric) => index.column(metric, "number", source) !== NONE);
  const cells = accepted.map((metric) => ["h0", metric, 1, timeMs] as const);
  collector.accept(makeFrame(index, { timeMs, source, seen: names.map((host) => [host, timeMs]), cells }));
  collector.endDocument(source);
  return accepted.length;
}

const createNames = (count: number, prefix = "m") => Array.from({ length: count }, (_, i) => `${prefix}${i}`);

describe.each(["at once", "after a restart"])("while one source consumes all the capacity it can, %s", (when) => {
  const settle = async () => {
    if (when === "at once") return;
    await collector.stop();
    await start();
  };

  it("a new cluster can still add metrics", async () => {
    expect(send("greedy", "a", 400, createNames(90))).toBeLessThan(90);
    await settle();
    send("greedy", "a", 400, createNames(90));
    expect(send("honest", "b", 10, createNames(20))).toBe(20);
  });

  it("another source in the same cluster can still add metrics", async () => {
    send("honest", "a", 1, createNames(5));
    expect(send("greedy", "a", 1, createNames(200, "g"))).toBeLessThan(95);
    await settle();
    send("honest", "a", 1, createNames(5));
    send("greedy", "a", 1, createNames(200, "g"));
    expect(send("honest", "a", 1, createNames(9))).toBe(9);
  });

  it("another source in the same cluster can still add hosts", async () => {
    const addHosts = (source: string, hosts: readonly string[]) => {
      const index = collector.index("a", source);
      return hosts.filter((host) => index?.row(host, source) !== NONE).length;
    };
    send("honest", "a", 1, createNames(2));
    expect(addHosts("greedy", createNames(2_000, "ghost"))).toBeLessThan(950);
    await settle();
    addHosts("greedy", createNames(2_000, "ghost"));
    expect(addHosts("honest", createNames(50, "new"))).toBe(50);
  });

  it("another source can still add clusters", async () => {
    for (const cluster of createNames(30)) send("greedy", cluster, 1, ["x"]);
    await settle();
    expect(send("honest", "b", 1, ["x"])).toBe(1);
  });

  it("the collector can still store its own series for all hosts", async () => {
    for (const cluster of createNames(30)) send("greedy", cluster, 400, createNames(90));
    await settle();
    const ownIndex = collector.index(SELF_CLUSTER, "grate itself");
    const rows = createNames(10_000).map((name) => ownIndex?.row(name));
    expect([rows.includes(NONE), ownIndex?.column("up", "number")]).toEqual([false, 0]);
  });
});

describe("a metric that is no longer sent", () => {
  const advanceMinutes = async (minutes: number) => {
    for (let i = 0; i < 4 * minutes; i++) {
      await clock.advance(MINUTE / 4);
      send("honest", "a", 1, ["load"]);
    }
  };

  it("frees its slot for reuse, even by the same sender", async () => {
    send("honest", "a", 1, ["load"]);
    const sent = send("greedy", "a", 1, createNames(200));
    expect(send("greedy", "a", 1, createNames(200, "n"))).toBeLessThan(sent);
    await advanceMinutes(4);
    expect(send("greedy", "a", 1, createNames(200, "n"))).toBe(sent);
    const view = collector.view("a");
    expect(view?.index.findColumn("m0", "number")).toBe(NONE);
    const values = [...(view?.columns() ?? [])].flatMap((column) => (column.kind === "number" ? column.values[0] : []));
    expect(values.filter((value) => value === 1)).toHaveLength(sent + 1);
  });

  it("keeps its last value while there is room", async () => {
    send("greedy", "a", 1, ["rare"]);
    await advanceMinutes(10);
    const view = collector.view("a");
    expect(view?.column(view.index.findColumn("rare", "number"))).toMatchObject({ name: "rare" });
  });

  it("does not leak late values into the metric that reuses its column", async () => {
    send("honest", "a", 1, ["load"]);
    send("greedy", "a", 1, createNames(200));
    send("greedy", "a", 1, createNames(200, "n"));
    const index = collector.index("a");
    if (index === undefined) throw new Error("no cluster");
    const late = makeFrame(index, { timeMs: clock.nowMs(), cells: [["h0", "m0", 7, clock.nowMs() + 5 * MINUTE]] });
    await advanceMinutes(4);
    send("greedy", "a", 1, createNames(200, "n"));
    late.timeMs = clock.nowMs();
    collector.accept(late);
    const columns = [...(collector.view("a")?.columns() ?? [])];
    expect(columns.filter((column) => column.kind === "number" && column.values[0] === 7)).toEqual([]);
  });
});
