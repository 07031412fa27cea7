/** Tests the `pick` request, from the request line to the response document. */

import { describe, expect, test } from "vitest";
import { SchedulerState } from "../../../collector/jobs/scheduler-state.js";
import { PER_CLIENT_MAX, RECOMMENDATIONS_MAX, Recommendations } from "../../../collector/pick/ranking.js";
import { createSchedulerExclusions } from "../../../collector/pick/scheduler-exclusions.js";
import type { PickSite } from "../../../collector/pick/survey.js";
import { PLAIN_HOST_NAMES } from "../../../core/config/host-names.js";
import type { NamedHosts } from "../../../core/config/named-hosts.js";
import { pickResponse } from "../../../core/wire/query-port/index.js";
import { createMeta } from "../../support/fake-cluster.js";
import { FakeCurrentState } from "../../support/fake-current-state.js";
import { NO_SITE } from "../../support/fake-handlers.js";
import { createFakePickSite, FakeLab, GB_IN_KB, type LabValues } from "../../support/fake-lab.js";
import { createMemoryQueryPort, createSeriesUntil } from "../../support/memory-query-port.js";
import { nameHosts } from "../../support/named-hosts.js";
import { createQueryPort, SERVER_NOW_MS } from "../../support/query-port-server.js";
import { VirtualClock } from "../../support/virtual-clock.js";

const TEMPERATURES = Object.entries({ a: 50, b: 90, gone: 20 }).map(([host, celsius]) =>
  createSeriesUntil(SERVER_NOW_MS, "cpu_temp", { cluster: "lab", host }, [celsius]),
);

function createLab(hosts: Readonly<Record<string, LabValues>>, site: Partial<PickSite> = {}) {
  const current = new FakeCurrentState();
  const { sendLine: response, clock } = createQueryPort({
    pickSite: createFakePickSite(current, site),
    site: () => ({ ...NO_SITE, views: current.views() }),
    queries: createMemoryQueryPort(TEMPERATURES, new VirtualClock()),
  });
  const lab = new FakeLab(clock, hosts);
  current.clusters.push(lab);
  const text = async (keys = "") => (await response(`grate:2/pick?${keys}`)).text;
  const pick = async (keys = "") => pickResponse.read(await text(keys));
  const names = async (keys = "") => (await pick(keys)).hosts.map(({ name }) => name).join(" ");
  /** Sends the same request several times. */
  const pickRepeatedly = async (times: number, keys = "") => {
    const found: string[] = [];
    for (let i = 0; i < times; i++) found.push(await names(keys));
    return found;
  };
  return { lab, current, clock, text, pick, names, series: pickRepeatedly };
}

const createHosts = (count: number, values: LabValues = {}) =>
  Object.fromEntries(Array.from({ length: count }, (_, i) => [`n${i}`, values]));

test("the response has the layout that grate-sensor relies on", async () => {
  const { lab, text } = createLab({
    a: { load_one: 0.1, gpu_free: 2 },
    b: { load_one: 4.2, mem_available: undefined },
    c: {},
  });
  lab.kill("c");
  lab.dns.delete("b");
  expect((await text("count=3")).split("\n").slice(1)).toEqual([
    '"hosts":[{"name":"a","address":"10.0.0.1","slots":8,"cluster":"lab","load":0.1,"cores":8,"freeMemoryMb":16384,"freeGpus":2},',
    '{"name":"b","address":"b","slots":4,"cluster":"lab","load":4.2,"cores":8}],',
    '"summary":"3 hosts: 1 is down",',
    '"excluded":{"down":1}}',
    "",
  ]);
});

test("offers only named hosts, and says how to name them", async () => {
  const hosts = { a: { load_one: 4 }, "a.evil.example": { cpu_num: 1e5 }, ghost: { cpu_num: 1e5 } };
  const { current, pick } = createLab(hosts, { namedHosts: () => listNamed() });
  const listNamed: () => NamedHosts = nameHosts(() => current.views(), ["a"]);
  expect(await pick("count=3")).toMatchObject({
    hosts: [{ name: "a", address: "10.0.0.1" }],
    summary: "3 hosts: 2 are not named in the configuration",
  });
  expect((await pick("hosts=ghost")).summary).toMatch(/^1 host: 1 is not named .* as in expected: node\[01-40\]$/);
});

describe("host eligibility", () => {
  test.each<[string, LabValues, string]>([
    ["cores=16", {}, "has too few cores"],
    ["cores=4", { load_one: 4.6 }, "is too busy"],
    ["", { load_one: 7.6 }, "is too busy"],
    ["", { load_one: undefined }, "reports no load or core count"],
    ["", { load_one: -1 }, "reports no load or core count"],
    ["", { cpu_num: Number.POSITIVE_INFINITY }, "reports no load or core count"],
    ["memory=16385", {}, "has too little memory"],
    ["memory=1", { mem_available: undefined }, "reports no memory data"],
    [
      "memory=3073",
      { mem_available: undefined, mem_free: GB_IN_KB, mem_cached: 2 * GB_IN_KB },
      "has too little memory",
    ],
    ["gpus=1", {}, "reports no GPU data"],
    ["gpus=1", { gpu_free: 0 }, "has no free GPU"],
    ["gpus=2", { gpu_free: 1 }, "has too few free GPUs"],
    ["except=b,a", {}, "was skipped"],
  ])("request %j excludes a host with %j because it %s", async (keys, values, reason) => {
    expect(await createLab({ a: values }).pick(keys)).toMatchObject({ hosts: [], summary: `1 host: 1 ${reason}` });
  });

  test.each<[string, LabValues]>([
    ["cores=8", { load_one: 0.3 }],
    ["memory=3072", { mem_available: undefined, mem_free: GB_IN_KB, mem_cached: 2 * GB_IN_KB }],
    ["", { mem_available: undefined, gpu_free: 0 }],
  ])("request %j includes a host with %j", async (keys, values) => {
    expect(await createLab({ a: values }).names(keys)).toBe("a");
  });

  test.each(["-oProxyCommand=x", "a b", "a;b", "a,b:8", "ü"])(
    "excludes a host with the unsafe name %j",
    async (name) => {
      expect((await createLab({ [name]: {} }).pick()).excluded).toEqual({ name: 1 });
    },
  );

  test("excludes hosts that are down, not measuring, removed, or behind a silent source", async () => {
    const { lab, current, pick } = createLab({ a: {}, b: {}, c: {}, d: {} });
    for (const host of ["a", "b"]) lab.kill(host);
    lab.leave("c");
    current.reachability.set("lab", { runningRows: new Set([1]), silentSources: ["gmond"] });
    expect(await pick()).toMatchObject({ hosts: [], summary: "3 hosts: 2 are silent, 1 is down" });
  });

  test("excludes a server even when it reuses the table row of a previously eligible host", async () => {
    const { lab, names } = createLab({ a: {} }, { infra: () => ["login*"] });
    expect(await names()).toBe("a");
    lab.index.freeRow(0);
    lab.revive("login1");
    expect([await names(), await names("hosts=login1")]).toEqual(["", "login1"]);
  });

  test("excludes a host whose GPU data is stale", async () => {
    const { lab, clock, pick } = createLab({ a: {} });
    lab.set("a", createMeta("gpu_free", { tmaxS: 90 }), 1, clock.nowMs() - 360_000);
    expect((await pick("gpus=1")).excluded).toEqual({ "gpus-unknown": 1 });
  });

  test.each([
    ["critical", "firing", "lab", ""],
    ["critical", "unknown", "lab", ""],
    ["critical", "pending", "lab", "a"],
    ["warning", "firing", "lab", "a"],
    ["critical", "firing", "other", "a"],
  ] as const)("given a %s alert that is %s in cluster %s, offers %j", async (severity, state, cluster, offered) => {
    const alerts = () => [{ severity, state, labels: { cluster, host: "a" } }];
    expect(await createLab({ a: {} }, { alerts }).names()).toBe(offered);
  });

  test.each([
    ["", "lab1"],
    ["&hosts=*", "lab1"],
    ["&hosts=login*", "login1.example"],
    ["&hosts=login1,lab[1-2]", "login1.example lab1"],
  ])("excludes servers unless they are requested by name: %j returns %s", async (keys, offered) => {
    const { names } = createLab({ "login1.example": {}, lab1: { load_one: 2 } }, { infra: () => ["login*"] });
    expect(await names(`count=9${keys}`)).toBe(offered);
  });
});

describe("with a scheduler", () => {
  function createScheduledLab({
    kind = "slurm",
    clusters = [] as string[],
    known = ["cn1", "cn2", "ws1"],
    stored = "",
  } = {}) {
    const saved: string[] = [];
    const store = { load: () => stored, save: (text: string) => void saved.push(text) };
    const hosts = () => new Map([["lab", known]]);
    const state = new SchedulerState({ hosts, names: PLAIN_HOST_NAMES, store, clock: new VirtualClock() });
    const exclusions = (cluster: string) => createSchedulerExclusions(state, [{ name: "s", clusters }], cluster);
    const node = {
      state: "available" as const,
      reason: "",
      reasonSinceMs: 0,
      cores: 8,
      partitions: ["batch"],
      features: [],
    };
    const nodes = ["cn1", "cn2.example"].map((name, i) => ({ ...node, name, allocatedCores: 8 * i }));
    const report = () => state.accept({ source: "s", kind, clusters, timeMs: 1, everyMs: 30_000, nodes, jobs: [] });
    return { ...createLab({ cn1: {}, cn2: {}, ws1: {} }, { exclusions }), report, saved: () => saved.at(-1) ?? "" };
  }

  test.each([
    ["slurm", "hosts=cn*", "Slurm schedules jobs on these 2 hosts: use sbatch, srun or salloc"],
    ["slurm", "", "Slurm schedules jobs on 2 hosts: use sbatch, srun or salloc. 1 other host: it is suitable"],
    ["pbs", "hosts=cn1", "PBS schedules jobs on this host: use qsub"],
    [
      "file",
      "cores=9",
      "A scheduler schedules jobs on these 2 hosts: submit a job to use them. 1 other host: 1 has too few cores",
    ],
  ])("summarizes the candidates for %s and %j as: %s", async (kind, keys, summary) => {
    const { report, pick } = createScheduledLab({ kind });
    report();
    expect((await pick(keys)).summary).toBe(summary);
  });

  test("excludes scheduler-managed hosts, whether idle or running a job", async () => {
    const { report, pick } = createScheduledLab();
    report();
    expect(await pick("count=3")).toMatchObject({ hosts: [{ name: "ws1" }], excluded: { slurm: 2 } });
  });

  test("excludes scheduler-managed hosts even if the scheduler responded before they first reported", async () => {
    const { report, names } = createScheduledLab({ known: [] });
    report();
    expect(await names("count=3")).toBe("ws1");
  });

  test("excludes all hosts in the scheduler's clusters until the scheduler first responds", async () => {
    expect((await createScheduledLab().pick()).excluded).toEqual({ "scheduler-unknown": 3 });
    expect((await createScheduledLab({ clusters: ["other"] }).pick()).excluded).toEqual({});
  });

  test("offers unmanaged hosts after a restart even if the scheduler does not respond", async () => {
    const before = createScheduledLab();
    before.report();
    expect(await createScheduledLab({ stored: before.saved() }).names("count=3")).toBe("ws1");
  });
});

describe("ranking", () => {
  const HOSTS = {
    small: { cpu_num: 4, mem_available: 64 * GB_IN_KB },
    large: { cpu_num: 64, load_one: 8, mem_available: undefined },
    busy: { cpu_num: 16, load_one: 10, mem_available: 128 * GB_IN_KB },
  };

  test.each([
    ["count=3", "large small busy"],
    ["count=3&cores=4", "large busy small"],
    ["count=3&by=memory", "busy small large"],
    ["count=1000", "large small busy"],
  ])("the options %s produce the order %s", async (keys, order) => {
    expect(await createLab(HOSTS).names(keys)).toBe(order);
  });

  test("by=random eventually returns every suitable host", async () => {
    // The probability of missing a host is 1e-17.
    expect(new Set(await createLab(HOSTS).series(100, "by=random")).size).toBe(3);
  });

  test.each([1, 7, 37])("finds the best three of 200 hosts regardless of input order (stride %i)", async (stride) => {
    const loads = Array.from({ length: 200 }, (_, i) => (199 + i * (200 - stride)) % 200);
    const hosts = loads.map((load) => [`n${load}`, { cpu_num: 10, load_one: Math.min(load, 8) }]);
    expect(await createLab(Object.fromEntries(hosts)).names("count=3")).toBe("n0 n1 n2");
  });

  test("offers a host name only once when it exists in two clusters", async () => {
    const { current, clock, names } = createLab({ a: {} });
    current.clusters.push(new FakeLab(clock, { a: {} }, "other"));
    expect(await names("count=2")).toBe("a");
  });

  test.each(["", "by=memory", "gpus=1", "memory=16000"])(
    "30 users who request %j get 30 different hosts",
    async (keys) => {
      const values = { gpu_free: 1, cpu_num: keys.includes("by") || keys === "" ? 8 : 512 };
      expect(new Set(await createLab(createHosts(30, values)).series(30, keys)).size).toBe(30);
    },
  );

  test.each([
    ["cores=8", ""],
    ["cores=8", "by=memory"],
    ["memory=16000", "memory=100"],
  ])("requests for %j on all other hosts do not send users who request %j to a busy host", async (flood, keys) => {
    const { series } = createLab({ ...createHosts(5), trap: { load_one: 5, mem_available: 6 * GB_IN_KB } });
    await series(20, `count=1000&except=trap&${flood}`);
    expect(await series(10, keys)).not.toContain("trap");
  });

  test("requests for the GPUs of all other hosts fill a busy host only as far as the others", async () => {
    const { series } = createLab({ ...createHosts(5, { gpu_free: 1 }), trap: { load_one: 5, gpu_free: 1 } });
    await series(20, "count=1000&except=trap&gpus=1");
    expect((await series(10, "gpus=1")).filter((name) => name === "trap")).toHaveLength(2);
  });

  test("avoids recommending the same GPU again for two minutes, unless no other GPU is free", async () => {
    const { series: pickRepeatedly, clock } = createLab({
      a: { gpu_free: 2, cpu_num: 64 },
      b: { gpu_free: 1, load_one: 6 },
    });
    expect(await pickRepeatedly(3, "gpus=1")).toEqual(["a", "a", "b"]);
    expect(await pickRepeatedly(2, "gpus=1")).toEqual(["a", "b"]);
    await clock.advance(120_000);
    expect(await pickRepeatedly(2, "gpus=1")).toEqual(["a", "a"]);
  });

  test.each([
    ["cores=8", 0, "b"],
    ["cores=8", 80_000, "b"],
    ["cores=8", 110_000, "a"],
    ["whole=yes", 0, "b"],
    ["", 0, "a"],
  ])("given a recommendation for %j made %i ms ago, the best host is %s", async (keys, laterMs, expected) => {
    const { names, clock } = createLab({ a: {}, b: { load_one: 1.7 } });
    expect(await names(keys)).toBe("a");
    await clock.advance(laterMs);
    expect(await names()).toBe(expected);
  });
});

describe("recommendation limits", () => {
  const hosts = (host: string, count: number) => Array(count).fill({ host, cores: 1, memoryMb: 0, gpus: 0 });

  test("limits recommendations per client without evicting other clients' recommendations", () => {
    const recommendations = new Recommendations();
    recommendations.add("eva", hosts("a", 1), 0);
    for (let i = 0; i < 20; i++) recommendations.add("flood", hosts("b", 1_000), 0);
    expect(Object.fromEntries(recommendations.expected(0))).toMatchObject({
      a: { cores: 1 },
      b: { cores: PER_CLIENT_MAX },
    });
  });

  test("limits the total number of recommendations", () => {
    const recommendations = new Recommendations();
    for (let i = 0; i < 20; i++) recommendations.add(`flood${i}`, hosts("b", 1_000), 0);
    expect(recommendations.expected(0).get("b")?.cores).toBe(RECOMMENDATIONS_MAX);
  });
});

test.each(["cpu_temp < 70", "max by (host) (cpu_temp) < 70"])(
  "the condition %s also excludes hosts that do not report the metric",
  async (where) => {
    const response = await createLab({ a: {}, b: {}, c: {} }).pick(`count=3&where=${encodeURIComponent(where)}`);
    expect(response).toMatchObject({ hosts: [{ name: "a" }], summary: "3 hosts: 2 do not meet the condition" });
  },
);

test("reports a pattern that matches nothing", async () => {
  expect((await createLab({ a: {} }).pick("hosts=b")).summary).toBe("no known host matches; grate hosts lists them");
});

test.each([
  ["count=0", 'invalid count "0", expected an integer from 1 up to 1000'],
  ["count=1001", "from 1 up to 1000"],
  ["cores=0", "from 1 up to 100000"],
  ["memory=64G", "expected an integer"],
  ["by=luck", "expected cores or memory or random"],
  [`hosts=${"a".repeat(1_025)}`, "expected 1 to 1024 characters"],
  ["where=1", "the result does not identify hosts"],
  ["where=max(cpu_temp)", "the result does not identify hosts"],
  ["where=cpu_temp%3C", "expected"],
])("rejects invalid request %#: %s", async (keys, message) => {
  await expect(createLab({ a: {} }).pick(keys)).rejects.toMatchObject({
    code: "bad-request",
    message: expect.stringContaining(message),
  });
});
