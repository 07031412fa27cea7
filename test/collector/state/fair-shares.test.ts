/** Whatever one source sends, others find room, alerting has its own, and metrics that nobody sends any more are released. */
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

/** @returns how many of the metrics were accepted */
function send(source: string, cluster: string, hosts: number, metrics: readonly string[]): number {
  const index = collector.index(cluster, source);
  if (index === undefined) return 0;
  const timeMs = clock.nowMs();
  const names = Array.from({ length: hosts }, (_, host) => `h${host}`).filter((host) => index.row(host) !== NONE);
  const placed = metrics.filter((metric) => index.column(metric, "number", source) !== NONE);
  const cells = placed.map((metric) => ["h0", metric, 1, timeMs] as const);
  collector.accept(makeFrame(index, { timeMs, source, seen: names.map((host) => [host, timeMs]), cells }));
  collector.endDocument(source);
  return placed.length;
}

const names = (count: number, prefix = "m") => Array.from({ length: count }, (_, i) => `${prefix}${i}`);

describe.each(["at once", "after a restart"])("while one source takes all it can, %s", (when) => {
  const settle = async () => {
    if (when === "at once") return;
    await collector.stop();
    await start();
  };

  it("a cluster that comes later can have metrics", async () => {
    expect(send("greedy", "a", 400, names(90))).toBeLessThan(90);
    await settle();
    send("greedy", "a", 400, names(90));
    expect(send("honest", "b", 10, names(20))).toBe(20);
  });

  it("another source of the same cluster can have metrics", async () => {
    send("honest", "a", 1, names(5));
    expect(send("greedy", "a", 1, names(200, "g"))).toBeLessThan(95);
    await settle();
    send("honest", "a", 1, names(5));
    send("greedy", "a", 1, names(200, "g"));
    expect(send("honest", "a", 1, names(9))).toBe(9);
  });

  it("another source of the same cluster can have hosts", async () => {
    const place = (source: string, hosts: readonly string[]) => {
      const index = collector.index("a", source);
      return hosts.filter((host) => index?.row(host, source) !== NONE).length;
    };
    send("honest", "a", 1, names(2));
    expect(place("greedy", names(2_000, "ghost"))).toBeLessThan(950);
    await settle();
    place("greedy", names(2_000, "ghost"));
    expect(place("honest", names(50, "new"))).toBe(50);
  });

  it("another source can add clusters", async () => {
    for (const cluster of names(30)) send("greedy", cluster, 1, ["x"]);
    await settle();
    expect(send("honest", "b", 1, ["x"])).toBe(1);
  });

  it("our own series have room for all hosts", async () => {
    for (const cluster of names(30)) send("greedy", cluster, 400, names(90));
    await settle();
    const own = collector.index(SELF_CLUSTER, "grate itself");
    const rows = names(10_000).map((name) => own?.row(name));
    expect([rows.includes(NONE), own?.column("up", "number")]).toEqual([false, 0]);
  });
});

describe("a metric that nobody sends any more", () => {
  const pass = async (minutes: number) => {
    for (let i = 0; i < 4 * minutes; i++) {
      await clock.advance(MINUTE / 4);
      send("honest", "a", 1, ["load"]);
    }
  };

  it("frees its place, even for its own sender", async () => {
    send("honest", "a", 1, ["load"]);
    const sent = send("greedy", "a", 1, names(200));
    expect(send("greedy", "a", 1, names(200, "n"))).toBeLessThan(sent);
    await pass(4);
    expect(send("greedy", "a", 1, names(200, "n"))).toBe(sent);
    const view = collector.view("a");
    expect(view?.index.findColumn("m0", "number")).toBe(NONE);
    const values = [...(view?.columns() ?? [])].flatMap((column) => (column.kind === "number" ? column.values[0] : []));
    expect(values.filter((value) => value === 1)).toHaveLength(sent + 1);
  });

  it("keeps its last value while there is room", async () => {
    send("greedy", "a", 1, ["rare"]);
    await pass(10);
    const view = collector.view("a");
    expect(view?.column(view.index.findColumn("rare", "number"))).toMatchObject({ name: "rare" });
  });

  it("passes no late values on to the next metric in its column", async () => {
    send("honest", "a", 1, ["load"]);
    send("greedy", "a", 1, names(200));
    send("greedy", "a", 1, names(200, "n"));
    const index = collector.index("a");
    if (index === undefined) throw new Error("no cluster");
    const late = makeFrame(index, { timeMs: clock.nowMs(), cells: [["h0", "m0", 7, clock.nowMs() + 5 * MINUTE]] });
    await pass(4);
    send("greedy", "a", 1, names(200, "n"));
    late.timeMs = clock.nowMs();
    collector.accept(late);
    const columns = [...(collector.view("a")?.columns() ?? [])];
    expect(columns.filter((column) => column.kind === "number" && column.values[0] === 7)).toEqual([]);
  });
});
