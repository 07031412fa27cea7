import { describe, expect, test } from "vitest";
import { SchedulerState } from "../../../collector/jobs/scheduler-state.js";
import { hostNamesSchema } from "../../../core/config/host-names.js";
import type { Job, NodeState, SchedulerNode } from "../../../core/model/jobs/scheduler.js";
import { MINUTE_MS } from "../../../core/model/util/duration.js";
import { VirtualClock } from "../../support/virtual-clock.js";
import { createNode, createReport, EVERY_MS } from "./scheduled-cluster.js";

interface StateOptions {
  readonly hosts?: Readonly<Record<string, readonly string[]>>;
  readonly names?: object;
  readonly stored?: string;
}

function createState({ hosts = { khab: ["cn1", "cn2", "cn3"] }, names = {}, stored = "" }: StateOptions = {}) {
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
    onLabelsChanged: () => disk.changes++,
    clock,
  });
  return { clock, disk, state };
}

const createJob = (job: Partial<Job>): Job => ({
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

/** Formats the samples of one host like "node_allocated 1". A ~ marks a value that is no longer known. */
function formatSamples(state: SchedulerState, host: string): string[] {
  return [...state.samples()]
    .filter(({ labels }) => labels["host"] === host)
    .map(({ labels: { cluster, host: _, ...labels }, metric, value, isAssumed }) => {
      const others = Object.values(labels).join(",");
      return `${isAssumed ? "~" : ""}${metric}${others === "" ? "" : `{${others}}`} ${value}`;
    });
}

test("matches 500 nodes with four naming styles to Ganglia's hosts", () => {
  const hosts = Array.from({ length: 500 }, (_, i) => `cn${String(i).padStart(3, "0")}`);
  const namingStyles = [
    (name: string) => name,
    (name: string) => `${name.toUpperCase()}.cluster.local`,
    (name: string) => `${name}-ib`,
    (name: string) => `${name}:9100`,
  ];
  const { state, clock } = createState({ hosts: { khab: hosts }, names: { endings: ["-ib"] } });
  const nodes = hosts.map((host, i) => createNode((namingStyles[i % 4] as (name: string) => string)(host)));
  state.accept(createReport(clock.nowMs(), { nodes }));
  const [view] = state.views();
  expect(view?.unmatched).toEqual([]);
  expect(view?.nodes.map(({ host }) => host)).toEqual(hosts);
});

describe("matching a node to a host", () => {
  const hosts = { a: ["cn1", "cn2.a.org", "x"], b: ["cn1", "cn2", "y"] };
  test.each<[string, StateOptions, readonly string[], string, string | undefined]>([
    ["uses the only cluster that has the host", { hosts }, [], "y", "b/y"],
    ["prefers the cluster whose host name is the closer match", { hosts }, [], "cn2", "b/cn2"],
    ["finds no match when two clusters have the same host name", { hosts }, [], "cn1", undefined],
    ["uses the configured cluster", { hosts }, ["b"], "cn1", "b/cn1"],
    ["ignores clusters other than the configured one", { hosts }, ["b"], "x", undefined],
    [
      "prefers a host that has the node name as an alias",
      { hosts, names: { aliases: { y: ["cn1"] } } },
      [],
      "cn1",
      "b/y",
    ],
  ])("%s", (_what, fixture, clusters, node, expectedHost) => {
    const { state, clock } = createState(fixture);
    state.accept(createReport(clock.nowMs(), { clusters, nodes: [createNode(node)] }));
    const [view] = state.views();
    expect(view?.nodes.map(({ cluster, host }) => `${cluster}/${host}`)).toEqual(
      expectedHost === undefined ? [] : [expectedHost],
    );
    expect(view?.unmatched).toEqual(expectedHost === undefined ? [node] : []);
  });
});

test("uses the first node when two nodes match the same host", () => {
  const { state, clock } = createState();
  const nodes = [createNode("cn1", { allocatedCores: 32 }), createNode("CN1.cluster")];
  state.accept(createReport(clock.nowMs(), { nodes }));
  expect(state.views()[0]?.unmatched).toEqual(["CN1.cluster"]);
  expect(formatSamples(state, "cn1")[0]).toBe("node_allocated 1");
});

test("exposes the number of waiting jobs as a series, and keeps the last value while the scheduler is silent", async () => {
  const { state, clock } = createState();
  state.accept(createReport(clock.nowMs(), { waiting: { count: 1_204, reasons: [] } }));
  const sample = { labels: { source: "slurm" }, metric: "jobs_waiting", value: 1_204 };
  expect([...state.samples()]).toEqual([expect.objectContaining({ ...sample, isAssumed: false })]);
  await clock.advance(3 * EVERY_MS);
  expect([...state.samples()]).toEqual([expect.objectContaining({ ...sample, isAssumed: true })]);
  state.accept(createReport(clock.nowMs(), {}));
  expect([...state.samples()]).toEqual([]);
});

test("converts drain reasons to host notes", () => {
  const { state, clock } = createState({ hosts: { khab: ["cn1", "cn2", "cn3", "cn4"] } });
  const drained = { state: "drained", reason: "bad DIMM" } as const;
  const nodes = [
    createNode("cn1", { ...drained, reasonBy: "alice", reasonSinceMs: 5_000 }),
    createNode("cn2", { ...drained, reasonSinceMs: 0 }),
    createNode("cn3", { state: "down", reason: "Not responding" }),
    createNode("cn4", { state: "draining", reason: "grate: new fan (eva)", reasonBy: "grate" }),
  ];
  state.accept(createReport(clock.nowMs(), { nodes }));
  expect(state.listDrainReasons()).toEqual([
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

test("produces the scheduler series for a host", () => {
  const { state, clock } = createState();
  const nodes = [createNode("cn1", { allocatedCores: 8, state: "draining", reason: "bad DIMM" }), createNode("cn2")];
  state.accept(createReport(clock.nowMs(), { nodes }));
  expect(formatSamples(state, "cn1")).toEqual([
    "node_allocated 1",
    "node_cores 32",
    "node_cores_allocated 8",
    "node_state{draining,bad DIMM} 1",
  ]);
  expect(formatSamples(state, "cn2")[0]).toBe("node_allocated 0");
  clock.skip(2 * EVERY_MS);
  expect(formatSamples(state, "cn2")[0]).toBe("node_allocated 0");
  clock.skip(1);
  expect(formatSamples(state, "cn2")[0]).toBe("~node_allocated 0");
  state.setSources([]);
  expect([...state.samples()]).toEqual([]);
});

test("keeps reporting an ended series as NaN for a minute", () => {
  const { state, clock } = createState();
  const reportNodes = (...nodes: readonly SchedulerNode[]) => {
    state.accept(createReport(clock.nowMs(), { nodes }));
    return [...state.samples()]
      .filter(({ value }) => Number.isNaN(value))
      .map(({ labels, metric }) => [metric, labels["host"], labels["state"]].join(" ").trim());
  };
  reportNodes(createNode("cn1"), createNode("cn2"));
  expect(reportNodes(createNode("cn1", { state: "drained" }), createNode("cn2"))).toEqual(["node_state cn1 available"]);
  clock.skip(EVERY_MS);
  expect(reportNodes(createNode("cn1", { state: "drained" }), createNode("cn2"))).toEqual(["node_state cn1 available"]);
  expect(reportNodes(createNode("cn1"), createNode("cn2"))).toEqual(["node_state cn1 drained"]);
  clock.skip(2 * EVERY_MS);
  expect(reportNodes(createNode("cn1"))).toEqual([
    "node_allocated cn2",
    "node_cores cn2",
    "node_cores_allocated cn2",
    "node_state cn2 available",
  ]);
});

test("jobs use Ganglia's host names and can be found by them", () => {
  const { state, clock } = createState();
  const seen: string[][] = [];
  state.onReport((_view, jobs) => seen.push(jobs.map(({ id, cluster, hosts }) => `${id} ${cluster} ${hosts}`)));
  const jobs = [
    createJob({ nodes: ["CN1.org", "elsewhere"] }),
    createJob({ id: "18", state: "failed", nodes: ["cn2"] }),
  ];
  state.accept(createReport(clock.nowMs(), { jobs }));
  expect(seen).toEqual([["17 khab cn1,elsewhere", "18 khab cn2"]]);
  expect(state.getJobs("khab", "cn1").map(({ id }) => id)).toEqual(["17"]);
  expect(state.getJobs("khab", "cn2")).toEqual([]);
});

describe("absence reasons", () => {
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
  ])("returns the expected reason for a node in state %s", (state, expectedReason) => {
    const fixture = createState();
    fixture.state.accept(
      createReport(fixture.clock.nowMs(), { nodes: [createNode("cn1", { state, reason: "new memory" })] }),
    );
    expect(fixture.state.findAbsence("khab", "cn1")?.reason).toBe(expectedReason);
  });

  test.each([
    ["15 minutes", EVERY_MS, 15 * MINUTE_MS],
    ["two long poll intervals", 60 * MINUTE_MS, 120 * MINUTE_MS],
  ])("an absence reason stays valid for %s when the scheduler stops responding", (_what, intervalMs, validMs) => {
    const { state, clock } = createState();
    state.accept(
      createReport(clock.nowMs(), { everyMs: intervalMs, nodes: [createNode("cn1", { state: "drained" })] }),
    );
    clock.skip(validMs);
    expect(state.findAbsence("khab", "cn1")?.reason).toBe("drained");
    clock.skip(1);
    expect(state.findAbsence("khab", "cn1")?.reason).toBeUndefined();
  });
});

describe("planned absences", () => {
  test("a planned absence persists across a restart until the scheduler responds or the absence expires", () => {
    const before = createState();
    before.state.accept(createReport(before.clock.nowMs(), { nodes: [createNode("cn1", { state: "powered-down" })] }));
    const { state, clock } = createState({ stored: before.disk.text });
    expect(state.findAbsence("khab", "cn1")?.reason).toBe("powered down to save energy");
    clock.skip(15 * MINUTE_MS + 1);
    expect(state.findAbsence("khab", "cn1")?.reason).toBeUndefined();
    const other = createState({ stored: before.disk.text });
    other.state.accept(createReport(other.clock.nowMs(), { nodes: [createNode("cn1")] }));
    expect(other.state.findAbsence("khab", "cn1")?.reason).toBeUndefined();
  });
});

test("a job that spans two clusters is listed on its hosts in both", () => {
  const { state, clock } = createState({ hosts: { rack1: ["cn1"], rack2: ["cn2"] } });
  const nodes = ["cn1", "cn2"];
  state.accept(
    createReport(clock.nowMs(), { nodes: nodes.map((name) => createNode(name)), jobs: [createJob({ nodes })] }),
  );
  expect([state.getJobs("rack1", "cn1"), state.getJobs("rack2", "cn2")].map((jobs) => jobs.length)).toEqual([1, 1]);
});

describe("host labels", () => {
  const NODE = createNode("cn1", { partitions: ["long", "batch"], features: ["ib"] });
  const LABELS = { partition: "batch,long", features: "ib" };

  test("restores labels after a restart before the scheduler responds", () => {
    const { state, clock, disk } = createState();
    state.accept(createReport(clock.nowMs(), { nodes: [NODE] }));
    expect(state.getLabels("khab", "cn1")).toEqual(LABELS);
    expect(createState({ stored: disk.text }).state.getLabels("khab", "cn1")).toEqual(LABELS);
  });

  test("reports a label change only when the labels actually differ", () => {
    const { state, clock, disk } = createState();
    const reportNodes = (partitions: string[]) =>
      state.accept(createReport(clock.nowMs(), { nodes: [{ ...NODE, partitions }, createNode("cn2")] }));
    reportNodes(["long", "batch"]);
    reportNodes(["batch", "long"]);
    expect(disk.changes).toBe(1);
    reportNodes(["batch"]);
    expect([disk.changes, state.getLabels("khab", "cn1")]).toEqual([2, { ...LABELS, partition: "batch" }]);
  });

  test("writes labels as soon as disk space is available", () => {
    const { state, clock, disk } = createState();
    const reportNodes = () => state.accept(createReport(clock.nowMs(), { nodes: [NODE] }));
    disk.isFull = true;
    reportNodes();
    expect(state.views()).toHaveLength(1);
    disk.isFull = false;
    reportNodes();
    expect(createState({ stored: disk.text }).state.getLabels("khab", "cn1")).toEqual(LABELS);
  });

  test.each(["", "{", "null", "[1]", '{"khab":{"cn1":{"partition":"a"}}}', '[["khab\\u0000cn1",{"host":"cn2"}]]'])(
    "ignores the invalid stored labels %j",
    (stored) => {
      expect(createState({ stored }).state.getLabels("khab", "cn1")).toBeUndefined();
    },
  );

  test("does not mistake built-in JavaScript property names for labels", () => {
    expect(createState().state.getLabels("constructor", "name")).toBeUndefined();
  });
});
