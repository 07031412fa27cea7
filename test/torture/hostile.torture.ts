/**
 * npm run torture -- hostile: sends 100,000 hostile inputs to all entry points of a collector and a viewer that are
 * configured as in production. COUNT=10000 sends fewer inputs, SEED=17 replays the same inputs, and MINUTES=60 sets a
 * time limit.
 *
 * Neither process may exit or leak memory, alerts from a well-behaved cluster must arrive on time, and afterwards every
 * endpoint must respond, even to the hostile clients.
 */
import { randomInt } from "node:crypto";
import { createSocket } from "node:dgram";
import { setTimeout as sleep } from "node:timers/promises";
import { expect, test } from "vitest";
import { systemClock } from "../../core/base/clock.js";
import { mutatePacket } from "../support/mutations.js";
import { PACKET_EXAMPLES } from "../support/packet-examples.js";
import type { RunningProcess } from "../support/rig/process.js";
import { readProcessUsage } from "../support/rig/usage.js";
import { SeededRandom } from "../support/seeded-random.js";
import { expectRecovered } from "./hostile/aftermath.js";
import { Attack, type EntryPoint } from "./hostile/attack.js";
import { closeHeldConnections, type Outcome, sendAndAbandon, sendRequest } from "./hostile/clients.js";
import { RequestGenerator } from "./hostile/requests.js";
import { corruptRrdFile } from "./hostile/rrd-files.js";
import { type AlertDelay, type Site, startSite } from "./hostile/site.js";
import { startHostileSources } from "./hostile/sources.js";

const COUNT = Number(process.env["COUNT"] ?? 100_000);
const SEED = Number(process.env["SEED"] ?? randomInt(2 ** 31));
const DEADLINE_MS = Number(process.env["MINUTES"] ?? 60) * 60_000;

/**
 * Number of warm-up inputs. After this many inputs, caches are full, limits have been reached and the window has its
 * final length. Shorter runs skip the memory check.
 */
const WARMUP_INPUTS = 10_000;
const GROWTH_MB_MAX = 50;
const ALERT_DELAY_MS_MAX = 5_000;
const BASELINE_ALERTS = 15;
/** The MemoryMax settings of the systemd units. */
const MEMORY_MB_MAX = { collector: 1_024, viewer: 1_024 } as const;
const PROGRESS_MS = 30_000;

const printLine = (line: string) => process.stdout.write(`${line}\n`);

test(`survives ${COUNT} hostile inputs (SEED=${SEED})`, async () => {
  printLine(`hostile torture: SEED=${SEED}, COUNT=${COUNT}`);
  // Each sender has its own random number generator, so that the order in which senders run does not matter.
  let stream = 0;
  const random = () => new SeededRandom(SEED + 7_919 * stream++);
  const sources = await startHostileSources(random(), random());
  const site = await startSite(sources.lines);
  try {
    const baselineDelays = await measureAlerts(site, (delays) => delays.length >= BASELINE_ALERTS);
    const attack = new Attack(createEntryPoints(site, sources.served, random), COUNT);
    const memory = { collector: new MemoryTracker(site.collector), viewer: new MemoryTracker(site.viewer) };
    sources.setHostile(true);
    const startMs = systemClock.monotonicMs();
    let reportedMs = startMs;
    let [fault, isLate] = ["", false];
    const watchTimer = setInterval(() => {
      const isWarm = attack.sent >= WARMUP_INPUTS;
      for (const name of ["collector", "viewer"] as const) {
        const { child, stderr } = site[name];
        if (child.exitCode !== null || child.signalCode !== null) {
          fault ||= `the ${name} has ended (${child.exitCode ?? child.signalCode}): ${stderr().slice(-3_000)}`;
        } else if (memory[name].sample(isWarm) > MEMORY_MB_MAX[name]) fault ||= `the ${name} takes too much memory`;
      }
      const nowMs = systemClock.monotonicMs();
      isLate = nowMs - startMs > DEADLINE_MS;
      if (nowMs - reportedMs < PROGRESS_MS) return;
      reportedMs = nowMs;
      printLine(`${attack.sent} inputs after ${Math.round((nowMs - startMs) / 1_000)} s; ${formatMemory(memory)}`);
    }, 1_000);
    const isEnough = () => isLate || fault !== "";
    const [attackDelays] = await Promise.all([
      measureAlerts(site, () => isEnough() || attack.isOver),
      attack.run(isEnough),
    ]);
    clearInterval(watchTimer);
    printLine(`\n${attack.formatTable()}\n`);
    printLine(`${attack.sent} inputs in ${Math.round((systemClock.monotonicMs() - startMs) / 1_000)} s, SEED=${SEED}`);
    printLine(formatMemory(memory));
    printLine(`alerts before: ${formatDelays(baselineDelays)}\nalerts meanwhile: ${formatDelays(attackDelays)}`);
    expect(fault).toBe("");
    closeHeldConnections();
    sources.setHostile(false);
    await expectRecovered(site);
    for (const { stderr } of [site.collector, site.viewer]) expect(stderr()).not.toContain("BUG:");
    expect({ fault: attack.outcomes("fault"), silent: attack.outcomes("silent") }).toEqual({ fault: 0, silent: 0 });
    expect(percentile(attackDelays, 1) - percentile(baselineDelays, 0.5)).toBeLessThan(ALERT_DELAY_MS_MAX);
    expect(memory.collector.growthMb).toBeLessThan(GROWTH_MB_MAX);
    expect(memory.viewer.growthMb).toBeLessThan(GROWTH_MB_MAX);
    expect(attack.isOver, "the time is up, see MINUTES").toBe(true);
  } finally {
    closeHeldConnections();
    sources.stop();
    await site.stop();
  }
});

/** Measures alert delays, one alert at a time. */
async function measureAlerts(site: Site, isEnough: (delays: readonly AlertDelay[]) => boolean): Promise<AlertDelay[]> {
  const delays: AlertDelay[] = [];
  while (!isEnough(delays)) {
    delays.push(await site.alert());
    await sleep(300);
  }
  return delays;
}

function percentile(delays: readonly AlertDelay[], fraction: number, key: keyof AlertDelay = "ownMs"): number {
  const sorted = delays.map((delay) => delay[key]).sort((a, b) => a - b);
  return sorted[Math.ceil(fraction * sorted.length) - 1] ?? 0;
}

function formatDelays(delays: readonly AlertDelay[]): string {
  const formatPercentile = (fraction: number, key: keyof AlertDelay) =>
    (percentile(delays, fraction, key) / 1_000).toFixed(1);
  const [own, whole] = (["ownMs", "wholeMs"] as const).map(
    (key) => `median ${formatPercentile(0.5, key)} s, most ${formatPercentile(1, key)} s`,
  );
  return `${delays.length}, notified after ${own}; with the time in which the collector got no core ${whole}`;
}

/**
 * Creates the entry points. A packet takes microseconds but many queries take a second of CPU time, so most inputs are
 * packets. Otherwise, the test would take hours.
 */
function createEntryPoints(
  { ports, token, rrdDirectory }: Site,
  served: { readonly gmonds: number; readonly exporters: number },
  random: () => SeededRandom,
): EntryPoint[] {
  const udp = createSocket("udp4").unref();
  const [packetRandom, fileRandom, dumpRandom] = [random(), random(), random()];
  const filesGenerator = new RequestGenerator(fileRandom, ports, token);

  /**
   * Creates a function that sends requests to a TCP port. One request in ten is corrupted or abandoned by the client.
   */
  const createTcpSender = (port: number, next: (generator: RequestGenerator) => string) => {
    const own = random();
    const generator = new RequestGenerator(own, ports, token);
    return async (): Promise<Outcome> => {
      const request = next(generator);
      if (own.chance(0.9)) return sendRequest(port, request, port === ports.control && own.chance(0.8));
      return sendAndAbandon(port, own.chance(0.7) ? generator.corrupt(request) : request, own.chance(0.5));
    };
  };

  return [
    {
      name: "packets, UDP",
      share: 0.87,
      concurrency: 2,
      send: () =>
        new Promise((resolve) => {
          const datagram = mutatePacket(packetRandom, packetRandom.pick(PACKET_EXAMPLES));
          // Truncate to roughly the maximum UDP payload size.
          udp.send(datagram.subarray(0, 65_000), ports.channel, "127.0.0.1", () => resolve("left"));
        }),
    },
    { name: "polled gmonds", share: 0.03, concurrency: 0, served: () => served.gmonds },
    { name: "polled exporters", share: 0.04, concurrency: 0, served: () => served.exporters },
    {
      name: "dump port",
      share: 0.005,
      concurrency: 2,
      send: () =>
        dumpRandom.chance(0.5)
          ? sendRequest(ports.dump, "/\n")
          : sendAndAbandon(ports.dump, "", dumpRandom.chance(0.5)),
    },
    {
      name: "query port",
      share: 0.015,
      concurrency: 16,
      send: createTcpSender(ports.query, (generator) => generator.queryLine()),
    },
    {
      name: "control port",
      share: 0.015,
      concurrency: 6,
      send: createTcpSender(ports.control, (generator) => generator.control()),
    },
    {
      name: "viewer: pages, API",
      share: 0.01,
      concurrency: 6,
      send: createTcpSender(ports.viewer, (generator) => generator.page()),
    },
    {
      name: "viewer: Prometheus",
      share: 0.006,
      concurrency: 10,
      send: createTcpSender(ports.viewer, (generator) => generator.prometheus()),
    },
    {
      name: "viewer: pictures",
      share: 0.002,
      concurrency: 4,
      send: createTcpSender(ports.viewer, (generator) => generator.image()),
    },
    {
      name: "viewer: event streams",
      share: 0.005,
      concurrency: 2,
      send: () => sendAndAbandon(ports.viewer, filesGenerator.stream(), fileRandom.chance(0.5)),
    },
    {
      name: "RRD files",
      share: 0.002,
      concurrency: 1,
      send: async () => {
        const corrupted = corruptRrdFile(fileRandom, rrdDirectory);
        if (corrupted === undefined) return "left";
        const { host, metric } = corrupted;
        return sendRequest(
          ports.query,
          `grate:2/history?cluster=calm&host=${host}&metric=${metric}&from=-1d&to=-1h&step=1m\n`,
        );
      },
    },
  ];
}

/**
 * The interval between forced garbage collections. Without them, V8 retains up to twice as much garbage as live memory.
 */
const GC_INTERVAL_S = 15;
/** How long to wait for a busy process to finish a garbage collection. */
const GC_WAIT_S = 3;

/** Tracks the memory usage of a process. */
class MemoryTracker {
  #seconds = 0;
  #warmMb = 0;
  #laterMb = 0;
  #nowMb = 0;

  constructor(readonly running: RunningProcess) {}

  /**
   * Samples the memory usage. Must be called once a second.
   * @returns resident memory in MB, including garbage
   */
  sample(isWarm: boolean): number {
    const residentMb = readProcessUsage(this.running.child.pid ?? -1).rssBytes / 2 ** 20;
    const second = this.#seconds++ % GC_INTERVAL_S;
    if (second === 0) this.running.child.kill("SIGUSR2");
    if (second !== GC_WAIT_S) return residentMb;
    this.#nowMb = residentMb;
    if (isWarm) this.#laterMb = Math.max(this.#laterMb, residentMb);
    else this.#warmMb = Math.max(this.#warmMb, residentMb);
    return residentMb;
  }

  /** Growth in peak memory usage since the warm-up. */
  get growthMb(): number {
    return this.#laterMb - this.#warmMb;
  }

  toString(): string {
    return `${this.#nowMb.toFixed(0)} MB (at most ${this.#warmMb.toFixed(0)} at first, ${this.#laterMb.toFixed(0)} later)`;
  }
}

function formatMemory({ collector, viewer }: Readonly<Record<"collector" | "viewer", MemoryTracker>>): string {
  return `memory: collector ${collector}, viewer ${viewer}`;
}
