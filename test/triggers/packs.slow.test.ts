/** Tests when the triggers in each pack fire, using data as sent by a stock gmond. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { listEnabledTriggers, triggersSchema } from "../../triggers/config.js";
import { Harness } from "./support/harness.js";

const GMOND_XML = readFileSync(join(import.meta.dirname, "../fixtures/ganglia-3.7.2/gmond-8649.xml"), "latin1");
const METRIC_PATTERN = /<METRIC NAME="([^"]+)" VAL="([^"]*)" TYPE="([^"]*)" UNITS="([^"]*)" TN="\d+" TMAX="(\d+)"/g;

/** The metrics of a stock gmond, by name. */
const STOCK_METRICS = new Map(
  [...GMOND_XML.matchAll(METRIC_PATTERN)].map(([, name = "", value = "", type, units = "", tmaxS]) => [
    name,
    { value: type === "string" ? value : Number(value), units, tmaxS: Number(tmaxS) },
  ]),
);

const BUSY = {
  cpu_idle: 2,
  cpu_num: 16,
  load_one: 16,
  load_five: 16,
  load_fifteen: 16,
  swap_total: 1000,
  swap_free: 900,
  inodes_max_used: 60,
  fs_mounted: 1,
  fs_responding: 1,
  gpu_num: 8,
  gpu_free: 0,
  gpu_temp: 80,
  gpu_throttled: 0,
  gpu_ok: 1,
  net_ports: "eno1 mlx5_0/1",
  net_speed: 225,
  net_lost: 9,
  net_errors: 0.01,
  ecc_corrected: 3,
  ecc_uncorrected: 0,
  oom_kills: 5,
  cpu_model: "Intel(R) Xeon(R) Gold 6148 CPU @ 2.40GHz",
  cpu_clock: 3100,
  cpu_throttled: 2,
};
const HOSTS = ["node1", "node2", "node3", "head1"];

/** Values by metric; undefined for a metric that is no longer sent. */
type Values = Readonly<Record<string, number | string | undefined>>;

class Cluster {
  readonly #harness: Harness;
  readonly #values = new Map<string, Values>(HOSTS.map((host) => [host, BUSY]));
  readonly #sent = new Map<string, { readonly value: number | string; readonly minute: number }>();
  #minute = 0;

  constructor(harness: Harness) {
    this.#harness = harness;
  }

  /**
   * Runs for `count` minutes.
   * @param hosts the hosts that report these values from now on; silent hosts send nothing at all
   */
  async runMinutes(count: number, hosts: readonly string[], values: Values | "silent"): Promise<void> {
    if (values !== "silent") for (const host of hosts) this.#values.set(host, { ...this.#values.get(host), ...values });
    for (const end = this.#minute + count; this.#minute < end; this.#minute++) {
      for (const host of HOSTS) if (values !== "silent" || !hosts.includes(host)) this.#send(host);
      await this.#harness.frame(this.#minute * 60, {});
    }
  }

  /** Sends a host's values as gmond does: changed values at once, and all others within TMAX. */
  #send(host: string): void {
    const { table } = this.#harness;
    const nowMs = this.#harness.clock.nowMs() + 60_000;
    table.markSeen(host, nowMs);
    const values = {
      ...Object.fromEntries([...STOCK_METRICS].map(([name, { value }]) => [name, value])),
      ...this.#values.get(host),
    };
    for (const [name, value] of Object.entries(values)) {
      const sent = this.#sent.get(`${host} ${name}`);
      const { units = "", tmaxS = 60 } = STOCK_METRICS.get(name) ?? {};
      if (value === undefined || (value === sent?.value && (this.#minute - sent.minute) * 60 < tmaxS - 60)) continue;
      table.set(host, name, value, nowMs, { units, tmaxS });
      this.#sent.set(`${host} ${name}`, { value, minute: this.#minute });
    }
  }
}

const HOUR = 60;
const DAY = 24 * HOUR;
const [node, head] = [["node1"], ["head1"]];

/**
 * A list of steps. Each step specifies a duration in minutes, what happens, and whether the trigger is firing
 * afterwards.
 */
type Scenario = readonly (readonly [
  minutes: number,
  hosts: readonly string[],
  values: Values | "silent",
  fires: boolean,
])[];

test.each<[string, Scenario]>([
  [
    "cpu-too-hot",
    [
      [6, node, { cpu_temp: 89 }, false],
      [7, node, { cpu_temp: 92 }, true],
      [5, node, { cpu_temp: 86 }, true],
      [1, node, { cpu_temp: 84 }, false],
    ],
  ],
  [
    "gpu-too-hot",
    [
      [6, node, { DCGM_FI_DEV_GPU_TEMP: 84 }, false],
      [7, node, { DCGM_FI_DEV_GPU_TEMP: 87 }, true],
      [5, node, { DCGM_FI_DEV_GPU_TEMP: 81 }, true],
      [1, node, { DCGM_FI_DEV_GPU_TEMP: 79 }, false],
    ],
  ],
  [
    "gpu-too-hot",
    [
      [6, node, { gpu_temp: 84 }, false],
      [7, node, { gpu_temp: 87 }, true],
      [1, node, { gpu_temp: 79 }, false],
    ],
  ],
  [
    "gpu-faulty",
    [
      [4, node, { gpu_ok: 0 }, false],
      [2, node, {}, true],
      [1, node, { gpu_ok: 1 }, false],
      [6, node, { DCGM_FI_DEV_ROW_REMAP_FAILURE: 1 }, true],
    ],
  ],
  [
    "gpu-missing",
    [
      [HOUR, node, {}, false],
      // The host is restarted.
      [5, node, "silent", false],
      [9, node, { gpu_num: 7 }, false],
      [2, node, {}, true],
      [HOUR, node, {}, true],
      [1, node, { gpu_num: 8 }, false],
    ],
  ],
  [
    "gpu-throttled",
    [
      [9, node, { gpu_throttled: 1 }, false],
      [2, node, {}, true],
      [1, node, { gpu_throttled: 0 }, false],
    ],
  ],
  [
    "cpu-slow",
    [
      // The host is idle, or has a different CPU model.
      [HOUR, node, { cpu_clock: 1200, cpu_idle: 40 }, false],
      [HOUR, node, { cpu_idle: 2, cpu_model: "AMD EPYC 7763 64-Core Processor" }, false],
      // Vector instructions lower the clock speed.
      [HOUR, node, { cpu_model: BUSY.cpu_model, cpu_clock: 2200 }, false],
      [HOUR, node, { cpu_clock: 1200, cpu_model: undefined }, false],
      [29, node, { cpu_model: BUSY.cpu_model }, false],
      [3, node, {}, true],
      [1, node, { cpu_clock: 3000 }, false],
    ],
  ],
  [
    "cpu-throttled",
    [
      [3 * HOUR, node, { cpu_throttled: 50 }, false],
      [50, node, { cpu_throttled: 51 }, false],
      [50, node, { cpu_throttled: 54 }, false],
      [50, node, { cpu_throttled: 55 }, true],
      [HOUR, node, {}, false],
    ],
  ],
  [
    "link-degraded",
    [
      [3 * HOUR, node, {}, false],
      // Somebody connects a laptop.
      [HOUR, node, { net_speed: 226 }, false],
      [HOUR, node, { net_speed: 225 }, false],
      [5, node, { net_speed: 25 }, false],
      [2, node, {}, true],
      [8 * HOUR, node, {}, true],
      [1, node, { net_speed: 225 }, false],
      [HOUR, node, {}, false],
    ],
  ],
  [
    "link-slow",
    [
      // This host has no InfiniBand, or there are no similar hosts to compare it with.
      [2 * HOUR, head, { net_speed: 1, net_ports: "eno1" }, false],
      [2 * HOUR, node, { net_speed: 125, net_ports: undefined }, false],
      [HOUR, node, { net_ports: BUSY.net_ports }, false],
      [2, node, {}, true],
      [1, node, { net_speed: 225 }, false],
    ],
  ],
  [
    "link-unstable",
    [
      [HOUR, node, { net_lost: 11 }, false],
      // The host restarts.
      [HOUR, node, { net_lost: 2 }, false],
      [HOUR, node, { net_lost: 4 }, false],
      [1, node, { net_lost: 5 }, true],
    ],
  ],
  [
    "link-errors",
    [
      [2 * HOUR, node, { net_errors: 0.1 }, false],
      [2 * HOUR, node, { net_errors: 0.5 }, true],
      [2 * HOUR, node, { net_errors: 0 }, false],
    ],
  ],
  [
    "memory-corrupted",
    [
      [1, node, { ecc_uncorrected: 1 }, true],
      [1, node, { ecc_uncorrected: 0 }, false],
    ],
  ],
  [
    "memory-failing",
    [
      [HOUR, node, { ecc_corrected: 90 }, false],
      // The host restarts.
      [HOUR, node, { ecc_corrected: 10 }, false],
      [HOUR, node, { ecc_corrected: 120 }, true],
    ],
  ],
  [
    "out-of-memory",
    [
      [1, node, { oom_kills: 6 }, true],
      [10, node, {}, false],
    ],
  ],
  [
    "file-system-hangs",
    [
      [20, node, { cpu_idle: 99 }, false],
      [12, HOSTS, { cpu_idle: 60, cpu_wio: 35 }, true],
      [1, HOSTS, { cpu_wio: 0 }, false],
      [9, node, { fs_responding: 0 }, false],
      [2, node, {}, true],
      [1, node, { fs_responding: 1 }, false],
    ],
  ],
  [
    "file-system-missing",
    [
      [9, node, { fs_mounted: 0 }, false],
      [2, node, {}, true],
      [1, node, { fs_mounted: 1 }, false],
    ],
  ],
  [
    "host-unstable",
    [
      [HOUR, node, { boottime: 1 }, false],
      [HOUR, node, { boottime: 2 }, false],
      [5, node, "silent", false],
      [HOUR, node, { boottime: 3 }, true],
      [DAY - 2 * HOUR, node, {}, true],
      [2 * HOUR, node, {}, false],
    ],
  ],
  [
    "metrics-missing",
    [
      [30, node, { load_one: undefined }, false],
      [6, node, {}, true],
      // A silent host is reported by host-down instead.
      [1, node, { load_one: 16 }, false],
      [HOUR, node, "silent", false],
      [HOUR, HOSTS, "silent", false],
    ],
  ],
  [
    "idle-node",
    [
      [2 * HOUR, node, { cpu_idle: 99, load_one: 0, load_five: 0, load_fifteen: 0.05 }, false],
      [2, node, {}, true],
      [1, node, { load_fifteen: 0.2, load_five: 0.4 }, true],
      [1, node, { load_five: 0.6 }, false],
    ],
  ],
  [
    "thrashing",
    [
      [HOUR, node, { cpu_wio: 50, swap_total: 0, swap_free: 0 }, false],
      [32, node, { swap_total: 1000, swap_free: 50 }, true],
      [1, node, { cpu_wio: 5 }, false],
    ],
  ],
  [
    "node-disk-full",
    [
      [6 * HOUR, node, { part_max_used: 99 }, false],
      [2, node, {}, true],
      [5, node, { part_max_used: 95 }, true],
      [1, node, { part_max_used: 89 }, false],
      [6 * HOUR + 2, node, { inodes_max_used: 100 }, true],
      [1, node, { inodes_max_used: 95 }, true],
      [1, node, { inodes_max_used: 50 }, false],
    ],
  ],
  [
    "runaway-load",
    [
      [HOUR, node, { load_fifteen: 50 }, false],
      [2, node, {}, true],
      [5, node, { load_fifteen: 30 }, true],
      [1, node, { load_fifteen: 20 }, false],
    ],
  ],
  [
    "load-too-high",
    [
      [10, node, { load_five: 33 }, false],
      [1, node, {}, true],
      [5, node, { load_five: 25 }, true],
      [1, node, { load_five: 20 }, false],
    ],
  ],
  [
    "memory-almost-used-up",
    [
      [10, node, { mem_total: 1000, mem_available: 60 }, false],
      [6, node, { mem_available: 40 }, true],
      [1, node, { mem_available: 90 }, true],
      [1, node, { mem_available: 200 }, false],
    ],
  ],
  [
    "swapping",
    [
      [HOUR, node, { swap_total: 0, swap_free: 0 }, false],
      [11, node, { swap_total: 1000, swap_free: 100 }, true],
      [1, node, { swap_free: 500 }, false],
    ],
  ],
  [
    "disk-almost-full",
    [
      [10, node, { part_max_used: 96 }, false],
      [1, node, {}, true],
      [1, node, { part_max_used: 92 }, false],
    ],
  ],
  [
    "infra-down",
    [
      [10, node, "silent", false],
      [6, head, "silent", true],
      [1, node, {}, false],
    ],
  ],
  [
    "infra-disk-full",
    [
      [4, head, { part_max_used: 96 }, false],
      [2, head, { part_max_used: 96 }, true],
      [1, head, { part_max_used: 91 }, false],
      [10, node, { part_max_used: 99 }, false],
    ],
  ],
])("%s", async (name, scenario) => {
  const isInfraTrigger = name.startsWith("infra");
  const h = await Harness.started({
    triggers: [{ name }],
    ...(isInfraTrigger && { builtIn: { infra: ["head*,nfs1"] } }),
  });
  const cluster = new Cluster(h);
  await cluster.runMinutes(30, [], {});
  const seen: boolean[] = [];
  for (const [minutes, hosts, values] of scenario) {
    await cluster.runMinutes(minutes, hosts, values);
    seen.push(h.alerts.some((alert) => alert.startsWith(`firing ${name} `)));
  }
  expect(seen).toEqual(scenario.map(([, , , fires]) => fires));
});

test("no trigger fires on a busy cluster whose head node is a virtual machine with few metrics", async () => {
  const h = await Harness.started({ triggers: [], builtIn: { "trigger-packs": ["cluster"], infra: ["head1"] } });
  const none = { cpu_clock: undefined, cpu_throttled: undefined, net_ports: undefined, net_speed: undefined };
  await new Cluster(h).runMinutes(3 * HOUR, head, { ...none, ecc_corrected: undefined, ecc_uncorrected: undefined });
  expect(h.alerts).toEqual([]);
});

test("a dead head node is reported only once", async () => {
  const h = await Harness.started({ triggers: [], builtIn: { "trigger-packs": ["cluster"], infra: ["head1"] } });
  const cluster = new Cluster(h);
  await cluster.runMinutes(10, [], {});
  await cluster.runMinutes(HOUR, head, "silent");
  expect(h.alerts).toEqual(["firing host-down head1", "firing infra-down head1"]);
  await cluster.runMinutes(1, [], {});
  expect(h.ops.notified).toEqual(["firing infra-down head1", "ended infra-down head1"]);
});

test("a hung head node is as urgent as a dead one, even though its kernel still responds", async () => {
  const h = await Harness.started({ triggers: [], builtIn: { "trigger-packs": ["cluster"], infra: ["head1"] } });
  const cluster = new Cluster(h);
  await cluster.runMinutes(10, [], {});
  h.own.runningRows = new Set([h.table.index.findRow("head1")]);
  await cluster.runMinutes(HOUR, head, "silent");
  expect(h.ops.notified).toEqual(["firing infra-down head1"]);
  expect(h.event("fired").message).toContain("up = 1, silent for");
});

test.each<[string, object, object[], string[]]>([
  ["nothing", {}, [], []],
  [
    "both packs",
    { "trigger-packs": ["machine", "cluster"] },
    [{ name: "swapping", enabled: false }],
    [
      "load-too-high",
      "memory-almost-used-up",
      "disk-almost-full",
      "cpu-too-hot",
      "gpu-too-hot",
      "cpu-slow",
      "cpu-throttled",
      "link-degraded",
      "link-slow",
      "link-unstable",
      "link-errors",
      "memory-corrupted",
      "memory-failing",
      "out-of-memory",
      "gpu-faulty",
      "gpu-missing",
      "gpu-throttled",
      "file-system-hangs",
      "file-system-missing",
      "host-unstable",
      "metrics-missing",
      "idle-node",
      "allocated-but-idle",
      "busy-without-job",
      "drained-and-forgotten",
      "queue-stalled",
      "thrashing",
      "node-disk-full",
      "runaway-load",
    ],
  ],
  ["only infra", { infra: ["head1"] }, [], ["infra-down", "infra-disk-filling", "infra-disk-full"]],
  ["one trigger of a pack by name", {}, [{ name: "thrashing", for: "1h" }], ["thrashing"]],
  ["one infra trigger for other hosts", {}, [{ name: "infra-down", on: { host: "nfs1" } }], ["infra-down"]],
  ["one infra trigger for no hosts", {}, [{ name: "infra-down", for: "1m" }], []],
])("determines the active triggers with %s", (_what, config, triggers, expected) => {
  const usual = listEnabledTriggers({ triggers: [] }).map(({ name }) => name);
  const names = listEnabledTriggers({ triggers: triggersSchema.parse(triggers), ...config }).map(({ name }) => name);
  expect(names.filter((name) => !usual.includes(name))).toEqual(expected);
});

test("merges configured limits with the pack's limits", () => {
  const [trigger] = triggersSchema.parse([{ name: "cpu-too-hot", limits: { "gpu*": 80 } }]);
  expect(trigger?.limits).toEqual({ "gpu*": 80, default: 90 });
});
