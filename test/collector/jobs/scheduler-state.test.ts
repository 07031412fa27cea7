import { describe, expect, test } from "vitest";
import { SchedulerState } from "../../../collector/jobs/scheduler-state.js";
import { hostNamesSchema } from "../../../core/config/host-names.js";
import type { Job, NodeState, SchedulerNode } from "../../../core/model/jobs/scheduler.js";
import { MINUTE_MS } from "../../../core/model/util/duration.js";
import { VirtualClock } from "../../support/virtual-clock.js";
import { EVERY_MS, nodeOf, reportOf } from "./scheduled-cluster.js";

interface Given {
  readonly hosts?: Readonly<Record<string, readonly string[]>>;
  readonly names?: object;
  readonly stored?: string;
}

function stateOf({ hosts = { khab: ["cn1", "cn2", "cn3"] }, names = {}, stored = "" }: Given = {}) {
  const clock = new VirtualClock();
  const disk = { text: stored, isFull: false, changes: 0 };
  const state = new SchedulerState({
    hosts: () => new Map(Object.entries(hosts)),
    names: hostNamesSchema.parse(names),
    store: {
      load: () => disk.text,
      save: (text) => {
        if (disk.isFull) throw new Error("ENOSPC");
        disk.text = text;
      },
    },
    onPlaces: () => disk.changes++,
    clock,
  });
  return { clock, disk, state };
}

const jobOf = (job: Partial<Job>): Job => ({
  id: "17",
  name: "cfd",
  user: "anna",
  account: "",
  partition: "batch",
  state: "running",
  nodes: ["cn1"],
  cores: 32,
  gpus: 0,
  submitMs: 0,
  startMs: 0,
  endMs: 0,
  limitMs: 0,
  ...job,
});

/** "node_allocated 1", of one host; ~ marks a value that is no longer known. */
function samplesOf(state: SchedulerState, host: string): string[] {
  return [...state.samples()]
    .filter(({ labels }) => labels["host"] === host)
    .map(({ labels: { cluster, host: _, ...labels }, metric, value, isAssumed }) => {
      const others = Object.values(labels).join(",");
      return `${isAssumed ? "~" : ""}${metric}${others === "" ? "" : `{${others}}`} ${value}`;
    });
}

test("500 nodes in four spellings match Ganglia's hosts", () => {
  const hosts = Array.from({ length: 500 }, (_, i) => `cn${String(i).padStart(3, "0")}`);
  const spell = [
    (name: string) => name,
    (name: string) => `${name.toUpperCase()}.cluster.local`,
    (name: string) => `${name}-ib`,
    (name: string) => `${name}:9100`,
  ];
  const { state, clock } = stateOf({ hosts: { khab: hosts }, names: { endings: ["-ib"] } });
  const nodes = hosts.map((host, i) => nodeOf((spell[i % 4] as (name: string) => string)(host)));
  state.accept(reportOf(clock.nowMs(), { nodes }));
  const [view] = state.views();
  expect(view?.unmatched).toEqual([]);
  expect(view?.nodes.map(({ host }) => host)).toEqual(hosts);
});

describe("a node is the host of", () => {
  const hosts = { a: ["cn1", "cn2.a.org", "x"], b: ["cn1", "cn2", "y"] };
  test.each<[string, Given, readonly string[], string, string | undefined]>([
    ["the only cluster that has it", { hosts }, [], "y", "b/y"],
    ["the cluster with the nearer name", { hosts }, [], "cn2", "b/cn2"],
    ["nobody, if two have the same name", { hosts }, [], "cn1", undefined],
    ["the cluster that is configured", { hosts }, ["b"], "cn1", "b/cn1"],
    ["none of the other clusters", { hosts }, ["b"], "x", undefined],
    ["the cluster whose host has it as alias", { hosts, names: { aliases: { y: ["cn1"] } } }, [], "cn1", "b/y"],
  ])("%s", (_what, given, clusters, node, found) => {
    const { state, clock } = stateOf(given);
    state.accept(reportOf(clock.nowMs(), { clusters, nodes: [nodeOf(node)] }));
    const [view] = state.views();
    expect(view?.nodes.map(({ cluster, host }) => `${cluster}/${host}`)).toEqual(found === undefined ? [] : [found]);
    expect(view?.unmatched).toEqual(found === undefined ? [node] : []);
  });
});

test("if two nodes match the same host, the first one counts", () => {
  const { state, clock } = stateOf();
  const nodes = [nodeOf("cn1", { allocatedCores: 32 }), nodeOf("CN1.cluster")];
  state.accept(reportOf(clock.nowMs(), { nodes }));
  expect(state.views()[0]?.unmatched).toEqual(["CN1.cluster"]);
  expect(samplesOf(state, "cn1")[0]).toBe("node_allocated 1");
});

test("the number of waiting jobs is a series of the scheduler, kept while it is silent", async () => {
  const { state, clock } = stateOf();
  state.accept(reportOf(clock.nowMs(), { waiting: { count: 1_204, reasons: [] } }));
  const sample = { labels: { source: "slurm" }, metric: "jobs_waiting", value: 1_204 };
  expect([...state.samples()]).toEqual([expect.objectContaining({ ...sample, isAssumed: false })]);
  await clock.advance(3 * EVERY_MS);
  expect([...state.samples()]).toEqual([expect.objectContaining({ ...sample, isAssumed: true })]);
  state.accept(reportOf(clock.nowMs(), {}));
  expect([...state.samples()]).toEqual([]);
});

test("reasons for drained hosts are notes", () => {
  const { state, clock } = stateOf({ hosts: { khab: ["cn1", "cn2", "cn3", "cn4"] } });
  const drained = { state: "drained", reason: "bad DIMM" } as const;
  const nodes = [
    nodeOf("cn1", { ...drained, reasonBy: "alice", reasonSinceMs: 5_000 }),
    nodeOf("cn2", { ...drained, reasonSinceMs: 0 }),
    nodeOf("cn3", { state: "down", reason: "Not responding" }),
    nodeOf("cn4", { state: "draining", reason: "grate: new fan (eva)", reasonBy: "grate" }),
  ];
  state.accept(reportOf(clock.nowMs(), { nodes }));
  expect(state.drainReasons()).toEqual([
    {
      id: "scheduler-khab-cn1",
      cluster: "khab",
      host: "cn1",
      incident: "",
      text: "bad DIMM",
      by: "alice",
      atMs: 5_000,
      closedMs: 0,
    },
    expect.objectContaining({ host: "cn2", by: "scheduler", atMs: 0 }),
    expect.objectContaining({ host: "cn4", by: "eva", text: "new fan", isDraining: true }),
  ]);
});

test("series of a host", () => {
  const { state, clock } = stateOf();
  const nodes = [nodeOf("cn1", { allocatedCores: 8, state: "draining", reason: "bad DIMM" }), nodeOf("cn2")];
  state.accept(reportOf(clock.nowMs(), { nodes }));
  expect(samplesOf(state, "cn1")).toEqual([
    "node_allocated 1",
    "node_cores 32",
    "node_cores_allocated 8",
    "node_state{draining,bad DIMM} 1",
  ]);
  expect(samplesOf(state, "cn2")[0]).toBe("node_allocated 0");
  clock.skip(2 * EVERY_MS);
  expect(samplesOf(state, "cn2")[0]).toBe("node_allocated 0");
  clock.skip(1);
  expect(samplesOf(state, "cn2")[0]).toBe("~node_allocated 0");
  state.setSources([]);
  expect([...state.samples()]).toEqual([]);
});

test("the end of a series is reported for a minute", () => {
  const { state, clock } = stateOf();
  const say = (...nodes: readonly SchedulerNode[]) => {
    state.accept(reportOf(clock.nowMs(), { nodes }));
    return [...state.samples()]
      .filter(({ value }) => Number.isNaN(value))
      .map(({ labels, metric }) => [metric, labels["host"], labels["state"]].join(" ").trim());
  };
  say(nodeOf("cn1"), nodeOf("cn2"));
  expect(say(nodeOf("cn1", { state: "drained" }), nodeOf("cn2"))).toEqual(["node_state cn1 available"]);
  clock.skip(EVERY_MS);
  expect(say(nodeOf("cn1", { state: "drained" }), nodeOf("cn2"))).toEqual(["node_state cn1 available"]);
  expect(say(nodeOf("cn1"), nodeOf("cn2"))).toEqual(["node_state cn1 drained"]);
  clock.skip(2 * EVERY_MS);
  expect(say(nodeOf("cn1"))).toEqual([
    "node_allocated cn2",
    "node_cores cn2",
    "node_cores_allocated cn2",
    "node_state cn2 available",
  ]);
});

test("jobs have Ganglia's names of their hosts, and are found by them", () => {
  const { state, clock } = stateOf();
  const seen: string[][] = [];
  state.onReport((_view, jobs) => seen.push(jobs.map(({ id, cluster, hosts }) => `${id} ${cluster} ${hosts}`)));
  const jobs = [jobOf({ nodes: ["CN1.org", "elsewhere"] }), jobOf({ id: "18", state: "failed", nodes: ["cn2"] })];
  state.accept(reportOf(clock.nowMs(), { jobs }));
  expect(seen).toEqual([["17 khab cn1,elsewhere", "18 khab cn2"]]);
  expect(state.jobsOf("khab", "cn1").map(({ id }) => id)).toEqual(["17"]);
  expect(state.jobsOf("khab", "cn2")).toEqual([]);
});

describe("why a host is absent", () => {
  test.each<[NodeState, string | undefined]>([
    ["available", undefined],
    ["draining", undefined],
    ["drained", "drained: new memory"],
    ["maintenance", "in maintenance: new memory"],
    ["reserved", undefined],
    ["powered-down", "powered down to save energy: new memory"],
    ["rebooting", "rebooting: new memory"],
    ["down", undefined],
    ["unknown", undefined],
  ])("%s", (state, why) => {
    const given = stateOf();
    given.state.accept(reportOf(given.clock.nowMs(), { nodes: [nodeOf("cn1", { state, reason: "new memory" })] }));
    expect(given.state.absenceReason("khab", "cn1")).toBe(why);
  });

  test.each([
    ["15 minutes", EVERY_MS, 15 * MINUTE_MS],
    ["two intervals if these are longer", 60 * MINUTE_MS, 120 * MINUTE_MS],
  ])("remains valid for %s without an answer", (_what, everyMs, believedMs) => {
    const { state, clock } = stateOf();
    state.accept(reportOf(clock.nowMs(), { everyMs, nodes: [nodeOf("cn1", { state: "drained" })] }));
    clock.skip(believedMs);
    expect(state.absenceReason("khab", "cn1")).toBe("drained");
    clock.skip(1);
    expect(state.absenceReason("khab", "cn1")).toBeUndefined();
  });
});

describe("an absence", () => {
  test.each([
    ["Kill task failed", undefined],
    ["Epilog error", undefined],
    ["bad fan", "drained: bad fan"],
  ])("of a host that is drained for %j", (reason, why) => {
    const { state, clock } = stateOf();
    state.accept(reportOf(clock.nowMs(), { nodes: [nodeOf("cn1", { state: "drained", reason })] }));
    expect(state.absenceReason("khab", "cn1")).toBe(why);
  });

  test("is known after a restart, until the scheduler answers or has been silent for a long time", () => {
    const before = stateOf();
    before.state.accept(reportOf(before.clock.nowMs(), { nodes: [nodeOf("cn1", { state: "powered-down" })] }));
    const { state, clock } = stateOf({ stored: before.disk.text });
    expect(state.absenceReason("khab", "cn1")).toBe("powered down to save energy");
    clock.skip(15 * MINUTE_MS + 1);
    expect(state.absenceReason("khab", "cn1")).toBeUndefined();
    const other = stateOf({ stored: before.disk.text });
    other.state.accept(reportOf(other.clock.nowMs(), { nodes: [nodeOf("cn1")] }));
    expect(other.state.absenceReason("khab", "cn1")).toBeUndefined();
  });
});

test("a job on hosts of two clusters runs on each of them", () => {
  const { state, clock } = stateOf({ hosts: { rack1: ["cn1"], rack2: ["cn2"] } });
  const nodes = ["cn1", "cn2"];
  state.accept(reportOf(clock.nowMs(), { nodes: nodes.map((name) => nodeOf(name)), jobs: [jobOf({ nodes })] }));
  expect([state.jobsOf("rack1", "cn1"), state.jobsOf("rack2", "cn2")].map((jobs) => jobs.length)).toEqual([1, 1]);
});

describe("labels of a host", () => {
  const NODE = nodeOf("cn1", { partitions: ["long", "batch"], features: ["ib"] });
  const LABELS = { partition: "batch,long", features: "ib" };

  test("are there after a restart, before the scheduler has answered", () => {
    const { state, clock, disk } = stateOf();
    state.accept(reportOf(clock.nowMs(), { nodes: [NODE] }));
    expect(state.placeOf("khab", "cn1")).toEqual(LABELS);
    expect(stateOf({ stored: disk.text }).state.placeOf("khab", "cn1")).toEqual(LABELS);
  });

  test("count as changed only if they are", () => {
    const { state, clock, disk } = stateOf();
    const say = (partitions: string[]) =>
      state.accept(reportOf(clock.nowMs(), { nodes: [{ ...NODE, partitions }, nodeOf("cn2")] }));
    say(["long", "batch"]);
    say(["batch", "long"]);
    expect(disk.changes).toBe(1);
    say(["batch"]);
    expect([disk.changes, state.placeOf("khab", "cn1")]).toEqual([2, { ...LABELS, partition: "batch" }]);
  });

  test("are written as soon as the disk has room", () => {
    const { state, clock, disk } = stateOf();
    const say = () => state.accept(reportOf(clock.nowMs(), { nodes: [NODE] }));
    disk.isFull = true;
    say();
    expect(state.views()).toHaveLength(1);
    disk.isFull = false;
    say();
    expect(stateOf({ stored: disk.text }).state.placeOf("khab", "cn1")).toEqual(LABELS);
  });

  test.each(["", "{", "null", "[1]", '{"khab":{"cn1":{"partition":"a"}}}', '[["khab\\u0000cn1",{"host":"cn2"}]]'])(
    "are missing if %j is stored",
    (stored) => {
      expect(stateOf({ stored }).state.placeOf("khab", "cn1")).toBeUndefined();
    },
  );

  test("do not include names that JavaScript defines", () => {
    expect(stateOf().state.placeOf("constructor", "name")).toBeUndefined();
  });
});
